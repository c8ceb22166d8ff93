/* web/desk/desk_patient.c: the patient's page, before anything is ordered.  It shows urgent
 * warnings, the flowsheet, and the examinations and cultures. */
#include "proto/base.h"

#include "node/app/web/access/basis_form.h"
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/flow.h"
#include "node/exchange/order/alarms.h"

/* Longer lists of text reports, and of unread reports without a critical caveat, are folded. */
enum { TEXTS_OPEN = 6, UNREAD_OPEN = 2 };

static void
put_source(const struct desk *d, const struct order_row *r)
{
    int days = desk_when(d, r->examined_at);
    if (days > 1) {
        page_html(d->p, _(" (%d days ago)"), days);
    }
    page_html(d->p, "　%s", desk_hospital(r));
}

/* Write banners for urgent caveats, such as a correction after use or a doubt about the
 * patient. */
static void
put_urgent(const struct desk *d)
{
    json_auto_t *seen = json_object();
    ROWS_EACH (r, d->a->results) {
        CAVEATS_EACH (c, r->caveats) {
            if (r->opened && row_caveat_outlasts(c) && !c->in_notice &&
                desk_first_time(seen, c->text)) {
                page_html(d->p, "<div class=\"tell critical\">");
                desk_caveat(d, c, phrase_row(d, r).text);
                page_html(d->p, "</div>");
            }
        }
    }
}

static void
put_sum(const struct desk *d, const struct flow *f)
{
    size_t critical = 0;
    bool sure = d->a->results.count == 0 && d->a->caveats->first == NULL;
    bool has_unclear = false;
    for (const struct order_row *r; (r = order_alarm_at(d->a, critical)) != NULL; critical++) {
        has_unclear |= r->unclear;
    }
    page_html(d->p, "<div class=sum><h1>");
    if (critical > 0) {
        page_html(d->p, "<span class=bad>");
        page_html(d->p,
                  has_unclear ? _("Attend first to %zu tests with an alarm.")
                              : _("Attend first to %zu tests with a critical value."),
                  alarms_count_tests(d->a));
        page_html(d->p, "</span> ");
    }
    if (f->line_count + f->text_count > 0) {
        page_html(d->p, _("%zu laboratory tests, %zu other reports"), f->line_count,
                  f->text_count);
    } else {
        page_html(d->p, "%s",
                  sure ? _("No report of this patient was found")
                       : _("No report of this patient could be read so far"));
    }
    page_html(d->p, "</h1><a class=btn href=\"%s/lookup/%s/print\">%s</a>", d->s->base,
              d->v->id, _("Print"));
    const struct live_view *order = desk_order_view(d);
    if (order != NULL && !json_has_text(order->asked, "items")) {
        /* The order came from the HIS, and only the HIS may add to it, so offer no input field.
         */
        page_html(d->p, "<a class=\"btn main\" href=\"%s/lookup/%s\">%s</a></div>", d->s->base,
                  order->id, _("Go to the order"));
        return;
    }
    page_html(d->p,
              "<input type=text name=items maxlength=2000 autocomplete=off aria-label=\"%s\" "
              "placeholder=\"%s\"><button class=main>%s</button></div>",
              _("Examinations to order"), _("Examinations to order"), _("Go to the order"));
}

/* ---- reports that were not read ---- */

static void
put_unread(const struct desk *d, const struct order_row *r)
{
    page_html(d->p, "<div class=tell><div>");
    if (r->examined_at[0] != '\0') {
        put_source(d, r);
    }
    for (size_t i = 0; i < r->result->n_items; i++) {
        page_html(d->p, "%s%s", i == 0 ? _(": ") : _(", "),
                  phrase_item(d, r->result->items[i]).text);
    }
    page_html(d->p, "%s", r->result->n_items > 0 && r->result->more ? _(" and more") : "");
    desk_caveats(d, r->caveats, NULL);
    page_html(d->p, "</div></div>");
}

/* Whether `r` belongs in the list of unopened reports with a `critical` caveat, or without one.
 * A report without a summary from a hospital that did not answer is omitted: the look-up's
 * caveat covers it. */
static bool
is_unread(const struct order_row *r, bool critical)
{
    bool said = r->silent && r->examined_at[0] == '\0';
    return !r->opened && !said && (caveat_worst(r->caveats) == CAVEAT_CRITICAL) == critical;
}

/* List the unopened reports that have a critical caveat, or, if not `critical`, the other
 * ones. */
