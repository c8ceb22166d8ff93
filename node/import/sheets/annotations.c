#include "node/import/sheets/annotations.h"

#include "proto/base.h"

#include "node/import/run.h"

static bool
has_words_of(struct view heading, enum beside kind)
{
    return text_has_any(heading, vocabulary_beside[kind]);
}

/* Classify a column that may change how the value is read.  Columns about earlier values or
 * bookkeeping are only remarks. */
static enum beside
about_value(struct view h)
{
    if (has_words_of(h, BESIDE_REMARK)) {
        return BESIDE_REMARK;
    }
    if (has_words_of(h, BESIDE_SIGN)) {
        return BESIDE_SIGN;
    }
    if (has_words_of(h, BESIDE_QUALIFIER)) {
        return BESIDE_QUALIFIER;
    }
    return BESIDE_REMARK;
}

enum beside
beside_of_heading(struct view h)
{
    bool specimen = has_words_of(h, BESIDE_SPECIMEN);
    if (specimen && has_words_of(h, BESIDE_CONDITION)) {
        return BESIDE_CONDITION;
    }
    if (text_has(h, "部位") && (specimen || has_words_of(h, BESIDE_SITE))) {
        return BESIDE_SITE;
    }
    if (specimen && !text_has_any(h, "号|量|时间|日期|人|者|医|条码|_id|number|time|date|审核|"
                                     "作废|有效|无效")) {
        return BESIDE_SPECIMEN;
    }
    if (has_words_of(h, BESIDE_PERFORMER)) {
        return BESIDE_PERFORMER;
    }
    if (has_words_of(h, BESIDE_ORGANISM)) {
        return BESIDE_ORGANISM;
    }
    if (has_words_of(h, BESIDE_MOMENT)) {
        return BESIDE_MOMENT;
    }
    if (has_words_of(h, BESIDE_NOTHING)) {
        return BESIDE_NOTHING;
    }
    if (has_words_of(h, BESIDE_NOTE)) {
        return BESIDE_NOTE;
    }
    if (has_words_of(h, BESIDE_VOID)) {
        return BESIDE_VOID;
    }
    if (has_words_of(h, BESIDE_VALID) && !text_has_any(h, "有效期|validated")) {
        return BESIDE_VALID;
    }
    if (has_words_of(h, BESIDE_REVIEWED)) {
        return BESIDE_REVIEWED;
    }
    if (has_words_of(h, BESIDE_STATUS)) {
        return BESIDE_STATUS;
    }
    return about_value(h);
}

static bool
is_no(struct view cell)
{
    return yes_or_no(cell) == 2 || text_begins_any(cell, "未|待|不|驳|退") > 0 ||
           text_has(cell, "审核中");
}

char
beside_status(enum beside heading, struct view cell)
{
    cell = text_trim(cell);
    if (cell.count == 0 || heading == BESIDE_NOTHING || is_placeholder(cell)) {
        return '\0';
    }
    char said = status_of_remark(cell), letter = '\0';
    if (said != '\0') {
        return said;
    }
    if (heading == BESIDE_REVIEWED || heading == BESIDE_STATUS) {
        (void)item_status_word(cell, &letter);
    } else if (heading == BESIDE_CONDITION) {
        letter = status_of_specimen(cell);
    }
    if (letter != '\0') {
        if (strchr("RPIOSN", letter) != NULL) {
            return 'R';
        }
        return strchr("DWX", letter) != NULL ? 'D' : '\0';
    }
    if (heading == BESIDE_REVIEWED) {
        return is_no(cell) ? 'R' : '\0';
    }
    if (heading == BESIDE_VALID) {
        return is_no(cell) ? 'D' : '\0';
    }
    /* Anything but a "no" voids the row, because columns such as 作废时间 and 作废人 are empty
     * for valid results. */
    const bool voided =
        heading == BESIDE_VOID && !is_no(cell) && !text_is_any(cell, "正常|有效|normal|valid");
    return voided ? 'D' : '\0';
}

bool
beside_qualifies(struct view heading, struct view cell, struct view value)
{
    return !is_placeholder(cell) && !view_equal(cell, value) &&
           !text_is_any(cell, "=|＝|否|无|N|no|正常|未稀释|原倍") &&
           !(text_has_any(heading, "稀释|dilution") && text_is_any(cell, "0|1|1.0|1.00|1:1"));
}
