/* web/operator/task_forms.c: the small forms that end one kind of task each. */
#include "node/app/web/operator/task_page.h"

#include "node/app/web/once.h"
#include "node/app/web/operator/operator.h"
#include "node/app/web/operator/setup.h"

enum { CELL_CHARS = 300 };

/* ---- a question that a row of the code map answers ---- */

enum { SENDER, SYSTEM, CODE, ITEM };

struct answer_row {
    char texts[CODEMAP_CELLS][CELL_CHARS];
    const char *cells[CODEMAP_CELLS];
};

static bool
asks_about_laboratory(const json_t *task)
{
    return json_says(task, "kind", "mark");
}

/* Such a task is about "INSTITUTION LABORATORY", and any other about "SENDER,SYSTEM,CODE". */
static void
read_question(const json_t *task, struct answer_row *row)
{
    const char *rest = json_text(task, "about");
    *row = (struct answer_row){0};
    if (asks_about_laboratory(task)) {
        snprintf(row->texts[SYSTEM], CELL_CHARS, "OBX-15");
        rest += strcspn(rest, " ");
        rest += *rest == ' ';
    }
    for (size_t i = SENDER; i < CODE && !asks_about_laboratory(task); i++) {
        const size_t count = strcspn(rest, ",");
        snprintf(row->texts[i], CELL_CHARS, "%.*s", (int)count, rest);
        rest += count + (rest[count] == ',');
    }

    snprintf(row->texts[CODE], CELL_CHARS, "%s", rest);
    for (size_t i = 0; i < CODEMAP_CELLS; i++) {
        row->cells[i] = row->texts[i];
    }
}

static void
put_answer(struct turn *turn, struct page *page, const json_t *task)
{
    struct answer_row row;
    read_question(task, &row);
    task_page_form(page, turn, task);
    html_revision(page, codes_revision(turn, row.cells));
    once_put(page, turn);
    page_html(page, "<label>%s", row.cells[CODE]);
    if (asks_about_laboratory(task)) {
        page_html(page, "<select name=answer required><option>");
        html_option(page, "own",
                    _("own: it belongs to the institution that reports the results"), NULL);
        html_option(page, "outside", _("outside: it is another institution's laboratory"),
                    NULL);
        page_html(page, "</select>");
    } else {
        page_html(page, "<input name=answer required maxlength=64 autocomplete=off>");
    }
    page_html(page, "</label><button class=main>%s</button></form>", _("Save"));
}

void
task_answers_get(struct turn *turn)
{
    task_page_show(turn, _("Questions about the reports"), put_answer);
}

void
task_answers_post(struct turn *turn)
{
    json_auto_t *task = task_page_posted(turn);
    if (task == NULL) {
        return;
    }

    struct answer_row row;
    read_question(task, &row);
    if (turn_field(turn, "answer", row.texts[ITEM], CELL_CHARS)[0] == '\0') {
        turn_say(turn, 400, _("Nothing was saved, because the answer is empty."));
        return;
    }

    if (!once_spend(turn)) {
        return;
    }

    json_auto_t *revision = turn_revision(turn);
    const json_t *seen[] = {revision};
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, map_add(turn->cli, row.cells, 1, false, seen));
    if (reply.code == 0) {
        site_reply_free(&reply);
        struct import_changes changes = {0};
        reply = TURN_SERVICE(turn, SITE_TEXT,
                             import_apply_changes(turn->cli, (struct remap_wish){0}, &changes));
        /* The exit code 1 only says that other messages still wait. */
        reply.code = reply.code < TURN_TROUBLE ? 0 : reply.code;
    }
    turn_go_back(turn, reply);
}

/* ---- a token that has hit its limit of patients ---- */

static void
put_limit(struct turn *turn, struct page *page, const json_t *task)
{
    const struct site_options *options = &turn->site->options;
    const size_t revision = tokens_revision(turn);
    const struct live_token *token =
        live_token_by_id(options->tokens(options->ctx), json_text(task, "about"));
    if (token == NULL || turn->session == NULL) {
        return;
    }
    if (strcmp(token->id, turn->token.id) == 0) {
        page_html(page, "<p>%s</p>", _("Only another operator can raise your own limit."));
        return;
    }

    task_page_form(page, turn, task);
    html_revision(page, json_integer((json_int_t)revision));
    page_html(
        page,
        "<label>%s<input name=patients type=number min=%u max=%d value=%u required></label>"
        "<button class=main>%s</button> <a class=btn href=/tokens>%s</a></form>",
        _("Different patients in an hour"), (unsigned)live_token_patients(token) + 1,
        LIVE_PATIENTS_MAX, (unsigned)live_token_patients(token), _("Raise the limit"),
        _("People and tokens"));
}

