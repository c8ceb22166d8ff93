/* audit/home_io.c: checks a whole home; runs in the child (audit/child_io.h). */
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/home/config.h"
#include "node/core/home/home_io.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/reader.h"
#include "node/oversight/audit/child_io.h"
#include "node/results/publish/returned.h"
#include "proto/json/json_set.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/charter.h"
#include "store/check.h"
#include "store/pages.h"
#include "store/spaces.h"

enum {
    CLAIMS_ROOM_MAX = 4 * 1024 * 1024,
    NETWORKS_SEEN_MAX = 64,
    STEP_OPEN = 0,
    STEP_STORE = 2, /* followed by the steps of store_check */
    STEP_END = 2 * AUDIT_STEP_NODE
};

/* The claims of the log that is being checked.  Several threads add to them. */
struct claims {
    pthread_mutex_t lock;
    struct audit_claim *at;
    size_t count, room, left_out;
    uint64_t unreadable;
    uint32_t log;
    char origin[ORIGIN_CHARS_MAX + 1];
    bool pub;
};

struct home_audit {
    const struct audit_work *work;
    struct store *store;
    struct audit_sink sink;
    struct claims claims;
    uint64_t told;           /* number of findings of the store's check */
    uint64_t without_report; /* results that wait for their reports after a restore */
};

static void
told(void *context, const struct audit_finding *f)
{
    struct home_audit *a = context;

    if (a->told++ < AUDIT_TOLD_MAX) {
        audit_tell((void *)(uintptr_t)a->work, f);
    }
}

/* ---- pages ---- */

static void
page_found(void *context, const struct store_page_finding *p)
{
    struct home_audit *a = context;
    json_t *o = json_pack("{s:s,s:s,s:I,s:s}", "kind", "damage", "part", p->table, "page",
                          (json_int_t)p->page, "what", p->what);

    json_set_stated(o, "place", p->place);
    a->sink.damages++;
    a->work->tell(a->work->context, o);
}

/* Check the pages of the database file.  With STATUS_OK, LMDB can safely go on reading,
 * even if there are findings. */
static enum status
check_pages(struct home_audit *a, const char *path, struct store_pages_totals *totals)
{
    struct store_txn *txn = NULL; /* while it is open, no page is reused */
    enum status st = a->store == NULL ? STATUS_OK : store_begin_read(a->store, &txn);

    if (st == STATUS_OK) {
        st = store_pages_check(path, page_found, a, totals);
    }
    store_abort(txn);
    if (st != STATUS_OK && st != STATUS_CORRUPT) {
        audit_report(&a->sink, AUDIT_UNKNOWN, "file", text_view(""), NULL,
                     _("%s/data.mdb: %s%s%s"), path, status_text(st),
                     st == STATUS_IO ? ": " : "", st == STATUS_IO ? _(strerror(errno)) : "");
    }
    return st;
}

/* ---- the store's own check ---- */

static void
store_found(void *context, const struct store_finding *f)
{
    struct audit_finding out = {.kind = AUDIT_DAMAGE,
                                .part = f->part,
                                .origin = f->origin,
                                .has_index = true,
                                .index = f->index,
                                .has_level = strcmp(f->part, "tile") == 0,
                                .level = f->level};
    struct home_audit *a = context;

    snprintf(out.what, sizeof out.what, "%s", f->what);
    a->sink.damages++;
    told(a, &out);
}

static void
take_entry(void *context, struct store_txn *t, const struct store_log *log, uint64_t index,
           struct view entry)
{
    struct home_audit *a = context;
    struct claims *c = &a->claims;
    struct audit_claim claim = {.leaf = index};
    bool readable;

    (void)t;
    if (!c->pub || log->id != c->log) {
        return;
    }
    bool claims = audit_claim_read(entry, &claim, &readable);
    if (!claims && readable) {
        return;
    }
    pthread_mutex_lock(&c->lock);
    c->unreadable += !readable;
    if (claims && c->count < CLAIMS_ROOM_MAX) {
        list_grow(&c->at, &c->room, c->count + 1, sizeof *c->at);
        c->at[c->count++] = claim;
    } else if (claims) {
        c->left_out++;
    }
    pthread_mutex_unlock(&c->lock);
}

