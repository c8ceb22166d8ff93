/* web/office/overview.c: the overview page of medical affairs and of the health commission. */
#include "proto/base.h"

#include "node/app/web/office/pages.h"
#include "node/app/web/steps.h"

static struct markup
title_of(struct office *office)
{
    const struct markup month = office_html(
        office,
        office->view.month == office_month_of(office->query.now_s) ? _("%s so far") : "%s",
        office_month(office->view.month).text);
    bool no_log = office->query.commission;
    for (size_t i = 0; i < office->view.member_count; i++) {
        no_log = no_log && !office->view.members[i].has_log;
    }

    if (no_log) {
        return office_html(
            office, _("%p: this node has no hospital's log, so there is no rate"), month.html);
    }
    if (office->view.total.prompts == 0) {
        return office_html(office,
                           _("%p: no order had a result to recognize, so there is no rate"),
                           month.html);
    }

    return office_html(office,
                       office->query.commission ? _("%p: recognition in the region")
                                                : _("%p: recognition at this hospital"),
                       month.html);
}

static void
put_headline(struct office *office)
{
    const struct markup workbook = office_button(
        office, office_month_url(office, "month", "xlsx"), _("Download workbook"), false);
    const struct markup main =
        office->query.commission
            ? office_button(office, office_month_url(office, "notice", NULL),
                            _("Draft the notice"), true)
            : office_button(office, office_month_url(office, "form", NULL), _("Check the form"),
                            true);
    office_headline(office, title_of(office), "month",
                    office_html(office, "%p%p", workbook.html, main.html));
}

/* The subjects of each office's tasks, the most pressing first. */
static office_page *const commission_subjects[] = {
    draft_tasks,  reach_task, silent_tasks, document_tasks, mark_tasks, quality_tasks,
    answers_task, audit_task, ledger_task,  duty_tasks,     forms_task, NULL};
static office_page *const affairs_subjects[] = {
    reach_task,  office_put_unmarked, form_tasks,  mark_tasks,
    notice_task, duty_tasks,          ledger_task, NULL};

/* The heading counts the tasks, so they are first written to a page of their own. */
static void
put_tasks(struct office *office)
{
    const struct page outer = office->out;
    office->out = (struct page){0};
    for (office_page *const *subject = office->query.commission ? commission_subjects
                                                                : affairs_subjects;
         *subject != NULL; subject++) {
        (*subject)(office);
    }

    char *tasks = page_take(&office->out);
    office->out = outer;

    page_html(&office->out, "<section class=todo><h2>%p</h2>%p",
              office_html(office,
                          office->task_count == 0 ? _("Nothing needs doing") : _("To do (%s)"),
                          office_number(office->task_count).text)
                  .html,
              ((struct markup){tasks}).html);
    free(tasks);
    if (office->all_clear != NULL) {
        page_html(
            &office->out, "<p class=\"s clear\">%p</p>",
            office_html(office, _("%p."), ((struct markup){office->all_clear}).html).html);
    }
    page_html(&office->out, "</section>");
}

static void
give_workbook(struct office *office)
{
    struct office_sheet sheets[OFFICE_KEYS] = {{.name = NULL}}, name = {.name = NULL};
    size_t count = 0;
    for (enum office_key key = 0; key < OFFICE_KEYS; key++) {
        if ((office->query.parts & OFFICE_BIT(key)) != 0 && office_offers(&office->view, key)) {
            cases_sheet(office, &sheets[count], office_key_name(key));
            office_csv_table(&sheets[count++].csv, &office->view, key);
        }
    }
    cases_sheet(office, &name, _("Recognition figures"));
    cases_give(office, name.title, sheets, count);
}

void
overview_get(struct office *office)
{
    const bool is_workbook = office_word_is(office, "xlsx");
    unsigned parts = OFFICE_BIT(OFFICE_ITEM) | OFFICE_BIT(OFFICE_REASON) |
                     OFFICE_BIT(OFFICE_MONTH) | OFFICE_LEDGER;
    parts |= office->query.commission ? OFFICE_BIT(OFFICE_HOSPITAL) | OFFICE_BIT(OFFICE_CITY) |
                                            OFFICE_FINDINGS | OFFICE_ISSUERS
                                      : OFFICE_BIT(OFFICE_DEPARTMENT);
    if (is_workbook) {
        parts |= OFFICE_BIT(OFFICE_KIND) |
                 OFFICE_BIT(office->query.commission ? OFFICE_ALLIANCE : OFFICE_PERSON);
    }

    office->query.groups = 1; /* The ledger's task names its most urgent problem. */
    office->query.filter =
        (struct office_filter){.month = office->query.filter.month, .states = OFFICE_PROMPTS};
    if (!office_fetch_figures(office, parts, _("Overview"))) {
        return;
    }
    if (is_workbook) {
        give_workbook(office);
        return;
    }

    office_begin(office, _("Overview"));
    put_headline(office);
    if (office->query.commission) {
        steps_put_unsent(&office->out, office->turn);
    }

    figures_card(office);
    page_html(&office->out, "<div class=\"row overview\"><div class=\"col wide\">");
    ranking_card(office);
    chart_card(office);
    if (office->query.commission) {
        page_html(&office->out,
                  "<p class=\"s screen\"><a href=\"/govern/notice.html\">%s</a></p>",
                  _("Download the public notice"));
    }

    page_html(&office->out, "</div>");
    put_tasks(office);
    page_html(&office->out, "</div>");
    office_end(office);
}
