/* erase/daemon/erase_older.c: erases results by reading every row: those that are older than
 * keep_years, or after a restore those of a patient whose identifier is not known. */

#include "node/exchange/erase/daemon/erase.h"
#include "node/results/publish/daemon/publishing.h"
#include "proto/day.h"

enum {
    SLICE_MS = 5,
    AT_ONCE = 16 /* leaves per commit; few, because a look-up may wait */
};

/* Return the Unix time at which a ledger row's day of examination ended, or failing that when
 * it was reported or sent; 0 if none is known. */
static int64_t
time_of(const struct ledger_row *row)
{
    if (row->day != 0) {
        return (int64_t)row->day * DAY_S + DAY_S;
    }
    return row->version.last_s != 0 ? row->version.last_s : row->version.sent_s;
}

/* An entry that peers returned after a restore has no ledger row.  It has expired if the day in
 * its label, or the restore itself, lies before `oldest_s`. */
static enum status
is_returned_expired(const struct network *network, struct store_txn *txn, uint64_t leaf,
                    int64_t oldest_s, bool *is)
{
    struct ledger_entry entry;
    int64_t restored_s;
    TRY(ledger_entry(txn, network->pub.id, leaf, &entry));
    TRY(returned_replayed_at(txn, network->name, &restored_s));
    *is = ledger_entry_is_expired(&entry, network->ledger_key, oldest_s) ||
          (restored_s != 0 && restored_s < oldest_s);
    return STATUS_OK;
}

/* Set *is if an entry that peers returned after a restore belongs to this erasure.  Such an
 * entry does not name its patient, but the journal lists the results whose erasure was
 * postponed, and their later versions are erased with them. */
static enum status
is_returned_kept(const struct erase_search *search, struct store_txn *txn, uint64_t leaf,
                 bool *is)
{
    while (leaf >= search->who->size) {
        struct ledger_entry entry;
        TRY(ledger_entry(txn, search->network->pub.id, leaf, &entry));
        if (entry.follows >= leaf) {
            break;
        }
        leaf = entry.follows;
    }
    *is = erase_is_kept(search->who, leaf);
    return STATUS_OK;
}

/* Set *does to whether the erasure covers the leaf at->entry. */
static enum status
check_leaf_covered(const struct erase_search *search, struct store_txn *txn,
                   struct erase_state *at, bool *does)
{
    const struct erase_who *who = search->who;
    struct ledger_row row;
    enum status st = ledger_get(txn, search->network->pub.id, at->entry, &row);
    *does = false;
    if (st == STATUS_NOT_FOUND && who->older_s != 0) {
        return is_returned_expired(search->network, txn, at->entry, who->older_s, does);
    }
    if (st == STATUS_NOT_FOUND && who->kept_count > 0) {
        return is_returned_kept(search, txn, at->entry, does);
    }
    if (st != STATUS_OK || row.what == PUBLISH_WITHDRAW || row.type == LEDGER_ERASED) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    if (who->older_s != 0) {
        *does = time_of(&row) != 0 && time_of(&row) < who->older_s;
    } else if (erased_has(&who->persons, row.person, HANDLE_BYTES)) {
        st = erased_takes(txn, search->network->pub.id, row.leaf, who->lifted ? 0 : who->at_s,
                          who->size, does);
        at->later = at->later || !*does;
    }
    return st;
}

/* Set *due if the leaf at->entry is to be erased now.  For a leaf that the erasure covers,
 * *stands tells whether the result is current. */
static enum status
check_leaf_due(const struct erase_search *search, struct store_txn *txn, struct erase_state *at,
               bool *due, bool *stands)
{
    bool gone = true, needed = false;
    *stands = false;
    enum status st = check_leaf_covered(search, txn, at, due);
    st = st == STATUS_OK && *due
             ? erased_is(txn, search->network->pub.id, at->entry, &gone, stands)
             : st;
    st = st == STATUS_OK && !gone
             ? retained_is_needed(search->network, txn, at->entry, NULL, &needed)
             : st;
    at->counts.left += needed && *stands && search->who->older_s == 0;
    *due = !gone && !needed;
    return st;
}

enum status
erase_older_results(const struct erase_search *search, struct store_txn *txn,
                    struct erase_state *at)
{
    int64_t until_ms = net_time_ms() + SLICE_MS;
    uint64_t leaves[AT_ONCE];
    size_t count = 0;

    struct publisher *publisher;
    struct store_log log;
    enum status st = store_log_get(txn, search->network->pub.id, &log);

    while (st == STATUS_OK && at->entry < log.indexed_to && count < AT_ONCE &&
           net_time_ms() < until_ms) {
        bool old, stands;
        st = check_leaf_due(search, txn, at, &old, &stands);
        at->counts.results += old && stands;
        at->outdated |= old && !stands;
        if (old && !search->look) {
            leaves[count++] = at->entry;
        }
        at->entry++;
    }

    if (st == STATUS_OK && count > 0) {

        st = engine_publisher(search->network, txn, &publisher);
        THEN(st, erased_results(publisher, leaves, count,
                                search->who->older_s != 0 ? REASON_TOO_OLD : REASON_ERASED,
                                engine_now_ms() / 1000));
        search->network->pub.dirty = true;
    }

    at->place = at->entry >= log.indexed_to ? ERASE_ROWS : ERASE_RESULTS;
    at->entry = at->place == ERASE_ROWS ? 0 : at->entry;
    return st;
}
