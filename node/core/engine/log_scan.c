#include "node/core/engine/log_scan.h"

#include "proto/base.h"

#include "node/core/engine/archive_guard.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/walk.h"
#include "proto/list.h"
#include "store/archive.h"

enum { SLICE_ENTRIES = 1024, SLICE_MS = 5 };

void
reading_begin(struct reading *reading, const struct reading_kind *kind, struct network *network,
              struct call_sink *sink)
{
    struct reading **at = &network->engine->readings;
    while (*at != NULL) {
        at = &(*at)->next;
    }
    *at = reading;
    reading->kind = kind;
    reading->network = network;
    reading->sink = sink;
}

static int
by_age(const void *a, const void *b)
{
    uint32_t one = ((const struct reading_log *)a)->id,
             other = ((const struct reading_log *)b)->id;
    return (one > other) - (one < other);
}

static enum status
find_logs(struct reading *reading)
{
    char at[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin origin;
    size_t room = 0;
    enum status st;
    while ((st = logwalk_next(reading->txn, reading->network->name, ORIGIN_EXCH, at, &log,
                              &origin)) == STATUS_OK) {
        if (!reading->kind->wants(reading, &log, origin.institution)) {
            continue;
        }
        list_grow(&reading->logs, &room, reading->log_count + 1, sizeof *reading->logs);
        struct reading_log *one = &reading->logs[reading->log_count++];
        *one = (struct reading_log){.id = log.id, .size = log.size};
        memcpy(one->origin, at, sizeof at);
        memcpy(one->author, origin.institution, sizeof one->author);
    }

    if (reading->kind->oldest_first && reading->log_count > 1) {
        qsort(reading->logs, reading->log_count, sizeof *reading->logs, by_age);
    }

    reading->begun = true;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Read the next entry of this log. */
static enum status
read_entry(struct reading *reading, const struct reading_log *log)
{
    struct view entry;
    struct pb_box box;
    enum status st = store_entry_get(reading->txn, log->id, reading->at, &entry);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_CORRUPT : st;
    }
    st = exch_open(&box, entry);
    st = reading->kind->take(reading, log, entry, st == STATUS_OK ? box.message : NULL, st);
    pb_close(&box);
    reading->at++;
    reading->entries++;
    TRY(store_archive_status(reading->txn));
    return st;
}

/* Read the next slice of entries.  STATUS_NOT_FOUND: the scan is complete. */
static enum status
read_some(struct reading *reading)
{
    int64_t until_ms = net_time_ms() + SLICE_MS;
    enum status st = reading->begun ? STATUS_OK : find_logs(reading);
    for (int i = 0; st == STATUS_OK && i < SLICE_ENTRIES && net_time_ms() < until_ms; i++) {
        while (reading->log < reading->log_count &&
               reading->at == reading->logs[reading->log].size) {
            reading->log++;
            reading->at = 0;
        }
        if (reading->log == reading->log_count) {
            return STATUS_NOT_FOUND;
        }
        const struct reading_log *log = &reading->logs[reading->log];
        const uint64_t next =
            reading->kind->skip == NULL ? reading->at : reading->kind->skip(reading, log);
        if (next == reading->at) {
            st = read_entry(reading, log);
        } else {
            reading->at = next < log->size ? next : log->size;
        }
    }
    return st;
}

static void
end(struct engine *engine, struct reading *reading, enum status st)
{
    struct reading **at = &engine->readings;
    while (*at != reading) {
        at = &(*at)->next;
    }
    *at = reading->next;
    /* `over` frees `reading`, but may still read the logs, so free them afterwards. */
    struct reading_log *logs = reading->logs;
    reading->kind->over(reading, st);
    free(logs);
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    (void)now_ms;
    for (struct reading *reading = engine->readings, *next; reading != NULL; reading = next) {
        next = reading->next;
        enum status st = store_begin_read(engine->store, &reading->txn);
        struct store_txn *txn = reading->txn;
        THEN(st, read_some(reading));
        if (txn != NULL && store_archive_status(txn) != STATUS_OK) {
            st = store_archive_status(txn);
            if (st == STATUS_IO && reading->sink != NULL) {
                archive_miss_note(reading->sink);
            }
        }
        if (st != STATUS_OK) {
            end(engine, reading, st == STATUS_NOT_FOUND ? STATUS_OK : st);
        }
        store_abort(txn);
    }
}

static void
on_close(struct engine *engine)
{
    while (engine->readings != NULL) {
        end(engine, engine->readings, STATUS_UNAVAILABLE);
    }
}

static int64_t
deadline_ms(const struct engine *engine)
{
    return engine->readings != NULL ? 0 : INT64_MAX;
}

const struct part engine_reading_part = {
    .close = on_close, .tick = on_tick, .deadline_ms = deadline_ms};
