/* authority/cli/list_pack.h: finds the pack to which an item list belongs, or derives it. */
#ifndef NODE_AUTHORITY_CLI_LIST_PACK_H
#define NODE_AUTHORITY_CLI_LIST_PACK_H

#include "node/oversight/authority/cli/propose.h"
#include "node/results/rules/pack/file.h"

struct list_pack {
    /* The pack's policy row.  Its pointers lead into the charter in force, `planned` or
     * `file`. */
    Hr__PolicyRow row;
    struct charter *planned;
    uint8_t *bytes; /* the file of a newly derived pack, or NULL */
    size_t count;
    struct pack_file file;
};

/* Find the rule pack to which the proposed item list belongs, or derive a local pack and add it
 * to `set`.  `own` is the code of the authority, whose territory is the default.  Returns the
 * exit code.  Call list_pack_free even after a failure. */
MUST_USE int list_pack_find(struct drafts *drafts, const char *own,
                            const struct item_proposal *proposal, struct policy_set *set,
                            struct list_pack *out);
/* Make the rows of a local list from proposal->start and the parent of `pack`.  *out must be
 * zeroed; free it with item_preview_free whatever the exit code. */
MUST_USE int list_pack_start(struct cli *cli, const struct list_pack *pack,
                             const struct item_proposal *proposal, const struct policy_set *set,
                             struct item_preview *out);
void list_pack_free(struct list_pack *pack);

#endif
