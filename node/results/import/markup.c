#include "node/results/import/markup.h"

#include "proto/base.h"

#include "proto/encoding/charset.h"

enum { NAME_CHARS_MAX = 40, PASSES_MAX = 3 };

static struct view
part(const char *from, const char *to)
{
    return (struct view){(const uint8_t *)from, (size_t)(to - from)};
}

/* ---- HTML and XML ---- */

enum tag { NO_TAG, INLINE_TAG, LINE_TAG, CELL_TAG, HIDDEN_TAG };

/* Classify an HTML tag by its effect on the text.  An unknown name gives NO_TAG. */
static enum tag
tag_named(struct view name)
{
    if (text_is_any(name, "p|br|div|li|tr|hr|h1|h2|h3|h4|table|ul|ol|html|body|tbody|thead|"
                          "center|pre")) {
        return LINE_TAG;
    }
    if (text_is_any(name, "td|th")) {
        return CELL_TAG;
    }
    if (text_is_any(name, "head|style|script|title")) {
        return HIDDEN_TAG;
    }
    if (text_is_any(name, "span|b|i|u|em|strong|font|sub|sup|a|img|meta|link|o:p")) {
        return INLINE_TAG;
    }
    return NO_TAG;
}

/* Return whether the text has a closing tag of this name, such as </FINDING>. */
static bool
is_closed(const char *text, struct view name)
{
    for (const char *at = strstr(text, "</"); at != NULL; at = strstr(at + 2, "</")) {
        if (strncmp(at + 2, (const char *)name.bytes, name.count) == 0 &&
            at[2 + name.count] == '>') {
            return true;
        }
    }
    return false;
}

/* Classify what begins with the '<' at `at`.  If it is a tag, *end is set behind it. */
static enum tag
tag_at(const char *text, const char *at, const char **end)
{
    assert(*at == '<');
    if (strncmp(at, "<![CDATA[", 9) == 0) {
        *end = at + 9;
        return INLINE_TAG;
    }
    if (strncmp(at, "<!--", 4) == 0) {
        const char *close = strstr(at, "-->");
        if (close == NULL) {
            return NO_TAG;
        }
        *end = close + 3;
        return INLINE_TAG;
    }

    bool closes = at[1] == '/', declares = at[1] == '!' || at[1] == '?';
    const char *name = at + 1 + (closes || declares), *stop = name;
    const char *close = strchr(at, '>'), *next = strchr(at + 1, '<');
    while (*stop != '\0' && strchr(" \t\n/>", *stop) == NULL) {
        stop++;
    }

    const bool unclosed = close == NULL || (next != NULL && next < close) || stop > close;
    const bool is_number = *name >= '0' && *name <= '9';
    if (unclosed || is_number || stop == name || stop - name > NAME_CHARS_MAX) {
        return NO_TAG;
    }

    *end = close + 1;
    if (declares) {
        return INLINE_TAG;
    }

    const bool has_more_words = stop + 1 < close && *stop != '/';
    if (has_more_words && memchr(stop, '=', (size_t)(close - stop)) == NULL) {
        return NO_TAG; /* Without "=", the words are not attributes, as in "a<b and c>d". */
    }

    const enum tag tag = tag_named(part(name, stop));
    if (tag != NO_TAG) {
        return tag;
    }

    const bool of_template = closes || is_closed(text, part(name, stop));
    return of_template ? LINE_TAG : NO_TAG;
}

/* Return the code point of the entity at `at` and set *end behind it, or return 0. */
static uint32_t
entity_at(const char *at, const char **end)
{
    static const struct {
        const char *name;
        uint32_t point;
    } known[] = {{"&nbsp;", ' '},    {"&lt;", '<'},       {"&gt;", '>'},
                 {"&amp;", '&'},     {"&quot;", '"'},     {"&apos;", '\''},
                 {"&ensp;", ' '},    {"&emsp;", ' '},     {"&times;", 0xD7},
                 {"&middot;", 0xB7}, {"&ldquo;", 0x201C}, {"&rdquo;", 0x201D},
                 {"&deg;", 0xB0},    {"&plusmn;", 0xB1},  {"&le;", 0x2264},
                 {"&ge;", 0x2265},   {"&mu;", 0x3BC},     {"&hellip;", 0x2026}};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        size_t length = strlen(known[i].name);
        if (strncmp(at, known[i].name, length) == 0) {
            *end = at + length;
            return known[i].point;
        }
    }
    if (at[1] != '#') {
        return 0;
    }

    bool hex = at[2] == 'x' || at[2] == 'X';
    char *stop;
    unsigned long point = strtoul(at + 2 + hex, &stop, hex ? 16 : 10);
    *end = stop + 1;
    return *stop == ';' && stop > at + 2 + hex && point < 0x110000 ? (uint32_t)point : 0;
}

