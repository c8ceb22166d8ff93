/* commands/caller.h: making several calls in a row, as import does.
 * A caller sends its calls to the daemon if one answers.  Otherwise it opens the home in
 * this process, once for all calls. */
#ifndef NODE_COMMANDS_CALLER_H
#define NODE_COMMANDS_CALLER_H

#include "node/core/commands/cli.h"
#include "node/core/net/call.h"

struct caller; /* opaque */

MUST_USE struct caller *caller_open(struct cli *cli);

/* Run one call and return its exit code.  `sink` NULL: texts go to cli->out and
 * cli->err, blobs nowhere. */
int caller_run(struct caller *c, const struct call *call, struct call_sink *sink);

/* Close the caller, and the home if it was opened.  Waits a moment for receipts that peers
 * are still to get. */
void caller_close(struct caller *c);

/* Return the store of `home` if a caller of this thread has opened it, or else NULL.  A process
 * must not open a store twice. */
struct store *caller_held_store(const char *home);

/* A sink's `data` that keeps the last object of an answer in the `json_t *` at `last`. */
void call_keep_last(void *last, struct view json);

/* For a process that answers many people: `leave` is called before it waits for the daemon, and
 * `enter` afterwards and around each part of the answer, so that other requests are answered
 * meanwhile.  Such a process never opens the home itself. */
struct caller_turns {
    void (*leave)(void);
    void (*enter)(void);
    bool hurried;        /* calls end after a few seconds if the daemon hangs */
    const char *network; /* where calls are made that name none; NULL: the only one */
};
void caller_take_turns(const struct caller_turns *turns); /* static memory */
/* The `network` of the turns that this process takes, or NULL. */
const char *caller_network(void);
/* For a command that waits for something else than the daemon: let others run meanwhile. */
void caller_leave_turn(void);
void caller_take_turn(void);

/* Did the last hurried call find a daemon that hangs?  Then the caller should not make many. */
bool caller_is_stuck(void);
/* The number of this thread's calls that no daemon answered: it hung, or it was gone. */
unsigned caller_unanswered_calls(void);

#endif
