/* web/govern/admission.c: invites hospitals, checks their fingerprints, and admits them. */
#include "proto/base.h"

#include "node/app/web/govern/shared_forms.h"
#include "node/app/web/steps.h"
#include "node/core/charter/territory.h"

static size_t
count_state(const struct govern_view *view, enum applicant_state state)
{
    size_t count = 0;
    for (size_t i = 0; i < view->applicant_count; i++) {
        count += view->applicants[i].state == state;
    }
    return count;
}

static void
put_summary(struct screen *screen)
{
    struct page *page = &screen->out;
    const struct document_state *state = &screen->view->documents[CHARTER_MEMBERS];
    size_t calls = count_state(screen->view, APPLICANT_REQUESTED);
    size_t approved = count_state(screen->view, APPLICANT_APPROVED);
    page_html(page, "<div class=sum><h1>%s", _("Admission: "));
    if (state->draft_version != 0) {
        screen_draft_state(screen, state, false);
    }
    if (approved > 0) {
        page_html(page, "<span class=amber>");
        page_html(page, _("approved, waiting for a draft: %zu"), approved);
        page_html(page, "</span>");
    }
    if (calls > 0) {
        page_html(page, "<span class=amber>");
        page_html(page, _("waiting for your call: %zu"), calls);
        page_html(page, "</span>");
    }
    if (state->draft_version == 0 && calls + approved == 0) {
        page_html(page, "<span>%s</span>",
                  screen_has_draft(screen) ? _("no hospital is waiting")
                                           : _("nothing is waiting for you"));
    }

    page_html(page, "</h1><a class=s href=\"/govern/members\">");
    page_html(page, _("Hospitals in the network: %zu"), screen->view->hospitals_in_force);
    page_html(page, "</a></div>");
}

/* ---- step 1: invite a hospital ---- */

static void
put_invite(struct screen *screen)
{
    /* Each option's value is spelled as in an uploaded table of members. */
    static const char *const levels[][2] = {{"三级甲等", N_("Tertiary, grade A")},
                                            {"三级乙等", N_("Tertiary, grade B")},
                                            {"三级", N_("Tertiary, no grade")},
                                            {"二级甲等", N_("Secondary, grade A")},
                                            {"二级乙等", N_("Secondary, grade B")},
                                            {"二级", N_("Secondary, no grade")},
                                            {"primary", N_("Primary")},
                                            {"none", N_("No level")}};
    struct page *page = &screen->out;
    screen_form(screen, "/govern/do");
    page_html(page,
              "<div class=\"in form\"><label>%s<input name=name required maxlength=80 "
              "value=\"%s\"></label>",
              _("Name of the hospital"), screen_entered(screen, "name", ""));
    page_html(page,
              "<label>%s<input name=institution required maxlength=64 spellcheck=false "
              "value=\"%s\"></label>",
              _("Institution code"), screen_entered(screen, "institution", ""));
    page_html(page, "<div class=pair><label>%s<select name=level required><option value=\"\">",
              _("Hospital level"));
    for (size_t i = 0; i < sizeof levels / sizeof *levels; i++) {
        html_option(page, levels[i][0], _(levels[i][1]), screen_entered(screen, "level", ""));
    }

    page_html(page, "</select></label><label>%s<select name=ownership>", _("Ownership"));
    html_option(page, "public", _("public hospital"), NULL);
    html_option(page, "private", _("private hospital"),
                screen_entered(screen, "ownership", ""));
    page_html(page, "</select></label></div>");
    if (territory_is_province(screen->view->territory)) {
        page_html(page,
                  "<label>%s<input name=territory required pattern=\"[0-9]{6}\" "
                  "value=\"%s\"></label>",
                  _("Six-digit division code of its city or county"),
                  screen_entered(screen, "territory", ""));
    }

    screen_alliances(screen, "");
    page_html(page,
              "<label>%s<input name=telephone type=tel required maxlength=60 "
              "value=\"%s\"></label><button "
              " name=do value=invite>%s</button><p class=s>%s</p></div></form>",
              _("Telephone, from your own directory"), screen_entered(screen, "telephone", ""),
              _("Create the invitation"),
              _("An invitation is valid for 7 days and can be used once. When the hospital has "
                "used it, its request appears here."));
}

