#include "node/oversight/audit/lists/notices_io.h"

#include "crypto/tlog/origin.h"
#include "node/core/charter/territory.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/asked.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/recalls.h"
#include "store/archive.h"

struct result {
    uint64_t pub, leaf;
};

struct notices {
    struct lists *lists;
    bool is_auditor;
    struct recall_audit *audit;
    struct asked asked;
    const char *author;
    struct audited_entry at; /* the entry that is being read */
    struct result result;    /* the result that was decided on last, or that is being judged */
};

static struct result
result_of(const char *origin, uint64_t leaf)
{
    struct hash hash;
    sha256((const uint8_t *)origin, strlen(origin), &hash);
    return (struct result){index_hash_number(&hash), leaf};
}

static bool
is_current(const struct notices *notices, struct result result)
{
    return result.pub == notices->result.pub && result.leaf == notices->result.leaf;
}

static bool
is_replaced(struct lists *lists, const char *origin, uint64_t leaf, uint64_t *by)
{
    struct store_txn *txn = lists->snapshot.txn;
    struct store_log log;
    enum status st = store_log_find(txn, text_view(origin), &log);
    THEN(st, recall_replaced(txn, log.id, leaf, by, NULL));
    (void)index_check(lists, none_is_fine(st));
    return index_check(lists, store_archive_status(txn)) && st == STATUS_OK;
}

/* ---- the index ---- */

static void
mark_changed(struct lists *lists, struct result result)
{
    sql_run(&lists->sql, "INSERT OR IGNORE INTO changed VALUES (?, ?)",
            SQL_VALUES(NUMBER(result.pub), NUMBER(result.leaf)));
}

static bool
is_indexed(const struct notices *notices, const char *origin)
{
    struct origin name;
    return origin_parse(text_view(origin), &name) == STATUS_OK &&
           (notices->is_auditor || strcmp(name.institution, notices->lists->institution) == 0);
}

static void
add_mention(const struct notices *notices, struct result result)
{
    sql_run(&notices->lists->sql, "INSERT OR IGNORE INTO mentions VALUES (?, ?, ?, ?)",
            SQL_VALUES(NUMBER(result.pub), NUMBER(result.leaf), NUMBER(notices->at.log),
                       NUMBER(notices->at.entry)));
}

/* The recall audit calls this for each result that an entry relies on.  It answers "not
 * replaced", because a case can be made only from all entries about its result. */
static bool
index_reliance(void *ctx, const char *origin, uint64_t leaf, uint64_t *by)
{
    struct notices *notices = ctx;
    if (!is_indexed(notices, origin)) {
        return false;
    }

    const struct result result = result_of(origin, leaf);
    if (!is_current(notices, result)) {
        add_mention(notices, result);
        if (is_replaced(notices->lists, origin, leaf, by)) {
            mark_changed(notices->lists, result);
        }
    }
    return false;
}

struct notices *
notices_begin_step(struct lists *lists, const struct listed_log *log)
{
    struct notices *notices = xmalloc(sizeof *notices);
    *notices =
        (struct notices){.lists = lists,
                         .is_auditor = index_is_auditor(lists),
                         .audit = recall_audit_open(lists->network, index_reliance, notices),
                         .author = log->author,
                         .at.log = log->id};
    return notices;
}

void
notices_index(struct notices *notices, const struct listed_entry *entry)
{
    const Hr__ExchEntry *exchange = entry->exchange;
    notices->at.entry = entry->index;
    asked_read(&notices->asked, notices->author, exchange);
    if (exchange == NULL) {
        return;
    }

    const bool is_decision = exchange->what_case == HR__EXCH_ENTRY__WHAT_DECIDED;
    if (!is_decision) {
        notices->result = (struct result){0};
    }
    if (exchange->what_case != HR__EXCH_ENTRY__WHAT_RECALLED) {
        (void)index_check(notices->lists, recall_audit_add(notices->audit, notices->author,
                                                           notices->at, exchange));
    } else if (exchange->recalled->old != NULL &&
               is_indexed(notices, exchange->recalled->old->origin)) {
        const Hr__Leaf *old = exchange->recalled->old;
        add_mention(notices, result_of(old->origin, old->index));
        mark_changed(notices->lists, result_of(old->origin, old->index));
    }

    /* The decisions on the report's other tests, which follow directly, are not indexed. */
    const Hr__Leaf *used = is_decision ? exchange->decided->leaf : NULL;
    if (used != NULL) {
        notices->result = result_of(used->origin, used->index);
    }
}

