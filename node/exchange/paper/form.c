#include "node/exchange/paper/form.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/table/columns.h"
#include "node/core/table/sheet.h"
#include "node/results/rules/page_head.h"
#include "proto/json/json_read.h"
#include "proto/memory.h"
#include "proto/page.h"
#include "proto/text.h"
#include "proto/words.h"

enum { CELL_CHARS = 512 };

static const struct column {
    const char *name, *heading;
} columns[] = {
#define COLUMN(name, heading) {name, heading},
    FORM_COLUMNS(COLUMN)
#undef COLUMN
};
enum { COLUMNS = sizeof columns / sizeof *columns, COUNTED_FROM = 3 }; /* names come first */

/* ---- rates and sums ------------------------------------------------------------------------
 */

static const struct rate {
    const char *name, *counted, *of;
} rates[] = {{"by_prompt", "heeded", "prompts"},
             {"by_retrieval", "recognized", "retrievals"},
             {"by_existing", "reports", "found"}};

/* Rates are kept as hundredths of a per cent, so that no machine rounds them otherwise. */
static void
add_rates(json_t *row)
{
    for (size_t i = 0; i < sizeof rates / sizeof *rates; i++) {
        json_int_t of = json_number(row, rates[i].of);
        json_int_t counted = json_number(row, rates[i].counted);
        if (of > 0) {
            json_object_set_new(row, rates[i].name,
                                json_integer((counted * 20000 + of) / (2 * of)));
        }
    }
}

static bool
is_rate(const char *name)
{
    return strncmp(name, "by_", 3) == 0;
}

/* Rates and money stand in hundredths. */
static bool
is_hundredths(const char *name)
{
    return is_rate(name) || strstr(name, "yuan") != NULL;
}

/* Add the numbers of a row to those of another. */
static void
add_row(json_t *sum, const json_t *row)
{
    for (size_t i = 0; i < COLUMNS; i++) {
        const json_t *n = json_object_get(row, columns[i].name);
        if (json_is_integer(n) && !is_rate(columns[i].name)) {
            json_object_set_new(
                sum, columns[i].name,
                json_integer(json_number(sum, columns[i].name) + json_integer_value(n)));
        }
    }
}

void
form_finish(json_t *rows)
{
    json_t *sum = json_pack("{s:s,s:s,s:s}", "institution", "all", "name", "", "class", "");
    size_t i;
    json_t *row;
    json_array_foreach(rows, i, row)
    {
        add_row(sum, row);
        add_rates(row);
    }
    add_rates(sum);
    json_array_append_new(rows, sum);
}

static const struct class
{
    const char *code, *words;
} classes[] = {{"tertiary_a", N_("tertiary A")},
               {"tertiary_public", N_("other tertiary, public")},
               {"tertiary_private", N_("other tertiary, private")},
               {"secondary_public", N_("secondary, public")},
               {"secondary_private", N_("secondary, private")},
               {"", N_("others")}};

json_t *
form_by_class(const json_t *rows)
{
    json_t *out = json_array();
    for (size_t k = 0; k < sizeof classes / sizeof *classes; k++) {
        json_auto_t *sum = json_pack("{s:s,s:s,s:s}", "institution",
                                     classes[k].code[0] == '\0' ? "others" : classes[k].code,
                                     "name", _(classes[k].words), "class", classes[k].code);
        size_t count = 0;
        for (size_t i = 0; i < json_array_size(rows); i++) {
            const json_t *row = json_array_get(rows, i);
            const char *class = json_string_value(json_object_get(row, "class"));
            if (class != NULL && strcmp(class, classes[k].code) == 0) {
                add_row(sum, row);
                count++;
            }
        }
        if (count > 0 || classes[k].code[0] != '\0') {
            json_array_append(out, sum);
        }
    }
    return out;
}

/* ---- cells ---- */

bool
form_has_column(const json_t *sums, const char *name)
{
    return !text_is_any(text_view(name), "unexplained|unsigned") || json_number(sums, name) > 0;
}

