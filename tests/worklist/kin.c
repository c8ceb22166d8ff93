/* Goal: a report is known by its number, patient, time, panel and specimen.  A draft's marked
 * mistake identifies nothing, so the other facts must then be sufficient.
 * Method: each row changes two copies of one entry.  The expectations are model-labelled. */
#include "tests/import/fixture.h"

#include "node/results/worklist/kin.h"
#include "tests/whole/quoted_json.h"
#include "tests/whole/rows.h"

/* The closest relation that holds. */
enum kinship { OTHER, SHARES_NUMBER, MENDS, SAME };

/* These list members of the two views, as their tables sent them and as she has mended them. */
struct pair {
    const char *situation, *old, *new;
    enum kinship kinship;
    const char *old_mends, *new_mends;
    bool is_issued;
};

static void
change_view(json_t *entry, const char *members)
{
    json_auto_t *text = json_sprintf("{'view':{%s}}", members == NULL ? "" : members);
    (void)quoted_update(entry, json_string_value(text));
}

static json_t *
entry_from(const char *sent, const char *mends)
{
    json_t *entry = quoted_json("{'view':{'report_id':'R1','number':'110105195001010020','name'"
                                ":'Lin','examined_at':'T1',"
                                "'sent':[{}],'results':[{'at':0,'name':'K','value':'4'}]}}");
    change_view(entry, sent);
    kin_note(entry, entry);
    change_view(entry, mends);
    return entry;
}

static enum kinship
kinship_of(const json_t *old, const json_t *new)
{
    if (kin_is_same_report(old, new)) {
        return SAME;
    }
    if (kin_mends(old, new)) {
        return MENDS;
    }
    return kin_shares_number(old, new) ? SHARES_NUMBER : OTHER;
}

static void
check(const struct pair *row)
{
    json_auto_t *old = entry_from(row->old, row->old_mends),
                *new = entry_from(row->new, row->new_mends);
    json_object_set(old, "issued", json_boolean(row->is_issued));
    assert_row(kinship_of(old, new), row->kinship);

    /* Only entries with a common key are ever compared. */
    json_auto_t *keys = kin_keys(old), *new_keys = kin_keys(new);
    const size_t count = json_object_size(keys) + json_object_size(new_keys);
    json_object_update(keys, new_keys);
    assert_row(row->kinship == OTHER || json_object_size(keys) < count, true);
}

#define ID(number) "'report_id':'" number "'"
#define GENERATED ID("S1A2B3C4D")

static void
a_number_fits_whatever_a_spreadsheet_or_the_importer_made_of_it(void **)
{
    static const struct pair rows[] = {
        {"dropped zeros", ID("008"), ID("8"), .kinship = SAME},
        {"zeros before a letter", ID("0A"), ID("A"), .kinship = OTHER},
        {"zero itself", ID("000"), ID("0"), .kinship = SAME},
        {"neither has a number", ID(""), ID(""), .kinship = OTHER},
        {"both are generated", GENERATED, ID("D20260301-1a2b3c4d"), .kinship = SAME},
        {"only the first is", GENERATED, "", .kinship = OTHER},
        {"only the second is", "", GENERATED, .kinship = OTHER},
        {"a longer number", GENERATED, ID("S1A2B3C4D-2"), .kinship = OTHER},
        {"one with another letter", GENERATED, ID("S1A2B3C4Z"), .kinship = OTHER},
        {"another prefix", GENERATED, ID("X20260301-1a2b3c4d"), .kinship = OTHER},
        {"a dated one that is longer", GENERATED, ID("D20260301-1a2b3c4d-2"), .kinship = OTHER},
        {"it has no hyphen", GENERATED, ID("D20260301012345678"), .kinship = OTHER},
        {"it has no hash", GENERATED, ID("D20260301-WARD0012"), .kinship = OTHER},
        {"another name at that time", GENERATED, ID("S00000001") ",'name':'Wang'",
         .kinship = SHARES_NUMBER},
        {"another time", GENERATED, ID("S00000001") ",'examined_at':'T2'", .kinship = OTHER},
        {"only the clinic's own number agrees", "'identifier':'M1'",
         "'identifier':'M1','number':'N2','name':'Wang'", .kinship = SHARES_NUMBER},
    };
    FOR_ROWS (rows) {
        check(row);
    }
}

static void
a_fact_fits_as_it_came_or_as_she_mended_it(void **)
{
    static const struct pair rows[] = {
        {"she has mended the name", "", "", SAME, .old_mends = "'name':'Wang'"},
        {"she has emptied the ID number", "", "'number':''", SHARES_NUMBER,
         .old_mends = "'number':''"},
        {"she has given the new one to another patient", "", "", SHARES_NUMBER,
         .new_mends = "'number':'N2'"},
        {"one of its draws has the time", "",
         "'examined_at':'T2','sent':[{'sample':{'time':'T1'}}]", .kinship = SAME},
        {"it has no time", "", "'examined_at':''", .kinship = SHARES_NUMBER},
    };
    FOR_ROWS (rows) {
        check(row);
    }
}

#define MISTYPED(number)                                                                       \
    "'name':'','number':'','identifier':'" number "','mistakes':{'resident_card':2}"
#define NO_CARD MISTYPED("")
#define K(value) "{'at':0,'name':'K','value':'" value "'}"
#define RESULTS(list) "'results':[" list "]"
#define TWO_RESULTS "," RESULTS(K("4") ",{'at':1,'name':'Na','value':'14O'}")
#define RERUN RESULTS(K("5"))

static void
a_marked_mistake_is_mended_only_with_further_evidence(void **)
{
    static const struct pair rows[] = {
        {"the same values", NO_CARD, "", .kinship = MENDS},
        {"it is published", NO_CARD, "", OTHER, .is_issued = true},
        {"another test has the value", NO_CARD, RESULTS("{'name':'Glu','value':'4'}"),
         .kinship = OTHER},
        {"a second value is missing", NO_CARD TWO_RESULTS, "", .kinship = OTHER},
        {"that one is marked", NO_CARD TWO_RESULTS, "", MENDS,
         .old_mends = "'mistakes':{'value 1':5}"},
        {"its only value is", NO_CARD, RERUN, OTHER, .old_mends = "'mistakes':{'value 0':5}"},
        {"another impression", NO_CARD, "'impression':'a'", .kinship = OTHER},
        {"the same name", NO_CARD, RERUN, MENDS, .old_mends = "'name':'Lin'"},
        {"two digits are swapped", MISTYPED("110150195001010020"), RERUN, .kinship = MENDS},
        {"three are too many", MISTYPED("110105195001010020777"), RERUN, .kinship = OTHER},
        {"a short number has no typos", MISTYPED("M1"), "'number':'M2'," RERUN,
         .kinship = OTHER},
        {"neither has a report number", GENERATED "," NO_CARD, ID("S00000001"),
         .kinship = MENDS},
        {"a time under one report number", "'examined_at':'','mistakes':{'examined_at':4}",
         RERUN, .kinship = MENDS},
    };
    FOR_ROWS (rows) {
        check(row);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_number_fits_whatever_a_spreadsheet_or_the_importer_made_of_it),
        cmocka_unit_test(a_fact_fits_as_it_came_or_as_she_mended_it),
        cmocka_unit_test(a_marked_mistake_is_mended_only_with_further_evidence),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
