/* Goal: an order's dangers, its window and its proposal follow danger.h, attention.h and the
 * table "The order page" of RESULTS.md.  Method: tables of orders with one line, which are put
 * together in memory.
 *
 * "K lapsed | K critical 90d; unresolved INR" is the line with the facts of its look-up, and
 * then the rows.  A row is another hospital's opened value of yesterday unless its words, which
 * the functions below take, say otherwise. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/attention.h"
#include "tests/web/written_answer.h"
#include "tests/whole/phrases.h"

enum { ROWS_MAX = 4 };

static struct {
    struct order_model order;
    struct line line;
    struct line_part parts[ROWS_MAX];
    struct line_entry entries[ROWS_MAX], others[ROWS_MAX];
    struct order_row results[ROWS_MAX], unresolved[ROWS_MAX], examinations[ROWS_MAX];
    struct order_answer source;
    Hr__Answer__Lookup lookup;
    long long leaf_count;
} made;

static void *
zeroed(size_t bytes)
{
    return memset(report_alloc(phrase_memory, bytes), 0, bytes);
}

static void *
message(const ProtobufCMessageDescriptor *descriptor)
{
    void *m = zeroed(descriptor->sizeof_message);
    protobuf_c_message_init(descriptor, m);
    return m;
}

static int64_t
days_ago_s(int days)
{
    return FIXTURE_NOW - days * INT64_C(86400);
}

static struct caveat_list *
take_caveat(char *phrase)
{
    struct caveat *c = zeroed(sizeof *c + 1);
    c->kind = phrase_take(phrase, "silent") ? CAVEAT_KIND_silent : CAVEAT_KIND_related_critical;
    c->severity = phrase_take(phrase, "grave-caveat") ? CAVEAT_CRITICAL : CAVEAT_INFO;
    c->acknowledge = phrase_take(phrase, "unread-correction") ? "a decision" : NULL;
    c->against = strstr(phrase, "warned") != NULL;
    c->network = phrase_take(phrase, "of-other-network") ? "city" : NULL;
    c->footnote = phrase_take(phrase, "footnote");
    if (phrase_take(phrase, "about-first-inr")) {
        c->quoted = (struct quoted_value){"", phrase_code("INR"), 0};
    }

    struct caveat_list *list = zeroed(sizeof *list);
    list->first = c;
    list->rechecked = phrase_take(phrase, "rechecked");
    list->lasts = phrase_take(phrase, "lasts");
    return list;
}

static unsigned
take_causes(char *phrase)
{
    static const struct {
        const char *word;
        enum cause cause;
    } words[] = {{"critical", CAUSE_CRITICAL},
                 {"changed", CAUSE_CHANGED},
                 {"groups-differ", CAUSE_GROUPS_DIFFER},
                 {"warned", CAUSE_WARNING},
                 {"abnormal", CAUSE_ABNORMAL},
                 {"narrative", CAUSE_IN_WORDS},
                 {"too-old", CAUSE_TOO_OLD},
                 {"newborn", CAUSE_JUDGEMENT},
                 {"emergency", CAUSE_URGENT}};
    unsigned causes = 0;
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (phrase_take(phrase, words[i].word)) {
            causes |= words[i].cause;
        }
    }
    return causes;
}

static Hr__Answer__Result *
take_result(char *phrase)
{
    Hr__Answer__Result *o = message(&hr__answer__result__descriptor);
    o->own = phrase_take(phrase, "own");
    o->paper = phrase_take(phrase, "paper");
    o->entered_earlier = phrase_take(phrase, "entered-earlier");
    o->monitoring = phrase_take(phrase, "monitoring");
    const bool is_other_assay = phrase_take(phrase, "other-assay");
    o->unjudged = is_other_assay || phrase_take(phrase, "may-be-ordered");
    o->answers = text_of(hr_answer_name(is_other_assay ? HR_ANSWERS_NOT : HR_ANSWERS_PERHAPS));

    const int arrived_days = phrase_take_number(phrase, "d-arrived", -1);
    if (arrived_days >= 0) {
        o->not_after = days_ago_s(arrived_days);
    } else {
        o->examined = days_ago_s(phrase_take_number(phrase, "d", 1));
        o->examined_ms = o->examined * 1000;
    }

    o->row = message(&hr__answer__row__descriptor);
    o->row->counts_as_recheck = !phrase_take(phrase, "preliminary");
    o->row->remeasured = phrase_take(phrase, "remeasured");
    o->row->rechecked = phrase_take(phrase, "rechecked-in-answer");
    return o;
}

static void
add_row(char *phrase)
{
    struct order_values *a = &made.order.answer;
    struct order_rows *list = &a->results;
    if (phrase_take(phrase, "unresolved")) {
        list = &a->unresolved;
    } else if (phrase_take(phrase, "listed")) {
        list = &a->examinations;
    }

    struct order_row *r = &list->at[list->count++];
    Hr__Answer__Result *o = take_result(phrase);
    *r = (struct order_row){.result = o,
                            .details = o->row,
                            .origin = phrase_take(phrase, "other-log") ? "h1" : "",
                            .report_id = "",
                            .leaf = made.leaf_count++,
                            .at_ms = o->examined_ms};
    r->caveats = take_caveat(phrase);
    r->causes = take_causes(phrase);
    r->abnormal = (r->causes & CAUSE_ABNORMAL) != 0;
    r->critical = (r->causes & CAUSE_CRITICAL) != 0;
    r->in_words = (r->causes & CAUSE_IN_WORDS) != 0;
    r->issuer = "h0";
    r->alarm = phrase_take(phrase, "alarm");
    r->source = phrase_take(phrase, "own-ward") ? ROW_OF_WARD : ROW_OF_OTHER;
    r->known = r->source == ROW_OF_WARD || phrase_take(phrase, "known");
    r->void_value = phrase_take(phrase, "cancelled");
    r->carried = phrase_take(phrase, "carried");
    if (phrase_take(phrase, "accepted")) {
        r->outcome = ROW_ACCEPTED;
    } else if (phrase_take(phrase, "repeated")) {
        r->outcome = ROW_REPEATED;
    }
    r->opened = !phrase_take(phrase, "closed");
    if (!r->opened || phrase_take(phrase, "unordered")) {
        o->row = NULL;
    }

    if (o->unjudged) {
        made.others[made.line.other_count++].row = r;
    } else if (list == &a->results && !phrase_take(phrase, "in-no-line")) {
        made.entries[made.line.entry_count++].row = r;
    }

    const Hr__Report *report = phrase_report(phrase);
    r->item = r->asked = o->item = report->n_items > 0 ? report->items[0]->code : text_of("");
}

/* The inventory has a laboratory report of today, and perhaps an examination after it. */
static Hr__Answer__Inventory *
take_inventory(char *phrase)
{
    static Hr__Answer__Listed *reports[2];
    const int examined_days = phrase_take_number(phrase, "d-examination", -1);
    const int count = phrase_take_number(phrase, "-in-inventory", examined_days < 0 ? -1 : 2);
    if (count < 0) {
        return NULL;
    }

    reports[0] = message(&hr__answer__listed__descriptor);
    reports[0]->examined = days_ago_s(0);
    reports[1] = message(&hr__answer__listed__descriptor);
    reports[1]->examined = days_ago_s(examined_days);
    reports[1]->examination = true;

    Hr__Answer__Inventory *inventory = message(&hr__answer__inventory__descriptor);
    inventory->recent = reports;
    inventory->n_recent = (size_t)count;
    return inventory;
}

