/* Goal: only a recheck ends a danger, whatever is ordered, and a look-up without `critical`
 * says what it leaves out.  Method: two reports are published and looked up, for each cell of a
 * table.  The clinical expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/exchange/lookup/answer/text.h"
#include "node/exchange/order/attention.h"
#include "tests/lookup/asked.h"

struct value {
    const char *item, *value, *reference;
};

static const struct value sodium = {"LAB.NA", "140", "137-147"};

enum later {
    NONE,
    FINAL,
    CORRECTED,
    PRELIMINARY,
    DOUBTED,
    WORDS,
    OLDER,
    FUTURE,
    STRANGER,
    LATERS
};

static Hr__Item *
add(struct asked *s, struct value v)
{
    Hr__Item *item = world_item(&s->r, v.item, v.value);
    item->reference = text_of(v.reference);
    if (text_begins_any(text_view(v.item), "LAB.HBA1C|LAB.BACT") > 0) {
        item->unit = text_of(v.reference[0] == '\0' ? "" : "%");
    }
    return item;
}

/* Begin a report of a new patient, or of the same one again.  Today is the 15th. */
static void
begin_report(struct asked *s, unsigned patient, int day)
{
    static const int weights[] = {7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2};
    static char card[24], number[24], time[40];
    int sum = 0;
    snprintf(card, sizeof card, "110105%u1231002", 1800 + patient % 200);
    for (size_t i = 0; i < sizeof weights / sizeof *weights; i++) {
        sum += (card[i] - '0') * weights[i];
    }
    card[17] = "10X98765432"[sum % 11];
    snprintf(number, sizeof number, "R%u-%d", patient, day);
    snprintf(time, sizeof time, "2027-01-%02dT08:00:00+08:00", day);
    world_report(&s->r, number, card);
    s->r.report.n_items = 0;
    s->r.report.examined_at = s->r.report.reported_at = time;
    s->a.question.value = card;
    s->a.question.name = s->r.patient.name;
}

static void
publish_later(struct asked *s, unsigned patient, int earlier_day, struct value v,
              enum later how)
{
    static const char *const statuses[LATERS] = {[CORRECTED] = "corrected",
                                                 [PRELIMINARY] = "preliminary"};
    if (how == NONE) {
        return;
    }
    const int day = how == OLDER ? earlier_day - 1 : earlier_day + 1;
    begin_report(s, patient, how == FUTURE ? 17 : day);
    Hr__Item *item = add(s, v);
    if (statuses[how] != NULL) {
        s->r.report.status = item->status = text_of(statuses[how]);
    }
    item->doubtful = how == DOUBTED;
    item->value = how == WORDS ? text_of("标本溶血") : item->value;
    s->r.patient.name = how == STRANGER ? text_of("LI^SI") : s->r.patient.name;
    OK(world_publish(&s->w, 0, &s->r, 0));
}

static bool
is_secret(void *ctx, const Hr__Report *report, const Hr__Item *item)
{
    (void)ctx, (void)report;
    return item != NULL && strcmp(item->code, "LAB.GLU") == 0;
}

static void
look_up(struct asked *s, const char *item, Hr__Answer__Lookup *a, struct lookup_told *told)
{
    static Hr__Answer__Asked asked, *list = &asked;
    s->a.items[0] = item;
    s->a.place.is_sensitive = is_secret;
    assert_true(result_tell(decide(s), a, told));
    hr__answer__asked__init(&asked);
    asked.given = asked.item = text_of(item);
    a->items = &list;
    a->n_items = 1;
    OK(lookup_told_open(a, s->a.place.policy, &s->a.l->memory, told));
}

/* Return G for a grave danger, n for a notable one, w for a window that only a warning opens,
 * and a dot for none.  Every result is lapsed, so that no offer opens it. */
