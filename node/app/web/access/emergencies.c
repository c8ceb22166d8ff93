/* web/access/emergencies.c: the review list of emergency accesses. */
#include "proto/base.h"

#include "node/app/web/access/routes.h"
#include "node/app/web/turn.h"

enum { ID_CHARS = 48, FIELD_CHARS = 2048, REVIEWED_SHOWN = 100 };

static void
put_head(struct page *page)
{
    page_html(page,
              "<table class=\"card "
              "stacked\"><thead><tr><td><th>%s<th>%s<th>%s<th>%s<th>%s<th>%s</thead>",
              _("Time"), _("User"), _("Patient"), _("Visit"), _("Reason"), _("Review"));
}

static void
put_row(struct page *page, const json_t *access, bool open)
{
    page_html(page, "<tr><td>");
    if (open) {
        page_html(page, "<input type=checkbox name=id value=\"%s\" aria-label=\"%s\">",
                  json_text(access, "id"), json_text(access, "at"));
    }

    page_html(page, "<td>");
    html_time(page, json_text(access, "at"));
    const char *reason = json_flag(access, "erased") ? _("The patient's data were erased.")
                                                     : json_text(access, "reason");
    page_html(page, "<td>%s <small>%s</small><td>%s<td>%s<td>%s<td>",
              json_text(access, "person"), json_text(access, "token"),
              json_text(access, "patient"), json_text(access, "encounter_id"), reason);
    if (open) {
        page_html(page, "<span class=open>%s</span>", _("TO BE REVIEWED"));
        return;
    }

    html_time(page, json_text(access, "reviewed_at"));
    page_html(page, " %s<br><small>%s</small>", json_text(access, "reviewed_by"),
              json_text(access, "review_note"));
    if (json_flag(access, "self_reviewed")) {
        page_html(page, " <span class=open>%s</span>",
                  _("Reviewed by its own user, or with the same token"));
    }
}

/* Write the review form for the first `count` rows of `list`, which still await review.  At
 * most ASK_TEXTS_MAX of them are listed. */
static void
put_open(struct page *page, const struct live_session *session, const json_t *list,
         size_t count)
{
    size_t all = count + (size_t)json_number(json_array_get(list, count - 1), "not_listed");
    page_html(page, "<p class=note>");
    page_html(page, _("Waiting for review: %zu. The oldest come first."), all);
    page_html(page, "</p><form method=post action=/access/emergencies>");
    html_proof(page, session);
    put_head(page);
    for (size_t i = 0; i < count && i < ASK_TEXTS_MAX; i++) {
        put_row(page, json_array_get(list, i), true);
    }

    page_html(page, "</table><div class=fields>");
    if (session->user[0] == '\0') {
        page_html(page,
                  "<label class=short>%s<input name=person required maxlength=21></label>",
                  _("Your staff number"));
    }

    page_html(page,
              "<label class=long>%s<input name=note maxlength=160></label><button "
              "class=main>%s</button>"
              "</div></form>",
              _("Review note"), _("Mark the ticked ones as reviewed"));
}

void
emergencies_get(struct turn *turn)
{
    struct page page = {0};
    char *why;
    size_t open = 0;
    json_auto_t *list = turn_list(turn, "emergency", json_pack("{s:b}", "all", 1), &why);
    const size_t count = json_array_size(list);
    while (open < count && !json_has_text(json_array_get(list, open), "reviewed_at")) {
        open++;
    }

    turn_begin(turn, &page, _("Emergency accesses"));
    html_why(&page, why);
    if (open > 0 && turn->session != NULL) {
        put_open(&page, turn->session, list, open);
    } else if (why == NULL) {
        page_html(&page, "<p class=done role=status>%s</p>",
                  _("No emergency access waits for review."));
    }

    if (count > open) {
        page_html(&page, "<h2>%s</h2>", _("Recently reviewed"));
        put_head(&page);
        for (size_t i = count; i > open && count - i < REVIEWED_SHOWN; i--) {
            put_row(&page, json_array_get(list, i - 1), false);
        }
        page_html(&page, "</table>");
    }

    turn_page(turn, &page);
    free(why);
}

/* Return the ids of the ticked rows.  One id more than the limit is read, so that too long a
 * list is refused instead of truncated. */
static json_t *
ticked_ids(const struct turn *turn)
{
    char id[ID_CHARS];
    json_t *ids = json_array();
    while (json_array_size(ids) <= ASK_TEXTS_MAX &&
           live_form_value(turn->q->body, "id", json_array_size(ids), id, sizeof id) != NULL) {
        json_array_append_new(ids, json_string_nocheck(id));
    }
    return ids;
}

void
emergencies_post(struct turn *turn)
{
    char note[FIELD_CHARS], person[FIELD_CHARS], *why;
    json_auto_t *ids = ticked_ids(turn);
    snprintf(turn->back, sizeof turn->back, "/access/emergencies");
    if (json_array_size(ids) == 0) {
        turn_say(turn, 400, _("Tick the accesses that you have reviewed."));
        return;
    }

    turn_field(turn, "person", person, sizeof person);
    turn_field(turn, "note", note, sizeof note);
    const char *reviewer = turn->session->user[0] != '\0' ? turn->session->user : person;
    json_t *review = json_pack("{s:s,s:O,s:s,s:s}", "action", "review", "ids", ids, "person",
                               reviewer, "note", note);
    json_decref(turn_list(turn, "emergency", review, &why));
    if (why != NULL) {
        turn_say(turn, 422, why);
    } else {
        turn_go(turn, "/access/emergencies");
    }
    free(why);
}
