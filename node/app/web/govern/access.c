/* web/govern/access.c: the page of the network's settings: who may look, and its format. */
#include "node/app/web/govern/shared_forms.h"

#include "proto/base.h"

/* A refused form keeps the boxes that she has changed. */
static void
put_box(struct screen *screen, const char *name, bool is_saved, const char *label)
{
    json_auto_t *seen = turn_revision(screen->turn);
    const bool is_ticked = turn_is_ticked(screen->turn, name);
    const bool is_changed = json_says(seen, govern_field_label(name), is_ticked ? "no" : "yes");
    const bool checked = is_changed ? is_ticked : is_saved;
    page_html(&screen->out,
              "<p><label><input type=checkbox name=%s value=yes%s> %s</label></p>", name,
              checked ? " checked" : "", label);
}

static void
put_rules(struct screen *screen)
{
    const struct govern_access *now = &screen->view->access;
    struct page *page = &screen->out;
    page_html(page, "<section class=card><div class=hd><h2>%s</h2></div>", _("Who may look"));
    screen_object_form(screen, "");
    page_html(page, "<div class=in>");
    put_box(screen, "basis_required", now->basis_required,
            _("Every look-up must state a legal basis."));
    put_box(screen, "user_required", now->user_required,
            _("Every look-up must name its user."));
    page_html(page, "<h3>%s</h3>", _("Accepted legal bases"));
    for (uint32_t kind = BASIS_CONSENT; kind <= BASIS_EMERGENCY; kind++) {
        put_box(screen, basis_kind_name(kind), now->accepted[kind], basis_kind_words(kind));
    }
    screen_change_buttons(screen, "access", _("Add to the draft"));
    page_html(page, "</div></div></form></section>");
}

static void
put_format(struct screen *screen)
{
    struct page *page = &screen->out;
    page_html(page, "<section class=card><div class=hd><h2>%s</h2></div>", _("Format 5"));
    screen_form(screen, "/govern/do");
    page_html(page,
              "<div class=in><p>%s</p><button class=small name=do "
              "value=format>%s</button></div></form></section>",
              _("In format 5, only the issuing hospital can open a report's summary, and it "
                "logs each opening. Hospitals can also host clinics. Upgrade all nodes first, "
                "because the switch cannot be undone."),
              _("Check the nodes, and draft the switch"));
}

void
access_rules_show(struct screen *screen)
{
    if (!screen_begin(screen, 1U << CHARTER_POLICY)) {
        return;
    }

    page_html(&screen->out, "<div class=sum><h1>%s</h1></div>",
              screen->view->requires_both
                  ? _("Every look-up states its legal basis and its user")
                  : _("The network does not yet require both a legal basis and a named user "
                      "for look-ups"));
    screen_notice(screen);
    screen_draft_card(screen, &screen->view->documents[CHARTER_POLICY]);
    put_rules(screen);
    if (screen->view->format < CHARTER_FORMAT_5) {
        put_format(screen);
    }
    screen_end(screen);
}
