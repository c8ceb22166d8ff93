#include "proto/report.h"

#include <stdlib.h>
#include <string.h>

#include "proto/memory.h"
#include "proto/text.h"

enum { CHUNK_BYTES = 16 * 1024, GROWING_MAX = 8 };

struct chunk {
    struct chunk *next;
    size_t used, size;
    max_align_t bytes[];
};

/* A text that report_append made for the variable `owner`, with room to grow. */
struct growing {
    char **owner, *text;
    size_t count, room;
};

struct report_arena {
    struct chunk *chunks;
    struct growing growing[GROWING_MAX]; /* The one that was used last comes first. */
    size_t taken, bytes_max;
    bool failed;
};

static char empty[] = ""; /* nobody writes to it */

struct report_arena *
report_arena_new(size_t bytes_max)
{
    struct report_arena *a = xcalloc(1, sizeof *a);
    a->bytes_max = bytes_max;
    return a;
}

static void
free_chunks(struct chunk *c)
{
    while (c != NULL) {
        struct chunk *next = c->next;
        free(c);
        c = next;
    }
}

void
report_arena_free(struct report_arena *a)
{
    if (a != NULL) {
        free_chunks(a->chunks);
        free(a);
    }
}

void
report_arena_reset(struct report_arena *a)
{
    struct chunk *keep = a->chunks;
    if (keep != NULL) {
        free_chunks(keep->next);
        keep->next = NULL;
        keep->used = 0;
        if (keep->size > CHUNK_BYTES) {
            free(keep);
            keep = NULL;
        }
    }
    a->chunks = keep;
    a->taken = keep == NULL ? 0 : keep->size;
    a->failed = false;
    memset(a->growing, 0, sizeof a->growing);
}

bool
report_arena_failed(const struct report_arena *a)
{
    return a->failed;
}

void *
report_alloc(struct report_arena *a, size_t bytes)
{
    const size_t align = alignof(max_align_t);
    struct chunk *c = a->chunks;
    if (a->failed || bytes > a->bytes_max) {
        a->failed = true;
        return NULL;
    }
    bytes = (bytes + align - 1) / align * align;
    if (c == NULL || c->size - c->used < bytes) {
        size_t size = bytes > CHUNK_BYTES ? bytes : CHUNK_BYTES;
        c = size > a->bytes_max - a->taken ? NULL : xmalloc(sizeof *c + size);
        if (c == NULL) {
            a->failed = true;
            return NULL;
        }
        c->used = 0;
        c->size = size;
        c->next = a->chunks;
        a->chunks = c;
        a->taken += size;
    }
    void *p = (uint8_t *)c->bytes + c->used;
    c->used += bytes;
    return memset(p, 0, bytes);
}

void *
report_grow(struct report_arena *a, void *array, size_t count, size_t *room, size_t bytes)
{
    if (count < *room) {
        return array;
    }
    *room = *room == 0 ? 8 : 2 * *room;
    void *more = report_alloc(a, *room * bytes);
    if (more != NULL && count > 0) {
        memcpy(more, array, count * bytes);
    }
    return more;
}

/* What a character stands for in a text that was pasted from Word or Excel; 0: for nothing. */
static uint32_t
meaning(uint32_t point)
{
    switch (point) {
    case '\n':
    case '\v': /* the line break of Word */
    case '\f':
    case 0x85:
    case 0x2028:
    case 0x2029:
        return '\n';
    case 0x1E: /* Word's hyphen that keeps a line together: 3.5-5.3 */
        return '-';
    case 0x1F: /* Word's place for a hyphen */
    case 0x200B:
    case 0xFEFF:
        return 0;
    default:
        return point != '\t' && (point < ' ' || (point >= 0x7F && point < 0xA0)) ? ' ' : point;
    }
}

char *
report_text(struct report_arena *a, struct view v)
{
    /* One invalid byte becomes three bytes. */
    char *out =
        v.count == 0 || v.count > SIZE_MAX / 4 ? NULL : report_alloc(a, v.count * 3 + 1);
    size_t n = 0;
    if (out == NULL) {
        return empty;
    }
    for (size_t at = 0; at < v.count;) {
        if (v.bytes[at] >= ' ' && v.bytes[at] < 0x7F) {
            out[n++] = (char)v.bytes[at++];
            continue;
        }
        uint32_t point = 0;
        size_t length = text_next(v, at, &point);
        if (length == 0) {
            memcpy(out + n, "\xEF\xBF\xBD", 3);
            n += 3;
            at++;
            continue;
        }
        bool ends_with_lf = point == '\r' && at + 1 < v.count && v.bytes[at + 1] == '\n';
        point = ends_with_lf ? 0 : point == '\r' ? '\n' : meaning(point);
        n += point == 0 ? 0 : text_put(point, (uint8_t *)out + n);
        at += length;
    }
    out[n] = '\0';
    return out;
}

