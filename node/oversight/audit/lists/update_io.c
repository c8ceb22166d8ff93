/* audit/lists/update_io.c: lists_update.  It first notes in the table `logs` what has to be
 * read, and then reads that in steps.  Each step takes the lock, and is one transaction. */
#include <poll.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/program.h"
#include "node/core/home/progress_io.h"
#include "node/core/logs/walk.h"
#include "node/core/upgrade/entry.h"
#include "node/oversight/audit/lists/decisions_io.h"
#include "node/oversight/audit/lists/notices_io.h"
#include "node/oversight/audit/sources_io.h"

enum { STEP_ENTRIES = 32 * 1024, STEP_PAUSE_MS = 2 };

struct update {
    struct lists *lists;
    enum lists_scope scope;
    json_t *basis; /* all that the rows depend on, besides the logs */
    char began[CHARTER_TIME_CHARS];
};

/* ---- planning ---- */

/* Return the Merkle root of a log's first entries, or "" if the store does not have them. */
static struct hash_text
root_of(struct lists *lists, uint32_t id, uint64_t size)
{
    struct hash root = {{0}};
    struct store_log log;
    enum status st = snapshot_prepare(&lists->snapshot, lists->store);
    THEN(st, store_log_get(lists->snapshot.txn, id, &log));
    THEN(st, size <= log.size ? STATUS_OK : STATUS_NOT_FOUND);
    THEN(st, size == 0 ? STATUS_OK : store_root_at(lists->snapshot.txn, id, size, &root));
    (void)index_check(lists, none_is_fine(st));
    return st == STATUS_OK ? index_hash_text(&root) : (struct hash_text){""};
}

/* Return whether the store still has the exchange entries that were read, which it may not
 * after a restore.  A publication log that differs is forgotten, and so read anew. */
static bool
check_logs(struct lists *lists)
{
    json_auto_t *logs =
        sql_row(&lists->sql,
                "SELECT json_group_array(json_object('log', log, 'is_exch', is_exch,"
                " 'read_to', read_to, 'root', root, 'origin', origin)) FROM logs",
                NULL);
    JSON_EACH (log, logs) {
        const uint32_t id = (uint32_t)json_number(log, "log");
        const struct hash_text root = root_of(lists, id, (uint64_t)json_number(log, "read_to"));
        struct store_log stored;
        if (json_says(log, "root", root.text) &&
            store_log_get(lists->snapshot.txn, id, &stored) == STATUS_OK &&
            text_is(stored.origin, json_text(log, "origin"))) {
            continue;
        }
        if (json_number(log, "is_exch") != 0) {
            return false;
        }
        sql_run(&lists->sql, "DELETE FROM logs WHERE log = ?", SQL_VALUES(NUMBER(id)));
    }
    return true;
}

static void
empty_tables(struct lists *lists)
{
    static const char *const statements[] = {
        "DELETE FROM state",   "DELETE FROM logs",     "DELETE FROM continued",
        "DELETE FROM days",    "DELETE FROM subjects", "DELETE FROM decisions",
        "DELETE FROM kinds",   "DELETE FROM mentions", "DELETE FROM changed",
        "DELETE FROM cases",   "DELETE FROM closed",   "DELETE FROM asked",
        "DELETE FROM accepted"};
    for (size_t i = 0; i < sizeof statements / sizeof *statements; i++) {
        sql_run(&lists->sql, statements[i], NULL);
    }
}

/* Note the present size of each log of one kind.  With `skips_past`, the entries that a new log
 * already has count as read. */
