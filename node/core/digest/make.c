#include "node/core/digest/make.h"

#include "proto/base.h"

#include "node/core/logs/candidates.h"
#include "node/core/logs/reader.h"
#include "store/log.h"

static enum status
collect(digest_source_fn source, void *context, struct view origin, uint64_t from, uint64_t to,
        struct digest_tokens *out)
{
    *out = (struct digest_tokens){.at = NULL};
    if (from > to || to - from > DIGEST_ENTRIES_MAX) {
        return STATUS_TOO_BIG;
    }
    out->at = xmalloc((to - from + 1) * sizeof *out->at);
    for (uint64_t i = from; i < to; i++) {
        struct view entry;
        TRY(source(context, i, &entry));
        out->count += candidates_handle_of(origin, entry, out->at[out->count].bytes);
    }
    out->count = digest_sort(out->at, out->count);
    return out->count > DIGEST_TOKENS_MAX ? STATUS_TOO_BIG : STATUS_OK;
}

enum status
digest_tokens(struct store_txn *txn, uint32_t log, uint64_t from, uint64_t to,
              struct digest_tokens *out)
{
    struct reader reader = {.txn = txn, .log = log};
    struct store_log row;
    *out = (struct digest_tokens){.at = NULL};
    TRY(store_log_get(txn, log, &row));
    if (to > row.size) {
        return STATUS_NOT_FOUND;
    }
    return collect(reader_entry, &reader, row.origin, from, to, out);
}

void
digest_tokens_free(struct digest_tokens *tokens)
{
    free(tokens->at);
    *tokens = (struct digest_tokens){.at = NULL};
}

/* Encode `tokens` as a newly allocated set, and put the token count and the set's hash into
 * *entry. */
static void
make_set(const struct digest_tokens *tokens, struct digest_entry *entry, uint8_t **set,
         size_t *count)
{
    *count = digest_set_bytes(tokens->count);
    *set = xmalloc(*count);
    digest_set_make(tokens->at, tokens->count, *set);
    entry->count = (uint32_t)tokens->count;
    sha256(*set, *count, &entry->hash);
}

enum status
digest_make(struct store_txn *txn, uint32_t log, uint64_t from, uint64_t to, int64_t since_s,
            int64_t until_s, struct digest_made *out)
{
    struct digest_tokens tokens;
    struct digest_entry entry = {
        .from = from, .to = to, .since_s = since_s, .until_s = until_s};
    memset(out, 0, sizeof *out);
    enum status st = digest_tokens(txn, log, from, to, &tokens);
    if (st == STATUS_OK) {
        make_set(&tokens, &entry, &out->set, &out->set_count);
        out->entry_count = digest_write(&entry, out->entry);
    }
    digest_tokens_free(&tokens);
    return st;
}

void
digest_made_free(struct digest_made *made)
{
    free(made->set);
    memset(made, 0, sizeof *made);
}

enum status
digest_check(const struct digest_entry *entry, uint64_t leaf, struct view origin,
             digest_source_fn source, void *context)
{
    struct digest_tokens tokens = {.at = NULL};
    struct digest_entry again = {.count = 0};
    uint8_t *set = NULL;
    size_t count;
    enum status st = entry->to > leaf ? STATUS_TOO_BIG : STATUS_OK;
    THEN(st, collect(source, context, origin, entry->from, entry->to, &tokens));
    if (st == STATUS_OK) {
        make_set(&tokens, &again, &set, &count);
    }

    bool same = again.count == entry->count && hash_equal(&again.hash, &entry->hash);

    /* A digest is also false if its range exceeds a limit or reaches past its own leaf. */
    st = st == STATUS_TOO_BIG || (st == STATUS_OK && !same) ? STATUS_BAD_PROOF : st;
    digest_tokens_free(&tokens);
    free(set);
    return st;
}

enum status
digest_verify(struct store_txn *txn, uint32_t log, uint64_t leaf,
              const struct digest_entry *entry)
{
    struct reader reader = {.txn = txn, .log = log};
    struct store_log row;
    TRY(store_log_get(txn, log, &row));
    return digest_check(entry, leaf, row.origin, reader_entry, &reader);
}
