#include "node/paper/folder.h"

#include <zlib.h>

#include "proto/list.h"

static enum status
append(struct folder_bytes *to, const void *bytes, size_t count)
{
    if (count > FOLDER_BYTES_MAX - to->count) {
        return STATUS_TOO_BIG;
    }
    if (!list_grow(&to->bytes, &to->room, to->count + count, 1)) {
        return STATUS_NO_MEMORY;
    }
    memcpy(to->bytes + to->count, bytes, count);
    to->count += count;
    return STATUS_OK;
}

static void
put_little(uint8_t *to, size_t width, size_t number)
{
    for (size_t i = 0; i < width; i++) {
        to[i] = (uint8_t)(number >> 8 * i);
    }
}

enum status
folder_add(struct folder *f, const char *name, struct view content)
{
    enum { VERSION = 10, FIRST_DAY = 0x21 /* 1980-01-01 */ };
    uint8_t local[30] = {'P', 'K', 3, 4, VERSION}, central[46] = {'P', 'K', 1, 2, VERSION};
    if (f->count++ == FOLDER_FILES_MAX) {
        return STATUS_TOO_BIG;
    }
    put_little(local + 12, 2, FIRST_DAY);
    put_little(local + 14, 4, crc32_z(0, content.bytes, content.count));
    put_little(local + 18, 4, content.count);
    put_little(local + 22, 4, content.count);
    put_little(local + 26, 2, strlen(name));
    memcpy(central + 6, local + 4, sizeof local - 4);
    put_little(central + 42, 4, f->files.count);
    TRY(append(&f->directory, central, sizeof central));
    TRY(append(&f->directory, name, strlen(name)));
    TRY(append(&f->files, local, sizeof local));
    TRY(append(&f->files, name, strlen(name)));
    return append(&f->files, content.bytes, content.count);
}

enum status
folder_end(struct folder *f)
{
    uint8_t end[22] = {'P', 'K', 5, 6};
    put_little(end + 8, 2, f->count);
    put_little(end + 10, 2, f->count);
    put_little(end + 12, 4, f->directory.count);
    put_little(end + 16, 4, f->files.count);
    TRY(append(&f->directory, end, sizeof end));
    return append(&f->files, f->directory.bytes, f->directory.count);
}