static size_t
next_column(const json_t *rows, size_t k)
{
    const json_t *sums = json_array_get(rows, json_array_size(rows) - 1);
    do {
        k++;
    } while (k < COLUMNS && !form_has_column(sums, columns[k].name));
    return k;
}

static void
write_cell(const json_t *row, const char *column, char out[CELL_CHARS])
{
    const json_t *v = json_object_get(row, column);
    out[0] = '\0';
    if (json_is_string(v)) {
        const char *text = json_string_value(v);
        for (size_t k = 0; strcmp(column, "class") == 0 && k < sizeof classes / sizeof *classes;
             k++) {
            text = strcmp(text, classes[k].code) == 0 && text[0] != '\0' ? _(classes[k].words)
                                                                         : text;
        }
        const bool sum = strcmp(column, "institution") == 0 && strcmp(text, "all") == 0;
        text_show(text_view(sum && !words_english() ? "合计" : text), out, CELL_CHARS);
    } else if (json_is_integer(v) && is_hundredths(column)) {
        json_int_t n = json_integer_value(v);
        snprintf(out, CELL_CHARS, "%lld.%02lld", (long long)n / 100, (long long)n % 100);
    } else if (json_is_integer(v)) {
        snprintf(out, CELL_CHARS, "%lld", (long long)json_integer_value(v));
    }
}

char *
form_csv(const json_t *rows, bool for_programs)
{
    struct page p = {.size = 0};
    char cell[CELL_CHARS];
    page_html(&p, "\xef\xbb\xbf");
    for (size_t k = 0; k < COLUMNS; k = next_column(for_programs ? NULL : rows, k)) {
        page_html(&p, "%s", k == 0 ? "" : ",");
        page_put_csv(&p, words_english() ? columns[k].name : _(columns[k].heading));
    }
    page_html(&p, "\r\n");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        for (size_t k = 0; k < COLUMNS; k = next_column(for_programs ? NULL : rows, k)) {
            const char *text = json_text(json_array_get(rows, i), columns[k].name);
            write_cell(json_array_get(rows, i), columns[k].name, cell);
            page_html(&p, "%s", k == 0 ? "" : ",");
            page_put_csv(&p, for_programs && strcmp(text, "all") == 0 ? text : cell);
        }
        page_html(&p, "\r\n");
    }
    return page_take(&p);
}

/* ---- a page ---- */

/* A rate as a bar, with that of all hospitals as a line. */
static void
put_bar(struct page *p, const json_t *row, const json_t *all, const char *rate)
{
    char cell[CELL_CHARS];
    write_cell(row, rate, cell);
    json_int_t n = json_number(row, rate), mean = json_number(all, rate);
    n = n > 10000 ? 10000 : n;
    page_html(p, "<td class=\"bar\"><i style=\"width:%lld%%\"></i>", (long long)n / 100);
    if (row != all && json_object_get(all, rate) != NULL) {
        page_html(p, "<u style=\"left:%lld%%\"></u>",
                  (long long)(mean > 10000 ? 10000 : mean) / 100);
    }
    page_html(p, "<b>%s</b></td>", cell);
}

static void
put_charts(struct page *p, const json_t *rows)
{
    const json_t *all = json_array_get(rows, json_array_size(rows) - 1);
    char cell[CELL_CHARS];
    page_html(p, "<table class=\"charts\"><tr><th></th>");
    for (size_t k = 0; k < sizeof rates / sizeof *rates; k++) {
        for (size_t c = 0; c < COLUMNS; c++) {
            if (strcmp(columns[c].name, rates[k].name) == 0) {
                page_html(p, "<th>%s</th>", _(columns[c].heading));
            }
        }
    }
    page_html(p, "</tr>\n");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        write_cell(row, "name", cell);
        if (cell[0] == '\0') {
            write_cell(row, "institution", cell);
        }
        page_html(p, "<tr><td>%s</td>", row == all ? _("all hospitals") : cell);
        for (size_t k = 0; k < sizeof rates / sizeof *rates; k++) {
            put_bar(p, row, all, rates[k].name);
        }
        page_html(p, "</tr>\n");
    }
    page_html(p, "</table>\n");
}

