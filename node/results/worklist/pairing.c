#include "node/results/worklist/pairing.h"

#include "node/results/worklist/kin.h"
#include "node/results/worklist/tables.h"

/* A report may have a test twice, so the closest rows are paired first. */
enum likeness { SAME_VALUE, SAME_UNIT, SAME_SAMPLE };

const char *
pairing_test(const json_t *row)
{
    static const char *const names[] = {"test", "item_name", "local_code", "loinc", "item"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (json_has_text(row, names[i])) {
            return json_text(row, names[i]);
        }
    }
    return "";
}

static bool
have_one_test(const json_t *a, const json_t *b)
{
    if (json_object_size(a) == 0 || json_object_size(b) == 0) {
        return false;
    }

    /* The form calls potassium 钾, and an analyser may call it K. */
    const char *item = json_text(json_object_get(a, "result"), "item");
    if (json_flag(a, "is_typed") != json_flag(b, "is_typed") && item[0] != '\0' &&
        json_says(json_object_get(b, "result"), "item", item)) {
        return true;
    }
    if (json_has_text(a, "local_code") && json_has_text(b, "local_code")) {
        return json_says(a, "local_code", json_text(b, "local_code"));
    }
    return strcmp(pairing_test(a), pairing_test(b)) == 0;
}

static bool
have_one_sample(const json_t *a, const json_t *b, bool at_any_time)
{
    const char *fact;
    json_t *text;
    json_object_foreach(json_object_get(a, "sample"), fact, text)
    {
        const bool counts = !at_any_time || strcmp(fact, "time") != 0;
        if (counts && !kin_fits(json_object_get(b, "sample"), fact, json_string_value(text))) {
            return false;
        }
    }
    return true;
}

static bool
are_alike(const json_t *a, const json_t *b, bool at_any_time, enum likeness likeness)
{
    return (likeness > SAME_VALUE || json_says(a, "value", json_text(b, "value"))) &&
           (likeness > SAME_UNIT || json_says(a, "unit", json_text(b, "unit"))) &&
           have_one_test(a, b) && have_one_sample(a, b, at_any_time);
}

bool
pairing_are_twins(const json_t *a, const json_t *b, bool at_any_time)
{
    return are_alike(a, b, at_any_time, SAME_UNIT);
}

/* Whether `row` has a test of `old`, of which no row has been paired. */
static bool
is_of_other_sample(const json_t *old, const bool *is_paired, const json_t *row)
{
    bool has_test = false;
    JSON_EACH (before, old) {
        if (have_one_test(before, row) && is_paired[before_at]) {
            return false;
        }
        /* A second organism is news about the same culture. */
        has_test |= have_one_test(before, row) &&
                    !json_has_text(json_object_get(row, "sample"), "organism");
    }
    return has_test;
}

json_t *
pairing_make(const json_t *old, const json_t *rows, bool at_any_time)
{
    json_auto_t *slots = json_array();
    bool *is_paired = xcalloc(json_array_size(old) + 1, sizeof *is_paired);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_array_append_new(slots, json_integer(SLOT_NONE));
    }

    for (enum likeness likeness = SAME_VALUE; likeness <= SAME_SAMPLE; likeness++) {
        JSON_EACH (row, rows) {
            json_t *slot = json_array_get(slots, row_at);
            for (size_t i = 0;
                 json_integer_value(slot) == SLOT_NONE && i < json_array_size(old); i++) {
                if (!is_paired[i] &&
                    are_alike(json_array_get(old, i), row, at_any_time, likeness)) {
                    json_integer_set(slot, (json_int_t)i);
                    is_paired[i] = true;
                }
            }
        }
    }

    bool is_apart = false;
    JSON_EACH (row, rows) {
        is_apart |= json_integer_value(json_array_get(slots, row_at)) == SLOT_NONE &&
                    is_of_other_sample(old, is_paired, row);
    }
    free(is_paired);
    return is_apart ? NULL : json_incref(slots);
}
