/* web/desk/desk_repeat.c: the fields in which a physician says why an examination is repeated.
 */
#include "proto/base.h"

#include "node/app/web/desk/desk_part.h"
#include "node/exchange/order/reason.h"

static const struct choice {
    const char *value, *words;
} titles[] = {{"intermediate", N_("attending")},
              {"associate", N_("associate chief")},
              {"chief", N_("chief physician")},
              {NULL, NULL}},
  informed[] = {{"patient", N_("the patient")},
                {"family", N_("the family")},
                {"nobody", N_("nobody yet")},
                {NULL, NULL}};

static void
put_choices(struct page *p, const struct choice *all, const char *chosen)
{
    for (const struct choice *c = all; c->value != NULL; c++) {
        page_html(p, "<option value=%s%s>%s", c->value,
                  strcmp(c->value, chosen) == 0 ? " selected" : "", _(c->words));
    }
    page_html(p, "</select>");
}

/* Write a field's label and name attributes.  For an order line, the name ends in the line's
 * index. */
static void
put_name(struct page *p, const char *name, const struct line *l, const char *label)
{
    page_html(p, " aria-label=\"%s\" name=%s", label, name);
    if (l != NULL) {
        page_html(p, "%zu", l->index);
    }
}

void
desk_signing_titles(struct page *p, const char *chosen)
{
    put_choices(p, titles, chosen);
}

void
desk_signer_field(const struct desk *d, const char *chosen, const char *signer)
{
    page_html(d->p, "<select aria-label=\"%s\" name=title><option value=\"\">%s",
              _("Signer's title"), _("Signer's title"));
    desk_signing_titles(d->p, chosen);
    page_html(d->p,
              "<input type=text name=signer size=15 maxlength=21 aria-label=\"%s\" "
              "placeholder=\"%s\" value=\"%s\">",
              _("Signer, if not you"), _("Signer, if not you"), signer);
}

void
desk_informed_field(const struct desk *d, const char *chosen)
{
    bool repeats = false;
    LINES_EACH (l, d->lines) {
        repeats |= l->choice == LINE_REPEAT;
    }
    page_html(d->p, "<label class=%s>%s <select name=informed><option value=\"\">%s",
              repeats ? "ask" : "s", _("Repeats were explained to"), _("Please choose"));
    put_choices(d->p, informed, chosen);
    page_html(d->p, "</label>");
}

static void
put_reason(struct page *p, const struct reason *reason, const char *chosen)
{
    page_html(p, "<option value=\"");
    page_put_html(p, rule_view(reason->code));
    page_html(p, "\"%s>", text_is(rule_view(reason->code), chosen) ? " selected" : "");
    page_put_html(p, rule_view(reason->words));
}

/* Write the options for the `likeliest` reasons for a repeat, or else for the remaining ones.
 * Of these reasons, only "emergency" is preselected on the physician's behalf. */
static void
put_reasons(const struct desk *d, const struct order_row *r, const struct line *l,
            bool likeliest)
{

    const struct hr_item *item = policy_set_item(d->policy, r->item);
    bool imaging = item != NULL && item->kind == HR_IMAGING, abnormal = r->abnormal;
    const char *chosen = l == NULL ? "" : l->reason.code;
    struct reason reason;
    if (l != NULL && chosen[0] == '\0' && line_repeats_as_emergency(l)) {
        chosen = REASON_EMERGENCY;
    }
    for (size_t i = 0; l != NULL && i < l->entry_count; i++) {
        abnormal |= l->entries[i].role == ROLE_OFFERED && l->entries[i].row->abnormal;
    }
    for (size_t i = 0; reason_at(r->pack, i, &reason); i++) {
        struct view code = rule_view(reason.code);
        bool likely = text_is(code, REASON_BAD_IMAGES) ||
                      (abnormal && text_is(code, "NEG.SERIAL_COMPARISON"));
        if (likely == likeliest && (imaging || !text_is(code, REASON_BAD_IMAGES))) {
            put_reason(d->p, &reason, chosen);
        }
    }
}

