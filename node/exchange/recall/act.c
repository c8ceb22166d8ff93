/* recall/act.c: adds actions to the update: frames to send, and writes, which are remembered
 * until they are committed. */
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/exchange/recall/state.h"
#include "proto/frame.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"

struct recall_action *
recall_act(struct recall_context *s, enum recall_action_type type)
{
    struct recall_update *u = s->u;
    list_grow(&u->actions, &u->room, u->count + 1, sizeof *u->actions);
    struct recall_action *a = &u->actions[u->count++];
    *a = (struct recall_action){.type = type};
    return a;
}

void
recall_update_free(struct recall_update *u)
{
    for (size_t i = 0; i < u->count; i++) {
        free((void *)(uintptr_t)u->actions[i].message.bytes);
        recall_store_free(&u->actions[i].store);
    }
    free(u->actions);
    *u = (struct recall_update){0};
}

struct recall_store
recall_store_take(struct recall_action *a)
{
    struct recall_store s = a->store;
    a->store.message = (struct view){NULL, 0};
    return s;
}

void
recall_store_free(struct recall_store *s)
{
    free((void *)(uintptr_t)s->message.bytes);
    s->message = (struct view){NULL, 0};
}

void
recall_send_bytes(struct recall_context *s, uint32_t session, uint8_t kind,
                  const uint8_t *bytes, size_t count)
{
    uint8_t *copy = xmemdup(bytes, count);
    struct recall_action *a = recall_act(s, RECALL_SEND);
    a->session = session;
    a->kind = kind;
    a->message = (struct view){copy, count};
}

bool
recall_send_message(struct recall_context *s, uint32_t session, uint8_t kind,
                    const ProtobufCMessage *m)
{
    uint8_t bytes[4096];
    size_t count;
    if (pb_pack(m, bytes, sizeof bytes, &count) != STATUS_OK) {
        return false;
    }
    recall_send_bytes(s, session, kind, bytes, count);
    return true;
}

void
recall_send_rely(struct recall_context *s, uint32_t session, const char *origin, uint64_t index,
                 const char *relier, bool kept)
{
    Hr__Rely m = HR__RELY__INIT;
    Hr__WireLeaf leaf = HR__WIRE_LEAF__INIT;
    leaf.origin = (char *)(uintptr_t)origin;
    leaf.index = index;
    m.leaf = &leaf;
    m.kept = kept;
    m.institution = (char *)(uintptr_t)relier;
    (void)recall_send_message(s, session, FRAME_RELY, &m.base);
}

void
recall_send_acknowledged(struct recall_context *s, uint32_t session, const char *origin,
                         uint64_t old, uint64_t by)
{
    Hr__WireLeaf leaves[2];
    Hr__Recall m = recall_message(origin, old, by, leaves);
    m.acknowledged = true;
    /* A non-empty `entry` tells the issuer of a reissue that the recall is open again here. */
    uint8_t reopened = 1;
    struct recall_row withdrawn = recall_row_of(RECALL_REISSUED, "", origin, old);
    if (recall_earlier(s->e->txn, origin, &withdrawn.leaf, NULL) == STATUS_OK &&
        recall_has_row(s, &withdrawn) && withdrawn.by >= old) {
        m.entry = (ProtobufCBinaryData){1, &reopened};
    }
    (void)recall_send_message(s, session, FRAME_RECALL, &m.base);
}

/* ---- writing ---- */

struct ticket *
recall_write(struct recall_context *s, struct peer *p, uint32_t session,
             const struct recall_store *store)
{
    struct recall *r = s->r;
    if (r->ticket_count == TICKETS_MAX || (p != NULL && p->writes >= RECALL_WRITES_MAX)) {
        return NULL;
    }
    struct ticket *t = r->tickets;
    while (t->number != 0) {
        t++;
    }
    struct recall_action *a = recall_act(s, RECALL_STORE);
    *t = (struct ticket){.number = ++r->tickets_drawn, .session = session, .store = *store};
    t->store.message = (struct view){NULL, 0}; /* it belongs to the action */
    r->ticket_count++;
    if (p != NULL) {
        p->writes++;
    }
    a->ticket = t->number;
    a->store = *store;
    return t;
}

/* Is the same write under way already? */
bool
recall_under_way(const struct recall *r, const struct recall_store *store)
{
    size_t left = r->ticket_count;
    for (size_t i = 0; left > 0 && i < TICKETS_MAX; i++) {
        const struct ticket *t = &r->tickets[i];
        left -= t->number != 0;
        if (t->number != 0 && t->store.type == store->type && t->store.leaf == store->leaf &&
            strcmp(t->store.who, store->who) == 0 &&
            strcmp(t->store.origin, store->origin) == 0) {
            return true;
        }
    }
    return false;
}

struct recall_store
recall_store_of(enum recall_store_type type, const char *who, const char *origin, uint64_t leaf,
                uint64_t by)
{
    struct recall_store st = {.type = type, .leaf = leaf, .by = by};
    memcpy(st.who, who, strlen(who) + 1);
    memcpy(st.origin, origin, strlen(origin) + 1);
    return st;
}

bool
recall_is_log_of(const struct recall_context *s, const char *origin, const char *institution)
{
    struct origin o;
    return strlen(origin) <= ORIGIN_CHARS_MAX &&
           origin_parse(text_view(origin), &o) == STATUS_OK && o.log == ORIGIN_PUB &&
           strcmp(o.network, s->r->options.network) == 0 &&
           strcmp(o.institution, institution) == 0;
}

bool
recall_has_row(struct recall_context *s, struct recall_row *row)
{
    enum status st = recall_row_get(s->e->txn, s->r->options.network, row);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        s->status = st;
    }
    return st == STATUS_OK;
}
