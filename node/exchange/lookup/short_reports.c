#include "node/exchange/lookup/short_reports.h"

#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/fields.h"
#include "node/exchange/lookup/answer/text.h"
#include "node/exchange/lookup/table.h"
#include "node/results/clinical/unit_text.h"

enum { RESULTS_ON_SCREEN = 6 };

/* Whether an earlier result of the same report has the same text as its member `m`.  Without
 * `m`, any earlier result of that report will do. */
static bool
is_repeated(const Hr__Answer__Lookup *a, size_t at, const struct answer_member *m)
{
    const Hr__Answer__Result *r = a->results[at];
    for (size_t i = 0; i < at; i++) {
        const Hr__Answer__Result *earlier = a->results[i];
        if (table_of_one_report(earlier, r) &&
            (m == NULL || strcmp(fields_text(earlier, m), fields_text(r, m)) == 0)) {
            return true;
        }
    }
    return false;
}

static bool
is_quoted(const struct caveat_list *caveats, const char *note)
{
    CAVEATS_EACH (c, caveats) {
        const bool is_of_note = c->kind == CAVEAT_KIND_note ||
                                c->kind == CAVEAT_KIND_report_note ||
                                c->kind == CAVEAT_KIND_specimen;
        if (is_of_note && strstr(c->text, note) != NULL) {
            return true;
        }
    }
    return false;
}

/* Write the notes that no caveat quotes, which are the routine ones, once for each report. */
static void
put_notes(struct page *p, const struct lookup_told *t, size_t at)
{
    const struct answer_member *m;
    for (size_t i = 0; (m = answer_shown_at(i)) != NULL; i++) {
        const char *note = fields_text(t->answer->results[at], m);
        if (note[0] != '\0' && text_is_any(text_view(m->name), TEXT_NOTES) &&
            !is_quoted(&t->results[at].caveats, note) && !is_repeated(t->answer, at, m)) {
            page_put(p, "    %s", _(m->beside));
            page_put_foreign(p, note);
            page_put(p, "\n");
        }
    }
}

/* If any report may be of another patient, write whom the report of `r` names. */
static void
put_person(struct page *p, const Hr__Answer__Lookup *a, const Hr__Answer__Result *r)
{
    bool is_any_in_doubt = false;
    for (size_t i = 0; i < a->n_results; i++) {
        is_any_in_doubt |= a->results[i]->reported_person != NULL;
    }

    const Hr__Answer__Person *who = r->reported_person;
    if (!is_any_in_doubt || (who == NULL && r->reported_name[0] == '\0')) {
        return;
    }

    page_put(p, "  %s", _("patient in the report: "));
    page_put_foreign(p, who != NULL ? who->name : r->reported_name);
    page_put(p, "\n");
}

static void
put_line(struct page *p, const struct lookup_told *t, size_t at)
{
    const Hr__Answer__Result *r = t->answer->results[at];
    if (!is_repeated(t->answer, at, NULL)) {
        put_person(p, t->answer, r);
    }

    page_put(p, "  ");
    text_put_name(p, t->policy, r);
    if (r->row != NULL) {
        const Hr__Item *item = r->row->report->items[0];
        page_put(p, "\t");
        page_put_foreign(p, item->value);
        page_put(p, "%s", unit_gap(item->unit));
        page_put_foreign(p, unit_text(item->unit));
        page_put(p, "%s", item->value[0] == '\0' ? "" : " ");
        table_put_flags(p, r->row);
        page_put(p, "%s\t", text_alarm_label(r));
        page_put_foreign(p, item->reference);
    }

    if (t->results[at].count > 0) {
        page_put(p, "\t");
        table_put_verdict(p, r, &t->results[at]);
    }
    if (strcmp(alerts_status(r), "final") != 0) {
        char words[ALERT_CHARS];
        page_put(p, "  [");
        page_put_foreign(p, alerts_words(alerts_status(r), words));
        page_put(p, "]");
    }

    page_put(p, "\n");
    text_put_essentials(p, r);
    put_notes(p, t, at);
}

static void
put_summary_line(struct page *p, const struct lookup_told *t)
{
    const Hr__Answer__Lookup *a = t->answer;
    size_t opened = 0;
    bool is_grave = caveat_worst(&t->caveats) == CAVEAT_CRITICAL;
    for (size_t i = 0; i < a->n_results; i++) {
        opened += a->results[i]->row != NULL;
        is_grave |= caveat_worst(&t->results[i].caveats) == CAVEAT_CRITICAL;
    }

    if (opened > 0) {
        page_put(p, _("Found %zu results."), opened);
    } else {
        page_put(p, "%s", _("There is no result to show."));
    }

    if (is_grave) {
        page_put(p, "%s", _(" DANGER: first read the lines marked !!."));
    }
    if (opened < a->n_results ||
        a->n_unseen + a->n_silent + a->unread + a->older_left_out > 0) {
        page_put(p, "%s", _(" Results may be MISSING; read the warnings."));
    } else if (caveat_worst(&t->caveats) != CAVEAT_INFO) {
        page_put(p, "%s", _(" Read the warnings after the results."));
    }
    page_put(p, "\n");
}

void
short_reports_put(struct page *p, const struct lookup_told *t)
{
    put_summary_line(p, t);

    bool *due = xcalloc(t->answer->n_results, sizeof *due);
    bool has_decision = false;
    for (size_t i = 0; i < t->answer->n_results; i++) {
        due[i] = true;
        has_decision |= t->results[i].count > 0;
    }
    table_put_reports(p, t, due, put_line);
    free(due);

    text_put_closing(p, t);
    /* Repeat the summary line after a long list, where the first one has scrolled away. */
    if (t->answer->n_results > RESULTS_ON_SCREEN) {
        put_summary_line(p, t);
    }
    if (has_decision) {
        page_put(p, "%s\n",
                 _("--full shows the rules. To accept a result by the ID on its line: huren "
                   "outcome ID recognized"));
    }
}
