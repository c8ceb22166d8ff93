/* import/cli/command.h: functions that the files of `huren import` and `huren map` share. */
#ifndef NODE_IMPORT_CLI_COMMAND_H
#define NODE_IMPORT_CLI_COMMAND_H

#include "node/core/commands/cli.h"
#include "node/results/import/codes/codemap.h"
#include "node/results/import/import.h"
#include "node/results/import/services.h"
#include "node/results/import/upload_file.h"
#include "node/results/publish/outcome.h"
#include "proto/base.h"

/* import_command imports the files that the arguments name.  With `surveys`, it stores nothing
 * and only lists their unmapped codes.  `watch` may be NULL.  For full output it first prints
 * *preface and sets it to "".  For short output the caller prints *preface, because the verdict
 * must come first. */
struct folder_watch;
int import_command(struct cli *cli, int argc, char **argv, bool surveys,
                   struct folder_watch *watch, const char **preface);
/* Import a file that the operator uploaded on a page. */
int import_from_page(struct cli *cli, const struct page_upload *upload,
                     struct import_totals *totals);
/* Import an uploaded file of reports (import_upload_from) or of patients (import_patients_from)
 * for the source `sender`, which may be NULL.  CLI_YES means that every record is stored or in
 * the quarantine. */
int import_upload_from(struct cli *cli, const char *sender, struct upload_file file,
                       bool atomic, outcome_told *told, void *user);
int import_patients_from(struct cli *cli, const char *sender, struct view file, bool polled,
                         outcome_told *told, void *user);
/* Give the reports of an uploaded file to `reader`, and store nothing. */
MUST_USE bool import_read_upload(struct cli *cli, const struct import_options *options,
                                 const char *name, struct view file,
                                 const struct import_handler *reader);
/* Return the name of the source whose profile describes a hosted clinic's files, or NULL if the
 * clinic has no source or several. */
const char *import_clinic_source(const struct import_options *options);
/* Publish the quarantined records that the profile of `source` now covers, including its
 * `sample` file, which may be NULL.  Print nothing about records that stay in the quarantine.
 */
MUST_USE bool import_retry_source(struct cli *cli, const char *source, const char *sample);
/* Whoever publishes waiting records by itself holds this lock (lock_or_say), and so does a page
 * that has to say how many a patient table has released. */
#define QUARANTINE_LOCK "quarantine"
/* List the unmapped codes of an uploaded file, and store nothing. */
void import_survey_upload(struct cli *cli, struct upload_file file);

/* Map those unmapped `codes` whose names match a catalog item exactly.  Return false after
 * printing an error. */
bool map_before_import(struct cli *cli, const json_t *codes);

/* Whoever changes the code map holds this lock (lock_or_say), from the moment that it reads
 * what its rows depend on. */
#define MAP_LOCK "codemap.csv"
/* Check rows and add them like map_add, on behalf of the current member.  The caller holds
 * MAP_LOCK. */
int map_add_checked(struct cli *cli, const char *const *cells, size_t rows, bool is_unmapped);
/* Add rows to the code map like map_add_checked, but without its checks and for any member. */
int map_add_rows(struct cli *cli, const char *const *cells, size_t rows, bool is_unmapped);
/* Can a code map row with this `system` change published reports?  It cannot if it explains a
 * message field that the stored record does not keep. */
bool map_reaches_published(const char *system);
/* Read the stored order dictionary.  *orders stays NULL if there is none.  False: an error was
 * written. */
MUST_USE bool dictionary_stored(struct cli *cli, json_t **orders);
/* Run `huren map --xlsx` and `--review`. */
int map_write_book(struct cli *cli, const char *path);
int map_read_book(struct cli *cli, const char *path, bool agrees);
/* Do what is due of the jobs of import/remap_job.h, as the daemon's worker does. */
int map_apply(struct cli *cli);
/* Do as `huren import --retry`.  import_apply_map prints only the totals, and never applies a
 * changed patient table. */
int import_retry(struct cli *cli, bool applies_tables);
int import_apply_map(struct cli *cli);
/* Run `huren map --orders`. */
int map_dictionary(struct cli *cli, const char *path);

/* Run `huren import`, as a source does for its folder. */
int import_watched(struct cli *cli, int argc, char **argv, struct folder_watch *watch);

#endif
