/* source/database/sql.h: connection strings, and the SQL around the operator's query.  Pure.
 * A function that returns a text allocates it. */
#ifndef NODE_SOURCE_DATABASE_SQL_H
#define NODE_SOURCE_DATABASE_SQL_H

#include "proto/base.h"

/* Build a connection string, without a password, from the form's "driver", "address" and
 * "user".  Return NULL if the address is empty, or if it or the user could inject a keyword. */
MUST_USE char *sql_connection_of_form(const json_t *form);
/* The connection string of these settings, with the password and the driver's options. */
MUST_USE char *sql_connection(const json_t *settings);
/* Overwrite each password of these settings in `text`. */
void sql_hide_password(const json_t *settings, char *text);

enum { SQL_KEYS_MAX = 16, SQL_LITERAL_CHARS = 64 };
/* The most rows of one report, and the most bytes in one column over all these rows, each of
 * which may repeat the same file. */
enum { SQL_REPORT_ROWS_MAX = 20000, SQL_COLUMN_BYTES_MAX = 128 * 1024 * 1024 };

/* A position is a value of the change column as a number: seconds on the database's clock, or
 * the value of a counter.  A scale says how the column writes positions. */
struct scale {
    char example[SQL_LITERAL_CHARS];
    enum { SCALE_TIMESTAMP, SCALE_TEXT, SCALE_DIGITS, SCALE_UNIX, SCALE_COUNTER } kind;
    /* the divisor that turns a column value into a position, for SCALE_UNIX and
     * SCALE_COUNTER */
    int64_t per_second;
};
/* Detect the change column's scale from its `type` ("time", "number" or "text") and one of its
 * values.  Return false if such values do not sort by time. */
MUST_USE bool scale_detect(const char *type, const char *example, struct scale *out);
/* Convert a value of the change column to a position.  Return 0 if it does not fit the
 * scale. */
int64_t scale_position(const struct scale *scale, const char *value);

struct statement {
    const char *query;   /* a SELECT, or the name of a view */
    const char *changed; /* the heading of the change column */
    /* the headings of the key columns, which are equal in all rows of a report */
    const char *keys[SQL_KEYS_MAX];
    size_t key_count;
    struct {
        const char *heading;
        bool is_file;
        /* Cast the column to text, because PostgreSQL's LENGTH needs text or bytes. */
        bool cast;
    } long_columns[SQL_KEYS_MAX];
    size_t long_count;
    const struct view *headings; /* the NUL-terminated headings of all `width` columns */
    size_t width;
    bool sqlite;
    char quote; /* the character that quotes SQL identifiers */
    struct scale scale;
};

/* The half-open range [from, to) of positions; 0 leaves that end unbounded.  A row whose change
 * column is empty has the position 0. */
struct span {
    int64_t from, to;
};
/* Return a position near the middle of (least, most] that the change column can represent. */
int64_t scale_middle(const struct scale *scale, int64_t least, int64_t most);

/* Build SQL from `pattern` by expanding these placeholders:
 *   $q  the operator's query, as the table t
 *   $c  the change column
 *   $s  the condition that the change column is in `span`
 *   $1  the first key column
 *   $k  all key columns
 *   $j  "AND" conditions that the tables t and c agree in all keys but the first
 *   $m  the rows in `span` as the table t, with only keys, change column and lengths
 *   $o  the condition that a group of $m has too many rows or too much text for a report
 *   $f  the condition that the files of a group of $m are too large
 *   $n  all columns, with ATTACHMENTS_TOO_LARGE in place of the files */
MUST_USE char *sql_expand(const struct statement *statement, const char *pattern,
                          struct span span);

#endif
