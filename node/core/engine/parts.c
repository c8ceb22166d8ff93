/* engine/parts.c: the parts of the engine. */
#include "node/core/engine/parts.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/warnings.h"
#include "proto/memory.h"
#include "store/secrets.h"

#include <assert.h>
#include <sodium.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

/* Where the private state of one part lies. */
struct part_state {
    const struct part *part; /* NULL ends the list */
    uint8_t *bytes;
};

static size_t
padded(size_t bytes)
{
    return (bytes + sizeof(max_align_t) - 1) / sizeof(max_align_t) * sizeof(max_align_t);
}

static size_t
bytes_of(const struct part *p)
{
    return padded(p->state_bytes) + ENGINE_NETWORKS_MAX * padded(p->network_bytes);
}

void
parts_allocate(struct engine *e, const struct part *const *list)
{
    size_t count = 0, bytes = 0;
    for (; list[count] != NULL; count++) {
        bytes += bytes_of(list[count]);
    }
    size_t at = padded((count + 1) * sizeof *e->states);
    uint8_t *block = xcalloc(1, at + bytes);
    e->parts = list;
    e->states = (void *)block;
    e->state_bytes = at + bytes;
    (void)sodium_mlock(block, e->state_bytes); /* a part may hold keys */
    secrets_add(block, e->state_bytes);
    for (struct part_state *s = e->states; *list != NULL; list++) {
        if (bytes_of(*list) > 0) {
            *s++ = (struct part_state){*list, block + at};
            at += bytes_of(*list);
        }
    }
}

void
parts_free(struct engine *e)
{
    secrets_remove(e->states, e->state_bytes);
    (void)sodium_munlock(e->states, e->state_bytes);
    free(e->states);
}

void *
engine_state(const struct engine *e, const struct part *p)
{
    const struct part_state *s = e->states;
    for (; s->part != p; s++) {
        assert(s->part != NULL);
    }
    return s->bytes;
}

void *
network_state(const struct network *n, const struct part *p)
{
    return (uint8_t *)engine_state(n->engine, p) + padded(p->state_bytes) +
           (size_t)(n - n->engine->networks) * padded(p->network_bytes);
}

const struct part_call *
parts_call(const struct engine *e, const char *name)
{
    for (const struct part *const *p = e->parts; *p != NULL; p++) {
        for (const struct part_call *c = (*p)->calls; c != NULL && c->name != NULL; c++) {
            if (strcmp(c->name, name) == 0) {
                return c;
            }
        }
    }
    return NULL;
}

const struct part_frame *
parts_frame(const struct engine *e, uint8_t kind)
{
    for (const struct part *const *p = e->parts; *p != NULL; p++) {
        for (const struct part_frame *f = (*p)->frames; f != NULL && f->kind != 0; f++) {
            if (f->kind == kind) {
                return f;
            }
        }
    }
    return NULL;
}

/* Call this member of each part that has it. */
#define EACH(member, ...)                                                                      \
    do {                                                                                       \
        for (size_t i = 0; e->parts[i] != NULL; i++) {                                         \
            if (e->parts[i]->member != NULL) {                                                 \
                e->parts[i]->member(__VA_ARGS__);                                              \
            }                                                                                  \
        }                                                                                      \
    } while (0)

enum status
parts_open(struct network *n, struct store_txn *txn)
{
    const struct engine *e = n->engine;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && e->parts[i] != NULL; i++) {
        st = e->parts[i]->open == NULL ? STATUS_OK : e->parts[i]->open(n, txn);
    }
    return st;
}

void
parts_close(struct engine *e)
{
    size_t i = 0;
    while (e->parts[i] != NULL) {
        i++;
    }
    while (i-- > 0) {
        if (e->parts[i]->close != NULL) {
            e->parts[i]->close(e);
        }
    }
}

void
parts_peer(struct network *n, const struct net_event *ev)
{
    const struct engine *e = n->engine;
    EACH(peer, n, ev);
}

void
parts_changed_now(struct network *n, unsigned what)
{
    const struct engine *e = n->engine;
    EACH(changed, n, what);
}

void
parts_changed(struct engine *e)
{
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        unsigned what = n->changed;
        n->changed = 0;
        if (what != 0) {
            parts_changed_now(n, what);
        }
    }
}

