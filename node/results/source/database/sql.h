/* source/database/sql.h: connection strings, and the SQL around the operator's query.  Pure.
 * A function that returns a text allocates it. */
#ifndef NODE_SOURCE_DATABASE_SQL_H
#define NODE_SOURCE_DATABASE_SQL_H

#include "proto/base.h"

/* The connection string for the form of cli/database.h, without its password.
 * NULL if a text could add a keyword of its own. */
MUST_USE char *sql_connection_of_form(const json_t *form);
/* The connection string of these settings, with the password and the driver's options. */
MUST_USE char *sql_connection(const json_t *settings);
/* Overwrite each password of these settings in `text`. */
void sql_hide_password(const json_t *settings, char *text);

enum { SQL_KEYS_MAX = 16, SQL_LITERAL_CHARS = 64 };
/* The limits of one report.  Its rows may each repeat the same file. */
enum { SQL_REPORT_ROWS_MAX = 20000, SQL_COLUMN_BYTES_MAX = 128 * 1024 * 1024 };

/* A position is a value of the change column as a number: seconds on the database's clock, or
 * the value of a counter.  A scale says how the column writes positions. */
struct scale {
    char example[SQL_LITERAL_CHARS];
    enum { SCALE_TIMESTAMP, SCALE_TEXT, SCALE_DIGITS, SCALE_UNIX, SCALE_COUNTER } kind;
    int64_t per_second; /* of SCALE_UNIX and SCALE_COUNTER */
};
/* `type` is "time", "number" or "text".  False: such values do not sort by time. */
MUST_USE bool scale_detect(const char *type, const char *example, struct scale *out);
/* 0: the value is not on this scale. */
int64_t scale_position(const struct scale *s, const char *value);

struct statement {
    const char *query;              /* a SELECT, or the name of a view */
    const char *changed;            /* the heading of the change column */
    const char *keys[SQL_KEYS_MAX]; /* the headings that all rows of a report agree in */
    size_t key_count;
    struct {
        const char *heading;
        bool is_file;
        bool cast; /* PostgreSQL has no LENGTH for other types than text and bytes. */
    } long_columns[SQL_KEYS_MAX];
    size_t long_count;
    const struct view *headings; /* of all columns; each ends with a zero byte */
    size_t width;
    bool sqlite;
    char quote; /* for identifiers */
    struct scale scale;
};

/* Positions from `from` up to, but without, `to`.  0 leaves that end open.  A row whose change
 * column is empty has the position 0. */
struct span {
    int64_t from, to;
};
/* A position above `least` and at most `most` that the column can express. */
int64_t scale_middle(const struct scale *s, int64_t least, int64_t most);

/* Expand a pattern.  The table `t` is the query, and these marks stand for:
 *   $q the query as a table   $c the change column   $s the condition that it is in `span`
 *   $1 the first key          $k all keys            $j "AND" t and c agree in the other keys
 *   $m the rows in `span`, with only their keys, change column and lengths
 *   $o the condition that a group of those is too large for a report
 *   $f the same for its files   $n all columns, with ATTACHMENTS_TOO_LARGE for the files
 */
MUST_USE char *sql_expand(const struct statement *s, const char *pattern, struct span span);

#endif
