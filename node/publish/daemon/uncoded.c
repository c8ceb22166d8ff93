/* publish/daemon/uncoded.c: hands out published results whose code nothing explained, so that a
 * command can look for them in the code map again.
 *
 * Call "uncoded", args {network?, from}: a blob for each report from leaf `from` on (hr.Report,
 * packed), with the label "LEAF SENT".  The command goes on after the last one until there is
 * none. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "node/engine/engine.h"
#include "node/engine/parts.h"
#include "node/publish/daemon/publishing.h"
#include "node/publish/recode.h"

enum { PAGE_REPORTS = 64 };

static enum status
send_report(const struct uncoded *u, struct call_sink *sink)
{
    char label[48];
    size_t count = hr__report__get_packed_size(u->report);
    uint8_t *bytes = malloc(count + 1);
    if (bytes == NULL) {
        return STATUS_NO_MEMORY;
    }
    hr__report__pack(u->report, bytes);
    snprintf(label, sizeof label, "%" PRIu64 " %" PRId64, u->leaf, u->sent_s);
    sink->blob(sink->ctx, label, (struct view){bytes, count});
    sodium_memzero(bytes, count);
    free(bytes);
    return STATUS_OK;
}

static enum status
send_page(struct network *n, struct store_txn *txn, uint64_t from, struct call_sink *sink)
{
    struct publisher p;
    struct uncoded u;
    enum status st = publisher_begin(&p, engine_publish_context(n), txn, n->pub.id);
    if (st != STATUS_OK) {
        return st;
    }
    for (size_t i = 0; st == STATUS_OK && i < PAGE_REPORTS; i++, from = u.leaf + 1) {
        st = uncoded_next(&p, from, &u);
        st = st == STATUS_OK ? send_report(&u, sink) : st;
    }
    publisher_end(&p);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static void
engine_uncoded_call(struct engine *e, const struct call *call, struct call_sink *sink)
{
    struct network *n =
        engine_network(e, json_string_value(json_object_get(call->args, "network")));
    struct store_txn *txn;
    if (n == NULL || n->current_key == NULL) {
        sink->done(sink->ctx, 0); /* nothing can be published, either */
        return;
    }
    enum status st = store_begin_read(e->store, &txn);
    if (st == STATUS_OK) {
        st = send_page(n, txn, (uint64_t)json_number(call->args, "from"), sink);
        store_abort(txn);
    }
    if (st == STATUS_OK) {
        sink->done(sink->ctx, 0);
    } else {
        engine_fail(sink, CALL_STORE, "{s:i}", "why", (int)st);
    }
}

static const struct part_call calls[] = {
    {"uncoded", .engine = engine_uncoded_call, .only_reads = true}, {0}};

const struct part engine_uncoded_part = {.calls = calls};
