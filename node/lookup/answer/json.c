/* lookup/answer/json.c: the answer to a look-up as JSON, for programs and pages. */
#include <string.h>

#include "node/lookup/answer/members.h"
#include "node/lookup/answer/show.h"
#include "node/rules/again.h"
#include "node/rules/facts.h"
#include "node/rules/json.h"
#include "proto/imaging.h"
#include "proto/json/json_alloc.h"
#include "proto/json/pbjson.h"

/* ---- decisions ----------------------------------------------------------------------------
 */

static enum status
decide_again(const Hr__Answer__Result *r, const struct policy_set *policy,
             struct pb_arena *memory, struct lookup_again *out)
{
    size_t count = r->n_decisions, order[LOOKUP_PACKS_MAX];
    if (count == 0 || count > LOOKUP_PACKS_MAX) {
        return count == 0 ? STATUS_OK : STATUS_UNSUPPORTED;
    }
    struct hr_policy_input *inputs = pb_take(memory, count * sizeof *inputs);
    out->packs = pb_take(memory, count * sizeof(struct hr_pack *));
    out->decisions = pb_take(memory, count * sizeof *out->decisions);
    enum status st = memory->trouble;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        const Hr__Answer__Decision *d = r->decisions[i];
        out->packs[i] = again_rules(policy, d->pack_hash);
        st = out->packs[i] == NULL || d->input == NULL
                 ? STATUS_NOT_FOUND
                 : policy_input_read(d->input, memory, &inputs[i]);
        if (st == STATUS_OK) {
            hr_decide(out->packs[i], policy_set_catalog(policy), &inputs[i],
                      &out->decisions[i]);
        }
    }
    if (st == STATUS_OK) { /* one pack may lower the verdict of another */
        hr_several(out->packs, inputs, out->decisions, count, order);
        out->count = count;
    }
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        bool same = (unsigned)out->decisions[i].verdict == r->decisions[i]->verdict &&
                    (unsigned)out->decisions[i].shown == r->decisions[i]->shown;
        st = same ? STATUS_OK : STATUS_UNSUPPORTED;
    }
    return st;
}

enum status
lookup_told_open(const Hr__Answer__Lookup *a, const struct policy_set *policy,
                 struct pb_arena *memory, struct lookup_told *out)
{
    *out = (struct lookup_told){.answer = a,
                                .memory = memory,
                                .policy = policy,
                                .results =
                                    pb_take(memory, (a->n_results + 1) * sizeof *out->results),
                                .items = pb_take(memory, (a->n_items + 1) * sizeof *out->items),
                                .caveats = caveats_of_lookup(a, memory)};
    enum status st = memory->trouble;
    for (size_t i = 0; st == STATUS_OK && i < a->n_items; i++) {
        out->items[i] = caveats_of_item(a, a->items[i], memory);
    }
    for (size_t i = 0; st == STATUS_OK && i < a->n_results; i++) {
        struct lookup_again *r = &out->results[i];
        st = a->compact && a->results[i]->older
                 ? st
                 : decide_again(a->results[i], policy, memory, r);
        r->caveats = caveats_of_result(a, a->results[i], memory);
    }
    return st == STATUS_OK ? memory->trouble : st;
}

bool
lookup_preselected(const struct lookup_told *t, size_t result)
{
    return t->answer->results[result]->preselected && !t->results[result].caveats.against;
}

/* An answer while it is written.  Most decisions of an order are equal but for their IDs, so
 * the first few that differ are kept. */
enum { DISTINCT_MAX = 16 };
struct writing {
    const struct lookup_told *told;
    json_t *rules; /* of a compact answer, else NULL */
    size_t count;
    struct distinct {
        const struct hr_pack *pack;
        const struct hr_decision *decision;
        json_t *json;
    } distinct[DISTINCT_MAX];
};

/* A decision as `policy decide` prints it, with what does not depend on the result. */
static json_t *
verdict_json(struct writing *w, const Hr__Answer__Decision *d, const struct hr_pack *pack,
             const struct hr_decision *decision)
{
    for (size_t i = 0; i < w->count; i++) {
        const unsigned char *kept = (const void *)w->distinct[i].decision;
        if (w->distinct[i].pack == pack && memcmp(kept, decision, sizeof *decision) == 0) {
            return json_copy(w->distinct[i].json);
        }
    }
    json_t *o = policy_decision_to_json(pack, d->input->doctor, decision,
                                        policy_set_texts(w->told->policy));
    if (decision->shown != decision->verdict) {
        json_object_set_new(o, "shown", json_string(hr_verdict_name(decision->shown)));
    }
    struct hr_text doc = hr_pack_document(pack);
    json_object_set_new(o, "document", json_stringn(doc.bytes, doc.size));
    if (w->told->answer->clock_wrong) {
        json_object_set_new(o, "clock_wrong", json_true());
    }
    if (w->rules != NULL) {
        lookup_move_rules(o, w->rules);
    }
    if (w->count < DISTINCT_MAX) {
        w->distinct[w->count++] = (struct distinct){pack, decision, json_copy(o)};
    }
    return o;
}

