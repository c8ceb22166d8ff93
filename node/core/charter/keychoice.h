/* keychoice.h: which generation of its keys a node uses now.
 *
 * Source: DESIGN 5 and 7; RELIABILITY F19, F20.  A home has one or more sets of keys
 * (node/core/home/seeds_io.h).  Only the home's row in the `members` document decides which set
 * is in force: a node changes to new keys at the time from which others accept them.  Pure. */
#ifndef NODE_CHARTER_KEYCHOICE_H
#define NODE_CHARTER_KEYCHOICE_H

#include "node/core/charter/charter.h"

enum { KEYCHOICE_MAX = 32 };

struct keychoice {
    bool listed; /* the members document has `use` in force now */
    size_t use;  /* the generation to sign, cosign and decrypt with */
    /* Other generations whose session key peers may use to reach us: keys that ended less
     * than SESSION_KEY_OVERLAP_S ago and were not revoked, keys that begin later, and new
     * keys that our copy of the members document does not list yet. */
    size_t answer_count;
    size_t answer[KEYCHOICE_MAX];
    /* The generation to open sessions to others with.  During the first half of the overlap
     * this is still the old one: members with the new document accept the old keys, too,
     * and members without it know only the old ones. */
    size_t dial;
    /* The newest generation, if our copy of the members document does not list it yet;
     * others may already have a document that does.  If there is none, the number of
     * generations. */
    size_t pending;
};

/* Choose among generations[0 .. count), oldest first.  `row` is our own row in the members
 * document, or NULL.  If no keys are in force, the newest listed ones are used, so that a
 * node that left or whose keys were revoked can still read its old data.  If none were ever
 * listed, the newest generation is used, which the join file names. */
void keychoice_make(const Hr__MemberRow *row, const struct network_public *generations,
                    size_t count, int64_t now_s, struct keychoice *out);

#endif
