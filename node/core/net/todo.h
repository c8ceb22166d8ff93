/* net/todo.h: the warnings of a node's status as one list, the most urgent first.
 *
 * Features raise the warnings themselves (engine/warnings.h).  Pure. */
#ifndef NODE_LIVE_TODO_H
#define NODE_LIVE_TODO_H

#include <jansson.h>

/* Return [{level, kind, network, about, since, text, command, advice}], sorted by level and
 * then by age, except that urgent calls to physicians come first.
 * The list is a new reference. */
json_t *todo_list(const json_t *status);

/* Append a problem that only a client can see, such as a process that hangs. */
void todo_add_urgent(json_t *list, const char *kind, const char *about, const char *text,
                     const char *command);

/* Is any line of the list more than advice? */
bool todo_needs_person(const json_t *list);

#endif
