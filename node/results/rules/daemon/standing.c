#include "node/results/rules/daemon/standing.h"

#include "node/core/charter/hosts.h"
#include "node/core/charter/listing.h"
#include "node/core/engine/acting.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/replication_warnings.h"
#include "node/core/engine/warnings.h"
#include "node/results/rules/daemon/examples.h"
#include "node/results/rules/daemon/outside_task.h"
#include "node/results/rules/daemon/quality_task.h"
#include "node/results/rules/facts.h"
#include "node/results/rules/prospect.h"
#include "node/results/rules/reminders.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "proto/list.h"
#include "store/cursor.h"
#include "store/kv.h"

enum {
    /* An item counts as discontinued if the issuer has published only other items for this many
     * days. */
    GIVEN_UP_DAYS = 120,
    SETTLED_DAYS = 30,
    NAME_CHARS = INSTITUTION_CHARS_MAX + CODE_CHARS_MAX + 2
};

/* A row of SPACE_PERFORMED: four numbers of 16 bits, under the name "INSTITUTION CODE".  Days
 * count from 1970. */
struct row {
    uint16_t day; /* the day of the item's newest report */
    /* The day on which the item was first published, or 0 once a report had a recognition
     * mark. */
    uint16_t unmarked_since;
    uint16_t device_day;    /* the day of the newest report that named its device */
    uint16_t detector_rows; /* the most detector rows that any report stated */
};

static uint64_t
row_pack(struct row row)
{
    return (uint64_t)row.day << 48 | (uint64_t)row.unmarked_since << 32 |
           (uint64_t)row.device_day << 16 | row.detector_rows;
}

static struct row
row_unpack(uint64_t packed)
{
    return (struct row){(uint16_t)(packed >> 48), (uint16_t)(packed >> 32),
                        (uint16_t)(packed >> 16), (uint16_t)packed};
}

static void
raise_to(uint16_t *number, int64_t least)
{
    if (least > *number && least <= UINT16_MAX) {
        *number = (uint16_t)least;
    }
}

static enum status
note_item(const struct network *network, struct store_txn *txn, const char *institution,
          const struct mark_probe *probe, bool marked, struct standing_entry entry)
{
    char name[NAME_CHARS];
    uint64_t stored;
    const int64_t now_s = engine_now_ms() / 1000,
                  day = (probe->at_s < now_s ? probe->at_s : now_s) / DAY_S;
    snprintf(name, sizeof name, "%s %s", institution, probe->code);
    TRY(store_kv_get_u64(txn, SPACE_PERFORMED, text_view(network->name), text_view(name),
                         &stored));
    struct row row = row_unpack(stored);
    if (marked || stored == 0) {
        row.unmarked_since = marked ? 0 : (uint16_t)(now_s / DAY_S);
    }

    TRY(examples_add(network, txn, name, entry.leaf, entry.replaces || day > row.day));
    raise_to(&row.day, day);
    raise_to(&row.device_day, probe->names_device ? day : 0);
    raise_to(&row.detector_rows, probe->detector_rows);
    return row_pack(row) == stored
               ? STATUS_OK
               : store_kv_put_u64(txn, SPACE_PERFORMED, text_view(network->name),
                                  text_view(name), row_pack(row));
}

enum status
standing_note(const struct network *network, struct store_txn *txn, const Hr__Report *report,
              struct standing_entry entry)
{
    struct mark_probe probe = mark_probe_of(report, engine_now_ms() / 1000);
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        const bool marked = item->n_marks + report->n_marks > 0;
        if (!mark_probe_set_item(&probe, item)) {
            TRY(outside_task_note(network, txn, report, item));
            continue;
        }
        TRY(note_item(network, txn, report->institution, &probe, marked, entry));
        const struct hr_item *whole =
            decision_whole(policy_set_catalog(network->engine->policy), report, item);
        if (whole !=
            NULL) { /* A pack may list only the item that several rows form together. */
            snprintf(probe.code, sizeof probe.code, "%.*s", (int)whole->code.size,
                     whole->code.bytes);
            TRY(note_item(network, txn, report->institution, &probe, marked, entry));
        }
    }
    return STATUS_OK;
}

