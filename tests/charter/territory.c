/* Goal: an auditor oversees only its territory, and a node speaks for a clinic only while it
 * hosts that clinic.
 * Method: tables change the rows of a loaded charter, and ask it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/charter/hosts.h"
#include "node/core/charter/territory.h"
#include "tests/charter/fixture.h"
#include "tests/whole/rows.h"

static char *
text_of(const char *s)
{
    return text_lend(s);
}

static Hr__MemberRow *
row_of(const struct charter *c, const char *institution)
{
    return (Hr__MemberRow *)(uintptr_t)charter_member(c, institution);
}

static void
test_an_auditor_oversees_only_its_territory(void **state)
{
    static const struct {
        const char *role, *oversees, *node, *territory;
        bool expected;
    } rows[] = {{"auditor", "", "h1", "420581", true},
                {"auditor", "42", "h1", "420581", true},
                {"auditor", "420500", "h1", "420581", true},
                {"auditor", "420581", "h1", "420581", true},
                {"auditor", "420581", "h1", "420500", false},
                {"auditor", "420200", "h1", "420581", false},
                {"auditor", "430000", "h1", "420581", false},
                {"auditor", "420500", "h1", "", false},
                {"auditor", "420500", "stranger", "420581", false},
                {"hospital", "", "h1", "420581", false},
                {"authority", "420500", "h1", "420581", false}};
    const struct charter *c = *state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct fixture_member auditor;
        fixture_member(&auditor, 0, false);
        auditor.roles[0] = text_of(rows[i].role);
        auditor.row.oversees = text_of(rows[i].oversees);
        row_of(c, "h1")->territory = text_of(rows[i].territory);
        const bool is_excluded = !rows[i].expected && rows[i].oversees[0] != '\0';
        if (charter_oversees(c, &auditor.row, rows[i].node) != rows[i].expected ||
            charter_excludes(c, &auditor.row, rows[i].node) != is_excluded) {
            fail_msg("row %zu", i);
        }
    }
    assert_false(charter_oversees(c, NULL, "h1"));
}

static void
test_a_host_speaks_for_a_clinic_only_in_its_period(void **state)
{
    /* FIXTURE_NOW is on 15 January 2027. */
    static const struct {
        const char *from, *to, *left;
        bool expected;
    } rows[] = {
        {"2027-01-15", "", "", true},           {"2027-01-16", "", "", false},
        {"2026-01-01", "2027-01-15", "", true}, {"2026-01-01", "2027-01-14", "", false},
        {"2026-01-01", "", "2027-01-16", true}, {"2026-01-01", "", "2027-01-15", false}};
    const struct charter *c = *state;
    static Hr__Host host = HR__HOST__INIT, *hosts[] = {&host};
    Hr__MemberRow *clinic = row_of(c, "h2");
    host.institution = text_of("h1");
    clinic->hosts = hosts;
    clinic->n_hosts = 1;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        host.from = text_of(rows[i].from);
        host.to = text_of(rows[i].to);
        clinic->left = text_of(rows[i].left);
        if (charter_hosts_at(c, "h1", "h2", FIXTURE_NOW) != rows[i].expected) {
            fail_msg("row %zu", i);
        }
        assert_true(charter_ever_hosts(c, "h1", "h2"));
        assert_false(charter_ever_hosts(c, "h0", "h2"));
        assert_false(charter_hosts_at(c, "h0", "h2", FIXTURE_NOW));
    }
}

static int
setup(void **state)
{
    char reason[CHARTER_REASON_CHARS];
    struct fixture_root r = {.header = fixture_head(CHARTER_ROOT, 1),
                             .root_keys = 1,
                             .other_keys = 1,
                             .root_threshold = 1,
                             .other_threshold = 1};
    struct fixture_doc root = fixture_make_root(&r, 1), members = fixture_members(1, 3, 0, 1);
    const struct charter_document *list[] = {&members.doc};
    struct charter *c = NULL;
    const enum status st = charter_load(&root.doc, list, 1, &c, reason);
    fixture_doc_free(&root);
    fixture_doc_free(&members);
    *state = c;
    return st != STATUS_OK;
}

static int
teardown(void **state)
{
    charter_free(*state);
    return 0;
}

static void
test_a_code_has_two_four_or_six_digits(void **state)
{
    static const struct {
        const char *situation, *code;
    } rows[] = {{"nothing", ""},
                {"three digits", "420"},
                {"eight digits", "42058101"},
                {"letters after the digits", "42ab"}};
    (void)state;
    FOR_ROWS (rows) {
        char read[TERRITORY_CHARS];
        assert_row(territory_read(row->code, read), false);
    }
    assert_false(territory_is_province(""));
}

