#include "proto/json/json_write.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/text.h"

enum { FIRST_BYTES = 16 * 1024 };

struct writer {
    json_malloc_t take;
    char *text; /* NULL after a failure */
    size_t count, room;
};

static void
grow(struct writer *w, size_t count)
{
    size_t room = 2 * (w->room + count);
    char *more = w->text == NULL ? NULL : w->take(room);
    if (more != NULL) {
        memcpy(more, w->text, w->count);
    }
    free(w->text);
    w->text = more;
    w->room = more == NULL ? w->count : room;
}

static inline void
put(struct writer *w, const void *bytes, size_t count)
{
    if (count >= w->room - w->count) {
        grow(w, count);
    }
    if (w->text != NULL) {
        memcpy(w->text + w->count, bytes, count);
        w->count += count;
    }
}

/* Bytes that are written as they are, a bit for each: printable ASCII but " and \, what goes on
 * with a character, and what begins one from U+3000 to U+9FFF, as Chinese does. */
static bool
is_plain(uint8_t byte)
{
    static const uint64_t plain[4] = {0xFFFFFFFB00000000u, 0x7FFFFFFFEFFFFFFFu, UINT64_MAX,
                                      0x000003F800000000u};
    return (plain[byte / 64] >> byte % 64 & 1) != 0;
}

static void
put_escaped(struct writer *w, uint32_t point)
{
    static const char plain[] = "\"\\\b\f\n\r\t", letters[] = "\"\\bfnrt";
    const char *at = point < 0x7F && point > 0 ? strchr(plain, (int)point) : NULL;
    char text[16];
    int n = at != NULL       ? snprintf(text, sizeof text, "\\%c", letters[at - plain])
            : point > 0xFFFF ? snprintf(text, sizeof text, "\\u%04x\\u%04x",
                                        0xD800u | (unsigned)((point - 0x10000) >> 10),
                                        0xDC00u | (unsigned)((point - 0x10000) & 0x3FF))
                             : snprintf(text, sizeof text, point < ' ' ? "\\u%04X" : "\\u%04x",
                                        (unsigned)point);
    put(w, text, (size_t)n);
}

static void
put_string(struct writer *w, const char *text, size_t count)
{
    const struct view v = {(const uint8_t *)text, count};
    size_t written = 0, size;
    put(w, "\"", 1);
    for (size_t at = 0; at < count; at += size) {
        while (at < count && is_plain(v.bytes[at])) {
            at++;
        }
        if (at == count) {
            break;
        }
        uint32_t point = v.bytes[at];
        size = 1;
        if (point >= 0x80) {
            size = text_next(v, at, &point);
            if (size == 0 || text_is_printable(point)) { /* jansson holds nothing but UTF-8 */
                size += size == 0;
                continue;
            }
        }
        put(w, text + written, at - written);
        put_escaped(w, point);
        written = at + size;
    }
    put(w, text + written, count - written);
    put(w, "\"", 1);
}

static void
put_number(struct writer *w, const json_t *value)
{
    char text[64];
    size_t count = json_is_integer(value)
                       ? (size_t)snprintf(text, sizeof text, "%" JSON_INTEGER_FORMAT,
                                          json_integer_value(value))
                       : json_dumpb(value, text, sizeof text, JSON_ENCODE_ANY);
    put(w, text, count);
}

static void
put_value(struct writer *w, json_t *value)
{
    bool first = true;
    switch (json_typeof(value)) {
    case JSON_OBJECT:
        put(w, "{", 1);
        for (void *i = json_object_iter(value); i != NULL;
             i = json_object_iter_next(value, i), first = false) {
            const char *name = json_object_iter_key(i);
            if (!first) {
                put(w, ",", 1);
            }
            put_string(w, name, strlen(name));
            put(w, ":", 1);
            put_value(w, json_object_iter_value(i));
        }
        put(w, "}", 1);
        break;
    case JSON_ARRAY:
        put(w, "[", 1);
        for (size_t i = 0; i < json_array_size(value); i++, first = false) {
            if (!first) {
                put(w, ",", 1);
            }
            put_value(w, json_array_get(value, i));
        }
        put(w, "]", 1);
        break;
    case JSON_STRING:
        put_string(w, json_string_value(value), json_string_length(value));
        break;
    case JSON_INTEGER:
    case JSON_REAL:
        put_number(w, value);
        break;
    case JSON_TRUE:
        put(w, "true", 4);
        break;
    case JSON_FALSE:
        put(w, "false", 5);
        break;
    case JSON_NULL:
        put(w, "null", 4);
        break;
    }
}

char *
json_write(const json_t *value, size_t *count)
{
    json_free_t give;
    struct writer w = {.room = FIRST_BYTES};
    json_get_alloc_funcs(&w.take, &give);
    w.text = value == NULL ? NULL : w.take(w.room);
    if (w.text != NULL) {
        put_value(&w, (json_t *)(uintptr_t)value); /* jansson's readers take no const */
    }
    put(&w, "", 1);
    *count = w.count - 1;
    return w.text;
}
