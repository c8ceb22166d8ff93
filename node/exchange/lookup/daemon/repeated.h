/* lookup/daemon/repeated.h: an examination was made although a result of it had been decided
 * on.  The first own result of that patient and item that was examined after the decision, and
 * within REPEATED_DAYS of it, becomes an entry `Repeated`.  If it is published before the first
 * outcome of the decision is entered, the outcome finds it; else the outcome leaves a row for
 * it.  The row expires after REPEATED_KEPT_DAYS, which leaves time for a late import.  A second
 * reading of the other hospital's images or slides is no repeat.  A result that follows a later
 * justified repeat is logged only against the repeats.  A report that another member
 * requested follows no decision here. */
#ifndef NODE_ENGINE_REPEATED_H
#define NODE_ENGINE_REPEATED_H

#include "node/core/engine/core.h"
#include "node/results/publish/publisher.h"

enum { REPEATED_DAYS = 30, REPEATED_KEPT_DAYS = 90 };

/* A decision with an outcome. */
struct repeated_row {
    char type[IDENTIFIER_CHARS_MAX + 1], value[IDENTIFIER_CHARS_MAX + 1]; /* of the patient */
    char item[CODE_CHARS_MAX + 1]; /* what the doctor wanted to order */
    uint32_t log;                  /* the Decided entry */
    uint64_t entry;
    const char *member; /* the hosted member that decided, or "" */
    uint64_t at_ms;     /* of the decision */
    uint8_t side;       /* enum value_side of the result decided on */
    /* Such a row gets no entry `Repeated`.  It only lets the acceptance be ended. */
    bool on_paper;
};

/* Log the own result, or wait for it from the transaction that writes the outcome on. */
MUST_USE enum status engine_repeated_expect(struct network *n, struct store_txn *txn,
                                            const struct repeated_row *row);

/* The outcome was undone: wait for no result any more. */
MUST_USE enum status engine_repeated_forget(struct network *n, struct store_txn *txn,
                                            const struct repeated_row *row);

/* Visit each row that has the member, patient, item and `on_paper` of `like`.  The visitor gets
 * `like` with that row's log and entry, and may forget it. */
typedef enum status repeated_visitor(void *ctx, struct store_txn *txn,
                                     const struct repeated_row *row);
MUST_USE enum status engine_repeated_each(struct network *n, struct store_txn *txn,
                                          const struct repeated_row *like,
                                          repeated_visitor *visit, void *ctx);

/* A new entry of our own log, `leaf`, has these results: log the decisions that they follow.
 * An acceptance whose value is in question is ended instead (acceptance.h). */
MUST_USE enum status engine_repeated_look(struct network *n, struct store_txn *txn,
                                          const struct publish_step *step, uint64_t leaf);

#endif
