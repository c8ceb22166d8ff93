#include "node/results/clinical/culture.h"

#include "node/core/vocabulary/vocabulary.h"
#include "node/results/clinical/limits.h"
#include "node/results/clinical/reading.h"
#include "node/results/clinical/span.h"

/* ---- items ---- */

static int
compare_code(const void *code, const void *row)
{
    return strcmp(code, ((const struct micro_row *)row)->code);
}

static const struct micro_row *
row_of(const char *code)
{
    static const struct micro_row unlisted = {.role = MICRO_NONE, .any_specimen = true};
    const struct micro_row *row =
        bsearch(code, vocabulary_micro_rows, vocabulary_micro_count, sizeof *row, compare_code);
    return row != NULL ? row : &unlisted;
}

enum micro_role
culture_role(const char *code)
{
    return row_of(code)->role;
}

bool
culture_takes_any_specimen(const char *code)
{
    return row_of(code)->any_specimen;
}

bool
culture_is_item(const char *code)
{
    const enum micro_role role = culture_role(code);
    return role != MICRO_NONE && role != MICRO_STAIN;
}

/* ---- values ---- */

bool
isolate_is_named(struct view text)
{
    char name[120];
    text_show(text, name, sizeof name);
    return clinical_is_growth(name) && !text_has_any(text, vocabulary_microbiology) &&
           !text_has_any(text, "细菌|抗菌|菌素|bacteria") &&
           (text_has_any(text,
                         "菌|酵母|曲霉|支原体|脲原体|aureus|philus|pneumoniae|neisseria") ||
            (clinical_is_positive(name) &&
             !text_has_any(text, "阳|+|±|检|见|positive|reactive")));
}

bool
isolate_begins(const char *value)
{
    const struct view whole = text_view(value);
    const size_t count = span_before_any(whole, "(|（|,|，|;|；");
    return isolate_is_named((struct view){whole.bytes, count});
}

bool
isolate_is_identified(const char *value)
{
    return isolate_begins(value) && !text_has_any(text_view(value), vocabulary_gram);
}

bool
culture_is_conditional(const char *value)
{
    struct view text = text_trim(text_view(value));
    text.count -= text_ends_any(text, "。");
    return text_begins_any(text, "如|若|一旦") > 0 && text_begins_any(text, "如下|若干") == 0 &&
           !text_has_any(text, "。|;|；|\n");
}

bool
culture_states_growth(const char *value)
{
    return isolate_begins(value) ||
           (text_has(text_view(value), "生长") && clinical_is_positive(value) &&
            !culture_is_conditional(value));
}

/* ---- rows ---- */

static bool
has_rating_flag(const Hr__Item *item)
{
    return item->n_flags > 0 && reading_is_susceptibility(text_view(item->flags[0]));
}

bool
culture_has_value(const Hr__Item *item)
{
    return item->value[0] != '\0' || has_rating_flag(item);
}

bool
isolate_is_susceptibility(const Hr__Item *item)
{
    return culture_role(item->code) == MICRO_DRUG || has_rating_flag(item) ||
           reading_is_susceptibility(text_view(item->value));
}

bool
culture_is_drug(const Hr__Item *item)
{
    const struct view name = text_view(item->name);
    return isolate_is_susceptibility(item) || text_has_any(name, vocabulary_resistance) ||
           (item->organism[0] != '\0' && text_has_any(name, vocabulary_drug));
}

bool
culture_has_row(const Hr__Item *item)
{
    const bool names_culture = text_has_any(text_view(item->name), vocabulary_culture);
    return culture_is_item(item->code) || item->organism[0] != '\0' || culture_is_drug(item) ||
           (names_culture && clinical_is_positive(item->value));
}

bool
culture_is_count(const char *text)
{
    return text[0] != '\0' && text_is_made_of(text_view(text), vocabulary_colony_count);
}

bool
culture_is_stain(const Hr__Item *item)
{
    const struct view name = text_view(item->name);
    return culture_role(item->code) == MICRO_STAIN ||
           (text_has_any(name, vocabulary_stain) &&
            !text_has_any(name, vocabulary_microbiology));
}

