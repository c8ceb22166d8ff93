#include "node/app/web/advice.h"

#include <ctype.h>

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

static bool
begins_option(const char *text, size_t at)
{
    const bool begins_word =
        (uint8_t)text[at - 1] >= 0x80 || strchr(" (", text[at - 1]) != NULL;
    return begins_word && strncmp(text + at, "--", 2) == 0 && islower((uint8_t)text[at + 2]);
}

/* Return the length of the bracket that begins `whole`, if it names a command or an option and
 * contains no other bracket.  Otherwise return 0. */
static size_t
advising_bracket_bytes(struct view whole)
{
    const char *text = (const char *)whole.bytes;
    bool advises = false;
    for (size_t at = text_begins_any(whole, " (|（"); at > 0 && at < whole.count; at++) {
        const size_t closing = text_begins_any(view_from(whole, at), ")|）");
        if (closing > 0) {
            return advises ? at + closing : 0;
        }
        if (text_begins_any(view_from(whole, at), "(|（|\n") > 0) {
            return 0;
        }
        advises = advises || begins_option(text, at) || layout_command_bytes(text, at) > 0;
    }
    return 0;
}

char *
advice_drop_brackets(char *text)
{
    char *end = text;
    for (struct view rest = text_view(text); rest.count > 0;) {
        const size_t dropped = advising_bracket_bytes(rest);
        if (dropped == 0) {
            *end++ = (char)rest.bytes[0];
        }
        rest = view_from(rest, dropped == 0 ? 1 : dropped);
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
