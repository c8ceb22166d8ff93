#include "node/app/web/desk/batch.h"

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/doctor.h"
#include "node/exchange/order/revision.h"
#include "proto/json/json_set.h"
#include "proto/memory.h"

int
outcome_call(struct turn *t, struct live_view **v, json_t *args, json_t *internal, char **why)
{
    char id[LIVE_ID_CHARS];
    memcpy(id, (*v)->id, sizeof id);
    if (!json_says(args, "what", "undone")) {
        json_object_set(args, "person", json_object_get((*v)->asked, "person"));
        json_object_set(args, "department", json_object_get((*v)->asked, "department"));
    }
    /* Pass the lists as internal arguments: an order may have more decisions than the API
     * allows. */
    json_object_update(internal, args);
    json_object_del(args, "also");
    json_object_del(args, "recognized");
    struct site_reply r = turn_ask(t, "outcome", args, internal);
    *v = t->session == NULL ? NULL : live_view_find(t->session, id);
    *why = r.code == 0 ? NULL : xstrdup(turn_reason(r.why));
    site_reply_free(&r);
    return r.code;
}

json_t *
outcome_args(const json_t *decisions, const char *what)
{
    json_t *args =
        json_pack("{s:O,s:s}", "decision", json_array_get(decisions, 0), "what", what);
    if (json_array_size(decisions) > 1) {
        json_object_set_new(args, "also", json_deep_copy(decisions));
        json_array_remove(json_object_get(args, "also"), 0);
    }
    return args;
}

static bool
is_same_reason(const struct repeat_reason *a, const struct repeat_reason *b)
{
    return strcmp(a->code, b->code) == 0 && strcmp(a->note, b->note) == 0 &&
           strcmp(a->title, b->title) == 0 && strcmp(a->informed, b->informed) == 0 &&
           strcmp(a->signer, b->signer) == 0;
}

void
batch_add(struct batch *b, const struct order_row *r, enum row_outcome outcome)
{
    b->assisted |= outcome == ROW_ACCEPTED && row_assistance(r, false) != ASSISTANCE_NONE;
    bool same = outcome == ROW_ACCEPTED ? r->assisted == b->assisted
                                        : is_same_reason(&r->reason, &b->reason);
    bool known = r->outcome == outcome && same;
    if (!known) {
        json_array_append_new(outcome == ROW_ACCEPTED ? b->accepted : b->repeated,
                              json_string(r->decision));
    }
}

/* Return the arguments that log why the page advised a repeat, whichever reason the physician
 * gave. */
static json_t *
batch_advice(const struct batch *b)
{
    if (json_array_size(b->repeated) == 0 || advice_number(b->cause) == 0) {
        return json_object();
    }
    bool by_hospital = b->cause == CAUSE_TOO_OLD && b->row->details->hospital_limit;
    return json_pack("{s:i,s:b}", "advised", (int)advice_number(b->cause), "advised_by_network",
                     !by_hospital);
}

bool
batch_can_share_call(const struct batch *a, const struct batch *b)
{
    if (json_array_size(a->repeated) == 0 || json_array_size(b->repeated) == 0) {
        return a->assisted == b->assisted;
    }
    json_auto_t *advice = batch_advice(a), *other = batch_advice(b);
    return a->assisted == b->assisted && is_same_reason(&a->reason, &b->reason) &&
           json_equal(advice, other) && a->row->pack == b->row->pack &&
           strcmp(phrase_advice(a->cause, a->row).text, phrase_advice(b->cause, b->row).text) ==
               0;
}

