#include "node/exchange/lookup/daemon/lookup_rate.h"

#include "proto/base.h"
#include "proto/day.h"
#include <sodium.h>

#include "node/core/charter/store.h"
#include "node/core/engine/acting.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/rpc.h"
#include "node/core/logs/arrivals.h"
#include "node/core/logs/lookup_totals.h"
#include "node/core/upgrade/glance.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/headcount.h"
#include "node/exchange/lookup/places.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/identity.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/persons.h"
#include "store/archive.h"

enum {
    PERIOD_MS = 60000,
    /* A slice is short, because a search of the digests reads a page for each day. */
    SLICE_EXAMINATIONS = 512,
    SLICE_SEARCHES = 16,
    SLICE_BYTES = 512 * 1024,
    EARLIER_ENTRIES_MAX = 4096,
    TWO_QUARTERS_S = 184 * DAY_S
};

/* ---- from when examinations count ---- */

/* Find the earliest examination whose look-ups all have rows, from the exchange log's entries
 * before `end`.  A new node counts from its first entry.  Look-ups under an earlier release, or
 * before a restore, have no rows, so the week after the last one is left out. */
static int64_t
find_node_start(const struct network *network, struct store_txn *txn, uint64_t end)
{
    int64_t at_ms = engine_now_ms();
    for (uint64_t i = end; i-- > 0;) {
        struct view entry;
        struct glance glance;
        if (store_entry_get(txn, network->exch.id, i, &entry) != STATUS_OK ||
            glance_read(entry, &glance) != STATUS_OK) {
            return at_ms + HEADCOUNT_WEEK_MS;
        }

        /* An entry from the future was written under a wrong clock. */
        at_ms =
            glance.at_ms > 0 && glance.at_ms < (uint64_t)at_ms ? (int64_t)glance.at_ms : at_ms;
        if (glance.kind == HR__EXCH_ENTRY__WHAT_DECIDED ||
            glance.kind == HR__EXCH_ENTRY__WHAT_RECOVERED || end - i == EARLIER_ENTRIES_MAX) {
            return at_ms + HEADCOUNT_WEEK_MS;
        }
    }
    return at_ms;
}

/* Whether a stored start can be used.  One that lies too far ahead comes from a wrong clock. */
static bool
is_settled(int64_t from_ms)
{
    return from_ms != 0 && from_ms <= engine_now_ms() + 2 * HEADCOUNT_WEEK_MS;
}

/* `end` is the size of the exchange log without the look-up that is being written. */
static enum status
node_start(const struct network *network, const struct headcount *headcount, uint64_t end,
           int64_t *from_ms)
{
    TRY(headcount_get_start(headcount, network->exch.id, "", from_ms));
    if (is_settled(*from_ms)) {
        return STATUS_OK;
    }

    /* A damaged entry only postpones the start, and must not fail a look-up. */
    TRY(store_archive_status(headcount->txn));
    *from_ms = find_node_start(network, headcount->txn, end);
    (void)store_accept_damage(headcount->txn);
    return headcount_set_start(headcount, network->exch.id, "", *from_ms);
}

/* Move *from_ms forward to the time at which the member lists began to name a clinic.  Lists
 * that were replaced before *from_ms are not read. */
static void
skip_to_admission(const struct headcount *headcount, const char *clinic, int64_t *from_ms)
{
    int64_t listed_ms = *from_ms;
    for (uint64_t version = UINT64_MAX; version > 0; version--) {
        char reason[CHARTER_REASON_CHARS];
        struct charter *then;
        if (charter_store_load_one(headcount->txn, headcount->network, CHARTER_MEMBERS,
                                   &version, &then, reason) != STATUS_OK) {
            break;
        }

        const bool is_listed = charter_member(then, clinic) != NULL;
        if (is_listed) {
            const struct charter_header *header =
                &charter_document(then, CHARTER_MEMBERS)->header;
            listed_ms =
                1000 * (header->valid_from_s > header->issued_at_s ? header->valid_from_s
                                                                   : header->issued_at_s);
        }
        charter_free(then);
        if (!is_listed || listed_ms <= *from_ms) {
            break;
        }
    }
    *from_ms = listed_ms > *from_ms ? listed_ms : *from_ms;
}

