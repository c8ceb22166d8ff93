/* typed.h: a typed answer with potassium results that a test changes.  Include after cmocka.h.
 */
#ifndef TESTS_LOOKUP_TYPED_H
#define TESTS_LOOKUP_TYPED_H

#include <stdlib.h>
#include <string.h>

#include "node/core/decision/json.h"
#include "tests/lookup/printed.h"

enum { TYPED_AT = 1800000000, TYPED_RESULTS_MAX = 2 };

struct typed {
    struct pb_box box;
    json_t *input;
    Hr__Answer__Lookup a;
    Hr__Answer__Asked asked, *asked_list[1];
    Hr__Answer__Result *list[TYPED_RESULTS_MAX];
    struct typed_result {
        Hr__Answer__Result r;
        Hr__Answer__Row row;
        Hr__Answer__Apart apart;
        Hr__Answer__Decision decision, *decisions[1];
        Hr__Report report;
        Hr__Item item, *items[1];
    } at[TYPED_RESULTS_MAX];
    struct lookup_told told;
};

#define T(text) (text_lend(text))

/* A decision that says "must", so that the result can be preselected. */
static inline void
typed_decide(struct typed *t, struct typed_result *o, const struct policy_set *rules)
{
    ProtobufCMessage *input;
    assert_int_equal(policy_message_from_json(t->input, &hr__decision__input__descriptor,
                                              &t->box.arena, NULL, &input),
                     STATUS_OK);
    hr__answer__decision__init(&o->decision);
    const uint8_t *hash = policy_set_hash(rules, policy_set_find(rules, "shanxi-2021", 11));
    o->decision.pack_hash = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)hash};
    o->decision.input = (Hr__Decision__Input *)input;
    o->decision.verdict = o->decision.shown = HR_MUST;
    o->decision.entry = T("9fda4000/6");
    o->decisions[0] = &o->decision;
    o->r.decisions = o->decisions;
    o->r.n_decisions = 1;
}

/* Add a final result, an hour newer than the one before.  The first may be preselected. */
static inline struct typed_result *
typed_add(struct typed *t, const struct policy_set *rules, const char *value)
{
    size_t n = t->a.n_results++;
    struct typed_result *o = &t->at[n];
    hr__answer__result__init(&o->r);
    hr__answer__row__init(&o->row);
    hr__answer__apart__init(&o->apart);
    hr__report__init(&o->report);
    hr__item__init(&o->item);
    o->item.name = T("K");
    o->item.value = T(value);
    o->item.unit = T("mmol/L");
    o->items[0] = &o->item;
    o->report.items = o->items;
    o->report.n_items = 1;
    o->report.report_id = T("R1");
    o->report.kind = T("laboratory");
    o->report.examined_at = T("2027-01-14T16:00:00+08:00");
    o->row.report = &o->report;
    o->row.apart = &o->apart;
    o->row.age_days = 1;
    o->r.row = &o->row;
    o->r.item = o->r.asked = o->item.code = T("LAB.K");
    o->r.answers = T("same");
    o->r.status = o->item.status = T("final");
    o->r.issuer = T(n == 0 ? "h1" : "h2");
    o->r.issuer_name = T(n == 0 ? "Hospital 1" : "Hospital 2");
    o->r.origin = T(n == 0 ? "net/h1/pub" : "net/h2/pub");
    o->r.examined_ms = (INT64_C(3600) * (int64_t)n + TYPED_AT - 86400) * 1000;
    o->r.preselected = n == 0;
    typed_decide(t, o, rules);
    t->list[n] = &o->r;
    t->asked.results++;
    return o;
}

static inline void
typed_open(struct typed *t, const struct policy_set *rules)
{
#define HOSPITAL                                                                               \
    "{'level':'tertiary','grade':'A','ownership':'public','alliances':[],'listing':[{'status'" \
    ":'listed','from':'2021-01-01'}],'territory':'140105'}"
    char text[] =
        "{'at':'2026-05-31T09:00:00+08:00','in_force_from':'2025-01-01','item':'DR.CHEST.PA','"
        "issuer':" HOSPITAL ",'receiver':" HOSPITAL
        ",'result':{'examined_at':'2026-05-30T09:00:00+08:00','status':'final','marks':['*'],'"
        "mark_note':true,'images':true,'protocol_complete':true,'reviewed':true,'critical':"
        "false},'quality':{'rounds':[{'organiser':'provincial','date':'2026-03-01','passed':"
        "true}]},'annex':{'listed':true,'limit_days':null}}";
#undef HOSPITAL
    for (char *c = text; (c = strchr(c, '\'')) != NULL;) {
        *c = '"';
    }
    memset(t, 0, sizeof *t);
    pb_box_init(&t->box);
    t->input = json_loads(text, 0, NULL);
    hr__answer__lookup__init(&t->a);
    hr__answer__asked__init(&t->asked);
    t->asked.given = t->asked.item = T("LAB.K");
    t->asked_list[0] = &t->asked;
    t->a.at = TYPED_AT;
    t->a.items = t->asked_list;
    t->a.n_items = 1;
    t->a.results = t->list;
    (void)typed_add(t, rules, "4.1");
}

static inline void
typed_tell(struct typed *t, const struct policy_set *rules)
{
    assert_int_equal(lookup_told_open(&t->a, rules, &t->box.arena, &t->told), STATUS_OK);
    assert_true(printed_mark(&t->told));
}

static inline void
typed_close(struct typed *t)
{
    json_decref(t->input);
    pb_close(&t->box);
}

#endif
