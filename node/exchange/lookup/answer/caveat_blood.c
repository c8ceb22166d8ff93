/* lookup/answer/caveat_blood.c: the caveats of blood groups and antibody screens. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/caveat_parts.h"
#include "node/exchange/lookup/cautions.h"

uint32_t
caveat_blood_traits(const Hr__Answer__Result *result)
{
    if (result->row == NULL || result->row->blood_traits == 0 || result->paper ||
        caveat_is_void(result) ||
        result->row->place == HR__ANSWER__ROW__PLACE__reported_earlier) {
        return 0;
    }
    return result->row->blood_traits;
}

void
caveat_add_other_group(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                       const Hr__Answer__Result *result)
{
    const uint32_t traits = caveat_blood_traits(result);
    const Hr__Answer__Result *differing = NULL;
    bool is_repeated = false;
    for (size_t i = 0; traits != 0 && i < answer->n_results; i++) {
        const Hr__Answer__Result *other = answer->results[i];
        is_repeated |=
            caveat_blood_traits(other) == traits && other->examined_ms > result->examined_ms;
        if (caution_groups_differ(caveat_blood_traits(other), traits)) {
            keep_newest(&differing, other);
        }
    }

    /* An old result needs no caveat if a newer one with the same blood group carries it. */
    if (differing == NULL || (is_repeated && (result->older || result->row->remeasured))) {
        return;
    }

    /* Both results get the same sentence, so that a page prints it once. */
    const bool is_later = result->examined_ms > differing->examined_ms ||
                          (result->examined_ms == differing->examined_ms &&
                           traits > caveat_blood_traits(differing));
    const Hr__Answer__Result *first = is_later ? differing : result,
                             *second = is_later ? result : differing;

    caveat_add(list, CAVEAT_KIND_groups_differ,
               _("BLOOD GROUPS DIFFER: %s on %.10s at %s, but %s on %.10s at %s; determine the "
                 "group again before a transfusion"),
               item_of(first)->value, first->row->report->examined_at, first->issuer_name,
               item_of(second)->value, second->row->report->examined_at, second->issuer_name);
    list->lasts = true;
}

void
caveat_add_opposing(struct caveat_list *list, const Hr__Answer__Critical *other)
{
    if (other == NULL) {
        return;
    }
    caveat_add(list, CAVEAT_KIND_contradicted,
               _("A result under another name DISAGREES: %s %s on %.10s at %s; clarify this "
                 "before a transfusion"),
               other->name, other->value, other->examined_at, other->issuer_name)
        ->see_all = true;
    list->lasts = true;
}