static void
take_lookup(char *phrase)
{
    static Hr__Answer__Asked *asked;
    static Hr__Answer__Unseen *unseen;
    static Hr__Answer__Recent *recent;
    Hr__Answer__Lookup *a = &made.lookup;
    hr__answer__lookup__init(a);
    a->at = FIXTURE_NOW;
    a->all = phrase_take(phrase, "--all");

    asked = message(&hr__answer__asked__descriptor);
    asked->unread = phrase_take(phrase, "beyond-limit");
    a->items = &asked;
    a->n_items = 1;

    const int unmapped_days = phrase_take_number(phrase, "d-unmapped", 0);
    unseen = message(&hr__answer__unseen__descriptor);
    unseen->reports = unmapped_days > 0;
    unseen->newest = unmapped_days > 0 ? days_ago_s(unmapped_days) : 0;
    a->unseen = &unseen;
    a->n_unseen = unmapped_days > 0 || phrase_take(phrase, "never-heard");

    const int report_days = phrase_take_number(phrase, "d-other-report", 0);
    recent = message(&hr__answer__recent__descriptor);
    recent->examined = days_ago_s(report_days);
    a->recent_reports = &recent;
    a->n_recent_reports = report_days > 0;

    a->inventory = take_inventory(phrase);
    made.source.told.answer = a;
    made.source.basis_form = phrase_take(phrase, "needs-basis") ? json_true() : NULL;
    made.source.news.interrupts = phrase_take(phrase, "other-network");
}