/* All entries of a log were read: check its claims, and begin anew for the next log. */
static void
claims_end(struct home_audit *a)
{
    struct claims *c = &a->claims;
    struct reader l = {.log = c->log};
    struct view origin = text_view(c->origin);

    enum status st = STATUS_OK;
    if (c->count > 0) {
        st = store_begin_read(a->store, &l.txn);
        THEN(st, audit_claims(c->at, c->count, origin, reader_entry, &l, &a->sink));
        store_abort(l.txn);
    }
    if (st != STATUS_OK) {
        audit_report(&a->sink, AUDIT_UNKNOWN, "entry", origin, NULL,
                     _("the store could not be read to the end: %s"), status_text(st));
    }
    if (c->left_out > 0) {
        audit_report(&a->sink, AUDIT_UNKNOWN, "entry", origin, NULL,
                     _("%zu corrections were not compared: too many"), c->left_out);
    }
    if (c->unreadable > 0) {
        audit_report(&a->sink, AUDIT_CONTRADICTION, "entry", origin, NULL,
                     _("%llu entries are of no kind that is known here: kept, not counted"),
                     (unsigned long long)c->unreadable);
    }
    c->count = c->left_out = 0;
    c->unreadable = 0;
    c->log = 0;
}

static bool
at_step(void *context, unsigned number, const char *part, struct view origin, uint64_t done)
{
    struct home_audit *a = context;
    struct claims *c = &a->claims;
    struct origin o;

    if (c->log != number && c->log != 0) {
        claims_end(a); /* safe: between two logs only one thread runs */
    }
    if (!audit_at(a->work, STEP_STORE + number, part, origin, done)) {
        return false;
    }
    if (strcmp(part, "log") == 0 && number <= LOGS_MAX && c->log != number) {
        c->log = number;
        c->pub = origin_parse(origin, &o) == STATUS_OK && o.log == ORIGIN_PUB;
        memcpy(c->origin, origin.bytes, origin.count);
        c->origin[origin.count] = '\0';
    }
    return true;
}

static void
check_store(struct home_audit *a, struct store_check_totals *totals)
{
    struct store_check_options o = {.sealed_of = audit_sealed_of,
                                    .finding = store_found,
                                    .finding_context = a,
                                    .step = at_step,
                                    .entry = take_entry,
                                    .context = a,
                                    .threads = a->work->threads};
    enum status st = store_check(a->store, &o, totals);

    if (a->claims.log != 0) {
        claims_end(a);
    }
    if (st != STATUS_OK && st != STATUS_CORRUPT) {
        audit_report(&a->sink, AUDIT_UNKNOWN, "file", text_view(""), NULL,
                     _("the store could not be read to the end: %s"), status_text(st));
    }
}

/* ---- what is signed ---- */

static bool
at_node_step(struct home_audit *a, unsigned *step, const char *part, const char *network)
{
    return audit_at(a->work, AUDIT_STEP_NODE + (*step)++, part, text_view(network), 0);
}

static enum status
check_network(struct home_audit *a, const char *network, const char *self, unsigned *step)
{
    struct store_txn *txn;
    struct charter *charter = NULL;
    enum status st = store_begin_read(a->store, &txn);

    if (st != STATUS_OK) {
        return st;
    }
    if (at_node_step(a, step, "charter", network)) {
        st = audit_charter(txn, network, &charter, &a->sink);
    }
    if (st == STATUS_OK && at_node_step(a, step, "head", network)) {
        st = audit_heads(txn, network, charter, self, &a->sink);
    }
    if (st == STATUS_OK && at_node_step(a, step, "receipt", network)) {
        st = audit_receipts(txn, SPACE_RECEIPT, network, charter, &a->sink);
    }
    uint64_t waiting = 0;
    if (st == STATUS_OK && returned_waiting(txn, network, &waiting) == STATUS_OK) {
        a->without_report += waiting;
    }
    charter_free(charter);
    store_abort(txn);
    return st;
}

