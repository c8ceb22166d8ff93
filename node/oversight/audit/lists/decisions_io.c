#include "node/oversight/audit/lists/decisions_io.h"

#include "node/core/charter/listing.h"
#include "node/core/charter/store.h"
#include "node/oversight/audit/impact.h"
#include "node/oversight/audit/lists/quality_change.h"
#include "proto/imaging.h"

static_assert(IMPACT_RECOGNIZED == 1, "The triggers of the index count this outcome.");

/* ---- after a change of the quality document ---- */

json_t *
decisions_basis(const struct lists *lists, const struct hash *rules)
{
    /* A consortium's local rounds count only for the members of a city's medical group. */
    json_t *grouped = json_object();
    for (size_t i = 0; lists->charter != NULL && i < charter_member_count(lists->charter);
         i++) {
        const Hr__MemberRow *member = charter_member_at(lists->charter, i);
        if (member_alliance(member, "city_group") != NULL) {
            json_set_flag(grouped, member->institution, true);
        }
    }

    json_t *basis =
        json_pack("{s:s,s:o}", "rules", index_hash_text(rules).text, "grouped", grouped);
    const struct charter_header *quality = index_quality(lists);
    if (quality != NULL) {
        json_set_number(basis, "version", quality->version);
        json_set_text(basis, "document", index_hash_text(&quality->hash).text);
        json_set_text(basis, "rows", index_hash_text(&quality->tree).text);
    }
    return basis;
}

/* The search for the first day whose decisions must be replayed. */
struct rewinding {
    struct lists *lists;
    bool is_needed;
    char day[CHARTER_DATE_CHARS];
};

/* A change matters only from the first decision on its issuer and item, if there is one. */
static void
take_change(void *ctx, const struct quality_change *change)
{
    struct rewinding *rewinding = ctx;
    json_auto_t *first =
        sql_row(&rewinding->lists->sql,
                "SELECT json_quote(max(min(day), ?3)) FROM subjects WHERE issuer = ?1"
                " AND ?2 IN ('', item, modality)",
                SQL_VALUES(change->issuer, change->item, change->day));
    const char *day = json_string_value(first);
    if (day != NULL && (!rewinding->is_needed || strcmp(day, rewinding->day) < 0)) {
        rewinding->is_needed = true;
        snprintf(rewinding->day, sizeof rewinding->day, "%s", day);
    }
}

/* Take each member of the group `some` that is not in the group `others` as changed. */
static void
take_regrouped(struct rewinding *rewinding, json_t *some, const json_t *others)
{
    const char *issuer;
    json_t *unused;
    json_object_foreach(some, issuer, unused)
    {
        if (!json_flag(others, issuer)) {
            take_change(rewinding, &(struct quality_change){issuer, "", ""});
        }
    }
}

/* Take the changed rows.  Returns false if one of the two documents is missing. */
static bool
take_changed_rows(struct rewinding *rewinding, const json_t *before)
{
    struct lists *lists = rewinding->lists;
    char reason[CHARTER_REASON_CHARS];
    struct charter *earlier;
    uint64_t version = (uint64_t)json_number(before, "version");
    if (index_quality(lists) == NULL ||
        charter_store_load_one(lists->snapshot.txn, lists->network, CHARTER_QUALITY, &version,
                               &earlier, reason) != STATUS_OK) {
        return false;
    }

    const struct charter_document *document = charter_document(earlier, CHARTER_QUALITY);
    const bool is_compared =
        document != NULL &&
        json_says(before, "rows", index_hash_text(&document->header.tree).text) &&
        quality_changes(earlier, lists->charter, take_change, rewinding) == STATUS_OK;
    charter_free(earlier);
    return is_compared;
}

