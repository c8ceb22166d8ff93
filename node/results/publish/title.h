/* title.h: what the title of a panel or order says about the identity of its results.  Pure. */
#ifndef NODE_PUBLISH_TITLE_H
#define NODE_PUBLISH_TITLE_H

#include "node/results/publish/identity.h"

/* Return the code of the result's order, or else its title; it may be empty. */
const char *title_of(const struct result *result);

/* Whether both have one title, or either has none.  A laboratory's title may list the panels of
 * a tube and grow with an add-on, so 电解质+肝功能 agrees with 电解质. */
bool title_agrees(const struct result *a, const struct result *b);

/* Whether the titles name different specimens, where the rows do not state theirs. */
bool title_names_other_specimen(const struct result *a, const struct result *b);

/* Whether the title says anything that tells this result from another of its test. */
bool title_identifies(const struct result *result);

/* Whether two rows of one test are different results because of their titles. */
bool title_separates(const struct result *a, const struct result *b);

#endif
