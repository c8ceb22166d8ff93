/* plans.h: tables whose rows tell what a message does to the published entries.  Include after
 * cmocka.h.
 *
 * "K=4.1 NA=140 | K=4.2" gives "correct 1: 4.2; rest: 140".  The last part is the message.  The
 * parts before it are the entries 1, 2 and so on, unless they are `replaced` or an
 * `earlier-withdrawal`.  Entries were reported and sent at 10, and the message at 11.  The
 * words are those of phrases.h and those that the functions below take; "~" is a blank.
 *
 *   correct, withdraw   Those who used the entry get a notice.
 *   retire              The entry is withdrawn, because another one has its newer version.
 *   confirm, doubt      The entry is replaced without a notice.  "?" marks a doubtful value.
 *   rest, new           An entry has the untouched results of a replaced one, or new ones. */
#ifndef TESTS_PUBLISH_PLANS_H
#define TESTS_PUBLISH_PLANS_H

#include "node/results/publish/plan.h"
#include "tests/whole/phrases.h"

#define OLDER " 9at"
#define SAME_TIME " 10at"
#define UNDATED " 0at"
#define OTHER_PROGRAM " program:HIS"

enum { PLAN_PARTS_MAX = 9, PLAN_ITEMS_MAX = 8 };

struct story {
    struct standing entries[PLAN_PARTS_MAX], replaced[PLAN_PARTS_MAX];
    struct withdrawal withdrawals[PLAN_PARTS_MAX];
    bool replayed[PLAN_ITEMS_MAX];
    struct publish_message message;
    struct plan_input in;
    const char *shown; /* "show:unit:" adds that field to each value of the outcome. */
};

static const uint8_t story_key[KEY_BYTES];

/* The hour 0 stands for a time that is not stated. */
static inline int64_t
story_seconds(int hour)
{
    return hour == 0 ? 0 : (int64_t)(PHRASE_TODAY - 1) * 86400 + (int64_t)(hour - 8) * 3600;
}

/* Take a word that begins with `label`, and return the rest of it, or NULL. */
static inline char *
story_take_text(char *phrase, const char *label)
{
    FOR_PARTS (word, phrase, " ") {
        if (text_begins(text_view(word), label) && phrase_take(phrase, word)) {
            return word + strlen(label);
        }
    }
    return NULL;
}

static inline char **
story_field(Hr__Report *report, Hr__Item *item, const char *word)
{
    const struct {
        const char *label;
        char **field;
    } fields[] = {{"item:", &item->code},
                  {"sub:", &item->sub_id},
                  {"method:", &item->method},
                  {"state:", &item->specimen_state},
                  {"own-order:", &item->service_code},
                  {"own-specimen:", &item->specimen},
                  {"order:", &report->service_code},
                  {"site:", &report->body_site},
                  {"link:", &report->link},
                  {"patient:", &report->patient->name},
                  {"born:", &report->patient->birth_date},
                  {"sex:", &report->patient->sex}};
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (text_begins(text_view(word), fields[i].label)) {
            return fields[i].field;
        }
    }
    return phrase_field(report, item, word);
}

/* Take the words that describe the whole report and are no text field. */
static inline Hr__Report *
story_header(char *phrase)
{
    Hr__Report *report = phrase_report("");
    report->examined_at = phrase_time(1, phrase_take_number(phrase, "h", 8));
    report->held = phrase_take(phrase, "restricted");
    report->images = phrase_take(phrase, "has-images");
    report->reviewed = phrase_take(phrase, "reviewed");
    report->protocol_complete = phrase_take(phrase, "complete");
    report->detector_rows = (uint32_t)phrase_take_number(phrase, "-slice", 0);

    char *hash = story_take_text(phrase, "file:");
    if (hash != NULL) {
        Hr__Attachment *file = report_alloc(phrase_memory, sizeof *file);
        hr__attachment__init(file);
        file->sha256 = hash;
        report->attachments = report_alloc(phrase_memory, sizeof *report->attachments);
        report->attachments[report->n_attachments++] = file;
    }
    return report;
}

static inline void
story_add_words(Hr__Report *report, const char *phrase)
{
    Hr__Item none = HR__ITEM__INIT, *item = &none;
    FOR_PARTS (word, phrase, " ") {
        for (char *blank = word; (blank = strchr(blank, '~')) != NULL;) {
            *blank = ' ';
        }
        char **field = story_field(report, item, word);
        if (field != NULL) {
            *field = strchr(word, ':') + 1;
        } else if (text_is_any(text_view(word), "preliminary|corrected")) {
            report->status = word;
        } else if (strcmp(word, "imaging") == 0) {
            report->kind = word;
        } else if (strcmp(word, "flagged") == 0) {
            item->critical = true;
        } else if (text_is_any(text_view(word), "doubtful|being-corrected")) {
            item->doubtful = true;
            item->being_corrected = strcmp(word, "being-corrected") == 0;
        } else if (strcmp(word, "rerun") == 0) {
            item->examined_at = phrase_time(1, 9);
        } else if (isupper((unsigned char)word[0]) || strchr(word, '=') != NULL) {
            item = phrase_item(report, word);
            item->examined_at = report->examined_at;
        } else {
            fail_msg("the word %s is unknown", word);
        }
    }
}

