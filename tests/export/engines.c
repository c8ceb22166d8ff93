/* Goal: database engines read an export with their own loaders, and the query that lies beside
 * it gives the numbers of the monthly form. Method: logs of three hospitals and two months;
 * each engine that this machine has; exit code 77 where there is none. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sys/wait.h>

#include "node/export/export_io.h"
#include "tests/export/home.h"

static struct exported x;
static const char *const engines[] = {"postgresql", "duckdb", "clickhouse"};
static unsigned loaded;
enum { ENGINES = sizeof engines / sizeof *engines, NOT_HERE = 77 };

static void
ignore(void *ctx, json_t *finding)
{
    (void)ctx;
    json_decref(finding);
}

/* Count the rows of the month that the monthly form has; each must be in `csv`. */
static unsigned
compare(const char *csv, int32_t month)
{
    static const char *const columns[] = {"dr",         "mr",         "ct",       "lab",
                                          "retrievals", "recognized", "repeated", "open",
                                          "prompts",    "heeded",     "found",    "reports"};
    unsigned rows = 0;
    json_t *counts =
        exported_run(&x, audit_trail, (struct audit_logs){.by = TRAIL_FORM, .month = month},
                     NULL, ignore, NULL);
    const json_t *form = json_object_get(counts, "form");
    assert_int_equal(json_array_size(form), HOUSES);
    for (size_t i = 0; i < json_array_size(form); i++) {
        const json_t *row = json_array_get(form, i);
        char line[512];
        size_t n = (size_t)snprintf(line, sizeof line, "%d,%d,%s,%s", 1970 + month / 12,
                                    month % 12 + 1, FIXTURE_NETWORK,
                                    json_string_value(json_object_get(row, "institution")));
        for (size_t k = 0; k < sizeof columns / sizeof *columns; k++) {
            n += (size_t)snprintf(line + n, sizeof line - n, ",%lld",
                                  json_integer_value(json_object_get(row, columns[k])));
        }
        if (strstr(csv, line) == NULL) {
            fail_msg("the form says\n%s\nbut the query\n%s", line, csv);
        }
        rows += json_integer_value(json_object_get(row, "recognized")) > 0;
    }
    json_decref(counts);
    return rows;
}

static void
export_all(char folder[64])
{
    snprintf(folder, 64, "%s/tables", x.folder);
    struct export_task task = {.folder = folder, .month = MONTHS_ALL};
    json_decref(
        exported_run(&x, export_run, (struct audit_logs){.by = 0}, &task, ignore, NULL));
}

/* Load the tables into an engine, and run the query.  Returns the exit code. */
static int
load(const char *folder, const char *engine, char *csv, size_t max)
{
    char command[160];
    snprintf(command, sizeof command, "bash tests/export/load.sh %s %s", folder, engine);
    FILE *f = popen(command, "r");
    assert_non_null(f);
    csv[fread(csv, 1, max - 1, f)] = '\0';
    int code = WEXITSTATUS(pclose(f));
    if (code == NOT_HERE) {
        /* Debian has no DuckDB, so scripts/setup.sh cannot install it. */
        print_message("%s: %s is not on this machine\n",
                      strcmp(engine, "duckdb") == 0 ? "SKIPPED HERE" : "SKIPPED", engine);
    }
    loaded += code != NOT_HERE;
    return code;
}

static void
the_query_gives_the_numbers_of_the_form(void **state)
{
    char csv[4096], folder[64];
    (void)state;
    export_all(folder);
    for (size_t i = 0; i < ENGINES; i++) {
        int code = load(folder, engines[i], csv, sizeof csv);
        if (code != NOT_HERE) {
            assert_int_equal(code, 0);
            assert_int_equal(compare(csv, trail_month_of(BEGIN_MS)), HOUSES);
            assert_int_equal(compare(csv, trail_month_of(FEBRUARY_MS)), HOUSES);
        }
    }
}

static void
whatever_a_log_says_can_be_loaded(void **state)
{
    static char csv[1024 * 1024];
    char folder[64];
    (void)state;
    exported_damage(&x);
    export_all(folder);
    for (size_t i = 0; i < ENGINES; i++) {
        int code = load(folder, engines[i], csv, sizeof csv);
        if (code != NOT_HERE) {
            assert_int_equal(code, 0);
            assert_non_null(strstr(csv, "2027,1," FIXTURE_NETWORK ",h0,"));
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_query_gives_the_numbers_of_the_form),
        cmocka_unit_test(whatever_a_log_says_can_be_loaded),
    };
    exported_open(&x);
    hospitals_run(&x.hospitals, NULL, 0);
    exported_home(&x, 0);
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    exported_close(&x);
    return failed == 0 && loaded == 0 ? NOT_HERE : failed;
}
