/* publish/daemon/resend_list.c: lists the reports that the laboratory must send again after a
 * restore (ledger/label.h), and withdraws one that the laboratory has deleted.  That needs the
 * operator, because an entry does not name its source. */
#include "proto/base.h"

#include "node/core/engine/engine.h"
#include "node/core/engine/rpc.h"
#include "node/core/vocabulary/own_lines.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/returned.h"
#include "node/results/publish/stand_in.h"
#include "node/results/publish/steps.h"
#include "proto/day.h"
#include "proto/json/json_set.h"
#include "store/log.h"

enum { ENTRIES_MAX = 2000000, REPORTS_MAX = 100000 };

struct listing {
    const struct network *network;
    struct call_sink *sink;
    const char *member; /* the clinic whose reports are listed; "" lists all members */
    /* the set of reports already listed, since one may have several entries */
    json_t *listed;
    json_int_t unnamed;
};

/* Return a label's report number without the stand-in prefix.  The report behind a stand-in was
 * lost with the quarantine, so the laboratory must resend it too. */
static const char *
report_number(const struct label *label)
{
    return label->number + (stand_in_is(label->number) ? strlen(own_line(OWN_STAND_IN)) : 0);
}

static bool
list_one(void *ctx, const struct ledger_entry *entry)
{
    struct listing *listing = ctx;
    struct label label;
    char day[CHARTER_DATE_CHARS], key[sizeof label.number + sizeof entry->member + 8];
    if (listing->member[0] != '\0' && strcmp(listing->member, entry->member) != 0) {
        return true;
    }
    if (ledger_entry_is_expired(entry, listing->network->ledger_key,
                                engine_oldest_s(listing->network))) {
        return true;
    }
    if (!label_open(listing->network->ledger_key, &entry->sealed,
                    (struct view){entry->label, entry->label_count}, &label)) {
        listing->unnamed++;
        return true;
    }

    snprintf(key, sizeof key, "%u %s %s", (unsigned)label.day, entry->member,
             report_number(&label));
    if (json_object_get(listing->listed, key) == NULL) {
        charter_date((int64_t)label.day * DAY_S, day);
        json_auto_t *json = json_pack("{s:s,s:s}", "report", report_number(&label), "day", day);
        json_set_stated(json, "member", entry->member);
        engine_json(listing->sink, json);
        listing->unnamed += json_object_set_new(listing->listed, key, json_true()) != 0;
    }
    return json_object_size(listing->listed) < REPORTS_MAX;
}

static enum status
list_missing(struct rpc *rpc, struct store_txn *txn)
{
    json_auto_t *listed = json_object();
    struct listing listing = {rpc->network, rpc->sink, rpc->member, listed, 0};
    bool cut = false;
    TRY(returned_each_waiting(txn, rpc->network->name, ENTRIES_MAX, list_one, &listing, &cut));
    /* The list is incomplete while peers may still return more entries. */
    cut = cut || !engine_is_rebuilt(rpc->network, txn);
    const json_int_t count = (json_int_t)json_object_size(listed);
    rpc->exit_code = count + listing.unnamed > 0 || cut;
    return rpc_answer(rpc, json_pack("{s:I,s:I,s:b}", "reports", count, "unnamed",
                                     listing.unnamed, "complete", !cut));
}

/* ---- withdrawing ---- */

/* Set *named if the entry is current, still lacks its report, and has the day and report number
 * that the RPC names. */
static enum status
is_requested_entry(const struct rpc *rpc, struct publisher *publisher, uint64_t leaf,
                   bool *named)
{
    struct ledger_row row;
    struct ledger_entry entry;
    struct label label;
    char day[CHARTER_DATE_CHARS];
    *named = false;
    const enum status st = ledger_get(publisher->txn, publisher->log, leaf, &row);
    if (st != STATUS_NOT_FOUND) {
        return st;
    }

    TRY(ledger_entry(publisher->txn, publisher->log, leaf, &entry));
    if (entry.what == PUBLISH_WITHDRAW || strcmp(entry.member, rpc->member) != 0 ||
        !label_open(rpc->network->ledger_key, &entry.sealed,
                    (struct view){entry.label, entry.label_count}, &label)) {
        return STATUS_OK;
    }

    charter_date((int64_t)label.day * DAY_S, day);
    *named = json_says(rpc->args, "day", day) &&
             json_says(rpc->args, "report", report_number(&label));
    return *named ? returned_is_live(publisher->txn, publisher->log, leaf, named) : STATUS_OK;
}

static enum status
write_withdrawals(struct rpc *rpc, struct store_txn *txn)
{
    struct publisher *publisher;
    struct store_log log;
    json_int_t withdrawn = 0;
    if (!engine_may_publish(rpc->network, rpc->sink)) {
        return STATUS_REFUSED;
    }

    TRY(engine_publisher(rpc->network, txn, &publisher));
    TRY(publisher_flush(publisher));
    TRY(store_log_get(txn, publisher->log, &log));

    for (uint64_t leaf = publisher->returned; leaf < log.size; leaf++) {
        bool named;
        TRY(is_requested_entry(rpc, publisher, leaf, &named));
        if (!named) {
            continue;
        }
        publisher_forget(publisher);
        publisher->step_count = 0;
        publisher->said_s = engine_now_ms() / 1000;
        TRY(steps_withdraw(publisher, leaf, REASON_CANCELLED));
        TRY(steps_queue(publisher, &(struct rows){0}));
        TRY(publisher_flush(publisher));
        withdrawn++;
    }

    rpc->exit_code = withdrawn > 0 ? 0 : 1;
    return rpc_answer(rpc, json_pack("{s:I}", "withdrawn", withdrawn));
}

static void
sign_withdrawals(struct rpc *rpc)
{
    rpc->network->pub.dirty |= rpc->exit_code == 0;
}

static const struct part_call calls[] = {
    {"missing-withdraw", .write = write_withdrawals, .committed = sign_withdrawals,
     .purpose = STORE_PUBLISH, .bytes = 65536, .for_clinics = true},
    {"missing", .read = list_missing, .appends_no_entry = true, .for_clinics = true},
    {0}};

const struct part engine_missing_part = {.calls = calls};
