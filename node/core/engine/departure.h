/* engine/departure.h: the two ways in which a hospital leaves one of its networks.
 *
 * A network that has removed the hospital stays in config.yaml, and still gets corrections.
 * A network that has closed is deleted from config.yaml.  The store keeps its patients' data
 * and requests, so the engine still opens it for the calls that are `for_deleted`.  It has no
 * gossip, so what those calls append to its logs is neither signed nor sent. */
#ifndef NODE_ENGINE_DEPARTURE_H
#define NODE_ENGINE_DEPARTURE_H

#include "node/core/engine/core.h"

/* Whether the network has removed this hospital, and the hospital no longer publishes to it and
 * remains in another network. */
bool departure_is_complete(const struct network *network);

/* If a call uses the default network, and the hospital has left that network
 * (departure_is_complete), redirect the call to a remaining one. */
void departure_redirect(struct engine *engine, json_t *args);

/* Append the deleted networks to engine->networks, with only their names.  STATUS_TOO_BIG:
 * there are more than ENGINE_NETWORKS_MAX networks in all. */
MUST_USE enum status departure_find_deleted(struct engine *engine);

#endif
