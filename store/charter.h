/* charter.h: charter documents, kept in all versions.  Source: DESIGN 7.
 *
 * Signatures and versions are judged by the caller; the store keeps the note
 * and its rows.  A row is kept once however many versions hold it (by its
 * leaf hash), and checked by that hash when read. */
#ifndef STORE_CHARTER_H
#define STORE_CHARTER_H

#include "crypto/tlog/tree.h"
#include "store/store.h"

enum store_charter {
    STORE_CHARTER_ROOT = 1,
    STORE_CHARTER_MEMBERS = 2,
    STORE_CHARTER_QUALITY = 3,
    STORE_CHARTER_POLICY = 4,
};

/* Names a document.  `network` is 1 to NETWORK_CHARS_MAX bytes without NUL. */
struct store_charter_key {
    struct view network;
    enum store_charter kind;
    uint64_t version;
};

/* Store a document with its rows, in order.  If this version is already stored, the note is
 * replaced (it may carry more signatures), and the rows must be the same, else the result is
 * STATUS_FORK.  STATUS_TOO_BIG: more than NOTE_BYTES_MAX, CHARTER_ROW_BYTES_MAX or
 * CHARTER_ROWS_MAX.  STATUS_MALFORMED: the network's name. */
MUST_USE enum status store_charter_put(struct store_txn *t, const struct store_charter_key *key,
                                       struct view note, const struct view *rows, size_t count);

/* Store one row under its leaf hash, ahead of its document. */
MUST_USE enum status store_charter_row_put(struct store_txn *t, const struct hash *leaf,
                                           struct view row);
/* As store_charter_put.  If `written` is not NULL, it lists the leaf hashes under which
 * store_charter_row_put has stored all the rows. */
MUST_USE enum status store_charter_put_listed(struct store_txn *t,
                                              const struct store_charter_key *key,
                                              struct view note, const struct view *rows,
                                              const struct hash *written, size_t count);

/* Replace only the note of a version that is already stored. */
MUST_USE enum status store_charter_note_put(struct store_txn *t,
                                            const struct store_charter_key *key,
                                            struct view note);

/* Forget a version.  STATUS_NOT_FOUND: it is not stored. */
MUST_USE enum status store_charter_drop(struct store_txn *t,
                                        const struct store_charter_key *key);

/* Get the note and the number of rows of this version.  STATUS_NOT_FOUND: it is not stored. */
MUST_USE enum status store_charter_get(struct store_txn *t, const struct store_charter_key *key,
                                       struct view *note, uint32_t *rows);
/* Find the newest version that is not above key->version (UINT64_MAX: the newest of all),
 * and write its number to key->version. */
MUST_USE enum status store_charter_newest(struct store_txn *t, struct store_charter_key *key,
                                          struct view *note, uint32_t *rows);

/* Get row `number`, checked by its leaf hash. */
MUST_USE enum status store_charter_row(struct store_txn *t, const struct store_charter_key *key,
                                       uint32_t number, struct view *row);
/* Get the rows from `first` on, each checked.  *count is the most that are wanted, and on
 * return the number that was found.  Much faster than one after the other. */
MUST_USE enum status store_charter_rows(struct store_txn *t,
                                        const struct store_charter_key *key, uint32_t first,
                                        struct view *rows, size_t *count);
/* Get the leaf hashes from row `first` on.  *count is the most that are wanted, and on
 * return the number that was found. */
MUST_USE enum status store_charter_leaves(struct store_txn *t,
                                          const struct store_charter_key *key, uint32_t first,
                                          struct hash *leaves, size_t *count);
/* Get a row by its leaf hash, from whichever version holds it. */
MUST_USE enum status store_charter_row_by_hash(struct store_txn *t, const struct hash *leaf,
                                               struct view *row);

/* Get the first network after `after`, in order of names, that has a document. */
MUST_USE enum status store_charter_next_network(struct store_txn *t, struct view after,
                                                struct view *network);

/* Lines of rule packs that were refused (node/results/rules/pack/file.h).  They are evidence
 * that one version has two texts.  The newest STORE_REFUSED_MAX of each network are kept, the
 * same bytes only once.  Refused charter documents are kept by node/core/charter/refused.h. */
enum { STORE_REFUSED_MAX = 64 };
MUST_USE enum status store_refused_put(struct store_txn *t, struct view network,
                                       enum status reason, struct view note);
/* Return false to stop. */
typedef bool (*store_refused_fn)(void *context, enum status reason, struct view note);
MUST_USE enum status store_refused_each(struct store_txn *t, struct view network,
                                        store_refused_fn fn, void *context);

#endif
