/* web/desk/refresh.c: repeats an order's look-up when the patient's log entries have changed.
 * The new answer gets a view of its own, which the old view names as its successor.  So a form
 * or link always refers to the results that the physician saw. */

#include "node/app/web/access/visits.h"
#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/doctor.h"
#include "node/app/web/desk/noted.h"
#include "node/app/web/scan/scan.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/prompts.h"
#include "node/exchange/order/attention.h"
#include "node/exchange/order/known.h"
#include "node/exchange/order/other_networks.h"
#include "node/exchange/order/revision.h"
#include "node/results/clinical/unit_text.h"
#include "proto/json/json_set.h"

enum { REFUSED = 1 };

/* Withdraw the acceptance of the decision `recalled` in one view.  Its whole line is ordered
 * again, so none of the line's values stays accepted. */
static bool
take_back(struct live_view *v, const char *recalled, const char *why)
{
    struct order_model all;
    bool ok = desk_model(v, &all) == STATUS_OK;
    LINES_EACH (l, &all) {
        bool concerned = false;
        LINE_ENTRIES (e, l) {
            if (strcmp(e->row->recorded_as, recalled) == 0) {
                order_answer_object(v->answer, e->row->index, CAVEAT_KIND_corrected_after_use,
                                    why);
                concerned = true;
            }
        }
        LINE_ENTRIES (e, l) {
            if (concerned && order_relies_on(&all, l, e)) {
                json_object_del(v->done, e->row->decision);
                json_object_del(json_array_get(json_object_get(v->form, "lines"), l->index),
                                "choice");
            }
        }
    }
    order_model_free(&all);
    return ok;
}

static bool
take_back_everywhere(struct turn *t, const char *session, const char *decision, const char *why)
{
    struct live_session *s = live_session_peek(&t->site->sessions, session, t->q->now_s);
    for (size_t i = 0; s != NULL && i < LIVE_VIEWS_MAX; i++) {
        if (s->views[i].answer != NULL && !take_back(&s->views[i], decision, why)) {
            return false;
        }
    }
    return true;
}

/* Check `count` decisions from `first` on.  A refusal does not name its decision, so each half
 * of a refused list is checked again.  The session may end during any call. */
static bool
check(struct turn *t, const char *session, const json_t *accepted, size_t first, size_t count)
{
    if (count <= ASK_TEXTS_MAX) {
        const char *decision = json_string_value(json_array_get(accepted, first));
        json_auto_t *args =
            json_pack("{s:s,s:s,s:[]}", "decision", decision, "what", "recognized", "also");
        for (size_t i = 1; i < count; i++) {
            json_array_append(json_object_get(args, "also"),
                              json_array_get(accepted, first + i));
        }
        struct site_reply r = turn_ask(t, "outcome", args, json_pack("{s:b}", "check", 1));
        bool ok = true;
        if (r.code == REFUSED && count == 1) {
            ok = take_back_everywhere(t, session, decision, turn_reason(r.why));
        }
        site_reply_free(&r);
        if (r.code != REFUSED || count == 1) {
            return ok && r.code != TURN_TROUBLE;
        }
    }
    return check(t, session, accepted, first, count / 2) &&
           check(t, session, accepted, first + count / 2, count - count / 2);
}

/* Ask the daemon whether the view's acceptances are still valid.  The local store can tell even
 * while the issuer does not answer. */
static bool
check_accepted(struct turn *t, const char *session, const struct live_view *v)
{
    json_auto_t *accepted = json_array();
    doctor_list_acceptances(v, accepted);
    return json_array_size(accepted) == 0 ||
           check(t, session, accepted, 0, json_array_size(accepted));
}

/* ---- the new order ---- */

json_t *
doctor_question(const struct turn *t, const json_t *question)
{
    const struct site_options *o = &t->site->options;
    json_t *compact = json_deep_copy(question);
    json_object_del(compact, "whole_lines");
    json_object_del(compact, "patient_number");
    json_object_del(compact, "line_ids");
    json_object_del(compact, "subjects");
    json_object_del(compact, "paper_form");
    json_object_del(compact, "switched");
    json_object_del(compact, "prompts");
    json_set_flag(compact, "compact", true);
    json_set_flag(compact,
                  json_array_size(json_object_get(question, "items")) == 0 ? "all" : "critical",
                  true);
    json_object_set_new(
        compact, "items",
        order_with_supplements(o->orders(o->ctx), json_object_get(question, "items")));

    return compact;
}

