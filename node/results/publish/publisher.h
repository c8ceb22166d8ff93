/* publisher.h: publishes reports in our own log, inside one write transaction.
 *
 * For each message it finds the published versions of its results (ledger.h, standing.h), plans
 * the changes (plan.h), makes entries and records, and appends them in batches.  The caller
 * begins and commits the transaction and acknowledges only afterwards. */
#ifndef NODE_PUBLISH_PUBLISHER_H
#define NODE_PUBLISH_PUBLISHER_H

#include <string.h>

#include "node/core/ledger/ledger.h"
#include "node/core/ledger/returns.h"
#include "node/results/publish/obstacle.h"
#include "node/results/publish/publish.h"
#include "proto/pbcheck.h"
#include "store/store.h"

enum { PUBLISHER_BATCH = 512 };

/* An entry that is made and not yet appended. */
struct queued {
    struct publication made;
    struct ledger_row row;
    uint8_t held_key[KEY_BYTES];
    bool journaled; /* the entry carries items of the journal */
};

struct publisher {
    const struct publish_context *context;
    struct publish_context acting; /* `context` points here after publisher_act_for */
    struct store_txn *txn;
    uint32_t log;
    uint64_t next;     /* leaf of the next step */
    uint64_t returned; /* entries from here on may have come back (returned.h) */
    uint64_t older;    /* entries below may have incomplete rows (legacy_rows.h) */
    enum publish_summaries summaries; /* the context's, resolved before the first entry */
    bool merged;                      /* some patient was merged into another one (numbers.h) */
    bool erased;                      /* some patient was erased (erasure/erased_persons.h) */
    size_t count;                     /* queued */
    struct queued *queue;
    /* those of the queue, side by side, because each message searches them */
    uint8_t handles[PUBLISHER_BATCH][HANDLE_BYTES];
    uint64_t appended; /* entries in all */
    struct {
        uint8_t *bytes; /* a packed Journal; malloced */
        size_t count, room;
    } journal;     /* decisions that are not in an entry yet (journal/journal.h) */
    bool reopened; /* a restricted entry that came back has its report again (returned.h) */
    /* of the current message: */
    uint64_t numbers[LEDGER_NUMBERS_MAX]; /* the hospital's own numbers of the patient */
    size_t number_count;
    bool by_number;      /* they decide whose it is: it has no identifier, or was moved */
    bool explained;      /* see struct publish_message */
    bool uncoded;        /* some result has no item (uncoded.h) */
    bool opted_out;      /* its patient has opted out; admit() sets it */
    bool opt_out_grew;   /* the opt-out now covers a further identifier (opt_out_enforce) */
    bool holder_changed; /* one of its numbers stood for another identifier before */
    const char *reading; /* for its entries (readings.h); NULL: they inherit theirs */
    struct report_arena *arena;
    struct pb_arena opened; /* reports that stand */
    uint8_t *memory;        /* first block of `opened` */
    struct publish_step *steps;
    size_t step_count, step_room;
    int64_t said_s; /* when the message in hand was made; 0: not stated */
    bool refilled;  /* the message brought the report of an entry that a restore had lost */
    bool kept_out;  /* the message has a new result, but this hospital has left */
};

enum publish_outcome {
    PUBLISH_STEPS,         /* something was appended */
    PUBLISH_REPEAT,        /* exactly this is published already */
    PUBLISH_STALE,         /* a newer version is published, or it was withdrawn since */
    PUBLISH_PAST,          /* the same, and exactly this was published once */
    PUBLISH_NO_IDENTIFIER, /* no valid person-wide identifier: kept, not published */
    PUBLISH_NO_TIME,       /* no day of examination: kept, not published */
    PUBLISH_LEFT,          /* a new result of a hospital that has left: not published */
    PUBLISH_NOT_FED,       /* a new report that is not meant for this network */
    PUBLISH_QUEUED,        /* it waits until this network can publish (daemon/outbox.h) */
    PUBLISH_UNSAID,        /* it holds no verified result, and none of them was published */
    PUBLISH_WAITS,         /* a withdrawal of results that are not here: kept until they come */
    PUBLISH_ERASED,        /* the patient was erased since it was examined: not published */
    PUBLISH_TOO_OLD,       /* it is older than this hospital keeps results: not published */
    PUBLISH_MOVED_AWAY,  /* it corrects a report that stands under another patient (moved.h) */
    PUBLISH_NEEDS_CODES, /* it was resent, and the code map lacks its codes (returned.h) */
    PUBLISH_MERGED       /* the patient's number was merged, and it is not certain whom the
                            message means: not published */
};

/* What became of a message.  The publisher's `steps` list its entries until the next
 * message. */
struct publish_result {
    enum publish_outcome outcome;
    /* entries; without those that only publish again what did not change */
    size_t published, corrected, withdrawn;
    bool contradicts; /* a result has two values, or nobody can tell which one is meant */
    bool returns;     /* as in struct plan */
    bool is_partial;  /* it made entries, but some of its results were outdated or withdrawn */
    bool loses_value; /* it is new, and an earlier withdrawal kept out one of its values */
    bool leaves_rest; /* it withdraws some results, and others of their report remain */
    bool unheard;     /* it takes back or corrects what was erased: nobody can be told */
    /* With PUBLISH_NO_IDENTIFIER, this says why a known patient number was not enough. */
    enum obstacle unlinked;
};

/* Begin over the transaction, and return what the store said. */
MUST_USE enum status publisher_begin(struct publisher *p, const struct publish_context *c,
                                     struct store_txn *txn, uint32_t log);

/* Go on for a hosted clinic, or for the node's own institution with "". */
static inline void
publisher_act_for(struct publisher *p, const char *member)
{
    if (strcmp(p->context->member, member) != 0) {
        p->acting = *p->context;
        p->context = &p->acting;
        publish_act_for(&p->acting, member);
    }
}

/* Publish what one message says of one order.
 * A status that is not STATUS_OK concerns this report alone (*fatal false: nothing of it was
 * written, go on with the next), or is the store's (*fatal true: abort). */
MUST_USE enum status publisher_add(struct publisher *p, const struct publish_message *message,
                                   struct publish_result *result, bool *fatal);

/* Find the identifiers under which publisher_add would publish the results of a message.  There
 * are none if its patient is unknown or in doubt.  They live until the next message. */
MUST_USE enum status publisher_patient(struct publisher *p,
                                       const struct publish_message *message,
                                       const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX],
                                       size_t *count);

/* Append the queued entries and the journal; call before the commit. */
MUST_USE enum status publisher_flush(struct publisher *p);
void publisher_end(struct publisher *p); /* frees; does not commit */

/* ---- for the other files of this room ---- */

/* Forget the message before.  What it left in the publisher's arenas is freed. */
void publisher_forget(struct publisher *p);

/* Publish the results of `m`, whose numbers are in the publisher, for these identifiers, and
 * withdraw the given leaves, where they stood under another patient.  Statuses as
 * publisher_add. */
MUST_USE enum status publisher_move(struct publisher *p, const struct publish_message *m,
                                    bool held, const Hr__Identifier *const *ids, size_t count,
                                    const uint64_t *leaves, size_t leaf_count);

#endif
