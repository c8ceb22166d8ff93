/* uncoded.h: published results whose code nothing explained.
 *
 * Look-ups do not find them.  When the code map gets a row for them, `huren import --retry`
 * publishes them again with their item.  So the home keeps, beside each such entry of its log,
 * the sealed identifier of the patient, without which the record does not open. */
#ifndef NODE_PUBLISH_UNCODED_H
#define NODE_PUBLISH_UNCODED_H

#include "node/publish/publisher.h"

MUST_USE enum status uncoded_note(struct publisher *p, uint64_t leaf, const Hr__Identifier *id);
/* Is the leaf noted?  True also if the store cannot tell. */
bool uncoded_has(struct publisher *p, uint64_t leaf);
/* Does nothing if the leaf was not noted. */
MUST_USE enum status uncoded_drop(struct publisher *p, uint64_t leaf, bool *was_noted);

#endif
