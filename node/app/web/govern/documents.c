/* web/govern/documents.c: the page of the documents in force, on which an official renews
 * them. */
#include "node/app/web/govern/shared_forms.h"
#include "proto/base.h"
#include "proto/day.h"

enum { DUE_DAYS = 45 };

static bool
is_due(const struct screen *screen, const struct document_state *state)
{
    return state->version != 0 && state->waiting_version == 0 &&
           state->stale_after_s < screen->turn->q->now_s + DUE_DAYS * DAY_S;
}

static void
put_document(struct screen *screen, const struct document_state *state)
{
    struct page *page = &screen->out;
    char day[CHARTER_DATE_CHARS];
    page_html(page, "<tr><th scope=row>%s<td>", document_title(state->kind));
    if (state->version == 0) {
        page_html(page, "%s<td><td>", _("none yet"));
        return;
    }

    charter_date(state->stale_after_s, day);
    page_html(page, "%lld<td>%s ", (long long)state->version, day);
    if (is_due(screen, state)) {
        page_html(page, "<span class=\"tag amber\">%s</span>",
                  state->stale_after_s < screen->turn->q->now_s ? _("is overdue")
                                                                : _("expires soon"));
    }

    page_html(page, "<td>");
    if (state->waiting_version != 0) {
        charter_date(state->waiting_from_s, day);
        page_html(page, _("Version %lld is published, and takes effect on %s."),
                  (long long)state->waiting_version, day);
    }
    if (state->draft_version != 0) {
        page_html(page, "<a href=\"#%s\">%s</a>", charter_kind_text(state->kind),
                  _("See its draft"));
    } else if (state->waiting_version == 0 || state->kind == CHARTER_POLICY) {
        screen_form(screen, "/govern/do");
        screen_hidden(screen, "kind", charter_kind_text(state->kind));
        page_html(page,
                  "<button class=small name=do value=renew>%s<span class=heard> "
                  "%s</span></button></form>",
                  _("Prepare its renewal"), document_title(state->kind));
    }
}

void
documents_show(struct screen *screen)
{
    struct page *page = &screen->out;
    size_t due = 0;
    if (!screen_begin(screen, ~0U)) {
        return;
    }

    const struct document_state *all = screen->view->documents;
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        due += is_due(screen, &all[i]);
    }

    page_html(page, "<div class=sum><h1>%s<span class=%s>", _("Renewal: "),
              due > 0 ? "amber" : "green");
    if (due > 0) {
        page_html(page, _("documents to renew: %zu"), due);
    } else {
        page_html(page, _("no document expires within %d days"), DUE_DAYS);
    }

    page_html(page, "</span></h1></div>");
    screen_notice(screen);
    page_html(page,
              "<section class=card><h2>%s</h2><table "
              "class=stacked><thead><tr><th>%s<th>%s<th>%s<th>%s<tbody>",
              _("The signed documents"), _("Signed document"), _("Version"), _("Valid until"),
              _("Action"));
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        put_document(screen, &all[i]);
    }

    page_html(page, "</table><p class=\"in s\">%s</p></section>",
              _("If one of these documents expires, Huren stops suggesting results for "
                "recognition. Renewing a document does not change its contents."));
    screen_form(screen, "/govern/do");
    page_html(page,
              "<p class=s>%s <button class=small name=do value=epoch>%s</button></p></form>",
              _("If a former official's key may be in the wrong hands:"),
              _("Replace the network's shared key"));
    for (size_t i = 0; i < CHARTER_KIND_COUNT; i++) {
        screen_draft_card(screen, &all[i]);
    }
    screen_end(screen);
}
