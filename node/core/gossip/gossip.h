/* gossip.h: spreads the logs and the charter of one network to every member.
 *
 * Source: DESIGN 6, 7, 9, 10; RELIABILITY 2 (F9, F10, F12, F13).
 * A pure state machine, one for each network of a home: events in, actions out. It reads no
 * clock, draws no random numbers and writes nothing: each event brings the time, random bits
 * and a read transaction. The engine performs the actions. For store actions it calls
 * gossip_apply in a write transaction, and reports with GOSSIP_STORED what was committed. No
 * action of an update depends on another one of the same update, so several can be committed
 * together. Messages that must not be sent before a commit are sent in reaction to
 * GOSSIP_STORED.
 *
 * It owns the frame kinds FRONTIER, HEAD, RANGE, CHARTER, BLOB and DIGEST, asked and
 * answered, and draws its request ids from GOSSIP_REQUEST_ID_FIRST up: the other
 * kinds (look-ups, with net_next_request) use those below.
 *
 * Institution codes are in lower case here, as in origins. */
#ifndef NODE_GOSSIP_GOSSIP_H
#define NODE_GOSSIP_GOSSIP_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/tlog/note.h"
#include "crypto/tlog/tree.h"
#include "node/core/charter/territory.h"
#include "node/core/gossip/signgate.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"
#include "store/store.h"

enum {
    GOSSIP_MEMBER_KEYS_MAX = 4,      /* newest keys of one role of one member */
    GOSSIP_MEMBER_ADDRESSES_MAX = 4, /* the first ones that the charter names */
    GOSSIP_MEMBER_LINKED_MAX = 16,   /* the newest ones */
    GOSSIP_MEMBER_GROUPS_MAX = 16,   /* the first ones that the charter names */
};
enum { GOSSIP_BAD_RECEIPT = 50 };
#define GOSSIP_REQUEST_ID_FIRST UINT32_C(0x80000000)

/* ---- members: what gossip needs of the charter (gossip/members.h makes it) -- */

struct gossip_key {
    uint8_t public_key[KEY_BYTES];
    int64_t from_s; /* valid from this time */
    int64_t to_s;   /* until this time, exclusive; 0: open */
    bool revoked;   /* somebody else may have it */
};
struct gossip_member {
    char institution[INSTITUTION_CHARS_MAX + 1];
    bool left;    /* it has left: its logs are kept, but it is not dialled */
    bool witness; /* it is a witness */
    bool hospital;
    bool auditor; /* may read exchange logs */
    bool records; /* may hold the records of others, in `full` networks */
    char territory[TERRITORY_CHARS], oversees[TERRITORY_CHARS];
    size_t log_key_count, witness_key_count, address_count;
    struct gossip_key log_keys[GOSSIP_MEMBER_KEYS_MAX];
    struct gossip_key witness_keys[GOSSIP_MEMBER_KEYS_MAX];
    uint8_t session_public[KEY_BYTES]; /* the newest session key */
    char addresses[GOSSIP_MEMBER_ADDRESSES_MAX][ADDRESS_CHARS_MAX + 1];
    size_t linked_count; /* number of logs in `linked` */
    /* numbers of pub logs that continue its first one (DESIGN 6). Of other logs only the head
     * is stored */
    uint32_t linked[GOSSIP_MEMBER_LINKED_MAX];
    size_t group_count;
    /* its alliances and its county, as hashes: see struct gossip_settings, `digest` */
    uint64_t groups[GOSSIP_MEMBER_GROUPS_MAX];
};

/* What the policy document sets. 0 stands for the default. */
struct gossip_settings {
    int64_t cosign_s;
    bool full; /* records are replicated too */
    /* Of a log that has digests, only those hold the entries that share an alliance or the
     * county with its author, and witnesses and auditors.  The others have its head and its
     * digests. */
    bool digest;
    /* How much of the logs of one member is stored in a day: entries, and bytes of entries and
     * records. Entries that a majority of the witnesses has cosigned do not count, so that a
     * new member gets all of them at once; their records do count. */
    uint64_t log_entries_day, log_bytes_day;
};

