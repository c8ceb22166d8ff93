/* rules/daemon/quality_task.h: the task `quality`, which names the hospitals without a quality
 * assessment, and the members of consortia that are outside the duty to recognize (duty.h).
 * An ordinary member learns only of its own missing assessment and its clinics'; the authority,
 * which can act, learns of all. */
#ifndef NODE_RULES_DAEMON_QUALITY_TASK_H
#define NODE_RULES_DAEMON_QUALITY_TASK_H

#include "node/core/engine/core.h"

/* Raise one warning for each combination of causes, so that each member is named once. */
MUST_USE enum status quality_task_raise(const struct network *network, json_t *status);

#endif
