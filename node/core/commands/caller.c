#include "node/core/commands/caller.h"
#include "node/core/engine/parts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/commands/reasons.h"
#include "node/core/commands/services.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/later.h"
#include "node/core/home/home_io.h"
#include "node/core/home/owner_io.h"
#include "node/core/net/control.h"
#include "node/core/tokens/staff_number.h"
#include "node/core/tokens/token.h"
#include "proto/json/json_printable.h"
#include "proto/memory.h"
#include "proto/words.h"

enum { TURN_MS = 1000, RECEIPT_WAIT_MS = 2000, ERROR_CHARS = 512 };

struct caller {
    struct cli *cli;
    struct engine *engine; /* NULL: the home is not open in this process */
};

/* A sink that passes everything on to `to` or to the terminal, and keeps the exit code. */
struct plain {
    struct cli *cli;
    struct call_sink *to; /* NULL: texts go to cli->out and cli->err */
    bool done;
    int exit_code;
};

static const struct caller_turns *taking_turns; /* NULL: this process serves one person */
static bool stuck;
static thread_local unsigned unanswered_calls;
static thread_local const struct caller *owner; /* the last one that opened a home, or NULL */

unsigned
caller_unanswered_calls(void)
{
    return unanswered_calls;
}

bool
caller_is_stuck(void)
{
    return stuck;
}

void
caller_take_turns(const struct caller_turns *turns)
{
    taking_turns = turns;
}

void
caller_take_turn(void)
{
    if (taking_turns != NULL) {
        taking_turns->enter();
    }
}

const char *
caller_network(void)
{
    return taking_turns != NULL ? taking_turns->network : NULL;
}

void
caller_leave_turn(void)
{
    if (taking_turns != NULL) {
        taking_turns->leave();
    }
}

/* The parts of an answer arrive while other requests are answered.  Each is shown in a turn of
 * its own, since texts are made in the language of whose turn it is. */

static void
plain_data(void *ctx, struct view json)
{
    struct plain *p = ctx;
    caller_take_turn();
    if (p->to != NULL && p->to->data != NULL) {
        p->to->data(p->to->ctx, json);
    }
    caller_leave_turn();
}

/* Did the call fail through the node's own trouble, so that it may succeed later?  The note's
 * status decides if it has one, and otherwise its reason. */
static bool
is_own_trouble(struct view json)
{
    json_auto_t *note = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    const json_int_t st = json_number(note, "status");
    if (st == STATUS_OK) {
        return text_is_any(text_view(json_text(note, "reason")),
                           "no_memory|daemon_hangs|store_failed|not_logged|not_stored|ended");
    }
    return st == STATUS_NO_SPACE || st == STATUS_NO_MEMORY || st == STATUS_IO ||
           st == STATUS_CORRUPT || st == STATUS_BUSY || st == STATUS_UNAVAILABLE;
}

static void
plain_note(void *ctx, struct view json)
{
    struct plain *p = ctx;
    unanswered_calls += is_own_trouble(json);
    caller_take_turn();
    if (p->to != NULL && p->to->note != NULL) {
        p->to->note(p->to->ctx, json);
    } else {
        reason_print(p->cli, json);
    }
    caller_leave_turn();
}

static void
plain_blob(void *ctx, const char *name, struct view bytes)
{
    struct plain *p = ctx;
    caller_take_turn();
    if (p->to != NULL && p->to->blob != NULL) {
        p->to->blob(p->to->ctx, name, bytes);
    }
    caller_leave_turn();
}

static void
plain_done(void *ctx, int exit_code)
{
    struct plain *p = ctx;
    p->done = true;
    p->exit_code = exit_code;
    if (p->to != NULL && p->to->done != NULL) {
        caller_take_turn();
        p->to->done(p->to->ctx, exit_code);
        caller_leave_turn();
    }
}

struct caller *
caller_open(struct cli *cli)
{
    struct caller *c = xcalloc(1, sizeof *c);
    c->cli = cli;
    return c;
}

struct store *
caller_held_store(const char *home)
{
    const bool holds =
        owner != NULL && owner->engine != NULL && strcmp(owner->cli->home, home) == 0;
    return holds ? owner->engine->store : NULL;
}

/* Open the engine, and adopt the documents whose day has come.  `status` needs less of it, and
 * must leave a restored data directory unchanged. */
static enum status
open_here(struct caller *c, const struct call *call, char error[ERROR_CHARS])
{
    if (strcmp(call->command, "status") == 0) {
        TRY(engine_open_for_status(c->cli->home, &c->engine, error, ERROR_CHARS));
        if (c->engine->unclean || !engine_later_is_due(c->engine)) {
            return STATUS_OK;
        }
        engine_close(c->engine);
    }
    TRY(engine_open(c->cli->home, false, NULL, &c->engine, error, ERROR_CHARS));
    engine_later_adopt(c->engine);
    return STATUS_OK;
}