/* Get the time before which the examinations of examination->member are left out. */
static enum status
member_start(const struct network *network, const struct headcount *headcount,
             const struct headcount_examination *examination, int64_t *from_ms)
{
    TRY(headcount_get_start(headcount, network->exch.id, examination->member, from_ms));
    if (is_settled(*from_ms)) {
        return STATUS_OK;
    }

    struct store_log log;
    TRY(store_log_get(headcount->txn, network->exch.id, &log));
    TRY(node_start(network, headcount, log.size, from_ms));
    if (examination->member[0] == '\0') {
        return STATUS_OK;
    }

    const int64_t oldest_ms = examination->published_ms - HEADCOUNT_LATE_MS;
    *from_ms = oldest_ms > *from_ms ? oldest_ms : *from_ms;
    skip_to_admission(headcount, examination->member, from_ms);
    return headcount_set_start(headcount, network->exch.id, examination->member, *from_ms);
}

/* ---- look-ups and publications ---- */

static enum status
note_lookup(const struct lookup_run *run, struct store_txn *txn, uint64_t entry)
{
    const struct network *network = run->network;
    const struct headcount headcount = {txn, network->name};
    struct store_log log;
    int64_t from_ms;

    /* The log in the store lacks the entries that this transaction has gathered. */
    TRY(store_log_get(txn, network->exch.id, &log));
    TRY(node_start(network, &headcount, entry < log.size ? entry : log.size, &from_ms));

    const bool is_for_order = run->given_count > 0 || lookup_has_order(&run->question);
    if (!is_for_order) {
        return STATUS_OK;
    }

    uint8_t person[HANDLE_BYTES];
    identity_person_at(network->ledger_key, run->stated.member, run->question.type,
                       run->question.value, person);
    return headcount_note_lookup(&headcount, person, (int64_t)run->at_ms);
}

const struct lookup_watcher lookup_rate_watcher = {.decided = note_lookup};

/* A report stands under each of its patient's identifiers, and counts once for all of them.  A
 * report that a merge has moved stands only under the step's. */
static void
name_persons(const uint8_t key[KEY_BYTES], const struct publish_step *step,
             struct headcount_examination *examination)
{
    const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX];
    uint8_t own[HANDLE_BYTES];
    bool has_own = false;
    identity_person(key, step->identifier, own);

    examination->person_count = publish_identifiers(step->plan.report, ids);
    for (size_t i = 0; i < examination->person_count; i++) {
        identity_person(key, ids[i], examination->persons[i]);
        has_own |= memcmp(examination->persons[i], own, HANDLE_BYTES) == 0;
    }
    if (!has_own) {
        examination->person_count = 1;
        memcpy(examination->persons[0], own, HANDLE_BYTES);
    }
}

/* A report has an entry under each identifier, and a further one when it is issued again. */
static bool
is_first_entry(const struct publish_step *step)
{
    const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX];
    const size_t count = publish_identifiers(step->plan.report, ids);
    return step->plan.follows == NO_LEAF &&
           (count == 0 || strcmp(ids[0]->value, step->identifier->value) == 0);
}

enum status
lookup_rate_note_publication(struct network *network, struct store_txn *txn,
                             const struct publish_step *step, uint64_t leaf)
{
    int64_t first_s, last_s;
    if (step->plan.what != PUBLISH_NEW || step->plan.rest_of != NO_LEAF ||
        !identity_seconds(step->plan.report->examined_at, &first_s, &last_s)) {
        return STATUS_OK;
    }

    struct headcount_examination examination = {.first_ms = first_s * 1000,
                                                .last_ms = last_s * 1000 + 999,
                                                .published_ms = engine_now_ms()};
    if (examination.published_ms - examination.last_ms > HEADCOUNT_LATE_MS) {
        return STATUS_OK;
    }

    const struct publish_context *context = publishing_in(network)->publisher.context;
    snprintf(examination.member, sizeof examination.member, "%s", context->member);
    const struct headcount headcount = {txn, network->name};
    if (step->plan.report->requester[0] != '\0') {
        return is_first_entry(step) ? headcount_leave_out(&headcount, &examination) : STATUS_OK;
    }

    name_persons(publish_identity_key(context), step, &examination);
    return headcount_queue(&headcount, leaf, &examination);
}

/* ---- other hospitals' entries ---- */

/* A search for what this node held when it published an examination as its entry `leaf`. */
struct search {
    struct network *network;
    struct store_txn *txn;
    const struct headcount_examination *examination;
    uint64_t leaf;
    uint32_t quarter;
    struct patient_keys keys[PUBLISH_IDENTIFIERS_MAX * NETWORK_KEY_EPOCHS_MAX];
    size_t key_count;
    bool has_others;
    bool member_asked, clinic_asked; /* who looked the patient up before the examination */
};

static enum status
note_asker(const struct search *search, const uint8_t person[HANDLE_BYTES], bool *has_asked)
{
    const enum status st = headcount_find_lookup(
        &(struct headcount){search->txn, search->network->name}, search->examination, person);
    *has_asked |= st == STATUS_OK;
    return none_is_fine(st);
}

