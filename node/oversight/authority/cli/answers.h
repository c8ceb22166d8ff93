/* authority/cli/answers.h: people are asked what the names in a table from outside mean.
 * The answers stay in the map file (authority/names.h), and each table that uses one shows it,
 * because a wrong or outdated answer can hide a failure. */
#ifndef NODE_COMMANDS_CHARTER_ANSWERS_H
#define NODE_COMMANDS_CHARTER_ANSWERS_H

#include "node/core/charter/charter.h"
#include "node/core/commands/cli.h"
#include "node/oversight/authority/govern.h"
#include "node/oversight/authority/rounds.h"

/* Load the names of the catalog, of the charter's members, and those of the map file, which may
 * be missing.  Free *out with names_free.  False: an error was written. */
MUST_USE bool answers_load(struct cli *cli, const struct charter *c, const char *map,
                           struct names **out);

/* Ask for the names that a table has and nothing explains, if a person sits at a terminal.
 * True: all were answered, so the table can be read again.  False: they were listed as rows of
 * the map file, and an error was written; the exit code is CLI_NO. */
MUST_USE bool answers_ask(struct cli *cli, struct names *names, const char *map,
                          const struct rounds *rounds);

/* Name the remembered answers that the table used: those that decide a failure, or the others.
 */
void answers_tell(struct cli *cli, const struct names *names, const char *map,
                  bool of_failures);

/* Add the answers that the table used to its record (authority/table_record.h). */
void answers_record(const struct names *names, const struct rounds *rounds, json_t *record);

/* Put a page's questions into `review`, with each used answer preselected.  Returns false and
 * adds none if the official has just confirmed them all. */
bool answers_review(const struct names *names, const struct rounds *rounds,
                    struct review *review);
/* Keep the answers that came from that page.  With `has_draft`, refuse to change one under
 * which results may have been drafted, because they would stay.  False: an error was written.
 */
MUST_USE bool answers_take(struct cli *cli, struct names *names, const char *map,
                           const struct review_answer *answers, size_t count, bool has_draft);
/* Return false, after saying which cells to fill in, if an answer about a round or list is
 * REVIEW_CORRECT. */
MUST_USE bool answers_go_on(struct cli *cli, enum charter_kind kind,
                            const struct review_answer *answers, size_t count);

#endif
