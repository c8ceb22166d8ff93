/* order/danger.h: decides whether other hospitals' results are a danger to the patient.
 *
 * Only the results count.  Whether they can be accepted does not, so no time limit, emergency
 * or incomplete panel can silence a warning.  Pure. */
#ifndef NODE_ORDER_DANGER_H
#define NODE_ORDER_DANGER_H

#include "node/exchange/order/rows.h"

/* A notable or grave danger interrupts the physician until it is known or rechecked.
 * Differing blood groups are a grave danger at any age, even among this hospital's own results,
 * and no recheck ends it. */
enum danger {
    DANGER_NONE,
    DANGER_NOTABLE, /* an abnormal value or a narrative report of the last seven days */
    /* A critical value or a marked change of the last 90 days; the physician must respond. */
    DANGER_GRAVE
};

/* The new dangers are those that the physician does not know yet (known.h). */
enum danger_scope { DANGERS_ALL, DANGERS_NEW };

struct line;

enum danger danger_of_line(const struct order_values *values, const struct line *line,
                           enum danger_scope scope);
enum danger danger_of_row(const struct order_values *values, const struct order_row *row);
/* Return the danger of a row in line->others.  It is DANGER_NONE unless the row is an
 * alternative assay of an ordered test. */
enum danger danger_of_other(const struct order_values *values, const struct line *line,
                            const struct order_row *row);
/* Return whether a row of values->unresolved is of a related test, such as INR for prothrombin
 * time, is at most 30 days old, and is newer than the line's own values. */
bool danger_is_related(const struct order_values *values, const struct line *line,
                       const struct order_row *critical);
/* Return whether a critical value from values->unresolved concerns the line: it is of the same
 * draw as a current result and at most 90 days old, or danger_is_related holds, or the line has
 * an unknown test and the value is at most 30 days old. */
bool danger_is_beside(const struct order_values *values, const struct line *line,
                      const struct order_row *critical);

#endif
