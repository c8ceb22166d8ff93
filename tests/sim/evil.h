/* evil.h: members that break the rules. */
#ifndef TESTS_SIM_EVIL_H
#define TESTS_SIM_EVIL_H

#include "tests/sim/world.h"

/* An evil node may change a frame that it is about to send. */
void evil_frame(struct world *w, struct node *n, struct message *m);
/* A frame arrived at `n`: a replayer keeps some of them. */
void evil_heard(struct world *w, struct node *n, const struct message *m);
/* Called once in a while: replays old frames, floods peers, or sends forged documents. */
void evil_turn(struct world *w, struct node *n);

/* A thief with a stolen key of `victim` shows everybody another history of its log. */
void evil_theft(struct world *w, const struct node *victim, const struct network_keys *keys);

#endif
