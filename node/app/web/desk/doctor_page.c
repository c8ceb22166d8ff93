#include "node/app/web/desk/doctor_page.h"

#include "proto/base.h"

#include "node/app/web/access/basis_form.h"
#include "node/app/web/desk/chart_copy.h"
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/doctor.h"
#include "node/exchange/order/impressions.h"
#include "node/exchange/order/known.h"
#include "node/exchange/order/revision.h"

enum { FIELD_CHARS = 6200 };

json_t *
doctor_question_without_order(const struct live_view *v)
{
    static const char *const of_order[] = {"items", "report", "paper", "paper_form", "order"};
    json_t *question = json_deep_copy(v->question);
    for (size_t i = 0; i < sizeof of_order / sizeof *of_order; i++) {
        json_object_del(question, of_order[i]);
    }
    return question;
}

/* Fetch the older reports of a result's item for its trend; the order's look-up only counted
 * them.  The session may end during this call. */
static void
fetch_history(struct turn *t, const struct live_view *v, size_t row)
{
    const char *item = v->answer->told.answer->results[row]->asked;
    if (order_answer_skipped(v->answer, item) == 0) {
        return;
    }
    struct order_answer *answer = order_answer_hold(v->answer);
    json_auto_t *question = doctor_question(t, v->question);
    json_object_del(question, "critical");
    json_object_set_new(question, "items", json_pack("[s]", item));
    struct site_reply r =
        turn_ask(t, "lookup", question,
                 json_pack("{s:O*}", "prompts", json_object_get(v->question, "prompts")));
    struct order_answer *later = r.typed;
    const bool outdated =
        later != NULL && later->told.answer->n_corrections > answer->told.answer->n_corrections;
    answer->outdated |= outdated;
    if (later != NULL && !outdated) {
        order_answer_add_history(answer, later);
    }
    order_answer_release(answer);
    site_reply_free(&r);
}

/* Fetch the recent examinations whose impressions an order's page prints, once for each answer.
 * After a failure, the page shows only their names.  The session may end during this call. */
static void
fetch_impressions(struct turn *t, const struct live_view *v)
{
    json_auto_t *wanted = v->answer->impressions == NULL ? impressions_wanted(v->answer) : NULL;
    if (json_array_size(wanted) == 0) {
        return;
    }

    struct order_answer *answer = order_answer_hold(v->answer);
    json_auto_t *asked = doctor_question_without_order(v),
                *question = doctor_question(t, asked);
    json_object_del(question, "qr_codes");
    struct site_reply r = turn_ask(t, "lookup", question, json_pack("{s:O}", "only", wanted));
    if (answer->impressions == NULL) { /* A second request for the page may have been faster. */
        answer->impressions = r.typed == NULL ? order_answer_new() : order_answer_hold(r.typed);
    }
    order_answer_release(answer);
    site_reply_free(&r);
}

void
doctor_go_to_same_result(struct turn *t, const char *id, size_t row,
                         const struct live_view *now)
{
    const struct live_view *seen = live_view_find(t->session, id);
    struct order_values before = {0}, after = {0};
    const struct order_row *same = NULL;
    char path[80];
    if (seen != NULL && order_values_read(seen->answer, NULL, &before) == STATUS_OK &&
        order_values_read(now->answer, NULL, &after) == STATUS_OK &&
        row < before.results.count) {
        same = order_same_value(&after, &before.results.at[row]);
        /* A look-up without an order has no ordered item to match, so compare only the
         * values. */
        ROWS_EACH (r, after.results) {
            if (same == NULL && now->unordered && rows_same_value(r, &before.results.at[row])) {
                same = r;
            }
        }
    }
    if (same == NULL) {
        snprintf(path, sizeof path, "/lookup/%s", now->id);
    } else {
        snprintf(path, sizeof path, "/lookup/%s/%zu", now->id, same->index);
    }
    order_values_free(&before);
    order_values_free(&after);
    turn_go(t, path);
}

static void
put_page(struct turn *t, const struct desk *d, const char *part)
{
    t->session->english = words_english();
    const bool is_order = part[0] == '\0' && !d->v->unordered;
    if (is_order && t->session->unread_recalls <= desk_corrected_alarms(d)) {
        /* The page's banners already cover all unread corrections. */
        t->session->unread_recalls = 0;
    }
    desk_begin(d, turn_institution(t), t->path);
    if (strcmp(part, "/grounds") == 0) {
        desk_grounds(d);
    } else if (part[0] != '\0' && !d->printed) {
        t->a->scripts = true;
        desk_result(d, &d->a->results.at[strtoul(part + 1, NULL, 10)]);
    } else if (d->v->unordered) {
        desk_patient(d);
    } else if (d->printed) {
        desk_sheet(d);
    } else if (d->v->settled) {
        t->a->scripts = true;
        desk_done(d);
    } else {
        t->a->scripts = true;
        desk_order(d);
    }
    desk_end(d);
}