void
notices_end_step(struct notices *notices)
{
    struct sql *sql = &notices->lists->sql;
    for (size_t i = 0; i < notices->asked.count; i++) {
        const struct asked_issuer *issuer = &notices->asked.issuers[i];
        sql_run(sql,
                "INSERT INTO asked VALUES (?, ?, ?) ON CONFLICT DO UPDATE"
                " SET asked = asked + excluded.asked, used = used + excluded.used",
                SQL_VALUES(issuer->institution, NUMBER(issuer->asked), NUMBER(issuer->used)));
    }
    if (notices->asked.unread[0] != '\0') {
        sql_run(sql, "UPDATE logs SET has_unread = 1 WHERE log = ?",
                SQL_VALUES(NUMBER(notices->at.log)));
    }

    asked_free(&notices->asked);
    recall_audit_close(notices->audit);
    free(notices);
}

void
notices_take_publication(struct lists *lists, const char *origin, struct view bytes)
{
    struct recall_entry entry;
    const enum status st = recall_entry_read(bytes, &entry);
    for (size_t i = 0; st == STATUS_OK && i < entry.replaced_count; i++) {
        mark_changed(lists, result_of(origin, entry.replaced[i]));
    }
}

/* ---- cases ---- */

#define CASE_NUMBERS(X)                                                                        \
    X(leaf);                                                                                   \
    X(by);                                                                                     \
    X(relied_ms);                                                                              \
    X(told_ms);                                                                                \
    X(acknowledged_ms);                                                                        \
    X(heard_ms);                                                                               \
    X(relied.log);                                                                             \
    X(relied.entry);                                                                           \
    X(told.log);                                                                               \
    X(told.entry);                                                                             \
    X(acknowledged.log);                                                                       \
    X(acknowledged.entry)

static char *
case_text(const struct recall_case *one)
{
    json_auto_t *body = json_pack("{s:s,s:s,s:s}", "issuer", one->issuer, "who", one->who,
                                  "origin", one->origin);
#define WRITE(member) json_set_number(body, #member, one->member)
    CASE_NUMBERS(WRITE);
#undef WRITE
    return json_dumps(body, JSON_COMPACT);
}

static struct recall_case
case_of(const json_t *body)
{
    struct recall_case one = {0};
    snprintf(one.issuer, sizeof one.issuer, "%s", json_text(body, "issuer"));
    snprintf(one.who, sizeof one.who, "%s", json_text(body, "who"));
    snprintf(one.origin, sizeof one.origin, "%s", json_text(body, "origin"));
#define READ(member) one.member = (typeof(one.member))json_number(body, #member)
    CASE_NUMBERS(READ);
#undef READ
    return one;
}

static void
store_case(const struct notices *notices, const struct recall_case *one)
{
    /* Only an auditor has the other hospital's log, which confirms an acknowledgement. */
    const enum recall_judgement in_the_end = recall_judge(one, UINT64_MAX, 0);
    const bool is_closed = in_the_end == RECALL_CLOSED ||
                           (in_the_end == RECALL_UNCONFIRMED && !notices->is_auditor);
    char *body = is_closed ? NULL : case_text(one);
    (void)index_check(notices->lists, is_closed || body != NULL ? STATUS_OK : STATUS_NO_MEMORY);
    sql_run(&notices->lists->sql, "INSERT OR IGNORE INTO cases VALUES (?, ?, ?, ?, ?, ?)",
            SQL_VALUES(NUMBER(notices->result.pub), NUMBER(notices->result.leaf), one->who,
                       one->issuer, NUMBER(one->told_ms != 0 ? one->told_ms : one->relied_ms),
                       body));
    free(body);
}

