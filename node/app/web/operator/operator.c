#include "node/app/web/operator/operator.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "node/app/web/advice.h"
#include "node/app/web/govern/first_steps.h"
#include "node/app/web/operator/import_answer.h"
#include "node/app/web/operator/readiness.h"
#include "node/app/web/operator/task_page.h"
#include "node/app/web/review/review.h"
#include "node/app/web/steps.h"
#include "proto/json/json_read.h"
#include "proto/words.h"

enum { NEWEST_SHOWN = 200, RECORDS_SHOWN = 2 * NEWEST_SHOWN, ID_CHARS = 64 };

/* Show the report of a service, and release it. */
static void
show_text(struct turn *t, const char *title, struct site_reply r)
{
    struct page p = {0};
    turn_begin(t, &p, title);
    page_html(&p, "<pre>%s</pre>", advice_drop_commands(r.text));
    if (r.why != NULL && r.why[0] != '\0') {
        page_html(&p, "<pre class=no>%s</pre>", advice_drop_commands(r.why));
    }
    if (t->back[0] != '\0') {
        page_html(&p, "<p><a href=\"%s\">%s</a></p>", t->back, _("Back"));
    }
    turn_page(t, &p);
    site_reply_free(&r);
}

/* ---- the quarantine ---- */

/* The importer calls an upload "HTTP/NAME", or only "HTTP" if it came without a name. */
static const char *
file_of(const json_t *record)
{
    const char *file = json_text(record, "file");
    if (strcmp(file, "HTTP") == 0) {
        return _("Uploaded file");
    }
    return file + text_begins_any(text_view(file), "HTTP/");
}

static void
put_record(struct page *p, const json_t *o, bool may)
{
    if (may) {
        page_html(p, "<li><label><input type=checkbox name=id value=\"%s\"> %s",
                  json_text(o, "id"), file_of(o));
        if (json_has_text(o, "sender")) {
            page_html(p, " (%s)", json_text(o, "sender"));
        }
        page_html(p, _(", record %lld"), json_number(o, "record"));
        page_html(p, "</label><br><span class=no>");
        advice_put(p, json_text(o, "reason"));
        page_html(p, "</span>");
        if (json_has_text(o, "sender")) {
            page_html(p, " <a href=/sources>%s</a>", _("Sources"));
        }
    } else { /* A reason may quote a value, and a file may be named after its patient. */
        page_html(p, "<li>%s", _("The operator can see what is wrong with it."));
    }
    page_html(p, " <span class=note>");
    html_time(p, json_text(o, "at"));
    page_html(p, "</span>");
}

/* Return when the newest of the records arrived.  A message has the same ID when it comes
 * again, so this time is the form's revision. */
static const char *
newest_arrival(const json_t *list)
{
    const char *newest = "";
    JSON_EACH (record, list) {
        if (strcmp(json_text(record, "at"), newest) > 0) {
            newest = json_text(record, "at");
        }
    }
    return newest;
}

/* The records are shown without what is in them: that is about patients. */
static void
quarantine_put(struct turn *t, struct page *p, const json_t *list, const char *why)
{
    size_t count = json_array_size(list);
    bool may = live_session_has(t->session, LIVE_OPERATOR);
    if (count == 0 && why == NULL) {
        page_html(p, "<p class=done>%s</p>", _("No message is in quarantine."));
    }
    if (may) {
        html_form(p, t->session, "/quarantine");
        html_revision(p, json_string(newest_arrival(list)));
    }
    page_html(p, "<p class=note>");
    const size_t total = (size_t)json_number(json_array_get(list, 0), "total");
    page_html(p, _("Messages: %zu"), total);
    if (count < total) {
        page_html(p, "<br>");
        page_html(
            p,
            _("Listed here: the newest %d, and up to as many older ones that have another "
              "problem than a missing identity."),
            NEWEST_SHOWN);
    }
    page_html(p, "</p><ul class=\"card lines\">");
    JSON_EACH (record, list) {
        put_record(p, record, may);
    }
    page_html(p, "</ul>");
    if (count > 0 && may) {
        page_html(p,
                  "<p class=do><button class=main name=do value=retry>%s</button>"
                  "<button name=do value=drop>%s</button></p></form>",
                  _("Retry all"), _("Delete the ticked messages"));
    } else if (may) {
        page_html(p, "<p class=do><button name=do value=retry>%s</button></p></form>",
                  _("Apply the current mappings and patient tables to published reports"));
    }
}

