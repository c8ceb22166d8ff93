/* web/desk/objection_words.h: says why a line's acceptance was taken back.  The reason outlasts
 * the answers that it was made from, so the line keeps it in both languages. */
#ifndef NODE_WEB_DESK_OBJECTION_WORDS_H
#define NODE_WEB_DESK_OBJECTION_WORDS_H

#include "node/app/web/desk/doctor.h"
#include "node/exchange/order/revision.h"

/* Return the sentences for an objection, in the current language. */
json_t *objection_words(const struct order_model *now, struct objection objection);
/* The same for a row from order_withdrawn_panel. */
json_t *objection_words_of_withdrawal(const struct order_row *row);

/* Keep a reason of `line`, which is a member of a view's `lines`.  `words` are in the current
 * language, and `translation` is in the other. */
void objection_words_keep(json_t *line, const char *words, const char *translation);

/* Keep in the lines of `view` the reasons that its next answer, that of `fresh`, can give.  No
 * model of either may be in use, because their caveats are worded anew. */
void objection_words_prepare(struct live_view *view, const struct live_view *fresh);

#endif
