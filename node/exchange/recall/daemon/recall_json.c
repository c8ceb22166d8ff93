#include "node/exchange/recall/daemon/recall_json.h"

#include <sodium.h>

#include "node/core/charter/hosts.h"
#include "node/core/tokens/staff_number.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/bundle/mail.h"
#include "node/exchange/recall/daemon/duplicates.h"
#include "node/exchange/recall/daemon/restricted_use.h"
#include "node/exchange/recall/daemon/unread.h"
#include "node/exchange/recall/phone_calls.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/state_words.h"
#include "node/exchange/recall/use.h"
#include "proto/day.h"
#include "proto/json/json_set.h"

enum {
    USES_MAX = 256,
    LETTER_ANSWER_MS = 14 * DAY_MS /* how long a letter may go unanswered */
};

/* An offline member is told by letter on a USB drive.  For it, only the time until it was last
 * heard from counts, and nothing is overdue while the letter is on its way.  A letter counts as
 * on its way for at most LETTER_ANSWER_MS. */
bool
recall_is_overdue(struct network *network, struct store_txn *txn, const struct recall_row *row,
                  uint64_t hours)
{
    const struct mail_place place = {network->name, network->engine->institution,
                                     engine_now_ms()};
    const struct coverage cover = engine_coverage(network, txn, row->who);
    uint64_t until = (uint64_t)place.now_ms, waits_since = 0;
    const bool gets_letters =
        cover.by_drive && place.now_ms / 1000 - cover.known_s < (int64_t)LETTER_DAYS * DAY_S;
    if (gets_letters && mail_waits_since(txn, &place, row->who, &waits_since) == STATUS_OK) {
        until = (uint64_t)cover.known_s * 1000;
        bool travels =
            waits_since >= row->at_ms && (uint64_t)place.now_ms < row->at_ms + LETTER_ANSWER_MS;
        until = travels ? 0 : until;
    }
    return until >= row->at_ms && until - row->at_ms >= hours * UINT64_C(3600000);
}

/* ---- recalls of our results ---- */

static const char *
recall_kind_name(uint8_t what)
{
    return what == RECALLED_AS_WITHDRAWN ? "withdrawn" : "corrected";
}

static uint8_t
recall_kind_at(struct store_txn *txn, const char *origin, uint64_t by)
{
    struct store_log log;
    struct view bytes;
    struct recall_entry entry;
    return store_log_find(txn, text_view(origin), &log) == STATUS_OK &&
                   store_entry_get(txn, log.id, by, &bytes) == STATUS_OK &&
                   recall_entry_read(bytes, &entry) == STATUS_OK
               ? recall_entry_what(&entry)
               : 1;
}

/* Has this hospital left the network?  Then its node may be gone, so somebody has
 * to tell it by other means. */
bool
recall_has_left(const struct network *network, const char *who)
{
    const Hr__MemberRow *member = charter_member(network->charter, who);
    return member != NULL && !charter_is_member(member, engine_now_ms() / 1000);
}

/* Return the names of the clinics that had the result but are no longer hosted by the notified
 * node, or NULL if there are none. */
static json_t *
moved_clinics(const struct network *network, struct store_txn *txn,
              const struct recall_row *told)
{
    struct recall_row named = recall_row_of(RECALL_NAMED, told->who, told->origin, told->leaf);
    json_t *names = NULL;
    bool begun = false;
    while (network->charter != NULL &&
           recall_row_next(txn, network->name, RECALL_LEAF, &named, &begun) == STATUS_OK) {
        const Hr__MemberRow *member = charter_member(network->charter, named.item);
        if (member != NULL &&
            strcmp(charter_node_at(member, engine_now_ms() / 1000), told->who) != 0) {
            json_auto_t *before = names;
            names = before == NULL
                        ? json_string(member->name)
                        : json_sprintf("%s, %s", json_string_value(before), member->name);
        }
    }
    return names;
}

