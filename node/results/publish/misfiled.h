/* misfiled.h: tells whether a report is a version of one that has the same number, but stands
 * under another patient.  The answer is the same whether the report waits or not.  Pure. */
#ifndef NODE_PUBLISH_MISFILED_H
#define NODE_PUBLISH_MISFILED_H

#include "node/results/publish/identity.h"

/* What ties two reports together, besides their results. */
enum misfiled_tie {
    TIE_COUNTER,   /* They share a daily number, as strangers do. */
    TIE_NUMBER,    /* They share a long number, or a daily one and the patient's name. */
    TIE_CORRECTION /* One is a correction, and its patient lacks the version before. */
};

/* Whether the report or one of its results is marked as corrected. */
bool misfiled_is_correction(const Hr__Report *report);

/* A version shares a test with `stands`.  A correction then needs the same collection time or
 * the same values, because it may mend the other along with the patient.  Any other version
 * needs both.  The values are the same if at least half of the shared ones are. */
bool misfiled_is_version(const Hr__Report *said, const Hr__Report *stands,
                         enum misfiled_tie tie);

#endif
