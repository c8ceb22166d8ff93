/* live/desk/desk_part.h: what the parts of the doctor's page share.  For desk*.c only. */
#ifndef NODE_LIVE_DESK_PART_H
#define NODE_LIVE_DESK_PART_H

#include "node/live/desk/desk.h"
#include "node/live/desk/desk_plan.h"

/* The name of a result or of an item that was asked for: as the report has it, or the catalog.
 */
void desk_name(const struct desk *d, const json_t *r);
/* The patient's name in the reports, if none was asked for and they agree; else "". */
const char *desk_reported_name(const struct desk *d);
/* The name that the catalog has for a code. */
void desk_item(const struct desk *d, const char *code);
/* What the value alone does not say: fasting, hemolysed, from the left hand. */
void desk_qualifiers(const struct desk *d, const json_t *r);
/* Value, arrow and unit, coloured; or the text of an examination. */
void desk_value(const struct desk *d, const json_t *r);
/* Value, arrow and flags without the unit. */
void desk_number(const struct desk *d, const json_t *r);
/* What the rules say of a result while nothing is ordered. */
void desk_unordered_verdict(const struct desk *d, const json_t *r);
bool desk_is_opened(const json_t *r);
/* Did this value take the place of another one? */
bool desk_is_corrected(const json_t *r);
/* When something was examined: "today 06:10", "12-21 08:05". */
void desk_when(const struct desk *d, const char *time);

/* An organism with its antibiogram. */
void desk_culture(const struct desk *d, const json_t *r);

/* True the first time that a text is added to `seen`, and always if that is NULL. */
bool desk_first_time(json_t *seen, const char *text);

/* desk_notes.c: one caveat, with its buttons. */
void desk_caveat(const struct desk *d, const struct caveat *c);
/* The caveats of a result or an item whose texts are not in `seen` yet. */
void desk_caveats(const struct desk *d, const json_t *owner, json_t *seen);
/* The caveats of a result in a list by date, without those that only say it is earlier. */
void desk_history_caveats(const struct desk *d, const json_t *r);
/* The caveats that all lines of a group have, once.  Their texts are added to `shared`. */
void desk_group_caveats(const struct desk *d, const struct desk_plan *plan,
                        const struct desk_group *g, json_t *shared);
/* The other caveats of a line: of its result, of the rows folded into it, and of its item. */
void desk_line_caveats(const struct desk *d, const struct desk_plan *plan,
                       const struct desk_line *l, json_t *shared);
/* The forms that the buttons of caveats send.  A page has them once. */
void desk_forms(const struct desk *d);
/* These forms, and the caveats of the whole look-up. */
void desk_notes(const struct desk *d);

/* Begin a form of this page: `action` is a path like "/outcome". */
void desk_form(const struct desk *d, const char *action, const char *id);
/* A button that takes back the last click, for the rest of its minute. */
void desk_undo(const struct desk *d);
/* The button that opens the images of a result (live/desk/film.h), if its hospital shows them.
 */
void desk_images(const struct desk *d, const json_t *r);
/* The address of a result's own page. */
void desk_link(const struct desk *d, size_t row);

/* desk_repeat.c: the words of the reason with this code. */
void desk_reason(const struct desk *d, const json_t *decision, const char *code);
/* The fields for the reason of a repeat under the rules of `r`: for a group of the table, or
 * with NULL for that result alone. */
void desk_reason_fields(const struct desk *d, const json_t *r, const struct desk_group *g);

/* desk_trend.c: the time axis that all sparklines of an answer share. */
struct desk_axis {
    int64_t from_ms, to_ms;
    const json_t *first; /* the result at its beginning; NULL: the answer has no numbers */
};
struct desk_axis desk_axis(const json_t *answer);
/* Unix milliseconds; 0: not known. */
int64_t desk_examined_ms(const json_t *r);
/* Order results by their test, which for an unmapped one is its hospital, name and specimen. */
int desk_compare_tests(const json_t *a, const json_t *b);
/* Order results of one test by unit and moment; only equal ones share a scale. */
int desk_compare_scales(const json_t *a, const json_t *b);
/* The values of one test over time.  False: there is only one, and nothing was drawn. */
bool desk_trend(const struct desk *d, const struct desk_axis *axis, const json_t *r);
/* All results of the same test as a table, newest first; nothing if there is only one. */
void desk_history(const struct desk *d, const json_t *r);

/* desk_flow.c: the flowsheet of the patient's page. */
struct flow;
void desk_flow(const struct desk *d, const struct flow *f);

/* The title of a group. */
const char *desk_group_title(const struct desk_group *g);
/* The name that a line has in the first column. */
void desk_line_name(const struct desk *d, const struct desk_line *l);
/* One line for each result, in the panels of the order. */
void desk_table(const struct desk *d, const struct desk_plan *plan);
/* The rules, once for the page, and what else can be done on it. */
void desk_foot(const struct desk *d);

#endif
