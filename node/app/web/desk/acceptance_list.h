/* web/desk/acceptance_list.h: the first page of a case file, which lists what a visit has
 * accepted, and says what the download lacks.  Pure. */
#ifndef NODE_LIVE_DESK_ACCEPTANCE_LIST_H
#define NODE_LIVE_DESK_ACCEPTANCE_LIST_H

#include "node/app/web/desk/desk.h"

/* In both functions, `answers` or desk->a points to the answers of `count` look-ups for the
 * case file, one for each network.  `unsaved` has a sentence for each file or network that is
 * missing. */

/* Return whether every acceptance is known, and has its report or was made on paper. */
bool acceptance_list_is_whole(const struct order_values *answers, size_t count,
                              const json_t *unsaved);

/* `hospital` is our name, and `asked` describes the patient. */
void acceptance_list_put(const struct desk *desk, size_t count, const char *hospital,
                         const json_t *asked, const json_t *unsaved);

#endif
