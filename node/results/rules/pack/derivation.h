/* rules/pack/derivation.h: derives a rule pack for a territory that has its own item list.  The
 * rules on territory, list, time limit and mark come from policy/template/pack.yaml.  All
 * others come from the parent pack, or from the template if there is none.  The result is an
 * ordinary pack, so nodes can run it without this code.  Pure. */
#ifndef NODE_RULES_DERIVATION_H
#define NODE_RULES_DERIVATION_H

#include "node/results/rules/rules.h"

struct derivation {
    const char *id, *territory, *mark, *document;
    size_t parent; /* the parent pack's index in the policy set, or SIZE_MAX for none */
};

/* Write the pack's file (file.h), with a version that the set lacks.  The caller frees *file.
 * STATUS_MALFORMED: the parent is not one that a pack can be derived from. */
MUST_USE enum status pack_derive(const struct policy_set *set,
                                 const struct derivation *derivation, uint8_t **file,
                                 size_t *file_bytes);

#endif
