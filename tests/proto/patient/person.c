/* Goal: sex, birth date and name are understood as hospital systems write them, and two persons
 * stay two. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/patient/name.h"
#include "proto/patient/person.h"
#include "proto/text.h"
#include "tests/whole/rows.h"

static void
test_sex_and_birth_date_are_read_in_all_forms(void **state)
{
    static const char *const sexes[][2] = {{"男", "M"}, {"1", "M"}, {"m", "M"},    {"2", "F"},
                                           {"女", "F"}, {"9", "U"}, {"male", "M"}, {"", ""}};
    static const char *const dates[][2] = {
        {"19670519", "1967-05-19"},      {"1967-05-19", "1967-05-19"},
        {"1967/5/19", "1967-05-19"},     {"1967-05-19 00:00:00", "1967-05-19"},
        {"1967年5月19日", "1967-05-19"}, {"1967", "1967"}};
    char date[PERSON_DATE_CHARS];
    (void)state;
    for (size_t i = 0; i < sizeof sexes / sizeof *sexes; i++) {
        assert_string_equal(person_sex(text_view(sexes[i][0])), sexes[i][1]);
    }
    for (size_t i = 0; i < sizeof dates / sizeof *dates; i++) {
        assert_true(person_birth_date(text_view(dates[i][0]), date));
        assert_string_equal(date, dates[i][1]);
    }
    assert_false(person_birth_date(text_view("0001-01-01"), date));
    assert_false(person_birth_date(text_view("不详"), date));
}

static void
test_one_name_written_in_two_ways_is_no_difference(void **state)
{
    static const struct {
        const char *a, *b;
        bool same;
    } names[] = {{"阿卜杜热合曼·买买提", "阿卜杜热合曼•买买提", true},
                 {"阿卜杜热合曼·买买提", "阿卜杜热合曼.买买提", true},
                 {"阿卜杜热合曼·买买提", "阿卜杜热合曼买买提", true},
                 {"阿卜杜热合曼·买买提", "阿卜杜热合曼·买", true},
                 {"古丽·买买提", "古丽·艾力", false},
                 {"张晋", "张 晋", true},
                 {"ＭＥＩＥＲ^ANNA", "Meier Anna", true},
                 {"María José García", "GARCIA^MARIA JOSE", true},
                 {"O'Brien Sean", "SEAN OBRIEN", true},
                 {"阿依古丽·买买提", "买买提阿依古丽", true},
                 {"李四", "张三", false},
                 {"王芳", "芳王", false},
                 {"張國榮", "张国荣", true},
                 {"陳奕迅", "陈奕讯", false},
                 {"张三（自费）", "张三", true},
                 {"张三[医保]", "張三", true},
                 {"张三（自费）", "张四（自费）", false},
                 {"（急）张三", "李四", false},
                 {"王芳（婴）", "王芳", false},
                 {"无名男（2）", "无名男（3）", false},
                 {"王明", "王明明", false}};
    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (name_same(names[i].a, names[i].b) != names[i].same) {
            fail_msg("%s, %s", names[i].a, names[i].b);
        }
    }
}

static void
test_names_say_who_is_a_newborn_or_unknown(void **state)
{
    static const char *const children[] = {
        "李红之子", "王丽BB",       "赵敏婴1",    "吴芳男婴",   "周静之双胎大", "刘梅大双",
        "冯梅A婴",  "陈静双胎之一", "新生儿王芳", "郑洁之幼女", "B/O 陈娟",     "Baby Wang"};
    static const char *const others[] = {"王大双", "王婴宁", "John Webb", "李子女", "欧阳小双"};
    static const char *const nobody[] = {"", "无名氏", "佚名", "无名男（2）", "Unknown"};
    (void)state;
    for (size_t i = 0; i < sizeof children / sizeof *children; i++) {
        if (!name_is_child(children[i])) {
            fail_msg("%s", children[i]);
        }
    }
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        assert_false(name_is_child(others[i]) || name_is_nobody(others[i]));
        assert_true(name_is_nobody(nobody[i]));
    }
    assert_true(name_is_nobody("三无患者"));
}

static void
test_the_letters_of_a_name_never_change(void **state)
{
    /* Nodes store hashes of them.  The buffer has 9 bytes. */
    static const struct {
        const char *situation, *name, *letters;
    } rows[] = {
        {"a typographic apostrophe", "O’Brien", "obrien"},
        {"a digit", "Li 2", "li2"},
        {"a rare character", "王𠮷", "王𠮷"},
        {"a byte of Latin-1", "Ren\xe9 Li", "reneli"},
        {"a character that does not fit", "王小明", "王小"},
    };
    (void)state;
    FOR_ROWS (rows) {
        char letters[16];
        name_letters(row->name, letters, 9);
        assert_row_text(letters, row->letters);
    }
}

