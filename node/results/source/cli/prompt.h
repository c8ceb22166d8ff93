/* source/cli/prompt.h: the last step of `source add`, which shows the table of meanings
 * (source/meaning_table.h) and lets an operator at a terminal change or confirm it. */
#ifndef NODE_SOURCE_CLI_PROMPT_H
#define NODE_SOURCE_CLI_PROMPT_H

#include "node/results/source/cli/source.h"

void prompt_print_meanings(struct cli *cli, const json_t *trial);

/* Print the lines that `print` writes for `trial` but not for `before`, under `title`. */
typedef void prompt_printer(struct cli *cli, const json_t *trial);
void prompt_print_changes(struct cli *cli, const char *title, prompt_printer *print,
                          const json_t *before, const json_t *trial);

enum prompt_reply { PROMPT_DECLINED, PROMPT_CONFIRMED, PROMPT_CHANGED };

/* List what is open, and ask whether to save the profile that `trial` describes.  This needs a
 * terminal.
 * After PROMPT_CHANGED, the array `typed` has one more change, and the caller must replace
 * `profile` with a new proposal. */
enum prompt_reply prompt_ask(struct cli *cli, struct profile *profile, const json_t *trial,
                             json_t *typed);

/* Apply the changes in `typed` to a new proposal, in their order. */
MUST_USE bool prompt_replay(struct cli *cli, struct profile *profile, const json_t *typed);
/* Print the lines in `typed`, if any, so that the operator can enter them again. */
void prompt_print_typed(struct cli *cli, const json_t *typed);

#endif
