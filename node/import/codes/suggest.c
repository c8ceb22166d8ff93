#include "node/import/codes/suggest.h"

#include <stdlib.h>
#include <string.h>

#include "node/import/specimen.h"
#include "node/table/fold.h"
#include "proto/list.h"
#include "proto/text.h"

enum { KEY_MAX = 64 };

struct entry {
    const struct catalog_item *item;
    size_t count;
    uint8_t key[KEY_MAX]; /* a name, folded */
};

struct suggest {
    struct entry *entries; /* sorted by key */
    size_t count;
};

static int
key_order(const struct entry *x, const struct entry *y)
{
    int c = memcmp(x->key, y->key, x->count < y->count ? x->count : y->count);
    return c != 0 ? c : (x->count > y->count) - (x->count < y->count);
}

static int
compare(const void *a, const void *b)
{
    const struct entry *x = a, *y = b;
    int c = key_order(x, y);
    return c != 0 ? c
                  : (x->item->number > y->item->number) - (x->item->number < y->item->number);
}

static bool
make_key(struct view name, struct entry *e)
{
    struct folded f;
    size_t at = 0;
    fold(name, &at, &f);
    if (f.count == 0 || f.count > KEY_MAX || at < name.count) {
        return false;
    }
    memcpy(e->key, f.upper, f.count);
    e->count = f.count;
    return true;
}

static void
add(struct suggest *s, const struct catalog_item *item, const char *name)
{
    struct entry *e = &s->entries[s->count];
    e->item = item;
    s->count += make_key(text_view(name), e);
}

enum status
suggest_new(const struct catalog *c, struct suggest **out)
{
    size_t item_count, name_count;
    const struct catalog_item *items = catalog_items(c, &item_count);
    const struct catalog_name *names = catalog_names(c, &name_count);
    struct suggest *s = calloc(1, sizeof *s);
    *out = s;
    if (s == NULL ||
        (s->entries = calloc(3 * item_count + name_count + 1, sizeof *s->entries)) == NULL) {
        suggest_free(s);
        *out = NULL;
        return STATUS_NO_MEMORY;
    }
    for (size_t i = 0; i < item_count; i++) {
        add(s, &items[i], items[i].name);
        add(s, &items[i], items[i].name_en);
        add(s, &items[i], items[i].abbreviation);
    }
    for (size_t i = 0; i < name_count; i++) {
        if (names[i].match == MATCH_NAME) {
            add(s, names[i].item, names[i].text);
        }
    }
    qsort(s->entries, s->count, sizeof *s->entries, compare);
    return STATUS_OK;
}

void
suggest_free(struct suggest *s)
{
    if (s != NULL) {
        free(s->entries);
        free(s);
    }
}

static const struct catalog_item *
find(const struct suggest *s, struct view name, uint32_t specimens)
{
    struct entry key;
    const struct catalog_item *found = NULL;
    if (!make_key(text_trim(name), &key)) {
        return NULL;
    }
    size_t low;
    LIST_PLACE(low, s->count, key_order(&s->entries[low], &key) < 0);
    for (; low < s->count && key_order(&s->entries[low], &key) == 0; low++) {
        const struct catalog_item *item = s->entries[low].item;
        if (specimen_fits(specimens, item->specimens)) {
            if (found != NULL && found != item) {
                return NULL; /* it may be either */
            }
            found = item;
        }
    }
    return found;
}

/* The name without words that say how the test was done. */
static struct view
without_words(struct view name)
{
    size_t before = text_begins_any(name, "血清|血浆|全血|静脉血|血"), behind = 0;
    before = before < name.count ? before : 0;
    do {
        name = (struct view){name.bytes + before, name.count - before - behind};
        before = 0;
        behind = text_ends_any(name, "测定|检测|定量|定性|浓度|含量|活性|试验|离子|计数");
    } while (behind > 0 && behind < name.count);
    return name;
}

/* Split a name into the part before the first bracket and the part inside. */
static void
split_bracket(struct view name, struct view *before, struct view *inside)
{
    size_t at = 1, open = 0;
    while (at < name.count && open == 0) {
        open = text_begins_any(view_from(name, at), "(|（|[|【");
        at += open == 0;
    }
    *before = open == 0 ? name : (struct view){name.bytes, at};
    *inside = open == 0 ? (struct view){name.bytes, 0}
                        : (struct view){name.bytes + at + open, name.count - at - open};
    inside->count -= text_ends_any(*inside, ")|）|]|】");
}

const struct catalog_item *
suggest_named(const struct suggest *s, struct view name, uint32_t specimens)
{
    struct view parts[2];
    const struct catalog_item *item = find(s, name, specimens);
    split_bracket(name, &parts[0], &parts[1]);
    for (size_t at = 1; parts[1].count == 0 && at < name.count; at++) {
        if (name.bytes[at] == ' ') {
            parts[0].count = at;
            parts[1] = view_from(name, at);
        }
    }
    if (item == NULL && parts[1].count > 0) {
        item = find(s, parts[0], specimens);
        item = item == find(s, parts[1], specimens) ? item : NULL;
    }
    return item;
}

const struct catalog_item *
suggest_item(const struct suggest *s, struct view name, uint32_t specimens)
{
    struct view before, inside;
    uint32_t said = specimen_of_name(name);
    specimens = said != 0 ? said : specimens;
    const struct catalog_item *item = find(s, name, specimens);
    split_bracket(name, &before, &inside);
    item = item == NULL ? find(s, without_words(name), specimens) : item;
    if (item == NULL && inside.count > 0) {
        item = find(s, before, specimens);
        item = item == NULL ? find(s, without_words(before), specimens) : item;
        item = item == NULL ? find(s, inside, specimens) : item;
    }
    return item;
}
