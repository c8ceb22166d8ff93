#include "node/results/import/rtf.h"

#include "proto/base.h"
#include <ctype.h>
#include <unistr.h>

#include "proto/encoding/charset.h"

enum {
    DEPTH_MAX = 64,   /* Deeper groups share one style. */
    FONTS_MAX = 1024, /* Word numbers its fonts from 0 and from 31500. */
    PAGE_UNSTATED = 0,
    PAGE_SYMBOL = 42,
    PAGE_WESTERN = 1252,
    REPLACEMENT = 0xFFFD
};

/* What a group inherits, and what its end restores. */
struct style {
    size_t font;
    long fallback_chars; /* They follow each \uN, for readers that lack Unicode. */
    enum text_mark level;
    bool is_hidden;  /* The group holds no text, as a font table or a picture does. */
    bool is_deleted; /* The text is invisible, or a revision has deleted it. */
    bool is_struck;
};

struct rtf {
    const char *at;
    char *out;
    uint8_t *bytes; /* from \'hh escapes, and not yet decoded */
    size_t byte_count, depth;
    long to_skip;            /* the remaining fallback characters */
    uint16_t half;           /* the last UTF-16 unit */
    const char *behind_half; /* its end in the text if it begins a surrogate pair, or NULL */
    size_t default_font;
    unsigned default_page, font_pages[FONTS_MAX];
    struct style style, outer[DEPTH_MAX];
};

/* ---- characters ---- */

/* Return the code page of a font's \fcharsetN. */
static unsigned
page_of_charset(long charset)
{
    static const unsigned pages[256] = {
        [0] = PAGE_WESTERN, [2] = PAGE_SYMBOL, [128] = 932,  [129] = 949,  [134] = 936,
        [136] = 950,        [161] = 1253,      [162] = 1254, [163] = 1258, [177] = 1255,
        [178] = 1256,       [186] = 1257,      [204] = 1251, [222] = 874,  [238] = 1250};
    return pages[(uint8_t)charset];
}

static unsigned
current_page(const struct rtf *rtf)
{
    const unsigned page = rtf->font_pages[rtf->style.font];
    return page == PAGE_UNSTATED ? rtf->default_page : page;
}

uint32_t
rtf_symbol(uint8_t byte)
{
    static const uint32_t symbols[256] = {
        ['a'] = U'α',  ['b'] = U'β',  ['g'] = U'γ',  ['m'] = U'μ',  [0xA3] = U'≤',
        [0xAD] = U'↑', [0xAE] = U'→', [0xAF] = U'↓', [0xB0] = U'°', [0xB1] = U'±',
        [0xB3] = U'≥', [0xB4] = U'×', [0xB7] = U'•', [0xB8] = U'÷', [0xBB] = U'≈'};
    if (symbols[byte] != 0) {
        return symbols[byte];
    }
    return byte < 0x80 && !isalpha(byte) ? byte : REPLACEMENT;
}

/* Decode the collected bytes by the current font. */
static void
flush(struct rtf *rtf)
{
    const struct view bytes = {rtf->bytes, rtf->byte_count};
    uint8_t *out = (uint8_t *)rtf->out;
    size_t length = 0;
    if (bytes.count == 0) {
        return;
    }

    if (current_page(rtf) != PAGE_UNSTATED) {
        length = charset_decode_page(current_page(rtf), bytes, out);
    } else if (charset_decode(bytes, &(struct charset_hints){.usual = CHARSET_GB18030}, out,
                              &length, &(struct charset_choice){0}) != STATUS_OK) {
        length = text_put(REPLACEMENT, out);
    }
    rtf->out += length;
    rtf->byte_count = 0;
}

/* Count off a fallback character, or else return whether the next character is shown. */
static bool
take_place(struct rtf *rtf)
{
    if (rtf->to_skip > 0) {
        rtf->to_skip--;
        return false;
    }
    return !rtf->style.is_hidden && !rtf->style.is_deleted && !rtf->style.is_struck;
}

static void
put_point(struct rtf *rtf, uint32_t point)
{
    flush(rtf);
    rtf->out += text_put(point, (uint8_t *)rtf->out);
}

/* Take a byte of the current font, from an escape or from the document's own ASCII.  The second
 * byte of a Chinese character may be either, if the font is known to be Chinese. */
