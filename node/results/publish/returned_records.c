/* publish/returned_records.c: rebuilds, from resent reports, the ledger rows and records of
 * entries that peers returned after a restore.
 *
 * A resent report that now gets other recognition marks encrypts differently, and replaces its
 * entry.  A doubtful version is rebuilt only if the doubt was on all results or on one;
 * otherwise `restore --missing` lists the report until the laboratory corrects or withdraws it.
 */
#include "node/results/publish/returned.h"

#include <sodium.h>

#include "node/core/attachments/references.h"
#include "node/core/upgrade/report.h"
#include "node/results/publish/awaiting.h"
#include "node/results/publish/codings.h"
#include "node/results/publish/critical.h"
#include "node/results/publish/erasure/erased_persons.h"
#include "node/results/publish/journal/withdrawals.h"
#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/restricted_keys.h"
#include "node/results/publish/uncoded.h"
#include "store/log.h"

static bool
brief_names(const struct brief *brief, uint32_t number)
{
    bool found = number == 0 && brief->unmapped;
    for (uint32_t i = 0; !found && number != 0 && i < brief->count; i++) {
        found = brief->numbers[i] == number;
    }
    return found || (number != 0 && brief->more);
}

/* Return a copy of the report with only the results that the summary `brief` lists or, if
 * `named` is false, only the others. */
static const Hr__Report *
part_named(struct publisher *publisher, const Hr__Report *report, const struct brief *brief,
           bool named)
{
    const struct publish_context *context = publisher->context;
    bool *take = report_alloc(publisher->arena, report->n_items + 1);
    for (size_t i = 0; take != NULL && i < report->n_items; i++) {
        take[i] =
            brief_names(brief, context->number(context->ctx, report->items[i]->code)) == named;
    }
    return take == NULL ? NULL : part_of(publisher->arena, report, take);
}

/* If the returned entry was withdrawn, other than as corrected, store the withdrawal, because
 * its message may never be resent and the results would be published again.  Results that
 * continue in `rest` were not withdrawn.  A move is left to the journal, because it can be
 * undone. */
static enum status
keep_withdrawal(struct publisher *publisher, const struct candidate *candidate,
                const struct candidate *rest, const Hr__Report *report, int64_t sent_s,
                const Hr__Identifier *id)
{
    const Hr__Report *gone =
        rest == NULL ? report : part_named(publisher, report, &rest->brief, false);
    struct publish_message message = {.report = gone, .sent_s = sent_s};
    struct ledger_entry by;
    uint8_t person[HANDLE_BYTES];
    if (candidate->state != CANDIDATE_WITHDRAWN || gone == NULL || gone->n_items == 0) {
        return gone == NULL ? STATUS_NO_MEMORY : STATUS_OK;
    }

    enum status st = ledger_entry(publisher->txn, publisher->log, candidate->replaced_by, &by);
    message.withdraw = by.reason;
    identity_person(publish_identity_key(publisher->context), id, person);
    return st == STATUS_OK && by.reason != REASON_CORRECTED &&
                   (by.reason != REASON_WRONG_PATIENT || !publisher->merged)
               ? taken_back_deduce(publisher, &message, person)
               : st;
}

/* A report to try, whole or in part, as the content of entries that have lost their ledger
 * rows. */
struct source {
    const Hr__Report *report;
    /* If the report is from a message, only `handle`, `numbers` and version.sent_s are set. */
    struct ledger_row row;
    bool polled; /* whether the report was just polled from a database */
};

struct sources {
    struct source *at;
    size_t count, room;
    bool lacking; /* whether the report of some current entry of the order is missing */
};

/* The search for the report of one entry. */
struct matching {
    struct publisher *publisher;
    const struct candidates *list;
    const struct candidate *candidate;
    const Hr__Identifier *id;
    bool untagged, done;
};

/* Return the leaf whose results the entry `candidate` continues without a recall, or NO_LEAF.
 * `candidate` either confirms that leaf, or holds the remaining results beside such a
 * confirmation.  A later recall has to name that leaf too. */
