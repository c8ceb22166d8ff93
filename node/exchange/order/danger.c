#include "node/exchange/order/danger.h"

#include "node/exchange/lookup/age.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/answered.h"
#include "node/exchange/order/other_reports.h"

enum { NOTABLE_DAYS = 7 };

static bool
is_current(const struct order_row *row)
{
    return row->opened && !row->result->own && !row->result->paper && !row->void_value &&
           !row->caveats->rechecked;
}

enum danger
danger_of_row(const struct order_values *values, const struct order_row *row)
{
    if ((row->causes & CAUSE_GROUPS_DIFFER) != 0) {
        return DANGER_GRAVE;
    }

    const bool is_grave = (row->causes & (CAUSE_CRITICAL | CAUSE_CHANGED)) != 0 &&
                          order_is_within(values, row->at_ms, AGE_GREY_DAYS);

    /* The ward knows of an abnormal value that it monitors. */
    const bool is_notable = (row->abnormal || row->in_words) && !row->result->monitoring &&
                            order_is_within(values, row->at_ms, NOTABLE_DAYS);
    if ((!is_grave && !is_notable) || !is_current(row)) {
        return DANGER_NONE;
    }

    /* Look for a recheck in `values` too.  It may be another network's answer, which the row's
     * caveats do not reflect. */
    if (row->result->row != NULL && !row->caveats->lasts &&
        caveat_is_rechecked(values->lookup, row->result)) {
        return DANGER_NONE;
    }
    return is_grave ? DANGER_GRAVE : DANGER_NOTABLE;
}

static bool
is_of_current_draw(const struct line *line, const struct order_row *other)
{
    LINE_ENTRIES (entry, line) {
        if (rows_same_draw(entry->row, other) && is_current(entry->row)) {
            return true;
        }
    }
    return false;
}

/* Return whether the line has a reliable value that is related to `other`, and at least as
 * new. */
static bool
has_newer_relative(const struct line *line, const struct order_row *other)
{
    LINE_ENTRIES (entry, line) {
        const struct order_row *row = entry->row;
        const bool is_value = row->details->counts_as_recheck && !row->in_words;
        if (is_value && row->at_ms >= other->at_ms &&
            items_are_related(row->item, other->item)) {
            return true;
        }
    }
    return false;
}

/* Within a week, only a recheck of the same assay ends a value's danger.  After that, a newer
 * value of a related test can end it too. */
enum danger
danger_of_other(const struct order_values *values, const struct line *line,
                const struct order_row *row)
{
    if (!row_is_other_value(row)) {
        return DANGER_NONE;
    }
    const bool is_over = !order_is_within(values, row->at_ms, NOTABLE_DAYS) &&
                         has_newer_relative(line, row) && !is_of_current_draw(line, row);
    return is_over ? DANGER_NONE : danger_of_row(values, row);
}

bool
danger_is_related(const struct order_values *values, const struct line *line,
                  const struct order_row *critical)
{
    bool is_related = false;
    LINE_PARTS (part, line) {
        is_related |= part->item != NULL && items_are_related(part->item, critical->item);
    }
    return is_related && !has_newer_relative(line, critical) &&
           order_is_within(values, critical->at_ms, LOOKUP_LISTED_DAYS);
}

bool
danger_is_beside(const struct order_values *values, const struct line *line,
                 const struct order_row *critical)
{
    if (is_of_current_draw(line, critical)) {
        return order_is_within(values, critical->at_ms, AGE_GREY_DAYS);
    }
    return danger_is_related(values, line, critical) ||
           (line_is_unknown(line) &&
            order_is_within(values, critical->at_ms, LOOKUP_LISTED_DAYS));
}

static bool
is_in_scope(const struct order_row *row, enum danger_scope scope)
{
    return scope == DANGERS_ALL || !row->known;
}

enum danger
danger_of_line(const struct order_values *values, const struct line *line,
               enum danger_scope scope)
{
    ROWS_EACH (row, values->unresolved) {
        if (row->source != ROW_OF_WARD && is_in_scope(row, scope) &&
            danger_is_beside(values, line, row)) {
            return DANGER_GRAVE;
        }
    }

    enum danger worst = DANGER_NONE;
    LINE_ENTRIES (entry, line) {
        const enum danger danger = danger_of_row(values, entry->row);
        if (danger > worst && is_in_scope(entry->row, scope)) {
            worst = danger;
        }
    }

    for (size_t i = 0; i < line->other_count; i++) {
        const enum danger danger = danger_of_other(values, line, line->others[i].row);
        if (danger > worst && is_in_scope(line->others[i].row, scope)) {
            worst = danger;
        }
    }
    return worst;
}
