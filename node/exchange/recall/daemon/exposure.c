#include "node/exchange/recall/daemon/exposure.h"

#include "node/exchange/recall/proof.h"
#include "node/results/publish/journal/opt_out.h"
#include "proto/json/json_set.h"
#include "store/log.h"

/* How many leaves back to search for the same report under the patient's other identifier. */
enum { GROUP_WITHIN = 16 };

struct search {
    const struct network *network;
    struct store_txn *txn;
    struct exposure *out;
    bool waits; /* whether the correction is still unpublished (critical_waits) */
};

/* Whether the row is the notice of a reissue that its recipient may not have acted on.  Release
 * 0.7.0 acknowledges such a notice, but links neither it nor a later correction to the
 * withdrawn result, and so tells no physician. */
static bool
misses_reissue(const struct search *search, const struct recall_row *row)
{
    struct view bytes;
    struct recall_entry entry;
    return row->kind != RECALL_RELYING && row->count == 0 &&
           store_entry_get(search->txn, search->network->pub.id, row->by, &bytes) ==
               STATUS_OK &&
           recall_entry_read(bytes, &entry) == STATUS_OK && entry.reissues;
}

/* Add the node of this row, and those of its clinics that had the result. */
static enum status
add_user(const struct search *search, const struct recall_row *row)
{
    json_t *users = search->out->users;
    json_t *user = json_object_in(users, row->who);
    if (row->kind != RECALL_TOLD) {
        json_set_flag(user, "waits", true);
    } else if (row->then_ms / 1000 > (uint64_t)json_number(user, "acknowledged_s")) {
        json_set_number(user, "acknowledged_s", row->then_ms / 1000);
    }

    if (misses_reissue(search, row)) {
        json_set_flag(user, "misses_reissue", true);
    }

    struct recall_row named = recall_row_of(RECALL_NAMED, row->who, row->origin, row->leaf);
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(search->txn, search->network->name, RECALL_LEAF, &named,
                                 &begun)) == STATUS_OK) {
        json_object_set(users, named.item, user);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Add the members that have a row of `kind` for `leaf`.  RELYING rows count if the correction
 * is unpublished or the leaf is replaced: a replaced leaf keeps them until the scan of this
 * node's log turns them into recalls. */
static enum status
add_users(const struct search *search, enum recall_kind kind, uint64_t leaf)
{
    struct recall_row row = recall_row_of(kind, "", search->network->pub.origin, leaf);
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(search->txn, search->network->name, RECALL_LEAF, &row,
                                 &begun)) == STATUS_OK) {
        uint64_t by;
        if (kind == RECALL_TOLD || search->waits ||
            recall_replaced(search->txn, search->network->pub.id, leaf, &by, NULL) !=
                STATUS_NOT_FOUND) {
            TRY(add_user(search, &row));
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
add_unacknowledged(const struct search *search, uint64_t leaf)
{
    char who[INSTITUTION_CHARS_MAX + 1] = "";
    enum status st;
    while ((st = recall_row_next_who(search->txn, search->network->name, RECALL_TELLING,
                                     who)) == STATUS_OK) {
        struct recall_row row =
            recall_row_of(RECALL_TELLING, who, search->network->pub.origin, leaf);
        st = recall_row_get(search->txn, search->network->name, &row);
        THEN(st, add_user(search, &row));
        TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Return the ledger row of a leaf, or a substitute for an entry that peers returned after a
 * restore, which has no row yet. */
static struct ledger_row
row_of(const struct search *search, uint64_t leaf)
{
    struct ledger_row row;
    struct ledger_entry entry;
    if (ledger_get(search->txn, search->network->pub.id, leaf, &row) == STATUS_OK) {
        return row;
    }
    const bool held =
        ledger_entry(search->txn, search->network->pub.id, leaf, &entry) == STATUS_OK &&
        entry.held;
    return (struct ledger_row){.group = leaf, .replaced_by = NO_LEAF, .held = held};
}

/* Note which of the known users were given the correction or a later version, and whether the
 * last version is a withdrawal. */
static void
mark_fetched(const struct search *search, uint64_t by)
{
    for (int i = 0; i < RECALL_VERSIONS_MAX && by != NO_LEAF; i++) {
        struct recall_row row =
            recall_row_of(RECALL_RELYING, "", search->network->pub.origin, by);
        bool begun = false;
        while (recall_row_next(search->txn, search->network->name, RECALL_LEAF, &row, &begun) ==
               STATUS_OK) {
            json_t *user = json_object_get(search->out->users, row.who);
            if (user != NULL && row.what != RECALL_UNGIVEN &&
                json_number(user, "fetched_ms") == 0) {
                json_set_number(user, "fetched_ms", row.at_ms);
            }
        }
        const struct ledger_row version = row_of(search, by);
        search->out->withdrawn = version.what == PUBLISH_WITHDRAW;
        by = version.replaced_by;
    }
}

/* Collect the users of all versions before the leaf `by`.  An unreadable version ends the walk
 * without an error, so that the other telephone tasks are still listed. */
static enum status
walk_versions(const struct search *search, uint64_t by)
{
    struct ledger_entry entry;
    uint64_t later = by;
    if (search->waits) {
        /* The correction is not published yet, so members still get the version at `by`. */
        search->out->open_until = row_of(search, by).held ? 0 : UINT64_MAX;
        TRY(add_users(search, RECALL_RELYING, by));
    }

    for (int i = 0;
         i < RECALL_VERSIONS_MAX &&
         ledger_entry(search->txn, search->network->pub.id, later, &entry) == STATUS_OK;
         i++) {
        const uint64_t leaf = entry.replaces != NO_LEAF ? entry.replaces : entry.follows;
        if (leaf >= later) {
            break;
        }
        TRY(add_users(search, RECALL_RELYING, leaf));
        TRY(add_users(search, RECALL_TOLD, leaf));
        TRY(add_unacknowledged(search, leaf));
        if (later > search->out->open_until && !row_of(search, leaf).held) {
            search->out->open_until = later;
        }
        later = leaf;
    }

    mark_fetched(search, by);
    return STATUS_OK;
}

static enum status
find_restriction(const struct search *search, struct ledger_row row)
{
    const bool was_open = !row.held;
    for (int i = 0; i < RECALL_VERSIONS_MAX && row.replaced_by != NO_LEAF; i++) {
        struct ledger_entry next;
        TRY(ledger_entry(search->txn, search->network->pub.id, row.replaced_by, &next));
        if (next.what == PUBLISH_WITHDRAW && next.reason == REASON_ERASED) {
            search->out->restricted = true;
            search->out->restricted_s = was_open ? next.at_s : 0;
            return STATUS_OK;
        }
        row = row_of(search, row.replaced_by);
    }

    struct opted_out patient = {0};
    search->out->restricted = row.held && row.what != PUBLISH_WITHDRAW;
    if (search->out->restricted && was_open) {
        TRY(opted_out_add(search->txn, search->network->name, row.person, &patient));
    }

    search->out->restricted_s = patient.at_s;
    return STATUS_OK;
}

enum status
exposure_find(const struct network *network, struct store_txn *txn,
              const struct critical_correction *correction, struct exposure *out)
{
    const struct search search = {network, txn, out, critical_waits(correction)};
    const struct ledger_row row = row_of(&search, correction->by);
    TRY(walk_versions(&search, correction->by));
    for (uint64_t back = 1; back <= GROUP_WITHIN && back + row.group <= correction->by;
         back++) {
        const struct ledger_row other = row_of(&search, correction->by - back);
        if (other.group == row.group && other.type != row.type &&
            other.what != PUBLISH_WITHDRAW) {
            TRY(walk_versions(&search, correction->by - back));
            break;
        }
    }
    return find_restriction(&search, row);
}
