#include "node/core/vocabulary/vocabulary.h"

/* ---- statuses ---- */

struct view
text_without_subject(struct view text)
{
    static const char subjects[] =
        "本|该|此|条|报告单|报告|结果|标本|样本|记录|状态|：|:|已|为";
    for (size_t n; (n = text_begins_any(text, subjects)) > 0 && n < text.count;) {
        text = text_trim(view_from(text, n));
    }
    return text;
}

char
status_of_field(struct view text)
{
    /* A shortcut, because import profiles translate nearly every status to "final". */
    if (text_is(text, "final")) {
        return 'F';
    }
    for (const struct status_row *row = vocabulary_statuses; row->words != NULL; row++) {
        if (text_has_any(text, row->words)) {
            return row->status;
        }
    }
    return '\0';
}

char
status_if_certain(struct view text)
{
    const char status = status_of_field(text);
    if (status == 'R' || status == 'I' || status == 'P') {
        /* These non-final statuses need no confirmation, because a mistake offers no wrong
         * result. */
        return status;
    }
    const struct view word = text_without_subject(text);
    for (const struct status_row *row = vocabulary_statuses; row->words != NULL; row++) {
        if (row->status == status && !row->confirm &&
            (text_is_any(text, row->words) || text_is_any(word, row->words))) {
            return status;
        }
    }
    return '\0';
}

char
status_of_specimen(struct view text)
{
    for (const struct status_row *row = vocabulary_statuses; row->words != NULL; row++) {
        if ((row->scope >= SCOPE_SPECIMEN && text_has_any(text, row->words)) ||
            (row->scope == SCOPE_STATUS && text_is_any(text, row->words))) {
            return row->status;
        }
    }
    return '\0';
}

/* Does the text begin with one of these words, and does nothing but a remark follow:
 * 作废(重复)? "作废单重新录入" is a sentence, which may mean another result. */
static bool
begins(struct view text, const char *words)
{
    uint32_t next = 0;
    const size_t length = text_begins_any(text, words);
    if (length == 0) {
        return false;
    }
    if (length == text.count || text_next(text, length, &next) == 0) {
        return true;
    }

    const bool is_ascii_sign = next < 0x80 && !(next >= 'a' && next <= 'z');
    const bool is_wide_sign =
        (next >= 0x3000 && next <= 0x3002) || (next >= 0xFF00 && next < 0xFF10);
    return is_ascii_sign || is_wide_sign;
}

char
status_of_remark(struct view text)
{
    text = text_without_subject(text);
    for (const struct status_row *row = vocabulary_statuses; row->words != NULL; row++) {
        if (row->scope >= SCOPE_REMARK && begins(text, row->words)) {
            return row->status;
        }
    }
    return '\0';
}

/* Does the text have nothing but these words, dates, punctuation and words for "list of
 * results"? */
static bool
says_only(struct view text, const char *words)
{
    static const char fillers[] =
        "以下|均|为|已|的|状态|检验|检查|报告单|报告|结果|标本|记录|数据|列表|清单|名单|明细|"
        "汇总|表|副本|年|月|日|"
        "（|）|【|】|：|—|　|.csv|.tsv|.txt|.xlsx|.xls|.et|.html|.htm|.xml";
    while (text.count > 0) {
        size_t length = text_begins_any(text, words);
        length = length > 0 ? length : text_begins_any(text, fillers);
        if (length == 0 && strchr("0123456789 -_.:/()[]*=#", text.bytes[0]) == NULL) {
            return false;
        }
        text = view_from(text, length > 0 ? length : 1);
    }
    return true;
}

char
status_of_title(struct view text)
{
    char status = '\0';
    if (text_has_any(text, "不含|除外|剔除|排除|不包括")) {
        return status; /* The title names what the table leaves out. */
    }
    for (const struct status_row *row = vocabulary_statuses; row->words != NULL; row++) {
        if (row->status == '\0' && text_has_any(text, row->words)) {
            break;
        }
        if (row->scope == SCOPE_TITLE && text_has_any(text, row->words)) {
            status = says_only(text, row->words) ? row->status : (char)TITLE_UNCLEAR;
        }
    }
    return status;
}

/* ---- conditions ---- */

static bool
has_condition(struct view text, bool only_fatal, bool only_tube, bool with_stems)
{
    for (const struct condition_row *row = vocabulary_conditions; row->name != NULL; row++) {
        const bool is_wanted = (row->fatal || !only_fatal) && (row->tube || !only_tube);
        if (!is_wanted) {
            continue;
        }
        if (text_has_any(text, row->words) || (with_stems && text_has_any(text, row->stems))) {
            return true;
        }
    }
    return false;
}

bool
is_condition(struct view text)
{
    return has_condition(text, false, false, true);
}

bool
condition_is_fatal(struct view text)
{
    return has_condition(text, true, false, true);
}

bool
condition_is_of_tube(struct view text)
{
    return has_condition(text, false, true, true);
}

bool
condition_is_mentioned(struct view text)
{
    return has_condition(text, false, false, false);
}

size_t
condition_index_bytes(struct view text)
{
    size_t bytes = 0;
    for (const struct condition_row *row = vocabulary_conditions; row->name != NULL; row++) {
        if (row->index && bytes == 0) {
            bytes = text_begins_any(text, row->words);
            bytes = bytes > 0 ? bytes : text_begins_any(text, row->stems);
        }
    }
    return bytes;
}

const char *
condition_of_code(struct view code)
{
    for (const struct condition_row *row = vocabulary_conditions; row->name != NULL; row++) {
        if (code.count > 0 && text_is_any(code, row->codes)) {
            return row->name;
        }
    }
    return NULL;
}

/* ---- sites ---- */

const char *
site_in_words(const char *site, const char *name)
{
    const bool may_be_english = site[0] != '\0' && text_is_ascii(text_view(site));
    if (!may_be_english || words_english()) {
        return site;
    }
    for (const struct site_row *row = vocabulary_sites; row->english != NULL; row++) {
        if (text_is_any(text_view(site), row->english)) {
            return text_has_any(text_view(name), row->synonyms) ? "" : row->chinese;
        }
    }
    return site;
}