/* Send the look-up to the daemon.  This steals the reference to `internal`. */
static struct site_reply
ask_daemon(struct turn *t, const json_t *question, json_t *internal)
{
    const json_t *form = json_object_get(question, "paper_form");
    json_auto_t *compact = doctor_question(t, question);
    json_object_set(compact, "paper", json_object_get(form, "paper"));
    json_object_set(internal, "paper_items", json_object_get(form, "items"));
    json_object_set(internal, "prompts", json_object_get(question, "prompts"));
    json_set_flag(internal, "history_later", true);
    if (json_says(question, "encounter", "inpatient") &&
        json_has_text(question, "encounter_id")) {
        json_object_set_new(internal, "accepted_on_pages",
                            doctor_open_acceptances(t, question));
    }
    return turn_ask(t, "lookup", compact, internal);
}

/* Return whether only `theirs` has a critical result that is a grave danger and was not
 * rechecked in the network of `a`. */
static bool
adds_critical(struct order_answer *a, const struct order_values *theirs)
{
    bool adds = false;
    ROWS_EACH (r, theirs->results) {
        adds |= r->critical && other_networks_is_news(a->found, r->result) &&
                danger_of_row(theirs, r) == DANGER_GRAVE &&
                !caveat_is_rechecked(a->found, r->result);
    }
    return adds;
}

/* Look up the whole order in another network, without the patient's paper report or QR
 * codes. */
static void
add_other_answer(struct turn *t, json_t *question, const char *network, struct order_answer *to)
{
    const struct site_options *o = &t->site->options;
    json_auto_t *there = json_deep_copy(question);
    doctor_switch_network(there, network);
    json_object_del(there, "paper");
    json_object_del(there, "paper_form");
    visit_recall(&t->site->visits, t->token.member, there, t->q->now_s);
    struct site_reply r = ask_daemon(t, there, json_object());
    struct order_answer *answer =
        r.typed == NULL ? order_answer_new() : order_answer_hold(r.typed);
    prompts_note(json_object_in(question, "prompts"), &answer->told);
    json_auto_t *lines =
        order_divide(o->orders(o->ctx), json_object_get(there, "items"), false, answer->found);
    const struct live_view view = {.answer = answer,
                                   .lines = lines,
                                   .question = there,
                                   .noted =
                                       noted_in_visit(&t->site->sessions, t->token.id, there)};
    struct order_model all = {0};
    const bool failed = r.typed == NULL || desk_model(&view, &all) != STATUS_OK;
    struct other_answer *other = xmalloc(sizeof *other);
    *other = (struct other_answer){to->others, network, answer, failed,
                                   .interrupts = failed || order_interrupts(&all)};
    other->has_critical = !failed && adds_critical(to, &all.answer);
    to->others = other;
    order_model_free(&all);
    site_reply_free(&r);
}

void
doctor_switch_network(json_t *question, const char *network)
{
    json_object_del(question, "report");
    json_object_del(question, "qr_codes");
    json_set_text(question, "network", network);
    json_set_flag(question, "switched", true);
}

/* Unless the HIS named a network, also ask the others that have entries of the patient.  The
 * question remembers which of them prompts for each item. */
static struct site_reply
ask_networks(struct turn *t, const json_t *given, json_t *internal)
{
    /* Hold a reference, because the view that owns the request may be freed during a call. */
    json_auto_t *question = json_incref((json_t *)(uintptr_t)given);
    const bool asks_all =
        !json_has_text(question, "network") || json_flag(question, "switched");
    json_set_flag(internal, "all_networks", asks_all);
    struct site_reply r = ask_daemon(t, question, internal);
    if (asks_all && r.typed != NULL && r.typed->found->n_other_networks > 0) {
        prompts_note(json_object_in(question, "prompts"), &r.typed->told);
        for (size_t i = 0; i < r.typed->found->n_networks_with_entries; i++) {
            add_other_answer(t, question, r.typed->found->networks_with_entries[i], r.typed);
        }
        other_networks_compare(r.typed);
    }
    return r;
}

struct order_answer *
doctor_find(struct turn *t, const json_t *question, char **why)
{
    struct site_reply r = ask_networks(t, question, json_object());
    struct order_answer *answer = order_answer_hold(r.typed);
    *why = xstrdup(turn_reason(r.why));
    site_reply_free(&r);
    return answer;
}

