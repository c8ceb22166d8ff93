/* sender.h: publishes messages of invented laboratories in the log of a hospital, and lists
 * the valid results.  The steps are those of `huren import`: import.h, then publisher.h,
 * with one transaction for each file.  Include after cmocka.h. */
#ifndef TESTS_WHOLE_SENDER_H
#define TESTS_WHOLE_SENDER_H

#include "node/core/home/embedded.h"
#include "node/exchange/lookup/measurement.h"
#include "node/results/import/codes/codemap.h"
#include "node/results/import/import.h"
#include "proto/patient/identifier.h"
#include "tests/whole/world.h"

enum { SENDER_VALUES_MAX = 64, SENDER_VALUE_CHARS = 96, CARD_CHARS = 19 };

struct sender {
    struct world w;
    struct codemap *map;
    struct publisher *publisher;                       /* while a file is imported */
    struct publish_result last;                        /* of the last report */
    size_t reports, kept_out;                          /* in all */
    size_t published, corrected, confirmed, withdrawn; /* entries in all */
    size_t contradictions;
    bool marks; /* derive the marks of recognition, as `huren import` does */
    void (*each)(void *ctx, const struct publisher *p); /* after each report, or NULL */
    void *ctx;
};

static inline void
sender_open(struct sender *s)
{
    memset(s, 0, sizeof *s);
    world_open(&s->w, NULL);
    OK(codemap_new(embedded_find("policy/catalog/catalog.csv")->data,
                   embedded_find("policy/catalog/names.csv")->data, &s->map));
}

static inline void
sender_close(struct sender *s)
{
    codemap_free(s->map);
    world_close(&s->w);
}

static inline enum status
sender_report(void *user, const struct imported *n)
{
    struct sender *s = user;
    struct publish_message m = {.report = n->report,
                                .withdraw = n->withdraw_reason,
                                .whole = n->whole,
                                .unsays = n->unsays,
                                .sent_s = n->sent_s};
    size_t usable = 0;
    bool fatal;
    s->reports++;
    if ((n->action == IMPORT_HOLD && !n->unsays) || n->action == IMPORT_IGNORE) {
        s->kept_out++;
        return STATUS_OK;
    }
    for (size_t i = 0; i < n->report->patient->n_identifiers; i++) {
        if (n->usable[i]) {
            n->report->patient->identifiers[usable++] = n->report->patient->identifiers[i];
        }
    }
    n->report->patient->n_identifiers = usable;
    struct report_arena *arena = report_arena_new(1024 * 1024);
    if (s->marks) {
        OK(marks_derive(s->w.charter, s->w.policy, "h0", FIXTURE_NOW, arena, n->report));
    }
    OK(publisher_add(s->publisher, &m, &s->last, &fatal));
    report_arena_free(arena);
    s->published += s->last.published;
    s->withdrawn += s->last.withdrawn;
    s->contradictions += s->last.contradicts;
    for (size_t i = 0; i < s->publisher->step_count; i++) {
        const struct plan_step *step = &s->publisher->steps[i].plan;
        s->corrected += step->what == PUBLISH_CORRECT && !step->confirms;
        s->confirmed += step->what == PUBLISH_CORRECT && step->confirms;
    }
    if (s->each != NULL) {
        s->each(s->ctx, s->publisher);
    }
    return STATUS_OK;
}

static inline enum status
sender_problem(void *user, const struct problem *p)
{
    (void)user;
    if (p->kind == PROBLEM_REFUSED) {
        fail_msg("refused: %s", p->reason);
    }
    return STATUS_OK;
}

/* Import a file of messages. */
static inline void
sender_send(struct sender *s, const char *text)
{
    const struct import_options options = {
        .map = s->map, .institution = "h0", .offset_min = 480, .today = IDENTIFIER_ANY_DAY};
    const struct import_handler handler = {
        .user = s, .report = sender_report, .problem = sender_problem};
    struct world_house *h = &s->w.houses[0];
    struct import_counts counts;
    struct publisher p;
    struct store_txn *t = begin_write(s->w.issuer);
    OK(publisher_begin(&p, &h->publish, t, h->log));
    s->publisher = &p;
    OK(import_bytes(&options, "file", text_view(text), &handler, &counts));
    OK(publisher_flush(&p));
    publisher_end(&p);
    s->publisher = NULL;
    OK(store_commit(t));
}

/* The number of a resident identity card that checks (GB 11643). */
static inline void
sender_card(size_t patient, char card[CARD_CHARS])
{
    static const int weights[] = {7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2};
    int sum = 0;
    (void)snprintf(card, CARD_CHARS, "1101051950%02u%02u%03u",
                   (unsigned)(1 + patient / 28000 % 12), (unsigned)(1 + patient / 1000 % 28),
                   (unsigned)(patient % 1000));
    for (int i = 0; i < 17; i++) {
        sum += (card[i] - '0') * weights[i];
    }
    card[17] = "10X98765432"[sum % 11];
    card[18] = '\0';
}