/* List the networks for which there is a log or a charter document, each once. */
static enum status
list_networks(struct store *s, char (*names)[NETWORK_CHARS_MAX + 1], size_t *count)
{
    struct store_txn *txn;
    struct store_log log;
    struct origin o;
    struct view network;
    char after[ORIGIN_CHARS_MAX + 1] = "";
    enum status st = store_begin_read(s, &txn);

    *count = 0;
    while (st == STATUS_OK && *count < NETWORKS_SEEN_MAX &&
           (st = store_charter_next_network(
                txn, *count == 0 ? text_view("") : text_view(names[*count - 1]), &network)) ==
               STATUS_OK &&
           network.count <= NETWORK_CHARS_MAX) {
        memcpy(names[*count], network.bytes, network.count);
        names[(*count)++][network.count] = '\0';
    }
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st; /* other errors: the list is not complete */
    while (st == STATUS_OK && (st = store_log_next(txn, text_view(after), &log)) == STATUS_OK) {
        bool known = false;
        memcpy(after, log.origin.bytes, log.origin.count);
        after[log.origin.count] = '\0';
        if (origin_parse(log.origin, &o) != STATUS_OK) {
            continue;
        }
        for (size_t i = 0; i < *count; i++) {
            known = known || strcmp(names[i], o.network) == 0;
        }
        if (!known && *count < NETWORKS_SEEN_MAX) {
            memcpy(names[(*count)++], o.network, sizeof o.network);
        }
    }
    store_abort(txn);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static void
check_signed(struct home_audit *a)
{
    char error[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    char(*names)[NETWORK_CHARS_MAX + 1] = xcalloc(NETWORKS_SEEN_MAX, sizeof *names);
    size_t count = 0;
    unsigned step = 0;

    enum status read = config_load(a->work->path, &config, error, sizeof error);
    if (read != STATUS_OK) {
        bool unknown = read == STATUS_NO_MEMORY || read == STATUS_IO;
        audit_report(&a->sink, unknown ? AUDIT_UNKNOWN : AUDIT_DAMAGE, "config", text_view(""),
                     NULL, "%s", error);
    }
    enum status st = list_networks(a->store, names, &count);
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        st = check_network(a, names[i], config == NULL ? NULL : config->institution, &step);
    }
    if (st != STATUS_OK) {
        audit_report(&a->sink, AUDIT_UNKNOWN, "head", text_view(""), NULL,
                     _("signatures could not all be checked: %s"), status_text(st));
    }
    config_free(config);
    free(names);
}

/* ---- the whole ---- */

static json_t *
counts_of(const struct home_audit *a, const struct store_pages_totals *pages,
          const struct store_check_totals *t)
{
    json_t *o = json_object();
    const struct {
        const char *name;
        uint64_t value;
    } all[] = {{"pages", pages->pages},
               {"logs", t->logs},
               {"entries", t->entries},
               {"tiles", t->tiles},
               {"records", t->records},
               {"own_rows", t->own},
               {"index_rows", t->index_rows},
               {"charter_rows", t->charter_rows},
               {"values", t->values},
               {"blobs", t->blobs},
               {"salts", t->salts},
               {"heads", a->sink.heads},
               {"cosignatures", a->sink.cosignatures},
               {"receipts", a->sink.receipts},
               {"without_report", a->without_report},
               {"documents", a->sink.documents},
               {"damages", a->sink.damages},
               {"contradictions", a->sink.contradictions}};

    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        json_object_set_new(o, all[i].name, json_integer((json_int_t)all[i].value));
    }
    return o;
}

json_t *
audit_home(const struct audit_work *w)
{
    struct home_audit a = {.work = w};
    struct store_options options = {.read_only = true, .handle_of = candidates_handle_of};
    struct store_pages_totals pages = {0};
    struct store_check_totals totals = {0};
    char path[HOME_IO_PATH_CHARS];
    enum status st = home_io_path(w->path, "store", path);

    a.sink = (struct audit_sink){.finding = told, .context = &a};
    pthread_mutex_init(&a.claims.lock, NULL);
    if (st != STATUS_OK || w->from >= STEP_END) {
        return counts_of(&a, &pages, &totals);
    }
    /* The last child died while opening the store: check the pages without LMDB. */
    if (w->from == STEP_OPEN + 1) {
        (void)check_pages(&a, path, &pages);
        return counts_of(&a, &pages, &totals);
    }
    /* Record the step even if the work starts after it, so that a crash is assigned to it. */
    w->place->step = w->from == 0 ? STEP_OPEN : STEP_END - 1;
    st = store_open(path, &options, &a.store);
    if (st != STATUS_OK) {
        enum status why = w->from == 0 ? check_pages(&a, path, &pages) : STATUS_OK;
        if (why == STATUS_OK || st == STATUS_UNSUPPORTED || st == STATUS_BUSY) {
            audit_report(&a.sink, st == STATUS_CORRUPT ? AUDIT_DAMAGE : AUDIT_UNKNOWN, "file",
                         text_view(""), NULL, _("the store %s cannot be opened: %s"), path,
                         status_text(st));
        }
        return counts_of(&a, &pages, &totals);
    }
    if (w->from == 0) {
        (void)check_pages(&a, path, &pages);
    }
    check_store(&a, &totals);
    check_signed(&a);
    store_close(a.store);
    free(a.claims.at);
    return counts_of(&a, &pages, &totals);
}
