/* import/cli/pending_parts.h: joins multi-part messages, whose parts wait in the quarantine
 * until the last one arrives. */
#ifndef NODE_IMPORT_CLI_PENDING_PARTS_H
#define NODE_IMPORT_CLI_PENDING_PARTS_H

#include "node/results/import/cli/importer.h"

struct rest; /* an opaque collection of message parts */

MUST_USE struct rest *rest_new(void);
void rest_free(struct rest *rest);

/* Remember one part of a message, with its hash in the quarantine. */
void rest_add(struct rest *rest, const char *hash, const struct problem *part);

/* Join each complete message and pass it to `each`.  If `each` returns true, drop the parts
 * from the quarantine.  Return false on an error, which leaves the remaining parts there. */
MUST_USE bool rest_join(struct rest *rest, struct importer *im, importer_retry_fn each,
                        void *user);

#endif