/* Open the home in this process and turn the loop until the call is done. */
static int
run_here(struct caller *c, const struct call *call, struct plain *p, struct call_sink *sink)
{
    char error[ERROR_CHARS] = "";
    if (c->engine == NULL) {
        enum status st = open_here(c, call, error);
        char path[HOME_IO_PATH_CHARS];
        if (st == STATUS_BUSY && home_io_path(c->cli->home, "control", path) == STATUS_OK &&
            control_call(path, call, sink) == STATUS_OK) {
            return p->exit_code; /* a daemon that was starting owns the home and answered */
        }
        if (st != STATUS_OK) {
            return cli_error(c->cli, CLI_TROUBLE, "%s", error);
        }
    }
    owner = c;
    const bool renewed = c->engine->renewed;
    engine_call(c->engine, call, sink);
    /* A call that begins a new exchange log may be refused at once.  The log is signed all the
     * same, or the next command would begin another. */
    if (c->engine->renewed && !renewed) {
        engine_turn(c->engine, 0);
    }
    if (c->engine->for_status) {
        engine_close(c->engine);
        c->engine = NULL;
    }
    while (!p->done && c->engine != NULL && !c->engine->stop) {
        engine_turn(c->engine, TURN_MS);
    }
    if (p->done) {
        return p->exit_code;
    }
    if (c->engine != NULL) { /* closing answers the open call, so its sink must still exist */
        engine_close(c->engine);
        c->engine = NULL;
    }
    return cli_error(c->cli, CLI_TROUBLE,
                     "the store of %s failed; huren audit verify says more", c->cli->home);
}

/* Tell the daemon which token makes the call.  False: a bound token names somebody else. */
static bool
add_token(const struct live_token *token, json_t *args)
{
    json_set_text(args, "token", token->id);
    if (!token->bound) {
        return true;
    }
    const char *person = json_text(args, "person_id");
    if (person[0] != '\0' && !staff_is_same(person, token->name)) {
        return false;
    }
    json_set_text(args, "person_id", token->name);
    return true;
}

static void
add_network(json_t *args)
{
    if (taking_turns != NULL && taking_turns->network != NULL &&
        json_object_get(args, "network") == NULL) {
        /* The name of a log begins with its network. */
        const char *name =
            json_has_text(args, "origin") ? json_text(args, "origin") : taking_turns->network;
        (void)json_object_set_new(args, "network", json_stringn(name, strcspn(name, "/")));
        json_set_flag(args, "default_network", name == taking_turns->network);
    }
}

int
caller_run(struct caller *c, const struct call *call, struct call_sink *sink)
{
    struct plain p = {.cli = c->cli, .to = sink, .exit_code = CLI_TROUBLE};
    struct call_sink own = {&p, plain_data, plain_note, plain_blob, plain_done};
    (void)json_object_del(call->args, "member"); /* No request chooses its own member. */
    if (c->cli->member[0] != '\0' &&
        json_object_set_new(call->args, "member", json_string(c->cli->member)) != 0) {
        return cli_error(c->cli, CLI_TROUBLE, "--member needs the code of a hosted clinic");
    }
    if (c->cli->token != NULL && !add_token(c->cli->token, call->args)) {
        return cli_error(c->cli, CLI_TROUBLE,
                         "this token is bound to another person; use your own token");
    }
    if (call->args == NULL) {
        return cli_error(c->cli, CLI_TROUBLE, "%s", status_text(STATUS_NO_MEMORY));
    }
    /* The owner of the home answers in the language of this command. */
    (void)json_object_set_new(call->args, "lang", json_string(words_english() ? "en" : "zh"));
    add_network(call->args);
    if (c->engine != NULL) {
        return run_here(c, call, &p, &own);
    }
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    if (home_io_path(c->cli->home, "control", path) != STATUS_OK) {
        return cli_error(c->cli, CLI_TROUBLE, "the data directory %s: its path is too long",
                         c->cli->home);
    }
    struct call mine = *call;
    mine.hurried = taking_turns != NULL && taking_turns->hurried;
    caller_leave_turn();
    enum status st = control_call(path, &mine, &own);
    caller_take_turn();
    stuck = st == STATUS_BUSY;
    unanswered_calls += st == STATUS_BUSY || st == STATUS_UNAVAILABLE || st == STATUS_IO;
    switch ((int)st) {
    case STATUS_OK:
        return p.exit_code;
    case STATUS_UNAVAILABLE:
        return taking_turns != NULL
                   ? cli_error(c->cli, CLI_TROUBLE, "this node is not running now; try again")
                   : run_here(c, call, &p, &own);
    case STATUS_BUSY:
        return cli_error(c->cli, CLI_TROUBLE,
                         "this node does not answer now; what was asked may still be done, so "
                         "look before you try again");
    case STATUS_UNSUPPORTED:
        return cli_error(
            c->cli, CLI_TROUBLE,
            "the daemon of %s is of an older version of huren: end it and start it "
            "again with huren serve; nothing was done",
            c->cli->home);
    case STATUS_NEWER:
        return cli_error(
            c->cli, CLI_TROUBLE,
            "the daemon of %s is of a newer version of huren: use the program that "
            "started it; nothing was done",
            c->cli->home);
    case STATUS_IO:
        if (owner_io_may_run(c->cli->home, error) == STATUS_IO) {
            return cli_error(c->cli, CLI_TROUBLE, "%s", error);
        }
        return cli_error(c->cli, CLI_TROUBLE,
                         "the connection to the daemon of %s was lost; what was asked may have "
                         "been done: look with huren status",
                         c->cli->home);
    default:
        return cli_error(c->cli, CLI_TROUBLE, "the daemon of %s: %s", c->cli->home,
                         status_text(st));
    }
}