static struct site_reply
quarantine_load(struct turn *t)
{
    return TURN_SERVICE(t, SITE_OBJECTS, quarantine_list(t->cli, NEWEST_SHOWN));
}

static bool
were_shown(struct turn *t, const char *const *ids, size_t count)
{
    json_auto_t *seen = turn_revision(t);
    if (!json_is_string(seen)) {
        return true;
    }
    json_auto_t *list =
        turn_rows(TURN_SERVICE(t, SITE_OBJECTS, quarantine_find(t->cli, ids, count)), NULL);
    const char *newest = newest_arrival(list);
    return newest[0] != '\0' && strcmp(newest, json_string_value(seen)) <= 0;
}

static void
retry_all(struct turn *t)
{
    struct page p = {0};
    struct import_changes changes = {0};
    struct site_reply r = TURN_SERVICE(
        t, SITE_TEXT,
        import_apply_changes(t->cli, (struct remap_wish){.is_asked = true}, &changes));

    turn_begin(t, &p, _("Retried"));
    page_html(&p, "<h2>%s</h2>", _("Messages in quarantine"));
    import_answer_put(t, &p, changes.waiting, &r);
    if (changes.has_more_waiting) {
        page_html(&p, "<p class=tell>%s</p>",
                  _("These counts are of the first thousand. The others are being retried."));
    }
    page_html(&p, "<pre>%s</pre><pre class=no>%s</pre>", advice_drop_commands(r.text),
              advice_drop_commands(r.why));
    import_answer_put_job(t, &p, &changes.job);
    page_html(&p, "<p><a href=/quarantine>%s</a></p>", _("Back"));
    turn_page(t, &p);
    site_reply_free(&r);
}

static void
post_quarantine(struct turn *t)
{
    char what[8], ids[RECORDS_SHOWN][ID_CHARS + 1];
    const char *marked[RECORDS_SHOWN];
    size_t count = 0;
    memcpy(t->back, "/quarantine", sizeof "/quarantine");
    if (strcmp(turn_field(t, "do", what, sizeof what), "retry") == 0) {
        retry_all(t);
        return;
    }
    while (count < RECORDS_SHOWN &&
           live_form_value(t->q->body, "id", count, ids[count], sizeof ids[count]) != NULL) {
        marked[count] = ids[count];
        count++;
    }
    if (count == 0) {
        turn_say(t, 400, _("Tick the messages to delete."));
    } else if (!were_shown(t, marked, count)) {
        turn_say(t, 409,
                 _("Nothing was deleted, because these messages are gone, or have arrived "
                   "again since. Look at the list again."));
    } else {
        show_text(t, _("Deleted"),
                  TURN_SERVICE(t, SITE_TEXT, quarantine_drop(t->cli, marked, count)));
    }
}

/* ---- routes ---- */

static const struct {
    const char *path;
    const char *question, *action; /* a question of questions/ask.h, and its member `action` */
    operator_load *load;           /* or another source of its list */
    operator_put *put;
} contents[] = {{"/todo", "todo", NULL, NULL, todo_put},
                {"/quarantine", NULL, NULL, quarantine_load, quarantine_put},
                {"/network", "status", NULL, NULL, network_put},
                {"/codes", NULL, NULL, codes_load, codes_put},
                {"/erase", NULL, NULL, NULL, erase_put},
                {"/oversight", NULL, NULL, NULL, oversight_put},
                {"/recalls", "recall", "list", NULL, recalls_put},
                {"/doubts", NULL, NULL, doubts_load, doubts_put},
                {"/state", "status", NULL, NULL, state_put}};

