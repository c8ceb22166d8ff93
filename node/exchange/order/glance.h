/* order/glance.h: arranges the results of a line for its row on a page: which values get a line
 * of the table, what they are compared with, and which ones fold.  Pure. */
#ifndef NODE_ORDER_GLANCE_H
#define NODE_ORDER_GLANCE_H

#include "node/exchange/order/lines.h"

enum glance_place {
    GLANCE_HIDDEN,
    GLANCE_WORDS, /* It is a report in words, on paper, or one that could not be opened. */
    GLANCE_OPEN,
    GLANCE_FOLDED,   /* It lies within its interval, or a later value has replaced it. */
    GLANCE_OVERFLOW, /* It is notable, but folds because too many others matter more. */
    /* The remaining places are comparisons in the table line of another value. */
    GLANCE_NEWER, /* It is newer than the value that Accept takes. */
    GLANCE_LOWEST,
    GLANCE_HIGHEST,
    GLANCE_CRITICAL /* It was critical, but is not the lowest or highest value. */
};

struct glance_value {
    const struct line_entry *entry;
    const struct order_row *row;
    enum glance_place place;
    const struct glance_value *host; /* the value that a comparison belongs to, or NULL */
    double danger; /* It is higher if the value or one of its comparisons matters more. */
    bool never_folds;
};

struct glance {
    const struct line *line;
    struct glance_value *at; /* one for each entry of the line, in the same order */
    /* The lines of the table: first the open ones by descending danger, then those that fold.
     */
    const struct glance_value **table;
    size_t table_count, open_count;
};

#define GLANCE_EACH(value, glance)                                                             \
    for (struct glance_value *value = (glance)->at;                                            \
         value < (glance)->at + (glance)->line->entry_count; value++)

/* `values` gives the day of the look-up.  The result needs glance_free. */
struct glance glance_make(const struct order_values *values, const struct line *line);
void glance_free(struct glance *glance);

/* Return a number that is higher for a more dangerous value. */
double glance_danger(const struct order_row *row);

enum { GLANCE_SUMMARY_VALUES = 4 };

/* Choose the folded values that a summary names, and return their number. */
size_t glance_summary_values(const struct glance *glance,
                             const struct order_row *out[GLANCE_SUMMARY_VALUES]);

/* Return whether `row` is of the draw that the line names. */
static inline bool
glance_is_of_draw(const struct line *line, const struct order_row *row)
{
    return line->draw != NULL && rows_same_draw(row, line->draw);
}

#endif
