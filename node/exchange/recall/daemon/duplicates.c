#include "node/exchange/recall/daemon/duplicates.h"

#include <sodium.h>

#include "node/core/engine/parts.h"
#include "node/core/tokens/staff_number.h"
#include "node/results/publish/fingerprint.h"
#include "node/results/publish/identity.h"
#include "node/results/rules/items.h"
#include "proto/base.h"

extern const struct part engine_recall_duplicates_part;

json_t *
duplicates_table(const struct network *network)
{
    json_t **table = network_state(network, &engine_recall_duplicates_part);
    if (*table == NULL) {
        *table = json_object();
    }
    return *table;
}

static void
on_close(struct engine *engine)
{
    for (size_t i = 0; i < engine->network_count; i++) {
        json_decrefp(network_state(&engine->networks[i], &engine_recall_duplicates_part));
    }
}

const struct part engine_recall_duplicates_part = {.network_bytes = sizeof(json_t *),
                                                   .close = on_close};

struct name {
    char text[2 * HANDLE_BYTES + 1];
};

static struct name
hash_texts(const struct network *network, const char *const *texts, size_t count)
{
    struct name name;
    uint8_t hash[HANDLE_BYTES];
    identity_hash(network->engine->networks->ledger_key, texts, count, hash, sizeof hash);
    sodium_bin2hex(name.text, sizeof name.text, hash, sizeof hash);
    return name;
}

/* Return a hash that identifies a used value across networks.  The code of a network-defined
 * item is left out, because it differs between networks.  A twin counts as the accepted value.
 */
static struct name
value_hash(const struct network *network, struct store_txn *txn, const struct recall_row *use,
           const struct correction *correction)
{
    const Hr__Kept *kept = correction->accepted;
    char issuer[INSTITUTION_CHARS_MAX + 1];
    snprintf(issuer, sizeof issuer, "%s", correction->accepted_issuer);
    if (issuer[0] == '\0') {
        recall_issuer(txn, network->name, use->origin, use->leaf, issuer);
    }

    const char *item = network_item_is_code(use->item) ? "" : use->item;
    const struct staff_key physician = staff_key_of(kept->person);
    const char *const texts[] = {use->who,     physician.text, kept->encounter,
                                 kept->type,   kept->value,    issuer,
                                 kept->report, item,           kept->decided_value};
    return hash_texts(network, texts, sizeof texts / sizeof *texts);
}

/* Return a hash of the item code and the value's fingerprint, which distinguishes the rows of
 * one report within a network. */
static struct name
report_row_hash(const struct network *network, const struct recall_row *use,
                const Hr__Kept *kept)
{
    char print[2 * sizeof(struct fingerprint) + 1] = "";
    if (kept->decided_print.len == sizeof(struct fingerprint)) {
        sodium_bin2hex(print, sizeof print, kept->decided_print.data, kept->decided_print.len);
    }
    return hash_texts(network, (const char *const[]){use->item, print}, 2);
}

/* Return an ID for a use, such that IDs sort by age.  A value that was only shown sorts last,
 * since it has no decision that could be acknowledged. */
static json_t *
id_of(const struct recall_row *use)
{
    return json_sprintf("%d/%020" PRIu64 "/%" PRIu32 "/%" PRIu64 "/%s/%" PRIu64 "/%s",
                        use->exch == UINT64_MAX, use->at_ms, use->exch_log, use->exch,
                        use->origin, use->leaf, use->item);
}

/* Describe a use for the table of duplicates.  Among duplicates, the use with the highest
 * "rank" carries the notification: first one that was acknowledged, then a recognition, then a
 * repeat. */
static json_t *
state_of(const struct network *network, struct store_txn *txn, const struct recall_row *use,
         const struct correction *correction)
{
    const char *const fate[] = {correction_name(correction->state), correction->new_value,
                                correction->impression};
    const unsigned what = correction_outcome(network, txn, use);
    const bool is_read = correction_read_ms(network, txn, use, correction, "") != 0;
    const int rank = 8 * is_read + 4 * (what == OUTCOME_RECOGNIZED) +
                     2 * (what == OUTCOME_REPEATED) + (correction->state != CORRECTION_AWAITED);
    const bool tells = correction_is_news(network, txn, use, correction) &&
                       (is_read || what != OUTCOME_REPEATED || correction->critical);
    return json_pack("{s:s,s:b,s:s,s:I,s:s,s:b,s:b,s:i,s:I}", "row",
                     report_row_hash(network, use, correction->accepted).text, "tells", tells,
                     "origin", use->origin, "leaf", (json_int_t)use->leaf, "fate",
                     hash_texts(network, fate, sizeof fate / sizeof *fate).text, "critical",
                     correction->critical, "matters", correction_matters(correction), "rank",
                     rank, "read",
                     (json_int_t)correction_read_ms(network, txn, use, correction,
                                                    correction->kept->person));
}

static bool
states_visit(const struct correction *correction)
{
    return correction->kept->encounter[0] != '\0' && correction->kept->person[0] != '\0';
}

