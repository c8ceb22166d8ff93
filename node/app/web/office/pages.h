/* web/office/pages.h: the pages of medical affairs and the health commission, and their shared
 * cards. */
#ifndef NODE_LIVE_OFFICE_PAGES_H
#define NODE_LIVE_OFFICE_PAGES_H

#include "node/app/web/office/office.h"

typedef void office_page(struct office *office);

office_page overview_get;            /* the month's rate and the open tasks */
office_page rates_get, cases_get;    /* a full table of rates, and a list of cases */
office_page cases_post;              /* records a signature for unsigned repeats */
office_page form_get, form_post;     /* a hospital's monthly form */
office_page forms_get, forms_post;   /* which hospitals have handed in their monthly form */
office_page notice_get, notice_post; /* the monthly notice, and individual notices */
office_page reminder_get;
office_page problems_get, problems_post;
office_page uploads_get, uploads_post; /* the uploaded tables of names and prices */
office_page audit_get;                 /* redirects /commission/audit to the ledger */
office_page evidence_get, members_get;

/* The cards of the overview and of other pages.  Fetch the parts of office->view that a card
 * shows before calling it. */
office_page figures_card, ranking_card, chart_card, answers_card;

/* For the commission: when the audit last ran, and what it could not check. */
office_page audit_put_state;
/* Write this hospital's open findings that belong to the view's month or to no month. */
void audit_put_letter(struct office *office, const char *hospital);
/* Return whether there are such findings. */
bool audit_has_letter(const struct office *office, const char *hospital);
/* The findings behind a problem, with one row for each order. */
void audit_put_orders(struct office *office, const json_t *problem);

/* Each of these writes the overview's tasks about one subject, or notes that all is well. */
office_page draft_tasks, mark_tasks, duty_tasks, reach_task, silent_tasks, answers_task,
    quality_tasks, document_tasks, audit_task, ledger_task, form_tasks, forms_task, notice_task;
/* Return the monthly form's deadline in words, such as "due by 2026-12-15, 5 d left". */
struct markup form_deadline(struct office *office);
/* Return the label of the form's line for a column, or `column` itself if there is none. */
const char *form_label(const char *column);
/* Make the workbook's sheet for the finished rows of a form.  `what` is as in cases_sheet. */
void form_sheet(struct office *office, const json_t *rows, const char *what,
                struct office_sheet *out);
/* Has this hospital handed in the month's form? */
bool forms_has(const struct office *office, const char *hospital);
/* Whether a hospital still owes the month's form.  None is due from one that has left, or for a
 * month before it joined. */
bool forms_await(const struct office *office, const struct office_member *member);

/* The filter's names, such as "Orthopaedics › CT"; NOTHING without a filter. */
struct markup cases_path(struct office *office);
/* Return the title that pages use for the cases in a set of states. */
const char *cases_title(unsigned states);
/* The view's cases as a table. */
void cases_table(struct office *office);
/* The title of a sheet: the institution, the month, the filter and `what`. */
void cases_sheet(struct office *office, struct office_sheet *sheet, const char *what);
/* Respond with a workbook of at most OFFICE_KEYS sheets, and release them.  If the figures are
 * incomplete, add a last sheet that says why. */
void cases_give(struct office *office, const char *name, const struct office_sheet *sheets,
                size_t count);

/* Return the row's look-up rate, or the word "unknown" (chart.c). */
struct markup lookup_rate(struct office *office, const struct office_row *row);

/* ---- the words for marks (marks.c) ---- */

/* Whether the adjusted rate differs from the plain one in this row, and whether it does in the
 * total or any row of the overview's table. */
bool marks_is_adjusted(const struct office_row *row);
bool marks_any_adjusted(const struct office *office);

/* The tag behind a row's name if its adjusted rate is low, high or in doubt; else NOTHING. */
struct markup marks_tag(struct office *office, const struct office_row *row);
/* Write a table row of `columns` cells for each of a hospital's marks, which explains it. */
void marks_put_remarks(struct office *office, const struct office_row *row, int columns);

#endif