void
decisions_rewind(struct lists *lists, const json_t *before, const json_t *after)
{
    struct rewinding rewinding = {.lists = lists};
    json_t *was_grouped = json_object_get(before, "grouped");
    json_t *is_grouped = json_object_get(after, "grouped");
    take_regrouped(&rewinding, was_grouped, is_grouped);
    take_regrouped(&rewinding, is_grouped, was_grouped);

    const bool has_same_rules = json_says(before, "rules", json_text(after, "rules"));
    const bool has_same_rows = json_says(before, "rows", json_text(after, "rows"));
    if (!has_same_rules || (!has_same_rows && !take_changed_rows(&rewinding, before))) {
        rewinding = (struct rewinding){.is_needed = true, .day = ""};
    }
    if (!rewinding.is_needed) {
        return;
    }

    sql_run(&lists->sql,
            "DELETE FROM decisions WHERE (log, entry) IN (SELECT log, decisions.entry FROM"
            " (SELECT log, min(entry) AS first FROM days WHERE day >= ? GROUP BY log)"
            " CROSS JOIN decisions USING (log) WHERE decisions.entry >= first)",
            SQL_VALUES(rewinding.day));
    sql_run(&lists->sql,
            "UPDATE logs SET judged_to = min(judged_to, first) FROM"
            " (SELECT log, min(entry) AS first FROM days WHERE day >= ? GROUP BY log) AS due"
            " WHERE logs.log = due.log",
            SQL_VALUES(rewinding.day));
    sql_run(&lists->sql, "DELETE FROM state WHERE name IN ('own_as_of', 'all_as_of')", NULL);
}

/* ---- entries ---- */

static void
index_recovery(struct lists *lists, const struct listed_log *log,
               const Hr__Recovered *recovered)
{
    const uint64_t known = recovered->own == NULL ? 0 : recovered->own->size;
    const bool overflows = known > TREE_SIZE_MAX || recovered->missing > TREE_SIZE_MAX - known;
    if (recovered->previous[0] == '\0' || strlen(recovered->previous) > ORIGIN_CHARS_MAX) {
        return;
    }

    char origin[ORIGIN_CHARS_MAX + 1];
    text_show(text_view(recovered->previous), origin, sizeof origin);
    sql_run(&lists->sql,
            "INSERT INTO continued VALUES (?, ?, ?)"
            " ON CONFLICT DO UPDATE SET size = max(size, excluded.size)",
            SQL_VALUES(NUMBER(log->id), origin,
                       NUMBER(overflows ? TREE_SIZE_MAX : known + recovered->missing)));
}

void
decisions_index(struct lists *lists, struct listed_log *log, const struct listed_entry *entry)
{
    const Hr__ExchEntry *exchange = entry->exchange;
    struct impact_subject subject;
    if (exchange->what_case == HR__EXCH_ENTRY__WHAT_RECOVERED) {
        index_recovery(lists, log, exchange->recovered);
    }
    if (exchange->what_case != HR__EXCH_ENTRY__WHAT_DECIDED ||
        !impact_subject_of(exchange->decided, &subject)) {
        return;
    }

    char modality[IMAGING_MODALITY_CHARS];
    imaging_modality(subject.item, modality);
    sql_run(&lists->sql,
            "INSERT INTO subjects VALUES (?, ?, ?, ?)"
            " ON CONFLICT DO UPDATE SET day = excluded.day WHERE excluded.day < day",
            SQL_VALUES(subject.issuer, subject.item, modality, subject.day));
    if (strcmp(subject.day, log->day) > 0) {
        memcpy(log->day, subject.day, sizeof log->day);
        sql_run(&lists->sql, "INSERT INTO days VALUES (?, ?, ?)",
                SQL_VALUES(NUMBER(log->id), subject.day, NUMBER(entry->index)));
    }
}

