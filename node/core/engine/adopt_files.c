/* engine/adopt_files.c: adopts charter documents from an operator's files. */
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/later.h"
#include "node/core/charter/store.h"
#include "node/core/engine/adopt.h"
#include "node/core/engine/cancelled.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/intake.h"
#include "node/core/engine/parts.h"
#include "proto/memory.h"
#include "proto/words.h"

enum { DOCUMENTS_MAX = 256 };

struct adopt_run {
    struct job job;
    struct engine *engine;
    struct network *network;
    struct call call;
    struct call_sink *sink;
    struct charter_document *documents; /* one for each blob */
    size_t document_count;
    const struct charter_document **list;
    /* One large document among them is prepared in slices. */
    size_t large;
    struct view *large_rows;
    struct charter_intake *intake;
    struct charter_step *steps;
    struct charter *base; /* the charter with the root that the operator named, or NULL */
    struct charter *after;
    int64_t now_s; /* when the call came */
    bool dry_run;
    bool announced; /* a person says that others had the new rules 48 hours ahead */
};

static void
adopt_free(struct adopt_run *run)
{
    for (size_t i = 0; run->documents != NULL && i < run->document_count; i++) {
        if (run->documents[i].kept == NULL) { /* otherwise the intake owns it */
            charter_document_free(&run->documents[i]);
        }
    }
    charter_intake_free(run->intake);
    free(run->large_rows);
    charter_free(run->base);
    charter_free(run->after);
    free(run->documents);
    free(run->list);
    free(run->steps);
    free(run);
}

/* Whether the document came into force, and is not just kept as an earlier version. */
static bool
came_into_force(const struct adopt_run *run, const struct charter_step *s)
{
    const struct charter_header *h = &run->documents[s->document].header;
    const struct charter_document *d =
        run->after == NULL ? NULL : charter_document(run->after, h->kind);
    return h->kind == CHARTER_ROOT || (d != NULL && hash_equal(&d->header.hash, &h->hash));
}

/* Whether the document is good but for its day, which is still to come.  A policy document
 * waits only if that day gives its rules their notice, which one that is signed again has had.
 */
static bool
is_later(const struct adopt_run *run, const struct charter_step *s)
{
    const struct charter_header *h = &run->documents[s->document].header;
    return s->status == STATUS_NOT_YET && h->issued_at_s <= run->now_s + CHARTER_SKEW_S_MAX &&
           (h->kind != CHARTER_POLICY || json_flag(run->call.args, "signed_again") ||
            h->valid_from_s >= run->now_s + CHARTER_NOTICE_S);
}

/* Keep the documents whose day is to come, and forget those that had been kept. */
static enum status
write_later(struct store_txn *txn, const struct adopt_run *run)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < run->document_count; i++) {
        const struct charter_document *d = run->list[run->steps[i].document];
        st = is_later(run, &run->steps[i]) ? charter_later_put(txn, d)
                                           : charter_later_drop(txn, d);
    }
    return st;
}

static enum status
write_adopt(struct store_txn *txn, void *ctx)
{
    struct adopt_run *run = ctx;
    if (run->dry_run) {
        return STATUS_OK;
    }
    int64_t now_s = engine_now_ms() / 1000;
    enum status st = run->base == NULL
                         ? STATUS_OK
                         : engine_adopt_turn(txn, run->network->charter, run->after, now_s);
    st = st == STATUS_OK ? engine_adopt_put(txn, run->list, run->steps, run->document_count,
                                            run->network->charter, run->after, "", now_s)
                         : st;
    st = st == STATUS_OK ? write_later(txn, run) : st;
    if (st == STATUS_OK) {
        cancelled_save(run->network, txn, run->after);
    }
    for (size_t i = 0; st == STATUS_OK && i < run->document_count; i++) {
        const struct charter_step *s = &run->steps[i];
        if (s->status == STATUS_OK && came_into_force(run, s)) {
            st = engine_log_adopted(run->network, txn, &run->documents[s->document].header);
        }
    }
    return st;
}

