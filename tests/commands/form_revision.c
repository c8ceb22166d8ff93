/* Goal: a form is refused, with a message, only if it carries a revision that is outdated. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/commands/cli.h"
#include "node/core/commands/form_revision.h"
#include "tests/whole/quoted_json.h"
#include "tests/whole/rows.h"

static void
only_an_outdated_revision_is_refused(void **state)
{
    static const struct {
        const char *situation, *seen;
        int code;
    } rows[] = {{"a command carries none", NULL, CLI_YES},
                {"nothing has changed", "{'Folder':'new'}", CLI_YES},
                {"a colleague has changed it", "{'Folder':'old'}", CLI_NO}};
    (void)state;
    FOR_ROWS (rows) {
        char said[400] = "";
        struct cli cli = {.bare = true, .err = fmemopen(said, sizeof said, "w")};
        json_auto_t *seen = row->seen == NULL ? NULL : quoted_json(row->seen),
                    *now = quoted_json("{'Folder':'new'}");
        assert_row(form_revision_check(&cli, seen, now), row->code);
        assert_int_equal(fclose(cli.err), 0);
        assert_row(strstr(said, "Folder was \"old\", and is now \"new\"") != NULL,
                   row->code == CLI_NO);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_an_outdated_revision_is_refused)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