static void
add_weaker(struct lists *lists, struct listed_log *log, const struct listed_entry *entry,
           const struct impact_row *row)
{
    const Hr__Decided *decided = entry->exchange->decided;
    struct hash hash;
    tree_leaf_hash(entry->bytes.bytes, entry->bytes.count, &hash);
    json_auto_t *shared = impact_json(row);
    char *kind = json_dumps(shared, JSON_COMPACT);
    if (!index_check(lists, kind == NULL ? STATUS_NO_MEMORY : STATUS_OK)) {
        free(kind);
        return;
    }

    sql_run(&lists->sql, "INSERT OR IGNORE INTO kinds (body) VALUES (?)", SQL_VALUES(kind));
    json_auto_t *added = sql_row(
        &lists->sql,
        "INSERT OR IGNORE INTO decisions (log, entry, is_own, hash, at_ms, leaf, kind)"
        " VALUES (?, ?, ?, ?, ?, ?, (SELECT kind FROM kinds WHERE body = ?)) RETURNING 1",
        SQL_VALUES(NUMBER(log->id), NUMBER(entry->index), NUMBER(log->is_own),
                   NUMBER(index_hash_number(&hash)), NUMBER(decided->at_ms),
                   NUMBER(decided->leaf->index), kind));
    log->has_new_rows |= added != NULL;
    free(kind);
}

/* The last outcome counts, in whatever order the logs are read.  Within a log that is the later
 * entry, and between two logs the later time. */
static void
apply_outcome(struct lists *lists, const struct listed_log *log,
              const struct listed_entry *entry)
{
    const Hr__ExchEntry *exchange = entry->exchange;
    struct hash decision;
    enum impact_outcome outcome;
    if (!impact_outcome_of(exchange, &decision, &outcome)) {
        return;
    }

    const uint64_t at_ms = exchange->what_case == HR__EXCH_ENTRY__WHAT_UNDONE
                               ? exchange->undone->at_ms
                               : exchange->outcome->at_ms;
    sql_run(&lists->sql,
            "UPDATE decisions SET outcome = ?2, outcome_log = ?3, outcome_entry = ?4,"
            " outcome_ms = ?5 WHERE hash = ?1"
            " AND iif(outcome_log = ?3, outcome_entry <= ?4, outcome_ms <= ?5)",
            SQL_VALUES(NUMBER(index_hash_number(&decision)), NUMBER(outcome), NUMBER(log->id),
                       NUMBER(entry->index), NUMBER(at_ms)));
}

void
decisions_judge(struct lists *lists, struct listed_log *log, const struct listed_entry *entry)
{
    struct impact_row row;
    if (index_quality(lists) == NULL) {
        return;
    }
    if (entry->exchange->what_case != HR__EXCH_ENTRY__WHAT_DECIDED) {
        apply_outcome(lists, log, entry);
        return;
    }
    if (!index_check(lists, impact_judge(lists->charter, lists->policy,
                                         entry->exchange->decided, &row))) {
        return;
    }

    if (row.finding == IMPACT_WEAKER) {
        add_weaker(lists, log, entry, &row);
    } else if (row.finding == IMPACT_UNTOLD) {
        sql_run(&lists->sql, "INSERT OR IGNORE INTO decisions (log, entry) VALUES (?, ?)",
                SQL_VALUES(NUMBER(log->id), NUMBER(entry->index)));
    }
}

/* After a recovery, the outcome of a new row may stand in any of the author's logs but those
 * that this one continues.  So those are read again. */
void
decisions_end_step(struct lists *lists, const struct listed_log *log)
{
    if (log->has_new_rows) {
        sql_run(&lists->sql,
                "WITH RECURSIVE past (log) AS (SELECT CAST(?1 AS INT) UNION SELECT logs.log"
                " FROM past JOIN continued USING (log) JOIN logs USING (origin))"
                " UPDATE logs SET judged_to = 0 WHERE is_exch AND author = ?2"
                " AND log NOT IN past",
                SQL_VALUES(NUMBER(log->id), log->author));
    }
}

/* ---- the list ---- */

