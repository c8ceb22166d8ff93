/* import/profile.h: what the operator has confirmed about one source: the meaning of its
 * columns, of its codes and of its recurring notes.  Test codes are in the code map, under the
 * name of the source.  Pure. */
#ifndef NODE_IMPORT_PROFILE_H
#define NODE_IMPORT_PROFILE_H

#include "proto/base.h"

#include "node/results/import/sheets/csv.h"

enum { PROFILE_NAME_BYTES_MAX = 60, PROFILES_MAX = 200, PROFILE_WORDING_CHARS = 1024 };

/* A field is an enum csv_column, or one of these. */
enum {
    FIELD_COMPARATOR = COLUMN_COUNT,
    FIELD_SPECIMEN_STATE,
    FIELD_COLLECTION_SITE,
    FIELD_PERFORMER,
    FIELD_REQUESTER,
    FIELD_ORGANISM,
    FIELD_MOMENT,
    /* The issuer, at a node that hosts clinics.  As a constant, it is the institution code. */
    FIELD_INSTITUTION,
    /* Age and its unit only serve to check the ID number, so a table may lack them. */
    FIELD_AGE,
    FIELD_AGE_UNIT,
    FIELD_TEST,   /* "test": the heading names a test, and the cells are results */
    FIELD_UNREAD, /* "-": the column is deliberately not read */
    FIELD_OPEN    /* nobody has said yet what the column means */
};
/* Return the field's name as the manual spells it, or NULL for FIELD_OPEN. */
const char *field_name(size_t field);
/* Return the field's usual Chinese heading if the user's language is Chinese, or else its
 * name. */
const char *field_label(size_t field);
/* Return what a page calls a field.  Unlike a label, that cannot be typed as an answer. */
const char *field_title(size_t field);
/* Return the field with this name or Chinese heading, or FIELD_OPEN if there is none. */
size_t field_find(struct view name);
/* FIELD_AGE or FIELD_AGE_UNIT if the heading names it, and otherwise FIELD_OPEN. */
size_t field_of_age(struct view heading);
/* The meanings that a code of this field can have, ending with NULL; NULL if it has no codes.
 */
const char *const *field_meanings(size_t field);
/* Return the entry of field_meanings that equals `text`, or NULL.  The field must have codes.
 */
const char *field_find_meaning(size_t field, struct view text);

enum profile_kind {
    PROFILE_TABLE,    /* CSV files and workbooks */
    PROFILE_DATABASE, /* the rows of a query */
    PROFILE_DOCUMENT, /* a vendor's XML or JSON, in which any element may be absent */
    PROFILE_MESSAGES  /* HL7 v2, FHIR or WS/T 500, which have no columns to confirm */
};

/* The event whose time a column holds.  For examined_at, the first one that a row states
 * counts. */
enum time_event {
    TIME_COLLECTED,
    TIME_RECEIVED,
    TIME_ANALYSED,
    TIME_REQUESTED,
    TIME_REPORTED,
    TIME_EVENTS
};

/* Why the operator is asked about a column (source/doubts.h). */
enum column_doubt {
    DOUBT_NONE,
    DOUBT_NAMES,
    DOUBT_VALUES,
    DOUBT_UNITS,
    DOUBT_INTERVAL,
    DOUBT_LIMIT,
    DOUBT_UNMAPPED,
    DOUBT_SPECIMEN,
    DOUBT_CHANGED,
    DOUBT_TIME,
    DOUBT_OMITTED,
    DOUBT_PANEL,
    DOUBT_CARD,
    DOUBT_CRITICAL,
    DOUBT_DELETION,
    DOUBTS
};

struct profile_column {
    const char *heading;
    size_t field;
    enum time_event event;
    /* A weak guess at the field of an unassigned column, or FIELD_OPEN. */
    size_t suggestion;
    enum column_doubt doubt; /* why the operator is asked about this column, if at all */
    /* The value that an unread column has held so far, or NULL.  A different value adds a
     * remark to the result, or makes its row wait (sheets/unread_columns.c). */
    const char *usual;
    bool declined; /* The operator chose not to read this column, whatever it holds. */
    /* The operator has assigned or confirmed this column.  The flag is not stored. */
    bool settled;
};

/* The profile owns all its texts.  Change it only by the functions below, except for `kind`,
 * the flags, the events, the suggestions, the doubts, `settings` and `earlier`. */
struct profile {
    const char *name;
    enum profile_kind kind;
    bool fill_down; /* a row without a patient belongs to the patient of the row above */

