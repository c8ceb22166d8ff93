#include "node/results/import/codes/dictionary.h"

#include "node/core/table/columns.h"
#include "node/core/table/spreadsheet.h"
#include "node/results/import/codes/order_words.h"
#include "node/results/import/codes/treatment.h"
#include "node/results/import/specimen.h"
#include "proto/json/json_set.h"
#include "proto/page.h"

enum { CELL_BYTES_MAX = 3000, EXAMPLES_MAX = 2 };

/* The columns of an order dictionary.  If it has both order and item columns, the items are the
 * orders' members. */
enum { CODE, NAME, ITEM_CODE, ITEM_NAME, MEMBERS, CLASS, SPECIMEN, USES, COLUMNS };
static const char *const headings[COLUMNS] = {
    "order_code *医嘱代码 *医嘱编码 *医嘱编号 医嘱项目代码 医嘱项目编码 医嘱项代码 *组合代码 "
    "*组合编码 *组合编号 组合项目代码 组合项目编码 组套代码 组套编码 套餐代码 套餐编码",
    "order_name 医嘱名称 order 医嘱 医嘱项目名称 医嘱项名称 医嘱项目 医嘱内容 *组合名称 "
    "组合项目名称 组合项目 组套名称 套餐名称",
    "code item_code 代码 编码 编号 *项目代码 *项目编码 *项目编号 收费代码 收费编码 院内编码",
    "name item_name 名称 项目 *项目名称 收费名称 收费项目 诊疗项目 检验项目",
    "members *包含项目 *包含的项目 包含 *明细 明细项目 明细项目名称 明细名称 *成员 成员项目 "
    "*子项 子项目 子项目名称 组成 组成项目 组合内容",
    "category class type *类别 *分类 *类别名称 *分类名称 类型 医嘱类型 项目类型 *大类",
    "specimen 标本 标本类型 标本种类 标本名称 样本类型 默认标本",
    "uses count *次数 *开单 *开单量 *使用量"};
static const struct columns_wanted wanted = {
    .names = headings,
    .count = COLUMNS,
    .needed = {COLUMNS_BIT(NAME) | COLUMNS_BIT(ITEM_NAME)}};

bool
dictionary_is_heading(struct view heading)
{
    return columns_is_any(&wanted, heading);
}

static bool
is_understood(const struct ordered_book *book, const char *name)
{
    json_auto_t *list = json_array();
    ordered_read_names(book, text_view(name), list);
    return ordered_are_known(book, list);
}

bool
dictionary_lacks_members(const struct ordered_book *book, const json_t *one)
{
    return json_has_text(one, "beyond") && !is_understood(book, json_text(one, "beyond"));
}

/* Is the name of a drug or fee also a test's name?  Most rows are drugs, so skip the search if
 * the name has a dose or dosage form. */
static bool
is_also_test(const struct ordered_book *book, const char *name)
{
    return !text_has_any(text_view(name), order_words("dosage")) && is_understood(book, name);
}

/* Does the category name a kind of test?  Ignore the text from 项目 on, because the 项 in
 * 治疗项目 is not a count of tests. */
static bool
names_tests(const char *category)
{
    const char *end = strstr(category, "项目");
    const struct view class = {(const uint8_t *)category,
                               end == NULL ? strlen(category) : (size_t)(end - category)};
    return text_has_any(class, order_words("test"));
}

/* Return "drug" or "fee", or NULL if the order may be a test.  The physician is not warned
 * about a line that is no test, so a doubtful one counts as a test. */
static const char *
skipped_as(const struct ordered_book *book, const char *name, const char *category)
{
    const struct view class = text_view(category);
    if (text_has_any(class, order_words("drug-class"))) {
        return "drug";
    }
    if (text_has_any(class, order_words("supply-class"))) {
        return "fee";
    }

    const bool is_service = text_has_any(class, order_words("service-class"));
    if (names_tests(category) ||
        (!is_service && text_has_any(text_view(name), order_words("test")))) {
        return NULL;
    }

    const char *kind = treatment_kind(name);
    if (kind == NULL && is_service) {
        kind = "fee";
    }
    return kind == NULL || is_also_test(book, name) ? NULL : kind;
}

/* Add the members in a cell to the set `members`: catalog codes, or the names that are unknown.
 */
