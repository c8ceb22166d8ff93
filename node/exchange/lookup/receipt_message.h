/* receipt_message.h: what the message of a receipt proves (receipts.h). */
#ifndef NODE_LOOKUP_RECEIPT_MESSAGE_H
#define NODE_LOOKUP_RECEIPT_MESSAGE_H

#include <stdint.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/tree.h"
#include "node/core/charter/charter.h"
#include "proto/view.h"
#include "proto/wire.pb-c.h"

/* Is `note` a head of an exch log of the member, under a key that may still sign?  Gives the
 * head and the log's number.  *key_unknown: no, because of its key. */
bool receipt_head(const struct charter *c, const char *institution, struct view note,
                  int64_t now_s, struct checkpoint *head, uint32_t *log, bool *key_unknown);

/* Does `l` prove that an entry with this hash is in the log? */
bool receipt_proves(const Hr__ReceiptLeaf *l, const struct hash *leaf,
                    const struct checkpoint *head);

#endif
