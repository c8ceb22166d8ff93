/* parties.h: the members that an entry names.
 *
 * An entry's `institution` and its log name nodes.  Its `member` and `peer_member` name hosted
 * members, and are empty for a node's own institution.  Pure. */
#ifndef NODE_LOGS_PARTIES_H
#define NODE_LOGS_PARTIES_H

#include <string.h>

#include "proto/limits.h"
#include "proto/log.pb-c.h"
#include "proto/text.h"
#include "store/store.h"

/* Return the institution code for an entry's `member` field, in which "" means `node`. */
static inline const char *
party_code(const char *node, const char *member)
{
    return member[0] == '\0' ? node : member;
}

/* Return the `member` field for `institution` in an entry of `node`: "" for the node itself. */
static inline const char *
party_member(const char *node, const char *institution)
{
    return strcmp(node, institution) == 0 ? "" : institution;
}

/* Name the issuer's report for an entry, which borrows `origin`. */
static inline Hr__Leaf
parties_leaf(const char *origin, uint64_t index)
{
    Hr__Leaf leaf = HR__LEAF__INIT;
    leaf.origin = text_lend(origin);
    leaf.index = index;
    return leaf;
}

/* Name both sides in an entry, which borrows the texts.  NULL means "". */
void parties_mark(Hr__ExchEntry *entry, const char *member, const char *peer_member);

/* Read PubEntry.member from our copy of a log.  False: the entry is missing or unreadable. */
bool parties_publisher(struct store_txn *txn, const char *origin, uint64_t leaf,
                       char member[INSTITUTION_CHARS_MAX + 1]);

struct parties {
    char member[INSTITUTION_CHARS_MAX + 1], peer_member[INSTITUTION_CHARS_MAX + 1];
};

/* Read both sides of an entry of an exchange log.  False: it cannot be read. */
bool parties_read(struct store_txn *txn, uint32_t log, uint64_t entry, struct parties *out);

#endif
