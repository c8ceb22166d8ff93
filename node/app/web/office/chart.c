/* web/office/chart.c: the month's five figures, and the chart of twelve months. */
#include "proto/base.h"

#include "node/app/web/office/pages.h"
#include "node/oversight/office/drafts.h"
#include "node/oversight/office/marks.h"

enum { WAN_FEN = 1000000, THOUSAND_FEN = 100000 };

/* Large amounts count in 10,000 yuan in Chinese, and in 1,000 yuan in English. */
static uint64_t
unit_for(uint64_t fen)
{
    if (fen < WAN_FEN) {
        return 100;
    }
    return words_english() ? THOUSAND_FEN : WAN_FEN;
}

static struct markup
amount(struct office *office, uint64_t fen, uint64_t unit)
{
    const uint64_t tenths = (fen * 10 + unit / 2) / unit;
    return unit == 100 ? NUMBER((fen + 50) / 100)
                       : office_html(office, "%s.%s", office_number(tenths / 10).text,
                                     office_number(tenths % 10).text);
}

static struct markup
unit_name(struct office *office, uint64_t unit)
{
    if (words_english()) {
        return TEXT(unit == 100 ? "yuan" : "k yuan");
    }
    return TEXT(unit == 100 ? "元" : "万元");
}

static struct markup
change(struct office *office)
{
    const int now = office_rate(&office->view.total);
    const struct office_table *months = &office->view.tables[OFFICE_MONTH];
    const int before = months->count < 2 ? -1 : office_rate(&months->rows[months->count - 2]);
    if (now < 0 || before < 0) {
        return NOTHING;
    }
    if (now == before) {
        return office_html(office, _("recognition rate unchanged"));
    }
    return office_html(office,
                       now > before ? _("recognition rate up %s points")
                                    : _("recognition rate down %s points"),
                       office_tenths(abs(now - before)).text);
}

static bool
is_year_counted(const struct office_view *view)
{
    return view->tables[OFFICE_MONTH].count == OFFICE_MONTHS;
}

/* ---- the five figures ---- */

static void
put_figure(struct office *office, const char *name, struct markup value, struct markup unit,
           struct markup note)
{
    page_html(&office->out,
              "<div><h2>%s</h2><p class=big>%p<small>%p</small></p><p class=s>%p</p></div>",
              name, value.html, unit.html, note.html);
}

/* Write a share, which opens the cases in `states` unless that is 0. */
static void
put_share(struct office *office, const char *name, struct portion portion, unsigned states,
          struct markup note)
{
    if (portion.whole == 0) {
        put_figure(office, name, TEXT("–"), NOTHING, TEXT(_("no cases in this month")));
        return;
    }
    const struct markup value = TEXT(office_percent(office_share(portion)).text);
    put_figure(office, name,
               states == 0 ? value : office_cases(office, office_all(office), states, value),
               NOTHING, note);
}

static struct markup
join(struct office *office, struct markup first, struct markup second)
{
    return second.html[0] == '\0' ? first
                                  : office_html(office, _("%p; %p"), first.html, second.html);
}

static void
put_rates(struct office *office, const struct office_row *row)
{
    const struct office_filter all = office_all(office);
    if (row->prompts == 0) {
        put_figure(
            office, _("Recognition rate"), TEXT("–"), NOTHING,
            office_html(office, _("no eligible item; recognized voluntarily: %p"),
                        office_counted(office, all, row, OFFICE_BIT(OFFICE_UNPROMPTED)).html));
        return;
    }

    const int adjusted = office_adjusted_rate(row);
    const struct markup counts =
        office_html(office, _("%p of %p eligible items"),
                    office_counted(office, all, row, OFFICE_BIT(OFFICE_RECOGNIZED)).html,
                    office_counted(office, all, row, OFFICE_PROMPTS).html);
    put_figure(office, _("Recognition rate"), office_rated(office, all, row),
               adjusted == office_rate(row) ? NOTHING
                                            : office_html(office, " %s %s", _("Adjusted rate"),
                                                          office_percent(adjusted).text),
               join(office, counts, change(office)));
}

static void
put_savings(struct office *office, const struct office_row *row)
{
    if (office->view.prices == NULL) {
        put_figure(office, _("Money saved"), TEXT("–"), NOTHING,
                   office_link(office, office_url(office, "tables", NULL, NULL),
                               _("Savings need a price list.")));
        return;
    }

    const uint64_t year_fen = office->view.tables[OFFICE_MONTH].total.fen;
    struct markup note = NOTHING;
    if (row->unpriced > 0) {
        note = office_html(office, _("Not included: %s items without a price"),
                           office_number(row->unpriced).text);
    } else if (is_year_counted(&office->view)) {
        note = office_html(office, _("%p %p in 12 months"),
                           amount(office, year_fen, unit_for(year_fen)).html,
                           unit_name(office, unit_for(year_fen)).html);
    }

    put_figure(office, _("Money saved"),
               office_cases(office, office_all(office), OFFICE_SAVINGS,
                            amount(office, row->fen, unit_for(row->fen))),
               unit_name(office, unit_for(row->fen)), note);
}