static void
add_logs(struct lists *lists, enum origin_log kind, bool skips_past)
{
    char origin[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin name;
    enum status st = STATUS_OK;
    while (index_is_sound(lists) &&
           (st = logwalk_next(lists->snapshot.txn, lists->network, kind, origin, &log,
                              &name)) == STATUS_OK) {
        const bool is_own = strcmp(name.institution, lists->institution) == 0;
        if (kind == ORIGIN_PUB && !is_own && !index_is_auditor(lists)) {
            continue;
        }

        const uint64_t first = skips_past ? log.size : 0;
        sql_run(&lists->sql,
                "INSERT INTO logs (log, origin, author, is_exch, is_own, size, read_to,"
                " judged_to, root) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?7, ?8)"
                " ON CONFLICT DO UPDATE SET size = ?6",
                SQL_VALUES(NUMBER(log.id), origin, name.institution,
                           NUMBER(kind == ORIGIN_EXCH), NUMBER(is_own), NUMBER(log.size),
                           NUMBER(first), root_of(lists, log.id, first).text));
    }
    (void)index_check(lists, none_is_fine(st));
}

static uint64_t
count_unread(const struct update *update)
{
    json_auto_t *count = sql_row(&update->lists->sql,
                                 "SELECT ifnull(sum(size - judged_to), 0) FROM logs"
                                 " WHERE (is_own AND is_exch) OR ?",
                                 SQL_VALUES(NUMBER(update->scope == LISTS_ALL)));
    return (uint64_t)json_integer_value(count);
}

/* Load the rules and the charter, and adapt the index to them and to the logs. */
static void
plan(struct update *update)
{
    struct lists *lists = update->lists;
    struct hash rules;
    charter_time_text((int64_t)time(NULL), update->began);
    policy_set_free(lists->policy);
    lists->policy = NULL;
    (void)index_check(lists, sources_rules(lists->store, &lists->policy, &rules));
    index_load_charter(lists, true);
    if (!index_is_sound(lists)) {
        return;
    }

    /* Another release may read entries that this one cannot. */
    json_auto_t *reader = json_pack("[s,b]", version_release, index_is_auditor(lists));
    json_auto_t *decisions = decisions_basis(lists, &rules);
    json_auto_t *before = index_get(lists, "basis");
    const bool continues =
        json_equal(json_object_get(before, "reader"), reader) && check_logs(lists);
    if (!index_is_sound(lists)) {
        return;
    }
    if (continues) {
        decisions_rewind(lists, json_object_get(before, "decisions"), decisions);
    } else {
        empty_tables(lists);
    }

    /* Indexing a mention finds the corrections that its result already has. */
    add_logs(lists, ORIGIN_PUB, !continues);
    add_logs(lists, ORIGIN_EXCH, false);
    json_decref(update->basis);
    update->basis = json_pack("{s:O,s:O}", "reader", reader, "decisions", decisions);
    index_set(lists, "basis", json_incref(update->basis));
    progress_step(_("Reading the exchange logs"), count_unread(update));
}

/* ---- reading ---- */

/* The entries of one log that a step reads.  Those from `read_to` on are new. */
struct stretch {
    uint64_t from, to, read_to;
};

static void
read_publications(struct lists *lists, const json_t *row, struct stretch stretch)
{
    const uint32_t id = (uint32_t)json_number(row, "log");
    struct view bytes;
    for (uint64_t i = stretch.from; i < stretch.to && index_read_entry(lists, id, i, &bytes);
         i++) {
        notices_take_publication(lists, json_text(row, "origin"), bytes);
    }
}

static void
read_exchanges(struct lists *lists, const json_t *row, struct stretch stretch)
{
    struct listed_log log = {.id = (uint32_t)json_number(row, "log"),
                             .author = json_text(row, "author"),
                             .is_own = json_number(row, "is_own") != 0};
    snprintf(log.day, sizeof log.day, "%s", json_text(row, "day"));
    struct notices *notices = notices_begin_step(lists, &log);

    struct listed_entry entry = {.index = stretch.from};
    for (;
         entry.index < stretch.to && index_read_entry(lists, log.id, entry.index, &entry.bytes);
         entry.index++) {
        struct pb_box box;
        const bool is_new = entry.index >= stretch.read_to;
        const enum status st = exch_open(&box, entry.bytes);
        (void)index_check(lists, st == STATUS_NO_MEMORY ? st : STATUS_OK);
        entry.exchange = st == STATUS_OK ? box.message : NULL;
        if (is_new) {
            notices_index(notices, &entry);
        }
        if (is_new && entry.exchange != NULL) {
            decisions_index(lists, &log, &entry);
        }
        if (entry.exchange != NULL) {
            decisions_judge(lists, &log, &entry);
        }
        pb_close(&box);
    }

    notices_end_step(notices);
    decisions_end_step(lists, &log);
}

static void
read_stretch(struct lists *lists, const json_t *row)
{
    const uint32_t id = (uint32_t)json_number(row, "log");
    struct stretch stretch = {.from = (uint64_t)json_number(row, "judged_to"),
                              .to = (uint64_t)json_number(row, "size"),
                              .read_to = (uint64_t)json_number(row, "read_to")};
    if (stretch.to - stretch.from > STEP_ENTRIES) {
        stretch.to = stretch.from + STEP_ENTRIES;
    }

    if (json_number(row, "is_exch") != 0) {
        read_exchanges(lists, row, stretch);
    } else {
        read_publications(lists, row, stretch);
    }

    const uint64_t read_to = stretch.to > stretch.read_to ? stretch.to : stretch.read_to;
    sql_run(&lists->sql, "UPDATE logs SET judged_to = ?, read_to = ?, root = ? WHERE log = ?",
            SQL_VALUES(NUMBER(stretch.to), NUMBER(read_to), root_of(lists, id, read_to).text,
                       NUMBER(id)));
    progress_done(stretch.to - stretch.from);
}

/* Return the next log to read, or NULL.  Our own exchange logs come first, because a task waits
 * for them.  A log that was begun is finished before one that its rows have rewound. */
static json_t *
next_log(struct lists *lists)
{
    return sql_row(&lists->sql,
                   "SELECT json_object('log', log, 'origin', origin, 'author', author,"
                   " 'is_exch', is_exch, 'is_own', is_own, 'size', size, 'read_to', read_to,"
                   " 'judged_to', judged_to,"
                   " 'day', (SELECT max(day) FROM days WHERE days.log = logs.log))"
                   " FROM logs WHERE judged_to < size"
                   " ORDER BY is_own AND is_exch DESC, judged_to = 0, log LIMIT 1",
                   NULL);
}

/* Do a part of the work, and return whether none remains. */
static bool
advance(struct update *update)
{
    struct lists *lists = update->lists;
    json_auto_t *basis = index_get(lists, "basis");
    if (!json_equal(basis, update->basis)) { /* Another process may know a newer charter. */
        plan(update);
    }

    json_auto_t *log = next_log(lists);
    if (json_number(log, "is_own") == 0 || json_number(log, "is_exch") == 0) {
        index_set(lists, "own_as_of", json_string(update->began));
        if (update->scope == LISTS_OWN) {
            return true;
        }
    }
    if (log != NULL) {
        read_stretch(lists, log);
        return false;
    }

    index_set(lists, "all_as_of", json_string(update->began));
    if (notices_judge_some(lists)) {
        return false;
    }
    index_set(lists, "notices_as_of", json_string(update->began));
    return true;
}

bool
lists_update(struct lists *lists, enum lists_scope scope, uint64_t entries_max)
{
    struct update update = {.lists = lists, .scope = scope};
    const uint64_t first = lists->entries_read;
    bool is_done = false;
    while (!is_done && index_is_sound(lists) && lists->entries_read - first < entries_max) {
        const uint64_t before = lists->entries_read;
        const int lock = index_lock(lists);
        if (lock < 0) {
            break;
        }

        sql_run(&lists->sql, "BEGIN IMMEDIATE", NULL);
        is_done = advance(&update);
        snapshot_release(&lists->snapshot);
        sql_run(&lists->sql, "COMMIT", NULL);
        (void)close(lock);
        if (lists->entries_read - before >= STEP_ENTRIES) {
            (void)poll(NULL, 0, STEP_PAUSE_MS); /* A process that waits gets the lock. */
        }
    }

    json_decref(update.basis);
    return is_done && index_is_sound(lists);
}
