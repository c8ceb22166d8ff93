/* import/totals.h: what an import has done, and the one wording of it for the terminal and all
 * pages.  Pure. */
#ifndef NODE_IMPORT_TOTALS_H
#define NODE_IMPORT_TOTALS_H

#include "proto/base.h"
#include "proto/page.h"

struct import_totals {
    uint32_t published, corrected, withdrawn, unchanged; /* reports */
    uint32_t mended;      /* reports that are served again after a restore, and merges */
    uint32_t left_out;    /* reports that were not published */
    uint32_t postponed;   /* reports and withdrawals that are stored, and take effect later */
    uint32_t quarantined; /* records */
    uint32_t unmapped;    /* results without an item, which no order finds */
    uint32_t patients;    /* local numbers that were linked to a person */
    bool has_faults;      /* Something was refused, or could not be read or stored. */
    bool needs_source;    /* Setting up or answering a source would settle a message. */
    bool has_notes;       /* Warnings follow the verdict. */
    /* The file was a patient table, and the reports that it changed had waited for it. */
    bool is_release;
};

enum import_tone { IMPORT_DONE, IMPORT_NEUTRAL, IMPORT_ALARMING };

struct import_verdict {
    enum import_tone tone;
    const char *words; /* a translated clause, without a capital or a full stop */
};

/* An import is done only if it has changed a report, and has left nothing out. */
struct import_verdict import_verdict_of(const struct import_totals *totals);

/* Write a line for each count of reports and records that is not zero. */
void import_totals_put(struct page *page, const struct import_totals *totals);

#endif
