/* impact.c: see impact.h. */
#include "node/oversight/audit/impact.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/oversight/audit/offer.h"
#include "node/results/rules/facts.h"
#include "node/results/rules/local_rounds.h"
#include "node/results/rules/replay.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/words.h"

enum { SLOTS = 2 * IMPACT_ROWS_MAX };

struct impact {
    const struct charter *quality;
    struct impact_totals totals;
    size_t row_count, row_room;
    struct impact_row *rows;
    uint32_t slots[SLOTS];           /* hash table: index + 1 of a row; 0: empty */
    char exch[ORIGIN_CHARS_MAX + 1]; /* the log that is being read */
    uint64_t entry;                  /* index of the current entry in it */
    size_t before_count;
    struct impact_before before[IMPACT_BEFORE_MAX];
};

struct impact *
impact_open(const struct charter *quality)
{
    struct impact *m = xcalloc(1, sizeof *m);
    m->quality = quality;
    return m;
}

void
impact_close(struct impact *m)
{
    if (m != NULL) {
        free(m->rows);
        free(m);
    }
}

/* ---- rows ------------------------------------------------------------------------- */

static uint32_t *
slot_of(struct impact *m, const struct hash *hash)
{
    uint32_t at = 0;
    memcpy(&at, hash->bytes, sizeof at);
    for (at %= SLOTS;; at = (at + 1) % SLOTS) { /* ends: at most half of the slots are used */
        uint32_t row = m->slots[at];
        if (row == 0 || hash_equal(&m->rows[row - 1].hash, hash)) {
            return &m->slots[at];
        }
    }
}

static void
keep_row(struct impact *m, const struct impact_row *row)
{
    m->totals.count++;
    if (m->row_count == IMPACT_ROWS_MAX) {
        return;
    }
    list_grow(&m->rows, &m->row_room, m->row_count + 1, sizeof *m->rows);
    m->rows[m->row_count++] = *row;
    *slot_of(m, &row->hash) = (uint32_t)m->row_count;
}

bool
impact_outcome_of(const Hr__ExchEntry *e, struct hash *decision, enum impact_outcome *out)
{
    bool undone = e != NULL && e->what_case == HR__EXCH_ENTRY__WHAT_UNDONE;
    if (!undone && (e == NULL || e->what_case != HR__EXCH_ENTRY__WHAT_OUTCOME)) {
        return false;
    }
    const ProtobufCBinaryData *decided = undone ? &e->undone->decided : &e->outcome->decided;
    if (decided->len != HASH_BYTES) {
        return false;
    }
    memcpy(decision->bytes, decided->data, HASH_BYTES);
    *out = IMPACT_NO_OUTCOME;
    if (!undone) {
        *out = e->outcome->what == 1 ? IMPACT_RECOGNIZED : IMPACT_REPEATED;
    }
    return true;
}

void
impact_outcome(struct impact *m, const Hr__ExchEntry *e)
{
    struct hash hash;
    enum impact_outcome outcome = IMPACT_NO_OUTCOME;
    uint32_t row = impact_outcome_of(e, &hash, &outcome) ? *slot_of(m, &hash) : 0;
    if (row == 0) {
        return;
    }
    struct impact_row *r = &m->rows[row - 1];
    m->totals.recognized -= r->outcome == IMPACT_RECOGNIZED;
    r->outcome = outcome;
    m->totals.recognized += r->outcome == IMPACT_RECOGNIZED;
}

/* After a recovery, a new log continues an older one.  Remember how many entries the older
 * log had at least. */
static void
take_recovered(struct impact *m, const Hr__Recovered *r)
{
    size_t at = 0;
    uint64_t size = r->own == NULL ? 0 : r->own->size;
    size = r->missing > TREE_SIZE_MAX - size ? TREE_SIZE_MAX : size + r->missing;
    if (r->previous[0] == '\0' || strlen(r->previous) > ORIGIN_CHARS_MAX) {
        return;
    }
    while (at < m->before_count && strcmp(m->before[at].origin, r->previous) != 0) {
        at++;
    }
    if (at == IMPACT_BEFORE_MAX) {
        return;
    }
    struct impact_before *b = &m->before[at];
    if (at == m->before_count) {
        m->before_count++;
        memcpy(b->origin, r->previous, strlen(r->previous) + 1);
    }
    b->size = size > b->size ? size : b->size;
}

