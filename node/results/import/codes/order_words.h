/* import/codes/order_words.h: removes from a laboratory order's name the words that do not
 * change what it orders.  The names of results never lose these words.
 * Source: policy/catalog/order-words.csv, which policy/README.md explains.  Pure. */
#ifndef NODE_IMPORT_CODES_ORDER_WORDS_H
#define NODE_IMPORT_CODES_ORDER_WORDS_H

#include "node/results/import/codes/spelling.h"
#include "node/results/import/codes/word_tables.h"

/* An order's name while the rows of order-words.csv are applied to it in turn. */
struct rewording {
    char text[SPELLING_CHARS];
    size_t row;
    bool is_panel;  /* A removed word is dispensable only if the name is a panel's. */
    bool is_own;    /* A removed word may mark the name as a hospital's own panel. */
    bool is_elided; /* A part of the line leaves out words of an earlier part. */
};

/* Start rewording a name.  A name of SPELLING_CHARS bytes or more gives an empty text. */
struct rewording rewording_begin(struct view name);
/* Apply the next matching row of the table.  Return false if none is left for this text. */
bool rewording_next(struct rewording *rewording);
/* Apply the table's rows for lines with several names.  The result's text is empty if none
 * applies. */
struct rewording rewording_of_line(struct view line);

/* Return the name that an abbreviation has in this line, or else the text itself.  P is
 * phosphate, but in HCG+P it is progesterone. */
struct view order_name_in_line(struct view text, struct view line);

/* What a pair of brackets holds, and the name without them. */
struct order_note {
    char text[SPELLING_CHARS], rest[SPELLING_CHARS];
    bool is_list; /* The text follows a heading, and may list a single test. */
};

/* Fill *out with the outermost bracket number `index` (from 0) of a name.  Return false if
 * there is none. */
bool order_note_at(struct view name, size_t index, struct order_note *out);
/* Fill *out with candidate number `index` for a list after a heading, as in
 * 肾功三项：BUN、Cr、UA. Return false if there is none. */
bool order_list_at(struct view name, size_t index, struct order_note *out);

#endif
