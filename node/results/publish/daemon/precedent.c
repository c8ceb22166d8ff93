#include "node/results/publish/daemon/precedent.h"

#include "node/core/charter/hosts.h"

/* Set *has if a version of the report was ever replaced or restricted.  Most were not, and then
 * need not be decrypted. */
static enum status
has_history(struct publisher *publisher, const Hr__Report *report, bool *has)
{
    struct rows rows = {0};
    TRY(standing_rows_of(publisher, report, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        *has |= rows.at[i].held || !ledger_is_live(&rows.at[i]);
    }
    return STATUS_OK;
}

static enum status
follow_versions(struct publisher *publisher, const struct publish_message *message,
                const Hr__Identifier *id, bool *is_replaced, bool *is_held)
{
    uint8_t content[HANDLE_BYTES];
    struct found found;
    TRY(standing_find(publisher, message, id, &found));
    identity_content(publish_identity_key(publisher->context), message->report, content);
    *is_replaced = found.repeated;
    for (size_t i = 0; i < found.count; i++) {
        const bool is_same = memcmp(found.rows[i].content, content, sizeof content) == 0;
        *is_replaced &= !is_same;
        *is_held |= found.at[i].report->held &&
                    (is_same || standing_shares_result(message->report, found.at[i].report));
    }
    return STATUS_OK;
}

static enum status
consult_network(const struct publish_run *run, struct publisher *publisher,
                struct publish_message *message, Hr__Report *report, struct named *known)
{
    struct named said, owner;
    said.count = publish_identifiers(report, said.ids);
    owner = said;
    publisher_forget(publisher);
    if (said.count == 0 || publisher->merged) {
        TRY(publisher_patient(publisher, message, owner.ids, &owner.count));
    }

    const bool is_in_doubt = said.count > 0 && owner.count == 0;
    if (is_in_doubt || whose_differs(&said, &owner)) {
        *known = owner;
        message->known_patient = known;
    }

    bool has = false, is_replaced = false, is_held = report->held;
    if (owner.count > 0 && !message->only_changes && message->withdraw == 0) {
        TRY(has_history(publisher, report, &has));
    }

    TRY(has ? follow_versions(publisher, message, owner.ids[0], &is_replaced, &is_held)
            : STATUS_OK);
    report->held = is_held;

    /* Do not publish a version that another network has replaced, unless it comes from the
     * outbox: there its replacement follows, and may hold only the corrected results. */
    message->only_changes |= is_replaced && !run->from_outbox;
    return STATUS_OK;
}

enum status
precedent_apply(const struct publish_run *run, struct publish_message *message,
                Hr__Report *report, struct named *known)
{
    struct engine *engine = run->network->engine;
    const char *issuer = report->institution;
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        struct publisher *publisher;
        if (network == run->network || message->again != 0 || network->current_key == NULL ||
            publishing_in(network)->rebuilt != STATUS_OK ||
            !charter_ever_hosts(network->charter, engine->institution, issuer)) {
            continue;
        }
        TRY(engine_publisher_for(network,
                                 strcmp(issuer, engine->institution) == 0 ? "" : issuer,
                                 run->txn, &publisher));
        TRY(consult_network(run, publisher, message, report, known));
    }
    return STATUS_OK;
}
