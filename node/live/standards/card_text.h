/* live/standards/card_text.h: summaries of cards, and their details in Markdown.  Pure. */
#ifndef NODE_LIVE_CARD_TEXT_H
#define NODE_LIVE_CARD_TEXT_H

#include "node/live/standards/card.h"
#include "node/rules/page.h"

enum { CARD_LINE_BYTES = 4 * CARD_SUMMARY_CHARS_MAX + 4, CARD_NAME_BYTES = 200 };

/* The first `most` characters of a text from outside, as plain text. */
const char *card_shorten(const char *text, size_t most, char out[CARD_LINE_BYTES]);
/* The name of an item of the catalog, and that of a result as its issuer writes it. */
const char *card_item_name(const struct policy_set *policy, const char *code,
                           char out[CARD_NAME_BYTES]);
const char *card_result_name(const struct policy_set *policy, const json_t *result,
                             char out[CARD_NAME_BYTES]);

/* Add text from outside in full.  None of its signs becomes a link, a picture or a tag. */
void card_put(struct page *p, const char *text);
/* Add a list element, behind `indent`, for each caveat of a result, an item or a look-up. */
void card_put_caveats(struct page *p, const json_t *owner, const char *indent);
/* Add a list element for a result, with its caveats below it.  `superseded`: a newer result
 * stands above it, so the caveats that only say so are left out. */
void card_put_result(struct page *p, const struct policy_set *policy, const json_t *result,
                     bool superseded);

#endif
