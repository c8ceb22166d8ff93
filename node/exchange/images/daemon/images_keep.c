/* images/daemon/images_keep.c: tracks the copying of another hospital's images into the local
 * PACS, and logs the hash of each stored instance.  The PACS worker process does the copying
 * (images/cli/pacs_copy.c).
 *
 * The RPCs "images-keep" with {origin, leaf, number, step?, person_id?} and "images-kept" with
 * {task} both return {task, done, total, state, owner?, missing?}.  The worker reports those
 * members, and optionally `hash`, by the RPC "images-stored". */
#include "proto/base.h"
#include <sodium.h>

#include "node/core/engine/parts.h"
#include "node/exchange/images/daemon/images.h"
#include "node/exchange/images/daemon/viewings.h"
#include "node/exchange/lookup/daemon/stated.h"

enum { TASKS_MAX = 32, STATE_CHARS = 32 };

struct task {
    uint64_t id; /* 0 if this slot is free */
    struct network *network;
    char origin[ORIGIN_CHARS_MAX + 1], institution[INSTITUTION_CHARS_MAX + 1];
    uint64_t leaf;
    uint32_t done, total;
    int64_t told_ms;         /* when `state` was last set */
    char state[STATE_CHARS]; /* "copying" or a final state, which wording_copy explains */
    json_t *owner, *missing;
    struct call_sink *sink; /* the waiting "images-keep" RPC, or NULL once it is answered */
};

struct images_tasks {
    struct task at[TASKS_MAX];
    uint64_t last;
};

/* The pending log entry for an instance that was sent to the local PACS. */
struct storing {
    struct task task;
    struct hash hash;
    struct call_sink *sink;
    struct job job;
};

static struct task *
find_task(struct engine *engine, const json_t *args)
{
    uint64_t id = (uint64_t)json_number(args, "task");
    for (size_t i = 0; images_of(engine)->images_tasks != NULL && id != 0 && i < TASKS_MAX;
         i++) {
        if (images_of(engine)->images_tasks->at[i].id == id) {
            return &images_of(engine)->images_tasks->at[i];
        }
    }
    return NULL;
}

static bool
runs(const struct task *task)
{
    return strcmp(task->state, "copying") == 0;
}

/* Answer an RPC with the task's progress.  The exit code is 1 if the task has failed. */
static void
answer_task(const struct task *task, struct call_sink *sink)
{
    engine_answer(sink,
                  json_pack("{s:I,s:I,s:I,s:s,s:O*,s:O*}", "task", (json_int_t)task->id, "done",
                            (json_int_t)task->done, "total", (json_int_t)task->total, "state",
                            task->state, "owner", task->owner, "missing", task->missing));
    bool well = text_lists(text_view("copying,checked,done"), text_view(task->state));
    sink->done(sink->ctx, well ? 0 : 1);
}

static void
set_state(struct task *task, const char *state)
{
    struct call_sink *sink = task->sink;
    snprintf(task->state, sizeof task->state, "%s", state);
    task->told_ms = net_time_ms();
    task->sink = NULL;
    if (sink != NULL) {
        answer_task(task, sink);
    }
}

static void
task_free(struct task *task)
{
    set_state(task, images_reason_name(IMAGES_CLOSED));
    json_decref(task->owner);
    json_decref(task->missing);
    *task = (struct task){0};
}

uint64_t
engine_images_keep(struct network *network, const char *origin, uint64_t leaf,
                   const char *institution, struct call_sink *sink)
{
    struct engine *engine = network->engine;
    if (images_of(engine)->images_tasks == NULL) {
        images_of(engine)->images_tasks = xcalloc(1, sizeof *images_of(engine)->images_tasks);
    }

    struct images_tasks *all = images_of(engine)->images_tasks;
    struct task *task =
        NULL; /* the slot to use: a free one, or else the oldest finished task */
    for (struct task *at = all->at; at < all->at + TASKS_MAX; at++) {
        task = !runs(at) && (task == NULL || at->id < task->id) ? at : task;
    }
    if (task == NULL) {
        return 0;
    }

    task_free(task);
    *task = (struct task){.id = ++all->last,
                          .network = network,
                          .leaf = leaf,
                          .state = "copying",
                          .told_ms = net_time_ms(),
                          .sink = sink};
    snprintf(task->origin, sizeof task->origin, "%s", origin);
    snprintf(task->institution, sizeof task->institution, "%s", institution);
    return task->id;
}