static void
put_byte(struct rtf *rtf, uint8_t byte, bool is_escape)
{
    if (!take_place(rtf)) {
        return;
    }
    if (current_page(rtf) == PAGE_SYMBOL) {
        put_point(rtf, rtf_symbol(byte));
    } else if (byte < ' ') {
        put_point(rtf, byte == '\r' || byte == '\n' ? '\n' : ' ');
    } else if (!is_escape && (rtf->byte_count == 0 || current_page(rtf) == PAGE_UNSTATED)) {
        put_point(rtf, byte);
    } else {
        rtf->bytes[rtf->byte_count++] = byte;
    }
}

/* Take the UTF-16 unit of a \uN.  Word moves the font Symbol to U+F000. */
static void
put_unit(struct rtf *rtf, uint16_t unit)
{
    rtf->to_skip = 0;
    if (take_place(rtf)) {
        uint32_t point = unit >> 8 == 0xF0 ? rtf_symbol((uint8_t)unit) : unit, pair;

        /* The first half of a pair stands as U+FFFD until the second one replaces it. */
        const bool follows_half = rtf->out == rtf->behind_half && rtf->byte_count == 0;
        if (follows_half && u16_mbtoucr(&pair, (uint16_t[]){rtf->half, unit}, 2) == 2) {
            point = pair;
            rtf->out -= strlen("\uFFFD");
        } else if (unit >> 11 == 0xD800 >> 11 || unit < ' ') {
            point = unit < ' ' ? ' ' : REPLACEMENT;
        }
        put_point(rtf, point);
        rtf->half = unit;
        rtf->behind_half = unit >> 10 == 0xD800 >> 10 ? rtf->out : NULL;
    }
    rtf->to_skip = rtf->style.fallback_chars;
}

/* ---- control words and groups ---- */

/* Return the character that a control word or symbol stands for, or 0. */
static uint32_t
sign_of(struct view word)
{
    static const struct {
        const char *words;
        uint32_t point;
    } signs[] = {{"par|line|row|nestrow|page|sect|column|\n|\r", '\n'},
                 {"tab|cell|nestcell|emspace|enspace|qmspace|~", ' '},
                 {"_", '-'},
                 {"endash", U'–'},
                 {"emdash", U'—'},
                 {"bullet", U'•'},
                 {"lquote", U'‘'},
                 {"rquote", U'’'},
                 {"ldblquote", U'“'},
                 {"rdblquote", U'”'}};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        if (text_is_any(word, signs[i].words)) {
            return signs[i].point;
        }
    }
    return 0;
}

/* Obey a control word that changes the style.  `number` is 1 if the word has none. */
static void
set_style(struct rtf *rtf, struct view word, long number)
{
    struct style *style = &rtf->style;
    const enum text_mark level = style->level;
    flush(rtf);
    if (text_is(word, "f")) {
        style->font = (size_t)number % FONTS_MAX;
    } else if (text_is(word, "deff")) {
        style->font = rtf->default_font = (size_t)number % FONTS_MAX;
    } else if (text_is(word, "fcharset")) {
        rtf->font_pages[style->font] = page_of_charset(number);
    } else if (text_is(word, "uc")) {
        style->fallback_chars = number;
    } else if (text_is_any(word, "v|deleted")) {
        style->is_deleted = number != 0;
    } else if (text_is_any(word, "strike|striked")) {
        style->is_struck = number != 0;
    } else if (text_is_any(word, "super|up")) {
        style->level = number != 0 ? MARK_RAISED : MARK_BASELINE;
    } else if (text_is_any(word, "sub|dn")) {
        style->level = number != 0 ? MARK_LOWERED : MARK_BASELINE;
    } else if (text_is(word, "nosupersub")) {
        style->level = MARK_BASELINE;
    } else if (text_is(word, "plain")) {
        *style = (struct style){rtf->default_font,
                                style->fallback_chars,
                                MARK_BASELINE,
                                style->is_hidden,
                                false,
                                false};
    }
    if (style->level != level) {
        put_point(rtf, style->level);
    }
}