static void
add_members(const struct ordered_book *book, const char *panel, const char *cell,
            json_t *members)
{
    json_auto_t *list = json_array();
    for (size_t n; *cell != '\0'; cell += n + (cell[n] != '\0')) {
        n = strcspn(cell, "|");
        ordered_read_members(book, panel, (struct view){(const uint8_t *)cell, n}, list);
    }
    JSON_EACH (one, list) {
        const char *item = json_text(one, "item");
        if (ordered_item(book, one) != NULL || skipped_as(book, item, "") == NULL) {
            json_set_flag(members, item, true);
        }
        if (dictionary_lacks_members(book, one)) {
            json_set_flag(members, json_text(one, "beyond"), true);
        }
    }
}

/* Return the order that a row names.  Rows with the same code, name and specimen are one
 * order. */
static json_t *
order_of(const struct ordered_book *book, const char *const cells[COLUMNS], json_t *by_key,
         json_t *orders)
{
    const uint32_t specimens = specimen_of_text(text_view(cells[SPECIMEN]));
    const bool adds_specimen = specimens != 0 && (specimens & SPECIMEN_BLOOD) == 0 &&
                               specimen_of_name(text_view(cells[NAME])) == 0;
    char key[3 * (CELL_BYTES_MAX + 1)];
    snprintf(key, sizeof key, "%s\n%s\n%s", cells[CODE], cells[NAME], cells[SPECIMEN]);
    json_t *order = json_object_get(by_key, key);
    if (order != NULL) {
        return order;
    }

    const struct view code = spreadsheet_number(text_view(cells[CODE]));

    /* Non-digits such as separators are skipped: the count only sorts the questions. */
    long long count = 0;
    for (const char *at = cells[USES]; *at != '\0' && count < INT32_MAX; at++) {
        count = *at >= '0' && *at <= '9' ? count * 10 + (*at - '0') : count;
    }

    /* A drug has a code for each maker and package, so reuse the classification of an earlier
     * order with this name. */
    json_t *namesake = json_object_get(by_key, cells[NAME]);
    const bool is_judged = namesake != NULL && json_says(namesake, "class", cells[CLASS]);
    const char *skipped = is_judged ? json_string_value(json_object_get(namesake, "skipped"))
                                    : skipped_as(book, cells[NAME], cells[CLASS]);
    order =
        json_pack("{s:s%,s:s,s:o*,s:s*}", "code", code.bytes, code.count, "name", cells[NAME],
                  "uses", count > 0 ? json_integer(count) : NULL, "skipped", skipped);
    if (!is_judged || skipped == NULL) {
        json_set_text(order, "class", cells[CLASS]);
    }
    if (!is_judged && strchr(cells[NAME], '\n') == NULL) {
        json_object_set(by_key, cells[NAME], order);
    }
    if (adds_specimen) {
        json_object_set_new(order, "name",
                            json_sprintf("%s(%s)", cells[NAME], cells[SPECIMEN]));
    }

    json_object_set_nocheck(by_key, key, order);
    json_array_append_new(orders, order);
    return order;
}

/* Fill `cells`, and return what is wrong with them, or NULL. */
static const char *
read_cells(const struct sheet *sheet, const struct columns *columns, size_t row,
           const char *cells[COLUMNS])
{
    for (size_t k = 0; k < COLUMNS; k++) {
        cells[k] = columns_cell(sheet, columns, row, k);
        if (strlen(cells[k]) > CELL_BYTES_MAX) {
            return _("a cell is longer than 3,000 bytes");
        }
    }

    if (columns->at[NAME] == SIZE_MAX) {
        cells[NAME] = cells[ITEM_NAME];
    }

    const bool items_are_members =
        columns->at[NAME] != SIZE_MAX && columns->at[ITEM_NAME] != SIZE_MAX;
    if (items_are_members && columns->at[MEMBERS] == SIZE_MAX) {
        cells[MEMBERS] = cells[ITEM_NAME];
    }
    if (!items_are_members && columns->at[CODE] == SIZE_MAX) {
        cells[CODE] = cells[ITEM_CODE];
    }

    const struct view code = text_view(cells[CODE]);
    return text_has_any(code, "E+|#") ? spreadsheet_number_error(code) : NULL;
}

