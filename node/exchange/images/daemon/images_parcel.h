/* images/daemon/images_parcel.h: exchanges images by USB drive where there is no connection.
 * Source: proto/FORMATS.md, Offline images.
 *
 * After a look-up, the requester sends a letter with the record key, encrypted to the issuer.
 * The issuer stores the request until a command writes the next drive
 * (images/daemon/images_pack.c, bundle/cli/stick.c).  The parcel's LIST file is a signed and
 * encrypted letter with the secret that decrypts the images.  At the requester, a command
 * copies the parcel to HOME/images (bundle/cli/stick.c), from where the images open like online
 * ones. */
#ifndef NODE_ENGINE_IMAGES_PARCEL_H
#define NODE_ENGINE_IMAGES_PARCEL_H

#include "proto/base.h"

#include "node/exchange/lookup/daemon/letters.h"
#include "proto/log.pb-c.h"
#include "proto/wire.pb-c.h"

/* Decrypt a parcel's untrusted LIST file into *list: {from, origin, leaf, secret, reason,
 * series: [{modality, text, frames}], ...}.  With `check`, also verify the letter's signer and
 * date.  Returns STATUS_BAD_KEY if it is addressed to another institution. */
MUST_USE enum status engine_parcel_open(const struct network *network, struct view file,
                                        bool check, json_t **list);
/* The folder in HOME/images where the images of a result are kept. */
void engine_parcel_name(const char *origin, uint64_t leaf, char out[ORIGIN_CHARS_MAX + 24]);

/* Return the list (engine_parcel_open) of a result's stored parcel, with its folder in the
 * added member "parcel".  Returns NULL if there is no readable parcel. */
json_t *engine_parcel_of(const struct network *network, const char *origin, uint64_t leaf);
bool engine_parcel_is_here(const struct network *network, const char *origin, uint64_t leaf);
/* Return whether a result's parcel is stored here, and the result is not known to be corrected,
 * withdrawn or erased. */
bool engine_parcel_is_valid(const struct network *network, const char *origin, uint64_t leaf);
/* Return the attachment hashes in a parcel's list, or NULL if it has none or is not for
 * `member`. */
const json_t *engine_parcel_attachments(const json_t *parcel, const char *member);
/* Decrypt the parcel's attachment number `place`, counted from 1.  The caller frees
 * *content. */
MUST_USE enum status engine_parcel_read(const json_t *parcel, size_t place, const char *sha256,
                                        uint8_t **content, size_t *count);
/* Delete the LIST file of a result's parcel, without which its other files cannot be
 * decrypted. */
void engine_parcel_drop(const struct network *network, const char *origin, uint64_t leaf);
/* Return whether HOME/images, the folder for received parcels, exists. */
bool engine_parcels_are_here(const struct engine *engine);

/* Return when this node requested a result's images by letter, in Unix ms, or 0 if it has not
 * within the last LETTER_DAYS. */
uint64_t engine_parcel_asked(const struct network *network, struct store_txn *txn,
                             const char *origin, uint64_t leaf);
/* Request a result's images by letter.  `k` is the record key, and `wish` supplies the fields
 * `basis`, `member` and `attachments`. */
MUST_USE enum status engine_parcel_ask(const struct network *network, struct store_txn *txn,
                                       const char *institution, const char *origin,
                                       uint64_t leaf, const uint8_t k[KEY_BYTES],
                                       const struct hash *asked, const Hr__ImageAsk *wish);

#endif
