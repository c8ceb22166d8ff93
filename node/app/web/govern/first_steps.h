/* web/govern/first_steps.h: the commission's first page until a hospital has published. */
#ifndef NODE_LIVE_GOVERN_FIRST_STEPS_H
#define NODE_LIVE_GOVERN_FIRST_STEPS_H

#include "node/app/web/turn.h"

/* Respond with the five steps of founding a network.  Return false, without a response, if the
 * steps are complete, do not apply to this user or node, or cannot be shown. */
bool first_steps_answer(struct turn *turn);

#endif