struct gossip_options {
    const char *network;
    const char *institution;          /* our own */
    uint8_t instance[INSTANCE_BYTES]; /* drawn at random at this start (DESIGN 10) */
    int64_t tick_ms;                  /* 0: the default, 1000 */
    int64_t cosign_s;                 /* charter setting; 0: the default, 10 */
    bool full;                        /* records are replicated too */
    int64_t entries_day;              /* 0: GOSSIP_ENTRIES_DAY */
    /* 0: a session with each member if there are at most 16 others, else 16 sessions */
    size_t sessions_wanted;
    const char *const *only; /* dial only these institutions; NULL: all */
    size_t only_count;
    struct signgate_options gate;
    const char *fresh; /* own log that was created at this start; NULL: none */
    /* Whether somebody signed this charter note who may.  Only then its rows are fetched, and
     * the document is checked: any member can make one that takes seconds.  NULL: not asked. */
    bool (*is_signed)(void *ctx, struct view note);
    void *ctx;
};

struct gossip; /* opaque */

/* Make the machine and read the state of all logs of the network from `txn`.
 * Options are copied.  STATUS_OK, or a status of the store. */
MUST_USE enum status gossip_open(const struct gossip_options *options, int64_t now_ms,
                                 struct store_txn *txn, struct gossip **out);
void gossip_close(struct gossip *g); /* NULL is allowed. */

/* Take tick_ms, entries_day and `only` from other options. */
void gossip_configure(struct gossip *g, const struct gossip_options *options);

/* Replace the members and what the policy document sets: at the start, and after each adoption
 * of a document. Both are copied; the members need not be sorted. STATUS_TOO_BIG: more than
 * MEMBERS_MAX members. */
MUST_USE enum status gossip_set_members(struct gossip *g, const struct gossip_member *members,
                                        size_t count, const struct gossip_settings *settings);

/* The documents that are valid now, in the order root, members, quality, policy (version 0:
 * none). A document that a later root declared void is not among them, though the store keeps
 * it. If this is never called, the newest ones in the store are used. */
struct gossip_document {
    uint64_t version;
    struct hash hash;    /* of the text */
    struct hash signers; /* see charter_signers; zero: signers are not compared */
};
/* With the next event, connected peers are told of what is new. */
void gossip_set_documents(struct gossip *g, const struct gossip_document documents[4]);

/* ---- events ---------------------------------------------------------------- */

enum gossip_event_type {
    GOSSIP_TICK = 1, /* at or after gossip_deadline_ms */
    /* session, institution, instance, dialled; institution NULL: a bundle, which answers as a
     * member does and counts as nobody */
    GOSSIP_PEER_UP,
    GOSSIP_PEER_DOWN,   /* session */
    GOSSIP_DIAL_FAILED, /* institution: net_dial failed, or the dial led to no session */
    GOSSIP_FRAME,       /* session, request, kind, last, message, raw */
    GOSSIP_STORED,      /* ticket, status: a store action was committed, or failed */
    GOSSIP_OWN_HEAD,    /* origin, note: own log, committed and signed just now */
    /* the logs or documents in the store were changed by others (a command, a bundle) */
    GOSSIP_RELOAD,
    GOSSIP_WANT_BLOB, /* hash: fetch this pack or annex from anybody */
    GOSSIP_RESUME,    /* the operator allows signing again (recorded by the engine) */
};

struct gossip_event {
    enum gossip_event_type type;
    int64_t now_ms;        /* monotonic, never less than in the event before */
    int64_t now_s;         /* wall clock, Unix */
    uint64_t random;       /* 64 fresh random bits */
    struct store_txn *txn; /* a snapshot not older than the last GOSSIP_STORED */
    uint32_t session;
    const char *institution;
    const uint8_t *instance;
    bool dialled;
    uint32_t request;
    uint8_t kind; /* in an answer, the bit 0x80 is set */
    bool last;
    struct view message, raw; /* valid during the call */
    uint64_t ticket;
    enum status status;
    struct view origin;
    struct view note;
    struct hash hash;
};

