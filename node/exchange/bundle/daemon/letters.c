/* bundle/daemon/letters.c: takes the letters that a bundle brought, and lists what may stand in
 * them.
 */
#include "node/exchange/lookup/daemon/letters.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/rights.h"
#include "node/core/engine/parts.h"
#include "node/exchange/bundle/file.h"
#include "proto/memory.h"
#include "proto/words.h"

enum {
    LETTERS_MAX = 1024, /* in one call */
    /* A letter may write as much into our exchange log as so many questions. */
    ENTRY_COUNTS_BYTES = 256
};

/* A letter, from its arrival until what followed from it is committed. */
struct letter_job {
    struct job job;
    struct letters_run *run;
    struct letter letter;
    uint8_t *plain; /* its frames, if it is to us; malloced */
    size_t plain_count;
    enum status opened; /* not STATUS_OK: it is to us and cannot be read */
    bool news;
    char why[160]; /* why it, or a part of it, was refused */
};

struct letters_run {
    struct network *network;
    struct call_sink *sink;
    uint8_t *bytes; /* of the call */
    size_t count, open;
    enum status failed;
    struct letter_job letters[];
};

/* ---- taking ---- */

/* Take one frame.  Kinds that are not known here are of a later version, and passed over. */
static enum status
take_part(struct letter_part *part)
{
    const struct part_frame *taker = parts_frame(part->network->engine, part->frame->kind);
    if (taker == NULL || taker->letter == NULL) {
        return STATUS_OK;
    }

    /* As on a line, a former hospital may still answer what we asked. */
    const Hr__MemberRow *sender = charter_member(part->network->charter, part->sender);
    const bool answers = (part->frame->kind & FRAME_ANSWER) != 0 && sender != NULL &&
                         charter_may(sender, RIGHT_RESULTS);
    if (!answers && !charter_may_send(sender, part->frame->kind & (uint8_t)~FRAME_ANSWER,
                                      engine_now_ms() / 1000)) {
        snprintf(part->why, sizeof part->why, "%s", _("it may not send this"));
        return STATUS_OK;
    }
    return taker->letter(part);
}

static enum status
take_frames(struct letter_job *j, struct store_txn *txn)
{
    struct view rest = {j->plain, j->plain_count};
    struct frame f, next;
    enum status st = STATUS_OK, more = frame_next(&rest, &f);
    while (st == STATUS_OK && more == STATUS_OK) {
        more = frame_next(&rest, &next);
        struct letter_part part = {.network = j->run->network,
                                   .txn = txn,
                                   .sender = j->letter.sender,
                                   .at_s = (int64_t)(j->letter.m->at_ms / 1000),
                                   .frame = &f,
                                   .next = more == STATUS_OK ? &next : NULL};
        st = take_part(&part);
        if (part.why[0] != '\0' && j->why[0] == '\0') {
            memcpy(j->why, part.why, sizeof j->why);
        }
        f = next;
    }
    return st;
}

static enum status
write_letter(struct store_txn *txn, void *ctx)
{
    struct letter_job *j = ctx;
    const Hr__Letter *m = j->letter.m;
    struct mail_place p = engine_mail_place(j->run->network);
    j->why[0] = '\0';
    enum status st = j->plain != NULL ? mail_take(txn, &p, m->from, m->number)
                                      : mail_keep(txn, &p, &j->letter);
    j->news = st == STATUS_OK;
    if (st == STATUS_EXISTS || st == STATUS_BUSY) {
        return STATUS_OK; /* it is known; or there is no room to carry it for others */
    }
    if (st == STATUS_OK && j->opened != STATUS_OK) {
        /* Its number counts all the same: it would come again and again, and once its sender
         * hears that it arrived, whatever is still open follows in another one. */
        snprintf(j->why, sizeof j->why, "%s",
                 j->opened == STATUS_BAD_KEY ? _("it is not sealed to this data directory")
                                             : _(status_text(j->opened)));
        return STATUS_OK;
    }
    return st == STATUS_OK && j->plain != NULL ? take_frames(j, txn) : st;
}

/* Tell how many letters were new, and what was refused of whom. */
static void
end_run(struct letters_run *r)
{
    struct call_sink *sink = r->sink;
    json_t *refused = json_array();
    json_int_t news = 0;
    for (size_t i = 0; i < r->count; i++) {
        struct letter_job *j = &r->letters[i];
        news += j->news;
        if (j->why[0] != '\0') {
            json_array_append_new(
                refused, json_pack("{s:s,s:s}", "from", j->letter.sender, "why", j->why));
        }
        letter_close(&j->letter);
        free(j->plain);
    }
    if (r->failed == STATUS_OK) {
        engine_answer(sink, json_pack("{s:I,s:o}", "letters", news, "refused", refused));
        sink->done(sink->ctx, 0);
    } else {
        char why[ENGINE_ROOM_CHARS];
        json_decref(refused);
        engine_fail(sink, CALL_BUNDLE_STORE, "{s:s}", "why",
                    engine_why(r->network->engine, r->failed, why));
    }
    free(r->bytes);
    free(r);
}

