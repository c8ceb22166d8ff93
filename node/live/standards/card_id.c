#include "node/live/standards/card_id.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "crypto/sha256.h"

/* A UUID of version 8 (RFC 9562): log 32 bits, first entry 32, checksum 16, and 40 of `which`,
 * whose lowest bit is always set; one bit of the variant tells a card from its suggestion. */
enum { ENTRY_BITS = 32 };

bool
card_id_add(struct card_id *id, const char *decision)
{
    unsigned log;
    uint64_t entry;
    if (sscanf(decision, "%8x/%" SCNu64, &log, &entry) != 2 || entry >> ENTRY_BITS != 0) {
        return false;
    }
    if (id->which == 0) {
        id->log = log;
        id->first = entry;
    }
    uint64_t back = entry < id->first ? id->first - entry : 0;
    if (log != id->log || back >= CARD_DECISIONS_MAX ||
        id->which >> (CARD_DECISIONS_MAX - back) != 0 ||
        entry + back - id->first >= CARD_DECISIONS_MAX) {
        return false;
    }
    id->which <<= back;
    id->first -= back;
    id->which |= (uint64_t)1 << (entry - id->first);
    return true;
}

static unsigned
checksum(const struct card_id *id, struct view caller)
{
    char text[64];
    struct hash h;
    int count = snprintf(text, sizeof text, "card %x %" PRIx64 " %" PRIx64, (unsigned)id->log,
                         id->first, id->which);
    sha256_2(caller, (struct view){(const uint8_t *)text, (size_t)count}, &h);
    return (unsigned)h.bytes[0] << 8 | h.bytes[1];
}

void
card_id_write(const struct card_id *id, struct view caller, bool suggestion,
              char out[CARD_ID_CHARS])
{
    unsigned sum = checksum(id, caller);
    snprintf(out, CARD_ID_CHARS, "%08x-%04x-8%03x-%c%x%02x-%02x%010" PRIx64, (unsigned)id->log,
             (unsigned)(id->first >> 16 & 0xffff), (unsigned)(id->first >> 4 & 0xfff),
             suggestion ? 'b' : 'a', (unsigned)(id->first & 0xf), sum >> 8 & 0xff, sum & 0xff,
             id->which >> 1 & UINT64_C(0xffffffffff));
}

enum card_id_kind
card_id_read(const char *text, struct view caller, struct card_id *out)
{
    unsigned log, high, middle, low, sum_high, sum_low;
    uint64_t which;
    int end = 0;
    if (strlen(text) != CARD_ID_CHARS - 1 ||
        strspn(text, "0123456789abcdefABCDEF-") != CARD_ID_CHARS - 1 ||
        sscanf(text, "%8x-%4x-8%3x-%*1[aA]%1x%2x-%2x%10" SCNx64 "%n", &log, &high, &middle,
               &low, &sum_high, &sum_low, &which, &end) != 7 ||
        end != CARD_ID_CHARS - 1) {
        return CARD_ID_FOREIGN;
    }
    *out = (struct card_id){.log = log,
                            .first = (uint64_t)high << 16 | (uint64_t)middle << 4 | low,
                            .which = which << 1 | 1};
    return checksum(out, caller) == (sum_high << 8 | sum_low) ? CARD_ID_OURS : CARD_ID_WRONG;
}

bool
card_id_next(const struct card_id *id, size_t *at, char out[CARD_DECISION_CHARS])
{
    while (*at < CARD_DECISIONS_MAX && (id->which >> *at & 1) == 0) {
        ++*at;
    }
    if (*at == CARD_DECISIONS_MAX) {
        return false;
    }
    snprintf(out, CARD_DECISION_CHARS, "%08x/%" PRIu64, (unsigned)id->log, id->first + *at);
    ++*at;
    return true;
}
