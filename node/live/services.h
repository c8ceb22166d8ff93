/* live/services.h: the client-side functions of features that pages and HTTP calls use.
 *
 * A page that needs only the daemon sends an RPC (turn_call) and has no row here.  A row is for
 * work in the client process, such as reading the code map.  The feature defines the function
 * in its cli/ folder and calls it from its command too; a page calls it by TURN_SERVICE.  The
 * site sees only pointers, so pages stay pure and tests can replace any function.
 *
 * Each function returns the exit code of its command and reports errors by cli_error. */
#ifndef NODE_LIVE_SERVICES_H
#define NODE_LIVE_SERVICES_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "proto/view.h"

struct cli;

/* X(name, parameters...) */
#define SERVICES(X)                                                                            \
    /* Send an RPC to the daemon.  `args` is borrowed. */                                      \
    X(service_rpc, struct cli *cli, const char *name, json_t *args)                            \
    /* Start copying a result's images into the PACS, under this patient number. */            \
    X(images_copy, struct cli *cli, const char *origin, int64_t leaf, const char *number)

/* The rows of live/ask.c.  A feature defines answer_NAME for each (commands/answer.h). */
#define QUESTIONS(X) X(lookup) X(outcome) X(doubt) X(status) X(todo) X(recall) X(charter)

#define SERVICE_MEMBER(name, ...) int (*(name))(__VA_ARGS__);
struct services {
    SERVICES(SERVICE_MEMBER)
};
#undef SERVICE_MEMBER

#endif
