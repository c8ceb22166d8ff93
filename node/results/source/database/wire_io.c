#include "node/results/source/database/wire_io.h"

#include "proto/bigend.h"
#include "proto/list.h"

enum { WIRE_BYTES_MAX = 2 * CSV_CELL_BYTES_MAX + CSV_COLUMNS_MAX * (REPORT_BYTES_MAX + 2) };

void
wire_add(struct wire *wire, struct view text)
{
    list_grow(&wire->bytes, &wire->room, wire->used + text.count + 1, 1);
    uint8_t *out = wire->bytes + wire->used;
    for (size_t i = 0; i < text.count; i++) {
        out[i] = text.bytes[i] == 0 ? ' ' : text.bytes[i];
    }
    out[text.count] = 0;
    wire->used += text.count + 1;
}

bool
wire_write(struct wire *wire, enum wire_kind kind, FILE *out)
{
    uint8_t head[5] = {[4] = (uint8_t)kind};
    const size_t used = wire->used;
    put_be32(head, (uint32_t)used);
    wire->used = 0;
    return fwrite(head, sizeof head, 1, out) == 1 &&
           (used == 0 || fwrite(wire->bytes, used, 1, out) == 1);
}

bool
wire_read(struct wire *wire, FILE *in)
{
    uint8_t head[5];
    wire->count = 0;
    if (fread(head, sizeof head, 1, in) != 1) {
        return false;
    }

    const size_t bytes = get_be32(head);
    if (bytes > WIRE_BYTES_MAX) {
        return false;
    }

    list_grow(&wire->bytes, &wire->room, bytes + 1, 1);
    if (fread(wire->bytes, 1, bytes, in) != bytes) {
        return false;
    }

    wire->bytes[bytes] = 0;
    wire->kind = (enum wire_kind)head[4];
    for (size_t at = 0; at < bytes && wire->count < CSV_COLUMNS_MAX; wire->count++) {
        wire->texts[wire->count] = text_view((const char *)wire->bytes + at);
        at += wire->texts[wire->count].count + 1;
    }
    return true;
}

const char *
wire_text(const struct wire *wire, size_t index)
{
    return index < wire->count ? (const char *)wire->texts[index].bytes : "";
}
