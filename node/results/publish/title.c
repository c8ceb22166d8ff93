#include "node/results/publish/title.h"

#include "node/results/clinical/culture.h"
#include "node/results/clinical/stated.h"
#include "node/results/clinical/subject.h"

static bool
has_own_title(const struct result *result)
{
    return result->item != NULL && result->item->service_code != NULL &&
           result->item->service_code[0] != '\0';
}

const char *
title_of(const struct result *result)
{
    if (has_own_title(result)) {
        return result->item->service_code;
    }
    const Hr__Report *report = result->report;
    return report->service_code[0] != '\0' ? report->service_code : report->service;
}

/* Return the title in words.  A message's report lists its orders, of which the first is that
 * of all results without their own. */
static struct view
words_of(const struct result *result)
{
    if (has_own_title(result)) {
        return text_view(result->item->service_code);
    }
    struct view words = text_view(result->report->service);
    const char *second = strstr(result->report->service, "; ");
    if (second != NULL && result->report->service_code[0] != '\0') {
        words.count = (size_t)(second - result->report->service);
    }
    return words;
}

static bool
is_of_laboratory(const struct result *result)
{
    return strcmp(result->report->kind, "laboratory") == 0;
}

/* ---- titles that list panels ---- */

static bool
next_panel(struct view *rest, struct view *panel)
{
    size_t end = 0, separator = 0;
    while (end < rest->count &&
           (separator = text_begins_any(view_from(*rest, end), "+|＋|、|,|，|;|；")) == 0) {
        end++;
    }
    *panel = text_trim((struct view){rest->bytes, end});
    *rest = view_from(*rest, end + separator);
    return end + separator > 0;
}

static bool
lists_panel(struct view title, struct view wanted)
{
    for (struct view panel; next_panel(&title, &panel);) {
        if (view_equal(panel, wanted)) {
            return true;
        }
    }
    return false;
}

static bool
lists_all(struct view title, struct view part)
{
    for (struct view panel; next_panel(&part, &panel);) {
        if (!lists_panel(title, panel)) {
            return false;
        }
    }
    return true;
}

bool
title_agrees(const struct result *a, const struct result *b)
{
    if (!stated_differently(title_of(a), title_of(b))) {
        return true;
    }

    /* Results that version 1 published have the name of their order, but no code. */
    const bool lacks_code =
        a->report->service_code[0] == '\0' || b->report->service_code[0] == '\0';
    if (lacks_code && !has_own_title(a) && !has_own_title(b) &&
        stated_alike(a->report->service, b->report->service)) {
        return true;
    }

    const struct view one = text_view(title_of(a)), other = text_view(title_of(b));
    return is_of_laboratory(a) && is_of_laboratory(b) &&
           (lists_all(one, other) || lists_all(other, one));
}

/* ---- what a title says ---- */

/* Return whether a name says only what kind of entry a row is, as 小结 and 定量结果 do. */
static bool
is_generic(const char *name)
{
    static const char words[] =
        "检验|检测|检查|试验|测定|报告|综合|最终|初步|参考|临床|标本|样本|其他|其它|小结|总结|"
        "结论|结果|诊断|印象|意见|建议|提示|备注|说明|注释|解释|分析|评价|描述|所见|判定|判读|"
        "定性|定量|半定量|浓度|含量|数值|值|比值|滴度|效价|指数|吸光度|临界|对照|质控|阴性|"
        "阳性|时间|外观|颜色|性状|镜检|S/CO|COI|OD|CT|cutoff|result|value|comment|summary|"
        "conclusion|interpretation|note|与|及| |(|)|（|）|1|2|3|4|5|6|7|8|9";
    return text_is_made_of(text_view(name), words);
}

/* Whether the row says too little without its title.  That holds for a row such as 小结, for a
 * culture, and for what is found in an examination. */
static bool
needs_title(const struct result *result)
{
    const Hr__Item *item = result->item;
    if (!is_of_laboratory(result)) {
        return !text_is(words_of(result), item->name);
    }
    if (item->organism[0] != '\0' || culture_is_result(result->report, item)) {
        return true;
    }
    if (item->name[0] != '\0' && is_generic(item->name)) {
        return true;
    }

    const bool is_coded = item->code[0] != '\0' || item->local_code[0] != '\0';
    const bool is_measured =
        item->unit[0] != '\0' || item->reference[0] != '\0' ||
        text_is_decimal(text_view(item->value)) ||
        text_begins_any(text_view(item->value), "阴性|阳性|弱阳性|<|>|+|-") > 0;
    return !is_coded && !is_measured;
}

static const char *
specimen_of(const struct result *result)
{
    return result->item->specimen[0] != '\0' ? result->item->specimen
                                             : result->report->specimen;
}

static bool
is_blood_gas(const struct result *result)
{
    return text_has(words_of(result), "血气");
}

/* A title seldom names ordinary blood, so that gives no bits. */
static uint64_t
special_specimens(struct view text)
{
    const uint64_t named = subject_specimens(text), blood = subject_specimens(text_view("血"));
    return (named & blood) == blood ? named & ~blood : named;
}

static bool
names_unlisted_specimen(struct view title)
{
    return subject_specimens(title) == 0 && text_has_any(title, "液|分泌物|拭子|组织|脐");
}

bool
title_names_other_specimen(const struct result *a, const struct result *b)
{
    if (is_blood_gas(a) != is_blood_gas(b)) {
        return true;
    }
    if (stated_alike(specimen_of(a), specimen_of(b))) {
        return false;
    }

    const struct view one = view_or(text_view(specimen_of(a)), words_of(a));
    const struct view other = view_or(text_view(specimen_of(b)), words_of(b));
    return special_specimens(one) != special_specimens(other) || names_unlisted_specimen(one) ||
           names_unlisted_specimen(other);
}

bool
title_identifies(const struct result *result)
{
    const struct view title = words_of(result);
    return needs_title(result) || result->item->moment[0] != '\0' || is_blood_gas(result) ||
           special_specimens(title) != 0 || names_unlisted_specimen(title);
}

bool
title_separates(const struct result *a, const struct result *b)
{
    if (title_agrees(a, b)) {
        return false;
    }

    /* A void row may lack the value and unit that show the other to be a measurement. */
    const bool is_needed = is_of_laboratory(a) == is_of_laboratory(b)
                               ? needs_title(a) && needs_title(b)
                               : needs_title(a) || needs_title(b);
    return is_needed || strcmp(a->item->moment, b->item->moment) != 0 ||
           stated_differently(a->item->code, b->item->code) || title_names_other_specimen(a, b);
}
