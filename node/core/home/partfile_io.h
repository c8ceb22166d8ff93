/* home/partfile_io.h: a file of a backup, which may lie in several parts.
 *
 * A FAT32 stick takes files of at most 4 GiB.  Where a file system takes no more of a file, it
 * goes on in NAME.2, NAME.3 and so on: `cat NAME NAME.2` is the whole file. */
#ifndef NODE_BACKUP_PARTFILE_IO_H
#define NODE_BACKUP_PARTFILE_IO_H

#include "proto/base.h"
#include <sys/types.h>

#include "node/core/home/home_io.h"

struct partfile {
    int fd; /* the descriptor of the current part; negative if closed */
    unsigned part, parts_max;

    char path[HOME_IO_PATH_CHARS],
        at[HOME_IO_PATH_CHARS + 16]; /* the paths of the first part and of the current part */
};

/* Open a regular file to read, or make a new, private one; false: see errno.  With `parted` it
 * may have more than one part. */
bool partfile_open(struct partfile *partfile, const char *path, bool parted);
bool partfile_make(struct partfile *partfile, const char *path, bool parted);

/* Read until `count` bytes or the end of the last part; -1: see errno. */
ssize_t partfile_read(struct partfile *partfile, uint8_t *bytes, size_t count);
/* Write all bytes; false: see errno. */
bool partfile_write(struct partfile *partfile, const uint8_t *bytes, size_t count);
/* Sync what was written, and drop it from the kernel's cache, so that it is read back from the
 * disk. */
bool partfile_sync(struct partfile *partfile);
/* Closing twice does nothing.  False: see errno. */
bool partfile_close(struct partfile *partfile);

#endif
