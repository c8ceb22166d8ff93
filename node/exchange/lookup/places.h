/* places.h: finds a patient's entries in logs of which this node holds only the digests.
 *
 * Source: DESIGN 9.  A digest (node/core/digest) gives the position, or place, at which a
 * patient's token may be.  The node sends a holder of the log that place and a hash of the
 * token, keyed with a random number.  The holder hashes the token at that place likewise, and
 * returns the patient's entries with proofs only if both agree.  A holder thus learns nothing
 * about an unknown patient, and a false positive (one in 16 million) reveals nobody else's
 * results.
 *
 * The issuer is asked first.  If it is silent or denies the match, a witness of the log is
 * asked.  The code is pure and reads a snapshot of the store. */
#ifndef NODE_LOOKUP_PLACES_H
#define NODE_LOOKUP_PLACES_H

#include "crypto/tlog/origin.h"
#include "node/core/digest/collection.h"
#include "node/core/digest/make.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/entry_proof.h"
#include "proto/pbcheck.h"

enum {
    PLACES_NUMBER_BYTES = 16,
    PLACES_SOUGHT_MAX = 64, /* the most patient tokens in one request */
    PLACES_EACH_MAX = 64,   /* the most digests named per token; older ones are left out */
    PLACES_ENTRIES_MAX = 2048
};

/* These are the values of PlacesTell.found, one for each token of the question. */
enum { PLACE_MATCHES = 1, PLACE_OF_ANOTHER = 2, PLACE_UNKNOWN = 3 };

/* ---- asking ---- */

enum places_state {
    PLACES_OPEN,   /* No holder has sent the entries or denied the match yet. */
    PLACES_DENIED, /* A holder says that the match in the digest is another patient's. */
    PLACES_FOUND   /* The entries have arrived. */
};

struct places_sought {
    size_t token; /* index in places.tokens */
    enum places_state state;
};

/* The question to the holders of one log. */
struct places_question {
    char origin[ORIGIN_CHARS_MAX + 1];
    char institution[INSTITUTION_CHARS_MAX + 1]; /* the author of the log */
    /* the range of this log's hits in places.hits */
    size_t first, count;
    size_t sought_count;
    struct places_sought sought[PLACES_SOUGHT_MAX];
};

/* The state of the search for one patient in the digests of one network. */
struct places {
    size_t token_count;
    struct token *tokens;
    struct digest_hits hits;
    size_t question_count;
    struct places_question *questions;
    size_t found_count, found_room;
    struct elsewhere *found; /* the entries received; places_sort orders them by origin */
    size_t left_out;
    struct pb_box memory; /* the arena for the data of the entries in `found` */
};

/* Search the digests for a patient's results that were published from `from_s` on and examined
 * in these quarters. *out is NULL if there is no hit outside the logs stored here; otherwise
 * free it with places_free.  Return STATUS_OK, STATUS_NO_MEMORY, or a status of the store. */
MUST_USE enum status places_search(struct store_txn *txn, const char *network,
                                   const struct patient_keys *patients, size_t patient_count,
                                   uint32_t quarter_first, uint32_t quarter_last,
                                   int64_t from_s, struct places **out);
void
places_free(struct places *places); /* Wipe the tokens and free `places`, which may be NULL. */

/* Write the message (PlacesAsk) that asks for what is not found yet. */
MUST_USE enum status places_ask(const struct places *places,
                                const struct places_question *question,
                                const uint8_t number[PLACES_NUMBER_BYTES], uint8_t *out,
                                size_t max, size_t *count);

/* Return whether `note` is a validly signed checkpoint of the log `origin`. */
typedef bool (*places_head_fn)(void *ctx, const char *origin, struct view note);

/* Read an untrusted answer and update the states in question->sought.  *contradicts is set if
 * it has entries that an earlier answer denied.  After a failure, nothing of the answer is
 * kept.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  the peer does not hold this log.
 * STATUS_MALFORMED, STATUS_BAD_PROOF, STATUS_NO_MEMORY */
MUST_USE enum status places_take(struct places *places, struct places_question *question,
                                 struct view message, struct view raw, places_head_fn is_head,
                                 void *ctx, bool *contradicts);

/* Return whether a token is still unanswered.  With `denied`, a denied token counts too. */
bool places_open(const struct places_question *question, bool denied);

/* Bring what was found into the order that candidates_find_all wants. */
void places_sort(struct places *places);

/* ---- answering (places_answer.c) ---- */

/* An LRU cache of the tokens of digests that peers have asked about.  Zero it before use. */
enum { PLACES_CACHED_MAX = 64 };
struct places_cached {
    uint32_t log;
    uint64_t leaf, used;
    struct digest_tokens tokens;
};
struct places_cache {
    uint64_t clock;
    struct places_cached at[PLACES_CACHED_MAX];
};
void places_cache_free(struct places_cache *cache);

/* The answer, malloced; free it with places_told_free whatever the status. */
struct places_told {
    uint8_t *message, *raw;
    size_t message_count, raw_count;
    uint64_t entries; /* log entries read to rebuild the tokens of digests */
};
void places_told_free(struct places_told *told);

/* Answer a question about a log that this node holds.
 *
 * STATUS_OK         there is an answer, perhaps a refusal.
 * STATUS_MALFORMED  the question is malformed.
 * STATUS_NO_MEMORY, or a status of the store. */
MUST_USE enum status places_answer(struct store_txn *txn, const char *network,
                                   struct places_cache *cache, struct view message,
                                   struct places_told *out);

/* Hash a token with the question's random number, which is the form in which it is sent. */
void places_key(const uint8_t number[PLACES_NUMBER_BYTES], const struct token *token,
                uint8_t out[TOKEN_BYTES]);

#endif
