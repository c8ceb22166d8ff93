/* audit/cli/overdue.c: finds the rows of huren recall overdue, in each network that is asked
 * for.  recall/cli/recall.h has the rest of the command. */
#include "proto/base.h"

#include "node/exchange/recall/cli/recall.h"
#include "node/oversight/audit/cli/oversight.h"

cli_run cmd_recall;
question_answer answer_recall;

enum { NAMES_PER_CALL = 500 };

static void
keep_row(void *rows, json_t *row)
{
    json_array_append(rows, row);
}

/* Add the day and the report number to some rows about our own results. */
static bool
name_reports(struct cli *cli, const json_t *facts, json_t *rows)
{
    json_t *leaves = json_array();
    JSON_EACH (row, rows) {
        json_array_append(leaves, json_object_get(row, "leaf"));
    }

    json_auto_t *names = oversight_ask(
        cli, "report-names",
        json_pack("{s:s,s:o}", "network", json_text(facts, "network"), "entries", leaves));
    for (size_t i = 0; i < json_array_size(names); i++) {
        json_object_update_missing(json_array_get(rows, i), json_array_get(names, i));
    }
    return names != NULL;
}

static bool
name_own_reports(struct cli *cli, const json_t *facts, json_t *rows)
{
    json_auto_t *batch = json_array();
    JSON_EACH (row, rows) {
        if (json_says(row, "origin", json_text(facts, "pub"))) {
            json_array_append(batch, row);
        }
        if (json_array_size(batch) == NAMES_PER_CALL) {
            if (!name_reports(cli, facts, batch)) {
                return false;
            }
            json_array_clear(batch);
        }
    }
    return json_array_size(batch) == 0 || name_reports(cli, facts, batch);
}

/* Append the rows of one network, and return their totals, or NULL after an error. */
static json_t *
find_in_network(struct cli *cli, const json_t *facts, json_t *rows)
{
    struct lists *lists = oversight_open(cli, facts);
    json_auto_t *totals = NULL;
    if (oversight_update(lists, LISTS_ALL, UINT64_MAX)) {
        totals = lists_read_notices(
            lists, (uint64_t)json_number(facts, "now_ms"),
            (uint64_t)json_number(facts, "hours"),
            &(struct lists_reader){.count = UINT64_MAX, .row = keep_row, .ctx = rows});
    }
    return oversight_close(cli, lists) ? json_incref(totals) : NULL;
}

/* Add the numbers of `totals` to `sum`, whose other members stay those of the first network. */
static void
add_totals(json_t *sum, json_t *totals)
{
    const char *name;
    json_t *value;
    json_object_foreach(totals, name, value)
    {
        if (json_is_integer(value)) {
            json_set_number(sum, name, json_number(sum, name) + json_integer_value(value));
        }
    }
    json_object_update_missing(sum, totals);
}

static int
exit_code_of(const json_t *rows)
{
    int code = CLI_YES;
    JSON_EACH (row, rows) {
        const json_t *sure = json_object_get(row, "sure");
        if (json_is_true(sure)) {
            return CLI_NO;
        }
        code = json_is_false(sure) ? CLI_TROUBLE : code;
    }
    return code;
}

static int
find_overdue(struct cli *cli, const json_t *args, json_t *all)
{
    json_auto_t *networks = oversight_ask(cli, "oversight-networks", json_deep_copy(args));
    json_auto_t *sum = json_object();
    bool is_complete = networks != NULL;
    int code = CLI_YES;
    JSON_EACH (facts, networks) {
        json_auto_t *rows = json_array();
        json_auto_t *totals = find_in_network(cli, facts, rows);
        is_complete &= totals != NULL;
        if (!json_flag(args, "no_values")) {
            is_complete &= name_own_reports(cli, facts, rows);
        }

        if (json_array_size(networks) > 1) {
            JSON_EACH (row, rows) {
                json_set_text(row, "network", json_text(facts, "network"));
            }
        }
        code = exit_code_of(rows) > code ? exit_code_of(rows) : code;
        json_array_extend(all, rows);
        add_totals(sum, totals);
    }

    /* Totals that lack a network would say "none" without knowing it. */
    if (!is_complete) {
        return CLI_TROUBLE;
    }
    json_array_append(all, sum);
    return code;
}

int
cmd_recall(struct cli *cli, int argc, char **argv)
{
    return recall_command(cli, argc, argv, find_overdue);
}

int
answer_recall(struct cli *cli, const struct ask *a, const json_t *question)
{
    return recall_answer(cli, a, question, find_overdue);
}
