#include "node/results/import/sheets/annotations.h"

#include "proto/base.h"

#include "node/results/import/run.h"
#include "node/results/import/sheets/heading_words.h"
#include "node/results/import/specimen.h"
#include "proto/remark.h"

/* These words of vocabulary/headings.csv make a row with a new value wait. */
extern const char vocabulary_withholding[];

enum { CELL_WORD_BYTES = 30 }; /* A cell longer than this is treated as a sentence. */

static bool
has_words_of(struct view heading, enum beside kind)
{
    return text_has_any(heading, vocabulary_beside[kind]);
}

/* Classify a column that may change how the value is read.  Columns about earlier values or
 * bookkeeping are only remarks. */
static enum beside
about_value(struct view heading)
{
    if (has_words_of(heading, BESIDE_REMARK)) {
        return BESIDE_REMARK;
    }
    if (has_words_of(heading, BESIDE_SIGN)) {
        return BESIDE_SIGN;
    }
    if (has_words_of(heading, BESIDE_QUALIFIER)) {
        return BESIDE_QUALIFIER;
    }
    return BESIDE_REMARK;
}

bool
heading_is_harmless(struct view heading)
{
    const uint64_t ideas = heading_ideas(heading);
    const uint64_t people_and_places = IDEA(STAFF) | IDEA(PERSON) | IDEA(PATIENT) |
                                       IDEA(VISIT) | IDEA(DEPARTMENT) | IDEA(DIAGNOSIS) |
                                       IDEA(CLERICAL);
    const uint64_t judging = IDEA(STATUS) | IDEA(CONDITION) | IDEA(NOTE) | IDEA(FLAG);
    if ((ideas & (IDEA(VOID) | IDEA(CRITICAL))) != 0 || text_has_any(heading, "退|refund") ||
        ((ideas & (IDEA(REVIEW) | IDEA(SPECIMEN))) != 0 && (ideas & judging) != 0)) {
        return false;
    }
    if ((ideas & IDEA(NOTE)) != 0 && (ideas & (IDEA(DIAGNOSIS) | IDEA(CLERICAL))) == 0) {
        return false; /* A physician's or a ward's remark may be about the specimen. */
    }
    if ((ideas & IDEA(UNKNOWN)) == 0) {
        return (ideas & people_and_places) != 0 ||
               ((ideas & (IDEA(DEVICE) | IDEA(TIME) | IDEA(NUMBER))) != 0 &&
                (ideas & judging) == 0);
    }

    /* In a heading with an unknown word, a match may be accidental, like "age" in "stage". */
    heading = view_from(heading, text_begins_any(heading, "患者"));
    heading.count -= text_ends_any(heading, "name");
    return has_words_of(heading, BESIDE_NOTHING) ||
           text_has_any(heading, "print|prt|phone|mobile|手机|diag|dept");
}

bool
heading_may_flag_critical(struct view heading)
{
    const uint64_t about_it = IDEA(LOW) | IDEA(HIGH) | IDEA(REFERENCE) | IDEA(TIME) |
                              IDEA(STAFF) | IDEA(NUMBER) | IDEA(RECEIVE) | IDEA(REVIEW) |
                              IDEA(OTHER);
    return (heading_ideas(heading) & (IDEA(CRITICAL) | about_it)) == IDEA(CRITICAL);
}

bool
heading_names_concentration(struct view heading)
{
    heading.count -=
        text_ends_any(heading, "(μg/mL)|(ug/mL)|(mg/L)|（μg/mL）|（ug/mL）|（mg/L）|(MIC)");
    heading.count -=
        text_ends_any(text_trim(heading), "值|结果|_value|value|_result|result|_val|val");
    return text_ends_any(text_trim(heading), vocabulary_concentration) > 0 &&
           text_ends_any(heading, "emic|omic|amic|br_mic|bp_mic") == 0 &&
           !text_has_any(heading, "折点|break");
}

bool
heading_names_operation(struct view heading)
{
    return (text_is_nocase(heading, "op") || text_has_any(heading, vocabulary_operation)) &&
           !heading_is_harmless(heading);
}

bool
cell_deletes(struct view heading, struct view cell)
{
    return text_is_any(cell, vocabulary_deleting) &&
           (cell.count > 1 || heading_names_operation(heading));
}

bool
heading_names_code(struct view heading)
{
    return text_has_any(heading, "代码|编码|编号|code|_id");
}

bool
heading_names_ward(struct view heading)
{
    return (heading_ideas(heading) & IDEA(DEPARTMENT)) != 0 ||
           text_has_any(heading, "病区|病房|ward");
}

bool
heading_is_addendum(struct view heading)
{
    const uint64_t about_it = IDEA(TIME) | IDEA(STAFF) | IDEA(NUMBER) | IDEA(FLAG) |
                              IDEA(STATUS) | IDEA(REQUEST) | IDEA(PATIENT);
    const bool adds = text_has_any(heading, "补充|追加|附加|增补|修正|更正|supplement|addend");
    const bool is_text =
        text_has_any(heading, "报告|诊断|意见|结论|所见|描述|说明|内容|report|addend");
    return adds && is_text && (heading_ideas(heading) & about_it) == 0;
}

/* Is the heading just a flag or status for `idea`, as zfbz and verify_status are? */
static bool
is_flag_for(uint64_t ideas, uint64_t idea)
{
    const uint64_t flag = IDEA(FLAG) | IDEA(STATUS);
    const uint64_t others = IDEA(NOTE) | IDEA(REPORT) | IDEA(RESULT) | IDEA(TEST) | IDEA(CODE);
    return (ideas & flag) != 0 && (ideas & ~(flag | others)) == idea;
}

