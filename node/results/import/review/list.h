/* review/list.h: the list of a hospital's mappings for review, each with the texts that were
 * sent and who confirmed it.  No cell holds a patient, a value or the time of a result.
 * Pure. */
#ifndef NODE_IMPORT_REVIEW_LIST_H
#define NODE_IMPORT_REVIEW_LIST_H

#include "node/results/import/codes/codemap.h"
#include "proto/base.h"
#include "proto/page.h"

enum review_cell {
    REVIEW_ID,   /* a hash of the cells REVIEW_KIND to REVIEW_METHOD */
    REVIEW_KIND, /* the kind of report, or "order", or "unused" for a code in no report */
    REVIEW_MEMBER,
    /* This cell and the next two hold the `names` of struct codemap_sender. */
    REVIEW_APPLICATION,
    REVIEW_FACILITY,
    REVIEW_SOURCE,
    REVIEW_SYSTEM,
    REVIEW_CODE,
    REVIEW_NAME,
    REVIEW_UNIT,
    REVIEW_SPECIMEN, /* the specimen, or the site of an examination */
    REVIEW_SIDE,
    REVIEW_METHOD,
    REVIEW_PANEL,
    REVIEW_INTERVAL,
    REVIEW_PUBLISHED, /* the item under which the row's newest result was published */
    REVIEW_RIVAL,     /* the item that mapping_rival returned for the row's result */
    REVIEW_SUGGESTED, /* This cell and the next hold the output of mapping_suggestion. */
    REVIEW_NEAREST,
    /* The current item codes, separated by spaces; "-" for none, or "?" if the code is
     * unknown. */
    REVIEW_ITEMS,
    /* The untranslated reason why the row's results contradict their item, or "". */
    REVIEW_REFUSED,
    /* The first of CODEMAP_CELLS cells: the code map row that a change of the items would
     * write. */
    REVIEW_RULE,
    REVIEW_SEEN = REVIEW_RULE + CODEMAP_CELLS, /* the items that were last confirmed */
    REVIEW_BY,                                 /* who last confirmed the row */
    /* when the row was last confirmed, in Unix seconds */
    REVIEW_AT,
    REVIEW_CELLS
};
enum { REVIEW_ROWS_MAX = 200000, REVIEW_ID_DIGITS = 16, REVIEW_TEXT_CHARS = 4096 };

struct review_line {
    const char *cell[REVIEW_CELLS]; /* printable texts, never NULL */
    long long count;                /* the number of results, or of uses of an order */
    const char *wanted; /* the items that the operator is about to confirm, or NULL */
};

struct review_list {
    struct review_line **rows; /* sorted by their ids */
    size_t count, room;
    struct report_arena *arena;
};

struct review_list review_list_new(void);
void review_list_free(struct review_list *list);

/* Write the first `digits` hexadecimal digits of the hash of these texts, and a zero byte. */
void review_hash(const char *const *texts, size_t count, size_t digits, char *out);

struct review_line *review_find(const struct review_list *list, const char *id);
/* Return the row that these cells identify, adding it if it is new.  A NULL cell counts as
 * empty.  Return NULL if the list is full. */
struct review_line *review_add(struct review_list *list, const char *cells[REVIEW_CELLS]);
void review_set(struct review_list *list, struct review_line *row, enum review_cell cell,
                const char *text);

bool review_says(const struct review_line *row, enum review_cell cell, const char *text);
/* Return the name by which a new row of the code map would name its sender. */
const char *review_sender(const struct review_line *row);
bool review_is_confirmed(const struct review_line *row);
/* Have the row's items changed since it was confirmed? */
bool review_has_lapsed(const struct review_line *row);
/* Does this release read the row's name as another test, while the row was never confirmed and
 * still has the item under which it was published? */
bool review_is_disputed(const struct review_line *row);

/* Write and read the rows, without confirmations, as tab-separated lines.  `text` must be in
 * the list's arena, and is split in place.  Reading returns false if the text is damaged. */
void review_put_rows(const struct review_list *list, struct page *out);
bool review_take_rows(struct review_list *list, char *text);
/* Write and read confirmations as tab-separated lines.  A row's last confirmation wins.
 * Reading returns false if the text is damaged. */
void review_put_confirmation(const struct review_line *row, struct page *out);
bool review_take_confirmations(struct review_list *list, char *text);
/* Add the confirmations before any damaged line to `index`, which is that of
 * codemap_confirmations.  `text` is split in place. */
void review_index_confirmations(char *text, json_t *index);

#endif
