#include "node/app/web/desk/chart_copy.h"

#include "node/app/web/desk/acceptance_list.h"
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/doctor.h"
#include "node/core/attachments/attachment.h"
#include "node/core/home/embedded.h"
#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/paper/folder.h"
#include "node/exchange/paper/html.h"
#include "node/exchange/paper/watermark.h"
#include "node/results/rules/page_head.h"
#include "proto/memory.h"

/* The state of one download.  It holds its own references, because the session may end during
 * any call to the daemon. */
struct copy {
    struct turn *t;
    json_t *asked;
    struct order_values found; /* the answer of the look-up for the case file */
    struct folder folder;
    size_t reports;
    json_t *unsaved; /* a sentence for each attachment that could not be fetched */
};

static enum status
add_text(struct copy *c, const char *name, char *text)
{
    const enum status st = folder_add(&c->folder, name, text_view(text));
    free(text);
    return st;
}

static void
begin_sheet(struct page *p, const char *title)
{
    page_head(p, title);
    page_html(p, "<link rel=stylesheet href=sheet.css><main>");
}

static enum status
add_order_sheet(struct copy *c, struct live_view *v)
{
    const struct site_options *o = &c->t->site->options;
    /* The file must not contain the secrets of the real session. */
    const struct live_session nobody = {.used_s = c->t->q->now_s};
    json_auto_t *elsewhere = doctor_lines_elsewhere(c->t->session, v);
    json_auto_t *whole = json_array_size(elsewhere) == 0
                             ? NULL
                             : doctor_orders(c->t->session, v, o->policy(o->ctx));
    struct order_model order;
    enum status st = desk_model_without(v, elsewhere, &order);
    if (st == STATUS_OK) {
        struct page p = {0};
        begin_sheet(&p, _("Results of other hospitals, for the chart"));
        desk_sheet(&(struct desk){.p = &p,
                                  .s = &nobody,
                                  .v = v,
                                  .lines = &order,
                                  .a = &order.answer,
                                  .policy = o->policy(o->ctx),
                                  .printed = true,
                                  .elsewhere = elsewhere,
                                  .whole = whole});
        page_html(&p, "</main>");
        st = add_text(c, "sheet.html", page_take(&p));
    }
    order_model_free(&order);
    return st;
}

static enum status
add_list(struct copy *c)
{
    const struct site_options *o = &c->t->site->options;
    struct page p = {0};
    begin_sheet(&p, _("Accepted results of other hospitals"));
    acceptance_list_put(
        &(struct desk){.p = &p, .a = &c->found, .policy = o->policy(o->ctx), .printed = true},
        turn_institution(c->t), c->asked, c->unsaved);
    page_html(&p, "</main>");
    TRY(add_text(c, "accepted.html", page_take(&p)));
    return folder_add(&c->folder, "sheet.css", embedded_find("web/app.css")->data);
}

static enum status
add_form(struct copy *c, const struct order_row *r, Hr__Report report)
{
    const struct site_options *o = &c->t->site->options;
    const char *patient_name =
        json_has_text(c->asked, "name") ? json_text(c->asked, "name") : c->found.reported_name;
    char name[40], now[CHARTER_TIME_CHARS];
    struct page p = {0};
    Hr__Patient patient = HR__PATIENT__INIT;
    patient.name = (char *)(uintptr_t)patient_name;
    patient.sex = (char *)(uintptr_t)json_text(c->asked, "sex");
    patient.birth_date = (char *)(uintptr_t)json_text(c->asked, "birth_date");
    report.patient = &patient;
    charter_time_text(c->t->q->now_s, now);
    report_page_begin(&p, r->report_id);
    watermark_put_styled(&p, json_text(c->asked, "person"), c->t->q->now_s);
    page_html(&p, _("<p>Case file of %s: "), turn_institution(c->t));
    desk_sheet_patient(&(struct desk){.p = &p, .a = &c->found}, c->asked);
    page_html(&p, "</p><p>%s %s</p>",
              _("This copy was made from the issuer's data. Results of sensitive tests are "
                "left out."),
              c->found.lookup->older_left_out > 0
                  ? _("Values that were measured again may be missing too.")
                  : "");
    if (r->in_doubt) {
        char words[ALERT_CHARS];
        page_html(&p, "<p><b>%s%s</b></p>", _("IDENTITY IN DOUBT: "),
                  alerts_words(r->result->identity_in_doubt, words));
    }
    report_page_form(&p, &(struct report_form){.report = &report,
                                               .institution = r->issuer_name,
                                               .printed_at = now,
                                               .catalog = policy_set_catalog(o->policy(o->ctx)),
                                               .marks = REPORT_MARKS_PUBLISHED,
                                               .fields = {[REPORT_PATIENT_ID] = json_text(
                                                              c->asked, "number_shown")}});
    snprintf(name, sizeof name, "report-%zu.html", c->reports);
    return add_text(c, name, report_page_end(&p));
}

static void
note_unsaved(struct copy *c, const struct order_row *r, const char *why)
{
    json_array_append_new(c->unsaved,
                          json_sprintf(_("An attachment of report %s of %s is missing. %s"),
                                       r->report_id, r->issuer_name, why));
}

