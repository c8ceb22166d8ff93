#include "node/exchange/bundle/witness.h"

#include <string.h>

#include "crypto/tlog/checkpoint.h"
#include "node/exchange/bundle/lines.h"
#include "store/log.h"

/* Whether this member says our challenge back. */
static bool
has_heard(const struct bundle_state *s, const char *institution,
          const uint8_t challenge[BUNDLE_CHALLENGE_BYTES])
{
    bool said = false;
    for (size_t i = 0; i < s->m->n_heard; i++) {
        const Hr__StateHeard *h = s->m->heard[i];
        said = said || (strcmp(h->institution, institution) == 0 &&
                        memcmp(h->challenge.data, challenge, BUNDLE_CHALLENGE_BYTES) == 0);
    }
    return said;
}

/* Whether we hold all heads that this member knew to be cosigned. */
static bool
has_cosigned(struct store_txn *txn, const struct bundle_state *s)
{
    struct view rest = s->lines, text;
    while (line_take(&rest, &text) == STATUS_OK) {
        struct frontier_line line;
        struct store_log log;
        struct view bytes;
        struct checkpoint head;
        if (frontier_read(text, &line) == STATUS_OK && line.what == FRONTIER_COSIGNED &&
            (store_log_find(txn, line.name, &log) != STATUS_OK ||
             store_note_get(txn, log.id, STORE_NOTE_OFFERED, &bytes) != STATUS_OK ||
             checkpoint_peek(bytes, &head) != STATUS_OK || head.size < line.number)) {
            return false;
        }
    }
    return true;
}

/* Whether answers of witnesses can change anything. */
static bool
is_waiting(const struct gossip *g, const char *origin)
{
    enum signgate_state state = signgate_state(gossip_gate(g), origin);
    return state == SIGNGATE_WAITING || state == SIGNGATE_HELD ||
           (state == SIGNGATE_OPEN && !gossip_settled(g));
}

bool
bundle_witnesses_hear(struct gossip *g, struct store_txn *txn, const struct charter *c,
                      const char *institution, const char *origin,
                      const uint8_t challenge[BUNDLE_CHALLENGE_BYTES], int64_t now_s)
{
    struct charter_witness witnesses[WITNESSES_MAX];
    bool any = false;
    size_t count =
        is_waiting(g, origin) ? charter_witnesses(c, institution, now_s, witnesses) : 0;
    if (count > 0 && bundle_state_shows_loss(txn, c, origin, witnesses, count)) {
        return false; /* however many others have not seen what we lost */
    }
    for (size_t i = 0; i < count; i++) {
        struct bundle_state s;
        const char *witness = witnesses[i].member->institution;
        if (bundle_state_newest(txn, charter_network(c), witness, &s) == STATUS_OK &&
            has_heard(&s, institution, challenge)) {
            gossip_witness_heard(g, origin, witness, has_cosigned(txn, &s));
            any = true;
        }
        bundle_state_close(&s);
    }
    return any;
}
