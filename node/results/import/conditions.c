#include "node/results/import/conditions.h"

#include "proto/base.h"

#include "node/results/import/isolates.h"
#include "node/results/import/run.h"
#include "node/results/import/sheets/annotations.h"

/* A condition is copied to every result, so its length is bounded. */
enum { CONDITION_CHARS = 120 };

#define AROUND_NAMES "标本|样本|血清|血浆|sample|specimen|serum| |-|_|*|(|)|（|）|"
#define ERRORS "错误|报警|故障|error|alarm"

/* Is the row a serum index, such as 溶血指数 (haemolysis index)?  Tests with similar words,
 * such as 抗链球菌溶血素 and 乳糜试验, are not. */
static bool
is_serum_index(const Hr__Item *row)
{
    const struct view name = text_view(row->name[0] != '\0' ? row->name : row->local_code);
    if (text_is_any(
            name, "HIL|LIH|HI|HEM|ICT|H-index|L-index|I-index|H index|L index|I index|"
                  "H指数|L指数|I指数|血清指数|血清指数H|血清指数L|血清指数I|SI-H|SI-L|SI-I")) {
        return true;
    }

    bool names_index = false;
    for (struct view rest = name; rest.count > 0;) {
        const size_t index = condition_index_bytes(rest);
        const size_t other =
            text_begins_any(rest, AROUND_NAMES "指数|指标|程度|等级|状态|情况|标志|测定|检测|"
                                               "是否|度|血|index|level|HEM|LIP|ICT|H|L|I");
        if (index + other == 0) {
            return false;
        }
        names_index = names_index || index > 0;
        rest = view_from(rest, index > 0 ? index : other);
    }
    return names_index;
}

static bool
is_error_row(const Hr__Item *row)
{
    const struct view name = text_view(row->name);
    return text_is_made_of(
               name, AROUND_NAMES ERRORS
               "|仪器|检测|结果|标志|标记|信息|代码|提示|码|instrument|flag|code") &&
           text_has_any(name, ERRORS);
}

static bool
has_flag(const Hr__Item *row, const char *flags)
{
    for (size_t i = 0; i < row->n_flags; i++) {
        if (text_is_any(text_view(row->flags[i]), flags)) {
            return true;
        }
    }
    return false;
}

static bool
says_none(struct view value)
{
    return is_placeholder(value) ||
           text_is_made_of(
               value,
               "0|.|-|(|)|（|）| |N|no|none|neg|negative|normal|absent|ok|否|阴性|正常|合格") ||
           text_begins_any(value, "无|未|非|不溶|<|＜|≤") > 0;
}

/* Analysers use different scales, so a number is normal only by its own interval or flag. */
static bool
is_raised(const Hr__Item *index)
{
    const struct view value = text_trim(text_view(index->value));
    if (has_flag(index, "H|HH|A|AA|↑|↑↑|高|偏高|异常|阳性|+")) {
        return true;
    }
    if (value.count == 0 || says_none(value)) {
        return false;
    }
    if (!text_is_decimal(value)) {
        return true;
    }

    const char *limit = NULL;
    for (const char *at = index->reference; (at = strpbrk(at, "0123456789")) != NULL;
         at += strspn(at, "0123456789.")) {
        limit = at;
    }
    if (limit == NULL) {
        return !has_flag(index, "N|M|正常");
    }
    return strtod(index->value, NULL) > strtod(limit, NULL);
}

static bool
states_condition(const Hr__Item *row)
{
    const struct view value = text_trim(text_view(row->value));
    if (row->code[0] != '\0' ||
        text_is_any(text_view(row->status), "cancelled|entered-in-error")) {
        return false;
    }
    if (is_serum_index(row)) {
        return is_raised(row);
    }

    bool describes_specimen =
        text_begins_any(text_view(row->name), "标本|样本|血清外观|血清性状") > 0 &&
        text_ends_any(text_view(row->name), "状态|情况|质量|性状|外观") > 0;
    if (describes_specimen && !is_condition(value) && status_of_specimen(value) != '\0') {
        return true;
    }
    if (value.count == 0 || says_none(value)) {
        return false;
    }
    if (describes_specimen) {
        return is_condition(value) && strstr(row->specimen_state, row->value) == NULL;
    }
    return is_error_row(row);
}

