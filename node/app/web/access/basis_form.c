#include "node/app/web/access/basis_form.h"

#include "proto/base.h"

#include "node/app/web/access/visits.h"

/* The buffers exceed the daemon's length limits, so that the daemon reports an overlong
 * field. */
enum { FIELD_CHARS = 2048 };

struct order_answer *
basis_form_for(struct turn *turn, const json_t *question, const char *why)
{
    if (why == NULL || (strstr(why, "--basis") == NULL && strstr(why, "--person") == NULL)) {
        return NULL;
    }

    json_t *args = json_pack("{s:s,s:s,s:O*}", "basis", json_text(question, "basis"), "person",
                             json_text(question, "person"), "network",
                             json_object_get(question, "network"));
    json_auto_t *rows = turn_rows(turn_call(turn, "access-policy", args), NULL);
    json_t *policy = json_array_get(rows, 0);
    struct order_answer *answer = NULL;
    if (json_flag(policy, "needs_basis") || json_flag(policy, "needs_user")) {
        answer = order_answer_new();
        answer->basis_form = json_pack("{s:O}", "policy", policy);
    }

    return answer;
}

static void
put_choice(struct page *page, enum basis_kind kind)
{
    if (kind == BASIS_CONSENT) {
        page_html(
            page, "<article><h2>%s</h2><p class=note>%s</p><p class=do>",
            _("The patient consents"),
            _("Your answer is recorded with the current time, and applies to this visit."));
        for (uint32_t how = BASIS_WRITTEN; how <= BASIS_GUARDIAN; how++) {
            page_html(page, "<button name=consent value=%s>%s</button>", basis_how_name(how),
                      basis_how_words(how));
        }
        page_html(page, "</p></article>");
    } else if (kind == BASIS_TREATMENT) {
        page_html(
            page,
            "<article><h2>%s</h2><p class=do><button name=basis value=treatment>%s</button>"
            "</p></article>",
            _("Treatment under the network's agreement"), _("I am treating this patient"));
    } else if (kind == BASIS_EMERGENCY) {
        page_html(
            page,
            "<article class=may><h2>%s</h2><p class=note>%s</p><div class=fields><label "
            "class=long>%s<input name=reason maxlength=160 autocomplete=off></label><button "
            " name=basis value=emergency>%s</button></div></article>",
            _("Emergency: the patient cannot consent"),
            _("The medical affairs office reviews each emergency access."), _("Reason"),
            _("Open in an emergency"));
    }
}

void
basis_form_put(struct page *page, const struct live_session *session,
               const struct live_view *view)
{
    const json_t *policy = json_object_get(view->answer->basis_form, "policy");
    const json_t *bases =
        json_flag(policy, "needs_basis") ? json_object_get(policy, "bases") : NULL;
    page_html(
        page, "<div class=sum><h1>%s</h1></div><p class=note>%s</p>",
        bases == NULL ? _("Who is looking?")
                      : _("What is your legal basis for viewing these results?"),
        _("Nothing was looked up yet. The network's policy requires this statement; it is "
          "logged, and the patient can see it."));
    if (json_has_text(view->answer->basis_form, "why")) {
        page_html(page, "<p class=alert role=alert>%s</p>",
                  json_text(view->answer->basis_form, "why"));
    }

    /* Enter presses a form's first button.  A hidden, disabled button comes first, so that
     * Enter cannot state a consent. */
    page_html(page, "<form method=post action=\"%s/basis\">", session->base);
    if (bases != NULL) {
        page_html(page, "<button hidden disabled>%s</button>", _("Look up"));
    }

    html_proof(page, session);
    page_html(page, "<input type=hidden name=view value=\"%s\">", view->id);
    if (json_flag(policy, "needs_user")) {
        page_html(
            page,
            "<div class=fields><label class=short>%s<input name=person required maxlength=21 "
            "autofocus></label>",
            _("Your staff number"));
        if (bases == NULL) {
            page_html(page, "<button>%s</button>", _("Look up"));
        }
        page_html(page, "</div>");
    }

    JSON_EACH (one, bases) {
        put_choice(page, basis_kind_named(json_string_value(one)));
    }
    page_html(page, "</form>");
}

json_t *
basis_form_read(const struct turn *turn, const struct live_view *view)
{
    char text[FIELD_CHARS];
    const json_t *policy = json_object_get(view->answer->basis_form, "policy");
    json_t *question = json_deep_copy(view->question);
    if (json_flag(policy, "needs_user")) {
        json_set_text(question, "person", turn_field(turn, "person", text, sizeof text));
    }

    enum basis_how how = basis_how_named(turn_field(turn, "consent", text, sizeof text));
    enum basis_kind kind = how != BASIS_HOW_NONE
                               ? BASIS_CONSENT
                               : basis_kind_named(turn_field(turn, "basis", text, sizeof text));
    if (json_flag(policy, "needs_basis") && kind != BASIS_NONE) {
        visit_state(question, kind, how, turn_field(turn, "reason", text, sizeof text),
                    turn->q->now_s);
    }
    return question;
}

void
basis_line_put(struct page *page, const Hr__Answer__Basis *basis)
{
    char at[CHARTER_TIME_CHARS];
    const enum basis_kind kind = basis == NULL ? BASIS_NONE : basis_kind_named(basis->kind);
    if (kind == BASIS_NONE) {
        return;
    }

    page_html(page, "<p class=note><span><b class=\"%s\">%s%s</b></span>",
              kind == BASIS_EMERGENCY ? "open" : "", _("Legal basis: "),
              basis_kind_words(kind));
    if (kind == BASIS_CONSENT) {
        page_html(page, "<span>%s ", basis_how_words(basis_how_named(basis->how)));
        charter_time_text(basis->at, at);
        html_time(page, basis->at == 0 ? "" : at);
        page_html(page, "</span>");
    } else if (kind == BASIS_EMERGENCY) {
        page_html(page, "<span>%s</span><span>%s</span>", basis->reason,
                  _("The medical affairs office reviews each emergency access."));
    }
    page_html(page, "%s</p>", _("This access is logged, and the patient can see it."));
}
