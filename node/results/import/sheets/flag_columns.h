/* import/sheets/flag_columns.h: columns whose headings speak of secrecy, of sharing or of
 * critical values.  Such a column counts until the operator declines it, because ignoring it
 * would publish a confidential report or hide a danger.  Pure. */
#ifndef NODE_IMPORT_SHEETS_FLAG_COLUMNS_H
#define NODE_IMPORT_SHEETS_FLAG_COLUMNS_H

#include "node/results/import/profile.h"

enum column_flag {
    FLAGS_NOTHING,
    FLAGS_SECRET,    /* "Yes" restricts the report, as under 保密标志 or 拒绝共享. */
    FLAGS_SENSITIVE, /* So does 是否敏感, except in a drug's row, where it is a susceptibility.
                      */
    FLAGS_SHARED,  /* Anything but "yes" restricts the report, as under 是否共享 or 患者同意. */
    FLAGS_UNCLEAR, /* "No" makes the row wait, because 是否上传 may only mean "not yet". */
    FLAGS_CRITICAL
};

/* Judge a heading of any layout.  `profile` is NULL if the table has none yet.  This is slow,
 * so do it once for each table. */
enum column_flag flag_of_heading(const struct profile *profile, struct view heading);

/* Return what this column flags although the profile gives it no field. */
enum column_flag flag_of_unread(const struct profile *profile,
                                const struct profile_column *column);

enum flag_reading {
    FLAG_DOWN,   /* The cell is empty, plainly allows sharing, or marks no critical value. */
    FLAG_RAISED, /* It plainly refuses sharing, or marks a critical value. */
    FLAG_UNEXPLAINED /* It has a code that only the operator can explain. */
};
/* Read a cell of a column with this flag.  `test` is the name of the row's test. */
enum flag_reading flag_read(enum column_flag flag, struct view heading, struct view cell,
                            struct view test);

/* Whether the cell is a word that needs no heading, such as 保密, or such as 普通 or 同意. */
bool cell_says_secret(struct view cell);
bool cell_allows_sharing(struct view cell);

/* Does this cell of the field `held` restrict its report? */
bool cell_restricts(struct view cell);

#endif
