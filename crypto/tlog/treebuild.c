#include "crypto/tlog/treebuild.h"

#include <assert.h>

enum status
tree_edge_append(struct tree_edge *edge, const struct hash *leaf, tree_emit_node emit,
                 void *ctx)
{
    unsigned held = (unsigned)__builtin_popcountll(edge->size);
    unsigned level = 0;
    uint64_t index = edge->size;
    struct hash node = *leaf;
    enum status st = STATUS_OK;

    if (edge->size >= TREE_SIZE_MAX) {
        return STATUS_TOO_BIG;
    }
    if (emit != NULL && (st = emit(ctx, level, index, &node)) != STATUS_OK) {
        return st;
    }
    /* Like adding one to a binary number: each 1 at the low end is a subtree
     * that the new one completes.  The edge is written at the very end, one
     * slot only, so that a failure leaves it alone. */
    while ((index & 1) == 1) {
        held--;
        tree_node_hash(&edge->nodes[held], &node, &node);
        index >>= 1;
        level++;
        if (emit != NULL && (st = emit(ctx, level, index, &node)) != STATUS_OK) {
            return st;
        }
    }
    edge->nodes[held] = node;
    edge->size++;
    return STATUS_OK;
}

void
tree_edge_root(const struct tree_edge *edge, struct hash *root)
{
    unsigned held = (unsigned)__builtin_popcountll(edge->size);
    struct hash node;

    if (held == 0) {
        tree_empty_root(root);
        return;
    }
    node = edge->nodes[--held];
    while (held > 0) {
        held--;
        tree_node_hash(&edge->nodes[held], &node, &node);
    }
    *root = node;
}

enum status
tree_edge_load(uint64_t size, tree_read_node read, void *ctx, struct tree_edge *edge)
{
    struct tree_edge loaded = {.size = size};
    unsigned held = 0;

    if (size > TREE_SIZE_MAX) {
        return STATUS_MALFORMED;
    }
    for (unsigned level = 63; level-- > 0;) {
        if ((size >> level & 1) == 1) {
            /* The subtree for this bit ends where the higher bits plus it end. */
            enum status st = read(ctx, level, (size >> level) - 1, &loaded.nodes[held]);
            if (st != STATUS_OK) {
                return st;
            }
            held++;
        }
    }
    *edge = loaded;
    return STATUS_OK;
}

/* The root of the leaves [begin, end), not empty, where `begin` is a multiple of
 * a power of two that is not smaller than end - begin: the perfect subtrees of
 * the range, folded from the right. */
static enum status
range_root(uint64_t begin, uint64_t end, tree_read_node read, void *ctx, struct hash *out)
{
    uint64_t count = end - begin;
    struct hash node, left;
    bool have = false;

    for (unsigned level = 0; count >> level != 0; level++) {
        enum status st;
        if ((count >> level & 1) == 0) {
            continue;
        }
        st = read(ctx, level, (end >> level) - 1, &left);
        if (st != STATUS_OK) {
            return st;
        }
        if (have) {
            tree_node_hash(&left, &node, &node);
        } else {
            node = left;
            have = true;
        }
    }
    assert(have);
    *out = node;
    return STATUS_OK;
}

enum status
tree_root_at(uint64_t size, tree_read_node read, void *ctx, struct hash *root)
{
    if (size > TREE_SIZE_MAX) {
        return STATUS_MALFORMED;
    }
    if (size == 0) {
        tree_empty_root(root);
        return STATUS_OK;
    }
    return range_root(0, size, read, ctx, root);
}

/* Largest power of two smaller than n (n > 1): k in RFC 9162, 2.1.1. */
static uint64_t
split(uint64_t n)
{
    uint64_t k = 1;

    while (k < n - k) {
        k *= 2;
    }
    return k;
}

/* Both proofs go down from the root and meet the hashes in the reverse order. */
static void
reverse(struct hash *proof, size_t count)
{
    for (size_t i = 0; i < count / 2; i++) {
        struct hash swap = proof[i];
        proof[i] = proof[count - 1 - i];
        proof[count - 1 - i] = swap;
    }
}

enum status
tree_prove_inclusion(uint64_t size, uint64_t index, tree_read_node read, void *ctx,
                     struct hash proof[TREE_PROOF_HASHES_MAX], size_t *count)
{
    return tree_prove_node(size, 0, index, read, ctx, proof, count);
}

/* Narrow [*begin, *end) to its subtree that holds `leaf`, and get the root of the other one. */
static enum status
descend(uint64_t leaf, uint64_t *begin, uint64_t *end, tree_read_node read, void *ctx,
        struct hash *sibling)
{
    const uint64_t from = *begin, to = *end, middle = from + split(to - from);

    if (leaf < middle) {
        *end = middle;
        return range_root(middle, to, read, ctx, sibling);
    }
    *begin = middle;
    return range_root(from, middle, read, ctx, sibling);
}

enum status
tree_prove_node(uint64_t size, unsigned level, uint64_t index, tree_read_node read, void *ctx,
                struct hash proof[TREE_PROOF_HASHES_MAX], size_t *count)
{
    uint64_t begin = 0, end = size;
    size_t used = 0;

    if (size > TREE_SIZE_MAX || level > 62 || index >= size >> level) {
        return STATUS_MALFORMED;
    }
    while (end - begin > UINT64_C(1) << level) { /* PATH of RFC 9162, 2.1.3.1 */
        assert(used < TREE_PROOF_HASHES_MAX);
        TRY(descend(index << level, &begin, &end, read, ctx, &proof[used++]));
    }
    reverse(proof, used);
    *count = used;
    return STATUS_OK;
}

enum status
tree_prove_consistency(uint64_t old_size, uint64_t size, tree_read_node read, void *ctx,
                       struct hash proof[TREE_PROOF_HASHES_MAX], size_t *count)
{
    uint64_t begin = 0, end = size;
    size_t used = 0;

    if (size > TREE_SIZE_MAX || old_size > size) {
        return STATUS_MALFORMED;
    }
    if (old_size == 0 || old_size == size) {
        *count = 0;
        return STATUS_OK;
    }
    while (end != old_size) {
        assert(used < TREE_PROOF_HASHES_MAX);
        TRY(descend(old_size - 1, &begin, &end, read, ctx, &proof[used++]));
    }
    if (begin > 0) { /* b of RFC 9162, 2.1.4.1 is false: the verifier lacks this root */
        assert(used < TREE_PROOF_HASHES_MAX);
        TRY(range_root(begin, end, read, ctx, &proof[used++]));
    }
    reverse(proof, used);
    *count = used;
    return STATUS_OK;
}