char *
form_html(const json_t *rows, const char *month)
{
    struct page p = {.size = 0};
    char cell[CELL_CHARS];
    char title[128];
    snprintf(title, sizeof title, _("Recognition of results, %s"), month);
    page_head_standalone(&p, title, "form");
    page_html(&p, "<body>\n<h1>%s</h1>\n<table><thead><tr>", title);
    for (size_t k = 0; k < COLUMNS; k = next_column(rows, k)) {
        page_html(&p, "<th>%s</th>", _(columns[k].heading));
    }
    page_html(&p, "</tr></thead>\n");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        page_html(&p, "<tr>");
        for (size_t k = 0; k < COLUMNS; k = next_column(rows, k)) {
            write_cell(json_array_get(rows, i), columns[k].name, cell);
            page_markup(&p, k < 3 ? "<td class=\"t\">" : "<td>");
            page_html(&p, "%s</td>", cell);
        }
        page_html(&p, "</tr>\n");
    }
    page_html(&p, "</table>\n");
    put_charts(&p, rows);
    page_html(
        &p, "<p>%s</p>\n</body>\n</html>\n",
        _("Own results never count. Outcomes count until the 15th of the next month. The red "
          "line is the rate of all hospitals."));
    return page_take(&p);
}

/* ---- a table that was reported ---- */

struct checking {
    const json_t *rows;
    struct sheet sheet;
    struct columns found;
    bool *has;   /* which of our rows the table has */
    json_t *own; /* the sum of a table that is one hospital's own form; else NULL */
    void (*differs)(void *ctx, const struct form_difference *d);
    void *ctx;
};

/* The form's headings: their names, and what they are called in both languages. */
struct headings {
    char texts[COLUMNS][CELL_CHARS];
    const char *names[COLUMNS];
};

/* Headings of earlier releases, whose forms are still filled in. */
static const struct column earlier[] = {
    {"retrievals", "调阅他院结果数"},   {"found", "查到的他院报告数"},
    {"prompts", "互认提示数"},          {"heeded", "提示后互认数"},
    {"open", "未登记处理情况的提示数"}, {"by_prompt", "互认数占提示数"}};

/* Add a heading to a list that blanks divide, without its remark in brackets. */
static void
add_name(char list[CELL_CHARS], const char *name)
{
    size_t n = strlen(list);
    list[n] = ' ';
    for (n += n > 0; *name != '\0' && *name != '(' && strncmp(name, "（", strlen("（")) != 0 &&
                     n < CELL_CHARS - 1;
         name++) {
        list[n] = *name;
        n += *name != ' ';
    }
    list[n] = '\0';
}

static struct columns_wanted
wanted(struct headings *h)
{
    bool english = words_english();
    for (size_t k = 0; k < COLUMNS; k++) {
        h->texts[k][0] = '\0';
        h->names[k] = h->texts[k];
        add_name(h->texts[k], columns[k].name);
        for (int i = 0; i < 2; i++) {
            (void)words_speak(i == 0);
            add_name(h->texts[k], _(columns[k].heading));
        }
        for (size_t i = 0; i < sizeof earlier / sizeof *earlier; i++) {
            if (strcmp(earlier[i].name, columns[k].name) == 0) {
                add_name(h->texts[k], earlier[i].heading);
            }
        }
    }
    (void)words_speak(english);
    return (struct columns_wanted){
        .names = h->names,
        .count = COLUMNS,
        .needed = {COLUMNS_BIT(0) | COLUMNS_BIT(1),
                   COLUMNS_BIT(COLUMNS) - COLUMNS_BIT(2)} /* and one that tells more */};
}

/* The row of a hospital, by its code or name, or that of the sum. */
static const json_t *
row_of(struct checking *c, const char *institution)
{
    const size_t count = json_array_size(c->rows);
    bool sum = columns_is_sum(text_view(institution));
    for (size_t i = 0; i < count; i++) {
        const json_t *row = json_array_get(c->rows, i);
        if (json_says(row, "institution", institution) ||
            (institution[0] != '\0' && json_says(row, "name", institution)) ||
            (sum && i + 1 == count)) {
            c->has[i] = true;
            return row;
        }
    }
    return NULL;
}

