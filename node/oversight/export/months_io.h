/* export/months_io.h: the rows of a log, one file for each month: written, or compared with
 * files that were written before.
 *
 * Rows come in the order of the log, whose dates hardly ever go back.  Three files stay open;
 * what is dated to a month that is closed begins another file of that month
 * (h3-25347c31.2.csv.gz).  So files never change once their month is over, whatever a wrong
 * clock writes later. */
#ifndef NODE_EXPORT_MONTHS_IO_H
#define NODE_EXPORT_MONTHS_IO_H

#include "node/core/home/file_io.h"
#include "node/oversight/export/files_io.h"
#include "node/oversight/export/parts_io.h"

#define MONTHS_ALL INT32_MIN
#define MONTHS_NONE INT32_MAX

struct months; /* opaque */

struct months_options {
    const char *folder;  /* of the export */
    const char *table;   /* "entries" */
    const char *heading; /* the first line of each file */
    int32_t only;        /* write this month alone; or MONTHS_ALL */
    /* Compare with these files and write nothing; or NULL. */
    struct export_files *with;
    json_t *parts; /* This learns which files are written (parts_io.h); or NULL. */
};
/* `options` is copied; what it points to must stay. */
MUST_USE struct months *months_open(const struct months_options *options);
void months_close(struct months *m); /* NULL is allowed; what is not ended is lost. */

/* Begin a log: the origin of an exchange log.  When comparing, the file of the month `must` has
 * to be there, or those of all months (MONTHS_ALL), or none (MONTHS_NONE).  When writing, rows
 * of months before `must` are left out. */
void months_log(struct months *m, const char *origin, int32_t must);
/* Take the next row, without the end of the line.
 * STATUS_OK, STATUS_NO_SPACE, STATUS_IO: `error` says why. */
MUST_USE enum status months_row(struct months *m, int32_t month, uint64_t index,
                                const char *row, char error[FILE_ERROR_CHARS]);
/* Write what remains of the log.  Statuses as above. */
MUST_USE enum status months_log_end(struct months *m, char error[FILE_ERROR_CHARS]);

/* How many rows were written or compared; NULL is allowed. */
uint64_t months_rows(const struct months *m);

#endif
