/* authority/round_texts.h: the texts that a round's table has besides its results.  Each is
 * plain (authority/plain.h) or answered.  Internal to rounds.c.  Pure.
 *
 * An open question becomes one of the round's unknown names.  Its name is a key
 * (other_texts.h), so a remembered answer applies to no other text, and that about a mark only
 * beside the same titles and notes. */
#ifndef NODE_AUTHORITY_ROUND_TEXTS_H
#define NODE_AUTHORITY_ROUND_TEXTS_H

#include "node/oversight/authority/plain.h"
#include "node/oversight/authority/rounds.h"
#include "node/oversight/authority/sections.h"

struct round_texts {
    struct names *names;
    struct rounds *out;
    struct plain_words plain;
    struct page legend;  /* all titles, headings and notes of the workbook that are not plain */
    json_t *plain_roles; /* for each text so far, the roles in which it is plain */

    /* The rest describes the current sheet. */
    const struct sheet *sheet;
    const struct columns *columns;
    size_t upper; /* the row whose texts stand over the columns of items, or SIZE_MAX */
    size_t last_data;
    bool has_long_rows;  /* Each row has one item and its result. */
    struct page heading; /* the heading row in force, if it needs an answer */
    bool is_denied;      /* The official has said that a title fails the sheet's passes. */
    struct denial denial;
    /* The questions that govern the current cell: arrays of those about titles and about its
     * own row and column, and one for each depth of headings, which may be NULL. */
    json_t *titles, *remarks, *headings[SECTION_DEPTH_MAX + 1];
};

void round_texts_open(struct round_texts *texts, struct names *names, struct rounds *out);
void round_texts_close(struct round_texts *texts);

/* Ask about a sheet without a table. */
void round_texts_notes(struct round_texts *texts, const struct sheet *sheet);

/* Begin a sheet, and ask about its name, its titles, the brackets of its headings and the
 * columns that are not read.  `columns` must outlive the sheet's reading. */
void round_texts_begin(struct round_texts *texts, const struct sheet *sheet,
                       const struct columns *columns, size_t upper, bool has_long_rows);

/* Move on to a row below the headings.  If it is a heading or a note, ask about it, and return
 * true. */
bool round_texts_enter(struct round_texts *texts, size_t row);

/* A cell of a member's row.  `column` is SIZE_MAX unless the column names an item or hospital.
 * `category` is the programme that holds for the row. */
struct round_cell {
    size_t row, column;
    const char *category;
};

/* Whether the official has said that a text which governs this pass fails it. */
bool round_texts_fail(struct round_texts *texts, struct round_cell cell);

/* Add a pass of the cell that round_texts_fail has just seen to the texts that govern it. */
void round_texts_note_pass(struct round_texts *texts, const struct quality_result *pass);

/* Return what a mark for "no result" means in this cell: "yes", "no", NAME_NONE, or "" if that
 * has yet to be answered.  The legend must be complete, so go through all sheets first. */
const char *round_texts_mark(struct round_texts *texts, struct round_cell cell,
                             const char *mark);

#endif
