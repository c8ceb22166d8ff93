/* signgate.h: decides whether own logs may be signed (DESIGN 10; RELIABILITY F13).
 *
 * A home that was restored from a backup, or cloned, must not sign: its next
 * head would contradict one that others hold.  So before its first signature after a start, a
 * node asks the witnesses for the largest head of its logs that they know, and waits for the
 * answers of a majority.  Each of its logs has its own state. Pure: time comes with
 * the call. */
#ifndef NODE_GOSSIP_SIGNGATE_H
#define NODE_GOSSIP_SIGNGATE_H

#include <stddef.h>
#include <stdint.h>

#include "proto/limits.h"

enum signgate_state {
    SIGNGATE_WAITING = 0, /* too few witnesses have answered so far */
    SIGNGATE_OPEN,        /* the log may be signed */
    /* too few witnesses could be reached in time, and the last shutdown was not clean: wait
     * for a bundle, for more witnesses, or for the operator's `resume` */
    SIGNGATE_HELD,
    /* somebody showed a head with our signature that is newer than our copy */
    SIGNGATE_ROLLBACK,
    /* somebody showed a head with our signature that contradicts our copy: this log must be
     * given up */
    SIGNGATE_LOST,
    SIGNGATE_TWIN, /* a second process uses our keys */
};

struct signgate_options {
    bool clean;      /* store, machine id and inode agree with HOME/last-signed */
    bool born;       /* this home was created just now and has never signed */
    int64_t wait_ms; /* how long to wait for witnesses; 0: SIGNGATE_WAIT_MS */
};

enum {
    SIGNGATE_WAIT_MS = 60000,
    SIGNGATE_LOGS_MAX = 64, /* each restore begins a new exch log */
};

struct signgate_log {
    char origin[ORIGIN_CHARS_MAX + 1];
    enum signgate_state state;
    uint64_t shown_size; /* size of the largest head with our signature that anybody showed */
    uint16_t heard;      /* bit i: witness i has answered */
};

struct signgate {
    struct signgate_options options;
    int64_t began_ms;
    bool twin;
    bool charter_known; /* signgate_witnesses was called */
    bool unreachable;   /* no witness has an address: there is none to wait for */
    bool changed;
    size_t witness_count; /* ourselves not counted */
    char witnesses[WITNESSES_MAX][INSTITUTION_CHARS_MAX + 1];
    size_t log_count;
    struct signgate_log logs[SIGNGATE_LOGS_MAX];
};

void signgate_init(struct signgate *gate, const struct signgate_options *options,
                   int64_t now_ms);

/* Set the witnesses that the charter names, without ourselves. At most WITNESSES_MAX are used.
 * Answers that were given before remain valid. Call signgate_tick afterwards. */
void signgate_witnesses(struct signgate *gate, const char *const *institutions, size_t count);

/* Add an own log; nothing changes if it is known already. `fresh`: the log was created after
 * this start (a new exch log), so nobody can know another head of it. */
void signgate_log_add(struct signgate *gate, const char *origin, bool fresh);

/* A witness has answered which head of `origin` it knows: one that our copy contains, or else
 * signgate_shown has been called for it. */
void signgate_heard(struct signgate *gate, const char *origin, const char *witness);

/* Somebody showed a head of `origin` that has our signature and that our copy does not
 * contain. It is larger than our copy, or, with `conflict`, contradicts it. */
void signgate_shown(struct signgate *gate, const char *origin, uint64_t size, bool conflict);

/* Our copy was completed from peers up to `size`, without a contradiction. Returns whether the
 * log left SIGNGATE_ROLLBACK. */
bool signgate_refilled(struct signgate *gate, const char *origin, uint64_t size);

/* There was a session with an institution that uses our own key but has another instance id
 * (DESIGN 10). */
void signgate_twin(struct signgate *gate);

/* The operator allows signing. This opens logs that wait or are held, but not after a
 * rollback. */
void signgate_resume(struct signgate *gate);

/* Let time pass. Returns whether any state has changed since the last call, by whatever
 * function, so that the caller can report it. */
bool signgate_tick(struct signgate *gate, int64_t now_ms);

/* SIGNGATE_WAITING if the origin is not known. */
enum signgate_state signgate_state(const struct signgate *gate, const char *origin);

/* One line of English for `status`; a static string. */
const char *signgate_text(enum signgate_state state);

#endif