/* ---- one decision ------------------------------------------------------------------- */

/* Add a text to a list whose parts are separated by "; ".  What has no room is left out. */
static void
add_to_list(char *list, size_t room, const char *text)
{
    size_t used = strlen(list);
    if (used + strlen(text) + 3 <= room) {
        snprintf(list + used, room - used, "%s%s", used > 0 ? _("; ") : "", text);
    }
}

/* List the checks whose value changed, for programs and for people. */
static void
say_why(const struct hr_decision *before, const struct hr_decision *after,
        struct impact_row *row)
{
    for (int i = 0; i < HR_CHECK_COUNT; i++) {
        enum hr_check check = (enum hr_check)i;
        char code[IMPACT_WHY_CHARS];
        if (before->checks[i] == after->checks[i]) {
            continue;
        }
        snprintf(code, sizeof code, "%s: %s > %s", hr_check_name(check),
                 hr_value_name(before->checks[i]), hr_value_name(after->checks[i]));
        add_to_list(row->why, sizeof row->why, code);
        for (int english = 0; english < 2; english++) {
            const bool spoken = words_speak(english != 0);
            char words[IMPACT_WHY_CHARS];
            snprintf(words, sizeof words, "%s%s",
                     after->checks[i] == HR_UNKNOWN ? _("not known: ") : "",
                     hr_check_words(check, after->checks[i], english));
            add_to_list(row->words[english], sizeof row->words[english], words);
            (void)words_speak(spoken);
        }
    }
}

static void
describe(const Hr__Decided *d, const struct hr_pack *pack, struct impact_row *row)
{
    struct origin o;
    row->at_ms = (int64_t)d->at_ms;
    text_show(text_view(d->item), row->item, sizeof row->item);
    struct hr_text id = hr_pack_id(pack);
    snprintf(row->pack, sizeof row->pack, "%.*s", (int)id.size, id.bytes);
    text_show(text_view(d->leaf->origin), row->origin, sizeof row->origin);
    row->leaf = d->leaf->index;
    bool good = origin_parse(text_view(d->leaf->origin), &o) == STATUS_OK;
    text_show(text_view(good ? offer_issuer(d, o.institution) : "?"), row->issuer,
              sizeof row->issuer);
}

/* Decide as recorded and with the quality facts of today. */
static enum status
compare(struct impact *m, const struct policy_set *policy, const Hr__Decided *d, int64_t at_s,
        Hr__Decision__Quality *today, struct impact_row *row)
{
    struct hr_decision before, after;
    enum status st = again_decide(policy, d->pack_hash, d->input, &before);
    if (st == STATUS_NOT_FOUND) {
        m->totals.untold++;
        return STATUS_OK;
    }
    if (st == STATUS_OK) {
        decision_drop_refuted(m->quality, d->input, at_s);
        d->input->quality = today;
        st = again_decide(policy, d->pack_hash, d->input, &after);
    }
    if (st != STATUS_OK) {
        return st;
    }
    struct local_assessment failure;
    if (after.verdict > HR_MAY &&
        local_rounds_end_mark(m->quality, again_rules(policy, d->pack_hash), d->input, &after,
                              &failure)) {
        after.checks[HR_QUALITY] = HR_FALSE;
        after.verdict = HR_MAY; /* as for any result without a mark */
    }
    row->after = after.verdict;
    if (after.verdict >= row->before || after.verdict >= before.verdict) {
        return STATUS_OK;
    }
    describe(d, again_rules(policy, d->pack_hash), row);
    say_why(&before, &after, row);
    keep_row(m, row);
    return STATUS_OK;
}

