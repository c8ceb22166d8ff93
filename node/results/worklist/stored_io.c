#include "node/results/worklist/stored_io.h"

#include "node/results/publish/sealed_io.h"
#include "node/results/worklist/head.h"
#include "store/kv.h"

#define KEY_LABEL "huren worklist v1"

/* An earlier release that changes the entry keeps its outdated head, but not this space. */
#define BEFORE_HEAD "{ \"head\":"

struct row_name {
    char text[128];
};

static struct row_name
name_of(const char *member, const char *id)
{
    struct row_name name;
    snprintf(name.text, sizeof name.text, "%.64s/%.32s", member, id);
    return name;
}

static json_t *
parse(struct view text, bool whole)
{
    const bool has_head = text_begins(text, BEFORE_HEAD);
    if (has_head && !whole) {
        const struct view rest = view_from(text, strlen(BEFORE_HEAD));
        json_auto_t *head =
            json_loadb((const char *)rest.bytes, rest.count, JSON_DISABLE_EOF_CHECK, NULL);
        if (json_flag(head, "published")) {
            json_set_flag(head, "is_head", true);
            return json_incref(head);
        }
    }

    json_t *entry = json_loadb((const char *)text.bytes, text.count, 0, NULL);
    json_object_del(entry, "head");
    json_set_flag(entry, "lacks_head", !has_head);
    return entry;
}

enum status
stored_open(const struct stored_place *place, struct view row, bool whole, json_t **entry)
{
    if (row.count < SEAL_BYTES) {
        return STATUS_CORRUPT;
    }
    uint8_t *box = xmemdup(row.bytes, row.count);
    const bool opens = sealed_open(place->ledger_key, KEY_LABEL, box, row.count);
    *entry = opens ? parse(view_from((struct view){box, row.count}, SEAL_BYTES), whole) : NULL;
    free(box);
    return opens && *entry == NULL ? STATUS_CORRUPT : STATUS_OK;
}

enum status
stored_get(const struct stored_place *place, const char *member, const char *id, json_t **entry)
{
    struct view row;
    TRY(store_kv_get(place->txn, SPACE_WORKLIST, text_view(place->network),
                     text_view(name_of(member, id).text), &row));
    return stored_open(place, row, true, entry);
}

enum status
stored_put(const struct stored_place *place, const char *member, const json_t *entry)
{
    if (!json_has_text(entry, "id") || json_flag(entry, "is_head")) {
        return STATUS_MALFORMED;
    }

    json_auto_t *head = head_of(entry);
    char *body = json_dumps(entry, JSON_COMPACT);
    char *first = head == NULL ? NULL : json_dumps(head, JSON_COMPACT);
    if (body == NULL || (head != NULL && first == NULL)) {
        free(body);
        free(first);
        return STATUS_NO_MEMORY;
    }

    const size_t room = sizeof BEFORE_HEAD + strlen(body) + (first == NULL ? 0 : strlen(first));
    uint8_t *row = xmalloc(SEAL_BYTES + room);
    char *text = (char *)row + SEAL_BYTES;
    const int length = first == NULL
                           ? snprintf(text, room, "%s", body)
                           : snprintf(text, room, BEFORE_HEAD "%s,%s", first, body + 1);
    const struct view sealed = {row, SEAL_BYTES + (size_t)length};
    sealed_close(place->ledger_key, KEY_LABEL, row, sealed.count);
    const enum status st =
        store_kv_put(place->txn, SPACE_WORKLIST, text_view(place->network),
                     text_view(name_of(member, json_text(entry, "id")).text), sealed);
    free(row);
    free(first);
    free(body);
    return st;
}

enum status
stored_drop(const struct stored_place *place, const char *member, const char *id)
{
    return none_is_fine(store_kv_drop(place->txn, SPACE_WORKLIST, text_view(place->network),
                                      text_view(name_of(member, id).text)));
}
