/* engine/seen.c: a witness or auditor notes each hour which heads it knows (logs/seen.h). */
#include <stdlib.h>

#include "node/core/engine/clock.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/seen.h"
#include "proto/memory.h"
#include "proto/timer.h"

enum { SEEN_MS = 3600 * 1000 };

static enum status
write_seen(struct store_txn *txn, void *ctx)
{
    struct network *n = ((struct network_job *)ctx)->network;
    uint64_t at_ms = (uint64_t)engine_now_ms();
    char at[ORIGIN_CHARS_MAX + 1] = "";
    uint8_t entry[ENTRY_BYTES_MAX];
    size_t count;
    enum status st;
    while ((st = seen_next(txn, n->name, at_ms, at, entry, &count)) == STATUS_OK) {
        st = engine_exch_append(n, txn, (struct view){entry, count}, NULL, NULL);
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Others rely on the dates of these two alone. */
static bool
dates_heads(const struct network *n)
{
    const Hr__MemberRow *us = charter_member(n->charter, n->engine->institution);
    return us != NULL && (charter_has_role(us, "witness") || charter_has_role(us, "auditor"));
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    bool first = e->seen_noted_ms == 0;
    if (!e->daemon || !timer_every(&e->seen_noted_ms, now_ms, SEEN_MS) || first ||
        engine_clock_vote()->verdict == CLOCK_DISPUTED) {
        return;
    }
    for (size_t i = 0; i < e->network_count; i++) {
        struct network *n = &e->networks[i];
        struct network_job *j = dates_heads(n) ? xcalloc(1, sizeof *j) : NULL;
        if (j != NULL) {
            j->network = n;
            /* The next one follows in an hour. */
            engine_write(e, &j->job, STORE_EXCHANGE, 65536, write_seen, engine_written, j);
        }
    }
}

const struct part engine_seen_part = {.tick = on_tick};
