/* Goal: a report is in doubt exactly if the question, the card number (GB 11643) or another
 * report describes somebody else (DESIGN 5). Method: tables of what each source says, with the
 * reasons that the physician must read. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/identity.h"
#include "tests/whole/rows.h"

#define WOMAN "RI", "11010519491231002X"
#define MAN "RI", "310101199001011234"
#define PASSPORT "PP", "E12345678"

#define QUESTION " differs from the one asked for"
#define CARD " differs from the card number"
#define RESULTS " differs between results of this number"

/* NULL states nothing. */
struct person {
    const char *name, *sex, *born;
};

static const struct {
    const char *situation, *type, *number, *doubt;
    struct person asked, reported, other_report;
} comparisons[] = {
    {"all agree", WOMAN, "", .asked = {"张三", "F", "1949-12-31"},
     .reported = {"張三", "F", "1949-12-31"}},
    {"the report states nothing", PASSPORT, "", .asked = {"张三", "F", "1949-12-31"}},
    {"the question states nothing", PASSPORT, "", .reported = {"张三", "F", "1949-12-31"}},
    {"another name", PASSPORT, "name" QUESTION, .asked.name = "张三", .reported.name = "李四"},
    {"another sex", PASSPORT, "sex" QUESTION, .asked.sex = "M", .reported.sex = "F"},
    {"both", PASSPORT, "name" QUESTION "; sex" QUESTION, .asked = {"张三", "M", NULL},
     .reported = {"李四", "F", NULL}},
    {"the asker does not know the sex", PASSPORT, "", .asked.sex = "U", .reported.sex = "F"},
    {"the issuer does not know the sex", PASSPORT, "", .asked.sex = "M", .reported.sex = "U"},

    {"another birthday", PASSPORT, "birth date" QUESTION, .asked.born = "1980-05-01",
     .reported.born = "1980-05-02"},
    {"another year", PASSPORT, "birth date" QUESTION, .asked.born = "1981",
     .reported.born = "1980-05-02"},
    {"the asker knows only the year", PASSPORT, "", .asked.born = "1980",
     .reported.born = "1980-05-02"},
    {"the issuer knows only the month", PASSPORT, "", .asked.born = "1980-05-01",
     .reported.born = "1980-05"},
    {"less than a year is stated", PASSPORT, "", .asked.born = "1980-05-01",
     .reported.born = "80"},
    {"the asker has a placeholder", PASSPORT, "", .asked.born = "1900-01-01",
     .reported.born = "1980-05-02"},
    {"the issuer has a placeholder", PASSPORT, "", .asked.born = "1980-05-01",
     .reported.born = "1899-12-30"},

    {"a man under a woman's card", WOMAN, "sex" CARD, .reported.sex = "M"},
    {"a woman under a man's card", MAN, "sex" CARD, .reported.sex = "F"},
    {"a newborn's report under the card", WOMAN, "birth date" CARD,
     .reported.born = "2027-01-01"},
    {"a question about the newborn", WOMAN, "birth date" QUESTION, .asked.born = "2027-01-01"},
    {"both are about the newborn", WOMAN, "birth date" CARD, .asked.born = "2027-01-01",
     .reported.born = "2027-01-01"},
    {"the asker's system counts an unknown date as zero", WOMAN, "",
     .asked.born = "1970-01-01"},
    {"a passport as long as a card", "PP", "USA/12199001011234", "", .reported.sex = "F"},

    {"two names", WOMAN, "name" RESULTS, .reported.name = "张三", .other_report.name = "李四"},
    {"two sexes", PASSPORT, "sex" RESULTS, .reported.sex = "F", .other_report.sex = "M"},
    {"two birth dates", PASSPORT, "birth date" RESULTS, .reported.born = "1980",
     .other_report.born = "1981"},
    {"the question shows that the other report is wrong", PASSPORT, "",
     .asked = {"张三", "F", "1980-05-01"}, .reported = {"张三", "F", "1980-05-01"},
     .other_report = {"李四", "M", "1981"}},
    {"the card shows that the other report is wrong", WOMAN, "",
     .reported = {NULL, "F", "1949"}, .other_report = {NULL, "M", "1981"}},
};

static struct lookup_question
question_of(const char *type, const char *number, struct person p)
{
    return (struct lookup_question){
        .type = type, .value = number, .name = p.name, .sex = p.sex, .birth_date = p.born};
}

static char *
field_of(const char *text)
{
    return text_lend(text == NULL ? "" : text);
}

static Hr__Patient
patient_of(struct person p)
{
    return (Hr__Patient){
        .name = field_of(p.name), .sex = field_of(p.sex), .birth_date = field_of(p.born)};
}