/* ---- valid results ---- */

struct sender_values {
    size_t count;
    char at[SENDER_VALUES_MAX]
           [SENDER_VALUE_CHARS]; /* "name=value", sorted; "?" after it: doubtful */
};

static inline int
sender_compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Open the record of an entry. */
static inline Hr__Report *
sender_open_record(const struct candidate *c, const struct patient_keys *keys,
                   struct store_txn *t)
{
    struct view record;
    uint8_t plain[RECORD_BYTES_MAX];
    size_t count;
    OK(store_record_get(t, c->log, c->leaf, &c->sealed, &record));
    OK(record_open_with_patient(record, keys->record_key, FIXTURE_NETWORK, "h0", plain,
                                sizeof plain, &count));
    Hr__Report *r = hr__report__unpack(NULL, count, plain);
    assert_non_null(r);
    return r;
}

/* The entry where this one first stood; if not `alone`, with others of its message. */
static inline const struct candidate *
sender_first(const struct candidates *found, const struct candidate *c, bool alone)
{
    while (c->correct || (!alone && c->follows > 0)) {
        c = candidates_at(found, c->log, c->correct ? c->replaces : c->follows - 1);
        assert_non_null(c);
    }
    return c;
}

/* List all valid results under a card number, in the quarters around `FIXTURE_NOW`, as a
 * look-up judges them: "~" after what was reported earlier than another value of its
 * measurement. */
static inline void
sender_values(struct sender *s, const char *card, struct sender_values *out)
{
    struct patient_keys keys;
    struct candidates found;
    struct together_row rows[SENDER_VALUES_MAX];
    struct together_judged judged[SENDER_VALUES_MAX];
    Hr__Report *reports[SENDER_VALUES_MAX];
    uint16_t day;
    size_t count = 0;
    struct store_txn *t = begin_read(s->w.issuer);
    out->count = 0;
    OK(token_patient_keys(&s->w.epochs[0], "RI", card, &keys));
    OK(token_day_of_ms((int64_t)FIXTURE_NOW * 1000, &day));
    uint32_t quarter = token_quarter_of_day(day);
    OK(candidates_find(t, FIXTURE_NETWORK, &keys, 1, quarter - 2, quarter + 1, &found));
    for (size_t i = 0; i < found.count; i++) {
        if (found.at[i].state != CANDIDATE_LIVE) {
            continue;
        }
        const struct candidate *first = sender_first(&found, &found.at[i], true);
        Hr__Report *r = reports[count] = sender_open_record(&found.at[i], &keys, t);
        for (size_t k = 0; k < r->n_items; k++) {
            assert_true(out->count < SENDER_VALUES_MAX);
            rows[out->count++] = (struct together_row){
                .r = {r, r->items[k]},
                .issuer = "h0",
                .item = r->items[k]->name,
                .entry = count,
                .family = 1 + sender_first(&found, first, false)->leaf,
                .unfounded = first->follows == 0 && first->brief.status == BRIEF_CORRECTED};
        }
        count++;
    }
    together_judge(rows, out->count, NULL, NULL, judged);
    for (size_t i = 0; i < out->count; i++) {
        const Hr__Item *item = rows[i].r.item;
        (void)snprintf(out->at[i], SENDER_VALUE_CHARS, "%s=%s%s%s", item->name, item->value,
                       item->doubtful ? "?" : "",
                       judged[i].place == TOGETHER_EARLIER ? "~" : "");
    }
    for (size_t i = 0; i < count; i++) {
        hr__report__free_unpacked(reports[i], NULL);
    }
    assert_int_equal(found.findings, 0);
    candidates_free(&found);
    store_abort(t);
    qsort(out->at, out->count, SENDER_VALUE_CHARS, sender_compare);
}

static inline void
sender_compare_values(struct sender *s, const char *card, const char *want, bool earlier)
{
    struct sender_values v;
    char text[SENDER_VALUES_MAX * SENDER_VALUE_CHARS] = "";
    size_t n = 0;
    sender_values(s, card, &v);
    for (size_t i = 0; i < v.count; i++) {
        if (earlier || strchr(v.at[i], '~') == NULL) {
            n +=
                (size_t)snprintf(text + n, sizeof text - n, "%s%s", n == 0 ? "" : " ", v.at[i]);
        }
    }
    if (strcmp(text, want) != 0) {
        fail_msg("%s stands, not %s", text, want);
    }
}

/* Check that exactly these results are valid, sorted: "K=4.3 Na=140". */
static inline void
sender_expect(struct sender *s, const char *card, const char *want)
{
    sender_compare_values(s, card, want, true);
}

/* The same without those that a look-up shows as reported earlier. */
static inline void
sender_expect_last(struct sender *s, const char *card, const char *want)
{
    sender_compare_values(s, card, want, false);
}

#endif
