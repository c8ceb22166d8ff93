/* web/operator/task_subjects.c: names the decisions, reports or files that a task is about. The
 * task's own text cannot, because it is also sent by mail, and these numbers lead to patients.
 */
#include "node/app/web/operator/task_page.h"

#include "node/app/web/advice.h"
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/operator/list_pages.h"
#include "proto/json/json_set.h"

/* Return the rows of an RPC in the task's network, or say why there are none.  Takes `args`. */
static json_t *
load_rows(struct turn *turn, struct page *page, const json_t *task, const char *call,
          json_t *args)
{
    char *why;
    json_set_stated(args, "network", json_text(task, "network"));
    json_t *rows = turn_rows(turn_call(turn, call, args), &why);
    html_why(page, why);
    free(why);
    return rows;
}

/* ---- decisions that relied on a laboratory which has since failed a quality round ---- */

static void
put_decision(const struct turn *turn, struct page *page, const json_t *row)
{
    const struct desk desk = {.policy = turn->site->options.policy(turn->site->options.ctx)};
    const json_t *words = json_object_get(row, words_english() ? "en" : "zh");
    page_html(page, "<tr><td>%s<td>%s <small>%s</small><td>",
              phrase_item(&desk, json_text(row, "item")).text, json_text(row, "issuer_name"),
              json_text(words, "reason"));
    html_time(page, json_text(row, "at"));
    page_html(page, "<td>%s<td>%s<td>", json_text(row, "encounter"), json_text(row, "person"));
    if (json_says(row, "outcome", "recognized")) {
        page_html(page, "<b>%s</b>", _("Accepted"));
    } else {
        page_html(page, "%s", _("Not accepted"));
    }
}

/* Add the hospital's name, the physician and the visit to each row. */
static void
add_names(struct turn *turn, struct page *page, const json_t *task, json_t *rows)
{
    json_t *keys = json_array();
    JSON_EACH (row, rows) {
        json_t *key = json_copy(row);
        json_object_del(key, "zh");
        json_object_del(key, "en");
        json_array_append_new(keys, key);
    }

    json_auto_t *names =
        load_rows(turn, page, task, "decision-names", json_pack("{s:o}", "rows", keys));
    for (size_t i = 0; i < json_array_size(names); i++) {
        json_object_update(json_array_get(rows, i), json_array_get(names, i));
    }
}

static void
put_decision_table(struct turn *turn, struct page *page, const json_t *rows)
{
    page_html(page,
              "<p>%s</p><table class=\"card stacked\"><thead><tr><th>%s<th>%s<th>%s<th>%s<th>%s"
              "<th>%s</thead>",
              _("Tell the physicians who accepted these results, so that they can decide "
                "whether to repeat the tests. Then press \"Noted\"."),
              _("Examination"), _("Hospital"), _("Used on"), _("Visit"),
              _("Physician's staff no."), _("Physician's decision"));
    JSON_EACH (row, rows) {
        put_decision(turn, page, row);
    }
    page_html(page, "</table>");
}

static void
put_decisions(struct turn *turn, struct page *page, const json_t *task)
{
    uint64_t number = 1;
    (void)list_page_number(turn, &number); /* task_decisions_get has checked it. */
    struct list_page list =
        list_page_load(turn, page, OVERSIGHT_OWN_DECISIONS, json_text(task, "network"), number);
    if (list.totals != NULL) {
        add_names(turn, page, task, list.rows);
        put_decision_table(turn, page, list.rows);
        list_page_put_footer(page, &list, "/todo/decisions/");
    }
    list_page_free(&list);
}

void
task_decisions_get(struct turn *turn)
{
    uint64_t number;
    if (list_page_number(turn, &number)) {
        task_page_show(turn, _("Decisions after a failed quality round"), put_decisions);
    }
}

/* ---- reports of this hospital ---- */

void
task_reports_put(struct turn *turn, struct page *page, const json_t *task)
{
    json_auto_t *rows =
        load_rows(turn, page, task, "report-names",
                  json_pack("{s:O*}", "entries", json_object_get(task, "entries")));
    page_html(page, "<table class=card><thead><tr><th>%s<th>%s</thead>", _("Report"),
              _("Entry in the log"));
    JSON_EACH (row, rows) {
        page_html(page, "<tr><td>%s <small>%s</small><td>%lld", json_text(row, "report_id"),
                  json_has_text(row, "day")
                      ? json_text(row, "day")
                      : _("a report of a hosted clinic, or an erased one"),
                  json_number(row, "leaf"));
    }
    page_html(page, "</table>");
}

void
task_reports_get(struct turn *turn)
{
    task_page_show(turn, _("Reports that need attention"), task_reports_put);
}

/* ---- files that stay in a source's folder ---- */

static void
put_files(struct turn *turn, struct page *page, const json_t *task)
{
    struct site_reply reply = TURN_SERVICE(
        turn, SITE_TEXT, source_explain_files(turn->cli, json_text(task, "about")));
    if (reply.why == NULL || reply.why[0] == '\0') {
        page_html(
            page, "<p>%s</p>",
            _("No file in the folder has a fault now. The task ends with the next reading."));
    } else {
        page_html(page, "<pre class=no>%s</pre><p>%s</p>", advice_drop_commands(reply.why),
                  _("Export these files again, or take them out of the folder."));
    }
    site_reply_free(&reply);
}

void
task_files_get(struct turn *turn)
{
    task_page_show(turn, _("Files that could not be imported"), put_files);
}
