#include "node/results/import/markup.h"

#include "proto/base.h"
#include <ctype.h>
#include <strings.h>

#include "node/results/import/rtf.h"
#include "node/results/import/run.h"
#include "proto/encoding/charset.h"

enum { NAME_CHARS_MAX = 40, PASSES_MAX = 3, NESTING_MAX = 64 };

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
    if (text_is_any(name, "td|th|img")) {
        return CELL_TAG;
    }
    if (text_is_any(name, "head|style|script|title")) {
        return HIDDEN_TAG;
    }
    if (text_is_any(name, "span|b|i|u|em|strong|font|sub|sup|a|meta|link|o:p")) {
        return INLINE_TAG;
    }
    return NO_TAG;
}

/* What is known about the closing tags of a text.  Without it, each unclosed tag would search
 * the whole text again. */
struct closings {
    json_t *names;                 /* as FINDING for </FINDING> */
    bool lacks_tag, lacks_comment; /* The rest of the text has no "</", or no "-->". */
};

static json_t *
closed_names(const char *text)
{
    json_t *names = json_object();
    for (const char *at = text; (at = strstr(at, "</")) != NULL; at += 2) {
        const size_t length = strcspn(at + 2, "<>");
        if (at[2 + length] == '>') {
            json_object_setn_new_nocheck(names, at + 2, length, json_true());
        }
    }
    return names;
}

/* As strstr, for searches that move forward: one that has failed is not repeated. */
static const char *
next_place(const char *from, const char *word, bool *has_failed)
{
    const char *found = *has_failed ? NULL : strstr(from, word);
    *has_failed = found == NULL;
    return found;
}

