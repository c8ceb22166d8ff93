/* recall/doubt_say.c: sends doubts and answers to them: the message DOUBT. */

#include "node/exchange/recall/doubt.h"
#include "node/exchange/recall/state.h"
#include "proto/frame.h"
#include "proto/pbcheck.h"
#include "store/log.h"

struct recall_row
recall_doubt_ours(const struct recall_context *s, const char *other, const char *origin,
                  uint64_t leaf)
{
    const char *us = s->r->options.institution;
    return recall_is_log_of(s, origin, us)
               ? recall_row_of(RECALL_CONFIRMED, other, origin, leaf)
               : recall_row_of(RECALL_DOUBTED, us, origin, leaf);
}

/* Whether the issuer has yet to confirm that a member of this node relies on the result. */
static bool
awaits_reliance(struct recall_context *s, const char *issuer, const struct recall_row *result)
{
    struct recall_row open =
        recall_row_of(RECALL_RELY_OPEN, issuer, result->origin, result->leaf);
    bool of_clinic = false;
    (void)!recall_row_any(s->e->txn, s->r->options.network, RECALL_LEAF, open, &of_clinic);
    return of_clinic || recall_has_row(s, &open);
}

bool
recall_send_doubt(struct recall_context *s, struct peer *p, const struct recall_row *send)
{
    const struct recall_options *o = &s->r->options;
    struct recall_row row = recall_doubt_ours(s, p->institution, send->origin, send->leaf);
    struct view entry;
    uint8_t sealed[DOUBT_SEALED_BYTES_MAX], seen[SALT_BYTES];
    Hr__Doubt m = HR__DOUBT__INIT;

    /* An issuer takes a doubt only after it has stored the reliance.  It handles the messages
     * of a letter one by one, but those of a session side by side. */
    if (p->session != 0 && awaits_reliance(s, p->institution, send)) {
        return false;
    }

    if (!recall_has_row(s, &row) ||
        store_entry_get(s->e->txn, row.exch_log, row.exch, &entry) != STATUS_OK) {
        return false;
    }
    if (o->seal != NULL) {
        m.sealed.len = o->seal(o->ctx, s->e->txn, row.exch_log, row.exch, p->institution,
                               sealed, sizeof sealed);
        m.sealed.data = sealed;
    }
    if (row.kind == RECALL_DOUBTED && o->seen != NULL &&
        o->seen(o->ctx, s->e->txn, row.origin, row.leaf, seen)) {
        m.seen = (ProtobufCBinaryData){sizeof seen, seen};
    }
    m.entry = pb_bytes(entry);
    return recall_send_message(s, p->session, FRAME_DOUBT, &m.base);
}

void
recall_send_kept(struct recall_context *s, uint32_t session, const struct recall_row *row,
                 const uint8_t hash[HASH_BYTES])
{
    Hr__Doubt m = HR__DOUBT__INIT;
    Hr__WireLeaf l = HR__WIRE_LEAF__INIT;
    l.origin = (char *)(uintptr_t)row->origin;
    l.index = row->leaf;
    m.leaf = &l;
    m.kept = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)hash};
    m.seen =
        row->by == DOUBT_CROSSED && recall_is_log_of(s, row->origin, s->r->options.institution)
            ? m.kept
            : m.seen;
    (void)recall_send_message(s, session, FRAME_DOUBT, &m.base);
}

void
recall_send_doubt_kept(struct recall_context *s, uint32_t session, struct recall_row row)
{
    if (recall_has_row(s, &row)) { /* else it found no room */
        recall_send_kept(s, session, &row, row.hash);
    }
}
