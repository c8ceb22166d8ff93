/* plain_words.h: the harmless words of the tables that officials sign (plain_words.csv). */
#ifndef NODE_VOCABULARY_PLAIN_WORDS_H
#define NODE_VOCABULARY_PLAIN_WORDS_H

enum plain_table { PLAIN_LIST = 1, PLAIN_ROUND = 2, PLAIN_MEMBERS = 4 };

/* What a text that is no data is to its table. */
enum plain_role {
    PLAIN_TITLE = 1,    /* A title or a sheet's name governs the rows of its sheet. */
    PLAIN_SECTION = 2,  /* A heading row or a category governs the rows below it. */
    PLAIN_REMARK = 4,   /* A remark or a comment governs its own row. */
    PLAIN_NOTE = 8,     /* A note governs no rows. */
    PLAIN_COLUMN = 16,  /* This is the heading of a column that is not read. */
    PLAIN_NAME = 32,    /* These are the Chinese characters of an item's name. */
    PLAIN_SIGNER = 64,  /* With a colon, such a label begins a signature. */
    PLAIN_SURNAME = 128 /* A signer's name begins with one. */
};

/* The table ends with a row that has a null pointer. */
extern const struct plain_row {
    unsigned tables, roles; /* where the words are harmless, as bit sets of the enums above */
    const char *words;
} vocabulary_plain[];

#endif
