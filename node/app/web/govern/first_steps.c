#include "node/app/web/govern/first_steps.h"

#include "node/app/web/govern/shared_forms.h"
#include "node/app/web/steps.h"
#include "node/core/net/todo.h"
#include "node/oversight/authority/changes.h"
#include "node/oversight/authority/govern.h"
#include "proto/base.h"

enum { FOUND, APPLY, ADMIT, ASSESS, PUBLISH, STEPS };

/* List the hospitals that have applied, or those that have not, and return their number. */
static size_t
list_applicants(const struct govern_view *view, bool have_applied, struct page *page)
{
    static const char *const states[] = {[APPLICANT_INVITED] = N_("no request yet"),
                                         [APPLICANT_EXPIRED] = N_("its invitation has expired"),
                                         [APPLICANT_REQUESTED] = N_("waiting for your call"),
                                         [APPLICANT_APPROVED] = N_("waiting for the signature"),
                                         [APPLICANT_DRAFTED] = N_("waiting for the signature")};
    size_t count = 0;
    for (size_t i = 0; i < view->applicant_count; i++) {
        const struct govern_hospital *hospital = &view->applicants[i];
        if ((hospital->state >= APPLICANT_REQUESTED) == have_applied) {
            page_html(page, count++ == 0 ? "<table>" : "");
            page_html(page, "<tr><th scope=row>%s<td>%s<td class=s>%s", hospital->name,
                      hospital->telephone, _(states[hospital->state]));
        }
    }

    page_html(page, count > 0 ? "</table>" : "");
    return count;
}

/* Set the state of each step, and return how many hospitals await admission. */
static size_t
judge(const struct govern_view *view, const json_t *progress, struct step steps[STEPS])
{
    const bool by_drive = json_flag(progress, "by_drive");
    const size_t invited = list_applicants(view, false, &steps[APPLY].more);
    const size_t waiting = list_applicants(view, true, &steps[ADMIT].more);
    size_t admitted = 0;
    for (size_t i = 0; i < view->member_count; i++) {
        admitted += !view->members[i].is_own && view->members[i].is_hospital &&
                    view->members[i].left[0] == '\0';
    }

    if (invited == 0) {
        steps[APPLY].state = admitted + waiting > 0 ? STEP_DONE : STEP_YOURS;
    } else if (by_drive) {
        steps[APPLY].text = _("The USB drive takes the invitations to the hospitals, and "
                              "brings their requests back. Upload each request file.");
        steps[APPLY].button = _("Upload the requests");
        steps[APPLY].state = admitted + waiting > 0 ? STEP_OTHERS : STEP_YOURS;
    }

    if (waiting + admitted > 0) {
        steps[ADMIT].state = waiting > 0 ? STEP_YOURS : STEP_DONE;
    }
    if (admitted > 0) {
        steps[ASSESS].state = json_flag(progress, "is_assessed") ? STEP_DONE : STEP_YOURS;
        steps[PUBLISH].state = by_drive ? STEP_YOURS : STEP_OTHERS;
    }
    if (by_drive) {
        steps[PUBLISH].text =
            _("Write the USB drive, which tells the hospitals of their admission and quality "
              "results. Their IT departments can then import.");
        steps[PUBLISH].path = "/drive";
        steps[PUBLISH].button = _("USB exchange");
    }
    if (view->pack_count == 0 && view->documents[CHARTER_POLICY].waiting_version == 0) {
        steps[FOUND].text = _(
            "The network is founded, but nothing is recognized until you load your item list.");
        steps[FOUND].path = "/govern/items";
        steps[FOUND].button = _("Item list");
        steps[FOUND].state = STEP_YOURS;
    }
    return waiting;
}

/* Show any reachability warnings.  Hospitals that cannot reach their witnesses publish nothing,
 * so the last step would never complete. */
