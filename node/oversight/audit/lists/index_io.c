#include "node/oversight/audit/lists/index_io.h"

#include <sodium.h>
#include <unistd.h>

#include "node/core/charter/rights.h"
#include "node/core/charter/store.h"
#include "node/core/home/state_file_io.h"
#include "node/oversight/audit/nightly/nightly_io.h"
#include "node/oversight/audit/sources_io.h"
#include "proto/bigend.h"

/* A crash may lose the last steps, which the next update then repeats.  Triggers keep the
 * totals, so that no reader has to count rows. */
static const char schema[] =
    "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -16000; BEGIN;"
    "CREATE TABLE IF NOT EXISTS state (name TEXT PRIMARY KEY, body TEXT) WITHOUT ROWID;"

    /* A log had `size` entries when the last update began.  Those below `read_to` are indexed,
     * and have the Merkle root `root`.  Those below `judged_to` need no replay. */
    "CREATE TABLE IF NOT EXISTS logs (log INTEGER PRIMARY KEY, origin TEXT, author TEXT,"
    " is_exch INT, is_own INT, size INT, read_to INT, judged_to INT, root TEXT,"
    " has_unread INT DEFAULT 0, weaker INT DEFAULT 0, recognized INT DEFAULT 0,"
    " untold INT DEFAULT 0);"

    /* ---- decisions_io.c ---- */

    /* `log` continues the log `origin`, which had at least `size` entries. */
    "CREATE TABLE IF NOT EXISTS continued (log INT, origin TEXT, size INT,"
    " PRIMARY KEY (log, origin)) WITHOUT ROWID;"
    /* No decision before `entry` depends on a round of `day` or later. */
    "CREATE TABLE IF NOT EXISTS days (log INT, day TEXT, entry INT, PRIMARY KEY (log, day))"
    " WITHOUT ROWID;"
    /* The first day of a decision on each issuer's item. */
    "CREATE TABLE IF NOT EXISTS subjects (issuer TEXT, item TEXT, modality TEXT, day TEXT,"
    " PRIMARY KEY (issuer, item)) WITHOUT ROWID;"
    /* A decision is weaker today, or untold if it has no `kind`.  A kind is an impact_json. */
    "CREATE TABLE IF NOT EXISTS kinds (kind INTEGER PRIMARY KEY, body TEXT UNIQUE);"
    "CREATE TABLE IF NOT EXISTS decisions (log INT, entry INT, is_own INT, kind INT, hash INT,"
    " at_ms INT, leaf INT, outcome INT DEFAULT 0, outcome_log INT DEFAULT 0,"
    " outcome_entry INT DEFAULT 0, outcome_ms INT DEFAULT 0, PRIMARY KEY (log, entry))"
    " WITHOUT ROWID;"
    "CREATE INDEX IF NOT EXISTS by_hash ON decisions (hash);"
    "CREATE INDEX IF NOT EXISTS by_time ON decisions (at_ms) WHERE kind NOTNULL;"
    "CREATE INDEX IF NOT EXISTS own_by_time ON decisions (at_ms) WHERE kind NOTNULL AND is_own;"
    "CREATE TRIGGER IF NOT EXISTS decision_added AFTER INSERT ON decisions BEGIN UPDATE logs"
    " SET weaker = weaker + (new.kind NOTNULL), untold = untold + (new.kind ISNULL)"
    " WHERE log = new.log; END;"
    "CREATE TRIGGER IF NOT EXISTS decision_removed AFTER DELETE ON decisions BEGIN UPDATE logs"
    " SET weaker = weaker - (old.kind NOTNULL), untold = untold - (old.kind ISNULL),"
    " recognized = recognized - (old.outcome = 1) WHERE log = old.log; END;"
    "CREATE TRIGGER IF NOT EXISTS outcome_changed AFTER UPDATE ON decisions BEGIN UPDATE logs"
    " SET recognized = recognized + (new.outcome = 1) - (old.outcome = 1)"
    " WHERE log = new.log; END;"
    /* Each of our decisions that was ever listed as recognized.  A replay deletes none. */
    "CREATE TABLE IF NOT EXISTS accepted (number INTEGER PRIMARY KEY, hash INT UNIQUE);"
    "CREATE TRIGGER IF NOT EXISTS acceptance_found AFTER UPDATE ON decisions"
    " WHEN new.is_own AND new.outcome = 1 BEGIN"
    " INSERT OR IGNORE INTO accepted (hash) VALUES (new.hash); END;"

    /* ---- notices_io.c: a result is `pub`, a hash of its log's name, and its `leaf` ---- */

    "CREATE TABLE IF NOT EXISTS mentions (pub INT, leaf INT, log INT, entry INT,"
    " PRIMARY KEY (pub, leaf, log, entry)) WITHOUT ROWID;"
    /* The cases of these results must be made again from their mentions. */
    "CREATE TABLE IF NOT EXISTS changed (pub INT, leaf INT, PRIMARY KEY (pub, leaf))"
    " WITHOUT ROWID;"
    /* A case has no `body` if it can never become overdue.  `closed` counts those. */
    "CREATE TABLE IF NOT EXISTS cases (pub INT, leaf INT, who TEXT, issuer TEXT, at_ms INT,"
    " body TEXT, PRIMARY KEY (pub, leaf, who)) WITHOUT ROWID;"
    "CREATE INDEX IF NOT EXISTS open_cases ON cases (at_ms) WHERE body NOTNULL;"
    "CREATE TABLE IF NOT EXISTS closed (issuer TEXT PRIMARY KEY, count INT) WITHOUT ROWID;"
    "CREATE TRIGGER IF NOT EXISTS case_added AFTER INSERT ON cases WHEN new.body ISNULL BEGIN"
    " INSERT INTO closed VALUES (new.issuer, 1) ON CONFLICT DO UPDATE SET count = count + 1;"
    " END;"
    "CREATE TRIGGER IF NOT EXISTS case_removed AFTER DELETE ON cases WHEN old.body ISNULL BEGIN"
    " UPDATE closed SET count = count - 1 WHERE issuer = old.issuer; END;"
    "CREATE TABLE IF NOT EXISTS asked (issuer TEXT PRIMARY KEY, asked INT, used INT)"
    " WITHOUT ROWID;"
    "COMMIT";