static void
test_codes_are_read_by_gb_t_2260(void **state)
{
    static const struct {
        const char *situation, *code, *read, *city;
        bool is_province;
    } rows[] = {
        {"Hubei", "420000", "42", "", true},
        {"the city of Yichang", "420500", "4205", "4205", false},
        {"its county Yidu", "420581", "420581", "4205", false},
        {"Jingzhou, whose code ends in a zero", "421000", "4210", "4210", false},
        {"Beijing is a city", "110000", "11", "11", false},
        {"a county of Chongqing", "500229", "500229", "50", false},
    };
    (void)state;
    FOR_ROWS (rows) {
        char read[TERRITORY_CHARS], city[TERRITORY_CHARS];
        territory_city(row->code, city);
        assert_row(territory_read(row->code, read), true);
        assert_row_text(read, row->read);
        assert_row_text(city, row->city);
        assert_row(territory_is_province(row->code), row->is_province);
    }
}

static void
test_members_are_near_by_place_or_by_alliance(void **state)
{
    static const struct {
        const char *situation, *ours, *theirs;
        bool allied, neighbours, distant;
    } rows[] = {
        {"one county", "420581", "420581", .neighbours = true},
        {"two counties of one city", "420581", "420582", .distant = false},
        {"two cities", "420581", "420281", .distant = true},
        {"two cities, but one alliance", "420581", "420281", .allied = true,
         .neighbours = true},
        {"our city is unknown", "420000", "420281", .distant = false},
        {"their city is unknown", "420581", "420000", .distant = false},
    };
    (void)state;
    FOR_ROWS (rows) {
        Hr__Alliance first = {.id = text_of("a")},
                     second = {.id = text_of(row->allied ? "a" : "b")};
        const Hr__MemberRow us = {.territory = text_of(row->ours),
                                  .n_alliances = 1,
                                  .alliances = (Hr__Alliance *[]){&first}};
        const Hr__MemberRow them = {.territory = text_of(row->theirs),
                                    .n_alliances = 1,
                                    .alliances = (Hr__Alliance *[]){&second}};
        assert_row(charter_are_neighbours(&us, &them), row->neighbours);
        assert_row(charter_are_distant(&us, &them), row->distant);
    }
}

static void
test_a_node_is_distant_only_with_all_its_clinics(void **state)
{
    /* We are in 420581. */
    static const struct {
        const char *situation, *host, *clinic;
        bool distant;
    } rows[] = {
        {"both are in another city", "420281", "420281", true},
        {"the clinic is in our city", "420281", "420582", false},
        {"the host is in our city", "420582", "420281", false},
    };
    static Hr__Host host = HR__HOST__INIT, *hosts[] = {&host};
    const struct charter *c = *state;
    host.institution = text_of("h1");
    row_of(c, "h2")->hosts = hosts;
    row_of(c, "h2")->n_hosts = 1;
    FOR_ROWS (rows) {
        row_of(c, "h1")->territory = text_of(row->host);
        row_of(c, "h2")->territory = text_of(row->clinic);
        assert_row(charter_is_distant_node(c, row_of(c, "h0"), row_of(c, "h1")), row->distant);
        assert_row(charter_is_distant_node(c, NULL, row_of(c, "h1")), false);
    }
}

static void
test_an_auditor_outside_its_territory_does_not_exclude_itself(void **state)
{
    struct fixture_member auditor;
    fixture_member(&auditor, 0, false);
    auditor.roles[0] = text_of("auditor");
    auditor.row.oversees = text_of("43");
    assert_false(charter_excludes(*state, &auditor.row, "h0"));
    assert_false(charter_excludes(*state, NULL, "h0"));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_auditor_oversees_only_its_territory),
        cmocka_unit_test(test_a_host_speaks_for_a_clinic_only_in_its_period),
        cmocka_unit_test(test_a_code_has_two_four_or_six_digits),
        cmocka_unit_test(test_codes_are_read_by_gb_t_2260),
        cmocka_unit_test(test_members_are_near_by_place_or_by_alliance),
        cmocka_unit_test(test_a_node_is_distant_only_with_all_its_clinics),
        cmocka_unit_test(test_an_auditor_outside_its_territory_does_not_exclude_itself),
    };
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, setup, teardown);
}
