/* A network's item: its fields, its code and its number. */
#include "node/results/rules/items.h"

#include "proto/base.h"

#include "crypto/sha256.h"

enum { CODE_HASH_BYTES = 6, NUMBER_FIRST = 100000000, NUMBER_RANGE = 899999999 };

#define FIELD(name)                                                                            \
    {#name, offsetof(struct network_item, name), sizeof((struct network_item *)0)->name}
static const struct {
    const char *column;
    size_t at, size;
} fields[NETWORK_ITEM_FIELDS] = {
    FIELD(code),  FIELD(kind),    FIELD(name_zh),      FIELD(specimen),    FIELD(unit),
    FIELD(loinc), FIELD(name_en), FIELD(abbreviation), FIELD(region_code), FIELD(sensitive)};

const char *
network_item_column(size_t field)
{
    return fields[field].column;
}

const char *
network_item_get(const struct network_item *item, size_t field)
{
    return (const char *)item + fields[field].at;
}

bool
network_item_set(struct network_item *item, size_t field, struct view text)
{
    char *out = (char *)item + fields[field].at;
    memset(out, 0, fields[field].size);
    if (text.count >= fields[field].size) {
        return false;
    }
    for (size_t at = 0, n; at < text.count; at += n) {
        uint32_t point;
        n = text_next(text, at, &point);
        if (n == 0 || !text_is_printable(point)) {
            return false;
        }
        memcpy(out + at, text.bytes + at, n);
    }
    return true;
}

/* Return how the codes of this kind of item begin, or NULL if the kind is unknown. */
static const char *
code_prefix(const char *kind)
{
    if (strcmp(kind, "lab") == 0) {
        return "LAB";
    }
    if (strcmp(kind, "imaging") == 0) {
        return "IMG";
    }
    return strcmp(kind, "pathology") == 0 ? "PATH" : NULL;
}

bool
network_item_derive(struct network_item *item)
{
    char meaning[sizeof *item];
    struct hash hash;
    const char *kind = code_prefix(item->kind);
    memset(item->code, 0, sizeof item->code);
    if (kind == NULL || item->name_zh[0] == '\0') {
        return false;
    }

    int size = snprintf(meaning, sizeof meaning, "huren item v1\n%s\n%s\n%s\n%s\n%s\n",
                        item->kind, item->name_zh, item->specimen, item->unit, item->loinc);
    sha256((const uint8_t *)meaning, (size_t)size, &hash);
    int used = snprintf(item->code, sizeof item->code, NETWORK_ITEM_PREFIX "%s.", kind);
    for (size_t i = 0; i < CODE_HASH_BYTES; i++) {
        snprintf(item->code + used + 2 * i, 3, "%02X", hash.bytes[i]);
    }
    return true;
}

bool
network_item_is_sound(const struct network_item *item)
{
    struct network_item again = *item;
    return network_item_derive(&again) && strcmp(again.code, item->code) == 0 &&
           (item->sensitive[0] == '\0' || strcmp(item->sensitive, "yes") == 0);
}

uint32_t
network_item_number(const struct network_item *item)
{
    return NUMBER_FIRST +
           (uint32_t)(strtoull(strrchr(item->code, '.') + 1, NULL, 16) % NUMBER_RANGE);
}

bool
network_item_is_code(const char *code)
{
    return code != NULL && text_begins(text_view(code), NETWORK_ITEM_PREFIX);
}

bool
item_is_of_every_release(const struct hr_catalog *catalog, const char *code)
{
    const struct hr_item *item =
        code == NULL ? NULL : hr_catalog_by_code(catalog, rule_text(code));
    return item == NULL ? !network_item_is_code(code) : item->number <= ITEMS_OF_EVERY_RELEASE;
}
