/* pages.h: the models of order pages, made from a few words.  Include after cmocka.h.
 *
 * "K NA ticks-repeat, CL confirmed | K=4.1 repeated; NA=140 repeated" is two lines with the
 * physician's form, and then the results.  A result is an opened value of the hospital h1 that
 * the rules require her to recognize.  Each has a log entry of its own, which is the entry N if
 * it says "N#".  The other words are those of studies.h and of the functions below. */
#ifndef TESTS_ORDER_PAGES_H
#define TESTS_ORDER_PAGES_H

#include "node/exchange/order/lines.h"
#include "proto/civil.h"
#include "tests/lookup/studies.h"

enum { PAGE_ROWS_MAX = 8 };

static struct policy_set *page_policy;
static uint64_t page_last_leaf = 100;

struct test_page {
    char name; /* The IDs of its decisions are this letter and the result's place. */
    struct order_answer *answer;
    Hr__Answer__Lookup lookup;
    Hr__Answer__Result *results[PAGE_ROWS_MAX];
    Hr__Answer__Asked *items[PAGE_ROWS_MAX];
    struct lookup_again verdicts[PAGE_ROWS_MAX];
    struct caveat_list item_caveats[PAGE_ROWS_MAX];
    char *silent[1];
    struct order_choices choices;
    struct order_state state;
    struct order_model model;
};

static inline void *
page_take_bytes(size_t bytes)
{
    return memset(report_alloc(phrase_memory, bytes), 0, bytes);
}

static inline void *
page_message(const ProtobufCMessageDescriptor *descriptor)
{
    void *m = page_take_bytes(descriptor->sizeof_message);
    protobuf_c_message_init(descriptor, m);
    return m;
}

static inline void
page_take_caveats(char *phrase, struct caveat_list *list)
{
    static const struct {
        const char *word;
        enum caveat_kind kind;
        const char *network;
    } words[] = {{"disputed", CAVEAT_KIND_disputed, NULL},
                 {"queried", CAVEAT_KIND_doubted, NULL},
                 {"haemolysed", CAVEAT_KIND_specimen, NULL},
                 {"used-and-withdrawn", CAVEAT_KIND_withdrawn_after_use, NULL},
                 {"too-old", CAVEAT_KIND_too_old, NULL},
                 {"restricted", CAVEAT_KIND_not_opened, NULL},
                 {"published-late", CAVEAT_KIND_late, NULL},
                 {"marked-change", CAVEAT_KIND_changed, NULL},
                 {"groups-differ", CAVEAT_KIND_groups_differ, NULL},
                 {"newer-in-county", CAVEAT_KIND_newer_value, "county"},
                 {"newer-in-city", CAVEAT_KIND_newer_value, "city"}};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (phrase_take(phrase, words[i].word)) {
            const size_t bytes = strlen(words[i].word) + 1;
            struct caveat *c = page_take_bytes(sizeof *c + bytes);
            c->next = list->first;
            c->kind = words[i].kind;
            c->severity = caveat_class(c->kind)->severity;
            c->against = caveat_class(c->kind)->against;
            c->network = words[i].network;
            c->once = c->kind == CAVEAT_KIND_not_opened;
            memcpy(c->text, words[i].word, bytes);
            list->first = c;
        }
    }
}

static inline void
page_take_verdict(char *phrase, char *id, Hr__Answer__Result *o, struct lookup_again *out)
{
    enum hr_verdict verdict = HR_MUST;
    if (phrase_take(phrase, "no-verdict")) {
        return;
    }
    if (phrase_take(phrase, "barred")) {
        verdict = HR_BARRED;
    } else if (phrase_take(phrase, "may")) {
        verdict = HR_MAY;
    }
    o->preselected = !phrase_take(phrase, "left-to-her") && verdict != HR_BARRED;

    o->n_decisions = out->count = 1;
    o->decisions = page_take_bytes(sizeof *o->decisions);
    o->decisions[0] = page_message(&hr__answer__decision__descriptor);
    o->decisions[0]->entry = id;
    out->packs = page_take_bytes(sizeof *out->packs);
    out->packs[0] = policy_set_pack(page_policy, 0);
    out->decisions = page_take_bytes(sizeof *out->decisions);
    out->decisions->verdict = out->decisions->shown = verdict;
    if (phrase_take(phrase, "suspended")) {
        out->decisions->checks[HR_ISSUER_STANDING] = HR_FALSE;
    }
}

