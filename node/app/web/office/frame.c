/* web/office/frame.c: the parts that every page has: first line, cards, tables and footer. */
#include "proto/base.h"

#include "node/app/web/office/office.h"
#include "node/oversight/office/shown.h"

enum { HOSPITALS_NAMED = 5 };

/* Name the network that the page shows, and link the same page of the member's other ones. */
static void
put_networks(struct office *office)
{
    const char *network, *path = office->turn->route->path, *page = strchr(path + 1, '/');
    json_t *authority;
    page = page == NULL ? "month" : page + 1;
    char name[OFFICE_KEY_CHARS];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(page, "/"), page);
    page_html(&office->out, "<p class=filters>%s", _("Network: "));
    json_object_foreach(office->view.networks, network, authority)
    {
        page_html(&office->out, "<a href=\"/%s/%s/%s/w.%s\"%s>%s %s</a> ",
                  office->query.commission ? "commission" : "affairs", name,
                  office_month_code(office->view.month).text, network,
                  strcmp(network, office->view.network) == 0 ? " aria-current=true" : "",
                  json_string_value(authority), network);
    }
    page_html(&office->out, "</p>");
}

void
office_begin(struct office *office, const char *title)
{
    turn_frame(office->turn, &office->out, title, NULL);
    page_html(&office->out, "<div class=office>");
    if (json_object_size(office->view.networks) > 0) {
        put_networks(office);
    }
}

/* Add the hospital with this number to a list.  A screen names the first few hospitals,
 * and a file has the codes of all. */
static void
list_hospital(struct page *list, const struct office_member *member, size_t number,
              bool on_screen)
{
    if (!on_screen) {
        page_html(list, "%s%s", number > 0 ? ", " : "", member->code);
    } else if (number < HOSPITALS_NAMED) {
        page_html(list, "%s%s", number > 0 ? _(", ") : "", member->name);
    }
}

size_t
office_doubts(struct office *office, bool as_html, const char *out[OFFICE_DOUBTS_MAX])
{
    const bool on_screen = as_html && !office->standalone;
    const struct office_view *view = &office->view;
    const char *only = office->query.filter.is[OFFICE_HOSPITAL];
    uint64_t absent = 0, behind = 0, uncounted = 0, misdated = 0;
    size_t count = 0, listed = 0;
    struct page names = {0};
    for (size_t i = 0; i < view->member_count; i++) {
        const struct office_member *member = &view->members[i];
        if (only == NULL || !office->query.commission || strcmp(only, member->code) == 0) {
            const bool is_absent = !member->has_log && member->is_of_month;
            const bool travels =
                member->by_drive && office->query.now_s > office_due_s(view->month);
            const bool is_behind = member->has_log && member->first_month <= view->month &&
                                   (member->unreachable || travels) &&
                                   member->heard_s <= office_due_s(view->month);
            absent += is_absent;
            behind += is_behind;
            if (is_absent || is_behind || member->missing > 0) {
                list_hospital(&names, member, listed++, on_screen);
            }
            uncounted += member->unread + member->missing;
            misdated += member->misdated;
        }
    }

    if (on_screen && listed > HOSPITALS_NAMED) {
        page_html(&names, _(" and others (%s in all)"), office_number(listed).text);
    }

    const struct {
        bool applies;
        /* Except on a screen, the sentence is also valid plain text, because only numbers and
         * codes are inserted. */
        struct markup sentence;
    } doubts[OFFICE_DOUBTS_MAX - 1] = {
        {view->stale,
         office_html(
             office,
             view->is_updating
                 ? _("The figures have not been updated since %s. Newer entries are being "
                     "counted.")
                 : _("The figures have not been updated since %s. Tell the IT department."),
             office_time(view->updated_s).text)},
        {absent > 0 && office->query.commission,
         office_html(
             office,
             _("Hospitals whose log is not on this node: %s. The figures leave them out. Only "
               "a node with the role auditor receives the logs of other hospitals."),
             office_number(absent).text)},
        {behind > 0, office_html(office,
                                 _("Hospitals that cannot be reached: %s. The figures may lack "
                                   "their latest entries."),
                                 office_number(behind).text)},
        {uncounted > 0,
         office_html(office,
                     _("Missing or unreadable log entries: %s. The figures leave them out."),
                     office_number(uncounted).text)},
        {names.size > 0 && office->query.commission,
         office_html(office, _("Hospitals whose log is not current: %p."),
                     ((struct markup){names.size > 0 ? names.bytes : ""}).html)},
        {misdated > 0,
         office_html(office,
                     _("Log entries with a wrong date: %s. They may count in another month."),
                     office_number(misdated).text)}};
    free(names.bytes);
    if (view->trouble[0] != '\0') {
        out[count++] = as_html ? TEXT(view->trouble).html : view->trouble;
    }

    for (size_t i = 0; i < sizeof doubts / sizeof *doubts; i++) {
        if (doubts[i].applies) {
            out[count++] = doubts[i].sentence.html;
        }
    }
    return count;
}

void
office_put_doubts(struct office *office)
{
    const char *doubts[OFFICE_DOUBTS_MAX];
    for (size_t i = 0, count = office_doubts(office, true, doubts); i < count; i++) {
        page_html(&office->out, "<p class=\"tell warn\">%p</p>",
                  ((struct markup){doubts[i]}).html);
    }
}

