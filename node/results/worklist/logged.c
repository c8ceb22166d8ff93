#include "node/results/worklist/logged.h"

#include "node/results/worklist/review.h"
#include "proto/json/json_set.h"

static json_t *
results_of(const json_t *entry)
{
    return json_object_get(json_object_get(entry, "view"), "results");
}

/* Return the one of `results` that has the name, value and unit of `result`, or NULL. */
static const json_t *
find_equal(const json_t *results, const json_t *result)
{
    JSON_EACH (one, results) {
        if (json_says(one, "name", json_text(result, "name")) &&
            json_says(one, "value", json_text(result, "value")) &&
            json_says(one, "unit", json_text(result, "unit"))) {
            return one;
        }
    }
    return NULL;
}

/* An opt-out hides nothing from the clinic itself. */
static bool
is_open_in_log(const json_t *entry, const json_t *result)
{
    JSON_EACH (logged, json_object_get(entry, "stands")) {
        if (json_says(logged, "name", json_text(result, "name"))) {
            return true;
        }
    }
    return json_flag(json_object_get(entry, "unshared"), json_text(result, "name"));
}

bool
logged_is_restricted(const json_t *entry, const json_t *result)
{
    return json_flag(result, "restricted") ||
           (json_flag(entry, "restricted") && !is_open_in_log(entry, result));
}

void
logged_follow(json_t *entry)
{
    /* The log does not hold this version yet. */
    if (json_flag(entry, "missing") || json_flag(entry, "resend") ||
        json_says(entry, "outcome", "queued")) {
        json_object_del(entry, "stands");
    }

    const json_t *stands = json_object_get(entry, "stands");
    const bool is_comparable =
        stands != NULL && json_flag(entry, "published") && !json_flag(entry, "opted_out");
    JSON_EACH (result, results_of(entry)) {
        if (is_comparable && json_has_text(result, "value") &&
            !json_flag(result, "is_vacant") && !logged_is_restricted(entry, result) &&
            find_equal(stands, result) == NULL) {
            json_set_flag(json_object_in(entry, "ceded"), json_text(result, "name"), true);
        }
    }
    json_object_set_new(entry, "revision",
                        json_sprintf("%lld.%zu", json_number(entry, "changed"),
                                     json_object_size(json_object_get(entry, "ceded"))));
}

/* The name of the order, the report's texts and the importer's warnings may say what was
 * tested. A text without a cell gets no box, so saving the form cannot empty it. */
static void
hide_texts(json_t *view)
{
    static const char *const texts[] = {"findings", "impression"};
    json_object_del(view, "service");
    json_object_del(view, "warnings");
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        json_set_text(view, texts[i], "");
        for (long long slot = 0; slot < json_number(view, "slot_count"); slot++) {
            json_object_del(json_object_get(view, "cells"),
                            worklist_cell_name(texts[i], slot).text);
        }
    }
}

void
logged_show(json_t *entry, bool any_report)
{
    json_t *view = json_object_get(entry, "view"), *shown = json_array();
    const bool is_published = json_flag(entry, "published");
    const bool is_restricted = json_flag(entry, "restricted") || json_flag(view, "restricted");
    json_set_flag(view, "restricted", is_restricted);
    if (is_published) {
        json_object_clear(json_object_get(view, "mistakes"));
    }

    bool hides = is_published && is_restricted;
    json_auto_t *own = json_object();
    JSON_EACH (result, results_of(entry)) {
        if (json_flag(json_object_get(entry, "ceded"), json_text(result, "name"))) {
            continue;
        }
        json_set_flag(own, json_text(result, "name"), true);
        const bool is_hidden = logged_is_restricted(entry, result) &&
                               (is_published || worklist_stands(entry, result));
        hides |= is_hidden;
        json_array_append(shown, is_hidden ? NULL : result);
        if (is_hidden && (json_flag(result, "is_void") || json_flag(view, "withdraws"))) {
            json_array_append_new(json_array_in(view, "hidden_voids"),
                                  json_pack("{s:O}", "at", json_object_get(result, "at")));
        }
    }
    json_set_flag(view, "hides", hides);
    if (hides) {
        hide_texts(view);
    }

    const bool shows_log =
        any_report && json_flag(entry, "issued") && !json_flag(view, "withdraws");
    JSON_EACH (logged, shows_log ? json_object_get(entry, "stands") : NULL) {
        if (!json_flag(own, json_text(logged, "name"))) {
            json_set_flag(logged, "is_logged", true);
            json_array_append(shown, logged);
        }
    }
    json_object_set_new(view, "results", shown);
}