enum beside
beside_of_heading(struct view heading)
{
    bool specimen = has_words_of(heading, BESIDE_SPECIMEN);
    if (specimen && has_words_of(heading, BESIDE_CONDITION)) {
        return BESIDE_CONDITION;
    }
    if (text_has(heading, "部位") && (specimen || has_words_of(heading, BESIDE_SITE))) {
        return BESIDE_SITE;
    }
    if (specimen &&
        !text_has_any(heading, "号|量|时间|日期|人|者|医|条码|_id|number|time|date|审核|"
                               "作废|有效|无效")) {
        return BESIDE_SPECIMEN;
    }

    const bool names_institution =
        has_words_of(heading, BESIDE_REQUESTER) ||
        (has_words_of(heading, BESIDE_PERFORMER) && text_has(heading, "机构"));
    if (names_institution &&
        text_has_any(heading, "电话|地址|联系|等级|级别|科室|医生|医师|phone|address")) {
        return BESIDE_NOTHING;
    }

    /* One word suffices for these kinds, and the first that matches decides. */
    static const enum beside by_word[] = {BESIDE_REQUESTER, BESIDE_PERFORMER, BESIDE_ORGANISM,
                                          BESIDE_MOMENT,    BESIDE_NOTHING,   BESIDE_NOTE,
                                          BESIDE_VOID};
    for (size_t i = 0; i < sizeof by_word / sizeof *by_word; i++) {
        if (has_words_of(heading, by_word[i])) {
            return by_word[i];
        }
    }
    if (has_words_of(heading, BESIDE_VALID) && !text_has_any(heading, "有效期|validated")) {
        return BESIDE_VALID;
    }

    const uint64_t ideas = heading_ideas(heading);
    if (is_flag_for(ideas, IDEA(VOID))) {
        return text_has_nocase(heading, "vali") ? BESIDE_VALID : BESIDE_VOID;
    }

    /* "Recheck" is excluded, because it may mean a repeated measurement and not a review. */
    if (has_words_of(heading, BESIDE_REVIEWED) ||
        (is_flag_for(ideas, IDEA(REVIEW)) && !text_has_nocase(heading, "rech"))) {
        return BESIDE_REVIEWED;
    }
    if (has_words_of(heading, BESIDE_STATUS)) {
        return BESIDE_STATUS;
    }
    return about_value(heading);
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

    /* Anything but "no" or "valid" voids the row, because columns such as 作废时间 and 作废人
     * are empty for valid results. */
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

/* 轻度溶血 (mild haemolysis) is a condition.  The diagnosis 溶血性贫血, the negation 无溶血 and
 * the laboratory section 凝血 are not. */
bool
cell_is_condition(struct view cell)
{
    static const char around[] = "标本|样本|血清|轻|中|重|高|度|严|微|明显|部分|可疑|有|已|小|"
                                 "血|量|固|集|样|状|侧|，|、|（|）";
    if (cell.count > CELL_WORD_BYTES || !is_condition(cell) || text_is_any(cell, "凝血|血凝") ||
        text_has_any(cell, "no|(-)|anemia|anaemia|index|time")) {
        return false;
    }

    for (size_t n; cell.count > 0; cell = view_from(cell, n)) {
        n = cell.bytes[0] < 0x80 ? 1 : 0;
        for (const struct condition_row *row = vocabulary_conditions;
             n == 0 && row->name != NULL; row++) {
            n = text_begins_any(cell, row->words);
            n = n > 0 ? n : text_begins_any(cell, row->stems);
        }
        n = n > 0 ? n : text_begins_any(cell, around);
        if (n == 0) {
            return false;
        }
    }
    return true;
}

bool
cell_is_warning(struct view cell)
{
    /* 临时 (temporary) usually names a kind of order, and not a status. */
    if (cell.count < 2 || cell.count > CELL_WORD_BYTES || cell.bytes[0] <= '9' ||
        text_has(cell, "临时")) {
        return false;
    }
    return cell_is_condition(cell) ||
           (status_of_specimen(cell) != '\0' &&
            (status_of_remark(cell) != '\0' || status_if_certain(cell) != '\0'));
}

enum concern
heading_concern(struct view heading)
{
    const uint64_t ideas = heading_ideas(heading);
    const enum beside kind = beside_of_heading(heading);
    if ((ideas & IDEA(VOID)) != 0 || kind == BESIDE_VOID ||
        text_has_any(heading, vocabulary_withholding)) {
        return kind == BESIDE_VALID ? CONCERN_ALWAYS : CONCERN_IF_SET;
    }
    if ((ideas & IDEA(CRITICAL)) != 0) {
        return CONCERN_CRITICAL;
    }
    const uint64_t vital = IDEA(STATUS) | IDEA(REVIEW) | IDEA(SPECIMEN) | IDEA(CONDITION);
    const bool is_vital = (ideas & vital) != 0 || kind >= BESIDE_STATUS ||
                          kind == BESIDE_SPECIMEN || condition_is_mentioned(heading);
    const bool is_of_other = (ideas & IDEA(OTHER)) != 0 || heading_is_harmless(heading);
    return is_vital && !is_of_other ? CONCERN_ALWAYS : CONCERN_UNKNOWN;
}

bool
cell_may_object(enum concern heading, struct view cell)
{
    if (heading == CONCERN_ALWAYS || (heading == CONCERN_IF_SET && yes_or_no(cell) != 2) ||
        cell_is_warning(cell) || status_of_remark(cell) != '\0') {
        return true;
    }
    return heading != CONCERN_CRITICAL &&
           (remark_is_warning(cell) || specimen_of_name(cell) > SPECIMEN_BLOOD ||
            text_has_any(cell, vocabulary_withholding));
}
