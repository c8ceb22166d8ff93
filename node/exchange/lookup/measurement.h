/* measurement.h: finds the values that are versions of one measurement, and the version that
 * counts ("leads").
 *
 * All values of one patient, item and hospital with the same stated time of collection are
 * compared, whatever their report numbers, codes, channels and senders' names:
 *
 *   1. The value that was reported last leads.
 *   2. Values are separate measurements if the sender states another specimen, container, site,
 *      organism or moment, or, for a culture, another report number.  A different sub-ID, code
 *      or time of analysis separates them only if one message has two rows that differ in that
 *      field; otherwise it may be a line number, or the time of a rerun.  A value that was
 *      measured before the first report cannot be a rerun.
 *   3. If neither rule decides, the values may be the same measurement.  That happens if they
 *      were reported at once, or have different report numbers and only a day of collection.
 *   4. A later report with another number that is no correction leads, but it may spare the
 *      earlier value (second_report.h).  That value then counts as in rule 3.
 *
 * Only this code ranks values, so the import just records what a message says.  Pure. */
#ifndef NODE_LOOKUP_MEASUREMENT_H
#define NODE_LOOKUP_MEASUREMENT_H

#include "node/results/publish/identity.h"
#include "proto/base.h"

struct together_row {
    struct result r;
    const char *issuer;
    const char *item; /* the catalog code of the test */
    size_t entry;     /* equal for rows that come from the same log entry */
    uint64_t family;  /* equal for entries that hold parts of the same message; 0 if unknown */
    /* The row is of microbiology or pathology, where each specimen has its own number. */
    bool culture;
    /* The row is a correction whose first version was never published.  That version may have
     * another report number or time of collection. */
    bool unfounded;
};

enum together_place {
    /* No rival was reported later, and none of unknown order has another value. */
    TOGETHER_LEADS = 0,
    TOGETHER_EARLIER = 1, /* Another value of the same measurement was reported later. */
    /* The value may be of the same measurement as a row with another value. */
    TOGETHER_PERHAPS = 2,
};

/* Bits for the fields that distinguish a row from others collected at the same time, and that
 * are not normally displayed. */
enum together_word {
    TOGETHER_SUB_ID = 1,
    TOGETHER_TEST = 2,     /* code or name of the test */
    TOGETHER_OBSERVED = 4, /* the time of observation (HL7 OBX-14) */
    TOGETHER_NUMBER = 8    /* the report number */
};

struct together_judged {
    enum together_place place;
    size_t by;      /* the index of the competing row, unless `place` is TOGETHER_LEADS */
    bool differs;   /* The row `by` has a different value. */
    bool spared;    /* The row `by` was reported later, but does not supersede this one. */
    unsigned words; /* together_word bits that distinguish this row from others */
};

/* Return whether `first` stays valid although `second` was reported later under another number.
 * `differs` says whether their values or texts differ. */
typedef bool together_spares(const void *context, const struct together_row *second,
                             const struct together_row *first, bool differs);

/* Compare each row with all others, and store in out[i] whether row i is the value that counts
 * for its measurement.  If `spares` is NULL, no value is spared. */
void together_judge(const struct together_row *rows, size_t count, together_spares *spares,
                    const void *context, struct together_judged *out);

/* Return when the value was reported, or else when its message was sent, or else "". */
const char *together_reported_at(const Hr__Report *report);

/* Return when the patient was examined or the specimen taken.  The time of observation usually
 * says when an analyser ran, so it is used only if `words` has TOGETHER_OBSERVED, as in a timed
 * series, or if no time of collection is stated. */
const char *together_examined_at(const struct result *result, unsigned words);

#endif
