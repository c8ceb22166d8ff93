/* demo/cli/stage.h: the nodes of the demo, and the commands that run at them.
 *
 * The working directory is the demo's.  After the first failure or signal, no further command
 * runs and no daemon starts, so a script need not test each step. */
#ifndef NODE_DEMO_CLI_STAGE_H
#define NODE_DEMO_CLI_STAGE_H

#include <sys/types.h>

#include "node/app/demo/samples.h"
#include "node/core/commands/cli.h"
#include "node/core/home/home_io.h"

/* The first STAGE_NODES run as daemons.  The others exchange by USB drive, and never run. */
enum stage_node { H1, H2, H3, AUTHORITY, USB_COUNTY, USB_TOWNSHIP, USB_AUTHORITY };
enum { STAGE_NODES = AUTHORITY + 1 };
extern const char *const stage_names[];

struct stage {
    struct cli *cli;
    char directory[HOME_IO_PATH_CHARS / 2]; /* an absolute path */
    bool kept;                              /* the daemons outlive this process */
    /* stage_show omits the output of a step that ends as expected; see stage_expect. */
    bool brief;
    bool is_output_shown; /* The tour has printed all that the last command said. */
    bool failed;
    unsigned steps; /* the number of the last heading printed */
    FILE *tour;     /* where the steps are printed: the command's output, or tour.txt */
    int64_t now_s;
    pid_t daemons[STAGE_NODES]; /* 0 for a node that is not running */
    char *said;                 /* the output of the last command */
};

#define STAGE_INDENT "    " /* before each line of a command's output */

/* This stands for a blank at which stage_print_command may continue on the next line. */
#define STAGE_BREAK "\t"

#define ARGS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Install handlers so that SIGINT, SIGTERM, SIGHUP and SIGPIPE end the demo cleanly. */
void stage_catch_signals(void);
bool stage_is_interrupted(void);
/* Whether no step has failed and no signal has arrived. */
bool stage_is_well(const struct stage *stage);
void stage_fail(struct stage *stage, const char *what, const char *why);

/* Replace the progress line, which a terminal shows while the steps are written to a file. */
void stage_progress(struct stage *stage, const char *text);
void stage_heading(struct stage *stage, const char *text);
void stage_tell(struct stage *stage, const char *text);
/* Print a line for the shell.  Where it is too wide, it continues after a backslash. */
__attribute__((format(printf, 2, 3))) void stage_print_command(const struct stage *stage,
                                                               const char *format, ...);
/* Whether the steps are printed to a terminal, and not into a file or a pipe. */
bool stage_is_at_terminal(const struct stage *stage);
void stage_write(struct stage *stage, const char *file, demo_sample *sample);

/* Run and show a command, with its output unless the tour is brief.  Unless it ends with
 * `exit_code`, the output is shown in any case and the demo fails. */
void stage_show(struct stage *stage, enum stage_node node, int exit_code,
                const char *const *args);
/* Like stage_show, but even a brief tour shows all of the output. */
void stage_show_whole(struct stage *stage, enum stage_node node, int exit_code,
                      const char *const *args);
/* Like stage_show, for a supporting step that must succeed and that a brief tour does not
 * show. */
void stage_prepare(struct stage *stage, enum stage_node node, const char *const *args);
/* Fail the demo unless the last command printed `text`.  If its output was omitted, show the
 * matching line. */
void stage_expect(struct stage *stage, const char *text);
/* Run a command silently with --json and return its first object, which the caller releases.
 * Return NULL if the demo has failed. */
json_t *stage_ask(struct stage *stage, enum stage_node node, const char *const *args);
/* Like stage_ask, but discard the answer. */
void stage_do(struct stage *stage, enum stage_node node, const char *const *args);
/* Run a command with --json until `holds` accepts its first object.  The demo fails if that
 * takes more than three minutes. */
void stage_wait(struct stage *stage, enum stage_node node, const char *const *args,
                bool (*holds)(const json_t *answer, const void *ctx), const void *ctx);

void stage_start(struct stage *stage, enum stage_node node);
/* Stop a node's daemon and wait for it, even after the demo has failed. */
void stage_stop(struct stage *stage, enum stage_node node);

#endif
