/* import/sheets/layout.h: turns a row of a source into the fields that the importer reads, as
 * the source's profile says.  Pure. */
#ifndef NODE_IMPORT_SHEETS_LAYOUT_H
#define NODE_IMPORT_SHEETS_LAYOUT_H

#include "node/results/import/sheets/flag_columns.h"
#include "node/results/publish/secrecy.h"

struct codemap;
struct layout; /* opaque: maps a table's columns to the fields of a profile */

/* The name under which a profile knows a column.  It is the heading, followed by # and the
 * column's number if the heading is empty or repeats an earlier one. */
enum { LAYOUT_HEADING_CHARS = 540 };
struct view layout_heading(const struct view *headings, size_t column,
                           char out[LAYOUT_HEADING_CHARS]);

/* Match the headings of a table with a profile.  The code map, which may explain specimens, can
 * be NULL.  All must outlive the layout. */
MUST_USE struct layout *layout_new(const struct profile *profile, const struct codemap *map,
                                   const struct view *headings, size_t width);
/* Make a layout for a table without a profile, using a temporary profile derived from its known
 * headings.  Since that profile is unconfirmed, the layout joins no columns, translates no
 * codes and derives nothing.  This also preserves the identity of reports already published
 * from such tables. */
MUST_USE struct layout *layout_infer(const struct columns *header, const bool *is_test);
void layout_free(struct layout *layout);

/* Is this an inferred layout that dates its reports by another event than the collection? */
bool layout_has_substitute_time(const struct layout *layout);

/* Return a row as an array of FIELD_TEST fields, valid until the next call, or NULL if the
 * memory budget is exceeded.  Columns are joined, and codes and constants applied.
 * COLUMN_REPORT_ID holds the number under which the report is published, which may be a derived
 * one. */
MUST_USE const struct view *layout_fields(struct layout *layout, const struct view *cells,
                                          size_t count);

/* What else is known about the row of the last layout_fields. */
struct layout_row {
    const char *uncovered; /* why the row must wait for the operator, or NULL */
    /* The row waits because of a new, changed or missing column, which might restrict the
     * report. */
    bool has_unknown_column;
    bool asks_only_about_sharing; /* Its question casts no doubt on its results. */
    struct secrecy secrecy;       /* the cells that restrict its report, or do not */
    enum time_event event;        /* the event whose time the row's examined_at holds */
    struct view remark;           /* a remark to add if an unread column holds a new value */
    size_t other_value;           /* a further column of results that disagrees, or SIZE_MAX */
};
const struct layout_row *layout_row(const struct layout *layout);

/* Return the current row's cell that may hold the date, in case `field` holds only a time of
 * day.  It is empty if there is none, or if the layout has a saved profile. */
struct view layout_date(const struct layout *layout, size_t field);

/* The field of a column, and the first column of a field (SIZE_MAX: none). */
size_t layout_field(const struct layout *layout, size_t column);
size_t layout_column(const struct layout *layout, size_t field);

/* The heading of a column, or in a document the last step of its path. */
struct view layout_label(const struct layout *layout, size_t column);
/* Return the patient number of a row, or else its ID number or other identifier.  It is empty
 * if there is none. */
struct view layout_patient(const struct view *fields);
/* Whether a cell of this field is a code that only the operator can explain. */
bool layout_is_private_code(size_t field, struct view text);

/* What a column flags by its heading alone (flag_columns.h), and whether a row has raised that
 * flag so far. */
enum column_flag layout_flag(const struct layout *layout, size_t column);
bool layout_has_obeyed(const struct layout *layout, size_t column);

/* The headings of the columns that have given a remark so far, as the keys of an object. */
json_t *layout_remarked(const struct layout *layout);

/* Tell `seen` each code that layout_fields meets.  `meaning` is NULL if it is not known. */
typedef void code_seen(void *user, size_t field, struct view text, const char *meaning);
void layout_watch(struct layout *layout, code_seen *seen, void *user);

/* Return the current row's cell in an unread column if it is a warning about the result, and
 * otherwise an empty view.  Declined and harmless columns give no warning. */
struct view layout_warning(struct layout *layout, size_t column);

/* Let no row wait for a column that the profile has and the table lacks. */
void layout_excuse_missing_columns(struct layout *layout);

#endif
