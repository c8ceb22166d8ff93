/* Goal: the strip of an order's page has every tumour, and few other diagnoses (order.md).
 * Method: tables of fetched reports in the words of pages.h.  The expectations are
 * model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/diagnoses.h"
#include "tests/order/inventories.h"

static void
see_count(const char *name, size_t count)
{
    if (count > 0) {
        see_word(name);
        SEE(":%zu", count);
    }
}

/* The phrase is "the order > the fetched results", whose entries are numbered from 0.  The
 * inventory lists each of these, and with "Nunfetched" so many more.  See the words of each
 * row, with "+" where it continues a specimen, and then what is only counted. */
static void
strip(const char *given)
{
    struct test_page order, reports;
    char *page = phrase_copy(given), *rest = cut(page);
    const int unfetched = phrase_take_number(page, "unfetched", 0);
    page_open_in_department(&order, page);
    page_open(&reports, 'b', rest);

    const struct order_values *fetched = &reports.model.answer;
    const long long last = fetched->results.at[fetched->results.count - 1].leaf;
    for (long long i = 0; i <= last + unfetched; i++) {
        list_report(&order, phrase_copy("diagnosis"));
    }

    const struct diagnoses all = diagnoses_choose(&order.model.answer, fetched);
    for (size_t i = 0; i < all.count; i++) {
        const bool continues = i > 0 && diagnoses_share_specimen(all.rows[i - 1], all.rows[i]);
        see_word(continues ? "+" : "");
        SEE("%s", impression_text(all.rows[i]));
    }
    see_count("further", all.further);
    see_count("unread", all.unread);
    see_count("misfiled", all.misfiled);
    see_count("withheld", all.withheld);

    free(all.rows);
    page_close(&order);
    page_close(&reports);
}

#define FOUR                                                                                   \
    "0# PATH.HE 40d impression:甲; 1# PATH.HE 80d impression:乙; "                             \
    "2# PATH.HE 120d impression:丙; 3# PATH.HE 160d impression:"

static void
tumours_come_first_and_other_specimens_fill_three_places(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"four benign ones", "| > | " FOUR "丁", "甲 乙 丙 further:1"},
        {"the oldest is a cancer", "| > | " FOUR "腺癌", "腺癌 甲 乙 further:1"},
        {"four tumours",
         "| > | 0# PATH.HE 40d impression:癌; 1# PATH.HE 80d impression:瘤; "
         "2# PATH.HE 120d impression:恶性; 3# PATH.HE 160d impression:白血病",
         "癌 瘤 恶性 白血病"},
        {"a tumour's genes", "| > | " FOUR "丁; 4# KRAS=突变 200d; 4# BRAF=突变 200d",
         "突变 +突变 甲 乙 further:2"},
        {"each part has its words",
         "| > | 0# PATH.HE=炎症 narrative; 0# PATH.HE=腺癌 narrative", "炎症 +腺癌"},
        {"the parts share them", "| > | 0# PATH.HE impression:癌; 0# PATH.IHC impression:癌",
         "癌"},
    };
    assert_phrases(rows, strip);
}

#define FROZEN "| > | 0# PATH.HE.FROZEN specimen:甲状腺 9d impression:冰冻; 1# 8d "

static void
a_specimens_reports_stand_together_and_paraffin_hides_a_frozen_section(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a paraffin report", FROZEN "PATH.SURGICAL specimen:甲状腺 impression:石蜡", "石蜡"},
        {"a preliminary one",
         FROZEN "PATH.SURGICAL specimen:甲状腺 impression:石蜡 preliminary", "冰冻 +石蜡"},
        {"a disputed one", FROZEN "PATH.SURGICAL specimen:甲状腺 impression:石蜡 doubted",
         "冰冻 +石蜡"},
        {"only a stain", FROZEN "PATH.IHC specimen:甲状腺 impression:染色", "冰冻 +染色"},
    };
    assert_phrases(rows, strip);
}

#define BREAST                                                                                 \
    "| > | 0# PATH.IHC 9d reported-today impression:ER阳性; 1# PATH.HE 9d "                    \
    "impression:（左乳）癌"

static void
a_report_without_words_is_counted_by_its_cause(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a disputed one keeps them", "| > | 0# PATH.HE impression:癌 doubted", "癌"},
        {"it may be another patient's", "| > | 0# PATH.HE impression:癌 other-name",
         "misfiled:1"},
        {"a part is sensitive", "| > | 0# PATH.HE impression:癌; 0# closed 其他=", "unread:1"},
        {"two were not fetched", "2unfetched | > | 0# PATH.HE impression:癌", "癌 unread:2"},
        {"the stain of an intimate specimen", "in:13 " BREAST, "withheld:1"},
        {"the department treats it", "in:19 " BREAST, "（左乳）癌 +ER阳性"},
    };
    assert_phrases(rows, strip);
}

static void
shortened(const char *given)
{
    struct page out = {0};
    const bool is_whole = diagnosis_shorten(text_view(given), &out);
    char *text = page_take(&out);
    assert_int_equal(is_whole, strcmp(text, given) == 0);
    see_word(text);
    free(text);
}

#define TEN "黏膜慢性炎症伴水肿，"
#define FIFTY TEN TEN TEN TEN "黏膜慢性炎症伴水肿。"

static void
a_long_report_loses_only_whole_sentences_without_a_tumour(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a hundred characters", FIFTY FIFTY, FIFTY FIFTY},
        {"more", FIFTY FIFTY "甲。乙。", FIFTY FIFTY "……"},
        {"a cancer comes last", FIFTY FIFTY "甲。腺癌。乙。", FIFTY FIFTY "……腺癌。……"},
        {"a cancer takes no room", "癌，" FIFTY FIFTY "甲。", "癌，" FIFTY FIFTY "甲。"},
    };
    assert_phrases(rows, shortened);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tumours_come_first_and_other_specimens_fill_three_places),
        cmocka_unit_test(
            a_specimens_reports_stand_together_and_paraffin_hides_a_frozen_section),
        cmocka_unit_test(a_report_without_words_is_counted_by_its_cause),
        cmocka_unit_test(a_long_report_loses_only_whole_sentences_without_a_tumour),
    };
    return cmocka_run_group_tests(tests, pages_begin, pages_end);
}
