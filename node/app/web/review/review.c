#include "node/app/web/review/review.h"

#include "node/app/web/advice.h"
#include "node/app/web/once.h"
#include "node/app/web/operator/import_answer.h"
#include "node/results/documents/resources.h"

enum { ROWS_SHOWN = 50, FIELD_CHARS = 3000 };

static const struct {
    const char *name, *title;
} lists[] = {{"laboratory", N_("Laboratory codes")},
             {"imaging", N_("Examination names")},
             {"order", N_("Order names")},
             {"tasks", N_("Named in a task")}};
enum { LISTS = sizeof lists / sizeof *lists };

/* Begin a form that leads to this list. */
static void
put_form(struct turn *turn, struct page *page, const char *list, const char *class)
{
    html_styled_form(page, turn->session, "/codes/list", class, false);
    page_html(page, "<input type=hidden name=list value=\"%s\">", list);
}

static void
put_search(struct turn *turn, struct page *page, const struct review_query *query,
           const json_t *shown)
{
    html_styled_form(page, turn->session, "/codes/list", "do", false);
    for (size_t i = 0; i < LISTS; i++) {
        const bool is_shown = strcmp(query->list, lists[i].name) == 0;
        if (i + 1 < LISTS || json_number(shown, "tasks") > 0) {
            page_html(
                page,
                "<button name=list value=%s class=\"%s\" aria-pressed=%s>%s %lld</button> ",
                lists[i].name, is_shown ? "main" : "", is_shown ? "true" : "false",
                _(lists[i].title), json_number(shown, lists[i].name));
        }
    }

    page_html(page, "</form>");
    put_form(turn, page, query->list, "card fields");
    page_html(page,
              "<label class=wide>%s<input type=search name=search maxlength=60 "
              "value=\"%s\"></label><button>%s</button></form>",
              _("Code, name, panel or item"), query->search, _("Search the list"));
}

static void
put_row(struct page *page, const json_t *row, size_t index)
{
    page_html(page,
              "<tr><th scope=row>%s<br><small>%s %s</small><td data-name=\"%s\">%s<td "
              "data-name=\"%s\">%s"
              "<td data-name=\"%s\">%s <small>%s</small><td data-name=\"%s\">%lld<td "
              "data-name=\"%s\">",
              json_text(row, "name"), json_text(row, "code"), json_text(row, "sender"),
              _("Panel"), json_text(row, "panel"), _("Specimen or site"),
              json_text(row, "specimen"), _("Unit and interval"), json_text(row, "unit"),
              json_text(row, "interval"), _("Frequency"), json_number(row, "count"),
              _("Mapped to"));
    const char *items = json_text(row, "items");
    page_html(page, "%s<br><span class=warn>%s</span>",
              json_says(row, "items", "-") ? _("no item") : items, json_text(row, "remark"));
    page_html(page,
              "<td data-name=\"%s\"><input type=hidden name=key%zu value=\"%s\"><input "
              "type=hidden name=title%zu value=\"%s %s\">"
              "<input name=new%zu list=items size=14 maxlength=600 autocomplete=off "
              "aria-label=\"%s\">",
              _("Change to"), index, json_text(row, "key"), index, json_text(row, "code"),
              json_text(row, "name"), index, _("Change to"));
    if (json_has_text(row, "suggestion")) {
        page_html(
            page,
            "<br><label><input type=checkbox name=suggested%zu value=\"%s\"> %s%s</label>",
            index, json_text(row, "suggestion"), _("Suggestion: "),
            json_text(row, "suggestion"));
    }

    page_html(page, "<td data-name=\"%s\">", _("Confirmation"));
    if (json_object_get(row, "at") != NULL) {
        page_html(page, "<span class=ok>%s</span><br><small>", json_text(row, "by"));
        html_unix_time(page, json_number(row, "at"));
        page_html(page, "</small>");
    } else if (json_flag(row, "is_open")) {
        page_html(page, "<label><input type=checkbox name=ok%zu value=1> %s</label>", index,
                  _("Correctly mapped"));
    } else {
        page_html(page, "<small>%s</small>",
                  json_has_text(row, "name") ? _("Choose an item") : _("No name is known"));
    }
}

