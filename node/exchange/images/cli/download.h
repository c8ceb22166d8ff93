/* images/cli/download.h: calls the daemon about images, and receives a file or an object. */
#ifndef NODE_IMAGES_CLI_DOWNLOAD_H
#define NODE_IMAGES_CLI_DOWNLOAD_H

#include "node/core/net/control.h"
#include "node/exchange/images/images.h"

struct download {
    /* This function gets each part of the file.  If it is NULL, a part fails the call. */
    bool (*write)(void *target, struct view bytes);
    void *target;
    /* Unless this is NULL, *object gets the last JSON object of the answer.  It must start as
     * NULL, and the caller releases it, even on failure. */
    json_t **object;
    bool answered; /* true if the daemon completed the call, with any exit code */
};

/* Call the daemon at the socket `control`.  Return IMAGES_SHOWN on success, and otherwise the
 * daemon's reason, or IMAGES_UNREACHABLE if it gave none. */
enum images_reason download_call(struct download *download, const char *control,
                                 const struct call *call);

#endif
