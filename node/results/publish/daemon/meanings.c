#include "node/results/publish/daemon/meanings.h"

#include "proto/base.h"

#include "node/core/engine/parts.h"
#include "node/core/home/codemap_io.h"
#include "node/core/upgrade/copies.h"
#include "node/results/publish/readings.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/kv.h"

enum { EDITION_MIXED = 1, RESEND_S = 30 * DAY_S };
static const char settled_name[] = "settled", mappings_name[] = "settled mappings",
                  resend_name[] = "resend";

/* The cached hash of the code map, recomputed only when its file changes. */
struct known_map {
    struct file_seen seen;
    uint64_t edition;
};

extern const struct part engine_meanings_part;

static uint64_t
hash_sensitive_items(const struct network *network)
{
    struct charter_settings policy = {0};
    uint64_t sum = 0;
    if (network->charter != NULL) {
        charter_settings(network->charter, &policy);
    }
    for (size_t i = 0; i < policy.sensitive_count; i++) {
        struct hash hash;
        sha256_2(text_view(""), text_view(policy.sensitive[i]), &hash);
        sum += get_be64(hash.bytes);
    }
    return sum;
}

enum status
meanings_read(const struct network *network, struct store_txn *txn, struct meanings *out)
{
    struct known_map *map = engine_state(network->engine, &engine_meanings_part);
    char path[HOME_IO_PATH_CHARS];
    uint64_t settled, settled_mappings, changes, resend_until_s, updated_s;
    TRY(home_io_path(network->engine->path, "codemap.csv", path));
    if (file_changed(path, &map->seen) || map->edition == 0) {
        map->edition = codemap_edition(network->engine->path);
    }

    TRY(store_kv_get_u64(txn, SPACE_MEANINGS, text_view(network->name), text_view(settled_name),
                         &settled));
    TRY(store_kv_get_u64(txn, SPACE_MEANINGS, text_view(network->name), text_view(resend_name),
                         &resend_until_s));
    TRY(store_kv_get_u64(txn, SPACE_MEANINGS, text_view(network->name),
                         text_view(mappings_name), &settled_mappings));
    TRY(store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(UPDATED_NAME), &updated_s));
    TRY(readings_table_changes(txn, network->name, &changes));

    const uint64_t mappings = (map->edition + hash_sensitive_items(network)) >> 12;
    const bool is_changed = settled != 0 && settled / 2 != mappings + changes;
    *out =
        (struct meanings){.edition = mappings + changes,
                          .mappings = mappings,
                          .updated_s = updated_s,
                          .is_unused = settled == 0,
                          .is_changed = is_changed,
                          .is_remapped = is_changed && settled_mappings != mappings,
                          .is_assumed = settled % 2 == 1,
                          .awaits_resending = (int64_t)resend_until_s > engine_now_ms() / 1000};
    return STATUS_OK;
}

enum status
meanings_settle(const struct network *network, struct store_txn *txn,
                const struct meanings *agreed, bool is_assumed)
{
    const uint64_t edition = agreed->edition != 0 ? agreed->edition : EDITION_MIXED;
    TRY(store_kv_put_u64(txn, SPACE_MEANINGS, text_view(network->name),
                         text_view(mappings_name), agreed->mappings));
    return store_kv_put_u64(txn, SPACE_MEANINGS, text_view(network->name),
                            text_view(settled_name), 2 * edition + is_assumed);
}

enum status
meanings_await_resending(const struct network *network, struct store_txn *txn, bool awaits)
{
    return store_kv_put_u64(txn, SPACE_MEANINGS, text_view(network->name),
                            text_view(resend_name),
                            awaits ? (uint64_t)engine_now_ms() / 1000 + RESEND_S : 0);
}

enum status
meanings_note_use(const struct network *network, struct store_txn *txn)
{
    struct meanings meanings;
    TRY(meanings_read(network, txn, &meanings));
    if (!meanings.is_unused && !meanings.is_changed) {
        return STATUS_OK;
    }

    meanings.edition = meanings.is_changed ? EDITION_MIXED : meanings.edition;
    meanings.mappings = meanings.is_remapped ? EDITION_MIXED : meanings.mappings;
    return meanings_settle(network, txn, &meanings, false);
}

const struct part engine_meanings_part = {.state_bytes = sizeof(struct known_map)};