static void
put_invited(struct screen *screen)
{
    struct page *page = &screen->out;
    if (count_state(screen->view, APPLICANT_INVITED) +
            count_state(screen->view, APPLICANT_EXPIRED) ==
        0) {
        return;
    }

    page_html(page, "<h3 class=sub>%s</h3><ul class=lines>", _("Invited, no request yet"));
    for (size_t i = 0; i < screen->view->applicant_count; i++) {
        const struct govern_hospital *hospital = &screen->view->applicants[i];
        char day[CHARTER_DATE_CHARS];
        if (hospital->state != APPLICANT_INVITED && hospital->state != APPLICANT_EXPIRED) {
            continue;
        }
        charter_date(hospital->expires_s, day);
        page_html(page, "<li><b>%s</b><p class=s>", hospital->name);
        page_html(page,
                  hospital->state == APPLICANT_INVITED
                      ? _("%s, expires on %s")
                      : _("%s, expired on %s: invite it again"),
                  hospital->institution, day);
        page_html(page, "</p>");
        screen_form(screen, "/govern/do");
        screen_hidden(screen, "subject", hospital->id);
        if (hospital->state == APPLICANT_INVITED) {
            page_html(page, "<a href=\"/govern/invitation/%s\">%s</a> ", hospital->institution,
                      _("Download the invitation"));
        }
        page_html(page, "<button class=link name=do value=refuse>%s</button></form>",
                  _("Withdraw"));
    }
    page_html(page, "</ul>");
}

/* ---- step 2: check the fingerprint by telephone ---- */

static void
put_request(struct screen *screen, const struct govern_hospital *hospital)
{
    struct page *page = &screen->out;
    char invited[CHARTER_DATE_CHARS], requested[CHARTER_DATE_CHARS];
    charter_date(hospital->invited_s, invited);
    charter_date(hospital->requested_s, requested);
    screen_form(screen, "/govern/do");
    screen_hidden(screen, "subject", hospital->id);
    page_html(page, "<div class=\"in form\"><h3 class=name>%s</h3><p class=s>", hospital->name);
    screen_facts(screen, hospital);
    page_html(page, "<br>");
    page_html(page, _("%s, invited on %s, applied on %s"), hospital->institution, invited,
              requested);
    page_html(page, "</p><p class=say>");
    if (hospital->telephone[0] != '\0') {
        page_html(page, _("Call <b>%s</b>, and ask for the IT department."),
                  hospital->telephone);
        page_html(page, "</p><p class=s>%s",
                  _("This number comes from your own list, not from the request."));
    } else {
        page_html(page, "%s", _("Call the hospital at the number in your own directory."));
    }

    page_html(page, "</p><p class=say>%s</p><p class=code>",
              _("Have them read out the five groups of digits on their screen. Compare the "
                "first four, and type the last one as you hear it:"));
    for (size_t at = 0; at + 4 <= strlen(hospital->fingerprint); at += 5) {
        char group[5] = "";
        memcpy(group, hospital->fingerprint + at, 4);
        page_html(page, "<span>%s</span>", group);
    }

    page_html(page,
              "<input name=heard required inputmode=numeric maxlength=4 autocomplete=off "
              "aria-label=\"%s\"></p><label>%s<input name=note maxlength=80></label></div>",
              _("Last group of the fingerprint"), _("Who answered"));

    /* The first button is the one that Enter presses. */
    page_html(
        page,
        "<p class=\"acts back\"><button class=main name=do value=approve>%s</button><button "
        " name=do value=refuse formnovalidate>%s</button></p></form>",
        _("It matches: approve"), _("It differs: refuse"));
}

