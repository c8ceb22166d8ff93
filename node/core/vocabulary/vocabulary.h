/* vocabulary.h: what status words and specimen conditions mean, in every format.  Pure. */
#ifndef NODE_VOCABULARY_VOCABULARY_H
#define NODE_VOCABULARY_VOCABULARY_H

#include "proto/base.h"

/* Where a status word counts.  Each scope includes those before it. */
enum status_scope {
    SCOPE_STAGE,    /* In a report's status.  已签收 says nothing against a specimen. */
    SCOPE_STATUS,   /* As the whole state of a specimen, where 未发现异常 is not 未发. */
    SCOPE_SPECIMEN, /* Anywhere in the state of a specimen. */
    SCOPE_REMARK,   /* At the beginning of any cell. */
    SCOPE_TITLE     /* Anywhere in a title or other free text. */
};

/* The rows of the tables (see README.md).  A row with a null pointer ends each. */
extern const struct status_row {
    char status;
    enum status_scope scope;
    bool confirm;
    const char *words;
} vocabulary_statuses[];
extern const struct condition_row {
    const char *name, *codes;
    bool index, fatal, tube;
    const char *words, *stems;
} vocabulary_conditions[];
extern const struct site_row {
    const char *english, *chinese, *synonyms;
} vocabulary_sites[];
/* These are indexed by the importer's enums csv_column, idea and beside. */
extern const char *const vocabulary_column[],
    *const vocabulary_idea[], *const vocabulary_initials[], *const vocabulary_beside[];
/* The readers of documents give this coding system to a text of the whole report. */
#define VOCABULARY_REPORT_TEXT "99HR-TEXT"
/* The whole cells which say that a row was written, was deleted, or is critical. */
extern const char vocabulary_writing[], vocabulary_deleting[], vocabulary_critical[];
/* These occur in the names, headings and results of a culture. */
extern const char vocabulary_drug[], vocabulary_purpose[], vocabulary_resistance[],
    vocabulary_screening[], vocabulary_concentration[], vocabulary_inhibition_zone[],
    vocabulary_verdict[], vocabulary_announcement[], vocabulary_culture[],
    vocabulary_microbiology[], vocabulary_culture_title[], vocabulary_colony_count[],
    vocabulary_stain[], vocabulary_gram[];
/* These tell a blood gas analyzer's results from those of the central laboratory. */
extern const char vocabulary_blood_gas[], vocabulary_serum[];
/* The whole names of observations that hold a text of their report, and no test. */
extern const char vocabulary_findings[], vocabulary_impression[];
/* These words of a heading speak of what was done to a row. */
extern const char vocabulary_operation[];

/* Reduce 该报告已作废 to 作废. */
struct view text_without_subject(struct view text);

/* Each of these returns a letter of HL7 table 0085, or 0 if the text states no status. */
char status_of_field(struct view text);
char status_of_specimen(struct view text);
char status_of_remark(struct view text);
/* This one returns TITLE_UNCLEAR if the text has a status word, but also says something else.
 */
enum { TITLE_UNCLEAR = '?' };
char status_of_title(struct view text);
/* The same as status_of_field, but 0 if an operator has to confirm the meaning. */
char status_if_certain(struct view text);

/* Does a text about a specimen say that something is wrong with it: 中度溶血? */
bool is_condition(struct view text);
/* Does it name a condition that can prevent a measurement? */
bool condition_is_fatal(struct view text);
/* Does it name a condition that concerns every result of the tube? */
bool condition_is_of_tube(struct view text);
/* Does a text on any subject name a condition? */
bool condition_is_mentioned(struct view text);
/* The bytes of the serum index's name with which `text` begins, or 0. */
size_t condition_index_bytes(struct view text);
/* The name for an HL7 code of a condition, or NULL. */
const char *condition_of_code(struct view code);

/* Return a stored site or specimen in the user's language, or "" if `name` has its Chinese. */
const char *site_in_words(const char *site, const char *name);

#endif
