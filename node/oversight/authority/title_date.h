/* authority/title_date.h: the labelled date above a table, such as
 * 评价日期：2026年5月10日.  Pure. */
#ifndef NODE_AUTHORITY_TITLE_DATE_H
#define NODE_AUTHORITY_TITLE_DATE_H

#include "proto/base.h"

#include "node/core/table/sheet.h"

struct title_date {
    char day[12];  /* as 2026-05-10, or "".  It is never a date of printing or signing. */
    bool is_round; /* Its label is known to mean the round, and no other such label differs. */
};

/* Look at the first `rows` rows of the sheet. */
struct title_date title_date_find(const struct sheet *sheet, size_t rows);

/* Find the day on which a list begins, such as 执行日期：2027年3月1日, among the first `rows`
 * rows. */
bool title_first_day(const struct sheet *sheet, size_t rows, char out[12]);

#endif
