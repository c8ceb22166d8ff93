/* web/desk/desk_trend.c: the values of one test over time, as a sparkline and as a table. */
#include "proto/base.h"
#include <math.h>

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/html.h"
#include "node/exchange/order/glance.h"
#include "node/results/clinical/unit.h"
#include "node/results/publish/side.h"
#include "proto/day.h"

constexpr int WIDTH = 110;
constexpr int HEIGHT = 22;
constexpr int EDGE = 3;
constexpr size_t MONTH_DRAWS_MIN = 3;

/* A blood gas of unstated origin may be arterial or venous, so its specimen counts too. */
int
desk_compare_tests(const struct order_row *a, const struct order_row *b)
{
    bool unmapped = a->item[0] == '\0';
    int order = strcmp(a->item, b->item);
    if (order == 0 && unmapped) {
        order = strcmp(a->name, b->name);
    }
    if (order == 0 && (unmapped || text_begins(text_view(a->item), "LAB.BG."))) {
        order = strcmp(a->specimen, b->specimen);
    }
    return order != 0 ? order : a->in_doubt - b->in_doubt;
}

static int
by_time(const void *a, const void *b)
{
    const struct order_row *one = *(const struct order_row *const *)a;
    const struct order_row *other = *(const struct order_row *const *)b;
    if (one->at_ms != other->at_ms) {
        return one->at_ms < other->at_ms ? -1 : 1;
    }
    return (one < other) - (one > other);
}

/* All results of the same test, oldest first.  The caller frees *out. */
static size_t
collect(const struct desk *desk, const struct order_row *row, const struct order_row ***out)
{
    bool named = row->item[0] != '\0' || row->name[0] != '\0';
    size_t count = 0;
    *out = xcalloc(desk->a->results.count + 1, sizeof **out);
    ROWS_EACH (one, desk->a->results) {
        if (named && desk_compare_tests(one, row) == 0) {
            (*out)[count++] = one;
        }
    }
    qsort(*out, count, sizeof **out, by_time);
    return count;
}

/* ---- the sparkline ----------------------------------------------------------------------- */

bool
desk_same_scale(const struct order_row *a, const struct order_row *b)
{
    return (strcmp(a->unit, b->unit) == 0 || unit_same(a->unit, b->unit)) &&
           strcmp(a->moment, b->moment) == 0;
}

static double
value_of(const struct order_row *row)
{
    return strtod(row->value, NULL);
}

/* Return whether the result is a finite number that is final, corrected or preliminary, and not
 * voided. */
static bool
is_number(const struct order_row *row)
{
    return text_is_decimal(text_view(row->value)) && isfinite(value_of(row)) &&
           text_is_any(text_view(row->status), "final|corrected|preliminary") &&
           !row->void_value;
}

/* Keep the points that can share the scale of `row`. */
static size_t
keep_comparable(const struct order_row **points, size_t count, const struct order_row *row)
{
    size_t kept = 0;
    for (size_t i = 0; is_number(row) && i < count; i++) {
        if (points[i]->at_ms != 0 && is_number(points[i]) && desk_same_scale(points[i], row)) {
            points[kept++] = points[i];
        }
    }
    return kept;
}

/* Different reference intervals suggest different methods, so no line joins their values. */
static bool
has_same_interval(const struct order_row *a, const struct order_row *b)
{
    struct value_interval one, other;
    if (value_interval(a->reference, a->unit, &one) &&
        value_interval(b->reference, b->unit, &other)) {
        return !islessgreater(one.low, other.low) && !islessgreater(one.high, other.high);
    }
    return strcmp(a->reference, b->reference) == 0;
}

struct desk_axis
desk_axis(const struct order_values *values)
{
    struct desk_axis axis = {0};
    ROWS_EACH (row, values->results) {
        int64_t at_ms = is_number(row) ? row->at_ms : 0;
        if (at_ms != 0 && (axis.first == NULL || at_ms < axis.from_ms)) {
            axis.from_ms = at_ms;
            axis.first = row;
        }
        axis.to_ms = at_ms > axis.to_ms ? at_ms : axis.to_ms;
    }
    return axis;
}

static double
y_of(double value, struct value_interval scale)
{
    double share = scale.high > scale.low ? (value - scale.low) / (scale.high - scale.low) : 0;
    return HEIGHT - EDGE - fmin(fmax(share, 0), 1) * (HEIGHT - 2 * EDGE);
}

static double
x_of(const struct order_row *point, const struct desk_axis *axis)
{
    double span = (double)(axis->to_ms - axis->from_ms);
    return EDGE +
           (span > 0 ? (double)(point->at_ms - axis->from_ms) / span : 1) * (WIDTH - 2 * EDGE);
}

static void
widen(struct value_interval *scale, double value)
{
    value = isfinite(value) ? value : 0;
    scale->low = value < scale->low ? value : scale->low;
    scale->high = value > scale->high ? value : scale->high;
}

static void
put_dot(const struct desk *desk, const struct desk_axis *axis, const struct order_row *point,
        struct value_interval scale)
{
    page_html(desk->p, "<circle");
    if (point->abnormal) {
        page_html(desk->p, " class=%s", desk_colour(point));
    }
    page_html(desk->p, " cx=%.1f cy=%.1f r=2.3 />", x_of(point, axis),
              y_of(value_of(point), scale));
}

/* Draw the sparkline, with dots for `row` and for `marked`, which may be NULL.  Its vertical
 * scale spans all values and the reference interval.  If the interval is open or unknown, the
 * scale includes zero, so that a small change looks small. */
