#include "node/publish/erasure/erased.h"

#include <string.h>

#include "node/publish/returned.h"
#include "node/publish/steps.h"
#include "node/publish/uncoded.h"
#include "proto/bigend.h"
#include "proto/text.h"
#include "store/log.h"
#include "store/spaces.h"

/* ---- results ---- */

enum status
erased_under(struct store_txn *txn, const char *network, uint8_t space,
             const uint8_t hash[HANDLE_BYTES])
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX];
    struct view after = {hash, HANDLE_BYTES}, found, value;
    enum status st;
    while ((st = store_kv_next(txn, space, text_view(network), after, &found, &value)) ==
               STATUS_OK &&
           found.count >= HANDLE_BYTES && memcmp(found.bytes, hash, HANDLE_BYTES) == 0) {
        memcpy(name, found.bytes, found.count); /* a write ends the view */
        after = (struct view){name, found.count};
        if ((st = store_kv_drop(txn, space, text_view(network), after)) != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Delete who may get the held results of an order. */
static enum status
drop_releases(struct store_txn *txn, const char *network, const struct ledger_row *row)
{
    uint8_t order[HANDLE_BYTES];
    ledger_order(row, order);
    return erased_under(txn, network, SPACE_RELEASE, order);
}

static enum status
none_is_fine(enum status st)
{
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Delete what the home has of a leaf that does not count any more.  What is left of its row
 * says what replaced it. */
static enum status
forget(struct store_txn *txn, const char *network, uint32_t log, uint64_t leaf, uint64_t by)
{
    struct ledger_row row;
    struct ledger_entry entry;
    uint8_t name[8];
    put_be64(name, leaf);
    enum status st = ledger_get(txn, log, leaf, &row);
    bool has_row = st == STATUS_OK;
    if (st == STATUS_NOT_FOUND) { /* it came back after a restore */
        st = ledger_entry(txn, log, leaf, &entry);
        row = (struct ledger_row){.what = (uint8_t)entry.what,
                                  .replaces = entry.replaces,
                                  .replaced_by = by,
                                  .held = entry.held};
    } else if (st == STATUS_OK) {
        st = drop_releases(txn, network, &row);
    }
    st = st == STATUS_OK ? none_is_fine(store_record_drop(txn, log, leaf)) : st;
    st = st == STATUS_OK ? none_is_fine(store_salt_drop(txn, log, leaf)) : st;
    st = st == STATUS_OK ? none_is_fine(store_kv_drop(txn, SPACE_UNCODED, text_view(network),
                                                      (struct view){name, sizeof name}))
                         : st;
    const struct ledger_row rest = {.leaf = leaf,
                                    .group = leaf,
                                    .what = row.what,
                                    .type = LEDGER_ERASED,
                                    .held = row.held,
                                    .replaces = row.replaces,
                                    .replaced_by =
                                        row.replaced_by == NO_LEAF ? by : row.replaced_by,
                                    .continues = NO_LEAF};
    return st != STATUS_OK ? st
           : has_row       ? ledger_put_again(txn, log, &rest)
                           : ledger_put(txn, log, &rest);
}

/* The leaves of one call, with the same results under other identifiers. */
struct going {
    uint64_t at[8 * ERASED_AT_ONCE];
    size_t count;
    uint64_t indexed_to;
};

static void
add(struct going *g, uint64_t leaf)
{
    bool there = leaf >= g->indexed_to || g->count == sizeof g->at / sizeof *g->at;
    for (size_t i = 0; !there && i < g->count; i++) {
        there = g->at[i] == leaf;
    }
    if (!there) {
        g->at[g->count++] = leaf;
    }
}

static enum status
add_group(struct publisher *p, uint64_t leaf, struct going *g)
{
    struct ledger_row row;
    struct rows rows = {.at = NULL};
    enum status st = ledger_get(p->txn, p->log, leaf, &row);
    add(g, leaf);
    st = st == STATUS_OK && row.type != LEDGER_ERASED ? standing_rows(p, row.handle, &rows)
                                                      : none_is_fine(st);
    for (size_t i = 0; st == STATUS_OK && i < rows.count; i++) {
        if (rows.at[i].group == row.group) {
            add(g, rows.at[i].leaf);
        }
    }
    return st;
}

enum status
erased_is(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *is, bool *stands)
{
    struct ledger_entry entry;
    struct ledger_row row;
    enum status st = ledger_get(txn, log, leaf, &row);
    *is = st == STATUS_OK && (row.type == LEDGER_ERASED || row.what == PUBLISH_WITHDRAW);
    *stands = false;
    if (st != STATUS_NOT_FOUND) {
        return st == STATUS_OK && !*is ? publisher_is_live(txn, log, leaf, stands) : st;
    }
    /* It came back after a restore. */
    st = ledger_entry(txn, log, leaf, &entry);
    *is = st == STATUS_OK && entry.what == PUBLISH_WITHDRAW;
    *stands = st == STATUS_OK && !*is;
    return *stands ? returned_is_live(txn, log, leaf, stands) : st;
}

enum status
erased_results(struct publisher *p, const uint64_t *leaves, size_t count,
               enum withdraw_reason reason, int64_t now_s, const uint8_t random[KEY_BYTES])
{
    static const struct rows none = {.at = NULL};
    struct going g = {.count = 0};
    struct store_log log;
    enum status st = publisher_flush(p);
    st = st == STATUS_OK ? store_log_get(p->txn, p->log, &log) : st;
    g.indexed_to = st == STATUS_OK ? log.indexed_to : 0;
    publisher_forget(p);
    p->said_s = now_s;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        st = add_group(p, leaves[i], &g);
    }
    for (size_t i = 0; st == STATUS_OK && i < g.count; i++) {
        bool gone, live;
        st = erased_is(p->txn, p->log, g.at[i], &gone, &live);
        st = st == STATUS_OK && live ? steps_withdraw(p, g.at[i], reason) : st;
    }
    uint64_t first = p->next;
    st = st == STATUS_OK && p->step_count > 0 ? steps_queue(p, &none, random) : st;
    st = st == STATUS_OK ? publisher_flush(p) : st;
    for (size_t i = 0; st == STATUS_OK && i < g.count; i++) {
        uint64_t by = NO_LEAF;
        for (size_t k = 0; k < p->step_count; k++) {
            by = p->steps[k].plan.replaces == g.at[i] ? first + k : by;
        }
        st = forget(p->txn, p->context->network, p->log, g.at[i], by);
    }
    return st;
}

enum status
erased_again(struct store_txn *txn, const char *network, uint32_t log, uint64_t leaf,
             uint64_t by, uint8_t person[HANDLE_BYTES])
{
    struct ledger_row row;
    struct store_log of;
    enum status st = store_log_get(txn, log, &of);
    memset(person, 0, HANDLE_BYTES);
    st = st == STATUS_OK ? ledger_get(txn, log, leaf, &row) : st;
    if (st != STATUS_OK || row.type == LEDGER_ERASED || leaf >= of.indexed_to) {
        return none_is_fine(st);
    }
    memcpy(person, row.person, HANDLE_BYTES);
    return forget(txn, network, log, leaf, by);
}
