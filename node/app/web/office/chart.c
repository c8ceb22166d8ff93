/* web/office/chart.c: the month's five figures, and the chart of twelve months. */
#include "proto/base.h"

#include "node/app/web/office/pages.h"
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
amount(struct office *o, uint64_t fen, uint64_t unit)
{
    const uint64_t tenths = (fen * 10 + unit / 2) / unit;
    return unit == 100 ? NUMBER((fen + 50) / 100)
                       : office_html(o, "%s.%s", office_number(tenths / 10).text,
                                     office_number(tenths % 10).text);
}

static struct markup
unit_name(struct office *o, uint64_t unit)
{
    if (words_english()) {
        return TEXT(unit == 100 ? "yuan" : "k yuan");
    }
    return TEXT(unit == 100 ? "元" : "万元");
}

static struct markup
change(struct office *o)
{
    const int now = office_rate(&o->v.total);
    const struct office_table *months = &o->v.tables[OFFICE_MONTH];
    const int before = months->count < 2 ? -1 : office_rate(&months->rows[months->count - 2]);
    if (now < 0 || before < 0) {
        return NOTHING;
    }
    if (now == before) {
        return office_html(o, _("same as the month before"));
    }
    return office_html(o, now > before ? _("up %s points") : _("down %s points"),
                       office_tenths(abs(now - before)).text);
}

static bool
is_year_counted(const struct office_view *view)
{
    return view->tables[OFFICE_MONTH].count == OFFICE_MONTHS;
}

/* ---- the five figures ---- */

static void
put_figure(struct office *o, const char *name, struct markup value, struct markup unit,
           struct markup note)
{
    page_html(&o->p,
              "<div><h2>%s</h2><p class=big>%p<small>%p</small></p><p class=s>%p</p></div>",
              name, value.html, unit.html, note.html);
}

/* Write a share, which opens the cases in `states` unless that is 0. */
static void
put_share(struct office *o, const char *name, struct portion p, unsigned states,
          struct markup note)
{
    if (p.whole == 0) {
        put_figure(o, name, TEXT("–"), NOTHING, TEXT(_("no cases in this month")));
        return;
    }
    const struct markup value = TEXT(office_percent(office_share(p)).text);
    put_figure(o, name, states == 0 ? value : office_cases(o, office_all(o), states, value),
               NOTHING, note);
}

static struct markup
join(struct office *o, struct markup first, struct markup second)
{
    return second.html[0] == '\0' ? first
                                  : office_html(o, _("%p; %p"), first.html, second.html);
}

static void
put_rate(struct office *o, const struct office_row *r)
{
    const struct office_filter all = office_all(o);
    struct markup note =
        office_html(o, _("%p of %p eligible items"),
                    office_counted(o, all, r, OFFICE_BIT(OFFICE_RECOGNIZED)).html,
                    office_counted(o, all, r, OFFICE_PROMPTS).html);
    note = join(o, note, change(o));
    if (r->advised_by_network + r->count[OFFICE_GREY] > 0) {
        note = join(o, note,
                    office_html(o, "%s %s", _("Adjusted rate"),
                                office_percent(office_adjusted_rate(r)).text));
    }
    put_share(o, _("Recognition rate"),
              (struct portion){r->count[OFFICE_RECOGNIZED], r->prompts}, OFFICE_PROMPTS, note);
}

static void
put_savings(struct office *o, const struct office_row *r)
{
    if (o->v.prices == NULL) {
        put_figure(o, _("Money saved"), TEXT("–"), NOTHING,
                   office_link(o, office_url(o, "tables", NULL, NULL),
                               _("Savings need a price list.")));
        return;
    }

    const uint64_t year_fen = o->v.tables[OFFICE_MONTH].total.fen;
    struct markup note = NOTHING;
    if (r->unpriced > 0) {
        note = office_html(o, _("Not included: %s items without a price"),
                           office_number(r->unpriced).text);
    } else if (is_year_counted(&o->v)) {
        note = office_html(o, _("%p %p in 12 months"),
                           amount(o, year_fen, unit_for(year_fen)).html,
                           unit_name(o, unit_for(year_fen)).html);
    }
    put_figure(
        o, _("Money saved"),
        office_cases(o, office_all(o), OFFICE_SAVINGS, amount(o, r->fen, unit_for(r->fen))),
        unit_name(o, unit_for(r->fen)), note);
}

