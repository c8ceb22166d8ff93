/* web/operator/operator.h: the pages of operators and auditors: what needs a person, and what
 * is behind it.  Each shows the result of questions, RPCs or services; one that fails costs
 * its own part of a page and no other. */
#ifndef NODE_LIVE_OPERATOR_H
#define NODE_LIVE_OPERATOR_H

#include "node/app/web/turn.h"

/* Two tables, because the menu lists the sources between them. */
extern const struct route todo_routes[], operator_routes[];

/* ---- the single pages, for operator.c ---- */

/* Put what stands below the title of a page.  `list` is the answer to its question; `why` says
 * what went wrong, which stands there already, or is NULL. */
typedef void operator_put(struct turn *t, struct page *p, const json_t *list, const char *why);

operator_put codes_put;     /* codes that have no item: what they may mean, to be confirmed */
operator_put doubts_put;    /* what hospitals doubt of each other's results */
operator_put erase_put;     /* what this hospital holds of a patient is shown, and deleted */
operator_put network_put;   /* whether each member can be reached, and what it lacks */
operator_put oversight_put; /* for auditors: what is wrong in the whole network, and proofs */
operator_put recalls_put;   /* corrections: who has to be told of them */
operator_put state_put;     /* the strip below, and all of `huren status` */
operator_put todo_put;      /* what needs a person, and where each task ends */

/* Handle the button "Noted" of a task. */
void todo_post(struct turn *turn);

/* Write the strip that sums up this node's status. */
void state_put_strip(struct turn *turn, struct page *page);

/* Add a use to the notice for its report, physician and visit.  `notices` is an object, and
 * each notice has its first `recall`, the `leaves` of all its recalls, and its `uses`. */
void recalls_add_use(json_t *notices, const json_t *recall, const json_t *use);
/* Write the hidden field `seen`, which belongs to the acknowledgement of a notice. */
void recalls_put_seen(struct page *p, const json_t *notice);
/* Begin a table of notices, and write a row up to its last cell. */
void recalls_put_head(struct page *p);
void recalls_put_notice(const struct turn *t, struct page *p, const json_t *notice);

/* Get the `list` of a page that no question of questions/ask.h answers. */
typedef struct site_reply operator_load(struct turn *t);

operator_load codes_load, doubts_load;

/* Their forms: write the marked codes; a doubted result stands; delete; test the connection to
 * a member and name the step which fails; a physician was told of a correction. */
void codes_post(struct turn *t);
void doubts_post(struct turn *t);
void erase_post(struct turn *t);
void network_post(struct turn *t);
void recalls_post(struct turn *t);
/* For the questions on /codes and /dictionary.  codes_revision returns what the form carries
 * for a question whose answer will make `row`.  codes_save adds the rows whose revision in
 * `seen` still holds, writes to `news` what became of them, and returns how many it saved. */
json_t *codes_revision(const struct turn *turn, const char *const row[CODEMAP_CELLS]);
size_t codes_save(struct turn *turn, const char *const *cells, const json_t *const *seen,
                  size_t count, struct page *news);
/* The order dictionary: its page, its answers, and a new table. */
void dictionary_get(struct turn *t);
void dictionary_post(struct turn *t);
void dictionary_post_file(struct turn *t);
/* Verify an uploaded file, and say what it proves. */
void verification_post(struct turn *t);
/* Show one page of a list of the page "Check evidence". */
void oversight_notices_get(struct turn *t);
void oversight_decisions_get(struct turn *t);
/* Hand out the proof of a fork, that of an entry, and the signed text of a refused document. */
void oversight_root(struct turn *t);
void oversight_fork(struct turn *t);
void oversight_entry(struct turn *t);
void oversight_refused(struct turn *t);

#endif
