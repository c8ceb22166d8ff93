/* engine/warnings.h: how a feature tells the operator that something needs attention.
 *
 * A feature raises its warnings from its `status` or `network_status` hook, for as long as the
 * condition holds.  They become the list `warnings` of the status, which `huren status`, `todo`
 * and `doctor`, the alarms, the metrics and the operator's page all read (net/todo.h). */
#ifndef NODE_ENGINE_WARNINGS_H
#define NODE_ENGINE_WARNINGS_H

#include "proto/base.h"

#include "node/core/charter/charter.h"

enum { WARNING_COMMAND_CHARS = 300 };

enum warning_level {
    WARNING_NOW,  /* Patients or the network may come to harm. */
    WARNING_SOON, /* Somebody has to act, but not at night. */
    WARNING_WATCH /* It may resolve itself, so no alarm is sent. */
};

/* Only `level` and `kind` are required.  The strings are copied. */
struct warning {
    enum warning_level level;
    const char *kind;    /* One stable word for programs. */
    const char *about;   /* The member, log or source.  With `kind` it identifies an alarm. */
    int64_t since_s;     /* When the condition began, in Unix seconds. */
    const char *command; /* The command that fixes the problem or shows more. */
    bool advice;         /* The warning does not change the exit code of `todo` and `doctor`. */
    bool in_alarms;      /* Programs also expect this kind in a network's list `alarms`. */
};

/* Add a warning to `status`, the object that the hook was given.  The caller translates
 * `format`.  The text is sent to chat groups and by mail, so it must not identify a patient. */
__attribute__((format(printf, 3, 4))) void warning_raise(json_t *status, struct warning warning,
                                                         const char *format, ...);

/* Warn that `what` could not be read, so that its missing warnings are not taken as good news.
 */
void warning_unreadable(json_t *status, const char *what);

/* The name of a member for the text of a warning, or else its code.  `charter` may be NULL. */
const char *warning_member_name(const struct charter *charter, const char *institution);

#endif
