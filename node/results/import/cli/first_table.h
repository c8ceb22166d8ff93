/* import/cli/first_table.h: advice on a table that cannot be imported without a profile. */
#ifndef NODE_IMPORT_CLI_FIRST_TABLE_H
#define NODE_IMPORT_CLI_FIRST_TABLE_H

#include "node/core/commands/cli.h"
#include "node/results/import/import.h"

/* Does the table lack a column of resident ID numbers, while one with an unrecognized heading
 * seems to hold them? */
bool first_table_has_unread_card(const struct import_options *options, const char *path,
                                 struct view text);

/* Does the table or vendor's document have the columns of the saved source with this name? */
bool first_table_fits(const struct import_options *options, const char *path, struct view text,
                      const char *source);

/* Print the `huren source add` command that would publish `text`, a table or vendor's document
 * from the file `path`.  The command names an existing source with the same columns, or else a
 * new one with suggested column assignments. */
void first_table_advise(struct cli *cli, const struct import_options *options, const char *path,
                        struct view text);

#endif
