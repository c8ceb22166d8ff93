/* publish/daemon/backlog.c: counts what waits for somebody at this hospital, for `status`. */
#include <string.h>

#include "node/engine/engine.h"
#include "node/engine/parts.h"
#include "node/publish/daemon/publishing.h"
#include "node/publish/recode.h"
#include "node/publish/returned.h"
#include "node/publish/uncoded.h"
#include "proto/json/json_alloc.h"
#include "proto/text.h"
#include "store/kv.h"

enum { ENGINE_BACKLOG_MAX = 1000 }; /* the status counts no further */

/* {NAME: count, since} */
static json_t *
backlog_json(const char *name, json_int_t count, const char *since)
{
    return json_pack("{s:I,s:s}", name, count, "since", since);
}

/* Count what a row waits for, if it is taken up by itself: a patient's number, a time.  The
 * time of a row is missing if an older version wrote it. */
static void
use_row(struct view value, char oldest[CHARTER_TIME_CHARS], json_int_t *patient,
        json_int_t *time)
{
    json_t *o = json_alloc_loadb((const char *)value.bytes, value.count, JSON_ALLOW_NUL, NULL);
    const char *at = json_string_value(json_object_get(o, "at"));
    const char *waits = json_string_value(json_object_get(o, "waits"));
    *patient += waits != NULL && strcmp(waits, "patient") == 0;
    *time += waits != NULL && strcmp(waits, "time") == 0;
    if (at != NULL && strlen(at) < CHARTER_TIME_CHARS &&
        (oldest[0] == '\0' || strcmp(at, oldest) < 0)) {
        strcpy(oldest, at);
    }
    json_decref(o);
}

static json_t *
engine_quarantine_json(const struct engine *e)
{
    struct store_txn *txn;
    struct view name = {(const uint8_t *)"", 0}, value;
    char since[CHARTER_TIME_CHARS] = "";
    json_int_t count = 0, patient = 0, time = 0;
    enum status st = store_begin_read(e->store, &txn);
    if (st != STATUS_OK) {
        return json_null();
    }
    while (count < ENGINE_BACKLOG_MAX &&
           (st = store_kv_next(txn, SPACE_QUARANTINE, text_view(""), name, &name, &value)) ==
               STATUS_OK) {
        use_row(value, since, &patient, &time);
        count++;
    }
    json_t *full = engine_quarantine_full(e, txn);
    store_abort(txn);
    json_t *o = st == STATUS_OK || st == STATUS_NOT_FOUND
                    ? backlog_json("records", count, since)
                    : json_null();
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
    struct uncoded u = {.aside = false};
    enum status st = publisher_begin(&p, engine_publish_context(n), txn, n->pub.id);
    if (st != STATUS_OK) {
        return st;
    }
    st = uncoded_next(&p, 0, &u);
    if (st == STATUS_OK) {
        charter_time_text(u.sent_s, since);
    }
    publisher_end(&p);
    return st;
}

static json_t *
engine_uncoded_json(struct network *n)
{
    struct store_txn *txn;
    struct view name = {(const uint8_t *)"", 0}, value;
    char since[CHARTER_TIME_CHARS] = "";
    json_int_t count = 0;
    enum status st = store_begin_read(n->engine->store, &txn);
    if (st != STATUS_OK) {
        return json_null();
    }
    while (count < ENGINE_BACKLOG_MAX &&
           (st = store_kv_next(txn, SPACE_UNCODED, text_view(n->name), name, &name, &value)) ==
               STATUS_OK) {
        count++;
    }
    if (count > 0 && n->current_key != NULL &&
        uncoded_since(n, txn, since) == STATUS_NOT_FOUND) {
        count = 0; /* none of them stands any more */
    }
    json_t *o = st == STATUS_OK || st == STATUS_NOT_FOUND
                    ? backlog_json("reports", count, since)
                    : json_null();
    if (engine_aside_is_unchecked(n, txn)) {
        (void)json_object_set_new(o, "catalog_grew", json_true());
    }
    store_abort(txn);
    return o;
}

static void
on_status(const struct engine *e, json_t *o)
{
    json_object_set_new(o, "quarantine", engine_quarantine_json(e));
}

/* How many results of ours came back after a restore and wait for their reports. */
static json_t *
without_report_json(const struct network *n)
{
    struct store_txn *txn;
    uint64_t count = 0;
    enum status st = store_begin_read(n->engine->store, &txn);
    if (st == STATUS_OK) {
        st = returned_waiting(txn, n->name, &count);
        store_abort(txn);
    }
    return st == STATUS_OK ? json_integer((json_int_t)count) : json_null();
}

static void
on_network_status(struct network *n, json_t *o)
{
    json_object_set_new(o, "without_report", without_report_json(n));
    json_object_set_new(o, "uncoded", engine_uncoded_json(n));
}

const struct part engine_backlog_part = {.network_status = on_network_status,
                                         .status = on_status};
