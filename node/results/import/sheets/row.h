/* row.h: reads one row of a table into its report.  Pure. */
#ifndef NODE_IMPORT_SHEETS_ROW_H
#define NODE_IMPORT_SHEETS_ROW_H

#include "node/results/import/sheets/division.h"
#include "node/results/import/sheets/table.h"

/* The state of a report while its rows are read. */
struct making {
    const char *issuer; /* the cell that names the issuing institution, or NULL */
    struct table *table;
    struct draft draft;
    struct place bad;
    const char *why;   /* why the report is refused, or NULL */
    bool uncovered;    /* The report merely waits until its source's profile covers it. */
    bool is_rounded;   /* It is refused for a number that a spreadsheet has rounded. */
    bool more_merged;  /* the report has rows with merged cells */
    char *panel;       /* The title of the current row, or else the last one above it. */
    char order_status; /* of the current row */
    /* For each result, what its row says of its examination. */
    struct division_row *facts;
    size_t facts_room;
    /* If `division` is set, only its results of the report with the number `part` are read. */
    const struct division_row *division;
    size_t part, divided;
    /* The current row has merged cells, so its empty cells repeat those above. */
    bool merged;
    const char *above[COLUMN_COUNT]; /* last filled cell of each column of the report */
    const struct csv_row *sent;      /* the current row, with the file's original columns */
    size_t result;                   /* the number of the current result, from 0 */
    size_t left_out; /* the results for whose value `cell_read` has returned NULL */
    const struct wide_test *test;    /* the current test, in a table with a column per test */
    const struct table_title *title; /* the title above the current row */
    uint32_t beside; /* specimen kinds that the title or the row's other columns name */
    /* The status that the title or other columns give the row, such as 'R' (unreviewed) or 'D'
     * (void). */
    char said;
    /* For each kind of annotation, the row's last non-empty cell of that kind. */
    struct view cells[BESIDE_COUNT];
};

/* Set the run's issuer by the cell that names it, which may be NULL. */
void row_find_issuer(const struct table *table, const char *cell);

/* Add a row's results to `user`, a struct making.  It is a callback for csv_read. */
enum status row_read(void *user, const struct csv_row *sent);

#endif
