/* authority/rounds.h: what a table of external quality assessment says: who passed what.
 *
 * Such tables have one row for each result, or a row for each hospital with a column for each
 * item (or the other way round), or lists of the items that were passed.  Above the headings
 * may stand a title; an empty cell of a merged column repeats the one above.  Each text that is
 * neither data nor plain needs an answer (round_texts.h).  Each row that names a member ends as
 * a result, as "no result", or as a refusal.  Pure. */
#ifndef NODE_AUTHORITY_ROUNDS_H
#define NODE_AUTHORITY_ROUNDS_H

#include "node/core/table/columns.h"
#include "node/oversight/authority/names.h"

/* What a result is to the document that it is added to (authority/grow.h). */
enum news { NEWS_NONE, NEWS_ADDED, NEWS_CORRECTED };

struct quality_result {
    char institution[NAME_CODE_BYTES];
    char item[NAME_CODE_BYTES];      /* "": the institution as a whole */
    char organiser[NAME_CODE_BYTES]; /* a code of NAME_ORGANISER */
    char date[12]; /* 2026-05-20; of a half-year 2026H1; of an inspection 2025 */
    bool passed;
    bool copied, entered; /* as in Round of charter.proto */
    uint32_t line;        /* of the table */
    /* the name of that line's sheet, and the day above its table (title_date.h); either may be
     * "" */
    const char *sheet, *sheet_day;
    enum news news;
};

/* A name that has to be answered first (names_answer). */
struct unknown_name {
    enum name_kind kind;
    const char *sheet;
    uint32_t line;
    char text[NAME_BYTES_MAX + 1];
};

/* What holds for the whole table, whatever its cells say; NULL: the table says it. */
struct rounds_fixed {
    const char *institution, *item, *organiser, *date;
    const char *limit;  /* a score from here on is passed */
    bool rest_not_ours; /* Hospitals that are not known here belong to other networks. */
};

struct rounds {
    struct quality_result *results;
    size_t count, room;
    struct unknown_name *unknown; /* if there are any, `results` is not complete */
    size_t unknown_count, unknown_room;
    size_t others;       /* results that do not count here: other hospitals, other items */
    size_t without;      /* members' cells without a result */
    uint32_t without_at; /* the line of the first */
    json_t *members;     /* the set of the codes of the members that have a row */
    json_t *strangers;   /* the set of the names that `rest_not_ours` has dismissed */
    json_t *texts;       /* for rounds_text */
    json_t *kept;        /* owns the sheets' names and days */
    char said[COLUMNS_SAID_CHARS]; /* which part of the sheet was read, as columns_say */
};

/* What a text of a round is asked as.  Its answer is that of a NAME_RESULT. */
enum round_question {
    ROUND_SECTION, /* a title, heading, category or remark: "yes" if its passes stand, or "no"
                    */
    ROUND_NOTE,    /* a note or an unread column: NAME_NONE if it changes nothing */
    ROUND_MARK     /* a mark for "no result" that such a text may define: any of the three */
};

struct round_text {
    enum round_question question;
    const char *said;   /* the whole text */
    const char *beside; /* for a mark, the texts that may define it; otherwise "" */
    const char *sheet;  /* the first that has the text */
    /* The members' passes that a section governs, or NULL.  It maps each hospital's name to an
     * object that maps the Chinese names of its items to the English ones. */
    json_t *passes;
};

/* If `name` is the key by which a text of the table is asked and answered, describe that text.
 * The strings belong to `rounds`. */
bool rounds_text(const struct rounds *rounds, const char *name, struct round_text *out);

/* Read a table.  `name` is its file for messages; `now_s` refuses rounds of the future.  Free
 * *out with rounds_free, whatever the status is.  The answers that it uses are noted in
 * `names`.
 *
 * STATUS_MALFORMED  `error` is one line "name:line: reason, with what to do".
 * STATUS_TOO_BIG    with a reason, too. */
MUST_USE enum status rounds_read(const struct sheet *sheet, const char *name,
                                 struct names *names, const struct rounds_fixed *fixed,
                                 int64_t now_s, struct rounds *out, char *error,
                                 size_t error_bytes);
void rounds_free(struct rounds *r);

#endif
