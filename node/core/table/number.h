/* table/number.h: numbers of workbooks as a person sees them.  Source: ECMA-376 part 1, 18.8.30
 * and 18.8.31 (formats), with the built-in ones of Chinese versions; 18.17.4 (dates).  Pure.
 *
 * A number is rounded as its format rounds it, and keeps the format's texts: <20, 6.5%.
 * Separators of thousands, currency signs and colours are left out.  A date is whole, unless
 * it is the first of a month shown as 2026-04.  A hidden year follows a day in brackets,
 * 4月10日(2026), since Excel makes such a date of 4-10.  A number of more than 15 digits has
 * lost some, and is written as 3.30123E+17, which no reader takes for a code. */
#ifndef NODE_TABLE_NUMBER_H
#define NODE_TABLE_NUMBER_H

#include "proto/base.h"

/* The code of a built-in format; "" is General. */
const char *number_format_built_in(uint32_t id);

/* Whether the first section of a format code shows a date or a time. */
bool number_is_date(const char *format);

/* number_write formats `number` by an Excel format code, and returns the length.
 * `days_from_1904` means that the workbook uses the 1904 date system. */
enum { NUMBER_CHARS = 256 };
size_t number_write(double number, const char *format, bool days_from_1904,
                    char out[NUMBER_CHARS]);

#endif
