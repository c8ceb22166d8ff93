/* audit/cli/log_export.h: huren log tiles, which writes a log to a folder as C2SP tlog-tiles.
 *
 * The daemon sends only the signed heads and what is needed to check them.  The command reads
 * the tiles beside it, each in a snapshot of its own, so that neither its memory nor the store
 * grows meanwhile.  The file `checkpoint` is written last, because it marks a finished export.
 */
#ifndef NODE_AUDIT_CLI_LOG_EXPORT_H
#define NODE_AUDIT_CLI_LOG_EXPORT_H

#include "node/core/commands/cli.h"
#include "node/core/net/call.h"

/* `call` asks the daemon for the heads of the log.  Returns the exit code. */
int log_export(struct cli *cli, const char *folder, const struct call *call);

#endif
