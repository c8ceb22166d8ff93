/* Goal: numbers, encodings, a counter's windows and the edge of a rolling view are read
 * rightly. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/source/database/binary_columns.h"
#include "node/results/source/database/cells.h"
#include "node/results/source/database/windows.h"
#include "tests/whole/rows.h"

static void
a_float_is_printed_as_it_was_typed(void **state)
{
    char typed[40], printed[CELL_NUMBER_CHARS];
    (void)state;
    for (int i = 1; i < 999999; i += 1010) {
        snprintf(typed, sizeof typed, "%d.%03d", i / 1000, i % 1000);
        cell_of_number(strtod(typed, NULL), false, printed);
        assert_string_equal(printed, typed);
        cell_of_number((double)strtof(typed, NULL), true, printed);
        assert_string_equal(printed, typed);
    }
    cell_of_number((double)-1.3e12F, true, printed);
    assert_string_equal(printed, "-1300000000000");
    cell_of_number(72.3 - 44.1, false, printed);
    assert_string_equal(printed, "28.2");
    cell_of_number((double)2.11F, false, printed);
    assert_string_equal(printed, "2.11");
    cell_of_number(202612280001234, false, printed);
    assert_string_equal(printed, "202612280001234");
    cell_of_number(1e300, false, printed);
    assert_string_equal(printed, "1e+300");
}

static void
cells_that_are_valid_in_both_encodings_follow_their_source(void **state)
{
    const struct view cells[] = {text_view("\315\267\302\255CT\306\275\311\250"),
                                 text_view("\305\256"), text_view("μmol/L")};
    struct rows rows = {0};
    (void)state;
    assert_int_equal(rows_begin(&rows, cells, 3), STATUS_OK);
    assert_string_equal(cells_encoding(&rows), "");
    assert_int_equal(rows_add(&rows, cells), STATUS_OK);
    cells_decode(&rows, cells_encoding(&rows));
    assert_string_equal(rows_cell(&rows, 0, 0), "头颅CT平扫");
    assert_string_equal(rows_cell(&rows, 0, 1), "女");
    assert_string_equal(rows_cell(&rows, 0, 2), "μmol/L");
    assert_string_equal(cells_encoding(&rows), "UTF-8");
    rows_free(&rows);
}

#define BYTES(literal) {(const uint8_t *)(literal), sizeof(literal) - 1}

static void
bytes_are_read_only_if_they_are_text(void **state)
{
    (void)state;
    static const struct {
        struct view bytes;
        const char *text; /* NULL: the bytes are no text. */
    } cases[] = {
        {BYTES(""), ""},
        {BYTES("标本溶血\r\n\t37°C"), "标本溶血\r\n\t37°C"},
        {BYTES("37°C"), "37°C"},
        {BYTES("\357\273\277溶血"), "溶血"},
        {BYTES("溶血\0\0\0"), "溶血"},
        {BYTES("溶血\346\240"), "溶血"},
        {BYTES("\315\267\302\255CT\306\275\311\250"), "头颅CT平扫"},
        {BYTES("\305\256"), "女"},
        {BYTES("\315\365 \210\322"), "王 堃"},
        {BYTES("\377\376\266\156\100\210K\0"), "溶血K"},
        {BYTES("\376\377\156\266\210\100"), "溶血"},
        {BYTES("<p>溶血</p>"), "<p>溶血</p>"},
        {BYTES("\211PNG\r\n\032\n"), NULL},
        {BYTES("\377\330\377\340"), NULL},
        {BYTES("GIF89a\1\0\1\0;"), NULL},
        {BYTES("\r\n%PDF-1.4 words"), NULL},
        {BYTES("\357\273\277{\\rtf1 words}"), "{\\rtf1 words}"},
        {BYTES("<?xml version=\"1.0\"?><svg/>"), NULL},
        {BYTES("iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk"), NULL},
        {BYTES("a\0b"), NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint8_t room[400];
        struct view text;
        const bool is_text = cell_of_bytes(cases[i].bytes, room, &text);
        if (is_text != (cases[i].text != NULL) || (is_text && !text_is(text, cases[i].text))) {
            fail_msg("case %zu", i);
        }
    }
}

