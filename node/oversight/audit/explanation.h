/* audit/explanation.h: explains findings to officials who are not auditors.  Pure. */
#ifndef NODE_AUDIT_EXPLANATION_H
#define NODE_AUDIT_EXPLANATION_H

#include "node/oversight/audit/finding.h"

enum { NIGHTLY_WORDS_CHARS = 600 };

/* A group of findings (audit/group.h). */
struct nightly_group {
    enum trail_code code;
    enum trail_grade grade;
    /* An institution code such as "h3", or "" if the findings concern this node. */
    char hospital[INSTITUTION_CHARS_MAX + 1];
    char month[8];
    uint64_t count; /* the number of entries or cases in the group */
    /* For a finding about a percentage: `count` of `base` cases were affected, and `limit` per
     * cent are tolerated. */
    uint64_t base;
    unsigned limit;
    /* One finding of the group, and the log that it is about, if any. */
    char id[TRAIL_ID_CHARS], log[ORIGIN_CHARS_MAX + 1], what[TRAIL_WHAT_CHARS];
};

/* Say in the user's language what was found, with its numbers.  Returns a short title. */
const char *nightly_words(const struct nightly_group *group, char out[NIGHTLY_WORDS_CHARS]);

/* What findings of this kind mean, in the user's language; static. */
const char *finding_sentence(enum trail_code code);

#endif