static void
test_only_a_long_name_may_be_cut_or_turned(void **state)
{
    static const struct {
        const char *situation, *a, *b;
        bool same;
    } rows[] = {
        {"cut after six characters", "阿依古丽·买买提", "阿依古丽·买买", true},
        {"cut after five", "阿依古丽·买买提", "阿依古丽·买", false},
        {"different after six", "阿依古丽·买买提", "阿依古丽·买买江", false},
        {"six letters, turned", "Li Ming", "Ming Li", true},
        {"four letters, turned", "Li Na", "Na Li", false},
        {"turned, with another given name", "Meier Anna", "Otto Meier", false},
        {"turned, with a further part", "Meier Anna", "Anna Meier Roth", false},
        {"two names that are all in brackets", "(张三)", "(李四)", false},
        {"brackets that never open", "张三)", "李四)", false},
        {"a bracket in the middle", "张(小)三", "张(小)四", false},
        {"a mother and her newborn", "阿依古丽·买买提", "阿依古丽·买买提之女", false},
        {"the same in Latin letters", "Chen Juan", "Chen Juan Baby", false},
        {"newborn twins", "欧阳小红之女", "欧阳小红之女2", false},
        {"one newborn, written twice", "欧阳小红之女", "欧阳小红 之女", true},
        {"two unknown patients", "Unknown 1", "Unknown 12", false},
    };
    (void)state;
    FOR_ROWS (rows) {
        assert_row(name_same(row->a, row->b), row->same);
        assert_row(name_same(row->b, row->a), row->same);
    }
}

static void
test_an_adults_name_may_resemble_a_newborns(void **state)
{
    static const struct {
        const char *situation, *name;
    } rows[] = {{"the given name is 婴", "晏婴"},
                {"a name of four characters", "阿依古丽"},
                {"a name of two letters", "Li"},
                {"only digits", "12"}};
    (void)state;
    FOR_ROWS (rows) {
        assert_row(name_is_child(row->name), false);
    }
}

static void
test_a_newborns_name_may_be_its_mothers_with_a_suffix(void **state)
{
    static const struct {
        const char *situation, *name, *base;
        bool extends;
    } rows[] = {{"a letter", "陈思羽B", "陈思羽", true},
                {"a wide letter behind a dash", "王芳-Ｂ", "王芳", true},
                {"a twin", "王芳1B", "王芳", true},
                {"a character", "王芳宝", "王芳", true},
                {"two characters", "张芳小毛", "張芳（自费）", true},
                {"the same name", "王 芳", "王芳", false},
                {"the mother's name is the shorter one", "王芳", "王芳B", false},
                {"another name", "李娜B", "王芳", false},
                {"a namesake's number", "王芳2", "王芳", false},
                {"a doubled character", "王芳芳", "王芳", false},
                {"a masked name", "王芳", "王*", false},
                {"a father's name follows", "阿依古丽·买买提", "阿依古丽", false},
                {"a long name was cut", "阿依古丽·买买提", "阿依古丽·买买", false}};
    (void)state;
    FOR_ROWS (rows) {
        assert_row(name_extends(row->name, row->base), row->extends);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_sex_and_birth_date_are_read_in_all_forms),
        cmocka_unit_test(test_one_name_written_in_two_ways_is_no_difference),
        cmocka_unit_test(test_names_say_who_is_a_newborn_or_unknown),
        cmocka_unit_test(test_the_letters_of_a_name_never_change),
        cmocka_unit_test(test_only_a_long_name_may_be_cut_or_turned),
        cmocka_unit_test(test_an_adults_name_may_resemble_a_newborns),
        cmocka_unit_test(test_a_newborns_name_may_be_its_mothers_with_a_suffix),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
