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

/* Count a result in the group of those that differ only in their time within one month. */
static void
add_result(json_t *groups, const struct mark_probe *probe)
{
    char day[CHARTER_DATE_CHARS], key[64];
    charter_date(probe->at_s, day);
    snprintf(key, sizeof key, "%.7s %" PRIu32 " %d", day, probe->detector_rows,
             probe->names_device);
    json_t *group = json_object_in(groups, key);
    const json_int_t earlier = json_number(group, "count");
    if (earlier == 0 || probe->at_s < json_number(group, "first")) {
        json_set_number(group, "first", probe->at_s);
    }
    if (earlier == 0 || probe->at_s > json_number(group, "last")) {
        json_set_number(group, "last", probe->at_s);
    }
    json_set_number(group, "count", earlier + 1);
    json_set_number(group, "rows", probe->detector_rows);
    json_set_flag(group, "device", probe->names_device);
}

void
backlog_add(json_t *backlog, const Hr__Report *report, int64_t now_s)
{
    struct mark_probe probe = mark_probe_of(report, now_s);
    for (size_t i = 0; i < report->n_items; i++) {
        if (mark_probe_set_item(&probe, report->items[i])) {
            add_result(json_object_in(backlog, probe.code), &probe);
        }
    }
}

/* Return the node's answer about a backlog, or NULL if it gives none. */
static json_t *
ask_node(struct cli *cli, json_t *backlog)
{
    if (json_object_size(backlog) == 0) {
        return json_object();
    }
    json_auto_t *answer = NULL;
    const int code =
        call_run_read(cli, "standing", json_pack("{s:O}", "backlog", backlog), &answer);
    return code == CLI_YES ? json_incref(answer) : NULL;
}

/* `causes` names the causes to warn of, separated by "|", or is NULL for all of them. */
static json_t *
warning_of(const json_t *answer, const char *causes)
{
    json_t *lines = json_array();
    if (answer == NULL) {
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
    json_auto_t *answer = ask_node(cli, backlog);
    return warning_of(answer, NULL);
}

json_t *
backlog_warning_of_lapses(struct cli *cli, json_t *backlog)
{
    json_auto_t *answer = ask_node(cli, backlog);
    return warning_of(answer,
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

/* Say how many results get the mark, or else whom to ask.  Return whether to propose
 * publishing: waiting helps only while the authority has something to enter for the whole
 * hospital. */
static bool
advise(struct cli *cli, const json_t *prospect)
{
    const char *authority = json_text(prospect, "authority");
    if (!json_flag(prospect, "is_assessed") && json_flag(prospect, "needs_assessment")) {
        cli_print(cli,
                  "This hospital's quality assessments have not arrived. Before you publish, "
                  "ask %s to enter them.\n",
                  authority);
        return false;
    }
    if (json_number(prospect, "marked") == 0) {
        cli_print(cli,
                  "None of these results would get the mark. Before you publish, ask medical "
                  "affairs to settle the causes above with %s.\n",
                  authority);
        return false;
    }
    cli_print(
        cli,
        "At least %lld of these %lld mapped results get the mark. Other hospitals see the "
        "rest too, but need not accept them.\n",
        json_number(prospect, "marked"), json_number(prospect, "results"));
    return true;
}

bool
backlog_is_accepted(struct cli *cli, json_t *backlog)
{
    if (!is_at_terminal(cli)) {
        return true;
    }
    json_auto_t *answer = ask_node(cli, backlog), *lines = warning_of(answer, NULL);
    if (json_array_size(lines) == 0) {
        return true;
    }
    JSON_EACH (line, lines) {
        fprintf(cli->out, "%s\n", json_string_value(line));
    }

    bool proposal = answer != NULL;
    JSON_EACH (prospect, json_object_get(answer, "prospects")) {
        proposal &= advise(cli, prospect);
    }
    if (dialogue_agrees(cli, _("Publish all results, also those without the mark?"),
                        proposal)) {
        return true;
    }
    (void)cli_error(cli, CLI_NO, "nothing was published; you can run the command again later");
    return false;
}
