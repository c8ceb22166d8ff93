#include "node/app/web/desk/wording.h"
#include "node/app/web/once.h"
#include "node/app/web/operator/operator.h"
#include "node/results/import/codes/examination.h"

enum { FIELD_CHARS = 3100 };

static void
put_choice(struct page *page, size_t index, const char *type, const char *value,
           const char *label)
{
    page_html(page, "<label><input type=%s name=means%zu value=\"%s\"> %s</label>", type, index,
              value, label);
}

/* Write a question, and return its revision. */
static json_t *
put_question(const struct turn *turn, const struct desk *desk, struct page *page,
             const json_t *question, size_t index, bool has_uses)
{
    const bool is_word = json_has_text(question, "word");
    const char *field = is_word ? "word" : "name", *text = json_text(question, field);
    const char *asked = _("includes which tests?"), *other = _("Other tests, such as 钾+钠");
    if (is_word) {
        asked = _("means what?");
        other = _("Usual word for it, such as 平扫");
    } else if (examinations_named(text).at[0].modalities != EXAMINATION_ANY_MODALITY) {
        asked = _("is which examination?");
        other = _("Its usual name, such as 胸部CT平扫");
    }

    const json_t *examples = json_object_get(question, "examples");
    page_html(page,
              "<tr><th scope=row><input type=hidden name=%s%zu value=\"%s\"><h2><b>%s</b> "
              "%s</h2><p class=s>",
              field, index, text, text, asked);
    JSON_EACH (example, examples) {
        page_html(page, "%s%s", example_at == 0 ? _("As in: ") : _(", "),
                  json_string_value(example));
    }

    page_html(page, "</p><td><div class=choices>");
    JSON_EACH (code, json_object_get(question, "choices")) {
        put_choice(page, index, "checkbox", json_string_value(code),
                   phrase_item(desk, json_string_value(code)).text);
    }

    if (!is_word) {
        put_choice(page, index, "checkbox", "-", _("It is not a test"));
    } else if (!json_flag(question, "needed")) {
        put_choice(page, index, "radio", "ignore", _("Ignore this word"));
    }

    if (is_word) {
        put_choice(page, index, "radio", "-", _("Ask about each name"));
    }

    page_html(page,
              "<input name=means%zu maxlength=300 placeholder=\"%s\" "
              "aria-label=\"%s\"></div><td class=r>%lld",
              index, other, other, json_number(question, "orders"));
    if (has_uses) {
        page_html(page, "<td class=r>%lld", json_number(question, "uses"));
    }
    return codes_revision(
        turn, (const char *const[]){"", is_word ? "word" : "order", text, "", "", ""});
}

static void
put_questions(const struct turn *turn, const struct desk *desk, struct page *page,
              const json_t *questions)
{
    /* Check two questions for a usage count, because the first may be a correction, which has
     * none. */
    const bool has_uses = json_number(json_array_get(questions, 0), "uses") > 0 ||
                          json_number(json_array_get(questions, 1), "uses") > 0;
    page_html(page,
              "<div class=card><table class=questions><thead><tr><th scope=col>%s<th "
              "scope=col>%s<th scope=col class=r>%s",
              _("Question (most used first)"), _("Your answer"), _("Orders settled"));
    if (has_uses) {
        page_html(page, "<th scope=col class=r>%s", _("Times ordered"));
    }

    json_t *revisions = json_array();
    page_html(page, "<tbody>");
    for (size_t i = 0; i < json_array_size(questions) && i < DICTIONARY_QUESTIONS_SHOWN; i++) {
        json_array_append_new(
            revisions,
            put_question(turn, desk, page, json_array_get(questions, i), i, has_uses));
    }

    page_html(page, "</table><p class=\"s empty\">%s",
              _("Skip a question if you are unsure. If Huren does not understand an order, it "
                "shows the physician the names of other hospitals' recent reports."));
    if (json_array_size(questions) > DICTIONARY_QUESTIONS_SHOWN) {
        page_html(page, " %s", _("Further questions appear as you answer these."));
    }
    page_html(page, "</p></div>");
    html_revision(page, revisions);
}

static void
put_categories(struct page *page, json_t *categories)
{
    const char *name;
    json_t *orders;
    json_object_foreach(categories, name, orders)
    {
        page_html(page, "<p class=tell><span>");
        page_html(page, _("Open orders in the category %s: %zu"), name,
                  json_object_size(orders));
        page_html(page, "</span><button name=category value=\"%s\">%s</button></p>", name,
                  _("None of them is a test"));
    }
}

