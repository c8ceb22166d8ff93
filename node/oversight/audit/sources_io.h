/* audit/sources_io.h: which logs are read: folders of `huren log tiles`, archives and
 * folders of such folders, and logs that the home holds. */
#ifndef NODE_AUDIT_SOURCES_IO_H
#define NODE_AUDIT_SOURCES_IO_H

#include "node/core/home/file_io.h"
#include "node/oversight/audit/child_io.h"
#include "node/oversight/audit/held.h"
#include "store/store.h"

struct source {
    char *path;   /* its files; NULL: the home holds it */
    char *origin; /* NULL: not known before its files were read */
};
/* All zero at first. */
struct sources {
    struct source *at;
    size_t count, room;
    struct hash rules; /* changes with the packs by which the logs are judged */
};

/* Open the store of a home beside its owner.  *out is NULL if there is no home.
 * STATUS_OK, or a status of store_open. */
MUST_USE enum status sources_home(const char *home, struct store **out);

/* Load a network's charter in a snapshot of its own.  *out is NULL if there is none. */
MUST_USE enum status sources_charter(struct store *store, const char *network,
                                     struct charter **out);

/* Open a stored log with held_open, and get its root with tail_signed_root. *charter caches the
 * charter between calls, and starts as NULL.  Whatever the status, the caller frees *charter
 * and closes `held`. */
MUST_USE enum status sources_open_held(struct store *store, const char *origin,
                                       struct charter **charter, struct held *held,
                                       struct hash *root);

/* Load the built-in rule packs, and those of the store (may be NULL).  *hash changes with them
 * and with the catalog.  Free *out whatever the status. */
MUST_USE enum status sources_rules(struct store *store, struct policy_set **out,
                                   struct hash *hash);

/* Read one file of a log that was handed over as a folder, or as a ZIP archive of that folder
 * or its files.  The results are those of file_read. */
MUST_USE enum status sources_read(const char *log, const char *name, size_t max,
                                  uint8_t **bytes, size_t *count, char error[FILE_ERROR_CHARS]);

/* List the logs that the work names.  What cannot be listed is told to `could_not`, and is no
 * failure.  `store` is that of the home, or NULL.  STATUS_OK, or a status of the store. */
MUST_USE enum status
sources_list(struct sources *s, const struct audit_work *w, struct store *store,
             void (*could_not)(void *ctx, const char *what, const char *why), void *ctx);
/* The origin of the `i`-th log is known now. */
void source_name(struct sources *s, size_t i, const char *origin);
void sources_free(struct sources *s);

/* Append a log.  Both texts are copied, and either may be NULL. */
void sources_add(struct sources *s, const char *path, const char *origin);

/* Take each receipt of a log that was handed over beside another one than that in `folder`,
 * which may be NULL. */
void sources_receipts(const struct sources *s, const char *origin, const char *folder,
                      void (*take)(void *ctx, struct view receipt), void *ctx);

/* A number that changes with all on which the findings in the first `size` entries of the
 * `i`-th log depend: its files and receipts, what the home knows of it, the charter and the
 * packs.  False: it cannot be told, or the home has further entries of its log. */
bool source_state(const struct sources *s, size_t i, struct store *store, const char *origin,
                  uint64_t size, uint64_t *state);

#endif
