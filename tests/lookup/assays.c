/* Goal: a test's assays are the items that share its analyte, by the network's clinical table
 * where it has a row.  Method: a table of a network's rows, an item and its assays. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/assays.h"
#include "node/exchange/lookup/selection.h"
#include "node/results/clinical/row.h"
#include "proto/page.h"
#include "tests/lookup/staged.h"

#define ROW(code, same_as) code ",number,mmol/L,,,,,,7,," same_as "\n"

static struct assays
assays_under(const char *rows, const char *name)
{
    const struct lookup *lookup = stage("|", STAGE_INDEX);
    stage_charter(rows);
    return assays_of_test(lookup, phrase_code(name));
}

/* An item's name stands before the network's rows. */
static void
assays_of_item(const char *given)
{
    char *name = phrase_copy(given), *rows = strchr(name, ' ');
    *rows++ = '\0';
    const struct assays assays = assays_under(rows, name);
    for (size_t i = 0; i < assays.count; i++) {
        char code[CODE_CHARS_MAX + 1];
        see_word(choose_code_of(&staged.l, assays.numbers[i], code) + strlen("LAB."));
    }
}

static void
a_networks_row_adds_or_removes_an_assay(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the built-in table", "K ", "K BG.K"},
        {"the other way round", "BG.K ", "K BG.K"},
        {"an unmapped test", "zinc ", ""},
        {"the network adds one", "K " ROW("LAB.CL", "LAB.K"), "K BG.K CL"},
        {"it repeats the built-in row", "K " ROW("LAB.BG.K", "LAB.K"), "K BG.K"},
        {"it separates the two", "K " ROW("LAB.BG.K", ""), "K"},
        {"our catalog lacks its item", "K " ROW("NET.LAB.X", "LAB.K"), "K BG.K"},
    };
    assert_phrases(rows, assays_of_item);
}

static void
the_list_of_assays_has_a_limit(void **state)
{
    (void)state;
    struct page rows = {0};
    struct clinical_row row;
    struct view rest = clinical_built_in_rows;
    for (size_t count = 0; count <= ASSAYS_MAX && clinical_next_row(&rest, &row);) {
        const struct view code = row.cells[CLINICAL_CODE];
        if (text_is(row.cells[CLINICAL_KIND], "number")) {
            page_put(&rows, ROW("%.*s", "LAB.K"), (int)code.count, (const char *)code.bytes);
            count++;
        }
    }

    phrase_begin();
    assert_int_equal(assays_under(rows.bytes, "K").count, ASSAYS_MAX);
    report_arena_free(phrase_memory);
    free(rows.bytes);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_networks_row_adds_or_removes_an_assay),
        cmocka_unit_test(the_list_of_assays_has_a_limit),
    };
    return cmocka_run_group_tests(tests, NULL, staged_close);
}