    /* The source's patient numbers are unrelated to those of other sources. */
    bool own_numbers;
    /* Unless `own_numbers` is set: whether the patient numbers are confirmed to be the
     * hospital's.  NUMBERS_ASSUMED comes from earlier releases, which did not ask. */
    enum { NUMBERS_ASSUMED, NUMBERS_OPEN, NUMBERS_CONFIRMED } numbers;
    struct profile_column columns[CSV_COLUMNS_MAX];
    size_t column_count;
    /* For each field, the value to use if its columns are empty, or NULL. */
    const char *constants[FIELD_TEST];
    /* the confirmed meanings of codes: {FIELD: {TEXT: MEANING}} */
    json_t *means;
    json_t *notes;    /* {NOTE: true if it is routine, false if it warns} */
    json_t *wordings; /* {VALUE: true if it means "nothing found", false if it must alarm} */
    /* How the source is reached: "database", "query", "changed", "folder" and so on.  It may
     * hold a password, so it is never printed. */
    json_t *settings;
    json_t *earlier; /* earlier versions, as [{profile, until, at}] (cli/repair.h) */
    /* Flag meanings {TEXT: "H" or "L"} that an earlier release saved, perhaps without
     * asking. */
    json_t *guessed_flags;
    json_t *texts;
};

/* Create an empty profile.  Return NULL if the name is not valid UTF-8. */
MUST_USE struct profile *profile_new(const char *name, enum profile_kind kind);
MUST_USE struct profile *profile_copy(const struct profile *profile);
void profile_free(struct profile *profile);

/* The column with this heading, or NULL.  Case does not count.  In a document, a path also
 * matches its own end: a/b/c matches b/c. */
const struct profile_column *profile_column(const struct profile *profile, struct view heading);
bool profile_has_field(const struct profile *profile, size_t field);

/* Must the operator say which system the source's patient numbers belong to?  That is asked,
 * until it is answered, if the source has numbers but neither patient names nor a patient
 * query. */
bool profile_asks_numbers(const struct profile *profile);

/* Return whether the source is this hosted clinic's own, or one that several share.  Another
 * clinic may read a file with it (issuer_find judges each report), but may not change it. */
bool profile_serves(const struct profile *profile, const char *clinic);

/* Each setter replaces any earlier value.  It returns STATUS_MALFORMED if the field cannot have
 * this meaning or a constant, or if a text is invalid, and STATUS_TOO_BIG if there are too many
 * columns. */
MUST_USE enum status profile_set_column(struct profile *profile, struct view heading,
                                        size_t field);
MUST_USE enum status profile_set_constant(struct profile *profile, size_t field,
                                          const char *text);
MUST_USE enum status profile_set_meaning(struct profile *profile, size_t field,
                                         struct view text, const char *meaning);
MUST_USE enum status profile_set_note(struct profile *profile, struct view note, bool routine);
/* A line break in a wording counts as a blank, so that the operator can type it. */
void profile_set_wording(struct profile *profile, const char *wording, bool routine);

MUST_USE enum status profile_set_usual(struct profile *profile, size_t column,
                                       struct view text);

/* Raise a question for the operator about an unread column that holds a new value.  Return
 * false if the column already has a question or an answer, or cannot be added. */
bool profile_ask_column(struct profile *profile, struct view heading, enum time_event event);

/* Do all rows that fill this column wait until its doubt is answered? */
bool profile_doubt_blocks(const struct profile *profile, const struct profile_column *column);

/* Mark the unassigned columns as not read.  One that may be the status, value, unit or only
 * collection time stays open; without a status, for example, unreviewed reports would count as
 * final.  A column with a doubt also stays open, unless the source works without it. */
void profile_close_columns(struct profile *profile);

/* The confirmed meaning of a code, or NULL.  `profile` may be NULL. */
const char *profile_meaning(const struct profile *profile, size_t field, struct view text);
/* Has the operator called this note routine?  `profile` may be NULL. */
bool profile_is_routine(const struct profile *profile, struct view note);
/* Has the operator confirmed that this value means "nothing found"? */
bool profile_confirms_wording(const struct profile *profile, const char *wording);

/* Return the profile as the JSON that is stored. */
MUST_USE json_t *profile_encode(const struct profile *profile);
/* Build a profile from its stored JSON.  It may fail with STATUS_MALFORMED or
 * STATUS_TOO_BIG. */
MUST_USE enum status profile_decode(const json_t *stored, struct profile **out);

/* All sources of a node.  A zeroed list is empty. */
struct profiles {
    struct profile *at[PROFILES_MAX];
    size_t count;
};
/* Return the profile of the source `name`, or NULL.  `all` may be NULL. */
const struct profile *profiles_find(const struct profiles *all, struct view name);
void profiles_free(struct profiles *all);

#endif
