/* stories.h: tells a real publisher a few messages, and shows its current results.  Pass
 * own_close as the group's teardown.  Include after cmocka.h.
 *
 * "K=4 NA=140; K=5 waits" is two messages about one report.  Each is a report as in phrases.h,
 * with the further words that the functions below take, and is made a minute after the one
 * before.  The steps "out" and "in" are the patient's opt-out and opt-in. */
#ifndef TESTS_PUBLISH_STORIES_H
#define TESTS_PUBLISH_STORIES_H

#include "node/results/publish/awaiting.h"
#include "node/results/publish/opt_out_act.h"
#include "node/results/publish/persons.h"
#include "tests/lookup/studies.h"
#include "tests/publish/own_log.h"

/* The first message is made at 10:00 on the day before FIXTURE_NOW. */
#define STORY_BEGIN_S ((PHRASE_TODAY - 1) * INT64_C(86400) + 2 * 3600)

/* "lis/保密/1" is a source, a heading and a text.  A dash stands for an empty one. */
static inline struct secrecy_cell
story_cell(const char *given)
{
    const char *parts[3] = {"", "", ""};
    size_t count = 0;
    FOR_PARTS (part, given, "/") {
        assert_true(count < 3);
        parts[count++] = strcmp(part, "-") == 0 ? "" : part;
    }
    return secrecy_cell_of(parts[0], text_view(parts[1]), text_view(parts[2]));
}

/* "label" is a label outside any table, and "cell:" and "allow:" list cells with commas. */
static inline struct secrecy
story_secrecy(char *phrase)
{
    struct secrecy row = {.has_other_label = phrase_take(phrase, "label")}, report = {0};
    FOR_PARTS (cell, phrase_take_text(phrase, "cell:"), ",") {
        secrecy_restrict(&row, story_cell(cell));
    }
    FOR_PARTS (cell, phrase_take_text(phrase, "allow:"), ",") {
        secrecy_allow(&row, story_cell(cell));
    }

    secrecy_join(&report, &row);
    report.is_labelled =
        phrase_take(phrase, "bare-label") || row.has_other_label || row.restricting.count > 0;
    report.is_explained = strstr(phrase, "HIVAB") != NULL;
    json_auto_t *sent = secrecy_encode(&report);
    return secrecy_decode(sent);
}

static inline Hr__Patient *
story_patient(char *phrase)
{
    static const struct {
        const char *word;
        unsigned identifier;
    } documents[] = {{"other-card", OTHER_CARD}, {"passport", PASSPORT}, {"cardless", 0}};
    unsigned identifier = CARD;
    for (size_t i = 0; i < sizeof documents / sizeof *documents; i++) {
        if (phrase_take(phrase, documents[i].word)) {
            identifier = documents[i].identifier;
        }
    }

    struct world_report *holder = report_alloc(phrase_memory, sizeof *holder);
    own_report(holder, "", identifier);
    if (phrase_take(phrase, "other-name")) {
        holder->patient.name = text_of("LI^SI");
    } else if (phrase_take(phrase, "nameless")) {
        holder->patient.name = text_of("");
    }
    return phrase_take(phrase, "no-patient") ? NULL : &holder->patient;
}

/* "2m" is made in that minute, and "30s" sent so much later.  An `undated` message states no
 * time at all. */
static inline struct publish_message
story_message(char *phrase, int minute)
{
    minute = phrase_take_number(phrase, "m", minute);
    struct publish_message message = {.secrecy = story_secrecy(phrase),
                                      .is_tentative = phrase_take(phrase, "draft"),
                                      .polled = phrase_take(phrase, "polled"),
                                      .retried = phrase_take(phrase, "retried"),
                                      .reopens = phrase_take(phrase, "reopens"),
                                      .sent_s = STORY_BEGIN_S + 60 * minute};
    message.withdraw = phrase_take(phrase, "void") ? REASON_CANCELLED : 0;
    message.pending = phrase_take(phrase, "waits") ? PENDING_VALUES : PENDING_NOT;
    message.owner = phrase_take(phrase, "stand-in") ? "quarantine" : NULL;
    message.returning = phrase_take(phrase, "early") ? RETURNING_EARLY : RETURNING_STANDS;
    if (phrase_take(phrase, "unexplained")) {
        message.pending = PENDING_MEANING;
    }

    const bool is_undated = phrase_take(phrase, "undated");
    if (is_undated || phrase_take(phrase, "only-reported")) {
        message.sent_s = 0;
    } else if (phrase_take(phrase, "sent-tomorrow")) {
        message.sent_s = FIXTURE_NOW + 86400;
    }
    message.sent_s += phrase_take_number(phrase, "s", 0);
    const int age_days = phrase_take(phrase, "reported-tomorrow") ? -1 : 1;

    const bool is_sensitive = phrase_take(phrase, "mapped-sensitive");
    const bool is_of_clinic = phrase_take(phrase, "clinic");
    Hr__Patient *patient = story_patient(phrase);
    Hr__Report *report = phrase_report(phrase);
    char reported[40];
    (void)snprintf(reported, sizeof reported, "%.11s10:%02d:00+08:00", phrase_time(age_days, 0),
                   minute);
    report->reported_at = phrase_copy(is_undated ? "" : reported);
    report->format = 1;
    report->patient = patient;
    report->institution = text_of(is_of_clinic ? "c1" : "h0");
    report->held = message.secrecy.is_labelled || is_sensitive;
    if (report->report_id[0] == '\0') {
        report->report_id = text_of("R2027000001");
    }
    message.report = report;
    return message;
}

static inline void
story_step(char *step, int minute)
{
    const bool is_out = phrase_take(step, "out");
    if (is_out || phrase_take(step, "in")) {
        static struct opt_out_state state;
        memset(&state, 0, sizeof state);
        own_index();
        OK(opt_out_act(&own.publisher, own_identifier(CARD), is_out ? OPT_OUT : OPT_IN,
                       &state));
        own_index();
    } else {
        (void)own_send(story_message(step, minute));
    }
}

/* Tell the publisher of own_reset a story. */
static inline void
story_tell(const char *given)
{
    int minute = 0;
    FOR_PARTS (step, given, ";") {
        story_step(step, ++minute);
    }
}

/* Return a leaf's report if it is current, or else NULL. */
static inline const Hr__Report *
story_current(uint64_t leaf)
{
    struct ledger_row row;
    struct reopened opened;
    if (ledger_get(own.txn, own.log, leaf, &row) != STATUS_OK || !ledger_is_live(&row)) {
        return NULL;
    }
    OK(persons_open(&own.publisher, &row, &opened));
    return opened.report;
}

static inline const char *
story_mark(const Hr__Item *item)
{
    static const char *const awaited[] = {[AWAITING_VALUE] = "-changed",
                                          [AWAITING_CRITICAL] = "-critical",
                                          [AWAITING_PATIENT] = "-misfiled"};
    if (awaiting_of(item) != AWAITING_NOTHING) {
        return awaited[awaiting_of(item)];
    }
    if (item->being_corrected) {
        return "-uncertain";
    }
    return item->doubtful ? "?" : "";
}

/* Observe the current values with their marks.  A restricted one stands in brackets. */
static inline void
see_current(void)
{
    for (uint64_t leaf = 0; leaf < own.publisher.next; leaf++) {
        const Hr__Report *report = story_current(leaf);
        for (size_t i = 0; report != NULL && i < report->n_items; i++) {
            const bool is_held = own_row(leaf).held;
            see_word(is_held ? "[" : "");
            SEE("%s%s%s", report->items[i]->value, story_mark(report->items[i]),
                is_held ? "]" : "");
        }
    }
}

#endif
