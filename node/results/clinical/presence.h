/* clinical/presence.h: tells whether a row has a result.  Laboratories also list tests that are
 * awaited, were not done or have failed.  Nobody can rely on such a row, so it is never
 * corrected or withdrawn.  An unknown word counts as a result.  Pure. */
#ifndef NODE_CLINICAL_PRESENCE_H
#define NODE_CLINICAL_PRESENCE_H

#include "proto/report.h"
#include "proto/text.h"

/* ---- a cell ---- */

/* What a text says that stands where a value should. */
enum said_value {
    SAID_VALUE,
    SAID_NOT_OBTAINED, /* there is none, and none will come: 标本溶血, not done */
    SAID_NOT_YET,      /* 未检: it may still come */
    SAID_ELSEWHERE     /* 见备注 */
};

/* `quantity`: a number belongs there, so of words only those count that say how much. */
enum said_value said_value(struct view value, bool quantity);
bool says_how_much(struct view value); /* 阴性, 低于检测限, HI */

/* Whether the text says that the test is being repeated, as 待复检 does.  That is a result,
 * because a laboratory repeats a test for what it has measured. */
bool presence_is_repeated(struct view value);

/* ---- a row ---- */

/* Whether the row has a value, a drug's rating or a critical flag, or its report has the result
 * in its texts, files or measurements.  A withdrawn row has the result that it names. */
bool presence_has_result(const Hr__Report *report, const Hr__Item *item);

/* Whether the row and its report's texts are empty.  Unlike 未做, that says nothing against a
 * value that was sent before. */
bool presence_is_blank(const Hr__Report *report, const Hr__Item *item);

#endif
