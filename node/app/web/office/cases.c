/* web/office/cases.c: the cases behind a number, a row for each. */
#include "proto/base.h"

#include <sodium.h>

#include "crypto/sha256.h"
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/office/pages.h"

enum { WORKBOOK_CASES_MAX = 20000 };

struct markup
cases_path(struct office *o)
{
    struct markup path = NOTHING;
    for (size_t k = 0; k < OFFICE_MONTH; k++) {
        if (o->q.filter.is[k] != NULL) {
            path = office_html(o, "%p%s › ", path.html, o->v.names[k]);
        }
    }
    if (o->q.filter.duty != OFFICE_ANY_DUTY) {
        path = office_html(o, "%p%s › ", path.html, office_duty_name(o->q.filter.duty));
    }
    return path;
}

/* Collect the warnings of office_doubts, and return their number.  For the monthly form, which
 * has no column for items without a price, add a warning about those. */
static size_t
caveats(struct office *o, const char *out[OFFICE_DOUBTS_MAX + 1])
{
    size_t count = office_doubts(o, false, out);
    if ((o->q.parts & OFFICE_FORM) != 0 && o->v.prices != NULL && o->v.total.unpriced > 0) {
        out[count++] =
            office_html(
                o, _("Recognized items without a price, which add nothing to the savings: %s."),
                office_number(o->v.total.unpriced).text)
                .html;
    }
    return count;
}

void
cases_give(struct office *o, const char *name, const struct office_sheet *sheets, size_t count)
{
    struct office_sheet all[OFFICE_KEYS + 1];
    const char *lines[OFFICE_DOUBTS_MAX + 1];
    const size_t line_count = caveats(o, lines);
    memcpy(all, sheets, count * sizeof *all);
    if (line_count > 0) {
        struct office_sheet *last = &all[count++];
        *last = (struct office_sheet){.name = _("What is missing")};
        snprintf(last->title, sizeof last->title, "%s", last->name);
        OFFICE_CSV_ROW(&last->csv, _("Note"));
        for (size_t i = 0; i < line_count; i++) {
            OFFICE_CSV_ROW(&last->csv, lines[i]);
        }
    }
    office_give_workbook(o, name, all, count);
}

void
cases_sheet(struct office *o, struct office_sheet *s, const char *what)
{
    const char *lines[OFFICE_DOUBTS_MAX + 1];
    char title[2000];
    size_t n = (size_t)snprintf(title, sizeof title, "%.200s %s ", turn_institution(o->t),
                                office_month(o->v.month).text);
    if (o->q.has_several) {
        n += (size_t)snprintf(title + n, sizeof title - n, "%s ", o->q.network);
    }
    for (size_t k = 0; k < OFFICE_MONTH; k++) {
        if (o->q.filter.is[k] != NULL) {
            n += (size_t)snprintf(title + n, sizeof title - n, "%s ", o->v.names[k]);
        }
    }
    if (o->q.filter.duty != OFFICE_ANY_DUTY) {
        n += (size_t)snprintf(title + n, sizeof title - n, "%s ",
                              office_duty_name(o->q.filter.duty));
    }
    snprintf(title + n, sizeof title - n,
             caveats(o, lines) == 0 ? _("%s (as of %s)")
                                    : _("%s (as of %s; incomplete, see the last sheet)"),
             what, office_time(o->v.updated_s).text);
    text_show(text_view(title), s->title, sizeof s->title);
    s->name = what;
}

/* Return the sheet's name for a set of states.  Programs read these names, so they do not
 * follow the titles on the pages. */
static const char *
sheet_name(unsigned states)
{
    for (enum office_state s = 0; s < OFFICE_STATES; s++) {
        if (states == OFFICE_BIT(s)) {
            return office_state_name(s);
        }
    }

    if (states == OFFICE_PROMPTS) {
        return _("Prompts");
    }
    if (states == OFFICE_REPEATS) {
        return _("Repeated items");
    }
    return states == OFFICE_SAVINGS ? _("Recognized items") : _("Cases");
}

const char *
cases_title(unsigned states)
{
    switch (states) {
    case OFFICE_PROMPTS:
        return _("Eligible");
    case OFFICE_BIT(OFFICE_RECOGNIZED):
        return _("Recognized");
    case OFFICE_BIT(OFFICE_VIOLATION):
        return _("Improper repeats");
    case OFFICE_BIT(OFFICE_UNPROMPTED):
        return _("Recognized voluntarily");
    default:
        return sheet_name(states);
    }
}

/* Whether this list offers to record signatures for repeats.  The physician's page expires, so
 * medical affairs records late signatures until the month is closed. */
static bool
takes_signatures(const struct office *o)
{
    return o->q.filter.duty == OFFICE_UNSIGNED && !o->q.commission && !o->standalone &&
           o->q.now_s <= office_due_s(o->v.month);
}

static bool
has_evidence(const struct office *o, const struct office_case *c)
{
    return o->q.commission && !o->standalone && c->state == OFFICE_VIOLATION;
}

