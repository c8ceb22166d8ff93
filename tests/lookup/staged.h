/* staged.h: a look-up that is put together in memory, for tables of its pure stages.
 *
 * "page K | K=6.9 3d marked; K=4.2 h1" is a question and the patient's reports.  A report is
 * written as in phrases.h, with the further words that the functions below take.  It is of the
 * hospital h0 unless it says h1, h2, h4 or `own`.  "9x" repeats it, and "9daily" repeats it on
 * each day before.  Pass staged_close as the group's teardown.  Include after cmocka.h. */
#ifndef TESTS_LOOKUP_STAGED_H
#define TESTS_LOOKUP_STAGED_H

#include "node/core/logs/entry_proof.h"
#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/listing.h"
#include "node/exchange/lookup/rows.h"
#include "node/results/clinical/review.h"
#include "proto/list.h"
#include "tests/whole/phrases.h"

enum { STAGED_MAX = 16, STAGED_POLICY_AGE_DAYS = 10 };

static struct {
    struct policy_set *policy;
    struct fixture_doc root, members, settings;
    struct charter *charter;
    struct lookup l;
    size_t candidate_room;
    const char *items[STAGED_MAX];
    struct lookup_leaf leaves[STAGED_MAX];
    struct lookup_result results[STAGED_MAX];
    struct unseen_item lookalikes[STAGED_MAX];
} staged;

static inline void
staged_reset(void)
{
    struct policy_set *policy = staged.policy;
    if (staged.l.memory.memory != NULL) {
        pb_free(&staged.l.memory);
    }
    free(staged.l.candidates.at);
    free(staged.l.listed_codes);
    charter_free(staged.charter);
    fixture_doc_free(&staged.root);
    fixture_doc_free(&staged.members);
    fixture_doc_free(&staged.settings);

    memset(&staged, 0, sizeof staged);
    staged.policy = policy;
}

static inline int
staged_close(void **state)
{
    (void)state;
    staged_reset();
    policy_set_free(staged.policy);
    return 0;
}

/* ---- the question ---- */

static inline void
stage_charter(const char *clinical_rows)
{
    assert_true(sodium_init() >= 0);
    struct fixture_root root = {.header = fixture_head(CHARTER_ROOT, 1),
                                .root_keys = 1,
                                .other_keys = 1,
                                .root_threshold = 1,
                                .other_threshold = 1};
    staged.root = fixture_make_root(&root, 1);
    staged.members = world_members(&(struct world_options){0});

    Hr__NetworkSettings settings = HR__NETWORK_SETTINGS__INIT;
    Hr__PolicyRow row = HR__POLICY_ROW__INIT;
    struct charter_header head = fixture_head(CHARTER_POLICY, 1);
    settings.clinical_rows = text_of(clinical_rows);
    row.settings = &settings;
    head.issued_at_s = FIXTURE_NOW - STAGED_POLICY_AGE_DAYS * INT64_C(86400);
    staged.settings = fixture_build(head, (ProtobufCMessage *[]){&row.base}, 1, 1);

    char reason[CHARTER_REASON_CHARS];
    const struct charter_document *others[] = {&staged.members.doc, &staged.settings.doc};
    if (charter_load(&staged.root.doc, others, 2, &staged.charter, reason) != STATUS_OK) {
        fail_msg("charter: %s", reason);
    }
    staged.l.place.charter = staged.charter;
}

/* The word "secret" is sensitive.  A value without a name is judged by its report's title. */
static inline bool
staged_is_sensitive(void *ctx, const Hr__Report *report, const Hr__Item *item)
{
    (void)ctx;
    if (item == NULL) {
        return strstr(report->impression, "secret") != NULL;
    }
    return strstr(item->name[0] != '\0' ? item->name : report->service, "secret") != NULL;
}

static inline bool
staged_could_be(void *ctx, const Hr__Report *report, const Hr__Item *item, const char *code)
{
    (void)ctx, (void)item, (void)code;
    return report != NULL;
}

