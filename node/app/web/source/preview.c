/* web/source/preview.c: shows what a draft profile makes of its sample. */
#include "node/app/web/advice.h"
#include "node/app/web/source/pages.h"

static void
put_flag(struct page *page, const char *flag)
{
    static const char *const arrows[][3] = {{"N", "", ""},
                                            {"H", "ask", "↑"},
                                            {"HH", "bad", "↑↑"},
                                            {"L", "ask", "↓"},
                                            {"LL", "bad", "↓↓"}};
    for (size_t i = 0; i < sizeof arrows / sizeof *arrows; i++) {
        if (strcmp(flag, arrows[i][0]) == 0) {
            page_html(page, " <b class=\"%s\">%s</b>", arrows[i][1], arrows[i][2]);
            return;
        }
    }
    page_html(page, " <b class=ask>%s</b>", flag);
}

static void
put_text_row(struct page *page, const char *label, const char *text)
{
    if (text[0] != '\0') {
        page_html(page, "<tr><td class=text colspan=4><span class=s>%s</span> %s", label, text);
    }
}

void
setup_put_preview(struct page *page, const json_t *draft)
{
    const json_t *reports = json_object_get(json_object_get(draft, "trial"), "preview");
    const json_t *failed = json_object_get(json_object_get(draft, "trial"), "failed");
    if (failed != NULL) {
        page_html(page, "<ul class=list><li class=low><p class=warn>%s</p></ul>",
                  json_text(failed, "text"));
    }
    if (json_array_size(reports) == 0) {
        page_html(page, "<ul class=list><li>%s</ul>",
                  _("With these choices, the sample has no report to show."));
        return;
    }

    const json_t *report = json_array_get(reports, (size_t)json_number(draft, "report") %
                                                       json_array_size(reports));
    page_html(page, "<table><tr class=group><th colspan=4>%s <span class=s>%s　%s%s　%s　",
              json_text(report, "service"), json_text(report, "patient"),
              json_says(report, "sex", "M") ? _("male") : "",
              json_says(report, "sex", "F") ? _("female") : "", json_text(report, "specimen"));
    html_time(page, json_text(report, "examined_at"));
    page_html(page, "　%s %s</span>", _("Report number"), json_text(report, "report_id"));
    const json_t *results = json_object_get(report, "results");
    JSON_EACH (result, results) {
        page_html(page, "<tr><th>%s <span class=s>%s</span><td class=r><b>%s</b>",
                  json_text(result, "name"), json_text(result, "organism"),
                  json_text(result, "value"));
        put_flag(page, json_text(result, "flags"));
        if (json_flag(result, "critical")) {
            page_html(page, " <span class=\"tag red\">%s</span>", _("Critical value"));
        }
        page_html(page, "<td class=s>%s<td class=s>%s %s", json_text(result, "unit"),
                  json_has_text(result, "reference") ? _("Reference interval") : "",
                  json_text(result, "reference"));
        if (!json_says(json_array_get(results, result_at + 1), "note",
                       json_text(result, "note"))) {
            put_text_row(page, _("note"), json_text(result, "note"));
        }
    }

    put_text_row(page, _("Findings"), json_text(report, "findings"));
    put_text_row(page, _("Impression"), json_text(report, "impression"));
    page_html(page, "<tr><td class=s colspan=4>%s ", json_text(report, "reviewer"));
    html_time(page, json_text(report, "reported_at"));
    page_html(page, "　%s</table>", json_text(report, "note"));
}

void
setup_put_balance(struct page *page, const json_t *trial)
{
    const json_t *counts = json_object_get(trial, "counts"),
                 *reasons = json_object_get(trial, "reasons");
    if (json_array_size(reasons) > 0) {
        page_html(
            page,
            "<div class=row><section class=card><div class=hd><h2>%s</h2></div><ul class=list>",
            _("Why reports would not be published"));
        JSON_EACH (reason, reasons) {
            char text[1000];
            text_show(text_view(json_text(reason, "text")), text, sizeof text);
            page_html(page, "<li><p>%s</p><b>%s %lld</b>", advice_drop_commands(text),
                      json_flag(reason, "waiting") ? _("Waiting") : _("Refused"),
                      json_number(reason, "count"));
        }
        page_html(page, "</ul></section></div>");
    }

    JSON_EACH (line, json_object_get(trial, "unmarked")) {
        page_html(page, "<p class=tell>%s</p>", json_string_value(line));
    }

    long long results = 0, mapped = 0;
    JSON_EACH (test, json_object_get(trial, "tests")) {
        results += json_number(test, "count");
        if (json_has_text(test, "choice") && !json_says(test, "choice", "no")) {
            mapped += json_number(test, "count");
        }
    }

    page_html(page, "<div class=foot><p>");
    page_html(page,
              _("Trial: <b>%lld</b> read = <b>%lld</b> to publish + <b>%lld</b> waiting + "
                "<b>%lld</b> refused"),
              json_number(counts, "read"), json_number(counts, "published"),
              json_number(counts, "waiting"), json_number(counts, "refused"));
    if (results > 0) {
        long long permille = 1000 * mapped / results;
        page_html(page, "　%s <b class=%s>%lld.%lld%%</b>", _("Mapping rate"),
                  permille >= 800 ? "ok" : "warn", permille / 10, permille % 10);
    }

    const json_t *changes = json_object_get(trial, "changes");
    if (json_flag(changes, "repairs")) {
        page_html(page, "<br><b class=warn>");
        page_html(page, _("This corrects %lld published reports and withdraws %lld.\n"),
                  json_number(changes, "corrects"), json_number(changes, "withdraws"));
        page_html(page, "</b> %s",
                  json_flag(changes, "complete")
                      ? ""
                      : _("Only the rows that were read now are counted. Other reports are "
                          "repaired when their rows are read again.\n"));
    }
    if (json_object_get(changes, "restricts") != NULL) {
        page_html(page, "<br><b class=warn>");
        page_html(page,
                  _("Of the reports that were read now, this restricts %lld published ones and "
                    "can reopen %lld.\n"),
                  json_number(changes, "restricts"), json_number(changes, "reopens"));
        page_html(page, "</b>");
    }

    page_html(page, "<br><span class=s>%s</span>",
              _("This saves the settings, but publishes no sample file. Upload that afterwards "
                "if its reports are real."));
    page_html(page, "</p><button class=main name=do value=confirm>%s</button></div>",
              _("Confirm and enable"));
}
