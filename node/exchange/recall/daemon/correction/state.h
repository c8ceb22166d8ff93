/* state.h: what became of a value that a decision here used, and who has acknowledged that. */
#ifndef NODE_ENGINE_CORRECTION_STATE_H
#define NODE_ENGINE_CORRECTION_STATE_H

#include "node/core/logs/kept.h"
#include "node/core/logs/outcome_kinds.h"
#include "node/exchange/recall/daemon/recall.h"

/* What has happened to a used value.  These numbers are stored in Followed.state. */
enum correction_state {
    CORRECTION_NONE = 0, /* the report was not recalled */
    CORRECTION_UNCHANGED = 1,
    CORRECTION_CHANGED = 2,
    /* The new version is here, but too little of the old one is kept to compare them. */
    CORRECTION_UNCOMPARED = 3,
    CORRECTION_WITHDRAWN = 4,
    CORRECTION_AWAITED = 5, /* the new version is not here yet */
    /* The issuer has not granted this node the new version, or has erased it. */
    CORRECTION_RESTRICTED = 6,
};

struct correction {
    enum correction_state state;
    bool open;            /* whether another look-up may reveal more about the correction */
    const Hr__Kept *kept; /* the decision's kept texts; all empty if there are none */
    /* For the use of a twin (twin_uses.h), the texts and the issuer of the value that was
     * accepted.  Otherwise they are `kept` and "". */
    const Hr__Kept *accepted;
    const char *accepted_issuer;
    const char *new_value; /* the new value and its unit; "" if unknown or too long */
    /* whether the new value, a row of a revised culture's report, or an awaited report's
     * summary is critical */
    bool critical;
    bool reissued; /* whether the value was withdrawn and then published again */
    bool misfiled; /* whether it was withdrawn, or is being corrected, as another patient's */
    const char *impression; /* the new text of a narrative report, or "" */
    uint64_t by;            /* the newest leaf that recalls the report; 0: not known */
    uint64_t version;       /* The newest leaf of the report, which may also be a reissue. */
    uint64_t stamp;         /* changes when there is something new to acknowledge */
};

/* Whether the newest version only announces a correction that its issuer cannot publish yet. */
bool correction_is_only_announced(const struct correction *correction);

enum { RECALLED_AS_CORRECTED = 1, RECALLED_AS_WITHDRAWN }; /* `what` of a recall */

/* Return what the physician chose after the decisions of a USE row, or OUTCOME_NONE.  An
 * acceptance that Huren took back counts, because she may have acted on its value. */
unsigned correction_outcome(const struct network *network, struct store_txn *txn,
                            const struct recall_row *use);

enum { CORRECTION_VALUE_CHARS = 64, CORRECTION_NAME_BYTES = 256 };

/* The value that is kept of a test which was only awaited. */
#define CORRECTION_NO_RESULT " "

/* Whether the used row had no result.  Its state is CORRECTION_NONE, whatever follows it,
 * unless it was accepted, which releases up to 0.17.0 allowed. */
bool correction_lacked_result(const struct recall_row *use, const Hr__Kept *kept);

/* Return the correction state of the value that a RECALL_USE row refers to.  The result's
 * strings are allocated in `memory`. */
struct correction correction_of(const struct network *network, struct store_txn *txn,
                                const struct recall_row *use, struct pb_arena *memory);
/* Whether a physician who used the value has to be told of this correction. */
static inline bool
correction_matters(const struct correction *correction)
{
    return correction->state > CORRECTION_UNCHANGED;
}
/* Like correction_matters, but also true for a reissued value if it is critical or the
 * physician knows of its withdrawal. */
bool correction_is_news(const struct network *network, struct store_txn *txn,
                        const struct recall_row *use, const struct correction *correction);
/* Whether `state` means that this node has read the new version of the report. */
static inline bool
correction_was_compared(uint32_t state)
{
    return state >= CORRECTION_UNCHANGED && state <= CORRECTION_UNCOMPARED;
}
/* Return the name of a correction state in JSON. */
const char *correction_name(enum correction_state state);

