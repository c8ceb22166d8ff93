/* unjudged.h: finds the reports that are shown with an order although the catalog does not say
 * that they answer it.  They get no verdict, and cannot be accepted.
 *
 * An examination is shown unless the understood parts of its name and the order's rule out a
 * match.  One of the order's modality and region is always shown, but if it lacks the ordered
 * contrast, view or technique, nobody is asked to compare them.  A pathology order also shows
 * the patient's other diagnoses.  A laboratory order also shows matching reports that have only
 * text or a file, and alternative assays of the ordered test.  Only a look-up for a page or a
 * card (question.critical) has such rows.  Every look-up shows the reports that follow a result
 * or share its specimen (sequel.h).  No restricted or sensitive report gets such a row.  Pure.
 */
#ifndef NODE_LOOKUP_UNJUDGED_H
#define NODE_LOOKUP_UNJUDGED_H

#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/sequel.h"

/* Return whether, by its summary, a report must be opened for a row without a verdict, or as a
 * further diagnosis for a pathology order.  The limit on history applies to neither. */
bool unjudged_wants(struct lookup *lookup, const struct candidate *candidate);

/* Find the row without a verdict that an opened report gets for one ordered name, or return
 * false.  `at` indexes question.items followed by question.unknown. */
bool unjudged_find(struct lookup *lookup, const struct lookup_leaf *leaf, size_t at,
                   struct lookup_result *out);

struct ordered_studies {
    struct ordered_study {
        size_t ordered; /* the index in question.items */
        struct result result;
    } *at;
    size_t count, room;
};

/* List the opened examinations and diagnoses that answer an ordered item.  Every report is
 * compared with these few, so a look-up finds them once.  The caller frees `at`. */
struct ordered_studies unjudged_studies(const struct lookup *lookup);

/* Make the row of an opened report that follows a result of the ordered item `at`, or that such
 * a result reads again.  Return false if there is none.  `at` is as in unjudged_find. */
bool unjudged_sequel(struct lookup *lookup, const struct ordered_studies *studies,
                     const struct lookup_leaf *leaf, size_t at, struct lookup_result *out);

/* Make the row of a value that is an alternative assay for an ordered item (answered.h).  It
 * does not count among that item's results.  Return false if the value gets no such row. */
bool unjudged_other_assay(struct lookup *lookup, const struct lookup_leaf *leaf,
                          const Hr__Item *item, const struct answered *answered,
                          struct lookup_result *out);

#endif