/* The code of a row of the table, or else its name. */
static const char *
key_of(const struct checking *c, size_t at)
{
    const char *code = columns_cell(&c->sheet, &c->found, at, 0);
    return code[0] != '\0' ? code : columns_cell(&c->sheet, &c->found, at, 1);
}

static const char *
node_of(const json_t *row)
{
    return json_text(row, json_has_text(row, "host") ? "host" : "institution");
}

/* A hospital's own form has only its row, or also those of all clinics that it hosts.  Return
 * the sum of such a form under that hospital's code, as a new reference; else NULL. */
static json_t *
find_own(struct checking *c)
{
    const size_t sum = json_array_size(c->rows) - 1;
    for (size_t at = c->found.begin; at < c->sheet.row_count; at++) {
        (void)row_of(c, key_of(c, at));
    }

    json_auto_t *own = json_object();
    json_t *last = NULL;
    size_t hospitals = 0;
    for (size_t i = 0; i < sum; i++) {
        if (c->has[i]) {
            last = json_array_get(c->rows, i);
            add_row(own, last);
            hospitals++;
        }
    }
    if (hospitals == 0 || hospitals == sum || !c->has[sum]) {
        return NULL;
    }
    if (hospitals == 1) {
        return json_incref(last);
    }

    for (size_t i = 0; i < sum; i++) {
        const bool is_of_node = strcmp(node_of(json_array_get(c->rows, i)), node_of(last)) == 0;
        if (c->has[i] != is_of_node) {
            return NULL;
        }
    }
    add_rates(own);
    json_set_text(own, "institution", node_of(last));
    return json_incref(own);
}

/* Whoever reports the sum of several hospitals, which comes last, leaves none out. */
static void
find_missing(const struct checking *c)
{
    const size_t count = json_array_size(c->rows);
    for (size_t i = 0; i < count; i++) {
        if (c->has[count - 1] && !c->has[i]) {
            const char *name = json_text(json_array_get(c->rows, i), "institution");
            c->differs(c->ctx, &(struct form_difference){name, _(columns[0].heading), "", name,
                                                         true, columns[0].name});
        }
    }
}

/* A number in the digits of programs, without commas between thousands and without a per cent
 * sign at its end; a dash for "none" is nothing. */
static void
strip_number(const char *reported, char out[CELL_CHARS])
{
    char narrow[CELL_CHARS];
    const char *cell = narrow;
    size_t n = 0;
    narrow[text_narrow(text_view(reported), (uint8_t *)narrow)] = '\0';
    for (; *cell != '\0'; cell++) {
        if ((uint8_t)*cell >= 0x80 && n > 0 && out[n - 1] >= '0' && out[n - 1] <= '9') {
            break; /* 102项 */
        }
        if (!(*cell == ',' && strspn(cell + 1, "0123456789") == 3) && strcmp(cell, "%") != 0) {
            out[n++] = *cell;
        }
    }
    out[n] = '\0';
    if (strcmp(out, "-") == 0 || strcmp(out, "/") == 0 || strcmp(out, "—") == 0) {
        out[0] = '\0';
    }
}

/* 12 and "12.00", 66.67 and "66.7%", and an empty cell and 0, are no differences worth a
 * letter. */
static bool
is_same(const char *reported, const char *computed)
{
    char number[CELL_CHARS], *a, *b;
    strip_number(reported, number);
    double x = strtod(number, &a), y = strtod(computed, &b);
    const char *point = strchr(number, '.');
    size_t decimals = point == NULL ? 0 : strlen(point + 1);
    double half = decimals == 0 ? 0.5 : decimals == 1 ? 0.05 : 0.005; /* of the last digit */
    bool numbers = *a == '\0' && *b == '\0';
    return strcmp(reported, computed) == 0 ||
           (numbers && x - y < half + 1e-6 && y - x < half + 1e-6);
}

/* Names are not compared, and neither is a column that is empty for all, like money. */
static bool
is_counted(const json_t *rows, size_t column)
{
    const json_t *all = json_array_get(rows, json_array_size(rows) - 1);
    const char *name = columns[column].name;
    return column >= COUNTED_FROM && (is_rate(name) || json_object_get(all, name) != NULL);
}

