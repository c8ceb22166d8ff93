/* web/office/office.h: one request of medical affairs or of the health commission, and what
 * all their pages share.  Pure.
 *
 * A URL is /affairs/PAGE/... or /commission/PAGE/...  The segments that follow, in any order,
 * are a month (2026-11), filters (d.03.01 for a department, s.4 for a set of states), a page
 * number (n.2), a record's ID (x.ID), a network (w.NAME) and one word, such as a file type.
 * A filter's value that has other signs than OFFICE_URL_SIGNS, such as an alliance's Chinese
 * name, is "~" and its base64url, which no proxy or redirect changes. */
#ifndef NODE_LIVE_OFFICE_OFFICE_H
#define NODE_LIVE_OFFICE_OFFICE_H

#include "node/app/web/turn.h"
#include "node/oversight/office/sheets.h"
#include "node/oversight/office/view.h"

enum { OFFICE_PAGE_ROWS = 200 };

#define OFFICE_URL_SIGNS "._-0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

struct office {
    struct turn *turn;
    struct office_query query;
    struct office_view view;
    struct page out;
    char values[OFFICE_MONTH][OFFICE_KEY_CHARS]; /* the strings that query.filter points to */
    size_t page_rows;                            /* rows per page, or 0 for OFFICE_PAGE_ROWS */
    char id[OFFICE_RECORD_CHARS], word[OFFICE_KEY_CHARS];
    enum office_key by;    /* the table that the URL names, or OFFICE_KEYS for none */
    size_t page;           /* the page number within a long list, counted from 0 */
    bool standalone;       /* The output is a document to download, which has no links. */
    size_t task_count;     /* the tasks that were written */
    const char *all_clear; /* the HTML of the clauses that say what is well, or NULL */
    json_t *kept;          /* an array that owns the text of every struct markup */
    json_t *typed;         /* the form's fields that were read */
};

/* ---- the request (office.c) ---- */

/* Parse the URL, run `answer`, and release everything. */
void office_run(struct turn *turn, void (*answer)(struct office *office));
/* Load the given parts of office->view.  On failure, set an error response and return false. */
MUST_USE bool office_fetch(struct office *office, unsigned parts);
/* Like office_fetch, but if no figures have been counted yet, respond with that and return
 * false. */
MUST_USE bool office_fetch_figures(struct office *office, unsigned parts, const char *title);
bool office_word_is(const struct office *office, const char *word);
void office_not_found(struct office *office);

/* A field of the form, without blanks at its ends; "" if there is none. */
const char *office_field(struct office *office, const char *name);
/* Refuse a form, and show what was typed so that it is not lost. */
void office_refuse(struct office *office, unsigned status, const char *why);
/* Save `changes` to an enum office_file or an uploaded table, and release them.  On failure,
 * set an error response and return false. */
MUST_USE bool office_save(struct office *office, unsigned file, json_t *changes);
/* Like office_save, for one of the month's documents, with the revision that the form sent. */
MUST_USE bool office_save_document(struct office *office, const char *name, json_t *record);
/* Redirect to a page of the same month. */
void office_go(struct office *office, const char *page);
/* Decode the uploaded table into out->text; out->why says what was not read.  Use the sheet
 * with `known` headings, or the first if `known` is NULL; with `all_sheets`, each that has a
 * table.  On failure, set an error response and return false. */
MUST_USE bool office_uploaded(struct office *office, bool (*known)(struct view heading),
                              bool all_sheets, struct site_reply *out);

/* Answer with a workbook, and release the sheets. */
void office_give_workbook(struct office *office, const char *name, struct office_sheet *sheets,
                          size_t count);
/* Answer with `page` as a file. */
void office_give(struct office *office, struct page *page, const char *type, const char *name,
                 const char *extension);

/* ---- markup (markup.c) ---- */

/* Finished HTML, valid until the request ends.  Pass `html` to the %p of page_html. */
struct markup {
    const char *html;
};
#define NOTHING ((struct markup){""})
/* Return what page_html would add to a page. */
__attribute__((format(printf, 2, 3))) struct markup office_html(struct office *office,
                                                                const char *format, ...);
