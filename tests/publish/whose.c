/* Goal: a result leaves its patient only when its sender says so, and is marked where nobody
 * can tell whose it is (whose.h). Method: each row sends a few messages to a real publisher,
 * and states who has a result then. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/upgrade/report.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "proto/day.h"
#include "tests/publish/own_log.h"
#include "tests/whole/rows.h"

/* When a message was made; 0 states no time. */
enum { EARLY = REPORTED_S + 1, LATE };

/* By default, the program LIS sends a potassium of 4.1 as report R1001. */
struct message {
    unsigned patient;
    int64_t sent_s;
    const char *number, *program, *service, *document, *replaces, *reading, *local_number;
    /* The values of potassium, sodium and chloride.  "" leaves potassium out, and a leading '!'
     * marks a value as corrected. */
    const char *k, *na, *cl;
    const char *drawn; /* another time of collection */
    bool no_hour, no_day, unreported, renamed, polled, withdraws, whole;
};

static char *
text_or(const char *stated, const char *otherwise)
{
    return text_of(stated == NULL ? otherwise : stated);
}

static void
add_value(struct world_report *r, const char *code, const char *value)
{
    if (value == NULL || value[0] == '\0') {
        return;
    }
    const bool corrected = value[0] == '!';
    world_item(r, code, value + corrected)->status = text_of(corrected ? "corrected" : "final");
}

static void
make_report(const struct message *m, struct world_report *r)
{
    own_report(r, text_or(m->number, "R1001"), m->patient);
    r->report.sending_application = text_or(m->program, m->document == NULL ? "LIS" : "WST500");
    r->report.service = text_or(m->service, "");
    r->report.document = text_or(m->document, "");
    r->report.corrects = text_or(m->replaces, "");
    if (m->no_hour || m->no_day) {
        r->report.examined_at = text_of(m->no_day ? "" : "2027-01-11");
    }
    if (m->drawn != NULL) {
        r->report.examined_at = text_of(m->drawn);
    }
    if (m->unreported) {
        r->report.reported_at = text_of("");
    }

    r->report.n_items = 0;
    add_value(r, "LAB.K", text_or(m->k, "4.1"));
    add_value(r, "LAB.NA", m->na);
    add_value(r, "LAB.CL", m->cl);
    if (m->renamed) {
        r->items[0].name = text_of("钾");
    }
}

static struct publish_result
send_message(struct message m)
{
    struct world_report r;
    make_report(&m, &r);
    return own_send((struct publish_message){.report = &r.report,
                                             .sent_s = m.sent_s,
                                             .polled = m.polled,
                                             .whole = m.whole,
                                             .withdraw = m.withdraws ? REASON_CANCELLED : 0,
                                             .reading = m.reading,
                                             .numbers = &m.local_number,
                                             .number_count = m.local_number != NULL});
}

/* Write C, P or O for each current entry of CARD, PASSPORT or OTHER_CARD, with '?' if it is
 * marked as perhaps another patient's. */
static const char *
holders(void)
{
    static const char letters[] = {[CARD] = 'C', [PASSPORT] = 'P', [OTHER_CARD] = 'O'};
    static char picture[64];
    size_t count = 0;
    for (unsigned one = CARD; one <= OTHER_CARD; one *= 2) {
        for (uint64_t leaf = 0; leaf < own.publisher.next; leaf++) {
            struct ledger_row row;
            const bool is_current =
                ledger_get(own.txn, own.log, leaf, &row) == STATUS_OK && ledger_is_live(&row);
            if (is_current && memcmp(row.person, own_person(one), HANDLE_BYTES) == 0) {
                picture[count++] = letters[one];
                struct reopened opened;
                OK(persons_open(&own.publisher, &row, &opened));
                if (part_is_marked(opened.report)) {
                    picture[count++] = '?';
                }
            }
        }
    }
    picture[count] = '\0';
    return picture;
}

static bool
replaces_a_leaf_twice(void)
{
    uint64_t replaced = 0;
    for (uint64_t leaf = 0; leaf < own.publisher.next; leaf++) {
        struct ledger_entry entry;
        OK(ledger_entry(own.txn, own.log, leaf, &entry));
        const uint64_t bit = entry.replaces == NO_LEAF ? 0 : UINT64_C(1) << entry.replaces;
        if ((replaced & bit) != 0) {
            return true;
        }
        replaced |= bit;
    }
    return false;
}

