/* learn.h: who learns of a look-up (I9): the holder of an open report of the patient.
 * Nobody else is asked, and nobody but auditors sees how an
 * exchange log grows. */
#ifndef TESTS_SIM_LEARN_H
#define TESTS_SIM_LEARN_H

#include "tests/sim/world.h"

/* A look-up of `n` wants to ask `holder` for records of this patient. */
void learn_asked(struct world *w, const struct node *n, const char *holder, uint32_t patient);

/* The id of a request with which a liar asks for what it may not read: of the pub log of
 * `author`, or of its exchange log; `what` and `from` (below 256) as in RangeAsk. */
uint32_t learn_request(const struct node *author, bool exch, uint32_t what, uint32_t from);
/* `n` sends this frame to node `to`. */
void learn_frame(struct world *w, const struct node *n, int to, const struct message *m);

#endif
