#include "node/app/web/operator/operator.h"

#include "node/app/web/advice.h"
#include "node/app/web/once.h"
#include "node/app/web/operator/import_answer.h"
#include "node/app/web/review/review.h"
#include "node/results/import/codes/order_items.h"
#include "proto/base.h"

enum { ROWS_SHOWN = 40, CELL_CHARS = 300 };
#define AST "LAB.BACT.AST"

/* The cells of a row of the code map, as huren import --unmapped names them. */
static const char *const parts[CODEMAP_CELLS] = {"sender", "system", "local_code",
                                                 "item",   "unit",   "specimen"};
enum { CODE = 2, ITEM = 3 };

/* The review has no row for an unknown word or an antibiotic, and none that asks whether a code
 * without an item should get one that is new in the catalog. */
static bool
needs_question(const json_t *code)
{
    return json_says(code, "system", "word") || json_says(code, "suggestion", AST) ||
           json_flag(code, "gained");
}

json_t *
codes_revision(const struct turn *turn, const char *const row[CODEMAP_CELLS])
{
    const struct ordered_book *book = turn->site->options.orders(turn->site->options.ctx);
    return book == NULL ? json_null()
                        : codemap_revision(ordered_map(book), turn->token.member, row);
}

/* Write a question, and return its revision. */
static json_t *
put_question(const struct turn *t, struct page *p, const json_t *o, size_t i)
{
    const char *const row[CODEMAP_CELLS] = {
        json_text(o, "sender"),    json_text(o, "system"),       json_text(o, "local_code"), "",
        json_text(o, "only_unit"), json_text(o, "only_specimen")};
    for (size_t k = 0; k < CODEMAP_CELLS; k++) {
        if (k != ITEM) {
            page_html(p, "<input type=hidden name=%s%zu value=\"%s\">", parts[k], i, row[k]);
        }
    }
    page_html(
        p,
        "<p><label><b>%s</b> <small>%s %s</small> <input name=item%zu maxlength=64 "
        "autocomplete=off value=\"%s\"></label> "
        "<label><input type=checkbox name=yes%zu value=1> %s</label><br><small>%s</small></p>",
        json_text(o, "local_code"), json_text(o, "name"), json_text(o, "sender"), i,
        json_text(o, "suggestion"), i, _("Confirm"),
        json_flag(o, "gained")
            ? _("The catalog now has this item. Enter no to keep the code unmapped.")
            : json_text(o, "advice"));
    return codes_revision(t, row);
}

static void
put_questions(struct turn *t, struct page *p, const json_t *list)
{
    size_t count = 0, antibiotics = 0;
    json_auto_t *revisions = json_array();
    JSON_EACH (code, list) {
        if (count == ROWS_SHOWN || !needs_question(code)) {
            continue;
        }
        if (count == 0) {
            page_html(p, "<h2>%s</h2>", _("Further questions"));
            html_form(p, t->session, "/codes");
        }
        json_array_append_new(revisions, put_question(t, p, code, count++));
        antibiotics += json_says(code, "suggestion", AST);
    }

    if (antibiotics > 1) { /* they come by the dozen */
        page_html(p, "<p><label><input type=checkbox name=antibiotics value=1> ");
        page_html(p, _("the %zu suggested as susceptibility tests are right"), antibiotics);
        page_html(p, "</label></p>");
    }
    if (count > 0) {
        html_revision(p, json_incref(revisions));
        once_put(p, t);
        page_html(p, "<p class=do><button class=main>%s</button></p></form>",
                  _("Save the ticked rows"));
    }
}

struct site_reply
codes_load(struct turn *t)
{
    return TURN_SERVICE(t, SITE_OBJECTS, import_list_unmapped(t->cli, true));
}

/* The list shows the code map, so say it if the published reports do not follow that yet, and
 * return whether it was said. */
static bool
put_unapplied_change(struct turn *turn, struct page *page)
{
    char *why;
    json_auto_t *tasks = turn_list(turn, "todo", json_object(), &why);
    free(why);
    JSON_EACH (task, tasks) {
        if (json_says(task, "kind", "meanings")) {
            page_html(page, "<p class=tell>");
            advice_put(page, json_text(task, "text"));
            page_html(page, " <a href=/todo/mappings>%s</a></p>", _("Changed mappings"));
            return true;
        }
    }
    return false;
}

