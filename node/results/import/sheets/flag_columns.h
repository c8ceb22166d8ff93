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
    FLAGS_SHARED,    /* "No" restricts the report, as under 是否共享. */
    FLAGS_UNCLEAR, /* "No" makes the row wait, because 是否上传 may only mean "not yet". */
    FLAGS_CRITICAL
};

/* Judge a heading of a source.  This is slow, so do it once for each table. */
enum column_flag flag_of_heading(const struct profile *profile, struct view heading);

/* Return what this column flags although the profile gives it no field. */
enum column_flag flag_of_unread(const struct profile *profile,
                                const struct profile_column *column);

/* Does this cell restrict or delay its report, or mark its result as critical?  `test` is the
 * name of the row's test. */
bool flag_is_raised(enum column_flag flag, struct view cell, struct view test);

/* Does this cell of the field `held` restrict its report? */
bool cell_restricts(struct view cell);

#endif