static bool
is_judged_and_replaced(void *ctx, const char *origin, uint64_t leaf, uint64_t *by)
{
    struct notices *notices = ctx;
    return is_current(notices, result_of(origin, leaf)) &&
           is_replaced(notices->lists, origin, leaf, by);
}

static enum status
read_mention(void *ctx, json_t *row)
{
    struct notices *notices = ctx;
    const struct audited_entry at = {(uint32_t)json_number(row, "log"),
                                     (uint64_t)json_number(row, "entry")};
    struct view bytes;
    struct pb_box box;
    if (!index_read_entry(notices->lists, at.log, at.entry, &bytes)) {
        return notices->lists->sql.trouble;
    }

    enum status st = exch_open(&box, bytes);
    THEN(st, recall_audit_add(notices->audit, json_text(row, "author"), at, box.message));
    pb_close(&box);
    return st;
}

static void
judge_result(struct lists *lists, struct result result)
{
    struct notices notices = {
        .lists = lists, .is_auditor = index_is_auditor(lists), .result = result};
    notices.audit = recall_audit_open(lists->network, is_judged_and_replaced, &notices);
    const struct sql_text pub = sql_number(result.pub), leaf = sql_number(result.leaf);
    const char *const key[] = {pub.text, leaf.text};
    sql_each(&lists->sql,
             "SELECT json_object('log', log, 'entry', entry, 'author', author)"
             " FROM mentions JOIN logs USING (log) WHERE pub = ? AND leaf = ?",
             key, read_mention, &notices);

    sql_run(&lists->sql, "DELETE FROM cases WHERE pub = ? AND leaf = ?", key);
    for (size_t i = 0; i < recall_audit_count(notices.audit); i++) {
        store_case(&notices, recall_audit_get(notices.audit, i));
    }
    sql_run(&lists->sql, "DELETE FROM changed WHERE pub = ? AND leaf = ?", key);
    recall_audit_close(notices.audit);
}

bool
notices_judge_some(struct lists *lists)
{
    json_auto_t *results =
        sql_row(&lists->sql,
                "SELECT json_group_array(json_object('pub', pub, 'leaf', leaf))"
                " FROM (SELECT * FROM changed LIMIT 1000)",
                NULL);
    JSON_EACH (row, results) {
        judge_result(lists, (struct result){(uint64_t)json_number(row, "pub"),
                                            (uint64_t)json_number(row, "leaf")});
    }
    return json_array_size(results) > 0;
}

/* ---- the list ---- */

struct listing {
    struct lists *lists;
    const struct lists_reader *reader;
    const Hr__MemberRow *us;
    uint64_t now_ms, hours;
    struct recall_audit *unread; /* It knows only whose logs have unreadable entries. */
    struct asked asked;
    uint64_t rows, counts[RECALL_NOT_TOLD + 1];
};

/* Count one more row, and return whether the reader wants it. */
static bool
count_row(struct listing *listing)
{
    const uint64_t number = listing->rows++;
    return number >= listing->reader->first &&
           number - listing->reader->first < listing->reader->count;
}

static enum status
take_unread(void *ctx, json_t *author)
{
    struct listing *listing = ctx;
    asked_read(&listing->asked, json_string_value(author), NULL);
    return recall_audit_add(listing->unread, json_string_value(author),
                            (struct audited_entry){0}, NULL);
}

static enum status
take_closed(void *ctx, json_t *row)
{
    struct listing *listing = ctx;
    if (!charter_excludes(listing->lists->charter, listing->us, json_text(row, "issuer"))) {
        listing->counts[RECALL_CLOSED] += (uint64_t)json_number(row, "count");
    }
    return STATUS_OK;
}

