#include "node/exchange/lookup/answer/other_assays.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/exchange/lookup/answer/description.h"
#include "node/exchange/lookup/answer/value_alarm.h"
#include "node/exchange/lookup/entries.h"
#include "node/results/clinical/limits.h"

enum { CHINA_OFFSET_MS = 8 * 3600 * 1000 };

/* A bedside device often prints no interval, and may then flag every value as normal.  The
 * usual interval of its analyte judges such a value. */
static enum value_rating
rating_of(const struct lookup *lookup, const struct value *value)
{
    const bool has_interval = strpbrk(clinical_reference(value->item), "0123456789") != NULL;
    if (has_interval || value->assessed.rating == RATING_ABNORMAL) {
        return value->assessed.rating;
    }

    const struct clinical_table table = {charter_clinical_rows(lookup->place.charter)};
    char code[CODE_CHARS_MAX + 1];
    struct clinical_item analyte;
    text_show(value->assessed.analyte, code, sizeof code);
    if (!clinical_find(&table, code, &analyte)) {
        return value->assessed.rating;
    }

    const enum clinical_usual usual =
        clinical_compare_usual(&analyte, value->leaf->report, value->item);
    if (usual == CLINICAL_USUAL_UNKNOWN) {
        return value->assessed.rating;
    }
    return usual == CLINICAL_USUAL_INSIDE ? RATING_NORMAL : RATING_ABNORMAL;
}

/* Append `assay`, unless the arena is exhausted, in which case the whole answer fails. */
static void
append(struct lookup *lookup, Hr__Answer__Assay assay, Hr__Answer__Lookup *answer)
{
    Hr__Answer__Assay *copy = pb_take(&lookup->memory, sizeof *copy);
    if (copy != NULL && lookup->memory.trouble == STATUS_OK) {
        *copy = assay;
        answer->assays[answer->n_assays++] = copy;
    }
}

static bool
follows_critical(const struct values *all, const struct value *value)
{
    for (const struct value *other = all->at; other < all->at + all->count; other++) {
        if (other->assessed.critical && other->examined_ms < value->examined_ms &&
            view_equal(other->assessed.analyte, value->assessed.analyte)) {
            return true;
        }
    }
    return false;
}

static void
list_value(const struct values *all, const struct value *value, Hr__Answer__Lookup *answer)
{
    /* An unmapped value is compared by its name (unseen.h). */
    if (!leaf_may_have_assay(value->leaf) || value->item->code[0] == '\0' ||
        value_is_void(value)) {
        return;
    }

    /* A blood gas is no row, so only this list can tell which value has ended an alarm. */
    const enum value_rating rating = rating_of(all->lookup, value);
    const bool is_news = rating != RATING_NORMAL || follows_critical(all, value);
    if (!is_news || value_has_recheck(all, value)) {
        return;
    }

    Hr__Answer__Assay assay = HR__ANSWER__ASSAY__INIT;
    assay.value = value_may_show(all->lookup, value)
                      ? description_of_value(all->lookup, value)
                      : description_of_report(all->lookup, &value->leaf->c);
    assay.analyte = value_analyte(all->lookup, value);
    assay.examined_ms = value->examined_ms;
    assay.abnormal = rating == RATING_ABNORMAL;
    append(all->lookup, assay, answer);
}

static bool
is_unread_assay(const struct lookup_leaf *leaf, size_t asked)
{
    return leaf->report == NULL && item_set_has(&leaf->use.assays, asked) &&
           entries_is_shared(&leaf->c, leaf);
}

void
other_assays_list(const struct values *all, Hr__Answer__Lookup *answer)
{
    struct lookup *lookup = all->lookup;
    size_t room = all->count + lookup->question.item_count + 1;
    for (size_t i = 0; i < lookup->leaf_count; i++) {
        room += lookup->leaves[i].report == NULL && leaf_may_have_assay(&lookup->leaves[i])
                    ? lookup->question.item_count
                    : 0;
    }
    answer->assays = pb_take(&lookup->memory, room * sizeof *answer->assays);
    if (answer->assays == NULL) {
        return;
    }

    for (size_t i = 0; i < all->count; i++) {
        list_value(all, &all->at[i], answer);
    }

    for (struct lookup_leaf *leaf = lookup->leaves; leaf < lookup->leaves + lookup->leaf_count;
         leaf++) {
        for (size_t i = 0; i < lookup->question.item_count; i++) {
            if (is_unread_assay(leaf, i)) {
                Hr__Answer__Assay assay = HR__ANSWER__ASSAY__INIT;
                assay.value = description_of_report(lookup, &leaf->c);
                assay.asked = text_lend(lookup->question.items[i]);
                assay.examined_ms = (leaf->c.brief.day + INT64_C(1)) * DAY_MS - CHINA_OFFSET_MS;
                append(lookup, assay, answer);
            }
        }
    }
}

void
other_assays_add_unread(struct lookup *lookup, const char *asked, int64_t examined_ms,
                        Hr__Answer__Lookup *answer)
{
    Hr__Answer__Assay assay = HR__ANSWER__ASSAY__INIT;
    assay.asked = text_lend(asked);
    assay.examined_ms = examined_ms;
    append(lookup, assay, answer);
}