/* For an examination of the host itself, find whether one of its clinics looked the patient up.
 * Each member has its own hash of a patient. */
static enum status
find_clinic_lookup(struct search *search, const Hr__Identifier *id)
{
    const Hr__MemberRow *clinic;
    size_t place = 0;
    while (search->examination->member[0] == '\0' &&
           (clinic = acting_next_clinic(search->network, &place)) != NULL) {
        uint8_t person[HANDLE_BYTES];
        identity_person_at(search->network->ledger_key, clinic->institution, id->type,
                           id->value, person);
        TRY(note_asker(search, person, &search->clinic_asked));
    }
    return STATUS_OK;
}

/* Open one of the patient's identifiers, derive its keys, and note who looked it up. */
static enum status
add_identifier(struct search *search, const uint8_t person[HANDLE_BYTES])
{
    struct network *network = search->network;
    struct publisher *publisher;
    struct view sealed;
    const Hr__Identifier *id;
    TRY(engine_publisher_for(network, search->examination->member, search->txn, &publisher));
    publisher_forget(publisher);
    TRY(persons_get(search->txn, network->name, person, &sealed));
    TRY(numbers_open_bytes(publisher, sealed, &id));

    for (size_t i = 0; i < network->epoch_count; i++) {
        TRY(token_patient_keys(&network->epochs[i], id->type, id->value,
                               &search->keys[search->key_count++]));
    }

    TRY(note_asker(search, person, &search->member_asked));
    return find_clinic_lookup(search, id);
}

static enum status
search_index(struct search *search)
{
    const struct network *network = search->network;
    struct candidates found;
    TRY(candidates_find(search->txn, network->name, search->keys, search->key_count,
                        search->quarter - 1, search->quarter, &found));

    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && !search->has_others && i < found.count; i++) {
        const struct candidate *candidate = &found.at[i];
        if (strcmp(candidate->institution,
                   acting_institution(network, search->examination->member)) == 0) {
            continue;
        }

        int64_t arrived_s = 0;
        st = arrivals_find(search->txn, network->name, candidate->log, candidate->leaf,
                           &arrived_s);
        search->has_others = candidate->log == network->pub.id
                                 ? candidate->leaf < search->leaf
                                 : arrived_s * 1000 <= search->examination->published_ms;
    }

    candidates_free(&found);
    return st;
}

static enum status
search_digests(struct search *search)
{
    struct places *found;
    TRY(places_search(search->txn, search->network->name, search->keys, search->key_count,
                      search->quarter - 1, search->quarter,
                      search->examination->first_ms / 1000 - TWO_QUARTERS_S, &found));
    for (size_t i = 0; found != NULL && i < found->hits.count; i++) {
        search->has_others |=
            found->hits.at[i].until_s * 1000 <= search->examination->published_ms;
    }
    places_free(found);
    return STATUS_OK;
}

static enum status
search_others(struct search *search)
{
    uint16_t day;
    TRY(token_day_of_ms(search->examination->first_ms, &day));
    search->quarter = token_quarter_of_day(day);

    for (size_t i = 0; i < search->examination->person_count; i++) {
        TRY(add_identifier(search, search->examination->persons[i]));
    }

    TRY(search_index(search));
    return search->has_others ? STATUS_OK : search_digests(search);
}

/* ---- counting ---- */

/* Count the oldest queued examination.  Returns STATUS_NOT_FOUND if there is none. */
static enum status
count_next(struct network *network, const struct headcount *headcount, size_t *searches)
{
    struct headcount_examination examination;
    struct search search = {
        .network = network, .txn = headcount->txn, .examination = &examination};
    int64_t from_ms;
    bool is_first;
    TRY(headcount_dequeue(headcount, &search.leaf, &examination));
    TRY(member_start(network, headcount, &examination, &from_ms));
    TRY(headcount_is_first(headcount, &examination, &is_first));
    if (examination.last_ms < from_ms || !is_first) {
        return STATUS_OK;
    }

    (*searches)++;
    const enum status st = search_others(&search);
    sodium_memzero(search.keys, sizeof search.keys);

    /* An examination that cannot be judged is left out, so that it does not hold up the queue.
     */
    if (store_accept_damage(headcount->txn) || st != STATUS_OK) {
        return STATUS_OK;
    }

    /* A host's laboratory also measures the specimens that its clinics order. */
    const bool is_clinics_order = search.clinic_asked && !search.member_asked;
    return headcount_count(headcount, &examination, search.has_others && !is_clinics_order);
}

