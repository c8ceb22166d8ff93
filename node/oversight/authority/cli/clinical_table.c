#include "node/oversight/authority/cli/clinical_table.h"

#include <sys/stat.h>

#include "node/core/commands/files.h"
#include "node/core/table/open_io.h"
#include "node/core/table/write_io.h"
#include "node/oversight/authority/items/clinical_sheet.h"
#include "node/results/rules/cli/packs.h"

int
clinical_export(struct cli *cli, const struct charter *charter, const char *path)
{
    struct page csv = {0};
    uint8_t *book = NULL;
    size_t bytes = 0;
    (void)packs_tables(cli);
    clinical_sheet_write(charter_clinical_rows(charter), packs_kept(), &csv);
    const struct workbook_sheet sheet = {.title =
                                             _("Clinical table. Limits are in the item's unit, "
                                               "and a value at a critical limit is critical."),
                                         .csv = {(const uint8_t *)csv.bytes, csv.size}};
    enum status st = workbook_make(&sheet, 1, &book, &bytes);
    int code = CLI_YES;
    if (st != STATUS_OK) {
        code = cli_error(cli, CLI_TROUBLE, "%s", status_text(st));
    } else if (path != NULL) {
        code = write_or_say(cli, path, (struct view){book, bytes}, 0644, false);
    } else {
        fwrite(book, 1, bytes, cli->bytes);
    }

    free(book);
    free(csv.bytes);
    return code;
}

/* Read a regular file as a sheet, and return false without a message if that fails.  The file
 * is then opened again as an item list, which reports the error.  A pipe is left unread,
 * because it cannot be read twice. */
static bool
read_quietly(const char *path, struct sheet *out)
{
    char error[FILE_ERROR_CHARS];
    struct stat about;
    uint8_t *bytes = NULL;
    size_t count = 0;
    if (stat(path, &about) != 0 || !S_ISREG(about.st_mode)) {
        return false;
    }
    enum status st = table_open_all(path, HR_PACK_TEXT_BYTES_MAX, NULL, &bytes, &count, error);
    THEN(st, sheet_read((struct view){bytes, count}, path, out, error, sizeof error));
    free(bytes);
    return st == STATUS_OK;
}

int
clinical_open(struct cli *cli, const char *path, struct view earlier, char **rows)
{
    char error[CLINICAL_ERROR_CHARS];
    struct sheet sheet = {0};
    int code = CLI_YES;
    *rows = NULL;
    (void)packs_tables(cli);
    if (read_quietly(path, &sheet) && clinical_sheet_is(&sheet) &&
        clinical_sheet_read(&sheet, earlier, packs_kept(), rows, error) != STATUS_OK) {
        code = cli_error(cli, CLI_NO, "%s", error);
    }
    sheet_free(&sheet);
    return code;
}

int
clinical_preview(struct cli *cli, const char *rows)
{
    struct page text = {0};
    clinical_sheet_compare(text_view(""), text_view(rows), packs_kept(), &text);
    json_auto_t *changes = json_array();
    struct view rest = {(const uint8_t *)text.bytes, text.size}, line;
    while (text_next_line(&rest, &line)) {
        json_array_append_new(changes, json_stringn((const char *)line.bytes, line.count));
    }

    if (cli->json) {
        cli_answer_new(cli, json_pack("{s:O}", "clinical_changes", changes));
    } else {
        fputs(text.size > 0 ? text.bytes : "", cli->out);
        cli_print(cli, "Rows that differ from the built-in clinical table: %zu\n",
                  json_array_size(changes));
    }

    free(text.bytes);
    return CLI_YES;
}
