#include "node/app/web/operator/task_page.h"

#include "node/app/web/advice.h"

void
task_page_put_noted(struct page *page, const struct turn *turn, const json_t *task)
{
    if (live_session_has(turn->session, LIVE_OPERATOR)) {
        html_form(page, turn->session, "/todo");
        page_html(page, "<button name=noted value=\"%s\">%s</button></form>",
                  json_text(task, "id"), _("Noted"));
    }
}

/* The route of a page's further rows has a final slash. */
static bool
is_shown_here(const struct turn *turn, const json_t *task)
{
    const char *page = json_text(task, "page");
    if (page[0] == '\0' || !text_begins(text_view(turn->route->path), page)) {
        return false;
    }
    const char *rest = turn->route->path + strlen(page);
    return strcmp(rest, "") == 0 || strcmp(rest, "/") == 0;
}

void
task_page_show(struct turn *turn, const char *title, task_put *put)
{
    struct page page = {0};
    size_t count = 0;
    char *why;
    json_auto_t *tasks = turn_list(turn, "todo", json_object(), &why);
    turn_begin(turn, &page, title);
    html_why(&page, why);
    JSON_EACH (task, tasks) {
        if (turn->session == NULL || !is_shown_here(turn, task)) {
            continue;
        }

        count++;
        page_html(&page, "<p class=tell>");
        advice_put(&page, json_text(task, "text"));
        page_html(&page, "</p>");
        put(turn, &page, task);
        if (json_says(task, "ends", "noted") && turn->session != NULL) {
            task_page_put_noted(&page, turn, task);
        }
    }

    if (count == 0 && why == NULL) {
        page_html(&page, "<p class=done role=status>%s</p>", _("This page has no open task."));
    }
    page_html(&page, "<p><a href=/todo>%s</a></p>", _("Back to the tasks"));
    turn_page(turn, &page);
    free(why);
}

void
task_page_say_gone(struct turn *turn)
{
    turn_say(turn, 409,
             _("Nothing was changed, because this task has ended or changed meanwhile. Look at "
               "the list again."));
}

static json_t *
name_of(const json_t *task)
{
    return json_pack("[s,s,s]", json_text(task, "kind"), json_text(task, "network"),
                     json_text(task, "about"));
}

void
task_page_form(struct page *page, const struct turn *turn, const json_t *task)
{
    html_styled_form(page, turn->session, turn->route->path, "card fields", false);
    html_json_field(page, "task", name_of(task));
}

json_t *
task_page_posted(struct turn *turn)
{
    char *why;
    snprintf(turn->back, sizeof turn->back, "%s", turn->route->path);
    json_auto_t *posted = turn_json_field(turn, "task");
    json_auto_t *tasks = turn_list(turn, "todo", json_object(), &why);
    if (why != NULL) {
        turn_say(turn, 503, why);
        free(why);
        return NULL;
    }

    JSON_EACH (task, tasks) {
        json_auto_t *name = name_of(task);
        if (json_equal(name, posted) && json_says(task, "page", turn->route->path)) {
            return json_deep_copy(task);
        }
    }
    task_page_say_gone(turn);
    return NULL;
}
