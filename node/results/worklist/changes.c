#include "node/results/worklist/changes.h"

#include "node/results/worklist/logged.h"
#include "node/results/worklist/review.h"

static bool
has_result(const json_t *view, const json_t *result)
{
    if (json_flag(view, "withdraws") || json_flag(result, "is_void")) {
        return false;
    }
    return json_flag(view, "is_examination") || worklist_has_value(view, result);
}

static json_t *
text_of(const json_t *view, const json_t *result)
{
    if (!json_has_text(result, "value")) {
        return json_string(json_text(view, "impression"));
    }
    return json_sprintf("%s%s%s", json_text(result, "value"),
                        json_has_text(result, "unit") ? " " : "", json_text(result, "unit"));
}

static struct cell_name
slot_of(const json_t *result)
{
    return worklist_cell_name("value", json_number(result, "at"));
}

json_t *
changes_values(const json_t *entry)
{
    const json_t *view = json_object_get(entry, "view");
    json_t *values = json_object();
    JSON_EACH (result, json_object_get(view, "results")) {
        if (has_result(view, result) && json_number(result, "at") >= 0) {
            json_t *text = logged_is_restricted(entry, result) ? NULL : text_of(view, result);
            json_object_set_new(
                values, slot_of(result).text,
                json_pack("{s:s,s:o*}", "print", json_text(result, "print"), "text", text));
        }
    }
    return values;
}

static json_t *
add_change(json_t *changes, enum change_kind kind, const json_t *result)
{
    json_t *change =
        json_pack("{s:i,s:s}", "kind", (int)kind, "name", json_text(result, "name"));
    json_array_append_new(changes, change);
    return change;
}

json_t *
changes_since(const json_t *entry, const json_t *values)
{
    json_auto_t *present = changes_values(entry);
    json_t *changes = json_array();
    JSON_EACH (result, json_object_get(json_object_get(entry, "view"), "results")) {
        const json_t *was = json_object_get(values, slot_of(result).text);
        const json_t *now = json_object_get(present, slot_of(result).text);
        if (json_says(was, "print", json_text(now, "print"))) {
            continue;
        }
        if (was == NULL || now == NULL) {
            (void)add_change(changes, was == NULL ? CHANGE_ADDED : CHANGE_REMOVED, result);
            continue;
        }

        json_t *change = add_change(changes, CHANGE_REPLACED, result);
        if (json_has_text(was, "text") && json_has_text(now, "text") &&
            !json_says(was, "text", json_text(now, "text"))) {
            json_set_text(change, "was", json_text(was, "text"));
            json_set_text(change, "now", json_text(now, "text"));
        }
    }

    JSON_EACH (hidden, json_object_get(json_object_get(entry, "view"), "hidden_voids")) {
        if (json_object_get(values, slot_of(hidden).text) != NULL) {
            (void)add_change(changes, CHANGE_REMOVED, hidden);
        }
    }
    return changes;
}
