/* web/govern/access.c: the page of the network's settings: who may look, and its format. */
#include "node/app/web/govern/shared_forms.h"

#include "proto/base.h"

static void
put_box(struct page *p, const char *name, bool checked, const char *label)
{
    page_html(p, "<p><label><input type=checkbox name=%s value=yes%s> %s</label></p>", name,
              checked ? " checked" : "", label);
}

static void
put_rules(struct screen *s)
{
    const struct govern_access *now = &s->view->access;
    struct page *p = &s->p;
    page_html(p, "<section class=card><div class=hd><h2>%s</h2></div>", _("Who may look"));
    screen_form(s, "/govern/do");
    page_html(p, "<div class=in>");
    put_box(p, "basis_required", now->basis_required,
            _("Every look-up must state a legal basis."));
    put_box(p, "user_required", now->user_required, _("Every look-up must name its user."));
    page_html(p, "<h3>%s</h3>", _("Accepted legal bases"));
    for (uint32_t kind = BASIS_CONSENT; kind <= BASIS_EMERGENCY; kind++) {
        put_box(p, basis_kind_name(kind), now->accepted[kind], basis_kind_words(kind));
    }
    screen_change_buttons(s, "access", _("Add to the draft"));
    page_html(p, "</div></div></form></section>");
}

static void
put_format(struct screen *s)
{
    struct page *p = &s->p;
    page_html(p, "<section class=card><div class=hd><h2>%s</h2></div>", _("Format 5"));
    screen_form(s, "/govern/do");
    page_html(p,
              "<div class=in><p>%s</p><button class=small name=do "
              "value=format>%s</button></div></form></section>",
              _("In format 5, only the issuing hospital can open a report's summary, and it "
                "logs each opening. Hospitals can also host clinics. Upgrade all nodes first, "
                "because the switch cannot be undone."),
              _("Check the nodes, and draft the switch"));
}

void
access_rules_show(struct screen *s)
{
    if (!screen_begin(s, 1U << CHARTER_POLICY)) {
        return;
    }
    const struct govern_access *now = &s->view->access;
    page_html(&s->p, "<div class=sum><h1>%s</h1></div>",
              now->basis_required && now->user_required
                  ? _("Every look-up states its legal basis and its user")
                  : _("The network does not yet require both a legal basis and a named user "
                      "for look-ups"));
    screen_notice(s);
    screen_draft_card(s, &s->view->documents[CHARTER_POLICY]);
    put_rules(s);
    if (s->view->format < CHARTER_FORMAT_5) {
        put_format(s);
    }
    screen_end(s);
}
