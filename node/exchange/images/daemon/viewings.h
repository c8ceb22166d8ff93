/* images/daemon/viewings.h: logs what became of a request for images.
 *
 * The request is logged before the archive is asked.  A second entry follows when the first
 * slice, file, header or manifest is delivered; audits show it as "saw the images". */
#ifndef NODE_IMAGES_DAEMON_VIEWINGS_H
#define NODE_IMAGES_DAEMON_VIEWINGS_H

#include "node/exchange/images/daemon/images.h"

struct viewing {
    /* NULL if there is nothing to log, or viewing_log has logged it */
    struct network *network;
    char institution[INSTITUTION_CHARS_MAX + 1]; /* the other party's institution code */
    char member[INSTITUTION_CHARS_MAX + 1];      /* the hosted clinic that asks, or "" */
    /* True if this node logs as the issuer, false if as the requester. */
    bool is_issuer;
    bool attachment;
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t leaf;
    /* The leaf hash of the requester's log entry, or zeros; for OPENED_IMAGE_KEPT, the hash of
     * the file. */
    struct hash asked;
};

struct viewing viewing_of(struct network *network, const char *institution, const char *origin,
                          uint64_t leaf, const struct hash *asked);
/* Build the issuer's record of a viewing, by `who`, of this node's result at `leaf`. */
struct viewing viewing_by(const struct images_asker *who, uint64_t leaf,
                          ProtobufCBinaryData asked);
/* Append an Opened entry for the viewing to the exchange log, in the write transaction
 * `txn`. */
MUST_USE enum status viewing_write(const struct viewing *viewing, struct store_txn *txn,
                                   uint32_t why, Hr__Basis *basis);
/* Log OPENED_IMAGES_SHOWN or OPENED_IMAGES_REFUSED with the next commit, once for each viewing.
 */
void viewing_log(struct viewing *viewing, uint32_t why);

#endif
