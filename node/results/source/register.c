#include "node/results/source/register.h"

#include <sodium.h>

#include "node/results/import/profile.h"
#include "node/results/publish/claims.h"
#include "node/results/publish/critical.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/rivals.h"
#include "node/results/publish/stand_in.h"
#include "node/results/publish/steps.h"
#include "node/results/source/wordings.h"
#include "proto/bigend.h"
#include "proto/row.h"
#include "store/cursor.h"
#include "store/index.h"
#include "store/kv.h"

enum { NAME_BYTES = 2 + PROFILE_NAME_BYTES_MAX + SIGHTING_PLACE_BYTES, DAY_S = 86400 };

/* The value of sighting.last for a report that vanished.  Its row is kept to preserve
 * `sent_s`. */
static const int64_t VANISHED = -1;

/* ---- rows ---- */

static struct view
state_name(const struct source_register *r, char kind, uint8_t out[NAME_BYTES])
{
    assert(strlen(r->source) <= PROFILE_NAME_BYTES_MAX);
    out[0] = (uint8_t)kind;
    return (struct view){out, 1 + row_put_text(out + 1, r->source, true)};
}

static struct view
index_name(const struct source_register *r, int64_t position, const uint8_t *key,
           uint8_t out[NAME_BYTES])
{
    const size_t used = state_name(r, 'p', out).count;
    put_be64(out + used, (uint64_t)position);
    memcpy(out + used + 8, key, SIGHTING_KEY_BYTES);
    return (struct view){out, used + SIGHTING_PLACE_BYTES};
}

static struct view
row_name(const uint8_t *key, uint8_t out[NAME_BYTES])
{
    out[0] = 'r';
    memcpy(out + 1, key, SIGHTING_KEY_BYTES);
    return (struct view){out, 1 + SIGHTING_KEY_BYTES};
}

static enum status
put(struct source_register *r, struct view name, const void *bytes, size_t count)
{
    return store_kv_put(r->txn, SPACE_SOURCE, text_view(r->network), name,
                        (struct view){bytes, count});
}

static enum status
drop(struct source_register *r, struct view name)
{
    return store_kv_drop(r->txn, SPACE_SOURCE, text_view(r->network), name);
}

/* Copy to `ending` the last `count` bytes of the stored key that follows `name`.  Return
 * STATUS_NOT_FOUND unless the rest of that key matches `name`. */
static enum status
next_ending(struct source_register *r, struct view name, uint8_t *ending, size_t count)
{
    struct view found, value;
    TRY(store_kv_next(r->txn, SPACE_SOURCE, text_view(r->network), name, &found, &value));
    if (found.count != name.count || memcmp(found.bytes, name.bytes, name.count - count) != 0) {
        return STATUS_NOT_FOUND;
    }
    memcpy(ending, found.bytes + found.count - count, count);
    return STATUS_OK;
}

enum status
register_load(struct source_register *r)
{
    uint8_t name[NAME_BYTES];
    struct view row;
    const enum status st = store_kv_get(r->txn, SPACE_SOURCE, text_view(r->network),
                                        state_name(r, 's', name), &row);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    r->state = st == STATUS_OK ? json_loadb((const char *)row.bytes, row.count, 0, NULL)
                               : json_object();
    return r->state == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}

enum status
register_list_sources(struct store_txn *txn, const char *network, json_t *sources)
{
    struct cursor c = cursor_under(txn, SPACE_SOURCE, network, text_view("s"));
    while (cursor_next(&c)) {
        char source[PROFILE_NAME_BYTES_MAX + 1];
        struct view rest = view_from(c.name, 1);
        json_auto_t *state = json_loadb((const char *)c.value.bytes, c.value.count, 0, NULL);
        TRY(row_take_text(&rest, source, PROFILE_NAME_BYTES_MAX, true) ? STATUS_OK
                                                                       : STATUS_CORRUPT);
        const int64_t until_s = state_counted_until_s(state);
        const bool is_later = until_s > json_number(sources, source);
        if (state == NULL || (is_later && json_set_number(sources, source, until_s) != 0)) {
            return STATUS_NO_MEMORY;
        }
    }
    return c.status;
}

