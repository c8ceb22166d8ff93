#include "node/oversight/audit/sql_io.h"

#include "proto/base.h"
#include <sqlite3.h>

enum { BUSY_MS = 60000 };

static void
record_sqlite_error(struct sql *sql, int code)
{
    if (code == SQLITE_OK || code == SQLITE_DONE || sql->trouble != STATUS_OK) {
        return;
    }
    const char *path = sql->db == NULL ? NULL : sqlite3_db_filename(sql->db, "main");
    path = path == NULL ? "" : path;
    sql->trouble = code == SQLITE_NOMEM ? STATUS_NO_MEMORY : STATUS_IO;
    snprintf(sql->error, sizeof sql->error, "%.300s: %.100s", path, sqlite3_errstr(code));
    if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB) {
        (void)remove(path);
        snprintf(sql->error, sizeof sql->error,
                 _("the index %.300s was damaged; try again, which rebuilds it"), path);
    }
}

void
sql_open(struct sql *sql, const char *path, const char *schema)
{
    *sql = (struct sql){.trouble = STATUS_OK};
    if (path[0] != '\0' && !file_changed(path, &(struct file_seen){0})) {
        /* Create the file with mode 0600 first, because SQLite would make it world-readable. */
        (void)!file_write(path, text_view(""), 0600, false, sql->error);
        sql->error[0] = '\0';
    }
    record_sqlite_error(
        sql,
        sqlite3_open_v2(path, &sql->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL));
    if (sql->trouble == STATUS_OK) {
        record_sqlite_error(sql, sqlite3_busy_timeout(sql->db, BUSY_MS));
        record_sqlite_error(sql, sqlite3_exec(sql->db, schema, NULL, NULL, NULL));
    }
}

void
sql_close(struct sql *sql)
{
    for (size_t i = 0; i < SQL_STATEMENTS_MAX; i++) {
        (void)sqlite3_finalize(sql->statements[i].prepared);
    }
    (void)sqlite3_close(sql->db);
}

static sqlite3_stmt *
prepare(struct sql *sql, const char *text)
{
    size_t i = 0;
    while (sql->statements[i].text != NULL && sql->statements[i].text != text) {
        i++;
        assert(i < SQL_STATEMENTS_MAX);
    }
    if (sql->statements[i].text == NULL) {
        sql->statements[i].text = text;
        record_sqlite_error(
            sql, sqlite3_prepare_v2(sql->db, text, -1, &sql->statements[i].prepared, NULL));
    }
    return sql->statements[i].prepared;
}

void
sql_each(struct sql *sql, const char *text, const char *const *values, sql_take *take,
         void *ctx)
{
    sqlite3_stmt *statement = sql->trouble == STATUS_OK ? prepare(sql, text) : NULL;
    for (int i = 0; values != NULL && i < sqlite3_bind_parameter_count(statement); i++) {
        record_sqlite_error(sql,
                            sqlite3_bind_text(statement, i + 1, values[i], -1, SQLITE_STATIC));
    }

    int code = SQLITE_OK;
    while (sql->trouble == STATUS_OK && (code = sqlite3_step(statement)) == SQLITE_ROW) {
        const char *cell = (const char *)sqlite3_column_text(statement, 0);
        json_auto_t *row =
            cell == NULL ? NULL : json_loadb(cell, strlen(cell), JSON_DECODE_ANY, NULL);
        if (row == NULL) {
            code = SQLITE_CORRUPT;
            break;
        }
        const enum status taken = take(ctx, row);
        THEN(sql->trouble, taken);
    }

    record_sqlite_error(sql, code);
    (void)sqlite3_reset(statement);
}

static enum status
keep_row(void *ctx, json_t *row)
{
    json_t **last = ctx;
    json_decref(*last);
    *last = json_incref(row);
    return STATUS_OK;
}

json_t *
sql_row(struct sql *sql, const char *text, const char *const *values)
{
    json_t *last = NULL;
    sql_each(sql, text, values, keep_row, &last);
    return last;
}

void
sql_run(struct sql *sql, const char *text, const char *const *values)
{
    json_decref(sql_row(sql, text, values));
}

struct sql_text
sql_number(uint64_t number)
{
    struct sql_text digits;
    snprintf(digits.text, sizeof digits.text, "%" PRIu64,
             number > INT64_MAX ? INT64_MAX : number);
    return digits;
}