/* Finish a <details> list of orders whose <summary> is still open.  Each row has a button that
 * reopens its question. */
static void
put_folded(const struct desk *desk, struct page *page, const json_t *orders, const char *action)
{
    page_html(page, "</summary><table>");
    JSON_EACH (order, orders) {
        page_html(page, "<tr><td>%s<td>", json_text(order, "name"));
        JSON_EACH (code, json_object_get(order, "items")) {
            page_html(page, "%s%s", code_at == 0 ? "" : _(", "),
                      phrase_item(desk, json_string_value(code)).text);
        }
        page_html(page, "<td class=r><button class=link name=change value=\"%s\">%s</button>",
                  json_text(order, "name"), action);
    }
    page_html(page, "</table></details>");
}

static void
put_survey(struct turn *turn, struct page *page, const json_t *survey)
{
    const json_t *questions = json_object_get(survey, "questions");
    const json_t *understood = json_object_get(survey, "understood");
    const json_t *skipped = json_object_get(survey, "skipped");
    const struct desk *desk =
        &(struct desk){.policy = turn->site->options.policy(turn->site->options.ctx)};
    html_form(page, turn->session, "/dictionary");
    once_put(page, turn);
    page_html(page, "<div class=sum><h1>");
    if (json_number(survey, "orders") == 0) {
        page_html(page, "%s", _("Order dictionary"));
    } else {
        page_html(page, _("%lld orders, <span class=ok>%zu understood</span>"),
                  json_number(survey, "orders"), json_array_size(understood));
    }

    if (json_number(survey, "open") > 0) {
        page_html(page, _("; <span class=ask>answer %zu questions</span> to settle %lld more"),
                  json_array_size(questions), json_number(survey, "open"));
    }

    page_html(page, "</h1><a href=#table>%s</a>", _("Upload again"));
    if (json_array_size(questions) > 0) {
        page_html(page, "<button class=main>%s</button></div>", _("Save the answers"));
        put_categories(page, json_object_get(survey, "categories"));
        put_questions(turn, desk, page, questions);
    } else {
        page_html(page, "</div>");
    }

    page_html(page, "<details class=card><summary>%s",
              _("Show the orders that are understood"));
    put_folded(desk, page, understood, _("Correct it"));

    /* List the skipped rows only on request: they are the majority, and can take megabytes. */
    const bool lists_skipped = turn_is_ticked(turn, "skipped");
    page_html(
        page,
        lists_skipped
            ? "<details id=skipped class=card open><summary>"
            : "<p><button class=link name=skipped value=1 formaction=/dictionary#skipped>");
    page_html(page, _("Skipped as drugs, supplies or fees: %zu"), json_array_size(skipped));
    if (lists_skipped) {
        put_folded(desk, page, skipped, _("This is a test"));
    } else {
        page_html(page, "</button></p>");
    }
    page_html(page, "</form>");
}

/* Show the dictionary page, headed by the HTML in `news`, which this frees.  `changed` is an
 * order name to ask about first, or "". */
static void
show(struct turn *turn, struct page *news, const char *changed)
{
    json_auto_t *survey = NULL, *sent = json_array();
    json_auto_t *status = turn_rows(turn_call(turn, "status", json_object()), NULL);
    JSON_EACH (name, json_object_get(json_array_get(status, 0), "unknown_orders")) {
        json_array_append_new(sent, json_pack("{s:O}", "name", name));
    }

    struct page page = {0};
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, dictionary_show(turn->cli, changed, sent, &survey));
    const bool has_orders = json_number(survey, "orders") > 0 ||
                            json_array_size(json_object_get(survey, "questions")) > 0;
    char *markup = page_take(news);
    if (has_orders) {
        turn_frame(turn, &page, _("Order dictionary"), NULL);
    } else {
        turn_begin(turn, &page, _("Order dictionary"));
    }

    page_markup(&page, markup);
    html_why(&page, reply.code == 0 ? NULL : reply.why);
    if (turn->session != NULL && has_orders) {
        put_survey(turn, &page, survey);
    }
    if (turn->session != NULL) {
        html_styled_form(&page, turn->session, "/dictionary/file", "card fields", true);
        once_put(&page, turn);
        page_html(&page,
                  "<label id=table class=wide>%s<input type=file name=file "
                  "required></label><button>%s</button></form>",
                  _("Upload the HIS's order dictionary as a workbook or CSV file. It needs the "
                    "columns \"code\" and \"name\". The columns \"members\" (a panel's tests) "
                    "and \"category\" are optional. It takes effect immediately."),
                  _("Upload"));
    }

    turn_page(turn, &page);
    site_reply_free(&reply);
    free(markup);
}

