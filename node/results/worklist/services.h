/* worklist/services.h: the functions of this module that web pages call.  Each returns the exit
 * code of its command, and reports errors by cli_error. */
#ifndef NODE_WORKLIST_SERVICES_H
#define NODE_WORKLIST_SERVICES_H

#include "proto/base.h"

struct cli;

/* For these three, exit code 1 comes with a message for the doctor, and 2 with one for the
 * hosting hospital.
 *
 * worklist_show opens the reports (worklist/review.h) that `page` asks for: with `days_ago` the
 * table of that day, or of a patient's `name`; or else those with an `id` or a `report_id`.
 * With `any_report`, they have results from the log too, and an ID may name a disputed report.
 * It sets `entries`, `withdrawn` (as heads), `disputes` (cli/disputes.h), the table's `day`,
 * the time as `now` and `now_ms`, and when today `begins_ms`.  After a restore it sets its time
 * `restored_s`, the backup's `backup_s`, and `saved_s` for saved entries.  A table gets
 * `intervals`: the last result with an interval for each item and an adult of each sex, as
 * {"LAB.K 1": ...}.  Each of the page's `calls`, the rows of the RPC recall-calls, gets its
 * report's `entry` if there is one. */
int worklist_show(struct cli *cli, json_t *page);

/* Add a file, or typed rows if `name` is "".  The entries that this makes or changes get *at_ms
 * in their `upload`. */
int worklist_add(struct cli *cli, const char *name, struct view file, int64_t *at_ms);

/* Carry out {edits: {ID: {CELL: text}}, save: ID, remove: ID, misfiled: ID, merge: ID, publish:
 * the page's `now_ms`}.  `misfiled` withdraws a report as another patient's, and `merge` merges
 * a draft into its twin.  The request also has `any_report`, the entries' `revision` and the
 * values that were `seen`, by ID, and as `typed` those edits that she has changed.
 *
 * `publish` sets `skipped` in the request if it has left out a draft that is newer than the
 * page, and counts as `only_saved` the drafts that it has left out because the request edits
 * them. */
int worklist_act(struct cli *cli, json_t *request);

/* Resend the reports that a restore has put back.  This is `huren restore --resend`. */
int worklist_resend(struct cli *cli);

#endif
