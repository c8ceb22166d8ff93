/* web/office/members.c: silent hospitals and feeds, quality status, and expiring documents. */
#include "node/app/web/office/pages.h"
#include "proto/base.h"
#include "proto/day.h"

enum { SOON_DAYS = 30 };

static bool
is_silent(const struct office_member *member)
{
    const bool is_out_of_reach =
        member->unreachable || member->answers_too_few || member->unreached_by > 0;
    const bool sends_too_little =
        member->feed_silent || !member->has_log || member->missing + member->unread > 0;
    return !member->left && (is_out_of_reach || sends_too_little);
}

static struct markup
silence(struct office *office, const struct office_member *member)
{
    const int64_t since_s = member->unreachable ? member->heard_s : member->published_s;
    const struct markup since = TEXT(office_time(since_s).text);
    if (member->by_drive && member->unreachable && since_s != 0) {
        return office_html(office,
                           _("Its USB drive is late, so its results are known only up to %p."),
                           since.html);
    }
    if (member->by_drive && member->feed_silent) {
        return TEXT(_("Its USB drive arrives, but has brought no result for over eight days."));
    }
    if (member->unreachable) {
        return office_html(
            office,
            since_s == 0
                ? _("It has never been reached.")
                : _("It has been out of contact since %p, so others cannot fetch its results."),
            since.html);
    }
    if (member->unreached_by > 0) {
        return office_html(office, _("It is online, but %s of the hospitals cannot reach it."),
                           office_number(member->unreached_by).text);
    }
    if (member->answers_too_few) {
        return office_html(office, _("In %s it received %s look-ups and left %s unanswered."),
                           office_month(office->view.month).text,
                           office_number(member->asked).text,
                           office_number(member->unanswered).text);
    }
    if (member->feed_silent && since_s == 0) {
        return TEXT(_("It is online, but has never published a result."));
    }
    if (member->feed_silent) {
        return office_html(
            office,
            since_s < 0 ? _("It is online, but has published no result for over three days.")
                        : _("It is online, but has published no result since %p."),
            since.html);
    }

    return office_html(office,
                       member->has_log
                           ? _("%s entries of its log are missing or unreadable.")
                           : _("Its log is not on this node, so the figures leave it out."),
                       office_number(member->missing + member->unread).text);
}

/* Count the current members, and the silent ones among them. */
static void
count_silent(const struct office_view *view, size_t *members, size_t *silent)
{
    *members = *silent = 0;
    for (size_t i = 0; i < view->member_count; i++) {
        *members += !view->members[i].left;
        *silent += is_silent(&view->members[i]);
    }
}

static struct markup
silent_summary(struct office *office)
{
    size_t members, silent;
    count_silent(&office->view, &members, &silent);
    if (silent == 0 && office->view.reach_unknown > 0) {
        return office_html(office,
                           _("All %s hospitals send data. Connections are unknown for %s with "
                             "an older release"),
                           office_number(members).text,
                           office_number(office->view.reach_unknown).text);
    }

    for (size_t i = 0; silent == 0 && i < office->view.member_count; i++) {
        if (office->view.members[i].by_drive) {
            return office_html(office, _("Data from all %s hospitals arrives on time"),
                               office_number(members).text);
        }
    }

    return office_html(office,
                       silent == 0 ? _("All %s hospitals are reachable")
                                   : _("Hospitals: %s; no longer sending data: %s"),
                       office_number(members).text, office_number(silent).text);
}

/* A new member that has never published may not count as silent yet. */
static size_t
count_unpublished(const struct office_view *view)
{
    size_t count = 0;
    for (size_t i = 0; i < view->member_count; i++) {
        const struct office_member *member = &view->members[i];
        count += !member->left && member->published_s == 0 && !is_silent(member);
    }
    return count;
}

static struct markup
publishing(struct office *office)
{
    const size_t never = count_unpublished(&office->view);
    return office_html(office,
                       never == 0 ? _("No hospital has stopped publishing")
                                  : _("Hospitals that have not published a result yet: %s"),
                       office_number(never).text);
}

static struct markup
members_url(struct office *office)
{
    return office_month_url(office, "members", NULL);
}

void
silent_tasks(struct office *office)
{
    size_t count = 0;
    for (size_t i = 0; i < office->view.member_count; i++) {
        const struct office_member *member = &office->view.members[i];
        if (is_silent(member) && office_task_fits(&count)) {
            office_task(office, "stop", TEXT(member->name), silence(office, member),
                        office_details(office, members_url(office)));
        }
    }

    office_task_rest(office, count, _("Hospitals that have stopped sending data"),
                     members_url(office));

    if (count_unpublished(&office->view) > 0) {
        office_task(office, "act", publishing(office), NOTHING,
                    office_details(office, members_url(office)));
    }
    if (count == 0 && office->view.member_count > 0 && office->view.unreached[0] == '\0') {
        office_all_clear(office, silent_summary(office));
    }
}

