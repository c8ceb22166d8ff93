/* web/source/upload.c: imports a file that was uploaded on the page of a source. */
#include "node/app/web/advice.h"
#include "node/app/web/once.h"
#include "node/app/web/operator/import_answer.h"
#include "node/app/web/source/pages.h"
#include "node/app/web/upload_name.h"

/* The lines about single reports. */
struct remarks {
    size_t restricted, warnings;
    struct page lines;
};

static const char *
warning_of(const struct record_result *result)
{
    if (result->outcome == RECORD_ERASED && result->reason[0] == '\0') {
        return _("not published, because it is from before this patient's data were deleted");
    }
    if (result->outcome == RECORD_STALE && result->reason[0] == '\0') {
        return _("not published, because a newer version is, or it was withdrawn since");
    }
    return result->reason;
}

static void
note_outcome(void *user, const struct record_result *result)
{
    enum { LINES_SHOWN = 50 }; /* of each kind, so that no warning is crowded out */
    struct remarks *remarks = user;
    const char *warning = warning_of(result);
    const bool warns = warning[0] != '\0';
    const bool is_restricted = result->restricted && result->outcome <= RECORD_PAST;
    if (warns ? remarks->warnings++ < LINES_SHOWN
              : is_restricted && remarks->restricted++ < LINES_SHOWN) {
        page_put_foreign(&remarks->lines, result->report_id);
        page_html(&remarks->lines, "%s", result->report_id[0] != '\0' ? _(": ") : "");
        page_put_foreign(&remarks->lines, warns ? warning : _("has restricted results"));
        page_html(&remarks->lines, "\n");
    }
}

void
sources_upload(struct turn *turn, const char *name, struct view file, bool patients)
{
    if (patients && !once_spend(turn)) {
        return;
    }

    struct remarks remarks = {0};
    const struct file_label label = live_form_file_name(turn->q->type, turn->q->body, "file");
    const struct page_upload upload = {.file = {label.text, file},
                                       .source = name,
                                       .patients = patients,
                                       .told = note_outcome,
                                       .user = &remarks};
    struct import_totals totals = {0};
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, import_by_hand(turn->cli, &upload, &totals));
    totals.has_faults |= remarks.warnings > 0;

    struct page page = {0};
    turn_begin(turn, &page, _("Sources"));
    import_answer_put(turn, &page, totals, &reply);
    page_html(&page, "<pre>%s</pre><pre class=no>%s</pre>",
              advice_drop_commands(page_take(&remarks.lines)), advice_drop_commands(reply.why));
    page_html(&page, "<p class=do><a class=btn href=\"%s\">%s</a>", turn->back, _("Back"));
    import_answer_put_links(&page, &totals);
    page_html(&page, "</p>");
    turn_page(turn, &page);
    free(remarks.lines.bytes);
    site_reply_free(&reply);
}
