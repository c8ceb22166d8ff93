/* name_check.h: finds results whose name means another test than their code does.
 *
 * A new laboratory system may give an old code to another test, while the code map still has
 * the old row.  Pure. */
#ifndef NODE_IMPORT_CODES_NAME_CHECK_H
#define NODE_IMPORT_CODES_NAME_CHECK_H

#include "node/results/import/codes/codemap.h"
#include "node/results/import/codes/matcher.h"

/* Return false if name and specimen show that name_check would find nothing.  Most results end
 * here, which saves building a query. */
bool name_needs_check(const struct codemap *map, struct view name, uint32_t specimens,
                      const struct catalog_item *coded);

/* Return the other test that a result's name means, where codemap_find gave `coded` for `key`.
 * Return NULL if the name is uncertain or may mean `coded`, or if the operator has confirmed
 * it, by a row for the name or in the review.  The name, code and unit of `result` are
 * required. */
const struct catalog_item *name_check(const struct codemap *map,
                                      const struct codemap_sender *sender,
                                      const struct codemap_key *key,
                                      const struct match_query *result,
                                      const struct catalog_item *coded);

/* Return the map's object {CODE: {NAME: {REVIEW ROW: ITEM}}} of what was confirmed in the
 * review.  Whoever loads the map fills it.  codemap.c implements this. */
json_t *codemap_confirmations(const struct codemap *map);

#endif
