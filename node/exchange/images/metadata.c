#include "node/exchange/images/metadata.h"

#include <ctype.h>
#include <sodium.h>

#include "node/exchange/images/dicom.h"
#include "node/exchange/images/dump.h"
#include "proto/memory.h"

static json_t *
person_name(char *text)
{
    static const char *const groups[] = {"Alphabetic", "Ideographic", "Phonetic"};
    json_t *name = json_object();
    for (size_t i = 0; i < sizeof groups / sizeof *groups; i++) {
        const size_t length = strcspn(text, "=");
        if (length > 0) {
            json_object_set_new(name, groups[i], json_stringn(text, length));
        }
        text += length + (text[length] == '=');
    }
    return name;
}

static json_t *
one_value(struct view vr, char *text)
{
    char tag[DUMP_TAG_CHARS];
    if (text[strspn(text, " ")] == '\0') {
        return NULL;
    }
    if (text_is_any(vr, "IS|SL|SS|UL|US|SV|UV")) {
        return json_integer(strtoll(text, NULL, 10));
    }
    if (text_is_any(vr, "DS|FL|FD|OF|OD")) {
        return json_real(strtod(text, NULL));
    }
    if (text_is(vr, "AT") && strlen(text) == strlen("(0020,000d)")) {
        dump_tag(text, tag);
        return json_string(tag);
    }
    return text_is(vr, "PN") ? person_name(text) : json_string(text);
}

/* Convert dcmdump's hexadecimal bytes, or 16-bit words if `words` is set, to a base64 string.
 * Overwrites `text`. */
static json_t *
inline_binary(char *text, bool words)
{
    uint8_t *bytes = (uint8_t *)text;
    size_t count = 0;
    for (char *at = text; isxdigit((unsigned char)at[0]) && isxdigit((unsigned char)at[1]);
         at += *at == '\\') {
        const unsigned long value = strtoul(at, &at, 16);
        bytes[count++] = (uint8_t)value;
        if (words) {
            bytes[count++] = (uint8_t)(value >> 8);
        }
    }

    const size_t room = sodium_base64_encoded_len(count, sodium_base64_VARIANT_ORIGINAL);
    char *encoded = xmalloc(room);
    json_t *out = json_string(
        sodium_bin2base64(encoded, room, bytes, count, sodium_base64_VARIANT_ORIGINAL));
    free(encoded);
    return out;
}

static json_t *
read_attribute(const struct dump_attribute *dump_attribute)
{
    const struct view vr = dump_attribute->vr;
    json_t *attribute = json_pack("{s:s%}", "vr", (const char *)vr.bytes, vr.count);
    if (text_is(vr, "SQ")) {
        json_object_set_new(attribute, "Value", json_array());
        return attribute;
    }

    const bool absent =
        dump_attribute->in_parentheses && text_begins(text_view(dump_attribute->from), "(no");
    if (absent || dump_attribute->to == NULL) {
        return attribute;
    }
    if (text_is_any(vr, "OB|OW|UN")) {
        json_object_set_new(attribute, "InlineBinary",
                            inline_binary(dump_attribute->from, text_is(vr, "OW")));
        return attribute;
    }

    char *text = dicom_dumped_text(dump_attribute->from, dump_attribute->to,
                                   dicom_text(dump_attribute->file, TAG_CHARSET));
    json_t *values = json_array();
    for (char *one = text, *next; one != NULL; one = next) {
        next = text_is_any(vr, "LT|ST|UT|UR") ? NULL : strchr(one, '\\');
        if (next != NULL) {
            *next++ = '\0';
        }
        json_t *value = one_value(vr, one);
        json_array_append_new(values, value == NULL ? json_null() : value);
    }

    free(text);
    json_object_set_new(attribute, "Value", values);
    return attribute;
}

static json_t *
add_public_attribute(json_t *data_set, const struct dump_attribute *attribute)
{
    static const char available_syntax[] = "00083002";
    const char *tag =
        strcmp(attribute->tag, dicom_tag(TAG_SYNTAX)) == 0 ? available_syntax : attribute->tag;
    const unsigned long group = strtoul(tag, NULL, 16) >> 16;
    const bool is_public = group % 2 == 0, is_header_or_pixels = group <= 2 || group >= 0x7FE0;
    if (!is_public || is_header_or_pixels || !isupper(attribute->vr.bytes[0])) {
        return NULL;
    }
    json_object_set_new(data_set, tag, read_attribute(attribute));
    return json_object_get(json_object_get(data_set, tag), "Value");
}

json_t *
metadata_from_dump(struct view dump)
{
    const struct dump_reader reader = {DUMP_DEPTH_MAX, SIZE_MAX, add_public_attribute};
    json_t *all = dump_read(dump, &reader);
    JSON_EACH (data_set, all) {
        json_object_del(data_set, "file");
        /* The file's character set no longer applies, because the texts are now UTF-8. */
        json_object_del(data_set, dicom_tag(TAG_CHARSET));
    }
    return all;
}
