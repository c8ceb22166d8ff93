/* import/codes/suggest.h: the index of the catalog's names, on which matcher.h builds.  Pure.
 */
#ifndef NODE_IMPORT_SUGGEST_H
#define NODE_IMPORT_SUGGEST_H

#include "node/results/import/codes/examination_items.h"

struct suggest; /* opaque */

/* `c` must live as long.  Searches fill an index, so threads cannot share it. */
MUST_USE struct suggest *suggest_new(const struct catalog *c);
void suggest_free(struct suggest *s);

/* The item that is printed as `name` (血清钾测定, 钾(K)), or NULL.  `specimens`: what it was
 * measured in (import/specimen.h), 0 = not known. */
const struct catalog_item *suggest_item(const struct suggest *s, struct view name,
                                        uint32_t specimens);

/* The items of the first spelling of a name (spelling.h) that the catalog knows. */
enum { CANDIDATES_MAX = 8 };
struct candidates {
    const struct catalog_item *items[CANDIDATES_MAX];
    bool shared[CANDIDATES_MAX]; /* The name alone is not enough for this item. */
    size_t count;
    uint32_t stated; /* as in struct spelling */
};
struct candidates suggest_candidates(const struct suggest *s, struct view name,
                                     uint32_t specimens);
bool candidates_have(const struct candidates *c, const struct catalog_item *item);

/* Return the other test that the method in a name of `item` names, as in 梅毒抗体(TRUST法), or
 * NULL.  `item` may be NULL. */
const struct catalog_item *suggest_by_method(const struct suggest *s, const char *printed,
                                             const struct catalog_item *item);

const struct catalog *suggest_catalog(const struct suggest *s);

/* Give the catalog's names one by one, from 0.  Return false after the last one. */
bool suggest_name_at(const struct suggest *s, size_t number, struct catalog_name *out);
/* The same for the names and abbreviations of one item; begin with *number 0. */
bool suggest_next_name_of(const struct suggest *s, const struct catalog_item *item,
                          size_t *number, struct catalog_name *out);

/* The item that has exactly this name, apart from what table/fold.h leaves out, or two of its
 * names side by side: 丙氨酸氨基转移酶(ALT), 钠 Na.  NULL: none, or several. */
const struct catalog_item *suggest_named(const struct suggest *s, struct view name,
                                         uint32_t specimens);

/* Find the items of the examinations that were read. */
struct examination_items suggest_examinations(const struct suggest *s,
                                              const struct examinations *reading);

#endif
