/* publish/daemon/backlog.c: counts what waits for somebody at this hospital, for `status`. */
#include <string.h>

#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/backup_history_io.h"
#include "node/results/publish/backlog.h"
#include "node/results/publish/daemon/contests.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/daemon/unsettled.h"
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

/* Count what a row waits for, if it is taken up by itself: a patient's number, a time.  The
 * time of a row is missing if an older version wrote it.  `unidentified` counts the former for
 * each member. */
static void
use_row(const json_t *o, char oldest[CHARTER_TIME_CHARS], json_int_t *patient, json_int_t *time,
        json_t *unidentified)
{
    const char *at = json_string_value(json_object_get(o, "at"));
    if (json_says(o, "waits", "patient")) {
        const char *member = json_text(o, "member");
        json_set_number(unidentified, member, json_number(unidentified, member) + 1);
        ++*patient;
    }
    *time += json_says(o, "waits", "time");
    if (at != NULL && strlen(at) < CHARTER_TIME_CHARS &&
        (oldest[0] == '\0' || strcmp(at, oldest) < 0)) {
        strcpy(oldest, at);
    }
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
warn_of_quarantine(json_t *status, json_int_t total, json_int_t unidentified, json_int_t early,
                   int64_t since_s)
{
    const json_int_t rejected = total - unidentified - early;
    char count[24];
    if (rejected > 0) {
        snprintf(count, sizeof count, "%lld%s", rejected,
                 total >= ENGINE_BACKLOG_MAX ? "+" : "");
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

static json_t *
engine_quarantine_json(const struct engine *e, json_t *status)
{
    struct store_txn *txn;
    char since[CHARTER_TIME_CHARS] = "";
    json_int_t count = 0, patient = 0, time = 0;
    if (store_begin_read(e->store, &txn) != STATUS_OK) {
        return json_null();
    }
    json_auto_t *unidentified = json_object();
    struct cursor c = cursor_under(txn, SPACE_QUARANTINE, "", text_view(""));
    while (count < ENGINE_BACKLOG_MAX && cursor_next(&c)) {
        json_auto_t *record =
            json_loadb((const char *)c.value.bytes, c.value.count, JSON_ALLOW_NUL, NULL);
        if (!backlog_ignores(record)) {
            use_row(record, since, &patient, &time, unidentified);
            count++;
        }
    }
    json_t *full = engine_quarantine_full(e, txn);
    store_abort(txn);
    warn_of_quarantine(status, count, patient, time, seconds_of(since));
    warn_of_unidentified(status, unidentified, seconds_of(since));
    JSON_EACH (sender, full) {
        const char *about = json_string_value(sender);
        warning_raise(
            status, ENDS_ON("/quarantine"),
            (struct warning){WARNING_NOW, "quarantine_full", .about = about,
                             .command = "huren quarantine list"},
            _("The quarantine is full for the sender %s, which must resend its rejected "
              "messages later. Fix the listed problems, then run huren import --retry."),
            about);
    }
    json_t *o = c.status == STATUS_OK ? backlog_json("records", count, since) : json_null();
    (void)json_object_set_new(o, "patient", json_integer(patient));
    (void)json_object_set_new(o, "time", json_integer(time));
    (void)json_object_set_new(o, "full", full);
    return o;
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