/* A decision's ID has slashes, so a URL and a file name use its hash. */
static struct office_text
evidence_name(const struct office_case *c)
{
    struct office_text name;
    struct hash hash;
    sha256((const uint8_t *)c->decision, strlen(c->decision), &hash);
    sodium_bin2hex(name.text, sizeof name.text, hash.bytes, 8);
    return name;
}

/* Download the evidence of a repeat.  Only cases that this page lists as improper have such a
 * file, so no file accuses a hospital of a repeat that the figures do not count as improper. */
static void
give_evidence(struct office *o)
{
    struct turn *t = o->t;
    for (size_t i = 0; i < o->v.case_count; i++) {
        const struct office_case *c = &o->v.cases[i];
        if (!has_evidence(o, c) || strcmp(evidence_name(c).text, o->id) != 0) {
            continue;
        }

        struct site_reply r = TURN_SERVICE(t, SITE_TEXT, repeats_deliver(t->cli, c->decision));
        if (office_succeeded(o, &r, 422)) {
            turn_download(t, "application/octet-stream",
                          office_html(o, "%s.repeat", o->id).html, r.text, r.size);
            r.text = NULL;
            site_reply_free(&r);
        }
        return;
    }
    office_refuse(o, 404, _("The list of cases has changed. Open it again."));
}

static void
put_case(struct office *o, const struct office_case *c, bool named)
{
    static const char *const looks[OFFICE_STATES] = {"green", "", "red", "amber", "green", ""};
    if (takes_signatures(o)) {
        page_html(&o->p,
                  "<tr><td><label><input type=checkbox name=decision value=\"%s\"> %s</label>",
                  c->decision, office_date(c->at_s).text);
    } else {
        page_html(&o->p, "<tr><td>%s", office_date(c->at_s).text);
    }
    if (o->q.commission || named) {
        page_html(&o->p, o->q.commission ? "<td class=w>%s" : "<td class=\"w visit\">%s",
                  o->q.commission ? c->names[OFFICE_HOSPITAL] : c->encounter);
    }
    page_html(&o->p, "<td class=w>%s <span class=s>%s</span><td class=w>%s<td class=w>%s",
              c->names[OFFICE_PERSON], c->names[OFFICE_DEPARTMENT], c->names[OFFICE_ITEM],
              c->issuer);
    if (c->examined_s != 0 && c->examined_s <= c->at_s) {
        const int64_t days = office_days(c->examined_s, c->at_s);
        page_html(&o->p, days == 0 ? _(", same day") : _(", %s d before"),
                  office_number((uint64_t)days).text);
    }
    page_html(&o->p, "<td class=w><span class=\"tag %s\">%s</span> %s", looks[c->state],
              cases_title(OFFICE_BIT(c->state)), c->names[OFFICE_REASON]);
    if (has_evidence(o, c)) {
        page_html(&o->p, " <a class=n href=\"%p/n.%zu/x.%s\">%s</a>",
                  office_url(o, "cases", &o->q.filter, NULL).html, (size_t)o->page + 1,
                  evidence_name(c).text, _("Evidence of the repeat"));
    }
    if (o->v.prices != NULL) {
        page_html(&o->p, "<td class=r>%s",
                  c->fen < 0 ? _("no price") : office_yuan((uint64_t)c->fen, true).text);
    }
}

void
cases_table(struct office *o)
{
    /* A downloaded document shows visit numbers only if it is about a single physician. */
    const bool named = !o->standalone || o->q.filter.is[OFFICE_PERSON] != NULL;
    OFFICE_TABLE(o, _("Cases"), _("Ordered on"));
    if (o->q.commission || named) {
        office_heading(
            o, o->q.commission ? office_key_name(OFFICE_HOSPITAL) : _("Visit number"), false);
    }
    office_heading(o, office_key_name(o->q.commission ? OFFICE_DEPARTMENT : OFFICE_PERSON),
                   false);
    office_heading(o, office_key_name(OFFICE_ITEM), false);
    office_heading(o, _("Result from"), false);
    office_heading(o, _("What happened"), false);
    if (o->v.prices != NULL) {
        office_heading(o, _("Price, yuan"), true);
    }
    page_html(&o->p, "<tbody>");
    for (size_t i = 0; i < o->v.case_count; i++) {
        put_case(o, &o->v.cases[i], named);
    }
    office_table_end(o);
}

/* Links to the tables that break these cases down further. */
static struct markup
breakdowns(struct office *o)
{
    const struct office_filter f = office_here(o);
    struct markup all = TEXT(_("Break down by:"));
    for (enum office_key key = 0; key < OFFICE_KEYS; key++) {
        if (f.is[key] == NULL && (key != OFFICE_CITY || o->v.has_cities) &&
            key != (o->q.commission ? OFFICE_PERSON : OFFICE_HOSPITAL)) {
            all = office_html(o, "%p %p", all.html,
                              office_link(o, office_url(o, "by", &f, office_key_word(key)),
                                          office_key_name(key))
                                  .html);
        }
    }
    return all;
}