/* "9at" is short for "9reported 9sent".  With "9stamped", the report itself has its time of
 * sending.  Padding makes a report large, and is not shown. */
static inline Hr__Report *
story_report(char *phrase, int usual_hour, int64_t *sent_s)
{
    const int hour = phrase_take_number(phrase, "at", usual_hour);
    const int reported = phrase_take_number(phrase, "reported", hour);
    const int more_rows = phrase_take_number(phrase, "-padding-rows", 0);
    const size_t more_bytes = (size_t)phrase_take_number(phrase, "-padding-bytes", 0);
    const bool is_anonymous = phrase_take(phrase, "no-patient");
    const int stamped = phrase_take_number(phrase, "stamped", 0);
    *sent_s = story_seconds(phrase_take_number(phrase, "sent", stamped != 0 ? stamped : hour));

    Hr__Report *report = story_header(phrase);
    story_add_words(report, phrase);
    if (reported != 0) {
        report->reported_at = phrase_time(1, reported);
    }
    if (stamped != 0) {
        report->sent_at = phrase_time(1, stamped);
    }
    if (is_anonymous) {
        report->patient = NULL;
    }
    for (int i = 0; i < more_rows; i++) {
        assert_non_null(report_add_item(phrase_memory, report));
    }
    report->department = memset(report_alloc(phrase_memory, more_bytes + 1), 'x', more_bytes);
    return report;
}

/* "2waited" began to wait when entry 2 was the next one.  It first came in "5turn", and last in
 * "7last".  It is "dated" if one of its messages stated a time of sending. */
static inline struct delay
story_delay(char *phrase)
{
    struct delay delay = {.waited_from =
                              (uint64_t)phrase_take_number(phrase, "waited", -1) + 1};
    delay.first_turn = phrase_take_number(phrase, "turn", 0);
    delay.last_turn = phrase_take_number(phrase, "last", (int)delay.first_turn);
    delay.is_dated = phrase_take(phrase, "dated");
    return delay;
}

static inline struct standing
story_entry(char *phrase, uint64_t leaf)
{
    struct standing entry = {.leaf = leaf, .follows = NO_LEAF};
    entry.is_live = !phrase_take(phrase, "replaced");
    entry.held = phrase_take(phrase, "held");
    entry.delay = story_delay(phrase);
    entry.foreign = phrase_take(phrase, "foreign");
    entry.reading = story_take_text(phrase, "reading:");
    entry.doubted_s = story_seconds(phrase_take_number(phrase, "doubted", 0));
    if (phrase_take(phrase, "disputed")) {
        entry.doubted_s = DISPUTED_S;
    }
    entry.report = story_report(phrase, 10, &entry.sent_s);
    return entry;
}

static inline struct withdrawal
story_withdrawal(char *phrase)
{
    struct withdrawal w = {.reason = REASON_CANCELLED};
    const bool is_whole = phrase_take(phrase, "whole-order");
    w.unsaid = phrase_take(phrase, "in-process");
    w.took_nothing = phrase_take(phrase, "took-nothing");
    w.turn = phrase_take_number(phrase, "turn", 0);
    if (phrase_take(phrase, "wrong-patient")) {
        w.reason = REASON_WRONG_PATIENT;
    } else if (phrase_take(phrase, "in-error")) {
        w.reason = REASON_IN_ERROR;
    }
    int64_t sent_s;
    const Hr__Report *report = story_report(phrase, 10, &sent_s);
    uint64_t *tests = report_alloc(phrase_memory, report->n_items * sizeof *tests);
    uint64_t *values =
        report_alloc(phrase_memory, report->n_items * WITHDRAWAL_VALUE_HASHES * sizeof *values);
    for (size_t i = 0; i < report->n_items; i++) {
        tests[i] = withdrawal_test(story_key, report->items[i]);
        if (report->items[i]->value[0] != '\0') {
            withdrawal_name_value(story_key, &(struct result){report, report->items[i]},
                                  values + w.value_count);
            w.value_count += WITHDRAWAL_VALUE_HASHES;
        }
    }
    w.tests = tests;
    w.test_count = is_whole ? 0 : report->n_items;
    w.values = values;
    w.version = identity_version(report, sent_s);
    w.program = withdrawal_program(story_key, report);
    w.specimen = withdrawal_text(story_key, report->specimen);
    assert_true(
        identity_seconds(report->examined_at, &w.collected_first_s, &w.collected_last_s));
    return w;
}

