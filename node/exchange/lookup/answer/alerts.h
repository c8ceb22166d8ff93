/* lookup/answer/alerts.h: times, names and status words of an answer, in the user's language.
 * Pure. */
#ifndef NODE_LOOKUP_ALERTS_H
#define NODE_LOOKUP_ALERTS_H

#include "node/results/rules/rules.h"
#include "proto/answer.pb-c.h"
#include "proto/pbcheck.h"

enum { ALERT_CHARS = 600, ALERT_TIME_CHARS = 26 };

/* Translate each part of a list that is separated by "; ", such as `identity_in_doubt`. */
const char *alerts_words(const char *parts, char out[ALERT_CHARS]);

/* Shorten "2026-12-14T08:30:00+08:00" to "2026-12-14 08:30".  Other texts are copied. */
const char *alerts_time(const char *time, char out[ALERT_TIME_CHARS]);
const char *alerts_moment(int64_t at_s, char out[ALERT_TIME_CHARS]);

/* Return the English words in which people read the status of a result. */
const char *alerts_status(const Hr__Answer__Result *result);

/* Return the catalog's name of an item, or `code` itself if the catalog has none. */
char *alerts_item_name(const struct policy_set *policy, char *code, struct pb_arena *memory);

/* Return the verdict as a row shows it.  The rules leave an unlisted item to the physician, but
 * "may be recognized" would read as if they covered it. */
const char *alerts_verdict(const struct hr_decision *decision);

/* Return where a value lies relative to its reference interval, in the words of
 * value_side_name.  If the report has no interval, the item's usual one applies. */
static inline const char *
alerts_side(const Hr__Answer__Row *row)
{
    return row->direction[0] != '\0' ? row->direction : row->interval;
}

#endif
