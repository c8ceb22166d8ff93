/* audit/explanation.h: explains findings to officials who are not auditors.  Pure. */
#ifndef NODE_AUDIT_EXPLANATION_H
#define NODE_AUDIT_EXPLANATION_H

#include "node/oversight/audit/finding.h"

enum { NIGHTLY_WORDS_CHARS = 600 };

/* A group of findings (audit/group.h). */
struct nightly_group {
    enum trail_code code;
    enum trail_grade grade;
    char hospital[INSTITUTION_CHARS_MAX + 1]; /* "h3"; "": it concerns this node */
    char month[8];
    uint64_t count; /* entries or cases */
    uint64_t
        base; /* A pattern has `count` of `base` cases, where `limit` per cent are tolerated. */
    unsigned limit;
    /* The newest finding, and the entry that it is about, if any. */
    char id[TRAIL_ID_CHARS], log[ORIGIN_CHARS_MAX + 1], what[TRAIL_WHAT_CHARS];
    uint64_t entry;
};

/* Say in the user's language what was found, with its numbers.  Returns a short title. */
const char *nightly_words(const struct nightly_group *g, char out[NIGHTLY_WORDS_CHARS]);

/* What findings of this kind mean, in the user's language; static. */
const char *finding_sentence(enum trail_code code);

#endif
