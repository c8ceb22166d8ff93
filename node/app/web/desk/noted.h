/* web/desk/noted.h: remembers what a physician has noted or confirmed (order/known.h).
 *
 * All pages with one token, patient, staff number and visit number share their live_view.noted,
 * which outlives them.  It stays in the memory of the HTTP process, and holds no identifier. */
#ifndef NODE_LIVE_DESK_NOTED_H
#define NODE_LIVE_DESK_NOTED_H

#include "node/app/web/turn.h"

/* Return a borrowed reference to what is noted in the question's visit, or NULL. */
json_t *noted_in_visit(const struct live_sessions *sessions, const char *token,
                       const json_t *question);
/* Let a new view share it, unless its question lacks a staff number or a visit number. */
void noted_join_visit(struct live_sessions *sessions, const char *token,
                      struct live_view *view);

/* Note the alarms that the posted form acknowledges, and log each. */
void noted_read_form(const struct turn *turn, struct live_view *view);

#endif
