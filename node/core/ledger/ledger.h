/* ledger.h: what a home stores about each entry of its own log.
 *
 * A row names the patient, service and version of the results in an entry, and the entry that
 * replaced it.  It is stored beside the entry (store/log.h, `own`) and found by the handle of
 * the sender's number (identity.h).  All names are keyed hashes: the ledger
 * reveals no patient. */
#ifndef NODE_PUBLISH_LEDGER_H
#define NODE_PUBLISH_LEDGER_H

#include "crypto/tlog/tree.h"
#include "crypto/token.h"
#include "node/core/ledger/label.h"
#include "node/core/ledger/terms.h"
#include "proto/pbcheck.h"
#include "store/store.h"

enum { LEDGER_NUMBERS_MAX = 4, LEDGER_ROW_BYTES = 83 + 8 * LEDGER_NUMBERS_MAX };

/* Instead of the type of an identifier: rows that an upgrade left incomplete (legacy_rows.h).
 */
enum ledger_type {
    LEDGER_BARE,    /* of version 1: it says only what the log says */
    LEDGER_CLEARED, /* its hashes are those of an earlier release */
    LEDGER_ERASED   /* no upgrade did: its results were erased, and all names with them */
};

/* The first FORMAT_HOME whose rows name results as identity.h does now.  Who changes those
 * hashes raises both numbers; an upgrade then clears the rows, and they are made anew. */
enum { LEDGER_SINCE = 2 };

struct ledger_row {
    uint64_t leaf;
    uint8_t handle[HANDLE_BYTES];  /* by which it is found */
    uint8_t content[HANDLE_BYTES]; /* identity_content; all zero: not known */
    uint8_t person[HANDLE_BYTES];  /* identity_person */
    uint8_t service[SERVICE_BYTES];
    uint64_t group; /* shared by the entries of the same results under the patient's two
                       identifiers: the first leaf of them */
    uint64_t replaces, replaced_by; /* NO_LEAF: none */
    uint64_t continues; /* an earlier leaf with the same results, of whose replacement nobody
                           was notified; NO_LEAF: none */
    struct version version;
    int64_t doubted_s; /* struct standing; earlier releases did not note it, */
    uint16_t day;      /* nor this: when it was examined, since 1970; 0: not known */
    uint32_t values;   /* nor this: identity_values; 0: not known */
    /* numbers_own of the hospital's own numbers of the patient; 0: none */
    uint64_t numbers[LEDGER_NUMBERS_MAX];
    uint8_t what; /* enum publish_what */
    uint8_t type; /* of the identifier: its first letter, or an enum ledger_type */
    bool held;
};

/* STATUS_NOT_FOUND: the entry has no row. */
MUST_USE enum status ledger_get(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                struct ledger_row *row);
MUST_USE enum status ledger_put(struct store_txn *txn, uint32_t log,
                                const struct ledger_row *row);
/* Write the row of an older leaf anew, also under another handle (store_own_again). */
MUST_USE enum status ledger_put_again(struct store_txn *txn, uint32_t log,
                                      const struct ledger_row *row);
/* False: an earlier release wrote the row, and it says only what the log says (legacy_rows.h).
 */
static inline bool
ledger_is_complete(const struct ledger_row *row)
{
    return row->what == PUBLISH_WITHDRAW || row->type > LEDGER_CLEARED;
}
static inline bool
ledger_is_live(const struct ledger_row *row)
{
    return row->what != PUBLISH_WITHDRAW && row->replaced_by == NO_LEAF;
}
/* A hash that names one order of one patient, and its corrections, but not other orders or
 * patients under the same number. */
void ledger_order(const struct ledger_row *row, uint8_t out[HANDLE_BYTES]);

/* Note that the leaf `by` replaced this one.  Does nothing if this one has no row. */
MUST_USE enum status ledger_replace(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                    uint64_t by);

/* What an entry of our log says. */
struct ledger_entry {
    char member[INSTITUTION_CHARS_MAX + 1]; /* the hosted clinic, or "" */
    enum publish_what what;
    uint8_t token[TOKEN_BYTES];
    uint32_t epoch;
    struct hash sealed; /* not of PUBLISH_WITHDRAW */
    uint8_t order[ORDER_TAG_BYTES];
    uint8_t label[LABEL_BYTES_MAX];
    size_t label_count; /* 0: it has none */
    bool untagged;      /* of version 1, which had no such tags */
    bool held;          /* never set beside `private_summary`: then only the row says so */
    bool private_summary;
    uint64_t replaces; /* NO_LEAF: nothing */
    uint64_t follows;  /* the leaf where its results stood before, or NO_LEAF */
    uint32_t reason;   /* of PUBLISH_WITHDRAW, */
    int64_t at_s;      /* and when its message was made; 0: not stated */
};
MUST_USE enum status ledger_entry(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                  struct ledger_entry *out);

/* Is the entry one of this hosted clinic, or with "" of the node's own institution? */
MUST_USE enum status ledger_is_of(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                  const char *member, bool *is);

/* Does the newest report of a log have a private summary?  STATUS_NOT_FOUND: it has none. */
MUST_USE enum status ledger_ends_private(struct store_txn *txn, uint32_t log, bool *is_private);

/* Was its report examined before `oldest_s`?  The label tells that without a row; an entry
 * without a readable label is not expired. */
bool ledger_entry_is_expired(const struct ledger_entry *e, const uint8_t ledger_key[KEY_BYTES],
                             int64_t oldest_s);

#endif