static size_t
put_break(char *out, size_t length)
{
    while (length > 0 && (out[length - 1] == ' ' || out[length - 1] == '\t')) {
        length--;
    }
    if (length > 0 && out[length - 1] != '\n') {
        out[length++] = '\n';
    }
    return length;
}

/* Return the length of the unfilled placeholder, such as {{SIGN}} or ${SIGN}, or of the BBCode
 * tag, such as [b], that begins at `at`.  Return 0 if there is none. */
static size_t
placeholder_length(const char *at)
{
    struct view text = {(const uint8_t *)at, strnlen(at, NAME_CHARS_MAX)};
    size_t open = text_begins_any(text, "{{|${"), length = open;
    while (
        length > 0 && length < text.count &&
        (text_is_letter((uint8_t)at[length]) || strchr("_.0123456789", at[length]) != NULL)) {
        length++;
    }
    struct view rest = {text.bytes + length, text.count - length};
    const size_t close = text_begins_any(rest, at[0] == '$' ? "}" : "}}");
    if (length > open && close > 0) {
        return length + close;
    }
    return text_begins_any(text, "[b]|[/b]|[i]|[/i]|[u]|[/u]|[br]|[p]|[/p]");
}

/* Copy the text without its markup to `out`, which is as large as the text.  *changed is set if
 * there was markup. */
static void
without_tags(const char *text, char *out, bool *changed)
{
    size_t used = 0;
    for (const char *at = text, *end = text; *at != '\0';) {
        enum tag tag = *at == '<' ? tag_at(text, at, &end) : NO_TAG;
        uint32_t point = *at == '&' ? entity_at(at, &end) : 0;
        uint8_t bytes[4];
        size_t length = point == 0 ? 0 : text_put(point, bytes);
        size_t left_out = strchr("{$[", *at) != NULL ? placeholder_length(at) : 0;
        if (left_out > 0) {
            *changed = true;
            at += left_out;
            continue;
        }
        if (tag == NO_TAG && length == 0) {
            out[used++] = *at++;
            continue;
        }
        *changed = true;

        /* Skip the element's content, which a browser would not show. */
        if (tag == HIDDEN_TAG && at[1] != '/') {
            const char *close = strstr(end, "</");
            end = close == NULL ? end : close;
        } else if (tag == LINE_TAG) {
            used = put_break(out, used);
        } else if (tag == CELL_TAG && at[1] == '/') {
            out[used++] = ' ';
        }
        memcpy(out + used, bytes, length);
        used += length;
        at = end;
    }
    out[used] = '\0';
}

/* ---- RTF ---- */

/* Does this group hold no text: {\fonttbl ...}, {\*\generator ...}? */
static bool
is_hidden_group(const char *at)
{
    return text_begins_any((struct view){(const uint8_t *)at, strnlen(at, 16)},
                           "\\*|\\fonttbl|\\colortbl|\\stylesheet|\\info|"
                           "\\pict|\\header|\\footer|\\listtable") > 0;
}

struct rtf {
    const char *at;
    uint8_t *out; /* pending bytes from \'hh escapes, in GB 18030 */
    size_t count;
    char *text; /* the decoded text, in UTF-8 */
    size_t length;
    int depth, hidden; /* `hidden` is the depth of the group being skipped, or 0. */
    int skip;          /* fallback characters still to skip after a \uN escape */
};

/* Decode the bytes that \'hh escapes have collected, and append them to the text. */
static void
flush(struct rtf *rtf)
{
    size_t length = 0;
    if (rtf->count > 0 &&
        charset_decode_as(CHARSET_GB18030, (struct view){rtf->out, rtf->count},
                          (uint8_t *)rtf->text + rtf->length, &length)) {
        rtf->length += length;
    }
    rtf->count = 0;
}

