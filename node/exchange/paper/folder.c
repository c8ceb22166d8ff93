#include "node/exchange/paper/folder.h"

#include <zlib.h>

#include "proto/list.h"

static enum status
append(struct folder *folder, struct view piece)
{
    if (piece.count > FOLDER_BYTES_MAX - folder->count) {
        return STATUS_TOO_BIG;
    }
    list_add_bytes(&folder->bytes, &folder->count, &folder->room, piece.bytes, piece.count);
    return STATUS_OK;
}

enum status
folder_add(struct folder *folder, const char *name, struct view content)
{
    uint8_t bytes[ZIP_HEADER_BYTES];
    if (folder->zip.files == FOLDER_FILES_MAX) {
        return STATUS_TOO_BIG;
    }
    folder->zip.modified = (struct zip_time){.year = 1980, .month = 1, .day = 1};
    const uint32_t crc = (uint32_t)crc32_z(0, content.bytes, content.count);
    TRY(append(folder, zip_stream_add(&folder->zip, name, content.count, crc, bytes)));
    return append(folder, content);
}

enum status
folder_end(struct folder *folder)
{
    return append(folder, zip_stream_end(&folder->zip));
}