static json_t *
batch_args(const struct batch *b)
{
    const char *code = b->reason.code, *note = b->reason.note;
    if (json_array_size(b->repeated) == 0) {
        return outcome_args(b->there != NULL ? b->there : b->accepted, "recognized");
    }
    json_t *args = outcome_args(b->repeated, "repeated");
    json_set_stated(args, "note", note);
    json_set_stated(args, "title", b->reason.title);
    json_set_stated(args, "signer", b->reason.signer);
    json_set_stated(args, "informed", b->reason.informed);
    if (b->cause != CAUSE_NONE && advice_named(code) == b->cause) {
        code = reason_for_cause(b->row->pack, b->cause);
        json_object_set_new(args, "note",
                            json_sprintf("%s%s%s", phrase_advice(b->cause, b->row).text,
                                         note[0] == '\0' ? "" : _("; "), note));
    }
    if (code[0] != '\0') {
        json_object_set_new(args, "codes", json_pack("[s]", code));
    }
    if (json_array_size(b->accepted) > 0) {
        json_object_set(args, "recognized", b->accepted);
    }
    return args;
}

static void
set_done(json_t *to, const json_t *decisions, json_t *entry)
{
    JSON_EACH (decision, decisions) {
        json_object_set(to, json_string_value(decision), entry);
    }
    json_decref(entry);
}

/* Record a batch.  If the node refuses a batch that only accepts one result or one line, for
 * instance after a correction, its words become a caveat.  Returns as outcome_call. */
static int
record_call(struct turn *t, struct live_view **v, const struct batch *b, char **why)
{
    *why = NULL;
    if (json_array_size(b->accepted) + json_array_size(b->repeated) == 0) {
        return 0;
    }
    json_auto_t *args = batch_args(b), *done = json_copy((*v)->done);
    if (b->assisted) {
        json_set_flag(args, "assisted", true);
    }
    set_done((*v)->done, b->accepted, json_pack("{s:b}", "waits", 1));
    set_done((*v)->done, b->repeated, json_pack("{s:b}", "waits", 1));
    int code = outcome_call(t, v, args, batch_advice(b), why);
    if (*v == NULL) {
        return code;
    }
    json_int_t at = t->q->now_s;
    if (code == 0) {
        set_done(done, b->accepted,
                 json_pack("{s:s,s:I,s:b,s:b,s:O*}", "what", "recognized", "at", at, "alone",
                           b->alone, "assisted", b->assisted, "decision",
                           json_array_get(b->there, 0)));
        set_done(done, b->repeated,
                 json_pack("{s:s,s:I,s:b,s:s,s:s,s:s,s:s,s:s}", "what", "repeated", "at", at,
                           "alone", b->alone, "code", b->reason.code, "note", b->reason.note,
                           "title", b->reason.title, "informed", b->reason.informed, "signer",
                           b->reason.signer));
    } else if (code == OUTCOME_REFUSED && json_array_size(b->repeated) == 0 &&
               (b->alone || b->line != NULL)) {
        JSON_EACH (decision, b->accepted) {
            order_answer_object((*v)->answer,
                                order_answer_find((*v)->answer, json_string_value(decision)),
                                CAVEAT_KIND_corrected_after_use, turn_reason(*why));
        }
    }
    json_object_clear((*v)->done);
    json_object_update((*v)->done, done);
    return code;
}

int
batch_record(struct turn *t, struct live_view **v, const struct batch *b, char **why)
{
    json_auto_t *here = json_array(), *elsewhere = json_array();
    JSON_EACH (decision, b->accepted) {
        const size_t result = order_answer_find((*v)->answer, json_string_value(decision));
        const char *there = doctor_prompting_decision(*v, result);
        if (there[0] == '\0') {
            json_array_append(here, json_array_get(b->accepted, decision_at));
        } else {
            json_array_append_new(elsewhere, json_pack("[[O][s]]", decision, there));
        }
    }
    struct batch part = *b;
    part.accepted = here;
    int code = record_call(t, v, &part, why);
    json_auto_t *none = json_array();
    for (size_t i = 0; code == 0 && *v != NULL && i < json_array_size(elsewhere); i++) {
        part.accepted = json_array_get(json_array_get(elsewhere, i), 0);
        part.there = json_array_get(json_array_get(elsewhere, i), 1);
        part.repeated = none;
        code = record_call(t, v, &part, why);
    }
    return code;
}
