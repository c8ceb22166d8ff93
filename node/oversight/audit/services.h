/* audit/services.h: the functions of this module that web pages call.
 *
 * Each returns the exit code of its command, and reports errors by cli_error.
 */
#ifndef NODE_AUDIT_SERVICES_H
#define NODE_AUDIT_SERVICES_H

#include "proto/base.h"

struct cli;

/* Who looked at results of a patient (TYPE:VALUE), as an HTML table. */
int audit_who_table(struct cli *cli, const char *patient, const char *person);
/* Deliver the evidence of a repeat that the figures count as improper.  `decision` is
 * ORIGIN/INDEX. */
int repeats_deliver(struct cli *cli, const char *decision);

enum oversight_list { OVERSIGHT_NOTICES, OVERSIGHT_DECISIONS, OVERSIGHT_OWN_DECISIONS };
enum { OVERSIGHT_PAGE_ROWS = 200 };
/* Answer with one page of a list of lists/lists_io.h, from row `first` on, and then with its
 * totals.  A list that is still being made gives no answer.  `network` may be NULL. */
int oversight_list(struct cli *cli, enum oversight_list list, const char *network,
                   uint64_t first);

#endif
