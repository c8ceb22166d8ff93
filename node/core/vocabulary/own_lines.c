#include "node/core/vocabulary/own_lines.h"

#include "proto/base.h"
#include "proto/report.h"

/* What may stand between the beginning of a wording and its end. */
enum detail { DETAIL_NONE, DETAIL_TIME, DETAIL_ANY };

struct wording {
    unsigned facts;
    const char *begin;
    enum detail detail;
    const char *end;
};

/* clang-format off */
#define FIXED(facts, text) {facts, text, DETAIL_NONE, ""}

/* Of several rows with the same facts, the first is today's. */
static const struct wording wordings[] = {
    FIXED(OWN_CONTESTED, "同一报告有两个不同的数值，无法判断哪个正确"),
    FIXED(OWN_CONTESTED, "同一报告先前的数值再次传来，无法判断哪个正确"), /* 0.14.0 and 0.15.0 */
    FIXED(OWN_NUMBER_REUSED, "同一报告单号后来另有结果，本结果可能已被更正"),
    FIXED(OWN_CODE_CONFLICT, "代码与名称所指项目不同，系统按其中一项判为危急"),
    /* It names no column, because a heading may disclose a diagnosis. */
    FIXED(OWN_UNREAD_COLUMN, "未识别的字段 另有内容，请向出具机构核实"),
    {OWN_UNREAD_COLUMN, "未识别的字段 ", DETAIL_ANY, ""}, /* 0.8.0, with the heading */
    FIXED(OWN_AWAITS_VALUE, "更正待发布：本结果已有改动，请向出具机构核实"),
    FIXED(OWN_AWAITS_CRITICAL, "更正待发布：新结果可能危急，请立即联系出具机构"),
    FIXED(OWN_AWAITS_PATIENT, "更正待发布：本结果可能属于另一位患者，请向出具机构核实"),

    /* proto/remark.c has the words of these lines too, so that they raise no caveat. */
    FIXED(OWN_TIME_RECEIVED, "来源未提供采样时间，所示为接收时间"),
    FIXED(OWN_TIME_ANALYSED, "来源未提供采样时间，所示为检验时间"),
    FIXED(OWN_TIME_REQUESTED, "来源未提供采样时间，所示为申请时间"),
    FIXED(OWN_TIME_REPORTED, "来源未提供采样时间，所示为报告时间"),
    FIXED(OWN_TIME_RECEIVED | OWN_OF_EXAMINATION, "来源未提供检查时间，所示为接收时间"),
    FIXED(OWN_TIME_REQUESTED | OWN_OF_EXAMINATION, "来源未提供检查时间，所示为申请时间"),
    FIXED(OWN_TIME_REPORTED | OWN_OF_EXAMINATION, "来源未提供检查时间，所示为报告时间"),

    {OWN_PARAFFIN, "此冰冻切片已有后续病理报告，最终诊断以石蜡报告为准：", DETAIL_TIME, ""},
    FIXED(OWN_FORM_NOT_SENT, "报告另有附件，未随结果传送"),
    {OWN_FILE_NOT_SENT, "[附件 ", DETAIL_ANY, "，未随结果传送]"},
    {OWN_STAND_IN, "待发布:", DETAIL_ANY, ""},
    FIXED(OWN_UNREAD_REPORT, "无法读取的报告")};
/* clang-format on */

enum { WORDINGS = sizeof wordings / sizeof *wordings };

/* ---- reading ---- */

static bool
is_time(struct view text)
{
    static const char signs[] = "0123456789-:+Z ";
    for (size_t i = 0; i < text.count; i++) {
        if (memchr(signs, text.bytes[i], strlen(signs)) == NULL) {
            return false;
        }
    }
    return true;
}

static bool
has_wording(struct view line, const struct wording *wording)
{
    if (!text_begins(line, wording->begin)) {
        return false;
    }

    const struct view rest = view_from(line, strlen(wording->begin));
    const size_t end_bytes = strlen(wording->end);
    if (rest.count < end_bytes) {
        return false;
    }

    const struct view detail = {rest.bytes, rest.count - end_bytes};
    const bool allows_detail = detail.count == 0 || wording->detail == DETAIL_ANY ||
                               (wording->detail == DETAIL_TIME && is_time(detail));
    return allows_detail && text_is(view_from(rest, detail.count), wording->end);
}

bool
own_line_says(struct view line, unsigned facts)
{
    for (size_t i = 0; i < WORDINGS; i++) {
        if ((wordings[i].facts & facts) != 0 && has_wording(line, &wordings[i])) {
            return true;
        }
    }
    return false;
}

/* Return the first line of `note` that states any of `facts`, or an empty view. */
static struct view
own_note_line(const char *note, unsigned facts)
{
    for (struct view rest = text_view(note), line; text_next_line(&rest, &line);) {
        if (own_line_says(line, facts)) {
            return line;
        }
    }
    return text_view("");
}

bool
own_note_says(const char *note, unsigned facts)
{
    return own_note_line(note, facts).count > 0;
}

struct view
own_note_before(const char *note, unsigned facts)
{
    struct view before = text_view(note);
    const struct view line = own_note_line(note, facts);
    if (line.count > 0) {
        before.count = line.bytes == before.bytes ? 0 : (size_t)(line.bytes - before.bytes) - 1;
    }
    return before;
}

/* ---- writing ---- */

char *
own_note_without(struct report_arena *arena, const char *note, unsigned facts)
{
    const struct view line = own_note_line(note, facts);
    const char *after = line.count == 0 ? "" : (const char *)line.bytes + line.count;
    return report_join(arena, report_text(arena, own_note_before(note, facts)), "\n",
                       report_text(arena, text_view(after + (after[0] == '\n'))));
}

static const struct wording *
wording_of(unsigned facts)
{
    size_t i = 0;
    while (i < WORDINGS && wordings[i].facts != facts) {
        i++;
    }
    assert(i < WORDINGS);
    return &wordings[i];
}

const char *
own_line(unsigned facts)
{
    return wording_of(facts)->begin;
}

char *
own_line_with(struct report_arena *arena, unsigned facts, const char *detail)
{
    const struct wording *wording = wording_of(facts);
    const char *const parts[] = {wording->begin, detail, wording->end};
    char *line = report_text(arena, text_view(""));
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        line = report_join(arena, line, "", report_text(arena, text_view(parts[i])));
    }
    return line;
}