/* A logged repeat has the reason "logged", and a form's has the reason "typed". */
static inline void
page_take_outcome(char *phrase, const char *id, struct order_choices *choices)
{
    const bool is_accepted = phrase_take(phrase, "accepted");
    if (is_accepted || phrase_take(phrase, "repeated")) {
        choices_apply(choices, id, is_accepted ? CHOICE_ON_ACCEPTANCE : CHOICE_ON_REPEAT,
                      &(struct choice_record){.reason.code = is_accepted ? "" : "logged",
                                              .alone = phrase_take(phrase, "alone")});
    }
}

static inline void
page_take_entry(char *phrase, Hr__Answer__Result *o)
{
    o->leaf = (uint64_t)phrase_take_number(phrase, "#", (int)++page_last_leaf);
    o->own = phrase_take(phrase, "own");
    o->paper = phrase_take(phrase, "paper");
    o->older = phrase_take(phrase, "older");
    o->repeated_in_visit = phrase_take(phrase, "repeated-in-log");
    o->monitoring = phrase_take(phrase, "monitoring");
    o->last_outcome_ms = phrase_take(phrase, "decided-in-log");
    o->accepted_at = phrase_take(phrase, "accepted-in-log");
    o->identity_in_doubt = text_of(phrase_take(phrase, "other-name") ? "another name" : "");
    o->doubted = text_of(phrase_take(phrase, "doubted") ? "implausible" : "");
    o->disputed_ms = phrase_take(phrase, "again");
    o->disputed = phrase_take(phrase, "forked");
    o->reported_name = phrase_take_text(phrase, "patient:");
    if (phrase_take(phrase, "withdrawn")) {
        o->recalled = page_message(&hr__answer__recalled__descriptor);
    }

    const int arrived_hours = phrase_take_number(phrase, "h-arrived", -1);
    o->received_at = arrived_hours < 0 ? 0 : FIXTURE_NOW - arrived_hours * 3600;
}

static inline Hr__Answer__Row *
page_take_row(char *phrase)
{
    Hr__Answer__Row *row = page_message(&hr__answer__row__descriptor);
    row->alarm = row->critical = phrase_take(phrase, "critical");
    row->abnormal = phrase_take(phrase, "abnormal");
    row->in_words = phrase_take(phrase, "narrative");
    row->remeasured = phrase_take(phrase, "remeasured");
    if (phrase_take(phrase, "maybe-outdated")) {
        row->lookalike = page_message(&hr__answer__critical__descriptor);
    }
    return row;
}

static inline void
page_add_result(struct test_page *p, char *phrase)
{
    const size_t at = p->lookup.n_results++;
    assert_true(at < PAGE_ROWS_MAX);
    char *id = phrase_copy((char[]){p->name, (char)('0' + at), '\0'});
    Hr__Answer__Result *o = p->results[at] = page_message(&hr__answer__result__descriptor);
    const bool is_open = !phrase_take(phrase, "closed");
    if (is_open) {
        page_take_verdict(phrase, id, o, &p->verdicts[at]);
    }
    page_take_caveats(phrase, &p->verdicts[at].caveats);
    page_take_outcome(phrase, id, &p->choices);
    page_take_entry(phrase, o);

    Hr__Answer__Row *row = page_take_row(phrase);
    Hr__Report *report = row->report = study_report(phrase);
    report->items[0]->specimen = report->specimen;
    row->counts_as_recheck = strcmp(report->status, "final") == 0;
    o->row = is_open ? row : NULL;
    o->item = o->asked = report->items[0]->code;
    o->issuer = o->origin = report->institution;
    o->status = report->status;
    if (text_begins(text_view(o->item), "LAB.")) {
        report->kind = text_of("laboratory");
    }

    struct civil t;
    OK(civil_parse_rfc3339(text_view(report->examined_at), &t));
    o->examined_ms = civil_unix_ms(&t, CIVIL_CHINA_MIN);
    o->examined = lookup_day(o->examined_ms / 1000) * 86400;
}