/* ---- actions --------------------------------------------------------------- */

enum gossip_action_type {
    /* session, request, kind, last, message, raw. A failure to queue it may be ignored, since
     * requests time out */
    GOSSIP_SEND = 1,
    GOSSIP_DIAL,  /* institution, address, session_public */
    GOSSIP_CLOSE, /* session, text (why) */
    GOSSIP_SAY,   /* text: one line for the log of the daemon */

    /* For these, call gossip_apply in a write transaction, then send GOSSIP_STORED with
     * `ticket`: */

    /* origin, first, entries, count, leaves; note: a verified head that covers them; complete:
     * with these entries our copy reaches that head */
    GOSSIP_STORE_ENTRIES,
    /* origin, message (a DigestTell), raw: checked digests of a log */
    GOSSIP_STORE_DIGESTS,
    /* origin, indexes, leaves (hashes of the records), entries (records), count */
    GOSSIP_STORE_RECORDS,
    GOSSIP_STORE_COSIGNED, /* origin, note: an offered head with the known cosignatures */
    GOSSIP_COSIGN,         /* origin, note, size, root: cosign the head and store it */
    GOSSIP_STORE_BLOB,     /* hash, note = its bytes */
    /* origin, first: all records below `first` were fetched or given up */
    GOSSIP_STORE_RECORDS_TO,
    GOSSIP_STORE_FLOOR, /* origin, size: this witness cosigns only larger heads */
    /* origin, note, other, raw (a ForkProof): freeze the log and store the proof */
    GOSSIP_STORE_FORK,

    /* For these, the engine acts itself, then sends GOSSIP_STORED: */

    /* charter: kind, version, note, entries = rows, count, institution (the sender). Check the
     * document with charter_check_next and store it; if it is refused, report the status and
     * keep a contradicting document */
    GOSSIP_ADOPT,

    /* For these, the engine acts itself and sends no event: */

    /* origin, note, other: a fork was committed; write the Fork entry and show it */
    GOSSIP_FORK,
    /* the signing gate changed: see gossip_gate; note: the proof, if there is one */
    GOSSIP_GATE,
    /* origin: our own log is complete again, up to every head that was shown */
    GOSSIP_RECOVERED,
};

struct gossip_action {
    enum gossip_action_type type;
    uint64_t ticket; /* not 0: answer with GOSSIP_STORED */
    uint32_t session;
    uint32_t request;
    uint8_t kind;
    bool last, complete;
    struct view message, raw;
    const char *institution;
    const char *address;
    const uint8_t *session_public;
    const char *text;
    struct view origin;
    uint64_t first;
    const struct view *entries;
    /* hashes of the entries; for records, the hashes that the entries call `sealed` */
    const struct hash *leaves;
    const uint64_t *indexes;
    size_t count;
    struct view note, other;
    uint64_t size;
    /* entries below this one do not count for a budget (struct gossip_settings) */
    uint64_t admitted;
    size_t quorum; /* A head with fewer cosignatures does not replace the cosigned head. */
    struct hash root, hash;
    unsigned charter_kind; /* enum store_charter */
    uint64_t version;
};

/* A list of actions, to which gossip_step appends. What the actions point to is valid until
 * the update is reset, and for actions with a ticket also until their GOSSIP_STORED was
 * handled. */
struct gossip_update {
    struct gossip_action *actions;
    size_t count, room;
    struct gossip_block *blocks; /* private: memory for what the actions point to */
};
void gossip_update_init(struct gossip_update *u);
void gossip_update_reset(struct gossip_update *u); /* forget the actions */
void gossip_update_free(struct gossip_update *u);

/* Handle one event and append the actions that follow from it.
 * STATUS_CORRUPT, STATUS_IO: errors of the store; the machine stays usable.
 * A peer's message never causes an error status. */
