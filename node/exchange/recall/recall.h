/* recall.h: tells everybody who relied on a result when it is corrected or withdrawn.
 *
 * Source: DESIGN 6, 9, 10.  A pure state machine, one for each network of a home:
 * events in, actions out.  It reads a snapshot of the store and never writes.  Its
 * durable state are the rows of recall/rows.h.  They are written in one transaction
 * with the exch log entries that say the same, so a crash between any two steps
 * repeats a step and loses none.
 *
 * - An institution that relies on a result sends the issuer its origin and leaf
 *   (RELY), until the issuer confirms that it has stored them.  No RELY is needed if
 *   the issuer gave the result in an answer to a look-up: it has logged that already.
 * - The issuer reads each Correct and Withdraw of its own log.  For everybody who
 *   relies on a replaced result it logs `Recalled` with side 1 and sends a notice with
 *   its proof (RECALL).  It repeats the notice, at growing intervals, until it is
 *   acknowledged, and then logs side 3.  An institution that was told of a Correct
 *   counts as relying on the corrected result.
 * - An institution that receives a notice checks the proof, logs side 2, and then
 *   acknowledges.
 * - Every node also looks regularly in its own copies of the logs for replacements of
 *   results that it relied on.  It logs what it finds, and sends RELY to the issuer
 *   again, which may have lost it (a restored backup) or may be unable to dial here.
 * - A restored node asks all hospitals to repeat what it lost (recovery.h).
 *
 * Doubts about results travel by the same machine (doubt.h).
 *
 * Hostile peers: only the issuer can recall a result, and only with a proof; a
 * repeated message changes nothing; each peer has a budget of new rows and of writes
 * under way.  Messages over the budget are dropped, since an honest peer repeats them.  A
 * recall of a result that nobody here used takes RECALL_UNUSED_ROWS of the budget, so that no
 * issuer buries those that matter under others. */
#ifndef NODE_RECALL_RECALL_H
#define NODE_RECALL_RECALL_H

#include <stdint.h>

#include "crypto/tlog/note.h"
#include "node/exchange/recall/proof.h"
#include "proto/status.h"
#include "proto/view.h"
#include "store/store.h"

enum {
    RECALL_BACKOFF_MS = 2000,       /* pause before the first repeat; it doubles */
    RECALL_BACKOFF_MS_MAX = 600000, /* the longest pause */
    RECALL_SEND_AT_ONCE = 32,       /* messages of each kind to one peer */
    RECALL_DIALS_AT_ONCE = 8,       /* dials in one step */
    RECALL_SWEEP_MS = 600000,       /* between searches of the logs */
    RECALL_SWEEP_FIRST_MS = 5000,   /* from the start to the first search */
    RECALL_SWEEP_ROWS = 128,        /* rows searched in one step */
    RECALL_SWEEP_PACE_MS = 100,     /* pause between two such steps */
    RECALL_SCAN_ENTRIES = 2048,     /* entries of our own log read in one step */
    RECALL_WRITES_MAX = 256,        /* writes under way for one peer */
    RECALL_BUDGET = 8192,           /* new rows that a peer may cause at once */
    RECALL_BUDGET_S = 16,           /* new rows a second by which that grows again */
    RECALL_UNUSED_ROWS = 256,       /* a recall of what nobody here used counts as so many, */
    RECALL_UNGIVEN_ROWS =
        16,                /* and reliance on what we gave nobody, if records are not shared */
    RECALL_SAY_MS = 60000, /* between two log lines about one peer */
    RECALL_OVERDUE_HOURS = 24, /* default of the configuration */
};

