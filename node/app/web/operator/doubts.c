#include "node/app/web/operator/operator.h"

#include "proto/base.h"

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/html.h"
#include "node/exchange/recall/doubt_reason.h"

enum { NAME_CHARS = 80, NOTE_CHARS = 2000 };

static const char *
answer_words(const json_t *doubt)
{
    const char *answer = json_text(doubt, "answer");
    if (answer[0] == '\0' && json_flag(doubt, "issuer_left")) {
        return _(
            "not delivered, because its issuer has left the network: tell it by telephone");
    }
    if (strcmp(answer, "confirmed") == 0) {
        return _("checked and confirmed");
    }
    if (strcmp(answer, "corrected") == 0) {
        return _("it was corrected");
    }
    return strcmp(answer, "withdrawn") == 0 ? _("it was withdrawn") : _("not answered yet");
}

/* Write the form that confirms a disputed result, with a note.  A wrong result is instead
 * corrected in the system that it came from. */
static void
put_answer(const struct turn *turn, struct page *page, const json_t *doubt)
{
    if (json_flag(doubt, "before_restore")) {
        page_html(page, "<p class=\"ask hint\">%s</p>", doubt_restore_words());
    }
    html_styled_form(page, turn->session, "/doubts", "reply", false);
    page_html(page,
              "<input type=hidden name=doubt value=\"%s\"><input name=note maxlength=500 "
              "autocomplete=off aria-label=\"%s\" placeholder=\"%s\"> <button "
              "class=small>%s</button></form>",
              json_text(doubt, "doubt"), _("Note"),
              _("what you checked; the other hospital reads this"), _("Confirm the result"));
}

static void
put_doubt(const struct desk *desk, const struct turn *turn, const json_t *doubt, bool received)
{
    struct page *page = desk->p;
    const char *name = json_text(doubt, "name");

    /* Only an operator sees notes and report numbers: notes quote values, and a number leads to
     * a patient. */
    const bool is_operator = live_session_has(turn->session, LIVE_OPERATOR);
    page_html(page, "<tr><td>%s", phrase_item(desk, json_text(doubt, "item")).text);
    const bool must_answer = received && !json_has_text(doubt, "answer") && is_operator;
    page_html(page, "<td>%s", is_operator ? json_text(doubt, "report") : "");
    if (must_answer && turn->token.member[0] != '\0') {
        page_html(page, " <a href=\"/today/report/%s\">%s</a>", json_text(doubt, "doubt"),
                  _("Open the report"));
    }

    page_html(page, "<td>%s<td class=s>",
              name[0] == '\0' ? json_text(doubt, "institution") : name);
    html_time(page, json_text(doubt, "doubted_at"));
    page_html(page, "<td>%s <small>%s</small><td>",
              doubt_reason_words(doubt_reason_find(json_text(doubt, "reason"))),
              is_operator ? json_text(doubt, "note") : "");
    if (must_answer) {
        put_answer(turn, page, doubt);
    } else {
        page_html(page, "%s <small>%s</small>", answer_words(doubt),
                  is_operator ? json_text(doubt, "answer_note") : "");
    }
}

/* List the disputes of one `side` ("received" or "sent"), the unanswered ones first. */
static void
put_side(const struct desk *desk, const struct turn *turn, const json_t *list, const char *side,
         const char *title)
{
    size_t count = 0;
    for (int answered = 0; answered < 2; answered++) {
        JSON_EACH (doubt, list) {
            if (!json_says(doubt, "side", side) ||
                (json_has_text(doubt, "answer")) != (answered == 1)) {
                continue;
            }
            if (count++ == 0) {
                page_html(desk->p,
                          "<h2>%s</h2><table class=\"card "
                          "stacked\"><thead><tr><th>%s<th>%s<th>%s<th>%s<th>%s"
                          "<th>%s</thead>",
                          title, _("Examination"), _("Report"), _("Hospital"), _("Disputed on"),
                          _("What is wrong"), _("Answer"));
            }
            put_doubt(desk, turn, doubt, strcmp(side, "received") == 0);
        }
    }
    page_markup(desk->p, count > 0 ? "</table>" : "");
}

struct site_reply
doubts_load(struct turn *turn)
{
    return turn_call(turn, "doubts", json_object());
}

void
doubts_put(struct turn *turn, struct page *page, const json_t *list, const char *why)
{
    const struct desk desk = {.p = page,
                              .policy = turn->site->options.policy(turn->site->options.ctx)};
    if (json_array_size(list) == 0 && why == NULL) {
        page_html(page, "<p class=done>%s</p>", _("No result is disputed."));
    }
    if (json_array_size(list) > 0) {
        page_html(page, "<p class=note>%s</p>",
                  _("Find the report by its number. If it is wrong, correct or withdraw it in "
                    "the system that it came from, and Huren tells everybody who used the "
                    "result. A dispute about the patient or the images, or one that arrived "
                    "after a correction, stays until you confirm the report or withdraw it."));
    }
    put_side(&desk, turn, list, "received", _("Results that other hospitals dispute"));
    put_side(&desk, turn, list, "sent", _("Results that this hospital disputes"));
}

void
doubts_post(struct turn *turn)
{
    char doubt[NAME_CHARS], note[NOTE_CHARS];
    turn_field(turn, "doubt", doubt, sizeof doubt);
    turn_field(turn, "note", note, sizeof note);
    snprintf(turn->back, sizeof turn->back, "/doubts");
    turn_go_back(turn, turn_call(turn, "doubt",
                                 json_pack("{s:s,s:s,s:s}", "doubt", doubt, "reason",
                                           "confirmed", "note", note)));
}
