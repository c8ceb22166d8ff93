#include "node/app/web/html.h"

#include <string.h>

#include "node/app/web/help_link.h"
#include "node/core/charter/hosts.h"
#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/paper/watermark.h"
#include "node/results/rules/page_head.h"
#include "proto/civil.h"
#include "proto/json/json_read.h"
#include "proto/list.h"
#include "proto/text.h"
#include "proto/words.h"

void
html_time(struct page *p, const char *time)
{
    char text[ALERT_TIME_CHARS];
    page_html(p, "%s", alerts_time(time, text));
}

void
html_unix_time(struct page *p, int64_t at_s)
{
    char text[CHARTER_TIME_CHARS];
    charter_time_text(at_s, text);
    html_time(p, text);
}

void
html_why(struct page *p, const char *why)
{
    if (why != NULL) {
        page_html(p, "<p class=alert>%s%s</p>", _("This could not be looked up: "), why);
    }
}

void
html_proof(struct page *p, const struct live_session *s)
{
    page_html(p, "<input type=hidden name=proof value=%s>", s->proof);
}

void
html_json_field(struct page *p, const char *name, json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY | JSON_ENSURE_ASCII);
    page_html(p, "<input type=hidden name=%s value=\"%s\">", name, text);
    free(text);
    json_decref(value);
}

void
html_revision(struct page *p, json_t *revision)
{
    html_json_field(p, "revision", revision);
}

void
html_form(struct page *p, const struct live_session *s, const char *path)
{
    html_styled_form(p, s, path, "", false);
}

void
html_styled_form(struct page *p, const struct live_session *s, const char *path,
                 const char *style, bool is_upload)
{
    page_html(p, "<form class=\"%s\" method=post action=%s%s>", style, path,
              is_upload ? " enctype=multipart/form-data" : "");
    html_proof(p, s);
}

void
html_option(struct page *p, const char *value, const char *label, const char *chosen)
{
    page_html(p, "<option value=\"%s\"%s>%s", value,
              chosen != NULL && strcmp(chosen, value) == 0 ? " selected" : "", label);
}

/* ---- whose page it is -------------------------------------------------------------------- */

static const char *const cards[][2] = {{"RI", N_("Resident card")},
                                       {"PP", N_("Passport")},
                                       {"HM", N_("Travel permit, Hong Kong and Macao")},
                                       {"TW", N_("Travel permit, Taiwan")},
                                       {"RP", N_("Residence permit")}};

void
html_patient_form(struct page *p, const struct live_session *s, const char *path,
                  const char *chosen)
{
    html_styled_form(p, s, path, "card fields", false);
    page_html(p, "<label class=short>%s<select name=type>", _("Document"));
    for (size_t i = 0; i < sizeof cards / sizeof *cards; i++) {
        page_html(p, "<option value=%s%s>%s", cards[i][0],
                  strcmp(chosen, cards[i][0]) == 0 ? " selected" : "", _(cards[i][1]));
    }
    page_html(p, "</select></label>");
}

const char *
html_card_name(const char *type)
{
    return list_label(cards, sizeof cards / sizeof *cards, type, type);
}

/* Years since birth; months and days of small children. */
static void
put_age(struct page *p, const char *birth, int64_t now_s)
{
    enum { DAY_S = 86400, CHINA_S = 8 * 3600, CHILD_YEARS = 3 };
    struct civil b, now = civil_from_days((int32_t)((now_s + CHINA_S) / DAY_S));
    if (civil_parse(text_view(birth), &b) != STATUS_OK) {
        return;
    }
    int months = (now.year - b.year) * 12 + now.month - b.month - (now.day < b.day);
    int days = civil_days(now.year, now.month, now.day) - civil_days(b.year, b.month, b.day);
    page_html(p, "<span>");
    if (b.precision < CIVIL_DAY || months >= CHILD_YEARS * 12) {
        page_html(p, _("%d years"), b.precision < CIVIL_DAY ? now.year - b.year : months / 12);
    } else if (months > 0) {
        page_html(p, _("%d months"), months);
    } else {
        page_html(p, _("%d days"), days);
    }
    page_html(p, "</span> ");
}

static void
put_patient(struct page *p, const json_t *who, int64_t now_s)
{
    const char *sex = json_text(who, "sex"), *name = json_text(who, "name");

    if (name[0] != '\0') {
        page_html(p, "<strong>%s</strong> ", name);
    }
    if (strcmp(sex, "M") == 0 || strcmp(sex, "F") == 0) {
        page_html(p, "<span>%s</span> ", sex[0] == 'M' ? _("male") : _("female"));
    }
    put_age(p, json_text(who, "birth_date"), now_s);
    page_html(p, name[0] == '\0' ? "<strong>" : "<span>");
    page_html(p, "%s %s", html_card_name(json_text(who, "type")),
              json_text(who, "number_shown"));
    page_html(p, name[0] == '\0' ? "</strong> " : "</span> ");
    if (json_text(who, "encounter_id")[0] != '\0') {
        page_html(p, "<span>%s%s</span> ", _("visit "), json_text(who, "encounter_id"));
    }
}

