#include "node/core/table/zip_stream.h"

#include "proto/list.h"

enum { VERSION_PLAIN = 20, VERSION_64 = 45, MADE_ON_UNIX = 3 << 8, FLAG_UTF8 = 1 << 11 };

struct zip_member {
    const char *name;
    uint64_t bytes;
    uint32_t crc;
    bool wide; /* The file's size and offset go into a ZIP64 extra field. */
};

static void
put(uint8_t **at, uint64_t number, size_t bytes)
{
    for (size_t i = 0; i < bytes; i++) {
        *(*at)++ = (uint8_t)(number >> 8 * i);
    }
}

/* Write the local header of a file, or its entry in the central directory. */
static size_t
put_header(const struct zip_stream *stream, const struct zip_member *member, bool central,
           uint8_t *out)
{
    const struct zip_time *time = &stream->modified;
    const size_t name_bytes = strlen(member->name), wide_bytes = central ? 24 : 16;
    uint8_t *at = out;
    put(&at, central ? 0x02014b50 : 0x04034b50, 4);
    if (central) {
        put(&at, MADE_ON_UNIX | VERSION_64, 2);
    }

    put(&at, member->wide ? VERSION_64 : VERSION_PLAIN, 2);
    put(&at, FLAG_UTF8, 2);
    put(&at, 0, 2); /* no compression */
    put(&at, (uint16_t)(time->hour * 2048 + time->minute * 32), 2);
    put(&at, (uint16_t)((time->year - 1980) * 512 + time->month * 32 + time->day), 2);
    put(&at, member->crc, 4);
    put(&at, member->wide ? UINT32_MAX : member->bytes, 4);
    put(&at, member->wide ? UINT32_MAX : member->bytes, 4);
    put(&at, name_bytes, 2);
    put(&at, member->wide ? 4 + wide_bytes : 0, 2);
    if (central) {
        put(&at, 0, 8);       /* no comment, the first disk, and no DOS attributes */
        put(&at, 0100644, 2); /* the mode of a regular file */
        put(&at, member->wide ? UINT32_MAX : stream->offset, 4);
    }

    memcpy(at, member->name, name_bytes);
    at += name_bytes;
    if (member->wide) {
        put(&at, 1, 2);
        put(&at, wide_bytes, 2);
        put(&at, member->bytes, 8);
        put(&at, member->bytes, 8);
        put(&at, stream->offset, central ? 8 : 0);
    }
    return (size_t)(at - out);
}

struct view
zip_stream_add(struct zip_stream *stream, const char *name, uint64_t bytes, uint32_t crc,
               uint8_t header[ZIP_HEADER_BYTES])
{
    assert(strlen(name) < ZIP_NAME_CHARS);
    const struct zip_member member = {name, bytes, crc,
                                      bytes >= UINT32_MAX || stream->offset >= UINT32_MAX};
    list_grow(&stream->directory, &stream->room, stream->count + ZIP_HEADER_BYTES, 1);
    stream->count += put_header(stream, &member, true, stream->directory + stream->count);
    const size_t count = put_header(stream, &member, false, header);
    stream->offset += count + bytes;
    stream->files++;
    return (struct view){header, count};
}

struct view
zip_stream_end(struct zip_stream *stream)
{
    list_grow(&stream->directory, &stream->room, stream->count + ZIP_HEADER_BYTES, 1);
    const bool wide = stream->offset >= UINT32_MAX || stream->files >= UINT16_MAX;
    uint8_t *at = stream->directory + stream->count;
    if (wide) {
        put(&at, 0x06064b50, 4);
        put(&at, 44, 8); /* the size of the rest of this record */
        put(&at, VERSION_64, 2);
        put(&at, VERSION_64, 2);
        put(&at, 0, 8); /* disk numbers */
        put(&at, stream->files, 8);
        put(&at, stream->files, 8);
        put(&at, stream->count, 8);
        put(&at, stream->offset, 8);

        /* the signature of the ZIP64 end record's locator, and disk 0 */
        put(&at, 0x07064b50, 8);
        put(&at, stream->offset + stream->count, 8);
        put(&at, 1, 4); /* the number of disks */
    }

    put(&at, 0x06054b50, 8); /* the signature of the end record, and two disk numbers of 0 */
    put(&at, wide ? UINT16_MAX : stream->files, 2);
    put(&at, wide ? UINT16_MAX : stream->files, 2);
    put(&at, stream->count, 4);
    put(&at, wide ? UINT32_MAX : stream->offset, 4);
    put(&at, 0, 2); /* no comment */
    return (struct view){stream->directory, (size_t)(at - stream->directory)};
}
