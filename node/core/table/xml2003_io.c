/* XML Spreadsheet 2003, which hospital systems name .xls.  Source: Microsoft's "XML Spreadsheet
 * Reference". */
#include "proto/base.h"

#include "node/core/table/number.h"
#include "node/core/table/xml_io.h"
#include "proto/civil.h"

enum { CHUNK_BYTES = 1024 * 1024, STYLES_MAX = 65536 };

struct style {
    char id[64], format[128];
    bool struck;
};

struct xml2003 {
    struct book *book;
    struct view rest;
    struct style *styles;
    size_t style_count, style_room;
    bool in_styles, in_comment, in_data, formula, valued;
    /* The style of each column, the current row and the current cell: an index into `styles`
     * plus 1, or 0 for none. */
    size_t columns[CSV_COLUMNS_MAX], row_style, style;
    uint32_t row, column, across, next_column;
    int raised, struck; /* the number of open <Sup> and <S> elements */
    char type, value[64];
};

static bool
is(const char *name, const char *word)
{
    return strcmp(name, word) == 0;
}

static size_t
style_named(const struct xml2003 *xml2003, const char *id)
{
    size_t i = id[0] == '\0' ? 0 : xml2003->style_count;
    while (i > 0 && !is(xml2003->styles[i - 1].id, id)) {
        i--;
    }
    return i;
}

/* Translate a named format such as "Short Date" to a format code.  Any other text is returned
 * unchanged. */
static const char *
format_named(const char *name)
{
    static const char *const known[][2] = {{"General Number", ""},
                                           {"General Date", "ymd"},
                                           {"Long Date", "ymd"},
                                           {"Medium Date", "ymd"},
                                           {"Short Date", "ymd"},
                                           {"Long Time", "hh:mm:ss"},
                                           {"Medium Time", "hh:mm"},
                                           {"Short Time", "h:mm"},
                                           {"Currency", "0.00"},
                                           {"Euro Currency", "0.00"},
                                           {"Fixed", "0.00"},
                                           {"Standard", "0.00"},
                                           {"Percent", "0.00%"},
                                           {"Scientific", ""},
                                           {"Yes/No", "[=0]\"No\";\"Yes\""},
                                           {"True/False", "[=0]\"FALSE\";\"TRUE\""},
                                           {"On/Off", "[=0]\"Off\";\"On\""}};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (is(name, known[i][0])) {
            return known[i][1];
        }
    }
    return name;
}

static void
begin_style(struct xml2003 *xml2003, const char *name, const char **attributes)
{
    if (is(name, "Style") && xml2003->style_count == STYLES_MAX) {
        book_damaged(xml2003->book); /* Excel never writes more styles than this. */
    } else if (is(name, "Style") &&
               book_grow(xml2003->book, &xml2003->styles, &xml2003->style_room,
                         xml2003->style_count + 1, sizeof *xml2003->styles)) {
        const size_t parent = style_named(xml2003, xml_text(attributes, "Parent"));
        struct style *style = &xml2003->styles[xml2003->style_count++];
        *style = parent == 0 ? (struct style){.struck = false} : xml2003->styles[parent - 1];
        snprintf(style->id, sizeof style->id, "%s", xml_text(attributes, "ID"));
    } else if (is(name, "NumberFormat") && xml2003->style_count > 0) {
        struct style *style = &xml2003->styles[xml2003->style_count - 1];
        snprintf(style->format, sizeof style->format, "%s",
                 format_named(xml_text(attributes, "Format")));
    } else if (is(name, "Font") && xml2003->style_count > 0) {
        xml2003->styles[xml2003->style_count - 1].struck =
            xml_is_set(attributes, "StrikeThrough");
    }
}

static void
begin_cell(struct xml2003 *xml2003, const char **attributes)
{
    const uint32_t down = xml_number(attributes, "MergeDown", 0);
    xml2003->column = xml_number(attributes, "Index", xml2003->next_column + 1) - 1;
    xml2003->across = xml_number(attributes, "MergeAcross", 0);
    xml2003->next_column = xml2003->column + xml2003->across + 1;
    xml2003->style = style_named(xml2003, xml_text(attributes, "StyleID"));
    xml2003->style = xml2003->style == 0 ? xml2003->row_style : xml2003->style;
    xml2003->style = xml2003->style == 0 && xml2003->column < CSV_COLUMNS_MAX
                         ? xml2003->columns[xml2003->column]
                         : xml2003->style;
    xml2003->formula = xml_text(attributes, "Formula")[0] != '\0';
    xml2003->valued = false;
    if (down > 0 || xml2003->across > 0) {
        book_merge(xml2003->book,
                   (struct book_area){xml2003->row, xml2003->column, xml2003->row + down,
                                      xml2003->next_column - 1});
    }
}