#define TEXT(text) office_html(office, "%s", text)
#define NUMBER(number) TEXT(office_number(number).text)

/* The URL of a page with the filter's month and values (`filter` may be NULL), and then `last`.
 */
struct markup office_url(struct office *office, const char *page,
                         const struct office_filter *filter, const char *last);
/* The same for all cases of the month that is shown. */
struct markup office_month_url(struct office *office, const char *page, const char *last);
struct markup office_link(struct office *office, struct markup url, const char *text);
/* office_here returns the request's filter with its states reset to OFFICE_PROMPTS, office_all
 * a filter for the whole month, and office_narrow a copy of `filter` that also requires `value`
 * for `key`. */
struct office_filter office_here(const struct office *office);
struct office_filter office_all(const struct office *office);
struct office_filter office_narrow(struct office_filter filter, enum office_key key,
                                   const char *value);
/* These return links to a list of cases.  The link's text is `shown` for office_cases, the
 * row's count for office_counted, and the row's rate for office_rated.  A download gets only
 * the text, and so does a row without such cases. */
struct markup office_cases(struct office *office, struct office_filter filter, unsigned states,
                           struct markup shown);
struct markup office_counted(struct office *office, struct office_filter filter,
                             const struct office_row *row, unsigned states);
struct markup office_rated(struct office *office, struct office_filter filter,
                           const struct office_row *row);
/* The name of a key in URLs. */
const char *office_key_word(enum office_key key);
extern const char office_key_letters[];

/* Return whether a service succeeded and the session still exists.  If not, answer the request,
 * and release the reply. */
bool office_succeeded(struct office *office, struct site_reply *reply, unsigned refused);

/* ---- the frame (frame.c) ---- */

void office_begin(struct office *office, const char *title);
/* Write the page's headline.  Unless `page` is NULL, add links to that page for the adjacent
 * months. */
void office_headline(struct office *office, struct markup line, const char *page,
                     struct markup actions);
struct markup office_button(struct office *office, struct markup url, const char *text,
                            bool main);
/* Begin a card; `look` is a list of classes.  "</section>" ends it. */
void office_card(struct office *office, const char *look, const char *title, struct markup note,
                 struct markup more);
/* Begin a table that scrolls on narrow screens, and end it.  `headings` ends with NULL. */
#define OFFICE_TABLE(office, label, ...)                                                       \
    office_table_begin(office, label, (const char *const[]){__VA_ARGS__, NULL})
void office_table_begin(struct office *office, const char *label, const char *const *headings);
void office_table_end(struct office *office);
void office_heading(struct office *office, const char *heading, bool right);
/* Begin a form that posts to `url`; `record` (may be NULL) is what it changes. */
void office_form_begin(struct office *office, struct markup url, bool upload,
                       const json_t *record);
/* Links to the other pages of a list of `count` rows. */
void office_pager(struct office *office, const char *page, const char *word, size_t count);
/* What makes the figures less than current and complete, as sentences of plain text or HTML
 * that are valid until the request ends.  Returns their number.  The pages and the downloads of
 * figures show them. */
enum { OFFICE_DOUBTS_MAX = 7 };
size_t office_doubts(struct office *office, bool as_html, const char *out[OFFICE_DOUBTS_MAX]);
void office_put_doubts(struct office *office);
/* Return the text that says how current the figures are. */
struct markup office_currency(struct office *office);
void office_end(struct office *office);

/* ---- the list of what to do (tasks.c) ---- */

/* Write one task, as a title, a detail and a button.  `look` is "stop", "warn" or "act". */
void office_task(struct office *office, const char *look, struct markup title,
                 struct markup detail, struct markup button);
/* Count one more task of a kind in *count, and return whether it is among the first few.  After
 * the last one, office_task_rest sums up the others; `what` names their kind. */
bool office_task_fits(size_t *count);
void office_task_rest(struct office *office, size_t count, const char *what, struct markup url);
struct markup office_details(struct office *office, struct markup url);
/* Add a clause to the sentence that says what is well. */
void office_all_clear(struct office *office, struct markup clause);
/* For medical affairs: the items that get no recognition mark, why, and who must act. */
void office_put_unmarked(struct office *office);

#endif
