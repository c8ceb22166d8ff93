/* import/codes/suggest.h: which item of the catalog a name that a laboratory prints may mean.
 * A suggestion for the person who writes the code map: no result is mapped by it.  Pure. */
#ifndef NODE_IMPORT_SUGGEST_H
#define NODE_IMPORT_SUGGEST_H

#include "node/import/codes/catalog.h"

struct suggest; /* opaque */

/* `c` must live as long.  Searches fill an index, so threads cannot share it. STATUS_NO_MEMORY.
 */
MUST_USE enum status suggest_new(const struct catalog *c, struct suggest **out);
void suggest_free(struct suggest *s);

/* The item that is printed as `name` (血清钾测定, 钾(K)), or NULL.  `specimens`: what it was
 * measured in (import/specimen.h), 0 = not known. */
const struct catalog_item *suggest_item(const struct suggest *s, struct view name,
                                        uint32_t specimens);

/* The same for a result whose unit may decide: 中性粒细胞 in % or in 10^9/L. */
const struct catalog_item *suggest_result(const struct suggest *s, struct view name,
                                          struct view unit, uint32_t specimens);

/* The item that has exactly this name, apart from what table/fold.h leaves out, or two of its
 * names side by side: 丙氨酸氨基转移酶(ALT), 钠 Na.  NULL: none, or several. */
const struct catalog_item *suggest_named(const struct suggest *s, struct view name,
                                         uint32_t specimens);

/* The examination that `name` is, in any order of its words and with any usual word for the
 * modality: CT胸部平扫, 胸部CT平扫(64排), 膝关节磁共振(左).  It does not guess: NULL if any
 * word is not understood.  In examination.c. */
const struct catalog_item *suggest_examination(const struct suggest *s, struct view name);

/* The item that an imaging order of this name may mean, or NULL.  In suggest_imaging.c. */
const struct catalog_item *suggest_imaging(const struct catalog *c, struct view name);

#endif
