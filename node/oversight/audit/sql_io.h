/* audit/sql_io.h: an SQLite database that can be rebuilt, and whose queries return JSON.
 *
 * The first failure is kept in `trouble`, and all later statements do nothing.  A file that
 * turns out to be damaged is deleted. */
#ifndef NODE_AUDIT_SQL_IO_H
#define NODE_AUDIT_SQL_IO_H

#include <jansson.h>

#include "node/core/home/file_io.h"

enum { SQL_STATEMENTS_MAX = 64 };

struct sql {
    struct sqlite3 *db;
    enum status trouble;
    char error[FILE_ERROR_CHARS];
    struct {
        const char *text;
        struct sqlite3_stmt *prepared;
    } statements[SQL_STATEMENTS_MAX];
};

/* Open a database, or a temporary one if `path` is "", and run `schema`.  Always close it. */
void sql_open(struct sql *sql, const char *path, const char *schema);
void sql_close(struct sql *sql);

/* Callback for one result row, which is a borrowed reference.  A status other than STATUS_OK is
 * stored in sql.trouble and ends the query. */
typedef enum status sql_take(void *ctx, json_t *row);

/* Run a statement, which must be a string constant whose first column is JSON.  `values` holds
 * a text or NULL for each parameter. */
void sql_each(struct sql *sql, const char *text, const char *const *values, sql_take *take,
              void *ctx);
/* Like sql_each, but return the last row as a new reference, or NULL if there is none. */
json_t *sql_row(struct sql *sql, const char *text, const char *const *values);
void sql_run(struct sql *sql, const char *text, const char *const *values);
#define SQL_VALUES(...) ((const char *const[]){__VA_ARGS__})

struct sql_text {
    char text[96];
};
/* Format a number as an SQL parameter, clamped to INT64_MAX. */
struct sql_text sql_number(uint64_t number);

#endif
