/* paper/form.h: the monthly form of recognized results, for people, spreadsheets and paper.
 *
 * A row is a JSON object with the members below.  What is not known is absent, and its cell
 * stays empty.  Rates are computed here, so that they are the same everywhere: hundredths of a
 * per cent, half up.  Pure. */
#ifndef NODE_PAPER_FORM_H
#define NODE_PAPER_FORM_H

#include <jansson.h>

#include "proto/status.h"
#include "proto/view.h"

/* X(name in JSON and in English tables, heading) */
#define FORM_COLUMNS(X)                                                                        \
    X("institution", N_("institution"))                                                        \
    X("name", N_("hospital's name"))                                                           \
    X("class", N_("class"))                                                                    \
    X("eqa_national", N_("items passed in national quality assessment"))                       \
    X("eqa_provincial", N_("items passed in provincial quality assessment"))                   \
    X("imaging_qc", N_("imaging checks passed"))                                               \
    X("required", N_("must recognize results (1: yes)"))                                       \
    X("dr", N_("DR recognized"))                                                               \
    X("dr_yuan", N_("DR, yuan saved"))                                                         \
    X("mr", N_("MR recognized"))                                                               \
    X("mr_yuan", N_("MR, yuan saved"))                                                         \
    X("ct", N_("CT recognized"))                                                               \
    X("ct_yuan", N_("CT, yuan saved"))                                                         \
    X("lab", N_("laboratory items recognized"))                                                \
    X("lab_yuan", N_("laboratory, yuan saved"))                                                \
    X("retrievals", N_("results of others retrieved"))                                         \
    X("recognized", N_("results recognized"))                                                  \
    X("yuan", N_("yuan saved"))                                                                \
    X("repeated", N_("examinations repeated"))                                                 \
    X("open", N_("prompts without an outcome"))                                                \
    X("prompts", N_("prompts to recognize"))                                                   \
    X("heeded", N_("recognized after a prompt"))                                               \
    X("found", N_("reports of others found"))                                                  \
    X("reports", N_("reports recognized"))                                                     \
    X("by_prompt", N_("recognized of prompts, %"))                                             \
    X("by_retrieval", N_("recognized of retrieved, %"))                                        \
    X("by_existing", N_("reports recognized of found, %"))                                     \
    X("unexplained", N_("repeats not explained"))                                              \
    X("unsigned", N_("repeats not signed"))

/* Return whether a form with this row of sums has the column.  Not all rules have the duties of
 * the last two columns, so these appear only if a repeat lacks them. */
bool form_has_column(const json_t *sums, const char *name);

/* Add the rates to each row, and as the last row the sums of all hospitals, named "all". */
void form_finish(json_t *rows);
/* The rows of the five classes instead of the hospitals: a new reference.  Before form_finish.
 */
json_t *form_by_class(const json_t *rows);

/* The form as a table (RFC 4180, with a byte-order mark for spreadsheets), or as a page to
 * print.  `for_programs`: the row of sums is named "all" in every language, and the columns
 * never vary.  The caller frees the text. */
MUST_USE char *form_csv(const json_t *rows, bool for_programs);
MUST_USE char *form_html(const json_t *rows, const char *month);

/* Compare a table that somebody reported with the rows, after form_finish.  It may have English
 * or Chinese headings, and some of the columns.  `differs` is called for each cell that is
 * another one, and for each hospital that the sum counts and the table leaves out.  In a table
 * of one hospital, alone or with all rows that name it as `host`, the sum is theirs.  `said`
 * tells what was read, or why nothing was.
 *
 * STATUS_OK         also if there are such cells.
 * STATUS_NOT_FOUND  the table has no column for the hospital, no other of the form, or no row.
 * STATUS_MALFORMED  it is no table.
 * STATUS_NO_MEMORY */
enum { FORM_SAID_CHARS = 512 };
struct form_difference {
    const char *institution, *column; /* printable; of the form's */
    const char *reported, *computed;  /* printable */
    bool is_unmatched;                /* Only one side has a row for this hospital. */
    const char *name;                 /* the column's name in JSON, which is in no language */
};
bool form_is_heading(struct view heading);
MUST_USE enum status form_check(const json_t *rows, struct view table,
                                void (*differs)(void *ctx, const struct form_difference *d),
                                void *ctx, char said[FORM_SAID_CHARS]);

#endif
