/* bundle/cli/bundle.h: what the parts of `huren bundle` share. */
#ifndef NODE_COMMANDS_BUNDLE_H
#define NODE_COMMANDS_BUNDLE_H

#include "node/core/commands/caller.h"
#include "node/exchange/bundle/input_io.h"

/* ---- calls and folders (bundle/cli/call.c) ---- */

/* Everything that a call of this command answers: one object, a reason, two blobs. */
struct bundle_answer {
    json_t *data;
    char reason[32]; /* name of the last reason (net/reason.h); "": none */
    json_t *note;    /* the same with its values */
    struct bundle_blob {
        uint8_t *bytes;
        size_t count;
    } first, second; /* in the order in which they came */
};

/* Run a call and return its exit code.  Takes `args`.  End with bundle_answer_free. */
int bundle_call(struct caller *caller, const char *command, json_t *args,
                const struct view *blobs, size_t blob_count, struct bundle_answer *out);
void bundle_answer_free(struct bundle_answer *a);

/* Let the node count its look-up rate up to now: before a bundle brings entries that it did not
 * hold at its examinations, and before one that `is_leaving` takes the totals along.  A failure
 * does not stop the exchange; the next one counts the rest. */
void bundle_count_lookups(struct caller *caller, const char *network, bool is_leaving);

/* Write the reason why a call failed to cli->err; returns `exit_code`. */
int bundle_say_why(struct cli *cli, const struct bundle_answer *a, int exit_code);

/* The files of a folder that may be bundles, sorted by day, maker and part; of others only
 * those that can be read. */
struct bundle_found {
    char path[FILE_PATH_CHARS_MAX];
    struct bundle_label label; /* without for_whom */
};
/* *list is malloced.  `deep`: also those in the folders below, if their names say that they are
 * bundles.  CLI_TROUBLE: an error was written. */
int bundle_find(struct cli *cli, const char *folder, bool deep, struct bundle_found **list,
                size_t *count);

/* Tell on a terminal, once a second, how much of a large file is done; `shown_s` begins at 0.
 */
void bundle_progress(struct cli *cli, const char *path, uint64_t bytes, int64_t *shown_s);
/* Clear that line. */
void bundle_progress_end(struct cli *cli, const int64_t *shown_s);

/* Whether this folder is on the disk of the home or of the system, so that it is no stick. */
bool bundle_is_on_disk(const struct cli *cli, const char *folder);

/* ---- writing (bundle/cli/create.c) ---- */

struct bundle_order {
    const char *network;  /* NULL: the only one */
    const char *for_whom; /* institutions with commas between them; NULL: all members */
    bool from_start;
    uint64_t part_bytes;
    const char *output; /* a folder, a new file, or "-" */
    /* Called when all is checked, before the first file is written; NULL: nothing. */
    void (*begins)(void *ctx);
    /* Called with each file that was written; NULL: nothing. */
    void (*wrote)(void *ctx, const struct bundle_label *label);
    void *ctx;
};

/* Write bundles, and say what is in them.  Returns the exit code, which is CLI_NO if they
 * were written with revoked keys. */
int bundle_create(struct cli *cli, const struct bundle_order *order);

/* ---- reading (bundle/cli/apply.c) ---- */

/* Apply files and folders, and say what came of each.  `root` is a hash, a file, or NULL.
 * Returns the exit code once `status` has the tasks that follow from the files.  *stop: nothing
 * else can be tried, since the clock is wrong or this home has no charter. */
int bundle_apply(struct cli *cli, char *const *paths, size_t count, const char *root,
                 bool *stop);

/* Adopt the charter of a bundle in a home that has none, if its root has the hash that the
 * operator gives (bundle/cli/root.c).  Returns the exit code; CLI_YES: go on. */
int bundle_adopt_root(struct cli *cli, struct caller *caller, struct bundle_input *in,
                      struct bundle_contents *contents, const char *root);

#endif