void
caller_close(struct caller *c)
{
    if (c != NULL && c->engine != NULL) {
        int64_t until = net_time_ms() + RECEIPT_WAIT_MS;
        while (parts_owe(c->engine) && net_time_ms() < until) {
            engine_turn(c->engine, 50);
        }
        engine_close(c->engine);
    }
    owner = owner == c ? NULL : owner;
    free(c);
}

int
call_run_sink(struct cli *cli, const struct call *call, struct call_sink *sink)
{
    struct caller *c = caller_open(cli);
    int exit_code = caller_run(c, call, sink);
    caller_close(c);
    return exit_code;
}

/* ---- answers for people ---- */

struct shown {
    struct cli *cli;
    call_show *show;
    void *ctx;
};

static void
shown_data(void *ctx, struct view json)
{
    struct shown *s = ctx;
    if (s->cli->json && s->cli->answers == NULL) {
        fwrite(json.bytes, 1, json.count, s->cli->out);
        fputc('\n', s->cli->out);
        return;
    }
    json_t *o = json_loadb((const char *)json.bytes, json.count, JSON_ALLOW_NUL, NULL);
    if (s->cli->answers != NULL) {
        (void)json_array_append_new(s->cli->answers, o);
        return;
    }
    json_t *clean = json_printable(o);
    if (clean == NULL) {
        cli_error(s->cli, CLI_TROUBLE, "%s", status_text(STATUS_NO_MEMORY));
    } else {
        s->show(s->cli, clean, s->ctx);
    }
    json_decref(clean);
    json_decref(o);
    fflush(s->cli->out);
}

void
call_keep_last(void *ctx, struct view json)
{
    json_t **last = ctx;
    json_decref(*last);
    *last = json_loadb((const char *)json.bytes, json.count, JSON_ALLOW_NUL, NULL);
}

int
call_run_read(struct cli *cli, const char *command, json_t *args, json_t **out)
{
    struct call_sink sink = {.ctx = out, .data = call_keep_last};
    struct call call = {.command = command, .args = args};
    *out = NULL;
    int exit_code = args == NULL ? CLI_TROUBLE : call_run_sink(cli, &call, &sink);
    json_decref(args);
    return exit_code;
}

int
call_run_shown(struct cli *cli, const char *command, json_t *args, call_show *show, void *ctx)
{
    return call_run_files(cli, command, args, NULL, 0, show, ctx);
}

int
call_run_files(struct cli *cli, const char *command, json_t *args, const struct view *blobs,
               size_t blob_count, call_show *show, void *ctx)
{
    struct shown s = {cli, show, ctx};
    struct call_sink sink = {.ctx = &s, .data = shown_data};
    struct call call = {
        .command = command, .args = args, .blobs = blobs, .blob_count = blob_count};
    int exit_code = args == NULL ? CLI_TROUBLE : call_run_sink(cli, &call, &sink);
    json_decref(args);
    return exit_code;
}

static void
shown_blob(void *ctx, const char *name, struct view bytes)
{
    const struct shown *s = ctx;
    (void)name;
    (void)fwrite(bytes.bytes, 1, bytes.count, s->cli->bytes);
}

int
service_rpc(struct cli *cli, const char *name, json_t *args)
{
    struct shown s = {.cli = cli};
    struct call_sink sink = {.ctx = &s, .data = shown_data, .blob = shown_blob};
    return call_run_sink(cli, &(struct call){.command = name, .args = args}, &sink);
}