bool
doctor_look_again(struct turn *t, const json_t *question, const struct order_answer *known,
                  struct order_answer **out)
{
    const json_int_t version = (json_int_t)known->told.answer->entries;
    *out = NULL;
    if (version == 0) { /* Nothing was looked up yet: the page still asks for a legal basis. */
        return true;
    }
    json_t *internal = json_pack("{s:I,s:I}", "unless_entries", known->outdated ? 0 : version,
                                 "known_at", (json_int_t)known->told.answer->at);
    struct site_reply r = ask_networks(t, question, internal);
    *out = order_answer_hold(r.typed);
    /* A refusal with an empty reason means that the patient's entries are unchanged. */
    const bool is_unchanged = r.code == REFUSED && r.why != NULL && r.why[0] == '\0';
    site_reply_free(&r);
    return *out != NULL || is_unchanged;
}

static json_t *
explain(const struct order_model *now, struct objection o)
{
    const struct order_row *r = o.row;
    const struct phrase name =
        phrase_row(&(struct desk){.policy = now->answer.source->told.policy}, r);
    if (o.words != NULL) {
        return json_string(o.words);
    }
    if (o.causes == CAUSE_NONE) {
        return json_sprintf(
            _("%s of %s has since been corrected, withdrawn, replaced or restricted."),
            name.text, r->issuer_name);
    }
    if (!r->opened) {
        return json_sprintf(_("%s has a new report that cannot be read now. It may hold a "
                              "critical value; ask there."),
                            r->issuer_name);
    }
    const bool is_warned = caveat_worst(r->caveats) > CAVEAT_INFO;
    return json_sprintf(_("%s now reports %s %s%s%s%s. %s"), r->issuer_name, name.text,
                        r->value[0] == '\0' ? r->impression : r->value, unit_gap(r->unit),
                        unit_text(r->unit), phrase_arrow(r),
                        is_warned ? r->caveats->first->text : _(offer_decide(o.causes)->words));
}

static bool
take_back_objected(struct turn *t, const char *session, const struct live_view *v,
                   const struct order_model *now)
{
    struct order_model seen;
    bool ok = desk_model(v, &seen) == STATUS_OK;
    for (size_t i = 0; ok && i < seen.count; i++) {
        const struct objection o = order_objection(&seen, now, i);
        json_auto_t *why = o.row == NULL ? NULL : explain(now, o);
        if (o.row != NULL) {
            ok = why != NULL && take_back_everywhere(t, session, o.accepted->recorded_as,
                                                     json_string_value(why));
        }
    }
    order_model_free(&seen);
    return ok;
}

static bool
has_new_alarm(const struct order_model *seen, const struct order_model *now)
{
    json_auto_t *known = json_object();
    const struct order_row *r;
    bool any = now->answer.source->news.alarms > seen->answer.source->news.alarms;
    for (size_t i = 0; (r = order_alarm_at(&seen->answer, i)) != NULL; i++) {
        json_set_flag(known, known_key_of_row(r).text, true);
    }
    for (size_t i = 0; (r = order_alarm_at(&now->answer, i)) != NULL; i++) {
        any |= !r->known && !json_flag(known, known_key_of_row(r).text);
    }
    return any || now->answer.lookup->n_silent > seen->answer.lookup->n_silent;
}

/* Clear each choice in the form of `to` that would accept a value which the page `seen` did not
 * show, or against which an objection has arisen since.  `judged` means that objections were
 * checked already. */
static bool
clear_unseen_choices(const struct order_model *seen, struct live_view *to, bool judged)
{
    struct order_model now;
    bool ok = desk_model(to, &now) == STATUS_OK;
    for (size_t i = 0; ok && i < now.count; i++) {
        const struct line *l = &now.at[i];
        struct objection o = {0};
        bool is_pending = false;
        LINE_ENTRIES (e, l) {
            if (order_relies_on(&now, l, e) && e->row->outcome != ROW_ACCEPTED) {
                is_pending = true;
                if (order_same_value(&seen->answer, e->row) == NULL) {
                    o = (struct objection){.row = e->row, .causes = CAUSE_NEWER};
                }
            }
        }
        if (is_pending && o.row == NULL && !judged) {
            o = order_objection(seen, &now, i);
        }
        if (o.row != NULL) {
            json_object_del(json_array_get(json_object_get(to->form, "lines"), i), "choice");
            ok =
                json_object_set_new(json_array_get(to->lines, i), "why", explain(&now, o)) == 0;
        }
    }
    order_model_free(&now);
    return ok;
}