static inline void
stage_place(char *phrase)
{
    char error[256], mark[CLINICAL_MARK_CHARS];
    if (staged.policy == NULL) {
        OK(policy_set_load_embedded(&staged.policy, error, sizeof error));
    }
    staged.l.place = (struct lookup_place){
        .institution = "h3", .policy = staged.policy, .could_be = staged_could_be};

    if (!phrase_take(phrase, "unscreened")) {
        staged.l.place.is_sensitive = staged_is_sensitive;
    }
    if (phrase_take(phrase, "own-limits")) {
        stage_charter(PHRASE_OWN_LIMITS);
    }
    if (phrase_take(phrase, "potassium-lasts-60-days")) {
        stage_charter("LAB.K,number,mmol/L,,1,12,3.5,5.3,60,,,,,2.8,6.2\n");
    }
    if (phrase_take(phrase, "reviewed")) {
        clinical_review_mark(text_view(""), mark);
        stage_charter(mark);
    }
}

static inline void
stage_question(char *phrase)
{
    static const char *const unknown[] = {"an unknown name"};
    struct lookup_question *q = &staged.l.question;
    const bool is_page = phrase_take(phrase, "page");
    q->at_s = FIXTURE_NOW;
    q->all = phrase_take(phrase, "--all");
    q->for_comparison = phrase_take(phrase, "second-network");
    q->critical = is_page || phrase_take(phrase, "--critical");
    q->history = is_page ? HISTORY_DATED : HISTORY_SHOWN;
    q->has_unknown_test = phrase_take(phrase, "unknown");
    q->unknown_count = q->has_unknown_test;
    q->unknown = unknown;

    q->items = staged.items;
    FOR_PARTS (name, phrase, " ") {
        const size_t at = q->item_count++;
        staged.items[at] = phrase_code(name);
        staged.l.asked[at] = policy_set_item(staged.policy, staged.items[at]);
        assert_non_null(staged.l.asked[at]);
    }
}

/* ---- the index ---- */

/* An entry follows the previous one in its log, unless it is of another hospital. */
static inline void
stage_log(struct candidate *c, char *phrase)
{
    static const char *const hospitals[] = {"h0", "h1", "h2", "own", "h4"};
    strcpy(c->institution, "h0");
    for (size_t i = 0; i < sizeof hospitals / sizeof *hospitals; i++) {
        if (phrase_take(phrase, hospitals[i])) {
            c->institution[1] = (char)('0' + i);
        }
    }

    if (c > staged.l.candidates.at) {
        const bool is_new =
            phrase_take(phrase, "new-log") || strcmp(c[-1].institution, c->institution) != 0;
        c->log = c[-1].log + is_new;
        c->leaf = is_new ? 0 : c[-1].leaf + 1;
    }
    (void)snprintf(c->origin, sizeof c->origin, "log%u", (unsigned)c->log);

    /* It is published again from the first report, or from the first leaf of another log. */
    struct candidate *first = staged.l.candidates.at;
    c->follows = phrase_take(phrase, "rest");
    if (c->follows != 0 && first->rest == 0) {
        first->rest = c->leaf;
    }
}

