/* Goal: no import begins unless it is known which tests are sensitive, and a mistake in
 * config.yaml stops a request, but no stream of messages.
 * Method: one story, because the process keeps its tables.  The test answers for the daemon. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>
#include <time.h>

#include "node/results/import/cli/ingest.h"
#include "tests/whole/bare_home.h"

#define MAP "sender,system,local_code,item\n"

static unsigned questions;
static int daemon_code = CLI_YES;

/* The linker sends each call of caller_run here. */
int answer_call(struct caller *caller, const struct call *call,
                struct call_sink *sink) __asm__("__wrap_caller_run");

int
answer_call(struct caller *caller, const struct call *call, struct call_sink *sink)
{
    (void)caller;
    (void)sink;
    assert_string_equal(call->command, "sensitive");
    questions++;
    return daemon_code;
}

static bool
begins(enum ingest_mode mode)
{
    struct cli cli = {.home = bare_home, .bare = true, .err = tmpfile()};
    struct ingest in;
    const bool has_begun = ingest_begin(&in, &cli, mode);
    assert_int_equal(in.importer != NULL, has_begun);
    ingest_end(&in);
    assert_int_equal(fclose(cli.err), 0);
    return has_begun;
}

static void
an_import_begins_only_with_tables_that_it_can_trust(void **state)
{
    (void)state;
    bare_home_put("config.yaml", "no such setting\n");
    assert_false(begins(INGEST_STREAM));

    /* A stream asks the daemon at first, and then at most once a second. */
    bare_home_put("config.yaml", BARE_HOME_CONFIG);
    const time_t start_s = time(NULL);
    for (int i = 0; i < 5; i++) {
        assert_true(begins(INGEST_STREAM));
    }
    assert_in_range(questions, 1, 1 + (time(NULL) - start_s));

    questions = 0;
    for (int i = 0; i < 5; i++) {
        assert_true(begins(INGEST_REQUEST));
    }
    assert_int_equal(questions, 5);

    bare_home_put("config.yaml", "no such setting\n");
    assert_false(begins(INGEST_REQUEST));
    assert_true(begins(INGEST_STREAM));

    bare_home_put("config.yaml", BARE_HOME_CONFIG);
    bare_home_put("codemap.csv", MAP "*,*,K,LAB.NOTHING\n");
    assert_false(begins(INGEST_REQUEST));
    assert_false(begins(INGEST_STREAM));

    bare_home_put("codemap.csv", MAP "*,*,K,LAB.K\n");
    daemon_code = CLI_TROUBLE;
    assert_false(begins(INGEST_STREAM));
    assert_false(begins(INGEST_REQUEST));
    daemon_code = CLI_YES;
    assert_true(begins(INGEST_STREAM));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_import_begins_only_with_tables_that_it_can_trust)};
    return cmocka_run_group_tests(tests, bare_home_make, bare_home_remove);
}
