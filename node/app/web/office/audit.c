/* web/office/audit.c: shows audit findings in the ledger of problems and in letters, and serves
 * their evidence files. */
#include "proto/base.h"

#include "node/app/web/office/pages.h"
#include "node/oversight/audit/group.h"
#include "node/oversight/office/problems.h"
#include "proto/day.h"

enum { OVERDUE_S = 2 * DAY_S };

static const char *
name_of(const struct office_view *view, const struct office_finding *finding)
{
    return finding->hospital[0] == '\0' ? _("This node")
                                        : office_member_name(view, finding->hospital);
}

void
audit_put_state(struct office *office)
{
    const struct office_view *view = &office->view;
    if (!office->query.commission) {
        return;
    }

    page_html(&office->out, "<p class=\"in %s\">",
              office->query.now_s - view->audited_s > OVERDUE_S ? "ask" : "s");
    if (view->audited_s == 0) {
        page_html(&office->out, "%s %s", _("No audit has finished yet."),
                  _("The audit runs every night on an auditor's node."));
    } else {
        page_html(&office->out, _("The last audit was on %s."),
                  office_time(view->audited_s).text);
    }

    page_html(&office->out, "</p>");
    if (view->audit_error[0] != '\0') {
        page_html(&office->out, "<p class=\"in bad\">%p</p>",
                  office_html(office, _("The last audit failed: %s"), view->audit_error).html);
    }

    for (size_t i = 0; i < view->finding_count; i++) {
        const struct office_finding *finding = &view->findings[i];
        const bool fits = office->query.hospital == NULL ||
                          strcmp(finding->hospital, office->query.hospital) == 0;
        if (finding->grade == TRAIL_UNKNOWN && fits) {
            page_html(&office->out, "<p class=in><b>%s</b> %s</p>", name_of(view, finding),
                      finding->words);
        }
    }
}

void
audit_task(struct office *office)
{
    const struct office_view *view = &office->view;
    const struct markup button =
        office_details(office, office_month_url(office, "ledger", NULL));
    if (view->audit_error[0] != '\0') {
        office_task(office, "stop", TEXT(_("The last audit failed")), TEXT(view->audit_error),
                    button);
    } else if (view->audited_s == 0) {
        office_task(office, "act", TEXT(_("No audit has finished yet")),
                    TEXT(_("The audit runs every night on an auditor's node.")), button);
    } else if (office->query.now_s - view->audited_s > OVERDUE_S) {
        office_task(office, "warn", TEXT(_("The audit is overdue")),
                    office_html(office, _("The last audit was on %s."),
                                office_time(view->audited_s).text),
                    button);
    }

    size_t count = 0;
    for (size_t i = 0; i < view->finding_count; i++) {
        const struct office_finding *finding = &view->findings[i];
        if (finding->grade == TRAIL_UNKNOWN && office_task_fits(&count)) {
            office_task(office, "warn", TEXT(name_of(view, finding)), TEXT(finding->words),
                        button);
        }
    }

    office_task_rest(office, count, _("What the audit could not check"),
                     office_month_url(office, "ledger", NULL));
}

/* A letter leaves out other months, and the faults of this node. */
static bool
is_in_letter(const struct office *office, const struct office_finding *finding,
             const char *hospital)
{
    return finding->code != TRAIL_CACHE && strcmp(finding->hospital, hospital) == 0 &&
           (finding->month < 0 || finding->month == office->view.month);
}

bool
audit_has_letter(const struct office *office, const char *hospital)
{
    for (size_t i = 0; i < office->view.finding_count; i++) {
        if (is_in_letter(office, &office->view.findings[i], hospital)) {
            return true;
        }
    }
    return false;
}

void
audit_put_letter(struct office *office, const char *hospital)
{
    size_t count = 0;
    for (size_t i = 0; i < office->view.finding_count; i++) {
        const struct office_finding *finding = &office->view.findings[i];
        if (!is_in_letter(office, finding, hospital)) {
            continue;
        }
        if (count++ == 0) {
            page_html(&office->out, "<h2>%s</h2><ul>", _("Audit findings"));
        }
        page_html(&office->out, "<li><b>%s</b>%s%s %s", finding->title, _(": "), finding->words,
                  finding->grade == TRAIL_PROOF ? _("Proven: the records cannot all be true.")
                                                : "");
    }
    page_markup(&office->out, count > 0 ? "</ul>" : "");
}

/* ---- the findings of one group ---- */

/* Write the distinct values of `member` among an order's findings.  The text `what` is in the
 * language in which the audit ran, and is translated if it is a fixed message. */
