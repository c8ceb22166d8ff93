#include "node/operations/migration/daemon/rows.h"

#include "proto/base.h"

#include "proto/bigend.h"

bool
row1_read(struct view bytes, struct row1 *out)
{
    const uint8_t *at = bytes.bytes;
    if (bytes.count != ROW1_BYTES || at[25] < ROW1_NEW || at[25] > ROW1_WITHDRAW) {
        return false;
    }
    memcpy(out->identifier, at, TOKEN_BYTES);
    out->reported_s = get_be64(at + 16);
    /* Byte 24, the report's status (preliminary, final or corrected), is skipped. */
    out->what = at[25];
    out->replaces = get_be64(at + 26);
    return true;
}
