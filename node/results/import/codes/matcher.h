/* matcher.h: finds the catalog item that a result, an order or a row of a list names.
 *
 * The matcher ignores methods and words such as 测定, and lets specimen, unit, value and panel
 * choose among the items that share a name.  It decides only if it understands every word and
 * exactly one item fits.  Otherwise it offers the nearest items to a person.  Pure. */
#ifndef NODE_IMPORT_CODES_MATCHER_H
#define NODE_IMPORT_CODES_MATCHER_H

#include "node/results/clinical/setting.h"
#include "node/results/clinical/table.h"
#include "node/results/import/codes/suggest.h"

/* What the source printed.  Only the name is required; the other members may be NULL or 0. */
struct match_query {
    const char *name;
    const char *code; /* the sender's own code, which is often an abbreviation */
    const char *kind; /* laboratory, imaging or pathology */
    const char *value, *unit, *reference;
    const char *specimen, *panel;
    /* Specimen kinds (import/specimen.h) that override what the texts say. */
    uint32_t specimens;
    uint32_t neighbours; /* the result of setting_neighbours */
    const struct clinical_table *table;
    const struct examination_source *examined; /* the texts of an imaging result */
};

/* Return the way in which a result contradicts the item `code`, if any.  The kind of specimen
 * is not checked.  No text of the query may be NULL, because this call runs for every
 * result. */
enum contradiction match_check(const struct match_query *query, const char *code);

/* Return the item that the query means beyond doubt, or NULL. */
const struct catalog_item *match_item(const struct suggest *names,
                                      const struct match_query *query);

/* One code map row may serve both a blood gas analyzer and the central laboratory, which have
 * twin items.  A stated serum overrides a row for the blood gas item.  A blood gas setting
 * overrides a row for the laboratory item if that row `is_by_name`.  If match_has_twin is true,
 * match_twin returns the code to use. */
bool match_has_twin(const char *code, bool is_by_name);
const char *match_twin(const struct suggest *names, const struct match_query *query,
                       const char *code);
/* Is `gas` the blood gas twin of the laboratory item `central`? */
bool match_is_gas_twin(const struct catalog_item *gas, const struct catalog_item *central);

/* Return the item that the query means if the words that are not understood do not matter, or
 * NULL.  A person must confirm it. */
const struct catalog_item *match_likely(const struct suggest *names,
                                        const struct match_query *query);

/* Write the items that the query may mean, the likeliest first, and return their number.  This
 * call compares the name with the whole catalog, so make it once for each distinct name. */
enum { MATCH_NEAREST_MAX = 3 };
size_t match_nearest(const struct suggest *names, const struct match_query *query,
                     const struct catalog_item *out[MATCH_NEAREST_MAX]);

/* What an unmapped result means by itself, whatever was ordered. */
struct match_reading {
    uint32_t specimens;
    const struct catalog_item *certain, *likely; /* Either may be NULL. */
    bool is_placed;                              /* match_item finds an item. */
};

struct match_reading match_read(const struct suggest *names, const struct match_query *query);

/* Return whether an unmapped result, which match_read has read, could be a result of the
 * laboratory test `item`.  In doubt, return true. */
bool match_could_be(const struct suggest *names, const struct match_query *query,
                    const struct match_reading *reading, const struct catalog_item *item);

#endif
