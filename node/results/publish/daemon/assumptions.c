#include "node/results/publish/daemon/assumptions.h"

#include <sodium.h>
#include <sys/stat.h>

#include "node/core/engine/warnings.h"
#include "node/core/gossip/catch_up.h"
#include "node/core/logs/kept.h"
#include "node/core/logs/walk.h"
#include "node/results/publish/journal/opt_out.h"
#include "node/results/publish/opt_out_act.h"
#include "node/results/publish/readings.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/cursor.h"
#include "store/kv.h"

enum { TASK_S = 30 * DAY_S, TASKS_MAX = 20, ROW_CHARS = 180 };
enum { WHY_OPTED_OUT = 8 }; /* the value of Opened.why (log.proto) for an opt-out */
static const char documents[] = "FHIR|WST500";
static const char *const upgrade_rows[] = {"FHIR", "WST500"};
enum { WRITE_BYTES = 1 << 20 };

struct upgrade_job {
    bool is_done;
    enum status status;
};

extern const struct part engine_assumptions_part;

/* Switch the publisher to `member`, and set *was if that member has published the report: it
 * has a current version from the same program, or a replaced one with the same content. */
static enum status
check_published_as(struct network *network, struct publisher *publisher, const char *member,
                   const struct publish_message *message, bool *was)
{
    struct named named;
    struct found found = {0};
    TRY(engine_publisher_for(network, member, publisher->txn, &publisher));
    TRY(publisher_patient(publisher, message, named.ids, &named.count));
    TRY(named.count == 0 ? STATUS_OK : standing_find(publisher, message, named.ids[0], &found));
    *was = found.seen_before;
    for (size_t i = 0; i < found.count; i++) {
        *was = *was || identity_same_program(message->report, found.at[i].report);
    }
    return STATUS_OK;
}

/* Restrict a report of the host if its patient has opted out at the clinic `only`, or at any
 * clinic if `only` is "". */
static enum status
apply_clinic_opt_outs(struct network *network, struct publisher *publisher, const char *only,
                      const struct publish_message *message, Hr__Report *report)
{
    struct named named;
    const Hr__MemberRow *clinic;
    TRY(publisher_patient(publisher, message, named.ids, &named.count));
    for (size_t place = 0; (clinic = acting_next_clinic(network, &place)) != NULL;) {
        struct opted_out who = {.count = 0};
        const bool may_be_issuer = only[0] == '\0' || strcmp(only, clinic->institution) == 0;
        publisher_act_for(publisher, clinic->institution);
        for (size_t i = 0; may_be_issuer && i < named.count; i++) {
            TRY(opted_out_add_identifier(publisher, named.ids[i], &who));
        }
        report->held = report->held || who.at_s != 0;
    }
    return engine_publisher(network, publisher->txn, &publisher);
}

static enum status
follow_original(struct network *network, struct publisher *publisher,
                const struct publish_message *message, Hr__Report *report)
{
    const char *clinic = report->institution;
    bool is_hosts, is_clinics;
    TRY(check_published_as(network, publisher, "", message, &is_hosts));
    TRY(check_published_as(network, publisher, clinic, message, &is_clinics));
    if (!is_hosts || is_clinics) {
        return STATUS_OK;
    }
    report->institution = text_lend(network->engine->institution);
    TRY(engine_publisher(network, publisher->txn, &publisher));
    return apply_clinic_opt_outs(network, publisher, clinic, message, report);
}

/* Apply an entry of our exchange log again if it is a clinic's opt-out that still holds.
 * STATUS_NOT_FOUND: its identifier is no longer kept. */
static enum status
repeat_opt_out(struct network *network, struct publisher *publisher, const Hr__ExchEntry *entry,
               uint32_t log, uint64_t index, struct pb_arena *arena)
{
    struct opted_out who = {.count = 0};
    Hr__Identifier id = HR__IDENTIFIER__INIT;
    Hr__Kept *kept;
    if (entry->what_case != HR__EXCH_ENTRY__WHAT_OPENED ||
        entry->opened->why != WHY_OPTED_OUT || entry->member[0] == '\0') {
        return STATUS_OK;
    }
    TRY(kept_get(publisher->txn, network->ledger_key, log, index, arena, NULL, &kept));
    id.type = kept->type;
    id.value = kept->value;
    TRY(engine_publisher_for(network, entry->member, publisher->txn, &publisher));
    TRY(opted_out_add_identifier(publisher, &id, &who));
    return who.at_s == 0 ? STATUS_OK : assumptions_obey_opt_out(network, publisher->txn, &id);
}

