/* import/codes/catalog.h: the items of the catalog, and what laboratories print for them.
 * Source: policy/catalog/catalog.csv (items) and policy/catalog/names.csv (names).  Pure. */
#ifndef NODE_IMPORT_CATALOG_H
#define NODE_IMPORT_CATALOG_H

#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"
#include "proto/view.h"

struct catalog; /* opaque */

/* All texts live as long as the catalog. */
struct catalog_item {
    uint32_t number;  /* catalog number */
    const char *code; /* canonical */
    const char *kind; /* laboratory, imaging or pathology */
    const char *category;
    const char *name, *name_en, *abbreviation;
    const char *loinc;         /* the main code, or ""; names.csv has the others (MATCH_CODE) */
    const char *specimen;      /* in words; "" = any */
    uint32_t specimens;        /* the same as kinds (import/specimen.h) */
    bool sensitive;            /* its results must be held (HIV, syphilis and the like) */
    struct view unit;          /* the usual one, which fits the main LOINC code; may be empty */
    bool measured;             /* its result is a quantity with a unit */
    bool is_panel;             /* it stands for a whole report that was sent as one result */
    bool is_quantitative_form; /* of a test whose plain name means the qualitative one */
    bool covers;               /* names.csv lists narrower items for it */
    bool side_open, site_open; /* its code does not say which side or site was examined */
};

/* How a text of names.csv is meant.  Letters compare without case; blanks, hyphens and
 * brackets do not count. */
enum catalog_match {
    MATCH_NAME, /* the text is a whole name of the item */
    MATCH_WORD, /* the text means the item wherever it occurs; "*" at an end: other letters may
                   adjoin there; "=" before it: only in capitals */
    MATCH_NOT,  /* the text contains a word of the item, but means something else */
    MATCH_LIKE, /* the whole name may mean the item */
    MATCH_SEROLOGY, /* likewise, unless the result is a concentration in g/L */
    MATCH_PANEL,    /* an order that tests for the item among others */
    MATCH_LOINC,    /* LOINC codes that are sensitive if the item is; they map to nothing */
    MATCH_CODE,     /* further LOINC codes that map to the item */
    MATCH_SHARED,   /* the name means the item only if unit, specimen or panel says so */
    MATCH_BESIDE,   /* an abbreviation that means the item only beside one of its names */
    MATCH_COVERS    /* codes of items for which laboratories print this item's name, too */
};

struct catalog_name {
    const struct catalog_item *item;
    enum catalog_match match;
    const char *text;
};

/* Read both tables (CSV, UTF-8, lines ended by LF).
 * STATUS_MALFORMED a column is missing, or a row names an item that is not there;
 * STATUS_TOO_BIG. */
MUST_USE enum status catalog_new(struct view items, struct view names, struct catalog **out);
void catalog_free(struct catalog *c);

const struct catalog_item *catalog_items(const struct catalog *c, size_t *count);
const struct catalog_name *catalog_names(const struct catalog *c, size_t *count);

/* The item of a canonical code, or of one of its LOINC codes; NULL = none. */
const struct catalog_item *catalog_by_code(const struct catalog *c, struct view code);
const struct catalog_item *catalog_by_loinc(const struct catalog *c, struct view loinc);

/* Is the name of `wide` also printed for `narrow`, as CRP is for hs-CRP? */
bool catalog_covers(const struct catalog *c, const struct catalog_item *wide,
                    const struct catalog_item *narrow);

/* The hash for tables of the catalog's own codes and names. */
uint32_t catalog_hash(struct view text);

#endif
