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
#include "proto/day.h"
#include "proto/row.h"
#include "store/cursor.h"
#include "store/index.h"
#include "store/kv.h"

enum { NAME_BYTES = 2 + PROFILE_NAME_BYTES_MAX + SIGHTING_PLACE_BYTES };

/* The value of sighting.last for a report that vanished.  Its row is kept to preserve
 * `sent_s`. */
static const int64_t VANISHED = -1;

/* ---- rows ---- */

static struct view
state_name(const struct source_register *sources, char kind, uint8_t out[NAME_BYTES])
{
    assert(strlen(sources->source) <= PROFILE_NAME_BYTES_MAX);
    out[0] = (uint8_t)kind;
    return (struct view){out, 1 + row_put_text(out + 1, sources->source, true)};
}

static struct view
index_name(const struct source_register *sources, int64_t position, const uint8_t *key,
           uint8_t out[NAME_BYTES])
{
    const size_t used = state_name(sources, 'p', out).count;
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
put(struct source_register *sources, struct view name, const void *bytes, size_t count)
{
    return store_kv_put(sources->txn, SPACE_SOURCE, text_view(sources->network), name,
                        (struct view){bytes, count});
}

static enum status
drop(struct source_register *sources, struct view name)
{
    return store_kv_drop(sources->txn, SPACE_SOURCE, text_view(sources->network), name);
}

/* Copy to `ending` the last `count` bytes of the stored key that follows `name`.  Return
 * STATUS_NOT_FOUND unless the rest of that key matches `name`. */
static enum status
next_ending(struct source_register *sources, struct view name, uint8_t *ending, size_t count)
{
    struct view found, value;
    TRY(store_kv_next(sources->txn, SPACE_SOURCE, text_view(sources->network), name, &found,
                      &value));
    if (found.count != name.count || memcmp(found.bytes, name.bytes, name.count - count) != 0) {
        return STATUS_NOT_FOUND;
    }
    memcpy(ending, found.bytes + found.count - count, count);
    return STATUS_OK;
}

enum status
register_load(struct source_register *sources)
{
    uint8_t name[NAME_BYTES];
    struct view row;
    const enum status st = store_kv_get(sources->txn, SPACE_SOURCE, text_view(sources->network),
                                        state_name(sources, 's', name), &row);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    sources->state = st == STATUS_OK ? json_loadb((const char *)row.bytes, row.count, 0, NULL)
                                     : json_object();
    return sources->state == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}

enum status
register_list_sources(struct store_txn *txn, const char *network, json_t *sources)
{
    struct cursor cursor = cursor_under(txn, SPACE_SOURCE, network, text_view("s"));
    while (cursor_next(&cursor)) {
        char source[PROFILE_NAME_BYTES_MAX + 1];
        struct view rest = view_from(cursor.name, 1);
        json_auto_t *state =
            json_loadb((const char *)cursor.value.bytes, cursor.value.count, 0, NULL);
        TRY(row_take_text(&rest, source, PROFILE_NAME_BYTES_MAX, true) ? STATUS_OK
                                                                       : STATUS_CORRUPT);
        const int64_t until_s = state_counted_until_s(state);
        const bool is_later = until_s > json_number(sources, source);
        if (state == NULL || (is_later && json_set_number(sources, source, until_s) != 0)) {
            return STATUS_NO_MEMORY;
        }
    }
    return cursor.status;
}

enum status
register_save(struct source_register *sources)
{
    uint8_t name[NAME_BYTES];
    state_age(sources->state, sources->now_s);
    if (sources->has_news) {
        json_set_number(sources->state, "last", sources->now_s);
    }
    char *text = json_dumps(sources->state, JSON_COMPACT);
    const enum status st = put(sources, state_name(sources, 's', name), text, strlen(text));
    free(text);
    return st;
}

/* Read the sighting with this key; an unknown one reads as VANISHED. out->shape is valid until
 * the next write to the store. */
static enum status
get(struct source_register *sources, const uint8_t *key, struct sighting *out)
{
    uint8_t name[NAME_BYTES];
    struct view row;
    *out = (struct sighting){.last = VANISHED};
    const enum status st = store_kv_get(sources->txn, SPACE_SOURCE, text_view(sources->network),
                                        row_name(key, name), &row);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return sighting_decode(row, false, out) ? STATUS_OK : STATUS_CORRUPT;
}

static enum status
put_sighting(struct source_register *sources, const uint8_t *key,
             const struct sighting *sighting)
{
    uint8_t name[NAME_BYTES];
    size_t count = 0;
    uint8_t *row = sighting_encode(sighting, false, &count);
    const enum status st = put(sources, row_name(key, name), row, count);
    free(row);
    return st;
}

/* Write a sighting, and keep the index and the counts in step. */
static enum status
replace(struct source_register *sources, const uint8_t *key, const struct sighting *old,
        const struct sighting *next)
{
    uint8_t name[NAME_BYTES];
    TRY(put_sighting(sources, key, next));
    if (old->last != next->last && old->last != VANISHED) {
        TRY(drop(sources, index_name(sources, old->last, key, name)));
    }
    if (old->last != next->last && next->last != VANISHED) {
        TRY(put(sources, index_name(sources, next->last, key, name), "", 0));
    }
    state_explain(sources->state, next->counted.fate, next->detail == NULL ? "" : next->detail);
    state_count(sources->state, &old->counted, -1);
    state_count(sources->state, &next->counted, 1);
    return STATUS_OK;
}

enum status
register_next(struct source_register *sources, uint8_t place[SIGHTING_PLACE_BYTES],
              struct sighting *out)
{
    uint8_t name[NAME_BYTES];
    TRY(next_ending(sources, index_name(sources, (int64_t)get_be64(place), place + 8, name),
                    place, SIGHTING_PLACE_BYTES));
    return get(sources, place + 8, out);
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
key_of(const struct source_register *sources, const struct sighting *sighting,
       uint8_t key[SIGHTING_KEY_BYTES])
{
    struct publish_context issuer = {.ledger_key = sources->ledger_key};
    publish_act_for(&issuer, sighting->clinic == NULL ? "" : sighting->clinic);
    uint8_t person[HANDLE_BYTES];
    if (sighting->id_type[0] == '\0') {
        put_be64(person, numbers_own(&issuer, sighting->id));
    } else {
        const Hr__Identifier id = {.type = text_lend(sighting->id_type),
                                   .value = text_lend(sighting->id)};
        identity_person(publish_identity_key(&issuer), &id, person);
    }
    identity_number(publish_identity_key(&issuer), sources->source, sighting->number,
                    sighting->day, key);
    put_be64(key + HANDLE_BYTES, blind(key, get_be64(person)));
}

/* Read the stored sighting of a report, and its key. */
static enum status
find(struct source_register *sources, const struct sighting *report,
     uint8_t key[SIGHTING_KEY_BYTES], struct sighting *out)
{
    key_of(sources, report, key);
    return get(sources, key, out);
}

/* Advance `key` to the next sighting with the same report number and day, and read it.  Start
 * with the key's patient hash zeroed. */
static enum status
next_sibling(struct source_register *sources, uint8_t key[SIGHTING_KEY_BYTES],
             struct sighting *out)
{
    uint8_t name[NAME_BYTES];
    TRY(next_ending(sources, row_name(key, name), key + HANDLE_BYTES,
                    SIGHTING_KEY_BYTES - HANDLE_BYTES));
    return get(sources, key, out);
}

/* ---- withdrawing ---- */

/* Set *own if the ledger row's patient is that of the sighting `key`.  Set *others if it is
 * that of another sighting with results and the same number and day.  Both hold if the database
 * identified one patient in two ways. */
static enum status
find_owners(struct source_register *sources, const uint8_t *key, const struct ledger_row *row,
            bool *own, bool *others)
{
    uint8_t owner[SIGHTING_KEY_BYTES];
    memcpy(owner, key, HANDLE_BYTES);
    for (size_t i = 0; i <= LEDGER_NUMBERS_MAX; i++) {
        struct sighting sighting;
        put_be64(owner + HANDLE_BYTES,
                 blind(key, i == 0 ? get_be64(row->person) : row->numbers[i - 1]));
        TRY(get(sources, owner, &sighting));
        const bool same = memcmp(owner, key, sizeof owner) == 0;
        *own = *own || same;
        *others = *others || (!same && sighting.shape.count > 0);
    }
    return STATUS_OK;
}

/* The same for the whole group of `row`, including entries under the patient's other
 * identifiers. */
static enum status
find_group_owners(struct source_register *sources, const uint8_t *key, const struct rows *rows,
                  const struct ledger_row *row, bool *own, bool *others)
{
    for (size_t i = 0; i < rows->count; i++) {
        if (rows->at[i].group == row->group) {
            TRY(find_owners(sources, key, &rows->at[i], own, others));
        }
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
    struct successor *successor = ctx;
    struct ledger_entry entry;
    if (log != successor->publisher->log || leaf <= successor->leaf) {
        return true;
    }
    successor->status = ledger_entry(successor->publisher->txn, log, leaf, &entry);
    successor->found = successor->status == STATUS_OK && entry.replaces == successor->leaf;
    if (successor->found) {
        successor->leaf = leaf;
        successor->withdrawn = entry.what == PUBLISH_WITHDRAW;
    }
    return successor->status == STATUS_OK && !successor->found;
}

/* Follow the corrections of `leaf`, and set *current to the latest version, or NO_LEAF if it is
 * withdrawn.  This reads the log, because corrections that peers returned after a restore have
 * no ledger rows. */
static enum status
current_version(struct publisher *publisher, uint64_t leaf, uint64_t *current)
{
    struct successor successor = {.publisher = publisher, .leaf = leaf};
    struct ledger_entry entry;
    TRY(ledger_entry(publisher->txn, publisher->log, leaf, &entry));
    successor.withdrawn = entry.what == PUBLISH_WITHDRAW;
    do {
        successor.found = false;
        TRY(store_index_find(publisher->txn, entry.token, follow, &successor));
        TRY(successor.status);
    } while (successor.found);
    *current = successor.withdrawn ? NO_LEAF : successor.leaf;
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
withdraw_entries(struct source_register *sources, const uint8_t *key, bool vanished)
{
    struct publisher *publisher = sources->publisher;
    struct rows rows = {0};
    publisher_forget(publisher);
    publisher->said_s = sources->now_s;
    TRY(publisher_flush(publisher));
    TRY(standing_rows(publisher, key, &rows));
    const size_t unclaimed = rows.count;
    TRY(claims_rows(publisher, key, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        bool own = false, others = false;
        uint64_t leaf = NO_LEAF;
        TRY(find_group_owners(sources, key, &rows, &rows.at[i], &own, &others));
        if (!others || (own && !vanished)) {
            TRY(current_version(publisher, rows.at[i].leaf, &leaf));
        }
        const uint32_t reason = vanished ? why_vanished(&rows, &rows.at[i]) : REASON_IN_ERROR;
        publisher->step_count = 0;
        if (leaf != NO_LEAF && i < unclaimed) {
            TRY(steps_withdraw(publisher, leaf, reason));
        } else if (leaf == rows.at[i].leaf) {
            TRY(claims_withdraw(publisher, key, &rows.at[i], reason));
        }
        TRY(rivals_release(publisher));
        TRY(steps_queue(publisher, &rows));
        TRY(critical_note(publisher));
        TRY(publisher_flush(publisher));
    }

    /* This call only deletes the claims that no longer have a current row. */
    return claims_rows(publisher, key, &rows);
}

/* Clear the digests of all sightings with this report number and day, so that they are sent
 * again.  If their patient was merged, withdraw_entries found no owner for their entries and
 * withdrew those too. */
static enum status
resend_siblings(struct source_register *sources, const uint8_t *key)
{
    uint8_t sibling[SIGHTING_KEY_BYTES] = {0};
    struct sighting sighting;
    enum status st;
    memcpy(sibling, key, HANDLE_BYTES);
    while ((st = next_sibling(sources, sibling, &sighting)) == STATUS_OK) {
        sighting.digest = 0;
        TRY(replace(sources, sibling, &sighting, &sighting));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
end_stand_ins(struct source_register *sources, const uint8_t *key)
{
    publisher_forget(sources->publisher);
    return stand_in_end(sources->publisher, (struct view){key, SIGHTING_KEY_BYTES});
}

enum marking { MARK_ALL, UNMARK_ALL, UNMARK_CLAIMED };

/* Set or remove the mark of a vanished report on the entries that withdraw_entries would take.
 */
static enum status
mark_entries(struct source_register *sources, const uint8_t *key, enum marking marking)
{
    struct publisher *publisher = sources->publisher;
    struct rows rows = {0};
    publisher_forget(publisher);
    TRY(publisher_flush(publisher));
    if (marking != UNMARK_CLAIMED) {
        TRY(standing_rows(publisher, key, &rows));
    }
    TRY(claims_rows(publisher, key, &rows));

    for (size_t i = 0; i < rows.count; i++) {
        bool own = false, others = false;
        TRY(find_group_owners(sources, key, &rows, &rows.at[i], &own, &others));
        if (!others && ledger_is_live(&rows.at[i])) {
            TRY(rivals_mark_vanished(publisher, &rows.at[i], marking == MARK_ALL));
        }
    }
    return publisher_flush(publisher);
}

enum status
register_miss(struct source_register *sources, const uint8_t key[SIGHTING_KEY_BYTES])
{
    struct sighting sighting;
    TRY(get(sources, key, &sighting));
    if (sighting.shape.count == 0) {
        return STATUS_OK;
    }

    /* If the report reappears, it must not count as unchanged, or its mark would stay. */
    sighting.digest = 0;
    TRY(put_sighting(sources, key, &sighting));
    return mark_entries(sources, key, MARK_ALL);
}

enum status
register_vanish(struct source_register *sources, const uint8_t key[SIGHTING_KEY_BYTES],
                bool withdraw)
{
    struct sighting old;
    TRY(get(sources, key, &old));
    struct sighting next = {
        .last = VANISHED, .sent_s = old.sent_s > sources->now_s ? old.sent_s : sources->now_s};
    if (old.counted.fate == FATE_PUBLISHED) {
        next.counted = old.counted;
    }
    if (!withdraw) {
        next.shape = old.shape;
    }

    TRY(replace(sources, key, &old, &next));
    TRY(end_stand_ins(sources, key));

    /* A withdrawal leaves the rest of another channel's report published. */
    if (old.digest == 0) {
        TRY(mark_entries(sources, key, withdraw ? UNMARK_CLAIMED : UNMARK_ALL));
    }
    if (!withdraw || old.shape.count == 0) {
        return STATUS_OK;
    }

    TRY(withdraw_entries(sources, key, true));
    return resend_siblings(sources, key);
}

enum status
register_end_waiting(struct source_register *sources)
{
    uint8_t place[SIGHTING_PLACE_BYTES] = {0};
    struct sighting sighting;
    enum status st;
    while ((st = register_next(sources, place, &sighting)) == STATUS_OK) {
        if (sighting.counted.fate != FATE_PUBLISHED && sighting.counted.fate != FATE_EXCLUDED) {
            /* Force the report to be sent again if the source is ever added back. */
            sighting.digest = 0;
            TRY(put_sighting(sources, place + 8, &sighting));
            TRY(end_stand_ins(sources, place + 8));
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* ---- erasing ---- */

/* Clear the sighting's data about the report's content.  Keep it while an entry with the
 * report's number is current, because the shape is needed to withdraw that entry. */
static enum status
forget_content(struct source_register *sources, const uint8_t *key)
{
    struct rows rows = {0};
    struct sighting sighting;
    publisher_forget(sources->publisher);
    TRY(publisher_flush(sources->publisher));
    TRY(standing_rows(sources->publisher, key, &rows));
    TRY(claims_rows(sources->publisher, key, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        uint64_t leaf;
        TRY(current_version(sources->publisher, rows.at[i].leaf, &leaf));
        if (leaf != NO_LEAF) {
            return STATUS_OK;
        }
    }

    TRY(get(sources, key, &sighting));
    sighting.shape.count = 0;
    sighting.reported_s = 0;
    sighting.group = 0;

    /* The digest of an excluded report stays, or every poll would send the report again. */
    sighting.digest = sighting.counted.fate == FATE_EXCLUDED ? sighting.digest : 0;
    return put_sighting(sources, key, &sighting);
}

enum status
register_erase(struct source_register *sources, const uint64_t *patients, size_t count,
               int64_t older_s, uint8_t key[SIGHTING_KEY_BYTES])
{
    enum { ROWS_AT_ONCE = 2000 };
    for (size_t row = 0; row < ROWS_AT_ONCE; row++) {
        uint8_t name[NAME_BYTES];
        struct sighting sighting;
        TRY(next_ending(sources, row_name(key, name), key, SIGHTING_KEY_BYTES));
        TRY(get(sources, key, &sighting));
        const bool may_have_claim = sighting.last == VANISHED && sighting.sent_s < older_s;
        bool concerned = older_s != 0 && sighting.reported_s < older_s &&
                         (sighting.shape.count > 0 || may_have_claim);
        for (size_t i = 0; i < count; i++) {
            concerned = concerned || blind(key, patients[i]) == get_be64(key + HANDLE_BYTES);
        }
        if (concerned) {
            TRY(forget_content(sources, key));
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
choose_sent(struct source_register *sources, const uint8_t *key, int64_t *sent_s)
{
    uint8_t sibling[SIGHTING_KEY_BYTES] = {0};
    struct sighting sighting;
    enum status st;
    memcpy(sibling, key, HANDLE_BYTES);
    *sent_s = sources->now_s;
    while ((st = next_sibling(sources, sibling, &sighting)) == STATUS_OK) {
        *sent_s = sighting.sent_s >= *sent_s ? sighting.sent_s + 1 : *sent_s;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static bool
is_withdrawn_by_profile(const struct source_register *sources, const struct sighting *old,
                        const struct sighting *next)
{
    const bool stands = old->counted.fate == FATE_PUBLISHED && old->shape.count > 0;
    const bool falls = next->withdraws || next->counted.fate == FATE_UNREVIEWED;
    return sources->profile_changed && old->last == next->last && stands && falls;
}

/* The digest of a report with drug susceptibilities ends in DRUGS_MARK, which tells it from
 * those stored by releases up to 0.9.0.  Those could read a drug without its name or organism,
 * or with its culture's code, and so gave the same rows another shape.  The publisher replaces
 * such drugs without a correction notice. */
enum { DRUGS_MASK = 0xFFFF, DRUGS_MARK = 0xD00A };

static bool
rereads_drugs(const struct source_register *sources, const struct sighting *old,
              const struct sighting *next)
{
    const bool same_rows = old->first == next->first && old->last == next->last &&
                           old->reported_s == next->reported_s &&
                           old->counted.results >= next->drugs &&
                           old->counted.results <= next->counted.results;
    const bool is_older = old->digest != 0 && (old->digest & DRUGS_MASK) != DRUGS_MARK;
    return next->drugs > 0 && is_older && same_rows && !sources->profile_changed;
}

/* Search the preceding CORRECTION_DAYS for the latest report with the same number and patient
 * that has results and has not vanished.  Note it in out->earlier and out->earlier_at. */
static enum status
find_earlier(struct source_register *sources, struct sighting sighting, struct compared *out)
{
    for (int back = 0; back < CORRECTION_DAYS && out->earlier == 0; back++) {
        uint8_t key[SIGHTING_KEY_BYTES];
        struct sighting earlier;
        sighting.day--;
        TRY(find(sources, &sighting, key, &earlier));
        if (earlier.last != VANISHED && earlier.shape.count > 0) {
            out->earlier = get_be64(key + HANDLE_BYTES);
            out->earlier_at = earlier.last;
        }
    }
    return STATUS_OK;
}

/* Before `next` is sent, end the mark of a report that was missed (register_miss), and withdraw
 * the old version if `next` would not replace all of it. */
static enum status
make_way(struct source_register *sources, const uint8_t *key, const struct sighting *old,
         const struct sighting *next, bool lost_rows)
{
    if (old->digest == 0 && old->shape.count > 0) {
        TRY(mark_entries(sources, key, UNMARK_ALL));
    }

    const bool aged_out = next->day <= sources->aged_until_day && next->first > old->first;
    const bool is_kept =
        lost_rows && (sources->keeps_lost_rows || aged_out) && sighting_is_part(old, next);
    const bool is_reread = rereads_drugs(sources, old, next) ||
                           (!sources->profile_changed && sighting_is_reread(old, next));
    if (!is_kept && !is_reread && sighting_drops_results(old, next)) {
        return withdraw_entries(sources, key, false);
    }
    return STATUS_OK;
}

enum status
register_compare(struct source_register *sources, struct sighting next, bool retry,
                 struct compared *out)
{
    struct sighting old;
    uint8_t *key = out->key;
    key_of(sources, &next, key);

    /* Make the digest change once the node learns who has this local patient number. */
    if (next.id_type[0] == '\0' && next.id[0] != '\0') {
        Hr__PatientNumber *known;
        publisher_act_for(sources->publisher, next.clinic == NULL ? "" : next.clinic);
        publisher_forget(sources->publisher);
        TRY(numbers_read(sources->publisher, numbers_own(sources->publisher->context, next.id),
                         &known));
        next.digest += known->n_persons > 0;
    }

    next.digest = blind(key, next.digest) | 1;
    if (next.drugs > 0) {
        next.digest = (next.digest & ~(uint64_t)DRUGS_MASK) | DRUGS_MARK;
    }

    TRY(get(sources, key, &old));
    const bool unfinished =
        old.counted.fate == FATE_IN_TRANSIT ||
        (retry && next.counted.fate == FATE_IN_TRANSIT && old.counted.fate != FATE_PUBLISHED);
    out->sent_s = out->kept_back = 0;
    out->earlier = 0;
    out->fate = old.counted.fate;
    if (old.digest == next.digest && !unfinished) {
        /* Update the explanation anyway: after one answer by the operator, an unchanged report
         * may wait for a different one. */
        state_explain(sources->state, next.counted.fate,
                      next.detail == NULL ? "" : next.detail);
        return STATUS_OK;
    }

    TRY(next.may_replace && sighting_size(&next) > sighting_size(&old)
            ? find_earlier(sources, next, out)
            : STATUS_OK);
    if (out->earlier != 0) {
        return STATUS_OK;
    }
    if (is_withdrawn_by_profile(sources, &old, &next) &&
        (next.last < sources->hold_below || sources->keeps_lost_rows)) {
        out->kept_back = !sources->keeps_lost_rows;
        old.digest = sources->keeps_lost_rows ? next.digest : 0;
        return put_sighting(sources, key, &old);
    }

    const bool lost_rows = next.shape.count > 0 && sighting_size(&next) < sighting_size(&old) &&
                           sighting_drops_results(&old, &next);
    if (lost_rows && next.last < sources->hold_below) {
        out->kept_back = 1;
        /* If the old version reappears, it must be sent again to clear the mark "being
         * corrected". */
        old.digest = 0;
        return put_sighting(sources, key, &old);
    }

    if (fate_keeps_published(next.counted.fate)) {
        next.shape = old.shape;
        next.reported_s = old.reported_s;
    }

    const bool is_news = old.last != next.last;
    sources->has_news = sources->has_news || is_news;
    next.counted.at_s = is_news ? sources->now_s : old.counted.at_s;
    if (next.counted.fate == FATE_IN_TRANSIT &&
        (is_news || old.counted.fate == FATE_UNCONFIRMED)) {
        count_wording(sources, &next);
    }

    TRY(make_way(sources, key, &old, &next, lost_rows));
    TRY(choose_sent(sources, key, &next.sent_s));
    out->sent_s = next.sent_s;
    out->fate = next.counted.fate;
    TRY(replace(sources, key, &old, &next));

    /* End the old version's stand-ins now, unless the report is about to be published;
     * register_settle does so then. */
    return next.counted.fate == FATE_IN_TRANSIT ? STATUS_OK : end_stand_ins(sources, key);
}

enum status
register_settle(struct source_register *sources, const struct sighting *outcome)
{
    uint8_t key[SIGHTING_KEY_BYTES];
    struct sighting old;
    TRY(find(sources, outcome, key, &old));
    struct sighting next = old;
    next.counted.fate = outcome->counted.fate;
    next.detail = outcome->detail;
    TRY(replace(sources, key, &old, &next));
    TRY(end_stand_ins(sources, key));
    return next.counted.fate == FATE_EXCLUDED ? forget_content(sources, key) : STATUS_OK;
}

/* ---- reports of files and messages ---- */

static enum status
drop_oldest(struct source_register *sources)
{
    uint8_t place[SIGHTING_PLACE_BYTES] = {0}, name[NAME_BYTES];
    struct sighting sighting;
    TRY(register_next(sources, place, &sighting));
    if (sighting.last >= sources->now_s - (int64_t)SOURCE_DAYS_KEPT * DAY_S) {
        return STATUS_OK;
    }
    TRY(drop(sources, index_name(sources, sighting.last, place + 8, name)));
    return drop(sources, row_name(place + 8, name));
}

enum status
register_count(struct source_register *sources, struct sighting next)
{
    uint8_t key[SIGHTING_KEY_BYTES];
    struct sighting old;
    TRY(find(sources, &next, key, &old));
    const bool counts = next.counted.fate != FATE_IN_TRANSIT;
    sources->has_news = sources->has_news || (counts && old.last == VANISHED);

    /* An old file has come again, or there is none. */
    const bool is_repeated = old.last != VANISHED && old.counted.fate == FATE_PUBLISHED;
    if (is_repeated || json_number(sources->state, "last") == 0) {
        (void)json_object_del(json_object_get(sources->state, "poll"), SOURCE_RESEND_FOR);
    }
    next.last = sources->now_s;
    next.counted.at_s = counts ? sources->now_s : 0;

    /* A file that is read again must not count its wordings twice. */
    if (next.counted.fate == FATE_PUBLISHED) {
        next.digest = blind(key, hash_text(sources, next.wording));
        if (next.digest != old.digest) {
            count_wording(sources, &next);
        }
    }

    TRY(replace(sources, key, &old, &next));
    return drop_oldest(sources);
}

enum status
register_recount(struct source_register *sources, const struct sighting *mapped)
{
    uint8_t key[SIGHTING_KEY_BYTES];
    struct sighting old;
    TRY(find(sources, mapped, key, &old));
    struct sighting next = old;
    next.counted.unmapped = mapped->counted.unmapped;
    const bool is_counted = old.counted.at_s != 0 && old.counted.fate == FATE_PUBLISHED;
    return is_counted ? replace(sources, key, &old, &next) : STATUS_OK;
}
