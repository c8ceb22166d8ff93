#include "crypto/summary.h"

#include "proto/base.h"
#include <sodium.h>

#include "crypto/blake2b.h"

enum { STREAM_BYTES = 64 };
static_assert(SUMMARY_BYTES_MAX - SUMMARY_TAG_BYTES <= STREAM_BYTES, "one block is the stream");

void
summary_key(const uint8_t ledger_key[KEY_BYTES], const struct hash *sealed,
            uint8_t out[KEY_BYTES])
{
    const struct view parts[] = {text_view("huren summary v1"), {sealed->bytes, HASH_BYTES}};
    blake2b_parts(ledger_key, parts, 2, out, KEY_BYTES);
}

static void
make_tag(const uint8_t *key, const uint8_t *brief_key, struct view plain,
         uint8_t out[SUMMARY_TAG_BYTES])
{
    const struct view parts[] = {text_view("T"), {brief_key, KEY_BYTES}, plain};
    blake2b_parts(key, parts, 3, out, SUMMARY_TAG_BYTES);
}

/* Encrypt or decrypt the bytes behind the tag. */
static void
apply_stream(const uint8_t *key, const uint8_t *brief_key, struct summary *summary)
{
    const struct view parts[] = {
        text_view("S"), {brief_key, KEY_BYTES}, {summary->bytes, SUMMARY_TAG_BYTES}};
    uint8_t stream[STREAM_BYTES];
    blake2b_parts(key, parts, 3, stream, sizeof stream);
    for (size_t i = SUMMARY_TAG_BYTES; i < summary->count; i++) {
        summary->bytes[i] ^= stream[i - SUMMARY_TAG_BYTES];
    }
    sodium_memzero(stream, sizeof stream);
}

static struct view
body_of(const struct summary *summary)
{
    return (struct view){summary->bytes + SUMMARY_TAG_BYTES,
                         (size_t)summary->count - SUMMARY_TAG_BYTES};
}

enum status
summary_seal(const struct brief *brief, const struct changed_rows *changed,
             const uint8_t key[KEY_BYTES], const uint8_t brief_key[KEY_BYTES],
             struct summary *out)
{
    *out = (struct summary){.count = SUMMARY_BYTES};
    TRY(brief_encode(brief, out->bytes + SUMMARY_TAG_BYTES));
    if (changed != NULL) {
        memcpy(out->bytes + SUMMARY_BYTES, changed, sizeof *changed);
        out->count = SUMMARY_BYTES_MAX;
    }
    make_tag(key, brief_key, body_of(out), out->bytes);
    apply_stream(key, brief_key, out);
    return STATUS_OK;
}

bool
summary_open(const struct summary *summary, const uint8_t key[KEY_BYTES],
             const uint8_t brief_key[KEY_BYTES], struct brief *brief,
             struct changed_rows *changed)
{
    struct summary plain = {.count = summary->count};
    uint8_t tag[SUMMARY_TAG_BYTES];
    if (plain.count != SUMMARY_BYTES && plain.count != SUMMARY_BYTES_MAX) {
        return false;
    }

    memcpy(plain.bytes, summary->bytes, plain.count);
    apply_stream(key, brief_key, &plain);
    make_tag(key, brief_key, body_of(&plain), tag);
    const bool opened = sodium_memcmp(tag, plain.bytes, sizeof tag) == 0 &&
                        plain.bytes[SUMMARY_BYTES] <= sizeof changed->bits &&
                        brief_decode(plain.bytes + SUMMARY_TAG_BYTES, brief) == STATUS_OK;
    if (opened) {
        memcpy(changed, plain.bytes + SUMMARY_BYTES, sizeof *changed);
    }

    sodium_memzero(&plain, sizeof plain);
    return opened;
}
