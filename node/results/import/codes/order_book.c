#include "node/results/import/codes/order_book.h"

#include "node/core/table/fold.h"
#include "node/results/import/codes/matcher.h"
#include "node/results/import/codes/order_words.h"
#include "node/results/import/specimen.h"
#include "proto/encoding/csv.h"
#include "proto/report.h"

enum { ORDERS_MAX = 1000, ORDER_BYTES_MAX = 1024 * 1024 };
/* Writing a count in Chinese numerals lengthens a key: 99项 grows from 5 bytes to 12. */
enum { KEY_CHARS = 3 * FOLD_BYTES_MAX };

/* One row of orders.csv. */
struct order {
    struct ordered_panel row;
    const char *keys; /* the row's names as panel_key folds them, separated by "|" */
};

struct ordered_book {
    struct codemap *map;
    struct report_arena *arena;
    size_t count;
    struct order orders[ORDERS_MAX];
};

struct view
order_take_part(struct view *rest, const char *ends)
{
    size_t at = 0, skip = 0, depth = 0;
    for (; at < rest->count; at++) {
        const struct view here = view_from(*rest, at);
        if (text_begins_any(here, "(|（|{") > 0 && text_has_any(here, ")|）|}")) {
            depth++;
        } else if (depth > 0) {
            depth -= text_begins_any(here, ")|）|}") > 0;
        } else if ((skip = text_begins_any(here, ends)) > 0) {
            break;
        }
    }
    const struct view part = {rest->bytes, at};
    *rest = view_from(*rest, at + skip);
    return text_trim(part);
}

/* Write a number below 100 in Chinese numerals, and return their length. */
static size_t
write_numeral(uint32_t number, char *out, size_t room)
{
    static const char *const numerals[] = {"",   "一", "二", "三", "四",
                                           "五", "六", "七", "八", "九"};
    static const char *const tens[] = {"",     "十",   "二十", "三十", "四十",
                                       "五十", "六十", "七十", "八十", "九十"};
    return (size_t)snprintf(out, room, "%s%s", tens[number / 10], numerals[number % 10]);
}

/* Fold a panel's name, and write its count as a numeral: 肾功能3项 becomes 肾功能三项.
 * The result is empty if the name is too long. */
static struct view
panel_key(struct view name, char key[KEY_CHARS])
{
    struct folded folded;
    size_t at = 0, used = 0;
    fold(name, &at, &folded);
    for (size_t i = 0; at == name.count && i < folded.count; i++) {
        const struct view rest = {folded.upper + i, folded.count - i};
        const size_t digits = rest.count > 2 && rest.bytes[1] < 0x80 ? 2 : 1;
        uint32_t number = 2;
        const bool is_two = text_begins(rest, "两项");
        if (is_two || (text_to_u32((struct view){rest.bytes, digits}, &number) &&
                       text_begins(view_from(rest, digits), "项"))) {
            used += write_numeral(number, key + used, KEY_CHARS - used);
            i += (is_two ? strlen("两") : digits) - 1;
        } else {
            key[used++] = (char)folded.upper[i];
        }
    }
    return (struct view){(const uint8_t *)key, used};
}

static enum status
take_order(void *user, const struct csv_row *row)
{
    struct ordered_book *book = user;
    if (row->line == 1) {
        return row->count == 3 ? STATUS_OK : STATUS_MALFORMED;
    }
    if (book->count == ORDERS_MAX || row->count < 2) {
        return STATUS_MALFORMED;
    }
    char keys[KEY_CHARS];
    book->orders[book->count].keys = report_text(book->arena, panel_key(row->cells[0], keys));
    book->orders[book->count++].row = (struct ordered_panel){
        .names = report_text(book->arena, row->cells[0]),
        .items = report_text(book->arena, row->cells[1]),
        .beyond = report_text(book->arena, row->count > 2 ? row->cells[2] : text_view(""))};
    return STATUS_OK;
}

