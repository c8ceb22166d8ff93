/* import/codes/sensitive.h: which results are sensitive, and so must be held. Source: the items
 * that catalog and charter call sensitive, the names that laboratories print for them
 * (policy/catalog/names.csv), LOINC.  Pure.
 *
 * Most laboratories send HIV and syphilis under codes of their own, often without a code map:
 * so names, notes and values are read, too.  A result in doubt is treated as sensitive. */
#ifndef NODE_IMPORT_SENSITIVE_H
#define NODE_IMPORT_SENSITIVE_H

#include "node/results/import/codes/catalog.h"
#include "proto/report.pb-c.h"

struct sensitive; /* opaque */
struct suggest;

/* Make the list of what is sensitive: items of the catalog that say so, and those of the
 * `count` canonical codes that the charter adds.  `c` and `names` must live as long. */
MUST_USE struct sensitive *sensitive_new(const struct catalog *c, const struct suggest *names,
                                         const char *const *codes, size_t count);
void sensitive_free(struct sensitive *s);

/* Does the text mention a sensitive test anywhere? */
bool sensitive_text(const struct sensitive *s, struct view text);

/* Is it a code of a sensitive item: canonical or LOINC? */
bool sensitive_code(const struct sensitive *s, struct view code);

/* Does an order of this name (术前八项) include sensitive tests among others? */
bool sensitive_panel(const struct sensitive *s, struct view service);

/* Does a title name one test, which may be sensitive?  Its rows may be named 基因型 or BRCA1.
 */
bool sensitive_title(const struct sensitive *list, struct view title);

/* Does a title name a test that may be sensitive, alone or beside others (血常规+无创DNA)? */
bool sensitive_in_title(const struct sensitive *list, struct view title);

enum sensitivity {
    SENSITIVE_NO,
    SENSITIVE_DOUBT, /* its name may mean a sensitive test, or names no test in an order that
                        includes sensitive ones */
    SENSITIVE_YES
};

/* Judge one result; `panel`: sensitive_panel is true for its order. */
enum sensitivity sensitive_result(const struct sensitive *s, const Hr__Item *item, bool panel);

#endif
