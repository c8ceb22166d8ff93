/* Workbooks of Excel 97 to 2003 and WPS (.xls, .et), by libfreexl and their records. */
#define _GNU_SOURCE /* memfd_create */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <freexl.h>

#include "node/home/file_io.h"
#include "node/table/book_io.h"
#include "node/table/ole.h"
#include "proto/bigend.h"
#include "proto/text.h"
#include "proto/words.h"

static enum status
trouble(int code, const char **why)
{
    *why = _(
        "is damaged, or no workbook of Excel 97 or later: open it in Excel or WPS and save it "
        "as .xlsx");
    return code == FREEXL_INSUFFICIENT_MEMORY ? STATUS_NO_MEMORY : STATUS_MALFORMED;
}

/* ---- records ------------------------------------------------------------------------ */

/* The library gives texts.  Numbers, and how they are shown, are read here: it leaves out
 * formats, hidden rows and merged cells.  Source: [MS-XLS] 2.4. */
enum record {
    FORMULA = 0x0006,
    END = 0x000A,
    DAYS_FROM_1904 = 0x0022,
    SHEET = 0x0085,
    NUMBERS = 0x00BD,
    RICH_TEXT = 0x00D6,
    STYLE = 0x00E0,
    MERGED = 0x00E5,
    SHARED_TEXT = 0x00FD,
    NUMBER = 0x0203,
    TEXT = 0x0204,
    TRUTH = 0x0205,
    FORMULA_TEXT = 0x0207,
    ROW = 0x0208,
    SMALL_NUMBER = 0x027E,
    FORMAT = 0x041E,
    BEGIN = 0x0809
};
enum {
    ROWS_MAX = 65536,
    FORMULA_BYTES = 32768,
    STYLES_MAX = 65536,
    FORMATS_MAX = 4096,
    HIDDEN_ROW = 0x20,
    BIFF8 = 0x0600
};

struct place {
    uint32_t row, column, style;
};

struct xls {
    const void *handle;
    struct view records;
    size_t sheets[BOOK_SHEETS_MAX];           /* where the records of each begin */
    bool days_from_1904, old;                 /* of Excel 95 */
    bool hidden[ROWS_MAX];                    /* of the current sheet */
    struct number_format formats[STYLES_MAX]; /* of each style */
    size_t style_count;
    struct place formula; /* whose text comes in a record of its own, if `text_follows` */
    bool text_follows;
    struct {
        uint32_t id;
        struct number_format format;
    } own[FORMATS_MAX];
    size_t own_count;
};

/* The record at *at, which becomes that of the next one.  False: there is none. */
static bool
next_record(struct view all, size_t *at, uint32_t *kind, struct view *data)
{
    if (all.count < 4 || *at > all.count - 4) {
        return false;
    }
    size_t count = get_little(all.bytes + *at + 2, 2);
    if (count > all.count - *at - 4) {
        return false;
    }
    *kind = get_little(all.bytes + *at, 2);
    *data = (struct view){all.bytes + *at + 4, count};
    *at += 4 + count;
    return true;
}

/* The next record of a sheet, without those of charts that stand in it. */
static bool
sheet_record(const struct xls *x, size_t *at, int *depth, uint32_t *kind, struct view *data)
{
    do {
        if (!next_record(x->records, at, kind, data)) {
            return false;
        }
        *depth += *kind == BEGIN ? 1 : *kind == END ? -1 : 0;
    } while (*depth > 1);
    return *depth == 1;
}

static struct number_format
read_format(const struct xls *x, struct view data)
{
    char code[256];
    size_t head = x->old ? 3 : 5, n = 0;
    bool wide = !x->old && data.count > 4 && (data.bytes[4] & 1) != 0;
    for (size_t at = head; at < data.count && n < sizeof code; at += wide ? 2 : 1) {
        bool ascii = data.bytes[at] < 0x80 &&
                     (!wide || (at + 1 < data.count && data.bytes[at + 1] == 0));
        code[n++] = ascii ? (char)data.bytes[at] : '\x80'; /* 年 stands for nothing */
    }
    return number_format_read((struct view){(const uint8_t *)code, n});
}

/* Read what holds for all sheets. */
static void
read_globals(struct xls *x, struct book *out)
{
    struct view data;
    uint32_t kind = 0;
    size_t at = 0, sheets = 0;
    while (kind != END && next_record(x->records, &at, &kind, &data)) {
        if (kind == BEGIN && data.count >= 2) {
            x->old = get_little(data.bytes, 2) < BIFF8;
        } else if (kind == DAYS_FROM_1904 && data.count >= 2) {
            x->days_from_1904 = data.bytes[0] == 1;
        } else if (kind == FORMAT && data.count > 2 && x->own_count < FORMATS_MAX) {
            x->own[x->own_count].id = get_little(data.bytes, 2);
            x->own[x->own_count++].format = read_format(x, data);
        } else if (kind == STYLE && data.count >= 4 && x->style_count < STYLES_MAX) {
            uint32_t id = get_little(data.bytes + 2, 2);
            struct number_format f = number_format_built_in(id);
            for (size_t i = 0; i < x->own_count; i++) {
                f = x->own[i].id == id ? x->own[i].format : f;
            }
            x->formats[x->style_count++] = f;
        } else if (kind == SHEET && data.count >= 6 && sheets < BOOK_SHEETS_MAX) {
            out->sheets[sheets].hidden = (data.bytes[4] & 3) != 0;
            x->sheets[sheets++] = get_little(data.bytes, 4);
        }
    }
}