static uint64_t
continued_leaf(const struct candidates *list, const struct candidate *candidate)
{
    if (candidate->correct) {
        return candidate->confirms ? candidate->replaces : NO_LEAF;
    }
    const struct candidate *old =
        candidate->follows == 0 ? NULL
                                : candidates_at(list, candidate->log, candidate->follows - 1);
    const struct candidate *by = old == NULL || old->state != CANDIDATE_REPLACED
                                     ? NULL
                                     : candidates_at(list, candidate->log, old->replaced_by);
    return by != NULL && by->confirms ? old->leaf : NO_LEAF;
}

/* Store the ledger row and record of the entry matching->candidate, which has been found to
 * hold `report`. */
static enum status
store_match(const struct matching *matching, const struct source *from,
            const Hr__Report *report, const struct publication *made)
{
    struct publisher *publisher = matching->publisher;
    const struct candidate *candidate = matching->candidate;
    struct rows rows = {.at = NULL};
    struct ledger_row row = {
        .leaf = candidate->leaf,
        .group = candidate->leaf,
        .what = candidate->correct ? PUBLISH_CORRECT : PUBLISH_NEW,
        .held = candidate->held,
        .replaces = candidate->correct ? candidate->replaces : NO_LEAF,
        .continues = continued_leaf(matching->list, candidate),
        .replaced_by = candidate->state == CANDIDATE_LIVE ? NO_LEAF : candidate->replaced_by};
    memcpy(row.handle, from->row.handle, HANDLE_BYTES);
    memcpy(row.numbers, from->row.numbers, sizeof row.numbers);
    ledger_describe(publisher->context, report, matching->id, from->row.version.sent_s, &row);

    /* Date any doubt just before this poll, so that the database's current content clears
     * it. */
    if (from->polled && candidate->confirms) {
        row.doubted_s = row.version.sent_s - 1;
    }

    /* Join the group of the earlier version, or of these results under the other identifier. */
    enum status st = standing_rows(publisher, row.handle, &rows);
    for (size_t i = 0; i < rows.count; i++) {
        const struct ledger_row *other = &rows.at[i];
        if (other->leaf == row.replaces ||
            (other->type != row.type && other->leaf >= publisher->returned &&
             memcmp(other->content, row.content, HANDLE_BYTES) == 0)) {
            row.group = other->group;
        }
    }

    const struct candidate *rest =
        candidate->rest == 0 ? NULL
                             : candidates_at(matching->list, candidate->log, candidate->rest);
    st = st == STATUS_OK ? ledger_put(publisher->txn, publisher->log, &row) : st;
    st = st == STATUS_OK
             ? store_record_put_own(publisher->txn, publisher->log, candidate->leaf,
                                    &made->sealed,
                                    (struct view){made->record, made->record_count}, made->k)
             : st;

    const struct plan_step plan = {.what = row.what,
                                   .replaces = row.replaces,
                                   .follows = candidate->follows == 0 ? NO_LEAF
                                                                      : candidate->follows - 1,
                                   .confirms = candidate->confirms,
                                   .report = report};
    const struct publish_step step = {.plan = plan, .identifier = matching->id};
    THEN(st, critical_note_step(publisher, &step, &row));
    THEN(st, persons_note(publisher, &row, matching->id));
    THEN(st, references_add(publisher->txn, publisher->context->network, publisher->log,
                            candidate->leaf, report));

    publisher->reopened = publisher->reopened || candidate->held;
    publisher->refilled = publisher->refilled || candidate->state == CANDIDATE_LIVE;

    /* Withdrawals of restricted reports are restored from the journal instead. */
    if (st == STATUS_OK && !candidate->held) {
        st = keep_withdrawal(publisher, candidate, rest, report, row.version.sent_s,
                             matching->id);
    }

    return st == STATUS_OK && candidate->state == CANDIDATE_LIVE
               ? uncoded_note(publisher, &row, report)
               : st;
}

