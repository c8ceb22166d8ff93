#include "node/table/write_io.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <xlsxwriter.h>

#include "node/table/spreadsheet.h"
#include "proto/encoding/csv.h"
#include "proto/limits.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    WORKBOOK_MAX = 256 * 1024 * 1024,
    WIDTH_LEAST = 6,
    WIDTH_EMPTY = 18,
    WIDTH_MOST = 40,
    SIDEWAYS_FROM = 80
};

struct writer {
    lxw_worksheet *sheet;
    lxw_format *title, *head, *text, *number, *plain;
    uint32_t row;
    size_t columns;
    double widths[CSV_COLUMNS_MAX]; /* in digits */
    bool used[CSV_COLUMNS_MAX];     /* below the headings; the others are to be filled in */
    bool failed;
};

/* A wide letter takes two places. */
static double
width_of(struct view v)
{
    double width = 0;
    for (size_t at = 0; at < v.count;) {
        uint32_t p = 0;
        size_t n = text_next(v, at, &p);
        width += p >= 0x2E80 ? 2 : 1;
        at += n == 0 ? 1 : n;
    }
    return width;
}

/* Is it a number that a spreadsheet keeps as it is? */
static bool
is_number(struct view v)
{
    bool zero = v.count > 1 && v.bytes[0] == '0' && v.bytes[1] != '.';
    return text_is_decimal(v) && v.count <= 15 && !zero && v.bytes[0] != '+';
}

static enum status
write_row(void *user, const struct csv_row *r)
{
    struct writer *w = user;
    bool head = w->columns == 0;
    w->columns = head ? r->count : w->columns;
    for (size_t i = 0; i < r->count && i < CSV_COLUMNS_MAX; i++) {
        struct view v = spreadsheet_text(r->cells[i]); /* the mark before = is for CSV */
        char text[32768];                              /* more than a cell may hold */
        uint16_t column = (uint16_t)i;
        double width = width_of(v) + 2;
        snprintf(text, sizeof text, "%.*s", (int)(v.count < 32000 ? v.count : 32000),
                 v.count == 0 ? "" : (const char *)v.bytes);
        lxw_error bad = !head && is_number(v)
                            ? worksheet_write_number(w->sheet, w->row, column,
                                                     strtod(text, NULL), w->number)
                            : worksheet_write_string(w->sheet, w->row, column, text,
                                                     head ? w->head : w->text);
        w->failed = w->failed || bad != LXW_NO_ERROR;
        width = width > WIDTH_MOST ? WIDTH_MOST : width;
        width = head && width > 14 ? 14 : width; /* long headings take several lines */
        w->widths[i] = width > w->widths[i] ? width : w->widths[i];
        w->used[i] = w->used[i] || (!head && v.count > 0);
    }
    w->row++;
    return w->failed ? STATUS_NO_MEMORY : STATUS_OK;
}

/* Write a text over the whole width of the table. */
static void
write_line(struct writer *w, uint32_t row, const char *text, lxw_format *format)
{
    if (w->columns > 1) {
        (void)worksheet_merge_range(w->sheet, row, 0, row, (uint16_t)(w->columns - 1), text,
                                    format);
    } else {
        (void)worksheet_write_string(w->sheet, row, 0, text, format);
    }
}

/* Widths, and what a printer needs: A4, all columns on a page, headings on each. */
static void
lay_out(struct writer *w, uint32_t first)
{
    double all = 0;
    for (size_t i = 0; i < w->columns && i < CSV_COLUMNS_MAX; i++) {
        double least = w->used[i] ? WIDTH_LEAST : WIDTH_EMPTY;
        double width = w->widths[i] < least ? least : w->widths[i];
        all += width;
        (void)worksheet_set_column(w->sheet, (uint16_t)i, (uint16_t)i, width, NULL);
    }
    worksheet_set_paper(w->sheet, 9); /* A4 */
    if (all > SIDEWAYS_FROM) {
        worksheet_set_landscape(w->sheet);
    }
    worksheet_fit_to_pages(w->sheet, 1, 0);
    worksheet_set_margins(w->sheet, 0.5, 0.5, 0.6, 0.6);
    (void)worksheet_repeat_rows(w->sheet, 0, first);
    worksheet_freeze_panes(w->sheet, first + 1, 0);
    (void)worksheet_set_footer(w->sheet, "&C&P / &N");
}