static bool
read_rows(const struct ordered_book *book, const struct sheet *sheet, const char *file,
          json_t *orders, char error[DICTIONARY_ERROR_CHARS])
{
    struct columns columns;
    char missing[COLUMNS_SAID_CHARS];
    if (!columns_find(sheet, &wanted, &columns, missing)) {
        snprintf(error, DICTIONARY_ERROR_CHARS,
                 _("%.200s has no column of order names; head it 医嘱名称 or name"), file);
        return false;
    }
    if (columns_beside(sheet, &columns, error, DICTIONARY_ERROR_CHARS)) {
        return false;
    }

    json_auto_t *by_key = json_object();
    json_t *order = NULL;
    for (size_t row = columns.begin; row < sheet->row_count; row++) {
        const char *cells[COLUMNS], *fault = read_cells(sheet, &columns, row, cells);
        const bool continues =
            fault == NULL && cells[NAME][0] == '\0' && cells[MEMBERS][0] != '\0';
        if (!continues && columns_next(sheet, &columns, row) != row) {
            continue;
        }
        if (fault != NULL) {
            snprintf(error, DICTIONARY_ERROR_CHARS, "%.200s:%u: %s", file,
                     sheet->rows[row].line, fault);
            return false;
        }
        if (!continues) {
            order = cells[NAME][0] == '\0' ? NULL : order_of(book, cells, by_key, orders);
        }
        if (order != NULL && cells[MEMBERS][0] != '\0') {
            add_members(book, json_text(order, "name"), cells[MEMBERS],
                        json_object_in(order, "members"));
        }
    }
    return true;
}

json_t *
dictionary_read(const struct ordered_book *book, struct view table, const char *file,
                char error[DICTIONARY_ERROR_CHARS])
{
    struct sheet sheet;
    json_auto_t *orders = json_array();
    bool good = sheet_read(table, file, &sheet, error, DICTIONARY_ERROR_CHARS) == STATUS_OK;
    if (good && sheet.row_count > DICTIONARY_ROWS_MAX) {
        snprintf(error, DICTIONARY_ERROR_CHARS,
                 _("%.200s has more than %d rows; leave out the drugs and supplies"), file,
                 DICTIONARY_ROWS_MAX);
        good = false;
    }

    good = good && read_rows(book, &sheet, file, orders, error);
    if (good && json_array_size(orders) == 0) {
        snprintf(error, DICTIONARY_ERROR_CHARS, _("%.200s has no orders below its headings"),
                 file);
        good = false;
    }

    sheet_free(&sheet);
    return good ? json_incref(orders) : NULL;
}

/* ---- rows of the code map ---- */

static json_t *
members_text(json_t *members)
{
    struct page page = {0};
    const char *item;
    json_t *unused;
    json_object_foreach(members, item, unused)
    {
        page_put(&page, "%s%s", page.size == 0 ? "" : "、", item);
    }
    json_t *text = json_stringn(page.bytes, page.size);
    free(page.bytes);
    return text;
}

/* Return an object that maps each test's name to its members.  If orders share a name, their
 * members are merged. */
static json_t *
members_by_name(const json_t *orders)
{
    json_t *by_name = json_object();
    JSON_EACH (order, orders) {
        const char *name = json_text(order, "name");
        if (json_has_text(order, "skipped")) {
            continue;
        }
        json_object_update(json_object_in(by_name, name), json_object_get(order, "members"));
    }
    return by_name;
}

static json_t *
meanings_of(const struct ordered_book *book, const json_t *orders)
{
    json_auto_t *tests = members_by_name(orders);
    json_t *meanings = json_object();
    JSON_EACH (order, orders) {
        const char *name = json_text(order, "name"), *code = json_text(order, "code");
        json_t *own = json_object_get(order, "members"), *all = json_object_get(tests, name);
        json_auto_t *meaning = NULL;
        if (json_has_text(order, "skipped") && (all != NULL || is_also_test(book, name))) {
            /* Skip only the code, so that a drug such as 叶酸 does not hide the test of that
             * name. */
            meaning = json_string("-");
        } else if (json_has_text(order, "skipped")) {
            json_set_text(meanings, name, "-");
        } else if (json_object_size(all) > 0) {
            json_object_set_new(meanings, name, members_text(all));
            meaning =
                json_object_size(own) > 0 && !json_equal(own, all) ? members_text(own) : NULL;
        } else if (treatment_kind(name) != NULL && !is_understood(book, name)) {
            /* Map the name to itself, because a name with a row is not taken for a
             * treatment. */
            json_set_text(meanings, name, name);
        }
        const char *means = meaning == NULL ? name : json_string_value(meaning);

        /* A code that two different orders share maps to itself, so it stays unknown. */
        const bool is_ambiguous =
            json_has_text(meanings, code) && !json_says(meanings, code, means);
        if (code[0] != '\0' && strcmp(code, name) != 0) {
            json_set_text(meanings, code, is_ambiguous ? code : means);
        }
    }
    return meanings;
}