/* Encrypt `as_sealed`, a form of the report, as the entry was, and compare the hashes. */
static enum status
try_form(struct matching *matching, const struct source *from, const Hr__Report *report,
         const Hr__Report *as_sealed)
{
    struct publish_context then = *matching->publisher->context;
    struct publish_step step = {
        .plan = {.what = PUBLISH_NEW, .report = as_sealed, .held = matching->candidate->held},
        .private_summary = matching->candidate->summary.count > 0,
        .identifier = matching->id};
    struct publication made;
    uint8_t key[KEY_BYTES];
    then.network_key = standing_key(&then, matching->candidate->epoch);
    if (as_sealed == NULL || then.network_key == NULL) {
        return as_sealed == NULL ? STATUS_NO_MEMORY : STATUS_OK;
    }

    held_record_key(then.ledger_key, text_view(then.origin), matching->candidate->leaf, key);
    enum status st = publish_make(&then, &step, key, &made);
    matching->done = st == STATUS_OK && hash_equal(&made.sealed, &matching->candidate->sealed);
    if (matching->done) {
        st = store_match(matching, from, report, &made);
    } else if (st != STATUS_NO_MEMORY) {
        st = STATUS_OK;
    }

    publication_free(&made);
    sodium_memzero(key, sizeof key);
    return st;
}

/* Try the report in the forms that the entry may have: with or without attachments, without the
 * fields that an earlier release did not know, or with the other restriction flag, because the
 * operator may resend it without --hold. */
static enum status
try_report(struct matching *matching, const struct source *from, const Hr__Report *report)
{
    struct report_arena *arena = matching->publisher->arena;
    if (report == NULL || report->n_items == 0 || matching->done) {
        return report == NULL ? STATUS_NO_MEMORY : STATUS_OK;
    }

    if (report->n_attachments > 0) {
        Hr__Report bare = *report;
        bare.n_attachments = 0;
        TRY(try_report(matching, from, &bare));
        if (matching->done) {
            return STATUS_OK;
        }
    }

    if (report->from_table) {
        TRY(try_report(matching, from, report_version17(arena, report)));
        if (matching->done) {
            return STATUS_OK;
        }
    }

    enum status st = try_form(matching, from, report,
                              matching->untagged ? report_version1(arena, report) : report);
    if (st != STATUS_OK || matching->done || matching->untagged) {
        return st;
    }

    Hr__Report flipped = *report;
    flipped.held = !report->held;
    return try_form(matching, from, report,
                    matching->candidate->held ? &flipped : report_version2(arena, report));
}

/* Try subsets of the results, for entries whose summary cannot tell which they hold: restricted
 * entries have none, and none lists unmapped results.  Try all proper subsets of a short
 * report, and of one with up to LONG_ITEMS results those that lack one. */
static enum status
try_all_parts(struct matching *matching, const struct source *from, const Hr__Report *whole)
{
    enum { SHORT_ITEMS = 6, LONG_ITEMS = 64 };
    size_t item_count = whole->n_items;
    size_t tries = item_count <= LONG_ITEMS ? item_count : 0;
    if (item_count <= SHORT_ITEMS) {
        tries = ((size_t)1 << item_count) - 1;
    }

    Hr__Item *items[LONG_ITEMS];
    Hr__Report part = *whole;
    enum status st = STATUS_OK;
    part.items = items;
    for (size_t t = 0; st == STATUS_OK && !matching->done && t < tries; t++) {
        part.n_items = 0;
        for (size_t i = 0; i < item_count; i++) {
            if (item_count <= SHORT_ITEMS ? (t >> i & 1) != 0 : i != t) {
                items[part.n_items++] = whole->items[i];
            }
        }
        st = try_report(matching, from, &part);
    }
    return st;
}

static enum status
try_parts(struct matching *matching, const struct source *from, const Hr__Report *whole)
{
    enum status st = try_report(matching, from, whole);
    if (st != STATUS_OK || matching->done || matching->candidate->held) {
        return st == STATUS_OK && !matching->done ? try_all_parts(matching, from, whole) : st;
    }

    /* A summary does not show results that are mapped to "-", so also try with those
     * included. */
    struct brief with_uncoded = matching->candidate->brief;
    with_uncoded.unmapped = true;
    const Hr__Report *part =
        part_named(matching->publisher, whole, &matching->candidate->brief, true);
    const Hr__Report *wider = part_named(matching->publisher, whole, &with_uncoded, true);
    if (part == NULL || wider == NULL) {
        return STATUS_NO_MEMORY;
    }

    st = part->n_items < whole->n_items ? try_report(matching, from, part) : STATUS_OK;
    if (st == STATUS_OK && part->n_items < wider->n_items && wider->n_items < whole->n_items) {
        st = try_report(matching, from, wider);
    }

    return st == STATUS_OK && matching->candidate->brief.unmapped
               ? try_all_parts(matching, from, part)
               : st;
}

