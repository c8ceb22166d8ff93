/* specimen_names.h: keeps a report's specimen under the name with which it was first published.
 *
 * HL7 may give a specimen two names, as in 01^静脉血.  Until 0.10.0 the code was stored, and
 * now the code map decides which one is.  The name is part of a result's identity and
 * fingerprint, so all versions must use the same.  A reading (readings.h) lists both under
 * "specimens", with a line for each order and a tab between the two. */
#ifndef NODE_PUBLISH_SPECIMEN_NAMES_H
#define NODE_PUBLISH_SPECIMEN_NAMES_H

#include "node/results/publish/standing.h"

/* If an earlier version in `found` has the other name of a specimen, replace *message by a copy
 * that uses this name, and return true.  The copy lives in the publisher's arena. */
bool specimen_names_follow(struct publisher *publisher, const Hr__Identifier *id,
                           const struct found *found, const struct publish_message **message);

#endif
