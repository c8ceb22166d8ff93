#include "node/app/web/desk/void_acceptances.h"

#include "proto/json/json_set.h"

void
void_acceptances_add(struct live_view *view, const struct order_row *row)
{
    json_set_text(view->void_acceptances, row->recorded_as, row->item);
}

static bool
lists_item(const json_t *outcomes, const char *item)
{
    JSON_EACH (outcome, outcomes) {
        if (json_says(outcome, "item", item)) {
            return true;
        }
    }
    return false;
}

/* Return whether the daemon has settled the matter.  It refuses if the decision's last outcome
 * is no acceptance any more. */
static bool
undo(struct turn *turn, const char *decision)
{
    json_auto_t *args = json_pack("{s:s,s:s}", "decision", decision, "what", "undone");
    struct site_reply reply = turn_ask(turn, "outcome", args, json_pack("{s:b}", "is_void", 1));
    site_reply_free(&reply);
    return reply.code != TURN_TROUBLE;
}

void
void_acceptances_undo(struct turn *turn, json_t *remembered, const json_t *orders)
{
    json_auto_t *copy = json_copy(remembered);
    const char *decision;
    json_t *item;
    json_object_foreach(copy, decision, item)
    {
        /* The figures count a visit's last outcome, so a new choice needs no undo. */
        const bool is_chosen_again =
            lists_item(json_object_get(orders, "recognized"), json_string_value(item)) ||
            lists_item(json_object_get(orders, "repeated"), json_string_value(item));
        if (!is_chosen_again && undo(turn, decision)) {
            json_object_del(remembered, decision);
        }
    }
}

void
void_acceptances_undo_all(struct turn *turn, const struct live_session *session,
                          const json_t *orders)
{
    /* The session may end during any call, so hold all that is needed of it. */
    json_auto_t *of_views = json_array();
    for (size_t i = 0; i < LIVE_VIEWS_MAX; i++) {
        json_array_append(of_views, session->views[i].void_acceptances);
    }

    for (size_t i = 0; i < json_array_size(of_views); i++) {
        void_acceptances_undo(turn, json_array_get(of_views, i), orders);
    }
}