static void
a_random_key_is_hardly_ever_a_text(void **state)
{
    (void)state;
    enum { KEYS = 20000 };
    uint64_t dice = 1;
    size_t texts = 0;
    for (size_t i = 0; i < KEYS; i++) {
        uint8_t key[16], room[3 * sizeof key + 1];
        for (size_t k = 0; k < sizeof key; k++) {
            dice = dice * 6364136223846793005u + 1442695040888963407u;
            key[k] = (uint8_t)(dice >> 56);
        }
        texts += cell_of_bytes((struct view){key, sizeof key}, room, &(struct view){0});
    }
    assert_in_range(texts, 0, KEYS / 500);
}

/* Return a profile with these columns and meanings.  Its change column is "stamp". */
static struct profile *
profile_of(const char *columns, const char *means, bool is_new)
{
    char text[1000];
    snprintf(text, sizeof text,
             "{'name':'lis','kind':'database','means':{%s},'columns':[%s],"
             "'settings':{'changed':'stamp','reads_bytes':%s}}",
             means, columns, is_new ? "true" : "false");
    for (char *at = text; (at = strchr(at, '\'')) != NULL;) {
        *at = '"';
    }

    json_auto_t *stored = json_loads(text, 0, NULL);
    struct profile *profile = NULL;
    assert_int_equal(profile_decode(stored, &profile), STATUS_OK);
    return profile;
}

#define COLUMN(heading, field) "{'heading':'" heading "','field':'" field "'}"

/* Return a profile with the status column "state", and a column "x" that has these members. */
static struct profile *
profile_with(const char *column, const char *means, bool is_new)
{
    char columns[200];
    snprintf(columns, sizeof columns, COLUMN("state", "status") ",{'heading':'x',%s}", column);
    return profile_of(columns, means, is_new);
}

static struct rows
row_with(const char *heading, const char *cell, enum storage storage)
{
    struct rows rows = {0};
    assert_int_equal(
        rows_begin(&rows, (struct view[]){text_view("state"), text_view(heading)}, 2),
        STATUS_OK);
    assert_int_equal(rows_add(&rows, (struct view[]){text_view("1"), text_view(cell)}),
                     STATUS_OK);
    rows.storage[1] = (uint8_t)storage;
    return rows;
}

enum outcome { READ, EMPTY, ASKED };

static void
only_an_older_source_reads_unexplained_codes_as_empty(void **state)
{
    (void)state;
    static const struct {
        const char *column, *means, *cell;
        enum storage storage;
        enum outcome older, newer;
    } cases[] = {
        {"'field':'status'", "", "1", STORAGE_BITS, ASKED, READ},
        {"'field':'status'", "", "1", STORAGE_TEXT, READ, READ},
        {"'field':'status'", "", "", STORAGE_BITS, EMPTY, EMPTY},
        {"'field':'status'", "'status':{'x:0':'final'}", "1", STORAGE_BITS, READ, READ},
        {"'field':'status'", "'status':{'x:':'final'}", "1", STORAGE_BITS, ASKED, READ},
        {"'field':'status'", "'status':{'x:':'final'}", "3", STORAGE_BYTES, ASKED, READ},
        {"'field':'status'", "'status':{'y:1':'final'}", "1", STORAGE_BITS, ASKED, READ},
        {"'field':'status'", "'status':{'1':'final','state:1':'final'}", "1", STORAGE_BITS,
         ASKED, READ},
        {"'field':'status'", "", "3", STORAGE_BYTES, ASKED, READ},
        {"'field':'status'", "", "作废", STORAGE_BYTES, READ, READ},
        {"'field':'status'", "'status':{'x:A':'final'}", "B", STORAGE_BYTES, READ, READ},
        {"'field':'flags'", "'flags':{'PH':'HH'}", "1", STORAGE_BITS, ASKED, READ},
        {"'field':'flags'", "'flags':{'1':'A'}", "1", STORAGE_BITS, READ, READ},
        {"'field':'critical'", "", "1", STORAGE_BITS, READ, READ},
        {"'field':'held'", "", "1", STORAGE_BITS, READ, READ},
        {"'field':'note'", "", "0", STORAGE_BITS, ASKED, READ},
        {"'field':'note'", "", "溶血", STORAGE_BYTES, READ, READ},
        {"'field':'specimen'", "", "06", STORAGE_BYTES, ASKED, READ},
        {"'field':'specimen'", "", "血清", STORAGE_BYTES, READ, READ},
        {"'field':'-'", "", "1", STORAGE_BITS, ASKED, READ},
        {"'field':'-'", "", "", STORAGE_BITS, EMPTY, EMPTY},
        {"'field':'-','declined':true", "", "1", STORAGE_BITS, EMPTY, READ},
        {"'field':'-'", "", "溶血", STORAGE_BYTES, EMPTY, EMPTY},
        {"'suggestion':'findings'", "", "气胸", STORAGE_BYTES, ASKED, ASKED},
        {"'suggestion':'findings'", "", "", STORAGE_BYTES, EMPTY, EMPTY},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (int is_new = 0; is_new <= 1; is_new++) {
            struct profile *profile = profile_with(cases[i].column, cases[i].means, is_new);
            struct rows rows = row_with("x", cases[i].cell, cases[i].storage);
            bool asks[CSV_COLUMNS_MAX];
            binary_columns_filter(profile, &rows, asks);

            const enum outcome expected = is_new ? cases[i].newer : cases[i].older;
            if (strcmp(rows_cell(&rows, 0, 1), expected == READ ? cases[i].cell : "") != 0 ||
                asks[1] != (expected == ASKED)) {
                fail_msg("case %zu, new: %d", i, is_new);
            }
            rows_free(&rows);
            profile_free(profile);
        }
    }
}

