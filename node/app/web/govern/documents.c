/* web/govern/documents.c: the page of the documents in force, on which an official renews
 * them. */
#include "node/app/web/govern/shared_forms.h"
#include "proto/base.h"

enum { DAY_S = 86400, DUE_DAYS = 45 };

static bool
is_due(const struct screen *s, const struct document_state *d)
{
    return d->version != 0 && d->waiting_version == 0 &&
           d->stale_after_s < s->t->q->now_s + DUE_DAYS * DAY_S;
}

static void
put_document(struct screen *s, const struct document_state *d)
{
    struct page *p = &s->p;
    char day[CHARTER_DATE_CHARS];
    page_html(p, "<tr><th scope=row>%s<td>", document_title(d->kind));
    if (d->version == 0) {
        page_html(p, "%s<td><td>", _("none yet"));
        return;
    }
    charter_date(d->stale_after_s, day);
    page_html(p, "%lld<td>%s ", (long long)d->version, day);
    if (is_due(s, d)) {
        page_html(p, "<span class=\"tag amber\">%s</span>",
                  d->stale_after_s < s->t->q->now_s ? _("is overdue") : _("expires soon"));
    }
    page_html(p, "<td>");
    if (d->waiting_version != 0) {
        charter_date(d->waiting_from_s, day);
        page_html(p, _("Version %lld is published, and takes effect on %s."),
                  (long long)d->waiting_version, day);
    }
    if (d->draft_version != 0) {
        page_html(p, "<a href=\"#%s\">%s</a>", charter_kind_text(d->kind), _("See its draft"));
    } else if (d->waiting_version == 0 || d->kind == CHARTER_POLICY) {
        screen_form(s, "/govern/do");
        screen_hidden(s, "kind", charter_kind_text(d->kind));
        page_html(p,
                  "<button class=small name=do value=renew>%s<span class=heard> "
                  "%s</span></button></form>",
                  _("Prepare its renewal"), document_title(d->kind));
    }
}

void
documents_show(struct screen *s)
{
    struct page *p = &s->p;
    size_t due = 0;
    if (!screen_begin(s, ~0U)) {
        return;
    }
    const struct document_state *all = s->view->documents;
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        due += is_due(s, &all[i]);
    }
    page_html(p, "<div class=sum><h1>%s<span class=%s>", _("Renewal: "),
              due > 0 ? "amber" : "green");
    if (due > 0) {
        page_html(p, _("documents to renew: %zu"), due);
    } else {
        page_html(p, _("no document expires within %d days"), DUE_DAYS);
    }
    page_html(p, "</span></h1></div>");
    screen_notice(s);
    page_html(p,
              "<section class=card><h2>%s</h2><table "
              "class=stacked><thead><tr><th>%s<th>%s<th>%s<th>%s<tbody>",
              _("The signed documents"), _("Signed document"), _("Version"), _("Valid until"),
              _("Action"));
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        put_document(s, &all[i]);
    }
    page_html(p, "</table><p class=\"in s\">%s</p></section>",
              _("If one of these documents expires, Huren stops suggesting results for "
                "recognition. Renewing a document does not change its contents."));
    screen_form(s, "/govern/do");
    page_html(p, "<p class=s>%s <button class=small name=do value=epoch>%s</button></p></form>",
              _("If a former official's key may be in the wrong hands:"),
              _("Replace the network's shared key"));
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        screen_draft_card(s, &all[i]);
    }
    screen_end(s);
}