static void
show(struct turn *t)
{
    size_t i = 0;
    while (strcmp(contents[i].path, t->route->path) != 0) {
        i++;
        assert(i < sizeof contents / sizeof *contents);
    }
    const bool is_todo = contents[i].put == todo_put;
    if (is_todo && strcmp(t->q->path, "/") == 0 && first_steps_answer(t)) {
        return;
    }
    struct page p = {0}, steps = {0};
    char *why = NULL;
    json_auto_t *list = NULL;
    if (contents[i].put == recalls_put) {
        (void)turn_members(t); /* The page names former hosts. */
    }
    if (contents[i].question != NULL) {
        list = turn_list(t, contents[i].question,
                         json_pack("{s:s*}", "action", contents[i].action), &why);
    } else if (contents[i].load != NULL) {
        list = turn_rows(contents[i].load(t), &why);
    }
    if (contents[i].put == recalls_put && why == NULL) {
        json_auto_t *caveat = turn_rows(turn_call(t, "recall-caveat", json_object()), &why);
        json_array_insert(list, 0, json_array_get(caveat, 0));
    }
    if (is_todo && why == NULL && live_session_has(t->session, LIVE_OPERATOR) &&
        steps_flag(t, "awaits_first")) {
        readiness_put(t, &steps, list);
    }
    turn_begin(t, &p, _(t->route->title));
    html_why(&p, why);
    if (is_todo && why == NULL) {
        state_put_strip(t, &p);
    }

    /* A hospital that has not published yet may already rely on a result that is recalled. */
    const bool is_urgent = json_says(json_array_get(list, 0), "level", "now");
    page_markup(&p, steps.size > 0 && !is_urgent ? steps.bytes : "");
    if (steps.size == 0 || json_array_size(list) > 0) {
        contents[i].put(t, &p, list, why);
    }
    page_markup(&p, steps.size > 0 && is_urgent ? steps.bytes : "");
    free(steps.bytes);
    turn_page(t, &p);
    free(why);
}

#define OPERATORS ROUTE_FOR(LIVE_OPERATOR)
#define AUDITORS ROUTE_FOR(LIVE_AUDITOR)
#define COMMISSION ROUTE_FOR(LIVE_COMMISSION)

const struct route todo_routes[] = {
    {ROUTE_GET, "/todo", OPERATORS | AUDITORS, show, N_("To do"), NULL},
    {ROUTE_POST, "/todo", OPERATORS, todo_post, NULL, NULL},
    {ROUTE_GET, "/todo/decisions", OPERATORS, task_decisions_get, NULL, NULL},
    {ROUTE_GET, "/todo/decisions/", OPERATORS, task_decisions_get, NULL, NULL},
    {ROUTE_GET, "/todo/reports", OPERATORS, task_reports_get, NULL, NULL},
    {ROUTE_GET, "/todo/files", OPERATORS, task_files_get, NULL, NULL},
    {ROUTE_GET, "/todo/answers", OPERATORS, task_answers_get, NULL, NULL},
    {ROUTE_POST, "/todo/answers", OPERATORS, task_answers_post, NULL, NULL},
    {ROUTE_GET, "/todo/mappings", OPERATORS, task_mappings_get, NULL, NULL},
    {ROUTE_POST, "/todo/mappings", OPERATORS, task_mappings_post, NULL, NULL},
    {ROUTE_GET, "/todo/limits", OPERATORS, task_limits_get, NULL, NULL},
    {ROUTE_POST, "/todo/limits", OPERATORS, task_limits_post, NULL, NULL},
    {ROUTE_GET, "/todo/requests", OPERATORS, task_requests_get, NULL, NULL},
    {ROUTE_POST, "/todo/requests", OPERATORS, task_requests_post, NULL, NULL},
    {ROUTE_GET, "/todo/contradictions", OPERATORS, task_contradictions_get, NULL, NULL},
    {ROUTE_POST, "/todo/contradictions", OPERATORS, task_contradictions_post, NULL, NULL},
    {ROUTE_GET, "/todo/cancelled", OPERATORS, task_cancelled_get, NULL, NULL},
    {ROUTE_POST, "/todo/cancelled", OPERATORS, task_cancelled_post, NULL, NULL},
    {ROUTE_GET, "/todo/departments", OPERATORS, task_departments_get, NULL, NULL},
    {ROUTE_UPLOAD, "/todo/departments", OPERATORS, task_departments_post, NULL, NULL},
    {0}};