static void
put_improper(struct office *office, const struct office_row *row)
{
    if (row->prompts == 0) { /* A zero would read as a good result. */
        put_share(office, cases_title(OFFICE_BIT(OFFICE_VIOLATION)), (struct portion){0}, 0,
                  NOTHING);
        return;
    }

    const struct office_table *table = &office->view.tables[OFFICE_REASON];
    struct markup cause = NOTHING;
    uint64_t most = 0;
    for (size_t i = 0; i < table->count; i++) {
        const struct office_row *one = &table->rows[i];
        if (one->count[OFFICE_VIOLATION] > most) {
            most = one->count[OFFICE_VIOLATION];
            cause =
                office_html(office, _("%s: %s of them"), one->name, office_number(most).text);
        }
    }

    put_figure(office, cases_title(OFFICE_BIT(OFFICE_VIOLATION)),
               office_counted(office, office_all(office), row, OFFICE_BIT(OFFICE_VIOLATION)),
               TEXT(words_english() ? "" : "项"), cause);
}

struct markup
lookup_rate(struct office *office, const struct office_row *row)
{
    if (!row->has_lookups) {
        return TEXT(_("unknown"));
    }
    const struct office_text rate = office_percent(office_share(row->looked_up));
    return row->for_others == 0
               ? office_html(office, "%s", rate.text)
               : office_html(office, _("%s (without %s reports for other members)"), rate.text,
                             office_number(row->for_others).text);
}

static void
put_lookups(struct office *office, const struct office_row *row)
{
    if (!row->has_lookups) {
        put_figure(office, _("Look-up rate"), TEXT("–"), NOTHING,
                   TEXT(_("No count was logged for this month.")));
        return;
    }
    struct markup note = office_html(
        office,
        office->query.commission ? _("%s of %s patients, by the hospitals' own counts")
                                 : _("%s of %s patients with results elsewhere"),
        office_number(row->looked_up.part).text, office_number(row->looked_up.whole).text);
    if (row->for_others > 0) {
        note = join(office, note,
                    office_html(office, _("left out, as made for other members: %s reports"),
                                office_number(row->for_others).text));
    }
    put_share(office, _("Look-up rate"), row->looked_up, 0, note);
}

static void
put_reordered(struct office *office, const struct office_row *row)
{
    const struct portion again = office_reordered(row);
    struct markup note =
        office_html(office, _("%s of %s items, within three days"),
                    office_number(again.part).text, office_number(again.whole).text);
    if (row->inpatient_repeats > 0) {
        note = join(office, note,
                    office_html(office, _("inpatients, with monitoring: %s"),
                                office_number(row->inpatient_repeats).text));
    }
    put_share(office, _("Accepted, then done again"), again,
              again.part == 0 ? 0 : OFFICE_BIT(OFFICE_REORDERED), note);
}

void
figures_card(struct office *office)
{
    const struct office_row *row = &office->view.whole;
    page_html(&office->out, "<section class=\"card kpi\">");
    put_rates(office, row);
    put_savings(office, row);
    put_improper(office, row);
    put_lookups(office, row);
    put_reordered(office, row);
    if (marks_any_adjusted(office)) {
        page_html(&office->out, "<p class=\"s rates\">%s</p>", office_rates_difference());
    }
    page_html(&office->out, "</section>");
}

/* ---- twelve months ---- */

enum {
    LEFT = 122,
    STEP = 62,
    TOP = 20,
    HEIGHT = 56,
    BASE = 120,
    BAR = 20,
    AXIS = 58,
    RIGHT = 838
};

struct scale {
    /* `low` and `high` bound the axis, in tenths of a per cent.  `bottom` is the y coordinate
     * of `low`. */
    int low, high, bottom;
    uint64_t most_fen, unit;
};

static int
height_of(const struct scale *scale, int rate)
{
    return scale->bottom -
           (rate - scale->low) * (scale->bottom - TOP) / (scale->high - scale->low);
}

static struct scale
scale_of(const struct office_view *view)
{
    const struct office_table *table = &view->tables[OFFICE_MONTH];
    struct scale scale = {.low = 1000,
                          .bottom = view->prices != NULL ? TOP + HEIGHT : BASE - 8};
    for (size_t i = 0; i < table->count; i++) {
        const int rate = office_rate(&table->rows[i]);
        scale.low = rate >= 0 && rate < scale.low ? rate : scale.low;
        scale.high = rate > scale.high ? rate : scale.high;
        scale.most_fen =
            table->rows[i].fen > scale.most_fen ? table->rows[i].fen : scale.most_fen;
    }

    /* The axis spans at least 20 points, so that a small change does not look like a leap. */
    scale.low = scale.low > 800 ? 800 : scale.low / 100 * 100;
    scale.high = scale.high < scale.low + 200 ? scale.low + 200 : (scale.high + 99) / 100 * 100;
    scale.unit = unit_for(scale.most_fen);
    return scale;
}