/* Whether a new quality document came into force. */
static bool
takes_quality(const struct adopt_run *run)
{
    for (size_t i = 0; i < run->document_count && !run->dry_run; i++) {
        const struct charter_step *s = &run->steps[i];
        if (s->status == STATUS_OK &&
            run->documents[s->document].header.kind == CHARTER_QUALITY &&
            came_into_force(run, s)) {
            return true;
        }
    }
    return false;
}

static void
send_step(const struct adopt_run *run, const struct charter_step *s)
{
    const struct charter_header *h = &run->documents[s->document].header;
    char later[CHARTER_REASON_CHARS], when[CHARTER_TIME_CHARS];
    bool waits = is_later(run, s);
    charter_time_text(h->valid_from_s, when);
    snprintf(later, sizeof later,
             _("%s %llu of %s is kept, and comes into force by itself at %s"),
             charter_kind_text(h->kind), (unsigned long long)h->version, h->network, when);
    const char *result = waits                        ? "later"
                         : s->status == STATUS_OK     ? "adopted"
                         : s->status == STATUS_EXISTS ? "in hand"
                                                      : "refused";
    engine_answer(run->sink,
                  json_pack("{s:s,s:s,s:I,s:s,s:s,s:s}", "network", h->network, "kind",
                            charter_kind_text(h->kind), "version", (json_int_t)h->version,
                            "result", result, "status", status_text(s->status), "reason",
                            waits ? later : s->reason));
}

/* Check each document to be adopted: is another text of the same version kept already, and are
 * new rules announced early enough? */
static enum status
vet_steps(struct adopt_run *run)
{
    struct store_txn *txn;
    enum status st = store_begin_read(run->network->engine->store, &txn);
    if (st != STATUS_OK) {
        return st;
    }
    for (size_t i = 0; st == STATUS_OK && i < run->document_count; i++) {
        struct charter_step *s = &run->steps[i];
        const struct charter_header *h = &run->documents[s->document].header;
        if (s->status != STATUS_OK || (run->base != NULL && h->kind == CHARTER_ROOT)) {
            continue; /* the home gives up other roots of these versions */
        }
        st = charter_store_vet(txn, h);
        if (st == STATUS_FORK) {
            s->status = st;
            snprintf(s->reason, sizeof s->reason,
                     _("%s %llu of %s: another text of this version is kept here, void or "
                       "overtaken; the authority must issue a higher version"),
                     charter_kind_text(h->kind), (unsigned long long)h->version, h->network);
            st = STATUS_OK;
        } else if (st == STATUS_OK && !run->announced) {
            st = charter_store_notice(txn, run->network->charter, &run->documents[s->document],
                                      engine_now_ms() / 1000, s->reason);
            s->status = st == STATUS_REFUSED ? st : s->status;
            st = st == STATUS_REFUSED ? STATUS_OK : st;
        }
    }
    store_abort(txn);
    return st;
}

static void
adopt_done(void *ctx, enum status st)
{
    struct adopt_run *run = ctx;
    struct network *n = run->network;
    struct call_sink *sink = run->sink;
    int exit_code = 0;
    if (st != STATUS_OK) {
        char why[ENGINE_ROOM_CHARS];
        adopt_free(run);
        engine_fail(sink, CALL_NOT_ADOPTED, "{s:s}", "why", engine_why(n->engine, st, why));
        return;
    }
    struct store_txn *txn;
    st = store_begin_read(n->engine->store, &txn);
    if (st == STATUS_OK) {
        st = engine_reload_charter(
            n, txn, run->after == NULL ? NULL : charter_document(run->after, CHARTER_QUALITY));
        store_abort(txn);
    }
    for (size_t i = 0; i < run->document_count; i++) {
        const struct charter_step *s = &run->steps[i];
        send_step(run, s);
        if (s->status != STATUS_OK && s->status != STATUS_EXISTS && !is_later(run, s)) {
            exit_code = 1;
        }
    }
    if (st != STATUS_OK) {
        engine_note(sink, CALL_STORE, "{s:i}", "why", (int)st);
        exit_code = 2;
    }
    struct gossip_event event = {.type = GOSSIP_RELOAD};
    engine_gossip(n, &event);
    bool quality = n->engine->daemon && st == STATUS_OK && takes_quality(run);
    n->changed |= CHANGED_CHARTER | (quality ? CHANGED_QUALITY : 0u);
    adopt_free(run);
    sink->done(sink->ctx, exit_code);
}