/* Try the report with its own items, and then as other code maps would have coded it. */
static enum status
try_codings(struct matching *matching, const struct source *from, const Hr__Report *report)
{
    struct codings codings;
    TRY(try_parts(matching, from, report));
    if (matching->done || matching->candidate->held) {
        return STATUS_OK;
    }
    codings_find(matching->publisher->context, report, &matching->candidate->brief, &codings);
    for (size_t i = 0; i < codings.count && !matching->done; i++) {
        const Hr__Report *coded;
        TRY(codings_make(matching->publisher->context, &codings, i, matching->publisher->arena,
                         &coded));
        TRY(codings.count == 1 ? try_parts(matching, from, coded)
                               : try_report(matching, from, coded));
    }
    return STATUS_OK;
}

/* Try the report as pending.h publishes it when a waiting version changes the marked results.
 */
static enum status
try_awaiting(struct matching *matching, const struct source *from, const bool *marks)
{
    struct report_arena *arena = matching->publisher->arena;
    for (enum awaiting one = AWAITING_VALUE; one < AWAITINGS && !matching->done; one++) {
        Hr__Report *report = report_editable(arena, from->report);
        TRY(report == NULL ? STATUS_NO_MEMORY : STATUS_OK);
        for (size_t i = 0; i < report->n_items; i++) {
            if (marks[i]) {
                awaiting_set(arena, report->items[i], one);
            }
        }
        TRY(try_report(matching, from, report));

        /* The other results share the doubt if the waiting version names them too. */
        report = report_editable(arena, report);
        TRY(report == NULL ? STATUS_NO_MEMORY : STATUS_OK);
        for (size_t i = 0; i < report->n_items; i++) {
            report->items[i]->doubtful = true;
        }
        TRY(try_report(matching, from, report));
    }
    return STATUS_OK;
}

/* Try the report as this node may have marked it: as being corrected (pending.h) or doubtful
 * (plan.h).  No sender resends such a version.  Each mark is tried on all results, and in a
 * short report on each one alone. */
static enum status
try_marked(struct matching *matching, const struct source *from)
{
    enum { SHORT_ITEMS = 32 };
    const size_t count = from->report->n_items, tries = count <= SHORT_ITEMS ? count + 1 : 1;
    bool *marks = report_alloc(matching->publisher->arena, count + 1);
    if (marks == NULL) {
        return STATUS_NO_MEMORY;
    }

    for (size_t t = 0; t < tries && !matching->done; t++) {
        for (size_t i = 0; i < count; i++) {
            marks[i] = t == 0 || t == i + 1;
        }
        TRY(try_report(matching, from,
                       part_being_corrected(matching->publisher->arena, from->report, marks)));
        TRY(try_report(matching, from,
                       part_with_doubts(matching->publisher->arena, from->report, marks)));
        TRY(try_awaiting(matching, from, marks));
    }
    return STATUS_OK;
}

/* Try the report with recognition marks flipped, because a quality assessment may have changed
 * them since publication.  In a short report, flip every subset of results.  In a longer one,
 * flip all, the marked, the unmarked, and, if there are at most LONG_ITEMS, each alone. */