static json_t *
decision_json(struct writing *w, const Hr__Answer__Decision *d, const struct hr_pack *pack,
              const struct hr_decision *decision)
{
    json_t *o = verdict_json(w, d, pack, decision);
    json_object_set_new(o, "decided", json_string(d->entry));
    if (w->rules == NULL) { /* with a doctor's reasons added, `policy decide` takes it again */
        json_t *input = policy_message_to_json(&d->input->base);
        json_object_set_new(input, "pack",
                            json_stringn(hr_pack_id(pack).bytes, hr_pack_id(pack).size));
        json_object_set_new(o, "input", input);
    }
    return o;
}

/* The duties that all packs together demand (policy contract, several packs): each once, those
 * of the strongest pack first.  `duties` of each decision shows which pack demands what. */
static json_t *
united_json(const struct hr_decision *const *decisions, size_t decision_count,
            bool if_recognized)
{
    const struct hr_duty *duties[LOOKUP_PACKS_MAX * HR_DUTIES_MAX];
    json_t *list = json_array();
    size_t count = hr_unite(decisions, decision_count, if_recognized, duties,
                            sizeof duties / sizeof *duties);
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, json_stringn(duties[i]->name.bytes, duties[i]->name.size));
    }
    return list;
}

/* Add the decisions, and what they demand together. */
static void
add_decisions(struct writing *w, size_t row, json_t *o)
{
    const struct lookup_told *t = w->told;
    const struct lookup_again *again = &t->results[row];
    const struct hr_decision *all[LOOKUP_PACKS_MAX];
    json_t *list = json_array();
    for (size_t i = 0; i < again->count; i++) {
        all[i] = &again->decisions[i];
        json_array_append_new(list, decision_json(w, t->answer->results[row]->decisions[i],
                                                  again->packs[i], all[i]));
    }
    json_object_set_new(o, "decisions", list);
    json_object_set_new(o, "obligations",
                        json_pack("{s:o,s:o}", "if_recognized",
                                  united_json(all, again->count, true), "if_repeated",
                                  united_json(all, again->count, false)));
}

/* ---- members ------------------------------------------------------------------------------
 */

enum { KNOWN_FIELDS = 509 };

static void add_members(const ProtobufCMessage *m, const struct answer_member *all, json_t *o);

/* A message inside of the answer, with the members of its own table. */
static json_t *
object_json(const ProtobufCFieldDescriptor *f, const void *value)
{
    const ProtobufCMessage *m =
        f->type != PROTOBUF_C_TYPE_MESSAGE ? NULL : *(const ProtobufCMessage *const *)value;
    const struct answer_object *object = m == NULL ? NULL : answer_object_of(m->descriptor);
    json_t *o = object == NULL ? NULL : json_object();
    if (o != NULL) {
        add_members(m, object->parts[0].members, o);
    }
    return o;
}

/* Find a field by a name from the tables of members.  An answer asks for each one once for
 * every result, so each thread remembers them by the name's address. */
static const ProtobufCFieldDescriptor *
field_named(const ProtobufCMessage *m, const char *name)
{
    static _Thread_local struct known_field {
        const ProtobufCMessageDescriptor *message;
        const char *name;
        const ProtobufCFieldDescriptor *field;
    } known[KNOWN_FIELDS];
    struct known_field *k = &known[(uintptr_t)name % KNOWN_FIELDS];
    if (k->name != name || k->message != m->descriptor) {
        *k = (struct known_field){
            m->descriptor, name,
            protobuf_c_message_descriptor_get_field_by_name(m->descriptor, name)};
    }
    return k->field;
}

static bool
is_empty_text(const ProtobufCMessage *m, const char *name)
{
    const ProtobufCFieldDescriptor *f = field_named(m, name);
    return f->type == PROTOBUF_C_TYPE_STRING && f->label != PROTOBUF_C_LABEL_REPEATED &&
           (*(const char *const *)(const void *)((const char *)m + f->offset))[0] == '\0';
}

static json_t *
field_json(const ProtobufCMessage *m, const char *name, enum answer_form form)
{
    const ProtobufCFieldDescriptor *f = field_named(m, name);
    if (form == ANSWER_PLAIN) {
        return pb_json_field(m, f, object_json);
    }
    int64_t value = *(const int64_t *)(const void *)((const char *)m + f->offset);
    char text[26] = "";
    if (form == ANSWER_COUNT) {
        return value < 0 ? json_null() : json_integer(value);
    }
    if (value != 0) {
        (form == ANSWER_DAY ? charter_date : charter_time_text)(value, text);
    }
    return json_string(text);
}

static bool
is_empty(const json_t *value)
{
    return json_is_null(value) || json_is_false(value) ||
           (json_is_string(value) && json_string_length(value) == 0) ||
           (json_is_array(value) && json_array_size(value) == 0);
}

static bool
is_set(const ProtobufCMessage *m, const char *name)
{
    json_t *value = field_json(m, name, ANSWER_PLAIN);
    bool set = !is_empty(value);
    json_decref(value);
    return set;
}