enum status
ordered_open(struct view catalog, struct view names, struct view orders,
             struct ordered_book **out)
{
    struct csv_error error;
    struct ordered_book *book = xcalloc(1, sizeof *book);
    *out = book;
    enum status st = codemap_new(catalog, names, &book->map);
    book->arena = report_arena_new(ORDER_BYTES_MAX);
    THEN(st, csv_read(orders, ',', take_order, book, &error));
    if (st != STATUS_OK) {
        ordered_close(book);
        *out = NULL;
    }
    return st;
}

void
ordered_close(struct ordered_book *book)
{
    if (book != NULL) {
        codemap_free(book->map);
        report_arena_free(book->arena);
    }
    free(book);
}

/* ---- one name ---- */

bool
order_is_known(struct order_meaning meaning)
{
    return meaning.panel != NULL || meaning.item != NULL;
}

/* Return the item codes of a known meaning, separated by spaces. */
static const char *
items_of(struct order_meaning meaning)
{
    return meaning.panel != NULL ? meaning.panel->items : meaning.item->code;
}

static const struct ordered_panel *
panel_named(const struct ordered_book *book, struct view text)
{
    char room[KEY_CHARS];
    const struct view key = panel_key(text, room);
    room[key.count] = '\0';
    for (size_t i = 0; key.count > 0 && i < book->count; i++) {
        if (strstr(book->orders[i].keys, room) != NULL &&
            text_is_any(key, book->orders[i].keys)) {
            return &book->orders[i].row;
        }
    }
    return NULL;
}

static struct order_meaning
find_exact(const struct ordered_book *book, struct view text)
{
    struct order_meaning meaning = {.panel = panel_named(book, text)};
    if (meaning.panel == NULL) {
        meaning.item = suggest_named(codemap_names(book->map), text, 0);
    }
    return meaning;
}

/* Are both meanings known, with the same list of items? */
static bool
is_same(struct order_meaning a, struct order_meaning b)
{
    return order_is_known(a) && order_is_known(b) && strcmp(items_of(a), items_of(b)) == 0;
}

/* ---- names of price lists ---- */

/* Return whether the words that were removed to get this spelling are compatible with the
 * panel. */
static bool
allows(const struct ordered_book *book, struct order_meaning meaning,
       const struct spelling *spelling)
{
    uint32_t harmless = STATED_METHOD | STATED_STRIP | STATED_PCR;
    if (!text_has_any(text_view(meaning.panel->names), "尿|便|液常规|水|带|培养")) {
        harmless |= STATED_SERUM | STATED_WHOLE_BLOOD | STATED_BLOOD;
        harmless |= text_has_any(text_view(meaning.panel->items), test_words("timed"))
                        ? 0
                        : STATED_HOURS;
    }
    if (strstr(meaning.panel->items, ".ABS") == NULL ||
        strstr(meaning.panel->items, "LAB.WBC") != NULL) {
        harmless |= STATED_HASH;
    }

    bool next_order = spelling->alias[0] == ' ';
    return !next_order && (spelling->stated & ~harmless) == 0 &&
           (spelling->alias[0] == '\0' ||
            is_same(meaning, find_exact(book, text_view(spelling->alias))));
}

/* Try the spellings of a name, closest first.  Return a panel if one matches before any item
 * does, and otherwise the matcher's choice. */
static struct order_meaning
find_spelled(const struct ordered_book *book, struct view text)
{
    struct spellings all;
    struct order_meaning meaning = {0};

    /* 血常规 CRP is two orders (blood count and CRP), and must not be split as 血 + 常规CRP. */
    const bool has_cbc = text_has(text, "血常规");
    spellings_begin(&all, text);
    for (const struct spelling *one;
         meaning.item == NULL && (one = spellings_next(&all)) != NULL;) {
        meaning = find_exact(book, text_view(one->text));
        const bool splits_word = has_cbc && text_begins(text_view(one->text), "常规");
        if (meaning.panel != NULL && !splits_word && allows(book, meaning, one)) {
            return meaning;
        }
    }

    const struct match_query query = {.name = !all.count || has_cbc ? "" : all.list[0].text};
    return (struct order_meaning){.item = match_item(codemap_names(book->map), &query)};
}

