#include "node/core/engine/fan_out.h"

#include "node/core/charter/hosts.h"
#include "node/core/engine/acting.h"
#include "proto/base.h"

struct branch {
    struct branches *all;
    struct call call;
    struct call_sink sink;
    json_t *objects;
    char *note; /* the handler's last note, which explains a failure; may be NULL */
    int exit_code;
};

struct branches {
    const struct fan_out *rule;
    struct call_sink *caller;
    size_t count, running;
    struct branch at[CONFIG_NETWORKS_MAX];
};

void
fan_out_unite(json_t *all, json_t *objects, const json_t *args)
{
    (void)args;
    JSON_EACH (one, objects) {
        bool is_listed = false;
        JSON_EACH (listed, all) {
            is_listed |=
                json_equal(one, listed) || json_equal(json_object_get(one, "institution"),
                                                      json_object_get(listed, "institution"));
        }
        if (!is_listed) {
            json_array_append_new(all, json_deep_copy(one));
        }
    }
}

void
fan_out_sum(json_t *all, json_t *objects, const json_t *args)
{
    json_t *sum = json_array_get(all, 0), *value;
    const char *name;
    if (sum == NULL) {
        json_array_extend(all, objects);
        return;
    }

    json_object_foreach(json_array_get(objects, 0), name, value)
    {
        json_t *before = json_object_get(sum, name);
        if (json_is_integer(before)) {
            json_integer_set(before, json_integer_value(before) + json_integer_value(value));
        } else if (json_is_array(before)) {
            fan_out_unite(before, value, args);
        } else if (before == NULL || json_is_null(before) || json_is_false(before)) {
            json_object_set(sum, name, value);
        }
    }
}

static void
on_data(void *ctx, struct view json)
{
    const struct branch *branch = ctx;
    json_array_append_new(branch->objects,
                          json_loadb((const char *)json.bytes, json.count, 0, NULL));
}

static void
on_note(void *ctx, struct view json)
{
    struct branch *branch = ctx;
    free(branch->note);
    branch->note = memcpy(xcalloc(1, json.count + 1), json.bytes, json.count);
}

static void
on_done(void *ctx, int exit_code)
{
    struct branch *ended = ctx;
    struct branches *all = ended->all;
    struct call_sink *caller = all->caller;
    ended->exit_code = exit_code;
    if (--all->running > 0) {
        return;
    }

    json_auto_t *answer = json_array();
    const struct branch *failed = NULL;
    for (const struct branch *branch = all->at; branch < all->at + all->count; branch++) {
        const bool reports = all->rule->reports_faults;
        if (reports ? branch->exit_code > exit_code : branch->exit_code < exit_code) {
            exit_code = branch->exit_code;
        }
        if (branch->exit_code < 2 || reports) {
            all->rule->combine(answer, branch->objects, branch->call.args);
        }
        if (branch->exit_code >= 2) {
            failed = branch;
        } else if (reports && branch->note != NULL) {
            caller->note(caller->ctx, text_view(branch->note));
        }
    }

    if (failed != NULL && exit_code < 2) {
        engine_note(caller, CALL_FAILED, "{s:s,s:s}", "what",
                    json_text(failed->call.args, "network"), "why",
                    _("the request FAILED in this network, but succeeded in another; repeat it "
                      "once the following is resolved"));
    }
    if (failed != NULL && failed->note != NULL) {
        caller->note(caller->ctx, text_view(failed->note));
    }
    if (failed == NULL || all->rule->answers_in_part) {
        JSON_EACH (one, answer) {
            engine_json(caller, one);
        }
    }

    caller->done(caller->ctx, failed == NULL ? exit_code : 2);
    for (size_t i = 0; i < all->count; i++) {
        json_decref(all->at[i].call.args);
        json_decref(all->at[i].objects);
        free(all->at[i].note);
    }
    free(all);
}

static void
add_branch(struct branches *all, const struct network *network, const struct call *call,
           const char *named)
{
    const char *member = acting_member(call);
    if (network->charter == NULL || (all->rule->needs_key && network->current_key == NULL) ||
        (member[0] != '\0' &&
         !charter_ever_hosts(network->charter, network->engine->institution, member))) {
        return;
    }
    assert(all->count < CONFIG_NETWORKS_MAX);
    struct branch *branch = &all->at[all->count++];
    *branch = (struct branch){.all = all,
                              .call = {.command = call->command, .args = json_copy(call->args)},
                              .sink = {branch, on_data, on_note, NULL, on_done},
                              .objects = json_array()};
    json_set_text(branch->call.args, "network", network->name);
    json_set_text(branch->call.args, "named_network", named);
}

bool
fan_out_run(struct engine *engine, const struct part_call *row, const struct call *call,
            struct call_sink *sink, fan_out_step *run)
{
    if (row->fan_out == NULL || part_call_networks(row, engine) < 2) {
        return false;
    }

    const char *given = json_text(call->args, "network");
    const char *named = acting_names_network(call->args) ? given : "";
    const struct network *first =
        row->for_deleted ? engine_stored_network(engine, given) : engine_network(engine, given);
    struct branches *all = xmalloc(sizeof *all);
    *all = (struct branches){.rule = row->fan_out, .caller = sink};
    if (first != NULL && (named[0] == '\0' || all->rule->even_if_named)) {
        add_branch(all, first, call, named);
    }

    const bool reaches_others = named[0] == '\0' || all->count > 0;
    for (size_t i = 0; reaches_others && i < part_call_networks(row, engine); i++) {
        if (&engine->networks[i] != first) {
            add_branch(all, &engine->networks[i], call, named);
        }
    }

    const size_t count = all->running = all->count;
    if (count == 0) {
        free(all);
    }

    for (size_t i = 0; i < count; i++) { /* The last branch to finish frees `all`. */
        run(engine, row, &all->at[i].call, &all->at[i].sink);
    }
    return count > 0;
}
