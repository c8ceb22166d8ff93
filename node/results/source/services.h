/* source/services.h: the functions of this module that web pages call.  Each returns the exit
 * code of its command, and reports errors by cli_error. */
#ifndef NODE_SOURCE_SERVICES_H
#define NODE_SOURCE_SERVICES_H

#include "proto/base.h"

#include "node/results/import/upload_file.h"
#include "node/results/publish/outcome.h"

struct cli;

/* source_open_draft fills a draft (web/source/draft.c) from the stored source, if there is one.
 * source_try_draft tries the draft on a sample, or saves it if `confirm` is set. */
int source_open_draft(struct cli *cli, json_t *draft);
int source_try_draft(struct cli *cli, json_t *draft, bool confirm);
/* Import a source's results, with the exit codes of import_upload. */
int source_upload(struct cli *cli, const char *name, struct view file, outcome_told *told,
                  void *user);
/* Answer {revision}, a number that rises whenever the source is saved or set up anew. */
int source_saved_revision(struct cli *cli, const char *name);
/* Delete the profile of a source, unless `seen` is a revision that it no longer has.  For a
 * database, also withdraw its stand-ins. */
int source_delete(struct cli *cli, const char *name, const json_t *seen);
/* Report as errors why the files in a source's folder cannot be imported, and store nothing. */
int source_explain_files(struct cli *cli, const char *name);
/* End the task that asks for a source's old files because of a column of secrecy. */
int source_dismiss(struct cli *cli, const char *name);
/* Ask the daemon to read a source now.  `vanished` is the operator's decision on vanished
 * reports: "keep", "withdraw", or "" for none. */
int source_read_now(struct cli *cli, const char *name, const char *vanished);

#endif