/* ---- the frame --------------------------------------------------------------------------- */

/* The menu of an office's page stays in the network that its URL names (office/office.h). */
static void
put_link(struct page *p, const struct html_frame *f, const struct route *r, bool current)
{
    const char *network = strstr(f->path, "/w.");
    page_html(p, "<a href=\"%s", r->path);
    if (network != NULL && text_begins_any(text_view(r->path), "/affairs|/commission") > 0) {
        page_html(p, "%s", strchr(r->path + 1, '/') == NULL ? "/month" : "");
        page_put_html(p,
                      (struct view){(const uint8_t *)network, 1 + strcspn(network + 1, "/")});
    }
    page_html(p, "\"%s>%s</a>", current ? " aria-current=page" : "", _(r->title));
}

static bool
has_menu(const struct html_frame *f)
{
    return f->s != NULL && !f->s->launched && f->routes != NULL;
}

/* The path of the menu entry to which the page belongs, or "". */
static const char *
entry_of(const struct html_frame *f)
{
    const struct route *r = route_listed(f->routes, f->path, f->s->roles);
    if (r == NULL) {
        return "";
    }
    return r->under != NULL ? r->under : r->path;
}

/* A clinic's doctor holds every role, so her menu folds all but the pages of each day.  Other
 * menus fold what does not fit into one row. */
static bool
is_folded(const struct html_frame *f, const struct route_menu *menu, size_t at)
{
    enum { CLINIC_ENTRIES_MAX = 6 };
    const size_t fitting = words_english() ? 10 : 11;
    if ((f->s->roles & ROUTE_CLINIC) == 0) {
        return menu->count > fitting && at >= fitting - 1;
    }
    return menu->count > CLINIC_ENTRIES_MAX &&
           !text_is_any(text_view(menu->entries[at]->path), "/|/today|/drive|/affairs");
}

static void
put_menu(struct page *p, const struct html_frame *f)
{
    enum { SHORT_MENU_MAX = 4 }; /* In English, a longer one gets its own row. */
    const struct route_menu menu = route_menu(f->routes, f->s->roles);
    const char *current = entry_of(f);
    if (menu.count > SHORT_MENU_MAX) {
        page_html(p, "<details class=menu><summary>%s</summary></details>", _("Menu"));
    }
    page_html(p, "<nav%s aria-label=\"%s\">", menu.count > SHORT_MENU_MAX ? " class=long" : "",
              _("pages"));
    size_t folded = 0;
    for (size_t i = 0; i < menu.count; i++) {
        if (is_folded(f, &menu, i)) {
            continue;
        }
        if (i > 0 && menu.roles[i] != menu.roles[i - 1]) {
            page_html(p, "<i></i>");
        }
        put_link(p, f, menu.entries[i], strcmp(menu.entries[i]->path, current) == 0);
    }
    for (size_t i = 0; i < menu.count; i++) {
        if (!is_folded(f, &menu, i)) {
            continue;
        }
        if (folded++ == 0) {
            page_html(p, "<details><summary>%s</summary><div>", _("More pages"));
        }
        put_link(p, f, menu.entries[i], strcmp(menu.entries[i]->path, current) == 0);
    }
    page_html(p, folded > 0 ? "</div></details></nav>" : "</nav>");
}

/* Link the pages that share the current menu entry, if there are several. */
static void
put_tabs(struct page *p, const struct html_frame *f)
{
    const struct route *here = route_listed(f->routes, f->path, f->s->roles), *r;
    const struct route *entry = route_listed(f->routes, entry_of(f), f->s->roles);
    size_t count = 0;
    for (size_t i = 0; entry != NULL && (r = route_at(f->routes, i)) != NULL; i++) {
        const bool listed = r->title != NULL && route_is_open(r, f->s->roles);
        if (!listed || r->under == NULL || strcmp(r->under, entry->path) != 0) {
            continue;
        }
        if (count++ == 0) {
            page_html(p, "<nav class=tabs aria-label=\"%s\">", _("related pages"));
            put_link(p, f, entry, entry == here);
        }
        put_link(p, f, r, r == here);
    }
    page_html(p, count > 0 ? "</nav>" : "");
}