void
desk_reason_fields(const struct desk *d, const struct order_row *r, const struct line *l)
{
    page_html(d->p, "<select");
    put_name(d->p, "code", l, _("Reason for the repeat"));
    const enum cause cause = l == NULL ? offer_decide(r->causes)->cause : l->cause;
    const char *advice = advice_code(cause);
    page_html(d->p, ">");
    /* The page may preselect "too old", which is a fact.  The physician must choose any
     * clinical reason herself. */
    if (cause != CAUSE_TOO_OLD) {
        page_html(d->p, "<option value=\"\">%s", _("Choose a reason"));
    }
    if (advice[0] != '\0') {
        bool chosen =
            l != NULL && cause != CAUSE_TOO_OLD && strcmp(l->reason.code, advice) == 0;
        page_html(d->p, "<option value=%s%s>%s", advice, chosen ? " selected" : "",
                  phrase_advice(cause, l != NULL && l->expired != NULL ? l->expired : r).text);
    }
    put_reasons(d, r, l, true);
    put_reasons(d, r, l, false);
    page_html(d->p, "</select><input type=text maxlength=1000 autocomplete=off");
    put_name(d->p, "note", l, _("Note"));
    page_html(d->p, " placeholder=\"%s\" value=\"%s\">", _("Note"),
              l == NULL ? "" : l->reason.note);
}

void
desk_bulk_fields(const struct desk *d)
{
    const struct order_row *strictest = NULL;
    size_t undecided = 0, unwarned = 0;
    bool takes_abnormal = false;
    struct reason reason;
    LINES_EACH (l, d->lines) {
        if (line_has_choice(l) && l->choice == LINE_UNDECIDED && !line_is_kept_as_urgent(l)) {
            const bool is_taken = line_lacks_warning(d->a, l);
            undecided++;
            unwarned += is_taken;
            takes_abnormal |= is_taken && (l->causes & (CAUSE_ABNORMAL | CAUSE_RELATED)) != 0;
            strictest = strictest != NULL && strictest->needs_reason ? strictest : l->lead;
        }
    }
    if (undecided == 0 || d->lines->count == 1) {
        return;
    }
    if (unwarned > 0) {
        page_html(d->p, "<button formnovalidate formaction=\"%s/unwarned\">", d->s->base);
        page_html(d->p,
                  takes_abnormal ? _("Accept %zu rows, with abnormal values")
                                 : _("Accept %zu rows without a warning"),
                  unwarned);
        page_html(d->p, "</button>");
    }
    page_html(d->p, "<select name=rest aria-label=\"%s\"><option value=\"\">%s",
              _("Repeat the rest, because ..."), _("Repeat the rest, because ..."));
    for (size_t i = 0; reason_at(strictest->pack, i, &reason); i++) {
        if (!reason_is_open(&reason) && !text_is(rule_view(reason.code), REASON_BAD_IMAGES)) {
            put_reason(d->p, &reason, "");
        }
    }
    page_html(d->p, "</select>");
}

void
desk_assistance_field(const struct desk *d, const struct order_row *r, const struct line *l)
{
    const enum assistance allowed = row_assistance(r, true);
    if (row_assistance(r, false) != ASSISTANCE_NONE) {
        page_html(d->p, "<b>%s</b> ",
                  _("Read again here, with a new report. Do not scan again."));
    } else if (allowed != ASSISTANCE_NONE) {
        const char *words =
            allowed == ASSISTANCE_REREADING
                ? _("Read the slides again")
                : _("Consult our laboratory or imaging department (fee applies)");
        page_html(d->p, " <label class=s><input type=checkbox value=1");
        put_name(d->p, "assisted", l, words);
        page_html(d->p, "%s> %s</label> ", l != NULL && l->assisted ? " checked" : "", words);
    }
}
