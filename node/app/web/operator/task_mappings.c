/* web/operator/task_mappings.c: shows how far changed mappings have been applied to the
 * published reports, and takes the consent to what is held (import/daemon/remap.c). */
#include "node/app/web/operator/import_answer.h"
#include "node/app/web/operator/task_page.h"

/* Return the edition whose losses the task holds, or 0.  The form names the task by it, so the
 * button is void after any further change. */
static int64_t
held_edition(const json_t *task)
{
    return strtoll(json_text(task, "about"), NULL, 10);
}

static void
put_task(struct turn *turn, struct page *page, const json_t *task)
{
    if (json_says(task, "about", "running")) {
        page_html(page, "<p><a class=btn href=/todo/mappings>%s</a></p>",
                  _("Show the progress again"));
        return;
    }

    const char *label = _("Apply it to the published reports now");
    if (json_says(task, "kind", "meanings_resend")) {
        task_reports_put(turn, page, task);
        label = _("Compare the published reports again");
    } else if (held_edition(task) != 0) {
        label = _("Confirm the change of these reports");
    }
    if (turn->session != NULL) {
        task_page_form(page, turn, task);
        page_html(page, "<button class=main name=do value=apply>%s</button></form>", label);
    }
}

void
task_mappings_get(struct turn *turn)
{
    task_page_show(turn, _("Changed mappings"), put_task);
}

void
task_mappings_post(struct turn *turn)
{
    json_auto_t *task = task_page_posted(turn);
    if (task == NULL) {
        return;
    }

    /* A consent to held losses is no consent to a patient table that has changed meanwhile. */
    const int64_t edition = held_edition(task);
    const struct remap_wish wish = {
        .is_asked = true, .applies_tables = edition == 0, .releases_edition = edition};
    struct import_changes changes = {0};
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, import_apply_changes(turn->cli, wish, &changes));
    if (reply.code >= TURN_TROUBLE || changes.job.stage != REMAP_DONE) {
        /* The exit code 1 only says that messages still wait. */
        reply.code = reply.code < TURN_TROUBLE ? 0 : reply.code;
        turn_go_back(turn, reply);
        return;
    }

    struct page page = {0};
    turn_begin(turn, &page, _("Changed mappings"));
    import_answer_put_job(turn, &page, &changes.job);
    page_html(&page, "<p><a href=/todo>%s</a></p>", _("Back to the tasks"));
    turn_page(turn, &page);
    site_reply_free(&reply);
}
