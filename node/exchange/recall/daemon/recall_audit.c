/* recall/daemon/recall_audit.c: reads all exchange logs in this home for recalls, which gives
 * the regulator's list.  Each turn reads a part, so that the daemon keeps working. */
#include <stdlib.h>

#include "node/core/charter/territory.h"
#include "node/core/engine/log_scan.h"
#include "node/exchange/lookup/asked.h"
#include "node/exchange/recall/daemon/recall.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/recalls.h"
#include "node/results/publish/daemon/report_name.h"
#include "proto/memory.h"
#include "proto/text.h"

struct recall_reading {
    struct reading r;
    struct recall_audit *audit;
    struct asked asked;
    uint64_t hours;
    bool names_reports;
};

static bool
replaced(void *ctx, const char *origin, uint64_t leaf, uint64_t *by)
{
    const struct recall_reading *r = ctx;
    struct store_log log;
    return store_log_find(r->r.txn, text_view(origin), &log) == STATUS_OK &&
           recall_replaced(r->r.txn, log.id, leaf, by, NULL) == STATUS_OK;
}

static bool
wants(const struct reading *r, const struct store_log *log, const char *author)
{
    (void)r, (void)author;
    return log->size > 0;
}

static enum status
take(struct reading *reading, const struct reading_log *log, struct view entry,
     const Hr__ExchEntry *e, enum status st)
{
    struct recall_reading *r = (struct recall_reading *)reading;
    (void)entry;
    st = recall_audit_add(r->audit, log->author, (struct audited_entry){log->id, reading->at},
                          e);
    if (st == STATUS_OK) {
        asked_read(&r->asked, log->author, e);
    }
    return st;
}

/* ---- the list ---- */

static void
send_case(struct recall_reading *r, const struct recall_case *c, enum recall_judgement j)
{
    struct audited_entry at = recall_grounds(c, j);
    struct store_log log;
    char exch[ORIGIN_CHARS_MAX + 1] = "";
    if (store_log_get(r->r.txn, at.log, &log) == STATUS_OK) {
        text_show(log.origin, exch, sizeof exch);
    }
    json_t *row = recall_case_json(r->audit, c, j, exch);
    if (r->names_reports) {
        report_name_add(r->r.network, r->r.txn, "", row);
    }
    engine_answer(r->r.sink, row);
}

static void
send_asked(struct recall_reading *r)
{
    for (size_t i = 0; i < r->asked.count; i++) {
        const struct asked_issuer *issuer = &r->asked.issuers[i];
        if (asked_in_vain(&r->asked, issuer)) {
            engine_answer(r->r.sink, asked_in_vain_json(issuer));
        }
    }
}

static void
over(struct reading *reading, enum status st)
{
    struct recall_reading *r = (struct recall_reading *)reading;
    struct call_sink *sink = reading->sink;
    const struct network *n = reading->network;
    const Hr__MemberRow *us = st != STATUS_OK || n->charter == NULL
                                  ? NULL
                                  : charter_member(n->charter, n->engine->institution);
    size_t bad = 0, unsure = 0;
    size_t counts[RECALL_NOT_TOLD + 1] = {0};
    uint64_t now = (uint64_t)engine_now_ms();
    if (st != STATUS_OK) {
        engine_note(sink, st == STATUS_UNAVAILABLE ? CALL_ENDED : CALL_STORE, "{s:i}", "why",
                    (int)st);
    }
    for (size_t i = 0; st == STATUS_OK && i < recall_audit_count(r->audit); i++) {
        const struct recall_case *c = recall_audit_get(r->audit, i);
        enum recall_judgement j = recall_judge(c, now, r->hours);
        if (charter_excludes(n->charter, us, recall_lacking_node(c, j))) {
            continue;
        }
        counts[j]++;
        if (j != RECALL_CLOSED && j != RECALL_WAITING) {
            send_case(r, c, j);
            bad += recall_is_sure(r->audit, c, j);
            unsure += !recall_is_sure(r->audit, c, j);
        }
    }
    if (st == STATUS_OK) {
        send_asked(r);
        engine_answer(r->r.sink,
                      json_pack("{s:s,s:I,s:I,s:I,s:I,s:I,s:I,s:I}", "state", "counts",
                                "overdue", (json_int_t)counts[RECALL_OVERDUE], "not_told",
                                (json_int_t)counts[RECALL_NOT_TOLD], "unconfirmed",
                                (json_int_t)counts[RECALL_UNCONFIRMED], "waiting",
                                (json_int_t)counts[RECALL_WAITING], "acknowledged",
                                (json_int_t)counts[RECALL_CLOSED], "entries",
                                (json_int_t)reading->entries, "logs",
                                (json_int_t)reading->log_count));
    }
    recall_audit_close(r->audit);
    asked_free(&r->asked);
    free(r);
    sink->done(sink->ctx, st != STATUS_OK ? 2 : bad > 0 ? 1 : unsure > 0 ? 2 : 0);
}

static const struct reading_kind kind = {.wants = wants, .take = take, .over = over};

void
engine_recall_audit(struct network *n, const json_t *args, struct call_sink *sink)
{
    struct recall_reading *r = xcalloc(1, sizeof *r);
    r->audit = recall_audit_open(n->name, replaced, r);
    r->hours = engine_recall_hours(n, args);
    r->names_reports = !json_flag(args, "no_values") && !json_has_text(args, "member");
    reading_begin(&r->r, &kind, n, sink);
}
