/* source/doubts/judge.h: the sample's columns, as the files that raise doubts (doubts.h) see
 * them.  Each judge_ function opens questions in the profile. */
#ifndef NODE_SOURCE_DOUBTS_JUDGE_H
#define NODE_SOURCE_DOUBTS_JUDGE_H

#include "node/results/import/isolates.h"
#include "node/results/import/sheets/heading_words.h"
#include "node/results/source/doubts.h"
#include "node/results/source/omissions.h"
#include "node/results/source/shapes.h"

struct evidence {
    struct profile_column *column;
    size_t place; /* the column's index in the sample */
    uint32_t shapes;
    uint64_t ideas;
    bool is_harmless;
};

struct judge {
    struct profile *profile;
    const struct suggest *names;
    const struct rows *rows;
    const json_t *tests;
    size_t count;
    struct evidence at[CSV_COLUMNS_MAX];
};

#define EACH_EVIDENCE(one, judge)                                                              \
    for (const struct evidence *(one) = (judge)->at; (one) < (judge)->at + (judge)->count;     \
         (one)++)

static inline struct view
cell(const struct judge *judge, size_t row, const struct evidence *evidence)
{
    return evidence == NULL ? text_view("") : shapes_cell(judge->rows, row, evidence->place);
}

static inline bool
departs_from(const struct judge *judge, const struct evidence *evidence, struct view usual)
{
    for (size_t row = 0; row < judge->rows->count; row++) {
        if (cell(judge, row, evidence).count > 0 &&
            !view_equal(cell(judge, row, evidence), usual)) {
            return true;
        }
    }
    return false;
}

static inline bool
has_cell(const struct judge *judge, const struct evidence *evidence, bool (*fits)(struct view))
{
    for (size_t row = 0; evidence != NULL && row < judge->rows->count; row++) {
        if (fits(cell(judge, row, evidence))) {
            return true;
        }
    }
    return false;
}

/* The field that a column has, or would have if its suggestion were accepted. */
static inline size_t
field_of(const struct evidence *evidence)
{
    return evidence->column->field == FIELD_OPEN ? evidence->column->suggestion
                                                 : evidence->column->field;
}

static inline const struct evidence *
holder(const struct judge *judge, size_t field)
{
    EACH_EVIDENCE(evidence, judge)
    {
        if (field_of(evidence) == field) {
            return evidence;
        }
    }
    return NULL;
}

/* Return whether the column has neither a field nor a suggested one, and was not settled by an
 * answer or by the saved profile. */
static inline bool
is_spare(const struct evidence *evidence)
{
    return !evidence->column->settled && field_of(evidence) >= FIELD_UNREAD;
}

static inline void
ask(const struct evidence *evidence, size_t suggestion, enum column_doubt doubt)
{
    if (evidence == NULL || evidence->column->settled) {
        return;
    }
    /* A column that is already open with this suggestion keeps its doubt, unless the new one is
     * DOUBT_NAMES. */
    if (evidence->column->field != FIELD_OPEN || evidence->column->suggestion != suggestion ||
        doubt == DOUBT_NAMES) {
        evidence->column->doubt = doubt;
    }
    evidence->column->field = FIELD_OPEN;
    evidence->column->suggestion = suggestion;
}

static inline bool
is_free_text(const struct evidence *evidence)
{
    return is_spare(evidence) && (evidence->shapes & SHAPE_PROSE) != 0 &&
           !omissions_excludes(text_view(evidence->column->heading));
}

static inline bool
is_growth_verdict(struct view text)
{
    return isolate_is_named(text) || text_has_any(text, "生长|无菌|未检出|阴性|阳性|growth");
}

void judge_names(const struct judge *judge);
void judge_units(const struct judge *judge);
void judge_interval(const struct judge *judge);
void judge_texts(const struct judge *judge);
void judge_cultures(const struct judge *judge);

#endif
