/* images/cli/pacs_copy.h: the shared state of the PACS worker process, and its function for
 * copying a study. */
#ifndef NODE_IMAGES_CLI_PACS_COPY_H
#define NODE_IMAGES_CLI_PACS_COPY_H

#include <pthread.h>

#include "node/core/home/home_io.h"
#include "node/core/net/control.h"
#include "node/exchange/images/archive_io.h"
#include "proto/base.h"

struct worker {
    pthread_mutex_t lock;
    struct archive *archive; /* the PACS client; NULL until a job needs it */
    char *settings;          /* the PACS settings with which `archive` was created */
    const char *home;
    char control[HOME_IO_PATH_CHARS];
};

/* Start copying a result's images into the local PACS, in a new thread if possible.  `order`
 * includes {task, origin, leaf, number, network}. */
void images_keep(const struct worker *worker, json_t *order);

#endif
