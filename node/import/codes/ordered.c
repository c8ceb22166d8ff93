#include "node/import/codes/ordered.h"

#include <stdlib.h>
#include <string.h>

#include "node/import/codes/catalog.h"
#include "node/import/codes/suggest.h"
#include "node/table/fold.h"
#include "proto/encoding/csv.h"
#include "proto/report.h"
#include "proto/text.h"

enum { ORDERS_MAX = 1000, NAME_WORDS_MAX = 16, ORDER_BYTES_MAX = 1024 * 1024 };

/* One row of orders.csv. */
struct order {
    const char *names, *items, *beyond; /* names are parted by "|", items by blanks */
};

struct ordered_book {
    struct catalog *catalog;
    struct suggest *names;
    struct report_arena *arena;
    size_t count;
    bool header_read;
    struct order orders[ORDERS_MAX];
};

/* Cut the first part off `rest`, up to one of the signs in `ends`. */
static struct view
take_part(struct view *rest, const char *const *ends)
{
    size_t at = 0, skip = 0;
    for (; at < rest->count && skip == 0; at += skip == 0) {
        for (size_t i = 0; ends[i] != NULL && skip == 0; i++) {
            struct view here = {rest->bytes + at, rest->count - at};
            skip = text_begins(here, ends[i]) ? strlen(ends[i]) : 0;
        }
    }
    struct view part = {rest->bytes, at};
    *rest = (struct view){rest->bytes + at + skip, rest->count - at - skip};
    return text_trim(part);
}

static enum status
take_order(void *user, const struct csv_row *row)
{
    struct ordered_book *b = user;
    if (!b->header_read) {
        b->header_read = true;
        return row->count == 3 ? STATUS_OK : STATUS_MALFORMED;
    }
    if (b->count == ORDERS_MAX || row->count < 2) {
        return STATUS_MALFORMED;
    }
    b->orders[b->count++] = (struct order){
        .names = report_text(b->arena, row->cells[0]),
        .items = report_text(b->arena, row->cells[1]),
        .beyond = report_text(b->arena, row->count > 2 ? row->cells[2] : text_view(""))};
    return STATUS_OK;
}

enum status
ordered_open(struct view catalog, struct view names, struct view orders,
             struct ordered_book **out)
{
    struct csv_error error;
    struct ordered_book *b = calloc(1, sizeof *b);
    *out = b;
    if (b == NULL) {
        return STATUS_NO_MEMORY;
    }
    enum status st = catalog_new(catalog, names, &b->catalog);
    st = st == STATUS_OK ? suggest_new(b->catalog, &b->names) : st;
    b->arena = report_arena_new(ORDER_BYTES_MAX);
    st = st == STATUS_OK && b->arena == NULL ? STATUS_NO_MEMORY : st;
    st = st == STATUS_OK ? csv_read(orders, ',', take_order, b, &error) : st;
    if (st != STATUS_OK) {
        ordered_close(b);
        *out = NULL;
    }
    return st;
}

void
ordered_close(struct ordered_book *b)
{
    if (b != NULL) {
        suggest_free(b->names);
        catalog_free(b->catalog);
        report_arena_free(b->arena);
    }
    free(b);
}

/* ---- one name ---- */

static bool
is_same_name(struct view a, struct view b)
{
    struct folded x, y;
    size_t at_a = 0, at_b = 0;
    fold(a, &at_a, &x);
    fold(b, &at_b, &y);
    return x.count > 0 && x.count == y.count && at_a == a.count && at_b == b.count &&
           memcmp(x.upper, y.upper, x.count) == 0;
}

static const struct order *
find_order(const struct ordered_book *b, struct view text)
{
    static const char *const bar[] = {"|", NULL};
    for (size_t i = 0; i < b->count; i++) {
        for (struct view rest = text_view(b->orders[i].names); rest.count > 0;) {
            if (is_same_name(take_part(&rest, bar), text)) {
                return &b->orders[i];
            }
        }
    }
    return NULL;
}

static bool
has_item(const json_t *list, struct view code)
{
    bool found = false;
    for (size_t i = 0; i < json_array_size(list); i++) {
        found =
            found ||
            text_is(code, json_string_value(json_object_get(json_array_get(list, i), "item")));
    }
    return found;
}

static void
add_order(const struct order *o, json_t *list)
{
    static const char *const blank[] = {" ", NULL}, *const bar[] = {"|", NULL};
    struct view names = text_view(o->names), title = take_part(&names, bar);
    bool panel = strchr(o->items, ' ') != NULL;
    for (struct view rest = text_view(o->items); rest.count > 0;) {
        struct view code = take_part(&rest, blank);
        if (panel && has_item(list, code)) {
            continue;
        }
        json_t *one =
            json_pack("{s:o}", "item", json_stringn((const char *)code.bytes, code.count));
        if (panel) {
            json_object_set_new(one, "panel",
                                json_stringn((const char *)title.bytes, title.count));
        }
        if (o->beyond[0] != '\0') {
            json_object_set_new(one, "beyond", json_string(o->beyond));
        }
        json_array_append_new(list, one);
    }
}

