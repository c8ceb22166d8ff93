/* worklist/cli/adding.h: gives each report of an upload or a form to its entry.  worklist_add
 * (services.h) is defined here too. */
#ifndef NODE_WORKLIST_CLI_ADDING_H
#define NODE_WORKLIST_CLI_ADDING_H

#include "node/results/worklist/cli/docket.h"

/* Merge a reviewed draft into the report that it repeats, because the doctor says that both are
 * of one sample.  STATUS_REFUSED comes with a message. */
enum status adding_merge_twin(struct docket *docket, json_t *draft);

#endif
