#include "node/results/import/codes/codemap_io.h"

#include "node/core/table/open_io.h"
#include "proto/limits.h"

enum status
codemap_add_file(struct codemap *map, const char *path, char error[CODEMAP_ERROR_CHARS])
{
    uint8_t *bytes;
    size_t count;
    struct codemap_error fault;
    char why[FILE_ERROR_CHARS];
    enum status st =
        table_open(path, IMPORT_FILE_BYTES_MAX, codemap_is_heading, &bytes, &count, why);
    if (st != STATUS_OK) {
        snprintf(error, CODEMAP_ERROR_CHARS, _("code map: %s"), why);
        return st;
    }

    st = codemap_add(map, (struct view){bytes, count}, &fault);
    free(bytes);
    if (st != STATUS_OK && fault.row > 0) {
        snprintf(error, CODEMAP_ERROR_CHARS, _("code map %s: row %u: %s"), path,
                 (unsigned)fault.row, fault.reason);
    } else if (st != STATUS_OK) {
        snprintf(error, CODEMAP_ERROR_CHARS, _("code map %s: %s"), path,
                 fault.reason[0] != '\0' ? fault.reason : status_text(st));
    }
    return st;
}
