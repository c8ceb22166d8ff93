/* Writes an uncompressed ZIP archive from front to back, which libzip cannot do.  Pure.
 * Source: PKWARE's APPNOTE.TXT, 4.3 and 4.5.3.  ZIP64 is used only where a number needs it. */
#ifndef NODE_TABLE_ZIP_STREAM_H
#define NODE_TABLE_ZIP_STREAM_H

#include "proto/base.h"

enum { ZIP_NAME_CHARS = 80, ZIP_HEADER_BYTES = 80 + ZIP_NAME_CHARS };

/* A ZIP archive that is being written.  Set `modified` and zero the rest.  The caller frees
 * `directory`. */
struct zip_stream {
    struct zip_time {
        int year, month, day, hour, minute;
    } modified;
    uint64_t offset, files;
    uint8_t *directory;
    size_t count, room;
};

/* Add a file to the directory, and return the local header to write before its content. */
struct view zip_stream_add(struct zip_stream *stream, const char *name, uint64_t bytes,
                           uint32_t crc, uint8_t header[ZIP_HEADER_BYTES]);
/* Return the central directory and the end records, to be written after the last file. */
struct view zip_stream_end(struct zip_stream *stream);

#endif