void
codes_put(struct turn *t, struct page *p, const json_t *list, const char *why)
{
    size_t count = json_array_size(list);
    const bool is_unapplied = t->session != NULL && put_unapplied_change(t, p);
    if (count > 0 && t->session != NULL) {
        page_html(p, "<p class=note>");
        page_html(
            p,
            _("No catalog item is mapped to %zu codes of this hospital, so other hospitals "
              "cannot find their results. Tick the correct suggestions, and save them."),
            count);
        page_html(p, " %s</p>",
                  _("This count covers up to 1,000 recent reports, and the waiting ones, whose "
                    "codes appear in the list once they are published."));
        html_form(p, t->session, "/codes");
        page_html(
            p,
            "<p class=do><button class=main name=exact value=1>%s</button> "
            "<button formaction=/codes/list name=search value=\"?\">%s</button></p></form>",
            _("Map all exact name matches"), _("Show only the rows without an item"));
    } else if (why == NULL && !is_unapplied) {
        page_html(p, "<p class=done>%s</p>",
                  _("Every code in this hospital's results is mapped to a catalog item."));
    }
    review_put(t, p);
    if (t->session != NULL) {
        put_questions(t, p, list);
    }
}

/* Each save rewrites the whole map, so all rows are sent together, and a refused batch is
 * retried in halves. */
static size_t
save_rows(struct turn *turn, const char *const *cells, const json_t *const *seen, size_t count,
          struct page *news)
{
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, map_add(turn->cli, cells, count, true, seen));
    const size_t half = count / 2;
    size_t saved = 0;
    if (reply.code == 0) {
        saved = count;
    } else if (count == 1) {
        page_html(news, "<p class=alert>%s → %s%s%s</p>", cells[CODE], cells[ITEM], _(": "),
                  turn_reason(advice_drop_commands(reply.why)));
    } else {
        saved = save_rows(turn, cells, seen, half, news);
        saved += save_rows(turn, cells + half * CODEMAP_CELLS,
                           seen == NULL ? NULL : seen + half, count - half, news);
    }
    site_reply_free(&reply);
    return saved;
}

size_t
codes_save(struct turn *turn, const char *const *cells, const json_t *const *seen, size_t count,
           struct page *news)
{
    const size_t saved = count == 0 ? 0 : save_rows(turn, cells, seen, count, news);
    if (saved > 0) {
        page_html(news, "<p class=done>");
        page_html(news, _("Answers saved and in effect: %zu"), saved);
        page_html(news, "</p>");
    }
    return saved;
}

/* Read one row of the form.  Return whether it is ticked, by itself or with all antibiotics. */
static bool
read_row(const struct turn *t, size_t i, char texts[CODEMAP_CELLS][CELL_CHARS],
         const char *row[CODEMAP_CELLS])
{
    char tick[8];
    for (size_t k = 0; k < CODEMAP_CELLS; k++) {
        row[k] = turn_row_field(t, parts[k], i, texts[k], CELL_CHARS);
    }
    return turn_row_field(t, "yes", i, tick, sizeof tick)[0] != '\0' ||
           (strcmp(row[ITEM], AST) == 0 && turn_is_ticked(t, "antibiotics"));
}

static bool
save_exact_names(struct turn *turn, struct page *news)
{
    struct site_reply reply = TURN_SERVICE(turn, SITE_TEXT, map_exact(turn->cli, true, false));
    const bool is_saved = reply.code == 0;
    if (!is_saved) {
        page_html(news, "<p class=alert>%s</p>", turn_reason(advice_drop_commands(reply.why)));
    }
    page_html(news, "<pre>%s</pre>", advice_drop_commands(reply.text));
    site_reply_free(&reply);
    return is_saved;
}

/* Write the rows, then take up again what waited for them. */
void
codes_post(struct turn *t)
{
    char texts[ROWS_SHOWN][CODEMAP_CELLS][CELL_CHARS];
    const char *cells[ROWS_SHOWN * CODEMAP_CELLS];
    const json_t *seen[ROWS_SHOWN];
    json_auto_t *revisions = turn_revision(t);
    size_t count = 0;
    for (size_t i = 0; i < ROWS_SHOWN; i++) {
        seen[count] = json_array_get(revisions, i);
        count += read_row(t, i, texts[i], cells + count * CODEMAP_CELLS);
    }

    memcpy(t->back, "/codes", sizeof "/codes");
    if (count > 0 && !once_spend(t)) {
        return;
    }

    struct page p = {0};
    turn_begin(t, &p, _("Codes"));
    bool is_saved = false;
    if (turn_is_ticked(t, "exact")) {
        is_saved = save_exact_names(t, &p);
    } else if (count == 0) {
        page_html(&p, "<p class=note>%s</p>", _("No row was ticked, so nothing was saved."));
    } else {
        is_saved = codes_save(t, cells, seen, count, &p) > 0;
    }

    if (is_saved) {
        import_answer_apply_rows(t, &p);
    }
    page_html(&p, "<p><a href=/codes>%s</a></p>", _("Back"));
    turn_page(t, &p);
}
