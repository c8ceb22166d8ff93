/* decision/input.h: the input of a decision as a message (proto/decision.proto), as the rules
 * read it.
 *
 * facts.h makes the message from charter and report, json.h from JSON.  Exchange logs and
 * evidence hold it.  Pure but for memory. */
#ifndef NODE_RULES_INPUT_H
#define NODE_RULES_INPUT_H

#include "policy/policy.h"
#include "proto/decision.pb-c.h"
#include "proto/pbcheck.h"

/* Read a message for hr_decide and hr_mark.  *out points into `m` and `memory`, which must
 * stay.  Any message will do: an enum value that this release does not know is unknown.
 *
 * STATUS_OK
 * STATUS_TOO_BIG  from the arena. */
MUST_USE enum status policy_input_read(const Hr__Decision__Input *m, struct pb_arena *memory,
                                       struct hr_policy_input *out);

/* The same, and decide.  STATUS_OK, STATUS_TOO_BIG. */
MUST_USE enum status policy_input_decide(const struct hr_pack *pack,
                                         const struct hr_catalog *catalog,
                                         const Hr__Decision__Input *m, struct hr_decision *out);

/* Why an examination is repeated, as a physician says it after a decision. */
struct policy_repeat {
    char *const *codes;
    size_t count;
    bool noted;     /* a note goes with the codes */
    uint32_t title; /* of who signs: decision.Title; 0: that of the recorded doctor */
};

/* What the rules of the decision say of it. */
enum policy_reason {
    POLICY_REASON_ENOUGH,   /* accepted, or the decision leaves a repeat free */
    POLICY_REASON_NONE,     /* a reason is wanted, and none was given */
    POLICY_REASON_REJECTED, /* none of the codes counts */
    POLICY_REASON_UNNOTED,  /* a code needs a note */
    POLICY_REASON_UNSIGNED  /* a physician of a higher title has to sign */
};
/* STATUS_OK, STATUS_TOO_BIG. */
MUST_USE enum status policy_input_reason(const struct hr_pack *pack,
                                         const struct hr_catalog *catalog,
                                         const Hr__Decision__Input *m,
                                         const struct policy_repeat *repeat,
                                         enum policy_reason *out);

/* The Unix time of a recorded moment.  False: there is none, or it is in no year of 0 to 9999.
 */
bool policy_moment_read(const Hr__Decision__Moment *m, int64_t *second);
/* Read an RFC 3339 time.  NULL: it is none, or memory->trouble says why. */
Hr__Decision__Moment *policy_moment(struct hr_text text, struct pb_arena *memory);
/* Read "2025H1" as 2 * 2025, and "2025H2" as one more.  False: it is no half-year. */
bool policy_half_year(struct hr_text text, int32_t *half);

#endif