bool
engine_images_copying(const struct network *network, const char *origin, uint64_t leaf)
{
    const struct images_tasks *all = images_of(network->engine)->images_tasks;
    for (size_t i = 0; all != NULL && i < TASKS_MAX; i++) {
        const struct task *task = &all->at[i];
        if (task->network == network && task->leaf == leaf &&
            strcmp(task->origin, origin) == 0 && runs(task)) {
            return true;
        }
    }
    return false;
}

void
engine_images_kept_call(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    const struct task *task = find_task(engine, call->args);
    answer_task(task == NULL ? &(struct task){.state = "closed"} : task, sink);
}

static enum status
write_stored(struct store_txn *txn, void *ctx)
{
    const struct storing *storing = ctx;
    const struct viewing viewing =
        viewing_of(storing->task.network, storing->task.institution, storing->task.origin,
                   storing->task.leaf, &storing->hash);
    return viewing_write(&viewing, txn, OPENED_IMAGE_KEPT, NULL);
}

static void
stored(void *ctx, enum status st)
{
    struct storing *storing = ctx;
    storing->sink->done(storing->sink->ctx, st == STATUS_OK ? 0 : 2);
    free(storing);
}

void
engine_images_stored_call(struct engine *engine, const struct call *call,
                          struct call_sink *sink)
{
    struct task *task = find_task(engine, call->args);
    const char *hash = json_string_value(json_object_get(call->args, "hash"));
    struct storing *storing = task == NULL || hash == NULL ? NULL : xcalloc(1, sizeof *storing);
    size_t bytes = 0;
    if (task != NULL) {
        task->done = (uint32_t)json_number(call->args, "done");
        task->total = (uint32_t)json_number(call->args, "total");
        json_decref(task->owner);
        json_decref(task->missing);
        task->owner = json_deep_copy(json_object_get(call->args, "owner"));
        task->missing = json_deep_copy(json_object_get(call->args, "missing"));
        set_state(task, json_text(call->args, "state"));
    }
    if (storing == NULL || sodium_hex2bin(storing->hash.bytes, HASH_BYTES, hash, strlen(hash),
                                          NULL, &bytes, NULL) != 0) {
        free(storing);
        sink->done(sink->ctx, task == NULL ? 2 : 0);
        return;
    }

    storing->task = *task;
    storing->sink = sink;
    engine_write(engine, &storing->job, STORE_EXCHANGE, 1024, write_stored, stored, storing);
}

/* Fail each running task whose worker has reported no progress for too long. */
static void
on_tick(struct engine *engine, int64_t now_ms)
{
    (void)now_ms;
    for (size_t i = 0; images_of(engine)->images_tasks != NULL && i < TASKS_MAX; i++) {
        struct task *task = &images_of(engine)->images_tasks->at[i];
        int64_t patience_ms = task->sink != NULL ? 2 * IMAGES_WAIT_MS : IMAGES_FRESH_MS;
        if (runs(task) && net_time_ms() - task->told_ms > patience_ms) {
            set_state(task, images_reason_name(IMAGES_SILENT));
        }
    }
}

static void
on_close(struct engine *engine)
{
    for (size_t i = 0; images_of(engine)->images_tasks != NULL && i < TASKS_MAX; i++) {
        task_free(&images_of(engine)->images_tasks->at[i]);
    }
    free(images_of(engine)->images_tasks);
    images_of(engine)->images_tasks = NULL;
}

const struct part engine_images_keep_part = {
    .state_bytes = sizeof(struct images_state), .close = on_close, .tick = on_tick};