/* Is the text a list of two or more known orders, separated by blanks and all different from
 * `whole`?  Name matching ignores spaces, but "AST ALT" orders two enzymes and not their
 * ratio. */
static bool
is_list_of_others(const struct ordered_book *book, struct view text, struct order_meaning whole)
{
    size_t count = 0;
    while (text.count > 0) {
        struct view word = order_take_part(&text, ORDER_BLANKS);
        struct order_meaning meaning = find_exact(book, word);
        if (word.count > 0 && (!order_is_known(meaning) || is_same(meaning, whole))) {
            return false;
        }
        count += word.count > 0;
    }
    return count > 1;
}

bool
order_lists_other_than_examinations(const struct ordered_book *book, struct view text)
{
    for (struct view rest = text; rest.count > 0;) {
        const struct view part =
            order_take_part(&rest, ORDER_BLANKS "|" ORDER_LIST_SIGNS "|" ORDER_SUM_SIGNS);
        const struct candidates named = suggest_candidates(codemap_names(book->map), part, 0);
        const bool is_test = named.count > 0 && strcmp(named.items[0]->kind, "laboratory") == 0;
        const bool is_modality = text_is_any(part, "CT|MR|DR");
        if (text_is_decimal(part) || (is_test && !is_modality)) {
            return true;
        }
    }
    return false;
}

static struct order_meaning
find_name(const struct ordered_book *book, struct view text)
{
    struct order_meaning meaning = find_spelled(book, text);
    if (meaning.item != NULL && strcmp(meaning.item->kind, "imaging") == 0 &&
        !order_is_known(find_exact(book, text)) &&
        order_lists_other_than_examinations(book, text)) {
        return (struct order_meaning){0};
    }

    /* Prefer a panel with the item's name: an order of 血栓弹力图(TEG) means the panel, while
     * the item is for reports sent as one result. */
    const struct ordered_panel *panel =
        meaning.item == NULL ? NULL : panel_named(book, text_view(meaning.item->name));
    if (panel != NULL && strchr(panel->items, ' ') != NULL) {
        return (struct order_meaning){.panel = panel};
    }

    return meaning.item != NULL && is_list_of_others(book, text, meaning)
               ? (struct order_meaning){0}
               : meaning;
}

/* ---- names with further words ---- */

/* Write the key of a name without its count, and return the count or 0. */
static uint32_t
take_count(struct view name, char stem[KEY_CHARS])
{
    const struct view key = panel_key(name, stem);
    stem[key.count] = '\0';
    for (uint32_t n = text_has(key, "项") ? 99 : 0; n > 0; n--) {
        char word[16];
        memcpy(word + write_numeral(n, word, sizeof word), "项", sizeof "项");
        char *at = strstr(stem, word);
        if (at != NULL) {
            memmove(at, at + strlen(word), strlen(at + strlen(word)) + 1);
            return n;
        }
    }
    return 0;
}

uint32_t
order_count(struct view name)
{
    char stem[KEY_CHARS];
    return take_count(name, stem);
}

/* Is `meaning` a laboratory or pathology order that holds despite the words that `rewording`
 * removed? 肝功能(健康证) may be a hospital's own choice of tests, whereas 血脂四项(职业) is a
 * fixed panel. */
static bool
survives(struct order_meaning meaning, const struct rewording *rewording)
{
    if (!order_is_known(meaning) ||
        text_begins_any(text_view(items_of(meaning)), "LAB.|PATH.") == 0) {
        return false;
    }
    if (strchr(items_of(meaning), ' ') == NULL) {
        return !rewording->is_panel;
    }
    const bool varies_anyway =
        meaning.panel != NULL && strstr(meaning.panel->beyond, "其余项目") != NULL;
    return !rewording->is_own || varies_anyway ||
           text_has_any(text_view(rewording->text), order_words("fixed"));
}

