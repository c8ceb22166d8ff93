/* lies.c: a member with valid keys that breaks the rules of look-ups, recalls and doubts.  Its
 * daemon is the real one; only its frames are changed before they are encrypted. */
#define _GNU_SOURCE /* memmem */
#include "node/core/net/net.h"
#include "proto/wire.pb-c.h"
#include "tests/sim/machines/scheduler.h"
#include "tests/sim/machines/wrap.h"

enum lie {
    LIE_REPEATS = 1,      /* It sends each push twice. */
    LIE_UNPAID = 2,       /* It sends no receipts. */
    LIE_WORDS = 4,        /* It asks for a log whose name is a text of its own. */
    LIE_IMPERSONATES = 8, /* It recalls and releases the results of h1. */
    LIE_DOUBTS_ALL = 16,  /* It doubts results that it was never given. */
    LIE_GARBLES = 32      /* It flips bits. */
};
enum { DOUBTED_LEAVES = 32, GARBLE_PERCENT = 30 };

extern typeof(net_send) REAL(net_send);

static bool
lies(enum lie lie)
{
    return (this_machine()->lies & lie) != 0;
}

/* Both texts have the same length, so the message stays well-formed. */
static void
replace(uint8_t *bytes, size_t count, const char *from, const char *to)
{
    for (uint8_t *at; (at = memmem(bytes, count, from, strlen(from))) != NULL;) {
        memcpy(at, to, strlen(to));
    }
}

static void
doubt_all(struct net *n, uint32_t session, struct view message)
{
    static uint8_t entry[ENTRY_BYTES_MAX], bytes[MESSAGE_BYTES_MAX];
    Hr__Doubt *real = hr__doubt__unpack(NULL, message.count, message.bytes);
    Hr__ExchEntry *e = hr__exch_entry__unpack(NULL, real->entry.len, real->entry.data);
    for (uint64_t i = 0; e->what_case == HR__EXCH_ENTRY__WHAT_DOUBTED && i < DOUBTED_LEAVES;
         i++) {
        Hr__Doubt forged = *real;
        e->doubted->leaf->index = i;
        forged.entry = (ProtobufCBinaryData){hr__exch_entry__pack(e, entry), entry};
        const struct view packed = {bytes, hr__doubt__pack(&forged, bytes)};
        (void)!REAL(net_send)(n, session, 0, FRAME_DOUBT, true, packed, (struct view){0});
    }
    hr__exch_entry__free_unpacked(e, NULL);
    hr__doubt__free_unpacked(real, NULL);
}

WRAP(enum status, net_send, struct net *n, uint32_t session, uint32_t request, uint8_t kind,
     bool last, struct view message, struct view raw)
{
    static uint8_t copy[FRAME_BYTES_MAX];
    const bool is_gossip = (kind & ~FRAME_ANSWER) < FRAME_LOOKUP;
    if (this_machine()->lies == 0 || is_gossip || message.count == 0) {
        return REAL(net_send)(n, session, request, kind, last, message, raw);
    }
    message.bytes = memcpy(copy, message.bytes, message.count);
    if (raw.count > 0) {
        raw.bytes = memcpy(copy + message.count, raw.bytes, raw.count);
    }
    if (lies(LIE_UNPAID) && kind == FRAME_RECEIPT) {
        return STATUS_OK;
    }
    if (lies(LIE_WORDS) && kind == FRAME_LOOKUP) {
        replace(copy, message.count, "/pub", "/LIE");
    }
    if (lies(LIE_IMPERSONATES) && (kind == FRAME_RECALL || kind == FRAME_RELEASE)) {
        replace(copy, message.count, "/h3/", "/h1/");
    }
    if (lies(LIE_DOUBTS_ALL) && kind == FRAME_DOUBT) {
        doubt_all(n, session, message);
    }
    if (lies(LIE_GARBLES) && sim_percent(&simulation->rng, GARBLE_PERCENT)) {
        const uint64_t bit = sim_below(&simulation->rng, 8 * (message.count + raw.count));
        copy[bit / 8] ^= (uint8_t)(1 << bit % 8);
    }
    if (lies(LIE_REPEATS) && request == 0) {
        (void)!REAL(net_send)(n, session, request, kind, last, message, raw);
    }
    return REAL(net_send)(n, session, request, kind, last, message, raw);
}
