#include "node/results/worklist/twins.h"

#include "node/results/clinical/reading.h"
#include "node/results/clinical/unit.h"
#include "node/results/import/specimen.h"
#include "node/results/publish/identity.h"
#include "node/results/publish/spelling.h"
#include "node/results/worklist/kin.h"
#include "node/results/worklist/review.h"
#include "node/results/worklist/tables.h"
#include "proto/patient/name.h"

enum { SHARED_NUMBERS_MIN = 2, APART_S_MAX = 3600 };

static json_t *
view_of(const json_t *entry)
{
    return json_object_get(entry, "view");
}

static json_t *
results_of(const json_t *entry)
{
    return json_object_get(view_of(entry), "results");
}

/* ---- results ---- */

static bool
have_one_test(const json_t *a, const json_t *b)
{
    const bool has_items = json_has_text(a, "item") && json_has_text(b, "item");
    const char *member = has_items ? "item" : "name";
    return json_says(a, member, json_text(b, member));
}

/* Return the pairs of results in which both entries have a value of one test. */
static json_t *
shared_results(const json_t *a, const json_t *b)
{
    json_t *pairs = json_array();
    JSON_EACH (one, results_of(a)) {
        JSON_EACH (other, results_of(b)) {
            if (have_one_test(one, other) && worklist_has_value(view_of(a), one) &&
                worklist_has_value(view_of(b), other)) {
                json_array_append_new(pairs, json_pack("[O,O]", one, other));
            }
        }
    }
    return pairs;
}

bool
twins_overlap(const json_t *a, const json_t *b)
{
    json_auto_t *pairs = shared_results(a, b);
    return json_array_size(pairs) > 0;
}

bool
twins_have_one_value(const json_t *a, const json_t *b)
{
    const char *unit = json_text(b, "unit");
    return spelling_same_value(json_text(a, "value"), json_text(b, "value")) &&
           (kin_fits(a, "unit", unit) || unit_same(json_text(a, "unit"), unit));
}

bool
twins_have_same_results(const json_t *a, const json_t *b)
{
    json_auto_t *pairs = shared_results(a, b);
    JSON_EACH (pair, pairs) {
        if (!twins_have_one_value(json_array_get(pair, 0), json_array_get(pair, 1))) {
            return false;
        }
    }
    const char *conclusion = json_text(view_of(a), "impression");
    return json_says(view_of(b), "impression", conclusion) &&
           (json_array_size(pairs) > 0 || conclusion[0] != '\0');
}

static enum twinship
compare_results(const json_t *a, const json_t *b)
{
    const char *specimen = json_text(b, "specimen");
    const bool has_one_kind =
        specimen_fits(specimen_of_text(text_view(specimen)),
                      specimen_of_text(text_view(json_text(a, "specimen"))));
    if (!has_one_kind) {
        return TWINS_NOT;
    }
    if (!twins_have_one_value(a, b)) {
        return TWINS_NEARLY;
    }
    if (!kin_fits(a, "specimen", specimen) || !kin_fits(a, "moment", json_text(b, "moment"))) {
        return TWINS_UNLIKE;
    }
    return json_says(a, "moment", json_text(b, "moment")) ? TWINS_CERTAIN : TWINS_DOUBTFUL;
}

/* ---- reports ---- */

static bool
is_only_typed(const json_t *entry)
{
    return !tables_has_upload(entry) && !kin_has_twin(entry);
}

/* An unreviewed table must not take a typed report back, nor an unreadable one hold it up. */
static bool
is_accepted_by_importer(const json_t *entry)
{
    const json_int_t obstacle = json_number(view_of(entry), "obstacle");
    return obstacle != ENTRY_UNREVIEWED && obstacle != ENTRY_NEEDS_HOST &&
           obstacle != ENTRY_UNREADABLE;
}

static bool
have_one_name(const json_t *a, const json_t *b)
{
    const char *name = json_text(view_of(b), "name");
    return kin_fits(view_of(a), "name", name) || name_same(json_text(view_of(a), "name"), name);
}

static enum twinship
compare_times(const json_t *a, const json_t *b)
{
    int64_t a_first, a_last, b_first, b_last;
    if (!identity_seconds(json_text(view_of(a), "examined_at"), &a_first, &a_last) ||
        !identity_seconds(json_text(view_of(b), "examined_at"), &b_first, &b_last)) {
        return TWINS_NOT;
    }
    if (worklist_has_several_draws(view_of(a)) || worklist_has_several_draws(view_of(b))) {
        return TWINS_UNLIKE;
    }
    const bool are_apart = a_first - b_last > APART_S_MAX || b_first - a_last > APART_S_MAX;
    return are_apart ? TWINS_DOUBTFUL : TWINS_CERTAIN;
}

enum twinship
twins_compare(const json_t *a, const json_t *b)
{
    if (is_only_typed(a) == is_only_typed(b) || !kin_may_be_twins(a, b) ||
        !have_one_name(a, b) || !is_accepted_by_importer(a) || !is_accepted_by_importer(b)) {
        return TWINS_NOT;
    }

    size_t numbers = 0;
    const enum twinship by_time = compare_times(a, b);
    enum twinship least = by_time;
    json_auto_t *pairs = shared_results(a, b);
    JSON_EACH (pair, pairs) {
        struct printed_number number;
        const json_t *one = json_array_get(pair, 0);
        const enum twinship own = compare_results(one, json_array_get(pair, 1));
        least = own < least ? own : least;
        numbers += own > TWINS_NEARLY && reading_value(json_text(one, "value"), "", &number);
    }
    const bool is_other_draw = least == TWINS_NEARLY && by_time != TWINS_CERTAIN;
    return numbers >= SHARED_NUMBERS_MIN && !is_other_draw ? least : TWINS_NOT;
}

bool
twins_can_merge(const json_t *draft, const json_t *other)
{
    const char *cell;
    json_t *unused;
    json_object_foreach(json_object_get(draft, "edits"), cell, unused)
    {
        if (!text_is_any(text_view(cell), "resident_card|name|examined_at|reported_at")) {
            return false;
        }
    }
    return !json_flag(draft, "issued") && json_object_get(draft, "later") == NULL &&
           twins_compare(draft, other) >= TWINS_DOUBTFUL;
}