static void
put_reachability(struct page *page, const json_t *status)
{
    json_auto_t *tasks = todo_list(status);
    JSON_EACH (task, tasks) {
        if (json_says(task, "kind", "reachability")) {
            page_html(page, "<p class=\"tell stop\"><span>");
            screen_message(page, text_view(json_text(task, "text")));
            page_html(page, "</span><a class=btn href=\"/help/ports\">%s</a></p>",
                      _("How to do it"));
        }
    }
}

static void
put_drafts(struct page *page, const struct govern_view *view)
{
    for (enum charter_kind kind = 0; kind < CHARTER_KIND_COUNT; kind++) {
        if (view->documents[kind].draft_version != 0) {
            page_html(page, "<p class=tell><span>");
            page_html(page, _("%s: a draft waits for you"), document_title(kind));
            page_html(page, "</span><a class=btn href=\"%s#%s\">%s</a></p>",
                      screen_draft_page(kind), charter_kind_text(kind), _("See its draft"));
        }
    }
}

static void
show(struct turn *turn, const struct govern_view *view, const json_t *progress,
     const json_t *status)
{
    struct step steps[STEPS] = {
        {_("Create the network"), _("The network is founded, and this node governs it."),
         "/govern/members", _("Member list"), .state = STEP_DONE},
        {_("Each hospital applies"),
         _("Send each hospital its invitation. A hosted clinic need not apply."), "/govern",
         _("Invitations"), .state = STEP_OTHERS},
        {_("Check by telephone, and admit"),
         _("Have each hospital read out the five groups of digits on its screen. They prove "
           "that the request came from that hospital."),
         "/govern", _("Check the requests"), .state = STEP_LATER},
        {_("Enter the quality assessment"),
         _("Upload the laboratory centre's quality results for this year and last year. "
           "Hospitals must recognize an item only if it passed."),
         "/govern/quality", _("Upload the results"), .state = STEP_LATER},
        {_("Each hospital imports results"),
         _("The hospitals' IT departments do this. Physicians then see the others' results "
           "when they order."),
         "/help/hospital", _("Guide for hospitals"), .state = STEP_LATER}};
    struct page page = {0};
    const size_t waiting = judge(view, progress, steps);
    size_t done = 0;
    for (size_t i = 0; i < STEPS; i++) {
        done += steps[i].state == STEP_DONE;
    }

    turn->path = "/";
    turn_frame(turn, &page, _("Getting started"), NULL);
    page_html(&page, "<div class=first><div class=sum><h1>%s", _("Getting started"));
    if (waiting > 0) {
        page_html(&page, _(": <span class=ask>%zu hospitals to admit</span>"), waiting);
    }

    page_html(&page, _("</h1><span class=s>%zu of 5 steps are done</span></div>"), done);
    put_reachability(&page, status);
    if ((live_token_roles(&turn->token) & ROUTE_FOR(LIVE_OFFICIAL)) != 0) {
        put_drafts(&page, view);
    }
    steps_put(&page, turn, steps, STEPS);
    page_html(&page, "<p class=s>%s</p></div>",
              _("Once the first report is known here, the figures replace this page."));
    turn_page(turn, &page);
}

bool
first_steps_answer(struct turn *turn)
{
    if ((live_token_roles(&turn->token) &
         (ROUTE_FOR(LIVE_OFFICIAL) | ROUTE_FOR(LIVE_COMMISSION))) == 0) {
        return false;
    }

    json_auto_t *progress = steps_progress(turn);
    if (!json_flag(progress, "is_authority") || !json_flag(progress, "is_unused")) {
        return false;
    }

    struct govern_view *view = NULL;
    json_auto_t *status = turn_rows(turn_call(turn, "status", json_object()), NULL);
    struct site_reply reply = TURN_SERVICE(turn, SITE_TEXT, govern_show(turn->cli, 0, &view));
    const bool is_shown = view != NULL && turn->session != NULL;
    if (is_shown) {
        show(turn, view, progress, json_array_get(status, 0));
    }

    govern_view_free(view);
    site_reply_free(&reply);
    return is_shown;
}
