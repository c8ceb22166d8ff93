/* lookup/daemon/folder_rows.h: the stored rows of what a patient has brought (folder.h).
 *
 * They are in SPACE_REPEATED.  A name is the patient's handle at the member, a zero byte, a
 * letter and a keyed hash, so an erasure drops them even in releases that do not read them. The
 * value of a 'V' row is the time of its last change, a nonce, and a sealed JSON object.
 *
 *   'V' and a paper report: its `sheets`, those that were `removed`, and `whose` it is.
 *   'V' and a visit: its `slips`.  Release 0.17.0 also put the visit's `sheets` there.  Such a
 * row does not say whose it is, and a child's lies under her mother's handle, so only its own
 *   visit reads it.
 *   'R' and a paper report: when it was removed.  This row outlives the report, because the
 * case file does.  Release 0.17.0 named it by the visit too. */
#ifndef NODE_LOOKUP_DAEMON_FOLDER_ROWS_H
#define NODE_LOOKUP_DAEMON_FOLDER_ROWS_H

#include "node/exchange/lookup/daemon/lookup.h"

enum { FOLDER_NAME_BYTES = HANDLE_BYTES + 2 + SHORT_HASH_BYTES };

struct folder_row {
    const struct network *network;
    uint8_t name[FOLDER_NAME_BYTES];
    json_t *content; /* NULL if the row does not exist, or is damaged */
};

/* Return whether the patient is a child who is seen under a relative's document. */
bool folder_is_of_child(const struct lookup_question *question);

/* Read the row of the look-up's visit.  The caller releases its content.  A damaged row must
 * not fail every order of the patient, so all readers only count it in run->folder.unusable. */
enum status folder_row_of_visit(struct lookup_run *run, const struct network *network,
                                struct store_txn *txn, struct folder_row *out);
/* Likewise read the row into which the look-up enters the paper report with these `words`.  Its
 * content is never NULL. */
enum status folder_row_of_report(struct lookup_run *run, struct store_txn *txn,
                                 const char *words, struct folder_row *out);

/* Visit the row of the look-up's visit, if there is one, and those of the patient's paper
 * reports.  The visitor may put the row. */
typedef enum status folder_row_visitor(struct lookup_run *run, struct store_txn *txn,
                                       struct folder_row *row);
enum status folder_rows_each(struct lookup_run *run, const struct network *network,
                             struct store_txn *txn, folder_row_visitor *visit);

enum status folder_row_put(const struct lookup_run *run, struct store_txn *txn,
                           const struct folder_row *row);

/* Store whether the paper report with these `words` is removed now. */
enum status folder_note_removal(const struct lookup_run *run, const struct network *network,
                                struct store_txn *txn, const char *words, bool is_removed);
/* Find when the paper report of a member's decision was removed, or set *out to 0. */
enum status folder_removed_ms(const struct network *network, struct store_txn *txn,
                              const char *member, const Hr__Kept *decision, uint64_t decided_ms,
                              int64_t *out);

/* Return whether a row of SPACE_REPEATED is a 'V' row that last changed before `oldest_ms`. */
bool folder_has_expired(struct view name, struct view value, int64_t oldest_ms);

#endif