static json_t *
read_totals(struct lists *lists, enum lists_scope scope)
{
    const struct charter_header *quality = index_quality(lists);
    json_auto_t *basis = index_get(lists, "basis");
    json_auto_t *as_of = index_get(lists, scope == LISTS_OWN ? "own_as_of" : "all_as_of");
    const char *document = json_text(json_object_get(basis, "decisions"), "document");
    if (as_of == NULL ||
        strcmp(document, quality == NULL ? "" : index_hash_text(&quality->hash).text) != 0) {
        return NULL;
    }

    return sql_row(
        &lists->sql,
        "WITH listed AS (SELECT * FROM logs WHERE is_exch AND (is_own OR ?1)),"
        " gaps AS (SELECT continued.origin, max(continued.size) AS needed, held.size"
        "  FROM continued JOIN listed USING (log)"
        "  LEFT JOIN logs AS held ON held.origin = continued.origin GROUP BY continued.origin"
        "  HAVING held.size ISNULL OR held.size < needed LIMIT 64)"
        "SELECT json_object('network', ?2, 'quality_version', CAST(?3 AS INT),"
        " 'logs', count(*), 'entries', ifnull(sum(read_to), 0),"
        " 'count', ifnull(sum(weaker), 0), 'recognized', ifnull(sum(recognized), 0),"
        " 'untold', ifnull(sum(untold), 0), 'listed', ifnull(sum(weaker), 0),"
        " 'missing', (SELECT json_group_array(json_object('origin', origin,"
        "  'from', ifnull(size, 0), 'to', needed)) FROM gaps), 'as_of', ?4, 'other_logs',"
        " (SELECT count(*) FROM logs WHERE is_exch AND size > 0 AND NOT (is_own OR ?1)))"
        " FROM listed WHERE size > 0",
        SQL_VALUES(NUMBER(scope == LISTS_ALL), lists->network,
                   NUMBER(quality == NULL ? 0 : quality->version), json_string_value(as_of)));
}

static enum status
pass_row(void *ctx, json_t *row)
{
    const struct lists_reader *reader = ctx;
    char at[CHARTER_TIME_CHARS];
    charter_time_text(json_number(row, "at") / 1000, at);
    json_set_text(row, "at", at);
    json_set_text(row, "outcome",
                  impact_outcome_text((enum impact_outcome)json_number(row, "outcome")));
    reader->row(reader->ctx, row);
    return STATUS_OK;
}

#define SELECT_ROWS(condition)                                                                 \
    "SELECT json_insert(body, '$.exch', logs.origin, '$.entry', entry, '$.at', at_ms,"         \
    " '$.leaf', leaf, '$.outcome', outcome, '$.outcome_exch', later.origin,"                   \
    " '$.outcome_entry', iif(outcome, outcome_entry, NULL))"                                   \
    " FROM decisions CROSS JOIN kinds USING (kind) CROSS JOIN logs USING (log)"                \
    " LEFT JOIN logs AS later ON later.log = outcome_log AND outcome"                          \
    " WHERE decisions.kind NOTNULL" condition                                                  \
    " ORDER BY at_ms DESC, decisions.log DESC, entry DESC LIMIT ? OFFSET ?"

uint64_t
lists_count_ever_recognized(struct lists *lists)
{
    json_auto_t *count =
        sql_row(&lists->sql, "SELECT ifnull(max(number), 0) FROM accepted", NULL);
    return (uint64_t)json_integer_value(count);
}

json_t *
lists_read_decisions(struct lists *lists, enum lists_scope scope,
                     const struct lists_reader *reader)
{
    if (lists->charter == NULL) {
        index_load_charter(lists, false);
    }
    snapshot_release(&lists->snapshot);

    sql_run(&lists->sql, "BEGIN", NULL);
    json_auto_t *totals = read_totals(lists, scope);
    if (totals != NULL && reader->totals != NULL) {
        reader->totals(reader->ctx, totals);
    }
    if (totals != NULL) {
        struct lists_reader own = *reader;
        sql_each(&lists->sql,
                 scope == LISTS_OWN ? SELECT_ROWS(" AND decisions.is_own") : SELECT_ROWS(""),
                 SQL_VALUES(NUMBER(reader->count), NUMBER(reader->first)), pass_row, &own);
    }
    sql_run(&lists->sql, "COMMIT", NULL);
    return index_is_sound(lists) ? json_incref(totals) : NULL;
}
