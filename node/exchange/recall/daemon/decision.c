#include "node/exchange/recall/daemon/decision.h"
#include "node/exchange/recall/daemon/recall.h"

#include "proto/base.h"
#include <sodium.h>

#include "node/core/charter/pack_row.h"
#include "node/core/logs/kept_batch.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "node/results/rules/digest.h"
#include "node/results/rules/facts.h"
#include "node/results/rules/replay.h"

#define POSITION_STEP UINT64_C(1000000000000)

uint64_t
engine_decision_number(uint64_t entry, size_t position)
{
    return (position + 1) * POSITION_STEP + entry;
}

enum status
engine_own_entry(const struct network *network, struct store_txn *txn, uint32_t log,
                 uint64_t index, struct view *out)
{
    const struct gathered *gathered = &network->gathered;
    enum status st = store_entry_get(txn, log, index, out);
    if (st != STATUS_OK && log == network->exch.id && index >= gathered->first &&
        index - gathered->first < gathered->count) {
        *out = gathered->entries[index - gathered->first];
        return STATUS_OK;
    }
    return st;
}

static enum status
open_entry(const struct network *network, struct store_txn *txn, uint64_t index,
           struct decision *decision)
{
    struct view bytes;
    enum status st = engine_own_entry(network, txn, decision->log, index, &bytes);
    THEN(st, exch_open(&decision->entry_memory, bytes));
    const Hr__ExchEntry *entry = decision->entry_memory.message;
    if (st != STATUS_OK || entry->what_case != HR__EXCH_ENTRY__WHAT_DECIDED ||
        strcmp(entry->member, decision->member) != 0) {
        return st == STATUS_OK ? STATUS_NOT_FOUND : st;
    }
    tree_leaf_hash(bytes.bytes, bytes.count, &decision->leaf);
    decision->decided = entry->decided;
    decision->peer_member = entry->peer_member;
    return STATUS_OK;
}

static enum status
open_logged(const struct network *network, struct store_txn *txn, struct decision *decision)
{
    decision->logged = true;
    TRY(open_entry(network, txn, decision->entry, decision));
    const enum status st = kept_get(txn, network->ledger_key, decision->log, decision->entry,
                                    &decision->memory.arena, NULL, &decision->kept);
    decision->kept = st == STATUS_OK ? decision->kept : NULL;
    return none_is_fine(st);
}

/* ---- older values ---- */

/* Find the charter's policy row for the rule pack of this decision.  Returns NULL if the pack
 * was replaced or has ended. */
static const Hr__PolicyRow *
rules_of(const struct charter *charter, const Hr__Decided *decided, int64_t at_s)
{
    char date[CHARTER_DATE_CHARS];
    charter_date(at_s, date);
    for (size_t i = 0; i < charter_pack_count(charter); i++) {
        const Hr__PolicyRow *row = charter_pack_at(charter, i);
        if (row->hash.len == HASH_BYTES && decided->pack_hash.len == HASH_BYTES &&
            memcmp(row->hash.data, decided->pack_hash.data, HASH_BYTES) == 0 &&
            !pack_has_ended(row, date)) {
            return row;
        }
    }
    return NULL;
}

/* Rewrite deciding->decided, the decision on a newer value, into the decision on `older`.  The
 * facts about both hospitals come from the current charter, because an auditor compares an
 * entry with the documents that were adopted before it. */
static enum status
decide_older(const struct network *network, const Hr__Older *older, struct decision *deciding)
{
    Hr__Decided *decided = deciding->decided;
    const Hr__Decision__Input *newer = decided->input;
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    char examined[26] = "";
    int64_t examined_s;
    struct hr_decision decision;
    struct decision_case decision_case = {
        .receiver = party_code(network->engine->institution, deciding->member),
        .policy = network->engine->policy};

    const Hr__PolicyRow *rules =
        network->charter != NULL && policy_moment_read(newer->at, &decision_case.at_s)
            ? rules_of(network->charter, decided, decision_case.at_s)
            : NULL;
    if (rules == NULL) {
        return STATUS_NOT_FOUND;
    }

    if (policy_moment_read(older->result->examined_at, &examined_s)) {
        charter_time_text(examined_s, examined);
    }

    decision_case.issuer = newer->issuer->code;
    report.examined_at = examined;
    item.code = newer->item == NULL ? item.code : newer->item;
    decided->input = decision_input(network->charter, &decision_case, rules->pack, &report,
                                    &item, &deciding->memory.arena);
    struct hash *whole = pb_take(&deciding->memory.arena, sizeof *whole);
    if (decided->input == NULL || whole == NULL) {
        return deciding->memory.arena.trouble;
    }

    decided->input->result = older->result;
    decided->input->order = newer->order;
    decided->input->doctor = newer->doctor;
    decided->input->has_encounter = newer->has_encounter;
    decided->input->encounter = newer->encounter;

    TRY(again_decide(decision_case.policy, decided->pack_hash, decided->input, &decision));
    decision_digest(&decision, whole);
    lookup_set_verdict(&decision, whole, decided);
    decided->contract = HR_CONTRACT;
    decided->later_contract = 0;
    decided->leaf->index = older->leaf;
    decided->cosigned_by = older->cosigned_by;
    decided->offered = decided->grey = decided->monitoring = false;
    return STATUS_OK;
}

/* The kept texts that list an older value, with their salt. */
struct listing {
    uint64_t entry;
    uint32_t position;
    Hr__Kept *kept;
    uint8_t salt[STORE_SALT_BYTES];
};