/* The words that remain are the line's parts.  One in Chinese is not understood. */
static void
take_line(char *phrase)
{
    struct line *l = &made.line;
    *l = (struct line){.parts = made.parts, .entries = made.entries, .others = made.others};
    l->lapsed = phrase_take(phrase, "lapsed");
    l->waives = phrase_take(phrase, "waives");
    l->urgent = phrase_take(phrase, "emergency");
    l->offer = phrase_take(phrase, "offered") ? OFFER_ACCEPTABLE : OFFER_NOTHING;

    FOR_PARTS (name, phrase, " ") {
        assert_false(islower((unsigned char)name[0]));
        const bool understood = phrase_code(name)[0] != '\0';
        l->parts[l->part_count++] =
            (struct line_part){.given = name,
                               .understood = understood,
                               .item = understood ? phrase_code(name) : NULL};
        made.order.searched |= understood;
    }
    made.order.at = l;
    made.order.count = l->part_count > 0;
}

static const struct order_model *
make_order(const char *given)
{
    char *head = phrase_copy(given);
    head[strcspn(given, "|")] = '\0';
    memset(&made, 0, sizeof made);
    made.order.answer = (struct order_values){.source = &made.source,
                                              .lookup = &made.lookup,
                                              .caveats = take_caveat(head),
                                              .results.at = made.results,
                                              .unresolved.at = made.unresolved,
                                              .examinations.at = made.examinations};
    take_lookup(head);
    take_line(head);

    FOR_PARTS (row, given + strlen(head) + 1, ";") {
        add_row(row);
    }
    made.line.danger = danger_of_line(&made.order.answer, &made.line, DANGERS_ALL);
    made.line.new_danger = danger_of_line(&made.order.answer, &made.line, DANGERS_NEW);
    return &made.order;
}

/* ---- dangers ---- */

static void
danger(const char *given)
{
    static const char *const names[] = {
        [DANGER_NONE] = "none", [DANGER_NOTABLE] = "notable", [DANGER_GRAVE] = "grave"};
    see_word(names[make_order(given)->at->danger]);
}

static void
a_lines_own_results_are_a_danger_until_their_recheck(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a normal value", "K | K", "none"},
        {"a critical value of 90 days", "K | K critical 90d", "grave"},
        {"one of 91 days", "K | K critical 91d", "none"},
        {"a marked change", "CREA | CREA changed 90d", "grave"},
        {"an abnormal value of 7 days", "K | K abnormal 7d", "notable"},
        {"one of 8 days", "K | K abnormal 8d", "none"},
        {"the ward monitors an abnormal value", "K | K abnormal monitoring", "none"},
        {"it monitors a critical one", "K | K critical monitoring", "grave"},
        {"she knows a critical one", "K | K critical known", "grave"},
        {"a related critical value", "PT | INR unresolved", "grave"},
        {"the inpatient's own hospital measured that", "PT | INR unresolved own-ward", "none"},
        {"a narrative report", "SMEAR | SMEAR narrative 7d", "notable"},
        {"the worst value counts", "K NA | K critical; NA abnormal", "grave"},
        {"a value that is no result of the answer", "K | K critical unordered", "grave"},
        {"the report is not open", "K | K critical closed", "none"},
        {"it is the asker's own", "K | K critical own", "none"},
        {"the physician typed it from paper", "K | K critical paper", "none"},
        {"it is cancelled", "K | K critical cancelled", "none"},
        {"it was rechecked", "K | K critical rechecked", "none"},
        {"only the answer knows of the recheck", "K | K critical rechecked-in-answer", "none"},
        {"a negative antibody screen follows a positive one",
         "IAT | IAT abnormal lasts rechecked-in-answer", "notable"},
        {"nothing ends differing blood groups", "ABO | ABO groups-differ own rechecked 300d",
         "grave"},
    };
    assert_phrases(rows, danger);
}

