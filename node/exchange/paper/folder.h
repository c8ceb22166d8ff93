/* paper/folder.h: a few files as one ZIP archive in memory, without compression.  Pure. */
#ifndef NODE_PAPER_FOLDER_H
#define NODE_PAPER_FOLDER_H

#include "node/core/table/zip_stream.h"

enum { FOLDER_BYTES_MAX = 256 * 1024 * 1024, FOLDER_FILES_MAX = 4096 };

/* Set all members to zero first, and free `bytes` and `zip.directory` at the end. */
struct folder {
    uint8_t *bytes;
    size_t count, room;
    struct zip_stream zip;
};

/* Add a file, whose `name` must be shorter than ZIP_NAME_CHARS.  Return STATUS_TOO_BIG if the
 * archive would exceed FOLDER_BYTES_MAX or FOLDER_FILES_MAX. */
MUST_USE enum status folder_add(struct folder *folder, const char *name, struct view content);
/* Finish the archive.  Afterwards folder->bytes holds the complete ZIP file. */
MUST_USE enum status folder_end(struct folder *folder);

#endif