static bool
may_have_duplicates(const struct network *network, const struct correction *correction)
{
    return (network->engine->network_count > 1 || states_visit(correction)) &&
           correction->kept->value[0] != '\0';
}

void
duplicates_note(const struct network *network, struct store_txn *txn,
                const struct recall_row *use, const struct correction *correction,
                uint64_t heard_ms,
                void (*touch)(const struct network *, const char *origin, uint64_t leaf))
{
    if (!may_have_duplicates(network, correction)) {
        return;
    }

    const struct name value = value_hash(network, txn, use, correction);
    json_object_update_missing_new(
        duplicates_table(network),
        json_pack("{s:{s:I,s:{}}}", value.text, "heard", (json_int_t)heard_ms, "uses"));
    json_t *uses =
               json_object_get(json_object_get(duplicates_table(network), value.text), "uses"),
           *twin;

    json_auto_t *id = id_of(use), *state = state_of(network, txn, use, correction);
    if (json_equal(json_object_get(uses, json_string_value(id)), state)) {
        return;
    }

    json_object_set(uses, json_string_value(id), state);

    for (const struct network *other = network->engine->networks;
         other < network->engine->networks + network->engine->network_count; other++) {
        const char *key;
        uses = json_object_get(json_object_get(duplicates_table(other), value.text), "uses");

        /* The leaf touched last.  Most uses of one visit share a leaf, so repeats are
         * skipped. */
        uint64_t touched = UINT64_MAX;
        json_object_foreach(uses, key, twin)
        {
            const uint64_t leaf = (uint64_t)json_number(twin, "leaf");
            if (twin != state && leaf != touched) {
                touch(other, json_text(twin, "origin"), leaf);
                touched = leaf;
            }
        }
    }
}

/* Whether the notification for `twin` says at least as much as that for `own`.  A use whose new
 * value is still awaited adds nothing to one that already reports a change. */
static bool
reports_same_correction(const json_t *twin, const json_t *own,
                        const struct correction *correction)
{
    const bool knows_more =
        correction->state == CORRECTION_AWAITED && json_flag(twin, "matters");
    return (knows_more || json_says(twin, "fate", json_text(own, "fate"))) &&
           json_flag(twin, "critical") >= correction->critical;
}

/* Whether `twin`, a use in the same network, may carry the notification for `use`.  A value
 * that was republished after a recall and used again needs its own notification, whatever was
 * read before. */
static bool
may_notify_for(const json_t *twin, const json_t *own, const struct recall_row *use,
               json_int_t heard_ms)
{
    const bool is_same_version = (uint64_t)json_number(twin, "leaf") == use->leaf;
    return json_flag(twin, "tells") && json_says(twin, "row", json_text(own, "row")) &&
           (is_same_version || use->at_ms < (uint64_t)heard_ms);
}

/* Return the state of the duplicate that carries the notification instead of `use`, or NULL.
 * On equal rank, the use that was recalled or made first wins, because a polling program may
 * have fetched it already. */
static const json_t *
find_notifying_use(const struct network *network, struct store_txn *txn,
                   const struct recall_row *use, const struct correction *correction,
                   bool in_any_network)
{
    if (!may_have_duplicates(network, correction)) {
        return NULL;
    }

    const struct name value = value_hash(network, txn, use, correction);
    const json_int_t heard =
        json_number(json_object_get(duplicates_table(network), value.text), "heard");
    json_auto_t *id = id_of(use), *own = state_of(network, txn, use, correction);

    for (const struct network *other = network->engine->networks;
         other < network->engine->networks + network->engine->network_count; other++) {
        if (other == network ? !states_visit(correction) : !in_any_network) {
            continue;
        }
        const json_t *theirs = json_object_get(duplicates_table(other), value.text);
        const char *key;
        json_t *twin;
        json_object_foreach(json_object_get(theirs, "uses"), key, twin)
        {
            const int order = strcmp(key, json_string_value(id));
            const bool is_first =
                other == network ? order < 0
                                 : json_number(theirs, "heard") < heard + (other < network);
            const bool is_twin =
                other != network || (order != 0 && may_notify_for(twin, own, use, heard));
            if (is_twin && reports_same_correction(twin, own, correction) &&
                json_number(twin, "rank") + is_first > json_number(own, "rank")) {
                return twin;
            }
        }
    }
    return NULL;
}

bool
duplicate_is_told(const struct network *network, struct store_txn *txn,
                  const struct recall_row *use, const struct correction *correction,
                  bool in_any_network)
{
    return find_notifying_use(network, txn, use, correction, in_any_network) != NULL;
}

uint64_t
duplicate_read_ms(const struct network *network, struct store_txn *txn,
                  const struct recall_row *use, const struct correction *correction,
                  const char *person)
{
    const uint64_t read_ms = correction_read_ms(network, txn, use, correction, person);
    if (read_ms != 0 || !staff_is_same(person, correction->kept->person)) {
        return read_ms;
    }
    return (uint64_t)json_number(find_notifying_use(network, txn, use, correction, true),
                                 "read");
}