static void
the_other_assay_is_a_danger_until_the_ordered_one_follows_after_a_week(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing follows", "TNT | TNI other-assay critical 20d", "grave"},
        {"the ordered assay follows within the week", "TNT | TNT; TNI other-assay critical 7d",
         "grave"},
        {"it follows an older value", "TNT | TNT; TNI other-assay critical 8d", "none"},
        {"both are of one draw", "TNT | TNT 20d; TNI other-assay critical 20d", "grave"},
        {"a normal one ends no danger", "TNT | TNT critical; TNI other-assay", "grave"},
        {"a report without a verdict is no other assay", "TNT | TNI may-be-ordered abnormal",
         "none"},
    };
    assert_phrases(rows, danger);
}

static void
an_unordered_critical_value_is_a_danger_for_the_lines_that_it_concerns(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the same draw of 90 days", "TSH | TSH 90d; unresolved K 90d", "grave"},
        {"the same draw of 91 days", "TSH | TSH 91d; unresolved K 91d", "none"},
        {"the line's value of that draw was rechecked",
         "TSH | TSH 20d rechecked; unresolved K 20d", "none"},
        {"another draw", "TSH | TSH 21d; unresolved K 20d", "none"},
        {"a related test of 30 days", "PT | unresolved INR 30d", "grave"},
        {"a related test of 31 days", "PT | unresolved INR 31d", "none"},
        {"the line has a newer value", "PT | PT; unresolved INR 20d", "none"},
        {"it has an older one", "PT | PT 21d; unresolved INR 20d", "grave"},
        {"the newer one is preliminary", "PT | PT preliminary; unresolved INR 20d", "grave"},
        {"it is a remark", "PT | PT narrative 10d; unresolved INR 20d", "grave"},
        {"it is of an unrelated part", "PT K | K; unresolved INR 20d", "grave"},
        {"an unknown line, within 30 days", "某项 | unresolved K 30d", "grave"},
        {"an unknown line, after 31 days", "某项 | unresolved K 31d", "none"},
    };
    assert_phrases(rows, danger);
}

/* ---- the window ---- */

/* See "line" if the line opens the window, "window" if something else does, "news" if the order
 * only has news, and otherwise "nothing". */
static void
attention(const char *given)
{
    const struct order_model *order = make_order(given);
    const bool line = order->count > 0 && order_line_interrupts(&order->answer, order->at);
    const bool window = order_interrupts(order), news = order_has_news(order);
    assert_true(window || !line);
    assert_true(news || !window);

    if (window) {
        see_word(line ? "line" : "window");
    } else {
        see_word(news ? "news" : "nothing");
    }
}

static void
a_line_opens_the_window_for_a_decision_or_a_danger(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing was found", "K |", "nothing"},
        {"an offer", "K offered | K", "line"},
        {"a result that cannot be accepted", "K | K", "news"},
        {"the offer is past the network's limit", "K offered lapsed | K 20d", "news"},
        {"accepting would waive a part", "K NA offered waives | K", "news"},
        {"no time limit silences a danger", "K offered lapsed | K critical 20d", "line"},
        {"a report may be the ordered examination", "CT.HEAD.PLAIN | may-be-ordered 90d",
         "line"},
        {"an unknown line and a report of 7 days", "某项 7d-other-report |", "line"},
        {"an unknown line and one of 8 days", "某项 8d-other-report |", "news"},
        {"an unknown line and no report", "某项 |", "nothing"},
        {"a bare modality and its report of 90 days", "超声 | listed US.THYROID 90d", "line"},
        {"that report after 91 days", "超声 | listed US.THYROID 91d", "nothing"},
        {"a report of another modality", "超声 | listed CT.HEAD.PLAIN 40d", "nothing"},
        {"the line is no bare modality", "K | listed US.THYROID 40d", "nothing"},
        {"the modality is only one of its parts", "超声 K | listed US.THYROID 40d", "nothing"},
    };
    assert_phrases(rows, attention);
}

