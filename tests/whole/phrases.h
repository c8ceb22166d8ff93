/* phrases.h: tables whose rows describe reports in a few words.  Include after cmocka.h.
 *
 * "K=6.9 flagged NA=140 3d preliminary" is a preliminary report of three days ago.  Its words
 * are:
 *
 *   K=6.9 or K    a value of LAB.K in its usual unit.  A name that is no code is unmapped.
 *   ref:3.5-5.3   a field of the last value or of the report, as listed in phrase_field.
 *   flagged       the laboratory calls the last value critical.  `doubtful` works likewise.
 *   3d, 14h       the age in days and the hour of the draw.  The default is yesterday at 8.
 *   preliminary   a status or kind.  The default is a final laboratory report. */
#ifndef TESTS_WHOLE_PHRASES_H
#define TESTS_WHOLE_PHRASES_H

#include <ctype.h>
#include <time.h>

#include "node/results/clinical/table.h"
#include "tests/whole/world.h"

enum { PHRASE_TODAY = FIXTURE_NOW / 86400, PHRASE_CHARS = 4096 };

/* The memory of the current row. */
static struct report_arena *phrase_memory;
/* What the current row has observed. */
static char phrase_seen[PHRASE_CHARS];

/* Append to what the row has observed. */
#define SEE(...)                                                                               \
    (void)snprintf(strchr(phrase_seen, '\0'), PHRASE_CHARS - strlen(phrase_seen), __VA_ARGS__)

static inline void
see_word(const char *word)
{
    SEE("%s%s", phrase_seen[0] == '\0' ? "" : " ", word);
}

static inline void
phrase_begin(void)
{
    phrase_memory = report_arena_new(64 << 20);
    phrase_seen[0] = '\0';
}

/* End a row, and return whether it has observed what it expects. */
static inline bool
phrase_end(const char *situation, const char *expected)
{
    report_arena_free(phrase_memory);
    if (strcmp(phrase_seen, expected) != 0) {
        print_error("%s: \"%s\", not \"%s\"\n", situation, phrase_seen, expected);
        return false;
    }
    return true;
}

struct phrase_row {
    const char *situation, *given, *expected;
};

static inline void
phrase_check(const struct phrase_row *rows, size_t count, void (*observe)(const char *given))
{
    size_t wrong = 0;
    for (size_t i = 0; i < count; i++) {
        phrase_begin();
        observe(rows[i].given);
        wrong += !phrase_end(rows[i].situation, rows[i].expected);
    }
    assert_int_equal(wrong, 0);
}

#define assert_phrases(rows, observe) phrase_check(rows, sizeof(rows) / sizeof *(rows), observe)

static inline char *
phrase_copy(const char *text)
{
    return report_text(phrase_memory, text_view(text));
}

