#include "node/live/office/routes.h"

const struct route office_routes[] = {{.path = NULL}};