/* Write the name of an item in the caller's language, or else its code.  Return `out`. */
const char *correction_item_name(const struct network *network, const char *code,
                                 char out[CORRECTION_NAME_BYTES]);

/* Return the clause that every notice of a misfiled report has, or "" for any other correction.
 * `code` is the used item; unless it is a laboratory test, the clause also speaks of images. */
const char *correction_misfiled_words(const struct network *network,
                                      const struct correction *correction, const char *code);

/* Return the name and telephone number of the hospital that issued a used value, or its code if
 * the charter does not list it. */
MUST_USE json_t *correction_contact(const struct network *network, struct store_txn *txn,
                                    const struct recall_row *use);

/* Return the name of correction->accepted_issuer, or "". */
const char *correction_used_from(const struct network *network,
                                 const struct correction *correction);

/* Write an item's value with its unit, or "" if that does not fit into `out`. */
void correction_value(const Hr__Item *item, char out[CORRECTION_VALUE_CHARS]);

/* Return when `person` acknowledged the current state of the correction, in Unix ms, or 0 if
 * not yet.  If `person` is "", an acknowledgement counts if it is by the deciding physician or
 * names no person; if the decision names no physician, any counts. */
uint64_t correction_read_ms(const struct network *network, struct store_txn *txn,
                            const struct recall_row *use, const struct correction *correction,
                            const char *person);

/* Whether `seen`, the states that a page showed (recall_seen_add), has this one or is "". */
bool correction_is_seen(const struct correction *correction, const char *seen);

/* An operator has told the use's physician of the correction's present state.  That ends the
 * operator's task, but acknowledges nothing for the physician.  The record *out has the time in
 * `at_ms`, and the operator in `item`. */
bool correction_was_told(const struct network *network, struct store_txn *txn,
                         const struct recall_row *use, const struct correction *correction,
                         struct recall_row *out);
enum status correction_note_told(const struct network *network, struct store_txn *txn,
                                 const struct recall_row *use,
                                 const struct correction *correction, const char *teller);

/* Record that `person` acknowledges the correction of this use, unless `seen` lacks its state
 * (correction_is_seen). */
MUST_USE enum status correction_note_use_read(const struct network *network,
                                              struct store_txn *txn,
                                              const struct recall_row *use, const char *person,
                                              const char *seen);

/* In the next three functions, the recall_row identifies a decision by its `exch_log` and
 * `exch`, and `origin` and `leaf` identify the report that the decision used. */

/* Whether the value that `decision` used has a correction that matters (correction_matters) and
 * is not acknowledged (correction_read_ms). */
bool correction_is_unread(const struct network *network, struct store_txn *txn,
                          const char *origin, uint64_t leaf, const struct recall_row *decision);
/* Record that `person` acknowledges the correction.  `read` is the decision's READ row, which
 * the caller is about to write.  If `seen` is not "", it lists the states that the person saw
 * (recall_seen_add), and any other state stays unread. */
MUST_USE enum status correction_note_read(const struct network *network, struct store_txn *txn,
                                          const char *origin, uint64_t leaf,
                                          struct recall_row *read, const char *person,
                                          const char *seen);
/* Return why the decision's value can no longer be recognized, or CALL_REASON_COUNT if it still
 * can.  `value` gets the new value. */
enum call_reason correction_refusal(const struct network *network, struct store_txn *txn,
                                    const char *origin, uint64_t leaf,
                                    const struct recall_row *decision,
                                    char value[CORRECTION_VALUE_CHARS]);

/* Get the kept texts of a used or shown value, including its patient.  Returns STATUS_NOT_FOUND
 * if there are none. */
MUST_USE enum status correction_texts(const struct network *network, struct store_txn *txn,
                                      const struct recall_row *use, struct pb_arena *memory,
                                      const Hr__Kept **out);
/* Store `followed`, the result of following up a correction, in the use's kept texts.  Nothing
 * is stored if they are missing or erased, or have no room for a value that was only shown.  If
 * the state has changed, the caller must also call unread_touch. */
MUST_USE enum status correction_put(const struct network *network, struct store_txn *txn,
                                    const struct recall_row *use, const Hr__Followed *followed);

#endif
