/* erase/daemon/erase_search.c: finds the data that this node holds about a patient, and erases
 * it. */
#include "proto/base.h"
#include <sodium.h>

#include "node/core/logs/candidates.h"
#include "node/core/logs/kept.h"
#include "node/core/logs/walk.h"
#include "node/exchange/erase/daemon/erase.h"
#include "node/exchange/lookup/headcount.h"
#include "node/exchange/lookup/waiting.h"
#include "node/results/publish/daemon/snapshot.h"
#include "node/results/publish/persons.h"

#include "node/core/upgrade/entry.h"
#include "node/core/upgrade/glance.h"
#include "node/exchange/access/daemon/emergencies.h"
#include "node/exchange/erase/access_record.h"
#include "node/exchange/lookup/daemon/stated.h"
#include "node/exchange/recall/daemon/correction/state.h"
#include "node/exchange/recall/outcomes.h"
#include "proto/bigend.h"
#include "proto/list.h"
#include "store/archive.h"
#include "store/index.h"

enum { SLICE_ENTRIES = 1000, SLICE_MS = 5 };

/* ---- the patients' pseudonyms, and the logs to search ---- */

static int
by_bytes(const void *a, const void *b)
{
    return memcmp(((const struct token *)a)->bytes, ((const struct token *)b)->bytes,
                  TOKEN_BYTES);
}

static int
by_age(const void *a, const void *b)
{
    uint32_t one = *(const uint32_t *)a, other = *(const uint32_t *)b;
    return (one > other) - (one < other);
}

/* Append to who->tokens the pseudonyms of one identifier, for every quarter and network key. */
static enum status
add_tokens(const struct network *network, const char *type, const char *value,
           struct erase_who *who, size_t *room)
{
    uint16_t today = 0;
    enum status st = token_day_of_ms(engine_now_ms(), &today);
    uint32_t last = token_quarter_of_day(today) + 1;
    for (size_t i = 0; st == STATUS_OK && i < network->epoch_count; i++) {
        struct patient_keys keys;
        st = token_patient_keys(&network->epochs[i], type, value, &keys);
        for (uint32_t q = token_quarter_of_day(0); st == STATUS_OK && q <= last; q++) {
            list_grow(&who->tokens, room, who->token_count + 1, sizeof *who->tokens);
            token_make(&keys, q, &who->tokens[who->token_count++]);
        }
        sodium_memzero(&keys, sizeof keys);
    }
    return st;
}

