/* merge.h: two patients turn out to be one.
 *
 * Source: HL7 v2.5.1 chapter 3, ADT^A18, A34, A39, A40, A43, A47: MRG has the numbers that are
 * given up, PID those of the patient to whom everything belongs now.  The results that we
 * published under the old patient are withdrawn there as given to the wrong patient, so that
 * whoever relied on them is told, and published for the right one.  Results that come later go
 * there at once (numbers.h).
 *
 * They move by themselves only if it is certain whose they are: the new patient has an
 * identifier that holds everywhere, and the results have the name of the old or of the new one.
 * Else nothing changes, and a person has to decide. */
#ifndef NODE_PUBLISH_MERGE_H
#define NODE_PUBLISH_MERGE_H

#include <jansson.h>

#include "node/results/publish/publisher.h"

struct merge {
    /* What is given up: numbers of this hospital, identifiers that hold everywhere. */
    const char *const *numbers;
    size_t number_count;
    const Hr__Identifier *const *identifiers;
    size_t identifier_count;
    const char *old_name; /* of the old patient; "": not stated */
    /* Who has the results now: identifiers that hold everywhere, name; and the hospital's
     * numbers of that patient. */
    const Hr__Patient *patient;
    const char *const *into;
    size_t into_count;
    int64_t sent_s; /* when the message was made, Unix seconds */
    bool retired;   /* the old numbers are given up for good, not only moved */
    bool sure;      /* a person decided: names are not compared */
};

enum merge_outcome {
    MERGE_DONE,       /* `moved` says how many results moved; perhaps none were there */
    MERGE_OLD,        /* a newer message says otherwise */
    MERGE_NOBODY,     /* the new patient has no identifier that other hospitals know */
    MERGE_OTHER_NAME, /* a result has another name than both patients */
    MERGE_CROWDED     /* the number stood for more people than a patient number can */
};

/* Carry out a merge.   *moved: how many reports moved.  Statuses and
 * *fatal as publisher_add. */
MUST_USE enum status merge_patients(struct publisher *p, const struct merge *merge,
                                    enum merge_outcome *outcome, size_t *moved, bool *fatal);

/* Would the merge carry an opt-out to a patient who has none?  This writes nothing. */
MUST_USE enum status merge_opts_out(struct publisher *p, const struct merge *merge, bool *does);

/* Append a {report_id, name, document} to `reports` for each report that the merge would move.
 * The name and the masked document are those under which it stands now.  This writes nothing.
 */
MUST_USE enum status merge_list_reports(struct publisher *publisher, const struct merge *merge,
                                        json_t *reports);

#endif
