/* source/daemon/misread.c: finds and withdraws the entries that an earlier profile of a source
 * published (import/cli/repair.h).
 *
 * The blobs of the call "source-misread" are reports as that profile reads them.  An entry is
 * found if it stands with the same patient, number, day and values.  The answer has the log's
 * `size`, and `found`: for each report {leaf, held} of its first entry, or {}.  Found entries
 * below the leaf `withdraw_below` are withdrawn. */
#include "proto/base.h"

#include "node/publish/daemon/publishing.h"
#include "node/publish/numbers.h"
#include "node/publish/steps.h"

struct misread_job {
    struct job job;
    struct network *network;
    struct call call;
    struct call_sink *sink;
    json_t *answer;
};

/* A report without an identifier names its patient by a number of the hospital. */
static bool
is_of_patient(const struct publisher *p, const struct ledger_row *row, const Hr__Report *report)
{
    const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX];
    const size_t count = publish_identifiers(report, ids);
    bool same = false;
    for (size_t i = 0; i < count; i++) {
        uint8_t person[HANDLE_BYTES];
        identity_person(publish_identity_key(p->context), ids[i], person);
        same = same || memcmp(person, row->person, sizeof person) == 0;
    }
    for (size_t i = 0;
         count == 0 && report->patient != NULL && i < report->patient->n_identifiers; i++) {
        same = same || row->numbers[0] ==
                           numbers_own(p->context, report->patient->identifiers[i]->value);
    }
    return same;
}

static enum status
find_entries(const struct misread_job *j, struct store_txn *txn, const Hr__Report *report,
             json_t *found)
{
    struct publisher *p;
    struct rows rows = {0};
    uint8_t handle[HANDLE_BYTES], content[HANDLE_BYTES];
    const char *member = acting_member(&j->call);
    if (member[0] == '\0' &&
        strcmp(report->institution, j->network->engine->institution) != 0) {
        member = report->institution;
    }
    TRY(strlen(member) > INSTITUTION_CHARS_MAX
            ? STATUS_MALFORMED
            : engine_publisher_for(j->network, member, txn, &p));
    publisher_forget(p);
    p->said_s = engine_now_ms() / 1000;
    standing_handle(p, report, handle);
    identity_content(publish_identity_key(p->context), report, content);
    TRY(publisher_flush(p));
    TRY(standing_rows(p, handle, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        const struct ledger_row *row = &rows.at[i];
        bool stands;
        TRY(publisher_is_live(txn, p->log, row->leaf, &stands));
        if (!stands || memcmp(row->content, content, sizeof content) != 0 ||
            !is_of_patient(p, row, report)) {
            continue;
        }
        if (json_object_update_missing_new(found,
                                           json_pack("{s:I,s:b}", "leaf", (json_int_t)row->leaf,
                                                     "held", row->held)) != 0) {
            return STATUS_NO_MEMORY;
        }
        if (row->leaf < (uint64_t)json_number(j->call.args, "withdraw_below")) {
            TRY(steps_withdraw(p, row->leaf, REASON_IN_ERROR));
        }
    }
    return steps_queue(p, &rows);
}

static enum status
write_call(struct store_txn *txn, void *ctx)
{
    struct misread_job *j = ctx;
    struct publisher *p;
    TRY(j->network->current_key == NULL ? STATUS_UNAVAILABLE
                                        : engine_publisher(j->network, txn, &p));
    json_decref(j->answer);
    j->answer = json_pack("{s:I,s:[]}", "size", (json_int_t)p->next, "found");
    enum status st = j->answer == NULL ? STATUS_NO_MEMORY : STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < j->call.blob_count; i++) {
        struct pb_box box;
        json_auto_t *found = json_object();
        st = pb_open(&box, &hr__report__descriptor, j->call.blobs[i], REPORT_BYTES_MAX);
        THEN(st, find_entries(j, txn, box.message, found));
        THEN(st, json_array_append(json_object_get(j->answer, "found"), found) == 0
                     ? STATUS_OK
                     : STATUS_NO_MEMORY);
        pb_close(&box);
    }
    return st;
}

static void
call_done(void *ctx, enum status st)
{
    struct misread_job *j = ctx;
    if (st == STATUS_OK) {
        j->network->pub.dirty =
            j->network->pub.dirty || json_number(j->call.args, "withdraw_below") > 0;
        engine_json(j->sink, j->answer);
        j->sink->done(j->sink->ctx, 0);
    } else {
        engine_fail(j->sink, CALL_STORE, "{s:i}", "why", (int)st);
    }
    json_decref(j->answer);
    free(j);
}

static void
on_call(struct engine *e, const struct call *call, struct call_sink *sink)
{
    struct network *n =
        engine_network(e, json_string_value(json_object_get(call->args, "network")));
    if (n == NULL || n->current_key == NULL) {
        sink->done(sink->ctx, 0); /* A source may be set up before anything can be published. */
        return;
    }
    if (json_number(call->args, "withdraw_below") > 0 && !engine_may_publish(n, sink)) {
        return;
    }
    struct misread_job *j = malloc(sizeof *j);
    if (j == NULL) {
        engine_fail(sink, CALL_NO_MEMORY, "{}");
        return;
    }
    *j = (struct misread_job){.network = n, .call = *call, .sink = sink};
    engine_write(e, &j->job, STORE_PUBLISH, 1024 * (call->blob_count + 16), write_call,
                 call_done, j);
}

static const struct part_call calls[] = {{"source-misread", .engine = on_call}, {0}};

const struct part engine_misread_part = {.calls = calls};