static void
draw(const struct desk *desk, const struct desk_axis *axis, const struct order_row *row,
     const struct order_row *marked, const struct order_row *const *points, size_t count)
{
    assert(count > 1);
    struct value_interval band, scale = {value_of(row), value_of(row)};
    bool banded = value_interval(row->reference, row->unit, &band);
    widen(&scale, banded ? band.low : 0);
    widen(&scale, banded ? band.high : 0);
    for (size_t i = 0; i < count; i++) {
        widen(&scale, value_of(points[i]));
    }

    page_html(desk->p, "<svg viewBox=\"0 0 %d %d\" role=img><title>", WIDTH, HEIGHT);
    page_html(desk->p, "%s … %s", points[0]->value, points[count - 1]->value);
    page_html(desk->p, "</title>");
    if (banded) {
        double top = y_of(band.high, scale), height = y_of(band.low, scale) - top;
        page_html(desk->p, "<rect y=%.1f width=%d height=%.1f />", top, WIDTH,
                  height < 1 ? 1 : height);
    }

    page_html(desk->p, "<path d=\"");

    /* The SVG command "h0" draws a dot at a point that is not joined to the previous one. */
    for (size_t i = 0; i < count; i++) {
        bool joined = i > 0 && has_same_interval(points[i - 1], points[i]);
        page_html(desk->p, "%s%.1f %.1f%s", joined ? "L" : "M", x_of(points[i], axis),
                  y_of(value_of(points[i]), scale), joined ? "" : "h0");
    }

    page_html(desk->p, "\"/>");
    for (size_t i = 0; i < count; i++) {
        if (points[i] == row || points[i] == marked) {
            put_dot(desk, axis, points[i], scale);
        }
    }
    page_html(desk->p, "</svg>");
}

void
desk_trend(const struct desk *desk, const struct desk_axis *axis, const struct order_row *row)
{
    const struct order_row **points;
    size_t count = collect(desk, row, &points);
    count = row->at_ms == 0 ? 0 : keep_comparable(points, count, row);
    if (count > 1) {
        draw(desk, axis, row, NULL, points, count);
    }
    free(points);
}

bool
desk_month_trend(const struct desk *desk, const struct glance *glance,
                 const struct glance_value *value)
{
    const int64_t now_ms = desk->a->lookup->at * 1000;
    const struct desk_axis axis = {.from_ms = now_ms - (LOOKUP_LISTED_DAYS + 1) * DAY_MS,
                                   .to_ms = now_ms};
    const struct order_row **points = xcalloc(glance->line->entry_count, sizeof *points);
    const struct order_row *extreme = NULL;
    size_t count = 0;
    GLANCE_EACH (other, glance) {
        const struct order_row *row = other->row;
        if (row_is_comparable(row, value->row) && row->at_ms <= now_ms &&
            order_is_within(desk->a, row->at_ms, LOOKUP_LISTED_DAYS)) {
            points[count++] = row;
            extreme = other->host == value && other->place != GLANCE_NEWER ? row : extreme;
        }
    }

    count = keep_comparable(points, count, value->row);
    const bool is_drawn = count >= MONTH_DRAWS_MIN;
    if (is_drawn) {
        qsort(points, count, sizeof *points, by_time);
        draw(desk, &axis, value->row, extreme, points, count);
    }
    free(points);
    return is_drawn;
}

/* ---- the table --------------------------------------------------------------------------- */

void
desk_history(const struct desk *desk, const struct order_row *row)
{
    const struct order_row **points;
    size_t count = collect(desk, row, &points);
    if (count > 1) {
        struct desk_axis axis = desk_axis(desk->a);
        page_html(desk->p, "<section class=history><h2>%s</h2>", _("Trend"));
        desk_trend(desk, &axis, row);
        page_html(desk->p, "<table><thead><tr><th>%s<th>%s<th>%s<th>%s</thead>", _("Sampled"),
                  _("Result"), _("Reference"), _("Hospital"));
        for (size_t i = count; i-- > 0;) {
            const struct order_row *one = points[i];
            page_html(desk->p, "<tr><td class=s><a%s href=\"",
                      one == row ? " aria-current=page" : "");
            desk_link(desk, one);
            page_html(desk->p, "\">");
            html_time(desk->p, one->examined_at);
            page_html(desk->p, "</a><td>");
            if (!one->laboratory &&
                strcmp(phrase_row(desk, one).text, phrase_row(desk, row).text) != 0) {
                page_html(desk->p, "<b>%s</b> ", phrase_row(desk, one).text);
            }
            desk_value(desk, one);
            desk_qualifiers(desk, one);
            CAVEATS_EACH (caveat, one->caveats) {
                if (one != row && !caveat->only_earlier && desk_is_printed(caveat)) {
                    desk_caveat(desk, caveat, "");
                }
            }
            page_html(desk->p, "<td class=s>%s<td class=s>%s", one->reference,
                      one->issuer_name);
        }
        page_html(desk->p, "</table></section>");
    }

    bool is_cut = desk->a->lookup->older_left_out > 0;
    for (size_t i = 0; i < desk->a->lookup->n_items; i++) {
        const Hr__Answer__Asked *item = desk->a->lookup->items[i];
        is_cut |=
            item->older_left_out + item->unread > 0 && strcmp(item->item, row->asked) == 0;
    }

    if (is_cut) {
        page_html(desk->p, "<p class=s>%s", _("This trend shows only the latest results."));
        if (!desk->v->unordered) {
            desk_button(desk, "/all", 0, _("All reports"));
        }
        page_html(desk->p, "</p>");
    }
    if (order_answer_skipped(desk->a->source, row->asked) > 0) {
        page_html(desk->p, "<p class=alert>%s</p>",
                  _("Some earlier reports could not be fetched. Load the page again."));
    }
    free(points);
}