static void
letter_done(void *ctx, enum status st)
{
    struct letter_job *j = ctx;
    j->run->failed = st == STATUS_OK ? j->run->failed : st;
    j->news = j->news && st == STATUS_OK;
    if (--j->run->open == 0) {
        end_run(j->run);
    }
}

/* ---- opening ---- */

/* Whether the member's letters may write so much into our exchange log today. */
static bool
may_log(const struct letter_job *j)
{
    struct gossip *g = j->run->network->gossip;
    return j->plain == NULL ||
           gossip_spend(g, j->letter.sender, GOSSIP_BUDGET_ENTRIES,
                        1 + (int64_t)j->plain_count / ENTRY_COUNTS_BYTES, net_time_ms());
}

/* Whether this letter came before in the same call.  Who carries a letter may copy it, and each
 * copy would be counted against its sender. */
static bool
is_queued(const struct letters_run *r, const Hr__Letter *m)
{
    bool queued = false;
    for (size_t i = 0; i < r->count && !queued; i++) {
        const struct letter_job *j = &r->letters[i];
        queued = j->job.write != NULL && j->letter.m->number == m->number &&
                 strcmp(j->letter.m->from, m->from) == 0 && strcmp(j->letter.m->to, m->to) == 0;
    }
    return queued;
}

/* Read a letter.  False: there is nothing to be done with it; j->why may say why. */
static bool
open_letter(struct letter_job *j, struct store_txn *txn, const struct frame *f)
{
    const struct network *n = j->run->network;
    struct mail_place p = engine_mail_place(n);
    bool known = false;
    enum status st = letter_open(f->message, f->raw, n->name, &j->letter);
    st = st == STATUS_OK ? mail_is_known(txn, &p, j->letter.m, &known) : st;
    if (st == STATUS_OK && (known || is_queued(j->run, j->letter.m))) {
        return false;
    }
    st = st == STATUS_OK ? letter_check(&j->letter, n->charter, p.now_ms / 1000) : st;
    if (st == STATUS_OK && strcmp(j->letter.m->to, p.institution) == 0) {
        j->opened = engine_unseal(j->run->network, j->letter.raw, &j->plain, &j->plain_count);
    }
    if (st == STATUS_NO_MEMORY || st == STATUS_IO || st == STATUS_CORRUPT) {
        j->run->failed = st; /* its sender did nothing wrong */
        return false;
    }
    if (st != STATUS_OK) {
        snprintf(j->why, sizeof j->why, "%s", _(status_text(st)));
    } else if (!may_log(j)) {
        snprintf(j->why, sizeof j->why, "%s",
                 _("it sends more than is taken of one member in a day; the rest comes again"));
    }
    return j->why[0] == '\0';
}

/* Open all letters of the call, and queue those that are news. */
static void
open_all(struct letters_run *r, struct view frames)
{
    struct store_txn *txn;
    struct frame f;
    r->failed = store_begin_read(r->network->engine->store, &txn);
    if (r->failed != STATUS_OK) {
        return;
    }
    while (r->count < LETTERS_MAX && frame_next(&frames, &f) == STATUS_OK) {
        struct letter_job *j = &r->letters[r->count++];
        j->run = r;
        if (f.kind == BUNDLE_LETTER && open_letter(j, txn, &f)) {
            j->job.bytes = 8192 + 2 * f.raw.count;
            j->job.write = write_letter;
            r->open++;
        }
    }
    store_abort(txn);
    for (size_t i = 0; i < r->count; i++) {
        struct letter_job *j = &r->letters[i];
        if (j->job.write != NULL) {
            engine_write(r->network->engine, &j->job, STORE_EXCHANGE, j->job.bytes,
                         j->job.write, letter_done, j);
        }
    }
}

static void
engine_letters_call(struct network *n, const struct call *call, struct call_sink *sink)
{
    if (n->charter == NULL || call->blob_count != 1) {
        engine_fail(sink, n->charter == NULL ? CALL_NO_CHARTER : CALL_NO_BUNDLE, "{}");
        return;
    }
    const struct view blob = call->blobs[0];
    struct letters_run *r = xcalloc(1, sizeof *r + LETTERS_MAX * sizeof r->letters[0]);
    r->network = n;
    r->sink = sink;
    r->bytes = xmemdup(blob.bytes, blob.count);
    open_all(r, (struct view){r->bytes, blob.count});
    if (r->open == 0) {
        end_run(r);
    }
}

static const struct part_call calls[] = {{"bundle-letters", .network = engine_letters_call},
                                         {0}};

const struct part engine_letters_part = {.calls = calls};
