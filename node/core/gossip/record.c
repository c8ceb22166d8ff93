/* Records of a `full` network: they are fetched after the entries, from the author or from any
 * peer that has them, and each is checked against the hash in its entry. */
#include <stdlib.h>
#include <string.h>

#include "node/core/gossip/range.h"
#include "node/core/gossip/state.h"
#include "node/core/logs/replaced.h"
#include "proto/bigend.h"
#include "proto/frame.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/wire.pb-c.h"
#include "proto/words.h"

enum { RECORDS_PER_ASK = 256, PASSED_AT_ONCE = 4096 };

bool
record_wanted(const struct gossip *g, const struct glog *log)
{
    return g->full && !log->own && !log->frozen && log->in_store &&
           log->parts.log == ORIGIN_PUB;
}

/* A source that may hold records: authorities and regulators have the log without them.  With
 * `file`, a bundle. */
static struct gpeer *
other_source(struct step *s, const struct glog *log, bool file)
{
    size_t first = (size_t)(step_random(s) % GOSSIP_SOURCES);
    for (size_t i = 0; i < GOSSIP_SOURCES; i++) {
        const struct gsource *c = &log->sources[(first + i) % GOSSIP_SOURCES];
        const struct gossip_member *m =
            c->session == 0 ? NULL : member_find(s->g, c->institution);
        struct gpeer *p = c->session == 0 ? NULL : peer_find(s->g, c->session);
        if (p != NULL && (p->bundle || (!file && m != NULL && m->records)) &&
            p->outstanding < GOSSIP_PEER_REQUESTS_MAX) {
            return p;
        }
    }
    return NULL;
}

/* The author, which has all records; or, if it cannot be asked now, another source.  A bundle
 * goes before the peers: they may have the entries only from us, and it is soon closed. */
static struct gpeer *
record_source(struct step *s, const struct glog *log)
{
    struct gpeer *p = peer_of(s->g, log->parts.institution);
    if (p != NULL && p->silent == 0 && p->outstanding < GOSSIP_PEER_REQUESTS_MAX) {
        return p;
    }
    p = other_source(s, log, true);
    return p != NULL ? p : other_source(s, log, false);
}

struct greq *
range_ask_send(struct step *s, struct glog *log, struct gpeer *p, enum greq_type type,
               const struct sync_ask *ask, uint64_t size)
{
    Hr__RangeAsk m = HR__RANGE_ASK__INIT;
    m.origin = log->origin;
    m.what = ask->what;
    m.level = ask->level;
    m.from = ask->from;
    m.count = ask->count;
    m.size = size;
    struct greq *r = p == NULL ? NULL : request_send(s, p, type, FRAME_RANGE, &m.base);
    if (r != NULL) {
        r->log = log;
        r->ask = *ask;
    }
    return r;
}

/* Ask for records.  False: it could not be sent, or `p` is NULL. */
static bool
record_ask(struct step *s, struct glog *log, struct gpeer *p, uint64_t from, uint64_t count)
{
    const struct sync_ask ask = {.what = 3,
                                 .from = from,
                                 .count = count < RECORDS_PER_ASK ? (uint32_t)count
                                                                  : RECORDS_PER_ASK};
    if (range_ask_send(s, log, p, GREQ_RECORDS, &ask, log->size) == NULL) {
        return false;
    }
    log->records_asked = true;
    return true;
}

/* Ask for the missing records from this one to the last. */
static bool
missing_ask(struct step *s, struct glog *log, struct gpeer *p, size_t first)
{
    uint64_t from = log->missing[first];
    return record_ask(s, log, p, from, log->missing[log->missing_count - 1] - from + 1);
}

/* Ask the bundle that is being read for the next missing records.  False: there is no bundle,
 * or it was asked for all. */
static bool
ask_file(struct step *s, struct glog *log)
{
    size_t i = 0;
    while (i < log->missing_count && log->missing[i] < log->file_asked_to) {
        i++;
    }
    if (i == log->missing_count || !missing_ask(s, log, other_source(s, log, true), i)) {
        return false;
    }
    log->file_asked_to = log->missing[i] + 1;
    return true;
}

/* Ask again for the records that nobody gave so far, by turns the author and others.  One that
 * all have lost must not keep later ones away, so each second try begins further on.  Only a
 * question that was sent counts as a try: a node without a network asks nobody for weeks. */
static void
ask_missing(struct step *s, struct glog *log)
{
    struct gpeer *p = log->missing_tries % 2 == 1 ? other_source(s, log, false) : NULL;
    p = p == NULL ? record_source(s, log) : p;
    if (missing_ask(s, log, p, log->missing_tries / 2 % log->missing_count)) {
        log->missing_tries++;
        log->missing_next_ms =
            s->e->now_ms + (int64_t)GOSSIP_RECORD_RETRY_MS * log->missing_tries;
    }
}

