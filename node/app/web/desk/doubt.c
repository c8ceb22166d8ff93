/* web/desk/doubt.c: on the doctor's page, something is wrong with a result. */
#include "node/app/web/desk/doctor.h"

#include <stdio.h>
#include <string.h>

#include "node/exchange/recall/doubt_reason.h"
#include "proto/json/json_read.h"
#include "proto/words.h"

enum { NOTE_CHARS = 2000 };

void
doubt_form(struct page *p, const struct live_session *s, const struct live_view *v,
           const struct order_row *r)
{
    CAVEATS_EACH (c, r->caveats) {
        if (c->since_lookup && c->kind == CAVEAT_KIND_doubted) {
            return;
        }
    }
    page_html(p,
              "<details class=again><summary class=btn>%s</summary><form method=post "
              "action=\"%s/doubt\">",
              _("Dispute this result ..."), s->base);
    html_proof(p, s);
    page_html(p,
              "<input type=hidden name=view value=%s><input type=hidden name=decision "
              "value=\"%s\"><label>%s<select name=reason required><option value=\"\">%s",
              v->id, r->decision, _("What is wrong with this result"), _("choose a reason"));
    for (uint32_t i = DOUBT_PATIENT; i <= DOUBT_OTHER; i++) {
        page_html(p, "<option value=%s>%s", doubt_reason_name(i), doubt_reason_words(i));
    }
    page_html(p,
              "</select></label><label>%s<input type=text name=note maxlength=500 "
              "autocomplete=off></label>"
              "<button>%s</button></form></details>",
              _("Note to the issuing hospital"), _("Send the dispute"));
}

/* Note in the answer that is shown that this hospital doubts the result. */
static void
note_doubt(struct live_view *v, const char *decision, const char *reason, bool issuer_left)
{
    size_t result = order_answer_find(v->answer, decision);
    json_t *text = json_sprintf(
        "%s%s",
        issuer_left
            ? _("This hospital disputes the result. The issuing hospital has left the network, "
                "so tell it by telephone: ")
            : _("This hospital has disputed the result, and told the issuing hospital: "),
        doubt_reason_words(doubt_reason_find(reason)));
    order_answer_object(v->answer, result, CAVEAT_KIND_doubted,
                        text == NULL ? reason : json_string_value(text));
    doctor_forget_choice(v, result);
    json_decref(text);
}

void
doubt_post(struct turn *t, struct live_view *v)
{
    char id[LIVE_ID_CHARS], decision[80], reason[16], note[NOTE_CHARS];
    memcpy(id, v->id, sizeof id);
    turn_field(t, "decision", decision, sizeof decision);
    turn_field(t, "reason", reason, sizeof reason);
    turn_field(t, "note", note, sizeof note);
    if (order_answer_find(v->answer, decision) == SIZE_MAX) {
        doctor_refuse_foreign(t);
        return;
    }
    json_t *args =
        json_pack("{s:s,s:s,s:s}", "decision", decision, "reason", reason, "note", note);
    json_object_set(args, "network", json_object_get(v->question, "network"));
    struct site_reply r = turn_ask(t, "doubt", args, NULL);
    v = t->session == NULL ? NULL : live_view_find(t->session, id);
    if (r.code == 0 && v != NULL) {
        note_doubt(v, decision, reason, json_flag(json_array_get(r.answers, 0), "issuer_left"));
    }
    turn_go_back(t, r);
    json_decref(args);
}
