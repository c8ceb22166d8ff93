/* web/access/visits.h: remembers the legal basis that a doctor stated on a page, so that the
 * other look-ups of the visit do not ask again, in any network.
 *
 * A visit is a patient, a user and a visit number; without a number it is the civil day.  The
 * table lives in the memory of the HTTP process and holds no identifier.  Pure. */
#ifndef NODE_LIVE_VISITS_H
#define NODE_LIVE_VISITS_H

#include "proto/base.h"

#include "crypto/sha256.h"
#include "node/exchange/access/basis.h"

enum {
    /* A full table evicts its oldest visit, whose page then asks for the basis again. */
    VISITS_MAX = 8192,
    VISIT_S = 24 * 3600,
    /* An emergency basis expires sooner, because the patient may be able to consent by then. */
    VISIT_EMERGENCY_S = 6 * 3600
};

struct visits {
    size_t count, next;
    struct visit {
        struct hash key;
        int64_t stated_s;
        enum basis_kind kind;
        enum basis_how how;
        char reason[BASIS_REASON_BYTES_MAX + 1];
    } at[VISITS_MAX];
};

/* Replace the basis of a look-up's question.  A consent counts as given at `stated_s`. */
void visit_state(json_t *question, enum basis_kind kind, enum basis_how how, const char *reason,
                 int64_t stated_s);

/* Remember the basis that visit_state put into this question just now. */
void visit_remember(struct visits *all, const char *member, const json_t *question,
                    int64_t now_s);

/* If the request states no legal basis, add the one that is remembered for its visit, unless
 * that has expired. */
void visit_recall(const struct visits *all, const char *member, json_t *question,
                  int64_t now_s);

#endif
