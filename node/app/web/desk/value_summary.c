#include "node/app/web/desk/value_summary.h"

#include "node/app/web/desk/desk_part.h"

enum { NAMED_GAPS = 3 };

static bool
is_not_found(const struct line_part *part)
{
    return !part->shown && !part->has_lookalike && !part->goes_along &&
           (part->understood || part->supplement);
}

static bool
is_month_cut(const Hr__Answer__Lookup *lookup, const struct line *line)
{
    for (size_t i = 0; i < lookup->n_items; i++) {
        LINE_PARTS (part, line) {
            if (lookup->items[i]->month_cut &&
                order_lists(part->items, lookup->items[i]->item)) {
                return true;
            }
        }
    }
    return false;
}

void
value_summary_put_gaps(const struct desk *desk, const struct line *line)
{
    const struct phrase missing = phrase_parts(desk, line, is_not_found);
    size_t count = 0;
    LINE_PARTS (part, line) {
        count += is_not_found(part);
    }
    if (count > NAMED_GAPS && !desk->printed) {
        page_html(desk->p, _("<span class=gap title=\"%s\">No result for %zu tests</span> "),
                  missing.text, count);
    } else if (count > 0) {
        page_html(desk->p, _("<span class=gap>No result for %s</span> "), missing.text);
    }

    if (is_month_cut(desk->a->lookup, line)) {
        page_html(desk->p, "<span class=\"s v\">%s</span> ",
                  _("Some draws of the last 30 days are not shown"));
    }
}

static bool
is_plain(const struct glance_value *value)
{
    return value->place == GLANCE_FOLDED && value->row->succession != ROW_SUPERSEDED;
}

/* Return whether a value counts as normal only by the clinical table's usual interval, because
 * its report has neither an interval nor a flag. */
static bool
relies_on_usual_interval(const struct order_row *row)
{
    return row->reference[0] == '\0' && row->measured->n_flags == 0 &&
           text_is_decimal(text_view(row->value));
}

/* Return what may be said of the plain values.  "All" must not cover any other result. */
static const char *
words_of(const struct glance *glance)
{
    bool has_plain = false, has_others = false, has_unrated = false, has_gaps = false;
    GLANCE_EACH (value, glance) {
        const struct order_row *row = value->row;
        const bool is_shown = value->place != GLANCE_HIDDEN;
        has_plain |= is_plain(value);
        has_others |= is_shown && (row->abnormal || row->family_abnormal);
        has_others |= value->place == GLANCE_OPEN && row->side == SIDE_INSIDE;
        has_unrated |= value->place == GLANCE_OPEN || value->place == GLANCE_WORDS;
    }
    LINE_PARTS (part, glance->line) {
        has_gaps |= !part->shown;
    }

    if (!has_plain) {
        return _("Newer value exists");
    }
    if (has_others) {
        return _("Others within the reference interval");
    }
    if (has_unrated) {
        return _("Rated values within the reference interval");
    }
    if (glance->line->offer == OFFER_REPEAT) {
        return _("Within the reference interval at that time");
    }
    return has_gaps ? _("Tested values within the reference interval")
                    : _("All within the reference interval");
}

/* Name each further draw that has plain values, because the line names only its own.  The
 * `count` values that the summary has `named` have done so already. */
static void
put_other_draws(const struct desk *desk, const struct glance *glance,
                const struct order_row *const *named, size_t count)
{
    GLANCE_EACH (value, glance) {
        bool is_new = is_plain(value) && !glance_is_of_draw(glance->line, value->row);
        for (size_t i = 0; is_new && i < count; i++) {
            is_new = !rows_same_draw(named[i], value->row);
        }
        for (const struct glance_value *before = glance->at; is_new && before < value;
             before++) {
            is_new = !is_plain(before) || !rows_same_draw(before->row, value->row);
        }
        if (!is_new) {
            continue;
        }

        page_html(desk->p, "<span class=\"s v\">%s", _("partly of "));
        desk_source(desk, value->row);
        if (value->entry->role != ROLE_OFFERED && glance->line->lead != NULL) {
            page_html(desk->p, " <span class=tag>%s</span>",
                      desk_why_beside(glance->line, value->entry));
        }
        page_html(desk->p, "</span> ");
    }
}

void
value_summary_put(const struct desk *desk, const struct glance *glance)
{
    size_t abnormal = 0, overflow = 0;
    bool is_by_usual_interval = false;
    GLANCE_EACH (value, glance) {
        overflow += value->place == GLANCE_OVERFLOW;
        abnormal += value->place == GLANCE_OVERFLOW && value->row->abnormal;
        is_by_usual_interval |= is_plain(value) && relies_on_usual_interval(value->row);
    }

    if (abnormal > 0) {
        page_html(desk->p, _("<b class=\"ask v\">%zu more abnormal</b> "), abnormal);
    } else if (overflow > 0) {
        page_html(desk->p, _("<small class=v>and %zu more</small> "),
                  glance->table_count - glance->open_count);
    } else {
        page_html(desk->p, "<span class=\"s v\">%s</span> ", words_of(glance));
    }
    if (overflow == 0 && is_by_usual_interval) {
        page_html(desk->p, "<small class=v>%s</small> ",
                  _("(by the usual range where the report states none)"));
    }

    const struct order_row *named[GLANCE_SUMMARY_VALUES];
    const size_t count = glance->open_count == 0 ? glance_summary_values(glance, named) : 0;
    for (size_t i = 0; i < count; i++) {
        desk_short_value(desk, named[i], glance->line->draw);
    }

    put_other_draws(desk, glance, named, count);
    value_summary_put_gaps(desk, glance->line);
}
