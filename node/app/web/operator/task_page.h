/* web/operator/task_page.h: the pages below /todo/, which show or end one kind of task.
 *
 * Such a page lists the open tasks that name it as their `page`, each with its part below. */
#ifndef NODE_LIVE_TASK_PAGE_H
#define NODE_LIVE_TASK_PAGE_H

#include "node/app/web/turn.h"

typedef void task_put(struct turn *turn, struct page *page, const json_t *task);

/* Answer with the page of the turn's route.  `title` is translated. */
void task_page_show(struct turn *turn, const char *title, task_put *put);
/* Write the button "Noted" of a task. */
void task_page_put_noted(struct page *page, const struct turn *turn, const json_t *task);
/* Say that a form changed nothing, because its task has ended or changed. */
void task_page_say_gone(struct turn *turn);

/* Begin a form that posts to this page, and names the task. */
void task_page_form(struct page *page, const struct turn *turn, const json_t *task);
/* Return a new reference to the task that such a form names.  If it has ended, say so and
 * return NULL.  Either way, this sets turn.back. */
json_t *task_page_posted(struct turn *turn);

/* ---- task_subjects.c: what a task is about ---- */

void task_decisions_get(struct turn *turn);
void task_reports_get(struct turn *turn);
task_put task_reports_put;
void task_files_get(struct turn *turn);

/* ---- task_mappings.c: the published reports after a change of the mappings ---- */

void task_mappings_get(struct turn *turn);
void task_mappings_post(struct turn *turn);

/* ---- task_forms.c: the forms that end a task ---- */

void task_answers_get(struct turn *turn);
void task_answers_post(struct turn *turn);
void task_limits_get(struct turn *turn);
void task_limits_post(struct turn *turn);
void task_requests_get(struct turn *turn);
void task_requests_post(struct turn *turn);
void task_contradictions_get(struct turn *turn);
void task_contradictions_post(struct turn *turn);

/* ---- task_files_io.c: the forms that change a file of the data directory ---- */

void task_cancelled_get(struct turn *turn);
void task_cancelled_post(struct turn *turn);
void task_departments_get(struct turn *turn);
void task_departments_post(struct turn *turn);

#endif