void
parts_tick(struct engine *e, int64_t now_ms)
{
    for (const struct part *const *p = e->parts; *p != NULL; p++) {
        if ((*p)->tick != NULL) {
            (*p)->tick(e, now_ms);
        }
        if ((*p)->delays_later_ticks != NULL && (*p)->delays_later_ticks(e)) {
            return;
        }
    }
}

void
parts_after(struct engine *e, int64_t now_ms)
{
    EACH(after, e, now_ms);
}

void
parts_send(struct engine *e)
{
    EACH(send, e);
}

void
parts_signed_head(struct network *n, const struct own_log *log)
{
    const struct engine *e = n->engine;
    EACH(signed_head, n, log);
}

void
parts_no_room(struct engine *e, enum store_purpose purpose)
{
    EACH(no_room, e, purpose);
}

void
parts_stop(struct engine *e)
{
    EACH(stop, e);
}

int64_t
parts_deadline_ms(const struct engine *e)
{
    int64_t soonest = INT64_MAX;
    for (size_t i = 0; e->parts[i] != NULL; i++) {
        int64_t at = e->parts[i]->deadline_ms == NULL ? INT64_MAX : e->parts[i]->deadline_ms(e);
        soonest = at < soonest ? at : soonest;
    }
    for (size_t k = 0; k < e->network_count; k++) {
        soonest = e->networks[k].changed != 0 ? 0 : soonest;
    }
    return soonest;
}

void
parts_status(const struct engine *e, json_t *o)
{
    EACH(status, e, o);
}

void
parts_erase(const struct network *n, const char *origin, uint64_t leaf)
{
    const struct engine *e = n->engine;
    EACH(erase, n, origin, leaf);
}

void
parts_network_status(struct network *n, json_t *o)
{
    const struct engine *e = n->engine;
    struct store_txn *txn = NULL;
    const enum status st = store_begin_read(e->store, &txn);
    if (st != STATUS_OK) {
        warning_unreadable(o, _(status_text(st)));
    }
    for (const struct part *const *p = e->parts; *p != NULL; p++) {
        if ((*p)->network_status != NULL) {
            (*p)->network_status(n, o);
        }
        if ((*p)->inspect != NULL && st == STATUS_OK) {
            (*p)->inspect(n, txn, o);
        }
    }
    store_abort(txn);
}

void
parts_forbidden(struct network *n, const struct net_event *ev)
{
    const struct engine *e = n->engine;
    EACH(forbidden, n, ev);
}

bool
parts_is_guest(struct network *n, const uint8_t session_public[KEY_BYTES],
               char name[INSTITUTION_CHARS_MAX])
{
    for (const struct part *const *p = n->engine->parts; *p != NULL; p++) {
        if ((*p)->is_guest != NULL && (*p)->is_guest(n, session_public, name)) {
            return true;
        }
    }
    return false;
}

void
parts_guest(struct network *n, const char *name, const struct net_event *ev)
{
    const struct engine *e = n->engine;
    EACH(guest, n, name, ev);
}

enum status
parts_begin(struct engine *e, char *error, size_t error_bytes)
{
    enum status st = STATUS_OK;
    for (const struct part *const *p = e->parts; st == STATUS_OK && *p != NULL; p++) {
        st = (*p)->begin == NULL ? STATUS_OK : (*p)->begin(e, error, error_bytes);
    }
    return st;
}

enum status
parts_flush(struct network *n, bool keep)
{
    enum status st = STATUS_OK;
    for (const struct part *const *p = n->engine->parts; st == STATUS_OK && *p != NULL; p++) {
        st = (*p)->flush == NULL ? STATUS_OK : (*p)->flush(n, keep);
    }
    return st;
}

bool
parts_owe(const struct engine *e)
{
    const struct part *const *p = e->parts;
    while (*p != NULL && ((*p)->owes == NULL || !(*p)->owes(e))) {
        p++;
    }
    return *p != NULL;
}

bool
parts_have_work(const struct engine *e, const char *worker)
{
    /* These workers would store or judge by the system clock, which only the daemon corrects.
     */
    const bool reads_clock = strcmp(worker, "import") == 0 || strcmp(worker, "audit") == 0 ||
                             strcmp(worker, "figures") == 0;
    if (reads_clock && engine_clock_error_ms() != 0) {
        return false;
    }
    for (const struct part *const *p = e->parts; *p != NULL; p++) {
        if ((*p)->worker != NULL && strcmp((*p)->worker, worker) == 0) {
            return (*p)->has_work(e);
        }
    }
    return false;
}