struct items {
    struct performed_item *at;
    size_t count, room;
};

static void
items_add(struct items *items, struct view code, struct performed_item item)
{
    list_grow(&items->at, &items->room, items->count + 1, sizeof *items->at);
    snprintf(item.probe.code, sizeof item.probe.code, "%.*s", (int)code.count,
             (const char *)code.bytes);
    items->at[items->count++] = item;
}

/* Drop the items that the issuer has discontinued, and set the time of the others to now. */
static void
keep_current(struct items *items, int64_t now_s)
{
    const size_t all = items->count;
    int64_t newest_s = 0;
    for (size_t i = 0; i < all; i++) {
        const int64_t at_s = items->at[i].probe.at_s;
        newest_s = at_s > newest_s && at_s <= now_s ? at_s : newest_s;
    }
    items->count = 0;
    for (size_t i = 0; i < all; i++) {
        if (items->at[i].probe.at_s >= newest_s - (int64_t)GIVEN_UP_DAYS * DAY_S) {
            items->at[i].probe.at_s = now_s;
            items->at[items->count++] = items->at[i];
        }
    }
}

static enum status
read_performed(const struct network *network, const struct mark_issuer_state *issuer,
               struct items *items)
{
    char prefix[NAME_CHARS];
    struct store_txn *txn;
    snprintf(prefix, sizeof prefix, "%s ", issuer->institution);
    TRY(store_begin_read(network->engine->store, &txn));
    struct cursor cursor = cursor_under(txn, SPACE_PERFORMED, network->name, text_view(prefix));
    bool is_whole = true;
    while (cursor_next(&cursor) && (is_whole = cursor.value.count == sizeof(uint64_t))) {
        if (examples_are_gone(network, txn, cursor.name)) {
            continue;
        }
        const struct row row = row_unpack(get_be64(cursor.value.bytes));
        const struct performed_item item = {
            .probe = {.at_s = (int64_t)row.day * DAY_S,
                      .detector_rows = row.detector_rows,
                      .names_device = row.device_day == row.day},
            .long_unmarked = row.unmarked_since != 0 &&
                             issuer->now_s / DAY_S > row.unmarked_since + SETTLED_DAYS};
        items_add(items, view_from(cursor.name, strlen(prefix)), item);
    }

    store_abort(txn);
    keep_current(items, issuer->now_s);
    return is_whole ? cursor.status : STATUS_CORRUPT;
}

static struct mark_issuer_state
issuer_of(const struct network *network, const char *institution)
{
    return (struct mark_issuer_state){network->charter, network->engine->policy, institution,
                                      engine_now_ms() / 1000};
}

static enum status
remind_member(const struct network *network, const char *institution, json_t *list)
{
    const struct mark_issuer_state issuer = issuer_of(network, institution);
    const Hr__MemberRow *member = charter_member(network->charter, institution);
    if (member == NULL || !charter_is_member(member, issuer.now_s)) {
        return STATUS_OK;
    }
    struct items items = {0};
    enum status st = read_performed(network, &issuer, &items);
    THEN(st, reminders_of_issuer(&issuer, items.at, items.count, list));
    free(items.at);
    if (charter_has_role(member, "authority")) {
        THEN(st, reminders_of_authority(&issuer, list));
    }
    return st;
}

static void
answer_standing(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    json_auto_t *list = json_array(), *prospects = json_array();
    json_t *backlog = json_object_get(call->args, "backlog");
    struct items published = {0};
    enum status st = STATUS_OK;
    for (const struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        const struct mark_issuer_state issuer =
            issuer_of(network, acting_institution(network, acting_member(call)));
        if (charter_member(network->charter, issuer.institution) != NULL) {
            THEN(st, read_performed(network, &issuer, &published));
            THEN(st, backlog != NULL ? prospect_of_backlog(&issuer, backlog, list, prospects)
                                     : remind_member(network, issuer.institution, list));
        }
    }

    free(published.at);
    if (st != STATUS_OK) {
        engine_fail(sink, CALL_FAILED, "{s:s,s:s}", "what", _("recognition marks"), "why",
                    status_text(st));
        return;
    }

    engine_answer(sink, json_pack("{s:O,s:O,s:b}", "reminders", list, "prospects", prospects,
                                  "has_published", published.count > 0));
    sink->done(sink->ctx, 0);
}

