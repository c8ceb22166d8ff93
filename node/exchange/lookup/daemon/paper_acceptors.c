#include "node/exchange/lookup/daemon/paper_acceptors.h"

#include "node/core/tokens/staff_number.h"
#include "node/exchange/lookup/daemon/acceptance.h"
#include "node/exchange/lookup/stay.h"
#include "proto/json/json_set.h"

struct search {
    const struct lookup_run *run;
    struct network *network;
    json_t *acceptors;
};

static void
note_acceptor(const struct search *search, const Hr__Kept *decision)
{
    if (decision->paper[0] != '\0' &&
        !staff_is_same(decision->person, search->run->stated.person)) {
        json_set_text(search->acceptors, decision->paper, decision->person);
    }
}

static enum status
note_row(void *ctx, struct store_txn *txn, const struct repeated_row *row)
{
    const struct search *search = ctx;
    struct acceptance acceptance;
    const enum status st =
        acceptance_open(search->network, txn, row->log, row->entry, &acceptance);
    if (st == STATUS_OK) {
        note_acceptor(search, acceptance.kept);
    }
    acceptance_close(&acceptance);
    return none_is_fine(st);
}

static enum status
search_network(struct search *search, struct store_txn *txn)
{
    const struct lookup_run *run = search->run;
    struct repeated_row row = {.member = run->stated.member, .on_paper = true};
    snprintf(row.type, sizeof row.type, "%s", run->question.type);
    snprintf(row.value, sizeof row.value, "%s", run->question.value);
    JSON_EACH (sheet, run->folder.sheets) {
        JSON_EACH (code, json_object_get(sheet, "items")) {
            snprintf(row.item, sizeof row.item, "%s",
                     json_is_string(code) ? json_string_value(code) : "");
            TRY(engine_repeated_each(search->network, txn, &row, note_row, search));
        }
    }
    return STATUS_OK;
}

enum status
paper_acceptors_find(const struct lookup_run *run, json_t *acceptors)
{
    struct engine *engine = run->network->engine;
    struct search search = {.run = run, .acceptors = acceptors};
    OUTCOMES_EACH (outcome, &run->lookup->visit) {
        if (stay_stands(&run->lookup->visit, outcome)) {
            note_acceptor(&search, outcome->kept);
        }
    }

    struct store_txn *txn;
    TRY(store_begin_read(engine->store, &txn));
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < engine->network_count; i++) {
        search.network = &engine->networks[i];
        st = search_network(&search, txn);
    }
    store_abort(txn);
    return st;
}