static void
add_condition(struct report_arena *arena, Hr__Item *item, const char *name, const char *value)
{
    char shown_name[CONDITION_CHARS / 2], shown_value[CONDITION_CHARS / 2],
        text[CONDITION_CHARS];
    if (strlen(item->specimen_state) >= CONDITION_CHARS) {
        return;
    }
    text_show(text_view(name), shown_name, sizeof shown_name);
    text_show(text_view(value), shown_value, sizeof shown_value);
    snprintf(text, sizeof text, "%s %s", shown_name, shown_value);
    item->specimen_state = report_join(arena, item->specimen_state, "; ",
                                       report_text(arena, text_trim(text_view(text))));
}

/* Return the first clause of a text that only states a condition of the tube, or an empty view.
 * A label before a colon does not count. */
static struct view
find_condition(struct view text)
{
    for (size_t at = 0, start = 0; at <= text.count; at++) {
        const size_t end = text_begins_any(view_from(text, at), "\n|,|;|!|，|；|。|！");
        const size_t colon = text_begins_any(view_from(text, at), ":|：");
        if ((end > 0 || at == text.count) && start < at) {
            const struct view clause = text_trim((struct view){text.bytes + start, at - start});
            if (cell_is_condition(text_without_subject(clause)) &&
                condition_is_of_tube(clause)) {
                return clause;
            }
        }
        start = end + colon > 0 ? at + end + colon : start;
    }
    return text_view("");
}

/* Copy a specimen condition that is noted on `row` to the other results of the same tube. */
static void
spread_note(struct report_arena *arena, Hr__Report *report, const Hr__Item *row)
{
    struct view found = find_condition(text_view(row->note));
    found = found.count > 0 ? found : find_condition(text_view(row->specimen_state));
    if (found.count == 0 && row->code[0] != '\0' &&
        said_value(text_view(row->value), false) == SAID_NOT_OBTAINED) {
        found = find_condition(text_view(row->value));
    }
    if (found.count == 0 && narrative_is_part(row)) {
        found = find_condition(text_view(row->value));
    }

    const char *condition = report_text(arena, found);
    for (size_t k = 0; found.count > 0 && k < report->n_items; k++) {
        Hr__Item *other = report->items[k];
        if (other != row && strstr(other->note, condition) == NULL &&
            !is_condition(text_view(other->specimen_state)) &&
            isolate_same_specimen(report, row, other)) {
            add_condition(arena, other, "", condition);
        }
    }
}

void
conditions_take(struct report_arena *arena, Hr__Report *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        Hr__Item *row = report->items[i];
        if (has_flag(row, "E|ERR|ERROR|错误|出错|无效|invalid")) {
            add_condition(arena, row, "检验系统标记为错误", row->flags[0]);
        }
        if (!states_condition(row)) {
            continue;
        }
        const char *name = row->name[0] != '\0' ? row->name : row->local_code;
        for (size_t k = 0; k < report->n_items; k++) {
            Hr__Item *other = report->items[k];
            bool other_tube = row->specimen_id[0] != '\0' && other->specimen_id[0] != '\0' &&
                              strcmp(row->specimen_id, other->specimen_id) != 0;
            if (!other_tube) {
                add_condition(arena, other, name, row->value);
            }
        }
    }

    for (size_t i = 0; i < report->n_items; i++) {
        spread_note(arena, report, report->items[i]);
    }

    if (report->n_items > 0 && !narrative_is_result(report->items[0])) {
        Hr__Item texts = HR__ITEM__INIT;
        texts.note = report_join(arena, report->findings, "\n", report->impression);
        spread_note(arena, report, &texts);
    }
}