static inline void
stage_entry(struct candidate *c, char *phrase)
{
    static const char *const states[] = {[CANDIDATE_REPLACED] = "replaced",
                                         [CANDIDATE_WITHDRAWN] = "withdrawn",
                                         [CANDIDATE_ERASED] = "erased"};
    for (size_t i = 0; i < sizeof states / sizeof *states; i++) {
        if (states[i] != NULL && phrase_take(phrase, states[i])) {
            c->state = (enum candidate_state)i;
        }
    }

    c->confirms = phrase_take(phrase, "confirms");
    c->correct = c->confirms || phrase_take(phrase, "replaces");
    c->held = phrase_take(phrase, "restricted");
    c->closed = phrase_take(phrase, "keyless");
    c->brief_bad = c->closed || phrase_take(phrase, "bad-summary");
    c->disputed = phrase_take(phrase, "forked");
    c->newer = phrase_take(phrase, "before-unknown-entry");
    c->doubted = phrase_take(phrase, "queried");
    c->unused = phrase_take(phrase, "unused");
    c->summary.count = phrase_take(phrase, "private");
    c->listed = phrase_take(phrase, "said-withdrawn") ? LISTED_WITHDRAWN : LISTED_SILENT;
    c->brief.critical = phrase_take(phrase, "marked");
    c->brief.more = phrase_take(phrase, "full");

    if (phrase_take(phrase, "stand-in")) {
        c->waits_s = c->brief.day * 86400U;
    }
    if (phrase_take(phrase, "whole")) {
        staged.l.question.whole_origin = phrase_copy(c->origin);
        staged.l.question.whole_leaf = c->leaf;
    }
}

/* A network's own item gets a number that our catalog lacks. */
static inline void
stage_summary(struct brief *b, const Hr__Report *report)
{
    enum { UNKNOWN_NUMBER = 99999 };
    b->status = strcmp(report->status, "final") == 0 ? BRIEF_FINAL : BRIEF_PRELIMINARY;
    if (strcmp(report->status, "corrected") == 0) {
        b->status = BRIEF_CORRECTED;
    }

    for (size_t i = 0; i < report->n_items; i++) {
        const struct hr_item *item = policy_set_item(staged.policy, report->items[i]->code);
        if (report->items[i]->code[0] == '\0') {
            b->unmapped = true;
        } else {
            b->numbers[b->count++] = item == NULL ? UNKNOWN_NUMBER : item->number;
        }
    }
}

/* ---- opened reports and their rows ---- */

/* Each ordered value gets a row, in the order in which the reports are written. */
static inline void
stage_rows(const Hr__Report *report, struct lookup_result pattern)
{
    struct lookup *l = &staged.l;
    const struct lookup_leaf *leaf = &l->leaves[pattern.leaf];
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        struct lookup_result r = pattern;
        r.code = r.asked = item->code;
        const struct answered *a =
            choose_answered(l, policy_set_item(staged.policy, item->code));
        if (a->count == 0 && !l->question.all) {
            continue;
        }
        r.ordered = a->count > 0 ? a->at[0].asked : l->question.item_count;
        r.answer = a->count > 0 ? a->at[0].answer : HR_ANSWERS_SAME;

        if (leaf->report != NULL) {
            r.item = item;
            r.assessed = rows_assess(l, leaf, item);
        }
        r.examined_ms = rows_collected_ms(leaf, r.item);
        assert_true(l->result_count < STAGED_MAX);
        l->results[l->result_count++] = r;
    }
}

/* "2came" says that the entry arrived two days ago; with "far", a digest of that day has it. */
static inline void
stage_arrival(struct candidate *c, struct lookup_leaf *leaf, char *phrase)
{
    static struct elsewhere far[STAGED_MAX];
    const int days = phrase_take_number(phrase, "came", -1);
    const int64_t came_s = days < 0 ? 0 : FIXTURE_NOW - days * INT64_C(86400);
    c->quarter = token_quarter_of_day(c->brief.day);
    if (phrase_take(phrase, "far")) {
        far[leaf - staged.leaves] = (struct elsewhere){.since_s = came_s, .until_s = came_s};
        c->elsewhere = &far[leaf - staged.leaves];
    } else {
        leaf->received_s = came_s;
    }
}