MUST_USE enum status gossip_step(struct gossip *g, const struct gossip_event *event,
                                 struct gossip_update *u);

/* Perform one store action (GOSSIP_STORE_*, GOSSIP_COSIGN) in a write
 * transaction.  `witness` is our cosignature key, needed for GOSSIP_COSIGN.  The
 * rules of a witness (never smaller, never another root: DESIGN 6, 10) are checked again here,
 * against the committed state.
 *
 * STATUS_OK
 * STATUS_GAP      the log does not have the size that the action expects. Nothing was written
 *                 and the transaction is still good: skip this action.
 * STATUS_REFUSED  a rule of cosigning forbids it; nothing was written either.
 * else            abort the transaction, and report the status with GOSSIP_STORED. */
MUST_USE enum status gossip_apply(struct store_txn *txn, const struct gossip_action *action,
                                  const struct note_signer *witness, const char *network,
                                  int64_t now_s);

/* Delete our copy of a log of somebody else, in a write transaction. What proves a fork stays,
 * and so does what we signed as a witness. *entries is how many were held. Send GOSSIP_RELOAD
 * after the commit. STATUS_NOT_FOUND: nothing is held; STATUS_REFUSED: it is our own. */
MUST_USE enum status gossip_drop_copy(struct store_txn *txn, const char *network,
                                      struct view origin, uint64_t *entries);

/* Read the stored proof of the fork of a frozen log (forkproof.h). False if there is none that
 * convinces others. *out is valid as long as the transaction. */
bool gossip_fork_proof(struct store_txn *txn, const char *network, struct view origin,
                       struct view *out);

/* Is this a head of the log `origin`, signed by its author as the members document wants it? */
bool gossip_is_head(struct gossip *g, struct view origin, struct view note, int64_t now_s);

/* When the next GOSSIP_TICK is due, monotonic ms. */
int64_t gossip_deadline_ms(const struct gossip *g);

/* Add an own log. Not needed for the own `pub` log and for logs that were in the store when
 * the machine was opened. `fresh`: the log was created after this start.
 * STATUS_MALFORMED, STATUS_REFUSED: not the origin of an own log. */
MUST_USE enum status gossip_own_log(struct gossip *g, struct view origin, bool fresh);

/* ---- questions -------------------------------------------------------------- */

/* May this own log be signed now?  Ask before every signature (DESIGN 10). */
bool gossip_may_sign(const struct gossip *g, struct view origin);
/* After an unclean start a witness collects the heads that others know before it cosigns
 * again. False until that is done. Until then the shutdown must not be recorded as clean:
 * otherwise, after the next start, this witness might sign a head that contradicts one it
 * signed before a restore. */
bool gossip_settled(const struct gossip *g);
const struct signgate *gossip_gate(const struct gossip *g);

struct gossip_log_state { /* for `status`, `peers`, `as_of` */
    const char *origin;
    uint64_t size;      /* entries held and verified */
    uint64_t head_size; /* of the newest head held */
    /* size of the newest verified head known; if larger than `size`, our copy is behind */
    uint64_t wanted_size;
    uint64_t cosigned_size;
    size_t cosigned_by;
    /* a newer head, for which cosignatures are still being gathered; 0: there is none */
    uint64_t offered_size;
    size_t offered_by;
    bool own, frozen;
    bool unlinked; /* a pub log that `members` does not name: only its head is stored */
    /* its author wrote something that is not an entry: nothing is stored from there on */
    bool misfit;
    /* today's budget for its author is used up: the rest follows on later days */
    bool waits;
    int64_t changed_s; /* wall clock when our copy last got a new head; 0: it has none */
    bool known;        /* our copy has a head, perhaps of an empty log */
    /* in `full` networks: all records below it are here or were given up; else `size` */
    uint64_t records_to;
    /* Its entries are not followed here: its digests say for which patients it has some. */
    bool far;
    uint64_t digest_to;     /* they cover its entries below this one; 0: there is none */
    int64_t digest_until_s; /* all that was published until then; 0: nothing */
};
/* ---- budgets ------------------------------------------------------------------ */

