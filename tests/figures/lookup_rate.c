/* Goal: a row's look-up rate is the sum of its hospitals' totals, and a hospital that never
 * looks up still has a row.
 * Method: an overview in memory, whose totals are powers of ten. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/oversight/figures/cli/lookup_rate.h"
#include "tests/whole/rows.h"

enum { MARCH = 57 * 12 + 2, HOSPITALS = 5 };
enum { BY_HOSPITAL = 1 << FIGURES_HOSPITAL, BY_CITY = 1 << FIGURES_CITY };

/* h4 runs an older release, and h5 had no patient who counts. */
static struct overview_hospital hospitals[HOSPITALS] = {{.institution = "h1", .city = "4201"},
                                                        {.institution = "h2", .city = "4201"},
                                                        {.institution = "h3", .city = "4205"},
                                                        {.institution = "h4", .city = "4205"},
                                                        {.institution = "h5", .city = "4205"}};
static const struct overview overview = {.count = HOSPITALS, .hospitals = hospitals};

static struct figures_query
query_for(const char *hospital)
{
    return (struct figures_query){
        .month = MARCH, .overview = &overview, .is[FIGURES_HOSPITAL] = hospital};
}

static void
a_row_sums_its_own_hospitals(void **state)
{
    static const struct {
        const char *situation;
        unsigned by;
        const char *hospital, *city, *asked_for;
        bool is_known;
        uint64_t looked_up;
    } rows[] = {
        {"the total", 0, "", "", NULL, true, 111},
        {"a hospital", BY_HOSPITAL, "h2", "", NULL, true, 10},
        {"a city", BY_CITY, "", "4201", NULL, true, 11},
        {"a city with an older node", BY_CITY, "", "4205", NULL, true, 100},
        {"a hospital within its city", BY_HOSPITAL | BY_CITY, "h1", "4201", NULL, true, 1},
        {"the total that a clinic sees", 0, "", "", "h2", true, 10},
        {"an older node", BY_HOSPITAL, "h4", "", NULL, false, 0},
        {"a hospital without patients", BY_HOSPITAL, "h5", "", NULL, true, 0},
        {"a department", BY_HOSPITAL | 1 << FIGURES_DEPARTMENT, "h1", "", NULL, false, 0}};
    (void)state;
    FOR_ROWS (rows) {
        const struct figures_query q = query_for(row->asked_for);
        struct figures_row r = {.prompts = 0};
        snprintf(r.key[FIGURES_HOSPITAL], FIGURES_KEY_CHARS, "%s", row->hospital);
        snprintf(r.key[FIGURES_CITY], FIGURES_KEY_CHARS, "%s", row->city);
        const struct overview_lookups sum = lookup_rate_of(&q, &r, row->by);
        assert_row(sum.is_known, row->is_known);
        assert_row(sum.looked_up, row->looked_up);
        assert_row(sum.not_looked_up, 2 * row->looked_up);
    }
}

static void
a_hospital_with_patients_but_no_cases_gets_a_row(void **state)
{
    static const struct {
        const char *situation, *with_cases, *asked_for, *expected;
    } rows[] = {{"nobody has cases", NULL, NULL, "h1:0 h2:0 h3:0 "},
                {"one hospital has cases", "h2", NULL, "h1:0 h2:7 h3:0 "},
                {"an older node has cases", "h4", NULL, "h1:0 h2:0 h3:0 h4:7 "},
                {"a clinic asks for its own figures", NULL, "h2", "h2:0 "}};
    (void)state;
    FOR_ROWS (rows) {
        const struct figures_query q = query_for(row->asked_for);
        struct figures_table t = {.count = row->with_cases != NULL};
        if (row->with_cases != NULL) {
            t.rows = xcalloc(1, sizeof *t.rows);
            t.rows->prompts = 7;
            snprintf(t.rows->key[FIGURES_HOSPITAL], FIGURES_KEY_CHARS, "%s", row->with_cases);
        }
        lookup_rate_add_rows(&q, &t);

        char listed[1024] = "";
        for (size_t i = 0; i < t.count; i++) {
            snprintf(listed + strlen(listed), sizeof listed - strlen(listed), "%s:%u ",
                     t.rows[i].key[FIGURES_HOSPITAL], (unsigned)t.rows[i].prompts);
        }
        figures_table_free(&t);
        assert_row_text(listed, row->expected);
    }
}

static json_t *
totals_of(int looked_up)
{
    return json_pack("{s:{s:{s:i,s:i}}}", "2027-03", "node", "looked_up", looked_up,
                     "not_looked_up", 2 * looked_up);
}

static void
an_alliance_sums_only_its_members(void **)
{
    json_auto_t *alliances = json_pack("{s:{s:b},s:{s:b}}", "h1", "a", true, "h3", "a", true);
    struct figures_query query = query_for(NULL);
    query.alliances = alliances;

    const struct figures_row members = {.key[FIGURES_ALLIANCE] = "a"}, others = {.prompts = 0};
    assert_int_equal(lookup_rate_of(&query, &members, 1 << FIGURES_ALLIANCE).looked_up, 101);
    assert_int_equal(lookup_rate_of(&query, &others, 1 << FIGURES_ALLIANCE).looked_up, 10);
    assert_int_equal(lookup_rate_of(&query, &others, 0).looked_up, 111);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_row_sums_its_own_hospitals),
        cmocka_unit_test(a_hospital_with_patients_but_no_cases_gets_a_row),
        cmocka_unit_test(an_alliance_sums_only_its_members),
    };
    json_auto_t *all =
        json_pack("[ooo{}o]", totals_of(1), totals_of(10), totals_of(100), totals_of(0));
    for (size_t i = 0; i < HOSPITALS; i++) {
        hospitals[i].lookups = json_array_get(all, i);
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
