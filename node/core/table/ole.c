#include "node/core/table/ole.h"
#include "proto/bigend.h"

#include "proto/base.h"

enum {
    HEADER_BYTES = 512,
    ENTRY_BYTES = 128,
    HEADER_TABLES = 109, /* sectors of the allocation table that the header names */
    MINI_BYTES = 64,
    CUTOFF = 4096, /* Shorter streams are stored in mini sectors within the root's stream. */
    ROOT = 5,
    STREAM = 2
};
#define LAST UINT32_C(0xFFFFFFFA) /* Sector numbers from this value on end a chain. */

struct ole {
    struct view file;
    size_t sector; /* the sector size in bytes */
    struct view root, mini_table;
};

/* The bytes of a sector; NULL: the file has none of this number. */
static const uint8_t *
sector_at(const struct ole *ole, uint32_t number)
{
    uint64_t at = ((uint64_t)number + 1) * ole->sector;
    return number >= LAST || at + ole->sector > ole->file.count ? NULL : ole->file.bytes + at;
}

/* Return the sector that follows `number` in its chain, or at least LAST if there is none. */
static uint32_t
next_of(const struct ole *ole, uint32_t number)
{
    size_t of_table = ole->sector / 4, table = number / of_table;
    const uint8_t *header = ole->file.bytes;
    uint32_t at = 0;
    if (table < HEADER_TABLES) {
        at = get_little(header + 76 + 4 * table, 4);
    } else {
        table -= HEADER_TABLES;
        uint32_t list = get_little(header + 68, 4);
        for (; table >= of_table - 1; table -= of_table - 1) {
            const uint8_t *more = sector_at(ole, list);
            if (more == NULL) {
                return LAST;
            }
            list = get_little(more + ole->sector - 4, 4);
        }
        const uint8_t *names = sector_at(ole, list);
        at = names == NULL ? LAST : get_little(names + 4 * table, 4);
    }

    const uint8_t *entries = sector_at(ole, at);
    return entries == NULL ? LAST : get_little(entries + 4 * (number % of_table), 4);
}

/* Copy `size` bytes of the sector chain that starts at `first`; SIZE_MAX means the whole
 * chain. */
static enum status
read_chain(const struct ole *ole, uint32_t first, size_t size, struct view *out)
{
    size_t count = 0, most = size < ole->file.count ? size : ole->file.count;
    uint8_t *bytes = xmalloc(most + ole->sector);
    for (uint32_t at = first; count < most; at = next_of(ole, at)) {
        const uint8_t *sector = sector_at(ole, at);
        if (sector == NULL) {
            break;
        }
        memcpy(bytes + count, sector, ole->sector);
        count += ole->sector;
    }
    if (size != SIZE_MAX && count < size) {
        free(bytes);
        return STATUS_MALFORMED;
    }

    *out = (struct view){bytes, count < most ? count : most};
    return STATUS_OK;
}

static enum status
read_mini(const struct ole *ole, uint32_t first, size_t size, struct view *out)
{
    uint8_t *bytes = xmalloc(CUTOFF + MINI_BYTES);
    size_t count = 0;
    for (uint32_t at = first;
         count < size && at < ole->root.count / MINI_BYTES && at < ole->mini_table.count / 4;
         at = get_little(ole->mini_table.bytes + 4 * (size_t)at, 4)) {
        memcpy(bytes + count, ole->root.bytes + (size_t)at * MINI_BYTES, MINI_BYTES);
        count += MINI_BYTES;
    }
    *out = (struct view){bytes, size};
    if (count < size) {
        free(bytes);
    }
    return count < size ? STATUS_MALFORMED : STATUS_OK;
}

/* Whether a directory entry's UTF-16 name equals `name`, ignoring case. */
static bool
is_named(const uint8_t *entry, const char *name)
{
    size_t length = strlen(name), i = 0;
    while (i < length && (entry[2 * i] | 32) == (name[i] | 32) && entry[2 * i + 1] == 0) {
        i++;
    }
    return i == length && get_little(entry + 64, 2) == 2 * length + 2;
}

enum status
ole_stream(struct view file, const char *name, struct view *out)
{
    struct ole ole = {.file = file};
    struct view directory = {NULL, 0};
    if (file.count < HEADER_BYTES || (file.bytes[30] != 9 && file.bytes[30] != 12)) {
        return STATUS_MALFORMED;
    }

    ole.sector = (size_t)1 << file.bytes[30];
    enum status st = read_chain(&ole, get_little(file.bytes + 48, 4), SIZE_MAX, &directory);
    const uint8_t *found = NULL, *root = NULL;
    for (size_t at = 0; st == STATUS_OK && at + ENTRY_BYTES <= directory.count;
         at += ENTRY_BYTES) {
        const uint8_t *entry = directory.bytes + at;
        root = entry[66] == ROOT ? entry : root;
        found = found == NULL && entry[66] == STREAM && is_named(entry, name) ? entry : found;
    }

    if (st == STATUS_OK && found == NULL) {
        st = STATUS_NOT_FOUND;
    }

    uint32_t first = found == NULL ? 0 : get_little(found + 116, 4);
    size_t size = found == NULL ? 0 : get_little(found + 120, 4);
    if (st == STATUS_OK && size >= CUTOFF) {
        st = read_chain(&ole, first, size, out);
    } else if (st == STATUS_OK && root != NULL) {
        st = read_chain(&ole, get_little(root + 116, 4), get_little(root + 120, 4), &ole.root);
        THEN(st, read_chain(&ole, get_little(file.bytes + 60, 4), SIZE_MAX, &ole.mini_table));
        THEN(st, read_mini(&ole, first, size, out));
    }

    free((void *)(uintptr_t)ole.root.bytes);
    free((void *)(uintptr_t)ole.mini_table.bytes);
    free((void *)(uintptr_t)directory.bytes);
    return st;
}