struct recall_options {
    const char *network, *institution; /* our own; all pointers are borrowed */
    const char *pub_origin;            /* our pub log; it may change between two steps */
    void *ctx;
    /* Write the keys that may have signed heads of this origin, and return their number
     * (charter_log_keys). */
    size_t (*log_keys)(void *ctx, struct view origin, struct note_key *keys, size_t max);
    /* Seal the words beside an entry of our exch log (recall_place.keep) for a member, and
     * return their number of bytes; 0: there are none, or it has no key.  NULL: doubts travel
     * without. */
    size_t (*seal)(void *ctx, struct store_txn *txn, uint32_t exch_log, uint64_t exch,
                   const char *institution, uint8_t *out, size_t max);
    /* Can hospitals have records that this home does not know to have given them?  So it is if
     * all get all records, and after a restore.  NULL: no. */
    bool (*shared)(void *ctx, struct store_txn *txn);
    /* Get what only hospitals know that have seen a result: the salt of its record
     * (record_salt).  False: this home does not know it.  NULL: it never does. */
    bool (*seen)(void *ctx, struct store_txn *txn, const char *origin, uint64_t leaf,
                 uint8_t out[SALT_BYTES]);
};

struct recall; /* opaque */

/* STATUS_NO_MEMORY, or a status of the store. */
MUST_USE enum status recall_open(const struct recall_options *options, int64_t now_ms,
                                 struct store_txn *txn, struct recall **out);
void recall_close(struct recall *r); /* NULL is allowed */

/* ---- events ---------------------------------------------------------------- */

enum recall_event_type {
    RECALL_TICK = 1, /* at or after recall_deadline_ms */
    RECALL_PEER_UP,  /* session, institution */
    RECALL_PEER_DOWN,
    RECALL_FRAME,   /* session, institution, kind, message: RELY, RECALL or DOUBT */
    RECALL_STORED,  /* ticket, status */
    RECALL_CHANGED, /* our log has a new signed head, or recall_note_* wrote rows */
};

struct recall_event {
    enum recall_event_type type;
    int64_t now_ms; /* monotonic */
    int64_t now_s;  /* wall clock */
    struct store_txn *txn;
    uint32_t session;
    const char *institution;
    uint8_t kind;
    struct view message;
    uint64_t ticket;
    enum status status;
};

/* ---- actions --------------------------------------------------------------- */

/* What recall_apply writes. The comments name the fields in use. */
enum recall_store_type {
    RECALL_STORE_RELYING = 1, /* `who` relies on our leaf `leaf` */
    /* find replacements in entries [leaf, to) of our log `origin` */
    RECALL_STORE_SCAN,
    RECALL_STORE_ACKNOWLEDGED, /* `who` acknowledged that `by` replaced `leaf` */
    RECALL_STORE_HEARD,        /* `who` sent a notice that `by` replaced `leaf`; what */
    /* the same, found in our copy of the log; send RELY to the issuer again */
    RECALL_STORE_FOUND,
    RECALL_STORE_REMIND, /* send RELY to the issuer `who` again, which may have been restored */
    RECALL_STORE_KEPT,   /* the issuer `who` confirmed our RELY for `leaf` */
    /* doubt.h: `who` doubts our leaf, or confirms its own (message); or has what we said */
    RECALL_STORE_DOUBTED,
    RECALL_STORE_CONFIRMED,
    RECALL_STORE_DOUBT_KEPT,
    /* recovery.h: `who` lost the period from `by` to `to`; or has our request of time `to` */
    RECALL_STORE_RESTORED,
    RECALL_STORE_REPEATS,
    /* The remaining writes keep the state of the sweep (sweep.h). */
    RECALL_STORE_SWEPT,    /* the log `origin` was checked below `by` */
    RECALL_STORE_SKIPPED,  /* a review has to replace that check */
    RECALL_STORE_WATCH,    /* begin or stop watching `leaf`, as sweep_concern says */
    RECALL_STORE_REVIEWED, /* a review has answered the first `by` requests */
};
struct recall_store {
    enum recall_store_type type;
    char who[INSTITUTION_CHARS_MAX + 1];
    char origin[ORIGIN_CHARS_MAX + 1];
    char relier[INSTITUTION_CHARS_MAX + 1]; /* RELYING, KEPT: Rely.institution */
    uint64_t leaf, by, to;
    uint8_t what;              /* 1 corrected, 2 withdrawn */
    struct recall_entry entry; /* HEARD: the entry `by`, from the notice */
    /* DOUBTED, CONFIRMED: as it came, malloced.  recall_update_free frees it, unless who
     * carries out the action later takes it over (recall_store_take). */
    struct view message;
};

