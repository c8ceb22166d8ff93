/* Goal: an advised command repeats the user's --home, --member and --network where it takes
 * them, and no other text changes.
 * Method: a table of messages, each also given twice; and a long output through a file. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/core/commands/output.h"

static const struct given_options all = {"my h2", "c1", "a.cn"};

static const struct {
    const char *message, *printed; /* NULL: the message does not change. */
} cases[] = {
    {"huren status lists them\n", "huren --home 'my h2' status lists them\n"},
    {"Run huren import --retry to publish.",
     "Run huren --home 'my h2' --member c1 import --network a.cn --retry to publish."},
    {"run: huren import --unmapped\n",
     "run: huren import --unmapped --home 'my h2' --member c1 --network a.cn\n"},
    {"请运行：huren source add lab 'a; b.csv'",
     "请运行：huren source add lab 'a; b.csv' --home 'my h2' --member c1"},
    {"run: huren todo, and wait", "run: huren --home 'my h2' todo, and wait"},
    {"请答复（huren todo）或huren --json status。",
     "请答复（huren --home 'my h2' todo）或huren --home 'my h2' --json status。"},
    {"huren join or huren network approve X",
     "huren --home 'my h2' join or huren --home 'my h2' network approve --network a.cn X"},
    {"see huren audit verify.", "see huren --home 'my h2' audit verify."},
    {"huren source run lab", "huren --home 'my h2' source run lab"},
    {"huren token level 2", "huren --home 'my h2' token level 2"},
    {"huren keys rotate", "huren --home 'my h2' keys rotate"},
    {"huren audit who", "huren --home 'my h2' --member c1 audit who --network a.cn"},
    {"run: huren recall list --member c2 --network b.cn",
     "run: huren recall list --member c2 --network b.cn --home 'my h2'"},
    {"huren --home /other serve", NULL},
    {"see huren help import; huren lookup --help; huren demo --stop x", NULL},
    {"the authority runs \"huren network link\"; 由其用“huren audit open”作答", NULL},
    {"huren import: complete\nhuren import：完成\nhuren: import: failed", NULL},
    {"no huren data directory; build/huren status; my huren status.csv; huren ", NULL},
    {"", NULL}};

static void
test_the_options_are_added_once(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *wanted = cases[i].printed != NULL ? cases[i].printed : cases[i].message;
        char *once = given_options_repeat(&all, cases[i].message);
        char *twice = given_options_repeat(&all, once);
        char *without = given_options_repeat(&(struct given_options){0}, cases[i].message);
        assert_string_equal(once, wanted);
        assert_string_equal(twice, wanted);
        assert_string_equal(without, cases[i].message);
        free(once);
        free(twice);
        free(without);
    }
}

static void
test_a_whole_command_ends_with_the_options(void **state)
{
    (void)state;
    static const char *const commands[][2] = {
        {"huren ping h2", "huren ping h2 --home 'my h2' --network a.cn"},
        {"huren help backup", "huren help backup"},
        {"systemctl restart huren", "systemctl restart huren"},
        {"", ""}};
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        char *command = given_options_append(&all, commands[i][0]);
        assert_string_equal(command, commands[i][1]);
        free(command);
    }
}

/* With a line's length of 15 bytes, the buffers end at every place of the command. */
static void
test_a_full_buffer_does_not_cut_a_command(void **state)
{
    (void)state;
    enum { LINES = 2 * BUFSIZ };
    FILE *file = tmpfile();
    const int saved = dup(STDERR_FILENO);
    output_given = (struct given_options){.home = "h2"};
    dup2(fileno(file), STDERR_FILENO);
    FILE *stream = output_open(stderr);
    for (size_t i = 0; i < LINES; i++) {
        fputs("see huren todo\n", stream);
    }
    fclose(stream);
    dup2(saved, STDERR_FILENO);
    close(saved);

    char line[64];
    size_t count = 0;
    assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    for (; fgets(line, sizeof line, file) != NULL; count++) {
        assert_string_equal(line, "see huren --home h2 todo\n");
    }
    assert_int_equal(count, LINES);
    fclose(file);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_options_are_added_once),
        cmocka_unit_test(test_a_whole_command_ends_with_the_options),
        cmocka_unit_test(test_a_full_buffer_does_not_cut_a_command)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
