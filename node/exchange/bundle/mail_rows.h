/* bundle/mail_rows.h: how the rows of letters are named and written; only for mail.c and
 * mail_posted.c. */
#ifndef NODE_BUNDLE_MAIL_ROWS_H
#define NODE_BUNDLE_MAIL_ROWS_H

#include <string.h>

#include "node/exchange/bundle/mail.h"
#include "node/exchange/bundle/pieces.h"
#include "store/spaces.h"

/* Rows of SPACE_MAIL.  Texts end with a zero byte where more follows.
 *   B [sender]            bytes of letters between others: of this sender, or of all
 *   C                     the latest time that a state of another member showed
 *   G from                when the newest list that came from this member was written
 *   H to                  the last list that a letter held (mail_is_news): hash, and when
 *   L to, from, number    a letter that waits: when it was written, and its frame
 *   N to                  the number of our last letter, and its exchange log
 *   P to, hash            a frame that waits for our next letter: since when, and the frame
 *   S to                  since when something waits that no letter holds
 *   R from                numbers that were taken: when, up to which one, and more */
enum {
    BYTES = 'B',
    CLOCK = 'C',
    CAME = 'G',
    LIST = 'H',
    LETTER = 'L',
    NUMBER = 'N',
    POSTED = 'P',
    LEFT = 'S',
    TAKEN = 'R',
    DATE_BYTES = 8,
    LETTER_HEAD_BYTES = DATE_BYTES + FRAME_LENGTH_BYTES,
    TAKEN_HEAD_BYTES = 8 + 8
};
#define DAY_MS INT64_C(86400000)
static_assert(LETTER_HEAD_BYTES + FRAME_BYTES_MAX <= PIECES_BYTES_MAX, "letters fit");

typedef uint8_t row_name[STORE_KV_NAME_BYTES_MAX];

/* The name of a row that has a text, and perhaps more after it. */
static inline struct view
name_of(char kind, const char *text, bool more, row_name out)
{
    size_t n = strlen(text);
    out[0] = (uint8_t)kind;
    memcpy(out + 1, text, n + 1);
    return (struct view){out, 1 + n + more};
}

/* A time, and the bytes that a frame has in a stream: malloced. */
uint8_t *mail_encode(const struct frame *f, uint64_t at_ms, size_t *count);

/* How much waits for our next letter to this member: added to *bytes. */
MUST_USE enum status mail_posted_bytes(struct store_txn *txn, const struct mail_place *p,
                                       const char *to, uint64_t *bytes);

/* Give up frames for which no letter was written, mostly because their addressee left. */
MUST_USE enum status mail_posted_tidy(struct store_txn *txn, const struct mail_place *p,
                                      uint64_t oldest_ms);

#endif
