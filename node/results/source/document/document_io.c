#include "node/results/source/document/document_io.h"

#include "node/core/home/child_io.h"
#include "node/core/table/sheet.h"
#include "node/core/table/workbook_io.h"
#include "node/results/documents/open_io.h"
#include "node/results/source/document/flatten.h"

bool
document_is(struct view file)
{
    /* Take the first characters, skipping a byte order mark, white space and the zero bytes of
     * UTF-16. */
    uint8_t start[4];
    size_t count = 0;
    size_t at = text_begins_any(file, "\xEF\xBB\xBF|\xFF\xFE|\xFE\xFF");
    for (; at < file.count && count < sizeof start; at++) {
        if (file.bytes[at] > ' ') {
            start[count++] = file.bytes[at];
        }
    }
    bool structured =
        text_begins_any((struct view){start, count}, "<|{|[{|[[|[]|\"{\\|\"[{") > 0;
    return structured && !documents_are(file) && !workbook_is(file);
}

struct job {
    struct view file;
    const struct profile *profile;
    struct {
        size_t width;
        char error[PAYLOAD_ERROR_CHARS];
    } report;
};

/* The child writes the headings and then all cells, each followed by a zero byte. */
static enum status
flatten_in_child(void *user, FILE *out)
{
    struct job *job = user;
    char *error = job->report.error;
    struct rows rows = {0};
    const char *charset;
    uint8_t *text;
    size_t count;
    TRY(sheet_decode(job->file, "", &text, &count, &charset, error, PAYLOAD_ERROR_CHARS));
    enum status st = flatten_document((struct view){text, count}, job->profile, &rows, error);
    if (rows.used > 0) { /* headings, then cells, each with its NUL */
        fwrite(rows.texts, 1, rows.used, out);
    }

    job->report.width = rows.width;
    rows_free(&rows);
    free(text);
    return ferror(out) ? STATUS_IO : st;
}

static enum status
read_cells(struct view text, size_t width, struct rows *out)
{
    struct view cells[CSV_COLUMNS_MAX];
    if (width == 0 || width > CSV_COLUMNS_MAX || !text_is_utf8(text, NULL)) {
        return STATUS_CORRUPT;
    }

    while (text.count > 0) {
        for (size_t i = 0; i < width; i++) {
            cells[i] = (struct view){text.bytes, strnlen((const char *)text.bytes, text.count)};
            if (cells[i].count == text.count) {
                return STATUS_CORRUPT;
            }
            text = view_from(text, cells[i].count + 1);
        }
        TRY(out->width == 0 ? rows_begin(out, cells, width) : rows_add(out, cells));
    }
    return STATUS_OK;
}

enum status
document_read(struct view file, const struct profile *profile, struct rows *out,
              char error[PAYLOAD_ERROR_CHARS])
{
    if (file.count > DOCUMENT_BYTES_MAX) {
        snprintf(error, PAYLOAD_ERROR_CHARS,
                 _("the document has more than %d MiB; send fewer reports at once"),
                 DOCUMENT_BYTES_MAX >> 20);
        return STATUS_TOO_BIG;
    }

    struct job job = {.file = file, .profile = profile};
    const struct child_work work = {flatten_in_child, &job, &job.report,
                                    .report_bytes = sizeof job.report};
    uint8_t *text = NULL;
    size_t count = 0;
    enum status st = child_run(&work, &text, &count);
    THEN(st, read_cells((struct view){text, count}, job.report.width, out));
    free(text);
    if (st == STATUS_OK) {
        return STATUS_OK;
    }

    rows_free(out);
    const char *why = job.report.error[0] != '\0' ? job.report.error : _(status_text(st));
    if (st == STATUS_CORRUPT) {
        why = _("the process that decodes it died, so nothing was read; import it again");
        st = STATUS_MALFORMED;
    }

    snprintf(error, PAYLOAD_ERROR_CHARS, "%.*s", PAYLOAD_ERROR_CHARS - 1, why);
    return st;
}