void
task_limits_get(struct turn *turn)
{
    task_page_show(turn, _("Limits of tokens"), put_limit);
}

void
task_limits_post(struct turn *turn)
{
    char patients[16], user[LIVE_USER_CHARS];
    memcpy(user, turn->session->user, sizeof user);
    json_auto_t *task = task_page_posted(turn);
    if (task == NULL) {
        return;
    }

    const char *id = json_text(task, "about");
    turn_field(turn, "patients", patients, sizeof patients);
    if (strcmp(id, turn->token.id) == 0) {
        turn_say(turn, 422, _("Only another operator can raise your own limit."));
    } else if (tokens_outdated(turn, "limit", id) != NULL) {
        task_page_say_gone(turn);
    } else {
        turn_go_back(
            turn, TURN_SERVICE(turn, SITE_OBJECTS, token_limit(turn->cli, id, patients, user)));
    }
}

/* ---- opt-outs and erasures that an earlier release recorded in one network only ---- */

static void
put_requests(struct turn *turn, struct page *page, const json_t *task)
{
    page_html(page,
              "<p>%s</p><p class=do><a class=btn href=/access/patient>%s</a><a class=btn "
              "href=/erase>%s</a></p>",
              _("Enter each of these requests again, from the hospital's own records. Then "
                "confirm here."),
              _("Patient's rights"), _("Delete a patient's data"));
    task_page_form(page, turn, task);
    page_html(page, "<button class=main>%s</button></form>",
              _("All requests have been entered again"));
}

void
task_requests_get(struct turn *turn)
{
    task_page_show(turn, _("Patients' requests from before the upgrade"), put_requests);
}

void
task_requests_post(struct turn *turn)
{
    json_auto_t *task = task_page_posted(turn);
    if (task != NULL) {
        turn_go_back(turn, turn_call(turn, "optout-repeated", json_object()));
    }
}

/* ---- signed documents that contradict the adopted ones ---- */

static json_t *
list_contradictions(struct turn *turn, const json_t *task, char **why)
{
    json_t *open = json_array();
    json_auto_t *refused = turn_list(
        turn, "charter",
        json_pack("{s:s,s:s}", "action", "refused", "network", json_text(task, "network")),
        why);
    JSON_EACH (document, refused) {
        if (json_says(document, "class", "contradiction") &&
            !json_has_text(document, "closed")) {
            json_array_append_new(open, json_deep_copy(document));
        }
    }
    return open;
}

static void
put_contradictions(struct turn *turn, struct page *page, const json_t *task)
{
    char *why;
    json_auto_t *documents = list_contradictions(turn, task, &why);
    html_why(page, why);
    free(why);
    page_html(
        page, "<p>%s</p>",
        _("Telephone the authority now. End an alarm only when it has explained the document, "
          "or has replaced the keys. The document stays as evidence."));
    JSON_EACH (document, turn->session == NULL ? NULL : documents) {
        task_page_form(page, turn, task);
        page_html(page, "<p class=whole>%s %lld: %s <small>%s</small></p>",
                  json_text(document, "kind"), json_number(document, "version"),
                  json_text(document, "reason"), json_text(document, "signed_by"));
        page_html(page,
                  "<label class=long>%s<input name=reason required maxlength=60></label>"
                  "<button name=close value=%lld>%s</button></form>",
                  _("Why the alarm may end"), json_number(document, "number"),
                  _("End this alarm"));
    }
}

void
task_contradictions_get(struct turn *turn)
{
    task_page_show(turn, _("Contradicting documents"), put_contradictions);
}

void
task_contradictions_post(struct turn *turn)
{
    char number[24], reason[CELL_CHARS];
    json_auto_t *task = task_page_posted(turn);
    if (task == NULL) {
        return;
    }
    if (turn_field(turn, "reason", reason, sizeof reason)[0] == '\0') {
        turn_say(turn, 400, _("Nothing was saved, because the answer is empty."));
        return;
    }

    const json_int_t closed =
        strtoll(turn_field(turn, "close", number, sizeof number), NULL, 10);
    json_auto_t *documents = list_contradictions(turn, task, NULL);
    JSON_EACH (document, documents) {
        if (json_number(document, "number") == closed) {
            turn_go_back(turn,
                         turn_call(turn, "refused-close",
                                   json_pack("{s:I,s:s,s:s}", "number", closed, "reason",
                                             reason, "network", json_text(task, "network"))));
            return;
        }
    }
    task_page_say_gone(turn);
}
