#include "node/core/tokens/staff_io.h"

#include <ctype.h>

#include "node/core/tokens/token.h"

static bool
is_staff_number(struct view text)
{
    for (size_t i = 0; i < text.count; i++) {
        const uint8_t byte = text.bytes[i];
        const bool joins = i > 0 && byte != '\0' && strchr("-_./@", byte) != NULL;
        if (byte < 0x80 && !isalnum(byte) && !joins) {
            return false;
        }
    }
    return text.count < LIVE_TOKEN_NAME_CHARS && text_is_utf8(text, NULL);
}

static json_t *
read_lines(const char *path, struct view file, char error[FILE_ERROR_CHARS])
{
    /* The last heading is 工号 in GBK, as Excel saves it. */
    static const char headings[] = "工号|员工号|职工号|staff|\xB9\xA4\xBA\xC5";
    json_auto_t *staff = json_object();
    struct view line;
    for (size_t number = 1; text_next_line(&file, &line); number++) {
        const size_t mark = text_begins_any(line, "\xEF\xBB\xBF");
        line = text_trim((struct view){line.bytes + mark, line.count - mark});
        if (line.count == 0 || (json_object_size(staff) == 0 && text_is_any(line, headings))) {
            continue;
        }
        if (!is_staff_number(line)) {
            snprintf(error, FILE_ERROR_CHARS,
                     _("%.300s:%zu: write only one staff number in each line, in UTF-8"), path,
                     number);
            return NULL;
        }
        json_object_setn_new(staff, (const char *)line.bytes, line.count, json_true());
    }
    if (json_object_size(staff) == 0) {
        snprintf(error, FILE_ERROR_CHARS, _("%.300s has no staff numbers"), path);
        return NULL;
    }
    return json_incref(staff);
}

json_t *
staff_read(const char *path, char error[FILE_ERROR_CHARS])
{
    uint8_t *bytes;
    size_t count;
    if (file_read(path, (size_t)LIVE_TOKENS_MAX * LIVE_TOKEN_NAME_CHARS, &bytes, &count,
                  error) != STATUS_OK) {
        return NULL;
    }
    json_t *staff = read_lines(path, (struct view){bytes, count}, error);
    free(bytes);
    return staff;
}
