#include "node/app/web/advice.h"

#include "proto/base.h"
#include "proto/layout.h"

/* Return how many bytes of `line` precede the clause that advises a command. */
static size_t
bytes_before_advice(const char *line)
{
    size_t sentence = 0, phrase = 0, bracket = 0, at = 0;
    for (; line[at] != '\0' && layout_command_bytes(line, at) == 0; at++) {
        const struct view rest = text_view(line + at);
        if (text_begins_any(rest, ". |; |。|；") > 0) {
            sentence = at + text_begins_any(rest, ".|。");
        } else if (text_begins_any(rest, ", |，") > 0) {
            phrase = at;
        } else if (text_begins_any(rest, " (|（") > 0) {
            bracket = at;
        } else if (text_begins_any(rest, ")|）") > 0) {
            bracket = 0;
        }
    }

    const size_t after_colon = text_ends_any((struct view){(const uint8_t *)line, at}, ": |：");
    const size_t ends[] = {bracket, sentence, phrase};
    for (size_t i = 0; line[at] != '\0' && i < sizeof ends / sizeof *ends; i++) {
        if (ends[i] > 0) {
            return ends[i];
        }
    }
    return line[at] == '\0' ? at : at - after_colon;
}

char *
advice_drop_commands(char *text)
{
    if (text == NULL) {
        return NULL;
    }

    char *end = text;
    for (const char *line = text; *line != '\0';) {
        char *copy = xstrndup(line, strcspn(line, "\n"));
        line += strlen(copy);
        end = stpncpy(end, copy, bytes_before_advice(copy));
        free(copy);
        if (*line == '\n') {
            *end++ = *line++;
        }
    }
    *end = '\0';
    return text;
}

void
advice_put(struct page *page, const char *text)
{
    char *copy = xstrdup(text);
    page_html(page, "%s", advice_drop_commands(copy));
    free(copy);
}
