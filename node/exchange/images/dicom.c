#include "node/exchange/images/dicom.h"

#include "proto/base.h"
#include <math.h>

#include "node/exchange/images/dump.h"
#include "proto/encoding/charset.h"

enum { VALUE_BYTES = 400, DEPTH_MAX = 8 };

const char *
dicom_tag(enum dicom_tag tag)
{
#define DICOM_TAG_TEXT(name, text) text,
    static const char *const tags[] = {DICOM_TAGS(DICOM_TAG_TEXT)};
#undef DICOM_TAG_TEXT
    return tags[tag];
}

enum dicom_tag
dicom_tag_of(const char *digits)
{
    if (strncmp(digits, "60", 2) == 0 && strcmp(digits + 4, "0010") == 0) {
        return TAG_OVERLAY;
    }
    enum dicom_tag tag = 0;
    while (tag < TAG_COUNT && strcmp(digits, dicom_tag(tag)) != 0) {
        tag++;
    }
    return tag;
}

json_t *
dicom_values(const json_t *data_set, enum dicom_tag tag)
{
    return json_object_get(json_object_get(data_set, dicom_tag(tag)), "Value");
}

const char *
dicom_text(const json_t *data_set, enum dicom_tag tag)
{
    const char *text = json_string_value(json_array_get(dicom_values(data_set, tag), 0));
    return text == NULL ? "" : text;
}

const char *
dicom_bytes(const json_t *data_set, enum dicom_tag tag)
{
    return json_text(json_object_get(data_set, dicom_tag(tag)), "Bytes");
}

bool
dicom_decimals(const json_t *data_set, enum dicom_tag tag, double *out, size_t count)
{
    /* A PACS may send a number as a JSON number or as a string. */
    for (size_t i = 0; i < count; i++) {
        const json_t *value = json_array_get(dicom_values(data_set, tag), i);
        const char *text = json_string_value(value);
        char *end = NULL;
        double number = text != NULL ? strtod(text, &end) : json_number_value(value);
        if ((text != NULL ? end == text : !json_is_number(value)) || !(fabs(number) < 1e12)) {
            return false;
        }
        out[i] = number;
    }
    return true;
}

int64_t
dicom_number(const json_t *data_set, enum dicom_tag tag)
{
    double number;
    return dicom_decimals(data_set, tag, &number, 1) ? (int64_t)number : 0;
}

json_t *
dicom_split(char *text)
{
    json_t *values = json_array();
    char *next = text;
    for (char *one = text; next != NULL && text[0] != '\0'; one = next) {
        if ((next = strchr(one, '\\')) != NULL) {
            *next++ = '\0';
        }
        json_array_append_new(values, json_string(one));
    }
    return values;
}

bool
dicom_uid_is_good(const char *uid)
{
    size_t length = strspn(uid, "0123456789.");
    return length > 0 && length <= UID_CHARS_MAX && uid[length] == '\0' &&
           strstr(uid, "..") == NULL && uid[0] != '.';
}

/* ---- character sets ---------------------------------------------------------------------- */

/* Decode `raw` if it looks like Chinese, whatever character set was declared.  Valid UTF-8 with
 * a character of three or more bytes is kept; other text is tried as GB 18030.  Returns false
 * for Latin-1 names such as García, whose high bytes are few and isolated. */
static bool
decode_chinese(struct view raw, uint8_t *out, size_t *count)
{
    bool paired = false, wide = false;
    size_t high = 0, letters = 0;
    for (size_t i = 0; i < raw.count; i++) {
        paired = paired || (i > 0 && raw.bytes[i] >= 0x80 && raw.bytes[i - 1] >= 0x80);
        wide = wide || raw.bytes[i] >= 0xE0;
        high += raw.bytes[i] >= 0x80;
        letters += raw.bytes[i] >= '@';
    }
    if (wide && text_is_utf8(raw, NULL)) {
        memcpy(out, raw.bytes, raw.count);
        *count = raw.count;
        return true;
    }

    return (paired || (high > 1 && 2 * high >= letters)) &&
           charset_decode_as(CHARSET_GB18030, raw, out, count);
}