static void
a_row_opens_the_window_for_a_warning_that_still_matters(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an unread correction at any age", "K | K unread-correction remeasured 200d", "line"},
        {"a grave caveat of 90 days", "K | K grave-caveat 90d", "line"},
        {"one of 91 days", "K | K grave-caveat 91d", "news"},
        {"its value was measured again", "K | K grave-caveat remeasured", "news"},
        {"a banner, even of the asker's own value", "K | K alarm own", "line"},
        {"unless she is an inpatient", "K | K alarm own own-ward", "nothing"},
        {"an acceptance is carried over from an earlier page", "K | K carried accepted",
         "line"},
        {"a repeat is carried over", "K | K carried repeated", "news"},
        {"the acceptance was made on this page", "K | K accepted", "news"},
        {"a warning of 7 days", "K | K warned 7d", "line"},
        {"she knows the value, but the warning stays", "K | K warned known", "line"},
        {"she knows a marked change", "K | K changed known", "news"},
        {"she knows the other assay's danger", "TNT | TNI other-assay critical known", "news"},
        {"she knows the critical value that it quotes",
         "PT | unresolved INR critical known; PT warned about-first-inr", "news"},
        {"she does not", "PT | unresolved INR critical; PT warned about-first-inr", "line"},
        {"she knows a harmless value", "PT | unresolved INR known; PT warned about-first-inr",
         "line"},
        {"she knows another entry",
         "PT | PT warned about-first-inr; unresolved INR critical known", "line"},
        {"she knows one of another log",
         "PT | unresolved INR critical known other-log; PT warned about-first-inr", "line"},
        {"she knows another test",
         "PT | unresolved K critical known; PT warned about-first-inr", "line"},
        {"a marked change is in no line", "K | CREA changed in-no-line", "window"},
        {"a paper of an earlier day", "K | K warned entered-earlier", "news"},
        {"it has a critical value", "K | K warned entered-earlier critical paper", "line"},
        {"the ward monitors that", "K | K warned entered-earlier critical paper monitoring",
         "news"},
        {"a warning of 8 days", "K | K warned 8d", "news"},
        {"the warned value is the asker's own", "K | K warned own", "nothing"},
        {"it has no verdict", "TNT | TNI warned other-assay", "news"},
        {"it was measured again", "K | K warned remeasured", "news"},
        {"a closed report of the test, of 90 days", "K | K closed 90d", "line"},
        {"one of 91 days", "K | K closed 91d", "news"},
        {"a closed report of any test, of 7 days", "K | closed in-no-line 7d", "window"},
        {"such a report of 8 days", "K | closed in-no-line 8d", "news"},
        {"an undated report arrived 8 days ago", "K | K closed 8d-arrived", "news"},
        {"one with a grave caveat arrived 91 days ago", "K | closed grave-caveat 91d-arrived",
         "news"},
        {"all reports were asked for", "--all | K own in-no-line 200d", "window"},
    };
    assert_phrases(rows, attention);
}

static void
the_lookup_opens_the_window_if_it_may_have_missed_a_recent_result(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the physician must state a basis", "K needs-basis |", "window"},
        {"another network has something to decide", "K other-network |", "window"},
        {"a result is beyond a limit", "K beyond-limit |", "window"},
        {"a grave caveat", "K grave-caveat |", "window"},
        {"it is an inpatient's own critical value",
         "K grave-caveat about-first-inr | unresolved INR critical own-ward", "nothing"},
        {"it is an outside one", "K grave-caveat about-first-inr | unresolved INR critical",
         "window"},
        {"it is another network's", "K grave-caveat of-other-network |", "nothing"},
        {"an unread correction", "K unread-correction |", "window"},
        {"a silent hospital has a recent entry", "K silent |", "window"},
        {"it has none", "K silent footnote never-heard |", "news"},
        {"unmapped results of 90 days", "K 90d-unmapped |", "window"},
        {"unmapped results of 91 days", "K 91d-unmapped |", "news"},
        {"they may be of the ordered modality", "超声 20d-unmapped |", "window"},
        {"they may be anything without an order", "20d-unmapped |", "window"},
        {"the order names no test", "某项 20d-unmapped |", "news"},
        {"the list of reports opens no window", "K 1-in-inventory |", "news"},
        {"that list is empty", "K 0-in-inventory |", "nothing"},
        {"a searched order has an old report of other tests", "K 40d-other-report |",
         "nothing"},
        {"nothing was searched", "|", "news"},
        {"all reports were searched", "--all |", "nothing"},
    };
    assert_phrases(rows, attention);
}