static enum status
add_attachment(struct copy *c, const struct order_row *r, const char *hash, size_t number)
{
    if (r->details->attachments_by_stick[0] != '\0') {
        note_unsaved(c, r,
                     _("Request its attachments by USB drive on the order's page, and "
                       "download again when they have arrived."));
        return STATUS_OK;
    }

    char name[80];
    struct site_reply reply =
        turn_call(c->t, "images",
                  json_pack("{s:s,s:s,s:I,s:s,s:s}", "do", "attachment", "origin", r->origin,
                            "leaf", (json_int_t)r->leaf, "sha256", hash, "person_id",
                            json_text(c->asked, "person")));
    const struct view file = {(uint8_t *)reply.text, reply.size};
    const struct attachment_type *type = reply.code == 0 ? attachment_type_of(file) : NULL;
    enum status st = STATUS_OK;
    if (type == NULL) {
        note_unsaved(c, r, turn_reason(reply.why));
    } else {
        snprintf(name, sizeof name, "report-%zu-%zu.%s", c->reports, number, type->extension);
        st = folder_add(&c->folder, name, file);
    }
    site_reply_free(&reply);
    return st;
}

/* Add the report of `r` and its attachments to the download.  The report is reassembled from
 * the answer, which has one row for each value. */
static enum status
add_report(struct copy *c, const struct order_row *r)
{
    json_auto_t *files = json_object();
    Hr__Report report = *r->report;
    report.n_items = 0;
    report.items = xcalloc(c->found.results.count, sizeof *report.items);
    c->reports++;

    enum status st = STATUS_OK;
    ROWS_EACH (one, c->found.results) {
        if (!one->opened || !rows_same_report(one, r)) {
            continue;
        }
        report.items[report.n_items++] = one->report->items[0];
        for (size_t k = 0; k < one->details->n_attachments; k++) {
            const char *hash = one->details->attachments[k]->sha256;
            if (desk_first_time(files, hash)) {
                THEN(st, add_attachment(c, one, hash, json_object_size(files)));
            }
        }
    }
    THEN(st, add_form(c, r, report));
    free(report.items);
    return st;
}

static enum status
add_reports(struct copy *c)
{
    json_auto_t *seen = json_object();
    ROWS_EACH (r, c->found.results) {
        json_auto_t *entry = json_sprintf("%s/%lld", r->origin, r->leaf);
        if (r->opened && desk_first_time(seen, json_string_value(entry))) {
            TRY(add_report(c, r));
        }
    }
    return STATUS_OK;
}

/* Look up the accepted reports.  Only a look-up of all reports includes the values that nobody
 * ordered.  The session may end during this call. */
static struct site_reply
look_up(struct turn *t, const struct live_view *v)
{
    static const char *const of_order[] = {"items", "report", "paper", "order", "critical"};
    json_auto_t *unordered = json_deep_copy(v->question);
    for (size_t i = 0; i < sizeof of_order / sizeof *of_order; i++) {
        json_object_del(unordered, of_order[i]);
    }

    /* An acceptance that was logged in another network is known here only by the page's own
     * decision. */
    json_t *accepted = json_array();
    const char *decision;
    json_t *done;
    json_object_foreach(v->done, decision, done)
    {
        if (json_says(done, "what", "recognized")) {
            json_array_append_new(accepted, json_string(decision));
        }
    }

    json_auto_t *question = doctor_question(t, unordered);
    return turn_ask(t, "lookup", question,
                    json_pack("{s:b,s:b,s:o}", "case_file", 1, "history_later", 1,
                              "accepted_on_pages", accepted));
}

void
chart_copy_get(struct turn *t, struct live_view *v)
{
    json_auto_t *asked = json_incref(v->asked), *unsaved = json_array();
    struct copy c = {.t = t, .asked = asked, .unsaved = unsaved};
    snprintf(t->back, sizeof t->back, "/lookup/%s", v->id);
    enum status st = v->settled ? add_order_sheet(&c, v) : STATUS_OK;

    struct site_reply reply = look_up(t, v);
    const bool is_answered = reply.typed != NULL && reply.typed->found->case_file != NULL;
    THEN(st, is_answered ? order_values_read(reply.typed, NULL, &c.found) : STATUS_UNAVAILABLE);
    THEN(st, add_reports(&c));
    THEN(st, add_list(&c));
    THEN(st, folder_end(&c.folder));

    if (st == STATUS_OK) {
        const bool is_whole =
            acceptance_list_is_whole(&c.found) && json_array_size(unsaved) == 0;
        turn_download(t, "application/zip", is_whole ? "chart.zip" : "chart-incomplete.zip",
                      c.folder.bytes, c.folder.count);
    } else {
        turn_say(t, 502, reply.typed == NULL ? turn_reason(reply.why) : _(status_text(st)));
        free(c.folder.bytes);
    }
    free(c.folder.zip.directory);
    order_values_free(&c.found);
    site_reply_free(&reply);
}
