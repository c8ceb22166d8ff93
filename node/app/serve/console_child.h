/* serve/console_child.h: the processes that `huren serve` starts: to answer browsers
 * and laboratory systems, and to take up what waited. */
#ifndef NODE_COMMANDS_CONSOLE_CHILD_H
#define NODE_COMMANDS_CONSOLE_CHILD_H

#include <stdint.h>
#include <sys/types.h>

struct console_child {
    const char *command; /* "console", "mllp" or "import" */
    const char *option;  /* of the command; NULL: none */
    const char *home;
    pid_t pid;        /* 0: it does not run */
    int64_t began_ms; /* when it was started last */
    int64_t next_ms;  /* not started again before this time */
    int64_t pause_ms; /* the last pause before a start */
    int64_t cpu_ms;   /* that its last run used */
};

/* Start it if it does not run and its pause is over.  Call it often.  Returns true
 * when it ended since the last call; *code is its exit code, or minus the signal. */
bool console_child_keep(struct console_child *c, int64_t now_ms, int *code);

/* End it, and wait until it has ended. */
void console_child_end(struct console_child *c);

#endif
