/* charter/refused.h: refused charter documents, kept as evidence.
 *
 * Source: DESIGN 7, RELIABILITY F21.  The signed note is kept, reduced to the signature
 * lines of keys that one of our roots knows: it proves who signed what.  Each text is kept
 * once.  Of each rank only the newest CHARTER_REFUSED_*_MAX notes are kept, so that a peer
 * can neither fill the disk nor push out real proofs with worthless notes. */
#ifndef NODE_CHARTER_REFUSED_H
#define NODE_CHARTER_REFUSED_H

#include "node/core/charter/charter.h"
#include "store/store.h"

enum charter_refused_rank {
    CHARTER_REFUSED_NOISE,   /* no signature by a key that we know */
    CHARTER_REFUSED_SIGNED,  /* signed by a known key, but refused */
    CHARTER_REFUSED_AGAINST, /* properly signed, but contradicts our document */
    CHARTER_REFUSED_RANKS
};
enum {
    CHARTER_REFUSED_NOISE_MAX = 16, /* notes kept of each rank, newest first */
    CHARTER_REFUSED_SIGNED_MAX = 24,
    CHARTER_REFUSED_AGAINST_MAX = 24,
    CHARTER_REFUSED_MAX = 64,             /* notes of one network */
    CHARTER_REFUSED_BYTES_MAX = 48 * 1024 /* of one note */
};

/* Keep `note`, which was refused with status `why`.  `c` (may be NULL) provides the keys.
 * `reason` is in the present language.
 * `from` is the member that sent the document, or "" for a file.  Nothing changes if `note`
 * is not a charter note, or if its text is already kept with the same or a higher rank.
 * STATUS_OK, or a status of the store. */
MUST_USE enum status charter_refused_put(struct store_txn *txn, const char *network,
                                         const struct charter *c, struct view note,
                                         enum status why, const char *reason, const char *from,
                                         int64_t at_s);

/* Whether anybody signed this note whom one of our roots lets sign such documents.  That is
 * known long before all rows are here and checked, which can take seconds. */
bool charter_note_is_signed(const struct charter *c, struct view note);

/* Whether a document refused with this status may prove something about its signers.  That
 * is not so if the rows do not belong to the note, or if the document is not valid yet. */
bool charter_refused_counts_as(enum status why);

/* Forget the refused note with this text, because a properly signed copy was adopted. */
MUST_USE enum status charter_refused_forget(struct store_txn *txn, const char *network,
                                            const struct hash *hash);

/* About how many bytes charter_refused_put writes to the store. */
enum { CHARTER_REFUSED_WRITE_BYTES = CHARTER_REFUSED_BYTES_MAX + 4096 };

/* One refused document.  Its views point into the store's snapshot and are valid only
 * during the call. */
struct charter_refused {
    uint64_t number; /* identifies the note; later ones are higher */
    enum status why;
    enum charter_refused_rank rank;
    int64_t at_s;
    /* `reason` in the present language: what was said then, or else only the status. */
    const char *from, *reason, *closed; /* closed: why its alarm was closed, or "" */
    struct view note;
    struct charter_header header;
};
typedef void (*charter_refused_fn)(void *ctx, const struct charter_refused *e);
/* Call `fn` for each refused document of the network, oldest first.  Returns a status of
 * the store. */
MUST_USE enum status charter_refused_each(struct store_txn *txn, const char *network,
                                          charter_refused_fn fn, void *ctx);

/* The number of refused documents by rank. */
struct charter_refused_counts {
    size_t of[CHARTER_REFUSED_RANKS], all;
};
MUST_USE enum status charter_refused_count(struct store_txn *txn, const char *network,
                                           struct charter_refused_counts *out);

/* Count the contradictions that still need a person.  One is settled when the charter has this
 * text itself or a newer version of its kind, when a root declared it void, or when somebody
 * closed it.  STATUS_OK, or a status of the store. */
MUST_USE enum status charter_refused_open(struct store_txn *txn, const struct charter *c,
                                          size_t *count);

/* Close the alarm of a refused document; the document stays as evidence.  `why` has at most
 * CHARTER_REASON_CHARS bytes.  STATUS_NOT_FOUND: there is no such number; or a status of the
 * store. */
MUST_USE enum status charter_refused_close(struct store_txn *txn, const char *network,
                                           uint64_t number, const char *why);

#endif
