/* live/desk/doctor_recalls.c: takes back an accepted line if one of its values was corrected,
 * withdrawn, or followed by a critical value or an unreadable report, between the physician's
 * click and the signing of the order, or the printing of its sheet. */
#include "node/live/desk/desk.h"
#include "node/live/desk/doctor.h"
#include "node/lookup/answer/caveat_find.h"

enum { REFUSED = 1 };

static const char *
recorded_as(const char *decision, const json_t *done)
{
    return json_has_text(done, "decision") ? json_text(done, "decision") : decision;
}

/* The whole line is ordered again, so none of its values stays accepted. */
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
            if (concerned && e->row->outcome == ROW_ACCEPTED) {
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
        bool ok = true;
        for (size_t i = 1; ok && i < count; i++) {
            ok = json_array_append(json_object_get(args, "also"),
                                   json_array_get(accepted, first + i)) == 0;
        }
        json_t *internal = ok ? json_pack("{s:b}", "check", 1) : NULL;
        if (internal == NULL) {
            return false;
        }
        struct site_reply r = turn_ask_with(t, "outcome", args, internal);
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

/* Did the answer tell at least as much about this report? */
static bool
has_report(const Hr__Answer__Lookup *a, const Hr__Answer__Result *r)
{
    for (size_t i = 0; i < a->n_results; i++) {
        const Hr__Answer__Result *known = a->results[i];
        if ((known->row != NULL || r->row == NULL) && known->leaf == r->leaf &&
            strcmp(known->origin, r->origin) == 0) {
            return true;
        }
    }
    return false;
}

/* Return the warning of a critical value that follows an accepted one, and that only the later
 * answer has.  Return NULL if there is none. */
static const char *
new_critical(const struct order_values *seen, const struct order_row *accepted,
             const struct lookup_told *later)
{
    for (size_t i = 0; i < later->answer->n_results; i++) {
        const Hr__Answer__Result *r = later->answer->results[i];
        const bool follows = strcmp(r->asked, accepted->asked) == 0 &&
                             r->examined_ms >= accepted->result->examined_ms;
        CAVEATS_EACH (c, &later->results[i].caveats) {
            if (follows && c->kind == CAVEAT_KIND_critical && !has_report(seen->lookup, r)) {
                return c->text;
            }
        }
    }
    return NULL;
}

/* Return a report that has arrived since the look-up, cannot be read, and may follow an
 * accepted value.  Return NULL if there is none. */
static const Hr__Answer__Result *
new_unread(const struct order_values *seen, const struct order_row *accepted,
           const Hr__Answer__Lookup *later)
{
    for (size_t i = 0; i < later->n_results; i++) {
        const Hr__Answer__Result *r = later->results[i];
        const bool came_earlier = r->received_at != 0 && r->received_at < seen->lookup->at;
        if (r->not_after != 0 && !came_earlier && caveat_may_follow(r, accepted->result) &&
            !has_report(seen->lookup, r)) {
            return r;
        }
    }
    return NULL;
}

static bool
check_row(struct turn *t, const char *session, const struct order_values *seen,
          const struct order_row *accepted, const struct lookup_told *later)
{
    const char *warning = new_critical(seen, accepted, later);
    const Hr__Answer__Result *unread = new_unread(seen, accepted, later->answer);
    json_auto_t *why = NULL;
    if (warning != NULL) {
        why = json_sprintf(_("A new report of %s has arrived. %s"), accepted->name, warning);
    } else if (unread != NULL) {
        why = json_sprintf(_("%s has a new report that cannot be read now. It may hold a "
                             "critical value; ask there."),
                           unread->issuer_name);
    } else {
        return true;
    }
    return why != NULL &&
           take_back_everywhere(t, session, accepted->recorded_as, json_string_value(why));
}

/* Look up an order with accepted values again.  The daemon logs and asks nothing unless the
 * patient has new entries.  The session may end during the call. */
static bool
check_new_reports(struct turn *t, const char *session, const struct live_view *v)
{
    struct order_model all;
    struct order_answer *answer = v->answer; /* The model holds it. */
    json_auto_t *question = doctor_question(t, v->question);
    bool ok = desk_model(v, &all) == STATUS_OK, any = false;
    ROWS_EACH (r, all.answer.results) {
        any |= r->outcome == ROW_ACCEPTED;
    }
    const uint64_t entries =
        answer->checked_entries > 0 ? answer->checked_entries : answer->told.answer->entries;
    struct site_reply reply = {.code = REFUSED};
    if (ok && any && entries > 0) {
        json_object_del(question, "paper");
        json_object_del(question, "at");
        reply = turn_ask_with(
            t, "lookup", question,
            json_pack("{s:I,s:b}", "unless_entries", (json_int_t)entries, "history_later", 1));
    }
    ok = ok && (reply.typed != NULL || reply.code == REFUSED);
    ROWS_EACH (r, all.answer.results) {
        if (ok && reply.typed != NULL && r->outcome == ROW_ACCEPTED) {
            ok = check_row(t, session, &all.answer, r, &reply.typed->told);
        }
    }
    if (ok && reply.typed != NULL && reply.typed->told.answer->n_silent == 0) {
        answer->checked_entries = reply.typed->told.answer->entries;
    }
    site_reply_free(&reply);
    order_model_free(&all);
    return ok;
}

bool
doctor_check_accepted(struct turn *t, const struct live_session *s,
                      const struct live_view *only)
{
    const size_t first = only == NULL ? 0 : (size_t)(only - s->views);
    const size_t end = only == NULL ? LIVE_VIEWS_MAX : first + 1;
    char session[LIVE_ID_CHARS];
    memcpy(session, s->id, sizeof session);
    json_auto_t *accepted = json_array();
    for (size_t i = first; i < end; i++) {
        const char *decision;
        json_t *done;
        json_object_foreach(s->views[i].done, decision, done)
        {
            const char *id = recorded_as(decision, done);
            if (json_says(done, "what", "recognized") && !order_lists(accepted, id) &&
                json_array_append_new(accepted, json_string(id)) != 0) {
                return false;
            }
        }
    }
    bool ok = json_array_size(accepted) == 0 ||
              check(t, session, accepted, 0, json_array_size(accepted));
    for (size_t i = first; ok && i < end; i++) {
        s = live_session_peek(&t->site->sessions, session, t->q->now_s);
        if (s != NULL && !s->views[i].unordered && json_object_size(s->views[i].done) > 0) {
            ok = check_new_reports(t, session, &s->views[i]);
        }
    }
    return ok;
}