static void
each_difference_is_named_once(void **state)
{
    (void)state;
    FOR_ROWS (comparisons) {
        Hr__Patient ours = patient_of(row->reported), theirs = patient_of(row->other_report);
        const Hr__Report report = {.patient = &ours}, other = {.patient = &theirs};

        /* The other report comes twice, and one leaf was not opened. */
        struct lookup_leaf leaves[4] = {
            {.report = &report}, {.report = &other}, {.report = &other}};
        const struct lookup l = {.question = question_of(row->type, row->number, row->asked),
                                 .leaves = leaves,
                                 .leaf_count = 4};
        identity_compare_with(&l, &leaves[0]);

        assert_row_text(leaves[0].doubt, row->doubt);
        assert_row(leaves[0].in_doubt, row->doubt[0] != '\0');
    }
}

static void
an_identity_is_stated_by_name_sex_and_whole_birth_date(void **state)
{
    static const struct {
        const char *situation, *type, *number;
        struct person asked;
        bool stated;
    } rows[] = {
        {"all three", PASSPORT, {"张三", "F", "1980-05-01"}, true},
        {"a name and a card", WOMAN, {.name = "张三"}, true},
        {"a name and a cut-off card", "RI", "110105", {.name = "张三"}, false},
        {"no name", WOMAN, {.name = NULL}, false},
        {"an empty name", WOMAN, {.name = ""}, false},
        {"no sex", PASSPORT, {"张三", NULL, "1980-05-01"}, false},
        {"an unknown sex", PASSPORT, {"张三", "U", "1980-05-01"}, false},
        {"no birth date", PASSPORT, {"张三", "F", NULL}, false},
        {"only the month", PASSPORT, {"张三", "F", "1980-05"}, false},
        {"a placeholder", PASSPORT, {"张三", "F", "1900-01-01"}, false},
    };
    (void)state;
    FOR_ROWS (rows) {
        const struct lookup_question q = question_of(row->type, row->number, row->asked);
        assert_row(identity_is_stated(&q), row->stated);
    }
}

static void
a_name_with_a_suffix_is_a_newborns_unless_the_holder_is_described(void **state)
{
    static const struct {
        const char *situation, *type, *number;
        struct person asked;
        const char *reported_birth;
        bool is_newborn;
    } rows[] = {
        {"only the name is stated", WOMAN, {.name = "王芳B"}, NULL, true},
        {"an empty birth date", WOMAN, {"王芳B", "F", ""}, NULL, true},
        {"a placeholder", WOMAN, {"王芳宝", "F", "1900-01-01"}, NULL, true},
        {"a boy with her birth date", WOMAN, {"王芳B", "M", "1949-12-31"}, NULL, true},
        {"a namesake", WOMAN, {"王芳B", "F", "1949-12-31"}, NULL, false},
        {"a namesake's year of birth", WOMAN, {"王芳B", NULL, "1949"}, NULL, false},
        {"a namesake's passport", PASSPORT, {"王芳B", "F", "1980-05-01"}, "1980-05-01", false},
        {"the mother's passport", PASSPORT, {"王芳B", "F", "2027-01-01"}, "1980-05-01", true},
        {"a misspelled name", WOMAN, {.name = "王方"}, NULL, false},
        {"no name", WOMAN, {.name = NULL}, NULL, false},
    };
    (void)state;
    FOR_ROWS (rows) {
        Hr__Patient baby = patient_of(row->asked);
        Hr__Patient mother = patient_of((struct person){"王芳", "F", row->reported_birth});
        const Hr__Report own = {.patient = &baby}, hers = {.patient = &mother};

        /* One leaf was not opened, and another only later. */
        struct lookup_leaf leaves[3] = {[2].report = &hers};
        const struct lookup l = {.question = question_of(row->type, row->number, row->asked),
                                 .leaves = leaves,
                                 .leaf_count = 3};
        assert_row(identity_suggests_newborn(&l), row->is_newborn);

        leaves[1].report = &own;
        assert_row(identity_suggests_newborn(&l), false);

        identity_compare_with(&l, &leaves[1]);
        assert_row(strstr(leaves[1].doubt, "name differs") != NULL, false);

        /* A nameless report may then be the mother's. */
        Hr__Patient nobody = HR__PATIENT__INIT;
        leaves[0].report = &(Hr__Report){.patient = &nobody};
        identity_compare_with(&l, &leaves[0]);
        assert_row(strstr(leaves[0].doubt, "name differs") != NULL, row->is_newborn);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_difference_is_named_once),
        cmocka_unit_test(a_name_with_a_suffix_is_a_newborns_unless_the_holder_is_described),
        cmocka_unit_test(an_identity_is_stated_by_name_sex_and_whole_birth_date),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