static void
an_emergency_opens_the_window_for_an_examination_of_today_or_yesterday(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an examination of today", "K emergency 0d-examination |", "window"},
        {"one of yesterday", "K emergency 1d-examination |", "window"},
        {"one of the day before", "K emergency 2d-examination |", "news"},
        {"the order is no emergency", "K 0d-examination |", "news"},
        {"a laboratory report of today", "K emergency 1-in-inventory |", "news"},
        {"no report is listed", "K emergency |", "nothing"},
    };
    assert_phrases(rows, attention);
}

/* ---- the proposal ---- */

static void
proposal(const char *given)
{
    const struct proposal *p = offer_decide(take_causes(phrase_copy(given)));
    SEE("%s: %s", offer_name(p->offer), p->name);
}

static void
the_gravest_cause_decides_and_any_cause_ends_preselection(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing speaks against it", "", "preselected: none"},
        {"an emergency", "emergency", "acceptable: urgent"},
        {"a newborn's value", "newborn", "acceptable: never_preselected"},
        {"differing blood groups", "groups-differ newborn", "shown: groups_differ"},
        {"a critical value", "abnormal critical", "shown: critical"},
        {"an old abnormal value", "abnormal too-old", "repeat: too_old"},
    };
    assert_phrases(rows, proposal);
}

static struct policy_set *policy;

/* See the choice with which the page opens.  The order is of potassium, and the whole model is
 * made from one result that is past Huren's age limit. */
static void
first_choice(const char *given)
{
    static const char *const choices[] = {
        [LINE_UNDECIDED] = "nothing", [LINE_ACCEPT] = "accept", [LINE_REPEAT] = "repeat"};
    char *phrase = phrase_copy(given);
    const bool is_lapsed = phrase_take(phrase, "lapsed");
    const bool is_urgent = phrase_take(phrase, "emergency");
    const bool was_accepted = phrase_take(phrase, "accepted-before");
    const char *verdict = phrase + strspn(phrase, " ");
    json_auto_t *found =
        json_pack("{s:[{s:s}],s:[{s:s,s:s,s:s,s:b,s:[{s:s}],s:[{s:s,s:s}]}]}", "items", "item",
                  "LAB.K", "results", "item", "LAB.K", "value", "4.1", "examined_at",
                  "2026-12-23", "lapsed", is_lapsed, "caveats", "kind", "too_old", "decisions",
                  "verdict", verdict, "decided", "d/0");
    json_auto_t *lines =
        json_pack("[{s:[{s:[s],s:b}]}]", "parts", "items", "LAB.K", "urgent", is_urgent);

    struct order_answer *answer = written_answer(found, policy);
    answer->told.answer->results[0]->accepted_at = was_accepted;
    struct order_model order;
    OK(order_model_make(answer, &(struct order_state){.lines = lines}, &order));
    SEE("%s, %s", choices[order.at->choice],
        line_needs_answer(order.at) ? "asked" : "optional");
    order_model_free(&order);
    order_answer_release(answer);
}

static void
repeat_is_preselected_for_an_old_result_that_needs_an_answer(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the regulation still requires recognition", "must", "repeat, asked"},
        {"it still recommends it", "should", "repeat, asked"},
        {"it only permits it", "may", "nothing, optional"},
        {"the result is past every limit", "lapsed must", "nothing, optional"},
        {"the visit has accepted it", "accepted-before may", "repeat, asked"},
        {"even past every limit", "accepted-before lapsed may", "repeat, asked"},
        {"an emergency", "emergency must", "nothing, optional"},
    };
    char error[256];
    OK(policy_set_load_embedded(&policy, error, sizeof error));
    assert_phrases(rows, first_choice);
    policy_set_free(policy);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lines_own_results_are_a_danger_until_their_recheck),
        cmocka_unit_test(
            the_other_assay_is_a_danger_until_the_ordered_one_follows_after_a_week),
        cmocka_unit_test(
            an_unordered_critical_value_is_a_danger_for_the_lines_that_it_concerns),
        cmocka_unit_test(a_line_opens_the_window_for_a_decision_or_a_danger),
        cmocka_unit_test(a_row_opens_the_window_for_a_warning_that_still_matters),
        cmocka_unit_test(the_lookup_opens_the_window_if_it_may_have_missed_a_recent_result),
        cmocka_unit_test(
            an_emergency_opens_the_window_for_an_examination_of_today_or_yesterday),
        cmocka_unit_test(the_gravest_cause_decides_and_any_cause_ends_preselection),
        cmocka_unit_test(repeat_is_preselected_for_an_old_result_that_needs_an_answer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
