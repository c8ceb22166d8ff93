/* Goal: of all values of one measurement the one reported last leads, whatever its sender calls
 * it; what the sender tells apart stands side by side; and what nobody can tell says so.
 * Method: tables of rows, each with the place that it must get. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "node/exchange/lookup/measurement.h"

enum { ROWS = 4 };

/* A row as its sender writes it; what is NULL is not stated.  `want`: 'L' leads, 'e' reported
 * earlier, '?' may be the same measurement; a capital E: earlier, with the same value. */
struct line {
    char want;
    size_t entry;
    const char *number, *program, *collected, *reported, *value;
    const char *code, *sub_id, *observed, *status;
    const char *specimen, *specimen_id, *site, *organism, *moment;
    bool culture, unfounded;
    uint64_t family;
};

#define AT(time) "2027-01-11T" time ":00+08:00"
#define FIRST                                                                                  \
    .number = "R1", .program = "LIS", .collected = AT("07:00"), .reported = AT("09:00")
#define LATER                                                                                  \
    .number = "R1", .program = "LIS", .collected = AT("07:00"), .reported = AT("10:30")

#define DROP(its_number, time)                                                                 \
    .number = (its_number), .program = "LIS", .collected = "2027-01-11", .reported = AT(time)

static void
set(char **field, const char *text)
{
    if (text != NULL) {
        *field = text_lend(text);
    }
}

static void
check(const char *name, const struct line lines[ROWS])
{
    struct together_row rows[ROWS];
    struct together_judged out[ROWS];
    Hr__Report reports[ROWS];
    Hr__Item items[ROWS];
    char got[ROWS + 1] = "", want[ROWS + 1] = "";
    size_t count = 0;
    for (; count < ROWS && lines[count].want != '\0'; count++) {
        const struct line *n = &lines[count];
        Hr__Report *r = &reports[count];
        Hr__Item *i = &items[count];
        hr__report__init(r);
        hr__item__init(i);
        set(&r->report_id, n->number);
        set(&r->sending_application, n->program);
        set(&r->examined_at, n->collected);
        set(&r->reported_at, n->reported);
        set(&i->local_code, n->code);
        set(&i->value, n->value);
        set(&i->sub_id, n->sub_id);
        set(&i->examined_at, n->observed);
        set(&i->status, n->status == NULL ? "final" : n->status);
        set(&i->specimen, n->specimen);
        set(&i->specimen_id, n->specimen_id);
        set(&i->specimen_site, n->site);
        set(&i->organism, n->organism);
        set(&i->moment, n->moment);
        rows[count] = (struct together_row){.r = {r, i},
                                            .issuer = "h0",
                                            .item = "LAB.X",
                                            .entry = n->entry != 0 ? n->entry : 100 + count,
                                            .family = n->family,
                                            .culture = n->culture,
                                            .unfounded = n->unfounded};
        want[count] = n->want;
    }
    together_judge(rows, count, NULL, NULL, out);
    for (size_t i = 0; i < count; i++) {
        got[i] = out[i].place == TOGETHER_LEADS     ? 'L'
                 : out[i].place == TOGETHER_PERHAPS ? '?'
                 : out[i].differs                   ? 'e'
                                                    : 'E';
    }
    if (strcmp(got, want) != 0) {
        fail_msg("%s: %s, not %s", name, got, want);
    }
}

static void
the_value_reported_last_leads_whatever_its_sender_calls_it(void **state)
{
    static const struct {
        const char *name;
        struct line lines[ROWS];
    } cases[] = {
        {"another row",
         {{'e', FIRST, .value = "6.8", .sub_id = "2"},
          {'L', LATER, .value = "4.2", .sub_id = "1"}}},
        {"another code",
         {{'e', FIRST, .value = "6.8", .code = "1001"},
          {'L', LATER, .value = "4.2", .code = "K"}}},
        {"another run",
         {{'e', FIRST, .value = "6.8", .observed = AT("08:30")},
          {'L', LATER, .value = "4.2", .observed = AT("10:10")}}},
        {"another program and number",
         {{'e', FIRST, .value = "6.8"},
          {'L', .number = "9", .program = "V6", .collected = AT("07:00"),
           .reported = AT("10:30"), .value = "4.2"}}},
        {"another word for the specimen in another program",
         {{'e', FIRST, .value = "6.8", .specimen = "血清"},
          {'L', .number = "R1", .program = "V6", .collected = AT("07:00"),
           .reported = AT("10:30"), .value = "4.2", .specimen = "静脉血"}}},
        {"the day only",
         {{'e', FIRST, .value = "6.8"},
          {'L', .number = "R1", .program = "LIS", .collected = "2027-01-11",
           .reported = AT("10:30"), .value = "4.2"}}},
        {"a table has the minute, the interface the second",
         {{'e', FIRST, .observed = AT("07:00"), .value = "6.8"},
          {'L', .number = "8", .program = "LIS", .collected = "2027-01-11T07:00:23+08:00",
           .observed = "2027-01-11T07:00:23+08:00", .reported = AT("10:30"), .value = "4.2"}}},
        {"the later one comes first, and a third",
         {{'L', LATER, .value = "4.2"},
          {'e', FIRST, .value = "6.8"},
          {'e', FIRST, .value = "5.0"}}},
        {"sent again", {{'E', FIRST, .value = "4.2"}, {'L', LATER, .value = "4.2"}}},
        {"a correction that says no time of reporting",
         {{'e', .number = "R1", .collected = AT("07:00"), .value = "6.8"},
          {'L', .number = "R1", .collected = AT("07:00"), .value = "4.2",
           .status = "corrected"}}},
        {"a correction of the time",
         {{'e', FIRST, .value = "6.8"},
          {'L', .number = "R1", .collected = AT("06:30"), .reported = AT("10:30"),
           .value = "4.2", .status = "corrected", .unfounded = true}}},
        {"two values that their sender withdrew by a later one",
         {{'e', FIRST, .value = "6.8", .entry = 1},
          {'e', FIRST, .value = "6.9", .entry = 1},
          {'L', LATER, .value = "4.2"}}},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check(cases[i].name, cases[i].lines);
    }
}

