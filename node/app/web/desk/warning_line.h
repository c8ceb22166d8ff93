/* web/desk/warning_line.h: gathers the caveats of an order's row, and writes them as one line.
 *
 * The line has the first caveat, a laboratory's own notes, and the labels of the others, whose
 * texts fold.  A critical caveat gets a line of its own. */
#ifndef NODE_WEB_DESK_WARNING_LINE_H
#define NODE_WEB_DESK_WARNING_LINE_H

#include "node/app/web/desk/desk.h"
#include "node/exchange/order/glance.h"

/* A zeroed one is empty. */
struct warning_line {
    struct warning *at;
    size_t count, room;
};

/* Add a caveat unless its text is there already.  `of` names its results, or is empty. */
void warning_line_add(struct warning_line *warnings, const struct caveat *caveat,
                      const char *of);
/* Add a few words that are no caveat, and never fold.  They must outlive the line. */
void warning_line_add_remark(struct warning_line *warnings, const char *words, const char *of);
/* Add the caveats of the results that a row shows. */
void warning_line_add_results(struct warning_line *warnings, const struct desk *desk,
                              const struct glance *glance);

/* Write the line, and free it. */
void warning_line_put(struct warning_line *warnings, const struct desk *desk);

#endif
