/* import/cli/review_view.h: the rows of the review as people see them, on a page or in a
 * workbook.
 */
#ifndef NODE_IMPORT_CLI_REVIEW_VIEW_H
#define NODE_IMPORT_CLI_REVIEW_VIEW_H

#include "node/results/import/cli/review_cache.h"

/* A review key consists of the row's id, a hash of its items, and a hash of its confirmation.
 * It records the state of the row on which a person based a decision. */
enum {
    REVIEW_HASH_DIGITS = 8,
    REVIEW_KEY_CHARS = 1 + REVIEW_ID_DIGITS + 2 * REVIEW_HASH_DIGITS + 1
};
void review_key(const struct review_line *row, const char *items, char key[REVIEW_KEY_CHARS]);

/* Write the name and code of each item, as "钾 LAB.K; 钠 LAB.NA".  The caller frees the text.
 */
NEW_MEMORY char *review_label(const struct review_cache *cache, const char *items);

#endif
