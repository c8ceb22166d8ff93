/* rules/replay.h: a recorded decision, made again.
 *
 * Logs, answers and evidence name the text of the rules by its hash and hold the whole input,
 * so that anybody can decide again.  Pure. */
#ifndef NODE_RULES_REPLAY_H
#define NODE_RULES_REPLAY_H

#include "node/core/decision/input.h"
#include "node/results/rules/rules.h"
#include "proto/log.pb-c.h"

/* The rules with the hash that a record names.  NULL: they are not here, or it names none. */
const struct hr_pack *again_rules(const struct policy_set *set, ProtobufCBinaryData hash);

/* Decide again by the recorded rules.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  the rules are not here, or no input was recorded.
 * STATUS_TOO_BIG */
MUST_USE enum status again_decide(const struct policy_set *set, ProtobufCBinaryData hash,
                                  const Hr__Decision__Input *input, struct hr_decision *out);

/* Whether every release knows the items of this input, and so can replay the decision. */
bool again_by_every_release(const struct policy_set *set, const Hr__Decision__Input *input);
/* Whether the input names a network's item that is not here, so that a replay proves nothing.
 */
bool again_lacks_item(const struct policy_set *set, const Hr__Decision__Input *input);
/* Set the contract of an entry that has its input (Decided.later_contract of log.proto). */
void again_set_contract(const struct policy_set *set, Hr__Decided *e);

#endif
