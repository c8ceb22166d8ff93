/* rules/cli/backlog.h: warns before earlier reports are published without recognition marks,
 * which they could never get later.
 *
 * A backlog is a JSON object that names no patient (rules/prospect.h). */
#ifndef NODE_RULES_CLI_BACKLOG_H
#define NODE_RULES_CLI_BACKLOG_H

#include "node/core/commands/cli.h"
#include "proto/report.h"

void backlog_add(json_t *backlog, const Hr__Report *report, int64_t now_s);

/* The sentences of the warning in the caller's language, as a new array.  It is empty if the
 * node confirms that there is nothing to warn of, or if the backlog is empty. */
MUST_USE json_t *backlog_warning(struct cli *cli, json_t *backlog);

/* Likewise, but only for marks that have lapsed, as by a suspension or an expired document.
 * Somebody who publishes every day already knows which items have never had a mark. */
MUST_USE json_t *backlog_warning_of_lapses(struct cli *cli, json_t *backlog);

/* Is the command run at a terminal, for a member that has published no mapped result of its own
 * yet? */
bool backlog_is_first(struct cli *cli);

/* At a terminal, show the warning and ask.  The proposal is to publish if the hospital's
 * assessments have arrived and some results get the mark.  Returns false, after an error, if
 * the person declines. */
MUST_USE bool backlog_is_accepted(struct cli *cli, json_t *backlog);

#endif
