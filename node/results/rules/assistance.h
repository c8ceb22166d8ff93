/* rules/assistance.h: decides whether recognizing a result involves a rereading or consultation
 * by a department.  Both the physician's page and the log use it.  Pure. */
#ifndef NODE_RULES_ASSISTANCE_H
#define NODE_RULES_ASSISTANCE_H

#include "policy/policy.h"

/* The numbers are those of Outcome.assisted in log.proto. */
enum assistance { ASSISTANCE_NONE, ASSISTANCE_REREADING, ASSISTANCE_CONSULTATION };

/* Return whether another department can read the item's images or slides again.  An item that
 * is NULL may have some. */
bool assistance_can_reread(const struct hr_item *item);

/* Return the help that these rules prescribe, or that they allow if the physician `wanted` it.
 * `decision` may be NULL, and so may the result's `item`. */
enum assistance assistance_of(const struct hr_decision *decision, const struct hr_item *item,
                              bool wanted);

#endif
