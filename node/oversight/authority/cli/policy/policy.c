/* huren policy: packs and decisions. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "node/core/commands/output.h"
#include "node/core/decision/input.h"
#include "node/core/home/file_io.h"
#include "node/oversight/authority/cli/item_list.h"
#include "node/oversight/authority/cli/policy/policy.h"
#include "node/results/rules/cli/packs.h"
#include "node/results/rules/explain.h"
#include "node/results/rules/rules.h"
#include "policy/text.h"
#include "proto/words.h"

cli_run cmd_policy;

/* What is printed for each line: an answer for programs, or an explanation for people. */
enum line_answer { DECISION, MARK, EXPLAINED_PAGE, EXPLAINED_TABLE };

static bool
print_answer(struct cli *cli, const struct policy_set *set, const char *line, size_t bytes,
             enum policy_question question)
{
    json_t *out = NULL;
    const bool before = words_speak(true); /* it is for programs */
    bool ok = policy_answer_line(set, question, line, bytes, &out) == STATUS_OK;
    ok = json_dumpf(out, cli->out, JSON_COMPACT) == 0 && ok;
    (void)words_speak(before);
    fputc('\n', cli->out);
    fflush(cli->out);
    json_decref(out);
    return ok;
}

static enum status
explain_input(const struct policy_set *set, const json_t *input, bool table, char **page)
{
    struct pb_box box;
    struct hr_policy_input facts;
    const struct hr_pack *pack;
    Hr__Decision__Input *m;
    pb_box_init(&box);
    enum status st = policy_input_from_json(set, input, NULL, &box.arena, &pack, &m);
    st = st == STATUS_OK ? policy_input_read(m, &box.arena, &facts) : st;
    if (st == STATUS_OK) {
        *page = (table ? policy_explain_table
                       : policy_explain_page)(pack, policy_set_catalog(set), &facts);
    }
    pb_close(&box);
    return st;
}

/* Print the page for one line; false when it has none. */
static bool
explain_one(struct cli *cli, const struct policy_set *set, const char *line, size_t bytes,
            size_t number, bool table)
{
    char error[256] = "";
    char *page = NULL;
    json_t *input;
    if (hr_text_is_blank((struct hr_text){line, bytes})) {
        return true;
    }
    enum status st = policy_json_parse(line, bytes, &input, error, sizeof error);
    st = st == STATUS_OK ? explain_input(set, input, table, &page) : st;
    if (st != STATUS_OK && error[0] == '\0') {
        policy_say_why(st, input, error, sizeof error);
    }
    json_decref(input);
    if (st != STATUS_OK) {
        return cli_fail(cli, "line %zu: %s", number, error);
    }
    fprintf(cli->out, "%s%s", number > 1 ? "\n" : "", page);
    free(page);
    fflush(cli->out);
    return true;
}

static int
answer_lines(struct cli *cli, FILE *in, const char *name, enum line_answer what)
{
    struct policy_set *set = NULL;
    char *line = NULL;
    size_t room = 0;
    size_t number = 0;
    size_t bad = 0;
    ssize_t got;
    if (!policy_home_load(cli, &set)) {
        return CLI_TROUBLE;
    }
    while ((got = getline(&line, &room, in)) > 0) {
        size_t bytes = (size_t)got - (line[got - 1] == '\n');
        number++;
        if (what == DECISION || what == MARK) {
            bad += !print_answer(cli, set, line, bytes,
                                 what == MARK ? POLICY_MARK : POLICY_DECIDE);
        } else {
            bad += !explain_one(cli, set, line, bytes, number, what == EXPLAINED_TABLE);
        }
    }
    const int why = errno;
    free(line);
    policy_set_free(set);
    if (!feof(in)) { /* getline sets no error flag if it lacks memory */
        return cli_error(cli, CLI_TROUBLE, "%s: %s", name, _(strerror(why)));
    }
    if (ferror(cli->out)) {
        return cli_error(cli, CLI_TROUBLE, "answers could not be written");
    }
    return bad == 0 ? CLI_YES : CLI_TROUBLE;
}

/* Answer the lines of the file that is named, or of standard input. */
static int
run_operand(struct cli *cli, int argc, char **argv, enum line_answer what)
{
    if (argc > 2) {
        return cli_error(cli, CLI_TROUBLE, "takes one file at most");
    }
    if (argc < 2 || strcmp(argv[1], "-") == 0) {
        return answer_lines(cli, stdin, _("standard input"), what);
    }
    int fd;
    char error[FILE_ERROR_CHARS];
    if (file_open(argv[1], &fd, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    FILE *in = fdopen(fd, "r");
    if (in == NULL) {
        (void)close(fd);
        return cli_error(cli, CLI_TROUBLE, "%s: %s", argv[1], _(strerror(errno)));
    }
    int exit_code = answer_lines(cli, in, argv[1], what);
    fclose(in);
    return exit_code;
}

static int
run_decide(struct cli *cli, int argc, char **argv)
{
    return cli_options(cli, NULL, &argc, argv) ? run_operand(cli, argc, argv, DECISION)
                                               : CLI_TROUBLE;
}

static int
run_mark(struct cli *cli, int argc, char **argv)
{
    return cli_options(cli, NULL, &argc, argv) ? run_operand(cli, argc, argv, MARK)
                                               : CLI_TROUBLE;
}

static int
run_explain(struct cli *cli, int argc, char **argv)
{
    bool table;
    const struct cli_option options[] = {{"--table", .flag = &table}, {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    output_set_prose(cli->bytes, !cli->json && !table);
    return run_operand(cli, argc, argv, table ? EXPLAINED_TABLE : EXPLAINED_PAGE);
}

static const struct cli_command subcommands[] = {{"decide", run_decide},
                                                 {"mark", run_mark},
                                                 {"explain", run_explain},
                                                 {"items", cmd_policy_items},
                                                 {"facts", cmd_policy_facts},
                                                 {"list", cmd_policy_list},
                                                 {"check", cmd_policy_check},
                                                 {"preview", cmd_policy_preview},
                                                 {"build", cmd_policy_build},
                                                 {"export", cmd_policy_export},
                                                 {"adopt", cmd_policy_adopt},
                                                 {"simulate", cmd_policy_simulate},
                                                 {NULL, NULL}};

int
cmd_policy(struct cli *cli, int argc, char **argv)
{
    return cli_subcommand(cli, subcommands, argc, argv);
}