/* Read the escape, control symbol or control word behind a backslash. */
static void
read_control(struct rtf *rtf)
{
    const char *name = rtf->at;
    if (*name == '\'' && isxdigit((uint8_t)name[1]) && isxdigit((uint8_t)name[2])) {
        put_byte(rtf, (uint8_t)strtoul((char[]){name[1], name[2], '\0'}, NULL, 16), true);
        rtf->at += 3;
        return;
    }
    if (*name == '\\' || *name == '{' || *name == '}') {
        put_byte(rtf, (uint8_t)*rtf->at++, false);
        return;
    }

    while (text_is_letter((uint8_t)*rtf->at)) {
        rtf->at++;
    }
    const bool is_word = rtf->at > name;
    rtf->at += !is_word && *name != '\0' && (uint8_t)*name < 0x80;
    const struct view word = {(const uint8_t *)name, (size_t)(rtf->at - name)};
    char *end = text_lend(rtf->at);
    const bool has_number = is_word && isdigit((uint8_t)rtf->at[*rtf->at == '-']);
    const long number = has_number ? strtol(rtf->at, &end, 10) : 1;
    rtf->at = end + (is_word && *end == ' ');

    const uint32_t sign = sign_of(word);
    if (text_is(word, "u")) {
        put_unit(rtf, (uint16_t)number);
    } else if (sign == 0) {
        set_style(rtf, word, number);
    } else if (take_place(rtf)) {
        put_point(rtf, sign);
    }
}

static void
open_group(struct rtf *rtf)
{
    const struct view start = {(const uint8_t *)rtf->at, strnlen(rtf->at, 32)};
    flush(rtf);
    if (rtf->depth < DEPTH_MAX) {
        rtf->outer[rtf->depth] = rtf->style;
    }
    rtf->depth++;
    rtf->to_skip = 0;

    /* Word may store a sign as a field without a result, or as an equation. */
    const bool is_unread_sign =
        text_begins(start, "\\object") ||
        (text_begins(start, "\\*\\fldinst") && text_has(start, "SYMBOL"));
    const bool is_picture = text_begins_any(start, "\\pict|\\*\\shppict|\\footnote") > 0;
    if ((is_unread_sign || is_picture) && take_place(rtf)) {
        put_point(rtf, is_picture ? MARK_GAP : REPLACEMENT);
    }
    rtf->style.is_hidden |=
        text_begins_any(start, "\\*|\\fonttbl|\\colortbl|\\stylesheet|\\info|"
                               "\\pict|\\header|\\footer|\\listtable") > 0;
}

static void
close_group(struct rtf *rtf)
{
    flush(rtf);
    rtf->to_skip = 0;
    if (rtf->depth > 0 && --rtf->depth < DEPTH_MAX) {
        rtf->style = rtf->outer[rtf->depth];
    }
    put_point(rtf, rtf->style.level);
}

/* Return the code page of the fonts that state none.  An editor that writes Chinese as \uN,
 * as Java's does, keeps its bytes for Western signs. */
static unsigned
default_page_of(const char *document)
{
    const bool may_have_chinese_bytes = strstr(document, "\\ansicpg936") != NULL;
    for (const char *at = document; (at = strstr(at, "\\u")) != NULL; at++) {
        if (isdigit((uint8_t)at[2]) || at[2] == '-') {
            return may_have_chinese_bytes ? PAGE_UNSTATED : PAGE_WESTERN;
        }
    }
    return PAGE_UNSTATED;
}

void
rtf_to_text(const char *document, char *out)
{
    struct rtf rtf = {.at = document,
                      .out = out,
                      .bytes = xmalloc(strlen(document) + 1),
                      .default_page = default_page_of(document),
                      .style = {.fallback_chars = 1, .level = MARK_BASELINE}};
    while (*rtf.at != '\0') {
        uint32_t point = REPLACEMENT;
        const struct view next = {(const uint8_t *)rtf.at, strnlen(rtf.at, 4)};
        const size_t length = text_next(next, 0, &point);
        rtf.at += length == 0 ? 1 : length;
        if (point == '\\') {
            read_control(&rtf);
        } else if (point == '{') {
            open_group(&rtf);
        } else if (point == '}') {
            close_group(&rtf);
        } else if (point < 0x80 && point != '\n' && point != '\r') {
            put_byte(&rtf, (uint8_t)point, false);
        } else if (point >= 0x80 && take_place(&rtf)) {
            put_point(&rtf, point);
        }
    }

    flush(&rtf);
    *rtf.out = '\0';
    free(rtf.bytes);
}