static enum status
open_older(const struct network *network, struct store_txn *txn, struct decision *decision,
           struct listing *in)
{
    in->entry = decision->entry % POSITION_STEP;
    in->position = (uint32_t)(decision->entry / POSITION_STEP - 1);
    enum status st = kept_get(txn, network->ledger_key, decision->log, in->entry,
                              &decision->memory.arena, in->salt, &in->kept);
    const Hr__Kept *list = in->kept;
    if (st != STATUS_OK || in->position >= list->n_older * list->packs) {
        return st == STATUS_OK ? STATUS_NOT_FOUND : st;
    }

    for (size_t i = 0; i < list->n_picked; i++) {
        if (list->picked[i]->position == in->position) {
            return engine_entry_find(network, txn, list->picked[i]->entry, &decision->log,
                                     &decision->entry)
                       ? open_logged(network, txn, decision)
                       : STATUS_NOT_FOUND;
        }
    }

    const Hr__Older *older = list->older[in->position / list->packs];
    decision->kept = older->texts;
    decision->kept->type = list->type;
    decision->kept->value = list->value;
    decision->kept->encounter = list->encounter;
    decision->kept->person = list->person;
    decision->kept->token = list->token;

    TRY(st = open_entry(network, txn, in->entry + in->position % list->packs, decision));
    return decide_older(network, older, decision);
}

static enum status
open_any(const struct network *network, struct store_txn *txn, const char *member,
         const char *id, struct decision *decision, struct listing *in)
{
    decision->logged = false;
    decision->member = member;
    pb_box_init(&decision->entry_memory);
    pb_box_init(&decision->memory);
    if (!engine_entry_find(network, txn, id, &decision->log, &decision->entry)) {
        return STATUS_NOT_FOUND;
    }
    return decision->entry < POSITION_STEP ? open_logged(network, txn, decision)
                                           : open_older(network, txn, decision, in);
}

enum status
engine_decision_open(const struct network *network, struct store_txn *txn, const char *member,
                     const char *id, struct decision *decision)
{
    struct listing in;
    return open_any(network, txn, member, id, decision, &in);
}

void
engine_decision_close(struct decision *decision)
{
    pb_close(&decision->entry_memory);
    pb_close(&decision->memory);
}

/* Append the entry as a look-up of its own, with a new question hash: auditors require that
 * the entries of one question are adjacent and have the same time. */
static enum status
append_older(struct network *network, struct store_txn *txn, struct decision *decision)
{
    Hr__Decided decided = *decision->decided;
    Hr__Kept kept = *decision->kept;
    Hr__ExchEntry entry = HR__EXCH_ENTRY__INIT;
    uint8_t salt[STORE_SALT_BYTES], question[SHORT_HASH_BYTES], bytes[ENTRY_BYTES_MAX];
    size_t count;

    const Hr__Decision__Order *order = decided.input->order;
    char *ordered = order != NULL && order->item != NULL ? order->item : decided.item;
    kept.items = &ordered;
    kept.n_items = 1;
    randombytes_buf(salt, sizeof salt);
    kept_question(salt, kept.type, kept.value, (const char *const *)kept.items, 1, question);

    decided.question = (ProtobufCBinaryData){sizeof question, question};
    decided.at_ms = (uint64_t)engine_now_ms();
    entry.what_case = HR__EXCH_ENTRY__WHAT_DECIDED;
    entry.decided = &decided;
    parties_mark(&entry, decision->member, decision->peer_member);

    decision->log = network->exch.id;
    decision->logged = true;
    TRY(pb_pack(&entry.base, bytes, sizeof bytes, &count));
    TRY(engine_exch_append(network, txn, (struct view){bytes, count}, &decision->entry,
                           &decision->leaf));
    TRY(kept_put(txn, network->ledger_key, decision->log, decision->entry, salt, &kept));

    struct lookup_leaf used = {.c.leaf = decided.leaf->index, .given = decided.asked.len > 0};
    snprintf(used.c.origin, sizeof used.c.origin, "%s", decided.leaf->origin);
    return engine_note_result_use(network, txn, NULL, decision->member, &used, decided.item,
                                  decision->entry, 1, decided.at_ms);
}

enum status
engine_decision_log(struct network *network, struct store_txn *txn, const char *member,
                    const char *id, struct decision *decision)
{
    struct listing in = {.kept = NULL};
    enum status st = open_any(network, txn, member, id, decision, &in);
    if (st != STATUS_OK || decision->logged) {
        return st;
    }

    const uint32_t log = decision->log;
    char name[ENGINE_ENTRY_CHARS];
    Hr__Picked one = HR__PICKED__INIT, *picked[DECISION_OLDER_MAX + 1];
    TRY(st = append_older(network, txn, decision));
    engine_entry_name(txn, decision->log, decision->entry, name);
    one.position = in.position;
    one.entry = name;

    /* Read the list again: open_older changed the copy in memory. */
    st = kept_get(txn, network->ledger_key, log, in.entry, &decision->memory.arena, in.salt,
                  &in.kept);
    if (st != STATUS_OK || in.kept->n_picked > DECISION_OLDER_MAX) {
        return st == STATUS_OK ? STATUS_CORRUPT : st;
    }

    Hr__Kept list = *in.kept;
    for (size_t i = 0; i < list.n_picked; i++) {
        picked[i] = list.picked[i];
    }

    picked[list.n_picked++] = &one;
    list.picked = picked;
    TRY(st = kept_drop(txn, network->ledger_key, log, in.entry));
    return kept_put(txn, network->ledger_key, log, in.entry, in.salt, &list);
}
