#include "node/exchange/images/dump.h"

#include <ctype.h>

#include "proto/list.h"

enum { INDENT = 2 };

void
dump_tag(const char *text, char out[DUMP_TAG_CHARS])
{
    snprintf(out, DUMP_TAG_CHARS, "%.4s%.4s", text + 1, text + 6);
    for (char *at = out; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
}

/* Parse one line of the dump. open[d] is the data set or sequence being filled at depth d, or
 * NULL if that one is skipped. */
static void
read_line(const struct dump_reader *reader, char *line, json_t *open[DUMP_DEPTH_MAX + 1])
{
    const size_t head = strlen("(0010,0020) "), blanks = strspn(line, " ");
    const size_t depth = blanks / INDENT;
    line += blanks;
    if (depth >= reader->depth_max || line[0] != '(' || strlen(line) < head + 4) {
        return;
    }

    struct dump_attribute attribute = {.vr = {(const uint8_t *)line + head, 2},
                                       .file = open[0]};
    dump_tag(line, attribute.tag);
    memset(open + depth + 1, 0, (DUMP_DEPTH_MAX - depth) * sizeof(json_t *));
    if (json_is_array(open[depth]) && strcmp(attribute.tag, "FFFEE000") == 0) {
        open[depth + 1] = json_object();
        json_array_append_new(open[depth], open[depth + 1]);
    } else if (json_is_object(open[depth])) {
        char *value = line + head + strlen("LO ");
        const bool is_text = *value == '[';
        attribute.in_parentheses = *value == '(';
        attribute.from = value + is_text;
        attribute.to = is_text ? strrchr(value, ']') : strchr(value, ' ');
        open[depth + 1] = reader->add(open[depth], &attribute);
    }
}

json_t *
dump_read(struct view dump, const struct dump_reader *reader)
{
    json_t *all = json_array(), *open[DUMP_DEPTH_MAX + 1] = {NULL};
    char *line = NULL;
    size_t room = 0;
    struct view raw;
    assert(reader->depth_max <= DUMP_DEPTH_MAX);
    while (text_next_line(&dump, &raw)) {
        const size_t count =
            raw.count < reader->line_bytes_max ? raw.count : reader->line_bytes_max;
        list_grow(&line, &room, count + 1, 1);
        memcpy(line, raw.bytes, count);
        line[count] = '\0';
        const char *path = text_begins(raw, "# dcmdump (") ? strstr(line, "): ") : NULL;
        if (path == NULL) {
            read_line(reader, line, open);
            continue;
        }
        json_t *file = json_pack("{s:o}", "file", json_string_nocheck(path + 3));
        memset(open, 0, sizeof open);
        json_array_append_new(all, file);
        open[0] = file;
    }

    free(line);
    return all;
}
