/* web/clinic/pages.h: the page on which a clinic's doctor publishes the day's reports.  It is
 * written for her, so it avoids the technical messages of the importer and the daemon. */
#ifndef NODE_LIVE_CLINIC_PAGES_H
#define NODE_LIVE_CLINIC_PAGES_H

#include "node/app/web/turn.h"
#include "node/results/worklist/review.h"

/* The functions of report.c. today_load takes a request of worklist_show and returns it filled,
 * or sets an error response and returns NULL. today_done frees a service's reply; if the
 * service failed or the session has ended, it sets the response and returns false. */
json_t *today_load(struct turn *turn, json_t *request);
bool today_done(struct turn *turn, struct site_reply reply);
/* Say why a service has failed.  The text may be the reply's. */
const char *today_failure(struct turn *turn, struct site_reply *reply);
/* Whether the user may also open and print reports that were not added on this page.  An
 * operator may not, except at a hosted clinic, whose operator is its physician. */
bool today_may_open_all(const struct turn *turn);
/* Write a notice for each unanswered dispute in `list`, or only for those of the entry `only`.
 */
void today_put_disputes(struct page *page, const struct turn *turn, const json_t *list,
                        const json_t *only);
void today_put_value(struct page *page, const json_t *result);
/* Write the input field of a cell, with a hint if the cell has a mistake.  Return false and
 * write nothing if the cell does not exist, or if it has no mistake and `always` is false.
 * `result` is NULL for a cell of the whole report.  A text that the entry has `kept` from a
 * refused form takes the place of the stored one. */
bool today_put_cell(struct page *page, const json_t *entry, const char *field,
                    const json_t *result, bool always);
/* Whether a draft waits only for her Save, or also for it. */
bool today_asks_to_save(const json_t *entry);
/* Say why a draft cannot be published, unless its marked cells do. */
void today_put_obstacle(struct page *page, const json_t *entry);
/* Whether a published report has only restricted results. */
bool today_hides_all(const json_t *entry);
/* If the entry has results that are not shown, say so in a paragraph of the class `look`. */
void today_put_hidden(struct page *page, const json_t *entry, const char *look);
void today_end(struct turn *turn, struct page *page);
void today_report(struct turn *turn);
/* Show the report whose ID begins `path`.  `refused` is NULL, or a request of worklist_act with
 * `why` it was refused and the texts to be `kept`, by label and cell. */
void today_show_report(struct turn *turn, const char *path, const json_t *refused);

/* The handlers in today.c show the table of reports and process its forms. */
void today_get(struct turn *turn);
void today_act(struct turn *turn);
void today_upload(struct turn *turn);

/* news.c says what a form has done, and what Publish will do.  The first two functions lead to
 * the table, on which news_put_outcome then says what the upload or form of `at_ms` has
 * changed, or how many edited reports Publish has only saved. */
void news_go_added(struct turn *turn, int64_t at_ms);
void news_go_saved(struct turn *turn, long long count);
void news_put_outcome(struct page *page, const struct turn *turn, const json_t *entries);
/* If a draft corrects a published report, list its changes in a paragraph of the class `look`.
 */
void news_put_correction(struct page *page, const json_t *entry, const char *look);

/* typing.c has the form for typed results, and the template.  If the request's body is such a
 * form, the new one is filled with it. */
void typing_put_form(struct page *page, const struct turn *turn, const json_t *intervals,
                     const char *now);
void typing_post(struct turn *turn);
void typing_template(struct turn *turn);
/* Name a report that does not say what was ordered: by its only result, by the panel that its
 * results belong to, or else by their number. */
enum { TYPING_TITLE_CHARS = 64 };
const char *typing_title(const json_t *results, char out[TYPING_TITLE_CHARS]);

#endif
