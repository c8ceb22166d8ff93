/* commands/files.h: reads and writes files that a user names.  These functions print their own
 * error messages. */
#ifndef NODE_COMMANDS_FILES_H
#define NODE_COMMANDS_FILES_H

#include "node/core/commands/cli.h"
#include "proto/base.h"

/* Read a passphrase from a one-line file, which group and others must not be able to read; "-"
 * is standard input.  If `path` is NULL, *out is empty.  Free it with passphrase_free. */
MUST_USE bool passphrase_read(struct cli *cli, const char *path, struct view *out);
/* Prompt for a passphrase, without echo.  Standard input must be a terminal.  An empty
 * passphrase is refused. */
MUST_USE bool passphrase_ask(struct cli *cli, const char *prompt, struct view *out);
void passphrase_free(struct view passphrase);

/* Write a whole file, as file_write does.  Returns the exit code. */
MUST_USE int write_or_say(struct cli *cli, const char *path, struct view bytes, unsigned mode,
                          bool replace);

/* Take change_lock for the file `name` of the data directory.  Returns -1 after an error. */
MUST_USE int lock_or_say(struct cli *cli, const char *name);

/* Write a text and free it: into a file, or to the output if `path` is NULL.
 * Returns the exit code. */
MUST_USE int text_or_say(struct cli *cli, const char *path, unsigned mode, char *text);
/* Write `csv` as a workbook with workbook_write, and free `csv`.  Returns the exit code. */
MUST_USE int book_or_say(struct cli *cli, const char *path, const char *title, char *csv,
                         bool signs);

#endif
