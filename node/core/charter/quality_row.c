#include "node/core/charter/quality_row.h"

#include "proto/base.h"
#include "proto/list.h"

struct round_list
quality_rounds(const Hr__QualityRow *quality)
{
    if (quality == NULL) {
        return (struct round_list){0};
    }
    return quality->n_local_rounds > 0
               ? (struct round_list){quality->local_rounds, quality->n_local_rounds}
               : (struct round_list){quality->rounds, quality->n_rounds};
}

const char *
quality_item(const char *item)
{
    return item + text_begins_any(text_view(item), LOCAL_ROW_PREFIX);
}

bool
charter_has_round(const Hr__QualityRow *quality, const Hr__Round *round)
{
    const struct round_list rounds = quality_rounds(quality);
    for (size_t i = 0; i < rounds.count; i++) {
        if (strcmp(rounds.at[i]->organiser, round->organiser) == 0 &&
            strcmp(rounds.at[i]->date, round->date) == 0 &&
            rounds.at[i]->passed == round->passed) {
            return true;
        }
    }
    return false;
}

const Hr__Round *
quality_last_round(const Hr__QualityRow *quality, const char *organiser, const char *date)
{
    const Hr__Round *last = NULL;
    const struct round_list rounds = quality_rounds(quality);
    for (size_t i = 0; i < rounds.count; i++) {
        const Hr__Round *round = rounds.at[i];
        if ((organiser == NULL || strcmp(round->organiser, organiser) == 0) &&
            strcmp(round->date, date) <= 0 &&
            (last == NULL || strcmp(round->date, last->date) >= 0)) {
            last = round;
        }
    }
    return last;
}

bool
organiser_is_local(const char *organiser)
{
    return text_is_any(text_view(organiser), "city|county|consortium");
}

const char *
organiser_title(const char *organiser)
{
    static const char *const titles[][2] = {
        {"national", N_("the national centre")},
        {"provincial", N_("the provincial centre")},
        {"city", N_("the city's centre")},
        {"county", N_("the county's centre")},
        {"consortium", N_("the consortium's leading hospital")}};
    const char *title = list_label(titles, sizeof titles / sizeof *titles, organiser, NULL);
    assert(title != NULL);
    return title;
}
