/* Finds the marks that a source prints: before or after a name, in brackets, as a note, flag or
 * row of its own.  They are moved to claimed_marks, because only the rules can derive a mark; a
 * typed one is a claim (policy contract, "The mark"). Source: INTERFACES.md 8 (HR with its
 * scope before it); the packs' signs. */
#include <string.h>

#include "node/results/import/run.h"
#include "proto/text.h"

enum { SCOPE_BYTES_MAX = 8 * 3, TOKEN_BYTES_MAX = 64, LEADS_MAX = 4 };

static struct view
cut(struct view v, size_t from, size_t to)
{
    return (struct view){v.bytes + from, to - from};
}

/* ---- what is a mark ---- */

static const char opens[] = "(|（|[|［|【|「|“|\"|'|<|〈";
static const char closes[] = ")|）|]|］|】|」|”|\"|'|>|〉";
/* Without brackets only these scopes are marks, because HR also means heart rate. */
static const char scopes[] = "全国HR|京津冀鲁HR|京津冀HR|长三角HR|川渝HR|京HR|津HR|冀HR|晋HR|"
                             "蒙HR|辽HR|吉HR|黑HR|沪HR|苏HR|浙HR|"
                             "皖HR|闽HR|赣HR|鲁HR|豫HR|鄂HR|湘HR|粤HR|桂HR|琼HR|渝HR|川HR|贵HR|"
                             "云HR|藏HR|陕HR|甘HR|青HR|宁HR|新HR|"
                             "并HR|互认|★|☆";

/* Chinese letters, then HR: 鄂HR, 川渝HR, 黄石HR. */
static bool
is_scope_hr(struct view v)
{
    size_t letters = v.count - text_ends_any(v, "HR");
    bool chinese = letters > 0 && letters < v.count && letters <= SCOPE_BYTES_MAX;
    for (size_t at = 0; chinese && at < letters; at += 3) {
        chinese = v.bytes[at] >= 0xE4 && v.bytes[at] <= 0xE9;
    }
    return chinese && !text_has(v, "率"); /* 心率HR is a heart rate */
}

static bool
is_word(struct view v)
{
    return text_is_any(v, "互认|互认项目|检查检验结果互认|检验结果互认|检查结果互认|结果互认");
}

/* The spelling in which a claim is stored. */
static struct view
spelled(struct view v)
{
    return is_word(v) ? text_view("互认") : text_is(v, "＊") ? text_view("*") : v;
}

/* The text without brackets that enclose all of it. */
static struct view
unwrapped(struct view v)
{
    size_t open = text_begins_any(v, opens), close = text_ends_any(v, closes);
    return open > 0 && close > 0 && v.count > open + close
               ? text_trim(cut(v, open, v.count - close))
               : v;
}

/* Is the whole text a mark? */
static bool
is_mark(struct view v)
{
    struct view bare = unwrapped(v);
    return v.count <= TOKEN_BYTES_MAX &&
           (text_is_any(bare, "★|☆|*|＊") || is_scope_hr(bare) || is_word(bare));
}

/* Is the whole text (a note, a flag) a mark?  *mark gets its stored spelling. */
static bool
claim_of_text(struct view text, struct view *mark)
{
    struct view v = text_trim(text);
    size_t label = text_begins_any(v, "互认标识|互认标志|互认标记|标识|标志");
    struct view rest = text_trim(cut(v, label, v.count));
    size_t colon = label > 0 ? text_begins_any(rest, ":|：") : 0;
    v = colon > 0 ? text_trim(cut(rest, colon, rest.count)) : v;
    *mark = spelled(unwrapped(v));
    return is_mark(v);
}

bool
claim_of_cell(struct view text, struct view *mark)
{
    if (claim_of_text(text, mark)) {
        return true;
    }
    *mark = text_view("互认");
    return yes_or_no(text) == 1 || text_is_any(text_trim(text), "HR");
}

/* ---- names ---- */

/* Bytes of a mark at the beginning, its blanks not counted; 0: none. */
static size_t
lead(struct view v)
{
    size_t plain = text_begins_any(v, scopes), star = text_begins_any(v, "*|＊");
    size_t end = text_begins_any(v, opens), close = 0;
    if (plain + star > 0 || end == 0) {
        return plain + star;
    }
    while (end < v.count && end <= TOKEN_BYTES_MAX && close == 0) {
        close = text_begins_any(cut(v, end, v.count), closes);
        end += close > 0 ? close : 1;
    }
    return close > 0 && is_mark(cut(v, 0, end)) ? end : 0;
}

