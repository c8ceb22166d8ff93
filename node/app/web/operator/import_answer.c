#include "node/app/web/operator/import_answer.h"

#include <ctype.h>

#include "node/app/web/advice.h"

static void
put_verdict(struct page *page, struct import_verdict verdict)
{
    static const char *const looks[] = {
        [IMPORT_DONE] = "done", [IMPORT_NEUTRAL] = "note", [IMPORT_ALARMING] = "alert"};
    char *words = xstrdup(verdict.words);
    if (words_english()) {
        words[0] = (char)toupper((unsigned char)words[0]);
    }
    page_html(page, "<p class=%s role=status>%s</p>", looks[verdict.tone], words);
    free(words);
}

static void
put_counts(struct page *page, const struct import_totals *totals)
{
    struct page lines = {0};
    if (totals->is_release) {
        page_put(&lines, _("Patients stored: %u. Waiting reports released: %u.\n"),
                 totals->patients, totals->published + totals->corrected + totals->withdrawn);
    }
    import_totals_put(&lines, totals);
    if (totals->postponed > 0) {
        page_put(&lines, _("Stored, but not in effect yet: %u\n"), totals->postponed);
    }
    if (totals->unmapped > 0) {
        page_put(&lines, _("Results without an item, which no order finds: %u\n"),
                 totals->unmapped);
    }

    char *rest = NULL;
    for (char *line = strtok_r(page_take(&lines), "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        page_html(page, "<p class=\"tell act\">");
        advice_put(page, line + strspn(line, " "));
        page_html(page, "</p>");
    }
    free(lines.bytes);
}

void
import_answer_put(struct turn *turn, struct page *page, struct import_totals totals,
                  const struct site_reply *reply)
{
    totals.has_faults |= reply->code != 0;
    totals.has_notes |= reply->why != NULL && reply->why[0] != '\0';
    const struct import_verdict verdict = import_verdict_of(&totals);
    turn->a->failed |= verdict.tone == IMPORT_ALARMING;
    put_verdict(page, verdict);
    put_counts(page, &totals);
}

void
import_answer_put_links(struct page *page, const struct import_totals *totals)
{
    if (totals->unmapped + totals->quarantined > 0) {
        page_html(page, "<a class=btn href=/codes>%s</a>", _("Codes"));
    }
    if (totals->quarantined > 0) {
        page_html(page, "<a class=btn href=/quarantine>%s</a>", _("Messages in quarantine"));
    }
}

void
import_answer_put_job(const struct turn *turn, struct page *page, const struct remap_job *job)
{
    /* The counts cover all members of the node, so a hosted clinic gets none. */
    if (turn->token.member[0] != '\0') {
        if (remap_job_is_running(job)) {
            page_html(page, "<p class=tell>%s</p>",
                      _("Huren is still correcting the published reports, the newest first."));
        }
        return;
    }
    if (job->stage == REMAP_NONE) {
        return;
    }

    struct page words = {0};
    remap_job_put_counts(&words, job);
    page_html(page, "<p class=\"tell act\">%s</p>", page_take(&words));
    free(words.bytes);
    if (job->stage == REMAP_UNCONFIRMED) {
        struct page held = {0};
        remap_job_put_unconfirmed(&held, job);
        page_html(page, "<p class=\"tell stop\">%s</p>", page_take(&held));
        free(held.bytes);
    }
    if (job->unmoved > 0) {
        struct page unmoved = {0};
        remap_job_put_unmoved(&unmoved, job);
        page_html(page, "<p class=tell>%s</p>", page_take(&unmoved));
        free(unmoved.bytes);
    }
    if (job->stage != REMAP_DONE || job->left + job->unmoved > 0) {
        page_html(page, "<p><a class=btn href=/todo/mappings>%s</a></p>",
                  _("Changed mappings"));
    }
}

void
import_answer_apply_rows(struct turn *turn, struct page *page)
{
    struct import_changes changes = {0};
    struct site_reply reply = TURN_SERVICE(
        turn, SITE_TEXT, import_apply_changes(turn->cli, (struct remap_wish){0}, &changes));
    if (reply.code >= TURN_TROUBLE) {
        page_html(page, "<p class=alert>%s%s</p>",
                  _("The published reports are not all corrected yet: "),
                  turn_reason(advice_drop_commands(reply.why)));
    }

    const struct import_totals *waiting = &changes.waiting;
    if (waiting->published + waiting->corrected + waiting->withdrawn > 0) {
        page_html(page, "<p class=\"tell act\">");
        page_html(page, _("Waiting reports released: %u."),
                  waiting->published + waiting->corrected + waiting->withdrawn);
        page_html(page, "</p>");
    }
    import_answer_put_job(turn, page, &changes.job);
    site_reply_free(&reply);
}