/* A number in four bytes: an integer of 30 bits, or the first half of a double; perhaps a
 * hundred times too large. */
static double
small_number(const uint8_t *p)
{
    uint32_t n = get_little(p, 4);
    uint64_t bits = (uint64_t)(n & ~3u) << 32;
    double d = 0;
    memcpy(&d, &bits, sizeof d);
    d = (n & 2) != 0 ? (double)((int32_t)n >> 2) : d;
    return (n & 1) != 0 ? d / 100 : d;
}

static const char *
error_text(uint8_t code)
{
    return code == 0x00   ? "#NULL!"
           : code == 0x07 ? "#DIV/0!"
           : code == 0x0F ? "#VALUE!"
           : code == 0x17 ? "#REF!"
           : code == 0x1D ? "#NAME?"
           : code == 0x24 ? "#NUM!"
                          : "#N/A";
}

/* ---- cells ---------------------------------------------------------------------------- */

static struct view
number_text(const struct xls *x, const struct place *p, double n, char room[NUMBER_CHARS])
{
    struct number_format f = p->style < x->style_count
                                 ? x->formats[p->style]
                                 : (struct number_format){NUMBER_GENERAL, 0};
    return (struct view){(const uint8_t *)room, number_write(n, f, x->days_from_1904, room)};
}

static struct view
library_text(const struct xls *x, const struct place *p)
{
    FreeXL_CellValue cell;
    bool good = freexl_get_cell_value(x->handle, p->row, (unsigned short)p->column, &cell) ==
                    FREEXL_OK &&
                (cell.type == FREEXL_CELL_TEXT || cell.type == FREEXL_CELL_SST_TEXT);
    return text_view(good ? cell.value.text_value : "");
}

/* The text of a cell that stands alone in its record. */
static struct view
cell_text(const struct xls *x, uint32_t kind, struct view data, const struct place *p,
          char room[NUMBER_CHARS])
{
    const uint8_t *value = data.bytes + 6;
    double n = 0;
    bool special = kind == FORMULA && data.count >= 14 && get_little(value + 6, 2) == 0xFFFF;
    bool truth =
        (special && value[0] == 1) || (kind == TRUTH && data.count >= 8 && value[1] == 0);
    if (truth) {
        return text_view(value[special ? 2 : 0] != 0 ? "TRUE" : "FALSE");
    }
    if ((special && value[0] == 2) || kind == TRUTH) {
        return text_view(error_text(value[special ? 2 : 0]));
    }
    if (special) {
        return text_view(""); /* of a text, which follows */
    }
    if (kind == TEXT || kind == SHARED_TEXT || kind == RICH_TEXT) {
        return library_text(x, p);
    }
    if (kind == SMALL_NUMBER && data.count >= 10) {
        return number_text(x, p, small_number(value), room);
    }
    if (data.count < 14) {
        return text_view("");
    }
    memcpy(&n, value, sizeof n);
    return number_text(x, p, n, room);
}

static bool
is_cell(uint32_t kind)
{
    return kind == FORMULA || kind == NUMBER || kind == SMALL_NUMBER || kind == TEXT ||
           kind == SHARED_TEXT || kind == RICH_TEXT || kind == TRUTH;
}

/* Write the text that a formula has as its result.  Excel 95 has no letters but those of its
 * own code page, which are left out. */
static struct view
formula_text(const struct xls *x, struct view data, uint8_t room[FORMULA_BYTES])
{
    bool wide = !x->old && data.count > 2 && (data.bytes[2] & 1) != 0;
    size_t n = 0, step = wide ? 2 : 1;
    for (size_t at = x->old ? 2 : 3; at + step <= data.count && n + 4 <= FORMULA_BYTES;
         at += step) {
        uint32_t point = get_little(data.bytes + at, step);
        if (wide && point >= 0xD800 && point < 0xDC00 && at + 4 <= data.count) {
            at += 2;
            point =
                0x10000 + ((point - 0xD800) << 10) + (get_little(data.bytes + at, 2) & 0x3FF);
        }
        n += x->old && point >= 0x80 ? 0 : text_put(point, room + n);
    }
    return (struct view){room, n};
}