enum status
register_save(struct source_register *r)
{
    uint8_t name[NAME_BYTES];
    state_age(r->state, r->now_s);
    if (r->has_news) {
        json_set_number(r->state, "last", r->now_s);
    }
    char *text = json_dumps(r->state, JSON_COMPACT);
    const enum status st = put(r, state_name(r, 's', name), text, strlen(text));
    free(text);
    return st;
}

/* Read the sighting with this key; an unknown one reads as VANISHED. out->shape is valid until
 * the next write to the store. */
static enum status
get(struct source_register *r, const uint8_t *key, struct sighting *out)
{
    uint8_t name[NAME_BYTES];
    struct view row;
    *out = (struct sighting){.last = VANISHED};
    const enum status st =
        store_kv_get(r->txn, SPACE_SOURCE, text_view(r->network), row_name(key, name), &row);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return sighting_decode(row, false, out) ? STATUS_OK : STATUS_CORRUPT;
}

static enum status
put_sighting(struct source_register *r, const uint8_t *key, const struct sighting *s)
{
    uint8_t name[NAME_BYTES];
    size_t count = 0;
    uint8_t *row = sighting_encode(s, false, &count);
    const enum status st = put(r, row_name(key, name), row, count);
    free(row);
    return st;
}

/* Write a sighting, and keep the index and the counts in step. */
static enum status
replace(struct source_register *r, const uint8_t *key, const struct sighting *old,
        const struct sighting *next)
{
    uint8_t name[NAME_BYTES];
    TRY(put_sighting(r, key, next));
    if (old->last != next->last && old->last != VANISHED) {
        TRY(drop(r, index_name(r, old->last, key, name)));
    }
    if (old->last != next->last && next->last != VANISHED) {
        TRY(put(r, index_name(r, next->last, key, name), "", 0));
    }
    state_explain(r->state, next->counted.fate, next->detail == NULL ? "" : next->detail);
    state_count(r->state, &old->counted, -1);
    state_count(r->state, &next->counted, 1);
    return STATUS_OK;
}

enum status
register_next(struct source_register *r, uint8_t place[SIGHTING_PLACE_BYTES],
              struct sighting *out)
{
    uint8_t name[NAME_BYTES];
    TRY(next_ending(r, index_name(r, (int64_t)get_be64(place), place + 8, name), place,
                    SIGHTING_PLACE_BYTES));
    return get(r, place + 8, out);
}

/* ---- keys ---- */

/* Hash a value under the handle of a report, so that two reports of a patient look unrelated.
 */
static uint64_t
blind(const uint8_t handle[HANDLE_BYTES], uint64_t value)
{
    uint8_t in[8], out[crypto_shorthash_BYTES];
    put_be64(in, value);
    crypto_shorthash(out, in, sizeof in, handle);
    return get_be64(out);
}

static void
key_of(const struct source_register *r, const struct sighting *s,
       uint8_t key[SIGHTING_KEY_BYTES])
{
    struct publish_context issuer = {.ledger_key = r->ledger_key};
    publish_act_for(&issuer, s->clinic == NULL ? "" : s->clinic);
    uint8_t person[HANDLE_BYTES];
    if (s->id_type[0] == '\0') {
        put_be64(person, numbers_own(&issuer, s->id));
    } else {
        const Hr__Identifier id = {.type = (char *)(uintptr_t)s->id_type,
                                   .value = (char *)(uintptr_t)s->id};
        identity_person(publish_identity_key(&issuer), &id, person);
    }
    identity_number(publish_identity_key(&issuer), r->source, s->number, s->day, key);
    put_be64(key + HANDLE_BYTES, blind(key, get_be64(person)));
}

/* Advance `key` to the next sighting with the same report number and day, and read it.  Start
 * with the key's patient hash zeroed. */
static enum status
next_sibling(struct source_register *r, uint8_t key[SIGHTING_KEY_BYTES], struct sighting *out)
{
    uint8_t name[NAME_BYTES];
    TRY(next_ending(r, row_name(key, name), key + HANDLE_BYTES,
                    SIGHTING_KEY_BYTES - HANDLE_BYTES));
    return get(r, key, out);
}

/* ---- withdrawing ---- */

/* Set *own if the ledger row's patient is that of the sighting `key`.  Set *others if it is
 * that of another sighting with results and the same number and day.  Both hold if the database
 * identified one patient in two ways. */
