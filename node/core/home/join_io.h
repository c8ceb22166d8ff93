/* home/join_io.h: the join files of a data directory, which give the authority its public keys.
 */
#ifndef NODE_HOME_JOIN_IO_H
#define NODE_HOME_JOIN_IO_H

#include "node/core/home/config.h"
#include "node/core/home/home_io.h"
#include "node/core/home/seeds_io.h"

/* Return the address that members dial: `advertise`, or else `listen`.  Returns "" if both are
 * empty or wildcard addresses. */
const char *reach_address(const struct config_network *network);

/* The join file of a network is HOME/join.NETWORK.  If that file is missing, the first network
 * in the configuration uses HOME/join.  The statuses are those of home_io_path. */
MUST_USE enum status join_io_path(const char *home, const struct config *config,
                                  const char *network, char out[HOME_IO_PATH_CHARS]);

/* Write the join file of network `network` with the keys of the newest seed, and return its
 * `path`. A failure writes one line to `error`. */
MUST_USE enum status join_io_write(const char *home, const struct config *config,
                                   const struct config_network *network,
                                   const struct seeds *seeds, char path[HOME_IO_PATH_CHARS],
                                   char error[FILE_ERROR_CHARS]);

#endif