enum recall_action_type {
    /* session, kind, message: needs no answer; a failure to queue it may be ignored */
    RECALL_SEND = 1,
    RECALL_DIAL,  /* institution */
    RECALL_SAY,   /* text: one line for the log of the daemon */
    RECALL_STORE, /* store: recall_apply in a transaction, then RECALL_STORED */
};
struct recall_action {
    enum recall_action_type type;
    uint32_t session;
    uint8_t kind;
    struct view message; /* malloced; recall_update_free frees it */
    char institution[INSTITUTION_CHARS_MAX + 1];
    char text[160];
    uint64_t ticket;
    struct recall_store store;
};
struct recall_update {
    struct recall_action *actions;
    size_t count, room;
};
void recall_update_free(struct recall_update *u); /* also empties `u` */
/* Take a write out of its action, to do it after the update was freed. */
struct recall_store recall_store_take(struct recall_action *a);
void recall_store_free(struct recall_store *s);

/* Handle one event and append the actions that follow from it. STATUS_NO_MEMORY,
 * STATUS_CORRUPT and STATUS_IO are faults of this machine: a peer's message never causes an
 * error status. */
MUST_USE enum status recall_step(struct recall *r, const struct recall_event *event,
                                 struct recall_update *u);

int64_t recall_deadline_ms(const struct recall *r); /* when the next RECALL_TICK is due */

/* ---- writing: inside of one write transaction ------------------------------- */

struct recall_place {
    const char *network, *institution;
    uint32_t exch_log; /* number of our exch log in the store */
    uint64_t at_ms;    /* wall clock */
    void *ctx;
    /* Append this entry to our exch log; *index is its place there. */
    enum status (*append)(void *ctx, struct store_txn *txn, struct view entry, uint64_t *index);
    /* Keep words of doubt.h in this home, beside the entry `exch` of our exch log. */
    enum status (*keep)(void *ctx, struct store_txn *txn, uint64_t exch, struct view words);
    /* Open words that were sealed for us, and return their number of bytes; 0: they do not
     * open. NULL: none does. */
    size_t (*open)(void *ctx, struct view sealed, uint8_t *out, size_t max);
    /* The hosted members on both sides of a doubt or reliance, as entries name them; NULL means
     * "". */
    const char *member, *peer_member;
    /* A HEARD row is being written.  May be NULL. */
    void (*heard)(void *ctx, const struct recall_store *s);
    /* A doubt about this leaf has begun or ended.  May be NULL. */
    enum status (*doubted)(void *ctx, struct store_txn *txn, const char *origin, uint64_t leaf);
};

/* Perform a store action. The state is read again in `txn`, and what is there already is not
 * written again. Returns a status of the store. */
MUST_USE enum status recall_apply(struct store_txn *txn, const struct recall_place *place,
                                  const struct recall_store *s);

/* Note, in the transaction of the Answered entry, that `who` was given this leaf of ours. The
 * leaf was valid when our log had `checked_size` entries; if the log has grown since, this is
 * checked again. */
MUST_USE enum status recall_note_given(struct store_txn *txn, const struct recall_place *place,
                                       const char *origin, uint64_t leaf, const char *who,
                                       uint64_t checked_size);
/* Note that a decision here used a leaf: `use` is a row of kind RECALL_USE. `answered`: the
 * issuer gave us the leaf in an answer and has logged that, so that it needs no RELY. */
MUST_USE enum status recall_note_use(struct store_txn *txn, const struct recall_place *place,
                                     const struct recall_row *use, bool answered);
/* Note that we rely on a leaf: log a Relied entry and prepare a RELY to the issuer, unless
 * both were done before. */
MUST_USE enum status recall_rely(struct store_txn *txn, const struct recall_place *place,
                                 const char *origin, uint64_t leaf);
/* The same, and send the RELY again in any case: an issuer that was restored has forgotten it.
 */
