#include "proto/hl7/hl7ack.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "proto/hl7/hl7v2.h"
#include "proto/text.h"

enum { FIELD_BYTES_MAX = 250, TEXT_BYTES_MAX = 1000, MINOR_UNKNOWN = 5 };

struct writer {
    uint8_t *out;
    size_t count;
    const struct hl7_delimiters *d;
};

__attribute__((format(printf, 2, 3))) static void
put(struct writer *w, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    int n = vsnprintf((char *)w->out + w->count, HL7_ACK_BYTES_MAX - w->count, format, args);
    va_end(args);
    /* Each part has its limit, and their sum is less than there is room for. */
    assert(n >= 0 && (size_t)n < HL7_ACK_BYTES_MAX - w->count);
    w->count += (size_t)n;
}

/* End the field before, and repeat a part of the message as it came, escapes included. */
static void
put_sent(struct writer *w, struct view v)
{
    put(w, "%c", w->d->field);
    for (size_t i = 0; v.count <= FIELD_BYTES_MAX && i < v.count; i++) {
        if (v.bytes[i] >= ' ' && v.bytes[i] != 0x7F) {
            w->out[w->count++] = v.bytes[i];
        }
    }
}

static void
put_text(struct writer *w, const char *text)
{
    uint8_t escaped[5 * TEXT_BYTES_MAX];
    struct view v = text_view(text);
    while (v.count > TEXT_BYTES_MAX || (v.count > 0 && !text_is_utf8(v, NULL))) {
        v.count =
            v.count > TEXT_BYTES_MAX ? TEXT_BYTES_MAX : v.count - 1; /* whole characters */
    }
    size_t n = hl7_escape(w->d, v, escaped);
    memcpy(w->out + w->count, escaped, n);
    w->count += n;
}

/* The x of version 2.x. */
static uint32_t
minor_of(struct view version)
{
    uint32_t n;
    return version.count > 2 && text_begins(version, "2.") &&
                   text_to_u32((struct view){version.bytes + 2, 1}, &n)
               ? n
               : MINOR_UNKNOWN;
}

/* A letter and two digits, such as R01. */
static bool
is_event(struct view v)
{
    uint32_t number;
    return v.count == 3 && v.bytes[0] >= 'A' && v.bytes[0] <= 'Z' &&
           text_to_u32((struct view){v.bytes + 1, 2}, &number);
}

static const char *
error_name(uint32_t number)
{
    return number == 101   ? "Required field missing"
           : number == 200 ? "Unsupported message type"
                           : "Application internal error";
}

static void
put_error(struct writer *w, const struct hl7_ack *a, uint32_t minor)
{
    const char f = w->d->field, c = w->d->component, s = w->d->subcomponent;
    char at[60] = "";
    if (a->segment[0] != '\0') {
        snprintf(at, sizeof at, "%.3s%c%u%c%u", a->segment, c,
                 (unsigned)(a->number == 0 ? 1 : a->number), c, (unsigned)a->field);
    }
    if (minor < 5) {
        put(w, "ERR%c%s%c%u%c%s%cHL70357\r", f, at[0] == '\0' ? (char[]){c, c, '\0'} : at, c,
            (unsigned)a->error, s, error_name(a->error), s);
        return;
    }
    put(w, "ERR%c%c%s%c%u%c%s%cHL70357%cE%c%c%c%c", f, f, at, f, (unsigned)a->error, c,
        error_name(a->error), c, f, f, f, f, f);
    put_text(w, a->text);
    put(w, "\r");
}

size_t
hl7_ack_write(struct view header, const struct hl7_ack *a, uint8_t out[HL7_ACK_BYTES_MAX])
{
    static const struct hl7_delimiters usual = {
        .field = '|', .component = '^', .repetition = '~', .escape = '\\', .subcomponent = '&'};
    struct hl7_delimiters d;
    struct hl7_cursor cursor;
    struct hl7_segment msh = {.name = "MSH", .text = text_view("")};
    const char *why;
    if (hl7_read_delimiters(header, &d, &why) == STATUS_OK) {
        hl7_begin(&cursor, header, &d);
        if (!hl7_next_segment(&cursor, &msh)) {
            msh.text = text_view("");
        }
    } else {
        d = usual;
    }
    struct writer w = {out, 0, &d};
    struct view event = hl7_value(&d, &msh, 9, 2), version = hl7_value(&d, &msh, 12, 1);
    struct view set = hl7_field(&d, &msh, 18);
    uint32_t minor = minor_of(version);
    put(&w, "MSH%c%c%c%c%c", d.field, d.component, d.repetition, d.escape, d.subcomponent);
    if (d.truncation != '\0') {
        put(&w, "%c", d.truncation);
    }
    const uint32_t swapped[] = {5, 6, 3, 4};
    for (size_t i = 0; i < 4; i++) {
        put_sent(&w, hl7_field(&d, &msh, swapped[i]));
    }
    put(&w, "%c%s%c%cACK", d.field, a->time, d.field, d.field);
    if (minor > 2 && is_event(event)) {
        put(&w, "%c%.3s%cACK", d.component, (const char *)event.bytes, d.component);
    }
    put(&w, "%c%s", d.field, a->id);
    put_sent(&w, hl7_field(&d, &msh, 11));
    put_sent(&w, hl7_field(&d, &msh, 12));
    if (set.count > 0) {
        put(&w, "%c%c%c%c%c", d.field, d.field, d.field, d.field, d.field);
        put_sent(&w, set);
    }
    put(&w, "\rMSA%c%s", d.field, a->code);
    put_sent(&w, hl7_field(&d, &msh, 10));
    if (a->text[0] != '\0') {
        put(&w, "%c", d.field);
        put_text(&w, a->text);
    }
    put(&w, "\r");
    if (a->error != 0) {
        put_error(&w, a, minor);
    }
    return w.count;
}
