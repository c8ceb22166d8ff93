/* audit/cli/said.h: an audit that goes on after an interruption prints all of its
 * findings, so that its output is whole.  Only if the output goes on in the same file (`>>`),
 * those that stand there already are left out. */
#ifndef NODE_COMMANDS_AUDIT_SAID_H
#define NODE_COMMANDS_AUDIT_SAID_H

#include <stddef.h>
#include <stdint.h>

/* All zero at first. */
struct said {
    size_t count;
    struct said_line {
        uint64_t number; /* sorted by it */
        bool taken;
    } * lines;
};

/* Read the lines that were appended to the output since the first run of this audit, which the
 * file `note` tells, or begin that note. */
void said_open(struct said *s, int output, const char *note);
void said_close(struct said *s);
/* Whether the output has this line; each one counts once. */
bool said_take(struct said *s, const char *line);

#endif
