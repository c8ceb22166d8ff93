/* backup/cli/passphrase.h: asking for a new passphrase for backups. */
#ifndef NODE_BACKUP_CLI_PASSPHRASE_H
#define NODE_BACKUP_CLI_PASSPHRASE_H

#include "node/core/commands/files.h"

/* Ask twice, because a mistyped passphrase would lose every backup.  Without a terminal, the
 * error names `option`, which gives a passphrase file.  Free *out with passphrase_free. */
MUST_USE bool backup_passphrase_choose(struct cli *cli, const char *option, struct view *out);

#endif
