/* audit/trail/replay.h: makes recorded decisions again: by the same rules, and with the facts
 * that the charter had for them.
 *
 * Each exchange log says which versions of the charter's documents its author adopted.  A fact
 * is false if no version says it that the hospital can have used for the decision.  Pure. */
#ifndef NODE_AUDIT_TRAIL_REPLAY_H
#define NODE_AUDIT_TRAIL_REPLAY_H

#include "node/core/charter/charter.h"
#include "node/oversight/audit/finding.h"
#include "node/results/rules/rules.h"
#include "proto/log.pb-c.h"

/* Give a charter that has one document of `kind` besides its roots: the newest one that is
 * here, and of at most this version; *version says which.  *out stays valid until the next
 * call. STATUS_OK, STATUS_NOT_FOUND (there is none), or an error that ends the replay. */
typedef enum status (*replay_charter_fn)(void *ctx, const char *network, enum charter_kind kind,
                                         uint64_t *version, const struct charter **out);

/* Which versions of the documents are in force at a place of a log.  All zero at first. */
struct replay_state {
    struct replay_version {
        uint64_t now, before; /* 0: not known */
        int64_t since_ms;
    } kinds[CHARTER_KIND_COUNT];
};
void replay_adopted(struct replay_state *s, const Hr__CharterAdopted *a);
/* Take the documents alone that an entry says were adopted. */
void replay_skim(struct replay_state *s, struct view entry);

struct replay {
    const char
        *release; /* of this program: what another one recorded may differ in its facts */
    const struct policy_set *policy;
    replay_charter_fn charter; /* NULL: there is no charter, and no fact is checked */
    void *ctx;
};

/* A decision to be made again. */
struct replay_case {
    const char *network, *receiver; /* of the log */
    const struct replay_state *state;
    const Hr__Decided *decided;
    const char
        *issuer; /* the hosted member that issued the result; NULL: the owner of its log */
    const char *issuer_name; /* what a fault calls the issuer; NULL: its code */
    /* What the decision's rules give for its input, or NULL if the caller has not asked them.
     */
    const struct hr_decision *again;
};

enum { REPLAY_FAULTS_MAX = 6 };
struct replay_fault {
    enum trail_code code;
    enum trail_grade grade;
    char what[TRAIL_WHAT_CHARS];
};
/* What is wrong with a decision. */
struct replay_found {
    size_t count;
    struct replay_fault faults[REPLAY_FAULTS_MAX];
};

/* STATUS_OK, also if there are faults; STATUS_NO_MEMORY, or a status of the charter's function.
 */
MUST_USE enum status replay_decided(const struct replay *r, const struct replay_case *c,
                                    struct replay_found *out);

#endif
