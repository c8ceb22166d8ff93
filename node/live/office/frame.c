/* live/office/frame.c: the parts that every page has: first line, cards, tables and footer. */
#include "proto/base.h"

#include "node/live/office/office.h"

void
office_begin(struct office *o, const char *title)
{
    turn_frame(o->t, &o->p, title, NULL);
    page_html(&o->p, "<div class=office>");
}

size_t
office_doubts(struct office *o, const char *out[OFFICE_DOUBTS_MAX])
{
    const struct office_view *v = &o->v;
    const char *only = o->q.filter.is[OFFICE_HOSPITAL];
    uint64_t absent = 0, behind = 0, uncounted = 0, misdated = 0;
    size_t count = 0;
    struct page names = {0};
    for (size_t i = 0; i < v->member_count; i++) {
        const struct office_member *m = &v->members[i];
        if (only == NULL || !o->q.commission || strcmp(only, m->code) == 0) {
            const bool is_absent = !m->has_log && !m->left;
            const bool is_behind =
                m->has_log && m->unreachable && m->heard_s <= office_due_s(v->month);
            absent += is_absent;
            behind += is_behind;
            if (is_absent || is_behind || m->missing > 0) {
                page_html(&names, "%s%s", names.size > 0 ? ", " : "", m->code);
            }
            uncounted += m->unread + m->missing;
            misdated += m->misdated;
        }
    }
    const struct {
        bool applies;
        struct markup sentence; /* Only numbers and codes are filled in, so it is plain text. */
    } doubts[OFFICE_DOUBTS_MAX - 1] = {
        {v->stale,
         MARKUP(o, _("The figures have not been updated since {1}. Tell the IT department."),
                TEXT(office_time(v->updated_s).text))},
        {absent > 0 && o->q.commission,
         MARKUP(o,
                _("Hospitals whose log is not on this node, and which are in no figure: {1}. "
                  "Only a "
                  "node with the role auditor receives the logs of other hospitals."),
                NUMBER(absent))},
        {behind > 0, MARKUP(o,
                            _("Hospitals that cannot be reached, so that "
                              "their latest entries "
                              "may be in no figure: {1}."),
                            NUMBER(behind))},
        {uncounted > 0,
         MARKUP(o, _("Log entries that are missing or unreadable, and are in no figure: {1}."),
                NUMBER(uncounted))},
        {names.size > 0 && o->q.commission,
         MARKUP(o, _("Hospitals whose log is not current: {1}."),
                TEXT(names.size > 0 ? names.bytes : ""))},
        {misdated > 0,
         MARKUP(o, _("Log entries with a wrong date, which may count in another month: {1}."),
                NUMBER(misdated))}};
    free(names.bytes);
    if (v->trouble[0] != '\0') {
        out[count++] = v->trouble;
    }
    for (size_t i = 0; i < sizeof doubts / sizeof *doubts; i++) {
        if (doubts[i].applies) {
            out[count++] = doubts[i].sentence.html;
        }
    }
    return count;
}

void
office_put_doubts(struct office *o)
{
    const char *doubts[OFFICE_DOUBTS_MAX];
    for (size_t i = 0, count = office_doubts(o, doubts); i < count; i++) {
        SAY(o, "<p class=\"tell warn\">{1}</p>", TEXT(doubts[i]));
    }
}

static void
put_months(struct office *o, const char *page)
{
    const int32_t now = office_month_of(o->q.now_s);
    const char *by = o->by == OFFICE_KEYS ? NULL : office_key_word(o->by);
    struct office_filter f = o->q.filter;
    f.month--;
    SAY(o, "<span class=months><a href=\"{1}\">‹ {2}</a>", office_url(o, page, &f, by),
        TEXT(office_month_short(f.month).text));
    f.month += 2;
    if (f.month <= now) {
        SAY(o, "<a href=\"{1}\">{2} ›</a>", office_url(o, page, &f, by),
            TEXT(f.month == now ? _("This month so far") : office_month_short(f.month).text));
    }
    page_html(&o->p, "</span>");
}

void
office_headline(struct office *o, struct markup line, const char *page, struct markup actions)
{
    SAY(o, "<div class=sum><h1>{1}</h1>", line);
    if (page != NULL) {
        put_months(o, page);
    }
    SAY(o, "{1}</div>", actions);
    office_put_doubts(o);
}

