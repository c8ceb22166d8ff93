/* lookup/fit.h: compares side, site, specimen, views, extent and fasting of a report and an
 * order.  Pure. */
#ifndef NODE_LOOKUP_FIT_H
#define NODE_LOOKUP_FIT_H

#include "node/results/publish/identity.h"
#include "node/results/rules/rules.h"

enum fit { FIT_FITS, FIT_NOT_STATED, FIT_CONTRADICTS };

/* The side, site and specimen that an order states, as free text.  No pointer is NULL. */
struct order_subject {
    const char *side, *site, *specimen;
    /* The order line's own name, which may be more specific than the item it was mapped to. */
    const char *name;
};

struct comparison {
    enum fit fit;
    const char *words; /* what differs or is not stated, translated; empty if the report fits */
};

/* Return the name of one test for struct order_subject.  `line` is "" if the line has several
 * tests.  The `words` that named this test count if the line is empty, a code, or has no body
 * site. */
const char *fit_name(const char *line, const char *words);

/* Whether the value only says that its test is being repeated. */
bool fit_is_being_repeated(struct result result);

/* Whether the test is being repeated or has no result yet.  It then fits no order. */
bool fit_is_unfinished(struct result result);

/* Compare a result with the item `asked` that it answers, and with what the order states beyond
 * that.  A result fits if the catalog lacks either item. */
struct comparison fit_compare(const struct policy_set *policy, const char *asked,
                              const struct order_subject *order, struct result result);

/* Return the sides (clinical/subject.h) that a report states in its words or by its code. */
uint64_t fit_sides(const struct policy_set *policy, struct result result);
/* Return the text in which a report states its specimen, or "". */
const char *fit_specimen(struct result result);

#endif