static char
window_of(struct asked *s, const char *item, bool *alarms)
{
    Hr__Answer__Lookup a;
    struct lookup_told told;
    struct order_model order;
    s->a.question.critical = true;
    s->a.question.history = HISTORY_DATED;
    look_up(s, item, &a, &told);
    *alarms = false;
    for (size_t i = 0; i < a.n_results; i++) {
        a.results[i]->row->lapsed = true;
        CAVEATS_EACH (c, &told.results[i].caveats) {
            *alarms |= c->kind == CAVEAT_KIND_critical && c->severity == CAVEAT_CRITICAL;
        }
    }
    struct order_answer *answer = printed_answer(&told);
    json_auto_t *lines = json_pack("[{s:[{s:[s]}]}]", "parts", "items", item);
    OK(order_model_make(answer, &(struct order_state){.lines = lines}, &order));
    const char window = (order_interrupts(&order) ? "wnG" : "...")[order.at->danger];
    order_model_free(&order);
    order_answer_release(answer);
    return window;
}

static void
only_a_recheck_shuts_the_window(void **state)
{
    static const struct value critical = {"LAB.K", "6.9", "3.5-5.3"},
                              high = {"LAB.K", "5.9", "3.5-5.3"},
                              normal = {"LAB.K", "4.2", "3.5-5.3"},
                              implausible = {"LAB.HBA1C", "55", "4-60"},
                              glycated = {"LAB.HBA1C", "9", "4-6"},
                              ionized = {"LAB.CA.ION", "0.61", "1.1-1.3"},
                              calcium = {"LAB.CA", "2.3", "2.1-2.6"},
                              growth = {"LAB.BACT.CULT.BLOOD", "大肠埃希菌", ""},
                              sterile = {"LAB.BACT.CULT.BLOOD", "无细菌生长", ""};
    /* A character of `windows` stands for one `enum later`. */
    static const struct {
        const struct value *earlier, *later;
        int day;
        const char *order, *windows;
    } rows[] = {{&critical, &normal, 3, "LAB.K", "G..GGGGGG"},
                {&critical, &normal, 3, "LAB.NA", "G..GGGGGG"},
                {&critical, &normal, 12, "LAB.K", "G.wGGGGGG"},
                {&critical, &normal, 12, "LAB.TSH", "w..wwwwww"},
                {&high, &normal, 12, "LAB.K", "n.wnnnnnn"},
                {&normal, &critical, 3, "LAB.K", ".GGGG..GG"},
                {&glycated, &implausible, 12, "LAB.HBA1C", "nnnnnnnnn"},
                {&ionized, &calcium, 3, "LAB.CA", "G..GGGGGG"},
                {&growth, &sterile, 3, "LAB.BACT.CULT.BLOOD", "GGGGGGGGG"}};
    struct asked *s = *state;
    unsigned patient = 100, wrong = 0;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char windows[LATERS + 1] = "";
        for (enum later how = NONE; how < LATERS; how++) {
            bool alarms;
            begin_report(s, ++patient, rows[i].day);
            add(s, *rows[i].earlier);
            add(s, sodium);
            OK(world_publish(&s->w, 0, &s->r, 0));
            publish_later(s, patient, rows[i].day, *rows[i].later, how);
            windows[how] = window_of(s, rows[i].order, &alarms);
            if (rows[i].earlier == &critical && strcmp(rows[i].order, critical.item) == 0) {
                assert_int_equal(alarms, windows[how] == 'G');
            }
        }
        if (strcmp(windows, rows[i].windows) != 0) {
            print_error("row %zu gives %s\n", i, windows);
            wrong++;
        }
    }
    assert_int_equal(wrong, 0);
}

/* Return the first letter of the severity with which a plain look-up tells of an omitted value.
 */
static char
omission_of(struct asked *s, const char *item)
{
    Hr__Answer__Lookup a;
    struct lookup_told told;
    look_up(s, item, &a, &told);
    const struct caveat *c = told.caveats.first;
    if (c == NULL) {
        return '.';
    }
    assert_true(c->kind == CAVEAT_KIND_unordered_critical && c->next == NULL);
    struct page terminal = {0};
    text_put_caveat(&terminal, "", c);
    char *line = page_take(&terminal);
    assert_null(strstr(line, "6.9"));
    assert_non_null(strstr(line, "huren lookup --all"));
    free(line);
    return caveat_severity_name(c->severity)[0];
}

