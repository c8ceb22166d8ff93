/* lookup/places_answer.c: answers a peer's question about places in a digest (places.h). */
#include "proto/base.h"
#include <sodium.h>

#include "node/exchange/lookup/places.h"
#include "proto/bigend.h"
#include "proto/list.h"
#include "proto/wire.pb-c.h"
#include "store/index.h"
#include "store/log.h"

enum {
    RAW_BYTES_MAX = FRAME_BYTES_MAX - MESSAGE_BYTES_MAX - 4096,
    /* One question may read the tokens of this many digests from the log, at about 50 ms each.
       They stay in the cache, so a repeated question gets further. */
    READ_MAX = 8
};

/* The state while this node answers one PlacesAsk request. */
struct answering {
    struct store_txn *txn;
    struct places_cache *cache;
    struct places_told *out;
    struct store_log log;
    uint64_t size; /* Only entries below this index may be served. */
    size_t read;   /* digests whose tokens were read from the log */
    size_t room;
    uint32_t left_out;
    struct view note; /* the signed checkpoint of the entry that was appended last */
};

void
places_cache_free(struct places_cache *cache)
{
    for (size_t i = 0; i < PLACES_CACHED_MAX; i++) {
        digest_tokens_free(&cache->at[i].tokens);
    }
    memset(cache, 0, sizeof *cache);
}

void
places_told_free(struct places_told *told)
{
    free(told->message);
    free(told->raw);
    memset(told, 0, sizeof *told);
}

/* Get the tokens of the digest at `leaf` from the cache or the log.  *out is NULL if there is
 * no usable digest.  STATUS_BUSY means that the question has used up READ_MAX. */
static enum status
tokens_of(struct answering *answering, uint64_t leaf, const struct digest_tokens **out)
{
    struct places_cache *cache = answering->cache;
    struct places_cached *oldest = &cache->at[0];
    struct digest_entry digest_entry;
    struct view entry;
    *out = NULL;
    for (size_t i = 0; i < PLACES_CACHED_MAX; i++) {
        struct places_cached *one = &cache->at[i];
        if (one->used > 0 && one->log == answering->log.id && one->leaf == leaf) {
            one->used = ++cache->clock;
            *out = &one->tokens;
            return STATUS_OK;
        }
        oldest = one->used < oldest->used ? one : oldest;
    }

    enum status st = store_entry_get(answering->txn, answering->log.id, leaf, &entry);
    THEN(st, digest_read(entry, &digest_entry));
    if (st == STATUS_NOT_FOUND || st == STATUS_MALFORMED) {
        return STATUS_OK;
    }

    TRY(st);
    if (digest_entry.to > answering->size) {
        return STATUS_OK;
    }

    if (answering->read == READ_MAX) {
        return STATUS_BUSY;
    }

    answering->read++;
    answering->out->entries += digest_entry.to - digest_entry.from;

    digest_tokens_free(&oldest->tokens);
    oldest->used = 0;
    st = digest_tokens(answering->txn, answering->log.id, digest_entry.from, digest_entry.to,
                       &oldest->tokens);
    if (st == STATUS_OK) {
        oldest->log = answering->log.id;
        oldest->leaf = leaf;
        oldest->used = ++cache->clock;
        *out = &oldest->tokens;
    }
    return st == STATUS_TOO_BIG ? STATUS_OK : st;
}

/* ---- entries ---- */

struct leaves {
    uint32_t log;
    size_t count;
    uint64_t at[PLACES_ENTRIES_MAX];
};

static bool
take_leaf(void *context, uint32_t log, uint64_t leaf)
{
    struct leaves *leaves = context;
    if (log == leaves->log && leaves->count < PLACES_ENTRIES_MAX) {
        leaves->at[leaves->count++] = leaf;
    }
    return true;
}

static int
newest_first(const void *a, const void *b)
{
    uint64_t one = *(const uint64_t *)a, other = *(const uint64_t *)b;
    return one > other ? -1 : one < other;
}

