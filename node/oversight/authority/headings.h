/* authority/headings.h: which column of a table of quality assessment holds what.  Pure. */
#ifndef NODE_AUTHORITY_HEADINGS_H
#define NODE_AUTHORITY_HEADINGS_H

#include "node/core/table/columns.h"
#include "node/oversight/authority/score.h"

/* In a table with a column for each item or hospital, their headings are COLUMNS_UNKNOWN. */
enum column {
    COLUMN_INSTITUTION,
    COLUMN_CODE, /* of the institution */
    COLUMN_ITEM,
    COLUMN_PLAN, /* the programme, which may name a specimen */
    COLUMN_SPECIMEN,
    COLUMN_ORGANISER,
    COLUMN_DATE,
    COLUMN_LIMIT,
    COLUMN_WORD,  /* passed or not */
    COLUMN_SCORE, /* or a number */
    COLUMN_PASSED_ITEMS,
    COLUMN_FAILED_ITEMS,
    COLUMN_REMARK,
    COLUMN_KINDS
};

/* Is this the heading of a column that is read? */
bool headings_is_known(struct view heading);

/* Find the headings.  False: there are none in the first rows. */
MUST_USE bool headings_find(const struct sheet *s, struct columns *out);

/* Whether the heading of a column of results says more than that it holds results or their
 * total, as 白蛋白成绩 does. */
bool headings_may_name_item(const struct columns *c, size_t column);

/* How the scores of the table are meant: by their heading, or a text beside the table, which
 * *said gets. */
enum scoring headings_scoring(const struct sheet *s, const struct columns *c,
                              const char **said);

/* Another row that names columns, so that the sheet has a second table; SIZE_MAX if there is
 * none. */
size_t headings_again(const struct sheet *s, const struct columns *c);

#endif