static struct markup
month_rates(struct office *office, const struct office_row *row)
{
    const int rate = office_rate(row), adjusted = office_adjusted_rate(row);
    if (adjusted == rate) {
        return office_html(office, _("%s: recognition rate %s"), row->name,
                           office_percent(rate).text);
    }
    return office_html(office, _("%s: recognition rate %s, adjusted rate %s"), row->name,
                       office_percent(rate).text, office_percent(adjusted).text);
}

static void
put_month(struct office *office, const struct scale *scale, int month)
{
    const struct office_row *row = &office->view.tables[OFFICE_MONTH].rows[month];
    const int x = LEFT + month * STEP, rate = office_rate(row),
              last = month == OFFICE_MONTHS - 1;
    struct office_filter filter = office_all(office);
    filter.month += month - (OFFICE_MONTHS - 1);
    const struct markup saved = amount(office, row->fen, scale->unit);
    page_html(&office->out, "<a href=\"%p\"%p><title>%p%p</title>",
              office_url(office, "cases", &filter, NULL).html,
              ((struct markup){last ? " class=now" : ""}).html, month_rates(office, row).html,
              (office->view.prices == NULL ? NOTHING
                                           : office_html(office, _(", %p %p saved"), saved.html,
                                                         unit_name(office, scale->unit).html))
                  .html);
    if (rate >= 0) {
        page_html(&office->out, "<circle cx=%d cy=%d r=%d /><text x=%d y=%d>%s</text>", x,
                  height_of(scale, rate), last ? 4 : 3, x, height_of(scale, rate) - 9,
                  office_tenths(rate).text);
    }
    if (row->fen > 0) {
        const int high = (int)(1 + row->fen * BAR / scale->most_fen);
        page_html(&office->out, "<rect x=%d y=%d width=26 height=%d /><text x=%d y=%d>", x - 13,
                  BASE - high, high, x, BASE - high - 4);
        page_html(&office->out, "%p</text>", saved.html);
    }

    page_html(&office->out, "<text class=month x=%d y=%d>%s</text></a>", x, BASE + 17,
              month == 0 || (month > 1 && filter.month % 12 == 0)
                  ? office_month_code(filter.month).text
                  : office_month_short(filter.month).text);
}

void
chart_card(struct office *office)
{
    if (!is_year_counted(&office->view)) {
        return; /* The warning at the top of the page says why. */
    }

    const struct office_table *table = &office->view.tables[OFFICE_MONTH];
    const struct scale scale = scale_of(&office->view);
    office_card(office, "trend", _("Last 12 months"), TEXT(_("recognition rate, %")),
                office_link(office,
                            office_month_url(office, "by", office_key_word(OFFICE_MONTH)),
                            _("As a table")));
    if (table->total.prompts == 0) {
        page_html(&office->out, "<p class=empty>%s</p></section>",
                  _("Figures appear here once physicians order items that another hospital has "
                    "already examined."));
        return;
    }

    page_html(&office->out,
              "<div class=scroll><svg class=months viewBox=\"0 0 850 144\" role=group "
              "aria-label=\"%s\">",
              _("Last 12 months"));
    for (int i = 0; i <= 2; i++) {
        const int rate = scale.low + (scale.high - scale.low) * i / 2,
                  y = height_of(&scale, rate);
        page_html(&office->out,
                  "<path class=rule d=\"M%d %dH%d\"/><text class=axis x=%d y=%d>%d%%</text>",
                  AXIS + 6, y, RIGHT, AXIS, y + 4, rate / 10);
    }

    page_html(&office->out, "<path class=base d=\"M%d %dH%d\"/><path class=line d=\"", AXIS + 6,
              BASE, RIGHT);
    for (int i = 0; i < OFFICE_MONTHS; i++) { /* a month without a rate breaks the line */
        if (table->rows[i].prompts > 0) {
            page_html(&office->out, "%s%d %d",
                      i > 0 && table->rows[i - 1].prompts > 0 ? "L" : "M", LEFT + i * STEP,
                      height_of(&scale, office_rate(&table->rows[i])));
        }
    }

    page_html(&office->out, "\"/>");
    if (office->view.prices != NULL) {
        page_html(&office->out, "<text class=unit x=12 y=%d>", BASE - 4);
        page_html(&office->out, _("Saved, %p"), unit_name(office, scale.unit).html);
        page_html(&office->out, "</text>");
    }

    for (int i = 0; i < OFFICE_MONTHS; i++) {
        put_month(office, &scale, i);
    }
    page_html(&office->out, "</svg></div></section>");
}