static enum status
count_slice(struct network *network, const struct headcount *headcount)
{
    TRY(parts_flush(network, true)); /* The publications of this transaction enter the index. */
    size_t searches = 0;
    for (size_t i = 0; i < SLICE_EXAMINATIONS && searches < SLICE_SEARCHES; i++) {
        TRY(count_next(network, headcount, &searches));
    }
    return STATUS_OK;
}

static enum status
log_totals(struct network *network, const struct headcount *headcount, int64_t due_ms)
{
    struct headcount_totals totals;
    enum status st;
    while ((st = headcount_find_due(headcount, due_ms, &totals)) == STATUS_OK) {
        Hr__CharterAdopted carrier;
        const Hr__ExchEntry entry =
            lookup_totals_entry(&carrier, &totals.logged, totals.member, engine_now_ms());
        TRY(engine_exch_log(network, headcount->txn, &entry, NULL));
        TRY(headcount_note_logged(headcount, &totals));
    }
    return none_is_fine(st);
}

static bool
can_expire(const struct network *network, const struct headcount *headcount)
{
    return engine_clock_is_trusted(network->engine) &&
           headcount_has_expired(headcount, engine_now_ms());
}

/* `due_ms` is as in headcount_find_due. */
static bool
has_work(const struct network *network, const struct headcount *headcount, int64_t due_ms)
{
    struct headcount_totals totals;
    return headcount_has_queued(headcount) ||
           headcount_find_due(headcount, due_ms, &totals) == STATUS_OK ||
           can_expire(network, headcount);
}

/* Totals are logged, and rows expire, only when everything is counted. */
static enum status
work_slice(struct network *network, const struct headcount *headcount, int64_t due_ms)
{
    TRY(none_is_fine(count_slice(network, headcount)));
    if (headcount_has_queued(headcount)) {
        return STATUS_OK;
    }

    TRY(log_totals(network, headcount, due_ms));
    return can_expire(network, headcount) ? headcount_expire(headcount, engine_now_ms())
                                          : STATUS_OK;
}

/* ---- in a daemon ---- */

extern const struct part engine_lookup_rate_part;

/* The part's state is the wall time at which it last had no work. */
static int64_t *
idle_ms(const struct network *network)
{
    return network_state(network, &engine_lookup_rate_part);
}

static bool
chore_may_run(struct network *network)
{
    const struct engine *engine = network->engine;
    /* After an unclean start, the exchange log may still be replaced by a new one. */
    const bool can_log = (!engine->unclean || engine->renewed || engine->confirmed) &&
                         engine_clock_vote()->verdict != CLOCK_DISPUTED &&
                         !engine_clock_is_being_checked(engine);
    return engine->daemon && llabs(engine_now_ms() - *idle_ms(network)) >= PERIOD_MS && can_log;
}

static bool
chore_find(struct network *network, struct store_txn *txn)
{
    const bool found =
        has_work(network, &(struct headcount){txn, network->name}, engine_now_ms());
    if (!found) {
        *idle_ms(network) = engine_now_ms();
    }
    return found;
}

static enum status
chore_write(struct network *network, struct store_txn *txn)
{
    return work_slice(network, &(struct headcount){txn, network->name}, engine_now_ms());
}

static const struct part_chore chore = {.may_run = chore_may_run,
                                        .find = chore_find,
                                        .write = chore_write,
                                        .purpose = STORE_EXCHANGE,
                                        .bytes = SLICE_BYTES};

/* ---- before a bundle ---- */

/* With "leaving", a bundle is about to be written, so it gets all totals that have changed. */
static int64_t
due_ms_of(const struct rpc *rpc)
{
    return json_flag(rpc->args, "leaving") ? HEADCOUNT_ALL_CHANGED : engine_now_ms();
}

static enum status
call_read(struct rpc *rpc, struct store_txn *txn)
{
    const struct headcount headcount = {txn, rpc->network->name};
    return has_work(rpc->network, &headcount, due_ms_of(rpc)) ? STATUS_OK : rpc_end(rpc, 0);
}

/* Do one slice, and answer whether there is more to do. */
static enum status
call_write(struct rpc *rpc, struct store_txn *txn)
{
    const struct headcount headcount = {txn, rpc->network->name};
    TRY(work_slice(rpc->network, &headcount, due_ms_of(rpc)));
    return rpc_answer(
        rpc, json_pack("{s:b}", "more", has_work(rpc->network, &headcount, due_ms_of(rpc))));
}

static const struct part_call calls[] = {{"lookup-rate", .read = call_read, .write = call_write,
                                          .purpose = STORE_EXCHANGE, .bytes = SLICE_BYTES},
                                         {0}};

const struct part engine_lookup_rate_part = {
    .network_bytes = sizeof(int64_t), .calls = calls, .chore = &chore};
