#include "node/live/govern/routes.h"

const struct route govern_routes[] = {{.path = NULL}};
