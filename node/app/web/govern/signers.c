/* web/govern/signers.c: the officials on the members page, and the form that replaces one. */
#include "node/app/web/govern/shared_forms.h"

#include "proto/base.h"

void
signers_card(struct screen *screen)
{
    const struct officials *all = &screen->view->officials;
    const unsigned needed = all->thresholds[CHARTER_MEMBERS];
    struct page *page = &screen->out;
    page_html(page, "<section class=card id=signers><div class=hd><h2>%s</h2><span class=s>",
              _("Officials"));
    page_html(page, _("Signatures needed for a change: %u"), needed);
    page_html(page, "</span> <a href=\"/govern/signer/\">%s</a></div><ul class=list>",
              _("Add an official"));
    for (const struct official *official = all->at; official < all->at + all->count;
         official++) {
        page_html(page,
                  "<li><p><b>%s</b> <span class=s>%s</span></p><a class=\"btn small\" "
                  "href=\"/govern/signer/%s\" aria-label=\"%s %s\">%s</a>",
                  screen_official(official->name),
                  official_is_reserve(official) ? _("can only be used to replace officials")
                                                : "",
                  official->name, _("Replace the official"), official->name,
                  _("Replace the official"));
    }

    page_html(page, "</ul><details class=in><summary>%s</summary>",
              _("Change the number of signatures"));
    screen_form(screen, "/govern/do");
    page_html(page,
              "<div class=fields><label>%s<input type=number name=threshold min=1 value=%u "
              "required></label><button class=small name=do "
              "value=signers>%s</button></div></form></details></section>",
              _("Signatures needed"), needed, _("Add to the draft"));
}

void
signer_form(struct screen *screen, const char *leaving)
{
    struct page *page = &screen->out;
    const bool replaces = leaving[0] != '\0';
    page_html(
        page,
        "<section class=card id=edit><div class=hd><h2>%s %s</h2><span class=s>%s</span></div>",
        replaces ? _("Replace the official") : _("Add an official"), leaving,
        _("The new official should be present"));
    screen_form(screen, "/govern/do");
    screen_hidden(screen, "subject", leaving);
    page_html(
        page,
        "<div class=in><div class=fields><label class=wide>%s<input type=text name=successor "
        "value=\"%s\" required maxlength=64 spellcheck=false "
        "placeholder=xu.wenhui></label></div>"
        "<div class=fields><label>%s<input type=password name=passphrase required "
        "autocomplete=new-password></label>"
        "<label>%s<input type=password name=repeated required "
        "autocomplete=new-password></label></div><p class=s>%s</p>",
        _("The new official's name, in lower-case pinyin"),
        screen_entered(screen, "successor", ""), _("A passphrase of that person's own choice"),
        _("Repeat the passphrase"),
        _("When you publish this change, the officials also sign all current and upcoming "
          "documents again. Each new official receives the network's keys. A departing "
          "official need not sign, as long as enough other officials do."));
    screen_change_buttons(screen, "successor", _("Make the key, and add to the draft"));
    if (replaces) {
        page_html(
            page,
            "<button class=\"small bad\" name=do value=signers formnovalidate>%s</button>",
            _("Remove without a successor"));
    }
    page_html(page, "</div></div></form></section>");
}
