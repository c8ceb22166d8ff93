/* worklist/review.h: reads an entry with its corrections, and finds its mistakes.  Pure.
 *
 * An entry is stored as a JSON object:
 *   id, added, changed   a random name, Unix seconds, and Unix milliseconds
 *   rows, file, source   its header and rows as they came, and the profile that reads them
 *   edits                {CELL: text}; a cell is a field, followed by " N" for result number N
 *   published, issued    this version is published; some version has been
 *   confirmed            the doctor has confirmed its unlikely values, or its reused number
 *   key, sent            how it is known again; the time of its last correction
 *   first, outcome       it was last sent as a first version; what the node answered
 *   previous             the published version, without its view, while a correction waits
 *   declined, said       the node did not take this version; its warning or reason
 *   withdrawn, prints    it has left the page; the set of each `print` that it has had
 *   follows, misfiled    it replaces a withdrawn report; it is withdrawn as another patient's
 *   packed               in place of rows, a report from the log; this is never stored
 *   unmapped, doubtful,  how other hospitals see the published version; the daemon sets these
 *   gone                 whenever it lists the entry
 *   missing, held,       after a restore, the daemon also sets whether the node lacks the
 *   resend               current report, the draft may be outdated, or it has to be resent
 *   stands, restricted   the daemon's list of the results that the log holds for a report
 *                        with several log entries, and whether any of those is restricted
 *   ceded, revision      the set of tests that it has ceded (parts.h); what a form sends back
 *   stood                the `filled` of its published version
 *   view                 what worklist_review made of it:
 *     report_id, name, type, number, examined_at, service, findings, impression
 *     program, specimen, is_examination, reported_at
 *     identifier         the patient's first number, which may be wrong or the clinic's own
 *     restricted, withdraws, uncoded, obstacle (enum entry_obstacle)
 *     confidential       a cell restricts the whole report, and not only its sensitive tests
 *     filled             {findings, impression or a result's name: whether it has a text}
 *     print              a hash of the patient and the results
 *     warnings, remarks  the sets of the importer's warnings about the report, and its table
 *     cells              {CELL: text}, for the cells that can be corrected
 *     mistakes           {CELL: enum entry_mistake}
 *     results            [{at (its N, or -1), item, name, value, unit, units, reference,
 *                          collected_at, specimen, container,
 *                          rating (enum value_rating), side (enum value_side), critical}] */
#ifndef NODE_WORKLIST_REVIEW_H
#define NODE_WORKLIST_REVIEW_H

#include "node/results/import/import.h"
#include "proto/base.h"

enum { WORKLIST_DAYS = 14, WORKLIST_PENDING_MAX = 300, WORKLIST_CELL_CHARS = 48 };

/* This heading identifies the upload template, which is read without a source profile. */
#define WORKLIST_NUMBER_HEADING "报告单号（可不填）"

/* The values of the next two enums are stored in entries, so they must not change. */
enum entry_mistake {
    MISTAKE_NONE,
    MISTAKE_NO_NUMBER,
    MISTAKE_NUMBER,
    MISTAKE_RELATIVE,
    MISTAKE_TIME,
    MISTAKE_VALUE,
    MISTAKE_IMPLAUSIBLE,
    MISTAKE_UNIT,
    MISTAKES
};
enum entry_obstacle {
    ENTRY_CLEAR,
    ENTRY_UNREVIEWED,
    ENTRY_NEEDS_HOST,
    ENTRY_UNREADABLE,
    ENTRY_WITHDRAWN,
    ENTRY_OTHER_NAME,
    ENTRY_EMPTIED,
    ENTRY_HELD,
    ENTRY_RIVALS,
    ENTRY_NUMBER_TAKEN,
    ENTRY_NUMBER_SHARED
};

typedef enum status report_taker(void *user, const struct imported *imported);

/* Parse the entry with its edits, and set its `view`.  Unless `take` is NULL, it receives the
 * entry's reports, as far as they are readable. */
MUST_USE enum status worklist_review(const struct import_options *options, json_t *entry,
                                     report_taker *take, void *user);

/* Describe an item as one of a view's `results`, without cells. */
json_t *worklist_result(const struct clinical_table *table, const Hr__Report *report,
                        const Hr__Item *item);

/* Name a field's cell of result number `at`, or of the whole report if `at` is negative. */
struct cell_name {
    char text[WORKLIST_CELL_CHARS];
};
struct cell_name worklist_cell_name(const char *field, long long at);

/* Return a cell's text as a report would have it.  A box that comes back from a browser with
 * other line ends then counts as unchanged. */
json_t *worklist_cell(struct view text);

/* Do the views of two entries have the same text in `member`, and is it not empty? */
bool worklist_agree(const json_t *a, const json_t *b, const char *member);

/* When the entry last changed.  A withdrawn entry has no `changed`, so its withdrawal counts.
 */
int64_t worklist_changed_ms(const json_t *entry);

/* Is the entry neither published nor declined, and free of obstacles and mistakes? */
bool worklist_is_ready(const json_t *entry);

/* The units of a catalog item as laboratories print them, the usual one first.  The array is
 * empty if its results need none. */
json_t *worklist_units(const struct clinical_table *table, const char *item);

/* Return whether a worklist entry's `view` contains the examination time, findings,
 * impression and every result of the published `report`.  They can differ if the laboratory
 * system sent a report with the same patient and number, or replaced the entry's report. */
bool worklist_covers(const json_t *view, const Hr__Report *report);

#endif