struct markup
office_button(struct office *o, struct markup url, const char *text, bool main)
{
    return MARKUP(o,
                  main ? "<a class=\"btn main\" href=\"{1}\">{2}</a>"
                       : "<a class=btn href=\"{1}\">{2}</a>",
                  url, TEXT(text));
}

void
office_task(struct office *o, const char *look, struct markup first, struct markup second,
            struct markup button)
{
    SAY(o, "<p class=\"tell {1}\"><span>{2}<span class=s>{3}</span></span>{4}</p>", TEXT(look),
        first, second, button);
}

void
office_card(struct office *o, const char *look, const char *title, struct markup note,
            struct markup more)
{
    SAY(o,
        "<section class=\"card {1}\"><div class=hd><h2>{2}</h2><span class=s>{3}</span><span "
        "class=further>{4}</span></div>",
        TEXT(look), TEXT(title), note, more);
}

void
office_heading(struct office *o, const char *heading, bool right)
{
    page_html(&o->p, right ? "<th scope=col class=r>%s" : "<th scope=col>%s", heading);
}

void
office_table_begin(struct office *o, const char *label, const char *const *headings)
{
    page_html(&o->p, "<div class=scroll role=group tabindex=0 aria-label=\"%s\"><table>",
              label);
    for (size_t i = 0; headings[i] != NULL; i++) {
        const bool right = headings[i][0] == '>';
        page_markup(&o->p, i == 0 ? "<thead><tr>" : "");
        office_heading(o, headings[i] + right, right);
    }
}

void
office_table_end(struct office *o)
{
    page_html(&o->p, "</table></div>");
}

void
office_form_begin(struct office *o, struct markup url, bool upload, const json_t *record)
{
    SAY(o,
        upload ? "<form method=post enctype=\"multipart/form-data\" action=\"{1}\">"
               : "<form method=post action=\"{1}\">",
        url);
    html_proof(&o->p, o->t->session);
    page_html(&o->p, "<input type=hidden name=revision value=%lld>",
              json_number(record, "revision"));
}

void
office_pager(struct office *o, const char *page, const char *word, size_t count)
{
    const size_t rows = o->page_rows != 0 ? o->page_rows : OFFICE_PAGE_ROWS;
    const size_t pages = (count + rows - 1) / rows;
    char last[2 * OFFICE_KEY_CHARS];
    if (pages < 2 && o->page == 0) {
        return;
    }
    SAY(o, "<p class=pager><span>{1}</span>",
        MARKUP(o, _("{1} rows, {2} on a page:"), NUMBER(count), NUMBER(rows)));
    for (size_t i = 0; i < pages; i++) {
        const size_t away = i > o->page ? i - o->page : o->page - i;
        snprintf(last, sizeof last, "%s%sn.%zu", word, word[0] == '\0' ? "" : "/", i + 1);
        if (away == 0) {
            SAY(o, "<b aria-current=page>{1}</b>", NUMBER(i + 1));
        } else if (away <= 5 || i == 0 || i + 1 == pages) {
            SAY(o, "<a href=\"{1}\">{2}</a>", office_url(o, page, &o->q.filter, last),
                NUMBER(i + 1));
        } else if (away == 6) {
            page_html(&o->p, "<span>…</span>");
        }
    }
    page_html(&o->p, "</p>");
}

struct markup
office_currency(struct office *o)
{
    const int64_t due_s = office_due_s(o->v.month);
    const struct markup until = TEXT(office_time(o->v.updated_s).text);
    const struct markup counted = MARKUP(
        o,
        o->q.commission
            ? _("Counted up to {1} from the hospitals' signed logs, not from their reports.")
            : _("Counted up to {1} from this hospital's signed log."),
        until);
    return o->v.updated_s > due_s
               ? counted
               : MARKUP(o, _("{1} The month's figures may change until {2}."), counted,
                        TEXT(office_date(due_s).text));
}

void
office_end(struct office *o)
{
    if (o->v.updated_s != 0) {
        SAY(o, "<footer><p>{1}</p><p>{2}</p></footer>", office_currency(o),
            TEXT(_(
                "Prompts = heeded + justified + improper + unrecorded. Rows with fewer than 20 "
                "prompts are not ranked, nor is the emergency department, most of whose "
                "repeats the rules allow.")));
    }
    page_html(&o->p, "</div>");
    turn_page(o->t, &o->p);
    o->p = (struct page){0};
}