struct story {
    const char *situation, *holders;
    struct message messages[5];
};

static void
play(const struct story *row)
{
    struct publish_result last = {0};
    (void)own_reset();
    for (size_t i = 0; i < sizeof row->messages / sizeof *row->messages; i++) {
        if (row->messages[i].patient != 0 || row->messages[i].withdraws) {
            last = send_message(row->messages[i]);
        }
    }

    /* Behind a blank, a row may say that its doubt does not come from the last message. */
    char expected[32];
    snprintf(expected, sizeof expected, "%.*s", (int)strcspn(row->holders, " "), row->holders);
    assert_row_text(holders(), expected);
    assert_row(last.contradicts,
               strchr(expected, '?') != NULL && strchr(row->holders, ' ') == NULL);
    assert_row(replaces_a_leaf_twice(), false);
}

#define BY_NUMBER_7 "{\"numbers\":[\"7\"]}"

static void
the_same_values_belong_to_the_patient_who_was_named_last(void **state)
{
    static const struct story rows[] = {
        {"they are sent again later",
         "O",
         {{CARD, .sent_s = EARLY}, {OTHER_CARD, .sent_s = LATE}}},
        {"the earlier message arrives last",
         "C",
         {{CARD, .sent_s = LATE}, {OTHER_CARD, .sent_s = EARLY}}},
        {"the later one was withdrawn",
         "O",
         {{CARD, .sent_s = LATE}, {CARD, .withdraws = true}, {OTHER_CARD, .sent_s = EARLY}}},
        {"they stood under two identifiers",
         "O",
         {{CARD | PASSPORT, .sent_s = EARLY}, {OTHER_CARD, .sent_s = LATE}}},
        {"they move to two identifiers",
         "PO",
         {{CARD, .sent_s = EARLY}, {OTHER_CARD | PASSPORT, .sent_s = LATE}}},
        {"another order of that number stays",
         "CO",
         {{CARD, .k = "", .na = "140", .service = "B"},
          {CARD, EARLY, .service = "A"},
          {OTHER_CARD, LATE, .service = "A"}}},
        {"a passport may be the same person's",
         "CP",
         {{CARD, .sent_s = EARLY}, {PASSPORT, .sent_s = LATE}}},

        {"no message has a time", "C?O?", {{.patient = CARD}, {.patient = OTHER_CARD}}},
        {"a later message ends that doubt",
         "O",
         {{CARD, .sent_s = EARLY},
          {OTHER_CARD, .sent_s = EARLY},
          {OTHER_CARD, .sent_s = LATE}}},
        {"all values are marked as corrected",
         "O",
         {{.patient = CARD}, {OTHER_CARD, .k = "!4.1"}}},
        {"only one is", "C?O?", {{CARD, .na = "140"}, {OTHER_CARD, .na = "!140"}}},
        {"a database lists both patients",
         "C?O?",
         {{CARD, .sent_s = EARLY}, {OTHER_CARD, LATE, .polled = true}}},
        {"a document was only exported later",
         "C?O?",
         {{CARD, EARLY, .program = "FHIR", .unreported = true},
          {OTHER_CARD, LATE, .program = "FHIR", .unreported = true}}},

        {"the local number now has its source",
         "O",
         {{CARD, .reading = BY_NUMBER_7}, {OTHER_CARD, .local_number = "LIS/7"}}},
        {"it is another local number",
         "C?O?",
         {{CARD, .reading = BY_NUMBER_7}, {OTHER_CARD, .local_number = "LIS/8"}}},
        {"it still has no source",
         "C?O?",
         {{CARD, .reading = BY_NUMBER_7}, {OTHER_CARD, .local_number = "7"}}},
        {"no local number named the first patient",
         "C?O?",
         {{.patient = CARD}, {OTHER_CARD, .local_number = "LIS/7"}}},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

static void
another_program_moves_a_result_only_if_chance_is_ruled_out(void **state)
{
    static const struct story rows[] = {
        {"it names the test differently",
         "O",
         {{CARD, .sent_s = EARLY}, {OTHER_CARD, LATE, .program = "HIS", .renamed = true}}},
        {"it is a database",
         "O",
         {{CARD, .sent_s = EARLY}, {OTHER_CARD, LATE, .program = "HIS", .polled = true}}},
        {"it has another value",
         "CO",
         {{CARD, .sent_s = EARLY}, {OTHER_CARD, LATE, .program = "HIS", .k = "5.0"}}},
        {"it has another value, and neither has an hour",
         "CO",
         {{CARD, EARLY, .no_hour = true},
          {OTHER_CARD, LATE, .program = "HIS", .k = "5.0", .no_hour = true}}},
        {"a counter and one value agree",
         "CO",
         {{CARD, EARLY, .number = "12"}, {OTHER_CARD, LATE, .number = "12", .program = "HIS"}}},
        {"a counter and two values agree",
         "O",
         {{CARD, EARLY, .number = "12", .na = "140"},
          {OTHER_CARD, LATE, .number = "12", .program = "HIS", .na = "140"}}},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

static void
two_versions_of_one_report_under_two_patients_are_both_marked(void **state)
{
    static const struct story rows[] = {
        {"a value is added", "C?O?", {{.patient = CARD}, {OTHER_CARD, .na = "140"}}},
        {"a value is corrected", "C?O?", {{.patient = CARD}, {OTHER_CARD, .k = "!5.0"}}},
        {"the same program renames the test",
         "C?O?",
         {{CARD, .sent_s = EARLY}, {OTHER_CARD, LATE, .renamed = true}}},
        {"one of two values agrees", "C?O?", {{CARD, .na = "140"}, {OTHER_CARD, .na = "135"}}},
        {"one of three values agrees",
         "CO",
         {{CARD, .na = "140", .cl = "99"}, {OTHER_CARD, .na = "135", .cl = "104"}}},
        {"an earlier message has another value",
         "CO",
         {{CARD, .sent_s = LATE}, {OTHER_CARD, EARLY, .k = "5.0"}}},
        {"they share no test", "CO", {{.patient = CARD}, {OTHER_CARD, .k = "", .na = "140"}}},
        {"only the first of two orders agrees",
         "CC?O?",
         {{CARD, .service = "A"},
          {CARD, .k = "", .na = "140", .service = "B"},
          {OTHER_CARD, .service = "A"}}},

        {"a long number and the day agree",
         "C?O?",
         {{CARD, .no_hour = true}, {OTHER_CARD, .no_hour = true}}},
        {"a counter and the minute agree",
         "C?O?",
         {{CARD, .number = "12"}, {OTHER_CARD, .number = "12"}}},
        {"a counter and the day agree",
         "CO",
         {{CARD, .number = "12", .no_hour = true},
          {OTHER_CARD, .number = "12", .no_hour = true}}},
        {"a counter and a part agree",
         "CO",
         {{CARD, .number = "12"}, {OTHER_CARD, .number = "12", .na = "140"}}},
        {"a part is corrected under a counter",
         "C?O?",
         {{CARD, .number = "12", .na = "140"}, {OTHER_CARD, .number = "12", .k = "!5.0"}}},
        {"one of two values is corrected under a counter",
         "C?O?",
         {{CARD, .number = "12", .na = "140"},
          {OTHER_CARD, .number = "12", .k = "!5.0", .na = "140"}}},
        {"one of the two is corrected again",
         "CO? still",
         {{CARD, .number = "12"},
          {OTHER_CARD, .number = "12", .k = "!5.0"},
          {CARD, LATE, .number = "12", .k = "!4.2"}}},
        {"another test is corrected under a counter",
         "CO",
         {{CARD, .number = "12"}, {OTHER_CARD, .number = "12", .k = "", .na = "!140"}}},
        {"the correction has its own first version",
         "CO",
         {{CARD, .number = "12"},
          {OTHER_CARD, .number = "12", .k = "5.0"},
          {OTHER_CARD, .number = "12", .k = "!5.1"}}},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

#define SAME_DAY "2027-01-11T06:30:00+08:00"
#define DAY_BEFORE "2027-01-10T23:59:00+08:00"
#define UNIQUE "R2701110001"

static void
a_correction_needs_the_time_or_the_values_of_another_patients_report(void **)
{
    static const struct story rows[] = {
        {"only the time differs",
         "C?O?",
         {{.patient = CARD}, {OTHER_CARD, .k = "!4.1", .drawn = SAME_DAY}}},
        {"it does so under a counter",
         "C?O?",
         {{CARD, .number = "12"},
          {OTHER_CARD, .number = "12", .k = "!4.1", .drawn = SAME_DAY}}},
        {"the time and one of three values differ",
         "C?O?",
         {{CARD, .na = "140", .cl = "99"},
          {OTHER_CARD, .k = "!5.0", .na = "140", .cl = "99", .drawn = SAME_DAY}}},
        {"only the values differ",
         "C?O?",
         {{CARD, .na = "140", .cl = "99"},
          {OTHER_CARD, .k = "!5.0", .na = "135", .cl = "104"}}},
        {"both differ",
         "CO",
         {{.patient = CARD}, {OTHER_CARD, .k = "!5.0", .drawn = SAME_DAY}}},
        {"a stranger has the same value",
         "CO",
         {{.patient = CARD}, {OTHER_CARD, .drawn = SAME_DAY}}},
        {"a stranger's own report is corrected to it",
         "CO",
         {{CARD, .number = "12"},
          {OTHER_CARD, .number = "12", .k = "5.0", .drawn = SAME_DAY},
          {OTHER_CARD, .number = "12", .k = "!4.1", .drawn = SAME_DAY}}},
        {"both files come again",
         "C?O?",
         {{CARD, .number = "12"},
          {OTHER_CARD, .number = "12", .k = "!4.1", .drawn = SAME_DAY},
          {OTHER_CARD, LATE, .number = "12", .k = "!4.1", .drawn = SAME_DAY},
          {CARD, LATE, .number = "12"}}},

        {"the day differs",
         "C?O?",
         {{CARD, .number = UNIQUE},
          {OTHER_CARD, .number = UNIQUE, .k = "!4.1", .drawn = DAY_BEFORE}}},
        {"the first version comes again",
         "C?O?",
         {{CARD, .number = UNIQUE},
          {OTHER_CARD, .number = UNIQUE, .k = "!4.1", .drawn = DAY_BEFORE},
          {CARD, LATE, .number = UNIQUE}}},
        {"the first version is withdrawn",
         "O",
         {{CARD, .number = UNIQUE},
          {OTHER_CARD, .number = UNIQUE, .k = "!4.1", .drawn = DAY_BEFORE},
          {CARD, .number = UNIQUE, .withdraws = true}}},
        {"the number may recur daily",
         "CO",
         {{.patient = CARD}, {OTHER_CARD, .k = "!4.1", .drawn = DAY_BEFORE}}},
    };
    FOR_ROWS (rows) {
        play(row);
    }
}

static void
an_outdated_version_stays_under_no_identifier(void **state)
{
    static const struct story rows[] = {
        {"a correction names both identifiers",
         "CP",
         {{.patient = CARD | PASSPORT}, {CARD | PASSPORT, .k = "!5.0"}}},
        {"a correction names one of them",
         "C",
         {{.patient = CARD | PASSPORT}, {CARD, .k = "!5.0"}}},
        {"two corrections name one of them",
         "C",
         {{.patient = CARD | PASSPORT}, {CARD, EARLY, .k = "!5.0"}, {CARD, LATE, .k = "!5.1"}}},

        {"a document is replaced for another patient",
         "O",
         {{CARD, .document = "D1"},
          {OTHER_CARD, .number = "R2002", .document = "D2", .replaces = "D1"}}},
        {"its replacement also moves the values",
         "O",
         {{CARD, EARLY, .document = "D1"},
          {OTHER_CARD, LATE, .document = "D2", .replaces = "D1"}}},
        {"it was withdrawn before",
         "O",
         {{CARD, .document = "D1"},
          {CARD, .program = "WST500", .withdraws = true},
          {OTHER_CARD, .number = "R2002", .document = "D2", .replaces = "D1"}}},
        {"it had two orders",
         "O",
         {{CARD, .k = "", .na = "140", .service = "B", .document = "D1"},
          {CARD, EARLY, .service = "A", .document = "D1"},
          {OTHER_CARD, LATE, .service = "A", .document = "D2", .replaces = "D1"}}},
        {"it is replaced for the same patient",
         "C",
         {{CARD, .document = "D1"}, {CARD, .document = "D2", .replaces = "D1"}}},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

static void
a_withdrawal_without_a_patient_takes_only_what_it_must_mean(void **state)
{
    static const struct story rows[] = {
        {"it repeats the value", "", {{.patient = CARD}, {.withdraws = true}}},
        {"the result is sent again",
         "",
         {{CARD, .sent_s = EARLY},
          {.withdraws = true, .sent_s = LATE},
          {CARD, .sent_s = EARLY}}},
        {"it comes twice", "", {{.patient = CARD}, {.withdraws = true}, {.withdraws = true}}},
        {"it lists another value", "C", {{.patient = CARD}, {.withdraws = true, .k = "5.0"}}},
        {"it means the whole order",
         "",
         {{.patient = CARD}, {.withdraws = true, .k = "5.0", .whole = true}}},
        {"it lists no value", "", {{.patient = CARD}, {.withdraws = true, .k = ""}}},
        {"it is older than the result",
         "C",
         {{CARD, .sent_s = LATE}, {.withdraws = true, .sent_s = EARLY}}},

        {"it names the service",
         "",
         {{CARD, .service = "A"}, {.withdraws = true, .k = "", .service = "A"}}},
        {"it names another service",
         "C",
         {{CARD, .service = "A"}, {.withdraws = true, .k = "", .service = "B"}}},
        {"only the withdrawal names a service",
         "",
         {{.patient = CARD}, {.withdraws = true, .k = "", .service = "A"}}},
        {"one patient has two orders",
         "",
         {{CARD, .service = "A"},
          {CARD, .k = "", .na = "140", .service = "B"},
          {.withdraws = true, .k = ""}}},
        {"one patient has two identifiers",
         "",
         {{.patient = CARD | PASSPORT}, {.withdraws = true}}},
        {"two patients have the number",
         "CCO",
         {{CARD, .service = "A"},
          {OTHER_CARD, .k = "5.0"},
          {CARD, .k = "", .na = "140", .service = "B"},
          {.withdraws = true, .k = ""}}},
        {"the value tells the two apart",
         "O",
         {{.patient = CARD}, {OTHER_CARD, .k = "5.0"}, {.withdraws = true}}},

        {"it also takes a contradicting value",
         "",
         {{CARD, EARLY, .na = "140"},
          {CARD, EARLY, .k = "5.0", .na = "135"},
          {.withdraws = true, .sent_s = LATE, .na = "140"}}},
        {"a database drops only its own value",
         "C? since before",
         {{CARD, .sent_s = EARLY},
          {CARD, EARLY, .k = "5.0"},
          {.withdraws = true, .sent_s = LATE, .polled = true}}},
        {"it does not list another test of the report",
         "C",
         {{CARD, .sent_s = EARLY},
          {CARD, EARLY, .k = "", .na = "140"},
          {.withdraws = true, .sent_s = LATE}}},
        {"another of its tests was reported later",
         "C",
         {{CARD, EARLY, .k = "", .na = "140"},
          {CARD, LATE + 1, .k = "5.0"},
          {.withdraws = true, .sent_s = LATE, .whole = true}}},
        {"an earlier version was replaced",
         "",
         {{CARD, .sent_s = EARLY},
          {CARD, LATE, .k = "5.0"},
          {.withdraws = true, .sent_s = LATE + 1, .k = "5.0"}}},

        {"it states the day, half a year later",
         "",
         {{.patient = CARD}, {.withdraws = true, .sent_s = LATE + 180 * DAY_S}}},
        {"it states no day, 91 days later",
         "",
         {{.patient = CARD},
          {.withdraws = true, .k = "", .no_day = true, .sent_s = LATE + 91 * DAY_S}}},
        {"it states no day, 92 days later",
         "C",
         {{.patient = CARD},
          {.withdraws = true, .k = "", .no_day = true, .sent_s = LATE + 92 * DAY_S}}},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

#define BY_7 .withdraws = true, .whole = true, .local_number = "7"

static void
a_patient_number_decides_a_withdrawal_if_its_holder_had_the_report(void **state)
{
    static const struct story rows[] = {
        {"the withdrawal comes twice",
         "C",
         {{.patient = CARD}, {OTHER_CARD, .k = "5.0", .local_number = "7"}, {BY_7}, {BY_7}}},
        {"another report has linked the number",
         "CO",
         {{OTHER_CARD, .number = "R2002", .local_number = "7"},
          {.patient = CARD},
          {OTHER_CARD, .k = "5.0"},
          {BY_7}}},
        {"the holder has two identifiers",
         "O",
         {{CARD, .number = "R2002", .local_number = "7"},
          {CARD, .number = "R2002", .withdraws = true},
          {OTHER_CARD, .k = "5.0"},
          {.patient = CARD | PASSPORT},
          {BY_7}}},
        {"the holder's report came from another program",
         "C",
         {{.patient = CARD},
          {OTHER_CARD, .k = "5.0", .program = "HIS", .local_number = "7"},
          {BY_7}}},
        {"the number has passed to a person without that report",
         "O",
         {{CARD, .local_number = "7"},
          {OTHER_CARD, .number = "R2002", .local_number = "7"},
          {BY_7}}},
        {"its holder never had the report",
         "O",
         {{.patient = CARD}, {OTHER_CARD, .number = "R2002", .local_number = "7"}, {BY_7}}},
        {"nobody holds it", "", {{.patient = CARD}, {BY_7}}},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

/* CARD and PASSPORT are two patients here, and each has the report R1001.  The patient number
 * comes with a report of OTHER_CARD, and its row is then changed as a move or an erasure does.
 */
static void
a_patient_number_decides_by_its_former_holders_too(void **state)
{
    enum { NOBODY = 8 };
    static const struct {
        const char *situation, *holders;
        const char *number; /* of the report that came with the patient number */
        unsigned erased;    /* An erased holder may be NOBODY, whom no row names. */
        bool has_holder, is_crowded, has_stranger;
    } rows[] = {
        {"the number has lost the holder whose report bears it", "C", .number = "R1001"},
        {"its only holder was erased", "CO", "R2002", .erased = NOBODY},
        {"it stood for too many people", "O", "R2002", NOBODY, .is_crowded = true},
        {"it has a new holder", "O", "R2002", NOBODY, .has_holder = true},
        {"the erased holder's report is still there", "PO", "R2002", CARD, .has_holder = true,
         .has_stranger = true}};
    (void)state;
    FOR_ROWS (rows) {
        (void)own_reset();
        (void)send_message((struct message){.patient = CARD});
        if (row->has_stranger) {
            (void)send_message((struct message){PASSPORT, .k = "3.9"});
        }
        (void)send_message((struct message){OTHER_CARD, .number = row->number, .k = "5.0",
                                            .local_number = "7"});

        const uint64_t number = numbers_own(&own.context, "7");
        Hr__PatientNumber *known;
        Hr__ErasedHolder erased = HR__ERASED_HOLDER__INIT;
        OK(numbers_read(&own.publisher, number, &known));
        known->n_persons = row->has_holder;
        known->crowded = row->is_crowded;
        if (row->erased == CARD) {
            erased.person =
                (ProtobufCBinaryData){HANDLE_BYTES, (uint8_t *)(uintptr_t)own_person(CARD)};
        }
        if (row->erased != 0) {
            OK(numbers_add_erased(&own.publisher, known, &erased));
        }
        OK(numbers_write(&own.publisher, number, known));

        (void)send_message((struct message){BY_7});
        assert_row_text(holders(), row->holders);
    }
}

static void
a_repeated_withdrawal_without_a_patient_leaves_the_reissue(void **state)
{
    (void)state;
    const struct message withdrawal = {.withdraws = true, .k = ""};
    (void)own_reset();
    (void)send_message((struct message){.patient = CARD | PASSPORT});
    assert_int_equal(send_message(withdrawal).outcome, PUBLISH_STEPS);
    assert_string_equal(holders(), "");

    (void)send_message((struct message){CARD | PASSPORT, .k = "5.0"});
    assert_int_equal(send_message(withdrawal).outcome, PUBLISH_WAITS);
    assert_string_equal(holders(), "C?P?");
}

static void
a_withdrawal_that_found_its_report_needs_no_known_patient(void **state)
{
    (void)state;
    (void)own_reset();
    (void)send_message((struct message){.patient = CARD});

    struct world_report r;
    make_report(&(struct message){.withdraws = true}, &r);
    const struct named nobody = {.count = 0};
    const struct publish_message withdrawal = {
        .report = &r.report, .withdraw = REASON_CANCELLED, .known_patient = &nobody};
    assert_int_equal(own_send(withdrawal).outcome, PUBLISH_STEPS);
    assert_string_equal(holders(), "");
}

static void
a_withdrawal_of_the_next_days_report_leaves_this_one(void **state)
{
    (void)state;
    (void)own_reset();
    (void)send_message((struct message){.patient = CARD});

    struct world_report r;
    make_report(&(struct message){0}, &r);
    r.report.examined_at = text_of("2027-01-12");
    (void)own_send((struct publish_message){
        .report = &r.report, .withdraw = REASON_CANCELLED, .whole = true});
    assert_string_equal(holders(), "C");
}

static void
a_number_with_over_16_entries_is_not_searched_for_versions(void **state)
{
    static const struct {
        const char *situation, *holders;
        int entries;
    } rows[] = {{"16 entries", "C?O?", 16}, {"17 entries", "CO", 17}};
    (void)state;
    FOR_ROWS (rows) {
        char value[16] = "";
        (void)own_reset();
        for (int i = 0; i < row->entries; i++) {
            (void)snprintf(value, sizeof value, "!4.%02d", i);
            (void)send_message((struct message){CARD, EARLY + i, .k = value});
        }

        (void)send_message((struct message){OTHER_CARD, .k = value + 1, .na = "140"});
        assert_row_text(holders(), row->holders);
    }
}

static void
a_correction_is_doubted_beside_a_current_row_that_names_no_patient(void **state)
{
    /* The first release left two rows under the report's number, of which the second is
     * replaced. */
    static const struct {
        const char *situation, *value;
        bool first_is_current, doubted;
    } rows[] = {
        {"a correction", "!5.0", true, true},
        {"a message without values", "", true, false},
        {"a new result", "5.0", true, false},
        {"a correction, when neither row is current", "!5.0", false, false},
    };
    (void)state;
    FOR_ROWS (rows) {
        struct publisher *p = own_reset();
        const struct message m = {OTHER_CARD, .k = row->value};
        struct world_report r;
        struct ledger_row old = {
            .what = PUBLISH_NEW, .type = LEDGER_BARE, .version.first_s = REPORTED_S};
        make_report(&m, &r);
        report_handle1(own.context.ledger_key, &r.report, old.handle);
        for (old.leaf = 0; old.leaf < 2; old.leaf++) {
            old.replaced_by = old.leaf == 0 && row->first_is_current ? NO_LEAF : 1;
            own_append_bare((struct bare_entry){0});
            OK(ledger_put(own.txn, own.log, &old));
        }

        p->older = 2;
        assert_row(send_message(m).contradicts, row->doubted);
    }
}

static void
a_rival_that_cannot_carry_a_mark_is_withdrawn(void **state)
{
    (void)state;
    (void)own_reset();
    (void)send_message((struct message){.patient = CARD | PASSPORT});
    OK(store_record_drop(own.txn, own.log, 0));

    (void)send_message((struct message){.patient = OTHER_CARD});
    assert_string_equal(holders(), "O?");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_same_values_belong_to_the_patient_who_was_named_last),
        cmocka_unit_test(another_program_moves_a_result_only_if_chance_is_ruled_out),
        cmocka_unit_test(two_versions_of_one_report_under_two_patients_are_both_marked),
        cmocka_unit_test(a_correction_needs_the_time_or_the_values_of_another_patients_report),
        cmocka_unit_test(an_outdated_version_stays_under_no_identifier),
        cmocka_unit_test(a_withdrawal_without_a_patient_takes_only_what_it_must_mean),
        cmocka_unit_test(a_patient_number_decides_a_withdrawal_if_its_holder_had_the_report),
        cmocka_unit_test(a_patient_number_decides_by_its_former_holders_too),
        cmocka_unit_test(a_repeated_withdrawal_without_a_patient_leaves_the_reissue),
        cmocka_unit_test(a_withdrawal_that_found_its_report_needs_no_known_patient),
        cmocka_unit_test(a_withdrawal_of_the_next_days_report_leaves_this_one),
        cmocka_unit_test(a_number_with_over_16_entries_is_not_searched_for_versions),
        cmocka_unit_test(a_correction_is_doubted_beside_a_current_row_that_names_no_patient),
        cmocka_unit_test(a_rival_that_cannot_carry_a_mark_is_withdrawn),
    };
    return cmocka_run_group_tests(tests, NULL, own_close);
}