static void
an_older_sources_bit_depends_on_its_other_columns(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *columns, *means, *heading;
        enum outcome outcome;
    } rows[] = {{"the only status column needs no heading in its codes",
                 COLUMN("state", "note") "," COLUMN("x", "status"), "'status':{'1':'final'}",
                 "x", READ},
                {"nor does a flag beside two status columns",
                 COLUMN("state", "status") "," COLUMN("y", "status") "," COLUMN("x", "flags"),
                 "'flags':{'1':'A'}", "x", READ},
                {"the view has gained the column", COLUMN("state", "status"), "", "x", ASKED},
                {"its heading is harmless", COLUMN("state", "status"), "", "科室", EMPTY},
                {"it is the change column", COLUMN("state", "status"), "", "stamp", READ}};
    FOR_ROWS (rows) {
        struct profile *profile = profile_of(row->columns, row->means, false);
        struct rows table = row_with(row->heading, "1", STORAGE_BITS);
        bool asks[CSV_COLUMNS_MAX];
        binary_columns_filter(profile, &table, asks);

        assert_row_text(rows_cell(&table, 0, 1), row->outcome == READ ? "1" : "");
        assert_row(asks[1], row->outcome == ASKED);
        rows_free(&table);
        profile_free(profile);
    }
}

static void
an_older_status_code_does_not_explain_a_bit(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *field, *heading, *codes, *kept_codes;
        bool is_new;
    } rows[] = {
        {"the bit is a status", "'field':'status'", "x",
         "'status':{'0':'unreviewed','1':'final','state:1':'corrected'}",
         "state:0=unreviewed state:1=corrected ", false},
        {"it is explained", "'field':'status'", "x", "'status':{'1':'final','x:0':'final'}",
         "1=final x:0=final ", false},
        {"it is a note", "'field':'note'", "x", "'status':{'1':'final'}", "1=final ", false},
        {"the profile lacks it", "'field':'status'", "y", "'status':{'1':'final'}", "1=final ",
         false},
        {"the operator has seen it", "'field':'status'", "x", "'status':{'1':'final'}",
         "1=final ", true}};
    FOR_ROWS (rows) {
        struct profile *profile = profile_with(row->field, row->codes, row->is_new);
        struct rows table = row_with(row->heading, "1", STORAGE_BITS);
        binary_columns_prepare(profile, &table);

        static const char *const keys[] = {"0", "1", "state:0", "state:1", "x:0", "x:1"};
        const json_t *codes = json_object_get(profile->means, "status");
        char kept[200] = "";
        for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
            if (json_has_text(codes, keys[i])) {
                sprintf(strchr(kept, '\0'), "%s=%s ", keys[i], json_text(codes, keys[i]));
            }
        }
        assert_row_text(kept, row->kept_codes);
        rows_free(&table);
        profile_free(profile);
    }
}

