/* paths.h: the paths that a hosted clinic's token may use.  Every other path is closed to it,
 * whatever its roles, until somebody has made sure that it keeps members apart.  Pure. */
#ifndef NODE_LIVE_CLINIC_PATHS_H
#define NODE_LIVE_CLINIC_PATHS_H

bool clinic_may_use(const char *path);

#endif