json_t *
recall_told_json(struct network *network, struct store_txn *txn, const struct recall_row *row,
                 uint64_t hours)
{
    bool open = row->kind == RECALL_TELLING;
    bool left = open && recall_has_left(network, row->who);
    const Hr__MemberRow *member = charter_member(network->charter, row->who);
    json_t *json =
        json_pack("{s:s,s:s,s:s,s:s,s:I,s:I,s:s,s:o,s:o,s:b,s:b,s:o*}", "side", "told",
                  "institution", row->who, "name", member == NULL ? "" : member->name, "origin",
                  row->origin, "leaf", (json_int_t)row->leaf, "by", (json_int_t)row->by, "what",
                  recall_kind_name(recall_kind_at(txn, row->origin, row->by)), "told_at",
                  engine_recall_time(row->at_ms), "acknowledged_at",
                  engine_recall_time(open ? 0 : row->then_ms), "overdue",
                  open && !left && recall_is_overdue(network, txn, row, hours), "left", left,
                  "moved", moved_clinics(network, txn, row));

    struct recall_row call;
    if (phone_call_find(txn, network->name, row, &call)) {
        json_object_set_new(json, "telephoned_at", engine_recall_time(call.at_ms));
        json_set_text(json, "telephoned_by", call.item);
    }
    return json;
}

/* ---- recalls of other members' results ---- */

/* If the use has a Decided entry, add its ID and its salted question hash to `json`. */
static void
add_question(struct store_txn *txn, const struct recall_row *use, json_t *json)
{
    const struct recall_row first = recall_use_decided(use);
    struct pb_box box;
    struct view bytes;
    char name[ENGINE_ENTRY_CHARS];
    char hex[2 * SHORT_HASH_BYTES + 1] = "";
    if (first.exch == UINT64_MAX ||
        store_entry_get(txn, first.exch_log, first.exch, &bytes) != STATUS_OK) {
        return;
    }

    engine_entry_name(txn, first.exch_log, first.exch, name);
    json_object_set_new(json, "decided", json_string(name));
    if (exch_open(&box, bytes) == STATUS_OK) {
        const Hr__ExchEntry *entry = box.message;
        if (entry->what_case == HR__EXCH_ENTRY__WHAT_DECIDED &&
            entry->decided->question.len == SHORT_HASH_BYTES) {
            sodium_bin2hex(hex, sizeof hex, entry->decided->question.data, SHORT_HASH_BYTES);
            json_object_set_new(json, "question", json_string(hex));
        }
    }
    pb_close(&box);
}

static json_t *
outcome_json(unsigned outcome)
{
    if (outcome == OUTCOME_RECOGNIZED) {
        return json_string("recognized");
    }
    return outcome == OUTCOME_REPEATED ? json_string("repeated") : json_null();
}

/* Add what the doctor did after the decisions of one look-up, what became of the value, and
 * whether he has acknowledged that. */
static void
add_outcome(const struct network *network, struct store_txn *txn, const struct recall_row *use,
            const struct correction *correction, json_t *json)
{
    json_object_set_new(json, "outcome", outcome_json(correction_outcome(network, txn, use)));
    json_object_set_new(
        json, "read_at",
        engine_recall_time(correction_read_ms(network, txn, use, correction, "")));
    json_object_set_new(json, "state", json_string(correction_name(correction->state)));
    json_object_set_new(json, "critical", json_boolean(correction->critical));
    json_set_flag(json, "reissued", correction->reissued);
    json_set_stated(json, "misfiled",
                    correction_misfiled_words(network, correction, use->item));
    json_set_stated(json, "used_from", correction_used_from(network, correction));
    json_set_number(json, "by", correction->by);
    json_set_number(json, "version", correction->version);
    struct page seen = {0};
    recall_seen_add(&seen, correction_name(correction->state), correction->version,
                    correction->critical);
    json_set_text(json, "seen", seen.bytes);
    free(seen.bytes);
    if (correction->state == CORRECTION_AWAITED) {
        json_object_set_new(json, "contact", correction_contact(network, txn, use));
    }
}

