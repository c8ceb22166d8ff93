/* authority/witnesses.h: detects witnesses that run on the same machine.  Pure. */
#ifndef NODE_AUTHORITY_WITNESSES_H
#define NODE_AUTHORITY_WITNESSES_H

#include "node/core/charter/charter.h"

/* A set of witnesses' addresses, each tcp://HOST:PORT.  The strings are not copied. */
struct witness_machines {
    size_t count;
    const char *addresses[WITNESSES_MAX];
};

/* Fill *out with the first address of each witness at `now_s`, skipping member i if leaving[i]
 * is set; `leaving` may be NULL.  Returns a witness that shares its machine with another, or
 * NULL. */
const Hr__MemberRow *witness_machines_of(const struct charter *charter, const bool *leaving,
                                         int64_t now_s, struct witness_machines *out);

/* Add an address to the set, or return false if the set has one with the same host.  An empty
 * address, and 127.0.0.1, which only a trial on one machine can use, are accepted without being
 * added. */
bool witness_machines_add(struct witness_machines *all, const char *address);

#endif
