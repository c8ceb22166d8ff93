#include "node/exchange/order/danger.h"

#include "node/exchange/lookup/age.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/answered.h"
#include "node/exchange/order/other_reports.h"

enum { NOTABLE_DAYS = 7 };

static bool
is_current(const struct order_row *r)
{
    return r->opened && !r->result->own && !r->result->paper && !r->void_value &&
           !r->caveats->rechecked;
}

enum danger
danger_of_row(const struct order_values *a, const struct order_row *r)
{
    if ((r->causes & CAUSE_GROUPS_DIFFER) != 0) {
        return DANGER_GRAVE;
    }

    const bool is_grave = (r->causes & (CAUSE_CRITICAL | CAUSE_CHANGED)) != 0 &&
                          order_is_within(a, r->at_ms, AGE_GREY_DAYS);
    /* The ward knows of an abnormal value that it monitors. */
    const bool is_notable = (r->abnormal || r->in_words) && !r->result->monitoring &&
                            order_is_within(a, r->at_ms, NOTABLE_DAYS);
    if ((!is_grave && !is_notable) || !is_current(r)) {
        return DANGER_NONE;
    }
    /* Look for a recheck in `a` too.  It may be another network's answer, which the row's
     * caveats do not reflect. */
    if (r->result->row != NULL && !r->caveats->lasts &&
        caveat_is_rechecked(a->lookup, r->result)) {
        return DANGER_NONE;
    }
    return is_grave ? DANGER_GRAVE : DANGER_NOTABLE;
}

static bool
is_of_current_draw(const struct line *l, const struct order_row *other)
{
    LINE_ENTRIES (e, l) {
        if (rows_same_draw(e->row, other) && is_current(e->row)) {
            return true;
        }
    }
    return false;
}

/* Return whether the line has a reliable value that is related to `other`, and at least as
 * new. */
static bool
has_newer_relative(const struct line *l, const struct order_row *other)
{
    LINE_ENTRIES (e, l) {
        const struct order_row *r = e->row;
        const bool is_value = r->details->counts_as_recheck && !r->in_words;
        if (is_value && r->at_ms >= other->at_ms && items_are_related(r->item, other->item)) {
            return true;
        }
    }
    return false;
}

/* Within a week, only a recheck of the same assay ends a value's danger.  After that, a newer
 * value of a related test can end it too. */
enum danger
danger_of_other(const struct order_values *a, const struct line *l, const struct order_row *r)
{
    if (!result_is_other_assay(r->result)) {
        return DANGER_NONE;
    }
    const bool is_over = !order_is_within(a, r->at_ms, NOTABLE_DAYS) &&
                         has_newer_relative(l, r) && !is_of_current_draw(l, r);
    return is_over ? DANGER_NONE : danger_of_row(a, r);
}

bool
danger_is_related(const struct order_values *a, const struct line *l,
                  const struct order_row *critical)
{
    bool is_related = false;
    LINE_PARTS (part, l) {
        is_related |= part->item != NULL && items_are_related(part->item, critical->item);
    }
    return is_related && !has_newer_relative(l, critical) &&
           order_is_within(a, critical->at_ms, LOOKUP_LISTED_DAYS);
}

bool
danger_is_beside(const struct order_values *a, const struct line *l,
                 const struct order_row *critical)
{
    if (is_of_current_draw(l, critical)) {
        return order_is_within(a, critical->at_ms, AGE_GREY_DAYS);
    }
    return danger_is_related(a, l, critical) ||
           (line_is_unknown(l) && order_is_within(a, critical->at_ms, LOOKUP_LISTED_DAYS));
}

static bool
is_in_scope(const struct order_row *row, enum danger_scope scope)
{
    return scope == DANGERS_ALL || !row->known;
}

enum danger
danger_of_line(const struct order_values *a, const struct line *l, enum danger_scope scope)
{
    ROWS_EACH (r, a->unresolved) {
        if (!r->of_own_ward && is_in_scope(r, scope) && danger_is_beside(a, l, r)) {
            return DANGER_GRAVE;
        }
    }
    enum danger worst = DANGER_NONE;
    LINE_ENTRIES (e, l) {
        const enum danger danger = danger_of_row(a, e->row);
        if (danger > worst && is_in_scope(e->row, scope)) {
            worst = danger;
        }
    }
    for (size_t i = 0; i < l->other_count; i++) {
        const enum danger danger = danger_of_other(a, l, l->others[i].row);
        if (danger > worst && is_in_scope(l->others[i].row, scope)) {
            worst = danger;
        }
    }
    return worst;
}