/* Find the network of the documents.  All must belong to the same network, which must be
 * one of ours.  NULL: the call was ended. */
static struct network *
network_of(struct engine *e, const struct adopt_run *run, struct call_sink *sink)
{
    const char *name = run->document_count == 0 ? "" : run->documents[0].header.network;
    for (size_t i = 1; i < run->document_count; i++) {
        if (strcmp(run->documents[i].header.network, name) != 0) {
            engine_refuse(sink, CALL_SEVERAL_NETWORKS, "{s:s,s:s}", "network", name, "other",
                          run->documents[i].header.network);
            return NULL;
        }
    }
    struct network *n = engine_network(e, name);
    if (n == NULL) {
        engine_refuse(sink, CALL_OTHER_NETWORK, "{s:s}", "network", name);
    }
    return n;
}

/* Go over to the root whose hash the operator gave, unless this home has it already. */
static enum status
turn_to_root(struct adopt_run *run, int64_t now_s, char *reason)
{
    const char *digits = json_string_value(json_object_get(run->call.args, "root"));
    const struct charter *c = run->network->charter;
    const struct charter_document *root = NULL;
    for (size_t i = 0; digits != NULL && root == NULL && i < run->document_count; i++) {
        root = run->list[i]->header.kind == CHARTER_ROOT &&
                       charter_hash_begins(&run->list[i]->header.hash, digits)
                   ? run->list[i]
                   : NULL;
    }
    if (digits == NULL) {
        return STATUS_OK;
    }
    if (root == NULL) {
        snprintf(reason, CHARTER_REASON_CHARS,
                 _("no root among these files has this hash; at least %d digits are needed"),
                 CHARTER_HASH_DIGITS_MIN);
        return STATUS_NOT_FOUND;
    }
    const struct charter_document *ours =
        c == NULL ? NULL : charter_root_version(c, root->header.version);
    return ours != NULL && hash_equal(&ours->header.hash, &root->header.hash)
               ? STATUS_OK
               : charter_turn_to(c, root, run->list, run->document_count, now_s, &run->base,
                                 reason);
}

/* Decide on each document.  After an error `reason` may say why. */
static enum status
plan(struct adopt_run *run, char *reason)
{
    int64_t now_s = engine_now_ms() / 1000;
    TRY(turn_to_root(run, now_s, reason));
    enum status st = charter_adopt_plan(run->base != NULL ? run->base : run->network->charter,
                                        run->network->name, run->list, run->document_count,
                                        now_s, run->steps, &run->after);
    for (size_t i = 0; st == STATUS_OK && run->base != NULL && i < run->document_count; i++) {
        const struct charter_header *h = &run->documents[run->steps[i].document].header;
        const struct charter_document *before =
            run->network->charter == NULL || h->kind != CHARTER_ROOT
                ? NULL
                : charter_root_version(run->network->charter, h->version);
        if (run->steps[i].status == STATUS_EXISTS && h->kind == CHARTER_ROOT &&
            (before == NULL || !hash_equal(&before->header.hash, &h->hash))) {
            run->steps[i].status = STATUS_OK; /* it is new to this home */
            run->steps[i].reason[0] = '\0';
        }
    }
    return st == STATUS_OK ? vet_steps(run) : st;
}