void
dicom_repair(const char *text, char *out, size_t cap)
{
    const struct view view = text_view(text);
    uint8_t bytes[VALUE_BYTES], decoded[3 * VALUE_BYTES];
    size_t at = 0, count = 0, size;
    uint32_t point;
    while (at < view.count && count < VALUE_BYTES && (size = text_next(view, at, &point)) > 0 &&
           point <= 0xFF) {
        bytes[count++] = (uint8_t)point;
        at += size;
    }
    bool restored =
        at == view.count && decode_chinese((struct view){bytes, count}, decoded, &size);
    text_show(restored ? (struct view){decoded, size} : view, out, cap);
}

/* Convert a value from a DICOM file to UTF-8.  ISO 2022 escape sequences are assumed to switch
 * only to GB 2312 and back, and are removed from `bytes` in place.  `out` must be three times
 * as large as `bytes`. */
static void
decode(char *bytes, const char *charset, char *out)
{
    uint8_t *plain = (uint8_t *)bytes;
    struct view raw = {plain, 0};
    size_t count = 0;
    for (const char *at = bytes; *at != '\0'; at++) {
        if (*at == '\033') {
            at += strspn(at + 1, "$()-");
            at += at[1] != '\0';
        } else {
            plain[raw.count++] = (uint8_t)*at;
        }
    }

    bool stated = strstr(charset, "192") != NULL
                      ? charset_decode_as(CHARSET_UTF8, raw, (uint8_t *)out, &count)
                      : strncmp(charset, "GB", 2) == 0 && !text_is_utf8(raw, NULL) &&
                            charset_decode_as(CHARSET_GB18030, raw, (uint8_t *)out, &count);
    if (!stated && !decode_chinese(raw, (uint8_t *)out, &count) &&
        !charset_decode_as(CHARSET_8859_1, raw, (uint8_t *)out, &count)) {
        count = 0;
    }
    out[count] = '\0';
}

/* ---- the output of dcmdump --------------------------------------------------------------- */

/* Decode the XML entities that dcmdump's option +Qn writes. */
static void
unquote(const char *from, const char *to, char *out, size_t room)
{
    static const char *const marks[][2] = {
        {"&amp;", "&"}, {"&lt;", "<"}, {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"}};
    size_t count = 0;
    while (from < to && count + 1 < room) {
        char *end = NULL, character = *from;
        size_t length = 1;
        if (strncmp(from, "&#", 2) == 0) {
            character = (char)strtol(from + 2, &end, 10);
            length = (size_t)(end - from) + 1;
        }
        for (size_t i = 0; *from == '&' && i < sizeof marks / sizeof *marks; i++) {
            if (strncmp(from, marks[i][0], strlen(marks[i][0])) == 0) {
                character = marks[i][1][0];
                length = strlen(marks[i][0]);
            }
        }
        out[count++] = character;
        from += length;
    }
    out[count] = '\0';
}

char *
dicom_dumped_text(const char *from, const char *to, const char *charset)
{
    const size_t room = (size_t)(to - from) + 1;
    char *text = xmalloc(4 * room);
    unquote(from, to, text + 3 * room, room);
    decode(text + 3 * room, charset, text);
    return text;
}

/* Read the values as texts, and keep the undecoded bytes beside them. */
static json_t *
read_attribute(const struct dump_attribute *attribute)
{
    char bytes[VALUE_BYTES] = "", text[3 * VALUE_BYTES + 1];
    if (attribute->to != NULL && !attribute->in_parentheses) {
        unquote(attribute->from, attribute->to, bytes, sizeof bytes);
    }
    json_t *raw = json_string_nocheck(bytes);
    decode(bytes, dicom_text(attribute->file, TAG_CHARSET), text);
    return json_pack("{s:o,s:o}", "Value", dicom_split(text), "Bytes", raw);
}

static json_t *
add_known_attribute(json_t *data_set, const struct dump_attribute *attribute)
{
    const enum dicom_tag tag = dicom_tag_of(attribute->tag);
    if (tag == TAG_COUNT) {
        return NULL;
    }
    json_object_set_new(data_set, dicom_tag(tag), read_attribute(attribute));
    return text_is(attribute->vr, "SQ") ? dicom_values(data_set, tag) : NULL;
}

json_t *
dicom_from_dump(struct view dump)
{
    const struct dump_reader reader = {DEPTH_MAX, 8 * VALUE_BYTES - 1, add_known_attribute};
    return dump_read(dump, &reader);
}