struct order_meaning
order_find(const struct ordered_book *book, struct view name)
{
    const struct order_meaning meaning = find_name(book, name);
    struct rewording rewording = rewording_begin(name);
    for (bool is_open = !order_is_known(meaning); is_open;
         is_open = rewording_next(&rewording)) {
        struct order_meaning next = text_is(name, rewording.text)
                                        ? meaning
                                        : find_name(book, text_view(rewording.text));
        if (survives(next, &rewording)) {
            return next;
        }
    }
    return meaning;
}

/* Write what is left of a name without its count and the words that say nothing. */
static void
write_stem(struct view name, char stem[KEY_CHARS])
{
    struct rewording rewording = rewording_begin(name);
    while (rewording_next(&rewording)) {
    }
    (void)take_count(text_view(rewording.text), stem);
}

json_t *
order_kin(const struct ordered_book *book, struct view name)
{
    char stem[KEY_CHARS];
    json_auto_t *seen = json_object();
    json_t *codes = json_array();
    write_stem(name, stem);
    for (size_t i = 0; strlen(stem) >= strlen("血脂") && i < book->count; i++) {
        const char *keys = book->orders[i].keys, *at = strstr(keys, stem);
        const bool begins = at != NULL && (at == keys || at[-1] == '|');
        struct view rest = text_view(begins ? book->orders[i].row.items : "");
        while (rest.count > 0) {
            const char *code =
                catalog_by_code(codemap_catalog(book->map), order_take_part(&rest, " "))->code;
            if (!json_flag(seen, code)) {
                json_set_flag(seen, code, true);
                json_array_append_new(codes, json_string(code));
            }
        }
    }
    return codes;
}

static bool
has_character(const struct ordered_book *book, struct order_meaning meaning,
              const char *character)
{
    struct catalog_name name;
    for (size_t i = 0; meaning.item != NULL && suggest_next_name_of(codemap_names(book->map),
                                                                    meaning.item, &i, &name);) {
        if (name.match == MATCH_NAME && strstr(name.text, character) != NULL) {
            return true;
        }
    }
    return meaning.panel != NULL && strstr(meaning.panel->names, character) != NULL;
}

bool
order_says_no_more(const struct ordered_book *book, struct view name,
                   struct order_meaning meaning)
{
    char stem[KEY_CHARS];
    write_stem(name, stem);
    const struct view text = text_view(stem);

    /* A number may be a time or a hospital's variant, unless the panel is always the same. */
    const bool is_fixed = meaning.panel != NULL &&
                          text_has_any(text_view(meaning.panel->names), "两对半|分类|尿常规");
    uint32_t point;
    for (size_t at = 0, n; at < text.count; at += n) {
        char character[5] = "";
        n = text_next(text, at, &point);
        memcpy(character, stem + at, n);
        const bool is_number = is_fixed && point >= '0' && point <= '9';
        if (!is_number && (n <= 1 || !has_character(book, meaning, character))) {
            return false;
        }
    }
    return order_count(name) == 0;
}

json_t *
ordered_choices(const struct ordered_book *book, const char *name)
{
    enum { CHOICES_MAX = 28 };
    struct view stem = text_view(name);
    if ((specimen_of_name(stem) & ~(uint32_t)SPECIMEN_BLOOD) == 0) {
        /* Drop the bracket.  It is kept only if the name states a specimen other than blood. */
        stem.count = strcspn(name, "(");
    }
    json_t *codes = order_kin(book, stem);
    while (json_array_size(codes) > CHOICES_MAX) {
        json_array_remove(codes, CHOICES_MAX);
    }
    return codes;
}

struct codemap *
ordered_map(const struct ordered_book *book)
{
    return book->map;
}

const struct ordered_panel *
ordered_panel_at(const struct ordered_book *book, size_t index)
{
    return index < book->count ? &book->orders[index].row : NULL;
}