static enum status
find_owners(struct source_register *r, const uint8_t *key, const struct ledger_row *row,
            bool *own, bool *others)
{
    uint8_t owner[SIGHTING_KEY_BYTES];
    memcpy(owner, key, HANDLE_BYTES);
    for (size_t i = 0; i <= LEDGER_NUMBERS_MAX; i++) {
        struct sighting s;
        put_be64(owner + HANDLE_BYTES,
                 blind(key, i == 0 ? get_be64(row->person) : row->numbers[i - 1]));
        TRY(get(r, owner, &s));
        const bool same = memcmp(owner, key, sizeof owner) == 0;
        *own = *own || same;
        *others = *others || (!same && s.shape.count > 0);
    }
    return STATUS_OK;
}

struct successor {
    struct publisher *publisher;
    uint64_t leaf;
    bool found, withdrawn;
    enum status status;
};

static bool
follow(void *ctx, uint32_t log, uint64_t leaf)
{
    struct successor *s = ctx;
    struct ledger_entry entry;
    if (log != s->publisher->log || leaf <= s->leaf) {
        return true;
    }
    s->status = ledger_entry(s->publisher->txn, log, leaf, &entry);
    s->found = s->status == STATUS_OK && entry.replaces == s->leaf;
    if (s->found) {
        s->leaf = leaf;
        s->withdrawn = entry.what == PUBLISH_WITHDRAW;
    }
    return s->status == STATUS_OK && !s->found;
}

/* Follow the corrections of `leaf`, and set *current to the latest version, or NO_LEAF if it is
 * withdrawn.  This reads the log, because corrections that peers returned after a restore have
 * no ledger rows. */
static enum status
current_version(struct publisher *p, uint64_t leaf, uint64_t *current)
{
    struct successor s = {.publisher = p, .leaf = leaf};
    struct ledger_entry entry;
    TRY(ledger_entry(p->txn, p->log, leaf, &entry));
    s.withdrawn = entry.what == PUBLISH_WITHDRAW;
    do {
        s.found = false;
        TRY(store_index_find(p->txn, entry.token, follow, &s));
        TRY(s.status);
    } while (s.found);
    *current = s.withdrawn ? NO_LEAF : s.leaf;
    return STATUS_OK;
}

/* Return the reason for withdrawing `gone`: a wrong patient if a later live entry of another
 * group has the same content, and otherwise cancellation. */
static uint32_t
why_vanished(const struct rows *rows, const struct ledger_row *gone)
{
    for (size_t i = 0; i < rows->count; i++) {
        const struct ledger_row *row = &rows->at[i];
        if (ledger_is_live(row) && row->leaf > gone->leaf && row->group != gone->group &&
            memcmp(row->content, gone->content, HANDLE_BYTES) == 0) {
            return REASON_WRONG_PATIENT;
        }
    }
    return REASON_CANCELLED;
}