static void
put_user(struct page *p, const struct html_frame *f)
{
    const char *path = f->transient || strcmp(f->path, "/") == 0 ? "" : f->path;
    const bool english = words_english();
    page_html(p, "<div class=user>");
    if (json_has_text(f->who, "person")) {
        page_html(p, "<span>%s%s</span> ", _("Staff no. "), json_text(f->who, "person"));
    } else if (f->s != NULL && f->s->credential[0] != '\0') {
        page_html(p, "<a href=/login/password title=\"%s\">%s</a> ", _("Change your password"),
                  f->s->user);
    } else if (f->s != NULL && !f->s->launched) {
        page_html(p, "<span>%s</span> ", f->s->user);
    }
    /* The manual opens beside the page, so that a half-filled form is not lost. */
    page_html(p, "<a href=\"/help/%s\" target=_blank rel=noopener>%s</a>",
              help_link_of(f->path, f->s), _("Help"));
    page_html(
        p,
        f->saves_form
            ? "<button class=link formnovalidate formaction=\"%s%s/%s\" lang=%s>%s</button>"
            : "<a href=\"%s%s/%s\" lang=%s>%s</a>",
        f->s == NULL ? "" : f->s->base, f->saves_form ? "" : path, english ? "zh" : "en",
        english ? "zh-CN" : "en", english ? "中文" : "English");
    const bool signs_out = f->s != NULL && !f->s->launched;
    if (signs_out && f->form_menu != NULL) {
        page_html(p, "<button class=link formnovalidate formaction=/logout>%s</button>",
                  _("Sign out"));
    } else if (signs_out) {
        html_form(p, f->s, "/logout");
        page_html(p, "<button class=link>%s</button></form>", _("Sign out"));
    }
    page_html(p, "</div>");
}

void
html_head(struct page *p, const char *title)
{
    char whole[1024];
    snprintf(whole, sizeof whole, "%s · %s", title, _("Huren"));
    page_head(p, whole);
    page_html(p, "<link rel=stylesheet href=/app.css><link rel=icon href=/icon.svg>");
}

static void
put_expiries(struct page *p, const struct live_session *s, int64_t now_s)
{
    char day[CHARTER_DATE_CHARS];
    if (s->token_ends_s != 0) {
        charter_date(s->token_ends_s, day);
        page_html(p,
                  _("<aside class=tell>Your access ends on %s. Ask the IT department to extend "
                    "it.</aside>"),
                  day);
    }
    if (s->password_ends_s != 0 && s->password_ends_s - now_s <= LIVE_NOTICE_S) {
        charter_date(s->password_ends_s, day);
        page_html(p,
                  _("<aside class=tell>Your password expires on %s. Click your staff number to "
                    "change it.</aside>"),
                  day);
    }
}

void
html_header(struct page *p, const struct html_frame *f)
{
    page_html(p, "<header><b><i>%s</i>%s</b>", _("Huren"), f->institution);
    if (f->form_menu != NULL) {
        page_markup(p, f->form_menu);
    } else if (has_menu(f)) {
        put_menu(p, f);
    }
    if (f->who != NULL) {
        page_html(p, "<p class=who>");
        put_patient(p, f->who, f->now_s);
        page_html(p, "</p>");
    }
    put_user(p, f);
    page_html(p, "</header>");
    if (f->s != NULL && !f->s->launched) {
        put_expiries(p, f->s, f->now_s);
    }
    if (f->s != NULL && f->s->unread_recalls > 0) {
        page_html(p, "<aside class=\"tell critical recalled\"><span>");
        page_html(
            p, _("Other hospitals have corrected or withdrawn %u reports that you accepted."),
            f->s->unread_recalls);
        if (f->s->recalled_critical) {
            page_html(p, " <b>%s</b>", _("A new result is critical or unclear."));
        }
        page_html(p, "%s", f->s->recalled_contacts);
        if (f->s->launched && f->s->recalled_visits[0] != '\0') {
            page_html(p, _(" Visits: %s."), f->s->recalled_visits);
        }
        page_html(p, " %s", _("They may concern other patients."));
        if (f->s->launched) { /* This session may see no other patient. */
            page_html(p, " %s</span></aside>",
                      _("Sign in to Huren to read them, or ask the IT department."));
        } else {
            page_html(p, "</span><a href=/corrections>%s</a></aside>",
                      _("Read the corrections"));
        }
    }
    if (f->who != NULL) {
        watermark_put(p, json_text(f->who, "person"), f->now_s);
    }
}

void
html_begin(struct page *p, const struct html_frame *f)
{
    html_head(p, f->title);
    html_header(p, f);
    page_html(p, "<main>");
    if (has_menu(f)) {
        put_tabs(p, f);
    }
}

void
html_end(struct page *p)
{
    page_html(p, "</main></html>\n");
}

void
html_other_hosts(struct page *p, const json_t *o)
{
    if (json_has_text(o, "other_hosts")) {
        page_html(p, "<p class=alert>%s%s</p>", charter_other_hosts_notice(),
                  json_text(o, "other_hosts"));
    }
}
