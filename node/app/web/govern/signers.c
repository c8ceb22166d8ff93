/* web/govern/signers.c: the officials on the members page, and the form that replaces one. */
#include "node/app/web/govern/shared_forms.h"

#include "proto/base.h"

void
signers_card(struct screen *s)
{
    const struct officials *all = &s->view->officials;
    const unsigned needed = all->thresholds[CHARTER_MEMBERS];
    struct page *p = &s->p;
    page_html(p, "<section class=card id=signers><div class=hd><h2>%s</h2><span class=s>",
              _("Officials"));
    page_html(p, _("Signatures needed for a change: %u"), needed);
    page_html(p, "</span> <a href=\"/govern/signer/\">%s</a></div><ul class=list>",
              _("Add an official"));
    for (const struct official *o = all->at; o < all->at + all->count; o++) {
        page_html(p,
                  "<li><p><b>%s</b> <span class=s>%s</span></p><a class=\"btn small\" "
                  "href=\"/govern/signer/%s\" aria-label=\"%s %s\">%s</a>",
                  screen_official(o->name),
                  official_is_reserve(o) ? _("can only be used to replace officials") : "",
                  o->name, _("Replace the official"), o->name, _("Replace the official"));
    }
    page_html(p, "</ul><details class=in><summary>%s</summary>",
              _("Change the number of signatures"));
    screen_form(s, "/govern/do");
    page_html(p,
              "<div class=fields><label>%s<input type=number name=threshold min=1 value=%u "
              "required></label><button class=small name=do "
              "value=signers>%s</button></div></form></details></section>",
              _("Signatures needed"), needed, _("Add to the draft"));
}

void
signer_form(struct screen *s, const char *leaving)
{
    struct page *p = &s->p;
    const bool replaces = leaving[0] != '\0';
    page_html(
        p,
        "<section class=card id=edit><div class=hd><h2>%s %s</h2><span class=s>%s</span></div>",
        replaces ? _("Replace the official") : _("Add an official"), leaving,
        _("The new official should be present"));
    screen_form(s, "/govern/do");
    screen_hidden(s, "subject", leaving);
    page_html(
        p,
        "<div class=in><div class=fields><label class=wide>%s<input type=text name=successor "
        "required maxlength=64 spellcheck=false placeholder=xu.wenhui></label></div>"
        "<div class=fields><label>%s<input type=password name=passphrase required "
        "autocomplete=new-password></label>"
        "<label>%s<input type=password name=repeated required "
        "autocomplete=new-password></label></div><p class=s>%s</p>",
        _("The new official's name, in lower-case pinyin"),
        _("A passphrase of that person's own choice"), _("Repeat the passphrase"),
        _("When you publish this change, the officials also sign all current and upcoming "
          "documents again. Each new official receives the network's keys. A departing "
          "official need not sign, as long as enough other officials do."));
    screen_change_buttons(s, "successor", _("Make the key, and add to the draft"));
    if (replaces) {
        page_html(
            p, "<button class=\"small bad\" name=do value=signers formnovalidate>%s</button>",
            _("Remove without a successor"));
    }
    page_html(p, "</div></div></form></section>");
}