static void
begin(void *user, const char *name, const char **attributes)
{
    struct xml2003 *xml2003 = user;
    if (xml2003->in_data) {
        xml2003->raised += is(name, "Sup");
        xml2003->struck += is(name, "S");
    } else if (xml2003->in_styles || is(name, "Styles")) {
        xml2003->in_styles = true;
        begin_style(xml2003, name, attributes);
    } else if (is(name, "Cell")) {
        begin_cell(xml2003, attributes);
    } else if (is(name, "Data") || is(name, "Visible")) {
        xml2003->in_data = true;
        xml2003->type = xml2003->in_comment ? 'S' : xml_text(attributes, "Type")[0];
        if (is(name, "Visible")) {
            xml2003->type = 'V';
        }
        xml2003->value[0] = '\0';
    } else if (is(name, "Comment")) {
        xml2003->in_comment = true;
    } else if (is(name, "Row")) {
        xml2003->row = xml_number(attributes, "Index", xml2003->row + 2) - 1;
        xml2003->next_column = 0;
        xml2003->row_style = style_named(xml2003, xml_text(attributes, "StyleID"));
        if (xml_is_set(attributes, "Hidden")) {
            book_hide(xml2003->book, xml2003->row);
        }
        xml2003->row += xml_number(attributes, "Span", 0); /* Span counts further empty rows. */
    } else if (is(name, "Column")) {
        const uint32_t first = xml_number(attributes, "Index", xml2003->next_column + 1) - 1;
        xml2003->next_column = first + xml_number(attributes, "Span", 0) + 1;
        for (uint32_t c = first; c < xml2003->next_column && c < CSV_COLUMNS_MAX; c++) {
            xml2003->columns[c] = style_named(xml2003, xml_text(attributes, "StyleID"));
        }
    } else if (is(name, "Worksheet")) {
        book_sheet(xml2003->book, text_view(xml_text(attributes, "Name")), false);
        memset(xml2003->columns, 0, sizeof xml2003->columns);
        xml2003->row = UINT32_MAX;
        xml2003->next_column = 0;
    }
}

static void
take_text(void *user, struct view text)
{
    struct xml2003 *xml2003 = user;
    const size_t length = strlen(xml2003->value);
    if (xml2003->in_data && xml2003->type != '\0' && strchr("NDBV", xml2003->type) != NULL) {
        snprintf(xml2003->value + length, sizeof xml2003->value - length, "%.*s",
                 (int)text.count, (const char *)text.bytes);
    } else if (xml2003->in_data) {
        book_piece(xml2003->book, text,
                   (struct book_font){xml2003->raised > 0, xml2003->struck > 0});
    }
}

/* Convert a timestamp such as 2026-01-20T08:05:00.000 to an Excel day number.  The date
 * 1899-12-31 marks a time without a date. */
static bool
read_days(char *value, double *days)
{
    struct civil civil;
    value[strcspn(value, ".")] = '\0';
    const bool clock = strncmp(value, "1899-12-3", 9) == 0 && value[9] != '\0';
    if (clock) {
        memcpy(value, "2000-01-01", 10);
    }
    if (civil_parse(text_view(value), &civil) != STATUS_OK || civil.precision < CIVIL_DAY) {
        return false;
    }
    *days = clock ? 0 : civil_days(civil.year, civil.month, civil.day) + 25569;
    /* Adjust dates before Excel's fictitious 29 February 1900. */
    *days -= *days > 0 && *days < 61;
    *days += (civil.hour * 3600 + civil.minute * 60 + civil.second) / 86400.0;
    return true;
}

static void
end_data(struct xml2003 *xml2003)
{
    const struct style *style =
        xml2003->style == 0 ? NULL : &xml2003->styles[xml2003->style - 1];
    const char *format = style == NULL ? "" : style->format;
    char *end = xml2003->value;
    double number = strtod(xml2003->value, &end);
    if (xml2003->type == 'N' && end > xml2003->value && *end == '\0') {
        book_number(xml2003->book, number, format, false);
    } else if (xml2003->type == 'D' && read_days(xml2003->value, &number)) {
        const char *usual = number < 1 ? "hh:mm" : "ymd";
        book_number(xml2003->book, number, number_is_date(format) ? format : usual, false);
    } else if (xml2003->type == 'B') {
        book_piece(xml2003->book, text_view(number != 0 ? "TRUE" : "FALSE"),
                   (struct book_font){0});
    } else {
        book_piece(xml2003->book, text_view(xml2003->value), (struct book_font){0});
    }

    struct book_text text = book_end(xml2003->book);
    text.struck = text.struck || (style != NULL && style->struck);
    book_put(xml2003->book, xml2003->row, xml2003->column,
             xml2003->in_comment ? BOOK_REMARK : BOOK_TEXT, text);
    xml2003->valued = xml2003->valued || !xml2003->in_comment;
}

static void
end(void *user, const char *name)
{
    struct xml2003 *xml2003 = user;
    if (xml2003->in_data && is(name, "Data")) {
        xml2003->in_data = false;
        end_data(xml2003);
    } else if (xml2003->in_data && is(name, "Visible")) {
        xml2003->in_data = false;
        if (xml2003->book->sheet != NULL) {
            xml2003->book->sheet->hidden = strstr(xml2003->value, "Hidden") != NULL;
        }
    } else if (xml2003->in_data) {
        xml2003->raised -= is(name, "Sup");
        xml2003->struck -= is(name, "S");
    } else if (is(name, "Cell") && xml2003->formula && !xml2003->valued) {
        book_fault(xml2003->book, xml2003->row, xml2003->column,
                   _("has a formula without its result: open it in Excel or WPS and save it "
                     "again"));
    }

    xml2003->in_styles = xml2003->in_styles && !is(name, "Styles");
    xml2003->in_comment = xml2003->in_comment && !is(name, "Comment");
}

static struct view
next_chunk(void *user)
{
    struct xml2003 *xml2003 = user;
    const struct view chunk = {xml2003->rest.bytes, xml2003->rest.count < CHUNK_BYTES
                                                        ? xml2003->rest.count
                                                        : CHUNK_BYTES};
    xml2003->rest = view_from(xml2003->rest, chunk.count);
    return chunk;
}

void
xml2003_read(struct view text, struct book *book)
{
    struct xml2003 xml2003 = {.book = book, .rest = text_trim(text)};
    xml_parse(book, "UTF-8", next_chunk, &(struct xml_handler){begin, end, take_text},
              &xml2003);
    free(xml2003.styles);
}
