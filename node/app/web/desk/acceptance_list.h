/* web/desk/acceptance_list.h: the first page of a case file, which lists what a visit has
 * accepted, and says what the download lacks.  Pure. */
#ifndef NODE_LIVE_DESK_ACCEPTANCE_LIST_H
#define NODE_LIVE_DESK_ACCEPTANCE_LIST_H

#include "node/app/web/desk/desk.h"

/* In both functions, `values` or desk->a is the answer of a look-up for the case file. */

/* Return whether every acceptance is known, and has its report or was made on paper. */
bool acceptance_list_is_whole(const struct order_values *values);

/* `hospital` is our name, `asked` describes the patient, and `unsaved` has a sentence for each
 * file that is missing. */
void acceptance_list_put(const struct desk *desk, const char *hospital, const json_t *asked,
                         const json_t *unsaved);

#endif