static void
put_unread_reports(const struct desk *d, bool critical)
{

    size_t total = 0;
    ROWS_EACH (r, d->a->results) {
        total += is_unread(r, critical);
    }
    bool folds = !critical && total > UNREAD_OPEN;
    if (folds) {
        page_html(d->p, "<details class=tell><summary>");
        page_html(d->p, _("%zu reports could not be read"), total);
        page_html(d->p, "</summary>");
    }
    ROWS_EACH (r, d->a->results) {
        if (is_unread(r, critical)) {
            put_unread(d, r);
        }
    }
    page_html(d->p, folds ? "</details>" : " ");
}

/* ---- examinations and cultures ---- */

static bool
is_first_of_germ(const struct flow_run *t, const struct flow_row *v)
{
    const struct flow_row *first = t->at;
    while (first < v && !rows_same_germ(first->r, v->r)) {
        first++;
    }
    return first == v;
}

static void
put_text_row(const struct desk *d, const struct flow_run *t, const struct flow_row *v)
{
    const char *value = v->r->value;
    if (v->r->germ[0] != '\0') {
        if (is_first_of_germ(t, v)) {
            page_html(d->p, "<div class=culture>");
            desk_culture(d, v->r);
            page_html(d->p, "</div>");
        }
    } else if (value[0] != '\0' && strcmp(value, v->r->impression) != 0 &&
               strcmp(value, v->r->findings) != 0) {
        page_html(d->p, "<p class=text>");
        if (t->count > 1) {
            page_html(d->p, "%s%s", phrase_row(d, v->r).text, _(": "));
        }
        desk_value(d, v->r);
        desk_qualifiers(d, v->r);
        page_html(d->p, "</p>");
    } else if (v != t->at && value[0] == '\0') {
        page_html(d->p, "<p>%s</p>", phrase_row(d, v->r).text);
    }
}

static void
put_text(const struct desk *d, const struct flow_run *t)
{
    const struct order_row *r = t->at->r;
    for (size_t i = 1; i < t->count && r->germ[0] != '\0' && r->item[0] == '\0'; i++) {
        /* Title a culture by a row with a catalog item, rather than by an antibiotic. */
        r = t->at[i].r->item[0] != '\0' ? t->at[i].r : r;
    }
    const char *impression = r->impression, *findings = r->findings;
    json_auto_t *seen = json_object();
    page_html(d->p, "<div class=exam><span class=end>");
    desk_unordered_verdict(d, r);
    page_html(d->p, "</span><h3><a href=\"");
    desk_link(d, r);
    page_html(d->p, "\">%s</a></h3><p class=s>", phrase_row(d, r).text);
    put_source(d, r);
    page_html(d->p, "</p><p class=text>%s</p>", impression[0] != '\0' ? impression : findings);
    for (const struct flow_row *v = t->at; v < t->at + t->count; v++) {
        put_text_row(d, t, v);
    }
    if (impression[0] != '\0' && findings[0] != '\0') {
        page_html(d->p, "<details><summary>%s</summary><p class=text>%s</p></details>",
                  _("Findings"), findings);
    }
    for (const struct flow_row *v = t->at; v < t->at + t->count; v++) {
        desk_caveats(d, v->r->caveats, seen);
    }

    desk_images(d, r);
    page_html(d->p, "</div>");
}

static void
put_texts(const struct desk *d, const struct flow *f)
{
    bool folds = f->text_count > TEXTS_OPEN && !d->printed;
    page_html(
        d->p,
        "<section class=\"card exams\"><div class=hd><h2>%s</h2><span class=s>%s</span></div>",
        _("Examinations and cultures"), _("newest first"));
    for (size_t i = 0; i < f->text_count; i++) {
        if (folds && i == TEXTS_OPEN) {
            page_html(d->p, "<details><summary>");
            page_html(d->p, _("%zu earlier reports"), f->text_count - i);
            page_html(d->p, "</summary>");
        }
        put_text(d, &f->texts[i]);
    }
    page_html(d->p, folds ? "</details></section>" : "</section>");
}

void
desk_patient(const struct desk *d)
{
    struct flow f;
    flow_make(d->a, d->policy, &f);
    desk_form(d, "/again");
    page_html(d->p, "<div class=patient>");
    put_sum(d, &f);
    desk_alarms(d);
    put_urgent(d);
    put_unread_reports(d, true);
    desk_notes(d);
    put_unread_reports(d, false);
    basis_line_put(d->p, d->a->lookup->basis);
    page_html(d->p, "<div class=row>");
    if (f.line_count > 0) {
        desk_flow(d, &f);
    }
    if (f.text_count > 0) {
        put_texts(d, &f);
    }
    page_html(d->p, "</div>");
    desk_footnotes(d);
    page_html(
        d->p, "<p class=s>%s %s</p></div></form>", desk_scope(d).text,
        _("This look-up is logged. You decide whether to accept a result when you order."));
    flow_free(&f);
}