Hr__Report *
report_new(struct report_arena *a)
{
    Hr__Report *r = report_alloc(a, sizeof *r);
    Hr__Patient *p = report_alloc(a, sizeof *p);
    if (r == NULL || p == NULL) {
        return NULL;
    }
    hr__report__init(r);
    hr__patient__init(p);
    r->patient = p;
    r->format = 1;
    return r;
}

/* Make room for one more pointer in `list`, whose capacity is always a power of two. */
static void *
grow(struct report_arena *a, void *list, size_t count)
{
    if (count != 0 && (count & (count - 1)) != 0) {
        return list;
    }
    void *larger = report_alloc(a, (count == 0 ? 1 : count * 2) * sizeof(void *));
    if (larger != NULL && count > 0) {
        memcpy(larger, list, count * sizeof(void *));
    }
    return larger;
}

Hr__Item *
report_add_item(struct report_arena *a, Hr__Report *r)
{
    if (r->n_items >= REPORT_ITEMS_MAX) {
        return NULL;
    }
    Hr__Item **list = grow(a, r->items, r->n_items);
    Hr__Item *item = report_alloc(a, sizeof *item);
    if (list == NULL || item == NULL) {
        return NULL;
    }
    hr__item__init(item);
    r->items = list;
    r->items[r->n_items++] = item;
    return item;
}

Hr__Identifier *
report_add_identifier(struct report_arena *a, Hr__Report *r, char *type, char *value)
{
    if (r->patient->n_identifiers >= REPORT_IDENTIFIERS_MAX) {
        return NULL;
    }
    Hr__Identifier **list = grow(a, r->patient->identifiers, r->patient->n_identifiers);
    Hr__Identifier *id = report_alloc(a, sizeof *id);
    if (list == NULL || id == NULL) {
        return NULL;
    }
    hr__identifier__init(id);
    id->type = type;
    id->value = value;
    r->patient->identifiers = list;
    r->patient->identifiers[r->patient->n_identifiers++] = id;
    return id;
}

bool
report_add_flag(struct report_arena *a, Hr__Item *item, char *flag)
{
    if (item->n_flags >= REPORT_FLAGS_MAX) {
        return false;
    }
    char **list = grow(a, item->flags, item->n_flags);
    if (list == NULL) {
        return false;
    }
    item->flags = list;
    item->flags[item->n_flags++] = flag;
    return true;
}

char *
report_join(struct report_arena *a, char *old, const char *between, char *more)
{
    size_t n = strlen(old), m = strlen(between), k = strlen(more);
    if (k == 0) {
        return old;
    }
    if (n == 0) {
        return more;
    }
    char *out = report_alloc(a, n + m + k + 1);
    if (out == NULL) {
        return old;
    }
    memcpy(out, old, n);
    memcpy(out + n, between, m);
    memcpy(out + n + m, more, k + 1);
    return out;
}

/* Return the state of *text, which has no room if it is new here.  It then takes the place of
 * the text that was unused for longest. */
static struct growing *
growing_of(struct report_arena *a, char **text)
{
    size_t at = 0;
    while (at < GROWING_MAX - 1 && a->growing[at].owner != text) {
        at++;
    }

    const struct growing found = a->growing[at];
    memmove(a->growing + 1, a->growing, at * sizeof found);
    a->growing[0] = found.owner == text && found.text == *text
                        ? found
                        : (struct growing){text, *text, strlen(*text), 0};
    return a->growing;
}

void
report_append(struct report_arena *a, char **text, const char *between, char *more)
{
    if (a->failed || (*text)[0] == '\0' || more[0] == '\0') {
        *text = (*text)[0] == '\0' ? more : *text;
        return;
    }

    struct growing *growing = growing_of(a, text);
    const size_t count = growing->count + strlen(between) + strlen(more);
    if (count >= growing->room) {
        char *larger = report_alloc(a, 2 * count);
        if (larger == NULL) {
            return;
        }
        *text = growing->text = memcpy(larger, *text, growing->count);
        growing->room = 2 * count;
    }

    (void)stpcpy(stpcpy(*text + growing->count, between), more);
    growing->count = count;
}

Hr__Report *
report_editable(struct report_arena *arena, const Hr__Report *report)
{
    Hr__Report *out = report_alloc(arena, sizeof *out);
    Hr__Item **items = report_alloc(arena, (report->n_items + 1) * sizeof *items);
    Hr__Item *copies = report_alloc(arena, (report->n_items + 1) * sizeof *copies);
    if (out == NULL || items == NULL || copies == NULL) {
        return NULL;
    }
    *out = *report;
    out->items = items;
    for (size_t i = 0; i < report->n_items; i++) {
        copies[i] = *report->items[i];
        items[i] = &copies[i];
    }
    return out;
}
