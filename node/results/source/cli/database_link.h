/* source/cli/database_link.h: a connection to a database, through the ODBC process.
 * A function that fails writes its error and sets `failed`, after which all others fail too. */
#ifndef NODE_SOURCE_CLI_DATABASE_LINK_H
#define NODE_SOURCE_CLI_DATABASE_LINK_H

#include <sys/types.h>

#include "node/core/commands/service_trial.h"
#include "node/results/source/database/sql.h"
#include "node/results/source/database/wire_io.h"
#include "node/results/source/rows.h"

struct database {
    struct cli *cli;
    const json_t *settings;
    pid_t child;
    FILE *in;
    bool failed, reading, logged_in, login_refused;
    bool is_open;                     /* Until this is set, an error is only kept. */
    char error[SERVICE_REASON_CHARS]; /* the first error */
    /* The failure will last until somebody repairs the account, the driver or the query. */
    bool fails_for_good;
    /* The next query is the connection's last, and is limited to WIRE_SAMPLE_ROWS rows. */
    bool samples;
    int64_t busy_ms; /* total time spent waiting for the answers to queries */
    char product[64];
    struct statement statement;
    struct wire columns; /* the headings of the operator's query */
    size_t changed;      /* the index of the change column in `columns` */
    /* the current result set's column names, column types and latest row */
    struct wire headings, types, row;
    /* For the next query only: NULL, or an enum cell_use for each of its columns. */
    const char *uses;
    /* Which columns of the current result set had bytes that are no text.  They read as empty.
     */
    bool has_no_text[CSV_COLUMNS_MAX];
};

/* Connect, and find the columns of the query.  If `settings` is NULL, read the names of the
 * installed drivers into database->row instead.  Root uses the service's connection if that
 * opens, and else warns and uses its own.  Call database_close even after a failure. */
MUST_USE bool database_open(struct database *database, struct cli *cli, const json_t *settings);
void database_close(struct database *database);

/* Expand `pattern` with sql_expand and execute it.  Unread rows of the previous query are
 * discarded. */
MUST_USE bool database_query(struct database *database, const char *pattern, struct span span);
/* Read the next row.  False: the result has ended, or `failed` is set. */
MUST_USE bool database_next(struct database *database);
/* Convert `rows` to UTF-8 from the "encoding" in `known`.  If `known` has none, take it from
 * the settings or else detect it in the rows, and store it in `known`.  Also set rows->storage
 * from the types of the current result set. */
void database_decode(const struct database *database, struct rows *rows, json_t *known);
/* Append the current row, undecoded, to `rows`.  A table without headings first gets those of
 * the result set. */
MUST_USE bool database_keep_row(struct database *database, struct rows *rows);

/* Set database->statement.scale from the change column's "type" and "example" value in `known`.
 * If `known` has no example, query the database for both.  While the column has no value,
 * succeed without setting the scale. */
MUST_USE bool database_find_scale(struct database *database, json_t *known);

#endif
