/* rules/reminders.h: tells an issuer which of its items get no recognition mark, why, and who
 * must act.
 *
 * Every reminder follows from the decision on the mark (mark_cause.h), for today or for a later
 * day.  There is one for each cause, not for each item.  Pure. */
#ifndef NODE_RULES_REMINDERS_H
#define NODE_RULES_REMINDERS_H

#include "node/results/rules/mark_cause.h"

struct performed_item {
    struct mark_probe probe;
    bool long_unmarked; /* It has been published for weeks, and never with a mark. */
};

/* Return the sentences that give a cause and who must act, in the user's language. */
const char *reminders_cause_text(enum mark_cause cause);

/* Each further function appends objects of the schema Reminder (web/answers.json) to `list`. */

/* The items that get no mark today, and those that lose it within a month or, once that is at
 * most three months away, by the end of the half-year. */
MUST_USE enum status reminders_of_issuer(const struct mark_issuer_state *issuer,
                                         const struct performed_item *items, size_t count,
                                         json_t *list);

/* The items that get no mark at the times of their probes. */
MUST_USE enum status reminders_of_backlog(const struct mark_issuer_state *issuer,
                                          const struct performed_item *items, size_t count,
                                          json_t *list);

/* The hospitals whose quality rounds the authority has to enter. */
MUST_USE enum status reminders_of_authority(const struct mark_issuer_state *authority,
                                            json_t *list);

#endif
