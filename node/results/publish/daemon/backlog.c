/* publish/daemon/backlog.c: counts what waits for somebody at this hospital, for `status`. */
#include <string.h>

#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/backup_history_io.h"
#include "node/results/publish/backlog.h"
#include "node/results/publish/daemon/contests.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/daemon/quarantine.h"
#include "node/results/publish/daemon/unsettled.h"
#include "node/results/publish/quarantine/order.h"
#include "node/results/publish/quarantine/reindex.h"
#include "node/results/publish/recode.h"
#include "node/results/publish/returned.h"
#include "proto/civil.h"
#include "proto/text.h"
#include "store/cursor.h"

enum { ENGINE_BACKLOG_MAX = 1000 }; /* the status counts no further */

/* {NAME: count, since} */
static json_t *
backlog_json(const char *name, json_int_t count, const char *since)
{
    return json_pack("{s:I,s:s}", name, count, "since", since);
}

static int64_t
seconds_of(const char *time)
{
    struct civil t;
    return civil_parse_rfc3339(text_view(time), &t) == STATUS_OK
               ? civil_unix_ms(&t, CIVIL_CHINA_MIN) / 1000
               : 0;
}

static void
warn_of_quarantine(json_t *status, struct quarantine_counts counts, int64_t since_s)
{
    const json_int_t early = counts.early, rejected = counts.all - counts.unnamed - early;
    char count[24];
    if (rejected > 0) {
        snprintf(count, sizeof count, "%lld", rejected);
        warning_raise(status, ENDS_ON("/quarantine"),
                      (struct warning){WARNING_SOON, "quarantine", .since_s = since_s,
                                       .command = "huren quarantine list"},
                      _("Messages from the hospital's systems could not be imported (%s), so "
                        "nobody can find their results. If a report has been sent again, drop "
                        "its faulty copy from the quarantine."),
                      count);
    }
    if (early > 0) {
        warning_raise(
            status, ENDS_BY_ITSELF,
            (struct warning){WARNING_WATCH, "later", .command = "huren quarantine list",
                             .details = "/quarantine"},
            _("Results are dated in the future (%lld), and will be imported at that time. If "
              "the date is wrong, correct the clock of the sending system."),
            early);
    }
}

/* Each member has its own task, because each has its own table of patients. */
static void
warn_of_unidentified(json_t *status, json_t *counts, int64_t since_s)
{
    const char *member;
    json_t *count;
    json_object_foreach(counts, member, count)
    {
        const bool is_clinic = member[0] != '\0';
        json_auto_t *command = json_sprintf("huren import --patients FILE%s%s",
                                            is_clinic ? " --member " : "", member);
        warning_raise(
            status, is_clinic ? ENDS_ON("/sources") : ENDS_ON("/setup"),
            (struct warning){WARNING_SOON, "patients", .about = member, .member = member,
                             .since_s = since_s, .command = json_string_value(command)},
            _("%s%sResults are waiting for their patient's identity (%lld): the ID number is "
              "missing or wrong, or does not fit the patient's age or name. The quarantine "
              "gives each reason. For missing numbers, import a table of patient numbers, "
              "names and ID numbers, or let the HIS send its ADT messages."),
            member, is_clinic ? _(": ") : "", json_integer_value(count));
    }
}

/* Add the quarantine's figures to `o`, and raise its tasks. */
static enum status
inspect_quarantine(const struct engine *e, struct store_txn *txn, json_t *status, json_t *o)
{
    struct quarantine_counts counts;
    json_auto_t *unidentified = json_object();
    int64_t since_s;
    TRY(quarantine_check_indexes(txn));
    TRY(quarantine_count(txn, "", &counts, unidentified));
    TRY(quarantine_oldest_s(txn, &since_s));
    warn_of_quarantine(status, counts, since_s);
    warn_of_unidentified(status, unidentified, since_s);

    char since[CHARTER_TIME_CHARS] = "";
    if (since_s != 0) {
        charter_time_text(since_s, since);
    }
    json_set_number(o, "records", counts.all);
    json_set_text(o, "since", since);
    json_set_number(o, "patient", counts.unnamed);
    json_set_number(o, "time", counts.early);
    return quarantine_warn_of_shares(e, txn, status, o);
}

static json_t *
engine_quarantine_json(const struct engine *e, json_t *status)
{
    struct store_txn *txn;
    if (store_begin_read(e->store, &txn) != STATUS_OK) {
        return json_null();
    }
    json_auto_t *o = json_object();
    const enum status st = inspect_quarantine(e, txn, status, o);
    store_abort(txn);
    return st == STATUS_OK ? json_incref(o) : json_null();
}