/* Limits on what a member may use of this node, as a rate a second and as an amount at once.
 * All sessions of a member share them, and a new session does not reset them. A member over a
 * limit gets STATUS_BUSY as answer; if it is far over the limit, its sessions are closed. */
enum gossip_budget {
    GOSSIP_BUDGET_BYTES,    /* bytes sent to it */
    GOSSIP_BUDGET_REQUESTS, /* requests and pushes from it */
    GOSSIP_BUDGET_SESSIONS, /* sessions that it opened */
    GOSSIP_BUDGET_VERIFIES, /* verified signatures of notes */
    GOSSIP_BUDGET_RECEIPTS, /* receipts of look-ups; an invalid one costs GOSSIP_BAD_RECEIPT */
    GOSSIP_BUDGET_REFUSALS, /* questions refused because it owes receipts */
    GOSSIP_BUDGET_WORDS,    /* lines in our own log about it */
    /* entries of our exch log that are written because of its requests */
    GOSSIP_BUDGET_ENTRIES,
    GOSSIP_BUDGETS
};

/* Default for how many entries the look-ups of one member may add to our exch log in a day;
 * half of them may come at once. A large hospital asks 50 times a second during the two hours
 * of its peak, and all these questions may go to one issuer: 360,000. */
enum { GOSSIP_ENTRIES_DAY = 1000000 };

/* Take `amount` from a budget of a member. False: the budget was used up before. The amount is
 * taken all the same, so the budget can become negative, down to minus the amount allowed at
 * once. Exception: entries that are refused are not written, so they cost nothing. False also
 * for an institution that is not a member. */
bool gossip_spend(struct gossip *g, const char *institution, enum gossip_budget what,
                  int64_t amount, int64_t now_ms);

/* How many entries were refused to a member since its budget was last full. */
uint64_t gossip_entries_refused(const struct gossip *g, const char *institution);

/* Is the member so far over its limits that its sessions must be closed? */
bool gossip_overdrawn(const struct gossip *g, const char *institution);

/* Wall clock when a member last sent anything; 0: not since this start. */
int64_t gossip_heard_s(const struct gossip *g, const char *institution);

/* The version of the members document that this member showed; 0: it has not yet. */
uint64_t gossip_shown_members(const struct gossip *g, const char *institution);

/* Did the last try to open a session with this member fail, or does it not answer in one? */
bool gossip_fails(const struct gossip *g, const char *institution);

size_t gossip_log_count(const struct gossip *g);

/* Write the lines of what we hold into the empty set `out` (frontier.h): what a bundle says of
 * its maker.  `with`: it is for this institution alone, and lists the exchange logs that both
 * may hold. NULL: for anybody, so no exchange log is listed: its size would tell how much a
 * hospital looks up. STATUS_OK, or a status of frontier_add. */
struct frontier;
MUST_USE enum status gossip_frontier(struct gossip *g, const char *with, struct frontier *out);

/* A witness has heard of this start by way of bundles, and all that it knows of our log
 * `origin` is here: it counts as if it had answered on line.  `cosigned`: all heads that it
 * knew to be cosigned are here, too.  The next GOSSIP_TICK draws the consequences. */
void gossip_witness_heard(struct gossip *g, const char *origin, const char *witness,
                          bool cosigned);
void gossip_log_get(const struct gossip *g, size_t number, struct gossip_log_state *out);

struct gossip_peer_state {
    const char *institution;
    uint32_t session;
    size_t outstanding; /* our requests that wait for an answer */
    unsigned strikes;   /* malformed answers */
    unsigned silent;    /* consecutive requests without an answer */
};
size_t gossip_peer_count(const struct gossip *g);
void gossip_peer_get(const struct gossip *g, size_t number, struct gossip_peer_state *out);

#endif
