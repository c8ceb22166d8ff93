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
put_choices(struct page *page, const struct choice *all, const char *chosen)
{
    for (const struct choice *choice = all; choice->value != NULL; choice++) {
        page_html(page, "<option value=%s%s>%s", choice->value,
                  strcmp(choice->value, chosen) == 0 ? " selected" : "", _(choice->words));
    }
    page_html(page, "</select>");
}

/* Write a field's label and name attributes.  For an order line, the name ends in the line's
 * index. */
static void
put_name(struct page *page, const char *name, const struct line *line, const char *label)
{
    page_html(page, " aria-label=\"%s\" name=%s", label, name);
    if (line != NULL) {
        page_html(page, "%zu", line->index);
    }
}

void
desk_signing_titles(struct page *page, const char *chosen)
{
    put_choices(page, titles, chosen);
}

void
desk_signer_field(const struct desk *desk, const char *chosen, const char *signer)
{
    page_html(desk->p, "<select aria-label=\"%s\" name=title><option value=\"\">%s",
              _("Signer's title"), _("Signer's title"));
    desk_signing_titles(desk->p, chosen);
    page_html(desk->p,
              "<input type=text name=signer size=15 maxlength=21 aria-label=\"%s\" "
              "placeholder=\"%s\" value=\"%s\">",
              _("Signer, if not you"), _("Signer, if not you"), signer);
}

void
desk_informed_field(const struct desk *desk, const char *chosen)
{
    bool is_due = false;
    LINES_EACH (line, desk->lines) {
        is_due |= line->choice == LINE_REPEAT && line->reason.informed[0] == '\0';
    }
    page_html(desk->p, "<label class=%s>%s <select name=informed><option value=\"\">%s",
              is_due ? "ask" : "s", _("Repeats were explained to"), _("Please choose"));
    put_choices(desk->p, informed, chosen);
    page_html(desk->p, "</label>");
}

static void
put_reason(struct page *page, const struct reason *reason, const char *chosen)
{
    page_html(page, "<option value=\"");
    page_put_html(page, rule_view(reason->code));
    page_html(page, "\"%s>", text_is(rule_view(reason->code), chosen) ? " selected" : "");
    page_put_html(page, rule_view(reason->words));
}

/* Write the options for the `likeliest` reasons for a repeat, or else for the remaining ones.
 * Of these reasons, only "emergency" is preselected on the physician's behalf. */
static void
put_reasons(const struct desk *desk, const struct order_row *row, const struct line *line,
            bool likeliest)
{

    const struct hr_item *item = policy_set_item(desk->policy, row->item);
    bool imaging = item != NULL && item->kind == HR_IMAGING, abnormal = row->abnormal;
    const char *chosen = line == NULL ? "" : line->reason.code;
    struct reason reason;
    if (line != NULL && chosen[0] == '\0' && line_repeats_as_emergency(line)) {
        chosen = REASON_EMERGENCY;
    }

    for (size_t i = 0; line != NULL && i < line->entry_count; i++) {
        abnormal |= line->entries[i].role == ROLE_OFFERED && line->entries[i].row->abnormal;
    }

    for (size_t i = 0; reason_at(row->pack, i, &reason); i++) {
        struct view code = rule_view(reason.code);
        bool likely = text_is(code, REASON_BAD_IMAGES) ||
                      (abnormal && text_is(code, "NEG.SERIAL_COMPARISON"));
        if (likely == likeliest && (imaging || !text_is(code, REASON_BAD_IMAGES))) {
            put_reason(desk->p, &reason, chosen);
        }
    }
}

void
desk_reason_fields(const struct desk *desk, const struct order_row *row,
                   const struct line *line)
{
    page_html(desk->p, "<select");
    put_name(desk->p, "code", line, _("Reason for the repeat"));
    const enum cause cause = line == NULL ? offer_decide(row->causes)->cause : line->cause;
    const char *advice = advice_code(cause);
    page_html(desk->p, ">");

    /* The page may preselect "too old" or a failure, which are facts.  The physician must
     * choose any clinical reason herself. */
    const bool is_fact = cause == CAUSE_TOO_OLD || cause == CAUSE_FAILURE;
    if (!is_fact) {
        page_html(desk->p, "<option value=\"\">%s", _("Choose a reason"));
    }
    if (advice[0] != '\0') {
        bool chosen = line != NULL && !is_fact && strcmp(line->reason.code, advice) == 0;
        page_html(desk->p, "<option value=%s%s>%s", advice, chosen ? " selected" : "",
                  phrase_advice(cause, line == NULL ? row : line_advised_row(line)).text);
    }

    put_reasons(desk, row, line, true);
    put_reasons(desk, row, line, false);
    page_html(desk->p, "</select><input type=text maxlength=1000 autocomplete=off");
    put_name(desk->p, "note", line, _("Note"));
    page_html(desk->p, " placeholder=\"%s\" value=\"%s\">", _("Note"),
              line == NULL ? "" : line->reason.note);
}

void
desk_bulk_fields(const struct desk *desk)
{
    const struct order_row *strictest = NULL;
    size_t undecided = 0, unwarned = 0;
    bool takes_abnormal = false;
    struct reason reason;
    LINES_EACH (line, desk->lines) {
        if (line_has_choice(line) && line->choice == LINE_UNDECIDED &&
            !line_is_kept_as_urgent(line)) {
            const bool is_taken = line_lacks_warning(desk->a, line);
            undecided++;
            unwarned += is_taken;
            takes_abnormal |=
                is_taken && (line->causes & (CAUSE_ABNORMAL | CAUSE_RELATED)) != 0;
            strictest = strictest != NULL && strictest->needs_reason ? strictest : line->lead;
        }
    }
    if (undecided == 0 || desk->lines->count == 1) {
        return;
    }

    if (unwarned > 0) {
        page_html(desk->p, "<button formnovalidate formaction=\"%s/unwarned\">", desk->s->base);
        page_html(desk->p,
                  takes_abnormal ? _("Accept %zu rows, with abnormal values")
                                 : _("Accept %zu rows without a warning"),
                  unwarned);
        page_html(desk->p, "</button>");
    }

    page_html(desk->p, "<select name=rest aria-label=\"%s\"><option value=\"\">%s",
              _("Repeat the rest, because ..."), _("Repeat the rest, because ..."));
    for (size_t i = 0; reason_at(strictest->pack, i, &reason); i++) {
        if (!reason_is_open(&reason) && !text_is(rule_view(reason.code), REASON_BAD_IMAGES)) {
            put_reason(desk->p, &reason, "");
        }
    }
    page_html(desk->p, "</select>");
}

void
desk_assistance_field(const struct desk *desk, const struct order_row *row,
                      const struct line *line)
{
    const enum assistance allowed = row_assistance(row, true);
    if (row_assistance(row, false) != ASSISTANCE_NONE) {
        page_html(desk->p, "<b>%s</b> ",
                  _("Read again here, with a new report. Do not scan again."));
    } else if (allowed != ASSISTANCE_NONE) {
        const char *words =
            allowed == ASSISTANCE_REREADING
                ? _("Read the slides again")
                : _("Consult our laboratory or imaging department (fee applies)");
        page_html(desk->p, " <label class=s><input type=checkbox value=1");
        put_name(desk->p, "assisted", line, words);
        page_html(desk->p, "%s> %s</label> ", line != NULL && line->assisted ? " checked" : "",
                  words);
    }
}
