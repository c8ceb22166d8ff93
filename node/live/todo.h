/* live/todo.h: what needs a person, worst first, from what `huren status` tells.
 *
 * `huren todo` prints this list, and the operator's first page shows it.  Whatever is added to
 * the status and wants attention gets a line in todo.c.  Texts are in the present language.
 * Pure. */
#ifndef NODE_LIVE_TODO_H
#define NODE_LIVE_TODO_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* The list as [{level, kind, network, about, since, text, command}], for a status as
 * `huren --json status` prints it:
 *   level    now: patients or the network may come to harm; soon; watch: it may mend itself
 *   kind     one word for programs
 *   about    the institution, log or pack concerned; "" for this node
 *   since    a time, "" if it is not known
 *   command  what mends it or shows more, ready to be typed but for words in capitals, or ""
 *   advice   true, or absent: the line does not change the exit code of `todo` and `doctor`
 *
 * A new reference; NULL when memory is short. */
json_t *todo_list(const json_t *status, int64_t now_s);

/* Is any line of the list more than advice? */
bool todo_needs_person(const json_t *list);

/* Seconds since a time of the status; INT64_MAX if it is not known. */
int64_t todo_age_s(const char *time, int64_t now_s);

#endif