/* The same at the end; a single asterisk there is no mark (alleles are written so). */
static size_t
trail(struct view v)
{
    size_t plain = text_ends_any(v, scopes), n = text_ends_any(v, closes), open = 0;
    if (plain > 0 || n == 0) {
        return plain;
    }
    while (n < v.count && n <= TOKEN_BYTES_MAX && open == 0) {
        n++;
        open = text_begins_any(cut(v, v.count - n, v.count), opens);
    }
    return open > 0 && is_mark(cut(v, v.count - n, v.count)) ? n : 0;
}

/* Take one mark off; false: there is none, or nothing would be left. */
static bool
take_off(struct view *name, struct view *mark)
{
    struct view v = text_trim(*name);
    size_t n = lead(v);
    struct view rest = text_trim(cut(v, n, v.count));
    struct view found = cut(v, 0, n);
    if (n == 0) {
        n = trail(v);
        rest = text_trim(cut(v, 0, v.count - n));
        found = cut(v, v.count - n, v.count);
    }
    if (n == 0 || rest.count == 0) {
        return false;
    }
    *name = rest;
    *mark = spelled(unwrapped(found));
    return true;
}

struct view
name_without_claims(struct view name)
{
    struct view mark;
    for (int i = 0; i < LEADS_MAX && take_off(&name, &mark); i++) {
    }
    return name;
}

/* ---- into a report ---- */

void
add_claim(struct report_arena *a, char ***list, size_t *count, struct view mark)
{
    for (size_t i = 0; i < *count; i++) {
        if (text_is(mark, (*list)[i])) {
            return;
        }
    }
    if (*list == NULL) {
        *list = report_alloc(a, REPORT_CLAIMS_MAX * sizeof **list);
    }
    if (*list != NULL && *count < REPORT_CLAIMS_MAX) {
        (*list)[(*count)++] = report_text(a, mark);
    }
}

static void
claims_of_name(struct report_arena *a, Hr__Item *item)
{
    struct view name = text_trim(text_view(item->name)), mark;
    bool found = false;
    for (int i = 0; i < LEADS_MAX && take_off(&name, &mark); i++) {
        add_claim(a, &item->claimed_marks, &item->n_claimed_marks, mark);
        found = true;
    }
    if (found) {
        item->name = report_text(a, name);
    }
}

/* Lines of a note that are a mark and nothing else. */
static char *
claims_of_note(struct report_arena *a, char *note, char ***list, size_t *count)
{
    struct view rest = text_view(note), mark, line;
    char *kept = report_text(a, (struct view){rest.bytes, 0});
    bool found = false;
    while (text_next_line(&rest, &line)) {
        if (claim_of_text(line, &mark)) {
            add_claim(a, list, count, mark);
            found = true;
        } else {
            report_append(a, &kept, "\n", report_text(a, line));
        }
    }
    return found ? kept : note;
}

static void
claims_of_flags(struct report_arena *a, Hr__Item *item)
{
    size_t kept = 0;
    for (size_t i = 0; i < item->n_flags; i++) {
        struct view flag = text_view(item->flags[i]), mark;
        if (claim_of_text(flag, &mark) &&
            !text_is(mark, "*")) { /* * as a flag means abnormal */
            add_claim(a, &item->claimed_marks, &item->n_claimed_marks, mark);
        } else {
            item->flags[kept++] = item->flags[i];
        }
    }
    item->n_flags = kept;
}

/* A row that is no result but says that the report bears a mark. */
static bool
is_mark_row(const Hr__Item *item)
{
    return item->code[0] == '\0' &&
           text_is_any(text_view(item->name),
                       "互认标识|互认标志|互认标记|互认|结果互认标识|是否互认|HR标识");
}

void
claims_take(struct report_arena *a, Hr__Report *r)
{
    size_t kept = 0;
    struct view mark;
    for (size_t i = 0; i < r->n_items; i++) {
        Hr__Item *item = r->items[i];
        if (is_mark_row(item)) {
            if (claim_of_cell(text_view(item->value), &mark)) {
                add_claim(a, &r->claimed_marks, &r->n_claimed_marks, mark);
            }
            continue;
        }
        r->items[kept++] = item;
        claims_of_name(a, item);
        item->note =
            claims_of_note(a, item->note, &item->claimed_marks, &item->n_claimed_marks);
        claims_of_flags(a, item);
    }
    r->n_items = kept;
    r->note = claims_of_note(a, r->note, &r->claimed_marks, &r->n_claimed_marks);
    r->service = report_text(a, name_without_claims(text_view(r->service)));
}