static void
put_improper(struct office *o, const struct office_row *r)
{
    if (r->prompts == 0) { /* A zero would read as a good result. */
        put_share(o, cases_title(OFFICE_BIT(OFFICE_VIOLATION)), (struct portion){0}, 0,
                  NOTHING);
        return;
    }

    const struct office_table *t = &o->v.tables[OFFICE_REASON];
    struct markup cause = NOTHING;
    uint64_t most = 0;
    for (size_t i = 0; i < t->count; i++) {
        const struct office_row *one = &t->rows[i];
        if (one->count[OFFICE_VIOLATION] > most) {
            most = one->count[OFFICE_VIOLATION];
            cause = office_html(o, _("%s: %s of them"), one->name, office_number(most).text);
        }
    }
    put_figure(o, cases_title(OFFICE_BIT(OFFICE_VIOLATION)),
               office_counted(o, office_all(o), r, OFFICE_BIT(OFFICE_VIOLATION)),
               TEXT(words_english() ? "" : "项"), cause);
}

struct markup
lookup_rate(struct office *o, const struct office_row *r)
{
    return TEXT(r->has_lookups ? office_percent(office_share(r->looked_up)).text
                               : _("unknown"));
}

static void
put_lookups(struct office *o, const struct office_row *r)
{
    if (!r->has_lookups) {
        put_figure(o, _("Look-up rate"), TEXT("–"), NOTHING,
                   TEXT(_("No count was logged for this month.")));
        return;
    }
    put_share(o, _("Look-up rate"), r->looked_up, 0,
              office_html(o,
                          o->q.commission ? _("%s of %s patients, by the hospitals' own counts")
                                          : _("%s of %s patients with results elsewhere"),
                          office_number(r->looked_up.part).text,
                          office_number(r->looked_up.whole).text));
}

static void
put_reordered(struct office *o, const struct office_row *r)
{
    const struct portion again = office_reordered(r);
    struct markup note =
        office_html(o, _("%s of %s items, within three days"), office_number(again.part).text,
                    office_number(again.whole).text);
    if (r->inpatient_repeats > 0) {
        note = join(o, note,
                    office_html(o, _("inpatients, with monitoring: %s"),
                                office_number(r->inpatient_repeats).text));
    }
    put_share(o, _("Accepted, then done again"), again,
              again.part == 0 ? 0 : OFFICE_BIT(OFFICE_REORDERED), note);
}