static enum status
take_open(void *ctx, json_t *body)
{
    struct listing *listing = ctx;
    const struct recall_case one = case_of(body);
    const enum recall_judgement judgement = recall_judge(&one, listing->now_ms, listing->hours);
    if (charter_excludes(listing->lists->charter, listing->us,
                         recall_lacking_node(&one, judgement))) {
        return STATUS_OK;
    }

    listing->counts[judgement]++;
    if (judgement == RECALL_CLOSED || judgement == RECALL_WAITING || !count_row(listing)) {
        return STATUS_OK;
    }

    json_auto_t *log = sql_row(&listing->lists->sql,
                               "SELECT json_object('origin', origin) FROM logs WHERE log = ?",
                               SQL_VALUES(NUMBER(recall_grounds(&one, judgement).log)));
    json_auto_t *row =
        recall_case_json(listing->unread, &one, judgement, json_text(log, "origin"));
    listing->reader->row(listing->reader->ctx, row);
    return STATUS_OK;
}

static enum status
take_asked(void *ctx, json_t *row)
{
    struct listing *listing = ctx;
    struct asked_issuer issuer = {.asked = (uint64_t)json_number(row, "asked")};
    snprintf(issuer.institution, sizeof issuer.institution, "%s", json_text(row, "issuer"));
    if (asked_in_vain(&listing->asked, &issuer) && count_row(listing)) {
        json_auto_t *in_vain = asked_in_vain_json(&issuer);
        listing->reader->row(listing->reader->ctx, in_vain);
    }
    return STATUS_OK;
}

static json_t *
read_list(struct listing *listing, const char *as_of)
{
    struct sql *sql = &listing->lists->sql;
    sql_each(sql, "SELECT DISTINCT json_quote(author) FROM logs WHERE has_unread", NULL,
             take_unread, listing);
    sql_each(sql, "SELECT json_object('issuer', issuer, 'count', count) FROM closed", NULL,
             take_closed, listing);
    sql_each(sql, "SELECT body FROM cases WHERE body NOTNULL ORDER BY at_ms DESC", NULL,
             take_open, listing);
    sql_each(sql,
             "SELECT json_object('issuer', issuer, 'asked', asked) FROM asked WHERE used = 0",
             NULL, take_asked, listing);

    json_auto_t *read = sql_row(sql,
                                "SELECT json_object('entries', ifnull(sum(read_to), 0),"
                                " 'logs', count(*)) FROM logs WHERE is_exch AND size > 0",
                                NULL);
    json_t *totals = json_pack("{s:s}", "state", "counts");
    json_set_number(totals, "overdue", listing->counts[RECALL_OVERDUE]);
    json_set_number(totals, "not_told", listing->counts[RECALL_NOT_TOLD]);
    json_set_number(totals, "unconfirmed", listing->counts[RECALL_UNCONFIRMED]);
    json_set_number(totals, "waiting", listing->counts[RECALL_WAITING]);
    json_set_number(totals, "acknowledged", listing->counts[RECALL_CLOSED]);
    json_object_update(totals, read);
    json_set_number(totals, "count", listing->rows);
    json_set_text(totals, "as_of", as_of);
    return totals;
}

json_t *
lists_read_notices(struct lists *lists, uint64_t now_ms, uint64_t hours,
                   const struct lists_reader *reader)
{
    if (lists->charter == NULL) {
        index_load_charter(lists, false);
    }
    snapshot_release(&lists->snapshot);

    struct listing listing = {.lists = lists,
                              .reader = reader,
                              .us = charter_member(lists->charter, lists->institution),
                              .now_ms = now_ms,
                              .hours = hours,
                              .unread = recall_audit_open(lists->network, NULL, NULL)};
    sql_run(&lists->sql, "BEGIN", NULL);
    json_auto_t *as_of = index_get(lists, "notices_as_of");
    json_auto_t *totals = as_of == NULL ? NULL : read_list(&listing, json_string_value(as_of));
    sql_run(&lists->sql, "COMMIT", NULL);

    recall_audit_close(listing.unread);
    asked_free(&listing.asked);
    return index_is_sound(lists) ? json_incref(totals) : NULL;
}
