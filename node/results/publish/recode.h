/* recode.h: lists published reports for the importer, and replaces those that it reads
 * otherwise by today's code map and patient tables. */
#ifndef NODE_PUBLISH_RECODE_H
#define NODE_PUBLISH_RECODE_H

#include "node/results/publish/persons.h"

/* Open the first current entry from leaf `from` on that has a result without an item: one that
 * is set `aside`, or else an unexplained one (uncoded.h).  STATUS_NOT_FOUND: there is none. */
MUST_USE enum status uncoded_next(struct publisher *p, bool aside, uint64_t from,
                                  struct reopened *out);

/* If `leaf` is the first version of a report among the entries from `floor` on, get the leaf of
 * its last version.  Otherwise return STATUS_NOT_FOUND.  A walk that uses this meets each
 * report once, in the order of first publication, however often reports have been corrected. */
MUST_USE enum status recode_last_version(struct publisher *p, uint64_t floor, uint64_t leaf,
                                         uint64_t *out);

/* Publish a message with `again`.  If its leaf is no longer current, nothing happens.  If the
 * report is another patient's, only that is repaired, unless the caller `keeps_patient`.  In
 * both cases the importer meets the newer entry later. */
MUST_USE enum status recode_apply(struct publisher *p, const struct publish_message *m,
                                  bool keeps_patient, struct publish_result *result);

#endif