void
figures_card(struct office *o)
{
    const struct office_row *r = &o->v.whole;
    page_html(&o->p, "<section class=\"card kpi\">");
    put_rate(o, r);
    put_savings(o, r);
    put_improper(o, r);
    put_lookups(o, r);
    put_reordered(o, r);
    page_html(&o->p, "</section>");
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
height_of(const struct scale *s, int rate)
{
    return s->bottom - (rate - s->low) * (s->bottom - TOP) / (s->high - s->low);
}

static struct scale
scale_of(const struct office_view *v)
{
    const struct office_table *t = &v->tables[OFFICE_MONTH];
    struct scale s = {.low = 1000, .bottom = v->prices != NULL ? TOP + HEIGHT : BASE - 8};
    for (size_t i = 0; i < t->count; i++) {
        const int rate = office_rate(&t->rows[i]);
        s.low = rate >= 0 && rate < s.low ? rate : s.low;
        s.high = rate > s.high ? rate : s.high;
        s.most_fen = t->rows[i].fen > s.most_fen ? t->rows[i].fen : s.most_fen;
    }
    /* The axis spans at least 20 points, so that a small change does not look like a leap. */
    s.low = s.low > 800 ? 800 : s.low / 100 * 100;
    s.high = s.high < s.low + 200 ? s.low + 200 : (s.high + 99) / 100 * 100;
    s.unit = unit_for(s.most_fen);
    return s;
}

static void
put_month(struct office *o, const struct scale *s, int i)
{
    const struct office_row *r = &o->v.tables[OFFICE_MONTH].rows[i];
    const int x = LEFT + i * STEP, rate = office_rate(r), last = i == OFFICE_MONTHS - 1;
    struct office_filter f = office_all(o);
    f.month += i - (OFFICE_MONTHS - 1);
    const struct markup saved = amount(o, r->fen, s->unit);
    page_html(&o->p, "<a href=\"%p\"%p><title>%p%p</title>",
              office_url(o, "cases", &f, NULL).html,
              ((struct markup){last ? " class=now" : ""}).html,
              office_html(o, _("%s: rate %s"), r->name, office_percent(rate).text).html,
              (o->v.prices == NULL
                   ? NOTHING
                   : office_html(o, _(", %p %p saved"), saved.html, unit_name(o, s->unit).html))
                  .html);
    if (rate >= 0) {
        page_html(&o->p, "<circle cx=%d cy=%d r=%d /><text x=%d y=%d>%s</text>", x,
                  height_of(s, rate), last ? 4 : 3, x, height_of(s, rate) - 9,
                  office_tenths(rate).text);
    }
    if (r->fen > 0) {
        const int high = (int)(1 + r->fen * BAR / s->most_fen);
        page_html(&o->p, "<rect x=%d y=%d width=26 height=%d /><text x=%d y=%d>", x - 13,
                  BASE - high, high, x, BASE - high - 4);
        page_html(&o->p, "%p</text>", saved.html);
    }
    page_html(&o->p, "<text class=month x=%d y=%d>%s</text></a>", x, BASE + 17,
              i == 0 || (i > 1 && f.month % 12 == 0) ? office_month_code(f.month).text
                                                     : office_month_short(f.month).text);
}

void
chart_card(struct office *o)
{
    if (!is_year_counted(&o->v)) {
        return; /* The warning at the top of the page says why. */
    }

    const struct office_table *t = &o->v.tables[OFFICE_MONTH];
    const struct scale s = scale_of(&o->v);
    office_card(o, "trend", _("Last 12 months"), TEXT(_("recognition rate, %")),
                office_link(o, office_month_url(o, "by", office_key_word(OFFICE_MONTH)),
                            _("As a table")));
    if (t->total.prompts == 0) {
        page_html(&o->p, "<p class=empty>%s</p></section>",
                  _("Figures appear here once physicians order items that another hospital has "
                    "already examined."));
        return;
    }
    page_html(&o->p,
              "<div class=scroll><svg class=months viewBox=\"0 0 850 144\" role=group "
              "aria-label=\"%s\">",
              _("Last 12 months"));
    for (int i = 0; i <= 2; i++) {
        const int rate = s.low + (s.high - s.low) * i / 2, y = height_of(&s, rate);
        page_html(&o->p,
                  "<path class=rule d=\"M%d %dH%d\"/><text class=axis x=%d y=%d>%d%%</text>",
                  AXIS + 6, y, RIGHT, AXIS, y + 4, rate / 10);
    }
    page_html(&o->p, "<path class=base d=\"M%d %dH%d\"/><path class=line d=\"", AXIS + 6, BASE,
              RIGHT);
    for (int i = 0; i < OFFICE_MONTHS; i++) { /* a month without a rate breaks the line */
        if (t->rows[i].prompts > 0) {
            page_html(&o->p, "%s%d %d", i > 0 && t->rows[i - 1].prompts > 0 ? "L" : "M",
                      LEFT + i * STEP, height_of(&s, office_rate(&t->rows[i])));
        }
    }
    page_html(&o->p, "\"/>");
    if (o->v.prices != NULL) {
        page_html(&o->p, "<text class=unit x=12 y=%d>", BASE - 4);
        page_html(&o->p, _("Saved, %p"), unit_name(o, s.unit).html);
        page_html(&o->p, "</text>");
    }
    for (int i = 0; i < OFFICE_MONTHS; i++) {
        put_month(o, &s, i);
    }
    page_html(&o->p, "</svg></div></section>");
}
