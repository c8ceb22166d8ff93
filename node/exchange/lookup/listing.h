/* listing.h: the first request of a look-up, for the keys of private summaries (DESIGN 9).
 *
 * The request names one leaf under each of the patient's pseudonyms, and never the order.  The
 * answer has an item for each entry up to those leaves of which the issuer says something. */
#ifndef NODE_LOOKUP_LISTING_H
#define NODE_LOOKUP_LISTING_H

#include "node/core/logs/candidates.h"
#include "node/exchange/lookup/disclosure.h"
#include "proto/log.pb-c.h"

enum listed {
    LISTED_SILENT, /* The issuer has not answered.  This value is never sent. */
    LISTED_KEY,
    /* Restricted by its content, an opt-out or a pending erasure; the listing does not say
     * which. */
    LISTED_RESTRICTED,
    LISTED_WITHDRAWN,
    /* The issuer refused, or omitted the entry from its answer.  This value is never sent. */
    LISTED_NOT
};

/* The wire format of what an issuer says about one log entry. */
struct listing_item {
    uint8_t pseudonym;      /* index in Answered.listed */
    uint8_t leaf[8];        /* the leaf index, big-endian */
    uint8_t listed;         /* a value of enum listed */
    uint8_t key[KEY_BYTES]; /* all zero unless LISTED_KEY */
};

enum { LISTING_PSEUDONYMS_MAX = 64, LISTING_ITEMS_MAX = CANDIDATES_LOG_MAX };

/* ---- the issuer ---- */

struct listing {
    struct listing_item *at; /* malloced array of `count` items */
    size_t count, room;
    uint32_t keys, withheld; /* the counts for Answered.summaries and Answered.unlisted */
};

/* Answer Asked.listing.  Leaves of another log than `origin` get no items.  Free out->at
 * whatever the status. */
MUST_USE enum status listing_answer(const struct disclosure_request *request,
                                    const char *origin, const uint8_t ledger_key[KEY_BYTES],
                                    const Hr__Asked *asked, struct listing *out);

/* ---- the requester ---- */

/* In the functions below, an issuer is identified by the string in candidate.holder. */

/* Return the next issuer, in strcmp order after `after`, from which summary keys are needed, or
 * NULL.  Start with "". */
const char *listing_next_issuer(const struct candidates *found, const char *after);

/* For each pseudonym, store in `out` the issuer's newest entry that lacks its summary key,
 * newest first, and return the count.  With `only_corrections`, skip the first versions of
 * reports. */
size_t listing_wanted(const struct candidates *found, const char *issuer, bool only_corrections,
                      const struct candidate *out[LISTING_PSEUDONYMS_MAX]);

/* Apply an issuer's listing to the candidates.  `answered` is NULL if the issuer refused.
 * Return false if the items are malformed. */
bool listing_take(struct candidates *found, const struct patient_keys *patients,
                  const char *issuer, const Hr__Answered *answered, struct view items);

/* Return whether the issuer gave no summary key for a report, and so would give no record
 * either. */
static inline bool
listing_is_withheld(const struct candidate *candidate)
{
    return candidate->closed && candidate->listed != LISTED_KEY;
}

#endif