static enum status
try_earlier_marks(struct matching *matching, const struct source *from)
{
    enum { SHORT_ITEMS = 6, LONG_ITEMS = 64, ARENA_BYTES = 16 * 1024 * 1024 };
    const struct publish_context *context = matching->publisher->context;
    const size_t item_count = from->report->n_items,
                 singles = item_count <= LONG_ITEMS ? item_count : 0;
    const size_t tries =
        item_count <= SHORT_ITEMS ? ((size_t)1 << item_count) - 1 : singles + 3;
    enum status st = STATUS_OK;

    for (size_t t = 1;
         st == STATUS_OK && context->mark != NULL && !matching->done && t <= tries; t++) {
        struct report_arena *arena = report_arena_new(ARENA_BYTES);
        Hr__Report *then = report_editable(arena, from->report);
        bool *flipped = report_alloc(arena, item_count);
        st = report_arena_failed(arena) ? STATUS_NO_MEMORY : STATUS_OK;
        for (size_t i = 0; st == STATUS_OK && i < item_count; i++) {
            const bool is_in_group = t == 1 || t == (then->items[i]->n_marks > 0 ? 2 : 3);
            flipped[i] =
                item_count <= SHORT_ITEMS ? (t >> i & 1) != 0 : is_in_group || t == i + 4;
        }
        THEN(st, context->mark(context->ctx, flipped, arena, then));
        THEN(st, try_form(matching, from, then, then));
        report_arena_free(arena);
    }
    return st;
}

static enum status
match_one(struct matching *matching, const struct sources *sources)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && !matching->done && i < sources->count; i++) {
        const struct source *from = &sources->at[i];
        const Hr__Report *moved = NULL;
        st = try_codings(matching, from, from->report);
        st = st == STATUS_OK && !matching->done
                 ? numbers_adopt(matching->publisher, from->report, matching->id, &moved)
                 : st;
        st = st == STATUS_OK && !matching->done ? try_codings(matching, from, moved) : st;
        if (!matching->done) {
            THEN(st, try_marked(matching, from));
            THEN(st, try_earlier_marks(matching, from));
        }
    }
    return st;
}

/* The log entries of each person in `people`.  Matching appends no entries, so they are read
 * only once. */
struct entries {
    const struct people *people;
    struct candidates of[PEOPLE_MAX];
};

/* Read the people's entries near the day of `message`, or all of them if `message` is NULL.
 * Free *out with entries_free. */
static enum status
entries_read(struct publisher *publisher, const struct people *people,
             const struct publish_message *message, struct entries *out)
{
    enum status st = STATUS_OK;
    *out = (struct entries){.people = people};
    for (size_t i = 0; st == STATUS_OK && i < people->count; i++) {
        st = message == NULL ? standing_all_candidates(publisher, people->ids[i], &out->of[i])
                             : standing_candidates(publisher, message->report, message->sent_s,
                                                   people->ids[i], &out->of[i]);
    }
    return st;
}

static void
entries_free(struct entries *entries)
{
    for (size_t i = 0; i < entries->people->count; i++) {
        candidates_free(&entries->of[i]);
    }
}

/* Try `sources` on each of one person's entries that lacks its row and whose tag may fit the
 * report. */
static enum status
match_person(struct publisher *publisher, const Hr__Report *report, const Hr__Identifier *id,
             const struct candidates *list, const struct sources *sources)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < list->count; i++) {
        struct matching matching = {
            .publisher = publisher, .list = list, .candidate = &list->at[i], .id = id};
        enum tag_fit fit = TAG_OTHER;
        bool unknown;
        st = returned_is_unknown(publisher, matching.candidate, &unknown);
        if (st == STATUS_OK && unknown && matching.candidate->state != CANDIDATE_ERASED) {
            st = returned_compare_tag(publisher, matching.candidate, report, id, &fit);
        }
        matching.untagged = fit == TAG_MISSING;
        st = st == STATUS_OK && fit != TAG_OTHER ? match_one(&matching, sources) : st;
    }
    return st;
}

static enum status
push_source(struct publisher *publisher, struct sources *all, const struct source *one)
{
    all->at = report_grow(publisher->arena, all->at, all->count, &all->room, sizeof *all->at);
    if (all->at == NULL) {
        return STATUS_NO_MEMORY;
    }
    all->at[all->count++] = *one;
    return STATUS_OK;
}