static inline void
stage_leaf(struct candidate *c, char *phrase)
{
    struct lookup *l = &staged.l;
    assert_true(l->leaf_count < STAGED_MAX);
    struct lookup_result row = {.leaf = l->leaf_count++};
    row.older = phrase_take(phrase, "history");
    row.only_corrected = phrase_take(phrase, "only-corrected");
    row.decision_count = !phrase_take(phrase, "undecided");
    row.misfits = phrase_take(phrase, "misfits");
    row.preselected = !row.older && !row.only_corrected && !row.misfits;
    row.usability = phrase_take(phrase, "unwitnessed") ? LOOKUP_UNSURE : LOOKUP_USABLE;
    if (phrase_take(phrase, "superseded")) {
        row.place = TOGETHER_EARLIER;
    }

    struct lookup_leaf *leaf = &l->leaves[row.leaf];
    static const struct lookup_paper paper = {
        .hospital = "", .day = "", .words = "paper", .printed = ""};
    static const struct lookup_paper earlier_paper = {
        .hospital = "", .day = "", .words = "paper", .printed = "", .entered_earlier = true};
    leaf->paper = phrase_take(phrase, "paper") ? &paper : NULL;
    if (phrase_take(phrase, "yesterdays-paper")) {
        leaf->paper = &earlier_paper;
    }
    leaf->in_doubt = phrase_take(phrase, "other-name");
    leaf->use.critical = phrase_take(phrase, "as-danger");
    leaf->use.related = phrase_take(phrase, "as-related");
    leaf->state = phrase_take(phrase, "silent") ? LOOKUP_SILENT : LOOKUP_OPENED;
    if (c->listed == LISTED_WITHDRAWN) {
        leaf->state = LOOKUP_WITHDRAWN;
    }
    if (phrase_take(phrase, "closed")) {
        leaf->state = LOOKUP_HELD;
    }
    stage_arrival(c, leaf, phrase);
    const bool is_lookalike = phrase_take(phrase, "lookalike");
    const bool has_rows = !phrase_take(phrase, "rowless");

    const Hr__Report *report = phrase_report(phrase);
    stage_summary(&c->brief, report);
    leaf->c = *c;
    leaf->report = leaf->state == LOOKUP_OPENED ? report : NULL;
    if (has_rows) {
        stage_rows(report, row);
    }
    if (is_lookalike) {
        staged.lookalikes[0] = (struct unseen_item){true, report->items[0], row.leaf,
                                                    rows_collected_ms(leaf, report->items[0])};
    }
}

/* ---- the whole ---- */

enum stage { STAGE_INDEX, STAGE_ROWS };

static inline void
stage_report(const char *given, int age_days, enum stage until)
{
    struct candidates *found = &staged.l.candidates;
    list_grow(&found->at, &staged.candidate_room, found->count + 1, sizeof *found->at);
    struct candidate *c = &found->at[found->count++];
    *c = (struct candidate){.brief.day = (uint16_t)(PHRASE_TODAY - age_days)};

    char phrase[PHRASE_CHARS];
    (void)snprintf(phrase, sizeof phrase, "%.2000s %dd", given, age_days);
    stage_log(c, phrase);
    stage_entry(c, phrase);
    if (until == STAGE_INDEX || phrase_take(phrase, "unselected")) {
        stage_summary(&c->brief, phrase_report(phrase));
    } else {
        stage_leaf(c, phrase);
    }
}

/* The look-up is valid until the row ends. */
static inline struct lookup *
stage(const char *given, enum stage until)
{
    staged_reset();
    struct lookup *l = &staged.l;
    pb_arena_init(&l->memory, l->room, sizeof l->room, LOOKUP_DECISIONS_BYTES_MAX);
    l->leaves = staged.leaves;
    l->results = staged.results;
    l->unseen.items = staged.lookalikes;

    char *question = phrase_copy(given);
    question[strcspn(given, "|")] = '\0';
    stage_place(question);
    stage_question(question);

    FOR_PARTS (report, given + strlen(question) + 1, ";") {
        const int age_days = phrase_take_number(report, "d", 1);
        const int days = phrase_take_number(report, "daily", 1);
        const int copies = phrase_take_number(report, "x", 1);
        for (int i = 0; i < days * copies; i++) {
            stage_report(report, age_days + i / copies, until);
        }
    }
    return l;
}

#endif