static void
put_rows(struct turn *turn, struct page *page, const struct review_query *query,
         const json_t *shown)
{
    const json_t *rows = json_object_get(shown, "rows");
    const long long first = json_number(shown, "first"),
                    end = first + (long long)json_array_size(rows);
    if (end == first) {
        page_html(page, "<p class=\"card empty\">%s</p>", _("This list has no such rows."));
        return;
    }

    put_form(turn, page, query->list, "");
    page_html(
        page,
        "<input type=hidden name=search value=\"%s\"><input type=hidden name=first value=%lld>"
        "<table class=\"card stacked\"><thead><tr><th scope=col>%s<th scope=col>%s<th "
        "scope=col>%s<th scope=col>%s"
        "<th scope=col>%s<th scope=col>%s<th scope=col>%s<th scope=col>%s<tbody>",
        query->search, first, _("Name and code"), _("Panel"), _("Specimen or site"),
        _("Unit and interval"), _("Frequency"), _("Mapped to"), _("Change to"),
        _("Confirmation"));
    JSON_EACH (row, rows) {
        put_row(page, row, row_at);
    }

    page_html(page, "</table><p class=do><button class=main>%s</button> ",
              _("Save the ticked and changed rows"));
    if (first > 0) {
        page_html(page, "<button name=turn value=back>%s</button> ", _("Previous rows"));
    }
    if (end < json_number(shown, "found")) {
        page_html(page, "<button name=turn value=on>%s</button> ", _("Next rows"));
    }

    page_html(page, "</p><p class=note>");
    page_html(page, _("Rows %lld to %lld of %lld"), first + 1, end,
              json_number(shown, "found"));
    page_html(page, "</p></form>");
    page_html(page, "<datalist id=items><option value=->%s", _("no item"));
    JSON_EACH (label, json_object_get(shown, "catalog")) {
        page_html(page, "<option value=\"%s\">", json_string_value(label));
    }
    page_html(page, "</datalist>");
}

/* Write the title and the share of confirmed mappings.  Return the answer of review_show, or
 * NULL. */
static json_t *
put_share(struct turn *turn, struct page *page, const struct review_query *query)
{
    json_t *shown = NULL;
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, review_show(turn->cli, query, &shown));
    page_html(page, "<h2>%s</h2>", _("Review of the mappings"));
    html_why(page, reply.code == 0 ? NULL : turn_reason(reply.why));
    site_reply_free(&reply);
    const long long named = json_number(shown, "named"),
                    confirmed = json_number(shown, "confirmed");
    page_html(page, "<p class=note>");
    if (named > 0) {
        page_html(page,
                  _("Confirmed: %lld of %lld named tests (%lld %%). Results are published "
                    "whether or not the review is finished."),
                  confirmed, named, 100 * confirmed / named);
    }
    if (json_number(shown, "results") > 0) {
        page_html(page, _(" The confirmed tests make up %lld %% of all results."),
                  100 * json_number(shown, "confirmed_results") /
                      json_number(shown, "results"));
    }

    page_html(page, " %s</p>",
              json_flag(shown, "is_partial")
                  ? _("The published reports are still being read, so more rows may follow.")
                  : "");
    return shown;
}

void
review_put_share(struct turn *turn, struct page *page)
{
    json_decref(
        put_share(turn, page, &(struct review_query){.search = "", .reads_reports = true}));
    page_html(page, "<p class=do><a class=btn href=/codes>%s</a></p>", _("Codes"));
}

/* Write one page of a list.  `gone` rows were just confirmed and moved to the list's end, so
 * the next page begins that many rows earlier. */
static void
put_list(struct turn *turn, struct page *page, size_t gone, bool has_repaired)
{
    char list[16], search[256], field[16];
    uint32_t first = 0;
    (void)text_to_u32(text_view(turn_field(turn, "first", field, sizeof field)), &first);
    const struct view words =
        text_trim(text_view(turn_field(turn, "search", search, sizeof search)));
    search[(const char *)words.bytes - search + (ptrdiff_t)words.count] = '\0';
    struct review_query query = {
        .list = turn_field(turn, "list", list, sizeof list)[0] != '\0' ? list : lists[0].name,
        .search = (const char *)words.bytes,
        .first = first,
        .rows_max = ROWS_SHOWN,
        .lists_catalog = true,
        .reads_reports = has_repaired || list[0] == '\0'};
    if (strcmp(turn_field(turn, "turn", field, sizeof field), "on") == 0) {
        query.first += ROWS_SHOWN - gone;
    } else if (strcmp(field, "back") == 0) {
        query.first = first > ROWS_SHOWN ? first - ROWS_SHOWN : 0;
    }

    json_auto_t *shown = put_share(turn, page, &query);
    if (shown != NULL && turn->session != NULL) {
        put_search(turn, page, &query, shown);
        put_rows(turn, page, &query, shown);
        html_styled_form(page, turn->session, "/codes/upload", "card fields", true);
        page_html(page,
                  "<a class=btn href=/codes/workbook>%s</a><label class=wide>%s<input "
                  "type=file name=file required></label><button>%s</button></form>",
                  _("Download all lists as a workbook"),
                  _("The workbook that the laboratory has filled in"), _("Upload and preview"));
    }
}