static void
put_distinct(struct office *office, const json_t *order, const char *member)
{
    json_auto_t *seen = json_object();
    JSON_EACH (finding, order) {
        const char *text = json_text(finding, member);
        text = strcmp(member, "what") == 0 ? words_text(text) : text;
        if (text[0] != '\0' && !json_flag(seen, text)) {
            page_html(&office->out, "%s%s", json_object_size(seen) == 0 ? "" : _(", "), text);
            json_set_flag(seen, text, true);
        }
    }
}

/* List the log entries of an order's findings.  For the commission, each one in the first
 * finding's log is a button that downloads its proof. */
static void
put_entries(struct office *office, const json_t *order)
{
    const json_t *first = json_array_get(order, 0);
    if (json_object_get(first, "entry") == NULL) {
        return;
    }

    html_form(&office->out, office->turn->session, "/entry.proof");
    page_html(&office->out, "<input type=hidden name=exch value=\"%s\">%s",
              json_text(first, "log"), _("Log entries: "));
    JSON_EACH (finding, order) {
        const long long entry = json_number(finding, "entry");
        if (office->query.commission && json_says(finding, "log", json_text(first, "log"))) {
            page_html(&office->out,
                      "<button class=\"link entry\" name=entry value=%lld>%lld</button> ",
                      entry, entry);
        } else {
            page_html(&office->out, "%lld ", entry);
        }
    }
    page_html(&office->out, "</form>");
}

static void
put_order(struct office *office, const json_t *order)
{
    const json_t *first = json_array_get(order, 0);
    const int64_t happened_s = json_number(first, "happened");
    enum problem_state state = PROBLEM_REFERRED;
    JSON_EACH (finding, order) {
        state = problem_state(finding) < state ? problem_state(finding) : state;
    }

    page_html(&office->out, "<tr><td>%s",
              happened_s > 0 ? office_time(happened_s).text : json_text(first, "month"));
    static const char *const members[] = {"item", "department", "what"};
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        page_html(&office->out, "<td class=w>");
        put_distinct(office, order, members[i]);
    }

    if (json_number(first, "base") > 0 && json_number(first, "limit") > 0) {
        page_html(&office->out, _(": %lld of %lld, where %lld%% are tolerated"),
                  json_number(first, "count"), json_number(first, "base"),
                  json_number(first, "limit"));
    }

    page_html(&office->out, "<td class=w>%s <span class=s>", _(problem_state_name(state)));
    put_distinct(office, order, "note");
    page_html(&office->out, "</span><td class=\"s w\">");
    JSON_EACH (finding, order) {
        if (office->query.commission && finding_is_improper_repeat(finding)) {
            page_html(&office->out, "<div><a href=\"%p/x.%s\">%s %s</a></div>",
                      office_url(office, "evidence", NULL, NULL).html, json_text(finding, "id"),
                      _("Evidence of the repeat"),
                      json_array_size(order) > 1 ? json_text(finding, "item") : "");
        }
    }
    put_entries(office, order);
}

void
audit_put_orders(struct office *office, const json_t *problem)
{
    for (unsigned n = 1; office->query.commission && n <= 2; n++) {
        if (((unsigned)json_number(problem, "files") & n) != 0) {
            page_html(&office->out, "<p class=in><a href=\"%p/x.%s/n.%s\">%s %s</a></p>",
                      office_url(office, "evidence", NULL, NULL).html, office->id,
                      office_number(n).text, _("Evidence"), office_number(n).text);
        }
    }

    OFFICE_TABLE(office, _("Cases"), _("Time"), office_key_name(OFFICE_ITEM),
                 office_key_name(OFFICE_DEPARTMENT), _("Problem"), _("Progress"),
                 _("Evidence"));
    page_html(&office->out, "<tbody>");
    JSON_EACH (order, office->view.orders) {
        put_order(office, order);
    }

    office_table_end(office);
    office_pager(office, "ledger", office_html(office, "x.%s", office->id).html,
                 office->view.order_count);
}

void
audit_get(struct office *office)
{
    turn_go(office->turn, "/commission/ledger");
}

/* ---- downloads ---- */

void
evidence_get(struct office *office)
{
    struct turn *turn = office->turn;
    char name[64] = "";
    if (strlen(office->id) != TRAIL_ID_CHARS - 1 ||
        office->id[strspn(office->id, "0123456789abcdef")] != '\0' || office->page > 1) {
        turn_say(turn, 404, _("The audit has kept no such evidence of this finding."));
        return;
    }

    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT,
                     office_evidence(turn->cli, office->id, (unsigned)office->page + 1, name));
    if (reply.code == 0) {
        turn_download(turn, "application/octet-stream", name, reply.text, reply.size);
        reply.text = NULL;
    } else {
        turn_say(turn, 404, turn_reason(reply.why));
    }
    site_reply_free(&reply);
}
