/* relations.h: what other reports say of a value.  A township and its centre often both publish
 * the report of one tube, and nothing but their content links the two.  twins.h and
 * changes_elsewhere.h find these relations.  Pure. */
#ifndef NODE_LOOKUP_RELATIONS_H
#define NODE_LOOKUP_RELATIONS_H

#include "node/exchange/lookup/lookup.h"
#include "proto/answer.pb-c.h"

struct relation {
    /* Another member's report in which this value may have been corrected or withdrawn. */
    const struct candidate *changed_in;
    Hr__Answer__ChangeElsewhere__What change;
    /* If the value is a copy: the twin that leads, and its equal value.  Otherwise NULL. */
    const struct lookup_leaf *twin;
    const Hr__Item *original;
    bool adds;  /* The copy has something that the original lacks, so it stays visible. */
    bool warns; /* That is a doubt, or a remark that may speak against the value. */
};

/* Return the relations of a value, which are all empty unless some were noted.  `item` may be
 * NULL. */
const struct relation *relation_of(const struct lookup_leaf *leaf, const Hr__Item *item);

/* Return the relations of the report's value at `index`, to change them.  They live in the
 * look-up's memory; NULL means that it is exhausted. */
struct relation *relation_to_note(struct lookup *lookup, struct lookup_leaf *leaf,
                                  size_t index);

/* Return whether a leaf is an opened report of a log that has results, and no stand-in. */
bool relation_may_have(const struct lookup_leaf *leaf);

/* Return whether two results are of one test, time point, organism and subject.  An unmapped
 * one is compared by its name. */
bool relation_is_same_test(struct result one, struct result other);

/* Return whether two results of one test have equal values, and for an examination also equal
 * findings and conclusions. */
bool relation_is_same_value(struct result one, struct result other);

/* Return whether `one` has a doubt of its issuer, or a remark that is not routine, and `other`
 * has not. */
bool relation_has_further_warning(struct result one, struct result other);

/* Set the members of a row that describe its value's relations. */
void relation_describe(struct lookup *lookup, const struct lookup_result *result,
                       Hr__Answer__Row *row);

#endif
