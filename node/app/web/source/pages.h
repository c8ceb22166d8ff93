/* web/source/pages.h: the operator's pages that set up sources and account for their reports.
 */
#ifndef NODE_LIVE_SOURCE_PAGES_H
#define NODE_LIVE_SOURCE_PAGES_H

#include "node/app/web/turn.h"

extern const struct route source_routes[];

/* overview.c shows all sources, or the one whose name is in the path, and answers their
 * buttons. */
void sources_get(struct turn *turn);
void sources_act(struct turn *turn);

/* The handlers in draft.c process the forms that set up a source. */
void setup_new(struct turn *turn);
void setup_open(struct turn *turn);
void setup_sample(struct turn *turn);
void setup_answer(struct turn *turn);

/* form.c shows the session's draft, and counts the questions that it leaves open. */
void setup_show(struct turn *turn);
size_t setup_open_questions(const json_t *draft);

/* preview.c shows one report of the trial, and what would become of all of them. */
void setup_put_preview(struct page *page, const json_t *draft);
void setup_put_balance(struct page *page, const json_t *trial);

/* Import a file of results or patients for the source `name`, and say what it has done. */
void sources_upload(struct turn *turn, const char *name, struct view file, bool patients);

#endif