/* Classify what begins with the '<' at `at`.  If it is a tag, *end is set behind it. */
static enum tag
tag_at(struct closings *closings, const char *at, const char **end)
{
    assert(*at == '<');
    if (strncmp(at, "<![CDATA[", 9) == 0) {
        *end = at + 9;
        return INLINE_TAG;
    }
    if (strncmp(at, "<!--", 4) == 0) {
        const char *close = next_place(at, "-->", &closings->lacks_comment);
        if (close == NULL) {
            return NO_TAG;
        }
        *end = close + 3;
        return INLINE_TAG;
    }

    bool closes = at[1] == '/', declares = at[1] == '!' || at[1] == '?';
    const char *name = at + 1 + (closes || declares);
    const char *stop = name + strcspn(name, " \t\n/<>"), *close = stop + strcspn(stop, "<>");
    const bool is_number = *name >= '0' && *name <= '9';
    if (*close != '>' || is_number || stop == name || stop - name > NAME_CHARS_MAX) {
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

    const bool of_template =
        closes || json_object_getn(closings->names, name, (size_t)(stop - name)) != NULL;
    return of_template ? LINE_TAG : NO_TAG;
}

/* Return the code point of the entity at `at` and set *end behind it, or return 0. */
static uint32_t
entity_at(const char *at, const char **end)
{
    static const struct {
        const char *name;
        uint32_t point;
    } known[] = {
        {"&nbsp;", ' '},     {"&lt;", '<'},        {"&gt;", '>'},       {"&amp;", '&'},
        {"&quot;", '"'},     {"&apos;", '\''},     {"&ensp;", ' '},     {"&emsp;", ' '},
        {"&times;", 0xD7},   {"&middot;", 0xB7},   {"&ldquo;", 0x201C}, {"&rdquo;", 0x201D},
        {"&deg;", 0xB0},     {"&plusmn;", 0xB1},   {"&le;", 0x2264},    {"&ge;", 0x2265},
        {"&mu;", 0x3BC},     {"&hellip;", 0x2026}, {"&minus;", 0x2212}, {"&ndash;", 0x2013},
        {"&mdash;", 0x2014}, {"&sup2;", 0xB2},     {"&sup3;", 0xB3},    {"&micro;", 0xB5},
        {"&divide;", 0xF7},  {"&asymp;", 0x2248},  {"&alpha;", 0x3B1},  {"&beta;", 0x3B2},
        {"&gamma;", 0x3B3},  {"&permil;", 0x2030}, {"&frac12;", 0xBD},  {"&frac14;", 0xBC},
        {"&frac34;", 0xBE},  {"&acute;", 0xB4}};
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

    /* Browsers read the numbers of control characters as CP1252, in which &#150; is a dash. */
    uint8_t sign[3];
    uint32_t shown = point < ' ' && point != '\n' ? ' ' : (uint32_t)point;
    if (point >= 0x80 && point < 0xA0) {
        const size_t length =
            charset_decode_page(1252, (struct view){&(uint8_t){(uint8_t)point}, 1}, sign);
        (void)text_next((struct view){sign, length}, 0, &shown);
    }
    return *stop == ';' && stop > at + 2 + hex && point < 0x110000 ? shown : 0;
}

static size_t
put_break(char *out, size_t length)
{
    while (length > 0 && strchr((char[]){' ', '\t', MARK_GAP, '\0'}, out[length - 1]) != NULL) {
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

/* Return the place behind the closing tag of the element that opens at `at`, or else NULL.  The
 * limit of the depth keeps a text with many unclosed elements from taking quadratic time. */
static const char *
element_end(const char *at)
{
    const size_t length = strcspn(at + 1, " \t\n>");
    size_t depth = 0;
    for (const char *tag = at; tag != NULL && depth < NESTING_MAX; tag = strchr(tag + 1, '<')) {
        const bool closes = tag[1] == '/';
        const char *name = tag + 1 + closes;
        if (strncasecmp(name, at + 1, length) == 0 && isalnum((uint8_t)name[length]) == 0) {
            depth = closes ? depth - 1 : depth + 1;
        }
        if (depth == 0) {
            const char *bracket = name + length + strspn(name + length, " \t\n");
            return bracket + (*bracket == '>');
        }
    }
    return NULL;
}

/* Return the mark that the tag from `at` to `end` leaves, or 0.  *level_end keeps the end of
 * the element that raises or lowers the text. */
static char
mark_of_tag(const char *at, const char *end, const char **level_end)
{
    if (end == *level_end) {
        return MARK_BASELINE;
    }

    const struct view tag = part(at, end), name = part(at + 1, at + strcspn(at, " \t\n>"));
    const bool raises =
        text_is_any(name, "sup") || text_has_any(tag, "align:super|align: super");
    const bool lowers = text_is_any(name, "sub") || text_has_any(tag, "align:sub|align: sub");
    if (!raises && !lowers) {
        return 0;
    }
    *level_end = element_end(at);
    return raises ? MARK_RAISED : MARK_LOWERED;
}

/* Whether the tag strikes out or hides its content.  <S> is rather the field of a template. */
static bool
deletes_content(struct view tag)
{
    return text_begins(tag, "<s>") || text_begins(tag, "<s ") ||
           text_begins_any(tag, "<del>|<del |<strike>|<strike ") > 0 ||
           text_has_any(tag, "line-through|display:none|display: none");
}

static bool
chooses_symbol_font(struct view tag)
{
    return text_has_any(tag,
                        "face=\"Symbol|face='Symbol|face=Symbol|family:Symbol|family: Symbol");
}

/* Return what the font Symbol shows for the character at `at`, and set *end behind it.  `point`
 * is not 0 if that character is an entity, whose end is known. */
static uint32_t
symbol_at(const char *at, uint32_t point, const char **end)
{
    if (point == 0) {
        *end = at + text_next((struct view){(const uint8_t *)at, strnlen(at, 4)}, 0, &point);
    }
    const bool is_of_font = point != 0xA0 && (point < 0x100 || point >> 8 == 0xF0);
    return is_of_font ? rtf_symbol((uint8_t)point) : point;
}

/* Copy the text without its markup to `out`, which is three times as large as the text.
 * *changed is set if there was markup. */
static void
without_tags(const char *text, char *out, bool *changed)
{
    size_t used = 0;
    const char *level_end = NULL, *symbols_end = NULL;
    json_auto_t *names = closed_names(text);
    struct closings closings = {.names = names};
    for (const char *at = text, *end = text; *at != '\0';) {
        enum tag tag = *at == '<' ? tag_at(&closings, at, &end) : NO_TAG;
        uint32_t point = *at == '&' ? entity_at(at, &end) : 0;
        if (tag == NO_TAG && symbols_end != NULL && at < symbols_end) {
            point = symbol_at(at, point, &end);
        }
        uint8_t bytes[4];
        size_t length = point == 0 ? 0 : text_put(point, bytes);
        size_t left_out = strchr("{$[", *at) != NULL ? placeholder_length(at) : 0;
        if (left_out > 0) {
            *changed = true;
            out[used] = MARK_GAP;
            used += *at != '['; /* BBCode only changes the style. */
            at += left_out;
            continue;
        }
        if (tag == NO_TAG && length == 0) {
            out[used++] = *at++;
            continue;
        }
        *changed = true;

        if (tag != NO_TAG && chooses_symbol_font(part(at, end))) {
            symbols_end = element_end(at);
        }

        /* Skip the element's content, which its author has deleted or a browser would not show.
         */
        const char *deleted_end =
            tag != NO_TAG && deletes_content(part(at, end)) ? element_end(at) : NULL;
        if (deleted_end != NULL) {
            end = deleted_end;
        } else if (tag == HIDDEN_TAG && at[1] != '/') {
            const char *close = next_place(end, "</", &closings.lacks_tag);
            end = close == NULL ? end : close;
        } else if (tag == LINE_TAG) {
            used = put_break(out, used);
        } else if (tag == CELL_TAG) {
            out[used++] = at[1] == '/' ? ' ' : MARK_GAP;
        } else if (tag == INLINE_TAG) {
            out[used] = mark_of_tag(at, end, &level_end);
            used += out[used] != 0;
        }
        memcpy(out + used, bytes, length);
        used += length;
        at = end;
    }
    out[used] = '\0';
}

/* ---- the plain text ---- */

/* Whether a number begins in raised text.  An editor may raise a sign and its digits
 * separately. */
static bool
begins_number(const char *at)
{
    const struct view start = {(const uint8_t *)at, strnlen(at, 3)};
    const char *rest = at + text_begins_any(start, "-|+|−|–");
    const size_t marks = strspn(rest, (char[]){MARK_BASELINE, MARK_RAISED, '\0'});
    return isdigit((uint8_t)rest[marks]) && (marks == 0 || rest[marks - 1] == MARK_RAISED);
}

/* Remove the marks, but keep the numbers on their sides apart: a raised 9 behind 10 becomes
 * 10^9. Ca2+, m2 and 3+ need no sign. */
static void
resolve_marks(char *text)
{
    size_t used = 0;
    char level = MARK_BASELINE, next_level = MARK_BASELINE;
    bool has_gap = false, follows_digit = false;
    for (const char *at = text; *at != '\0'; at++) {
        if (*at >= MARK_BASELINE && *at <= MARK_GAP) {
            has_gap |= *at == MARK_GAP;
            next_level = *at == MARK_GAP ? next_level : *at;
            continue;
        }

        const bool rises = next_level == MARK_RAISED && level != MARK_RAISED;
        if (follows_digit && rises && begins_number(at)) {
            text[used++] = '^';
        } else if (follows_digit && (has_gap || next_level != level) && isdigit((uint8_t)*at)) {
            text[used++] = ' ';
        }
        text[used++] = *at;
        follows_digit = isdigit((uint8_t)*at) != 0;
        level = next_level;
        has_gap = false;
    }
    text[used] = '\0';
}

/* Return a copy without the markup and with marks, or `text` itself if it has no markup. */
static char *
without_markup(struct report_arena *arena, char *text)
{
    const char *rtf = strstr(text, "{\\rtf");
    char *out = rtf == NULL ? NULL : report_alloc(arena, 4 * strlen(text) + 1);
    if (out != NULL) {
        memcpy(out, text, (size_t)(rtf - text));
        rtf_to_text(rtf, out + (rtf - text));
        return out;
    }

    /* Senders escape their markup up to twice, as in &lt;p&gt;.  Each pass removes one layer.
     */
    char *plain = text;
    for (int pass = 0; pass < PASSES_MAX && strpbrk(plain, pass == 0 ? "<&{$[" : "<&") != NULL;
         pass++) {
        bool changed = false;
        out = report_alloc(arena, 3 * strlen(plain) + 1);
        if (out == NULL) {
            return text;
        }
        without_tags(plain, out, &changed);
        if (!changed) {
            break;
        }
        plain = out;
    }
    return plain;
}

char *
markup_to_text(struct import_run *run, char *text)
{
    char *plain = without_markup(run->arena, text);
    if (plain == text) {
        return text;
    }

    resolve_marks(plain);
    if (strstr(plain, "\uFFFD") != NULL && strstr(text, "\uFFFD") == NULL) {
        import_warn(run, (struct place){0},
                    _("a formatted text has a character that cannot be decoded, and shows it "
                      "as U+FFFD"),
                    text_view(""));
    }
    return report_text(run->arena, text_trim(text_view(plain)));
}