json_t *
dictionary_rows(const struct ordered_book *book, const json_t *orders, const json_t *former,
                json_t *said)
{
    json_auto_t *now = meanings_of(book, orders);
    json_t *rows = json_object(), *meaning;
    const char *code;
    json_object_update_new(said, meanings_of(book, former));
    JSON_EACH (order, orders) {
        /* A name that has lost its members, or is a test now, means itself again. */
        const char *name = json_text(order, "name");
        if (json_has_text(said, name) && !json_has_text(now, name)) {
            json_set_text(now, name, name);
        }
    }

    json_object_foreach(now, code, meaning)
    {
        const char *present = codemap_order(ordered_map(book), text_view(code));
        const bool changed =
            json_has_text(said, code) && !json_equal(json_object_get(said, code), meaning);
        if (present == NULL || (changed && strcmp(present, json_string_value(meaning)) != 0)) {
            json_object_set(rows, code, meaning);
        }
    }

    json_object_update(said, now);
    return rows;
}

/* ---- what is left to ask ---- */

/* Ask about the unknown word of a name if it has one, and else about the name. */
static json_t *
question_about(const struct ordered_book *book, const char *unknown, json_t *by_text)
{
    char word[SPELLING_CHARS];
    const bool has_word = ordered_unknown_word(book, unknown, word);
    const char *text = has_word ? word : unknown;
    json_t *question = json_object_get(by_text, text);
    if (question == NULL) {
        question = json_pack("{s:s,s:[]}", has_word ? "word" : "name", text, "examples");
        json_object_set_new(by_text, text, question);
    }

    const char *at = has_word ? strstr(unknown, word) : NULL;
    if (at != NULL) {
        json_auto_t *rest =
            json_sprintf("%.*s%s", (int)(at - unknown), unknown, at + strlen(word));
        if (!is_understood(book, json_string_value(rest))) {
            json_set_flag(question, "needed", true);
        }
    }
    return question;
}

static void
add_question(const struct ordered_book *book, const json_t *order, const char *unknown,
             json_t *by_text, json_t *by_unknown)
{
    json_t *question = json_object_get(by_unknown, unknown);
    if (question == NULL) {
        question = question_about(book, unknown, by_text);
        json_object_set(by_unknown, unknown, question);
    }
    const char *text = json_text(question, json_has_text(question, "word") ? "word" : "name");
    json_t *examples = json_object_get(question, "examples");
    if (json_array_size(examples) < EXAMPLES_MAX && !json_says(order, "name", text)) {
        json_array_append(examples, json_object_get(order, "name"));
    }
    json_set_number(question, "orders", json_number(question, "orders") + 1);
    json_set_number(question, "uses",
                    json_number(question, "uses") + json_number(order, "uses"));
}

static int
compare_questions(const void *a, const void *b)
{
    const json_t *one = *(json_t *const *)a, *other = *(json_t *const *)b;
    const char *by = json_number(one, "uses") != json_number(other, "uses") ? "uses" : "orders";
    if (json_number(one, by) != json_number(other, by)) {
        return json_number(one, by) > json_number(other, by) ? -1 : 1;
    }
    return json_number(one, "place") < json_number(other, "place") ? -1 : 1;
}

static json_t *
sorted_questions(json_t *by_text)
{
    json_t **all = xcalloc(json_object_size(by_text) + 1, sizeof(json_t *));
    json_t *sorted = json_array(), *question;
    const char *text;
    size_t count = 0;
    json_object_foreach(by_text, text, question)
    {
        json_set_number(question, "place", count);
        all[count++] = question;
    }

    qsort(all, count, sizeof(json_t *), compare_questions);
    for (size_t i = 0; i < count; i++) {
        json_object_del(all[i], "place");
        json_array_append(sorted, all[i]);
    }

    free(all);
    return sorted;
}

/* Return a new reference to the list of items that an order stands for.  `by_meaning` caches
 * the lists, so codes with the same meaning share one. */
