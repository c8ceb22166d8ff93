#include "node/results/worklist/head.h"

#include "proto/json/json_set.h"

static bool
says_nothing(const json_t *value)
{
    return value == NULL || json_is_false(value) ||
           (json_is_string(value) && json_string_length(value) == 0);
}

static json_t *
pick(const json_t *object, const char *const *members)
{
    json_t *picked = json_object();
    for (; *members != NULL; members++) {
        if (!says_nothing(json_object_get(object, *members))) {
            json_object_set(picked, *members, json_object_get(object, *members));
        }
    }
    return picked;
}

json_t *
head_of(const json_t *entry)
{
    static const char *const of_entry[] = {"id",     "changed",   "sent",     "published",
                                           "issued", "withdrawn", "misfiled", "said",
                                           "known",  "discarded", NULL};
    static const char *const of_view[] = {"report_id", "program", "type",     "number",
                                          "name",      "service", "specimen", "examined_at",
                                          "panel",     NULL};
    const json_t *view = json_object_get(entry, "view");
    json_t *head = pick(entry, of_entry), *facts = pick(view, of_view);
    if (!json_has_text(view, "number")) {
        json_set_stated(facts, "identifier", json_text(view, "identifier"));
    }
    json_object_set_new(head, "view", facts);

    const char *status = json_text(json_object_get(entry, "edits"), "status");
    if (status[0] != '\0') {
        json_set_text(json_object_in(head, "edits"), "status", status);
    }
    return head;
}
