#include "node/exchange/evidence/roots.h"

#include "proto/base.h"

/* Check that every root in the list is part of the charter's chain.  Return STATUS_FORK for a
 * root outside it that lacks rows, or whose version is within or next to the chain.  Return
 * STATUS_GAP for a more distant one, which cannot be judged. */
static enum status
check_chain(const struct charter *charter, const struct charter_document *const *list,
            size_t count, char reason[CLAIM_REASON_CHARS])
{
    const uint64_t below = charter_first_root(charter) - 1;
    const uint64_t above = charter_document(charter, CHARTER_ROOT)->header.version + 1;
    enum status st = STATUS_OK;

    for (size_t i = 0; i < count; i++) {
        const struct charter_header *header = &list[i]->header;
        const struct charter_document *linked = charter_root_version(charter, header->version);
        if (header->kind != CHARTER_ROOT ||
            (linked != NULL && hash_equal(&linked->header.hash, &header->hash))) {
            continue;
        }
        if (!list[i]->whole || (header->version >= below && header->version <= above)) {
            snprintf(reason, CLAIM_REASON_CHARS,
                     _("root version %llu does not follow from the trusted root"),
                     (unsigned long long)header->version);
            return STATUS_FORK;
        }
        snprintf(reason, CLAIM_REASON_CHARS,
                 _("root version %llu of %s is missing. Use a node that has it, or get it from "
                   "the authority and name it with --root"),
                 (unsigned long long)(header->version < below ? below : above),
                 header->network);
        st = STATUS_GAP;
    }
    return st;
}

enum status
roots_join(const struct knowledge *known, const struct charter_document *carried, size_t count,
           struct charter **out, char reason[CLAIM_REASON_CHARS])
{
    const struct charter *node = known->charter;
    size_t held = 0;
    if (node != NULL) {
        held =
            charter_document(node, CHARTER_ROOT)->header.version - charter_first_root(node) + 1;
    }

    const struct charter_document **list = xcalloc(held + count + 1, sizeof *list);
    for (size_t i = 0; i < held; i++) {
        list[i] = charter_root_version(node, charter_first_root(node) + i);
    }

    for (size_t i = 0; i < count; i++) {
        list[held + i] = &carried[i];
    }

    char why[CHARTER_REASON_CHARS];
    enum status st = charter_load(known->root, list, held + count, out, why);
    if (st != STATUS_OK) {
        snprintf(reason, CLAIM_REASON_CHARS,
                 _("the charter in the file does not follow from the trusted root: %s"), why);
    }

    THEN(st, check_chain(*out, list, held + count, reason));
    free(list);
    return st;
}