void
record_pump(struct step *s, struct glog *log)
{
    if (s->st != STATUS_OK || !record_wanted(s->g, log) || log->records_asked ||
        log->records.count > 0 || s->e->now_ms < log->records_next_ms ||
        !budget_left(s, log, true)) {
        /* until the budget is renewed, look-ups ask the author */
        return;
    }
    if (ask_file(s, log)) {
        return;
    }
    /* While a bundle is read, a full list stays full: it shows that others are missing, too. */
    bool more = log->missing_count == GOSSIP_RECORDS_MISSING_MAX &&
                peer_of(s->g, s->g->bundle.institution) != NULL;
    if (log->missing_count > 0 && !more && s->e->now_ms >= log->missing_next_ms) {
        if (log->missing_tries < GOSSIP_RECORD_TRIES_MAX) {
            ask_missing(s, log);
            return;
        }
        log->missing_count = 0; /* give these up: a look-up can still ask the author */
    }
    if (log->records_to < log->size) {
        /* A part of a bundle may begin anywhere.  Nobody else is asked for more while much is
         * missing. */
        struct gpeer *p = log->missing_count < GOSSIP_RECORDS_MISSING_MAX
                              ? record_source(s, log)
                              : other_source(s, log, true);
        (void)record_ask(s, log, p, log->records_to, log->size - log->records_to);
    }
}

void
records_begin_again(struct gossip *g)
{
    for (size_t i = 0; i < g->log_count; i++) {
        struct glog *log = g->logs[i];
        log->records_next_ms = 0;
        log->file_asked_to = 0;
        if (log->missing_count == GOSSIP_RECORDS_MISSING_MAX) { /* there may be others */
            log->records_to = log->missing[0];
            log->missing_count = 0;
        }
    }
}

void
record_given_up(struct step *s, const struct greq *r)
{
    r->log->records_asked = false;
    record_pump(s, r->log);
}

/* Check the format of the answer and keep it. Hashes are checked when it is stored. */
void
record_told(struct step *s, const struct greq *r)
{
    struct glog *log = r->log;
    struct pb_box box;
    log->records_asked = false;
    enum status st =
        pb_open(&box, &hr__range_tell__descriptor, s->e->message, MESSAGE_BYTES_MAX);
    const Hr__RangeTell *tell = box.message;
    struct view rest = s->e->raw;
    bool shaped = st == STATUS_OK && tell->count <= r->ask.count;
    uint32_t count = st == STATUS_OK ? tell->count : 0;
    bool refused = st == STATUS_OK && tell->status != STATUS_OK;
    for (uint32_t i = 0; shaped && !refused && i < count; i++) {
        uint32_t n = rest.count < 4 ? UINT32_MAX : get_be32(rest.bytes);
        shaped = n <= RECORD_BYTES_MAX && n <= rest.count - 4;
        if (shaped) {
            rest = view_from(rest, 4 + (size_t)n);
        }
    }
    pb_close(&box);
    if (refused) {
        /* the peer is busy, or does not have the log */
        log->records_next_ms = s->e->now_ms + 1000;
        log_source_drop(log, r->session);
    } else if (!shaped || rest.count != 0 || count == 0) {
        peer_strike(s, r->session, _("records that are malformed"));
    } else {
        bytes_set(&log->records, s->e->raw);
        log->records_from = r->ask.from;
        log->records_count = count;
        log->records_source = r->session;
        log_due(s->g, log);
    }
}

static void
missing_add(struct glog *log, uint64_t leaf, int64_t now_ms)
{
    if (log->missing == NULL) {
        log->missing = xcalloc(GOSSIP_RECORDS_MISSING_MAX, sizeof log->missing[0]);
    }
    if (log->missing_count == GOSSIP_RECORDS_MISSING_MAX) {
        return;
    }
    size_t at = 0;
    while (at < log->missing_count && log->missing[at] < leaf) {
        at++;
    }
    if (at < log->missing_count && log->missing[at] == leaf) {
        return;
    }
    if (log->missing_count == 0) {
        log->missing_tries = 0;
        log->missing_next_ms = now_ms + GOSSIP_RECORD_RETRY_MS;
    }
    memmove(log->missing + at + 1, log->missing + at,
            (log->missing_count - at) * sizeof log->missing[0]);
    log->missing[at] = leaf;
    log->missing_count++;
}

