#include "node/results/clinical/presence.h"

#include "proto/base.h"

#include "node/core/vocabulary/vocabulary.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/part.h"

/* ---- a cell ---- */

/* Words for a result that is no number, though a number is expected: too small, too large. */
static const char qualitative[] = "阴|阳|检出|检测到|未见|可见|低于|高于|小于|大于|大量|少量|"
                                  "微量|偏高|偏低|升高|降低|过高|过低|极高|极低|超|限|正常|"
                                  "不凝|未凝固|测不出|no clot|no coag|"
                                  "无法计数|满视野|neg|pos|detect|normal|reactive|trace|high|"
                                  "low|too numerous|tntc|+|±|<|>|＜|＞";

bool
says_how_much(struct view value)
{
    return text_has_any(value, qualitative) || text_is_any(value, "hi|lo");
}

/* Return whether the text says only that the patient declined the examination.  A longer text
 * may go on to a finding. */
static bool
is_refusal(struct view value)
{
    value = view_from(
        value, text_begins_any(value, "患者|病人|本人|家属|客户|受检者|体检者|patient "));
    value = view_from(value, text_begins_any(value, "自愿|自行|已"));
    const size_t verb = text_begins_any(value, "拒绝|拒|放弃|弃|refused|declined");
    const struct view object = view_from(value, verb);
    return verb > 0 &&
           (object.count == 0 ||
            text_is_any(object, "检|查|测|做|检查|检测|检验|测量|采血|抽血|此项|该项|"
                                "此项检查|该项检查"));
}

static bool
has_digit(struct view text)
{
    for (size_t i = 0; i < text.count; i++) {
        if (text.bytes[i] >= '0' && text.bytes[i] <= '9') {
            return true;
        }
    }
    return false;
}

bool
presence_is_repeated(struct view value)
{
    if (has_digit(value)) { /* Every look-up asks this of each value, so it comes first. */
        return false;
    }

    const struct view verb = view_from(value, text_begins_any(value, "需要|需|建议"));
    if (text_is_any(verb, "复查|复检|复测|重做")) {
        return true;
    }

    /* Nothing was measured if the specimen has failed, as in 标本溶血，待复查. */
    const bool has_failed = condition_is_mentioned(value) || text_has_any(value, "抽|采");
    return text_has_any(value, "待复|复查中|复检中|复测中") && !has_failed;
}

enum said_value
said_value(struct view value, bool quantity)
{
    value = text_trim(value);
    if (has_digit(value) || presence_is_repeated(value)) {
        return SAID_VALUE;
    }
    if (text_is_any(value, "未检测|未检|未检验|未做|未测|未查|不测|未送|待报告|to follow") ||
        text_has_any(value,
                     "待查|待复|待检|待测|待定|待出|检测中|检验中|复查中|复检中|进行中|pending|"
                     "in progress")) {
        return SAID_NOT_YET;
    }
    if (text_begins_any(
            value, "见备注|见附|见报告|见说明|见纸|见下|见图|详见|另附|另见|参见|see ") > 0) {
        return SAID_ELSEWHERE;
    }
    const char status = status_if_certain(value);
    bool specimen = text_begins_any(value, "标本|样本|血样|specimen|sample") > 0;
    if (text_is_any(value, "漏检|溶血|凝血|退单|QNS|TNP|hemolyzed|haemolysed|clotted") ||
        is_refusal(value) || status == 'D' || status == 'X' ||
        text_begins_any(
            value,
            "未送检|无标本|严重溶血|无法检|不能检|重抽|请重|quantity not sufficient|"
            "insufficient s|not done|not performed|test not|no sample|no specimen") > 0 ||
        (specimen && condition_is_fatal(value))) {
        return SAID_NOT_OBTAINED;
    }
    return quantity && value.count > 0 && !says_how_much(value) ? SAID_NOT_OBTAINED
                                                                : SAID_VALUE;
}

/* Whether a text is more than a blank, a placeholder such as ***, or words such as 未做. */
static bool
is_result(struct view value)
{
    enum { PHRASE_BYTES = 36 };
    value = text_trim(value);
    if (value.count == 0 || text_is_made_of(value, "*|＊|/")) {
        return false;
    }

    /* One sentence may report a finding and announce more, as 阳性，分型待定 does. */
    const enum said_value said = said_value(value, false);
    if (said == SAID_NOT_YET) {
        const bool is_diagnosis =
            text_has(value, "待查") && !text_is_any(value, "待查|结果待查");
        return value.count > PHRASE_BYTES || is_diagnosis || says_how_much(value) ||
               text_has_any(value, "菌|生长");
    }
    return said != SAID_NOT_OBTAINED;
}

/* ---- a row ---- */

static bool
has_any_value(const Hr__Report *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (culture_has_value(report->items[i])) {
            return true;
        }
    }
    return false;
}

/* Is this the row of an examination whose report has a file or a measurement? */
static bool
is_examination_with_content(const Hr__Report *report, const Hr__Item *item)
{
    /* The item may be a copy of a row. */
    const bool is_first =
        report->n_items == 1 ||
        (report->n_items > 1 && strcmp(item->name, report->items[0]->name) == 0);
    const bool names_examination =
        is_first || item->code[0] != '\0' || examination_is_part(item);
    if (strcmp(report->kind, "laboratory") == 0 || !names_examination ||
        text_begins(text_view(item->code), "LAB.")) {
        return false;
    }
    return report->n_attachments > 0 || has_any_value(report);
}

bool
presence_is_blank(const Hr__Report *report, const Hr__Item *item)
{
    return !culture_has_value(item) && report->findings[0] == '\0' &&
           report->impression[0] == '\0' && !is_examination_with_content(report, item);
}

bool
presence_has_result(const Hr__Report *report, const Hr__Item *item)
{
    if (item->critical) {
        return true;
    }
    if (strcmp(report->kind, "laboratory") != 0) {
        return !presence_is_blank(report, item);
    }

    /* A conclusion beside other values is not the result of an empty row. */
    if (!culture_has_value(item)) {
        const bool has_text =
            is_result(text_view(report->findings)) || is_result(text_view(report->impression));
        return has_text && !has_any_value(report);
    }

    /* The importer cancels a test that has any other words in place of its number. */
    const struct view value = text_view(item->value);
    const bool has_failed = strcmp(item->status, "cancelled") == 0 && item->unit[0] != '\0' &&
                            said_value(value, true) == SAID_NOT_OBTAINED;
    return value.count == 0 || (is_result(value) && !has_failed);
}
