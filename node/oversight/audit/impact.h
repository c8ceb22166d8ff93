/* impact.h: tells whether a recorded decision depended on a quality fact that is no longer
 * true.
 *
 * Source: DESIGN 7 (retroactive failure), 8 (a decision can be repeated from its recorded
 * input).  The decision is repeated with the current quality facts of its issuer and item; the
 * rest of the input stays as recorded.  If the verdict is now weaker, the decision depended on
 * the changed fact.  The result names no patient, because the log does not either.  Pure: no
 * store, no clock. */
#ifndef NODE_AUDIT_IMPACT_H
#define NODE_AUDIT_IMPACT_H

#include "node/core/charter/charter.h"
#include "node/results/rules/rules.h"
#include "proto/log.pb-c.h"

enum { IMPACT_WHY_CHARS = 200, IMPACT_LINE_CHARS = 1024 };

enum impact_outcome { IMPACT_NO_OUTCOME, IMPACT_RECOGNIZED, IMPACT_REPEATED };

enum impact_finding {
    IMPACT_STANDS,
    IMPACT_WEAKER,
    IMPACT_UNTOLD /* The facts differ, but the recorded pack is missing here. */
};

/* What became of one decision.  The other members are set only with IMPACT_WEAKER. */
struct impact_row {
    enum impact_finding finding;
    char item[CODE_CHARS_MAX + 1];
    char issuer[INSTITUTION_CHARS_MAX + 1];
    char origin[ORIGIN_CHARS_MAX + 1]; /* the log of the result */
    char pack[CODE_CHARS_MAX + 1];
    enum hr_verdict before, after;
    char why[IMPACT_WHY_CHARS];      /* for programs: "quality: true > false" */
    char words[2][IMPACT_WHY_CHARS]; /* the same for people, in Chinese and in English */
};

/* The quality facts on which a decision can depend.  The texts point into the decision. */
struct impact_subject {
    const char *issuer, *item;
    char day[CHARTER_DATE_CHARS]; /* No round of a later day counts for it. */
};

/* Returns false if the decision recognized nothing, so that no document can weaken it. */
bool impact_subject_of(const Hr__Decided *decided, struct impact_subject *out);

/* Judge a decision by the quality document of `quality`.  This changes decided->input, which
 * must not be used afterwards.  Returns STATUS_OK, STATUS_NO_MEMORY or STATUS_TOO_BIG. */
MUST_USE enum status impact_judge(const struct charter *quality,
                                  const struct policy_set *policy, const Hr__Decided *decided,
                                  struct impact_row *out);

/* Read an outcome, and the leaf hash of its decision.  False: `e` is NULL or another entry. */
bool impact_outcome_of(const Hr__ExchEntry *e, struct hash *decision, enum impact_outcome *out);
const char *impact_outcome_text(enum impact_outcome o);

/* Return the members of a row of `huren charter impact` that many decisions share. */
json_t *impact_json(const struct impact_row *r);
/* Write a whole row of that command as text: "h1 LAB.K decided 2026-11-22 ... under ...". */
void impact_line(const json_t *row, char out[IMPACT_LINE_CHARS]);

#endif