static void
put(struct rtf *rtf, const char *bytes, size_t count)
{
    if (rtf->hidden > 0 || count == 0) {
        return;
    }
    if (rtf->skip > 0) {
        rtf->skip--;
        return;
    }
    flush(rtf);
    memcpy(rtf->text + rtf->length, bytes, count);
    rtf->length += count;
}

/* Read the escape, control symbol or control word that begins at the current backslash. */
static void
read_control(struct rtf *rtf)
{
    const char *name = ++rtf->at;
    if (*name == '\'') {
        char hex[3] = {name[1], name[1] == '\0' ? '\0' : name[2], '\0'}, *end;
        uint8_t byte = (uint8_t)strtoul(hex, &end, 16);
        rtf->at += 1 + (end - hex);
        if (rtf->hidden == 0 && rtf->skip == 0 && end == hex + 2) {
            rtf->out[rtf->count++] = byte;
        }
        rtf->skip -= rtf->skip > 0;
        return;
    }
    if (!text_is_letter((uint8_t)*name)) {
        if (*name == '~') {
            put(rtf, " ", 1);
        } else if (*name == '\\' || *name == '{' || *name == '}') {
            put(rtf, name, 1);
        }
        rtf->at += *name != '\0';
        return;
    }

    while (text_is_letter((uint8_t)*rtf->at)) {
        rtf->at++;
    }

    struct view word = part(name, rtf->at);
    char *end = (char *)(uintptr_t)rtf->at;
    const bool has_number = *rtf->at == '-' || (*rtf->at >= '0' && *rtf->at <= '9');
    const long number = has_number ? strtol(rtf->at, &end, 10) : 0;
    rtf->at = end + (*end == ' ');
    if (text_is(word, "par") || text_is(word, "line") || text_is(word, "row")) {
        put(rtf, "\n", 1);
    } else if (text_is(word, "tab") || text_is(word, "cell")) {
        put(rtf, " ", 1);
    } else if (text_is(word, "u")) {
        uint8_t bytes[4];
        size_t width = text_put((uint32_t)(number < 0 ? number + 65536 : number), bytes);
        put(rtf, (const char *)bytes, width);
        rtf->skip = 1;
    }
}

static char *
rtf_to_text(struct report_arena *arena, const char *text)
{
    size_t count = strlen(text);
    struct rtf rtf = {.at = text,
                      .out = report_alloc(arena, count + 1),
                      .text = report_alloc(arena, 4 * count + 1)};
    while (rtf.out != NULL && rtf.text != NULL && *rtf.at != '\0') {
        if (*rtf.at == '\\') {
            read_control(&rtf);
        } else if (*rtf.at == '{' || *rtf.at == '}') {
            rtf.depth += *rtf.at == '{' ? 1 : -1;
            if (*rtf.at == '{' && rtf.hidden == 0 && is_hidden_group(rtf.at + 1)) {
                rtf.hidden = rtf.depth;
            } else if (rtf.depth < rtf.hidden) {
                rtf.hidden = 0;
            }
            rtf.at++;
        } else {
            put(&rtf, rtf.at, *rtf.at != '\n' && *rtf.at != '\r');
            rtf.at++;
        }
    }
    if (rtf.text == NULL || rtf.out == NULL) {
        return report_text(arena, text_view(""));
    }

    flush(&rtf);
    return report_text(arena, text_trim((struct view){(uint8_t *)rtf.text, rtf.length}));
}

char *
markup_to_text(struct report_arena *arena, char *text)
{
    const char *first = strpbrk(text, "<&{$[");
    if (first == NULL) {
        return text;
    }
    if (strncmp(first, "{\\rtf", 5) == 0) {
        return rtf_to_text(arena, first);
    }

    /* Senders escape their markup up to twice, as in &lt;p&gt;.  Each pass removes one layer.
     */
    char *plain = text;
    for (int pass = 0; pass < PASSES_MAX; pass++) {
        bool changed = false;
        char *out = report_alloc(arena, strlen(plain) + 1);
        if (out == NULL) {
            return text;
        }
        without_tags(plain, out, &changed);
        if (!changed) {
            break;
        }
        plain = out;
        if (strpbrk(plain, "<&") == NULL) {
            break;
        }
    }
    return plain == text ? text : report_text(arena, text_trim(text_view(plain)));
}
