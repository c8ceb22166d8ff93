/* source/wordings.h: finds and counts a source's unclear wordings.  Such a value alarms other
 * hospitals until the operator confirms that it means "nothing found".  Pure.
 *
 * A source's state (state.h) has the member `wordings`: {HASH: {count, since, last, patient,
 * text}}.  A text is stored and shown only once a second patient has it, because one patient's
 * text may identify that patient.  Until then, `patient` has 16 bits of a keyed hash. */
#ifndef NODE_SOURCE_WORDINGS_H
#define NODE_SOURCE_WORDINGS_H

#include "node/results/import/profile.h"
#include "proto/report.pb-c.h"

/* Return whether a result alarms without the operator's confirmation, and not with it.  A
 * restricted report has no such result, so that its words are never shown. */
bool wordings_needs_confirmation(const Hr__Report *report, const Hr__Item *item);

/* Count one report with the wording `text`.  The caller gives keyed hashes of the text and of
 * the patient. */
void wordings_count(json_t *state, const char *text, uint64_t hash, uint16_t patient,
                    int64_t now_s);
/* Forget the wordings that have not come for SOURCE_DAYS. */
void wordings_age(json_t *state, int64_t now_s);

/* Return the recent, recurring wordings that the profile has no answer for:
 * [{text, count, since}]. */
MUST_USE json_t *wordings_unanswered(json_t *state, const struct profile *profile,
                                     int64_t now_s);
/* Return the translated sentences that tell the operator of such a list. */
MUST_USE json_t *wordings_notice(const char *source, const json_t *unanswered);

/* Add a wording to the list `wordings` of a trial (cli/source.h), or raise its count there. */
void wordings_offer(json_t *list, const struct profile *profile, const char *text,
                    json_int_t count);

#endif
