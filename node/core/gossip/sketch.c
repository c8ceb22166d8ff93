#include "node/core/gossip/sketch.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "proto/bigend.h"

void
sketch_begin(struct sketch *sketch, const uint64_t random[2], size_t lines)
{
    sketch->cell_count = lines < SKETCH_CELLS_MAX / 2 ? 2 * lines : SKETCH_CELLS_MAX;
    memset(sketch->bytes, 0, SKETCH_HEAD_BYTES + sketch->cell_count);
    put_be64(sketch->bytes, random[0]);
    put_be64(sketch->bytes + 8, random[1]);
}

bool
sketch_read(struct sketch *sketch, struct view bytes)
{
    if (bytes.count < SKETCH_HEAD_BYTES || bytes.count > sizeof sketch->bytes) {
        return false;
    }
    sketch->cell_count = bytes.count - SKETCH_HEAD_BYTES;
    memcpy(sketch->bytes, bytes.bytes, bytes.count);
    return true;
}

/* Return the offset of a line's cell.  It depends on the line's name and kind but not its
 * value, so two versions of a line share a cell. */
static size_t
place_of(const struct sketch *sketch, const struct frontier_line *line)
{
    uint8_t hash[crypto_shorthash_BYTES];
    assert(sketch->cell_count > 0);
    crypto_shorthash(hash, line->name.bytes, line->name.count, sketch->bytes);
    return SKETCH_HEAD_BYTES + ((uint64_t)get_be32(hash) + line->what) % sketch->cell_count;
}

void
sketch_toggle(struct sketch *sketch, const struct frontier_line *line)
{
    enum { VALUE_AT = 9, NAME_AT = VALUE_AT + HASH_BYTES };
    uint8_t text[NAME_AT + ORIGIN_CHARS_MAX] = {(uint8_t)line->what};
    uint8_t hash[crypto_shorthash_BYTES];
    assert(line->name.count <= ORIGIN_CHARS_MAX);
    put_be64(text + 1, line->number);
    if (line->what == FRONTIER_COSIGNED) {
        put_be64(text + VALUE_AT, line->cosigned);
    } else {
        memcpy(text + VALUE_AT, line->hash.bytes, HASH_BYTES);
    }

    memcpy(text + NAME_AT, line->name.bytes, line->name.count);
    crypto_shorthash(hash, text, NAME_AT + line->name.count, sketch->bytes);
    uint8_t *total = sketch->bytes + SKETCH_KEY_BYTES;
    put_be64(total, get_be64(total) ^ get_be64(hash));
    if (sketch->cell_count > 0) {
        sketch->bytes[place_of(sketch, line)] ^= hash[0];
    }
}

bool
sketch_is_empty(const struct sketch *sketch)
{
    return get_be64(sketch->bytes + SKETCH_KEY_BYTES) == 0;
}

bool
sketch_marks(const struct sketch *sketch, const struct frontier_line *line)
{
    return sketch->bytes[place_of(sketch, line)] != 0;
}
