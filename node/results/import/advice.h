/* import/advice.h: builds the shell commands that the import's messages recommend to the
 * operator.  Pure. */
#ifndef NODE_IMPORT_ADVICE_H
#define NODE_IMPORT_ADVICE_H

#include "node/results/import/import.h"
#include "node/results/import/profile.h"
#include "proto/shell_word.h"

/* A row of the code map that explains a field of the current sender. */
struct advised_row {
    const char *field, *sent, *meaning;
};
struct import_run;
/* Return the command that adds the row.  The run's arena owns it. */
const char *advice_command(struct import_run *run, struct advised_row row, bool retries);
/* Note that a row of the code map would help the current report.  Return `reason`, followed by
 * that row and the command that adds it. */
const char *advice_row(struct import_run *run, const char *reason, struct advised_row row);

/* Is the source meant for the files of `member`?  The host is NULL or "". */
bool advice_is_for(const struct profile *source, const char *member);

/* Return the saved source that knows all these `headings` and reads no others, or NULL.  A
 * second source for the same files would publish their reports twice.  An import that names its
 * sender gets none, and nobody gets another institution's source. */
const struct profile *advice_fitting_source(const struct import_options *options,
                                            enum profile_kind kind, const json_t *headings);

#endif
