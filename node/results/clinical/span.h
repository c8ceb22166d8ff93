/* clinical/span.h: finds where a part of a text ends.  Pure. */
#ifndef NODE_CLINICAL_SPAN_H
#define NODE_CLINICAL_SPAN_H

#include "proto/text.h"

/* Return the number of bytes before the first of the "|"-separated `words`, or text.count if
 * the text has none of them. */
static inline size_t
span_before_any(struct view text, const char *words)
{
    size_t at = 0;
    while (at < text.count && text_begins_any(view_from(text, at), words) == 0) {
        at++;
    }
    return at;
}

/* Cut the text before the first of the `ends` off `rest`, and drop that end too. */
static inline struct view
span_cut(struct view *rest, const char *ends)
{
    const struct view piece = {rest->bytes, span_before_any(*rest, ends)};
    *rest = view_from(*rest, piece.count);
    *rest = view_from(*rest, text_begins_any(*rest, ends));
    return piece;
}

#define SPAN_CLAUSE_ENDS "\n|\r|,|，|;|；|。"

/* Return the number of bytes up to and including the last `sign`, or 0 if there is none. */
static inline size_t
span_through_last(struct view text, char sign)
{
    while (text.count > 0 && text.bytes[text.count - 1] != (uint8_t)sign) {
        text.count--;
    }
    return text.count;
}

#endif
