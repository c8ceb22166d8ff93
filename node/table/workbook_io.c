#include "node/table/workbook_io.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "node/home/child_io.h"
#include "node/table/book_io.h"
#include "node/table/spreadsheet.h"
#include "proto/limits.h"
#include "proto/text.h"
#include "proto/words.h"

enum { LOOK_ROWS = 30 };

static const char xlsx_begins[] = "PK\x03\x04", xls_begins[] = "\xD0\xCF\x11\xE0";

/* What the child tells besides the text. */
struct report {
    char said[WORKBOOK_SAID_CHARS], sheet[WORKBOOK_SHEET_BYTES];
};

bool
workbook_is(struct view file)
{
    return text_begins(file, xlsx_begins) || text_begins(file, xls_begins) ||
           markup_is_table(file);
}

/* ---- in the child ------------------------------------------------------------------ */

/* A cell that covers the rows below, too.  A person reads its text in each of them. */
struct merged {
    uint32_t row, last, column;
};
enum { MERGED_MAX = 65536 };

struct writer {
    FILE *out;
    uint32_t row, column; /* where the next cell would be written */
    uint32_t hidden_row;  /* UINT32_MAX: none */
    uint32_t hidden;      /* cells in rows that were left out */
    bool cut;             /* columns beyond CSV_COLUMNS_MAX have cells */
    size_t bytes;
    struct merged *merged; /* sorted by row once cells come */
    size_t merged_count, merged_next;
    bool sorted;
    uint32_t filled_row, filled_to; /* the row of the last cell, and the column behind it */
    struct {
        uint32_t last; /* until this row ... */
        uint8_t *text; /* ... a merged cell has this text; NULL: there is none */
        size_t count;
    } above[CSV_COLUMNS_MAX];
};

static bool
hide_row(void *user, uint32_t row)
{
    struct writer *w = user;
    w->hidden_row = row;
    return true;
}

static bool
note_merged(void *user, uint32_t row, uint32_t last, uint32_t column)
{
    struct writer *w = user;
    if (w->merged == NULL) {
        w->merged = calloc(MERGED_MAX, sizeof *w->merged);
    }
    if (w->merged != NULL && w->merged_count < MERGED_MAX && column < CSV_COLUMNS_MAX) {
        w->merged[w->merged_count++] = (struct merged){row, last, column};
    }
    return true;
}

static int
by_place(const void *left, const void *right)
{
    const struct merged *a = left, *b = right;
    return a->row != b->row         ? (a->row < b->row ? -1 : 1)
           : a->column != b->column ? (a->column < b->column ? -1 : 1)
                                    : 0;
}

/* Write a text as a cell, after the rows and commas before it: line 17 is row 17, as far as no
 * cell has a line break. */
static void
put_cell(struct writer *w, uint32_t row, uint32_t column, struct view text)
{
    for (; w->row < row; w->row++, w->bytes++) {
        fputc('\n', w->out);
        w->column = 0;
    }
    for (; w->column < column; w->column++, w->bytes++) {
        fputc(',', w->out);
    }
    bool quoted = text.bytes[0] == ' ' || text.bytes[text.count - 1] == ' ';
    for (size_t i = 0; i < text.count && !quoted; i++) {
        quoted = strchr(",;\t\"\r\n", text.bytes[i]) != NULL;
    }
    /* A text keeps its digits; the mark says that no spreadsheet rounded them. */
    bool marked = spreadsheet_is_rounded(text);
    if (quoted || marked) {
        fputs(quoted ? "\"" : "'", w->out);
    }
    for (size_t i = 0; i < text.count; i++) {
        if (text.bytes[i] == '"') {
            fputc('"', w->out);
        }
        fputc(text.bytes[i], w->out);
    }
    if (quoted) {
        fputc('"', w->out);
    }
    w->bytes += text.count + 2;
}

/* Write what merged cells of rows above show in the last row, up to a column. */
static void
fill_row(struct writer *w, uint32_t to)
{
    for (uint32_t c = w->filled_to; w->merged_count > 0 && c < to && c < CSV_COLUMNS_MAX; c++) {
        if (w->above[c].text != NULL && w->above[c].last >= w->filled_row) {
            put_cell(w, w->filled_row, c, (struct view){w->above[c].text, w->above[c].count});
        }
    }
}

