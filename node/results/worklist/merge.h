/* worklist/merge.h: merges a report's new table into its entry, test by test.  Pure.
 *
 * Each result keeps the cells that its table sent last, and the doctor's edits.  An unchanged
 * or omitted row does nothing, and a new test gets a new slot.  A changed cell replaces that
 * cell and its edit, and a typed value always does.  The report keeps its patient and its time,
 * unless they are marked as mistakes.
 *
 * The entry's `former` is the set of the hashes of its replaced values.  If an upload brings
 * one back, or is older than the entry, then `returned` gets {CELL: {name, value, was, hash}},
 * and the entry waits for her Save. */
#ifndef NODE_WORKLIST_MERGE_H
#define NODE_WORKLIST_MERGE_H

#include "node/results/import/import.h"
#include "proto/base.h"

enum merge_outcome {
    MERGE_APART,   /* The table has another sample or examination, so it is another report. */
    MERGE_NOTHING, /* It has no news. */
    MERGE_QUIET,   /* It now says what she has already entered. */
    MERGE_CHANGED
};

struct merge_request {
    const struct import_options *options;
    json_t *table; /* from worklist_review_as_sent, with its `known` */
    /* The names or items of the tests that belong to other entries, and are not added here, as
     * a set; or NULL. */
    const json_t *taken;
    bool is_twin;       /* The table repeats the entry under another number (twins.h). */
    bool drops_omitted; /* Keep only the results that the table has. */
};

/* Merge the table into the reviewed `entry`, whose view is then outdated.  Pass a copy, and
 * discard it after MERGE_APART. */
enum status merge_table(const struct merge_request *request, json_t *entry,
                        enum merge_outcome *outcome);

/* Add the values of a whole `withdrawn` entry to the entry's `former`. */
enum status merge_note_withdrawn(const struct import_options *options, json_t *entry,
                                 const json_t *withdrawn);

/* End the entry's question about `returned` values, because she has saved it. */
void merge_accept_returned(json_t *entry);

#endif