static inline void
story_message(struct story *s, char *phrase)
{
    struct publish_message *m = &s->message;
    m->withdraw = phrase_take(phrase, "withdraw") ? REASON_IN_ERROR : 0;
    m->polled = phrase_take(phrase, "polled");
    m->uncoded = phrase_take(phrase, "uncoded");
    m->again = phrase_take(phrase, "remapped") ? 2 : 0;
    m->mapped_s = story_seconds(phrase_take_number(phrase, "mapped", 0));
    m->reading = story_take_text(phrase, "reading:");
    m->delay = story_delay(phrase);
    m->retried = m->delay.waited_from != 0 && !phrase_take(phrase, "copy");
    m->is_undated = phrase_take(phrase, "sent-is-arrival");
    m->unsays = phrase_take(phrase, "unreviewed");
    if (phrase_take(phrase, "wrong-patient")) {
        m->withdraw = REASON_WRONG_PATIENT;
    }
    if (phrase_take(phrase, "among-files")) {
        m->returning = RETURNING_EARLY;
    } else if (phrase_take(phrase, "after-files")) {
        m->returning = RETURNING_LATE;
    }

    s->in.held = phrase_take(phrase, "held");
    s->in.opted_out = phrase_take(phrase, "opted-out");
    s->in.seen_before = phrase_take(phrase, "seen-before");
    s->in.moved_from = (uint64_t)phrase_take_number(phrase, "moved", -1) + 1;
    s->in.repeated = phrase_take(phrase, "repeated");
    s->in.returned = phrase_take(phrase, "entries-returned") ? 0 : NO_LEAF;
    const bool is_replayed = phrase_take(phrase, "sent-before-restore");
    if (is_replayed || phrase_take(phrase, "new-since-restore")) {
        s->in.replayed = memset(s->replayed, is_replayed, sizeof s->replayed);
    }
    s->shown = story_take_text(phrase, "show:");
    m->report = story_report(phrase, 11, &m->sent_s);
}

static inline void
story_read(struct story *s, const char *given)
{
    *s = (struct story){.in = {.message = &s->message,
                               .identity_key = story_key,
                               .standing = s->entries,
                               .gone = s->replaced,
                               .withdrawals = s->withdrawals}};
    char *before = phrase_copy(given), *message = strrchr(before, '|');
    *message++ = '\0';
    story_message(s, message);

    FOR_PARTS (part, before, "|") {
        if (phrase_take(part, "earlier-withdrawal")) {
            s->withdrawals[s->in.withdrawal_count++] = story_withdrawal(part);
        } else if (strstr(part, "replaced") != NULL) {
            s->replaced[s->in.gone_count++] = story_entry(part, 0);
        } else {
            s->entries[s->in.standing_count] = story_entry(part, s->in.standing_count + 1);
            s->in.standing_count++;
        }
    }
}

static inline void
see_values(const Hr__Report *report, const char *shown)
{
    Hr__Report *copy = report_editable(phrase_memory, report);
    SEE(":");
    for (size_t i = 0; i < copy->n_items && copy->items[i]->name[0] != '\0'; i++) {
        Hr__Item *item = copy->items[i];
        SEE(" %s%s", item->value[0] == '\0' ? "-" : item->value, item->doubtful ? "?" : "");
        if (shown != NULL) {
            SEE("(%s)", *story_field(copy, item, shown));
        }
    }
    for (size_t i = 0; i < copy->n_attachments; i++) {
        SEE(" file:%s", copy->attachments[i]->sha256);
    }
}

static inline void
see_clause(const char *word)
{
    SEE("%s%s", phrase_seen[0] == '\0' ? "" : "; ", word);
}

static inline const char *
story_verb(const struct plan_step *step)
{
    if (step->what == PUBLISH_NEW) {
        return step->rest_of == NO_LEAF ? "new" : "rest";
    }
    if (step->what == PUBLISH_WITHDRAW) {
        return step->reason == REASON_CORRECTED ? "retire" : "withdraw";
    }
    if (!step->confirms) {
        return "correct";
    }
    return step->doubts ? "doubt" : "confirm";
}

static inline void
see_plan(const struct plan *plan, const char *shown)
{
    for (const struct plan_step *step = plan->steps; step < plan->steps + plan->count; step++) {
        see_clause(story_verb(step));
        if (step->what != PUBLISH_NEW) {
            SEE(" %d", (int)step->replaces);
        }
        if (step->what != PUBLISH_WITHDRAW) {
            see_values(step->report, shown);
        }
    }
    if (plan->older) {
        see_clause("outdated");
    }
    if (plan->contradicts) {
        see_clause("contradicts");
    }
    if (plan->returns) {
        see_clause("comes again");
    }
    if (phrase_seen[0] == '\0') {
        see_clause("nothing");
    }
}

static inline void
planned(const char *given)
{
    struct story s;
    struct plan plan;
    story_read(&s, given);
    assert_int_equal(plan_make(&s.in, phrase_memory, &plan), STATUS_OK);
    see_plan(&plan, s.shown);
}

#endif
