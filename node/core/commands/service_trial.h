/* commands/service_trial.h: what the daemon later does alone, root's command first tries as the
 * daemon.  A child process makes the trial, so the command keeps its user and its environment.
 * A failed trial is only a warning, because root's scripts may mend the cause afterwards. */
#ifndef NODE_COMMANDS_SERVICE_TRIAL_H
#define NODE_COMMANDS_SERVICE_TRIAL_H

#include <sys/types.h>

#include "node/core/commands/cli.h"

enum { SERVICE_REASON_CHARS = 1200 };

/* Did root type this command for another user's data directory?  That is never so in a page or
 * a worker, which have the daemon's rights already. */
bool service_differs(const char *home);

/* Like fork(2), but the child is the directory's user, in the folder /.  If the daemon runs,
 * the child also has its groups, mounts and environment.  Its only file is `fd`, as standard
 * error. */
pid_t service_fork(const char *home, int fd);

/* If the service differs, run `attempt` in such a child.  Return false unless it gives CLI_YES;
 * `reason`, which must be all zero, then has its errors. */
typedef int service_attempt(struct cli *cli, const void *subject);
MUST_USE bool service_try(struct cli *cli, service_attempt *attempt, const void *subject,
                          char reason[SERVICE_REASON_CHARS]);

/* Warn that the service cannot open a connection, and say how to mend that. */
void service_warn(struct cli *cli, const char *reason);

/* Warn unless the service can write in the folder.  In a watched folder, it must also be able
 * to read the files and to move them to the subfolder "done".  A folder that is missing is left
 * to the caller. */
void service_try_folder(struct cli *cli, const char *folder, bool is_watched);

/* Has this process warned?  Then it must neither promise that the node will do the work, nor
 * end the task that the service has raised. */
bool service_has_failed(void);

#endif