void
dictionary_get(struct turn *turn)
{
    show(turn, &(struct page){0}, "");
}

void
dictionary_post_file(struct turn *turn)
{
    struct view file;
    memcpy(turn->back, "/dictionary", sizeof "/dictionary");
    if (!turn_file(turn, "file", &file)) {
        turn_say(turn, 400, _("Choose a file first."));
        return;
    }
    if (once_spend(turn)) {
        turn_go_back(turn, TURN_SERVICE(turn, SITE_TEXT, dictionary_upload(turn->cli, file)));
    }
}

/* Read question `index` and its answer into a row of the code map.  Return false if it is
 * unanswered or the answer is too long. */
static bool
read_answer(const struct turn *turn, size_t index, char text[FIELD_CHARS],
            char answer[FIELD_CHARS], const char *row[CODEMAP_CELLS])
{
    char field[32], value[FIELD_CHARS];
    answer[0] = '\0';
    snprintf(field, sizeof field, "means%zu", index);
    for (size_t n = 0; live_form_value(turn->q->body, field, n, value, sizeof value) != NULL;
         n++) {
        const size_t used = strlen(answer);
        const char *comma = used > 0 && value[0] != '\0' ? "、" : "";
        if (snprintf(answer + used, FIELD_CHARS - used, "%s%s", comma, value) >=
            (int)(FIELD_CHARS - used)) {
            return false; /* The answer is longer than the form's fields allow. */
        }
    }

    const bool is_word = turn_row_field(turn, "word", index, text, FIELD_CHARS)[0] != '\0';
    const char *const cells[CODEMAP_CELLS] = {
        "",
        is_word ? "word" : "order",
        turn_row_field(turn, is_word ? "word" : "name", index, text, FIELD_CHARS),
        answer,
        "",
        ""};
    memcpy(row, cells, sizeof cells);
    return answer[0] != '\0' && text[0] != '\0';
}

/* Mark all open orders of the chosen category as "not a test". */
static void
save_category(struct turn *turn, struct page *news)
{
    char category[FIELD_CHARS];
    json_auto_t *survey = NULL;
    if (turn_field(turn, "category", category, sizeof category)[0] == '\0') {
        return;
    }

    /* Ignore any error here: show() repeats this call and reports it. */
    json_decref(turn_rows(
        TURN_SERVICE(turn, SITE_TEXT, dictionary_show(turn->cli, "", NULL, &survey)), NULL));
    json_t *orders = json_object_get(json_object_get(survey, "categories"), category), *unused;
    const char **cells = xcalloc(CODEMAP_CELLS * json_object_size(orders) + 1, sizeof *cells),
               *name;
    size_t count = 0;
    json_object_foreach(orders, name, unused)
    {
        const char *const row[CODEMAP_CELLS] = {"", "order", name, "-", "", ""};
        memcpy(cells + CODEMAP_CELLS * count++, row, sizeof row);
    }

    (void)codes_save(turn, cells, NULL, count, news);
    free(cells);
}

void
dictionary_post(struct turn *turn)
{
    char changed[FIELD_CHARS];
    char (*texts)[2][FIELD_CHARS] = xcalloc(DICTIONARY_QUESTIONS_SHOWN, sizeof *texts);
    const char *cells[DICTIONARY_QUESTIONS_SHOWN * CODEMAP_CELLS];
    const json_t *seen[DICTIONARY_QUESTIONS_SHOWN];
    json_auto_t *revisions = turn_revision(turn);
    struct page news = {0};
    size_t count = 0;
    for (size_t i = 0; i < DICTIONARY_QUESTIONS_SHOWN; i++) {
        seen[count] = json_array_get(revisions, i);
        count += read_answer(turn, i, texts[i][0], texts[i][1], cells + count * CODEMAP_CELLS);
    }

    memcpy(turn->back, "/dictionary", sizeof "/dictionary");
    if ((count > 0 || turn_is_ticked(turn, "category")) && !once_spend(turn)) {
        free(texts);
        return;
    }

    (void)codes_save(turn, cells, seen, count, &news);
    save_category(turn, &news);
    free(texts);
    show(turn, &news, turn_field(turn, "change", changed, sizeof changed));
}