/* Remember the text if this cell is merged with those below. */
static void
keep_merged(struct writer *w, uint32_t row, uint32_t column, struct view text)
{
    const struct merged here = {row, row, column};
    while (w->merged_next < w->merged_count &&
           by_place(&w->merged[w->merged_next], &here) < 0) {
        w->merged_next++;
    }
    if (w->merged_next < w->merged_count && by_place(&w->merged[w->merged_next], &here) == 0) {
        free(w->above[column].text);
        w->above[column].text = malloc(text.count);
        w->above[column].count = text.count;
        w->above[column].last = w->merged[w->merged_next].last;
        if (w->above[column].text != NULL) {
            memcpy(w->above[column].text, text.bytes, text.count);
        }
    }
}

static bool
write_cell(void *user, uint32_t row, uint32_t column, struct view text)
{
    struct writer *w = user;
    if (!w->sorted && w->merged_count > 0) {
        qsort(w->merged, w->merged_count, sizeof *w->merged, by_place);
    }
    w->sorted = true;
    if (row == w->hidden_row) {
        w->hidden++;
        return true;
    }
    if (text_trim(text).count == 0) {
        return true; /* a stray blank far away makes no column */
    }
    if (column >= CSV_COLUMNS_MAX) {
        w->cut = true;
        return true;
    }
    if (row != w->filled_row) {
        fill_row(w, CSV_COLUMNS_MAX);
        w->filled_row = row;
        w->filled_to = 0;
    }
    fill_row(w, column);
    put_cell(w, row, column, text);
    w->filled_to = column + 1;
    keep_merged(w, row, column, text);
    return w->bytes < WORKBOOK_TEXT_BYTES_MAX;
}

/* How many headings of a row are known, in the best of the first rows. */
struct look {
    bool (*known)(struct view heading);
    uint32_t row, count, best, cells;
};

static bool
look_at(void *user, uint32_t row, uint32_t column, struct view text)
{
    struct look *l = user;
    (void)column;
    l->count = row == l->row ? l->count : 0;
    l->row = row;
    l->cells++;
    l->count += l->known != NULL && l->known(text_trim(text));
    l->best = l->count > l->best ? l->count : l->best;
    return row < LOOK_ROWS;
}

static bool
look_on(void *user, uint32_t row)
{
    (void)user, (void)row;
    return true;
}

/* The sheet that is wished for: by its name or number, or that with most known headings. */
static size_t
choose(struct book *b, const struct workbook_wish *wish, char said[WORKBOOK_SAID_CHARS])
{
    size_t best = SIZE_MAX, visible = 0;
    uint32_t most = 0, number = 0;
    const char *why;
    char *end = said + snprintf(said, WORKBOOK_SAID_CHARS, "%s",
                                _("there is no such sheet; there are"));
    for (size_t i = 0; i < b->sheet_count; i++) {
        struct look l = {.known = wish->known};
        const struct book_sink sink = {look_at, look_on, NULL, &l};
        visible += !b->sheets[i].hidden;
        if (wish->sheet != NULL) {
            bool is = text_is(text_trim(text_view(b->sheets[i].name)), wish->sheet) ||
                      (text_to_u32(text_view(wish->sheet), &number) && number == i + 1 &&
                       best == SIZE_MAX);
            best = is ? i : best;
        } else if (!b->sheets[i].hidden &&
                   /* what is wrong with it is said when it is written */
                   (b->read(b, i, &sink, &why) != STATUS_OK || l.cells > 0) &&
                   (best == SIZE_MAX || l.best > most)) {
            best = i;
            most = l.best;
        }
        if (end - said < WORKBOOK_SAID_CHARS - 120) {
            end += snprintf(end, 110, "%s %.90s", i == 0 ? "" : ",", b->sheets[i].name);
        }
    }
    if (best != SIZE_MAX) {
        said[0] = '\0';
    }
    if (best != SIZE_MAX && visible > 1) {
        snprintf(said, WORKBOOK_SAID_CHARS,
                 _("sheet \"%.200s\" is read, one of %zu; --sheet names another"),
                 b->sheets[best].name, visible);
    }
    return best;
}