/* Let `part` point to a copy of each part of a text. */
#define FOR_PARTS(part, text, separator)                                                       \
    for (char *part##_rest, *(part) = strtok_r(phrase_copy(text), separator, &part##_rest);    \
         (part) != NULL; (part) = strtok_r(NULL, separator, &part##_rest))

/* Return whether the phrase has this word, and blank it.  A word that nobody takes is an error
 * in phrase_report. */
static inline bool
phrase_take(char *phrase, const char *word)
{
    const size_t bytes = strlen(word);
    for (char *at = strstr(phrase, word); at != NULL; at = strstr(at + 1, word)) {
        if ((at == phrase || at[-1] == ' ') && (at[bytes] == ' ' || at[bytes] == '\0')) {
            memset(at, ' ', bytes);
            return true;
        }
    }
    return false;
}

/* Take a word such as "3d" likewise, and return its number. */
static inline int
phrase_take_number(char *phrase, const char *unit, int otherwise)
{
    FOR_PARTS (word, phrase, " ") {
        char *end;
        const long number = strtol(word, &end, 10);
        if (end != word && strcmp(end, unit) == 0 && phrase_take(phrase, word)) {
            return (int)number;
        }
    }
    return otherwise;
}

/* Return the catalog code that a name stands for, or "". */
static inline char *
phrase_code(const char *name)
{
    char code[CODE_CHARS_MAX + 1];
    if (text_begins_any(text_view(name), "CT.|US.|PATH.|NET.") > 0) {
        return phrase_copy(name);
    }
    (void)snprintf(code, sizeof code, "LAB.%.40s", name);
    return phrase_copy(isupper((unsigned char)name[0]) ? code : "");
}

static inline Hr__Item *
phrase_item(Hr__Report *report, char *word)
{
    Hr__Item *item = report_add_item(phrase_memory, report);
    char *equals = strchr(word, '=');
    if (equals != NULL) {
        *equals = '\0';
        item->value = equals + 1;
    }
    item->name = word;
    item->code = phrase_code(word);

    struct clinical_item known;
    if (clinical_find(NULL, item->code, &known) && !text_is(known.unit, "1")) {
        item->unit = report_text(phrase_memory, known.unit);
    }
    return item;
}

static inline char **
phrase_field(Hr__Report *report, Hr__Item *item, const char *word)
{
    if (text_begins(text_view(word), "flag:")) {
        item->n_flags = 1;
        item->flags = report_alloc(phrase_memory, sizeof *item->flags);
        return item->flags;
    }

    const struct {
        const char *label;
        char **field;
    } fields[] = {{"name:", &item->name},
                  {"local:", &item->local_code},
                  {"unit:", &item->unit},
                  {"ref:", &item->reference},
                  {"status:", &item->status},
                  {"type:", &item->value_type},
                  {"organism:", &item->organism},
                  {"drawn:", &item->collected_at},
                  {"note:", &item->note},
                  {"remark:", &report->note},
                  {"side:", &report->side},
                  {"id:", &report->report_id},
                  {"title:", &report->service},
                  {"specimen:", &report->specimen},
                  {"impression:", &report->impression},
                  {"findings:", &report->findings},
                  {"time:", &report->examined_at},
                  {"program:", &report->sending_application}};
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (text_begins(text_view(word), fields[i].label)) {
            return fields[i].field;
        }
    }
    return NULL;
}

static inline char *
phrase_time(int age_days, int hour)
{
    const time_t civil_s = (time_t)(PHRASE_TODAY - age_days) * 86400 + (time_t)hour * 3600;
    struct tm civil;
    char text[40];
    assert_true(
        strftime(text, sizeof text, "%Y-%m-%dT%H:00:00+08:00", gmtime_r(&civil_s, &civil)) > 0);
    return phrase_copy(text);
}

static inline Hr__Report *
phrase_report(const char *given)
{
    char *phrase = phrase_copy(given);
    Hr__Report *report = report_new(phrase_memory);
    report->kind = text_of("laboratory");
    report->status = text_of("final");
    report->examined_at =
        phrase_time(phrase_take_number(phrase, "d", 1), phrase_take_number(phrase, "h", 8));

    Hr__Item none = HR__ITEM__INIT, *item = &none;
    FOR_PARTS (word, phrase, " ") {
        char **field = phrase_field(report, item, word);
        if (field != NULL) {
            *field = strchr(word, ':') + 1;
        } else if (text_is_any(text_view(word), "registered|preliminary|corrected|cancelled")) {
            report->status = word;
        } else if (text_is_any(text_view(word), "imaging|pathology")) {
            report->kind = word;
        } else if (strcmp(word, "flagged") == 0) {
            item->critical = true;
        } else if (strcmp(word, "doubtful") == 0) {
            item->doubtful = true;
        } else if (isupper((unsigned char)word[0]) || strchr(word, '=') != NULL) {
            item = phrase_item(report, word);
        } else {
            fail_msg("\"%s\" has the unknown word %s", given, word);
        }
    }
    return report;
}

#define TEN_TIMES(text) text text text text text text text text text text

/* A network's clinical rows, by which sodium is critical from 150 on, and not only from 160. */
#define PHRASE_OWN_LIMITS "LAB.NA,number,mmol/L,,90,210,135,147,7,,,,,120,150\n"

#endif
