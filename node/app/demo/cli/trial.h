/* demo/cli/trial.h: the commands of the manual's page trial.md, for a demo that keeps running.
 */
#ifndef NODE_DEMO_CLI_TRIAL_H
#define NODE_DEMO_CLI_TRIAL_H

#include "node/app/demo/cli/stage.h"

/* Print the commands that publish a new file, look it up, and stop the nodes.  They name the
 * program and `directory` as the user typed them, so she can paste them into the same shell. */
void trial_print(const struct stage *stage, const char *directory);

#endif
