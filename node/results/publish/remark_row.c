#include "node/results/publish/remark_row.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/results/clinical/finding.h"
#include "node/results/clinical/span.h"
#include "node/results/clinical/table.h"
#include "proto/remark.h"

bool
remark_row_is_named(const Hr__Item *item)
{
    struct view name = text_view(item->name);
    name.count -= text_ends_any(name, ":|：|1|2|3");
    return item->code[0] == '\0' && text_ends_any(name, vocabulary_remark_row) > 0;
}

static bool
is_of_blood_count(const Hr__Item *item)
{
    struct clinical_item known;
    return clinical_find(NULL, item->code, &known) && text_is(known.family, "blood_count");
}

static bool
describes_film(const Hr__Report *report, const Hr__Item *item)
{
    if (item->code[0] != '\0') {
        return text_is_any(text_view(item->code),
                           "LAB.SMEAR|LAB.SMEAR.WBC|LAB.SMEAR.RBC|LAB.SMEAR.PLT");
    }

    const bool is_named = text_has_any(text_view(item->name), vocabulary_film_row);
    for (size_t i = 0; is_named && i < report->n_items; i++) {
        if (is_of_blood_count(report->items[i])) {
            return true;
        }
    }
    return false;
}

/* Return whether each clause is routine, or calls its cells absent or normal. */
static bool
is_normal_film(struct view text)
{
    while (text.count > 0) {
        const struct view clause = span_cut(&text, SPAN_CLAUSE_ENDS);
        const bool is_normal = text_has_any(clause, vocabulary_normal_film) &&
                               !text_has_any(clause, vocabulary_not_normal_film);
        if (!is_normal && !remark_is_harmless(clause)) {
            return false;
        }
    }
    return true;
}

bool
remark_row_objects(const Hr__Report *report, const Hr__Item *item)
{
    const struct view value = text_trim(text_view(item->value));
    if (text_is_decimal(value) || strcmp(report->kind, "laboratory") != 0) {
        return false;
    }
    const bool is_film = describes_film(report, item);
    if (!is_film && !remark_row_is_named(item)) {
        return false;
    }

    /* The importer has copied a condition that it knows to the results of the same tube. */
    const bool is_copied = strstr(item->specimen_state, item->value) != NULL;
    return !is_copied && !finding_is_negative(value) && !remark_is_harmless(value) &&
           !text_is_made_of(value, vocabulary_ordinary_look) &&
           !(is_film && is_normal_film(value));
}
