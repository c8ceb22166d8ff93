/* web/standards/card_text.h: summaries of cards, and their details in Markdown.  Pure. */
#ifndef NODE_LIVE_CARD_TEXT_H
#define NODE_LIVE_CARD_TEXT_H

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/standards/card.h"

enum { CARD_LINE_BYTES = 4 * CARD_SUMMARY_CHARS_MAX + 4 };

/* A card under construction. */
struct card_draft {
    const struct desk *desk;
    const struct line *line; /* the order line, or NULL if the card is not about an order */
    struct page detail;
    enum caveat_severity worst;   /* the card's indicator so far */
    const struct order_row *last; /* the result that was added last, or NULL */
    bool hides_verdict;           /* The verdict would contradict a warning of the line. */
    /* The text of the last caveat about related abnormal values, or NULL. */
    const char *relatives;
    /* The text of the last caveat about a related critical value, or NULL. */
    const char *critical;
};

/* Return the first `most` characters of an untrusted text, as plain text, with "…" if it was
 * cut. */
const char *card_shorten(const char *text, size_t most, char out[CARD_LINE_BYTES]);

/* Append an untrusted text, escaped so that it cannot form a Markdown link, image or HTML
 * tag. */
void card_put(struct page *page, const char *text);
/* Return the text of the first caveat that a card prints of an item or a look-up, or NULL.  A
 * footnote yields to a later caveat that is neither a footnote nor of the kind by_drive. */
const char *card_first_caveat(const struct caveat_list *owner);
/* `row` is the result that the caveat concerns, or NULL. */
void card_put_caveat(struct card_draft *draft, const struct caveat *caveat,
                     const struct order_row *row);
void card_put_caveats(struct card_draft *draft, const struct caveat_list *owner);
/* Return the highest severity among the caveats that a card prints for a result.  If
 * `superseded`, a newer result is listed above it, so caveats that only say so are ignored. */
enum caveat_severity card_severity(const struct card_draft *draft, const struct order_row *row,
                                   bool superseded);
/* Add a result with its caveats, under a heading that names its report. */
void card_put_result(struct card_draft *draft, const struct order_row *row, bool superseded);

/* Add notes on an order line's other reports: whether one is newer or unread, and how many are
 * older. */
void card_put_other_reports(struct card_draft *draft, const struct line *line);

#endif
