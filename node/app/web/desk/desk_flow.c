/* web/desk/desk_flow.c: the flowsheet of the patient's page: tests by day and hospital. */
#include "proto/base.h"

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/flow.h"
#include "node/app/web/html.h"
#include "node/results/clinical/unit_text.h"

enum { FIXED_COLUMNS = 4, SCREEN_LINES = 14 };

struct sheet {
    const struct desk *desk;
    const struct flow *flow;
    struct desk_axis axis;
    size_t span;
};

static void
put_dates(const struct sheet *sheet)
{
    struct page *page = sheet->desk->p;
    page_html(page, "<tr class=dates><th><b>%s</b><th>%s", _("Laboratory"),
              _("Reference interval"));
    if (sheet->flow->earlier) {
        page_html(page, "<th class=day><b>%s</b>", _("Earlier"));
    }

    for (const struct flow_column *column = sheet->flow->columns;
         column < sheet->flow->columns + sheet->flow->column_count; column++) {
        page_html(page, "<th class=day><b>");
        if (column->first != column->last) {
            desk_day(sheet->desk, column->first->examined_at);
            page_html(page, "–</b><b>");
        }
        int days = desk_day(sheet->desk, column->last->examined_at);
        page_html(page, "</b><span>");
        if (days > 1 && column->first == column->last) {
            page_html(page, _("%d days ago"), days);
        }
        page_html(page, "</span>%s", desk_hospital(column->last));
    }
    page_html(page, "<th>%s<th>%s", _("Trend"), _("Verdict on the latest value"));
}

/* Whether the flowsheet shows this caveat as a remark.  Among those omitted are informational
 * caveats, and those that say that a value is critical or earlier, which the row's tag and the
 * column already show. */
static bool
is_remark(const struct caveat *caveat, bool latest)
{
    return desk_is_printed(caveat) &&
           (caveat->newer == NULL || caveat->newer->not_after == 0) &&
           caveat->kind != CAVEAT_KIND_critical && caveat->severity > CAVEAT_INFO &&
           (latest || !caveat->only_earlier);
}

/* Write the cell with a test's newest value in `column`.  The column "Earlier" stays empty
 * unless it holds the test's latest value.  That value also carries its date, because a phone's
 * screen shows no columns. */
static void
put_cell(const struct sheet *sheet, const struct flow_run *line, size_t column)
{
    const struct desk *desk = sheet->desk;
    const struct flow_row *row = line->at;
    bool earlier = column == sheet->flow->column_count, remark = false;
    while (row < line->at + line->count && flow_column(sheet->flow, row->order_row) != column) {
        row++;
    }

    page_html(desk->p, "<td class=v>");
    bool latest = row == line->at;
    if (row == line->at + line->count || (earlier && !latest)) {
        return;
    }

    page_html(desk->p, "<a class=\"%s%s\" title=\"", latest ? "last" : "",
              row->order_row->void_value ? " void" : "");
    html_time(desk->p, row->order_row->examined_at);
    CAVEATS_EACH (caveat, row->order_row->caveats) {
        if (is_remark(caveat, latest)) {
            page_html(desk->p, " %s", caveat->text);
            remark = true;
        }
    }

    page_html(desk->p, "\" href=\"");
    desk_link(desk, row->order_row);
    page_html(desk->p, "\">");
    if (latest) {
        page_html(desk->p, "<span class=\"when%s\">", earlier ? "" : " narrow");
        desk_day(desk, row->order_row->examined_at);
        page_html(desk->p, "</span> ");
    }

    desk_number(desk, row->order_row);
    page_html(desk->p, "%s</a>", remark ? "*" : "");
}

static void
put_line(const struct sheet *sheet, const struct flow_run *line, json_t *seen)
{
    const struct desk *desk = sheet->desk;
    const struct order_row *row = line->at->order_row;
    page_html(desk->p, "<tr class=\"%s\"><th scope=row>%s", row->alarm ? "crit" : "",
              phrase_row(desk, row).text);
    const bool needs_specimen =
        row->item[0] == '\0' || text_begins(text_view(row->item), "LAB.BG.");
    if (needs_specimen && strstr(phrase_row(desk, row).text, row->specimen) == NULL) {
        page_html(desk->p, " <small>%s</small>", row->specimen);
    }

    desk_qualifiers(desk, row);
    if (row->critical) {
        page_html(desk->p, " <span class=\"tag red\">%s</span>",
                  row->unclear ? row_alarm_label(row) : _("Critical"));
    }
    if (row->corrected) {
        page_html(desk->p, " <span class=\"tag amber\">%s</span>", _("Corrected"));
    }

    page_html(desk->p, "<td class=s>%s %s", row->reference, unit_text(row->unit));
    if (sheet->flow->earlier) {
        put_cell(sheet, line, sheet->flow->column_count);
    }

    for (size_t i = 0; i < sheet->flow->column_count; i++) {
        put_cell(sheet, line, i);
    }

    page_html(desk->p, "<td>");
    desk_trend(desk, &sheet->axis, row);
    page_html(desk->p, "<td>");
    desk_unordered_verdict(desk, row);
    CAVEATS_EACH (caveat, row->caveats) {
        if (is_remark(caveat, true) && desk_first_time(seen, caveat->text)) {
            page_html(desk->p, "<tr><td colspan=%zu>", sheet->span);
            desk_caveat(desk, caveat, phrase_row(desk, row).text);
        }
    }
}

static void
put_table(const struct sheet *sheet, bool folded)
{
    json_auto_t *seen = json_object();
    size_t group = SIZE_MAX, since_dates = 0;
    page_html(sheet->desk->p, "<table><thead>");
    put_dates(sheet);
    for (const struct flow_run *run = sheet->flow->lines;
         run < sheet->flow->lines + sheet->flow->line_count; run++) {
        if ((run->folded && !sheet->desk->printed) != folded) {
            continue;
        }
        if (run->at->group != group) {
            group = run->at->group;
            json_object_clear(seen);
            page_html(sheet->desk->p, "<tbody>");
            if (since_dates >= SCREEN_LINES) {
                put_dates(sheet);
                since_dates = 0;
            }
            page_html(sheet->desk->p, "<tr class=group><th colspan=%zu>%s", sheet->span,
                      flow_group_title(group));
        }
        put_line(sheet, run, seen);
        since_dates++;
    }
    page_html(sheet->desk->p, "</table>");
}

void
desk_flow(const struct desk *desk, const struct flow *flow)
{
    const struct sheet sheet = {desk, flow, desk_axis(desk->a),
                                FIXED_COLUMNS + flow->earlier + flow->column_count};
    bool abnormal = false;
    page_html(desk->p, "<section class=\"card flow\" aria-label=\"%s\">", _("Laboratory"));
    put_table(&sheet, false);
    for (size_t i = 0; i < flow->line_count; i++) {
        abnormal |= flow->lines[i].folded && flow->lines[i].at->order_row->abnormal;
    }

    if (flow->folded_count > 0 && !desk->printed) {
        page_html(desk->p, "<details><summary>%s</summary>",
                  abnormal ? _("Show the other tests, some of them abnormal")
                           : _("Show the other tests"));
        put_table(&sheet, true);
        page_html(desk->p, "</details>");
    }

    page_html(desk->p, "<p class=s>%s %s</p></section>",
              _("If a column has several values of a test, it shows the newest. Each test's "
                "latest value is bold, and * marks a remark. An arrow means that the value is "
                "outside the issuing laboratory's reference interval. In the Trend column, "
                "that interval is green. Click a value to see its report and history."),
              desk_whose_limits(desk));
}