/* Add whether an operator has told the physician, or still has to. */
static void
add_telling(const struct network *network, struct store_txn *txn,
            const struct recall_row *heard, const struct recall_row *use,
            const struct correction *correction, json_t *json)
{
    struct recall_row told;
    if (correction_was_told(network, txn, use, correction, &told)) {
        json_object_set_new(json, "told_at", engine_recall_time(told.at_ms));
        json_set_text(json, "told_by", told.item);
    } else if (unread_use_until(network, txn, heard, use, correction) >=
               (uint64_t)engine_now_ms()) {
        json_set_flag(json, "untold", true);
    }
}

/* Add the old and new values, and what the hospital needs to find who relied on the result: the
 * visit, the staff number, and the patient's number without its middle.  With `hidden`, all but
 * the staff number are null. */
static void
add_values_and_visit(const struct correction *correction, const char *item_name, bool hidden,
                     json_t *json)
{
    enum { ENDS = 4 };
    const Hr__Kept *kept = correction->kept;
    const struct quantity_text now = recall_translated(correction->new_value);
    const struct {
        const char *name, *text;
    } texts[] = {{"value", kept->decided_value},
                 {"new_value", now.text},
                 {"new_impression", correction->impression},
                 {"item_name", item_name},
                 {"report_id", item_name[0] == '\0' ? kept->report : ""},
                 {"encounter", kept->encounter},
                 {"person", kept->person}};
    size_t size = strlen(kept->value);

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (texts[i].text[0] != '\0') {
            json_object_set_new(json, texts[i].name,
                                hidden && strcmp(texts[i].name, "person") != 0
                                    ? json_null()
                                    : json_string(texts[i].text));
        }
    }

    if (size > 2 * ENDS) {
        json_object_set_new(json, "patient",
                            hidden ? json_null()
                                   : json_sprintf("%s:%.4s…%s", kept->type, kept->value,
                                                  kept->value + size - ENDS));
    }
}

/* Whether the caller is the physician who recognized the value.  A staff number that was merely
 * typed in is not authenticated, so it gives access only to look-ups made with the same
 * token. */
static bool
is_own_acceptance(const struct recall_reader *reader, const json_t *use, const char *token)
{
    const bool is_proven =
        !json_flag(reader->args, "typed") || json_says(reader->args, "token", token);
    return is_proven && json_says(use, "outcome", "recognized") &&
           staff_is_same(json_text(use, "person"), json_text(reader->args, "person_id"));
}

/* Append the calling member's uses of `leaf` to `list`, until it has USES_MAX.  A polling
 * caller gets only those about which somebody still has to be told, and "only_own" selects
 * those that the caller recognized. */
