/* restore.h: when a world may restore a node from its backup (F13). */
#ifndef TESTS_SIM_RESTORE_H
#define TESTS_SIM_RESTORE_H

#include "tests/sim/world.h"

/* Restore `n` if a majority of the witnesses holds all that it has signed, and return whether
 * that happened.  A node is restored at most once.  `n` may be NULL. */
bool restore_try(struct world *w, struct node *n);

#endif