static void
put_months(struct office *office, const char *page)
{
    const int32_t now = office_month_of(office->query.now_s);
    const char *by = office->by == OFFICE_KEYS ? NULL : office_key_word(office->by);
    struct office_filter filter = office->query.filter;
    filter.month--;
    page_html(&office->out, "<span class=months>");
    if (filter.month >= office->view.first_month) {
        page_html(&office->out, "<a href=\"%p\">‹ %s</a>",
                  office_url(office, page, &filter, by).html,
                  office_month_short(filter.month).text);
    }

    filter.month += 2;
    if (filter.month <= now) {
        page_html(&office->out, "<a href=\"%p\">%s ›</a>",
                  office_url(office, page, &filter, by).html,
                  filter.month == now ? _("This month so far")
                                      : office_month_short(filter.month).text);
    }
    page_html(&office->out, "</span>");
}

void
office_headline(struct office *office, struct markup line, const char *page,
                struct markup actions)
{
    page_html(&office->out, "<div class=sum><h1>%p</h1>", line.html);
    if (page != NULL) {
        put_months(office, page);
    }
    page_html(&office->out, "%p</div>", actions.html);
    office_put_doubts(office);
}

struct markup
office_button(struct office *office, struct markup url, const char *text, bool main)
{
    return office_html(office,
                       main ? "<a class=\"btn main\" href=\"%p\">%s</a>"
                            : "<a class=btn href=\"%p\">%s</a>",
                       url.html, text);
}

void
office_card(struct office *office, const char *look, const char *title, struct markup note,
            struct markup more)
{
    page_html(&office->out,
              "<section class=\"card %s\"><div class=hd><h2>%s</h2><span "
              "class=s>%p</span><span class=further>%p</span></div>",
              look, title, note.html, more.html);
}

void
office_heading(struct office *office, const char *heading, bool right)
{
    page_html(&office->out, right ? "<th scope=col class=r>%s" : "<th scope=col>%s", heading);
}

void
office_table_begin(struct office *office, const char *label, const char *const *headings)
{
    page_html(&office->out, "<div class=scroll role=group tabindex=0 aria-label=\"%s\"><table>",
              label);
    for (size_t i = 0; headings[i] != NULL; i++) {
        page_markup(&office->out, i == 0 ? "<thead><tr>" : "");
        office_heading(office, headings[i], false);
    }
}

void
office_table_end(struct office *office)
{
    page_html(&office->out, "</table></div>");
}

void
office_form_begin(struct office *office, struct markup url, bool upload, const json_t *record)
{
    page_html(&office->out,
              upload ? "<form method=post enctype=\"multipart/form-data\" action=\"%p\">"
                     : "<form method=post action=\"%p\">",
              url.html);
    html_proof(&office->out, office->turn->session);
    html_revision(&office->out, json_integer(json_number(record, "revision")));
    html_json_field(&office->out, "seen", office_shown(record));
}

void
office_pager(struct office *office, const char *page, const char *word, size_t count)
{
    const size_t rows = office->page_rows != 0 ? office->page_rows : OFFICE_PAGE_ROWS;
    const size_t pages = (count + rows - 1) / rows;
    char last[2 * OFFICE_KEY_CHARS];
    if (pages < 2 && office->page == 0) {
        return;
    }

    page_html(&office->out, "<p class=pager><span>%p</span>",
              office_html(office, _("%s rows, %s on a page:"), office_number(count).text,
                          office_number(rows).text)
                  .html);
    for (size_t i = 0; i < pages; i++) {
        const size_t away = i > office->page ? i - office->page : office->page - i;
        snprintf(last, sizeof last, "%s%sn.%zu", word, word[0] == '\0' ? "" : "/", i + 1);
        if (away == 0) {
            page_html(&office->out, "<b aria-current=page>%s</b>", office_number(i + 1).text);
        } else if (away <= 5 || i == 0 || i + 1 == pages) {
            page_html(&office->out, "<a href=\"%p\">%s</a>",
                      office_url(office, page, &office->query.filter, last).html,
                      office_number(i + 1).text);
        } else if (away == 6) {
            page_html(&office->out, "<span>…</span>");
        }
    }
    page_html(&office->out, "</p>");
}

struct markup
office_currency(struct office *office)
{
    const int64_t due_s = office_due_s(office->view.month);
    const struct markup until = TEXT(office_time(office->view.updated_s).text);
    const struct markup counted = office_html(
        office,
        office->query.commission
            ? _("The figures are counted up to %p. They come from the hospitals' signed logs, "
                "not from their forms.")
            : _("The figures are counted up to %p, from this hospital's signed log."),
        until.html);
    return office->view.updated_s > due_s
               ? counted
               : office_html(office, _("%p The month's figures may change until %s."),
                             counted.html, office_date(due_s).text);
}

void
office_end(struct office *office)
{
    if (office->view.updated_s != 0) {
        page_html(&office->out, "<footer><p>%p <a href=/help/figures>%s</a></p></footer>",
                  office_currency(office).html, _("How the figures are counted"));
    }
    page_html(&office->out, "</div>");
    turn_page(office->turn, &office->out);
    office->out = (struct page){0};
}
