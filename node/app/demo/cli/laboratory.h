/* demo/cli/laboratory.h: the demo's laboratory system, which keeps its results in SQLite. */
#ifndef NODE_DEMO_CLI_LABORATORY_H
#define NODE_DEMO_CLI_LABORATORY_H

#include "node/app/demo/cli/stage.h"

#define LABORATORY_FILE "lis.db"

/* Whether this machine has SQLite's ODBC driver. */
bool laboratory_is_possible(struct stage *stage);

/* The three changes to the database, in order: create the table with an earlier report, add the
 * patient's blood glucose, and correct that value. */
void laboratory_create(struct stage *stage);
void laboratory_insert(struct stage *stage);
void laboratory_correct(struct stage *stage);

#endif
