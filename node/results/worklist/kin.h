/* worklist/kin.h: tells whether two entries are about one report.  Pure.
 *
 * A report is known by its number, patient, time, panel and specimen, and never by its tests. A
 * fact fits as a table stated it, or as the doctor has corrected it.  An entry's `known` holds
 * what its tables stated, as {fact: {text: true}}.  All functions need the entries' views, and
 * take heads too unless they say otherwise. */
#ifndef NODE_WORKLIST_KIN_H
#define NODE_WORKLIST_KIN_H

#include "proto/base.h"

/* Add to entry.known what the result of worklist_review_as_sent states. */
void kin_note(json_t *entry, const json_t *as_sent);

/* Note that the entry is also known by the number and the program of its twin (twins.h). */
void kin_note_twin(json_t *entry, const json_t *table);
bool kin_has_twin(const json_t *entry);

/* Whether both are of one patient and day, and one of them may have been typed. */
bool kin_may_be_twins(const json_t *a, const json_t *b);

bool kin_have_one_day(const json_t *a, const json_t *b);

/* Whether both have one report number and one day, whoever their patients are. */
bool kin_have_one_daily_number(const json_t *a, const json_t *b);

/* Whether `entry` has the "patient", "name" or "time" of `old`, or one that `old` has had. */
bool kin_knows(const json_t *old, const json_t *entry, const char *fact);

bool kin_is_same_report(const json_t *old, const json_t *entry);

/* Whether `entry` is the report of a whole `draft`, with another text in a cell that is marked
 * as a mistake.  Such a cell identifies nothing, so the other facts must be sufficient. */
bool kin_mends(const json_t *draft, const json_t *entry);

/* Whether both have one report number, and the patient's name or a number in common. */
bool kin_shares_number(const json_t *a, const json_t *b);

/* Return a new set of texts.  Two entries have one in common if they may be one report, share a
 * number, or have one ID number. */
json_t *kin_keys(const json_t *entry);

/* Whether `text` and this member of an object are equal, or one of them is not stated. */
bool kin_fits(const json_t *object, const char *member, const char *text);

/* Return how many results of a whole `old` the whole `entry` states again. */
size_t kin_shared_tests(const json_t *old, const json_t *entry);

#endif
