#include "node/audit/access_sheet.h"

#include "node/charter/hosts.h"
#include "proto/words.h"

const char access_sheet_empty[] =
    N_("This hospital's log has no access to this patient's results.");
const char access_sheet_limits[] =
    N_("This list cannot show: copies that were read elsewhere, such as printed reports or "
       "those of a fully replicated network; days and items that were published without "
       "private summaries; erased accesses after three years; and refusals or erased accesses "
       "from before version 0.5.0.");

void
access_sheet_table(struct page *p, const char *rows, const char *other_hosts)
{
    const bool is_partial = other_hosts[0] != '\0';
    if (is_partial) {
        page_html(p, "<p><b>%s%s</b>", charter_other_hosts_notice(), other_hosts);
    }
    if (rows == NULL || rows[0] == '\0') {
        page_html(p, "<p>%s", is_partial ? "" : _(access_sheet_empty));
    } else {
        page_html(p, "<table><thead><tr><th>%s<th>%s<th>%s<th>%s<th>%s</thead>\n", _("Time"),
                  _("Hospital"), _("What it did"), _("Results"), _("Why"));
        page_markup(p, rows);
        page_html(p, "</table>\n");
    }
    page_html(
        p, "<p>%s\n",
        _("From the signed log of this hospital. What other hospitals looked up elsewhere "
          "stands in their logs."));
    page_html(p, "<p>%s\n", _(access_sheet_limits));
    page_html(p, "<p>%s\n",
              _("A patient with several identity documents should ask for a list for each."));
}

void
access_sheet_head(struct page *p, const char *ending)
{
    page_html(p,
              "<!doctype html><html lang=%s><meta charset=utf-8><title>%s</title>\n"
              "<style>body{font:16px/1.5 sans-serif;max-width:60em;margin:2em auto}"
              "table{border-collapse:collapse;width:100%%}"
              "td,th{border:1px solid #999;padding:.3em .5em;text-align:left;"
              "vertical-align:top}</style>\n<h1>%s</h1><p>%s%s",
              words_english() ? "en" : "zh-CN", _("Who looked at my results"),
              _("Who looked at my results"), _("Number ending in "), ending);
}

void
access_sheet_row(struct page *p, const char *time, const char *hospital, const char *act,
                 const char *results, const char *reasons)
{
    page_html(p, "<tr><td>%s<td>%s<td>%s<td>%s<td>%s\n", time, hospital, act, results, reasons);
}
