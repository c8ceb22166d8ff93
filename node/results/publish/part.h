/* part.h: copies of a report with some of its results, or with texts of another version.  They
 * live in the arena; report_arena_failed says whether it was full. */
#ifndef NODE_PUBLISH_PART_H
#define NODE_PUBLISH_PART_H

#include "proto/report.h"

/* Only the results marked in `take`.  NULL: the arena is full. */
Hr__Report *part_of(struct report_arena *arena, const Hr__Report *report, const bool *take);

/* The results of `report`, followed by those of `more`.  NULL: the arena is full. */
Hr__Report *part_with_rows(struct report_arena *arena, const Hr__Report *report,
                           const Hr__Report *more);

/* All results, those marked in `doubted` as doubtful.  The report itself if the arena is full.
 */
const Hr__Report *part_with_doubts(struct report_arena *arena, const Hr__Report *report,
                                   const bool *doubted);

/* Texts of an examination that the message leaves out are those that stand: findings and
 * impression may come one after the other, and an addendum without either.  So is the link to
 * the images. */
Hr__Report part_with_texts(struct report_arena *arena, const Hr__Report *said,
                           const Hr__Report *stands);

/* A copy in which these results are marked as being corrected.  NULL: the arena is full. */
const Hr__Report *part_being_corrected(struct report_arena *arena, const Hr__Report *report,
                                       const bool *marks);

/* A copy in which all results have that mark, or none.  NULL: the arena is full. */
const Hr__Report *part_all_marked(struct report_arena *arena, const Hr__Report *report,
                                  bool is_marked);

/* A copy with the label of a restricted report.  NULL: the arena is full. */
const Hr__Report *part_restricted(struct report_arena *arena, const Hr__Report *report);

/* Is every result doubtful, by that mark or otherwise? */
bool part_is_marked(const Hr__Report *report);

/* Does the result's note say that another value stands beside it? */
bool part_is_contested(const Hr__Item *item);

#endif
