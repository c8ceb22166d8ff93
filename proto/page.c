#include "proto/page.h"

#include <assert.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "proto/list.h"
#include "proto/plural.h"
#include "proto/text.h"

/* Make room for more bytes and a zero byte. */
static void
reserve(struct page *p, size_t needed)
{
    list_grow(&p->bytes, &p->capacity, p->size + needed + 1, 1);
}

static void
put_bytes(struct page *p, const char *bytes, size_t count)
{
    reserve(p, count);
    memcpy(p->bytes + p->size, bytes, count);
    p->size += count;
    p->bytes[p->size] = '\0';
}

void
page_put(struct page *p, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int needed = plural_vsnprintf(NULL, 0, format, arguments);
    va_end(arguments);
    if (needed < 0) { /* Our formats are valid, so libc lacked memory. */
        memory_exhausted();
    }
    reserve(p, (size_t)needed);
    va_start(arguments, format);
    plural_vsnprintf(p->bytes + p->size, p->capacity - p->size, format, arguments);
    va_end(arguments);
    p->size += (size_t)needed;
}

void
page_put_csv(struct page *p, const char *cell)
{
    bool quoted = strpbrk(cell, ",\"\r\n") != NULL;
    size_t count = strlen(cell);
    reserve(p, 2 * count + 3);
    char *to = p->bytes + p->size;
    if (quoted) {
        *to++ = '"';
    }
    if (count > 0 && strchr("=+-@", cell[0]) != NULL) {
        *to++ = '\'';
    }
    for (; *cell != '\0'; cell++) {
        if (*cell == '"') {
            *to++ = '"';
        }
        *to++ = *cell;
    }
    if (quoted) {
        *to++ = '"';
    }
    *to = '\0';
    p->size = (size_t)(to - p->bytes);
}

void
page_put_foreign(struct page *p, const char *text)
{
    struct view v = text_view(text);
    size_t size;
    for (size_t at = 0; at < v.count; at += size == 0 ? 1 : size) {
        uint32_t point = 0;
        size = text_next(v, at, &point);
        if (point == '\n') {
            page_put(p, "\n        "); /* our own lines begin further left */
        } else if (point == '\t' || point == '\r') {
            page_put(p, " ");
        } else if (size == 0) {
            page_put(p, "<%02X>", (unsigned)v.bytes[at]);
        } else if (!text_is_printable(point)) {
            page_put(p, "<U+%04X>", (unsigned)point);
        } else {
            page_put(p, "%.*s", (int)size, text + at);
        }
    }
}

void
page_put_html(struct page *p, struct view text)
{
    for (size_t at = 0; at < text.count;) {
        reserve(p, TEXT_HTML_CHARS);
        at += text_html(text, at, p->bytes + p->size);
        p->size += strlen(p->bytes + p->size);
    }
}

void
page_vhtml(struct page *p, const char *format, va_list arguments)
{
    char buffer[PLURAL_CHARS];
    format = plural_fit(format, arguments, buffer);
    for (size_t plain, spec; *format != '\0'; format += plain + spec) {
        plain = strcspn(format, "%");
        const char *at = format + plain;
        spec = at[0] == '\0' ? 0 : 2 + strspn(at + 1, "lz.1");
        put_bytes(p, format, plain);
        if (strncmp(at, "%s", 2) == 0) {
            const char *text = va_arg(arguments, const char *);
            page_put_html(p, text_view(text == NULL ? "" : text));
        } else if (strncmp(at, "%p", 2) == 0) {
            page_markup(p, va_arg(arguments, const char *));
        } else if (strncmp(at, "%d", 2) == 0) {
            page_put(p, "%d", va_arg(arguments, int));
        } else if (strncmp(at, "%u", 2) == 0) {
            page_put(p, "%u", va_arg(arguments, unsigned));
        } else if (strncmp(at, "%zu", 3) == 0) {
            page_put(p, "%zu", va_arg(arguments, size_t));
        } else if (strncmp(at, "%lld", 4) == 0) {
            page_put(p, "%lld", va_arg(arguments, long long));
        } else if (strncmp(at, "%.1f", 4) == 0) {
            page_put(p, "%.1f", va_arg(arguments, double));
        } else if (strncmp(at, "%%", 2) == 0) {
            page_put(p, "%%");
        } else {
            assert(spec == 0); /* The remaining arguments would be read as the wrong types. */
        }
    }
}

void
page_html(struct page *p, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    page_vhtml(p, format, arguments);
    va_end(arguments);
}

void
page_markup(struct page *p, const char *html)
{
    const char *text = html == NULL ? "" : html; /* An empty page has no bytes. */
    put_bytes(p, text, strlen(text));
}

char *
page_take(struct page *p)
{
    page_put(p, "%s", ""); /* An empty page is an empty text, not NULL. */
    return p->bytes;
}

void
page_put_cell(struct page *p, const char *cell)
{
    if (strpbrk(cell, ",\"\r\n") == NULL) {
        page_put(p, "%s", cell);
        return;
    }
    page_put(p, "\"");
    for (; *cell != '\0'; cell++) {
        page_put(p, *cell == '"' ? "\"%c" : "%c", *cell);
    }
    page_put(p, "\"");
}
