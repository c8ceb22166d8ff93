#include "node/app/web/clinic/routes.h"

#include <sodium.h>

#include "node/app/web/clinic/pages.h"
#include "node/app/web/operator/setup.h"
#include "node/app/web/turn.h"
#include "proto/base.h"

static void
report_form(struct turn *turn)
{
    struct page page = {0};
    turn_begin(turn, &page, _("Print a report"));
    page_html(&page, "<p class=note>%s</p>",
              _("The browser saves the report as a file. Open it, and press Ctrl+P."));
    html_patient_form(&page, turn->session, "/reports", "");
    page_html(&page,
              "<label>%s<input name=number required maxlength=64 "
              "autocomplete=off></label><label>%s<input name=report required maxlength=200 "
              "autocomplete=off></label>",
              _("Document number"), _("Report number"));
    page_html(&page,
              "<label class=tick><input type=checkbox name=slip value=1 checked> "
              "%s</label><button class=main>%s</button></form>",
              _("Add the QR codes with which other hospitals verify it"), _("Print a report"));
    turn_page(turn, &page);
}

/* Respond with a published report as a download.  If printing fails, the returned reply says
 * why.  `entered` is the report's "view" object in the worklist, or NULL. */
static struct site_reply
send_report(struct turn *turn, const char *type, const char *number, const char *id,
            bool with_slip, const json_t *entered)
{
    char user[LIVE_USER_CHARS], patient[100];
    snprintf(user, sizeof user, "%s", turn->session->user);
    snprintf(patient, sizeof patient, "%s:%s", type, number);
    if (entered == NULL && !today_may_open_all(turn)) {
        turn_say(turn, 422,
                 _("No such report was typed or uploaded here and then published. A physician "
                   "can print the other reports."));
        return (struct site_reply){0};
    }
    if (!gate_patient(turn, patient)) {
        turn_say(turn, 429, gate_limit_text());
        return (struct site_reply){0};
    }

    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT,
                     report_print_own(turn->cli, patient, id, user, with_slip,
                                      today_may_open_all(turn) ? NULL : entered));
    sodium_memzero(patient, sizeof patient);
    if (reply.code == 0 && turn->session != NULL) {
        turn_download(turn, "text/html; charset=utf-8", "report.html", reply.text, reply.size);
        reply.text = NULL;
    }
    return reply;
}

static void
report_post(struct turn *turn)
{
    char type[8], number[72], id[256];
    turn_field(turn, "report", id, sizeof id);
    json_auto_t *list = today_may_open_all(turn)
                            ? json_object()
                            : today_load(turn, json_pack("{s:s}", "report_id", id));
    const json_t *entered = NULL;
    if (list == NULL) {
        return;
    }

    turn_field(turn, "number", number, sizeof number);
    JSON_EACH (entry, json_object_get(list, "entries")) {
        const json_t *view = json_object_get(entry, "view");
        if (json_flag(entry, "published") && json_says(view, "number", number) &&
            json_says(view, "report_id", id)) {
            entered = view;
        }
    }

    snprintf(turn->back, sizeof turn->back, "/reports");
    struct site_reply reply = send_report(turn, turn_field(turn, "type", type, sizeof type),
                                          number, id, turn_is_ticked(turn, "slip"), entered);
    if (turn->session == NULL) {
        turn_go(turn, "/");
    } else if (reply.code != 0) {
        turn_say(turn, 422, turn_reason(reply.why));
    }

    site_reply_free(&reply);
    sodium_memzero(number, sizeof number);
}

/* Open a published report of the day's table for printing.  If that fails, retry without QR
 * codes. */
static void
print_post(struct turn *turn)
{
    char id[40];
    json_auto_t *list =
        today_load(turn, json_pack("{s:s}", "id", turn_field(turn, "id", id, sizeof id)));
    const json_t *view = NULL;
    if (list == NULL) {
        return;
    }

    JSON_EACH (entry, json_object_get(list, "entries")) {
        if (json_says(entry, "id", id) && json_flag(entry, "published")) {
            view = json_object_get(entry, "view");
        }
    }

    if (view == NULL) { /* It was corrected or withdrawn in another tab. */
        today_show_report(turn, id, NULL);
        return;
    }

    struct site_reply reply = {.code = TURN_TROUBLE};
    for (int attempt = 0; attempt < 2 && reply.code != 0 && turn->session != NULL; attempt++) {
        site_reply_free(&reply);
        reply = send_report(turn, json_text(view, "type"), json_text(view, "number"),
                            json_text(view, "report_id"), attempt == 0, view);
    }

    if (today_done(turn, reply) && turn->a->disposition[0] != '\0') {
        snprintf(turn->a->disposition, sizeof turn->a->disposition, "inline");
    }
}

#define OPERATORS ROUTE_FOR(LIVE_OPERATOR)
#define STAFF (OPERATORS | ROUTE_FOR(LIVE_DOCTOR))

const struct route clinic_routes[] = {
    {ROUTE_GET, "/today", OPERATORS, today_get, N_("Today's reports"), NULL},
    {ROUTE_POST, "/today", OPERATORS, today_get, NULL, NULL},
    {ROUTE_GET, "/today/day/", OPERATORS, today_get, NULL, NULL},
    {ROUTE_GET, "/today/after/", OPERATORS, today_get, NULL, NULL},
    {ROUTE_GET, "/today/report/", OPERATORS, today_report, NULL, NULL},
    {ROUTE_GET, "/today/template", OPERATORS, typing_template, NULL, NULL},
    {ROUTE_UPLOAD, "/today/upload", OPERATORS, today_upload, NULL, NULL},
    {ROUTE_POST, "/today/type", OPERATORS, typing_post, NULL, NULL},
    {ROUTE_POST, "/today/act", OPERATORS, today_act, NULL, NULL},
    {ROUTE_POST, "/today/print", OPERATORS, print_post, NULL, NULL},
    {ROUTE_GET, "/sources", ROUTE_CLINIC | OPERATORS, setup_get, N_("Other uploads"), NULL},
    {ROUTE_GET, "/reports", STAFF, report_form, N_("Print a report"), NULL},
    {ROUTE_POST, "/reports", STAFF, report_post, NULL, NULL},
    {ROUTE_GET, "/tokens", ROUTE_CLINIC | OPERATORS, tokens_get, N_("People and tokens"), NULL},
    {0}};