/* Like doctor_refresh_page, for the page on which an order is decided. */
static struct live_view *
prepare_order_page(struct turn *t, const struct live_view *seen)
{
    struct live_view *v = doctor_refresh_page(t, seen);
    if (v == NULL || v->unordered || v->settled) {
        return v;
    }

    char id[LIVE_ID_CHARS];
    memcpy(id, v->id, sizeof id);
    fetch_impressions(t, v);
    v = t->session == NULL ? NULL : live_view_newest(t->session, id);
    if (v == NULL) {
        turn_say(t, 404, _("This look-up has expired. Look up the patient again."));
    }
    return v;
}

/* Respond with the page of an up-to-date view.  `part` is the rest of the path after its id. */
static void
serve_view(struct turn *t, struct live_view *v, const char *part, bool of_result)
{
    const struct site_options *o = &t->site->options;
    struct page p = {0};
    struct order_model lines;
    const bool printed = strcmp(part, "/print") == 0;
    v->unseen_alarm &= part[0] != '\0';
    bool deciding = part[0] == '\0' && !v->unordered && !v->settled;
    json_auto_t *elsewhere = doctor_lines_elsewhere(t->session, v);
    if (desk_model_without(v, v->settled && !of_result ? elsewhere : NULL, &lines) !=
        STATUS_OK) {
        order_model_free(&lines);
        turn_body(t, "text/html; charset=utf-8", NULL);
        return;
    }
    if (deciding && v->shown == NULL) {
        v->shown = known_after_page(&lines);
    }
    if (v->answer->basis_form != NULL) {
        turn_frame(t, &p, _("Results of other hospitals"), v->asked);
        basis_form_put(&p, t->session, v);
        html_end(&p);
    } else {
        json_auto_t *whole = json_array_size(elsewhere) == 0
                                 ? NULL
                                 : doctor_orders(t->session, v, o->policy(o->ctx));
        put_page(t,
                 &(struct desk){&p, t->session, v, &lines, &lines.answer, o->policy(o->ctx),
                                t->token.member[0] == '\0' ? o->return_url : NULL, printed,
                                deciding, elsewhere, whole},
                 part);
    }
    order_model_free(&lines);
    turn_body(t, "text/html; charset=utf-8", page_take(&p));
}

void
doctor_get_page(struct turn *t, const char *path)
{
    char id[LIVE_ID_CHARS];
    uint32_t row = 0;
    size_t count = strcspn(path, "/");
    const char *part = path + count;
    bool printed = strcmp(part, "/print") == 0;
    snprintf(id, sizeof id, "%.*s", (int)count, path);
    struct live_view *v = live_view_find(t->session, id);
    const bool is_chart = v != NULL && part[0] == '/' && strcmp(part + 1, "chart.zip") == 0 &&
                          (v->settled || json_has_text(v->question, "encounter_id"));
    const bool of_result = v != NULL && part[0] != '\0' &&
                           text_to_u32(text_view(part + 1), &row) &&
                           row < v->answer->told.answer->n_results;
    if (of_result && v->successor[0] == '\0') {
        fetch_history(t, v, row);
    } else if (v != NULL && !doctor_refresh_orders(t, t->session, v)) {
        turn_say(t, 503, _("The results could not be checked for corrections. Try again."));
        return;
    }
    v = t->session == NULL ? NULL : live_view_find(t->session, id);
    const bool exists =
        part[0] == '\0' || printed || is_chart || of_result || strcmp(part, "/grounds") == 0;
    if (v == NULL || !exists) {
        turn_say(t, 404, _("This look-up has expired. Look up the patient again."));
        return;
    }
    v = part[0] == '\0' ? prepare_order_page(t, v) : doctor_refresh_page(t, v);
    if (v == NULL) {
        return;
    }
    if (is_chart) {
        chart_copy_get(t, v);
        return;
    }
    if (of_result && strcmp(v->id, id) != 0) {
        doctor_go_to_same_result(t, id, row, v);
        return;
    }
    serve_view(t, v, part, of_result);
}

void
doctor_get_last_answer(struct turn *t)
{
    const struct live_view *last = live_view_last(t->session);
    char path[64];
    if (last == NULL) { /* The look-up that the first click started is still running. */
        struct page p = {0};
        turn_begin(t, &p, _("Results of other hospitals"));
        page_html(&p, "<meta http-equiv=refresh content=1><p>%s</p>", _("Looking up ..."));
        turn_page(t, &p);
        return;
    }
    snprintf(path, sizeof path, "/lookup/%s", last->id);
    turn_go(t, path);
}

void
doctor_ended(struct turn *t)
{
    char note[FIELD_CHARS];
    struct page p = {0};
    t->a->status = 404;
    turn_begin(t, &p, _("Results of other hospitals"));
    page_html(
        &p, "<p class=alert>%s</p>",
        _("This page has expired. Open it again from the order in the hospital's system."));
    if (t->q->post && turn_field(t, "note", note, sizeof note)[0] != '\0') {
        page_html(&p, "<label>%s<textarea readonly rows=4>%s</textarea></label>",
                  _("What you typed (you can copy it)"), note);
    }
    turn_page(t, &p);
}
