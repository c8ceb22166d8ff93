/* engine/lost_keys.c: replaces the keys of a node whose backup is older than its last rotation.
 *
 * The authority never lists retired keys again, so the restored join file is of no use.  The
 * new keys have no effect until the authority has confirmed and listed them. */
#include "proto/base.h"

#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"
#include "node/core/home/join_io.h"

enum { LOOK_MS = 1000, RETRY_MS = 60000 };

extern const struct part engine_lost_keys_part;

/* Does the members document list a successor of our newest keys? */
static bool
newest_keys_are_retired(const struct network *network)
{
    const Hr__MemberRow *us = charter_member(network->charter, network->engine->institution);
    const uint8_t *newest = network->generations[network->generation_count - 1].log.public_key;
    for (size_t i = 0; us != NULL && i + 1 < us->n_keys; i++) {
        if (memcmp(us->keys[i]->log.data, newest, KEY_BYTES) == 0) {
            return true;
        }
    }
    return false;
}

static enum status
make_new_keys(struct engine *engine, char error[FILE_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    struct seeds seeds = engine->seeds;
    enum status st = seeds_io_add(engine->path, engine->institution,
                                  config_passphrase(engine->config), &seeds, error);
    for (size_t i = 0; i < engine->config->network_count; i++) {
        THEN(st, join_io_write(engine->path, engine->config, &engine->config->networks[i],
                               &seeds, path, error));
    }
    seeds_io_wipe(&seeds);
    engine_keys_read(engine);
    return st;
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    int64_t *next_ms = engine_state(engine, &engine_lost_keys_part);
    if (!engine->restored || now_ms < *next_ms) {
        return;
    }

    *next_ms = now_ms + LOOK_MS;
    for (size_t i = 0; i < engine->network_count; i++) {
        char error[FILE_ERROR_CHARS];
        if (!newest_keys_are_retired(&engine->networks[i]) ||
            seeds_io_is_more(engine->path, engine->seeds.count)) {
            continue;
        }
        if (make_new_keys(engine, error) == STATUS_OK) {
            engine_warn(engine,
                        "the backup lacks the keys of the last rotation, so the node has "
                        "made new ones; see huren todo");
        } else {
            engine_warn(engine, "%s", error);
            *next_ms = now_ms + RETRY_MS;
        }
    }
}

const struct part engine_lost_keys_part = {.state_bytes = sizeof(int64_t), .tick = on_tick};
