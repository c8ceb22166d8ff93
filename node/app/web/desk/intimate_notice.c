#include "node/app/web/desk/intimate_notice.h"

#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/results/import/codes/intimate.h"

static bool
is_intimate(const struct lookup_told *told, const Hr__Answer__Correction *correction)
{
    const unsigned specialties = told->answer->specialties;
    const struct hr_item *item = policy_set_item(told->policy, correction->item);
    const struct view name =
        item != NULL ? rule_view(item->name_zh) : text_view(correction->name);
    return intimate_study(specialties, name) ||
           intimate_text(specialties, text_view(correction->used_value)) ||
           intimate_text(specialties, text_view(correction->new_value));
}

static bool
must_be_shown(const Hr__Answer__Lookup *lookup, const Hr__Answer__Correction *correction,
              const char *person)
{
    for (size_t i = 0; correction->item[0] != '\0' && i < lookup->n_items; i++) {
        if (strcmp(lookup->items[i]->item, correction->item) == 0) {
            return true;
        }
    }

    const bool is_hers = person[0] != '\0' && strcmp(correction->person, person) == 0;
    return correction->critical || (is_hers && strcmp(correction->outcome, "recognized") == 0);
}

/* One notice tells of all corrections of a report. */
static bool
is_withheld(const struct lookup_told *told, const Hr__Answer__Correction *lead,
            const char *person)
{
    bool has_intimate = false;
    for (size_t i = 0; i < told->answer->n_corrections; i++) {
        const Hr__Answer__Correction *correction = told->answer->corrections[i];
        if (!caveat_shares_notice(correction, lead)) {
            continue;
        }
        if (must_be_shown(told->answer, correction, person)) {
            return false;
        }
        has_intimate |= is_intimate(told, correction);
    }
    return has_intimate;
}

static struct caveat *
copy_with_text(const struct caveat *caveat, const char *text)
{
    const size_t bytes = strlen(text) + 1;
    struct caveat *copy = xmalloc(sizeof *copy + bytes);
    *copy = *caveat;
    copy->next = NULL;
    memcpy(copy->text, text, bytes);
    return copy;
}

struct caveat *
intimate_notice_shown(const struct order_answer *answer, const struct caveat *caveat,
                      const char *person)
{
    const Hr__Answer__Lookup *lookup = answer->told.answer;
    const Hr__Answer__Correction *lead =
        caveat->acknowledge == NULL ? NULL : caveat_correction_of(lookup, caveat->acknowledge);
    if (lead == NULL || lookup->all || !is_withheld(&answer->told, lead, person)) {
        return copy_with_text(caveat, caveat->text);
    }

    struct caveat *shown =
        copy_with_text(caveat, _("A report that was used here has been CORRECTED or WITHDRAWN. "
                                 "Read it under \"All reports\"."));
    shown->notice = shown->acknowledge = NULL;
    shown->see_all = true;
    return shown;
}
