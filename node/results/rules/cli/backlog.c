/* rules/cli/backlog.c: see rules/cli/backlog.h.
 * A new source's sample is checked unless --yes is given.  Files that are imported at a
 * terminal are checked only until the node has published a mapped result. */
#include "node/results/rules/cli/backlog.h"

#include "proto/base.h"
#include <unistd.h>

#include "node/core/commands/dialogue.h"
#include "node/core/net/call.h"
#include "node/results/rules/mark_cause.h"
#include "proto/json/json_set.h"

/* Keep the earliest (`direction` -1) or the latest (1) result of a month. */
static void
keep_extreme(json_t *periods, const struct mark_probe *probe, int direction)
{
    char period[11];
    charter_date(probe->at_s, period);
    memcpy(period + strlen("2027-01"), direction < 0 ? "<" : ">", 2);
    const json_t *kept = json_object_get(periods, period);
    if (kept == NULL || (probe->at_s - json_number(kept, "at")) * direction > 0) {
        json_object_set_new(periods, period,
                            json_pack("{s:I,s:I,s:b}", "at", (json_int_t)probe->at_s, "rows",
                                      (json_int_t)probe->detector_rows, "device",
                                      probe->names_device));
    }
}

void
backlog_add(json_t *backlog, const Hr__Report *report, int64_t now_s)
{
    struct mark_probe probe = mark_probe_of(report, now_s);
    for (size_t i = 0; i < report->n_items; i++) {
        if (!mark_probe_set_item(&probe, report->items[i])) {
            continue;
        }
        keep_extreme(json_object_in(backlog, probe.code), &probe, -1);
        keep_extreme(json_object_get(backlog, probe.code), &probe, 1);
    }
}

/* `causes` names the causes to warn of, separated by "|", or is NULL for all of them. */
static json_t *
warning_of(struct cli *cli, json_t *backlog, const char *causes)
{
    json_auto_t *answer = NULL;
    json_t *lines = json_array();
    if (json_object_size(backlog) > 0 &&
        call_run_read(cli, "standing", json_pack("{s:O}", "backlog", backlog), &answer) !=
            CLI_YES) {
        json_array_append_new(
            lines,
            json_string(_(
                "The node could not check which of these results get the recognition mark.")));
    }

    JSON_EACH (reminder, json_object_get(answer, "reminders")) {
        if (causes == NULL || text_is_any(text_view(json_text(reminder, "cause")), causes)) {
            json_array_append(lines, json_object_get(reminder, words_english() ? "en" : "zh"));
        }
    }

    if (json_array_size(lines) > 0) {
        json_array_append_new(lines,
                              json_string(_("A report that is published without the mark stays "
                                            "so, even after the cause is removed.")));
    }
    return lines;
}

json_t *
backlog_warning(struct cli *cli, json_t *backlog)
{
    return warning_of(cli, backlog, NULL);
}

json_t *
backlog_warning_of_lapses(struct cli *cli, json_t *backlog)
{
    return warning_of(cli, backlog,
                      "suspended|round_failed|policy_expired|members_expired|quality_expired");
}

static bool
is_at_terminal(const struct cli *cli)
{
    return !cli->json && !cli->bare && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1;
}

bool
backlog_is_first(struct cli *cli)
{
    json_auto_t *answer = NULL;
    return is_at_terminal(cli) &&
           call_run_read(cli, "standing", json_object(), &answer) == CLI_YES &&
           !json_flag(answer, "has_published");
}

bool
backlog_is_accepted(struct cli *cli, json_t *backlog)
{
    json_auto_t *lines = is_at_terminal(cli) ? backlog_warning(cli, backlog) : NULL;
    JSON_EACH (line, lines) {
        fprintf(cli->out, "%s\n", json_string_value(line));
    }
    if (json_array_size(lines) == 0 ||
        dialogue_agrees(cli, _("Publish them without the mark?"), false)) {
        return true;
    }
    (void)cli_error(cli, CLI_NO,
                    "nothing was published. Remove the cause, and run the command again");
    return false;
}