static enum status
repeat_opt_outs_in_log(struct network *network, struct publisher *publisher, uint32_t log,
                       uint64_t size)
{
    static const char opened_tag[] = "\x92\x01"; /* ExchEntry.opened is field 18. */
    for (uint64_t i = 0; i < size; i++) {
        struct view bytes;
        enum status st = store_entry_get(publisher->txn, log, i, &bytes);
        if (st == STATUS_OK && text_begins(bytes, opened_tag)) {
            struct pb_box box;
            st = pb_open(&box, &hr__exch_entry__descriptor, bytes, STORE_SALT_TEXT_BYTES_MAX);
            THEN(st, repeat_opt_out(network, publisher, box.message, log, i, &box.arena));
            pb_close(&box);
        }
        TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    }
    return STATUS_OK;
}

static bool
has_opt_outs(const struct network *network, struct store_txn *txn)
{
    return store_kv_any(txn, SPACE_OPT_OUT, network->name) != STATUS_NOT_FOUND;
}

/* Reapply the opt-outs made at clinics that still hold.  The opt-out table holds only hashes,
 * so the identifiers are taken from this node's exchange logs. */
static enum status
repeat_opt_outs(struct network *network, struct publisher *publisher)
{
    char at[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin origin;
    enum status st;
    if (!has_opt_outs(network, publisher->txn)) {
        return STATUS_OK;
    }

    TRY(publisher_flush(publisher));
    while ((st = logwalk_next(publisher->txn, network->name, ORIGIN_EXCH, at, &log, &origin)) ==
           STATUS_OK) {
        if (strcmp(origin.institution, network->engine->institution) == 0) {
            TRY(repeat_opt_outs_in_log(network, publisher, log.id, log.size));
        }
    }
    return st == STATUS_NOT_FOUND ? engine_publisher(network, publisher->txn, &publisher) : st;
}

static bool
is_upgraded_host(struct network *network, struct store_txn *txn)
{
    for (size_t i = 0; i < sizeof upgrade_rows / sizeof *upgrade_rows; i++) {
        struct view value;
        if (store_kv_get(txn, SPACE_ASSUMED, text_view(network->name),
                         text_view(upgrade_rows[i]), &value) == STATUS_OK) {
            return acting_next_clinic(network, &(size_t){0}) != NULL;
        }
    }
    return false;
}

bool
assumptions_owe_opt_outs(struct network *network, struct store_txn *txn)
{
    const struct upgrade_job *job = network_state(network, &engine_assumptions_part);
    return !job->is_done && is_upgraded_host(network, txn) && has_opt_outs(network, txn);
}

static enum status
repeat_after_upgrade(struct network *network, struct store_txn *txn)
{
    struct publisher *publisher;
    TRY(engine_publisher(network, txn, &publisher));
    TRY(repeat_opt_outs(network, publisher));
    for (size_t i = 0; i < sizeof upgrade_rows / sizeof *upgrade_rows; i++) {
        TRY(none_is_fine(store_kv_drop(txn, SPACE_ASSUMED, text_view(network->name),
                                       text_view(upgrade_rows[i]))));
    }
    return STATUS_OK;
}

static void
on_opt_outs_repeated(struct network *network, enum status st)
{
    struct upgrade_job *job = network_state(network, &engine_assumptions_part);
    job->status = st;
    job->is_done = st == STATUS_OK;
}

/* Whether the opt-outs can be reapplied now.  Like any RPC that writes, this job waits for the
 * witnesses (engine/gate.c). */
static bool
may_repeat_opt_outs(struct network *network)
{
    const struct upgrade_job *job = network_state(network, &engine_assumptions_part);
    return !job->is_done && network->engine->asking_until_ms == 0 &&
           engine_can_publish(network) &&
           !gossip_awaits_witnesses(network->gossip, network->pub.origin);
}

static bool
find_upgrade_work(struct network *network, struct store_txn *txn)
{
    struct upgrade_job *job = network_state(network, &engine_assumptions_part);
    job->is_done = !is_upgraded_host(network, txn);
    return !job->is_done;
}

static const struct part_chore repetition = {.may_run = may_repeat_opt_outs,
                                             .find = find_upgrade_work,
                                             .write = repeat_after_upgrade,
                                             .written = on_opt_outs_repeated,
                                             .purpose = STORE_EXCHANGE,
                                             .bytes = WRITE_BYTES};

enum status
assumptions_apply(struct network *network, struct publisher *publisher, const json_t *meta,
                  const struct publish_message *message, Hr__Report *report)
{
    json_t *assumed = json_object_get(meta, "assumed"), *text;
    const char *system, *sender = report->sending_application;
    bool is_new_issuer = false;

    json_object_foreach(assumed, system, text)
    {
        char row[ROW_CHARS];
        uint64_t noted_ms;
        if (json_string_length(text) > 0) {
            snprintf(row, sizeof row, "%s,%s,%s", sender[0] == '\0' ? "*" : sender, system,
                     json_string_value(text));
            TRY(store_kv_get_u64(publisher->txn, SPACE_ASSUMED, text_view(network->name),
                                 text_view(row), &noted_ms));
            is_new_issuer = is_new_issuer || (noted_ms == 0 && strcmp(system, "member") == 0);
            TRY(store_kv_put_u64(publisher->txn, SPACE_ASSUMED, text_view(network->name),
                                 text_view(row), (uint64_t)engine_now_ms()));
        }
    }

    if (publisher->context->member[0] != '\0') {
        return json_flag(meta, "maybe_hosts")
                   ? follow_original(network, publisher, message, report)
                   : STATUS_OK;
    }

    TRY(is_new_issuer ? repeat_opt_outs(network, publisher) : STATUS_OK);
    return json_has_text(assumed, "member")
               ? apply_clinic_opt_outs(network, publisher, "", message, report)
               : STATUS_OK;
}

/* Restrict a report if its issuer was assumed.  Earlier releases did not store the institution
 * that a report names, so for their reports the sender decides. */
static enum status
restrict_if_assumed(void *ctx, const Hr__Identifier *id, struct ledger_row *row)
{
    struct publisher *publisher = ctx;
    const Hr__Report *report;
    json_auto_t *reading = NULL;
    char prefix[ROW_CHARS];
    enum status st = row->held ? STATUS_NOT_FOUND : standing_open(publisher, row, id, &report);
    THEN(st, readings_get(publisher, row->leaf, &reading));
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    const char *sender = report->sending_application;
    if (reading == NULL && text_is_any(text_view(sender), documents)) {
        return opt_out_restrict_row(publisher, id, row);
    }

    snprintf(prefix, sizeof prefix, "%s,member,", sender[0] == '\0' ? "*" : sender);
    const struct view facility = text_trim(text_view(json_text(reading, "facility")));
    struct cursor cursor = cursor_under(publisher->txn, SPACE_ASSUMED,
                                        publisher->context->network, text_view(prefix));
    while (cursor_next(&cursor)) {
        if (facility.count == 0 ||
            view_equal(facility, view_from(cursor.name, strlen(prefix)))) {
            return opt_out_restrict_row(publisher, id, row);
        }
    }
    return cursor.status;
}

enum status
assumptions_obey_opt_out(struct network *network, struct store_txn *txn,
                         const Hr__Identifier *id)
{
    struct publisher *publisher;
    struct linked patient = {0};
    TRY(engine_publisher(network, txn, &publisher));
    enum status st = linked_find(publisher, id, &patient);
    THEN(st, linked_each_row(publisher, &patient, restrict_if_assumed, publisher));
    sodium_memzero(&patient, sizeof patient);
    return st;
}

static const char *
advice_for(struct view row)
{
    if (text_has(row, ",member,")) {
        return _("Reports name an unknown institution, and are still published as this "
                 "hospital's. Complete this row of the code map with the issuer's code");
    }
    if (text_has(row, ",SPM-4,")) {
        return _("Reports have an unknown specimen code, which is still taken for blood. "
                 "Complete this row of the code map with the specimen");
    }
    return _(
        "Reports seem to state the wrong time zone, so their results are shown as doubtful. "
        "Complete this row of the code map with the real offset, such as +08:00");
}

/* Assumptions from before the last change of the code map raise no warning.  If the change did
 * not resolve one, the next report records it again. */
void
assumptions_warn(const struct network *network, struct store_txn *txn, json_t *status)
{
    char path[HOME_IO_PATH_CHARS], row[ROW_CHARS];
    struct cursor cursor = cursor_under(txn, SPACE_ASSUMED, network->name, text_view(""));
    struct stat map = {0};
    const struct upgrade_job *job = network_state(network, &engine_assumptions_part);
    if (job->status != STATUS_OK) {
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_NOW, "assumed", .command = "huren doctor"},
                      _("Other hospitals get no reports, because the clinics' earlier opt-outs "
                        "could not be applied: %s"),
                      status_text(job->status));
    }

    if (home_io_path(network->engine->path, "codemap.csv", path) != STATUS_OK) {
        return;
    }

    (void)stat(path, &map);
    const int64_t changed_ms =
        (int64_t)map.st_mtim.tv_sec * 1000 + map.st_mtim.tv_nsec / 1000000;

    for (size_t count = 0; count < TASKS_MAX && cursor_next(&cursor);) {
        const int64_t at_ms =
            cursor.value.count == 8 ? (int64_t)get_be64(cursor.value.bytes) : 0;
        if (at_ms >= changed_ms && (engine_now_ms() - at_ms) / 1000 < TASK_S) {
            text_show(cursor.name, row, sizeof row);
            warning_raise(status, ENDS_ON("/todo/answers"),
                          (struct warning){WARNING_SOON, "assumed", .about = row,
                                           .command = "huren help map"},
                          "%s: %s,", advice_for(cursor.name), row);
            count++;
        }
    }
}

const struct part engine_assumptions_part = {.network_bytes = sizeof(struct upgrade_job),
                                             .chore = &repetition};
