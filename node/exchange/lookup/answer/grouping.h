/* lookup/answer/grouping.h: finds the distinct reports, verdicts and caveats of an answer, for
 * the `by_report` output.  Pure but for memory. */
#ifndef NODE_LOOKUP_GROUPING_H
#define NODE_LOOKUP_GROUPING_H

#include "node/exchange/lookup/answer/show.h"

struct grouped_row {
    size_t result;            /* index in the answer's results */
    size_t verdict;           /* index in grouping.verdicts */
    struct grouped_row *next; /* the next row of the same report, or NULL */
};

struct grouping {
    struct grouped_row *rows; /* the results that are shown, in the answer's order */
    struct grouped_report {
        struct grouped_row *first, *last;
    } *reports;
    size_t *verdicts; /* for each verdict, the first result that has it */
    const struct caveat **caveats;
    const ProtobufCMessage **compared; /* scratch array for comparing rows, one slot per row */
    size_t report_count, verdict_count, caveat_count;
    json_t *caveat_by_text;
};

/* Group the results, allocating in told->memory.  Return false if that arena is exhausted;
 * grouping_close is then not needed. */
MUST_USE bool grouping_open(struct grouping *grouping, const struct lookup_told *told);
void grouping_close(struct grouping *grouping);

/* Return the index of a row's caveat in grouping->caveats, to which it is added if it is new.
 */
size_t grouping_caveat(struct grouping *grouping, const struct caveat *caveat);

/* Remove the older results that the `by_report` output shows only with `history`, unless that
 * would change a caveat.  This only saves the work of sending them to the client. */
void grouping_drop_history(Hr__Answer__Lookup *answer);

#endif
