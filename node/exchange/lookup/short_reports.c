#include "node/exchange/lookup/short_reports.h"

#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/fields.h"
#include "node/exchange/lookup/answer/text.h"
#include "node/exchange/lookup/table.h"
#include "node/results/clinical/unit_text.h"

enum { RESULTS_ON_SCREEN = 6 };

/* Whether an earlier result of the same report has the same text as its member `member`.
 * Without `member`, any earlier result of that report will do. */
static bool
is_repeated(const Hr__Answer__Lookup *answer, size_t at, const struct answer_member *member)
{
    const Hr__Answer__Result *result = answer->results[at];
    for (size_t i = 0; i < at; i++) {
        const Hr__Answer__Result *earlier = answer->results[i];
        if (table_of_one_report(earlier, result) &&
            (member == NULL ||
             strcmp(fields_text(earlier, member), fields_text(result, member)) == 0)) {
            return true;
        }
    }
    return false;
}

static bool
is_quoted(const struct caveat_list *caveats, const char *note)
{
    CAVEATS_EACH (caveat, caveats) {
        const bool is_of_note = caveat->kind == CAVEAT_KIND_note ||
                                caveat->kind == CAVEAT_KIND_report_note ||
                                caveat->kind == CAVEAT_KIND_specimen;
        if (is_of_note && strstr(caveat->text, note) != NULL) {
            return true;
        }
    }
    return false;
}

/* Write the notes that no caveat quotes, which are the routine ones, once for each report. */
static void
put_notes(struct page *page, const struct lookup_told *told, size_t at)
{
    const struct answer_member *member;
    for (size_t i = 0; (member = answer_shown_at(i)) != NULL; i++) {
        const char *note = fields_text(told->answer->results[at], member);
        if (note[0] != '\0' && text_is_any(text_view(member->name), TEXT_NOTES) &&
            !is_quoted(&told->results[at].caveats, note) &&
            !is_repeated(told->answer, at, member)) {
            page_put(page, "    %s", _(member->beside));
            page_put_foreign(page, note);
            page_put(page, "\n");
        }
    }
}

/* If any report may be of another patient, write whom the report of `result` names. */
static void
put_person(struct page *page, const Hr__Answer__Lookup *answer,
           const Hr__Answer__Result *result)
{
    bool is_any_in_doubt = false;
    for (size_t i = 0; i < answer->n_results; i++) {
        is_any_in_doubt |= answer->results[i]->reported_person != NULL;
    }

    const Hr__Answer__Person *who = result->reported_person;
    if (!is_any_in_doubt || (who == NULL && result->reported_name[0] == '\0')) {
        return;
    }

    page_put(page, "  %s", _("patient in the report: "));
    page_put_foreign(page, who != NULL ? who->name : result->reported_name);
    page_put(page, "\n");
}

static void
put_line(struct page *page, const struct lookup_told *told, size_t at)
{
    const Hr__Answer__Result *result = told->answer->results[at];
    if (!is_repeated(told->answer, at, NULL)) {
        put_person(page, told->answer, result);
    }

    page_put(page, "  ");
    text_put_name(page, told->policy, result);
    if (result->row != NULL) {
        const Hr__Item *item = result->row->report->items[0];
        page_put(page, "\t");
        page_put_foreign(page, item->value);
        page_put(page, "%s", unit_gap(item->unit));
        page_put_foreign(page, unit_text(item->unit));
        page_put(page, "%s", item->value[0] == '\0' ? "" : " ");
        table_put_flags(page, result->row);
        page_put(page, "%s\t", text_alarm_label(result));
        page_put_foreign(page, item->reference);
    }

    if (told->results[at].count > 0) {
        page_put(page, "\t");
        table_put_verdict(page, result, &told->results[at]);
    }
    if (strcmp(alerts_status(result), "final") != 0) {
        char words[ALERT_CHARS];
        page_put(page, "  [");
        page_put_foreign(page, alerts_words(alerts_status(result), words));
        page_put(page, "]");
    }

    page_put(page, "\n");
    text_put_essentials(page, result);
    put_notes(page, told, at);
}

static void
put_summary_line(struct page *page, const struct lookup_told *told)
{
    const Hr__Answer__Lookup *answer = told->answer;
    size_t opened = 0;
    bool is_grave = caveat_worst(&told->caveats) == CAVEAT_CRITICAL;
    for (size_t i = 0; i < answer->n_results; i++) {
        opened += answer->results[i]->row != NULL;
        is_grave |= caveat_worst(&told->results[i].caveats) == CAVEAT_CRITICAL;
    }

    if (opened > 0) {
        page_put(page, _("Found %zu results."), opened);
    } else {
        page_put(page, "%s", _("There is no result to show."));
    }

    if (is_grave) {
        page_put(page, "%s", _(" DANGER: first read the lines marked !!."));
    }
    if (opened < answer->n_results ||
        answer->n_unseen + answer->n_silent + answer->unread + answer->older_left_out > 0) {
        page_put(page, "%s", _(" Results may be MISSING; read the warnings."));
    } else if (caveat_worst(&told->caveats) != CAVEAT_INFO) {
        page_put(page, "%s", _(" Read the warnings after the results."));
    }
    page_put(page, "\n");
}

void
short_reports_put(struct page *page, const struct lookup_told *told)
{
    put_summary_line(page, told);

    bool *due = xcalloc(told->answer->n_results, sizeof *due);
    bool has_decision = false;
    for (size_t i = 0; i < told->answer->n_results; i++) {
        due[i] = true;
        has_decision |= told->results[i].count > 0;
    }

    table_put_reports(page, told, due, put_line);
    free(due);

    text_put_closing(page, told);

    /* Repeat the summary line after a long list, where the first one has scrolled away. */
    if (told->answer->n_results > RESULTS_ON_SCREEN) {
        put_summary_line(page, told);
    }
    if (has_decision) {
        page_put(page, "%s\n",
                 _("--full shows the rules. To accept a result by the ID on its line: huren "
                   "outcome ID recognized"));
    }
}