const char *
culture_child_number(const Hr__Item *item)
{
    const char *mark = strstr(item->sub_id, CULTURE_CHILD_MARK);
    return mark == NULL ? "" : mark + strlen(CULTURE_CHILD_MARK);
}

/* ---- findings ---- */

const char *
culture_organism(const Hr__Item *finding)
{
    if (!clinical_is_growth(finding->value)) {
        return "";
    }
    return finding->organism[0] != '\0' ? finding->organism : finding->value;
}

/* Return whether the report has susceptibility tests for the organism in `item`.  A test that
 * names no organism belongs to the positive row directly above it. */
static bool
has_drugs(const Hr__Report *report, const Hr__Item *item)
{
    const char *organism = culture_organism(item);
    for (size_t i = 0; organism[0] != '\0' && i < report->n_items; i++) {
        const Hr__Item *drug = report->items[i];
        const bool follows = i > 0 && report->items[i - 1] == item &&
                             drug->organism[0] == '\0' &&
                             text_has_any(text_view(drug->name), vocabulary_drug);
        if ((follows || strcmp(drug->organism, organism) == 0) &&
            isolate_is_susceptibility(drug)) {
            return true;
        }
    }
    return false;
}

bool
culture_is_finding(const Hr__Report *report, const Hr__Item *item)
{
    const struct view value = text_view(item->value);
    if (value.count == 0 || text_is_decimal(value) || isolate_is_susceptibility(item)) {
        return false;
    }

    /* A test for a resistance mechanism, such as ESBL, may carry the same code as its
     * culture. */
    const bool is_mechanism = culture_is_drug(item) && !isolate_begins(item->value);
    if (culture_is_item(item->code)) {
        return !is_mechanism || item->organism[0] == '\0' ||
               culture_role(item->code) == MICRO_SCREEN;
    }
    if (is_mechanism || culture_is_stain(item) || culture_is_count(item->value) ||
        culture_is_conditional(item->value)) {
        return false;
    }
    if (text_is(value, item->organism)) {
        return true;
    }

    const bool is_positive =
        isolate_begins(item->value) ||
        (text_has_any(value, vocabulary_verdict) && clinical_is_positive(item->value));
    if (text_has_any(text_view(item->name), vocabulary_culture)) {
        return is_positive || text_has_any(value, vocabulary_no_growth);
    }

    const bool describes_isolate = item->code[0] == '\0' && item->organism[0] != '\0';
    return is_positive && !describes_isolate && has_drugs(report, item);
}

bool
culture_is_result(const Hr__Report *report, const Hr__Item *item)
{
    return culture_is_item(item->code) || culture_is_finding(report, item);
}

const char *
culture_bottle_named(const char *text)
{
    const struct view view = text_view(text);
    const bool is_aerobic =
        text_has_any(view, "需氧| aerobic|(aerobic") || text_begins_any(view, "aerobic") > 0;
    if (is_aerobic == text_has_any(view, "厌氧|anaerobic")) {
        return "";
    }
    return is_aerobic ? "需氧" : "厌氧";
}

const char *
culture_bottle(const Hr__Item *item)
{
    /* Search the value only if it reads like a bottle's result, because an organism's name,
     * such as 厌氧消化链球菌, may contain "anaerobic" too. */
    const bool value_counts = text_has_any(text_view(item->value), "瓶|培养|无|未");
    const char *const texts[] = {item->name, item->method, value_counts ? item->value : ""};
    const char *bottle = "";
    for (size_t i = 0; bottle[0] == '\0' && i < sizeof texts / sizeof *texts; i++) {
        bottle = culture_bottle_named(texts[i]);
    }
    return bottle;
}

void
culture_note_bottle(struct report_arena *arena, Hr__Item *item, const char *title)
{
    const char *bottle = culture_bottle_named(title);
    if (bottle[0] != '\0' && culture_bottle(item)[0] == '\0') {
        item->method =
            report_join(arena, item->method, " ", report_text(arena, text_view(bottle)));
    }
}
