/* rules/pack/folder_io.h: a pack's folder, read from disk. */
#ifndef NODE_RULES_FOLDER_IO_H
#define NODE_RULES_FOLDER_IO_H

#include "node/results/rules/pack/compile.h"
#include "node/results/rules/rules.h"
#include "proto/status.h"

/* A folder with pack.yaml, and with items.csv and vectors.jsonl where it has
 * them.  Zero it; free it with policy_folder_free. */
struct policy_folder {
    char *path;
    uint8_t *yaml, *items, *vectors;
    struct pack_sources sources; /* points into the above */
    struct view vectors_view;
    struct pack_built built; /* set by policy_folder_build */
};

/* Read the folder.  Statuses of file_read, with a line in `error`; only pack.yaml must be
 * there. */
MUST_USE enum status policy_folder_read(const char *path, struct policy_folder *out,
                                        char *error, size_t error_bytes);
/* Compile it, and run its vectors; *vectors gets how many passed.
 * Statuses of pack_build and pack_vectors_run. */
MUST_USE enum status policy_folder_build(struct policy_folder *folder,
                                         const struct hr_catalog *catalog, size_t *vectors,
                                         char *error, size_t error_bytes);
void policy_folder_free(struct policy_folder *folder);

#endif