/* Append an entry with its proof to the answer, or set *full if it does not fit. */
static enum status
append_entry(struct answering *answering, uint64_t leaf, bool *full)
{
    struct places_told *told = answering->out;
    size_t count;
    list_grow(&told->raw, &answering->room, told->raw_count + 4 + PROVEN_BYTES_MAX, 1);
    struct view note;
    enum status st =
        proven_write(answering->txn, answering->log.id, leaf, false, answering->note,
                     told->raw + told->raw_count + 4, PROVEN_BYTES_MAX, &count, &note);
    *full = st == STATUS_TOO_BIG ||
            (st == STATUS_OK && told->raw_count + 4 + count > (size_t)RAW_BYTES_MAX);
    if (st == STATUS_OK && !*full) {
        put_be32(told->raw + told->raw_count, (uint32_t)count);
        told->raw_count += 4 + count;
        answering->note = note;
    }

    /* An entry is skipped if it is so new that no signed checkpoint covers it yet. */
    return st == STATUS_TOO_BIG || st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Append this patient's entries, the newest first, and count those that do not fit. */
static enum status
append_entries(struct answering *answering, const struct token *token)
{
    struct leaves *leaves = xcalloc(1, sizeof *leaves);
    bool more = false, full = false;
    leaves->log = answering->log.id;
    enum status st = store_index_newest(answering->txn, token->bytes, PLACES_ENTRIES_MAX / 2,
                                        take_leaf, leaves, &more);
    list_sort(leaves->at, leaves->count, sizeof leaves->at[0], newest_first);
    for (size_t i = 0; st == STATUS_OK && i < leaves->count; i++) {
        const bool repeated = i > 0 && leaves->at[i] == leaves->at[i - 1];
        if (leaves->at[i] >= answering->size || repeated) {
            continue;
        }
        if (!full) {
            st = append_entry(answering, leaves->at[i], &full);
        }
        answering->left_out += full;
    }

    answering->left_out += more && leaves->count >= PLACES_ENTRIES_MAX / 2;
    free(leaves);
    return st;
}

/* ---- the answer ---- */

/* Compare one hashed token with the tokens at its places.  At the first match, append that
 * patient's entries to the answer. */
static enum status
answer_sought(struct answering *answering, const Hr__PlacesAsk *ask, const Hr__Sought *sought,
              uint32_t *found)
{
    *found = PLACE_UNKNOWN;
    for (size_t i = 0; i < sought->n_digests; i++) {
        const struct digest_tokens *tokens;
        uint8_t key[TOKEN_BYTES];
        if (sought->digests[i] >= answering->size) {
            continue;
        }
        TRY(tokens_of(answering, sought->digests[i], &tokens));
        if (tokens == NULL || sought->places[i] >= tokens->count) {
            continue;
        }
        const struct token token = tokens->at[sought->places[i]];
        places_key(ask->number.data, &token, key);
        if (sodium_memcmp(key, sought->token.data, TOKEN_BYTES) == 0) {
            *found = PLACE_MATCHES;
            return append_entries(answering, &token);
        }
        *found = PLACE_OF_ANOTHER;
    }
    return STATUS_OK;
}

static bool
is_well_formed(const Hr__PlacesAsk *ask)
{
    bool good = ask->number.len == PLACES_NUMBER_BYTES && ask->n_sought <= PLACES_SOUGHT_MAX;
    for (size_t i = 0; good && i < ask->n_sought; i++) {
        const Hr__Sought *sought = ask->sought[i];
        good = sought->token.len == TOKEN_BYTES && sought->n_digests == sought->n_places &&
               sought->n_digests <= PLACES_EACH_MAX;
    }
    return good;
}

static enum status
find_log(struct answering *answering, const char *network, const char *name)
{
    struct origin origin;
    enum status st = origin_parse(text_view(name), &origin);
    if (st != STATUS_OK || origin.log != ORIGIN_PUB || strcmp(origin.network, network) != 0) {
        return STATUS_NOT_FOUND;
    }
    st = store_log_find(answering->txn, text_view(name), &answering->log);
    bool frozen = (answering->log.flags & STORE_LOG_FROZEN) != 0 &&
                  answering->log.serve_to < answering->log.size;
    answering->size = frozen ? answering->log.serve_to : answering->log.size;
    return st;
}

enum status
places_answer(struct store_txn *txn, const char *network, struct places_cache *cache,
              struct view message, struct places_told *out)
{
    struct pb_box box;
    struct answering answering = {.txn = txn, .cache = cache, .out = out};
    uint32_t found[PLACES_SOUGHT_MAX];
    Hr__PlacesTell tell = HR__PLACES_TELL__INIT;
    memset(out, 0, sizeof *out);
    enum status st = pb_open(&box, &hr__places_ask__descriptor, message, MESSAGE_BYTES_MAX);
    const Hr__PlacesAsk *ask = box.message;
    if (st == STATUS_OK && !is_well_formed(ask)) {
        st = STATUS_MALFORMED;
    }

    THEN(st, find_log(&answering, network, ask->origin));

    for (size_t i = 0; st == STATUS_OK && i < ask->n_sought; i++) {
        st = answer_sought(&answering, ask, ask->sought[i], &found[i]);
        if (st == STATUS_BUSY) { /* Some places were not compared, so nothing is denied. */
            found[i] = PLACE_UNKNOWN;
            st = STATUS_OK;
        }
        tell.n_found++;
    }

    tell.found = found;
    tell.left_out = answering.left_out;
    if (st == STATUS_NOT_FOUND) { /* This node does not hold the log. */
        tell = (Hr__PlacesTell)HR__PLACES_TELL__INIT;
        tell.status = (uint32_t)st;
        st = STATUS_OK;
    }

    if (st == STATUS_OK) {
        size_t room = hr__places_tell__get_packed_size(&tell);
        out->message = xmalloc(room + 1);
        st = pb_pack(&tell.base, out->message, room, &out->message_count);
    }

    pb_close(&box);
    return st;
}