/* Give the cells of a record; false: no more is wanted. */
static bool
give_cells(struct xls *x, uint32_t kind, struct view data, const struct book_sink *sink)
{
    char room[NUMBER_CHARS];
    static uint8_t result[FORMULA_BYTES];
    bool more = true;
    if (kind == FORMULA_TEXT && x->text_follows) {
        struct view text = formula_text(x, data, result);
        x->text_follows = false;
        return text.count == 0 ||
               sink->cell(sink->user, x->formula.row, x->formula.column, text);
    }
    if (data.count < 6) {
        return true;
    }
    struct place p = {get_little(data.bytes, 2), get_little(data.bytes + 2, 2),
                      get_little(data.bytes + 4, 2)};
    if ((kind == NUMBERS || is_cell(kind)) && x->hidden[p.row]) {
        more = sink->hidden(sink->user, p.row);
    }
    if (is_cell(kind)) {
        x->text_follows = kind == FORMULA && data.count >= 14 && data.bytes[6] == 0 &&
                          get_little(data.bytes + 12, 2) == 0xFFFF;
        x->formula = p;
    }
    if (kind == NUMBERS) {
        for (size_t at = 4; more && at + 8 <= data.count; at += 6, p.column++) {
            p.style = get_little(data.bytes + at, 2);
            more = sink->cell(sink->user, p.row, p.column,
                              number_text(x, &p, small_number(data.bytes + at + 2), room));
        }
    } else if (is_cell(kind)) {
        struct view text = cell_text(x, kind, data, &p, room);
        more = text.count == 0 || sink->cell(sink->user, p.row, p.column, text);
    }
    return more;
}

/* Note hidden rows, and tell of merged cells. */
static void
read_looks(struct xls *x, size_t at, const struct book_sink *sink)
{
    struct view data;
    uint32_t kind = 0;
    int depth = 0;
    memset(x->hidden, 0, sizeof x->hidden);
    while (sheet_record(x, &at, &depth, &kind, &data)) {
        for (size_t i = 2; kind == MERGED && i + 8 <= data.count; i += 8) {
            uint32_t first = get_little(data.bytes + i, 2),
                     last = get_little(data.bytes + i + 2, 2);
            if (last > first && sink->merged != NULL) {
                (void)sink->merged(sink->user, first, last, get_little(data.bytes + i + 4, 2));
            }
        }
        if (kind == ROW && data.count >= 14 && (data.bytes[12] & HIDDEN_ROW) != 0) {
            x->hidden[get_little(data.bytes, 2)] = true;
        }
    }
}

static enum status
read_sheet(struct book *b, size_t sheet, const struct book_sink *sink, const char **why)
{
    struct xls *x = b->state;
    struct view data;
    uint32_t kind = 0;
    int depth = 0;
    size_t at = x->sheets[sheet];
    int code = freexl_select_active_worksheet(x->handle, (unsigned short)sheet);
    if (code != FREEXL_OK) {
        return trouble(code, why);
    }
    read_looks(x, at, sink);
    bool more = true;
    while (more && sheet_record(x, &at, &depth, &kind, &data)) {
        more = give_cells(x, kind, data, sink);
    }
    return STATUS_OK;
}

/* Has it a password?  A new workbook with one lies within the old form of file, too. */
static bool
is_locked(struct view file, const void *handle)
{
    static const char package[] = "E\0n\0c\0r\0y\0p\0t\0e\0d\0P\0a\0c\0k\0a\0g\0e";
    unsigned state = FREEXL_BIFF_PLAIN;
    return memmem(file.bytes, file.count, package, sizeof package - 1) != NULL ||
           (handle != NULL &&
            freexl_get_info(handle, FREEXL_BIFF_PASSWORD, &state) == FREEXL_OK &&
            state == FREEXL_BIFF_OBFUSCATED);
}

enum status
xls_open(struct view file, struct book *out, const char **why)
{
    /* The library wants a file with a name. */
    char path[64];
    int fd = memfd_create("workbook", 0);
    const void *handle = NULL;
    unsigned sheets = 0;
    if (fd >= 0 && !file_put(fd, file)) {
        (void)close(fd);
        return STATUS_IO;
    }
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    int code = fd < 0 ? FREEXL_FILE_NOT_FOUND : freexl_open(path, &handle);
    if (is_locked(file, handle)) {
        *why =
            _("is locked by a password: open it in Excel or WPS, remove the password, and save "
              "it again");
        return STATUS_MALFORMED;
    }
    code = code == FREEXL_OK ? freexl_get_info(handle, FREEXL_BIFF_SHEET_COUNT, &sheets) : code;
    if (code != FREEXL_OK) {
        return trouble(code, why);
    }
    struct xls *x = calloc(1, sizeof *x);
    enum status st = x == NULL ? STATUS_NO_MEMORY : ole_stream(file, "Workbook", &x->records);
    st = st == STATUS_NOT_FOUND ? ole_stream(file, "Book", &x->records) : st;
    if (st != STATUS_OK) {
        return st == STATUS_NO_MEMORY ? st : trouble(FREEXL_OK, why);
    }
    x->handle = handle;
    out->state = x;
    out->read = read_sheet;
    out->sheet_count = sheets < BOOK_SHEETS_MAX ? sheets : BOOK_SHEETS_MAX;
    read_globals(x, out);
    for (size_t i = 0; i < out->sheet_count; i++) {
        const char *name = NULL;
        if (freexl_get_worksheet_name(handle, (unsigned short)i, &name) == FREEXL_OK) {
            snprintf(out->sheets[i].name, BOOK_NAME_BYTES, "%s", name);
        }
    }
    return STATUS_OK;
}