/* Add what has exactly this name.  False: nothing has. */
static bool
add_named(const struct ordered_book *b, struct view text, json_t *list)
{
    const struct order *o = find_order(b, text);
    if (o != NULL) {
        add_order(o, list);
        return true;
    }
    bool code =
        catalog_by_code(b->catalog, text) != NULL || catalog_by_loinc(b->catalog, text) != NULL;
    const struct catalog_item *item = code ? NULL : suggest_named(b->names, text, 0);
    if (item != NULL) {
        json_array_append_new(list, json_pack("{s:s}", "item", item->code));
    } else if (code) { /* as it was given: the owner of the home knows it */
        json_array_append_new(
            list,
            json_pack("{s:o}", "item", json_stringn((const char *)text.bytes, text.count)));
    }
    return code || item != NULL;
}

/* ---- several at once ---- */

static void
add_unknown(struct view text, json_t *list)
{
    json_array_append_new(
        list, json_pack("{s:o}", "item", json_stringn((const char *)text.bytes, text.count)));
}

/* "血常规+CRP": all of its parts have to be known, since 平扫+增强 is one examination. */
static bool
add_sum(const struct ordered_book *b, struct view text, json_t *list)
{
    static const char *const plus[] = {"+", "＋", "/", "&", NULL};
    json_t *parts = json_array();
    bool known = true;
    size_t count = 0;
    for (struct view rest = text; known && rest.count > 0; count++) {
        known = add_named(b, take_part(&rest, plus), parts);
    }
    known = known && count > 1;
    if (known) {
        json_array_extend(list, parts);
    }
    json_decref(parts);
    return known;
}

static const char *const blanks[] = {" ", "\t", "　", NULL};

/* The text from the beginning of `first` to the end of `last`. */
static struct view
run_of(struct view first, struct view last)
{
    return (struct view){first.bytes, (size_t)(last.bytes + last.count - first.bytes)};
}

/* Take the longest run of words at the start of *rest that has a name.  False: none has. */
static bool
add_longest(const struct ordered_book *b, struct view *rest, json_t *list)
{
    struct view words[NAME_WORDS_MAX], after[NAME_WORDS_MAX], text = *rest;
    size_t count = 0;
    while (text.count > 0 && count < NAME_WORDS_MAX) {
        words[count] = take_part(&text, blanks);
        after[count] = text;
        count += words[count].count > 0;
    }
    json_t *found = json_array();
    for (; count > 0; count--) {
        struct view run = run_of(words[0], words[count - 1]);
        if (add_named(b, run, found) || add_sum(b, run, found)) {
            json_array_extend(list, found);
            *rest = after[count - 1];
            break;
        }
    }
    json_decref(found);
    return count > 0;
}

/* "vitamin D" is one name, but "ESR BNP" and "心电图 血沉" are two. */
static bool
is_english_phrase(struct view text)
{
    size_t lower = 0;
    bool word = false;
    for (size_t i = 0; i < text.count; i++) {
        if (text.bytes[i] >= 0x80) {
            return false;
        }
        lower = text.bytes[i] >= 'a' && text.bytes[i] <= 'z' ? lower + 1 : 0;
        word = word || lower == 3;
    }
    return word;
}

/* "钾 钠 氯" and "头颅 CT 血常规": the longest run of words that has a name counts, and every
 * other word is an unknown item. */
static void
add_words(const struct ordered_book *b, struct view rest, json_t *list)
{
    struct view unknown = {NULL, 0}; /* the last element of the list, if that is unknown */
    while (rest.count > 0) {
        if (add_longest(b, &rest, list)) {
            unknown.count = 0;
            continue;
        }
        struct view word = take_part(&rest, blanks);
        if (word.count == 0) {
            continue;
        }
        if (unknown.count > 0 && is_english_phrase(run_of(unknown, word))) {
            json_array_remove(list, json_array_size(list) - 1);
            word = run_of(unknown, word);
        }
        unknown = word;
        add_unknown(word, list);
    }
}

void
ordered_read(const struct ordered_book *b, struct view text, json_t *list)
{
    static const char *const ends[] = {",", "，", "、", ";", "；", "\n", "\r", NULL};
    size_t before = json_array_size(list);
    text = text_trim(text);
    if (add_named(b, text, list)) {
        return;
    }
    for (struct view rest = text; rest.count > 0;) {
        struct view part = take_part(&rest, ends);
        if (part.count > 0) {
            add_words(b, part, list);
        }
    }
    if (json_array_size(list) == before) { /* nothing at all would ask for everything */
        add_unknown(text, list);
    }
}
