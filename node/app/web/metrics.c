/* The metrics longest_turn_seconds and longest_hold_seconds cover this minute and the last.  If
 * clock="wall" far exceeds clock="cpu", the disk is slow or the machine is overloaded. */
#include "node/app/web/metrics.h"

#include "proto/base.h"
#include <math.h>

#include "node/core/net/todo.h"
#include "proto/civil.h"

static double
number(const json_t *object, const char *name)
{
    return json_number_value(json_object_get(object, name));
}

bool
metrics_signs(const json_t *network, const char *log)
{
    return json_says(json_object_get(json_object_get(network, "signing"), log), "state",
                     "open");
}

size_t
metrics_connected(const json_t *network)
{
    size_t count = 0;
    JSON_EACH (member, json_object_get(network, "members")) {
        count += json_flag(member, "connected");
    }
    return count;
}

static void
put_head(struct page *page, const char *name, const char *help)
{
    page_put(page, "# HELP huren_%s %s\n# TYPE huren_%s gauge\n", name, help, name);
}

static void
put_value(struct page *page, double value)
{
    if (isinf(value)) {
        page_put(page, " %cInf\n", value > 0 ? '+' : '-');
    } else {
        page_put(page, " %.15g\n", value);
    }
}

static void
put_one(struct page *page, const char *name, const char *help, double value)
{
    put_head(page, name, help);
    page_put(page, "huren_%s", name);
    put_value(page, value);
}

/* Write a gauge with one sample for each network. */
static void
put_each(struct page *page, const json_t *networks, const char *name, const char *help,
         double (*value)(const json_t *network))
{
    put_head(page, name, help);
    JSON_EACH (network, networks) {
        page_put(page, "huren_%s{network=\"%s\"} %.15g\n", name, json_text(network, "network"),
                 value(network));
    }
}

static double
signs_results(const json_t *network)
{
    return metrics_signs(network, "pub");
}

static double
signs_exchanges(const json_t *network)
{
    return metrics_signs(network, "exch");
}

static double
members(const json_t *network)
{
    return (double)json_array_size(json_object_get(network, "members"));
}

static double
members_connected(const json_t *network)
{
    return (double)metrics_connected(network);
}

static double
own_results(const json_t *network)
{
    JSON_EACH (log, json_object_get(network, "logs")) {
        if (json_says(log, "origin", json_text(network, "pub"))) {
            return number(log, "size");
        }
    }
    return 0;
}

static double
recalls_open(const json_t *network)
{
    return number(json_object_get(network, "recalls"), "outstanding");
}

static void
put_todo(struct page *page, const json_t *todo)
{
    static const char *const levels[] = {"now", "soon", "watch"};
    put_head(page, "todo", "What needs a person, as huren todo lists it, by urgency.");
    for (size_t i = 0; i < sizeof levels / sizeof *levels; i++) {
        size_t count = 0;
        JSON_EACH (one, todo) {
            count += json_says(one, "level", levels[i]);
        }
        page_put(page, "huren_todo{level=\"%s\"} %zu\n", levels[i], count);
    }
}

/* Return the age of an RFC 3339 time.  A missing time is infinitely old, so that threshold
 * alerts fire. */
static double
age_s(const char *time, int64_t now_s)
{
    struct civil civil;
    if (civil_parse_rfc3339(text_view(time), &civil) != STATUS_OK) {
        return (double)INFINITY;
    }
    const int64_t at_s = civil_unix_ms(&civil, CIVIL_CHINA_MIN) / 1000;
    return (double)(now_s - at_s);
}

static void
put_backup(struct page *page, const json_t *backup, int64_t now_s)
{
    put_one(page, "backup_age_seconds", "Age of the last good backup; +Inf if there is none.",
            age_s(json_text(backup, "made"), now_s));
    put_one(page, "backup_failed", "Did the last scheduled backup fail?",
            json_has_text(backup, "error"));
    put_one(page, "backup_on_data_disk", "Is the last backup on the data directory's own disk?",
            json_flag(backup, "own_disk"));
}

static void
put_feeds(struct page *page, const json_t *networks, int64_t now_s)
{
    put_head(page, "feed_age_seconds",
             "Age of a sender's last result; up to 15 minutes too high.");
    JSON_EACH (network, networks) {
        JSON_EACH (feed, json_object_get(network, "feeds")) {
            page_put(page, "huren_feed_age_seconds{network=\"%s\",sender=\"",
                     json_text(network, "network"));
            for (const char *at = json_text(feed, "sender"); *at != '\0'; at++) {
                page_put(page, "%s%c", strchr("\"\\\n", *at) != NULL ? "\\" : "",
                         *at == '\n' ? 'n' : *at);
            }
            page_put(page, "\"}");
            put_value(page, age_s(json_text(feed, "last"), now_s));
        }
    }
}