static void
half_a_character_costs_no_other(void **state)
{
    (void)state;
    /* Without an encoding, the cell is as SQL Server stores it. */
    static const struct {
        const char *encoding, *cell, *text;
    } rows[] = {{"GBK", "\315\267\302\255CT\306\275\311", "头颅CT平"},
                {"GBK", "\315\267\302\255CT\306 \311\250", "头颅CT\uFFFD 扫"},
                {"UTF-8", "头颅CT平\346\211", "头颅CT平"},
                {"UTF-8", "头颅CT平\346", "头颅CT平"},
                {"UTF-8", "CT\346\265", "CT娴"},
                {NULL, "\315\267\302\255CT\306\275\311", "头颅CT平"},
                {NULL, "\305\256", "女"},
                {NULL, "头颅", "头颅"},
                {NULL, "5 \265mol/L", "5 µmol/L"},
                {NULL, "", ""}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        uint8_t room[100];
        const struct view cell = text_view(rows[i].cell);
        const struct view text = rows[i].encoding == NULL
                                     ? cell_decode_stored(cell, room)
                                     : cell_decode(cell, rows[i].encoding, room);
        if (!text_is(text, rows[i].text)) {
            fail_msg("row %zu reads %.*s", i, (int)text.count, (const char *)text.bytes);
        }
    }
}

static void
a_counters_window_is_never_too_short_and_needs_few_marks(void **state)
{
    json_auto_t *marks = json_array();
    const int64_t end_s = 900000, rate = 5000;
    (void)state;
    for (int64_t s = 200; s <= end_s; s += 200) {
        cursor_mark(marks, s, s * rate);
    }
    for (int64_t window_s = 900; window_s < end_s; window_s *= 2) {
        assert_in_range(end_s - cursor_before(marks, end_s * rate, window_s) / rate, window_s,
                        window_s * 5 / 4 + 200);
    }
    assert_int_equal(cursor_before(marks, end_s * rate, end_s), 0);
    assert_in_range(json_array_size(marks), 2, 80);
}

static void
stragglers_hide_no_edge_and_a_deletion_makes_none(void **state)
{
    enum { DAILY = 40, DAYS = 60 };
    static struct dated_report all[DAILY * DAYS];
    (void)state;
    for (int64_t leaving = 0; leaving < 100; leaving += 7) {
        const int64_t edge = (int64_t)(DAYS - 14) * DAILY + 15,
                      deleted = edge + (int64_t)3 * DAILY;
        size_t count = 0;
        for (int64_t i = 0; i < (int64_t)DAILY * DAYS; i++) {
            const bool straggler = i % 10 == 0;
            all[count] =
                (struct dated_report){i / DAILY, i, (i <= edge && !straggler) || i == deleted};
            count += straggler || i > edge - leaving;
        }
        const struct dated_report *found = view_edge(all, count, 0, DAYS - 2);
        assert_int_equal(found == NULL ? 0 : found->position, leaving == 0 ? 0 : edge);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_float_is_printed_as_it_was_typed),
        cmocka_unit_test(cells_that_are_valid_in_both_encodings_follow_their_source),
        cmocka_unit_test(bytes_are_read_only_if_they_are_text),
        cmocka_unit_test(a_random_key_is_hardly_ever_a_text),
        cmocka_unit_test(only_an_older_source_reads_unexplained_codes_as_empty),
        cmocka_unit_test(an_older_sources_bit_depends_on_its_other_columns),
        cmocka_unit_test(an_older_status_code_does_not_explain_a_bit),
        cmocka_unit_test(half_a_character_costs_no_other),
        cmocka_unit_test(a_counters_window_is_never_too_short_and_needs_few_marks),
        cmocka_unit_test(stragglers_hide_no_edge_and_a_deletion_makes_none)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
