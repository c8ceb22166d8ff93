/* worklist/review.h: reads an entry with its corrections, and finds its mistakes.  Pure.
 *
 * An entry is one report.  It is stored as a JSON object:
 *   id, added, changed   a random name, Unix seconds, and Unix milliseconds
 *   rows, file, source,  its tables as they came (tables.h)
 *   slots, later
 *   edits                {CELL: text}; a cell is a field, followed by " N" for the slot N
 *   known                how its tables have identified it (kin.h)
 *   heading              its `report_id`, `service` or `program`, in place of its tables' own
 *   former, returned     its replaced values, and those that a table has brought back (merge.h)
 *   published, issued    this version is published; some version has been
 *   unpooled             a release after 0.17.0 has sent it
 *   confirmed            the doctor has confirmed its unlikely values, or its reused number
 *   revived              she has saved it after the withdrawal of its report
 *   sent                 the time of its last correction
 *   first, outcome       it was last sent as a first version; what the node answered
 *   previous             the published version, without its view, while a correction waits
 *   stood, uncorrected   of the version that this one corrects: its `filled`, and
 *                        {a result's `print`: whether it was not marked as corrected}
 *   declined, said       the node did not take this version; its warning or reason
 *   withdrawn            it has left the page
 *   discarded            it is what remains of a deleted draft (cli/drafts.h)
 *   deleted_as           the id of such a remainder, whose report a table has brought back
 *   attempted            its `versions` when Publish began; it is stored until the outcome is
 *   stood_values, upload the values of the version that it corrects (changes.h); the `at_ms` of
 *                        the last table that changed it, and its values `before` that table
 *   follows, misfiled    it replaces a withdrawn report; it is withdrawn as another patient's
 *   packed               in place of rows, a report from the log; this is never stored
 *   ceded, revision      the tests that another route has changed (logged.h); what a form sends
 * The daemon sets these whenever it lists the entry:
 *   is_head, lacks_head  it is only a head (head.h); an earlier release has stored it
 *   unmapped, doubtful,  how other hospitals see the published version
 *   gone
 *   versions             how many entries the log has of its report
 *   origin, leaves       these entries, if the report was changed after its publication
 *   other_host           another node serves the clinic on the day of the examination
 *   missing, held,       after a restore: the node lacks the current report, the draft may be
 *   resend               outdated, or it has to be resent
 *   stands               the results that the log holds for a report with several log entries
 *   unshared             the set of its tests that only an opt-out keeps out of `stands`
 *   restricted,          a log entry is restricted because of what it says; the patient refuses
 *   opted_out            sharing
 * Its `view` is what worklist_review made of it:
 *   report_id, name, type, number, examined_at, service, findings, impression
 *   program, specimen, is_examination, reported_at
 *   identifier           the patient's first number, which may be wrong or the clinic's own
 *   restricted, withdraws, uncoded, obstacle (enum entry_obstacle)
 *   voids_order          a table withdraws its whole panel, whatever tests it lists
 *   confidential         a cell restricts the whole report, and not only its sensitive tests
 *   filled               {findings, impression or a result's name: whether it has a result}
 *   twin                 of a draft that may repeat another report: that one's `name`,
 *                        `report_id` and `examined_at`, and whether she `can_merge` them
 *   panel                a hash of the items that have a reference interval
 *   warnings, remarks    the sets of the importer's warnings about the report, and its table
 *   cells, slot_count    {CELL: text}, for the cells that can be corrected; 1 + the last slot
 *   mistakes             {CELL: enum entry_mistake}
 *   results              [{at (its slot, or -1), item, name, value, unit, units, reference,
 *                          collected_at, specimen, moment, print (a hash), corrected,
 *                          restricted, is_void (its row has a value, but withdraws it),
 *                          rating (enum value_rating), side (enum value_side), critical,
 *                          misfit (its unit, interval or kind does not fit its item)}] */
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
    MISTAKE_NO_RESULT,
    MISTAKE_DOUBTFUL,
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
    ENTRY_BEFORE_RESTORE,
    ENTRY_RIVALS,
    ENTRY_NUMBER_TAKEN,
    ENTRY_NUMBER_SHARED,
    ENTRY_RETURNED,
    ENTRY_TWO_NAMES,
    ENTRY_DELETED,
    ENTRY_TWIN,
    ENTRY_NEAR_TWIN,
    ENTRY_OTHER_PATIENT
};

typedef enum status report_taker(void *user, const struct imported *imported);

/* Parse the entry with its edits, and set its `view`.  Unless `take` is NULL, it receives the
 * entry's reports, as far as they are readable. */
enum status worklist_review(const struct import_options *options, json_t *entry,
                            report_taker *take, void *user);

/* Set *as_sent to a new entry with the same tables and no edits.  Its view also has `header`,
 * which is {field: text} for the whole report, and `sent`, which has the same for each slot.  A
 * slot without a result is empty.  The others also have what the importer made of the row:
 * `test`, `status`, `note`, `condition`, the facts of its `sample`, its `result`, and whether
 * it `is_typed`. */
enum status worklist_review_as_sent(const struct import_options *options, const json_t *entry,
                                    json_t **as_sent);

/* Add the results of a reviewed `published` version to the entry's `stood` and `uncorrected`.
 */
void worklist_note_stood(json_t *entry, const json_t *published);

/* Whether the version that a draft corrects has this result too. */
bool worklist_stands(const json_t *entry, const json_t *result);

/* Whether one of a view's `results` has a value, and not an empty cell or a word such as 未做.
 */
bool worklist_has_value(const json_t *view, const json_t *result);

/* Whether a view's results were sampled at different times, as in a glucose tolerance test. */
bool worklist_has_several_draws(const json_t *view);

/* Describe an item as one of a view's `results`, without cells. */
json_t *worklist_result(const struct clinical_table *table, const Hr__Report *report,
                        const Hr__Item *item);

/* Name a field's cell of the slot `at`, or of the whole report if `at` is negative. */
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