enum status
erase_who_fill(const struct network *network, struct store_txn *txn, struct erase_who *who)
{
    char at[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin origin;
    size_t room = 0, log_room = 0;
    enum status st = STATUS_OK;

    who->resend = who->resend != NULL ? who->resend : json_array();
    for (size_t i = 0; st == STATUS_OK && i < who->named_count; i++) {
        st = add_tokens(network, who->named[i].type, who->named[i].value, who, &room);
    }

    for (size_t i = 0; st == STATUS_OK && i < who->persons.count; i++) {
        patients_want(&who->search, patients_tag_of_person(who->persons.at[i]));
    }

    while (st == STATUS_OK && (st = logwalk_next(txn, network->name, ORIGIN_EXCH, at, &log,
                                                 &origin)) == STATUS_OK) {
        if ((log.flags & STORE_LOG_OWN) == 0) {
            continue;
        }
        list_grow(&who->logs, &log_room, who->log_count + 1, sizeof *who->logs);
        who->logs[who->log_count++] = log.id;
    }

    list_sort(who->tokens, who->token_count, sizeof *who->tokens, by_bytes);
    list_sort(who->logs, who->log_count, sizeof *who->logs, by_age);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

void
erase_who_free(struct erase_who *who)
{
    free(who->tokens);
    free(who->logs);
    free(who->kept);
    json_decref(who->resend);
    codemap_free(who->map);
    profiles_free(&who->profiles);
    free(who->decisions);
    patients_search_free(&who->search);
    sodium_memzero(who, sizeof *who);
}

/* ---- results ---- */

/* The own results and the copies that were found under one pseudonym. */
struct under {
    const struct erase_search *search;
    struct store_txn *txn;
    struct erase_counts *counts;
    bool *later;
    uint64_t own[ERASED_AT_ONCE];
    size_t own_count;
    struct {
        uint32_t log;
        uint64_t leaf;
    } copies[ERASED_AT_ONCE];
    size_t copy_count;
    /* How far this node's publication log is indexed.  Only indexed entries can be erased. */
    uint64_t indexed_to;
    enum status status;
};

/* Note the name on a report, so that the preview can say whom it is about. */
static void
note_name(const struct under *under, uint64_t leaf)
{
    struct erase_who *who = under->search->who;
    struct publisher publisher = {0};
    struct reopened reopened;
    if (snapshot_publisher(under->search->network, who->member, under->txn, &publisher) ==
            STATUS_OK &&
        persons_reopen(&publisher, leaf, &reopened) == STATUS_OK) {
        text_show(text_view(reopened.report->patient->name), who->name, sizeof who->name);
    }
    publisher_end(&publisher);
}

static enum status
take_own(struct under *under, uint64_t leaf)
{
    bool own, gone, stands, needed = false;
    TRY(ledger_is_of(under->txn, under->search->network->pub.id, leaf,
                     under->search->who->member, &own));
    if (!own) {
        return STATUS_OK;
    }

    enum status st =
        erased_is(under->txn, under->search->network->pub.id, leaf, &gone, &stands);
    if (st != STATUS_OK || gone) {
        return st;
    }

    bool takes = false;
    const struct erase_who *who = under->search->who;
    st = erased_takes(under->txn, under->search->network->pub.id, leaf,
                      who->lifted ? 0 : who->at_s, who->size, &takes);
    if (st != STATUS_OK || !takes) {
        *under->later = true;
        return st;
    }

    if (stands && under->search->look && under->counts->results == 0) {
        note_name(under, leaf);
    }

    st = retained_is_needed(under->search->network, under->txn, leaf, NULL, &needed);
    if (needed && stands && under->search->look) {
        erase_keep(under->search->who, leaf);
    }

    const bool is_unindexed = !under->search->look && leaf >= under->indexed_to;
    under->counts->left += (needed && stands) || is_unindexed;
    needed = needed || is_unindexed;
    under->counts->results += stands && !needed;
    if (stands && !needed && leaf > under->counts->newest) {
        under->counts->newest = leaf;
    }
    if (!needed && !under->search->look) {
        under->own[under->own_count++] = leaf;
    }
    return st;
}

/* Delete the images of a result that arrived by USB drive. */
static void
drop_images(const struct network *network, struct store_txn *txn, uint32_t log, uint64_t leaf)
{
    struct store_log row;
    char origin[ORIGIN_CHARS_MAX + 1] = "";
    if (store_log_get(txn, log, &row) == STATUS_OK) {
        memcpy(origin, row.origin.bytes, row.origin.count);
        parts_erase(network, origin, leaf);
    }
}

/* Count this node's copy of another hospital's record, and queue it for deletion.  Under `full`
 * replication every member holds all records, so the copy stays until its issuer erases it,
 * unless this hospital has left and would never learn of that.  In other modes the copy came by
 * letter, or remains from an earlier mode. */
static enum status
take_copy(struct under *under, uint32_t log, uint64_t leaf)
{
    const struct network *network = under->search->network;
    struct charter_settings settings = {0};
    if (!under->search->look) {
        drop_images(network, under->txn, log, leaf);
    }
    if (network->charter != NULL) {
        charter_settings(network->charter, &settings);
    }

    enum status st = settings.replication == CHARTER_FULL && !network->left
                         ? STATUS_NOT_FOUND
                         : store_record_has(under->txn, log, leaf);
    if (st != STATUS_OK) {
        return none_is_fine(st);
    }

    under->counts->copies++;
    if (!under->search->look) {
        under->copies[under->copy_count].log = log;
        under->copies[under->copy_count++].leaf = leaf;
    }
    return STATUS_OK;
}

static bool
take_hit(void *ctx, uint32_t log, uint64_t leaf)
{
    struct under *under = ctx;
    under->status = log == under->search->network->pub.id ? take_own(under, leaf)
                                                          : take_copy(under, log, leaf);
    return under->status == STATUS_OK && under->own_count < ERASED_AT_ONCE &&
           under->copy_count < ERASED_AT_ONCE;
}

static enum status
drop_copy(const struct network *network, const char *member, struct store_txn *txn,
          uint32_t log, uint64_t leaf)
{
    char origin[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log row;
    TRY(store_log_get(txn, log, &row));
    memcpy(origin, row.origin.bytes, row.origin.count);
    TRY(none_is_fine(store_record_drop(txn, log, leaf)));
    TRY(none_is_fine(store_salt_drop(txn, log, leaf)));
    return none_is_fine(waiting_leaf_drop(txn, network->name, member, origin, leaf));
}

static enum status
erase_results_slice(const struct erase_search *search, struct store_txn *txn,
                    struct erase_state *at)
{
    int64_t until_ms = net_time_ms() + SLICE_MS;
    struct publisher *publisher;

    struct store_log log = {.indexed_to = 0};
    enum status st = none_is_fine(store_log_get(txn, search->network->pub.id, &log));
    while (st == STATUS_OK && at->token < search->who->token_count &&
           net_time_ms() < until_ms) {
        struct under under = {.search = search,
                              .txn = txn,
                              .counts = &at->counts,
                              .later = &at->later,
                              .indexed_to = log.indexed_to};
        st = store_index_find(txn, search->who->tokens[at->token].bytes, take_hit, &under);
        st = st == STATUS_OK ? under.status : st;
        for (size_t i = 0; st == STATUS_OK && i < under.copy_count; i++) {
            st = drop_copy(search->network, search->who->member, txn, under.copies[i].log,
                           under.copies[i].leaf);
        }
        if (st == STATUS_OK && under.own_count > 0) {

            st = engine_publisher_for(search->network, search->who->member, txn, &publisher);
            THEN(st, erased_results(publisher, under.own, under.own_count, REASON_ERASED,
                                    engine_now_ms() / 1000));
            search->network->pub.dirty = true;
        }

        /* Stay on this pseudonym if a batch was full, because it may have more hits. */
        at->token += under.own_count < ERASED_AT_ONCE && under.copy_count < ERASED_AT_ONCE;
    }

    at->place = at->token == search->who->token_count ? ERASE_ROWS : ERASE_RESULTS;
    return st;
}

/* ---- what the sources remember ---- */

static enum status
erase_sightings_slice(const struct erase_search *search, struct store_txn *txn,
                      struct erase_state *at)
{
    struct source_register sources = {.txn = txn, .network = search->network->name};
    uint64_t patients[ERASED_NUMBERS_MAX + ERASED_PERSONS_MAX];
    size_t count = at->rows.number_count;
    if (search->look) {
        at->place = ERASE_TEXTS;
        return STATUS_OK;
    }

    memcpy(patients, at->rows.numbers, count * sizeof *patients);
    for (size_t i = 0; i < search->who->persons.count; i++) {
        patients[count++] = get_be64(search->who->persons.at[i]);
    }

    TRY(engine_publisher_for(search->network, search->who->member, txn, &sources.publisher));
    const enum status st =
        register_erase(&sources, patients, count, search->who->older_s, at->sighting);
    at->place = st == STATUS_NOT_FOUND ? ERASE_TEXTS : ERASE_SIGHTINGS;
    return none_is_fine(st);
}

/* ---- texts of our exchange logs ---- */

/* An entry of one of our logs, and what is kept beside it. */
struct reading_text {
    const struct erase_search *search;
    struct store_txn *txn;
    uint32_t log;
    uint64_t entry;
    const Hr__ExchEntry *exchange;
    const Hr__Kept *kept;
    const uint8_t *salt;
    bool later; /* the entry was written after the erasure was requested */
};

static bool
is_patient(const struct reading_text *text)
{
    const struct erase_who *who = text->search->who;
    uint8_t person[HANDLE_BYTES], question[SHORT_HASH_BYTES];
    bool is = false;
    if (text->kept->value[0] != '\0') {
        const Hr__Identifier id = {.type = text->kept->type, .value = text->kept->value};
        identity_person(who->key, &id, person);
        return erased_has(&who->persons, person, sizeof person);
    }

    /* The first release kept only the salt of a question, so recompute the question's hash with
     * each of the patient's identifiers. */
    const Hr__Decided *decided = text->exchange->what_case == HR__EXCH_ENTRY__WHAT_DECIDED
                                     ? text->exchange->decided
                                     : NULL;
    for (size_t i = 0; decided != NULL && exch_is_old(decided) && !is && i < who->named_count;
         i++) {
        const char *const items[] = {decided->item};
        kept_question(text->salt, who->named[i].type, who->named[i].value, items, 1, question);
        is = decided->question.len == sizeof question &&
             memcmp(decided->question.data, question, sizeof question) == 0;
    }
    return is;
}

/* Whether `decided` is the leaf hash of one of the `count` decisions found for the patient. */
static bool
is_patients_decision(const struct erase_who *who, size_t count, ProtobufCBinaryData decided)
{
    bool is = false;
    for (size_t i = 0; !is && decided.len == HASH_BYTES && i < count; i++) {
        is = memcmp(who->decisions[i].bytes, decided.data, HASH_BYTES) == 0;
    }
    return is;
}

/* Whether `leaf`, the subject of a dispute, is a result of the patient. */
static bool
is_patients_result(const struct reading_text *text, const Hr__Leaf *leaf)
{
    struct store_log log;
    struct view entry;
    struct token token;
    uint64_t replaces;
    return leaf != NULL &&
           store_log_find(text->txn, text_view(leaf->origin), &log) == STATUS_OK &&
           store_entry_get(text->txn, log.id, leaf->index, &entry) == STATUS_OK &&
           candidates_replaces(entry, &token, &replaces) &&
           text->search->who->token_count > 0 &&
           bsearch(&token, text->search->who->tokens, text->search->who->token_count,
                   sizeof token, by_bytes) != NULL;
}

/* Whether a physician here recognized a result that was later corrected, and has not read the
 * correction.  The decision's texts must then stay, because they name the patient.  An erasure
 * by age waits at most RECALL_UNREAD_MS. */
static bool
has_unread_correction(const struct reading_text *text)
{
    const struct network *network = text->search->network;
    const Hr__Decided *decided = text->exchange->what_case == HR__EXCH_ENTRY__WHAT_DECIDED
                                     ? text->exchange->decided
                                     : NULL;
    if (decided == NULL || decided->leaf == NULL) {
        return false;
    }

    struct recall_row heard =
        recall_row_of(RECALL_HEARD, "", decided->leaf->origin, decided->leaf->index);
    struct recall_row outcome = {
        .kind = RECALL_OUTCOME, .exch_log = text->log, .exch = text->entry};
    const struct recall_row use = {.exch_log = text->log, .exch = text->entry, .count = 1};
    return recall_row_get(text->txn, network->name, &heard) == STATUS_OK &&
           (text->search->who->older_s == 0 ||
            heard.at_ms + RECALL_UNREAD_MS >= (uint64_t)engine_now_ms()) &&
           recall_row_get(text->txn, network->name, &outcome) == STATUS_OK &&
           correction_outcome(network, text->txn, &use) == OUTCOME_RECOGNIZED &&
           correction_is_unread(network, text->txn, heard.origin, heard.leaf, &outcome);
}

/* In an erasure by age, also delete the stored outcome of a decision, unless a correction of
 * its result is unread. */
static enum status
expire_outcome(const struct reading_text *text)
{
    const struct network *network = text->search->network;
    if (text->search->look || text->search->who->older_s == 0 ||
        text->exchange->what_case != HR__EXCH_ENTRY__WHAT_DECIDED) {
        return STATUS_OK;
    }

    const Hr__Leaf *used = text->exchange->decided->leaf;
    struct recall_row outcome = {
        .kind = RECALL_OUTCOME, .exch_log = text->log, .exch = text->entry};
    const enum status st = recall_row_get(text->txn, network->name, &outcome);
    if (st != STATUS_OK ||
        (used != NULL &&
         correction_is_unread(network, text->txn, used->origin, used->index, &outcome))) {
        return none_is_fine(st);
    }

    outcome.what = 0;
    TRY(outcomes_put(text->txn, network->name, &outcome));

    /* Also drop the separate row that an outcome had up to data format 7. */
    return none_is_fine(recall_row_drop(text->txn, network->name, &outcome));
}

static const Hr__Leaf *
disputed_leaf(const Hr__ExchEntry *entry)
{
    if (entry->what_case == HR__EXCH_ENTRY__WHAT_CONFIRMED) {
        return entry->confirmed->leaf;
    }
    return entry->what_case == HR__EXCH_ENTRY__WHAT_DOUBTED ? entry->doubted->leaf : NULL;
}

static bool
erasure_covers_text(const struct reading_text *text, size_t decisions)
{
    if (text->search->who->older_s != 0) {
        return true; /* An erasure by age gets here only for expired entries. */
    }
    if (strcmp(text->exchange->member, text->search->who->member) != 0) {
        return false;
    }
    if (text->exchange->what_case == HR__EXCH_ENTRY__WHAT_OPENED &&
        text->exchange->opened->why == OPENED_REVIEWED) {
        /* The erasure may have waited for this review of an emergency access, so a later review
         * is covered too. */
        return text->later ? is_patients_decision(text->search->who, decisions,
                                                  text->exchange->opened->what)
                           : is_patient(text);
    }

    /* An entry written after the request is covered only if it belongs to a dispute about a
     * result that the erasure had to wait for. */
    if (text->later) {
        const Hr__Leaf *leaf = disputed_leaf(text->exchange);
        return is_patients_result(text, leaf) &&
               strcmp(leaf->origin, text->search->network->pub.origin) == 0 &&
               leaf->index < text->search->who->size;
    }

    switch ((int)text->exchange->what_case) {
    case HR__EXCH_ENTRY__WHAT_OUTCOME:
        return is_patients_decision(text->search->who, decisions,
                                    text->exchange->outcome->decided);
    case HR__EXCH_ENTRY__WHAT_DOUBTED:
        return is_patients_result(text, text->exchange->doubted->leaf);
    case HR__EXCH_ENTRY__WHAT_CONFIRMED:
        return is_patients_result(text, text->exchange->confirmed->leaf);
    default:
        return is_patient(text);
    }
}

static enum status
take_text(const struct reading_text *text, const struct hash *leaf, struct erase_state *at)
{
    struct erase_who *who = text->search->who;
    if (text->kept->erased != 0) {
        return expire_outcome(text);
    }
    if (text->kept->access != NULL || !erasure_covers_text(text, at->decisions)) {
        return STATUS_OK;
    }

    if (text->exchange->what_case == HR__EXCH_ENTRY__WHAT_DECIDED && who->older_s == 0) {
        list_grow(&who->decisions, &who->decision_room, at->decisions + 1,
                  sizeof *who->decisions);
        patients_want(&who->search, patients_tag_of_decision(leaf));
        who->decisions[at->decisions++] = *leaf;
    }

    const bool unreviewed =
        text->exchange->what_case == HR__EXCH_ENTRY__WHAT_DECIDED &&
        emergency_awaits_review(text->search->network, text->txn,
                                text->exchange->decided->at_ms, text->entry);

    /* Keep the texts while an emergency access is unreviewed or a correction is unread.  A
     * deleted network is the exception, because it has no pages on which to settle them. */
    if (!text->search->network->deleted && (unreviewed || has_unread_correction(text))) {
        at->counts.left++;
        return STATUS_OK;
    }

    at->counts.texts++;
    if (text->search->look) {
        return STATUS_OK;
    }

    const struct access_log log = {text->txn, text->search->network->ledger_key, text->log,
                                   (uint64_t)engine_now_ms()};
    TRY(expire_outcome(text));
    TRY(access_record_reduce(&log, text->entry, text->kept, text->search->logged_in,
                             text->search->logged));
    return patients_forget(text->txn, text->log, text->entry);
}

/* Whether an entry is too recent to erase: it is within the retention period, or was written
 * after the patient's erasure was requested.  An entry without a readable time counts as recent
 * only in an erasure by age. */
static bool
is_young(const struct reading_text *text)
{
    struct view entry;
    struct glance glance;
    const struct erase_who *who = text->search->who;
    bool read = store_entry_get(text->txn, text->log, text->entry, &entry) == STATUS_OK &&
                glance_read(entry, &glance) == STATUS_OK && !glance.newer;
    return who->older_s != 0 ? !read || glance.at_ms / 1000 >= (uint64_t)who->older_s
                             : read && glance.at_ms / 1000 > (uint64_t)who->at_s;
}

/* Examine the texts kept beside one entry, if there are any, and count or erase them. */
static enum status
examine_entry_texts(struct reading_text *text, struct erase_state *at)
{
    text->later = is_young(text);
    if (text->later && text->search->who->older_s != 0) {
        return store_archive_status(text->txn);
    }

    uint8_t salt[STORE_SALT_BYTES];
    struct pb_box box, kept_box;
    struct view entry = {NULL, 0};
    struct hash leaf;
    Hr__Kept *kept = NULL;
    pb_box_init(&kept_box);
    enum status st = kept_get(text->txn, text->search->network->ledger_key, text->log,
                              text->entry, &kept_box.arena, salt, &kept);
    if (st == STATUS_OK) {
        pb_box_init(&box);
        st = store_entry_get(text->txn, text->log, text->entry, &entry);
        THEN(st, exch_open(&box, entry));
        if (st == STATUS_OK) {
            tree_leaf_hash(entry.bytes, entry.count, &leaf);
            text->exchange = box.message;
            text->kept = kept;
            text->salt = salt;
            st = take_text(text, &leaf, at);
        }
        pb_close(&box);
    }

    sodium_memzero(salt, sizeof salt);
    pb_close(&kept_box);
    TRY(store_archive_status(text->txn));

    /* Skip data that a newer release wrote, because this release cannot tell whom it
     * concerns. */
    return st == STATUS_NEWER ? STATUS_OK : none_is_fine(st);
}

static enum status
erase_texts_slice(const struct erase_search *search, struct store_txn *txn,
                  struct erase_state *at)
{
    int64_t until_ms = net_time_ms() + SLICE_MS;
    enum status st = STATUS_OK;
    for (int i = 0; st == STATUS_OK && i < SLICE_ENTRIES && at->log < search->who->log_count &&
                    net_time_ms() < until_ms;
         i++) {
        struct store_log log;
        st = store_log_get(txn, search->who->logs[at->log], &log);
        if (st == STATUS_OK && at->entry >= log.size) {
            at->log++;
            at->entry = 0;
        } else if (st == STATUS_OK) {
            struct reading_text text = {
                .search = search, .txn = txn, .log = log.id, .entry = at->entry};
            const uint64_t next =
                search->who->older_s != 0
                    ? text.entry
                    : patients_skip(&search->who->search, txn, search->network->ledger_key,
                                    log.id, text.entry);
            at->entry = next == text.entry ? next + 1 : next;
            st = next == text.entry ? examine_entry_texts(&text, at) : STATUS_OK;
        }
    }

    at->place = at->log == search->who->log_count ? ERASE_OVER : ERASE_TEXTS;
    return st;
}

/* ---- dispatch by stage ---- */

enum status
erase_some(const struct erase_search *search, struct store_txn *txn, struct erase_state *at)
{
    struct network *network = search->network;

    const struct erased_wanted wanted = {.who = &search->who->persons,
                                         .older_s = search->who->older_s,
                                         .now_s = engine_now_ms() / 1000,
                                         .at_s = search->who->at_s,
                                         .size = search->who->size,
                                         .later = at->later};
    struct publisher *publisher = NULL;

    bool over = false;
    enum status st;
    switch (at->place) {
    case ERASE_RESULTS:
        return search->who->named_count == 0 ? erase_older_results(search, txn, at)
                                             : erase_results_slice(search, txn, at);
    case ERASE_ROWS:
        st = search->look ? STATUS_OK
                          : engine_publisher_for(network, search->who->member, txn, &publisher);
        THEN(st, erased_rows_some(txn, network->name, &wanted, publisher, &at->rows, &over));
        for (size_t i = 0; over && !search->look && i < wanted.who->count; i++) {
            THEN(st,
                 headcount_erase(&(struct headcount){txn, network->name}, wanted.who->at[i]));
        }
        at->place = over ? ERASE_MESSAGES : ERASE_ROWS;
        return st;
    case ERASE_MESSAGES:
        return erase_messages(search, txn, at);
    case ERASE_SIGHTINGS:
        return erase_sightings_slice(search, txn, at);
    case ERASE_TEXTS:
        return erase_texts_slice(search, txn, at);
    case ERASE_OVER:
        break;
    }
    return STATUS_OK;
}