/* Add the report of an entry of ours, if its row and record are here. */
static enum status
open_source(struct publisher *publisher, uint64_t leaf, const Hr__Identifier *id,
            struct sources *all)
{
    struct source one = {.report = NULL};
    const enum status st = returned_open(publisher, leaf, id, &one.row, &one.report);
    return st == STATUS_OK ? push_source(publisher, all, &one) : none_is_fine(st);
}

/* Add to `all` the stored versions of the message's order under this identifier.  Sets *stands
 * if one of the order's entries is current. */
static enum status
add_versions(struct publisher *publisher, const struct publish_message *message,
             const Hr__Identifier *id, const struct candidates *list, struct sources *all,
             bool *stands)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < list->count; i++) {
        enum tag_fit fit = TAG_OTHER;
        st = list->at[i].log == publisher->log
                 ? returned_compare_tag(publisher, &list->at[i], message->report, id, &fit)
                 : st;
        *stands = *stands || (fit != TAG_OTHER && list->at[i].state == CANDIDATE_LIVE);
        const size_t before = all->count;
        st = st == STATUS_OK && fit != TAG_OTHER
                 ? open_source(publisher, list->at[i].leaf, id, all)
                 : st;
        all->lacking =
            all->lacking ||
            (fit != TAG_OTHER && list->at[i].state == CANDIDATE_LIVE && all->count == before);
    }
    return st;
}

/* Whether one of `versions` holds this result as it came from this same message.  With
 * `resent`, an earlier message's equal value counts too, because repeating a value leaves no
 * entry. */
static bool
holds_result(const struct sources *versions, const struct publish_message *message,
             const Hr__Item *item, bool resent)
{
    const struct result said = {message->report, item};
    bool holds = false;
    for (size_t k = 0; !holds && k < versions->count; k++) {
        const struct source *source = &versions->at[k];
        for (size_t i = 0; !holds &&
                           (source->row.version.sent_s == message->sent_s ||
                            (resent && source->row.version.sent_s < message->sent_s)) &&
                           i < source->report->n_items;
             i++) {
            const struct result was = {source->report, source->report->items[i]};
            holds = identity_same_result(&said, &was, true) && identity_same_value(&said, &was);
        }
    }
    return holds;
}

/* Flag in *replayed each result of the message that was already processed before the restore.
 * Its results may have gone into several entries, or into none if they were withdrawn or
 * outdated on arrival.  An unflagged result would replace its later versions, whose messages
 * have not been resent yet. */
static enum status
find_replayed(struct publisher *publisher, const struct publish_message *message,
              const struct entries *entries, const bool **replayed)
{
    const struct people *people = entries->people;
    struct sources versions = {.at = NULL};
    enum status st = STATUS_OK;
    bool stands = false;
    for (size_t i = 0; st == STATUS_OK && i < people->count; i++) {
        size_t kept = versions.count, first = kept;
        st = add_versions(publisher, message, people->ids[i], &entries->of[i], &versions,
                          &stands);

        /* Leave out current entries under a former patient, which are about to be moved. */
        for (size_t k = first; k < versions.count; k++) {
            if (i < people->current || !ledger_is_live(&versions.at[k].row)) {
                versions.at[kept++] = versions.at[k];
            }
        }
        versions.count = kept;
    }

    int64_t restored_s = 0;
    st = st == STATUS_OK && versions.lacking
             ? returned_replayed_at(publisher->txn, publisher->context->network, &restored_s)
             : st;

    /* A message that is older than a move counts as already processed, even if the versions
     * that would prove it were erased with the former patient. */
    bool moved = false;
    st = st == STATUS_OK && versions.lacking
             ? numbers_moved_since(publisher, message->sent_s, &moved)
             : st;

    /* A message that is older than an erasure also counts as processed, because the erasure
     * kept the last version. */
    int64_t erased_s = 0;
    for (size_t i = 0;
         publisher->erased && versions.lacking && erased_s == 0 && i < people->current; i++) {
        THEN(st, erased_until(publisher, message->report, people->ids[i], &erased_s));
    }

    const bool is_past = moved || message->sent_s < erased_s;
    bool *each = report_alloc(publisher->arena, message->report->n_items + 1);
    for (size_t i = 0; each != NULL && i < message->report->n_items; i++) {
        each[i] = is_past || holds_result(&versions, message, message->report->items[i],
                                          message->sent_s < restored_s);
    }

    *replayed = each;
    return each == NULL ? STATUS_NO_MEMORY : st;
}