MUST_USE enum status recall_rely_again(struct store_txn *txn, const struct recall_place *place,
                                       const char *origin, uint64_t leaf);

/* ---- by letter --------------------------------------------------------------- */

/* Members without a session exchange the same messages by letters
 * (node/exchange/bundle/mail.h), which arrive once. */
enum { RECALL_LETTER_MAX = 256 }; /* messages in one update */

/* How far the messages were given; begin with a zeroed one. */
struct recall_given {
    size_t kind;
    struct recall_row at;
    bool begun;
    /* when the oldest correction was noted that no signed head proves yet; 0: there is none */
    uint64_t left_ms;
};
/* Append the next messages that wait for an institution, each as RECALL_SEND; `event` names it,
 * and has the transaction and the time.  What was noted before `since_ms` is on its way
 * already. Nothing is appended: there are no more. */
MUST_USE enum status recall_waiting(const struct recall_options *options,
                                    const struct recall_event *event, uint64_t since_ms,
                                    struct recall_given *given, struct recall_update *u);

/* Let our doubts about results of `issuer` travel again that were not answered for
 * RECALL_REMIND_MS.  Where there are no sessions nothing else tells an issuer that was
 * restored. */
enum { RECALL_REMIND_MS = 14 * 86400000 };
MUST_USE enum status recall_remind(struct store_txn *txn, const struct recall_place *place,
                                   const char *issuer);

/* Search our log copies for replaced results that were used here, all at once.  A daemon does
 * this every ten minutes; a node without one does it before it writes letters. */
MUST_USE enum status recall_sweep_all(struct store_txn *txn, const struct recall_place *p);

/* Handle a message inside of a write transaction, that of `event` (RECALL_FRAME, without a
 * session), and write what follows from it.  Its sender's budget is that of its sessions.  The
 * replies are appended as RECALL_SEND; RECALL_SAY tells what is wrong with it.  Ignore the
 * other actions.  Statuses as recall_step. */
MUST_USE enum status recall_take(struct recall *budgets, const struct recall_event *event,
                                 const struct recall_place *place, struct recall_update *u);

/* ---- questions -------------------------------------------------------------- */

/* Does this home know, by a notice or by its copy of the log, that this leaf was recalled? *by
 * is the entry that replaced it, *what is 1 (corrected) or 2 (withdrawn), and *heard_ms is
 * when the recall was logged here, or 0.
 * STATUS_NOT_FOUND: no recall is known. */
MUST_USE enum status recall_known(struct store_txn *txn, const char *network,
                                  const char *origin, uint64_t leaf, uint64_t *by,
                                  uint8_t *what, uint64_t *heard_ms);

/* Did the entry `by` withdraw `leaf` because its report belongs in another patient record?  The
 * log gives this reason both for a mistake and for a merge of one person's two records. */
bool recall_is_misfiled(struct store_txn *txn, const char *network, const char *origin,
                        uint64_t leaf, uint64_t by);

/* Return the leaf in which withdrawn results of this leaf, or of a later version, last
 * returned.  0: no such recall has come. */
uint64_t recall_reissued(struct store_txn *txn, const char *network, const char *origin,
                         uint64_t leaf);

/* When a decision of this hosted member (or "") last used this leaf. STATUS_NOT_FOUND: never.
 */
MUST_USE enum status recall_last_use(struct store_txn *txn, const char *network,
                                     const char *member, const char *origin, uint64_t leaf,
                                     uint64_t *at_ms);

/* Find the institution that issued a result, in our copy of its log or in a decision on it. */
void recall_issuer(struct store_txn *txn, const char *network, const char *origin,
                   uint64_t leaf, char out[INSTITUTION_CHARS_MAX + 1]);

/* Does our log still have to say that `relier` (Rely.institution), at the node `who`, has the
 * leaf, even if it says so of another member of that node? */
bool recall_is_unnamed(struct store_txn *txn, const char *network, const char *who,
                       const char *relier, const char *origin, uint64_t leaf);

#endif
