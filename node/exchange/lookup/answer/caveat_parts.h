/* lookup/answer/caveat_parts.h: what the files share that make the caveats of one result. */
#ifndef NODE_LOOKUP_CAVEAT_PARTS_H
#define NODE_LOOKUP_CAVEAT_PARTS_H

#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/results/clinical/unit_text.h"

static inline bool
equals(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

static inline const Hr__Item *
item_of(const Hr__Answer__Result *result)
{
    assert(result->row != NULL);
    return result->row->report->items[0];
}

/* Return the analyte by which the daemon has assessed a result.  A wrongly mapped result does
 * not have that of its item. */
static inline struct view
analyte_of(const Hr__Answer__Result *result)
{
    const bool is_other_test = result->row->fit == HR__ANSWER__ROW__FIT__other_test;
    return view_or(text_view(result->row->analyte),
                   text_view(is_other_test ? "" : result->item));
}

static inline bool
has_corrected_status(const Hr__Answer__Result *result)
{
    return equals(result->status, "corrected") || equals(result->status, "amended");
}

static inline const char *
issuer_of(struct caveat_list *list, const Hr__Answer__Result *result)
{
    return caveat_hospital(
        list->memory, result->issuer_name[0] != '\0' ? result->issuer_name : result->issuer,
        result->issuer_telephone);
}

/* Return a text such as "5.9 mmol/L H", or `otherwise` if the row has no value. */
static inline const char *
item_value(struct caveat_list *list, const Hr__Item *item, const char *otherwise)
{
    const char *flag = item->n_flags == 0 || equals(item->flags[0], "N") ? "" : item->flags[0];
    size_t bytes =
        strlen(item->value) + strlen(unit_text(item->unit)) + strlen(flag) + sizeof "× ";
    char *out = item->value[0] == '\0' ? NULL : pb_take(list->memory, bytes);
    if (out == NULL) {
        return otherwise;
    }
    snprintf(out, bytes, "%s%s%s%s%s", item->value, unit_gap(item->unit), unit_text(item->unit),
             flag[0] == '\0' ? "" : " ", flag);
    return out;
}

static inline const char *
value_of(struct caveat_list *list, const Hr__Answer__Result *result)
{
    return item_value(list, item_of(result), result->row->report->impression);
}

static inline void
keep_newest(const Hr__Answer__Result **newest, const Hr__Answer__Result *candidate)
{
    if (*newest == NULL || candidate->examined_ms > (*newest)->examined_ms) {
        *newest = candidate;
    }
}

/* ---- caveat_newer.c ---- */

/* Of the later results of the same test, the newest of each kind.  Each may be NULL. */
struct successors {
    const Hr__Answer__Result *opened, *critical, *unopened, *recheck;
};

struct successors caveat_find_successors(const Hr__Answer__Lookup *answer,
                                         const Hr__Answer__Result *result);
/* A paper report never counts as rechecked, because it does not say which value is critical. */
bool caveat_successors_recheck(const Hr__Answer__Result *result, struct successors newer);
bool caveat_is_of_laboratory(const Hr__Answer__Result *result);
void caveat_add_newer(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                      const Hr__Answer__Result *result, struct successors newer);
void caveat_add_later_readings(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                               const Hr__Answer__Result *result);

/* ---- caveat_blood.c ---- */

uint32_t caveat_blood_traits(const Hr__Answer__Result *result);
void caveat_add_opposing(struct caveat_list *list, const Hr__Answer__Critical *other);

/* ---- caveat_recall.c ---- */

/* Say which other reports tell of the value, and for whom it was made. */
void caveat_add_relations(struct caveat_list *list, const Hr__Answer__Row *row);

/* Say how the issuer has corrected or withdrawn the result, and when it was withdrawn. */
void caveat_add_recall(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                       const Hr__Answer__Result *result);

/* ---- caveat_visit.c ---- */

void caveat_add_acceptance(struct caveat_list *list, const Hr__Answer__Result *result);

#endif