/* Return the view that takes the place of `v`, or NULL if the two cannot be compared. */
static struct live_view *
succeed(struct turn *t, struct live_session *s, struct live_view *v,
        struct order_answer *answer)
{
    struct order_model seen = {0}, now;
    const struct live_view fresh = {
        .answer = answer, .lines = v->lines, .question = v->question, .noted = v->noted};
    const bool ok =
        desk_model(&fresh, &now) == STATUS_OK && take_back_objected(t, s->id, v, &now) &&
        desk_model(v, &seen) == STATUS_OK && order_keep_decided(&seen, &now) == STATUS_OK;
    struct live_view *next = ok ? live_view_succeed(s, v, answer) : NULL;
    if (next != NULL) {
        next->unseen_alarm |= has_new_alarm(&seen, &now);
        LINES_EACH (l, &seen) {
            if (l->recalled != NULL) {
                json_set_text(json_array_get(next->lines, l->index), "why", l->recalled);
            }
        }
        if (!clear_unseen_choices(&seen, next, true)) {
            json_object_del(next->form, "lines");
            next = NULL;
        }
    }
    order_model_free(&seen);
    order_model_free(&now);
    return next;
}

bool
doctor_is_recording(const struct live_view *v)
{
    const char *decision;
    json_t *done;
    json_object_foreach(v->done, decision, done)
    {
        if (json_flag(done, "waits")) {
            return true;
        }
    }
    return false;
}

static struct live_view *
newest_view(struct turn *t, const char *session, const char *id)
{
    struct live_session *s = live_session_peek(&t->site->sessions, session, t->q->now_s);
    return s == NULL ? NULL : live_view_newest(s, id);
}

struct live_view *
doctor_refresh(struct turn *t, const struct live_session *s, const struct live_view *seen)
{
    char session[LIVE_ID_CHARS], id[LIVE_ID_CHARS];
    memcpy(session, s->id, sizeof session);
    memcpy(id, seen->id, sizeof id);
    struct live_view *v = newest_view(t, session, id);
    struct order_answer *answer;
    if (v == NULL) {
        return NULL;
    }
    memcpy(id, v->id, sizeof id);
    if (!doctor_look_again(t, v->question, v->answer, &answer)) {
        return NULL;
    }
    v = newest_view(t, session, id);
    v = v != NULL && check_accepted(t, session, v) ? newest_view(t, session, id) : NULL;
    /* Another request may have refreshed the order meanwhile, or may be recording its
     * choices. */
    if (v != NULL && answer != NULL && strcmp(v->id, id) == 0 && !doctor_is_recording(v)) {
        v = succeed(t, live_session_peek(&t->site->sessions, session, t->q->now_s), v, answer);
    }
    order_answer_release(answer);
    return v;
}

struct live_view *
doctor_refresh_page(struct turn *t, const struct live_view *seen)
{
    struct live_view *v = doctor_refresh(t, t->session, seen);
    if (v == NULL || t->session == NULL) {
        turn_say(t, 503, _("The results could not be checked for corrections. Try again."));
        return NULL;
    }
    return v;
}

bool
doctor_amend(struct turn *t, const struct live_view *seen, json_t *question)
{
    char id[LIVE_ID_CHARS], *why;
    memcpy(id, seen->id, sizeof id);
    struct order_answer *answer = doctor_find(t, question, &why);
    struct live_view *v = t->session == NULL ? NULL : newest_view(t, t->session_id, id);
    const bool usable = v != NULL && answer != NULL && !doctor_is_recording(v);
    struct live_view *next = usable ? succeed(t, t->session, v, answer) : NULL;
    if (next != NULL) {
        json_decref(next->question);
        next->question = json_incref(question);
    } else if (v != NULL) {
        scan_refuse(v->asked, turn_reason(why));
    }
    order_answer_release(answer);
    free(why);
    return next != NULL;
}

void
doctor_post_scan(struct turn *t, struct live_view *v)
{
    v = newest_view(t, t->session_id, v->id);
    json_auto_t *question = v == NULL ? NULL : scan_question(t, v);
    if (question != NULL) {
        (void)doctor_amend(t, v, question);
    }
    turn_go(t, t->back);
}

void
doctor_hand_on_form(const struct live_view *from, struct live_view *to)
{
    struct order_model seen;
    json_decref(to->form);
    to->form = json_deep_copy(from->form);
    to->settled = false;
    if (desk_model(from, &seen) != STATUS_OK || !clear_unseen_choices(&seen, to, false)) {
        json_object_del(to->form, "lines");
    }
    order_model_free(&seen);
}