void
review_put(struct turn *turn, struct page *page)
{
    put_list(turn, page, 0, false);
}

/* Submit decisions on mappings.  Show a preview if the operator must still confirm them, or
 * else the list. */
static void
decide(struct turn *turn, json_t *decisions, enum review_mode mode)
{
    struct page page = {0};
    struct site_reply reply = {0};
    char list[16];
    enum review_effect effect = REVIEW_SETTLED;
    turn_field(turn, "list", list, sizeof list);
    if (mode != REVIEW_CONFIRM || json_array_size(decisions) > 0) {
        reply = TURN_SERVICE(
            turn, SITE_TEXT,
            review_decide(turn->cli, decisions, turn->session->user, mode, &effect));
    }

    turn->a->failed |= reply.code > 1;
    turn_begin(turn, &page, _("Codes"));
    page_html(&page, "<pre role=status>%s</pre><pre class=no>%s</pre>",
              advice_drop_commands(reply.text), advice_drop_commands(reply.why));
    if (effect == REVIEW_NEEDS_REPAIR) {
        import_answer_apply_rows(turn, &page);
    }
    if (effect == REVIEW_PENDING && turn->session != NULL) {
        html_styled_form(&page, turn->session, "/codes/agreed", "do", true);
        once_put(&page, turn);
        html_json_field(&page, "decisions", json_incref(decisions));
        page_html(&page,
                  "<input type=hidden name=list value=\"%s\"><button class=main>%s</button> <a "
                  "class=btn href=/codes>%s</a></form>",
                  list, _("Apply the changes"), _("Change nothing"));
    } else {
        put_list(turn, &page, mode == REVIEW_CONFIRM ? json_array_size(decisions) : 0,
                 mode == REVIEW_APPLY);
    }

    turn_page(turn, &page);
    site_reply_free(&reply);
}

void
review_post(struct turn *turn)
{
    json_auto_t *decisions = json_array();
    for (size_t i = 0; i < ROWS_SHOWN; i++) {
        char key[FIELD_CHARS], title[FIELD_CHARS], items[FIELD_CHARS];
        const bool is_ticked = turn_row_field(turn, "ok", i, items, sizeof items)[0] != '\0';
        const bool has_items =
            turn_row_field(turn, "new", i, items, sizeof items)[0] != '\0' ||
            turn_row_field(turn, "suggested", i, items, sizeof items)[0] != '\0';
        if (has_items || is_ticked) {
            json_array_append_new(
                decisions, json_pack("{s:s,s:s,s:s*,s:b}", "key",
                                     turn_row_field(turn, "key", i, key, sizeof key), "title",
                                     turn_row_field(turn, "title", i, title, sizeof title),
                                     "items", has_items ? items : NULL, "confirm", true));
        }
    }
    decide(turn, decisions, REVIEW_CONFIRM);
}

void
review_post_agreed(struct turn *turn)
{
    memcpy(turn->back, "/codes", sizeof "/codes");
    if (!once_spend(turn)) {
        return;
    }

    struct view text = text_view("");
    (void)turn_file(turn, "decisions", &text);
    json_auto_t *decisions = resources_have_too_many(text)
                                 ? NULL
                                 : json_loadb((const char *)text.bytes, text.count, 0, NULL);
    decide(turn, decisions, REVIEW_APPLY);
}

void
review_get_workbook(struct turn *turn)
{
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, review_write_book(turn->cli, &bytes, &count));
    if (bytes == NULL) {
        turn_say(turn, 503, turn_reason(reply.why));
    } else {
        turn_download(turn, "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
                      _("mappings.xlsx"), bytes, count);
    }
    site_reply_free(&reply);
}

void
review_post_workbook(struct turn *turn)
{
    struct view file = text_view("");
    json_auto_t *decisions = NULL;
    (void)turn_file(turn, "file", &file);
    memcpy(turn->back, "/codes", sizeof "/codes");
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, review_read_book(turn->cli, file, &decisions));
    if (decisions == NULL || turn->session == NULL) {
        turn_say(turn, 400, turn_reason(reply.why));
    } else {
        decide(turn, decisions, REVIEW_PREVIEW);
    }
    site_reply_free(&reply);
}
