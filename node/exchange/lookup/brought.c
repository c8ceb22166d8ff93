#include "node/exchange/lookup/brought.h"

#include <stdlib.h>
#include <string.h>

#include "crypto/record.h"
#include "node/exchange/recall/doubt.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/recall.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "store/log.h"

static struct brought *
copy_of(const struct lookup_proven *p)
{
    struct brought *b = xcalloc(1, sizeof *b);
    memcpy(b->k, p->k, KEY_BYTES);
    b->record = xmemdup(p->record.bytes, p->record.count);
    b->record_bytes = p->record.count;
    b->cosigned_by = p->cosigned_by;
    b->cosigned_of = p->cosigned_of;
    return b;
}

void
brought_use(struct lookup_leaf *leaf)
{
    struct brought *b = leaf->brought;
    bool open = leaf->state == LOOKUP_WANTED || leaf->state == LOOKUP_SILENT ||
                leaf->state == LOOKUP_MISSING || leaf->state == LOOKUP_HELD;
    if (b == NULL || b->record == NULL || !open ||
        (leaf->record != NULL && (!leaf->c.held || leaf->released))) {
        return;
    }
    free(leaf->record);
    leaf->record = b->record;
    leaf->record_bytes = b->record_bytes;
    b->record = NULL;
    memcpy(leaf->k, b->k, KEY_BYTES);
    leaf->state = LOOKUP_WANTED;
    leaf->released = leaf->by_hand = true;
}

/* Ask our copy of the log whether the entry counts.  *held says whether that reaches so far. */
static enum status
look_in_copy(struct lookup *l, struct store_txn *txn, const struct lookup_proven *p,
             struct candidate *c, bool *held)
{
    struct store_log log;
    bool counts = true;
    *held = false;
    enum status st = store_log_find(txn, text_view(p->origin), &log);
    if (st != STATUS_OK || p->leaf >= log.size) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    *held = true;
    c->log = log.id;
    st = candidates_counts(txn, log.id, p->leaf, &counts);
    if (st != STATUS_OK && st != STATUS_TOO_BIG) {
        return st;
    }
    struct candidates one = {.at = c, .count = 1};
    st = lookup_judge_epochs(l, txn, &one);
    return st == STATUS_OK && (!counts || c->state == CANDIDATE_REFUSED) ? STATUS_REFUSED : st;
}

/* Whether another leaf of the look-up is the version that replaced this one, or a later one. */
static enum status
find_newer(const struct lookup *l, struct store_txn *txn, struct lookup_leaf *old)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < l->leaf_count && !old->newer_here; i++) {
        uint64_t at = l->leaves[i].c.leaf;
        bool changed, same = strcmp(l->leaves[i].c.origin, old->c.origin) == 0;
        for (int k = 0;
             st == STATUS_OK && same && at > old->recalled_by && k < RECALL_VERSIONS_MAX; k++) {
            st = recall_earlier(txn, old->c.origin, &at, &changed);
        }
        bool newer = same && (at == old->recalled_by || at == old->c.leaf);
        old->newer_here = newer && l->leaves[i].state != LOOKUP_WITHDRAWN;
        old->recalled = newer && l->leaves[i].recalled == 2 ? 2 : old->recalled;
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

/* Make a leaf of what the index did not show: it is not here yet, was replaced, or is older
 * than look-ups look back. */
static enum status
add_leaf(struct lookup *l, struct store_txn *txn, const struct lookup_proven *p,
         struct lookup_leaf **out)
{
    struct lookup_leaf *leaf = &l->leaves[l->leaf_count];
    struct candidate *c = &leaf->c;
    uint64_t heard_ms;
    bool held;
    memset(leaf, 0, sizeof *leaf);
    if (!candidates_read(p->entry, p->origin, p->leaf, l->patients, l->place.epoch_count, c)) {
        return STATUS_MALFORMED;
    }
    enum status st = look_in_copy(l, txn, p, c, &held);
    if (st != STATUS_OK) {
        return st;
    }
    const struct candidate *listed =
        held ? candidates_at(&l->candidates, c->log, c->leaf) : NULL;
    if (c->closed && listed != NULL && listed->held) {
        candidate_restrict(c);
    } else if (c->closed && listed != NULL) {
        (void)candidate_open(c, l->patients, listed->summary_key);
    }
    const struct copies copies = lookup_copies(l);
    c->disputed = p->disputed;
    leaf->lost_source = copies_lost_source(&copies, c);
    leaf->old = leaf->lost_source || (strcmp(c->node, l->place.node) != 0 &&
                                      (!held || copies_is_old(&copies, c->node)));
    leaf->state = LOOKUP_WANTED;
    st = recall_known(txn, l->place.network, p->origin, p->leaf, &leaf->recalled_by,
                      &leaf->recalled, &heard_ms);
    if (st == STATUS_OK) {
        leaf->state = LOOKUP_WITHDRAWN;
        st = find_newer(l, txn, leaf);
    } else if (st == STATUS_NOT_FOUND) {
        st = doubt_of(txn, l->place.network, p->origin, p->leaf, &leaf->doubted);
    }
    *out = leaf;
    l->leaf_count += st == STATUS_OK;
    return st;
}

/* A correction that the patient brought may be ahead of our copy of the log. */
static void
apply_corrections(struct lookup *l)
{
    for (const struct lookup_leaf *newer = l->leaves; newer < l->leaves + l->leaf_count;
         newer++) {
        if (newer->brought == NULL || !newer->c.correct || newer->c.confirms) {
            continue;
        }
        for (struct lookup_leaf *old = l->leaves; old < l->leaves + l->leaf_count; old++) {
            if (old->c.leaf == newer->c.replaces && old->state != LOOKUP_WITHDRAWN &&
                strcmp(old->c.origin, newer->c.origin) == 0) {
                old->state = LOOKUP_WITHDRAWN;
                old->recalled = 1;
                old->recalled_by = newer->c.leaf;
                old->newer_here = true;
            }
        }
    }
}

enum status
lookup_bring(struct lookup *l, struct store_txn *txn, const struct lookup_proven *p)
{
    struct lookup_leaf *leaf = NULL;
    if (l->brought_count == LOOKUP_BROUGHT_MAX) {
        return STATUS_TOO_BIG;
    }
    for (size_t i = 0; i < l->leaf_count && leaf == NULL; i++) {
        if (l->leaves[i].c.leaf == p->leaf && strcmp(l->leaves[i].c.origin, p->origin) == 0) {
            leaf = &l->leaves[i];
        }
    }
    struct hash sealed;
    record_sealed(p->record, &sealed);
    if (leaf != NULL && !hash_equal(&sealed, &leaf->c.sealed)) {
        return STATUS_FORK;
    }
    enum status st = leaf == NULL ? add_leaf(l, txn, p, &leaf) : STATUS_OK;
    if (st != STATUS_OK) {
        return st;
    }
    l->brought_count++;
    brought_free(leaf->brought);
    leaf->brought = copy_of(p);
    apply_corrections(l);
    if (leaf->c.held && leaf->state != LOOKUP_WITHDRAWN) {
        brought_use(leaf); /* its issuer gives it to nobody whom it was not released to */
    }
    return STATUS_OK;
}