enum status
returned_match(struct publisher *publisher, const struct publish_message *message,
               const struct people *people, bool barred, const bool **replayed)
{
    struct sources sources = {.at = NULL};
    struct source said = {.report = message->report,
                          .row.version.sent_s = message->sent_s,
                          .polled = message->polled};
    bool any = false, stands = false;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && !any && i < people->count; i++) {
        st = returned_any(publisher, message, people->ids[i], &any);
    }
    if (st != STATUS_OK || !any) {
        return st;
    }

    standing_handle(publisher, message->report, said.row.handle);
    memcpy(said.row.numbers, publisher->numbers, sizeof said.row.numbers);
    struct entries entries;
    st = entries_read(publisher, people, message, &entries);
    st = st == STATUS_OK && message->withdraw == 0 ? push_source(publisher, &sources, &said)
                                                   : st;
    for (size_t i = 0; st == STATUS_OK && i < people->count; i++) {
        st =
            add_versions(publisher, message, people->ids[i], &entries.of[i], &sources, &stands);
    }

    for (size_t i = 0; st == STATUS_OK && (stands || !barred) && i < people->count; i++) {
        st = match_person(publisher, message->report, people->ids[i], &entries.of[i], &sources);
    }

    st = st == STATUS_OK && message->withdraw == 0 && message->sent_s != 0
             ? find_replayed(publisher, message, &entries, replayed)
             : st;
    entries_free(&entries);
    return st;
}

/* Set lacks[k] for each person who has an entry without a ledger row, and *any if there is such
 * a person. */
static enum status
find_unknown(struct publisher *publisher, const struct entries *entries, bool lacks[PEOPLE_MAX],
             bool *any)
{
    enum status st = STATUS_OK;
    for (size_t k = 0; k < entries->people->count; k++) {
        const struct candidates *list = &entries->of[k];
        for (size_t i = 0; st == STATUS_OK && !lacks[k] && i < list->count; i++) {
            st = list->at[i].state == CANDIDATE_ERASED
                     ? STATUS_OK
                     : returned_is_unknown(publisher, &list->at[i], &lacks[k]);
        }
        *any = *any || lacks[k];
    }
    return st;
}

/* After a restore, persons linked to the moved number may have entries without a ledger row.
 * Try to match those entries to the reports of these persons that were replaced since the
 * backup. */
enum status
returned_match_moved(struct publisher *publisher, const Hr__NumberChanged *item)
{
    struct people people = {.count = 0};
    struct entries entries = {.people = &people};
    bool lacks[PEOPLE_MAX] = {false}, any = false;
    if (publisher->returned == NO_LEAF) {
        return STATUS_OK;
    }

    TRY(numbers_people(publisher, item->number, &people));
    for (size_t i = 0; i < item->now->n_persons; i++) {
        const Hr__Identifier *id;
        TRY(numbers_open(publisher, item->now->persons[i], &id));
        numbers_people_add(&people, id);
    }

    enum status st = entries_read(publisher, &people, NULL, &entries);
    st = st == STATUS_OK ? find_unknown(publisher, &entries, lacks, &any) : st;
    for (size_t from = 0; any && from < people.count; from++) {
        for (size_t i = 0; st == STATUS_OK && i < entries.of[from].count; i++) {
            const struct candidate *candidate = &entries.of[from].at[i];
            struct sources one = {.at = NULL};
            if (candidate->log == publisher->log && candidate->state != CANDIDATE_LIVE &&
                candidate->replaced_by >= publisher->returned) {
                st = open_source(publisher, candidate->leaf, people.ids[from], &one);
            }
            for (size_t k = 0; st == STATUS_OK && one.count > 0 && k < people.count; k++) {
                st = lacks[k] ? match_person(publisher, one.at->report, people.ids[k],
                                             &entries.of[k], &one)
                              : st;
            }
        }
    }

    entries_free(&entries);
    return st;
}
