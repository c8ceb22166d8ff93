/* mapping.h: checks each result of a finished report against its item, and accounts for the
 * results that have none.  Every input format passes through it.  Pure. */
#ifndef NODE_IMPORT_MAPPING_H
#define NODE_IMPORT_MAPPING_H

#include "node/results/import/run.h"

/* Does the report say anything, in a text, a file or a value?  What the referrer wrote does not
 * count.  Only such a report is published, and its results are mapped or counted as unmapped.
 */
bool mapping_has_content(const Hr__Report *report);

/* Give an item to each result that the code map does not mention and whose name is certain.
 * Results that no look-up finds, values with a LOINC code, and susceptibilities are skipped. */
void mapping_match_names(struct import_run *run, Hr__Report *report);

/* Unmap each result with a value that contradicts its item, and warn with the reason.  A result
 * may first move to its blood gas or serum counterpart. */
void mapping_check(struct import_run *run, Hr__Report *report);

/* Count the results that a look-up can find, and pass those that still need an item to the
 * `unmapped` callback.  Return whether any counts as unmapped. */
bool mapping_count(struct import_run *run, const Hr__Report *report);

/* Return, as JSON text in the run's arena, the facts that mapping_again needs and the record
 * lacks.  Return NULL on failure, or for a published report that has none stored. "facility"
 * and "sender" are further names of the sender. "rows" has the code map's meaning of each code
 * whose result got its item by name, by a second code or by --map. "unapplied" has that meaning
 * for results with a row but no item. "unreadable" is draft.doubtful, and "specimens" is
 * draft.specimen_names. */
const char *mapping_reading(struct import_run *run, const struct draft *draft);

/* Remap the results of the published report run->again where a changed code map row certainly
 * applies to them. */
void mapping_again(struct import_run *run, struct draft *draft);

/* mapping_is_reviewed tells whether the review (review/list.h) lists this result, and
 * mapping_panel under which panel. */
bool mapping_is_reviewed(const Hr__Report *report, const Hr__Item *item);
const char *mapping_panel(const Hr__Report *report, const Hr__Item *item);

/* How the current code map treats a result.  `meaning` is an item code, "-" for no item, or ""
 * for an unknown code.  `item` is the result's item after the plausibility checks, or "". */
struct mapping_state {
    struct codemap_key key;
    const char *meaning, *item;
};
struct mapping_state mapping_state(struct import_run *run, const Hr__Report *report,
                                   const Hr__Item *item);

/* Does the result contradict the item that its code means? */
bool mapping_is_refused(const struct mapping_state *state);

/* Return the untranslated reason why a result contradicts the item that its code means. */
const char *mapping_refusal(struct import_run *run, const Hr__Report *report,
                            const Hr__Item *item);

/* Return the item to suggest for a result that has none.  If that is "", *nearest gets the
 * codes of similar items, parted by blanks, in the run's arena. */
const char *mapping_suggestion(struct import_run *run, const Hr__Report *report,
                               const Hr__Item *item, char **nearest);

/* If a result was published under one item, but its setting or method points to another of the
 * same name, or its name to another test, return that other item.  Otherwise return "". */
const char *mapping_rival(struct import_run *run, const Hr__Report *report,
                          const Hr__Item *item);

/* Pass a result without an item to the run's handler, unless it needs no answer. */
void mapping_tell_unmapped(struct import_run *run, const Hr__Report *report,
                           const Hr__Item *item);

#endif
