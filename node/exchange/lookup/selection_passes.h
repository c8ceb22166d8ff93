/* selection_passes.h: the state of a selection, and the passes that add reports beyond those of
 * the ordered items.  This header is private to the selection. */
#ifndef NODE_LOOKUP_SELECTION_PASSES_H
#define NODE_LOOKUP_SELECTION_PASSES_H

#include "node/exchange/lookup/selection.h"
#include "node/results/clinical/limits.h"

/* Why a report is selected, the most urgent first. */
enum need { NEED_NEWEST, NEED_BETWEEN, NEED_NOTICE, NEED_HISTORY, NEED_NONE };

/* The index says that a report has, or may have, a result for an ordered item. */
struct mention {
    /* The index of the ordered item, and the result's catalog number.  Mentions that agree in
     * both form one series. */
    uint32_t asked, number;
    uint32_t report; /* index in selection.reports */
    /* False if the item is only possible, because the summary is truncated. */
    bool sure;
    enum need need;
};

/* The state of the selection for one hospital.  `progress` is reset for each series. */
struct hospital {
    const char *name;
    size_t selected; /* how many of its reports are selected, over all items */
    struct progress {
        /* These are the two newest days with a final report, plus 1.  0 means none yet. */
        uint32_t final_days[2];
        uint32_t newest, unsure, finals, notices;
    } progress;
    /* The log from which a report without a summary key was last selected, or NULL. */
    const char *withholds;
    uint32_t unmapped; /* reports with unmapped results, counted from the newest */
};

struct report {
    struct choice choice; /* must be the first field, so that by_day can sort reports too */
    struct hospital *hospital;
};

struct selection {
    struct lookup *lookup;
    uint32_t tomorrow;
    struct clinical_table table;
    struct report *reports; /* sorted by day of examination, the newest first */
    size_t report_count;
    struct hospital *hospitals;
    struct mention *mentions;
    size_t mention_count, mention_room;
};

static const uint32_t unselected = UINT32_MAX;

/* Select a report, keeping its best (lowest) rank.  Among equally urgent reports, a lower `nth`
 * ranks first, so that a limit cuts the longest series first. */
static inline void
select_with_rank(struct report *report, enum need need, uint32_t nth)
{
    uint32_t rank = (uint32_t)need * CANDIDATES_MAX + nth;
    report->choice.use.rank = rank < report->choice.use.rank ? rank : report->choice.use.rank;
}

/* Return the end of the series that begins at `first`, among the sorted mentions. */
static inline struct mention *
selection_series_end(const struct selection *selection, struct mention *first)
{
    struct mention *end = first;
    while (end < selection->mentions + selection->mention_count && end->asked == first->asked &&
           end->number == first->number) {
        end++;
    }
    return end;
}

/* Add further reports, after every series has been judged. */
void selection_run_passes(struct selection *selection);

#endif