/* A table without such a column would agree with any log. */
static bool
has_counted_column(const struct checking *c)
{
    for (size_t column = 0; column < COLUMNS; column++) {
        if (c->found.at[column] != SIZE_MAX && is_counted(c->rows, column)) {
            return true;
        }
    }
    return false;
}

/* Compare a row of the table.  False: it names no hospital. */
static bool
check_row(struct checking *c, size_t at)
{
    char institution[CELL_CHARS], reported[CELL_CHARS], computed[CELL_CHARS];
    const char *key = key_of(c, at);
    const json_t *row = row_of(c, key);
    if (c->own != NULL && json_says(row, "institution", "all")) {
        row = c->own;
    }
    text_show(text_view(key), institution, sizeof institution);
    struct form_difference d = {institution, _(columns[0].heading), institution, "",
                                true,        columns[0].name};
    if (key[0] == '\0' ||
        (row == NULL &&
         columns_is_note(&(struct view){(const uint8_t *)key, strlen(key)}, 1))) {
        return false;
    }
    if (row == NULL) {
        c->differs(c->ctx, &d);
    }
    for (size_t k = 0; row != NULL && k < COLUMNS; k++) {
        if (c->found.at[k] == SIZE_MAX || !is_counted(c->rows, k)) {
            continue;
        }
        text_show(text_view(columns_cell(&c->sheet, &c->found, at, k)), reported,
                  sizeof reported);
        write_cell(row, columns[k].name, computed);
        if (!is_same(reported, computed)) {
            d = (struct form_difference){institution, _(columns[k].heading), reported, computed,
                                         false,       columns[k].name};
            c->differs(c->ctx, &d);
        }
    }
    return true;
}

bool
form_is_heading(struct view heading)
{
    struct headings h;
    const struct columns_wanted w = wanted(&h);
    return columns_is_any(&w, heading);
}

enum status
form_check(const json_t *rows, struct view table,
           void (*differs)(void *ctx, const struct form_difference *d), void *ctx,
           char said[FORM_SAID_CHARS])
{
    struct headings h;
    const struct columns_wanted w = wanted(&h);
    char missing[COLUMNS_SAID_CHARS];
    struct checking c = {.rows = rows, .differs = differs, .ctx = ctx};
    enum status st = sheet_read(table, _("the table"), &c.sheet, said, FORM_SAID_CHARS);
    if (st != STATUS_OK) {
        return st == STATUS_NO_MEMORY ? st : STATUS_MALFORMED;
    }
    c.has = xcalloc(json_array_size(rows) + 1, sizeof *c.has);
    if (!columns_find(&c.sheet, &w, &c.found, missing) || !has_counted_column(&c)) {
        snprintf(said, FORM_SAID_CHARS, "%s",
                 _("no line names a column for the hospital and a figure of the monthly form, "
                   "so nothing was compared. Use the form's own headings"));
        st = STATUS_NOT_FOUND;
    }
    if (st == STATUS_OK) {
        c.own = find_own(&c);
    }
    for (size_t row = c.found.begin; st == STATUS_OK && row < c.sheet.row_count; row++) {
        c.found.rows += check_row(&c, row);
    }
    if (st == STATUS_OK && c.found.rows == 0) {
        snprintf(said, FORM_SAID_CHARS, "%s", _("no line names a hospital"));
        st = STATUS_NOT_FOUND;
    }
    if (st == STATUS_OK) {
        columns_say(&c.sheet, &c.found, said);
    }
    if (st == STATUS_OK && c.own == NULL) {
        find_missing(&c);
    } else if (st == STATUS_OK) {
        const size_t n = strlen(said);
        snprintf(said + n, FORM_SAID_CHARS - n,
                 _("%sthis is the form of %s alone, so no other hospital was compared"),
                 n == 0 ? "" : _("; "), json_text(c.own, "institution"));
    }
    json_decref(c.own);
    free(c.has);
    sheet_free(&c.sheet);
    return st;
}
