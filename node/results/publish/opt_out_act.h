/* opt_out_act.h: records that a patient opts out or back in (journal/opt_out.h).
 *
 * It finds all identifiers of the patient.  Opting in publishes openly what only the opt-out
 * restricted. */
#ifndef NODE_PUBLISH_OPT_OUT_ACT_H
#define NODE_PUBLISH_OPT_OUT_ACT_H

#include "node/results/publish/linked.h"

enum opt_out_action { OPT_OUT_STATUS, OPT_OUT, OPT_IN };

/* A patient's opt-out state after opt_out_act. */
struct opt_out_state {
    int64_t since_s; /* when the patient opted out; 0 if not opted out */
    bool changed;
    struct linked patient;
    size_t grants_ended; /* the number of grants that the opt-out revoked */
    size_t identifiers;  /* the number of the patient's known identifiers */
    size_t reports;      /* the number of the patient's current reports */
    size_t restricted;   /* current reports that are restricted */
    /* Reports that should be restricted, but of which other hospitals have readable copies. */
    size_t copied;
    size_t unknown; /* entries that came back after a restore and were not resent yet */
};

/* Opt a patient out or in, or only get the state.  Opting out republishes the earlier results
 * as restricted in every replication mode, because others may hold copies now or later. *out
 * starts zeroed, except for documents that the caller has linked.  Abort the transaction on
 * failure. */
MUST_USE enum status opt_out_act(struct publisher *publisher, const Hr__Identifier *id,
                                 enum opt_out_action action, struct opt_out_state *out);

/* Restrict the earlier results under this identifier if an opt-out has spread to it, by a move
 * or by a message.  It ends the publisher's current message. */
MUST_USE enum status opt_out_enforce(struct publisher *publisher, const Hr__Identifier *id);

/* Publish an open result again as restricted, without a recall. */
MUST_USE enum status opt_out_restrict_row(struct publisher *publisher, const Hr__Identifier *id,
                                          struct ledger_row *row);

#endif
