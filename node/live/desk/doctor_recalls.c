/* live/desk/doctor_recalls.c: takes back an accepted line if one of its values was corrected or
 * withdrawn between the physician's click and the signing of the order. */
#include "node/live/desk/desk.h"
#include "node/live/desk/doctor.h"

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

/* Check `count` decisions from `first` on.  A refusal does not name its decision, so each half
 * of a refused list is checked again.  The session may end during any call. */
static bool
check(struct turn *t, const char *page, const json_t *accepted, size_t first, size_t count)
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
        struct live_session *s = live_session_of_page(&t->site->sessions, page, t->q->now_s);
        for (size_t i = 0; r.code == REFUSED && count == 1 && s != NULL && i < LIVE_VIEWS_MAX;
             i++) {
            ok = ok && (s->views[i].answer == NULL ||
                        take_back(&s->views[i], decision, turn_reason(r.why)));
        }
        site_reply_free(&r);
        if (r.code != REFUSED || count == 1) {
            return ok && r.code != TURN_TROUBLE;
        }
    }
    return check(t, page, accepted, first, count / 2) &&
           check(t, page, accepted, first + count / 2, count - count / 2);
}

bool
doctor_check_accepted(struct turn *t, const char *page)
{
    const struct live_session *s = live_session_of_page(&t->site->sessions, page, t->q->now_s);
    json_auto_t *accepted = json_array();
    for (size_t i = 0; s != NULL && i < LIVE_VIEWS_MAX; i++) {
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
    return json_array_size(accepted) == 0 ||
           check(t, page, accepted, 0, json_array_size(accepted));
}
