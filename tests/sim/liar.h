/* liar.h: a member with valid keys that tries all that may harm others.
 *
 * Its node is a real one. What this sends is changed on the way, and more is sent in its name:
 * so whatever the others make of it is decided by the code under test. Each liar does some of
 * the things that happened.h lists from HAPPENED_LIES on. */
#ifndef TESTS_SIM_LIAR_H
#define TESTS_SIM_LIAR_H

#include "tests/sim/world.h"

enum { LIAR_ENTRIES_DAY = 2500 }; /* taken of a member in a day, in worlds with a liar */

/* Choose what this liar does. */
void liar_make(struct world *w, struct node *n);
/* Change a frame that it is about to send. */
void liar_frame(struct world *w, struct node *n, struct message *m);
/* Called once in a while; `session` is one of its sessions. */
void liar_turn(struct world *w, struct node *n, uint32_t session);
/* Append to its own log what a laboratory never sent, in the transaction in which it
 * publishes. */
void liar_publish(struct world *w, struct node *n, struct store_txn *t, uint32_t log);

#endif
