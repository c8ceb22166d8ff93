/* web/office/tasks.c: the parts of the overview's list of what to do, and the tasks about
 * drafts and recognition marks. */
#include "proto/base.h"

#include "node/app/web/govern/shared_forms.h"
#include "node/app/web/office/pages.h"
#include "node/core/net/todo.h"
#include "proto/day.h"

enum { TASKS_OF_A_KIND = 3, NOTICE_DAYS = 31 };

void
office_task(struct office *office, const char *look, struct markup title, struct markup detail,
            struct markup button)
{
    page_html(&office->out,
              "<p class=\"tell %s\"><span><b>%p</b> <span class=s>%p</span></span>%p</p>", look,
              title.html, detail.html, button.html);
    office->task_count++;
}

bool
office_task_fits(size_t *count)
{
    return ++*count <= TASKS_OF_A_KIND;
}

void
office_task_rest(struct office *office, size_t count, const char *what, struct markup url)
{
    if (count > TASKS_OF_A_KIND) {
        office_task(office, "warn",
                    office_html(office, _("%s: %s more"), what,
                                office_number(count - TASKS_OF_A_KIND).text),
                    NOTHING, office_details(office, url));
    }
}

struct markup
office_details(struct office *office, struct markup url)
{
    return office_button(office, url, _("See details"), false);
}

void
office_all_clear(struct office *office, struct markup clause)
{
    office->all_clear =
        office->all_clear == NULL
            ? clause.html
            : office_html(office, _("%p; %p"), ((struct markup){office->all_clear}).html,
                          clause.html)
                  .html;
}

void
draft_tasks(struct office *office)
{
    struct turn *turn = office->turn;
    if (!office->query.commission ||
        (live_token_roles(&turn->token) & ROUTE_FOR(LIVE_OFFICIAL)) == 0) {
        return;
    }

    json_auto_t *status = turn_rows(turn_call(turn, "status", json_object()), NULL);
    json_auto_t *tasks = todo_list(json_array_get(status, 0));
    JSON_EACH (task, tasks) {
        enum charter_kind kind;
        if (!json_says(task, "kind", "draft") ||
            !charter_kind_parse(text_view(json_text(task, "about")), &kind)) {
            continue;
        }
        const struct markup url =
            office_html(office, "%s#%s", screen_draft_page(kind), charter_kind_text(kind));
        office_task(office, "warn",
                    office_html(office, _("%s: a draft waits for you"), document_title(kind)),
                    TEXT(_("Nothing changes until the draft is signed and published.")),
                    office_button(office, url, _("See its draft"), false));
    }
}

/* Whether a reminder is about a mark that is lost only after more than a month. */
static bool
is_distant(const struct office *office, const json_t *reminder)
{
    const struct office_text horizon =
        office_date(office->query.now_s + (int64_t)NOTICE_DAYS * DAY_S);
    return !json_says(reminder, "what", "rectifying") &&
           strcmp(json_text(reminder, "by"), horizon.text) >= 0;
}

static void
put_reminders(struct office *office, const json_t *reminders, const char *level,
              const char *look)
{
    JSON_EACH (reminder, reminders) {
        if (json_says(reminder, "level", level) && !is_distant(office, reminder)) {
            office_task(office, look, TEXT(_("Recognition marks")),
                        TEXT(json_text(reminder, words_english() ? "en" : "zh")), NOTHING);
        }
    }
}

void
office_put_unmarked(struct office *office)
{
    if (office->query.commission) {
        return;
    }
    if (office->view.member_count > 0 && office->view.members[0].left) {
        office_task(
            office, "stop", TEXT(_("This hospital is no longer a member of the network")),
            TEXT(_("The authority has removed it, so it can neither look up nor publish "
                   "results. Its earlier figures remain.")),
            NOTHING);
    }

    struct site_reply reply =
        turn_call(office->turn, "standing",
                  json_pack("{s:s*}", "network",
                            office->query.has_several ? office->query.network : NULL));
    if (reply.code != 0) {
        office_task(office, "warn", TEXT(_("Recognition marks")), TEXT(reply.why), NOTHING);
    }

    const json_t *reminders = json_object_get(json_array_get(reply.answers, 0), "reminders");
    put_reminders(office, reminders, "soon", "warn");
    put_reminders(office, reminders, "watch", "act");
    site_reply_free(&reply);
}
