#include "node/results/clinical/culture.h"

#include "node/core/vocabulary/vocabulary.h"
#include "node/results/clinical/limits.h"
#include "node/results/clinical/reading.h"

bool
culture_is_item(const char *code)
{
    return strstr(code, ".CULT") != NULL ||
           text_begins_any(text_view(code), "LAB.BACT.|LAB.FUNGUS.AST") > 0;
}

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
    return strcmp(item->code, "LAB.BACT.AST") == 0 || has_rating_flag(item) ||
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
    return text_has_any(name, vocabulary_stain) && !text_has_any(name, vocabulary_microbiology);
}

const char *
culture_child_number(const Hr__Item *item)
{
    const char *mark = strstr(item->sub_id, CULTURE_CHILD_MARK);
    return mark == NULL ? "" : mark + strlen(CULTURE_CHILD_MARK);
}
