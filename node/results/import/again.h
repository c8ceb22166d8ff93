/* again.h: passes a published report through the mapping and the finishing step once more.
 * Pure. */
#ifndef NODE_IMPORT_AGAIN_H
#define NODE_IMPORT_AGAIN_H

#include "node/results/import/import.h"
#include "proto/base.h"
#include "proto/imaging.h"

struct published {
    Hr__Report *report;    /* It is changed in place, and is of no use afterwards. */
    const json_t *reading; /* mapping_reading of its import; NULL: it is not known */
    bool is_unexplained;   /* The code map had no row for one of its results. */
    /* The name and unit of each code's newest result.  NULL: results keep the items that they
     * have.
     */
    json_t *newest;
    bool surveys; /* `newest` is being filled, and every result counts as the newest. */

    char modality[IMAGING_MODALITY_CHARS]; /* import_again notes the one that it had. */

    /* These are set before the handler gets the report, or its open and its restricted part. */
    bool is_changed;
    bool loses_item;
    bool is_uncertain; /* A changed row may cover a result, which was left as it is. */
    bool contradicts;  /* A result keeps its item, because it contradicts the changed row. */
};

/* STATUS_NO_MEMORY, or what the handler answered. */
MUST_USE enum status import_again(const struct import_options *o, struct published *was,
                                  const struct import_handler *handler,
                                  struct import_counts *counts);

#endif
