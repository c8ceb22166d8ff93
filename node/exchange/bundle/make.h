/* bundle/make.h: writes down one side of a session.
 *
 * Source: proto/FORMATS.md, Bundles.  The machine that syncs logs (node/core/gossip/sync.h)
 * runs against our own store as if it were the recipients' copy; each of its asks is written
 * with the answer that a member would get (node/core/gossip/range.h).  So nothing here decides
 * what may be given or what is believed.  Pure. */
#ifndef NODE_BUNDLE_MAKE_H
#define NODE_BUNDLE_MAKE_H

#include "crypto/tlog/origin.h"
#include "node/core/gossip/range.h"
#include "node/exchange/bundle/base.h"
#include "node/exchange/bundle/file.h"
#include "node/exchange/bundle/mail.h"

/* A part has room for this at least. */
enum { BUNDLE_PART_BYTES_MIN = 4 * 1024 * 1024 };

/* What a bundle is made from, and how far it has come.  The first fields are the caller's. */
struct bundle_making {
    struct store *store; /* read in many short snapshots */
    const struct charter *charter;
    const struct bundle_state *own; /* the state that its maker signed for it */
    const struct bundle_base *base;
    const char *readers;      /* the recipients, with commas between them */
    struct range_asker asker; /* what every recipient may have */
    bool only_charter;        /* The recipients' keys are revoked. */
    uint64_t part_bytes;      /* of one part; BUNDLE_PART_BYTES_MIN or more */
    /* what was written so far */
    uint64_t logs, entries, records, letters;
    uint64_t damaged; /* logs of which our own store cannot give all: run huren audit verify */
    /* private: where the next part goes on */
    bool begun;
    unsigned letter_laps;    /* 2: all letters were written */
    struct mail_name letter; /* the last one of this lap */
    char log[ORIGIN_CHARS_MAX + 1];
    bool in_log, in_records;
    uint64_t from;
    bool logs_done;
    size_t digests_of; /* the member whose digests are next, */
    uint64_t digests_after;
};

/* Write the next part.  *done: it was the last one.
 *
 * STATUS_OK, STATUS_NO_MEMORY, or a status of the store or the writer. */
MUST_USE enum status bundle_make(struct bundle_making *m, struct bundle_writer *w, bool *done);

#endif
