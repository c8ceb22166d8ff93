/* Goal: whoever prints an answer gets the decisions that the engine made.
 * Method: a chest radiograph of 31 days under a city's pack, whose window is over, and the
 * province's, which is lowered by it (AMB-TY02); then answers that say something else. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/core/decision/json.h"
#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/members.h"
#include "proto/words.h"
#include "tests/lookup/printed.h"
#include "tests/rules/set.h"

#define HOSPITAL                                                                               \
    "{'level':'tertiary','grade':'A','ownership':'public','alliances':[],'listing':"           \
    "[{'status':'listed','from':'2021-01-01'}],'territory':"
static const char input_text[] =
    "{'at':'2026-05-31T09:00:00+08:00','in_force_from':'2025-01-01','item':'DR.CHEST.PA',"
    "'issuer':" HOSPITAL "'140105'},'receiver':" HOSPITAL "'140106'},'result':{'examined_at':"
    "'2026-04-30T09:00:00+08:00','status':'final','marks':['*','并HR'],'mark_note':true,"
    "'images':true,'protocol_complete':true,'reviewed':true,'critical':false},'quality':"
    "{'rounds':[{'organiser':'provincial','date':'2026-03-01','passed':true}]},"
    "'annex':{'listed':true,'limit_days':null}}";

struct answer {
    struct pb_box box;
    json_t *json;
    Hr__Answer__Decision decisions[2], *list[2];
    Hr__Answer__Result result, *results[1];
    Hr__Answer__Lookup lookup;
    struct lookup_told told;
};

static void
make(struct answer *a, const unsigned verdicts[2], const unsigned shown[2])
{
    static const char *const packs[] = {"taiyuan-2024", "shanxi-2021"};
    char text[sizeof input_text];
    ProtobufCMessage *input;
    for (size_t i = 0; i < sizeof text; i++) {
        text[i] = input_text[i] == '\'' ? '"' : input_text[i];
    }
    pb_box_init(&a->box);
    a->json = json_loads(text, 0, NULL);
    assert_int_equal(policy_message_from_json(a->json, &hr__decision__input__descriptor,
                                              &a->box.arena, NULL, &input),
                     STATUS_OK);
    hr__answer__result__init(&a->result);
    a->result.decisions = a->list;
    a->result.n_decisions = 2;
    for (size_t i = 0; i < 2; i++) {
        Hr__Answer__Decision *d = a->list[i] = &a->decisions[i];
        size_t at = policy_set_find(set, packs[i], strlen(packs[i]));
        hr__answer__decision__init(d);
        d->pack_hash =
            (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)policy_set_hash(set, at)};
        d->input = (Hr__Decision__Input *)input;
        d->verdict = verdicts[i];
        d->shown = shown[i];
    }
    hr__answer__lookup__init(&a->lookup);
    a->results[0] = &a->result;
    a->lookup.results = a->results;
    a->lookup.n_results = 1;
}

static void
test_what_one_pack_lowers_is_lowered_with_all_that_follows(void **state)
{
    (void)state;
    const unsigned verdicts[] = {HR_MAY, HR_MUST}, shown[] = {HR_MAY, HR_MAY};
    struct answer a;
    make(&a, verdicts, shown);
    assert_int_equal(lookup_told_open(&a.lookup, set, &a.box.arena, &a.told), STATUS_OK);
    const struct lookup_again again = a.told.results[0];
    assert_int_equal(again.count, 2);
    assert_int_equal(again.decisions[1].verdict, HR_MUST);
    assert_int_equal(again.decisions[1].shown, HR_MAY);
    assert_false(again.decisions[1].recognize);
    assert_int_equal(again.decisions[1].repeat, HR_FREE);
    pb_close(&a.box);
    json_decref(a.json);
}

static void
test_other_verdicts_than_ours_are_noticed(void **state)
{
    (void)state;
    const unsigned right[] = {HR_MAY, HR_MUST}, low[] = {HR_MAY, HR_MAY};
    const unsigned wrong[] = {HR_MAY, HR_SHOULD};
    struct answer a;
    for (int i = 0; i < 2; i++) {
        make(&a, i == 0 ? wrong : right, i == 0 ? low : right);
        assert_int_equal(lookup_told_open(&a.lookup, set, &a.box.arena, &a.told),
                         STATUS_UNSUPPORTED);
        pb_close(&a.box);
        json_decref(a.json);
    }
}

static void
test_only_the_value_that_its_issuer_marked_is_called_corrected(void **state)
{
    (void)state;
    static char names[2][12] = {"potassium", "sodium"}, states[2][12] = {"corrected", "final"},
                report_id[] = "A-1";
    Hr__Answer__Lookup a = HR__ANSWER__LOOKUP__INIT;
    Hr__Answer__Recalled recall;
    hr__answer__recalled__init(&recall);
    Hr__Answer__Result results[2], *list[] = {&results[0], &results[1]};
    Hr__Answer__Row opened[2];
    Hr__Answer__Apart apart;
    Hr__Report reports[2];
    Hr__Item items[2], *rows[] = {&items[0], &items[1]};
    char *text;
    recall.used_at = 1;
    hr__answer__apart__init(&apart);
    for (size_t i = 0; i < 2; i++) {
        hr__item__init(&items[i]);
        hr__report__init(&reports[i]);
        hr__answer__result__init(&results[i]);
        items[i].name = names[i];
        items[i].status = states[i];
        reports[i].report_id = report_id;
        reports[i].items = &rows[i];
        reports[i].n_items = 1;
        results[i].asked = names[i];
        hr__answer__row__init(&opened[i]);
        opened[i].report = &reports[i];
        opened[i].apart = &apart;
        results[i].row = &opened[i];
        results[i].status = states[i];
        results[i].correction = true;
        results[i].recalled = &recall;
    }
    a.results = list;
    a.n_results = 2;
    struct pb_box box;
    struct lookup_told told;
    pb_box_init(&box);
    assert_int_equal(lookup_told_open(&a, set, &box.arena, &told), STATUS_OK);
    json_t *json = printed_json(&told);
    assert_int_equal(lookup_show_text(&told, &text), STATUS_OK);
    const char *second = strstr(text, "sodium");
    const char *corrected = strstr(text, "CORRECTED: ");
    assert_true(corrected != NULL && second != NULL && corrected < second);
    assert_null(strstr(second, "CORRECTED: "));
    assert_non_null(strstr(second, "compare this value"));
    free(text);
    json_decref(json);
    pb_close(&box);
}

static void
test_each_member_of_an_answer_is_a_field_with_a_meaning(void **state)
{
    (void)state;
    const struct answer_object *o;
    size_t members = 0;
    for (size_t i = 0; (o = answer_object_at(i)) != NULL; i++) {
        for (size_t k = 0; k < ANSWER_PARTS_MAX && o->parts[k].message != NULL; k++) {
            const ProtobufCMessageDescriptor *d = o->parts[k].message;
            for (const struct answer_member *m = o->parts[k].members; m->name != NULL; m++) {
                bool field =
                    protobuf_c_message_descriptor_get_field_by_name(d, m->name) != NULL;
                bool with = m->with == NULL ||
                            protobuf_c_message_descriptor_get_field_by_name(d, m->with) != NULL;
                if ((!field && m->made == NULL) || !with || m->about[0] == '\0' ||
                    m->when == 0) {
                    fail_msg("%s.%s", o->name, m->name);
                }
                members++;
            }
        }
    }
    assert_true(members > 100);
}

static void
test_the_rare_statuses_have_chinese_words(void **)
{
    static const char *const statuses[][2] = {{"registered", "尚未出报告"},
                                              {"amended", "已更正"}};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++) {
        char words[ALERT_CHARS];
        const bool english = words_speak(false);
        alerts_words(statuses[i][0], words);
        (void)words_speak(english);
        assert_string_equal(words, statuses[i][1]);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_one_pack_lowers_is_lowered_with_all_that_follows),
        cmocka_unit_test(test_other_verdicts_than_ours_are_noticed),
        cmocka_unit_test(test_each_member_of_an_answer_is_a_field_with_a_meaning),
        cmocka_unit_test(test_only_the_value_that_its_issuer_marked_is_called_corrected),
        cmocka_unit_test(test_the_rare_statuses_have_chinese_words),
    };
    return cmocka_run_group_tests(tests, set_load, set_free);
}
