/* fingerprint.h: tells whether a corrected report changed one of its results.
 *
 * The issuer compares the two versions when it publishes the correction.  A hospital that used
 * the earlier version keeps its fingerprint and compares again.  Pure. */
#ifndef NODE_PUBLISH_FINGERPRINT_H
#define NODE_PUBLISH_FINGERPRINT_H

#include "node/results/publish/identity.h"

/* The hashes of one result.  They are stored in Kept.decided_print, so the set of hashed fields
 * must never change. */
struct fingerprint {
    /* A hash of what distinguishes rows of the same item, such as sub-ID, time and organism. */
    uint8_t row[8];
    /* A hash of what a physician relies on, such as value, unit, flags, reference, note,
     * specimen and its condition, times, patient, and the report's texts.  The result's status
     * is not included, nor are Huren's remarks on unread columns and waiting versions. */
    uint8_t content[16];
    /* A hash of the report's note, kept separate because the note often describes another row's
     * correction. */
    uint8_t report_note[8];
};

struct fingerprint fingerprint_of(const struct result *result);
bool fingerprint_equal(const struct fingerprint *a, const struct fingerprint *b);

/* Whether `result` is the one whose fingerprint was stored.  Until 0.16.0, a fingerprint
 * included the remark on an unread column, which the result may have lost since.  A
 * result that has left a pooled entry also fits the fingerprint that it had there. */
bool fingerprint_fits(const struct fingerprint *stored, const struct result *result);

/* Are these the same text, but for zeros at the end of decimals?  "4.10 g" is "4.1 g". */
bool fingerprint_same_text(const char *a, const char *b);

#endif
