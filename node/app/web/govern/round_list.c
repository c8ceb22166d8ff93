#include "node/app/web/govern/round_list.h"

#include "proto/base.h"

enum { ROWS_SHOWN = 10, PASSED_NAMES_SHOWN = 3 };

/* Write the items' names, or their number if there are more than `most`. */
static void
put_names(struct page *page, const json_t *names, size_t most)
{
    if (json_array_size(names) > most) {
        page_html(page, _("%zu items"), json_array_size(names));
        return;
    }
    JSON_EACH (name, names) {
        page_html(page, "%s%s", name_at == 0 ? "" : _("; "), json_string_value(name));
    }
}

static void
put_rows(struct page *page, const json_t *rows, size_t first, size_t end)
{
    page_html(page, "<table class=stacked><thead><tr><th>%s<th>%s<th>%s<th>%s<tbody>",
              _("Date"), _("Hospital"), _("Organiser"), _("Result"));
    for (size_t i = first; i < end && i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const json_t *failed = json_object_get(row, "failed");
        const json_t *passed = json_object_get(row, "passed");
        page_html(page, "<tr><td>%s<th scope=row>%s<td>%s<td>", json_text(row, "date"),
                  json_text(row, "hospital"), json_text(row, "organiser"));
        if (failed != NULL) {
            page_html(page, "<p class=bad>%s", _("Failed: "));
            put_names(page, failed, SIZE_MAX);
            page_html(page, "</p>");
        }
        if (passed != NULL) {
            page_html(page, "%s", _("Passed: "));
            put_names(page, passed, PASSED_NAMES_SHOWN);
        }
    }
    page_html(page, "</table>");
}

void
round_list_put(struct screen *screen)
{
    struct page *page = &screen->out;
    const json_t *rows = screen->view->assessments;
    const size_t count = json_array_size(rows);
    if (count == 0) {
        page_html(page, "<p class=\"card empty\">%s</p>", _("No quality round is in force."));
        return;
    }

    page_html(page, "<section class=\"card rounds\"><h2>%s</h2>", _("Rounds in force"));
    put_rows(page, rows, 0, ROWS_SHOWN);
    if (count > ROWS_SHOWN) {
        page_html(page, "<details><summary class=in>");
        page_html(page, _("Show all %zu"), count);
        page_html(page, "</summary>");
        put_rows(page, rows, ROWS_SHOWN, count);
        page_html(page, "</details>");
    }
    page_html(page, "</section>");
}
