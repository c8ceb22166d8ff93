#include "crypto/tlog/tile.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "crypto/line.h"
#include "proto/bigend.h"
#include "proto/text.h"

enum {
    ROWS = 8, /* levels of the tree in one level of tiles */
    BUNDLE_LENGTH_BYTES = 2,
    GROUP_CHARS = 3 /* digits of a path group */
};

static_assert(1 << ROWS == TILE_HASHES, "a tile is eight levels high");

/* How many hashes tile level `level` has in a tree of `size` leaves. */
static uint64_t
level_hashes(unsigned level, uint64_t size)
{
    return level < TILE_LEVELS ? size >> (ROWS * level) : 0;
}

unsigned
tile_width(unsigned level, uint64_t index, uint64_t size)
{
    uint64_t hashes = level_hashes(level, size);

    if (index >= hashes / TILE_HASHES + 1) {
        return 0;
    }
    hashes -= index * TILE_HASHES;
    return hashes < TILE_HASHES ? (unsigned)hashes : TILE_HASHES;
}

/* ---- paths ---- */

/* The index has groups of three digits, all but the last prefixed with 'x'. */
static void
put_rest(char *out, size_t used, uint64_t index, unsigned width)
{
    uint64_t unit = 1;

    assert(width >= 1 && width <= TILE_HASHES);
    while (index / unit >= 1000) {
        unit *= 1000;
    }
    for (; unit > 1; unit /= 1000) {
        used += (size_t)snprintf(out + used, TILE_PATH_BYTES_MAX - used, "x%03" PRIu64 "/",
                                 index / unit % 1000);
    }
    used +=
        (size_t)snprintf(out + used, TILE_PATH_BYTES_MAX - used, "%03" PRIu64, index % 1000);
    if (width < TILE_HASHES) {
        used += (size_t)snprintf(out + used, TILE_PATH_BYTES_MAX - used, ".p/%u", width);
    }
    assert(used < TILE_PATH_BYTES_MAX);
}

void
tile_path(const struct tile *tile, char out[TILE_PATH_BYTES_MAX])
{
    assert(tile->level <= TILE_LEVEL_MAX);
    const int used = snprintf(out, TILE_PATH_BYTES_MAX, "tile/%u/", tile->level);
    put_rest(out, (size_t)used, tile->index, tile->width);
}

void
tile_entries_path(uint64_t index, unsigned width, char out[TILE_PATH_BYTES_MAX])
{
    put_rest(out, (size_t)snprintf(out, TILE_PATH_BYTES_MAX, "tile/entries/"), index, width);
}

/* Take the index off *rest. */
static enum status
parse_index(struct view *rest, uint64_t *out)
{
    uint64_t index = 0;

    for (bool first = true;; first = false) {
        bool more = rest->count > 0 && rest->bytes[0] == 'x';
        uint64_t group = 0;
        if (more) {
            *rest = view_from(*rest, 1);
        }
        if (rest->count < GROUP_CHARS) {
            return STATUS_MALFORMED;
        }
        for (size_t i = 0; i < GROUP_CHARS; i++) {
            if (rest->bytes[i] < '0' || rest->bytes[i] > '9') {
                return STATUS_MALFORMED;
            }
            group = group * 10 + (uint64_t)(rest->bytes[i] - '0');
        }
        *rest = view_from(*rest, GROUP_CHARS);
        if ((first && more && group == 0) || index > (UINT64_MAX - group) / 1000) {
            return STATUS_MALFORMED; /* leading zeros, or too large an index */
        }
        index = index * 1000 + group;
        if (!more) {
            *out = index;
            return STATUS_OK;
        }
        if (rest->count == 0 || rest->bytes[0] != '/') {
            return STATUS_MALFORMED;
        }
        *rest = view_from(*rest, 1);
    }
}

