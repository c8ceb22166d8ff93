/* catalog.h: the items, and how their codes relate.  Internal to policy/. */
#ifndef POLICY_CATALOG_H
#define POLICY_CATALOG_H

#include "policy/policy.h"

/* How code a relates to code b (catalog-relations.csv). */
enum relation {
    RELATION_NARROWER,
    RELATION_NARROWER_IF,
    RELATION_CLASS_MEMBER,
    RELATION_CLASS_MEMBER_IF,
    /* a is b and more: never matches, but shown to a doctor who orders b */
    RELATION_CONTAINS,
    RELATION_COMPONENT,      /* a is a part of the one item b */
    RELATION_NOT_EQUIVALENT, /* never matches */
    RELATION_COUNT
};
extern const char *const hr_relation_names[RELATION_COUNT];

struct relation_row {
    struct hr_text from, to;
    enum relation relation;
};

struct relation_range {
    uint32_t first, count;
};

struct hr_catalog {
    size_t count;
    struct hr_item *items; /* sorted by number */
    size_t code_slots;     /* more than twice `count` */
    uint32_t *by_code;     /* a hash table of each item's index plus 1; 0 is a free slot */
    size_t loinc_count;
    uint32_t *by_loinc; /* indexes of items, sorted by LOINC code */
    size_t relation_count;
    struct relation_row *relations;      /* sorted by (from, relation, to) */
    struct relation_range *relations_of; /* each item's */
};

/* Get the first relation from this item, and their number. */
const struct relation_row *hr_catalog_relations(const struct hr_catalog *c,
                                                const struct hr_item *item, size_t *count);

#endif
