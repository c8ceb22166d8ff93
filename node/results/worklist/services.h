/* worklist/services.h: the functions of this module that web pages call.  Each returns the exit
 * code of its command, and reports errors by cli_error. */
#ifndef NODE_WORKLIST_SERVICES_H
#define NODE_WORKLIST_SERVICES_H

#include "proto/base.h"

struct cli;

/* These manage a clinic's reports (worklist/review.h). worklist_show sets the page's `entries`,
 * `withdrawn`, `disputes` (cli/disputes.h), `now_ms` and `zone_min`, and after a restore its
 * time `restored_s`, the backup's `backup_s`, and `saved_s` for saved entries. worklist_add
 * adds a file, or typed rows if `name` is "". worklist_act carries out {edits: {ID: {CELL:
 * text}}, save: ID, remove: ID, misfiled: ID, publish: the page's `now_ms`}.  `misfiled`
 * withdraws a report as another patient's.  `skipped` is set in the request if `publish` has
 * left out a draft that is newer than the page.  The request also has the entries' `revision`
 * and the values that were `seen`, by ID, and as `typed` those edits that she has changed. With
 * `any_report`, a page has results from the log too, and an ID may name a disputed report. */
int worklist_show(struct cli *cli, json_t *page);
int worklist_add(struct cli *cli, const char *name, struct view file);
int worklist_act(struct cli *cli, json_t *request);

/* Resend the reports that a restore has put back.  This is `huren restore --resend`. */
int worklist_resend(struct cli *cli);

#endif