enum status
tile_path_parse(struct view path, struct tile *tile, bool *entries)
{
    struct tile t = {.width = TILE_HASHES};
    struct view rest = path;
    bool is_entries;
    uint64_t number;

    if (path.count >= TILE_PATH_BYTES_MAX || !text_begins(path, "tile/")) {
        return STATUS_MALFORMED;
    }
    is_entries = text_begins(path, "tile/entries/");
    if (is_entries) {
        rest = view_from(rest, sizeof "tile/entries/" - 1);
    } else {
        const uint8_t *slash;
        size_t n;
        rest = view_from(rest, sizeof "tile/" - 1);
        slash = rest.count == 0 ? NULL : memchr(rest.bytes, '/', rest.count);
        if (slash == NULL) {
            return STATUS_MALFORMED;
        }
        n = (size_t)(slash - rest.bytes);
        if (line_decimal((struct view){rest.bytes, n}, TILE_LEVEL_MAX, &number) != STATUS_OK) {
            return STATUS_MALFORMED;
        }
        t.level = (unsigned)number;
        rest = view_from(rest, n + 1);
    }
    if (parse_index(&rest, &t.index) != STATUS_OK) {
        return STATUS_MALFORMED;
    }
    if (rest.count > 0) {
        if (!text_begins(rest, ".p/") ||
            line_decimal(view_from(rest, 3), TILE_HASHES - 1, &number) != STATUS_OK ||
            number == 0) {
            return STATUS_MALFORMED;
        }
        t.width = (unsigned)number;
    }
    *tile = t;
    *entries = is_entries;
    return STATUS_OK;
}

/* ---- nodes in tiles ---- */

void
tile_place_of(unsigned level, uint64_t index, struct tile_place *out)
{
    unsigned rows = level % ROWS;
    uint64_t first = index << rows;

    assert(level < 64 && index <= UINT64_MAX >> rows);
    *out = (struct tile_place){.tile_level = level / ROWS,
                               .tile_index = first / TILE_HASHES,
                               .first = (unsigned)(first % TILE_HASHES),
                               .rows = rows};
}

void
tile_rebuild(const struct hash *hashes, unsigned rows, struct hash *out)
{
    struct hash work[2][TILE_HASHES / 2];
    size_t count = (size_t)1 << rows;

    assert(rows <= ROWS);
    for (unsigned r = 0; r < rows; r++) {
        count /= 2;
        tree_node_hashes(hashes, count, work[r % 2]);
        hashes = work[r % 2];
    }
    *out = hashes[0];
}

void
tile_root_of_full(const struct hash hashes[TILE_HASHES], struct hash *out)
{
    tile_rebuild(hashes, ROWS, out);
}

/* ---- entry bundles ---- */

enum status
tile_bundle_add(struct view entry, uint8_t *out, size_t max, size_t *used)
{
    assert(*used <= max);
    if (entry.count > UINT16_MAX || entry.count + BUNDLE_LENGTH_BYTES > max - *used) {
        return STATUS_TOO_BIG;
    }
    put_be16(out + *used, (uint16_t)entry.count);
    if (entry.count > 0) {
        memcpy(out + *used + BUNDLE_LENGTH_BYTES, entry.bytes, entry.count);
    }
    *used += BUNDLE_LENGTH_BYTES + entry.count;
    return STATUS_OK;
}

enum status
tile_bundle_next(struct view *rest, struct view *entry)
{
    size_t length;

    if (rest->count == 0) {
        return STATUS_NOT_FOUND;
    }
    if (rest->count < BUNDLE_LENGTH_BYTES) {
        return STATUS_MALFORMED;
    }
    length = get_be16(rest->bytes);
    if (rest->count - BUNDLE_LENGTH_BYTES < length) {
        return STATUS_MALFORMED;
    }
    *entry = (struct view){rest->bytes + BUNDLE_LENGTH_BYTES, length};
    *rest = view_from(*rest, BUNDLE_LENGTH_BYTES + length);
    return STATUS_OK;
}

enum status
tile_bundle_check(struct view bundle, unsigned width)
{
    struct view rest = bundle, entry;

    for (unsigned i = 0; i < width; i++) {
        if (tile_bundle_next(&rest, &entry) != STATUS_OK) {
            return STATUS_MALFORMED;
        }
    }
    return rest.count == 0 ? STATUS_OK : STATUS_MALFORMED;
}
