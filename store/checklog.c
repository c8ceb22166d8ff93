#include "store/checklog.h"

#include <sodium.h>
#include <string.h>

#include "crypto/tlog/tile.h"
#include "proto/words.h"
#include "store/tiles.h"

/* Tiles looked at in one transaction: some milliseconds (L2). */
enum { TILES_AT_ONCE = 64 };

/* ---- index rows of entries ---- */

/* The sum guards against damage, and not against an attacker, so the hash needs no secret. */
uint64_t
check_key_hash(struct view key)
{
    static const uint8_t no_secret[crypto_shorthash_KEYBYTES];
    uint8_t hash[crypto_shorthash_BYTES];

    (void)crypto_shorthash(hash, key.bytes, key.count, no_secret);
    return get_be64(hash);
}

static enum status
expect_row(struct check *c, struct store_txn *t, uint32_t id, uint64_t leaf,
           const uint8_t handle[TOKEN_BYTES])
{
    uint8_t key[STORE_HANDLE_KEY_BYTES];
    struct view value;
    enum status st;

    memcpy(key, handle, TOKEN_BYTES);
    leaf_key(key + TOKEN_BYTES, id, leaf);
    c->expected_rows++;
    if (c->options->is_unwritten) {
        c->index_sum += check_key_hash(view_of(key, sizeof key));
        return STATUS_OK;
    }
    st = raw_get(t, DB_HANDLES, view_of(key, sizeof key), &value);
    if (is_damage(st)) {
        check_report(c, "index", leaf, _("the index row of an entry is missing"));
        return STATUS_OK;
    }
    return st;
}

static enum status
check_handles(struct check *c, struct store_txn *t, const struct store_log *log, uint64_t from,
              const struct view *entries, size_t count)
{
    const struct store_options *o = &c->s->options;
    uint8_t handle[TOKEN_BYTES];
    struct store_own own;
    enum status st = STATUS_OK;

    for (size_t i = 0; i < count && st == STATUS_OK; i++) {
        uint64_t leaf = from + i;
        if (leaf >= c->indexed[log->id]) {
            break;
        }
        if (o->handle_of != NULL &&
            o->handle_of(view_of(c->origin, c->origin_chars), entries[i], handle)) {
            st = expect_row(c, t, log->id, leaf, handle);
        }
        if (st == STATUS_OK && (log->flags & STORE_LOG_OWN) != 0) {
            st = store_own_get(t, log->id, leaf, &own);
            if (st == STATUS_OK) {
                st = expect_row(c, t, log->id, leaf, own.report);
            } else if (st == STATUS_NOT_FOUND || st == STATUS_CORRUPT) {
                st = STATUS_OK; /* The damage is reported when all own rows are read. */
            }
        }
    }
    return st;
}

/* ---- entries and tiles ---- */

/* Compare the leaf hashes of a level-0 tile with the entries. */
static enum status
check_entries(struct check *c, struct store_txn **txn, const struct store_log *log,
              uint64_t tile)
{
    struct store_txn *t = *txn;
    struct view entries[TILE_HASHES];
    uint64_t from = tile * TILE_HASHES, size = c->size[log->id];
    size_t count = size - from < TILE_HASHES ? (size_t)(size - from) : TILE_HASHES, got;
    enum status st = store_entries_get(t, log->id, from, count, entries, &got);
    uint8_t key[STORE_LEAF_KEY_BYTES];
    uintptr_t page = 0;

    if (st == STATUS_IO && from < c->archived_to) {
        check_report(c, "archive", from,
                     _("a file of the archive is missing or damaged; see huren help archive"));
        return STATUS_OK;
    }
    for (size_t i = 0; i < got && st == STATUS_OK; i++) {
        if (from + i < c->archived_to) {
            continue;
        }
        leaf_key(key, log->id, from + i);
        st = check_descent(t, DB_ENTRIES, view_of(key, sizeof key), entries[i].bytes, &page);
    }
    if (st == STATUS_OK && got == count) {
        c->totals.entries += count;
        for (size_t i = 0; i < count && c->options->entry != NULL; i++) {
            c->options->entry(c->options->context, t, log, from + i, entries[i]);
        }
        return check_handles(c, t, log, from, entries, count);
    }
    if (st != STATUS_OK && !is_damage(st)) {
        return st;
    }
    for (size_t i = 0; i < count; i++) { /* Find the damaged ones.  Each is read in a new */
        /* transaction: LMDB stops one that met a damaged page. */
        store_abort(*txn);
        if ((st = store_begin_read(c->s, txn)) != STATUS_OK) {
            return st;
        }
        st = store_entry_get(*txn, log->id, from + i, &entries[0]);
        if (st == STATUS_OK) {
            c->totals.entries++;
        } else if (is_damage(st)) {
            check_report(c, "entry", from + i,
                         _("entry is missing or differs from its leaf hash"));
        } else {
            return st;
        }
    }
    return STATUS_OK;
}

