#include "node/core/table/sheet_builder.h"

#include "proto/base.h"
#include "proto/encoding/charset.h"
#include "proto/list.h"

void
sheet_builder_row(struct sheet_builder *builder, const char *const *cells)
{
    struct sheet *sheet = &builder->sheet;
    list_grow(&sheet->rows, &sheet->row_room, sheet->row_count + 1, sizeof *sheet->rows);
    sheet->charset = "UTF-8";
    sheet->name = "";
    sheet->rows[sheet->row_count] = (struct sheet_row){.line = (uint32_t)sheet->row_count + 1,
                                                       .first = sheet->cell_count,
                                                       .name = "",
                                                       .remark = ""};
    sheet->row_count++;
    for (; *cells != NULL; cells++) {
        sheet_builder_cell(builder, *cells);
    }
}

/* A terminal may send GB 18030.  Text in neither encoding is left for the reader to refuse. */
static char *
copy_as_utf8(struct view text)
{
    char *decoded = charset_read(text, &(enum charset){CHARSET_UTF8}, &(size_t){0});
    return decoded != NULL ? decoded : xstrndup((const char *)text.bytes, text.count);
}

void
sheet_builder_cell(struct sheet_builder *builder, const char *text)
{
    struct sheet *sheet = &builder->sheet;
    char *copy = copy_as_utf8(text_trim(text_view(text)));
    list_grow(&sheet->cells, &sheet->cell_room, sheet->cell_count + 1, sizeof *sheet->cells);
    sheet->cells[sheet->cell_count++] = copy;
    sheet->rows[sheet->row_count - 1].count++;
}

void
sheet_builder_element(struct sheet_builder *builder, const char *text)
{
    const char **last = &builder->sheet.cells[builder->sheet.cell_count - 1];
    const size_t used = strlen(*last), more = strlen(text) + sizeof ";";
    char *longer = xrealloc(text_lend(*last), used + more);
    snprintf(longer + used, more, "%s%s", used == 0 ? "" : ";", text);
    *last = longer;
}

void
sheet_builder_free(struct sheet_builder *builder)
{
    for (size_t i = 0; i < builder->sheet.cell_count; i++) {
        free(text_lend(builder->sheet.cells[i]));
    }
    sheet_free(&builder->sheet);
}