/* Give the last warning a short text if its reminder is of a loss that is over a month away. */
static void
add_brief(json_t *status, const struct charter *charter, const json_t *row)
{
    const bool is_round = json_says(row, "what", "round_due");
    if (!json_says(row, "level", "watch") ||
        (!is_round && !json_says(row, "what", "mark_ends"))) {
        return;
    }

    const json_t *warnings = json_object_get(status, "warnings");
    json_object_set_new(
        json_array_get(warnings, json_array_size(warnings) - 1), "brief",
        json_sprintf(is_round ? _("By %s: a quality round for %s")
                              : _("After %s: results of %s lose their mark"),
                     json_text(row, "by"),
                     warning_member_name(charter, json_text(row, "institution"))));
}

/* Raise a warning for a reminder.  Urgent ones are flagged as advice, because scripts rely on
 * the exit code of `todo`. */
static void
warn(json_t *status, const json_t *row)
{
    char about[2 * NAME_CHARS];
    snprintf(about, sizeof about, "%s/%s/%s/%s", json_text(row, "institution"),
             json_text(row, "pack"), json_text(row, "what"), json_text(row, "cause"));
    struct warning warning = {WARNING_SOON, "mark", .about = about,
                              .command = "huren help todo", .advice = true};
    struct ending ending = ENDS_BY_ITSELF;
    if (json_says(row, "level", "watch")) {
        warning = (struct warning){WARNING_WATCH, .kind = "reminder"};
    } else if (text_begins(text_view(json_text(row, "what")), "rounds_")) {
        ending = ENDS_ON("/govern/quality");
        warning = (struct warning){json_says(row, "level", "now") ? WARNING_NOW : WARNING_SOON,
                                   "rounds", .about = json_text(row, "pack"),
                                   .command = "huren network quality TABLE", .advice = true};
    }
    warning_raise(status, ending, warning, "%s", json_text(row, words_english() ? "en" : "zh"));
}

static void
warn_of_former_members(const struct network *network, json_t *status)
{
    for (size_t i = 0; i < charter_member_count(network->charter); i++) {
        const Hr__MemberRow *member = charter_member_at(network->charter, i);
        if (!listing_outlasts_membership(network->charter, member, engine_now_ms() / 1000)) {
            continue;
        }

        char command[WARNING_COMMAND_CHARS];
        snprintf(command, sizeof command, "huren network remove %s", member->institution);
        const struct warning warning = {WARNING_SOON, "former_member",
                                        .about = member->institution, .command = command,
                                        .advice = true};
        warning_raise(status, ENDS_ON("/govern/members"), warning,
                      _("%s has left the network, but the rules may still oblige the others to "
                        "recognize its results. End its listing."),
                      member->name);
    }
}

static void
on_network_status(struct network *network, json_t *status)
{
    json_t *list = json_array();
    const Hr__MemberRow *clinic;
    enum status st = remind_member(network, network->engine->institution, list);
    for (size_t place = 0; (clinic = acting_next_clinic(network, &place)) != NULL;) {
        if (charter_hosts_at(network->charter, network->engine->institution,
                             clinic->institution, engine_now_ms() / 1000)) {
            THEN(st, remind_member(network, clinic->institution, list));
        }
    }

    THEN(st, quality_task_raise(network, status));
    if (st != STATUS_OK) {
        warning_unreadable(status, _("recognition marks"));
    }

    JSON_EACH (reminder, list) {
        warn(status, reminder);
        add_brief(status, network->charter, reminder);
    }

    if (network_is_authority(network)) {
        warn_of_former_members(network, status);
    }
    json_object_set_new(status, "reminders", list);
}

static const struct part_call calls[] = {
    {"standing", .engine = answer_standing, .appends_no_entry = true, .for_clinics = true},
    {0}};

const struct part engine_standing_part = {.calls = calls, .network_status = on_network_status};