/* Check the inner nodes of a tile against its hashes, and its root against the level above. */
static enum status
check_tile(struct check *c, struct store_txn *t, uint32_t id, unsigned level, uint64_t index)
{
    unsigned width = tile_width(level, index, c->size[id]), at = 0, row_width;
    struct tiles_reader reader = {.t = t, .log = id};
    struct tile_view tile;
    struct hash hash, above[TILE_HASHES / 2];
    enum status st = tiles_view_checked(t, id, level, index, &tile);

    if (st == STATUS_OK && tile.width < width) {
        st = STATUS_CORRUPT;
    }
    if (st != STATUS_OK) {
        if (is_damage(st)) {
            check_report_tile(c, level, index,
                              _("tile is missing, damaged or of another size"));
            return STATUS_OK;
        }
        return st;
    }
    c->totals.tiles++;
    for (row_width = tile.width; row_width > 1; at += row_width, row_width /= 2) {
        tree_node_hashes(&tile.nodes[at], row_width / 2, above);
        if (memcmp(above, &tile.nodes[at + row_width], row_width / 2 * sizeof *above) != 0) {
            check_report_tile(c, level, index, _("inner node differs from its children"));
            return STATUS_OK;
        }
    }
    if (width == TILE_HASHES) {
        st = tiles_read_node(&reader, 8 * (level + 1), index, &hash);
        if (is_damage(st) ||
            (st == STATUS_OK && !hash_equal(&hash, &tile.nodes[TILE_NODES - 1]))) {
            check_report_tile(c, level, index, _("tile differs from its hash one level up"));
            st = STATUS_OK;
        }
    }
    return st;
}

/* Tiles of one level, taken in turn by the threads that share it. */
struct level_job {
    const struct store_log *log;
    unsigned level;
    uint64_t tiles;
    atomic_uint_fast64_t next;
};

static enum status
check_tiles(struct check *c, void *context)
{
    struct level_job *j = context;
    struct store_txn *t;
    enum status st = STATUS_OK;

    while (st == STATUS_OK) {
        uint64_t from = atomic_fetch_add(&j->next, TILES_AT_ONCE);
        if (from >= j->tiles || (j->level == 0 && !check_step(c, from * TILE_HASHES))) {
            break;
        }
        if ((st = store_begin_read(c->s, &t)) != STATUS_OK) {
            return st;
        }
        for (uint64_t i = from; i < j->tiles && i < from + TILES_AT_ONCE && st == STATUS_OK;
             i++) {
            uint64_t findings = c->totals.findings;
            struct store_archived archived; /* The owner may be archiving meanwhile. */
            if (store_archived(t, j->log->id, &archived) == STATUS_OK) {
                c->archived_to = archived.to;
            }
            const bool has_row = j->level > 0 || i == 0 || i >= c->archived_to / TILE_HASHES;
            const bool skipped = c->options->skip_archive && i * TILE_HASHES < c->archived_to;
            st = has_row ? check_tile(c, t, j->log->id, j->level, i) : STATUS_OK;
            if (st == STATUS_OK && c->totals.findings != findings) {
                store_abort(t); /* LMDB may have stopped the transaction. */
                st = store_begin_read(c->s, &t);
            }
            if (st == STATUS_OK && j->level == 0 && !skipped) {
                st = check_entries(c, &t, j->log, i);
            }
        }
        store_abort(t);
    }
    return st;
}

static enum status
check_level(struct check *c, const struct store_log *log, unsigned level)
{
    uint64_t hashes = c->size[log->id] >> (8 * level);
    struct level_job job = {.log = log,
                            .level = level,
                            .tiles = hashes / TILE_HASHES + (hashes % TILE_HASHES != 0)};

    atomic_init(&job.next, 0);
    return job.tiles <= TILES_AT_ONCE ? check_tiles(c, &job)
                                      : check_in_threads(c, check_tiles, &job);
}

/* Check the root that the tiles give, and that there are no tiles beyond the log's size. */
static enum status
check_root(struct check *c, struct store_txn *t, const struct store_log *log)
{
    uint8_t key[STORE_LEAF_KEY_BYTES];
    struct view value;
    struct hash root;
    enum status st = store_root_at(t, log->id, log->size, &root);

    if (is_damage(st) || (st == STATUS_OK && !hash_equal(&root, &log->root))) {
        check_report(c, "log", log->size, _("root differs from the tiles"));
    } else if (st != STATUS_OK) {
        return st;
    }
    leaf_key(key, log->id, log->size);
    st = raw_get(t, DB_ENTRIES, view_of(key, sizeof key), &value);
    if (st == STATUS_OK) {
        check_report(c, "entry", log->size, _("an entry lies beyond the size of its log"));
    }
    return STATUS_OK;
}

enum status
check_log(struct check *c, uint32_t id)
{
    struct store_log log;
    struct store_txn *t;
    enum status st;

    if ((st = store_begin_read(c->s, &t)) != STATUS_OK) {
        return st;
    }
    if ((st = store_log_get(t, id, &log)) == STATUS_OK) {
        c->size[id] = log.size;
        c->indexed[id] = log.indexed_to;
        struct store_archived archived; /* A damaged row is reported with the notes. */
        c->archived_to = store_archived(t, id, &archived) == STATUS_OK ? archived.to : 0;
        if (c->options->skip_archive && c->archived_to > 0) {
            c->left_out = true;
            c->summed_from[id] = (c->archived_to + TILE_HASHES - 1) / TILE_HASHES * TILE_HASHES;
        }
        st = check_root(c, t, &log);
    }
    store_abort(t);
    /* The snapshot that the origin pointed into has ended. */
    log.origin = view_of(c->origin, c->origin_chars);
    if (st != STATUS_OK || !check_step(c, 0)) {
        return st;
    }
    for (unsigned level = 0; level < TILE_LEVELS_MAX && st == STATUS_OK; level++) {
        st = check_level(c, &log, level);
    }
    return st;
}
