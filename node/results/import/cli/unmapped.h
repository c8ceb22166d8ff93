/* import/cli/unmapped.h: the codes that nothing explains, as rows for the code map. */
#ifndef NODE_COMMANDS_IMPORT_UNMAPPED_H
#define NODE_COMMANDS_IMPORT_UNMAPPED_H

#include "node/core/commands/cli.h"
#include "node/results/import/import.h"

struct unmapped_list; /* opaque */

/* How much of what is stored is read for the list. */
enum unmapped_scope {
    /* As UNMAPPED_NEWEST, with the codes of older reports from the review (review/list.h), and
     * with all records of the quarantine that lack more than their patient's identity. */
    UNMAPPED_EVERY_CODE,
    UNMAPPED_NEWEST, /* the newest thousand reports that have such a code, and waiting records
                      */
    UNMAPPED_EVERY_REPORT
};

MUST_USE struct unmapped_list *unmapped_new(void);
void unmapped_free(struct unmapped_list *l);

/* Count a result; for struct import_handler, `user` being the list.  The code map must
 * live as long as the list is used. */
void unmapped_add(struct unmapped_list *l, const struct import_unmapped *u);

/* After that, add a row of the review, whose `results` include those that were counted.  It has
 * no value to check, so its suggestion is never certain. */
void unmapped_add_reviewed(struct unmapped_list *l, const struct import_unmapped *u,
                           uint32_t results);

/* Print them, the most frequent first: a code map that can be completed and used, or with
 * --json an object a line.  False: some were lost because the list was full. */
MUST_USE bool unmapped_print(struct cli *cli, struct unmapped_list *l);

/* Write them as such a code map in a workbook, to be filled in and given to --map.  False: an
 * error was written. */
MUST_USE bool unmapped_write(struct cli *cli, struct unmapped_list *l, const char *path);

#endif
