/* office/problems.h: the ledger of problems (问题台账).  A problem is a JSON object
 * (proto/FORMATS.md).  A problem that stands for audit findings (office/findings.h) also has
 * the member "finding", and only its state and measure can be edited.  Pure. */
#ifndef NODE_OFFICE_PROBLEMS_H
#define NODE_OFFICE_PROBLEMS_H

#include "node/oversight/office/view.h"
#include "proto/page.h"

/* The progress of a problem.  Findings have the same states (audit/ledger_io.h). */
enum problem_state {
    PROBLEM_NEW,
    PROBLEM_EXPLAINED,
    PROBLEM_MENDED,
    PROBLEM_REFERRED,
    PROBLEM_STATES
};
enum { PROBLEM_TEXT_BYTES_MAX = 3000, PROBLEM_DUE_DAYS = 14 };

const char *problem_state_code(enum problem_state state);
/* The name is not yet translated. */
const char *problem_state_name(enum problem_state state);
enum problem_state problem_state(const json_t *problem);
/* Return the days by which an open problem is past its deadline, or 0 if it is not overdue. */
int64_t problem_overdue(const json_t *problem, int64_t now_s);

struct problem {
    const char *id;
    const json_t *record;
};
/* Return the problems by urgency: open before closed ones, the office's own before audit
 * findings, proven findings before others, and then the newest first.  The array ends with a
 * NULL `id`, and the caller frees it. */
struct problem *problems_sorted(const json_t *problems);

/* Add a new problem to `changes`, under the current month's first free ID, such as P2611-03.
 * Takes over the reference to `record`. */
void problems_add(const json_t *problems, json_t *record, int64_t now_s, json_t *changes);

/* The editable fields of a problem.  `due` is a date in any common format, or "". */
struct problem_edit {
    const char *state, *who, *text, *measure, *due;
};
/* Add a changed copy of problem `id` to `changes`, or a new problem if `id` is "".  A NULL
 * field of `edit` keeps its value, but `state` must be set.  An edit that changes nothing adds
 * nothing.  Returns an error message, or NULL on success. */
const char *problems_edit(const json_t *problems, const char *id,
                          const struct problem_edit *edit, int64_t now_s, json_t *changes);

/* Return a new object that maps fresh IDs to the problems which the month's figures suggest and
 * the ledger lacks.  The view must have the table by office_unit(commission). */
json_t *problems_suggested(const struct office_view *view, bool commission, int64_t now_s);

/* problems_csv writes the ledger as CSV. problems_read reads an edited copy into `changes`; a
 * row without an ID is a new problem.  On failure it returns false with the error in `said`; on
 * success, `said` tells what was skipped. */
void problems_csv(struct page *page, const json_t *problems);
bool problems_is_heading(struct view heading);
MUST_USE bool problems_read(const json_t *problems, const struct sheet *sheet, int64_t now_s,
                            json_t *changes, size_t *rows, char said[OFFICE_ERROR_CHARS]);

#endif
