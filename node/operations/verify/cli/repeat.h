/* verify/cli/repeat.h: the verified facts about a repeated examination, which repeat.c passes
 * to repeat_words.c for description. */
#ifndef NODE_VERIFY_CLI_REPEAT_H
#define NODE_VERIFY_CLI_REPEAT_H

#include "node/oversight/audit/reasons.h"
#include "node/oversight/audit/trail/replay.h"

struct proven_entry {
    char log[ORIGIN_CHARS_MAX + 1];
    uint64_t index, at_ms;
    struct hash leaf;
    const Hr__ExchEntry *entry;
};

struct repeat {
    const struct policy_set *policy;
    /* Two excerpts of the charter (proto/repeat.proto): `signers` has the hospital and its
     * witnesses, and `facts` the rows behind the decision's input. */
    struct charter *signers, *facts;
    const char *hospital;
    bool is_of_others;            /* The decision concerns a result of another hospital. */
    struct proven_entry *entries; /* the decision, and then its outcomes by time */
    size_t count;
    /* The last outcome of the decision in this node's copy of the logs, if it is later than
     * those of the file.  Otherwise its `entry` is NULL. */
    struct proven_entry later;
    /* the smallest number of witness cosignatures among the entries */
    size_t cosigned;
    struct hr_decision decision; /* the decision as this program recomputed it */
    struct reasons reasons;
    struct reasons_accepted accepted;
    struct replay_found faults;
};

/* Return a member's name, or `code` if the evidence has no name for it. */
const char *repeat_member_name(const struct repeat *repeat, const char *code);

/* Describe the verified repeat as a new JSON object.  Its `conclusion` is a sentence, and
 * `statement` and `not_proven` are lists of {label, text}. */
json_t *repeat_describe(const struct repeat *repeat);

#endif
