/* sequel.h: says how a later examination or pathology report relates to an earlier one.  The
 * offer, the alarms, the log and the text for the medical record all follow from it.  Pure. */
#ifndef NODE_LOOKUP_SEQUEL_H
#define NODE_LOOKUP_SEQUEL_H

#include "node/results/publish/identity.h"
#include "node/results/rules/rules.h"

/* The numbers are those of LaterReport.Relation in answer.proto. */
enum sequel {
    SEQUEL_UNRELATED,
    /* It is a further reading, but the reports do not tell of which study or specimen. */
    SEQUEL_PERHAPS,
    SEQUEL_REREADS, /* It reads the same study or specimen again. */
    /* It is a new study that covers the earlier one's side, parts and technique.  A new biopsy
     * is no repeat, because it cannot overrule the diagnosis of another specimen. */
    SEQUEL_REPEATS
};

static inline bool
sequel_is_reading(enum sequel relation)
{
    return relation == SEQUEL_PERHAPS || relation == SEQUEL_REREADS;
}

/* Return whether a result is of an examination or of pathology, and not of the laboratory. */
bool sequel_applies(struct result result);

/* Return SEQUEL_UNRELATED unless both results are of different reports to which sequel_applies,
 * and `later` is the later one.  The status and the issuer's reliability are not judged. */
enum sequel sequel_of(const struct policy_set *policy, struct result later,
                      struct result earlier);

/* Return whether a report with the item `later` is worth opening because sequel_of may relate
 * it to one with the item `earlier`.  Either may be NULL. */
bool sequel_is_possible(const struct policy_set *policy, const struct hr_item *later,
                        const struct hr_item *earlier);

/* Return whether a result's name or code leaves no doubt that it is a second reading of images
 * or slides.
 */
bool sequel_is_named_reading(const struct policy_set *policy, struct result result);

/* Return when a result was reported, or else when it was examined, or else 0. */
int64_t sequel_reported_ms(struct result result);

#endif
