/* lookup/answer/value.h: a value of an opened report, as abnormal.c and its rules see it. */
#ifndef NODE_LOOKUP_ANSWER_VALUE_H
#define NODE_LOOKUP_ANSWER_VALUE_H

#include "node/exchange/lookup/lookup.h"

struct value {
    struct lookup_leaf *leaf;
    const Hr__Item *item;
    struct assessment assessed;
    int64_t examined_ms;
    bool has_row;    /* The answer shows this value as one of its results. */
    bool superseded; /* Another value of its measurement was reported later. */
    bool of_offered_report;
    bool is_recheck; /* It is reliable enough to recheck an earlier value. */
};

static inline struct result
result_of(const struct value *v)
{
    return (struct result){v->leaf->report, v->item};
}

#endif
