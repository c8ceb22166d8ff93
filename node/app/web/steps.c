#include "node/app/web/steps.h"

#include "node/app/web/help.h"
#include "node/core/net/todo.h"
#include "proto/base.h"

void
steps_put(struct page *page, const struct turn *turn, struct step *steps, size_t count)
{
    static const char *const tags[][2] = {[STEP_LATER] = {"", N_("Not started")},
                                          [STEP_OTHERS] = {"", N_("Waiting for others")},
                                          [STEP_YOURS] = {"amber", N_("Your turn")},
                                          [STEP_DONE] = {"green", N_("Completed")}};
    bool has_main = false;
    page_html(page, "<ol class=\"card checklist\">");
    for (size_t i = 0; i < count; i++) {
        const struct step *step = &steps[i];
        const bool may_open = text_begins(text_view(step->path), HELP_PATH) ||
                              route_find(turn->site->routes, false, step->path,
                                         live_token_roles(&turn->token)) != NULL;
        const bool is_main = step->state == STEP_YOURS && may_open && !has_main;
        const enum step_state state =
            step->state == STEP_YOURS && !may_open ? STEP_OTHERS : step->state;
        has_main |= is_main;
        if (state == STEP_DONE) {
            page_html(page, "<li class=past><i class=step>✓</i>");
        } else {
            page_html(page, "<li class=\"%s\"><i class=step>%zu</i>", is_main ? "now" : "",
                      i + 1);
        }
        page_html(page, "<div><h2>%s</h2><p>%s</p>", step->title, step->text);
        page_markup(page, step->more.size > 0 ? step->more.bytes : "");
        free(step->more.bytes);
        page_html(page, "</div><span class=state><span class=\"tag %s\">%s</span></span>",
                  tags[state][0], _(tags[state][1]));
        if (may_open) {
            page_html(page, "<a class=\"btn%s\" href=\"%s\">%s</a>", is_main ? " main" : "",
                      step->path, step->button);
        }
    }
    page_html(page, "</ol>");
}

void
steps_put_command(struct page *page, const char *command)
{
    page_html(page, "<details class=s><summary>%s</summary><code>%s</code></details>",
              _("For engineers"), command);
}

json_t *
steps_progress(struct turn *turn)
{
    const bool had_failed = turn->a->failed;
    json_auto_t *rows = turn_rows(turn_call(turn, "progress", json_object()), NULL);
    /* A failure of this auxiliary RPC must not mark the request as failed in the event log. */
    turn->a->failed = had_failed;
    return json_incref(json_array_get(rows, 0));
}

bool
steps_flag(struct turn *turn, const char *name)
{
    json_auto_t *progress = steps_progress(turn);
    return json_flag(progress, name);
}

void
steps_put_unsent(struct page *page, struct turn *turn)
{
    json_auto_t *progress = steps_progress(turn);
    if (!json_flag(progress, "is_authority") || !json_flag(progress, "by_drive")) {
        return;
    }

    json_auto_t *status = turn_rows(turn_call(turn, "status", json_object()), NULL);
    json_auto_t *tasks = todo_list(json_array_get(status, 0));
    JSON_EACH (task, tasks) {
        if (!json_says(task, "kind", "charter_unsent")) {
            continue;
        }
        page_html(page, "<p class=tell><span>%s</span>", json_text(task, "text"));
        if (route_find(turn->site->routes, false, "/drive", live_token_roles(&turn->token)) !=
            NULL) {
            page_html(page, "<a class=btn href=/drive>%s</a>", _("USB exchange"));
        }
        page_html(page, "</p>");
    }
}
