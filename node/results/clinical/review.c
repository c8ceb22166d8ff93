#include "node/results/clinical/review.h"

#include <sodium.h>

#include "crypto/sha256.h"
#include "node/results/clinical/row.h"

void
clinical_review_mark(struct view own_rows, char out[CLINICAL_MARK_CHARS])
{
    /* Every look-up checks the mark, so each thread hashes the built-in rows only once. */
    static thread_local struct hash built_in;
    if (sodium_is_zero(built_in.bytes, HASH_BYTES)) {
        sha256(clinical_built_in_rows.bytes, clinical_built_in_rows.count, &built_in);
    }

    struct hash whole;
    char hex[2 * HASH_BYTES + 1];
    sha256_2((struct view){built_in.bytes, HASH_BYTES}, own_rows, &whole);
    sodium_bin2hex(hex, sizeof hex, whole.bytes, HASH_BYTES);
    snprintf(out, CLINICAL_MARK_CHARS, ",reviewed,%s\n", hex);
}

struct view
clinical_own_rows(struct view rows)
{
    if (text_begins(rows, ",")) {
        clinical_cut(&rows, '\n');
    }
    return rows;
}

bool
clinical_is_reviewed(struct view rows)
{
    char mark[CLINICAL_MARK_CHARS];
    const struct view own = clinical_own_rows(rows);
    if (own.count == rows.count) {
        return false;
    }
    clinical_review_mark(own, mark);
    return text_begins(rows, mark);
}
