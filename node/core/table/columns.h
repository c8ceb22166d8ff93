/* table/columns.h: finds a sheet's heading row, identifies its columns, and picks out the data
 * rows.  The caller supplies the names of its columns.  Titles may precede the headings, which
 * may take two rows.  Empty rows and columns, totals, notes, signatures and repeated headings
 * are skipped.  Pure. */
#ifndef NODE_TABLE_COLUMNS_H
#define NODE_TABLE_COLUMNS_H

#include "proto/base.h"

#include "node/core/table/fold.h"
#include "node/core/table/sheet.h"

enum {
    COLUMNS_MAX = 64,
    COLUMNS_NEEDED_MAX = 6,
    COLUMNS_LEFT_MAX = 20,
    COLUMNS_SAID_CHARS = 400,
    /* a known heading whose column is deliberately not read */
    COLUMNS_IGNORED = COLUMNS_MAX,
    COLUMNS_UNKNOWN = COLUMNS_MAX + 1, /* a heading that matches no name */
    /* a column that the command discarded as uninformative */
    COLUMNS_DROPPED = COLUMNS_MAX + 2
};
#define COLUMNS_BIT(column) (UINT64_C(1) << (column))

/* The columns that a command looks for in a table. */
struct columns_wanted {
    /* For each column, its accepted headings separated by blanks, with Huren's own name first.
     * Headings are compared as in table/fold.h, ignoring punctuation and text in brackets.  A
     * name that starts with "*" also matches as a suffix (2026年第一次得分), but exact matches
     * win. */
    const char *const *names;
    size_t count;
    /* bit sets of columns; the table must have at least one column of each set */
    uint64_t needed[COLUMNS_NEEDED_MAX];
    /* blank-separated headings that are expected but not read; may be NULL */
    const char *ignored;
    /* Unknown headings are data too, as in a table with a column for each item or hospital. */
    bool open;
    /* An optional hook that maps a heading to a column before `names` is tried.  It returns
     * SIZE_MAX to leave the heading to `names`. */
    size_t (*decides)(const struct folded *heading);
    /* The bit set of the columns that a table may have only once.  Unless it is empty, no
     * filled column is lost in silence: columns_beside refuses it, or columns_say names it. */
    uint64_t single;
};

struct columns {
    /* the index of the heading row, and of the first row below the headings */
    size_t row, begin;
    size_t width; /* the number of sheet columns up to the last heading */
    /* Maps a wanted column to the sheet column with the best-ranked heading, or to SIZE_MAX. */
    size_t at[COLUMNS_MAX];
    /* Maps a wanted column to a second sheet column that matches it, or to SIZE_MAX. */
    size_t other[COLUMNS_MAX];
    /* Maps a sheet column to its wanted column, or to COLUMNS_IGNORED, COLUMNS_UNKNOWN or
     * COLUMNS_DROPPED. */
    uint8_t of[CSV_COLUMNS_MAX];
    /* each heading's position in its list of names; 0 is the best */
    uint8_t rank[CSV_COLUMNS_MAX];
    struct view headings[CSV_COLUMNS_MAX]; /* each sheet column's heading; may be empty */
    /* the first wanted column of columns_wanted.needed[0] that the table has */
    size_t key;
    bool open;       /* copied from columns_wanted */
    uint64_t single; /* likewise */
    size_t rows;     /* the number of data rows so far */
    size_t left_count;
    uint32_t left[COLUMNS_LEFT_MAX]; /* the line numbers of the first skipped rows */
};

/* Normalize a heading with `fold`, and strip the punctuation that people add, as in *结果 or
 * 姓名：. */
void columns_fold(struct view heading, struct folded *folded);

/* columns_of returns the wanted column that a heading names, or COLUMNS_IGNORED or
 * COLUMNS_UNKNOWN. columns_is tests for column `column`, and columns_is_any for any known
 * heading. */