void
reach_task(struct office *office)
{
    if (office->view.unreached[0] != '\0') {
        office_task(office, "stop", TEXT(_("Hospitals cannot reach each other")),
                    TEXT(office->view.unreached),
                    office_button(office, TEXT("/help/ports"), _("How to do it"), false));
    }
}

static void
put_drive_date(struct office *office)
{
    int64_t until_s = INT64_MAX;
    for (size_t i = 0; i < office->view.member_count; i++) {
        const struct office_member *member = &office->view.members[i];
        if (member->by_drive && !member->unreachable && member->heard_s != 0 &&
            member->heard_s < until_s) {
            until_s = member->heard_s;
        }
    }
    if (until_s != INT64_MAX) {
        page_html(&office->out, "<p class=\"in s\">%p</p>",
                  office_html(office, _("Data that comes by USB drive is known up to %s."),
                              office_time(until_s).text)
                      .html);
    }
}

static int64_t
silent_since_s(const struct office_member *member)
{
    if (member->unreachable) {
        return member->heard_s;
    }
    return member->feed_silent ? member->published_s : 0;
}

static void
silent_card(struct office *office)
{
    size_t count = 0;
    office_card(office, "", _("Hospitals that have stopped sending data"), NOTHING, NOTHING);
    for (size_t i = 0; i < office->view.member_count; i++) {
        const struct office_member *member = &office->view.members[i];
        const int64_t since_s = silent_since_s(member);
        if (is_silent(member)) {
            count++;
            page_html(&office->out,
                      "%p<li><b class=\"end %s\">%p</b><b>%s</b> <span "
                      "class=s>%s</span><div>%p</div>",
                      ((struct markup){count == 1 ? "<ul class=lines>" : ""}).html,
                      member->unreachable ? "bad" : "warn",
                      (since_s <= 0 || office->query.now_s - since_s < DAY_S
                           ? NOTHING
                           : office_html(office, _("for %s d"),
                                         office_number(
                                             (uint64_t)(office->query.now_s - since_s) / DAY_S)
                                             .text))
                          .html,
                      member->name, member->telephone, silence(office, member).html);
        }
    }

    page_html(&office->out, count > 0 ? "</ul>" : "<p class=empty>%p<br>%p</p>",
              silent_summary(office).html, publishing(office).html);
    put_drive_date(office);
    page_html(&office->out, "</section>");
}

/* ---- quality ---- */

static void
put_quality(struct office *office, const struct office_member *member)
{
    page_html(&office->out, "<tr><th scope=row>%s<td class=r>%s<td class=r>%s<td class=w>%p",
              member->name, office_number(member->passed).text,
              office_number(member->failed_count).text,
              (!member->assessed
                   ? office_html(office, "<span class=warn>%s</span>",
                                 _("The quality record does not mention it."))
                   : office_html(office, "<span class=bad>%s</span>", member->failed))
                  .html);
}

enum quality { QUALITY_FAILED, QUALITY_UNASSESSED, QUALITY_PASSED, QUALITY_KINDS };

static enum quality
quality_of(const struct office_member *member)
{
    if (member->failed_count > 0) {
        return QUALITY_FAILED;
    }
    return member->assessed ? QUALITY_PASSED : QUALITY_UNASSESSED;
}

void
quality_tasks(struct office *office)
{
    size_t failed = 0, unassessed = 0;
    for (size_t i = 0; i < office->view.member_count; i++) {
        const struct office_member *member = &office->view.members[i];
        unassessed += !member->left && quality_of(member) == QUALITY_UNASSESSED;
        if (!member->left && quality_of(member) == QUALITY_FAILED &&
            office_task_fits(&failed)) {
            office_task(office, "warn",
                        office_html(office, _("%s failed a quality assessment"), member->name),
                        office_html(office, _("Failed: %s"), member->failed),
                        office_details(office, members_url(office)));
        }
    }

    office_task_rest(office, failed, _("Hospitals that failed a quality assessment"),
                     members_url(office));

    if (unassessed > 0) {
        office_task(office, "act",
                    office_html(office, _("Hospitals without a quality assessment: %s"),
                                office_number(unassessed).text),
                    NOTHING, office_details(office, members_url(office)));
    } else if (failed == 0) {
        office_all_clear(office, TEXT(_("no quality assessment was failed")));
    }
}