/* Add the members that come from this message.  NULL: the report was not opened. */
static void
add_members(const ProtobufCMessage *m, const struct answer_member *all, json_t *o)
{
    for (const struct answer_member *a = all; a->name != NULL; a++) {
        if (a->made == NULL && m != NULL && a->when == ANSWER_IF_ANY &&
            is_empty_text(m, a->name)) {
            continue; /* as below, without making a value first */
        }
        json_t *value = a->made != NULL || m == NULL ? NULL : field_json(m, a->name, a->form);
        bool empty = is_empty(value) || (a->when == ANSWER_IF_ANY && json_is_integer(value) &&
                                         json_integer_value(value) == 0);
        if (a->made != NULL || (m == NULL && a->when != ANSWER_OPENED) ||
            (empty && (a->when == ANSWER_IF_ANY || (a->with != NULL && !is_set(m, a->with))))) {
            json_decref(value);
        } else if (m == NULL || (empty && a->when == ANSWER_OR_NULL)) {
            json_decref(value);
            json_object_set_new_nocheck(o, a->name, json_null());
        } else {
            json_object_set_new_nocheck(o, a->name, value);
        }
    }
}

/* ---- the whole ----------------------------------------------------------------------------
 */

static void
add_caveats(const struct caveat_list *caveats, json_t *o)
{
    json_t *list = json_array();
    for (const struct caveat_found *c = caveats->first; c != NULL; c = c->next) {
        const struct caveat_class *k = caveat_class(c->kind);
        json_array_append_new(
            list,
            json_pack("{s:s,s:s,s:b,s:s,s:o*,s:o*,s:s*,s:o*}", "kind", k->name, "severity",
                      caveat_severity_name(k->severity), "against", k->against, "text", c->text,
                      "only_earlier", caveat_is_only_earlier(c->kind) ? json_true() : NULL,
                      "retry", c->retry ? json_true() : NULL, "acknowledge", c->acknowledge,
                      "see_all", c->see_all ? json_true() : NULL));
    }
    json_object_set_new(o, "caveats", list);
}

static void
add_item_state(const struct lookup_told *t, size_t at, json_t *o)
{
    static const char *const names[] = {[ITEM_RESULTS] = "results",
                                        [ITEM_NOTHING_FOUND] = "nothing_found",
                                        [ITEM_NOT_ASKED] = "not_asked",
                                        [ITEM_NOT_UNDERSTOOD] = "not_understood"};
    const char *text;
    enum item_state state = caveat_item_state(t->answer, t->answer->items[at], &text);
    json_object_set_new(o, "state", json_string(names[state]));
    json_object_set_new(o, "state_text", json_string(text));
    add_caveats(&t->items[at], o);
}

static json_t *
result_json(struct writing *w, size_t row)
{
    const struct lookup_told *t = w->told;
    const Hr__Answer__Result *r = t->answer->results[row];
    const struct answer_object *object = answer_object_of(r->base.descriptor);
    const Hr__Report *report = r->row == NULL ? NULL : r->row->report;
    const ProtobufCMessage *const from[ANSWER_PARTS_MAX] = {
        &r->base, report == NULL ? NULL : &report->items[0]->base,
        report == NULL ? NULL : &report->base, report == NULL ? NULL : &r->row->base};
    json_t *o = json_object();
    for (size_t i = 0; i < ANSWER_PARTS_MAX; i++) {
        add_members(from[i], object->parts[i].members, o);
    }
    if (report == NULL && r->examined != 0) {
        json_object_set_new(o, "examined_at", field_json(&r->base, "examined", ANSWER_DAY));
    }
    if (report != NULL && r->row->imaging) {
        json_object_set_new(o, "imaging", imaging_json(report, r->row->refuted));
    }
    json_object_set_new(o, "preselected", json_boolean(lookup_preselected(t, row)));
    add_caveats(&t->results[row].caveats, o);
    add_decisions(w, row, o);
    return o;
}

json_t *
lookup_show_json(const struct lookup_told *t)
{
    unsigned long failures = json_alloc_failures();
    char text[LOOKUP_WARNING_CHARS];
    struct writing w = {.told = t, .rules = t->answer->compact ? json_object() : NULL};
    json_t *o = json_object(), *results = json_array(), *warnings = json_array();
    add_members(&t->answer->base,
                answer_object_of(t->answer->base.descriptor)->parts[0].members, o);
    for (size_t i = 0; i < t->answer->n_results; i++) {
        json_array_append_new(results, result_json(&w, i));
    }
    for (size_t i = 0; i < t->answer->n_warnings; i++) {
        lookup_show_warning(t->answer->warnings[i], text);
        json_array_append_new(warnings, json_string(text));
    }
    for (size_t i = 0; i < t->answer->n_items; i++) {
        add_item_state(t, i, json_array_get(json_object_get(o, "items"), i));
    }
    add_caveats(&t->caveats, o);
    json_object_set_new(o, "results", results);
    json_object_set_new(o, "warnings", warnings);
    if (w.rules != NULL) {
        json_object_set_new(o, "rules", w.rules);
    }
    for (size_t i = 0; i < w.count; i++) {
        json_decref(w.distinct[i].json);
    }
    return json_alloc_checked(o, failures);
}
