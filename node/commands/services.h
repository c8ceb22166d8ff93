/* commands/services.h: the prototypes of the functions that live/services.h lists. */
#ifndef NODE_COMMANDS_SERVICES_H
#define NODE_COMMANDS_SERVICES_H

#include "node/commands/cli.h"
#include "node/live/services.h"

#define SERVICE_PROTOTYPE(name, ...) int name(__VA_ARGS__);
SERVICES(SERVICE_PROTOTYPE)
#undef SERVICE_PROTOTYPE

#endif