/* When the oldest report without an item was sent. */
static enum status
uncoded_since(struct network *n, struct store_txn *txn, char since[CHARTER_TIME_CHARS])
{
    struct publisher p;
    struct reopened oldest;
    enum status st = publisher_begin(&p, engine_publish_context(n), txn, n->pub.id);
    if (st != STATUS_OK) {
        return st;
    }
    st = uncoded_next(&p, false, 0, &oldest);
    if (st == STATUS_OK) {
        charter_time_text(oldest.row.version.sent_s, since);
    }
    publisher_end(&p);
    return st;
}

static json_t *
engine_uncoded_json(struct network *n, struct store_txn *txn, json_t *status)
{
    struct cursor c = cursor_under(txn, SPACE_UNCODED, n->name, text_view(""));
    char since[CHARTER_TIME_CHARS] = "";
    json_int_t count = 0;
    while (count < ENGINE_BACKLOG_MAX && cursor_next(&c)) {
        count++;
    }
    if (count > 0 && n->current_key != NULL &&
        uncoded_since(n, txn, since) == STATUS_NOT_FOUND) {
        count = 0; /* none of them stands any more */
    }
    json_t *o = c.status == STATUS_OK ? backlog_json("reports", count, since) : json_null();
    if (count > 0) {
        char many[24];
        snprintf(many, sizeof many, "%lld%s", count, count >= ENGINE_BACKLOG_MAX ? "+" : "");
        warning_raise(status, ENDS_ON("/codes"),
                      (struct warning){WARNING_SOON, "codes", .since_s = seconds_of(since),
                                       .command = "huren import --unmapped"},
                      _("Published reports have unmapped codes (%s), so other hospitals' "
                        "orders do not find these results."),
                      many);
    }
    if (engine_aside_is_unchecked(n, txn)) {
        warning_raise(status, ENDS_ON("/codes"),
                      (struct warning){WARNING_SOON, "codes", .about = "-",
                                       .command = "huren map --exact"},
                      _("The catalog has grown since results were published with codes mapped "
                        "to \"-\". Some may have an item now."));
        (void)json_object_set_new(o, "catalog_grew", json_true());
    }
    return o;
}

static void
on_status(const struct engine *e, json_t *o)
{
    json_t *quarantine = engine_quarantine_json(e, o);
    if (!json_is_object(quarantine)) {
        warning_unreadable(o, _("the quarantine"));
    }
    json_object_set_new(o, "quarantine", quarantine);
}

static void
warn_of_lost_reports(const struct engine *e, long long count, json_t *status)
{
    const struct warning w = {WARNING_SOON, "reports", .command = "huren restore --missing"};
    char from[CHARTER_TIME_CHARS], to[CHARTER_TIME_CHARS];
    struct backup_history h;
    backup_history_read(e->path, &h);
    if (h.lost_from_s == 0 || h.restored_s == 0) {
        warning_raise(status, ENDS_BY_ITSELF, w,
                      _("Results came back after a restore without their reports (%lld): "
                        "nobody can be given them until the reports are imported again."),
                      count);
        return;
    }
    charter_time_text(h.lost_from_s, from);
    charter_time_text(h.restored_s, to);
    warning_raise(status, ENDS_BY_ITSELF, w,
                  _("Results came back after a restore without their reports (%lld). The "
                    "laboratory must resend every message that it sent from %.10s %.8s until "
                    "the restore on %.10s %.8s (Beijing time)."),
                  count, from, from + 11, to, to + 11);
}

static void
inspect(struct network *n, struct store_txn *txn, json_t *o)
{
    json_t *uncoded = engine_uncoded_json(n, txn, o);
    uint64_t lost =
        0; /* results of ours that came back after a restore, and wait for their reports */
    const enum status st = returned_waiting(txn, n->name, &lost);
    if (lost > 0) {
        warn_of_lost_reports(n->engine, (long long)lost, o);
    }
    if (!json_is_object(uncoded) || st != STATUS_OK) {
        warning_unreadable(o, _("the results of this hospital"));
    }
    json_object_set_new(o, "without_report",
                        st == STATUS_OK ? json_integer((json_int_t)lost) : json_null());
    json_object_set_new(o, "uncoded", uncoded);
    contests_warn(n, txn, o);
    unsettled_warn(n, txn, o);
}

const struct part engine_backlog_part = {.inspect = inspect, .status = on_status};
