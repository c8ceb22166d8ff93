#include "node/publish/returned.h"

#include <sodium.h>
#include <string.h>

#include "crypto/record.h"
#include "crypto/tlog/origin.h"
#include "node/publish/part.h"
#include "node/publish/steps.h"
#include "node/publish/uncoded.h"
#include "node/upgrade/report.h"
#include "proto/text.h"
#include "store/index.h"
#include "store/kv.h"
#include "store/log.h"

enum status
returned_from(struct store_txn *txn, const char *network, struct view origin, uint64_t *first)
{
    struct view value;
    *first = NO_LEAF;
    enum status st = store_kv_get(txn, SPACE_RETURNED, text_view(network), origin, &value);
    if (st == STATUS_OK) {
        st = store_kv_get_u64(txn, SPACE_RETURNED, text_view(network), origin, first);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
returned_note(struct store_txn *txn, const char *network, struct view origin, uint64_t first)
{
    uint64_t before;
    enum status st = returned_from(txn, network, origin, &before);
    if (st != STATUS_OK || before <= first) {
        return st;
    }
    return store_kv_put_u64(txn, SPACE_RETURNED, text_view(network), origin, first);
}

enum status
returned_ahead(struct store_txn *txn, const char *network, uint32_t log, uint32_t epoch,
               bool *ahead)
{
    enum { NEWEST = 16 }; /* single entries may have been published late, under an older key */
    struct store_log row;
    struct ledger_entry entry;
    uint64_t first = NO_LEAF;
    *ahead = false;
    enum status st = store_log_get(txn, log, &row);
    st = st == STATUS_OK ? returned_from(txn, network, row.origin, &first) : st;
    for (uint64_t i = row.size; st == STATUS_OK && i > first && i + NEWEST > row.size; i--) {
        st = ledger_entry(txn, log, i - 1, &entry);
        *ahead = *ahead || (st == STATUS_OK && entry.epoch > epoch);
    }
    return st;
}

/* ---- is a leaf replaced by one that came back? ---- */

struct replacer {
    struct store_txn *txn;
    uint32_t log;
    uint64_t from, leaf;
    bool found;
    enum status status;
};

static bool
look_at(void *ctx, uint32_t log, uint64_t leaf)
{
    struct replacer *r = ctx;
    struct ledger_entry entry;
    if (log == r->log && leaf >= r->from && leaf > r->leaf) {
        r->status = ledger_entry(r->txn, log, leaf, &entry);
        r->found = r->status == STATUS_OK && entry.replaces == r->leaf;
    }
    return r->status == STATUS_OK && !r->found;
}

enum status
returned_is_live(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *live)
{
    struct replacer r = {.txn = txn, .log = log, .leaf = leaf, .status = STATUS_OK};
    struct store_log row;
    struct origin origin;
    struct ledger_entry entry;
    enum status st = store_log_get(txn, log, &row);
    if (st == STATUS_OK && origin_parse(row.origin, &origin) != STATUS_OK) {
        st = STATUS_CORRUPT;
    }
    st = st == STATUS_OK ? returned_from(txn, origin.network, row.origin, &r.from) : st;
    if (st != STATUS_OK || r.from == NO_LEAF) {
        return st;
    }
    st = ledger_entry(txn, log, leaf, &entry);
    st = st == STATUS_OK ? store_index_find(txn, entry.token, look_at, &r) : st;
    *live = *live && !r.found;
    return st == STATUS_OK ? r.status : st;
}

/* ---- entries without a row ---- */

/* Does the entry at `leaf` hold a result that still counts, without a row? */
static enum status
waits(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *yes)
{
    struct ledger_row row;
    struct ledger_entry entry;
    *yes = false;
    enum status st = ledger_get(txn, log, leaf, &row);
    if (st != STATUS_NOT_FOUND) {
        return st;
    }
    st = ledger_entry(txn, log, leaf, &entry);
    *yes = st == STATUS_OK && entry.what != PUBLISH_WITHDRAW;
    return *yes ? returned_is_live(txn, log, leaf, yes) : st;
}

enum status
returned_waiting(struct store_txn *txn, const char *network, uint64_t *count)
{
    struct view origin = text_view(""), value;
    struct store_log log;
    uint64_t first, seen = 0;
    enum status st;
    *count = 0;
    while ((st = store_kv_next(txn, SPACE_RETURNED, text_view(network), origin, &origin,
                               &value)) == STATUS_OK) {
        if (!origin_is_pub(origin)) { /* earlier releases noted exchange logs, too */
            continue;
        }
        st = returned_from(txn, network, origin, &first);
        st = st == STATUS_OK ? store_log_find(txn, origin, &log) : st;
        for (uint64_t leaf = first;
             st == STATUS_OK && leaf < log.size && *count < RETURNED_COUNTED_MAX &&
             seen < RETURNED_LOOKED_AT_MAX;
             leaf++, seen++) {
            bool yes;
            st = waits(txn, log.id, leaf, &yes);
            *count += yes;
        }
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

struct unknown_search {
    struct publisher *p;
    bool *any;
    enum status status;
};

static bool
has_no_row(void *ctx, uint32_t log, uint64_t leaf)
{
    struct unknown_search *s = ctx;
    struct ledger_row row;
    if (log == s->p->log && leaf >= s->p->returned) {
        s->status = ledger_get(s->p->txn, log, leaf, &row);
        *s->any = s->status == STATUS_NOT_FOUND;
        s->status = *s->any ? STATUS_OK : s->status;
    }
    return s->status == STATUS_OK && !*s->any;
}

enum status
returned_any(struct publisher *p, const struct publish_message *m, const Hr__Identifier *id,
             bool *any)
{
    const struct publish_context *c = p->context;
    struct unknown_search search = {p, any, STATUS_OK};
    struct token token;
    uint16_t day;
    *any = !publish_day(m->report, &day);
    for (size_t e = 0; search.status == STATUS_OK && !*any && e <= c->earlier_count; e++) {
        const struct network_key *key = e == c->earlier_count ? c->network_key : &c->earlier[e];
        enum status st = publish_token(key, m->report, id, &token);
        st = st == STATUS_OK ? store_index_find(p->txn, token.bytes, has_no_row, &search) : st;
        if (st != STATUS_OK) {
            return st;
        }
    }
    return search.status;
}

/* Is this candidate an entry of ours that came back and has no row yet? */
static enum status
is_unknown(struct publisher *p, const struct candidate *c, bool *unknown)
{
    struct ledger_row row;
    *unknown = false;
    if (c->log != p->log || c->leaf < p->returned) {
        return STATUS_OK;
    }
    enum status st = ledger_get(p->txn, p->log, c->leaf, &row);
    *unknown = st == STATUS_NOT_FOUND;
    return *unknown ? STATUS_OK : st;
}

/* What the tag of an entry says of a report. */
enum tag_fit {
    TAG_OTHER,   /* it is of another number */
    TAG_MISSING, /* the entry is of version 1, which had no tags: at most of this day */
    TAG_NUMBER,  /* the number is the same */
    TAG_ORDER    /* the service is, too */
};

/* A report without a time is taken to be of the entry's day. */
static enum status
compare_tag(struct publisher *p, const struct candidate *c, const Hr__Report *report,
            const Hr__Identifier *id, enum tag_fit *fit)
{
    const struct network_key *key = standing_key(p->context, c->epoch);
    struct patient_keys keys;
    struct ledger_entry entry;
    uint8_t tag[ORDER_TAG_BYTES];
    uint16_t day;
    *fit = TAG_OTHER;
    if (key == NULL || token_patient_keys(key, id->type, id->value, &keys) != STATUS_OK) {
        return STATUS_OK;
    }
    if (!publish_day(report, &day)) {
        day = c->brief.day;
    }
    identity_tag(keys.brief_key, report, day, tag);
    sodium_memzero(&keys, sizeof keys);
    enum status st = ledger_entry(p->txn, p->log, c->leaf, &entry);
    if (st == STATUS_OK && entry.untagged) {
        *fit = c->held || c->brief.day == day ? TAG_MISSING : TAG_OTHER;
    } else if (st == STATUS_OK && memcmp(entry.order, tag, ORDER_TAG_NUMBER) == 0) {
        *fit = memcmp(entry.order, tag, sizeof tag) == 0 ? TAG_ORDER : TAG_NUMBER;
    }
    return st;
}

static bool
brief_names(const struct brief *b, uint32_t number)
{
    bool found = number == 0 && b->unmapped;
    for (uint32_t i = 0; !found && number != 0 && i < b->count; i++) {
        found = b->numbers[i] == number;
    }
    return found || (number != 0 && b->more);
}

/* A copy of the report that has only the results which the brief names, or only the others. */
static const Hr__Report *
part_named(struct publisher *p, const Hr__Report *report, const struct brief *brief, bool named)
{
    const struct publish_context *c = p->context;
    bool *take = report_alloc(p->arena, report->n_items + 1);
    for (size_t i = 0; take != NULL && i < report->n_items; i++) {
        take[i] = brief_names(brief, c->number(c->ctx, report->items[i]->code)) == named;
    }
    return take == NULL ? NULL : part_of(p->arena, report, take);
}

/* The entry that came back was withdrawn.  Keep the withdrawal, since its message may never
 * come again: else the results would be published once more.  Those that stand in `rest` were
 * not withdrawn. */
static enum status
keep_withdrawal(struct publisher *p, const struct candidate *c, const struct candidate *rest,
                const Hr__Report *report, int64_t sent_s, const Hr__Identifier *id)
{
    const Hr__Report *gone = rest == NULL ? report : part_named(p, report, &rest->brief, false);
    struct publish_message m = {.report = gone, .sent_s = sent_s};
    struct ledger_entry by;
    uint8_t person[HANDLE_BYTES];
    if (c->state != CANDIDATE_WITHDRAWN || gone == NULL || gone->n_items == 0) {
        return gone == NULL ? STATUS_NO_MEMORY : STATUS_OK;
    }
    enum status st = ledger_entry(p->txn, p->log, c->replaced_by, &by);
    m.withdraw = by.reason;
    identity_person(p->context->ledger_key, id, person);
    return st == STATUS_OK && by.reason != REASON_CORRECTED
               ? ledger_take_back(p->txn, p->context, &m, person, NULL)
               : st;
}

/* By which version an entry was sealed. */
enum sealed_by { SEALED_NOW, SEALED_2, SEALED_1 };

/* Seal the report with the network key of the entry's epoch, without the fields that the
 * version `by` did not know.  *same: the entry holds this report; its row and record are then
 * stored. */
static enum status
try_one(struct publisher *p, const struct candidate *c, enum sealed_by by,
        const struct candidate *rest, const Hr__Report *report, int64_t sent_s,
        const Hr__Identifier *id, const struct found *found, bool *same)
{
    static const uint8_t none[KEY_BYTES] = {0};
    struct publish_context then = *p->context;
    const Hr__Report *as_sealed = by == SEALED_1   ? report_version1(p->arena, report)
                                  : by == SEALED_2 ? report_version2(p->arena, report)
                                                   : report;
    struct publish_step step = {.plan = {.what = PUBLISH_NEW, .report = as_sealed},
                                .identifier = id};
    struct publication made;
    struct hash sealed;
    *same = false;
    then.network_key = standing_key(p->context, c->epoch);
    if (as_sealed == NULL) {
        return STATUS_NO_MEMORY;
    }
    if (report->n_items == 0 || then.network_key == NULL) {
        return STATUS_OK;
    }
    enum status st = publish_make(&then, &step, none, &made);
    if (st != STATUS_OK) {
        return st == STATUS_NO_MEMORY ? st : STATUS_OK;
    }
    struct view record = {made.record, made.record_count};
    record_sealed(record, &sealed);
    *same = hash_equal(&sealed, &c->sealed);
    if (*same) {
        struct ledger_row row = {.leaf = c->leaf,
                                 .group = c->leaf,
                                 .what = c->correct ? PUBLISH_CORRECT : PUBLISH_NEW,
                                 .replaces = c->correct ? c->replaces : NO_LEAF,
                                 .continues = c->confirms ? c->replaces : NO_LEAF,
                                 .replaced_by =
                                     c->state == CANDIDATE_LIVE ? NO_LEAF : c->replaced_by};
        memcpy(row.handle, found->handle, HANDLE_BYTES);
        ledger_describe(p->context, report, id, sent_s, &row);
        memcpy(row.numbers, p->numbers, sizeof row.numbers);
        /* Join the group of the same results under the other identifier. */
        for (size_t i = 0; i < found->of_number.count; i++) {
            const struct ledger_row *other = &found->of_number.at[i];
            if (other->type != row.type && other->leaf >= p->returned &&
                memcmp(other->content, row.content, HANDLE_BYTES) == 0) {
                row.group = other->group;
            }
        }
        st = ledger_put(p->txn, p->log, &row);
        st = st == STATUS_OK ? store_record_put(p->txn, p->log, c->leaf, &sealed, record) : st;
        st = st == STATUS_OK ? keep_withdrawal(p, c, rest, report, sent_s, id) : st;
        if (st == STATUS_OK && p->uncoded && c->state == CANDIDATE_LIVE) {
            st = uncoded_note(p, c->leaf, id);
        }
    }
    publication_free(&made);
    return st;
}

/* Does the entry hold one of these reports, or a part of one? */
static enum status
match_one(struct publisher *p, const struct candidates *list, const struct candidate *c,
          bool untagged, const struct standing *sources, size_t count, const Hr__Identifier *id,
          const struct found *found, bool *any)
{
    const struct candidate *rest = c->rest == 0 ? NULL : candidates_at(list, c->log, c->rest);
    for (size_t i = 0; i < count; i++) {
        const Hr__Report *whole = sources[i].report;
        const Hr__Report *part = part_named(p, whole, &c->brief, true);
        struct brief with_uncoded = c->brief; /* a brief is silent on results mapped to "-" */
        with_uncoded.unmapped = true;
        const Hr__Report *wider = part_named(p, whole, &with_uncoded, true);
        bool same = false;
        if (part == NULL || wider == NULL) {
            return STATUS_NO_MEMORY;
        }
        enum status st = STATUS_OK;
        for (enum sealed_by by = untagged ? SEALED_1 : SEALED_NOW;
             st == STATUS_OK && !same && by <= (untagged ? SEALED_1 : SEALED_2); by++) {
            st = try_one(p, c, by, rest, whole, sources[i].sent_s, id, found, &same);
            if (st == STATUS_OK && !same && part->n_items < whole->n_items) {
                st = try_one(p, c, by, rest, part, sources[i].sent_s, id, found, &same);
            }
            if (st == STATUS_OK && !same && part->n_items < wider->n_items &&
                wider->n_items < whole->n_items) {
                st = try_one(p, c, by, rest, wider, sources[i].sent_s, id, found, &same);
            }
        }
        *any = *any || same;
        if (st != STATUS_OK || same) {
            return st;
        }
    }
    return STATUS_OK;
}

/* Note which of the found leaves were replaced by an entry that came back. */
static enum status
note_replaced(struct publisher *p, const struct candidates *list, const struct found *found,
              bool *any)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; i < list->count; i++) {
        const struct candidate *c = &list->at[i];
        for (size_t k = 0; st == STATUS_OK && k < found->count; k++) {
            if (c->log == p->log && c->leaf == found->at[k].leaf &&
                c->state != CANDIDATE_LIVE) {
                st = ledger_replace(p->txn, p->log, c->leaf, c->replaced_by);
                *any = true;
            }
        }
    }
    return st;
}

enum status
returned_match(struct publisher *p, const struct publish_message *m, const Hr__Identifier *id,
               struct found *found)
{
    struct candidates list;
    bool any = false;
    size_t count = 0;
    struct standing *sources = report_alloc(p->arena, (found->count + 1) * sizeof *sources);
    enum status st = sources == NULL ? STATUS_NO_MEMORY
                                     : standing_candidates(p, m->report, m->sent_s, id, &list);
    if (st != STATUS_OK) {
        return st;
    }
    if (m->withdraw == 0) {
        sources[count++] = (struct standing){.report = m->report, .sent_s = m->sent_s};
    }
    for (size_t i = 0; i < found->count; i++) {
        sources[count++] = found->at[i];
    }
    st = note_replaced(p, &list, found, &any);
    for (size_t i = 0; st == STATUS_OK && i < list.count; i++) {
        enum tag_fit fit = TAG_OTHER;
        bool unknown;
        st = is_unknown(p, &list.at[i], &unknown);
        if (st == STATUS_OK && unknown && !list.at[i].held) {
            st = compare_tag(p, &list.at[i], m->report, id, &fit);
        }
        if (st == STATUS_OK && fit != TAG_OTHER) {
            st = match_one(p, &list, &list.at[i], fit == TAG_MISSING, sources, count, id, found,
                           &any);
        }
    }
    candidates_free(&list);
    return st == STATUS_OK && any ? standing_find(p, m, id, found) : st;
}

/* ---- entries that still have no row ---- */

/* Does this report have all items that the brief names? */
static bool
covers(const struct publish_context *c, const Hr__Report *report, const struct brief *brief)
{
    size_t found = 0;
    for (uint32_t i = 0; i < brief->count; i++) {
        bool here = false;
        for (size_t k = 0; !here && k < report->n_items; k++) {
            here = c->number(c->ctx, report->items[k]->code) == brief->numbers[i];
        }
        found += here;
    }
    return found == brief->count && !brief->more && (!brief->unmapped || brief->count > 0);
}

static bool
is_later(const Hr__Report *report, const struct candidate *c)
{
    uint8_t status = c->held ? BRIEF_UNKNOWN : c->brief.status;
    enum identity_rank rank = identity_rank(&(struct result){report, NULL});
    return !(status == BRIEF_CORRECTED && rank < RANK_CORRECTED) &&
           !(status == BRIEF_FINAL && rank < RANK_FINAL);
}

/* The plan takes some results for new, but an entry without a row may hold them already.
 * Correct that entry instead, or drop the results if they are older. */
static enum status
settle_new(struct publisher *p, const struct candidate *c, struct plan *plan)
{
    size_t kept = 0;
    bool taken = false;
    enum status st = STATUS_OK;
    for (size_t i = 0; i < plan->count; i++) {
        struct plan_step *s = &plan->steps[i];
        bool correct = s->what == PUBLISH_CORRECT && s->replaces >= p->returned;
        bool concerns = !taken && st == STATUS_OK && (s->what == PUBLISH_NEW || correct) &&
                        c->held == s->held &&
                        (c->held || covers(p->context, s->report, &c->brief));
        taken = taken || concerns;
        if (concerns && !correct && !is_later(s->report, c)) {
            plan->older = true;
            continue;
        }
        if (concerns && correct) { /* the plan corrects another entry of the same results */
            st = steps_withdraw(p, c->leaf, REASON_CORRECTED);
        } else if (concerns) {
            s->what = PUBLISH_CORRECT;
            s->replaces = c->leaf;
            /* The key of a held record is lost: publish the results anew, as unchanged. */
            s->confirms = c->held;
        }
        plan->steps[kept++] = *s;
    }
    plan->count = kept;
    return st;
}

/* Did a withdrawal of this order come back, too?  Then the message only repeats it. */
static bool
was_withdrawn(struct publisher *p, const struct candidates *list, const Hr__Report *report,
              const Hr__Identifier *id)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct candidate *c = &list->at[i];
        enum tag_fit fit = TAG_OTHER;
        if (c->log == p->log && c->state == CANDIDATE_WITHDRAWN &&
            c->replaced_by >= p->returned && compare_tag(p, c, report, id, &fit) == STATUS_OK &&
            fit == TAG_ORDER) {
            return true;
        }
    }
    return false;
}

