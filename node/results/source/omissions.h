/* source/omissions.h: finds what the reports of a sample lack although its cells hold it, such
 * as a culture's title or its drugs.
 *
 * Unlike a doubt (doubts.h), a question about an omission is no part of the profile.  It exists
 * only in the trial's description, so it holds back no report and changes nothing until it is
 * answered.  Pure. */
#ifndef NODE_SOURCE_OMISSIONS_H
#define NODE_SOURCE_OMISSIONS_H

#include "node/results/import/import.h"
#include "node/results/import/profile.h"
#include "node/results/source/rows.h"

/* What the reports of one import lack.  Start with it zeroed. */
struct omissions {
    json_t *lacks; /* maps each report number to the bits of what it lacks */
    uint32_t all;  /* the bits of all reports together */
};

/* Record what an imported report lacks. */
void omissions_see(struct omissions *omissions, const struct imported *imported);

/* Compare the recorded reports with the sample, which was imported by the profile `assumed`.
 * `profile` is that profile before its open questions were closed, and `description` its trial
 * (trial.h).  Add a question to each column there whose cells fit what a report lacks, and the
 * member "failed" if reports are empty or without their drugs. */
void omissions_explain(const struct omissions *omissions, const struct profile *profile,
                       const struct profile *assumed, const struct rows *sample,
                       json_t *description);

void omissions_free(struct omissions *omissions);

/* Does the heading name a history, a request, an allergy, a previous result or a reference?
 * Such a column is no part of the result, whatever its cells look like. */
bool omissions_excludes(struct view heading);

#endif
