/* status/cli/todo.c: huren todo: what needs a person, worst first. */
#include "node/core/net/todo.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "node/core/commands/cli.h"
#include "node/core/commands/files.h"
#include "node/core/commands/output.h"
#include "node/core/net/call.h"
#include "node/core/table/columns.h"
#include "node/core/table/open_io.h"
#include "node/operations/status/cli/probe.h"
#include "node/operations/status/cli/todo.h"
#include "node/results/questions/cli/question.h"
#include "proto/page.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_todo;
question_answer answer_todo;

static const char *
level_title(const char *level)
{
    return strcmp(level, "now") == 0    ? _("NOW")
           : strcmp(level, "soon") == 0 ? _("SOON")
                                        : _("WATCH");
}

void
todo_print(struct cli *cli, const json_t *o, bool names_network)
{
    char text[1600];
    const char *since = json_text(o, "since");
    char *command = given_options_append(&output_given, json_text(o, "command"));
    text_show(text_view(json_text(o, "text")), text, sizeof text);
    fprintf(cli->out, "%s  %s", level_title(json_text(o, "level")), text);
    if (since[0] != '\0') {
        cli_print(cli, " Since %.10s %.5s.", since, strlen(since) > 11 ? since + 11 : "");
    }
    fprintf(cli->out, "%s%s\n", command[0] == '\0' ? "" : "\n      ", command);
    free(command);
    if (names_network && json_has_text(o, "network")) {
        cli_print(cli, "      in the network %s\n", json_text(o, "network"));
    }
}

/* ---- as a workbook ---- */

/* The list that was written before: who sees to a matter, and remarks, are kept. */
enum { WHAT, COMMAND, WHO, REMARK, COLUMNS };
static const char *const headings[COLUMNS] = {"whatneedsaperson 事项", "command 命令",
                                              "whoseestoit 责任人", "remark 备注"};
static const struct columns_wanted wanted = {.names = headings,
                                             .count = COLUMNS,
                                             .needed = {1 << WHAT},
                                             .ignored = "urgency 缓急 sincewhen 开始时间"};
struct earlier {
    struct sheet sheet;
    struct columns columns;
};

static bool
is_heading(struct view heading)
{
    return columns_is_any(&wanted, heading);
}

/* Read the list if there is one.  False: the file is something else, and was left alone. */
static bool
read_earlier(struct cli *cli, const char *path, struct earlier *e)
{
    char error[FILE_ERROR_CHARS], missing[COLUMNS_SAID_CHARS];
    uint8_t *bytes = NULL;
    size_t count = 0;
    enum status st = table_open(path, SHEET_BYTES_MAX, is_heading, &bytes, &count, error);
    if (st == STATUS_NOT_FOUND) {
        return true;
    }
    st = st == STATUS_OK
             ? sheet_read((struct view){bytes, count}, path, &e->sheet, error, sizeof error)
             : st;
    free(bytes);
    if (st != STATUS_OK && error[0] != '\0') {
        return cli_fail(cli, "%s", error);
    }
    if (st != STATUS_OK || !columns_find(&e->sheet, &wanted, &e->columns, missing)) {
        return cli_fail(cli,
                        "%s already exists, and is no list that this command wrote; choose "
                        "another file name",
                        path);
    }
    return true;
}

/* Are they the same matter, though their numbers changed? */
static bool
is_same(const char *a, const char *b)
{
    static const char digits[] = "0123456789";
    while (*a != '\0' || *b != '\0') {
        a += strspn(a, digits);
        b += strspn(b, digits);
        if (*a != *b) {
            return false;
        }
        a += *a != '\0';
        b += *b != '\0';
    }
    return true;
}

static const char *
earlier_cell(struct earlier *e, const json_t *o, int column)
{
    for (size_t row = e->sheet.row_count == 0 ? 0 : e->columns.begin; row < e->sheet.row_count;
         row++) {
        if (is_same(columns_cell(&e->sheet, &e->columns, row, WHAT), json_text(o, "text")) &&
            is_same(columns_cell(&e->sheet, &e->columns, row, COMMAND),
                    json_text(o, "command"))) {
            return columns_cell(&e->sheet, &e->columns, row, (size_t)column);
        }
    }
    return "";
}

/* Write the list as a workbook. */
static int
write_list(struct cli *cli, const json_t *list, const char *path)
{
    struct page p = {.size = 0};
    struct earlier e = {.columns = {.row = 0}};
    if (!read_earlier(cli, path, &e)) {
        sheet_free(&e.sheet);
        return CLI_TROUBLE;
    }
    page_put(&p, "%s,%s,%s,%s,%s,%s\n", _("urgency"), _("what needs a person"), _("since when"),
             _("command"), _("who sees to it"), _("remark"));
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *o = json_array_get(list, i);
        const char *cells[] = {
            level_title(json_text(o, "level")),
            json_text(o, "text"),
            strncmp(json_text(o, "since"), "1970", 4) == 0 ? "" : json_text(o, "since"),
            json_text(o, "command"),
            earlier_cell(&e, o, WHO),
            earlier_cell(&e, o, REMARK)};
        for (size_t k = 0; k < sizeof cells / sizeof *cells; k++) {
            page_put(&p, k == 0 ? "" : ",");
            page_put_csv(&p, cells[k]);
        }
        page_put(&p, "\n");
    }
    sheet_free(&e.sheet);
    int code = book_or_say(cli, path, _("What needs a person"), page_take(&p), false);
    return code == CLI_YES && todo_needs_person(list) ? CLI_NO : code;
}

/* Print the list, or write it to a file. */
static int
tell(struct cli *cli, const struct ask *a, const json_t *question, const char *xlsx, bool probe)
{
    json_t *status = NULL;
    int exit_code = call_run_read(cli, "status", question_arguments(cli, a, question), &status);
    if (probe) {
        probe_pages(status);
    }
    json_t *list = exit_code == CLI_YES ? todo_list(status) : NULL;
    if (exit_code == CLI_YES && status == NULL) {
        exit_code = cli_error(cli, CLI_TROUBLE, "%s", status_text(STATUS_NO_MEMORY));
    } else if (exit_code == CLI_YES && xlsx != NULL) {
        exit_code = write_list(cli, list, xlsx);
    } else if (exit_code == CLI_YES) {
        for (size_t i = 0; i < json_array_size(list); i++) {
            if (cli->json) {
                cli_answer(cli, json_array_get(list, i));
            } else {
                todo_print(cli, json_array_get(list, i),
                           json_array_size(json_object_get(status, "networks")) > 1);
            }
        }
        exit_code = todo_needs_person(list) ? CLI_NO : CLI_YES;
        if (json_array_size(list) == 0 && !cli->json) {
            cli_print(cli, "There is nothing to do.\n");
        } else if (exit_code == CLI_YES && !cli->json) {
            cli_print(cli, "These tasks are advice, which the exit code does not count.\n");
        }
    }
    json_decref(list);
    json_decref(status);
    return exit_code;
}

int
answer_todo(struct cli *cli, const struct ask *a, const json_t *question)
{
    return tell(cli, a, question, NULL, false);
}

int
cmd_todo(struct cli *cli, int argc, char **argv)
{
    const char *xlsx;
    const struct cli_option more[] = {{"--xlsx", .value = &xlsx}, {0}};
    const struct ask *a = ask_find(argv[0]);
    json_t *question = question_read(cli, a, more, NULL, argc, argv);
    int code = question == NULL ? CLI_TROUBLE : tell(cli, a, question, xlsx, true);
    json_decref(question);
    return code;
}
