/* again.h: passes a published report through the mapping and the finishing step once more.
 * Pure. */
#ifndef NODE_IMPORT_AGAIN_H
#define NODE_IMPORT_AGAIN_H

#include "node/results/import/import.h"
#include "proto/base.h"
#include "proto/imaging.h"

struct published {
    /* import_again modifies this report, so the caller cannot use it afterwards. */
    Hr__Report *report;
    /* What mapping_reading returned when the report was imported, or NULL if that is
     * unknown. */
    const json_t *reading;
    bool is_unexplained; /* The code map had no row for one of the report's results. */
    /* The name and unit of each code's newest result.  NULL: results keep the items that they
     * have.
     */
    json_t *newest;
    bool surveys; /* This pass only fills `newest`, and treats each result as the newest. */
    /* The rows that the operator has changed on purpose, as {CODE: {SENDER: ITEM}}; or NULL. */
    const json_t *consents;
    /* Unless this is NULL, a result keeps an item that it would lose without such a consent,
     * and its code is added to this object. */
    json_t *spared;

    /* The report's modality before the new mapping; import_again fills it in. */
    char modality[IMAGING_MODALITY_CHARS];

    /* The flags below are outputs.  They are set before the handler receives the report, or the
     * open and restricted parts into which it was split. */
    bool is_changed;
    bool changes_item;            /* A result that had an item has another one now, or none. */
    size_t losses, agreed_losses; /* results that lose their item, and those with a consent */
    bool is_uncertain; /* A result was left alone, though a code map change may apply to it. */
    bool contradicts;  /* A result kept its old item, because it contradicts the new mapping. */
};

/* Map and finish `was->report` again, and pass it to `handler`.  Return STATUS_NO_MEMORY or the
 * handler's status. */
MUST_USE enum status import_again(const struct import_options *options, struct published *was,
                                  const struct import_handler *handler,
                                  struct import_counts *counts);

#endif
