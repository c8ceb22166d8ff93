/* node.h: one simulated node. It does what engine/open.c does around the pure machines: it
 * gives them events, performs the store actions of an update in one transaction, and then the
 * other actions. It also publishes (commits, signs and shows entries), and it crashes. */
#ifndef TESTS_SIM_NODE_H
#define TESTS_SIM_NODE_H

#include "tests/sim/world.h"

/* Make a node and its directories, but do not start it. `as` is the number of its member. */
void node_make(struct world *w, int number, int as, enum evil evil);
void node_free(struct world *w, struct node *n);

void node_start(struct world *w, struct node *n);
void node_stop(struct world *w, struct node *n);
/* Stop the process at once. It starts again by itself later. */
void node_crash(struct world *w, struct node *n, const char *where);

/* Is the process killed at this moment? Decided by chance. */
bool node_dies(struct world *w);

/* Give the machine an event, and perform its actions. */
void node_event(struct world *w, struct node *n, struct gossip_event *e);

/* Publish `count` entries if the signing gate allows it; then sign and show the head. */
void node_publish(struct world *w, struct node *n, unsigned count);
/* Sign entries that were committed but not signed, for example after a restart. */
/* Publish a digest of its log, if one is due. */
void node_digest(struct world *w, struct node *n);
void node_sign(struct world *w, struct node *n);
bool node_may_sign(const struct node *n);

/* Give the node an exchange log with a signed head, as real nodes have. */
void node_begin_exchange(struct world *w, struct node *n);

/* Copy the store; or replace the store by that copy, as when an old backup is
 * restored (F13). */
void node_backup(struct world *w, struct node *n);
void node_restore(struct world *w, struct node *n);

void node_note_epochs(struct world *w, struct node *n);

/* Read the charter from the store again, and give it to the machine. */
void node_reload_charter(struct world *w, struct node *n);

void files_remove(const char *path);
void files_copy(const char *from, const char *to, const char *name);

#endif