static void
put_calls(struct screen *screen)
{
    struct page *page = &screen->out;
    size_t calls = count_state(screen->view, APPLICANT_REQUESTED);
    page_html(page, "<section class=\"card call\"><h2><i>2</i>%s", _("Check by telephone"));
    if (calls > 0) {
        page_html(page, "<span class=\"tag amber\">%s</span></h2>", _("waiting for you"));
    } else {
        page_html(page, "</h2><p class=\"in s\">%s</p>", _("No request is waiting."));
    }

    for (size_t i = 0; i < screen->view->applicant_count; i++) {
        if (screen->view->applicants[i].state == APPLICANT_REQUESTED) {
            put_request(screen, &screen->view->applicants[i]);
        }
    }

    page_html(page, "<details class=in%s><summary>%s</summary>",
              screen->by_drive ? " open" : "", _("Upload a request that came as a file"));
    screen_form(screen, "/govern/do");
    page_html(page,
              "<div class=fields><label>%s<input type=file name=file required></label><button "
              " name=do value=receive>%s</button></div></form></details></section>",
              _("The request file"), _("Upload"));
}

/* ---- step 3: sign the admission ---- */

static void
put_applicants(struct screen *screen, enum applicant_state state)
{
    for (size_t i = 0; i < screen->view->applicant_count; i++) {
        const struct govern_hospital *hospital = &screen->view->applicants[i];
        if (hospital->state != state) {
            continue;
        }
        page_html(&screen->out, "<div class=in><h3 class=name>%s</h3>", hospital->name);
        screen_form(screen, "/govern/do");
        screen_hidden(screen, "subject", hospital->id);
        page_html(&screen->out, "<p class=s>");
        screen_facts(screen, hospital);
        page_html(&screen->out, "<br>");
        if (hospital->host[0] != '\0') {
            page_html(&screen->out,
                      _("It has no node and no fingerprint, and is hosted by %s."),
                      hospital->host);
        } else if (hospital->note[0] != '\0') {
            page_html(&screen->out, _("The fingerprint was checked by telephone with %s."),
                      hospital->note);
        } else {
            page_html(&screen->out, "%s", _("The fingerprint was checked by telephone."));
        }
        if (state == APPLICANT_APPROVED) {
            page_html(&screen->out, " <button class=link name=do value=refuse>%s</button>",
                      _("Refuse instead"));
        }
        page_html(&screen->out, "</p></form></div>");
    }
}

static void
put_approved(struct screen *screen, const struct document_state *state)
{
    struct page *page = &screen->out;
    put_applicants(screen, APPLICANT_APPROVED);
    if (state->signed_count > 0 || state->outdated) {
        page_html(page, "<p class=\"in s\">%s</p>",
                  _("It can be admitted once the draft above is published or discarded."));
        return;
    }

    screen_form(screen, "/govern/do");
    page_html(page, "<div class=in><div class=fields>");
    screen_key_fields(screen);
    page_html(page,
              "<button class=main name=do value=admit>%s</button></div><p "
              "class=s>%s</p></div></form>",
              _("Sign the admission"),
              _("The new hospital gets the network key. You will see the changes before "
                "anything is published."));
}

static void
put_publishing(struct screen *screen)
{
    struct page *page = &screen->out;
    const struct document_state *state = &screen->view->documents[CHARTER_MEMBERS];
    bool approved = count_state(screen->view, APPLICANT_APPROVED) > 0;
    page_html(page, "<section class=\"card draft\" id=members><h2><i>3</i>%s",
              _("Review, sign, publish"));
    if (state->draft_version != 0) {
        screen_draft_state(screen, state, true);
    }

    page_html(page, "</h2>");
    if (state->draft_version != 0) {
        put_applicants(screen, APPLICANT_DRAFTED);
        screen_draft(screen, state);
    } else if (!approved) {
        page_html(
            page, "<p class=\"in s\">%s</p>",
            _("There is no draft. A hospital sees no patient's results until its admission "
              "is published."));
    }

    if (approved) {
        put_approved(screen, state);
    }
    page_html(page, "</section>");
}

void
admission_show(struct screen *screen)
{
    screen->by_drive = steps_flag(screen->turn, "by_drive");
    if (!screen_begin(screen, 1U << CHARTER_MEMBERS)) {
        return;
    }

    put_summary(screen);
    screen_notice(screen);
    page_html(&screen->out, "<div class=row><section class=\"card invite\"><h2><i>1</i>%s</h2>",
              _("Invite"));
    put_invite(screen);
    put_invited(screen);
    page_html(&screen->out, "</section>");
    put_calls(screen);
    put_publishing(screen);
    page_html(&screen->out, "</div>");
    screen_end(screen);
}
