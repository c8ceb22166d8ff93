/* Gives the PACS client facts about this hospital's reports that only the daemon knows.
 *
 * The RPC "images-own" with {leaf, number} returns {stands, has_number}: whether the report is
 * current, and whether it also has that patient number.  The number is compared here because
 * the ledger keeps only keyed hashes.  The RPC "images-recent" returns {questions} about recent
 * imaging reports, for `huren images --check`. */
#include "proto/base.h"

#include "node/core/ledger/ledger.h"
#include "node/exchange/images/daemon/images.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/standing.h"

enum { RECENT_ENTRIES = 5000, RECENT_REPORTS = 20 };

enum status
engine_images_own_call(struct rpc *rpc, struct store_txn *txn)
{
    struct network *network = rpc->network;
    struct ledger_row row;
    const char *number = json_text(rpc->args, "number");
    const uint64_t leaf = (uint64_t)json_number(rpc->args, "leaf");
    const bool stands = ledger_get(txn, network->pub.id, leaf, &row) == STATUS_OK &&
                        ledger_is_live(&row) && row.type != LEDGER_ERASED;
    const bool placeholder = number[strspn(number, "0")] == '\0';
    bool has_number = false;
    for (size_t i = 0; stands && !placeholder && i < LEDGER_NUMBERS_MAX; i++) {
        has_number |= row.numbers[i] == numbers_own(engine_publish_context(network), number);
    }
    return rpc_answer(rpc, json_pack("{s:b,s:b}", "stands", stands, "has_number", has_number));
}

/* Decrypt the report of a ledger row.  Even the issuer needs the patient's identifier for that,
 * which is found through the row's hospital patient number.  Returns NULL if there is no such
 * number or decryption fails. */
static const Hr__Report *
open_by_number(struct publisher *publisher, const struct ledger_row *row)
{
    Hr__PatientNumber *known;
    if (row->numbers[0] == 0 || numbers_read(publisher, row->numbers[0], &known) != STATUS_OK) {
        return NULL;
    }
    for (size_t i = 0; i < known->n_persons; i++) {
        const Hr__Identifier *id;
        const Hr__Report *report;
        if (numbers_open(publisher, known->persons[i], &id) == STATUS_OK &&
            standing_open(publisher, row, id, &report) == STATUS_OK) {
            return report;
        }
    }
    return NULL;
}

static void
add_question(struct network *network, struct publisher *publisher, uint64_t leaf,
             json_t *questions)
{
    struct ledger_row row;
    if (ledger_get(publisher->txn, network->pub.id, leaf, &row) != STATUS_OK ||
        !ledger_is_live(&row)) {
        return;
    }
    const Hr__Report *report = open_by_number(publisher, &row);
    if (report != NULL && strcmp(report->kind, "imaging") == 0) {
        json_t *question = engine_images_question(network, leaf, report);
        json_set_text(question, "report_id", report->report_id);
        json_array_append_new(questions, question);
    }
    pb_free(&publisher->opened);
}

enum status
engine_images_recent_call(struct rpc *rpc, struct store_txn *txn)
{
    struct network *network = rpc->network;
    struct publisher publisher;
    json_t *questions = json_array();
    if (publisher_begin(&publisher, engine_publish_context(network), txn, network->pub.id) ==
        STATUS_OK) {
        for (uint64_t back = 1; back <= publisher.next && back <= RECENT_ENTRIES &&
                                json_array_size(questions) < RECENT_REPORTS;
             back++) {
            add_question(network, &publisher, publisher.next - back, questions);
        }
        publisher_end(&publisher);
    }
    return rpc_answer(rpc, json_pack("{s:o}", "questions", questions));
}
