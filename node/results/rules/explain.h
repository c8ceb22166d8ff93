/* rules/explain.h: explains decisions to people, without codes.
 *
 * A doctor reads what the document requires, what speaks against recognition, what is
 * unknown and how to clarify it, and what to do in either case, each with its clause.  An
 * official gets a table of all conditions.  If a rule is our interpretation of the
 * document, the other interpretation is given, too.  Pure. */
#ifndef NODE_RULES_EXPLAIN_H
#define NODE_RULES_EXPLAIN_H

#include <stddef.h>

#include "policy/policy.h"
#include "proto/page.h"
#include "proto/status.h"

/* Decide, and explain the decision on a page: UTF-8 text, lines ended by LF.  The caller frees
 * it. */
MUST_USE char *policy_explain_page(const struct hr_pack *pack, const struct hr_catalog *catalog,
                                   const struct hr_policy_input *input);
/* The same as a table with columns separated by TAB; the first line has the headings.
 * Columns: condition, whether it is met, the strongest conclusion that it then allows,
 * clause, rule, other interpretation. */
MUST_USE char *policy_explain_table(const struct hr_pack *pack,
                                    const struct hr_catalog *catalog,
                                    const struct hr_policy_input *input);
/* Add a short explanation of a decision, for a page with several decisions: what the
 * document requires, what speaks against it or is unknown, and which interpretations it
 * depends on.  Indented by four blanks. */
void policy_explain_brief(struct page *p, const struct hr_pack *pack,
                          const struct hr_decision *decision);
/* Add the duties and fees from several decisions about one case: first those if the result
 * is recognized, then those if the examination is repeated.  Each is listed once, the
 * strongest decision first.  Only the strongest fee is listed, since others contradict it. */
void policy_explain_duties(struct page *p, const struct hr_decision *const *decisions,
                           size_t count);

#endif
