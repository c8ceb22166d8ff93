/* opt_out_act.h: records that a patient opts out or back in (journal/opt_out.h).
 *
 * It finds all identifiers of the patient.  Opting in publishes openly what only the opt-out
 * restricted. */
#ifndef NODE_PUBLISH_OPT_OUT_ACT_H
#define NODE_PUBLISH_OPT_OUT_ACT_H

#include "node/publish/publisher.h"

enum opt_out_action { OPT_OUT_STATUS, OPT_OUT, OPT_IN };

/* The state after an action. */
struct opt_out_state {
    int64_t since_s; /* 0: the patient is not opted out */
    bool changed;
    size_t identifiers; /* that are known to be this patient's */
    size_t reports;     /* current ones; of these: */
    size_t restricted;  /* other hospitals do not get them */
    size_t copied;  /* they should be restricted, but other hospitals have readable copies */
    size_t unknown; /* entries that came back after a restore and were not resent yet */
};

/* `replicated`: other members hold the records, so a refusal is not enough, and earlier results
 * are published again as restricted.  Abort the transaction after a failure. */
MUST_USE enum status opt_out_act(struct publisher *p, const Hr__Identifier *id,
                                 enum opt_out_action action, bool replicated,
                                 struct opt_out_state *out);

#endif