static enum status
write_sheet(struct book *b, const struct workbook_wish *wish, FILE *out, struct report *t,
            const char **why)
{
    static const char *const usual[] = {"sheet", "工作表", "表"};
    char *said = t->said;
    static struct writer w;
    const struct book_sink sink = {write_cell, hide_row, note_merged, &w};
    w = (struct writer){.out = out, .hidden_row = UINT32_MAX};
    size_t sheet = choose(b, wish, said);
    if (sheet == SIZE_MAX) {
        if (wish->sheet == NULL) {
            snprintf(said, WORKBOOK_SAID_CHARS, "%s", _("is an empty workbook"));
        }
        return STATUS_NOT_FOUND;
    }
    const char *name = b->sheets[sheet].name;
    bool is_usual = false;
    for (size_t i = 0; i < sizeof usual / sizeof *usual; i++) {
        size_t length = strlen(usual[i]);
        is_usual = is_usual || (strncasecmp(name, usual[i], length) == 0 &&
                                strspn(name + length, "0123456789") == strlen(name + length));
    }
    snprintf(t->sheet, sizeof t->sheet, "%s", is_usual ? "" : name);
    enum status st = b->read(b, sheet, &sink, why);
    fill_row(&w, CSV_COLUMNS_MAX);
    fputc('\n', out);
    if (w.bytes >= WORKBOOK_TEXT_BYTES_MAX) {
        *why = _("unpacks to more than a workbook may");
        st = STATUS_TOO_BIG;
    } else if (st == STATUS_OK && w.cut) {
        *why = _("has cells beyond column 512");
        st = STATUS_TOO_BIG;
    }
    size_t n = strlen(said);
    if (st == STATUS_OK && w.hidden > 0) {
        snprintf(said + n, WORKBOOK_SAID_CHARS - n, "%s%s", n == 0 ? "" : "; ",
                 _("hidden rows were left out: show them in Excel or WPS if they count"));
    }
    return st;
}

struct decoding {
    struct view file;
    const struct workbook_wish *wish;
    struct report *report;
};

static enum status
decode(void *user, FILE *out)
{
    const struct decoding *d = user;
    struct report *r = d->report;
    struct book *b = calloc(1, sizeof *b);
    const char *why = NULL;
    if (b == NULL) {
        return STATUS_NO_MEMORY;
    }
    enum status st = text_begins(d->file, xlsx_begins)  ? xlsx_open(d->file, b, &why)
                     : text_begins(d->file, xls_begins) ? xls_open(d->file, b, &why)
                                                        : markup_open(d->file, b, &why);
    child_shut();
    st = st == STATUS_OK ? write_sheet(b, d->wish, out, r, &why) : st;
    if (why != NULL && st != STATUS_OK) {
        snprintf(r->said, sizeof r->said, "%s", why);
    }
    return st;
}

/* ---- in the parent ----------------------------------------------------------------- */

enum status
workbook_read(struct view file, const struct workbook_wish *wish, uint8_t **text, size_t *count,
              char sheet[WORKBOOK_SHEET_BYTES], char said[WORKBOOK_SAID_CHARS])
{
    struct report r = {0};
    struct decoding d = {file, wish, &r};
    const struct child_work work = {decode, &d, &r, sizeof r};
    enum status st = child_run(&work, text, count);
    r.said[WORKBOOK_SAID_CHARS - 1] = r.sheet[WORKBOOK_SHEET_BYTES - 1] = '\0';
    if (st == STATUS_CORRUPT) {
        snprintf(r.said, sizeof r.said, "%s",
                 _("the process that decodes it died, so nothing was read; try again, or save "
                   "it again in Excel or WPS"));
        st = STATUS_MALFORMED;
    }
    memcpy(said, r.said, WORKBOOK_SAID_CHARS);
    memcpy(sheet, st == STATUS_OK ? r.sheet : "", st == STATUS_OK ? sizeof r.sheet : 1);
    return st;
}
