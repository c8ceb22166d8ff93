/* web/desk/context.c: the block beside an order that shows other abnormal values and the
 * reports that were not ordered. */
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/other_reports.h"
#include "node/app/web/desk/report_list.h"
#include "node/exchange/order/impressions.h"

static bool
is_other_abnormal(const struct desk *desk, const struct order_row *row)
{
    const bool is_current =
        row->abnormal && row->succession != ROW_SUPERSEDED && row->availability != ROW_OLDER;
    if (!is_current || row->alarm || result_is_other_assay(row->result) ||
        lines_have(desk->lines, row, ROLE_BESIDE)) {
        return false;
    }

    ROWS_EACH (critical, desk->a->unresolved) {
        if (rows_same_value(critical, row) && desk_line_of_critical(desk, critical) != NULL) {
            return false;
        }
    }

    LINES_EACH (line, desk->lines) {
        if (line_uses_draw(line, row)) {
            return true;
        }
    }
    return false;
}

static void
put_abnormal(const struct desk *desk)
{
    const struct order_rows lists[] = {desk->a->abnormal, desk->a->results};
    const struct order_row *last = NULL;
    bool withholds = false;
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        ROWS_EACH (row, lists[i]) {
            if (!is_other_abnormal(desk, row)) {
                continue;
            }
            if (last == NULL && !withholds) {
                page_html(desk->p, "<li><span class=name>%s</span><div class=\"what dense\">",
                          _("Other abnormal values"));
            }
            if (impression_row_name_is_withheld(desk->a, row)) {
                withholds = true;
                continue;
            }
            if (last == NULL || last->at_ms != row->at_ms || !rows_same_draw(last, row)) {
                page_html(desk->p, "<span class=\"s v\">");
                desk_source(desk, row);
                page_html(desk->p, "%s</span>", _(": "));
            }
            desk_short_value(desk, row, row);
            last = row;
        }
    }

    if (withholds) {
        report_list_put_withheld(desk);
    }
    if (last != NULL || withholds) {
        page_html(desk->p, "</div>");
    }
}

void
desk_outside_order(const struct desk *desk)
{
    struct page rows = {0};
    struct desk block = *desk;
    block.p = &rows;
    put_abnormal(&block);
    report_list_put(&block);
    if (rows.size > 0) {
        page_html(desk->p, "<section class=\"card outside\"><ul class=list>");
        page_markup(desk->p, rows.bytes);
        page_html(desk->p, "</ul></section>");
    }
    free(rows.bytes);
}
