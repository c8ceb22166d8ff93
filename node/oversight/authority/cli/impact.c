/* authority/cli/impact.c: huren charter impact: list recognitions that relied on quality
 * facts which no longer hold. */
#include <string.h>

#include "node/oversight/audit/cli/oversight.h"
#include "node/oversight/audit/impact.h"
#include "node/oversight/authority/cli/charter.h"
#include "proto/json/json_printable.h"
#include "proto/words.h"

/* An adoption shows so many rows, and waits for no more than a few seconds of reading. */
enum { AFTER_ROWS = 20, AFTER_ENTRIES = 500 * 1000 };

struct impact_shown {
    struct cli *cli;
    bool after; /* true: the list follows an adoption */
    json_t *totals;
};

static bool
is_for_program(const struct cli *cli)
{
    return cli->json || cli->answers != NULL;
}

static void
show_row(void *ctx, json_t *row)
{
    const struct impact_shown *s = ctx;
    if (is_for_program(s->cli)) {
        cli_answer(s->cli, row);
        return;
    }

    char line[IMPACT_LINE_CHARS];
    json_auto_t *printable = json_printable(row);
    impact_line(printable, line);
    fprintf(s->cli->out, "  %s\n", line);
}

static void
show_missing(struct cli *cli, const json_t *gap)
{
    if (json_number(gap, "to") > json_number(gap, "from")) {
        cli_print(
            cli,
            "entries %lld to %lld of %s are not here, lost in a recovery, until an auditor "
            "gives them back: decisions among them are not listed\n",
            json_number(gap, "from"), json_number(gap, "to") - 1, json_text(gap, "origin"));
    } else {
        cli_print(cli, "%s, the log before a recovery, is not here\n",
                  json_text(gap, "origin"));
    }
}

/* People read the totals first, and programs last. */
static void
show_totals(void *ctx, const json_t *totals)
{
    struct impact_shown *s = ctx;
    struct cli *cli = s->cli;
    const json_t *o = s->totals = json_printable(totals);
    if (is_for_program(cli) || (s->after && json_number(o, "count") == 0)) {
        return;
    }
    cli_print(
        cli,
        json_number(o, "logs") == 1
            ? N_("by quality %lld of %s, %lld recorded decisions would be weaker today, %lld "
                 "of them recognized since (%lld entries of %lld exchange log)\n")
            : N_("by quality %lld of %s, %lld recorded decisions would be weaker today, %lld "
                 "of them recognized since (%lld entries of %lld exchange logs)\n"),
        json_number(o, "quality_version"), json_text(o, "network"), json_number(o, "count"),
        json_number(o, "recognized"), json_number(o, "entries"), json_number(o, "logs"));
}

static void
show_end(const struct impact_shown *s)
{
    struct cli *cli = s->cli;
    const json_t *o = s->totals, *missing = json_object_get(o, "missing");
    if (is_for_program(cli)) {
        cli_answer(cli, o);
        return;
    }
    if (s->after && json_number(o, "count") == 0) {
        return;
    }
    if (s->after && json_number(o, "count") > AFTER_ROWS) {
        cli_print(cli, "  and %lld more: huren charter impact\n",
                  json_number(o, "count") - AFTER_ROWS);
    }
    if (json_number(o, "untold") > 0) {
        cli_print(cli, "of %lld decisions the pack of the time is not here\n",
                  json_number(o, "untold"));
    }
    if (!s->after && json_number(o, "other_logs") > 0) {
        cli_print(cli,
                  "This covers only the decisions made at this node. For the other members' "
                  "logs (%lld), run huren charter impact --all\n",
                  json_number(o, "other_logs"));
    }
    for (size_t i = 0; !s->after && i < json_array_size(missing); i++) {
        show_missing(cli, json_array_get(missing, i));
    }
}

static int
list_decisions(struct cli *cli, const char *network, enum lists_scope scope, bool after)
{
    struct impact_shown s = {.cli = cli, .after = after};
    const struct lists_reader reader = {.count = after ? AFTER_ROWS : UINT64_MAX,
                                        .totals = show_totals,
                                        .row = show_row,
                                        .ctx = &s};
    const int exit_code =
        oversight_decisions(cli, network, scope, after ? AFTER_ENTRIES : UINT64_MAX, &reader);
    if (exit_code != CLI_TROUBLE) {
        show_end(&s);
    }
    json_decref(s.totals);
    return exit_code;
}

void
charter_impact_after(struct cli *cli, const char *network)
{
    (void)list_decisions(cli, network, LISTS_OWN, true);
}

int
cmd_charter_impact(struct cli *cli, int argc, char **argv)
{
    const char *network;
    bool all;
    const struct cli_option options[] = {
        {"--network", "network", .value = &network}, {"--all", "all", .flag = &all}, {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc != 1) {
        return cli_error(cli, CLI_TROUBLE, "'%s' is not understood", argv[1]);
    }
    return list_decisions(cli, network, all ? LISTS_ALL : LISTS_OWN, false);
}
