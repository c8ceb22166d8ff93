/* recall/daemon/recall_status.c: counts the open recalls for `status`, and warns of them. */
#include "node/core/engine/acting.h"
#include "node/core/logs/parties.h"
#include "node/exchange/recall/daemon/recall_json.h"
#include "node/exchange/recall/daemon/unread.h"
#include "node/exchange/recall/daemon/warnings.h"
#include "node/exchange/recall/phone_calls.h"
#include "node/exchange/recall/recovery.h"
#include "store/archive.h"

enum { COUNT_MAX = 1000000 };

static void
add_open(const struct network *network, json_t *status, json_t *list,
         const struct open_recalls *recalls, const struct open_recalls *uncalled)
{
    if (recalls->who[0] != '\0') {
        json_array_append_new(
            list, json_pack("{s:s,s:I,s:I,s:o,s:b}", "institution", recalls->who, "results",
                            recalls->count, "overdue", recalls->overdue, "since",
                            engine_recall_time(recalls->since_ms), "left", recalls->left));
    }
    if (uncalled->count > 0) {
        recall_warn_unacknowledged(status, network->charter, uncalled);
    }
}

static void
count_notice(struct open_recalls *recalls, const struct recall_row *row, bool is_overdue)
{
    recalls->count++;
    recalls->overdue += is_overdue;
    recalls->since_ms = row->at_ms < recalls->since_ms ? row->at_ms : recalls->since_ms;
}

/* Count this node's unacknowledged recalls per hospital, relying on the rows being sorted by
 * hospital.  Only recalls without a recorded telephone call raise a warning. */
static enum status
list_open_recalls(struct network *network, struct store_txn *txn, json_t *status, json_t *list)
{
    struct recall_row row = recall_row_of(RECALL_TELLING, "", "", 0), call;
    struct open_recalls recalls = {.who = ""}, uncalled = recalls;
    bool begun = false;
    enum status st;
    uint64_t hours = engine_recall_hours(network, NULL);

    while ((st = recall_row_next(txn, network->name, RECALL_ALL, &row, &begun)) == STATUS_OK) {
        if (strcmp(recalls.who, row.who) != 0) {
            add_open(network, status, list, &recalls, &uncalled);
            recalls = (struct open_recalls){.since_ms = UINT64_MAX,
                                            .left = recall_has_left(network, row.who)};
            memcpy(recalls.who, row.who, sizeof recalls.who);
            uncalled = recalls;
        }

        const bool is_overdue = !recalls.left && recall_is_overdue(network, txn, &row, hours);
        count_notice(&recalls, &row, is_overdue);
        if (phone_call_find(txn, network->name, &row, &call)) {
            continue;
        }
        if (uncalled.count == 0) {
            (void)parties_publisher(txn, row.origin, row.by, uncalled.clinic);
        }
        count_notice(&uncalled, &row, is_overdue);
    }

    add_open(network, status, list, &recalls, &uncalled);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
count_relies(const struct network *network, struct store_txn *txn, json_int_t *count)
{
    struct recall_row row = recall_row_of(RECALL_RELY_OPEN, "", "", 0);
    bool begun = false;
    enum status st = STATUS_OK;
    while (*count < COUNT_MAX &&
           (st = recall_row_next(txn, network->name, RECALL_ALL, &row, &begun)) == STATUS_OK) {
        *count += !recall_has_left(network, row.who);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Add what a restore leaves open: the hospitals that have not answered our request, and the
 * recent recalls that may concern a lost decision. */
static enum status
add_restored(const struct network *network, struct store_txn *txn, json_t *status,
             json_t *object)
{
    const uint64_t now_ms = (uint64_t)engine_now_ms();
    struct recall_row row = recall_row_of(RECALL_HEARD, "", "", 0);
    struct restored_gap gap;
    char who[INSTITUTION_CHARS_MAX + 1] = "";
    json_int_t unexplained = 0;
    bool begun = false;
    enum status st = STATUS_OK;

    if (!restored_lately(txn, network->name, network->engine->institution, now_ms, &gap)) {
        return STATUS_OK;
    }

    while ((st = recall_row_next(txn, network->name, RECALL_ALL, &row, &begun)) == STATUS_OK) {
        if (row.at_ms + RECALL_FRESH_MS >= now_ms && !recall_row_is_quiet(&row) &&
            unread_may_be_lost(network, txn, &row, &gap)) {
            unexplained++;
        }
    }

    json_t *silent = json_array();
    while (st == STATUS_NOT_FOUND &&
           recall_row_next_who(txn, network->name, RECALL_GAP_OPEN, who) == STATUS_OK) {
        if (!recall_has_left(network, who)) {
            json_array_append_new(silent, json_string(who));
        }
    }

    recall_warn_restored(status, unexplained, json_array_size(silent), gap.until_ms);
    size_t place = 0;
    for (const Hr__MemberRow *member;
         unexplained > 0 && (member = acting_next_clinic(network, &place)) != NULL;) {
        recall_warn_lost_at_clinic(status, member->institution, unexplained, gap.until_ms);
    }

    json_object_set_new(object, "restored",
                        json_pack("{s:o,s:o,s:I}", "at", engine_recall_time(gap.until_ms),
                                  "unanswered", silent, "unexplained", unexplained));
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Sum the field `name` over the hospitals in `list` whose flag "left" equals `left`. */
static json_int_t
sum_field(const json_t *list, const char *name, bool left)
{
    json_int_t all = 0;
    JSON_EACH (entry, list) {
        all += json_flag(entry, "left") == left ? json_number(entry, name) : 0;
    }
    return all;
}

void
engine_recall_inspect(struct network *network, struct store_txn *txn, json_t *status)
{
    json_int_t relies = 0;
    json_auto_t *unread = json_object(), *details = json_object();
    json_t *open = json_array(), *more = json_object();

    enum status st = list_open_recalls(network, txn, status, open);
    THEN(st, unread_update(network, txn, false));
    const struct unread_counts counts = unread_count(network, unread, details);
    st = st == STATUS_OK ? count_relies(network, txn, &relies) : st;
    st = st == STATUS_OK ? add_restored(network, txn, status, more) : st;
    THEN(st, engine_recall_check(network, txn));
    THEN(st, store_archive_status(txn));
    if (st != STATUS_OK) {
        engine_warn(network->engine, "%s: recalls: %s", network->name, status_text(st));
        warning_unreadable(status, _("the corrections"));
    }

    recall_warn_unread(status, unread, details, counts.used_ms);

    json_t *object = json_pack(
        "{s:I,s:I,s:I,s:I,s:I,s:b,s:o,s:{s:I,s:I,s:o}}", "outstanding",
        sum_field(open, "results", false), "overdue", sum_field(open, "overdue", false), "left",
        sum_field(open, "results", true), "heard", counts.heard, "relies_open", relies,
        "failed", st != STATUS_OK, "open", open, "used", "results", counts.used, "unread",
        (json_int_t)json_number(unread, ""), "since", engine_recall_time(counts.used_ms));
    (void)json_object_del(unread, "");
    if (json_object_size(unread) > 0) {
        json_object_set(more, "unread_at_clinics", unread);
    }

    (void)json_object_update_new(object, more);
    json_object_set_new(status, "recalls", object);
}