static enum status
take_decided(struct impact *m, const struct policy_set *policy, const Hr__Decided *d,
             struct impact_row *row)
{
    const Hr__Decision__Input *input = d->input;
    if (input == NULL || d->leaf == NULL || d->verdict < HR_MAY || d->verdict > HR_MUST) {
        return STATUS_OK; /* nothing was recognized */
    }
    row->before = (enum hr_verdict)d->verdict;
    bool declares = input->result != NULL && input->result->n_declared > 0;
    const struct hr_pack *pack = again_rules(policy, d->pack_hash);
    const bool has_local_rounds =
        pack != NULL && local_rounds_judge(m->quality, pack, input).standing != LOCAL_NONE;
    if (input->quality == NULL && !declares && !has_local_rounds) {
        return STATUS_OK;
    }
    int64_t at_s;
    if (!policy_moment_read(input->at, &at_s) || input->issuer == NULL ||
        input->issuer->code == NULL) {
        m->totals.unreadable++;
        return STATUS_OK;
    }
    struct pb_box box;
    Hr__Decision__Quality *today;
    bool same = false;
    pb_box_init(&box);
    enum status st = decision_quality(
        m->quality, input->issuer->code, input->item == NULL ? "" : input->item, at_s,
        input->result == NULL ? NULL : input->result->examined_at, &box.arena, &today);
    if (st == STATUS_OK && today != NULL && input->quality != NULL) {
        same = pb_equal(&today->base, &input->quality->base);
    }
    if (st == STATUS_OK && (!same || declares || has_local_rounds)) {
        st = compare(m, policy, d, at_s, today, row);
    }
    pb_close(&box);
    return st;
}

void
impact_log(struct impact *m, struct view origin)
{
    text_show(origin, m->exch, sizeof m->exch);
    m->entry = 0;
}

enum status
impact_entry(struct impact *m, const struct policy_set *policy, struct view entry,
             const Hr__ExchEntry *e)
{
    struct impact_row row = {.entry = m->entry};
    enum status st = STATUS_OK;
    if (e == NULL) {
        m->totals.unreadable++;
    } else if (e->what_case == HR__EXCH_ENTRY__WHAT_DECIDED) {
        memcpy(row.exch, m->exch, sizeof row.exch);
        tree_leaf_hash(entry.bytes, entry.count, &row.hash);
        st = take_decided(m, policy, e->decided, &row);
    } else if (e->what_case == HR__EXCH_ENTRY__WHAT_RECOVERED) {
        take_recovered(m, e->recovered);
    } else {
        impact_outcome(m, e);
    }
    m->entry++;
    m->totals.entries++;
    return st;
}

/* ---- answers -------------------------------------------------------------------------- */

void
impact_totals(const struct impact *m, struct impact_totals *out)
{
    *out = m->totals;
}

const struct impact_row *
impact_rows(const struct impact *m, size_t *count)
{
    *count = m->row_count;
    return m->rows;
}

const struct impact_before *
impact_before(const struct impact *m, size_t *count)
{
    *count = m->before_count;
    return m->before;
}

const char *
impact_outcome_text(enum impact_outcome o)
{
    return o == IMPACT_RECOGNIZED ? "recognized" : o == IMPACT_REPEATED ? "repeated" : "none";
}

void
impact_line(const struct impact_row *r, char out[IMPACT_LINE_CHARS])
{
    char at[26];
    charter_time_text(r->at_ms / 1000, at);
    snprintf(out, IMPACT_LINE_CHARS,
             _("%s %s decided %s under %s: %s, today %s (%s); result %s leaf %" PRIu64
               "; outcome: %s; entry %" PRIu64 " of %s"),
             r->issuer, r->item, at, r->pack, hr_verdict_title(r->before, true),
             hr_verdict_title(r->after, true), r->words[1], r->origin, r->leaf,
             impact_outcome_text(r->outcome), r->entry, r->exch);
}

/* The verdicts and the reason in words. */
static json_t *
words_json(const struct impact_row *r, bool english)
{
    return json_pack("{s:s,s:s,s:s}", "before", hr_verdict_title(r->before, english), "after",
                     hr_verdict_title(r->after, english), "reason", r->words[english]);
}

json_t *
impact_json(const struct impact_row *r)
{
    char at[26];
    charter_time_text(r->at_ms / 1000, at);
    return json_pack("{s:s,s:I,s:s,s:s,s:s,s:s,s:I,s:s,s:s,s:s,s:s,s:s,s:o,s:o}", "exch",
                     r->exch, "entry", (json_int_t)r->entry, "at", at, "item", r->item,
                     "issuer", r->issuer, "origin", r->origin, "leaf", (json_int_t)r->leaf,
                     "pack", r->pack, "before", hr_verdict_name(r->before), "after",
                     hr_verdict_name(r->after), "reason", r->why, "outcome",
                     impact_outcome_text(r->outcome), "zh", words_json(r, false), "en",
                     words_json(r, true));
}
