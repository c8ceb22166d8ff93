/* serve/cli/back_office.h: answers one authenticated request in a child process.
 *
 * The child gets a copy of the request, its token and its session.  It returns the answer and
 * the session's draft of a source, and asks the parent to count each patient. */
#ifndef NODE_COMMANDS_BACK_OFFICE_H
#define NODE_COMMANDS_BACK_OFFICE_H

#include "node/app/web/site.h"
#include "node/core/commands/cli.h"

#define BACK_OFFICE_OPTION "--one-request"

/* Have a child process answer the request.  The calling thread must hold the turn lock
 * (commands/caller.h), which is released during the wait.  Return false, and log it, if the
 * child crashed, missed its deadline or did not start. */
bool back_office_ask(const char *home, struct turn *turn);

/* The main function of the child process that back_office_ask starts.  Only the callbacks in
 * `options` are used; the parent sends the settings. */
int back_office_answer(struct cli *cli, struct site_options options);

#endif