/* Read the documents of the call.  False: the call was ended. */
static bool
read_call(struct adopt_run *run)
{
    const struct call *call = &run->call;
    struct call_sink *sink = run->sink;
    char reason[CHARTER_REASON_CHARS] = "";
    run->documents = xcalloc(call->blob_count, sizeof *run->documents);
    run->steps = xcalloc(call->blob_count, sizeof *run->steps);
    run->list = xcalloc(call->blob_count, sizeof *run->list);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < call->blob_count; i++) {
        if (run->intake != NULL && i == run->large) {
            run->documents[i] = *charter_intake_document(run->intake);
        } else {
            st = charter_document_decode(call->blobs[i], &run->documents[i], reason);
        }
        run->list[i] = &run->documents[i];
        run->document_count += st == STATUS_OK;
    }
    if (st != STATUS_OK) {
        const char *file = json_string_value(
            json_array_get(json_object_get(call->args, "files"), run->document_count));
        engine_refuse(sink, CALL_FILE_REFUSED, "{s:s,s:s}", "file", file == NULL ? "?" : file,
                      "why", reason[0] != '\0' ? reason : status_text(st));
    }
    return st == STATUS_OK;
}

static void
adopt_all(void *ctx, struct charter_intake *intake, bool closing)
{
    struct adopt_run *run = ctx;
    struct engine *e = run->engine;
    struct call_sink *sink = run->sink;
    char reason[CHARTER_REASON_CHARS] = "";
    run->intake = intake;
    if (closing) {
        engine_fail(sink, CALL_NOT_ADOPTED, "{s:s}", "why", status_text(STATUS_UNAVAILABLE));
    }
    run->network = !closing && read_call(run) ? network_of(e, run, sink) : NULL;
    if (run->network == NULL) {
        adopt_free(run);
        return;
    }
    enum status st = plan(run, reason);
    if (st != STATUS_OK) {
        adopt_free(run);
        engine_fail(sink, CALL_NOT_ADOPTED, "{s:s}", "why",
                    reason[0] != '\0' ? reason : status_text(st));
        return;
    }
    bool urgent = false;
    for (size_t i = 0; i < run->document_count; i++) {
        enum charter_kind kind = run->documents[i].header.kind;
        urgent = urgent || kind == CHARTER_ROOT || kind == CHARTER_MEMBERS;
    }
    /* Urgent documents can end keys, so they may use the reserve of a full disk, as in
     * gossip.c. */
    engine_write(e, &run->job, urgent ? STORE_EXCHANGE : STORE_PUBLISH,
                 engine_adopt_bytes(run->list, run->document_count), write_adopt, adopt_done,
                 run);
}

static void
engine_charter_call(struct engine *e, const struct call *call, struct call_sink *sink)
{
    if (call->blob_count == 0 || call->blob_count > DOCUMENTS_MAX) {
        engine_fail(sink, CALL_FILE_COUNT, "{s:i}", "most", DOCUMENTS_MAX);
        return;
    }
    struct adopt_run *run = xcalloc(1, sizeof *run);
    *run = (struct adopt_run){.engine = e,
                              .call = *call,
                              .sink = sink,
                              .now_s = engine_now_ms() / 1000,
                              .dry_run = json_flag(call->args, "dry_run"),
                              .announced = json_flag(call->args, "announced")};
    for (; !run->dry_run && run->large < call->blob_count; run->large++) {
        struct view note;
        size_t count;
        if (charter_file_split(call->blobs[run->large], &note, &run->large_rows, &count) ==
            STATUS_OK) {
            if (engine_intake(e, note, run->large_rows, count, adopt_all, run)) {
                return;
            }
            free(run->large_rows);
        }
        run->large_rows = NULL;
    }
    adopt_all(run, NULL, false);
}

static const struct part_call calls[] = {{"charter-adopt", .engine = engine_charter_call}, {0}};

const struct part engine_adopt_files_part = {.calls = calls};
