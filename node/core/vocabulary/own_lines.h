/* vocabulary/own_lines.h: the facts that a published report states only as a line of Chinese
 * text.  Pure.
 *
 * Signed logs keep these lines and older peers show them, so a wording never changes, and every
 * release's wording stays readable.  Only a whole line counts, because the rest of a note is
 * the laboratory's and may use the same words.  Give a new fact a field of the report instead.
 */
#ifndef NODE_VOCABULARY_OWN_LINES_H
#define NODE_VOCABULARY_OWN_LINES_H

#include "proto/view.h"

enum own_fact {
    /* ---- in a result's note ---- */
    OWN_CONTESTED = 1 << 0,     /* Its report has another value, and either may be right. */
    OWN_NUMBER_REUSED = 1 << 1, /* A later report with its number may have corrected it. */
    OWN_CODE_CONFLICT = 1 << 2, /* It is critical only as one of two tests that it may be. */
    OWN_UNREAD_COLUMN = 1 << 3, /* A column that the importer does not read has a new value. */
    /* Its correction waits, and has another value, a critical one, or another patient. */
    OWN_AWAITS_VALUE = 1 << 4,
    OWN_AWAITS_CRITICAL = 1 << 5,
    OWN_AWAITS_PATIENT = 1 << 6,

    /* ---- in a report's note ---- */
    /* The time of this event stands in for that of the collection, */
    OWN_TIME_RECEIVED = 1 << 7,
    OWN_TIME_ANALYSED = 1 << 8,
    OWN_TIME_REQUESTED = 1 << 9,
    OWN_TIME_REPORTED = 1 << 10,
    OWN_OF_EXAMINATION = 1 << 11, /* or, with this, for that of the examination. */
    OWN_PARAFFIN = 1 << 12, /* A later report, whose time follows, ends a frozen section. */
    OWN_FORM_NOT_SENT = 1 << 13, /* A document had a printed form whose text was not read. */
    OWN_FILE_NOT_SENT = 1 << 14, /* A file of the named type came; also as a result's value. */

    /* ---- as a report's number, and as a test's name ---- */
    OWN_STAND_IN = 1 << 15,      /* The entry stands in for the report whose number follows. */
    OWN_UNREAD_REPORT = 1 << 16, /* The tests of the waiting report are unknown. */

    OWN_AWAITS = OWN_AWAITS_VALUE | OWN_AWAITS_CRITICAL | OWN_AWAITS_PATIENT,
    OWN_TIME = OWN_TIME_RECEIVED | OWN_TIME_ANALYSED | OWN_TIME_REQUESTED | OWN_TIME_REPORTED
};

/* In these functions, `facts` is a set of enum own_fact. */

/* Return whether a line, a value, a number or a name states any of `facts`. */
bool own_line_says(struct view line, unsigned facts);

/* Return whether a line of `note` states any of `facts`. */
bool own_note_says(const char *note, unsigned facts);
/* Return what precedes the first such line and its line break, or the whole note if it has no
 * such line.
 */
struct view own_note_before(const char *note, unsigned facts);

struct report_arena;
/* Return a copy of `note` without that line. */
char *own_note_without(struct report_arena *arena, const char *note, unsigned facts);

/* Return today's line for exactly these facts.  If it has a detail, such as a time, return what
 * precedes that. */
const char *own_line(unsigned facts);
/* Return today's line with its detail. */
char *own_line_with(struct report_arena *arena, unsigned facts, const char *detail);

#endif
