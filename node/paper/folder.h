/* paper/folder.h: a few files as one ZIP archive in memory, without compression.
 * Source: PKWARE APPNOTE 4.3.7, 4.3.12 and 4.3.16.  Pure. */
#ifndef NODE_PAPER_FOLDER_H
#define NODE_PAPER_FOLDER_H

#include "proto/base.h"

enum { FOLDER_BYTES_MAX = 256 * 1024 * 1024, FOLDER_FILES_MAX = 4096 };

/* Set all members to zero first, and free both `bytes` at the end. */
struct folder {
    struct folder_bytes {
        uint8_t *bytes;
        size_t count, room;
    } files, directory;
    size_t count;
};

/* `name` is ASCII.  STATUS_TOO_BIG, STATUS_NO_MEMORY. */
MUST_USE enum status folder_add(struct folder *f, const char *name, struct view content);
/* Afterwards `files` is the whole archive. */
MUST_USE enum status folder_end(struct folder *f);

#endif
