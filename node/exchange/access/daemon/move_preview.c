#include "node/exchange/access/daemon/move_preview.h"

#include "node/results/publish/daemon/snapshot.h"
#include "node/results/publish/merge.h"

static Hr__Identifier
identifier_in(const json_t *args, const char *name)
{
    Hr__Identifier id = HR__IDENTIFIER__INIT;
    id.type = text_lend(json_text(json_object_get(args, name), "type"));
    id.value = text_lend(json_text(json_object_get(args, name), "value"));
    return id;
}

static enum status
preview(struct publisher *publisher, const json_t *args, struct call_sink *sink)
{
    const Hr__Identifier from = identifier_in(args, "from");
    Hr__Identifier to = identifier_in(args, "to");
    Hr__Patient patient = HR__PATIENT__INIT;
    patient.identifiers = (Hr__Identifier *[]){&to};
    patient.n_identifiers = 1;
    const bool is_document = identifier_is_person_wide(from.type);
    const struct merge merge = {.numbers = (const char *[]){from.value},
                                .number_count = !is_document,
                                .identifiers = (const Hr__Identifier *[]){&from},
                                .identifier_count = is_document,
                                .old_name = "",
                                .patient = &patient,
                                .sent_s = publisher->context->now_s,
                                .sure = true};

    bool opts_out;
    json_auto_t *reports = json_array();
    TRY(merge_opts_out(publisher, &merge, &opts_out));
    TRY(merge_list_reports(publisher, &merge, reports));
    engine_answer(sink, json_pack("{s:b,s:O}", "opts_out", opts_out, "reports", reports));
    return STATUS_OK;
}

enum status
move_preview_call(struct rpc *rpc, struct store_txn *txn)
{
    struct publisher publisher;
    TRY(snapshot_publisher(rpc->network, rpc->member, txn, &publisher));
    const enum status st = preview(&publisher, rpc->args, rpc->sink);
    publisher_end(&publisher);
    return st;
}