static void
quality_card(struct office *office)
{
    const struct office_view *view = &office->view;
    size_t kinds[QUALITY_KINDS] = {0}, count = 0;
    for (size_t i = 0; i < view->member_count; i++) {
        kinds[quality_of(&view->members[i])] += !view->members[i].left;
    }

    office_card(
        office, "", _("Quality assessment"),
        office_html(
            office,
            _("hospitals without a failed item: %s; with a failed item: %s; not assessed: %s"),
            office_number(kinds[QUALITY_PASSED]).text,
            office_number(kinds[QUALITY_FAILED]).text,
            office_number(kinds[QUALITY_UNASSESSED]).text),
        NOTHING);
    for (enum quality kind = QUALITY_FAILED; kind < QUALITY_KINDS; kind++) {
        for (size_t i = 0; i < view->member_count; i++) {
            const struct office_member *member = &view->members[i];
            if (member->left || quality_of(member) != kind) {
                continue;
            }
            if (count++ == 0) {
                OFFICE_TABLE(office, _("Quality assessment"), office_key_name(OFFICE_HOSPITAL));
                office_heading(office, _("Items passed"), true);
                office_heading(office, _("Items failed"), true);
                office_heading(office, _("Failed in the last assessment"), false);
                page_html(&office->out, "<tbody>");
            }
            put_quality(office, member);
        }
    }

    if (count > 0) {
        office_table_end(office);
    }
    page_html(&office->out, "</section>");
}

/* ---- documents ---- */

static const struct {
    const char *name, *effect;
} documents[CHARTER_KIND_COUNT] = {
    [CHARTER_ROOT] = {N_("List of officials"), N_("After that, no hospital can join.")},
    [CHARTER_MEMBERS] = {N_("Member list"),
                         N_("After that, each hospital's level and listing count as unknown.")},
    [CHARTER_QUALITY] = {N_("Quality record"),
                         N_("After that, quality counts as unknown, not as passed.")},
    [CHARTER_POLICY] = {N_("Rules and item list"),
                        N_("After that, no rules count as being in force.")}};

static bool
is_urgent(const struct office *office, size_t kind)
{
    const int64_t at_s = office->view.expires_s[kind];
    return at_s != 0 && office_days(office->query.now_s, at_s) <= SOON_DAYS;
}

static struct markup
remaining(struct office *office, size_t kind)
{
    const int64_t at_s = office->view.expires_s[kind];
    if (at_s < 0) {
        return office_html(office, _("not published"));
    }
    if (at_s == 0) {
        return office_html(office, _("does not expire"));
    }
    if (at_s < office->query.now_s) {
        return office_html(office, _("has expired"));
    }
    return office_html(office, _("expires in %s d"),
                       office_number((uint64_t)office_days(office->query.now_s, at_s)).text);
}

/* The kinds of documents, the most urgent first. */
static void
sort_documents(const struct office_view *view, size_t order[CHARTER_KIND_COUNT])
{
    for (size_t k = 0; k < CHARTER_KIND_COUNT; k++) {
        size_t at = k;
        for (; at > 0 && view->expires_s[k] != 0 &&
               (view->expires_s[order[at - 1]] == 0 ||
                view->expires_s[order[at - 1]] > view->expires_s[k]);
             at--) {
            order[at] = order[at - 1];
        }
        order[at] = k;
    }
}

void
document_tasks(struct office *office)
{
    const size_t before = office->task_count;
    for (size_t k = 0; k < CHARTER_KIND_COUNT; k++) {
        if (is_urgent(office, k)) {
            office_task(office,
                        office->view.expires_s[k] < office->query.now_s ? "stop" : "warn",
                        office_html(office, _("%s: %p"), _(documents[k].name),
                                    remaining(office, k).html),
                        TEXT(_("Ask the signing officials to renew it")),
                        office_details(office, members_url(office)));
        }
    }
    if (office->task_count == before) {
        office_all_clear(office, TEXT(_("no document expires within 30 days")));
    }
}

static void
documents_card(struct office *office)
{
    size_t order[CHARTER_KIND_COUNT];
    sort_documents(&office->view, order);
    office_card(office, "", _("Expiry of documents"),
                TEXT(_("the signing officials renew them")), NOTHING);
    page_html(&office->out, "<table>");
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        const size_t k = order[i];
        const int64_t at_s = office->view.expires_s[k];
        page_html(&office->out,
                  is_urgent(office, k)
                      ? "<tr class=low><th scope=row>%s<td class=s>%p<td class=\"r warn\">%p"
                      : "<tr><th scope=row>%s<td class=s>%p<td class=r>%p",
                  _(documents[k].name),
                  (at_s > 0 ? TEXT(office_date(at_s).text) : NOTHING).html,
                  remaining(office, k).html);
        if (is_urgent(office, k) && at_s > 0) {
            page_html(&office->out, "<tr class=\"low remark\"><td colspan=3>%s",
                      _(documents[k].effect));
        }
    }
    page_html(&office->out, "</table></section>");
}

void
members_get(struct office *office)
{
    if (!office_fetch_figures(office, OFFICE_ISSUERS, _("Data and quality"))) {
        return;
    }
    office_begin(office, _("Data and quality"));
    office_headline(office, silent_summary(office), "members", NOTHING);
    reach_task(office);
    page_html(&office->out, "<div class=row>");
    silent_card(office);
    documents_card(office);
    page_html(&office->out, "</div>");
    answers_card(office);
    quality_card(office);
    office_end(office);
}
