/* decision/json.h: decision inputs as JSON, for programs outside of the node.
 *
 * Inside, an input is a message (decision/input.h).  Its fields and values have the names of
 * the contract (policy/DECIDE.md), so one function converts each type of value, and what the
 * schema does not have is noticed.  Pure but for memory. */
#ifndef NODE_RULES_JSON_H
#define NODE_RULES_JSON_H

#include <jansson.h>

#include "proto/decision.pb-c.h"
#include "proto/limits.h"
#include "proto/pbcheck.h"

/* For the arena of an input: a long list takes more memory than a message of a log. */
enum { POLICY_INPUT_HEAP_BYTES_MAX = 32 * JSON_BYTES_MAX };

/* Read an object as a message of decision.proto: a whole input, or a part such as an order.
 * Members that are missing, null or unreadable are unknown.  The message lives in `memory`
 * and points into `json`.
 *
 * If `problems` is a list, it gets an object {member, problem} for each member that the
 * contract does not have and for each value that cannot be read: PROBLEMS_MAX at most.
 *
 * STATUS_MALFORMED  `json` is not an object.
 * STATUS_TOO_BIG  from the arena. */
enum { POLICY_PROBLEMS_MAX = 64 };
MUST_USE enum status policy_message_from_json(const json_t *json,
                                              const ProtobufCMessageDescriptor *d,
                                              struct pb_arena *memory, json_t *problems,
                                              ProtobufCMessage **out);

/* The whole input as JSON.  Reading it again gives the same message.  A new reference. */
MUST_USE json_t *policy_message_to_json(const ProtobufCMessage *m);

#endif