static lxw_format *
format_of(lxw_workbook *book, bool bordered)
{
    lxw_format *f = workbook_add_format(book);
    if (f != NULL) {
        format_set_font_name(f, "SimSun");
        format_set_font_size(f, 10);
        format_set_align(f, LXW_ALIGN_VERTICAL_CENTER);
        if (bordered) {
            format_set_border(f, LXW_BORDER_THIN);
            format_set_text_wrap(f);
        }
    }
    return f;
}

static enum status
fill(const char *path, const char *title, struct view csv, bool signs)
{
    struct csv_error error;
    struct writer *w = calloc(1, sizeof *w);
    lxw_workbook *book = w == NULL ? NULL : workbook_new(path);
    w = book == NULL ? (free(w), NULL) : w;
    if (w == NULL) {
        return STATUS_NO_MEMORY;
    }
    w->sheet = workbook_add_worksheet(book, NULL);
    w->title = format_of(book, false);
    w->head = format_of(book, true);
    w->text = format_of(book, true);
    w->number = format_of(book, true);
    w->plain = format_of(book, false);
    enum status st = w->sheet == NULL || w->title == NULL || w->head == NULL ||
                             w->text == NULL || w->number == NULL || w->plain == NULL
                         ? STATUS_NO_MEMORY
                         : STATUS_OK;
    if (st == STATUS_OK) {
        format_set_bold(w->title);
        format_set_font_size(w->title, 14);
        format_set_align(w->title, LXW_ALIGN_CENTER);
        format_set_bold(w->head);
        format_set_align(w->head, LXW_ALIGN_CENTER);
        format_set_num_format(w->text, "@"); /* what is filled in keeps its digits */
        uint32_t first = title[0] != '\0';
        w->row = first;
        csv = text_begins(csv, "\xEF\xBB\xBF") ? view_from(csv, 3) : csv;
        st = csv_read(csv, ',', write_row, w, &error);
        lay_out(w, first);
        if (first > 0) {
            write_line(w, 0, title, w->title);
        }
        if (signs) { /* a reader takes this row for no result, as it begins so */
            write_line(w, w->row + 1,
                       _("Compiled by:                    Checked by:                    Date: "
                         "         "
                         "          (seal)"),
                       w->plain);
        }
    }
    lxw_error bad = workbook_close(book);
    free(w);
    return st != STATUS_OK ? st : bad == LXW_NO_ERROR ? STATUS_OK : STATUS_IO;
}

enum status
workbook_write(const char *path, const char *title, struct view csv, bool signs,
               char error[FILE_ERROR_CHARS])
{
    /* The library writes to a name only, and a crash must not leave half a file under ours. */
    char draft[] = "/tmp/huren-XXXXXX";
    uint8_t *bytes = NULL;
    size_t count = 0;
    int fd = mkstemp(draft);
    snprintf(error, FILE_ERROR_CHARS, _("%.300s: the workbook cannot be written"), path);
    enum status st = fd < 0 ? STATUS_IO : fill(draft, title, csv, signs);
    st = st == STATUS_OK ? file_read(draft, WORKBOOK_MAX, &bytes, &count, error) : st;
    if (fd >= 0) {
        (void)close(fd);
        (void)unlink(draft);
    }
    st =
        st == STATUS_OK ? file_write(path, (struct view){bytes, count}, 0644, true, error) : st;
    free(bytes);
    return st;
}