static enum status
withdraw_entries(struct source_register *r, const uint8_t *key, bool vanished)
{
    struct publisher *p = r->publisher;
    struct rows rows = {0};
    publisher_forget(p);
    p->said_s = r->now_s;
    TRY(publisher_flush(p));
    TRY(standing_rows(p, key, &rows));
    const size_t unclaimed = rows.count;
    TRY(claims_rows(p, key, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        bool own = false, others = false;
        uint64_t leaf = NO_LEAF;
        /* Check the whole group, including entries under the patient's other identifiers. */
        for (size_t k = 0; k < rows.count; k++) {
            if (rows.at[k].group == rows.at[i].group) {
                TRY(find_owners(r, key, &rows.at[k], &own, &others));
            }
        }
        if (!others || (own && !vanished)) {
            TRY(current_version(p, rows.at[i].leaf, &leaf));
        }
        const uint32_t reason = vanished ? why_vanished(&rows, &rows.at[i]) : REASON_IN_ERROR;
        p->step_count = 0;
        if (leaf != NO_LEAF && i < unclaimed) {
            TRY(steps_withdraw(p, leaf, reason));
        } else if (leaf == rows.at[i].leaf) {
            TRY(claims_withdraw(p, key, &rows.at[i], reason));
        }
        TRY(rivals_release(p));
        TRY(steps_queue(p, &rows));
        TRY(critical_note(p));
        TRY(publisher_flush(p));
    }
    /* This call only deletes the claims that no longer have a current row. */
    return claims_rows(p, key, &rows);
}

/* Clear the digests of all sightings with this report number and day, so that they are sent
 * again.  If their patient was merged, withdraw_entries found no owner for their entries and
 * withdrew those too. */
static enum status
resend_siblings(struct source_register *r, const uint8_t *key)
{
    uint8_t sibling[SIGHTING_KEY_BYTES] = {0};
    struct sighting s;
    enum status st;
    memcpy(sibling, key, HANDLE_BYTES);
    while ((st = next_sibling(r, sibling, &s)) == STATUS_OK) {
        s.digest = 0;
        TRY(replace(r, sibling, &s, &s));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
end_stand_ins(struct source_register *r, const uint8_t *key)
{
    publisher_forget(r->publisher);
    return stand_in_end(r->publisher, (struct view){key, SIGHTING_KEY_BYTES});
}

enum status
register_vanish(struct source_register *r, const uint8_t key[SIGHTING_KEY_BYTES], bool withdraw)
{
    struct sighting old;
    TRY(get(r, key, &old));
    struct sighting next = {.last = VANISHED,
                            .sent_s = old.sent_s > r->now_s ? old.sent_s : r->now_s};
    if (old.counted.fate == FATE_PUBLISHED) {
        next.counted = old.counted;
    }
    if (!withdraw) {
        next.shape = old.shape;
    }
    TRY(replace(r, key, &old, &next));
    TRY(end_stand_ins(r, key));
    if (!withdraw || old.shape.count == 0) {
        return STATUS_OK;
    }
    TRY(withdraw_entries(r, key, true));
    return resend_siblings(r, key);
}

enum status
register_end_waiting(struct source_register *r)
{
    uint8_t place[SIGHTING_PLACE_BYTES] = {0};
    struct sighting s;
    enum status st;
    while ((st = register_next(r, place, &s)) == STATUS_OK) {
        if (s.counted.fate != FATE_PUBLISHED && s.counted.fate != FATE_EXCLUDED) {
            /* Force the report to be sent again if the source is ever added back. */
            s.digest = 0;
            TRY(put_sighting(r, place + 8, &s));
            TRY(end_stand_ins(r, place + 8));
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* ---- erasing ---- */

/* Clear the sighting's data about the report's content.  Keep it while an entry with the
 * report's number is current, because the shape is needed to withdraw that entry. */
static enum status
forget_content(struct source_register *r, const uint8_t *key)
{
    struct rows rows = {0};
    struct sighting s;
    publisher_forget(r->publisher);
    TRY(publisher_flush(r->publisher));
    TRY(standing_rows(r->publisher, key, &rows));
    TRY(claims_rows(r->publisher, key, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        uint64_t leaf;
        TRY(current_version(r->publisher, rows.at[i].leaf, &leaf));
        if (leaf != NO_LEAF) {
            return STATUS_OK;
        }
    }
    TRY(get(r, key, &s));
    s.shape.count = 0;
    s.reported_s = 0;
    s.group = 0;
    /* The digest of an excluded report stays, or every poll would send the report again. */
    s.digest = s.counted.fate == FATE_EXCLUDED ? s.digest : 0;
    return put_sighting(r, key, &s);
}

enum status
register_erase(struct source_register *r, const uint64_t *patients, size_t count,
               int64_t older_s, uint8_t key[SIGHTING_KEY_BYTES])
{
    enum { ROWS_AT_ONCE = 2000 };
    for (size_t row = 0; row < ROWS_AT_ONCE; row++) {
        uint8_t name[NAME_BYTES];
        struct sighting s;
        TRY(next_ending(r, row_name(key, name), key, SIGHTING_KEY_BYTES));
        TRY(get(r, key, &s));
        const bool may_have_claim = s.last == VANISHED && s.sent_s < older_s;
        bool concerned =
            older_s != 0 && s.reported_s < older_s && (s.shape.count > 0 || may_have_claim);
        for (size_t i = 0; i < count; i++) {
            concerned = concerned || blind(key, patients[i]) == get_be64(key + HANDLE_BYTES);
        }
        if (concerned) {
            TRY(forget_content(r, key));
        }
    }
    return STATUS_OK;
}

/* ---- unclear wordings ---- */

/* Return a keyed hash of a text, or 0 if there is none. */
static uint64_t
hash_text(const struct source_register *source, const char *text)
{
    uint8_t hash[8] = {0};
    if (text != NULL) {
        identity_hash(source->ledger_key, (const char *[]){"huren wording v1", text}, 2, hash,
                      sizeof hash);
    }
    return get_be64(hash);
}

static void
count_wording(struct source_register *source, const struct sighting *report)
{
    const uint64_t hash = hash_text(source, report->wording);
    if (hash != 0) {
        wordings_count(source->state, report->wording, hash,
                       (uint16_t)hash_text(source, report->id), source->now_s);
    }
}

/* ---- reports of a database ---- */

/* Choose *sent_s: now, or later than that of every sighting with the same number and day.  The
 * publisher orders versions by this time, so it must increase even within one second. */
static enum status
choose_sent(struct source_register *r, const uint8_t *key, int64_t *sent_s)
{
    uint8_t sibling[SIGHTING_KEY_BYTES] = {0};
    struct sighting s;
    enum status st;
    memcpy(sibling, key, HANDLE_BYTES);
    *sent_s = r->now_s;
    while ((st = next_sibling(r, sibling, &s)) == STATUS_OK) {
        *sent_s = s.sent_s >= *sent_s ? s.sent_s + 1 : *sent_s;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static bool
is_withdrawn_by_profile(const struct source_register *r, const struct sighting *old,
                        const struct sighting *next)
{
    const bool stands = old->counted.fate == FATE_PUBLISHED && old->shape.count > 0;
    const bool falls = next->withdraws || next->counted.fate == FATE_UNREVIEWED;
    return r->profile_changed && old->last == next->last && stands && falls;
}

/* The digest of a report with drug susceptibilities ends in DRUGS_MARK, which tells it from
 * those stored by releases up to 0.9.0.  Those could read a drug without its name or organism,
 * or with its culture's code, and so gave the same rows another shape.  The publisher replaces
 * such drugs without a correction notice. */
enum { DRUGS_MASK = 0xFFFF, DRUGS_MARK = 0xD00A };

static bool
rereads_drugs(const struct source_register *r, const struct sighting *old,
              const struct sighting *next)
{
    const bool same_rows = old->first == next->first && old->last == next->last &&
                           old->reported_s == next->reported_s &&
                           old->counted.results >= next->drugs &&
                           old->counted.results <= next->counted.results;
    const bool is_older = old->digest != 0 && (old->digest & DRUGS_MASK) != DRUGS_MARK;
    return next->drugs > 0 && is_older && same_rows && !r->profile_changed;
}

/* Search the preceding CORRECTION_DAYS for the latest report with the same number and patient
 * that has results and has not vanished.  Note it in out->earlier and out->earlier_at. */
static enum status
find_earlier(struct source_register *r, struct sighting s, struct compared *out)
{
    for (int back = 0; back < CORRECTION_DAYS && out->earlier == 0; back++) {
        uint8_t key[SIGHTING_KEY_BYTES];
        struct sighting earlier;
        s.day--;
        key_of(r, &s, key);
        TRY(get(r, key, &earlier));
        if (earlier.last != VANISHED && earlier.shape.count > 0) {
            out->earlier = get_be64(key + HANDLE_BYTES);
            out->earlier_at = earlier.last;
        }
    }
    return STATUS_OK;
}

enum status
register_compare(struct source_register *r, struct sighting next, bool retry,
                 struct compared *out)
{
    struct sighting old;
    uint8_t *key = out->key;
    key_of(r, &next, key);
    /* Make the digest change once the node learns who has this local patient number. */
    if (next.id_type[0] == '\0' && next.id[0] != '\0') {
        Hr__PatientNumber *known;
        publisher_act_for(r->publisher, next.clinic == NULL ? "" : next.clinic);
        publisher_forget(r->publisher);
        TRY(numbers_read(r->publisher, numbers_own(r->publisher->context, next.id), &known));
        next.digest += known->n_persons > 0;
    }
    next.digest = blind(key, next.digest) | 1;
    if (next.drugs > 0) {
        next.digest = (next.digest & ~(uint64_t)DRUGS_MASK) | DRUGS_MARK;
    }
    TRY(get(r, key, &old));
    const bool unfinished =
        old.counted.fate == FATE_IN_TRANSIT ||
        (retry && next.counted.fate == FATE_IN_TRANSIT && old.counted.fate != FATE_PUBLISHED);
    out->sent_s = out->held = 0;
    out->earlier = 0;
    out->fate = old.counted.fate;
    if (old.digest == next.digest && !unfinished) {
        /* Update the explanation anyway: after one answer by the operator, an unchanged report
         * may wait for a different one. */
        state_explain(r->state, next.counted.fate, next.detail == NULL ? "" : next.detail);
        return STATUS_OK;
    }
    TRY(next.may_replace && next.shape.count > old.shape.count ? find_earlier(r, next, out)
                                                               : STATUS_OK);
    if (out->earlier != 0) {
        return STATUS_OK;
    }
    if (is_withdrawn_by_profile(r, &old, &next) &&
        (next.last < r->hold_below || r->keeps_lost_rows)) {
        out->held = !r->keeps_lost_rows;
        old.digest = r->keeps_lost_rows ? next.digest : 0;
        return put_sighting(r, key, &old);
    }

    const bool lost_rows = next.shape.count > 0 && next.shape.count < old.shape.count;
    if (lost_rows && next.last < r->hold_below) {
        out->held = 1;
        /* If the old version reappears, it must be sent again to clear the mark "being
         * corrected". */
        old.digest = 0;
        return put_sighting(r, key, &old);
    }
    if (fate_keeps_published(next.counted.fate)) {
        next.shape = old.shape;
        next.reported_s = old.reported_s;
    }
    const bool is_news = old.last != next.last;
    r->has_news = r->has_news || is_news;
    next.counted.at_s = is_news ? r->now_s : old.counted.at_s;
    if (next.counted.fate == FATE_IN_TRANSIT &&
        (is_news || old.counted.fate == FATE_UNCONFIRMED)) {
        count_wording(r, &next);
    }
    const bool aged_out = next.day <= r->aged_until_day && next.first > old.first;
    const bool is_kept =
        lost_rows && (r->keeps_lost_rows || aged_out) && sighting_is_part(&old, &next);
    if (!is_kept && !rereads_drugs(r, &old, &next) && sighting_drops_results(&old, &next)) {
        TRY(withdraw_entries(r, key, false));
    }
    TRY(choose_sent(r, key, &next.sent_s));
    out->sent_s = next.sent_s;
    out->fate = next.counted.fate;
    TRY(replace(r, key, &old, &next));
    /* End the old version's stand-ins now, unless the report is about to be published;
     * register_settle does so then. */
    return next.counted.fate == FATE_IN_TRANSIT ? STATUS_OK : end_stand_ins(r, key);
}

enum status
register_settle(struct source_register *r, const struct sighting *outcome)
{
    uint8_t key[SIGHTING_KEY_BYTES];
    struct sighting old;
    key_of(r, outcome, key);
    TRY(get(r, key, &old));
    struct sighting next = old;
    next.counted.fate = outcome->counted.fate;
    next.detail = outcome->detail;
    TRY(replace(r, key, &old, &next));
    TRY(end_stand_ins(r, key));
    return next.counted.fate == FATE_EXCLUDED ? forget_content(r, key) : STATUS_OK;
}

/* ---- reports of files and messages ---- */

static enum status
drop_oldest(struct source_register *r)
{
    uint8_t place[SIGHTING_PLACE_BYTES] = {0}, name[NAME_BYTES];
    struct sighting s;
    TRY(register_next(r, place, &s));
    if (s.last >= r->now_s - (int64_t)SOURCE_DAYS_KEPT * DAY_S) {
        return STATUS_OK;
    }
    TRY(drop(r, index_name(r, s.last, place + 8, name)));
    return drop(r, row_name(place + 8, name));
}

enum status
register_count(struct source_register *r, struct sighting next)
{
    uint8_t key[SIGHTING_KEY_BYTES];
    struct sighting old;
    key_of(r, &next, key);
    TRY(get(r, key, &old));
    const bool counts = next.counted.fate != FATE_IN_TRANSIT;
    r->has_news = r->has_news || (counts && old.last == VANISHED);
    next.last = r->now_s;
    next.counted.at_s = counts ? r->now_s : 0;

    /* A file that is read again must not count its wordings twice. */
    if (next.counted.fate == FATE_PUBLISHED) {
        next.digest = blind(key, hash_text(r, next.wording));
        if (next.digest != old.digest) {
            count_wording(r, &next);
        }
    }
    TRY(replace(r, key, &old, &next));
    return drop_oldest(r);
}