static void
give_workbook(struct office *o)
{
    struct office_sheet sheet = {.name = NULL};
    /* First fetch only the count, so that too large a list is refused quickly. */
    o->q.room = 0;
    if (!office_fetch_figures(o, 0, _("Cases"))) {
        return;
    }
    if (office_count(&o->v.total, o->q.filter.states) > WORKBOOK_CASES_MAX) {
        office_refuse(
            o, 422,
            _("A workbook takes at most 20,000 cases. Choose one hospital, department "
              "or item, or ask the IT department for huren audit export."));
        return;
    }
    office_view_free(&o->v);
    o->q.room = WORKBOOK_CASES_MAX;
    if (office_fetch_figures(o, OFFICE_CASES, _("Cases"))) {
        cases_sheet(o, &sheet, sheet_name(o->q.filter.states));
        office_csv_cases(&sheet.csv, &o->v, o->q.commission);
        cases_give(o, sheet.title, &sheet, 1);
    }
}

static void
put_signature_form(struct office *o)
{
    office_form_begin(o, office_url(o, "cases", &o->q.filter, NULL), false, NULL);
    cases_table(o);
    page_html(&o->p,
              "<div class=fields><label class=field>%s<input name=signer required "
              "maxlength=21></label><label class=field>%s<select name=title required><option "
              "value=\"\">%s",
              _("Signer's staff number"), _("Signer's title"), _("Please choose"));
    desk_signing_titles(&o->p, "");
    page_html(&o->p, "</label></div><p class=acts><button class=main>%s</button></p></form>",
              _("Record the signature for the ticked repeats"));
}

void
cases_post(struct office *o)
{
    char decision[sizeof o->v.cases->decision], done[200];
    struct turn *t = o->t;
    const char *signer = office_field(o, "signer"), *title = office_field(o, "title");
    size_t count = 0;
    snprintf(t->back, sizeof t->back, "/affairs/cases/%.16s/s.%d/u.%d",
             office_month_code(o->q.filter.month).text, OFFICE_REPEATS, OFFICE_UNSIGNED);
    while (signer[0] != '\0' && count < OFFICE_PAGE_ROWS &&
           live_form_value(t->q->body, "decision", count, decision, sizeof decision) != NULL) {
        const char *log = strstr(decision, "/exch/");
        struct site_reply r =
            turn_call(t, "outcome",
                      json_pack("{s:s,s:s,s:s,s:s,s:b}", "decision",
                                log == NULL ? "" : log + strlen("/exch/"), "what", "repeated",
                                "title", title, "signer", signer, "only_signs", true));
        if (!office_succeeded(o, &r, 409)) {
            return;
        }
        site_reply_free(&r);
        count++;
    }
    if (count == 0) {
        office_refuse(o, 400, _("Tick the repeats, and enter who signed them."));
        return;
    }
    snprintf(done, sizeof done,
             _("Signatures recorded: %zu. The list will show them in about a minute."), count);
    turn_begin(t, &o->p, _("Cases"));
    page_html(&o->p, "<p class=done>%s</p><p><a href=\"%p\">%s</a></p>", done,
              office_url(o, "cases", &o->q.filter, NULL).html, _("Back"));
    turn_page(t, &o->p);
    o->p = (struct page){0};
}

void
cases_get(struct office *o)
{
    if (office_word_is(o, "xlsx")) {
        give_workbook(o);
        return;
    }
    o->q.from = o->page * OFFICE_PAGE_ROWS;
    o->q.room = OFFICE_PAGE_ROWS;
    if (!office_fetch_figures(o, OFFICE_CASES, _("Cases"))) {
        return;
    }
    if (o->id[0] != '\0') {
        give_evidence(o);
        return;
    }
    office_begin(o, _("Cases"));
    office_headline(o,
                    office_html(o, "%s › %p%p", office_month(o->v.month).text,
                                cases_path(o).html,
                                office_html(o, _("%s: <span id=total>%s</span>"),
                                            cases_title(o->q.filter.states),
                                            office_number(o->v.case_total).text)
                                    .html),
                    "cases",
                    office_button(o, office_url(o, "cases", &o->q.filter, "xlsx"),
                                  _("Download workbook"), false));
    office_card(o, "", _("Cases"),
                TEXT(o->q.commission ? _("the rows name no patient or physician")
                                     : _("one row for each item ordered in a visit")),
                breakdowns(o));
    if (o->v.case_total == 0) {
        page_html(&o->p, "<p class=empty>%s</p>", _("There is no such case in this month."));
    } else if (takes_signatures(o)) {
        put_signature_form(o);
    } else {
        cases_table(o);
    }
    if (o->q.filter.states == OFFICE_SAVINGS && o->v.prices != NULL) {
        page_html(&o->p, "<p class=in>%p</p>",
                  office_html(o, _("Saved in all: %s yuan. Items without a price: %s."),
                              office_yuan(o->v.total.fen, true).text,
                              office_number(o->v.total.unpriced).text)
                      .html);
    }
    office_pager(o, "cases", "", o->v.case_total);
    page_html(&o->p, "</section>");
    office_end(o);
}
