#include "node/app/web/office/routes.h"

#include "node/app/web/govern/first_steps.h"
#include "node/app/web/office/pages.h"
#include "proto/base.h"

#define HANDLER(page)                                                                          \
    static void run_##page(struct turn *turn)                                                  \
    {                                                                                          \
        office_run(turn, page);                                                                \
    }
HANDLER(overview_get)
HANDLER(rates_get)
HANDLER(cases_get)
HANDLER(cases_post)
HANDLER(form_get)
HANDLER(form_post)
HANDLER(forms_get)
HANDLER(forms_post)
HANDLER(notice_get)
HANDLER(notice_post)
HANDLER(reminder_get)
HANDLER(problems_get)
HANDLER(problems_post)
HANDLER(uploads_get)
HANDLER(uploads_post)
HANDLER(audit_get)
HANDLER(evidence_get)
HANDLER(members_get)

static void
get_first_page(struct turn *turn)
{
    if (!first_steps_answer(turn)) {
        run_overview_get(turn);
    }
}

#define AFFAIRS ROUTE_FOR(LIVE_AFFAIRS)
#define COMMISSION ROUTE_FOR(LIVE_COMMISSION)

const struct route office_routes[] = {
    {ROUTE_GET, "/affairs", AFFAIRS, run_overview_get, N_("Overview"), NULL},
    {ROUTE_GET, "/affairs/form", AFFAIRS, run_form_get, N_("Monthly form"), NULL},
    {ROUTE_GET, "/affairs/notice", AFFAIRS, run_notice_get, N_("Monthly notice"), NULL},
    {ROUTE_GET, "/affairs/ledger", AFFAIRS, run_problems_get, N_("Ledger of problems"), NULL},
    {ROUTE_GET, "/affairs/tables", AFFAIRS, run_uploads_get, N_("Names and prices"), NULL},
    {ROUTE_GET, "/affairs/month/", AFFAIRS, run_overview_get, NULL, NULL},
    {ROUTE_GET, "/affairs/by/", AFFAIRS, run_rates_get, NULL, NULL},
    {ROUTE_GET, "/affairs/cases/", AFFAIRS, run_cases_get, NULL, NULL},
    {ROUTE_GET, "/affairs/form/", AFFAIRS, run_form_get, NULL, NULL},
    {ROUTE_GET, "/affairs/notice/", AFFAIRS, run_notice_get, NULL, NULL},
    {ROUTE_GET, "/affairs/reminder/", AFFAIRS, run_reminder_get, NULL, NULL},
    {ROUTE_GET, "/affairs/ledger/", AFFAIRS, run_problems_get, NULL, NULL},
    {ROUTE_GET, "/affairs/tables/", AFFAIRS, run_uploads_get, NULL, NULL},
    {ROUTE_POST, "/affairs/cases/", AFFAIRS, run_cases_post, NULL, NULL},
    {ROUTE_POST, "/affairs/form/", AFFAIRS, run_form_post, NULL, NULL},
    {ROUTE_UPLOAD, "/affairs/notice/", AFFAIRS, run_notice_post, NULL, NULL},
    {ROUTE_UPLOAD, "/affairs/ledger/", AFFAIRS, run_problems_post, NULL, NULL},
    {ROUTE_UPLOAD, "/affairs/tables/", AFFAIRS, run_uploads_post, NULL, NULL},

    {ROUTE_GET, "/commission", COMMISSION, get_first_page, N_("Overview"), NULL},
    {ROUTE_GET, "/commission/audit", COMMISSION, run_audit_get, NULL, NULL},
    {ROUTE_GET, "/commission/members", COMMISSION, run_members_get, N_("Data and quality"),
     NULL},
    {ROUTE_GET, "/commission/form", COMMISSION, run_forms_get, N_("Monthly form"), NULL},
    {ROUTE_GET, "/commission/notice", COMMISSION, run_notice_get, N_("Monthly notice"), NULL},
    {ROUTE_GET, "/commission/ledger", COMMISSION, run_problems_get, N_("Ledger of problems"),
     NULL},
    {ROUTE_GET, "/commission/tables", COMMISSION, run_uploads_get, N_("Price list"), NULL},
    {ROUTE_GET, "/commission/month/", COMMISSION, run_overview_get, NULL, NULL},
    {ROUTE_GET, "/commission/by/", COMMISSION, run_rates_get, NULL, NULL},
    {ROUTE_GET, "/commission/cases/", COMMISSION, run_cases_get, NULL, NULL},
    {ROUTE_GET, "/commission/members/", COMMISSION, run_members_get, NULL, NULL},
    {ROUTE_GET, "/commission/evidence/", COMMISSION, run_evidence_get, NULL, NULL},
    {ROUTE_GET, "/commission/form/", COMMISSION, run_forms_get, NULL, NULL},
    {ROUTE_GET, "/commission/notice/", COMMISSION, run_notice_get, NULL, NULL},
    {ROUTE_GET, "/commission/reminder/", COMMISSION, run_reminder_get, NULL, NULL},
    {ROUTE_GET, "/commission/ledger/", COMMISSION, run_problems_get, NULL, NULL},
    {ROUTE_GET, "/commission/tables/", COMMISSION, run_uploads_get, NULL, NULL},
    {ROUTE_UPLOAD, "/commission/form/", COMMISSION, run_forms_post, NULL, NULL},
    {ROUTE_UPLOAD, "/commission/notice/", COMMISSION, run_notice_post, NULL, NULL},
    {ROUTE_UPLOAD, "/commission/ledger/", COMMISSION, run_problems_post, NULL, NULL},
    {ROUTE_UPLOAD, "/commission/tables/", COMMISSION, run_uploads_post, NULL, NULL},
    {.path = NULL}};
