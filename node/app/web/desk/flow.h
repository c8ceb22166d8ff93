/* web/desk/flow.h: arranges the answer of a look-up of all reports for the patient's page: a
 * flowsheet of tests by day, and the reports that are read as text.  Pure. */
#ifndef NODE_LIVE_FLOW_H
#define NODE_LIVE_FLOW_H

#include "proto/base.h"

#include "node/exchange/order/rows.h"

enum { FLOW_COLUMNS_MAX = 5, FLOW_GROUPS = 17 };

struct flow_row {
    const struct order_row *order_row;
    size_t scale;    /* an id shared by the values of one test that desk_same_scale matches */
    uint32_t number; /* the item's number in the catalog, or UINT32_MAX if it has none */
    size_t group;    /* the index of the flowsheet's section (flow_group_title) */
};

/* The values of one test in one unit, or the rows of one report; the newest first. */
struct flow_run {
    const struct flow_row *at;
    size_t count;
    bool folded; /* A long list shows this test or report only after a click. */
};

/* A column of the flowsheet: one day at a hospital, or several days of one stay there. */
struct flow_column {
    const struct order_row *first, *last;
    size_t draws; /* the most values that one test has in it */
};

struct flow {
    /* The tests, sorted by group.  Groups with a critical latest value come first. */
    struct flow_run *lines;
    /* Examinations and cultures, the newest first.  The reports of one specimen stand together,
     * in the order of reporting. */
    struct flow_run *texts;
    size_t line_count, text_count;
    size_t folded_count, folded_text_count;
    struct flow_column columns[FLOW_COLUMNS_MAX]; /* in chronological order */
    size_t column_count;
    bool earlier;          /* The latest value of some test falls in no column. */
    struct flow_row *rows; /* the array that `lines` and `texts` point into */
};

/* `answer` must live as long as the flow. */
void flow_make(const struct order_values *answer, const struct policy_set *policy,
               struct flow *out);
void flow_free(struct flow *flow);

/* Return the report's row that other reports share a specimen with, or else its first row. */
const struct order_row *flow_specimen_row(const struct flow_run *report);
/* Return the index of a value's column, or column_count if it is in none. */
size_t flow_column(const struct flow *flow, const struct order_row *row);
/* Return the flowsheet's group for an item.  `item` is NULL for an unmapped test. */
size_t flow_group(const struct hr_item *item);
const char *flow_group_title(size_t group);
/* Return whether a page may name a group that nobody ordered.  Others can see the screen. */
bool flow_group_may_be_named(size_t group);

#endif
