/* office/cli/files.h: the JSON files in which an office's uploads and edits are kept.  They lie
 * at the top of the data directory, so backups include them. */
#ifndef NODE_OFFICE_CLI_FILES_H
#define NODE_OFFICE_CLI_FILES_H

#include "node/core/commands/cli.h"
#include "node/oversight/office/view.h"

/* Read the data of one of an office's files; `file` is an enum office_list or an enum
 * office_file. *out is a new reference, or NULL if the file does not exist.  Returns an exit
 * code. */
MUST_USE int office_file_read(struct cli *cli, const struct office_query *query, int32_t month,
                              unsigned file, json_t **out);

#endif