static json_t *
items_of(const struct ordered_book *book, const json_t *order, json_t *by_meaning)
{
    const struct codemap *map = ordered_map(book);
    const struct view code =
        text_view(json_text(order, json_has_text(order, "code") ? "code" : "name"));
    const bool is_own_code =
        !text_has(code, "|") && catalog_by_code(codemap_catalog(map), code) == NULL;
    /* A NULL meaning bypasses the cache. */
    const char *meaning = is_own_code ? codemap_order(map, code) : NULL;
    json_t *list = json_incref(json_object_get(by_meaning, meaning));
    if (list == NULL) {
        list = json_array();
        ordered_read(book, code, list);
        json_object_set(by_meaning, meaning, list);
    }
    return list;
}

/* Ask for the members of a panel that varies, and suggest those that are known. */
static void
ask_for_members(const struct ordered_book *book, const json_t *order, const json_t *list,
                json_t *by_text)
{
    const char *name = json_text(order, "name");
    json_auto_t *known = json_array();
    bool varies = false;
    JSON_EACH (one, list) {
        varies = varies || dictionary_lacks_members(book, one);
        json_array_append(known, json_object_get(one, "item"));
    }
    if (varies && ordered_are_known(book, list)) {
        json_object_update_missing_new(by_text, json_pack("{s:{s:s,s:[],s:O}}", name, "name",
                                                          name, "examples", "choices", known));
        add_question(book, order, name, by_text, by_text);
    }
}

/* List an unknown order under its category, unless that names tests or a department.  If its
 * name occurs in another category too, where it may be a test, list its code instead. */
static void
add_to_category(const json_t *order, json_t *classes, json_t *categories)
{
    const char *class = json_text(order, "class"), *name = json_text(order, "name");
    const char *key = json_says(classes, name, class) ? name : json_text(order, "code");
    if (class[0] != '\0' && key[0] != '\0' && !names_tests(class) &&
        !text_has_any(text_view(class), order_words("department"))) {
        json_set_flag(json_object_in(categories, class), key, true);
    }
}

/* Return an object that maps the name of each order that is not skipped to its category, or to
 * "" if it has several. */
static json_t *
classes_of(const json_t *orders)
{
    json_t *classes = json_object();
    JSON_EACH (order, orders) {
        const char *class = json_text(order, "class"), *name = json_text(order, "name");
        const bool differs =
            json_object_get(classes, name) != NULL && !json_says(classes, name, class);
        if (!json_has_text(order, "skipped")) {
            json_set_text(classes, name, differs ? "" : class);
        }
    }
    return classes;
}

json_t *
dictionary_survey(const struct ordered_book *book, const json_t *orders, const json_t *sent)
{
    json_auto_t *by_text = json_object(), *by_unknown = json_object(),
                *by_meaning = json_object();
    json_auto_t *classes = classes_of(orders);
    json_t *understood = json_array(), *skipped = json_array(), *categories = json_object();
    int open = 0;
    JSON_EACH (order, orders) {
        const char *name = json_text(order, "name");
        json_auto_t *list = items_of(book, order, by_meaning), *items = json_array();
        if (json_flag(json_array_get(list, 0), "no_test")) {
            json_array_append(skipped, json_array_get(orders, order_at));
            continue;
        }
        const bool has_members = json_object_size(json_object_get(order, "members")) > 0;
        JSON_EACH (one, list) {
            const char *item = json_text(one, "item");
            if (!ordered_is_open(book, one)) {
                json_array_append(items, json_object_get(one, "item"));
            } else if (has_members || json_says(order, "code", item)) {
                add_question(book, order, item, by_text, by_unknown);
            } else {
                add_question(book, order, name, by_text, by_unknown);
                break;
            }
        }
        if (json_array_size(items) == json_array_size(list)) {
            json_array_append_new(understood,
                                  json_pack("{s:s,s:O}", "name", name, "items", items));
            ask_for_members(book, order, list, by_text);
        } else {
            open++;
            if (json_array_size(items) == 0) {
                add_to_category(order, classes, categories);
            }
        }
    }

    JSON_EACH (order, sent) {
        json_auto_t *list = items_of(book, order, by_meaning);
        const char *said = json_text(json_array_get(list, 0), "said");
        if (json_object_get(by_text, said[0] != '\0' ? said : json_text(order, "name")) ==
            NULL) {
            ask_for_members(book, order, list, by_text);
        }
    }

    return json_pack("{s:i,s:i,s:o,s:o,s:o,s:o}", "orders", (int)json_array_size(orders),
                     "open", open, "understood", understood, "skipped", skipped, "questions",
                     sorted_questions(by_text), "categories", categories);
}