void
lists_path(const char *home, const char *network, char out[FILE_PATH_CHARS_MAX])
{
    char name[NETWORK_CHARS_MAX + 16];
    snprintf(name, sizeof name, "lists-1.%s", network);
    nightly_path(home, name, out);
}

bool
index_check(struct lists *lists, enum status st)
{
    THEN(lists->sql.trouble, st);
    return index_is_sound(lists);
}

int
index_lock(struct lists *lists)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    int fd = -1;
    nightly_path(lists->home, "lists.lock", path);
    if (index_is_sound(lists) && !index_check(lists, state_file_lock(path, &fd, error))) {
        memcpy(lists->sql.error, error, sizeof error);
    }
    return fd;
}

struct lists *
lists_open(const char *home, const char *network, const char *institution)
{
    char path[FILE_PATH_CHARS_MAX];
    struct lists *lists = xmalloc(sizeof *lists);
    *lists = (struct lists){.home = home, .network = network, .institution = institution};
    if (index_check(lists, sources_home(home, &lists->store)) && lists->store == NULL) {
        (void)index_check(lists, STATUS_NOT_FOUND);
    }

    const int lock = index_lock(lists);
    if (lock >= 0) {
        lists_path(home, network, path);
        sql_open(&lists->sql, path, schema);
        (void)close(lock);
    }
    return lists;
}

void
lists_close(struct lists *lists)
{
    sql_close(&lists->sql);
    snapshot_release(&lists->snapshot);
    charter_free(lists->charter);
    policy_set_free(lists->policy);
    store_close(lists->store);
    free(lists);
}

const char *
lists_error(struct lists *lists)
{
    if (index_is_sound(lists)) {
        return NULL;
    }
    if (lists->sql.error[0] != '\0') {
        return lists->sql.error;
    }
    if (lists->missed[0] == '\0' && !store_miss_text(lists->missed)) {
        snprintf(lists->missed, sizeof lists->missed, "%s", _(status_text(lists->sql.trouble)));
    }
    return lists->missed;
}

uint64_t
lists_entries_read(const struct lists *lists)
{
    return lists->entries_read;
}

void
index_load_charter(struct lists *lists, bool is_whole)
{
    char reason[CHARTER_REASON_CHARS];
    const struct charter_loading how = {.excerpt_for = is_whole ? NULL : lists->institution};
    charter_free(lists->charter);
    lists->charter = NULL;

    snapshot_release(&lists->snapshot);
    if (index_is_sound(lists) &&
        index_check(lists, snapshot_prepare(&lists->snapshot, lists->store))) {
        const enum status st = charter_store_reload(lists->snapshot.txn, lists->network, how,
                                                    &lists->charter, reason);
        (void)index_check(lists, none_is_fine(st));
    }
}

const struct charter_header *
index_quality(const struct lists *lists)
{
    const struct charter_document *quality =
        lists->charter == NULL ? NULL : charter_document(lists->charter, CHARTER_QUALITY);
    return quality == NULL ? NULL : &quality->header;
}

bool
index_is_auditor(const struct lists *lists)
{
    const Hr__MemberRow *us = charter_member(lists->charter, lists->institution);
    return us != NULL && charter_may(us, RIGHT_EXCH);
}

bool
index_read_entry(struct lists *lists, uint32_t log, uint64_t index, struct view *out)
{
    lists->entries_read++;
    return index_check(lists, snapshot_prepare(&lists->snapshot, lists->store)) &&
           index_check(lists, store_entry_get(lists->snapshot.txn, log, index, out));
}

json_t *
index_get(struct lists *lists, const char *name)
{
    return sql_row(&lists->sql, "SELECT body FROM state WHERE name = ?", SQL_VALUES(name));
}

void
index_set(struct lists *lists, const char *name, json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
    sql_run(&lists->sql, "REPLACE INTO state VALUES (?, ?)", SQL_VALUES(name, text));
    free(text);
    json_decref(value);
}

struct hash_text
index_hash_text(const struct hash *hash)
{
    struct hash_text hex;
    sodium_bin2hex(hex.text, sizeof hex.text, hash->bytes, HASH_BYTES);
    return hex;
}

uint64_t
index_hash_number(const struct hash *hash)
{
    return get_be64(hash->bytes) >> 1;
}