static void
what_the_sender_tells_apart_stands_side_by_side(void **state)
{
    static const struct {
        const char *name;
        struct line lines[ROWS];
    } cases[] = {
        {"another minute",
         {{'L', FIRST, .value = "6.8"},
          {'L', .number = "R2", .program = "LIS", .collected = AT("07:01"),
           .reported = AT("10:30"), .value = "4.2"}}},
        {"another bottle",
         {{'L', FIRST, .value = "6.8", .specimen_id = "T1"},
          {'L', LATER, .value = "4.2", .specimen_id = "T2"}}},
        {"another arm",
         {{'L', FIRST, .value = "6.8", .site = "左臂"},
          {'L', LATER, .value = "4.2", .site = "右臂"}}},
        {"another organism",
         {{'L', FIRST, .value = "R", .organism = "大肠埃希菌"},
          {'L', LATER, .value = "S", .organism = "肺炎克雷伯菌"}}},
        {"after a load",
         {{'L', FIRST, .value = "5.1", .moment = "0 min"},
          {'L', LATER, .value = "9.0", .moment = "120 min"}}},
        {"arterial and venous blood",
         {{'L', FIRST, .value = "6.8", .specimen = "动脉血"},
          {'L', LATER, .value = "4.2", .specimen = "静脉血"}}},
        {"two sets of a culture",
         {{'L', FIRST, .value = "大肠埃希菌", .culture = true},
          {'L', .number = "R2", .collected = AT("07:00"), .reported = AT("10:30"),
           .value = "无", .culture = true}}},
        {"a curve, in parts",
         {{'L', FIRST, .value = "5.1", .observed = AT("07:00")},
          {'L', LATER, .value = "9.0", .observed = AT("08:00")}}},
        {"a curve, of which one draw is corrected",
         {{'L', FIRST, .entry = 1, .value = "5.1", .observed = AT("07:00")},
          {'e', FIRST, .entry = 1, .value = "13.9", .observed = AT("08:00")},
          {'L', LATER, .value = "11.9", .observed = AT("08:00")}}},
        {"a curve, in parts, of which one is corrected",
         {{'L', FIRST, .value = "5.1", .observed = AT("07:00")},
          {'L', LATER, .value = "9.0", .observed = AT("08:00"), .status = "corrected"}}},
        {"bedside values of a day, with their minutes",
         {{'L', DROP("1", "07:10"), .value = "5.4", .observed = AT("07:00")},
          {'L', DROP("2", "11:35"), .value = "17.2", .observed = AT("11:30")}}},
        {"isolates, of which one is corrected",
         {{'L', FIRST, .family = 7, .value = "R", .sub_id = "1"},
          {'L', LATER, .family = 7, .value = "S", .sub_id = "2"}}},
        {"two methods in one message, whose sub-ids count lines",
         {{'L', FIRST, .entry = 1, .value = "5.1", .code = "A", .sub_id = "1"},
          {'e', FIRST, .entry = 1, .value = "6.1", .code = "B", .sub_id = "2"},
          {'L', LATER, .value = "5.5", .code = "B", .sub_id = "1"}}},
        {"the correction of a specimen that was taken when the first value was known",
         {{'L', FIRST, .value = "6.8"},
          {'L', .number = "R1", .collected = AT("09:30"), .reported = AT("10:30"),
           .value = "4.2", .status = "corrected", .unfounded = true}}},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check(cases[i].name, cases[i].lines);
    }
}

static void
what_nobody_can_tell_may_be_the_same_measurement(void **state)
{
    static const struct {
        const char *name;
        struct line lines[ROWS];
    } cases[] = {
        {"reported at one time", {{'?', FIRST, .value = "6.8"}, {'?', FIRST, .value = "4.2"}}},
        {"no time",
         {{'?', .number = "1", .collected = AT("07:00"), .value = "6.8"},
          {'?', .number = "2", .collected = AT("07:00"), .value = "4.2"}}},
        {"two numbers of a day",
         {{'?', DROP("1", "07:10"), .value = "5.4"},
          {'?', DROP("2", "11:35"), .value = "17.2"}}},
        {"twice in one message",
         {{'?', FIRST, .entry = 1, .value = "6.8"}, {'?', FIRST, .entry = 1, .value = "4.2"}}},
        {"but one value is one", {{'L', FIRST, .value = "4.2"}, {'L', FIRST, .value = "4.2"}}},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check(cases[i].name, cases[i].lines);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_value_reported_last_leads_whatever_its_sender_calls_it),
        cmocka_unit_test(what_the_sender_tells_apart_stands_side_by_side),
        cmocka_unit_test(what_nobody_can_tell_may_be_the_same_measurement),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