static enum status
list_uses_of_leaf(const struct recall_reader *reader, struct store_txn *txn,
                  const struct recall_row *heard, uint64_t leaf, json_t *list)
{
    const char *origin = heard->origin;
    const struct network *network = reader->network;
    const char *member = json_text(reader->args, "member");
    const bool hidden = json_flag(reader->args, "no_values");
    const bool covers_all = json_object_get(reader->args, "named_network") != NULL;
    const bool only_own = json_flag(reader->args, "only_own");
    const bool polls = json_has_text(reader->args, "cursor");
    const bool is_for_physicians = only_own || json_flag(reader->args, "for_his");
    const json_t *unread_items = json_object_get(unread_for(network, heard, member), "items");

    struct recall_row use = recall_row_of(RECALL_USE, "", origin, leaf);
    bool begun = false;
    enum status st;
    while ((st = recall_next_use_by(txn, network->name, member, &use, &begun)) == STATUS_OK &&
           json_array_size(list) < USES_MAX) {
        if (polls && !json_flag(unread_items, use.item)) {
            continue;
        }
        struct pb_box box;
        pb_box_init(&box);
        const struct correction correction = correction_of(network, txn, &use, &box.arena);
        const bool is_duplicate =
            duplicate_is_told(network, txn, &use, &correction, covers_all);
        if (polls && (is_duplicate || unread_use_until(network, txn, heard, &use, &correction) <
                                          (uint64_t)engine_now_ms())) {
            pb_close(&box);
            continue;
        }
        json_auto_t *json =
            json_pack("{s:s,s:o,s:I}", "item", use.item, "at", engine_recall_time(use.at_ms),
                      "decisions", (json_int_t)use.count);
        json_object_set_new(json, "duplicate", is_duplicate ? json_true() : NULL);
        add_question(txn, &use, json);
        add_outcome(network, txn, &use, &correction, json);
        add_telling(network, txn, heard, &use, &correction, json);
        if (!polls && !json_has_text(json, "read_at") && json_has_text(json, "told_at")) {
            /* A poll feeds the physician's own reminders, which only her reading ends. */
            json_set_text(json, "read_at", json_text(json, "told_at"));
        }
        char name[CORRECTION_NAME_BYTES];
        add_values_and_visit(&correction, correction_item_name(network, use.item, name), hidden,
                             json);
        if (!is_for_physicians && use_is_restricted(network, txn, &use, &correction)) {
            use_conceal(json);
        }

        /* The page's banner names the visit, even though values are hidden. */
        if (json_flag(reader->args, "visits")) {
            json_set_text(json, "encounter", correction.kept->encounter);
        }
        const bool listed =
            !only_own || is_own_acceptance(reader, json, correction.kept->token);

        /* The web server uses the full identifier to open the patient; no page shows it. */
        if (only_own) {
            json_object_set_new(
                json, "identifier",
                json_sprintf("%s:%s", correction.kept->type, correction.kept->value));
        }
        st = hidden || !listed
                 ? STATUS_OK
                 : recall_reader_note(reader, txn, origin, correction.by, correction.kept);
        pb_close(&box);
        if (listed) {
            json_array_append(list, json);
        }
        TRY(st);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* List the decisions that used a recalled leaf or, if heard->count is set, an earlier version
 * of it: a physician who was told of an earlier change must learn of this one too. */
static enum status
uses_json(const struct recall_reader *reader, struct store_txn *txn,
          const struct recall_row *heard, json_t *list)
{
    uint64_t leaf = heard->leaf;
    enum status st = STATUS_OK;
    int versions = heard->count > 0 ? RECALL_VERSIONS_MAX : 1;
    for (int i = 0; st == STATUS_OK && i < versions; i++) {
        st = list_uses_of_leaf(reader, txn, heard, leaf, list);
        st = st == STATUS_OK ? recall_earlier(txn, heard->origin, &leaf, NULL) : st;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
recall_heard_json(const struct recall_reader *reader, struct store_txn *txn,
                  const struct recall_row *row, json_t **out)
{
    const struct network *network = reader->network;
    char issuer[INSTITUTION_CHARS_MAX + 1];
    json_t *uses = json_array();
    recall_issuer(txn, network->name, row->origin, row->leaf, issuer);
    enum status st = uses_json(reader, txn, row, uses);
    struct store_log log;
    uint64_t rest;
    bool partly = store_log_find(txn, text_view(row->origin), &log) == STATUS_OK &&
                  recall_rest(txn, log.id, row->leaf, row->by, &rest) == STATUS_OK &&
                  rest != recall_reissued(txn, network->name, row->origin, row->leaf);
    const Hr__MemberRow *member = charter_member(network->charter, issuer);
    *out = json_pack("{s:s,s:s,s:s,s:s,s:I,s:I,s:s,s:o,s:o,s:b}", "side", "heard",
                     "institution", issuer, "name", member == NULL ? "" : member->name,
                     "origin", row->origin, "leaf", (json_int_t)row->leaf, "by",
                     (json_int_t)row->by, "what", recall_kind_name(row->what), "heard_at",
                     engine_recall_time(row->at_ms), "uses", uses, "partly", partly);
    return st;
}