size_t columns_of(const struct columns_wanted *wanted, struct view heading);
bool columns_is(const struct columns_wanted *wanted, size_t column, struct view heading);
bool columns_is_any(const struct columns_wanted *wanted, struct view heading);

/* Return the column name of which `heading` may be a misspelling (医院等极, levle), or an empty
 * view. */
struct view columns_meant(const struct columns_wanted *wanted, struct view heading);

/* Return the text in a heading's brackets, such as 小时 for 时限（小时）, or an empty view. */
struct view columns_remark(struct view heading);

/* Whether the remark in a heading's brackets is known not to change the column's meaning.  Such
 * a remark says how to fill in the column (必填, 18位, yyyy-mm-dd), or repeats the heading in
 * English. */
bool columns_is_plain(struct view remark);

/* ---- reading row by row ---- */

/* Read the cells of a row as headings into *columns, which is zeroed before the first one.
 * Headings in two rows are read by two calls.  The cells must outlive *columns.  Returns how
 * many are known.
 */
size_t columns_read(const struct columns_wanted *wanted, const struct view *cells, size_t count,
                    struct columns *columns);

/* Set `at` and `other` anew, after the caller has changed `of`. */
void columns_choose(struct columns *columns);

/* Whether `cells` is a second row of the headings in `columns`, as 结果 is below 检验结果. */
bool columns_go_on(const struct columns_wanted *wanted, const struct columns *columns,
                   const struct view *cells, size_t count);

/* Whether required columns are absent; `missing` then names them. */
bool columns_lack(const struct columns_wanted *wanted, const struct columns *columns,
                  char missing[COLUMNS_SAID_CHARS]);

/* Is this row a sum, a signature, a remark or the name of a group: 合计, 制表人, 注, 一、公立？
 */
bool columns_is_note(const struct view *cells, size_t count);

/* Does the first cell of a row say that it is a sum: 合计, 本页小计? */
bool columns_is_sum(struct view first);

/* Does the row repeat the headings, as on each page of a print? */
bool columns_are_again(const struct columns *columns, const struct view *cells, size_t count);

/* ---- a whole sheet ---- */

/* Find the headings among the first 30 rows.  Returns false if no row qualifies; `missing` then
 * names required columns. */
MUST_USE bool columns_find(const struct sheet *sheet, const struct columns_wanted *wanted,
                           struct columns *out, char missing[COLUMNS_SAID_CHARS]);

/* Whether two tables seem to be side by side, because wanted headings appear twice, or a second
 * column for one of `single` says something else than the first.  `error` then says what to do.
 * columns_twice returns the first sheet column that repeats such a
 * heading, or SIZE_MAX if there is only one table. */
bool columns_beside(const struct sheet *sheet, const struct columns *columns, char *error,
                    size_t error_bytes);
size_t columns_twice(const struct columns *columns);

/* Return the next data row from `row` on, or SIZE_MAX if there is none. */
size_t columns_next(const struct sheet *sheet, struct columns *columns, size_t row);

/* Record that the row at this line was skipped, for the summary of columns_say. */
void columns_leave(struct columns *columns, uint32_t line);

/* Return a row's cell in the wanted column `column`.  If it is empty, fall back on a second
 * column with the same meaning, and then on "". */
const char *columns_cell(const struct sheet *sheet, const struct columns *columns, size_t row,
                         size_t column);

/* Summarize what was skipped, as in "table from line 3, 6 columns, 112 rows; 2 rows not read:
 * 17, 45; columns not read: 分管领导".  `out` is "" if the whole sheet was read. */
void columns_say(const struct sheet *sheet, const struct columns *columns,
                 char out[COLUMNS_SAID_CHARS]);

/* Append one sheet's summary `said`, with the sheet's name, to the file's summary `all`. */
void columns_add_said(const struct sheet *sheet, const char *said,
                      char all[COLUMNS_SAID_CHARS]);

void columns_tell(uint32_t line, size_t width, size_t rows, const uint32_t *left,
                  size_t left_count, char out[COLUMNS_SAID_CHARS]);

#endif
