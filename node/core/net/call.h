/* call.h: a command's request to the process that owns the home.
 *
 * A command that needs the owner (DESIGN 3) makes a call.  If a daemon runs, the call is sent
 * over HOME/control (node/core/net/control.h); otherwise the command opens the engine itself.
 * The same handler runs in both cases and answers through the sink.  The command reads the
 * files named on its command line and sends their content as blobs; files that it must write
 * come back as blobs. */
#ifndef NODE_NET_CALL_H
#define NODE_NET_CALL_H

#include <jansson.h>
#include <stddef.h>

#include "proto/view.h"

struct cli;

/* The memory belongs to the caller.  A handler may use it until it calls sink->done. */
struct call {
    const char *command; /* name in the table of commands */
    json_t *args;        /* an object */
    const struct view *blobs;
    size_t blob_count;
    bool hurried; /* do not wait for a daemon that hangs */
};

/* Receives the answer: objects, notes and blobs in any number and order, then `done`, once.
 * A handler may finish after it has returned: the sink is valid until `done`, even if the
 * command has gone.  Each function copies its bytes before it returns. */
struct call_sink {
    void *ctx;
    /* One JSON object of the answer, on one line without its end. */
    void (*data)(void *ctx, struct view json);
    /* Why the call failed, or a warning: a JSON object {"reason": NAME, VALUES...}
     * (reason.h). */
    void (*note)(void *ctx, struct view json);
    void (*blob)(void *ctx, const char *name, struct view bytes);
    void (*done)(void *ctx, int exit_code);
};

/* Let the daemon that answers on HOME/control run the call, or run it in this process if
 * there is none.  Functions that the sink lacks are not missed; notes are then printed. Returns
 * the exit code (commands/caller.c). */
int call_run_sink(struct cli *cli, const struct call *call, struct call_sink *sink);

/* Run the call `command` with `args`, which the function releases (NULL: there is no memory).
 * *out is the last object of the answer, for json_decref, or NULL.  Returns the exit code. */
int call_run_read(struct cli *cli, const char *command, json_t *args, json_t **out);

/* Writes one object of an answer for people.  Its texts are harmless to a terminal: each
 * character that is not printable was replaced (text_show). */
typedef void call_show(struct cli *cli, const json_t *object, void *ctx);

/* Run the call `command` with `args`, which the function releases (NULL: an error was
 * written).  With --json each object of the answer becomes a line; otherwise `show` writes
 * it.  Returns the exit code. */
int call_run_shown(struct cli *cli, const char *command, json_t *args, call_show *show,
                   void *ctx);

/* The same with the content of files. */
int call_run_files(struct cli *cli, const char *command, json_t *args, const struct view *blobs,
                   size_t blob_count, call_show *show, void *ctx);

#endif
