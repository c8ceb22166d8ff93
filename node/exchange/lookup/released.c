#include "node/exchange/lookup/released.h"

#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/wire.pb-c.h"
#include "store/kv.h"

static int
by_leaf(const void *a, const void *b)
{
    const struct released_leaf *x = a, *y = b;
    return x->leaf < y->leaf ? -1 : x->leaf > y->leaf;
}

void
released_add(struct released *r, uint64_t leaf, int64_t until_s)
{
    struct released_leaf *at = &r->at[0];
    if (r->count < RELEASED_MAX) {
        at = &r->at[r->count++];
    } else {
        for (size_t i = 1; i < r->count; i++) {
            at = r->at[i].until_s < at->until_s ? &r->at[i] : at;
        }
        if (until_s <= at->until_s) {
            return;
        }
    }
    *at = (struct released_leaf){leaf, until_s};
}

enum status
released_pack(struct released *r, uint8_t *out, size_t max, size_t *count)
{
    uint64_t leaves[RELEASED_MAX], untils[RELEASED_MAX];
    Hr__Release m = HR__RELEASE__INIT;
    qsort(r->at, r->count, sizeof *r->at, by_leaf);
    /* Several members of one node may have a grant, but the message names each leaf once. */
    size_t n = 0;
    for (size_t i = 0; i < r->count; i++) {
        const uint64_t until_s = (uint64_t)r->at[i].until_s;
        if (n == 0 || leaves[n - 1] != r->at[i].leaf) {
            leaves[n] = r->at[i].leaf;
            untils[n++] = until_s;
        } else if (until_s > untils[n - 1]) {
            untils[n - 1] = until_s;
        }
    }
    m.origin = r->origin;
    m.leaf = leaves;
    m.until = untils;
    m.n_leaf = m.n_until = n;
    return pb_pack(&m.base, out, max, count);
}

enum status
released_read(struct view message, const char *network, const char *institution,
              struct released *out)
{
    struct pb_box box;
    struct origin o;
    out->institution[0] = '\0';
    out->count = 0;
    enum status st = pb_open(&box, &hr__release__descriptor, message, MESSAGE_BYTES_MAX);
    const Hr__Release *m = box.message;
    if (st == STATUS_OK &&
        (origin_parse(text_view(m->origin), &o) != STATUS_OK || o.log != ORIGIN_PUB ||
         strcmp(o.network, network) != 0 || strcmp(o.institution, institution) != 0 ||
         m->n_leaf != m->n_until || m->n_leaf > RELEASED_MAX)) {
        st = STATUS_MALFORMED;
    }
    for (size_t i = 0; st == STATUS_OK && i < m->n_leaf; i++) {
        out->at[i] = (struct released_leaf){m->leaf[i], (int64_t)m->until[i]};
        st = m->until[i] > INT64_MAX || (i > 0 && m->leaf[i] <= m->leaf[i - 1])
                 ? STATUS_MALFORMED
                 : st;
    }
    if (st == STATUS_OK) {
        memcpy(out->institution, o.institution, sizeof out->institution);
        memcpy(out->origin, m->origin, strlen(m->origin) + 1);
        out->count = m->n_leaf;
    }
    pb_close(&box);
    return st;
}

enum status
released_load(struct store_txn *txn, const char *network, const char *institution,
              struct released *out)
{
    struct view message;
    enum status st =
        store_kv_get(txn, SPACE_RELEASED, text_view(network), text_view(institution), &message);
    if (st == STATUS_OK) {
        return released_read(message, network, institution, out);
    }
    out->count = 0;
    memcpy(out->institution, institution, strlen(institution) + 1);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

int64_t
released_until(const struct released *r, const char *origin, uint64_t leaf)
{
    const struct released_leaf key = {.leaf = leaf};
    const struct released_leaf *found =
        r->count == 0 || strcmp(r->origin, origin) != 0
            ? NULL
            : bsearch(&key, r->at, r->count, sizeof *r->at, by_leaf);
    return found == NULL ? 0 : found->until_s;
}