static void
missing_remove(struct glog *log, uint64_t leaf)
{
    for (size_t i = 0; i < log->missing_count; i++) {
        if (log->missing[i] == leaf) {
            memmove(log->missing + i, log->missing + i + 1,
                    (log->missing_count - i - 1) * sizeof log->missing[0]);
            log->missing_count--;
            return;
        }
    }
}

struct checked_records {
    struct view *records;
    struct hash *sealed;
    uint64_t *leaves;
    size_t count;
};

/* Check the records in log->records against their entries. *next: the leaf to go on with. */
static enum status
check_records(struct step *s, struct glog *log, struct checked_records *out, uint64_t *next)
{
    struct view rest = bytes_view(&log->records);
    const struct gpeer *source = peer_find(s->g, log->records_source);
    bool file = source != NULL && source->bundle;
    *next = log->records_from;
    for (uint32_t i = 0; i < log->records_count; i++) {
        uint64_t leaf = log->records_from + i;
        uint32_t n = get_be32(rest.bytes);
        struct view record = {rest.bytes + 4, n}, entry;
        rest = view_from(rest, 4 + (size_t)n);
        struct hash sealed, got;
        enum status st = store_entry_get(s->e->txn, log->id, leaf, &entry);
        if (st != STATUS_OK) {
            return st;
        }
        bool replaced = false;
        st = replaced_is(s->e->txn, log->id, leaf, &replaced);
        if (st != STATUS_OK) {
            return st;
        }
        bool has = !replaced && range_entry_sealed(entry, &sealed) &&
                   store_record_has(s->e->txn, log->id, leaf) != STATUS_OK;
        if (has && n == 0) {
            if (log->missing_count == GOSSIP_RECORDS_MISSING_MAX && !file) {
                break; /* the list is full: fetch the missing records first */
            }
            missing_add(log, leaf, s->e->now_ms);
        } else if (has) {
            sha256(record.bytes, record.count, &got);
            if (!hash_equal(&got, &sealed)) {
                return STATUS_BAD_PROOF;
            }
            missing_remove(log, leaf);
            out->records[out->count] = record;
            out->sealed[out->count] = sealed;
            out->leaves[out->count++] = leaf;
        } else {
            missing_remove(log, leaf);
        }
        *next = leaf + 1;
    }
    if (file && *next > log->file_asked_to) {
        log->file_asked_to = *next;
    }
    return STATUS_OK;
}

/* Pass over records that are here: they came behind others that are missing. */
static void
pass_held(struct step *s, struct glog *log)
{
    for (int i = 0;
         i < PASSED_AT_ONCE && record_wanted(s->g, log) && log->records_to < log->size &&
         store_record_has(s->e->txn, log->id, log->records_to) == STATUS_OK;
         i++) {
        log->records_to++;
    }
}

/* All records below this leaf are done. After a restart, fetching begins here. */
static uint64_t
records_complete_to(const struct glog *log)
{
    return log->missing_count > 0 ? log->missing[0] : log->records_to;
}

void
record_store(struct step *s, struct glog *log)
{
    if (log->records_from + log->records_count > log->size ||
        (log->records_from > log->records_to &&
         (log->missing_count == 0 || log->records_from != log->missing[0]))) {
        bytes_clear(&log->records); /* the copy was deleted, or the search began again */
    }
    if (log->records.count > 0) {
        size_t n = log->records_count;
        struct checked_records c = {gossip_update_take(s->u, n * sizeof c.records[0]),
                                    gossip_update_take(s->u, n * sizeof c.sealed[0]),
                                    gossip_update_take(s->u, n * sizeof c.leaves[0]), 0};
        uint64_t next = 0;
        enum status st = check_records(s, log, &c, &next);
        if (st == STATUS_BAD_PROOF) {
            bytes_clear(&log->records);
            peer_strike(s, log->records_source, _("a record that does not match its entry"));
            log_source_drop(log, log->records_source);
            return;
        }
        step_fail(s, st);
        if (st == STATUS_OK && next > log->records_to) {
            log->records_to = next;
        }
        if (st == STATUS_OK && c.count > 0) {
            struct gossip_action *a = log_store_begin(s, log, GOSSIP_STORE_RECORDS);
            a->entries = c.records;
            a->leaves = c.sealed;
            a->indexes = c.leaves;
            a->count = c.count;
            return; /* log->records is needed until the store action is done */
        }
        bytes_clear(&log->records);
    }
    pass_held(s, log);
    if (records_complete_to(log) > log->records_to_stored + 4096 ||
        (records_complete_to(log) > log->records_to_stored && log->records_to == log->size)) {
        struct gossip_action *a = log_store_begin(s, log, GOSSIP_STORE_RECORDS_TO);
        a->first = log->records_to_stored = records_complete_to(log);
    }
    record_pump(s, log);
}