static void
a_plain_lookup_says_what_it_leaves_out(void **state)
{
    static const struct value critical = {"LAB.K", "6.9", "3.5-5.3"},
                              normal = {"LAB.K", "4.2", "3.5-5.3"},
                              secret = {"LAB.GLU", "35", "3.9-6.1"};
    static const char *const orders[] = {"LAB.K", "LAB.NA", "LAB.TSH"};
    /* A character of `told` stands for one order.  House 3 asks. */
    static const struct {
        const struct value *value;
        int day;
        unsigned house;
        enum later later;
        bool held, alone;
        const char *told;
    } rows[] = {{&critical, 8, 0, NONE, false, false, ".cc"},
                {&critical, 7, 0, NONE, false, false, "..."},
                {&critical, 12, 3, NONE, false, false, "..."},
                {&critical, 12, 0, NONE, true, false, "..."},
                {&critical, 12, 0, FINAL, false, false, ".ic"},
                {&critical, 12, 0, PRELIMINARY, false, false, ".cc"},
                {&normal, 12, 0, NONE, false, false, "..."},
                {&secret, 12, 0, NONE, false, true, "..."},
                {&secret, 12, 0, NONE, false, false, "c.c"}};
    struct asked *s = *state;
    for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
        begin_report(s, 150 + i, rows[i].day);
        add(s, *rows[i].value);
        if (!rows[i].alone) {
            add(s, sodium);
        }
        s->r.report.held = rows[i].held;
        OK(world_publish(&s->w, rows[i].house, &s->r, 0));
        publish_later(s, 150 + i, rows[i].day, normal, rows[i].later);
        char told[4] = "";
        for (size_t k = 0; k < sizeof orders / sizeof *orders; k++) {
            told[k] = omission_of(s, orders[k]);
        }
        if (strcmp(told, rows[i].told) != 0) {
            fail_msg("row %u gives %s", i, told);
        }
    }
}

static void
a_corrected_report_keeps_its_critical_mark(void **state)
{
    struct asked *s = *state;
    begin_report(s, 170, 12);
    s->r.report.status = text_of("corrected");
    add(s, (struct value){"LAB.K", "6.9", "3.5-5.3"})->status = s->r.report.status;
    add(s, sodium);
    OK(world_publish(&s->w, 0, &s->r, 0));
    assert_int_equal(omission_of(s, "LAB.TSH"), 'c');
    assert_int_equal(omission_of(s, "LAB.NA"), 'c');
    assert_int_equal(omission_of(s, "LAB.K"), '.');
}

static void
a_remark_does_not_hide_the_recheck_before_it(void **state)
{
    static const struct value normal = {"LAB.K", "4.2", "3.5-5.3"};
    struct asked *s = *state;
    for (unsigned is_rechecked = 0; is_rechecked < 2; is_rechecked++) {
        bool alarms;
        begin_report(s, 171 + is_rechecked, 11);
        add(s, (struct value){"LAB.K", "6.9", "3.5-5.3"});
        OK(world_publish(&s->w, 0, &s->r, 0));
        publish_later(s, 171 + is_rechecked, 11, normal, is_rechecked ? FINAL : WORDS);
        publish_later(s, 171 + is_rechecked, 12, normal, WORDS);
        assert_int_equal(window_of(s, "LAB.TSH", &alarms), "w."[is_rechecked]);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {TEST(only_a_recheck_shuts_the_window),
                                       TEST(a_plain_lookup_says_what_it_leaves_out),
                                       TEST(a_corrected_report_keeps_its_critical_mark),
                                       TEST(a_remark_does_not_hide_the_recheck_before_it)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