/* The part "rest" is the remainder of a panel that varies between hospitals. */
static inline void
page_add_line(struct test_page *p, char *phrase)
{
    const size_t index = json_array_size(p->state.lines);
    if (phrase_take(phrase, "ticks-accept")) {
        choices_tick(&p->choices, index, LINE_ACCEPT);
    } else if (phrase_take(phrase, "ticks-repeat")) {
        choices_tick(&p->choices, index, LINE_REPEAT);
    }
    if (p->state.form != NULL) {
        json_array_append_new(json_object_get(p->state.form, "lines"),
                              json_pack("{s:s}", "code", "typed"));
    }

    json_t *parts = json_array();
    json_array_append_new(p->state.lines,
                          json_pack("{s:o,s:{s:b,s:b,s:s}}", "parts", parts, "subject",
                                    "urgent", phrase_take(phrase, "urgent"), "recheck",
                                    phrase_take(phrase, "recheck"), "side",
                                    phrase_take_text(phrase, "side:")));
    FOR_PARTS (name, phrase, " ") {
        if (strcmp(name, "rest") == 0) {
            json_array_append_new(parts, json_pack("{s:b,s:[]}", "supplement", 1, "items"));
            continue;
        }
        assert_true(isupper((unsigned char)name[0]) && p->lookup.n_items < PAGE_ROWS_MAX);
        Hr__Answer__Asked *asked = page_message(&hr__answer__asked__descriptor);
        asked->item = asked->given = phrase_code(name);
        p->items[p->lookup.n_items++] = asked;
        json_array_append_new(parts,
                              json_pack("{s:s,s:[s]}", "given", name, "items", asked->item));
    }
}

/* Make the model anew from the page's state. */
static inline void
page_remake(struct test_page *p)
{
    order_model_free(&p->model);
    OK(order_model_make(p->answer, &p->state, &p->model));
}

/* The look-up was made two hours ago.  The page needs page_close. */
static inline void
page_open(struct test_page *p, char name, const char *given)
{
    *p = (struct test_page){.name = name,
                            .answer = order_answer_new(),
                            .lookup = HR__ANSWER__LOOKUP__INIT,
                            .silent = {text_of("h1")}};
    p->lookup.at = FIXTURE_NOW - 2 * 3600;
    p->lookup.results = p->results;
    p->lookup.items = p->items;
    p->lookup.silent = p->silent;
    p->answer->told = (struct lookup_told){.answer = &p->lookup,
                                           .policy = page_policy,
                                           .results = p->verdicts,
                                           .items = p->item_caveats};

    char *head = phrase_copy(given), *rows = strchr(head, '|');
    assert_non_null(rows);
    *rows++ = '\0';
    p->lookup.n_silent = phrase_take(head, "h1-silent");
    p->state = (struct order_state){.lines = json_array(),
                                    .choices = &p->choices,
                                    .whole_lines = phrase_take(head, "whole-lines"),
                                    .settled = phrase_take(head, "confirmed")};
    if (p->state.settled || strstr(head, "ticks-") != NULL) {
        p->state.form = json_pack("{s:[]}", "lines");
    }

    FOR_PARTS (line, head, ",") {
        page_add_line(p, line);
    }
    FOR_PARTS (row, rows + strspn(rows, " "), ";") {
        page_add_result(p, row);
    }
    OK(order_model_make(p->answer, &p->state, &p->model));
}

static inline void
page_close(struct test_page *p)
{
    order_model_free(&p->model);
    order_answer_release(p->answer);
    json_decref(p->state.lines);
    choices_free(&p->choices);
    json_decref(p->state.form);
}

/* These two are the setup and teardown of a cmocka group. */
static inline int
pages_begin(void **state)
{
    (void)state;
    char error[256];
    assert_true(sodium_init() >= 0);
    OK(policy_set_load_embedded(&page_policy, error, sizeof error));
    return 0;
}

static inline int
pages_end(void **state)
{
    (void)state;
    policy_set_free(page_policy);
    return 0;
}

#endif