const struct route operator_routes[] = {
    {ROUTE_GET, "/codes", OPERATORS, show, N_("Codes"), "/sources"},
    {ROUTE_GET, "/dictionary", OPERATORS, dictionary_get, N_("Order dictionary"), "/sources"},
    {ROUTE_GET, "/quarantine", OPERATORS, show, N_("Messages in quarantine"), "/sources"},
    {ROUTE_GET, "/quarantine", AUDITORS, show, N_("Messages in quarantine"), "/todo"},
    {ROUTE_GET, "/oversight", AUDITORS | COMMISSION, show, N_("Check evidence"), NULL},
    {ROUTE_GET, "/recalls", OPERATORS | AUDITORS, show, N_("Corrections"), NULL},
    {ROUTE_GET, "/doubts", OPERATORS | AUDITORS, show, N_("Disputes"), "/recalls"},
    {ROUTE_GET, "/network", OPERATORS | AUDITORS, show, N_("Network"), "/todo"},
    {ROUTE_GET, "/state", OPERATORS | AUDITORS, show, N_("Full status"), "/todo"},
    {ROUTE_GET, "/erase", ROUTE_CLINIC | OPERATORS, show, N_("Delete a patient's data"), NULL},
    {ROUTE_GET, "/erase", OPERATORS, show, N_("Delete a patient's data"), "/setup"},
    {ROUTE_POST, "/quarantine", OPERATORS, post_quarantine, NULL, NULL},
    {ROUTE_POST, "/network", OPERATORS, network_post, NULL, NULL},
    {ROUTE_POST, "/codes", OPERATORS, codes_post, NULL, NULL},
    {ROUTE_POST, "/codes/list", OPERATORS, review_post, NULL, NULL},
    {ROUTE_UPLOAD, "/codes/agreed", OPERATORS, review_post_agreed, NULL, NULL},
    {ROUTE_GET, "/codes/workbook", OPERATORS, review_get_workbook, NULL, NULL},
    {ROUTE_UPLOAD, "/codes/upload", OPERATORS, review_post_workbook, NULL, NULL},
    {ROUTE_POST, "/dictionary", OPERATORS, dictionary_post, NULL, NULL},
    {ROUTE_UPLOAD, "/dictionary/file", OPERATORS, dictionary_post_file, NULL, NULL},
    {ROUTE_POST, "/doubts", OPERATORS, doubts_post, NULL, NULL},
    {ROUTE_POST, "/erase", OPERATORS, erase_post, NULL, NULL},
    {ROUTE_POST, "/recalls", OPERATORS, recalls_post, NULL, NULL},
    {ROUTE_UPLOAD, "/verify", AUDITORS | COMMISSION, verification_post, NULL, NULL},
    {ROUTE_GET, "/oversight/notices/", AUDITORS | COMMISSION, oversight_notices_get, NULL,
     NULL},
    {ROUTE_GET, "/oversight/decisions/", AUDITORS | COMMISSION, oversight_decisions_get, NULL,
     NULL},
    {ROUTE_GET, "/root/", AUDITORS | COMMISSION, oversight_root, NULL, NULL},
    {ROUTE_POST, "/fork.proof", AUDITORS | COMMISSION, oversight_fork, NULL, NULL},
    {ROUTE_POST, "/entry.proof", AUDITORS | COMMISSION, oversight_entry, NULL, NULL},
    {ROUTE_POST, "/refused.note", AUDITORS | COMMISSION, oversight_refused, NULL, NULL},
    {0}};