static void
put_expiry(struct page *page, const json_t *status, int64_t now_s)
{
    const json_t *certificates = json_object_get(status, "certificates"),
                 *networks = json_object_get(status, "networks");
    put_head(page, "certificate_remaining_seconds", "Time until a TLS certificate expires.");
    JSON_EACH (certificate, certificates) {
        page_put(page, "huren_certificate_remaining_seconds{listener=\"%s\"}",
                 json_text(certificate, "door"));
        put_value(page, -age_s(json_text(certificate, "until"), now_s));
    }

    put_head(page, "document_remaining_seconds", "Time until a charter document expires.");
    JSON_EACH (network, networks) {
        json_t *document;
        const char *kind;
        json_object_foreach(json_object_get(network, "charter"), kind, document)
        {
            page_put(page, "huren_document_remaining_seconds{network=\"%s\",document=\"%s\"}",
                     json_text(network, "network"), kind);
            put_value(page, number(document, "stale_after") - (double)now_s);
        }
    }
}

static void
put_counters(struct page *page, const json_t *counters, bool openmetrics)
{
    static const struct {
        const char *name, *label, *help;
    } all[] = {{"messages", "outcome", "Reports received from the hospital's systems."},
               {"lookups", "result", "Look-ups answered for this hospital."},
               {"outcomes", "outcome", "Outcomes recorded by doctors."}};
    const char *suffix = openmetrics ? "" : "_total", *label;
    json_t *count;
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        page_put(page, "# HELP huren_%s%s %s\n# TYPE huren_%s%s counter\n", all[i].name, suffix,
                 all[i].help, all[i].name, suffix);
        json_object_foreach(json_object_get(counters, all[i].name), label, count)
        {
            page_put(page, "huren_%s_total{%s=\"%s\"}", all[i].name, all[i].label, label);
            put_value(page, json_number_value(count));
        }
    }
}

static void
put_latency(struct page *page, const json_t *counters)
{
    static const char name[] = "huren_lookup_duration_seconds";
    const json_t *buckets = json_object_get(counters, "buckets");
    const long long count = json_number(counters, "count");
    page_put(page, "# HELP %s Time from a look-up to its answer.\n# TYPE %s histogram\n", name,
             name);
    JSON_EACH (bucket, buckets) {
        page_put(page, "%s_bucket{le=\"%g%s\"} %lld\n", name, number(bucket, "ms") / 1000,
                 json_number(bucket, "ms") % 1000 == 0 ? ".0" : "",
                 json_number(bucket, "count"));
    }
    page_put(page, "%s_bucket{le=\"+Inf\"} %lld\n%s_sum %.15g\n%s_count %lld\n", name, count,
             name, number(counters, "sum_ms") / 1000, name, count);
}

/* Write huren_longest_turn_seconds or huren_longest_hold_seconds. */
static void
put_longest(struct page *page, const char *name, const char *help, const json_t *times)
{
    put_head(page, name, help);
    page_put(page, "huren_%s{clock=\"wall\"} %g\nhuren_%s{clock=\"cpu\"} %g\n", name,
             number(times, "wall"), name, number(times, "cpu"));
}

void
metrics_put(struct page *page, const json_t *status, const json_t *counters, bool openmetrics,
            int64_t now_s)
{
    const json_t *networks = json_object_get(status, "networks"),
                 *space = json_object_get(status, "space");
    json_auto_t *todo = todo_list(status);
    put_one(page, "running", "Is the daemon running?", json_flag(status, "running"));
    put_todo(page, todo);
    put_one(page, "store_used_bytes", "Bytes of the store in use.",
            number(space, "used_bytes"));
    put_one(page, "store_free_bytes", "Bytes that the store can still take.",
            number(space, "free_bytes"));
    put_one(page, "quarantine_records", "Records that could not be read and wait for somebody.",
            number(json_object_get(status, "quarantine"), "records"));
    put_each(page, networks, "signing_results", "Is the log of results signed now?",
             signs_results);
    put_each(page, networks, "signing_exchanges", "Is the exchange log signed now?",
             signs_exchanges);
    put_each(page, networks, "members", "Other members of the network.", members);
    put_each(page, networks, "members_connected", "Other members that are connected now.",
             members_connected);
    put_each(page, networks, "results_entries", "Entries of this hospital's log of results.",
             own_results);
    put_each(page, networks, "recalls_open",
             "Corrections of ours that others have not acknowledged.", recalls_open);
    put_backup(page, json_object_get(status, "backup"), now_s);
    put_feeds(page, networks, now_s);
    put_expiry(page, status, now_s);
    put_counters(page, counters, openmetrics);
    put_latency(page, counters);
    put_longest(page, "longest_turn_seconds",
                "Longest turn of the daemon's loop in this minute and the last.",
                json_object_get(counters, "longest_turn"));
    put_longest(page, "longest_hold_seconds",
                "Longest hold of the HTTP process's lock in this minute and the last.",
                json_object_get(counters, "longest_hold"));
    page_put(page, "# EOF\n");
}
