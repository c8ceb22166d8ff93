/* rules/replay.h: replays a recorded decision.  Logs, answers and evidence name the rule pack
 * by its hash and hold the whole input, so that anybody can repeat the decision.  Pure. */
#ifndef NODE_RULES_REPLAY_H
#define NODE_RULES_REPLAY_H

#include "node/core/decision/input.h"
#include "node/results/rules/rules.h"
#include "proto/log.pb-c.h"

/* Return the rule pack with this hash, or NULL if the set lacks it or the hash is missing. */
const struct hr_pack *again_rules(const struct policy_set *set, ProtobufCBinaryData hash);

/* Repeat a decision with the recorded rules and input.  Return STATUS_NOT_FOUND if the set
 * lacks the rules or no input was recorded.  It may also fail with STATUS_TOO_BIG. */
MUST_USE enum status again_decide(const struct policy_set *set, ProtobufCBinaryData hash,
                                  const Hr__Decision__Input *input, struct hr_decision *out);

/* Whether every release reads the items of this input alike, and so can replay the decision. */
bool again_by_every_release(const struct policy_set *set, const Hr__Decision__Input *input);
/* Whether the input names a network's item that this node lacks, so that a replay would prove
 * nothing. */
bool again_lacks_item(const struct policy_set *set, const Hr__Decision__Input *input);

#endif
