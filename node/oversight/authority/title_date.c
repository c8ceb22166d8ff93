#include "node/oversight/authority/title_date.h"

#include "proto/base.h"

#include "node/core/table/spreadsheet.h"
#include "node/oversight/authority/other_texts.h"
#include "node/oversight/authority/signature.h"
#include "node/results/clinical/span.h"

#define DATE_WORDS "日期|时间"

/* What stands before DATE_WORDS in the label of a round's date, and of one that only concerns
 * the paper. */
static const char round_words[] =
    "本次|本轮|室间|质量|质评|评价|评定|考核|比对|能力验证|检测|测定|活动|回报|结果|成绩";
static const char paper_words[] =
    "打印|印发|印制|制表|填表|填报|导出|生成|下载|查询|统计|汇总|更新|审核|签发|签字";

/* Read the day that begins `text`.  A range of days is none. */
static bool
read_day(struct view text, char out[12])
{
    struct civil day;
    text = text_trim(view_from(text, text_begins_any(text, ":|：|为")));
    const size_t length = span_before_any(text, " |\u3000|\n|)|）|(|（|,|，|;|；|。|起");
    const bool is_range = text_begins_any(text_trim(view_from(text, length)), "至|到|-|—|~|～");
    text.count = length;
    if (is_range || text_begins_any(text, "19|20") == 0 || text.count < strlen("20260510") ||
        spreadsheet_time(text, text_view(""), &day) != NULL || day.precision < CIVIL_DAY) {
        return false;
    }
    snprintf(out, 12, "%04u-%02u-%02u", (unsigned)day.year % 10000, (unsigned)day.month % 100,
             (unsigned)day.day % 100);
    return true;
}

/* Return the Chinese characters that end `text`. */
static struct view
last_word(struct view text)
{
    size_t begin = text.count;
    while (begin >= HAN_BYTES && han_length(view_from(text, begin - HAN_BYTES)) > 0) {
        begin -= HAN_BYTES;
    }
    return view_from(text, begin);
}

/* Add the labelled dates of a row to the sets of days `of_round` and `others`. */
static void
read_row(struct view row, json_t *of_round, json_t *others)
{
    char day[12];
    bool is_signed = false;
    for (size_t at = 0; at < row.count; at++) {
        is_signed |= signature_length(view_from(row, at)) > 0;
    }

    for (struct view rest = row; rest.count > 0;) {
        const struct view label = last_word(span_cut(&rest, DATE_WORDS));
        const bool is_bare = label.count == 0;
        const bool is_of_paper = is_bare ? is_signed || text_has_any(row, paper_words)
                                         : text_has_any(label, paper_words);
        if (!is_of_paper && read_day(text_trim(rest), day)) {
            const bool names_round = is_bare || text_is_made_of(label, round_words);
            json_set_flag(names_round ? of_round : others, day, true);
        }
    }
}

struct title_date
title_date_find(const struct sheet *sheet, size_t rows)
{
    json_auto_t *of_round = json_object(), *others = json_object();
    for (size_t row = 0; row < rows; row++) {
        char *text = other_of_row(sheet, row);
        read_row(text_view(text), of_round, others);
        free(text);
    }

    struct title_date date = {.is_round = json_object_size(of_round) == 1};
    void *first = json_object_iter(json_object_size(of_round) > 0 ? of_round : others);
    if (first != NULL) {
        snprintf(date.day, sizeof date.day, "%s", json_object_iter_key(first));
    }
    return date;
}

bool
title_first_day(const struct sheet *sheet, size_t rows, char out[12])
{
    bool is_found = false;
    for (size_t row = 0; row < rows && row < sheet->row_count && !is_found; row++) {
        char *text = other_of_row(sheet, row);
        for (struct view rest = text_view(text); rest.count > 0 && !is_found;) {
            const struct view label = span_cut(&rest, DATE_WORDS);
            is_found = text_ends_any(label, "执行|施行|实施|生效|起始|开始|启用") > 0 &&
                       read_day(text_trim(rest), out);
        }
        free(text);
    }
    return is_found;
}
