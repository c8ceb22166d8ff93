/* office/services.h: the functions of this module that web pages call.  Each returns an exit
 * code, and reports errors by cli_error. */
#ifndef NODE_OFFICE_SERVICES_H
#define NODE_OFFICE_SERVICES_H

#include "proto/base.h"

struct cli;
struct office_query;
struct office_sheet;
struct office_view;

int office_physicians(struct cli *cli, json_t **table);
/* Gather what a page of medical affairs or the commission shows (office/view.h). */
int office_load(struct cli *cli, const struct office_query *query, struct office_view *view);
/* Replace an uploaded table by `changes` or, for an enum office_file, store the records that
 * `changes` has by name.  Returns CLI_NO and saves nothing if a table's or record's "revision"
 * differs from the stored one, and then says how it differs from the office_shown in `seen`,
 * which may be NULL. */
int office_keep(struct cli *cli, const struct office_query *query, unsigned file,
                json_t *changes, const json_t *seen);
/* These three write to cli->bytes. office_decode writes an uploaded table as text, and
 * office_workbook a workbook. office_evidence writes a finding's proof file `number` (1 or 2),
 * or the evidence of an improper repeat. */
int office_decode(struct cli *cli, struct view file, bool (*known)(struct view heading),
                  bool all_sheets);
int office_workbook(struct cli *cli, const struct office_sheet *sheets, size_t count);
int office_evidence(struct cli *cli, const char *id, unsigned number, char name[64]);

#endif