/* Withdraw an entry if the message withdraws all of its results.  Else the withdrawal waits in
 * the ledger until the results have arrived again. */
static enum status
withdraw_unknown(struct publisher *p, const struct publish_message *m, const Hr__Identifier *id,
                 const struct candidate *c, struct plan *plan)
{
    enum tag_fit fit;
    enum status st = compare_tag(p, c, m->report, id, &fit);
    bool all = st == STATUS_OK && fit == TAG_ORDER &&
               (m->whole || m->report->n_items == 0 ||
                (!c->held && covers(p->context, m->report, &c->brief)));
    plan->found = plan->found || all;
    return all ? steps_withdraw(p, c->leaf, m->withdraw) : st;
}

enum status
returned_settle(struct publisher *p, const struct publish_message *m, const Hr__Identifier *id,
                struct plan *plan)
{
    struct candidates list;
    enum status st = standing_candidates(p, m->report, m->sent_s, id, &list);
    bool again = m->withdraw != 0 && was_withdrawn(p, &list, m->report, id);
    plan->found = plan->found || again;
    for (size_t i = 0; st == STATUS_OK && !again && i < list.count; i++) {
        const struct candidate *c = &list.at[i];
        enum tag_fit fit = TAG_OTHER;
        bool unknown;
        st = is_unknown(p, c, &unknown);
        if (st == STATUS_OK && unknown && c->state == CANDIDATE_LIVE) {
            st = compare_tag(p, c, m->report, id, &fit);
        }
        if (st == STATUS_OK && fit != TAG_OTHER) {
            st =
                m->withdraw != 0 ? withdraw_unknown(p, m, id, c, plan) : settle_new(p, c, plan);
        }
    }
    candidates_free(&list);
    return st;
}
