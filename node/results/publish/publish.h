/* publish.h: results become entries and records of our own log.
 *
 * Source: DESIGN sections 5 (identifiers, records, briefs, held reports), 6
 * (Publish, Correct, Withdraw).  Pure: no clock, no store, no randomness.
 *
 * A report is published once under each identifier of its patient, two at most: the caller has
 * removed those that must not be used (import/import.h, `usable`). plan.h decides what is
 * published and which entries it replaces.  Each leaf of our log has a row in the ledger
 * (ledger.h). */
#ifndef NODE_PUBLISH_PUBLISH_H
#define NODE_PUBLISH_PUBLISH_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/networkkey.h"
#include "crypto/sha256.h"
#include "crypto/token.h"
#include "node/core/ledger/ledger.h"
#include "node/results/publish/plan.h"
#include "proto/limits.h"
#include "proto/report.pb-c.h"
#include "proto/status.h"
#include "proto/view.h"

enum {
    PUBLISH_IDENTIFIERS_MAX = 2, /* DESIGN 5 */
    PUBLISH_ENTRY_BYTES_MAX = 512,
    PUBLISH_BEFORE_MAX = 8 /* confirmations in a row; the next is published as a correction */
};

enum publish_summaries {
    /* The policy is not of format 5.  Once the log has private summaries they stay private, so
     * that neither an old backup nor an old policy source reopens them. */
    SUMMARIES_AS_BEFORE,
    SUMMARIES_OPEN,
    SUMMARIES_PRIVATE
};

/* Where and under which keys we publish.  `sensitive` and `number` are asked
 * by canonical code; number gives 0 for a code that the catalog lacks. */
struct publish_context {
    const char *network;
    const char *institution; /* of the node, as in origins */
    /* The hosted clinic that publishes, or ""; publish_act_for sets both. */
    char member[INSTITUTION_CHARS_MAX + 1];
    uint8_t member_key[KEY_BYTES];
    const char *origin; /* of our pub log */
    const struct network_key *network_key;
    const struct network_key *earlier; /* keys of epochs that ended, rising */
    size_t earlier_count;
    enum publish_summaries summaries;
    bool left; /* no member any more: only corrections and withdrawals are published */
    /* Unix time, and since when results are kept (keep_years; 0: all are): what was examined
     * before is not published. */
    int64_t now_s, oldest_s;
    const uint8_t *ledger_key; /* KEY_BYTES, secret, of this home and network */
    void *ctx;
    bool (*sensitive)(void *ctx, const char *code);
    uint32_t (*number)(void *ctx, const char *code);
    struct view (*name)(void *ctx, const char *code); /* of an item; empty: it is unknown */
    struct view (*clinical_rows)(void *ctx); /* the network's own; NULL: there are none */
    /* Set `network` and `ledger_key` to those of the i-th other network of this node, if there
     * is one.  NULL: there are none. */
    bool (*other_network)(void *ctx, size_t i, struct publish_context *out);
    /* Only codings.h needs these two, and they may be NULL.  `code` is the inverse of `number`,
     * and `mark` is marks_derive_flipped for a report. */
    struct view (*code)(void *ctx, uint32_t number);
    enum status (*mark)(void *ctx, const bool *flipped, struct report_arena *arena,
                        Hr__Report *report);
};

/* Publish for a hosted clinic from now on, or for the node's own institution with "". */
void publish_act_for(struct publish_context *c, const char *member);

/* The code of the institution that publishes. */
static inline const char *
publish_issuer(const struct publish_context *c)
{
    return c->member[0] == '\0' ? c->institution : c->member;
}

/* The key of its identity hashes.  Encryption stays under the ledger key of the node. */
static inline const uint8_t *
publish_identity_key(const struct publish_context *c)
{
    return c->member[0] == '\0' ? c->ledger_key : c->member_key;
}

/* The identifiers to publish under: different ones, those of the types that come first. */
size_t publish_identifiers(const Hr__Report *report,
                           const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX]);

/* Must the report be held?  Yes, if it is marked so or one of its items is sensitive. */
bool publish_is_held(const struct publish_context *c, const Hr__Report *report);

/* The day of examination (days since 1970-01-01, UTC+8) of a report: its own,
 * else the first of its items.  False if none is stated. */
bool publish_day(const Hr__Report *report, uint16_t *day);

/* The token under which a report of this patient stands. */
MUST_USE enum status publish_token(const struct network_key *key, const Hr__Report *report,
                                   const Hr__Identifier *id, struct token *out);

/* One thing to append to our log: a step of a plan, under one identifier. */
struct publish_step {
    struct plan_step plan;
    const Hr__Identifier *identifier; /* NULL for PUBLISH_WITHDRAW */
    uint8_t token[TOKEN_BYTES];       /* for PUBLISH_WITHDRAW only: those */
    uint32_t epoch;                   /* of the withdrawn entry */
    uint8_t handle[HANDLE_BYTES];     /* of its row in the ledger; zero for PUBLISH_WITHDRAW */
    uint64_t before[PUBLISH_BEFORE_MAX]; /* earlier leaves that the replaced one confirmed */
    size_t before_count;
    bool private_summary;
    bool
        explained; /* its results without an item are mapped to "-": nobody searches for them */
};

/* The bytes of one step.  `record` is malloced; free with publication_free. */
struct publication {
    uint8_t entry[PUBLISH_ENTRY_BYTES_MAX];
    size_t entry_count;
    uint8_t token[TOKEN_BYTES];
    uint32_t epoch;
    uint8_t *record; /* NULL for PUBLISH_WITHDRAW */
    size_t record_count;
    struct hash sealed;   /* of the record, as the entry has it */
    uint8_t k[KEY_BYTES]; /* opens the record */
    bool held;            /* record is sealed under held_key, which stays here */
};

/* Make entry and record of a step.  `held_key` is used if the report is restricted.
 *
 * STATUS_OK, STATUS_TOO_BIG (the report is over REPORT_BYTES_MAX),
 * STATUS_MALFORMED (no usable day of examination). */
MUST_USE enum status publish_make(const struct publish_context *c,
                                  const struct publish_step *step,
                                  const uint8_t held_key[KEY_BYTES], struct publication *out);
void publication_free(struct publication *p); /* NULL is allowed */

/* Fill a row from the report of its entry.  The caller sets the handle and the leaf numbers. */
void ledger_describe(const struct publish_context *c, const Hr__Report *report,
                     const Hr__Identifier *id, int64_t sent_s, struct ledger_row *row);

#endif
