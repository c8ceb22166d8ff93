#include "node/results/import/codes/order_items.h"

#include "node/core/table/fold.h"
#include "node/core/vocabulary/clinical_words.h"
#include "node/results/import/codes/matcher.h"
#include "node/results/import/codes/order_book.h"
#include "node/results/import/codes/order_words.h"
#include "node/results/import/specimen.h"

/* Code map rows nest at most three deep: from a code to a name, to its members, and to the
 * operator's answer for a member. */
enum { NAME_WORDS_MAX = 16, ROWS_DEEP_MAX = 3 };

struct reading {
    const struct ordered_book *book;
    bool local;                      /* Apply the rows of the hospital's code map. */
    const char *rows[ROWS_DEEP_MAX]; /* the meanings of the code map rows being expanded */
    size_t depth;
    struct view line;
    char specimen[40]; /* the specimen that another part of the line names, or "" */
    /* All parts share one specimen, so a test that the catalog has only for another specimen is
     * unknown. */
    bool is_one_draw;
};

/* ---- one name ---- */

static bool
has_item(const json_t *list, struct view code)
{
    JSON_EACH (one, list) {
        if (text_is(code, json_text(one, "item"))) {
            return true;
        }
    }

    return false;
}

static void
add_order(const struct ordered_panel *ordered_panel, json_t *list)
{
    const struct view title = {(const uint8_t *)ordered_panel->names,
                               strcspn(ordered_panel->names, "|")};
    bool panel = strchr(ordered_panel->items, ' ') != NULL;
    const bool may_repeat = panel && json_array_size(list) > 0;
    json_auto_t *name = panel ? json_stringn((const char *)title.bytes, title.count) : NULL;
    json_auto_t *beyond =
        ordered_panel->beyond[0] != '\0' ? json_string(ordered_panel->beyond) : NULL;
    for (struct view rest = text_view(ordered_panel->items); rest.count > 0;) {
        struct view code = order_take_part(&rest, " ");
        if (may_repeat && has_item(list, code)) {
            continue;
        }
        json_t *one = json_object();
        json_object_set_new_nocheck(one, "item",
                                    json_stringn((const char *)code.bytes, code.count));
        json_object_set_nocheck(one, "panel", name);
        json_object_set_nocheck(one, "beyond", beyond);
        json_array_append_new(list, one);
    }
}

static void
add_text(struct view text, json_t *list)
{
    json_array_append_new(
        list, json_pack("{s:o}", "item", json_stringn((const char *)text.bytes, text.count)));
}

static bool
add_meaning(struct order_meaning meaning, json_t *list)
{
    if (meaning.panel != NULL) {
        add_order(meaning.panel, list);
    } else if (meaning.item != NULL) {
        add_text(text_view(meaning.item->code), list);
    }
    return order_is_known(meaning);
}

static const char *
explain_word(const void *user, struct view word)
{
    const struct reading *order_reading = user;
    const struct codemap_sender nobody = {0};
    return order_reading->local ? codemap_word(ordered_map(order_reading->book), &nobody, word)
                                : NULL;
}

static struct examinations
examinations_in(const struct reading *order_reading, struct view text)
{
    char name[FOLD_BYTES_MAX];
    text_show(text.count < sizeof name ? text : text_view("?"), name, sizeof name);
    return examinations_read(&(struct examination_source){
        .name = name, .explain = explain_word, .user = order_reading});
}

/* Add the examinations of a name, if each has an item or comes along with one that has, and the
 * name lists nothing else. */
static bool
add_examinations(const struct reading *order_reading, struct view text, json_t *list)
{
    if (order_lists_other_than_examinations(order_reading->book, text)) {
        return false;
    }

    const struct examinations reading = examinations_in(order_reading, text);
    const struct examination_items found =
        suggest_examinations(codemap_names(ordered_map(order_reading->book)), &reading);
    uint32_t missing = found.missing;
    for (size_t i = 0; missing != 0 && i < reading.count * reading.count; i++) {
        const size_t at = i / reading.count, beside = i % reading.count;
        if ((found.missing >> beside & 1) == 0 &&
            examination_comes_along(&reading.at[at], &reading.at[beside])) {
            missing &= ~(UINT32_C(1) << at);
        }
    }

    for (size_t i = 0; missing == 0 && i < found.count; i++) {
        add_text(text_view(found.at[i]->code), list);
    }
    return missing == 0;
}

/* Return `order_reading` with the specimen that the text names, provided that it names exactly
 * one kind and that is not blood. */
static struct reading
in_specimen_of(struct reading order_reading, struct view text)
{
    const uint32_t kinds = specimen_of_name(text);
    if (kinds == 0 || kinds == SPECIMEN_BLOOD || (kinds & (kinds - 1)) != 0) {
        return order_reading;
    }
    order_reading.is_one_draw = true;
    snprintf(order_reading.specimen, sizeof order_reading.specimen, "%s", specimen_text(kinds));
    for (size_t at = text.count; at-- > 0;) {
        const size_t length = text_begins_any(view_from(text, at), order_words("specimen"));
        if (length > 0) {
            text_show((struct view){text.bytes + at, length}, order_reading.specimen,
                      sizeof order_reading.specimen);
        }
    }
    return order_reading;
}

/* Look a name up with the line's specimen as a prefix: in 粪便常规+转铁蛋白, the second part is
 * read as 粪便转铁蛋白 (stool transferrin). */
static struct order_meaning
find_in_specimen(const struct reading *order_reading, struct view text)
{
    char whole[SPELLING_CHARS + sizeof order_reading->specimen];
    text = order_name_in_line(text, order_reading->line);
    if (order_reading->specimen[0] == '\0' || text.count >= SPELLING_CHARS ||
        specimen_of_name(text) != 0) {
        return order_find(order_reading->book, text);
    }

    snprintf(whole, sizeof whole, "%s%.*s", order_reading->specimen, (int)text.count,
             (const char *)text.bytes);
    const struct order_meaning local = order_find(order_reading->book, text_view(whole));
    const struct order_meaning meaning = order_find(order_reading->book, text);
    const uint32_t kinds = specimen_of_text(text_view(order_reading->specimen));

    /* In 电解质+尿常规, the electrolyte panel may be of blood or of urine. */
    const bool may_be_blood =
        order_reading->is_one_draw && kinds == SPECIMEN_URINE && meaning.panel != NULL &&
        strchr(meaning.panel->items, ' ') != NULL &&
        !text_has_any(text_view(order_reading->specimen), order_words("time"));
    if (order_is_known(local) && !text_has_any(text, order_words("blood"))) {
        return may_be_blood ? (struct order_meaning){0} : local;
    }

    /* Nobody measures a panel of the blood in urine or stool, so 尿常规+肝功能 is two draws. */
    const bool fits = meaning.item != NULL ? specimen_fits(kinds, meaning.item->specimens)
                                           : (kinds & (SPECIMEN_URINE | SPECIMEN_STOOL)) != 0;
    const bool says_blood =
        text_begins(text, "血") && text_begins_any(text, "血红|血色|血管") == 0;
    return fits || says_blood || !order_reading->is_one_draw ? meaning
                                                             : (struct order_meaning){0};
}

/* ---- brackets ---- */

static size_t
count_common(const json_t *list, const json_t *other)
{
    size_t count = 0;
    JSON_EACH (one, list) {
        const char *code =
            json_is_string(one) ? json_string_value(one) : json_text(one, "item");
        count += has_item(other, text_view(code));
    }
    return count;
}

/* Add the names that a bracket lists, and return their number, or 0 if one is unknown. */
static size_t
add_listed(const struct reading *order_reading, struct view text, json_t *list)
{
    if (add_meaning(find_in_specimen(order_reading, text), list)) {
        return 1;
    }

    /* AST/ALT is a ratio if AST has been listed already, and otherwise two members. */
    const char *signs = "+|&|" ORDER_LIST_SIGNS "|及|和";
    if (!text_has_any(text, signs)) {
        signs = text_has(text, " ") ? " " : "/|.";
    }

    size_t count = 0;
    for (struct view rest = text; rest.count > 0;) {
        struct view part = order_take_part(&rest, signs), after = part;
        const struct view first = order_take_part(&after, "/");
        json_auto_t *dividend = json_array();
        if (after.count > 0 && add_meaning(find_in_specimen(order_reading, first), dividend) &&
            count_common(dividend, list) == 0) {
            rest = view_from(text, (size_t)(after.bytes - text.bytes));
            part = first;
        }
        struct rewording rewording = rewording_begin(part);
        while (rewording_next(&rewording) && !rewording.is_panel && !rewording.is_own) {
        }
        const bool is_remark =
            rewording.text[0] == '\0' && !rewording.is_panel && !rewording.is_own;
        const size_t added =
            is_remark || part.count == text.count ? 0 : add_listed(order_reading, part, list);
        if (!is_remark && added == 0) {
            return 0;
        }
        count += added;
    }
    return count;
}

/* Return whether `text` abbreviates the item's English name, as MYOGB does Myoglobin.  Three
 * letters are needed, because two may agree by chance; an element needs four, because CAI is
 * ionized calcium. */
static bool
shortens(struct view text, const struct catalog_item *item)
{
    const size_t letters_min = strlen(item->name) == strlen("钙") ? 4 : 3;
    struct folded letters, name;
    fold(text, &(size_t){0}, &letters);
    fold(text_view(item->name_en), &(size_t){0}, &name);
    size_t found = 0;
    for (size_t at = 0; at < name.count && found < letters.count; at++) {
        found += name.upper[at] == letters.upper[found];
    }
    return found == letters.count && found >= letters_min && letters.upper[0] == name.upper[0];
}

static bool
has_quantitative_form(const struct reading *order_reading, const json_t *list)
{
    JSON_EACH (one, list) {
        if (ordered_item(order_reading->book, one)->is_quantitative_form) {
            return true;
        }
    }

    return false;
}

/* Interpret a bracket in an order's name.  It may add tests, list the members, repeat the name,
 * or be more precise.  `outer` has the items of the name without the bracket, and `inner`
 * receives the bracket's.  Return the list that is meant, or NULL if that is unclear. */
static json_t *
weigh_note(const struct reading *order_reading, const struct order_note *note, json_t *outer,
           json_t *inner)
{
    const struct view rest = text_view(note->rest);
    const struct reading within = in_specimen_of(*order_reading, rest);
    struct view text = text_view(note->text);

    /* 肾功(无二氧化碳) leaves out a test that the built-in panel lacks anyway. */
    const size_t omitting = text_begins_any(text, order_words("omitting"));
    if (omitting > 0 && json_array_size(outer) > 1 &&
        !order_is_known(order_find(order_reading->book, text)) &&
        add_meaning(find_in_specimen(&within, view_from(text, omitting)), inner)) {
        return count_common(inner, outer) == 0 ? outer : NULL;
    }

    const size_t adding = text_begins_any(text, order_words("adding"));
    const size_t example = text_ends_any(text, "等|法");
    text = (struct view){text.bytes + adding, text.count - adding - example};
    const size_t parts = add_listed(&within, text, inner);
    const size_t outers = json_array_size(outer), inners = json_array_size(inner);
    const size_t common = count_common(inner, outer);
    if (parts == 0 && outers == 1 && adding == 0 && !note->is_list) {
        return shortens(text, ordered_item(order_reading->book, json_array_get(outer, 0)))
                   ? outer
                   : NULL;
    }
    if (parts == 0 || (adding > 0 && (outers == 0 || example > 0))) {
        return NULL;
    }
    if (adding > 0) {
        (void)add_listed(&within, text, outer);
        return outer;
    }
    if ((parts > 1 || note->is_list) && text_ends_any(text_view(note->text), "等") == 0) {
        json_auto_t *kin = order_kin(order_reading->book, rest);
        /* In 肝炎(IgG、IgM), the heading names the antigen, so the bracket does not mean total
         * IgG and IgM. */
        const bool names_antigen = text_begins_any(text, order_words("antibody")) > 0;
        const bool is_heading =
            count_common(kin, inner) > 0 ||
            (!names_antigen && text_is_made_of(rest, order_words("heading")));
        const bool is_related = outers > 0 ? common > 0 : is_heading;

        /* A count may leave out calculated members, but a list that is too short is partial. */
        const bool is_whole = order_count(rest) <= inners && !rewording_of_line(text).is_elided;
        if (!is_related || !is_whole) {
            return NULL;
        }

        /* The members of 乙肝五项定量 are quantitative, although their names do not say so. */
        return outers == inners && has_quantitative_form(order_reading, outer) ? outer : inner;
    }
    if (outers == 0) {
        return order_says_no_more(order_reading->book, rest, find_in_specimen(&within, text))
                   ? inner
                   : NULL;
    }

    const bool is_fixed = inners > 1 && text_has_any(rest, order_words("fixed"));
    if (common == inners && (outers == inners || is_fixed || example > 0)) {
        return outer;
    }

    /* The bracket wins if it selects members, as in 肌钙蛋白(cTnI) or 电解质(钾钠氯), or adds
     * some, as in 血常规(血常规五分类). */
    const bool chooses = common == inners && (inners > 1 || outers == 2);
    const bool widens = outers > 1 && common == outers;
    return chooses || widens ? inner : NULL;
}

static bool
add_annotated(const struct reading *order_reading, struct view text,
              bool (*note_at)(struct view, size_t, struct order_note *), json_t *list)
{
    struct order_note note;
    for (size_t i = 0; note_at(text, i, &note); i++) {
        json_auto_t *outer = json_array(), *inner = json_array();
        const char *explained = explain_word(order_reading, text_view(note.text));
        const bool has_outer =
            add_meaning(find_in_specimen(order_reading, text_view(note.rest)), outer);
        const bool is_ignored =
            has_outer && explained != NULL && strcmp(explained, "ignore") == 0;
        json_t *meant = is_ignored ? outer : weigh_note(order_reading, &note, outer, inner);
        if (meant != NULL) {
            json_array_extend(list, meant);
            return true;
        }
    }
    return false;
}

/* ---- codes of the hospital ---- */

static void read_text(const struct reading *order_reading, struct view text, json_t *list);

/* Return the code map's meaning for an order, or NULL.  A row is not expanded recursively
 * within itself.  Inside a row's meaning, a known abbreviation such as TP is read as a test and
 * not as a hospital code. */
static const char *
row_of(const struct reading *order_reading, struct view code)
{
    const char *meaning = order_reading->local && order_reading->depth < ROWS_DEEP_MAX
                              ? codemap_order(ordered_map(order_reading->book), code)
                              : NULL;
    for (size_t i = 0; meaning != NULL && i < order_reading->depth; i++) {
        if (order_reading->rows[i] == meaning ||
            (code.bytes[0] < 0x80 && code.count <= 4 &&
             order_is_known(order_find(order_reading->book, code)))) {
            return NULL;
        }
    }
    return meaning;
}

static void
add_row(const struct reading *order_reading, struct view text, const char *meaning,
        json_t *list)
{
    json_auto_t *read = json_array();
    if (strcmp(meaning, "-") == 0) {
        add_text(text, list);
        json_set_flag(json_array_get(list, json_array_size(list) - 1), "no_test", true);
        return;
    }

    struct reading within = {
        .book = order_reading->book, .local = true, .depth = order_reading->depth + 1};
    memcpy(within.rows, order_reading->rows, sizeof within.rows);
    within.rows[order_reading->depth] = meaning;
    read_text(&within, text_view(meaning), read);
    json_auto_t *said = json_string(meaning);
    JSON_EACH (one, read) {
        json_object_set(one, "said", said);

        /* A fee among a panel's members is left out. */
        if (!json_flag(one, "no_test") || !text_has_any(text_view(meaning), "LAB.")) {
            json_array_append(list, one);
        }
    }
}

/* Give the items from `first` on the words that ordered them, if those may state more than the
 * item does.  The meaning of a code map's row has already given its words to an examination. */
static void
keep_words(struct view text, bool is_mapped, size_t first, json_t *list)
{
    for (size_t i = first; i < json_array_size(list); i++) {
        json_t *one = json_array_get(list, i);
        const bool may_state = text_begins(text_view(json_text(one, "item")), "LAB.")
                                   ? text_has_any(text, vocabulary_fasting) ||
                                         text_has_any(text, vocabulary_before_load)
                                   : !is_mapped;
        if (may_state && !text_is(text, json_text(one, "item"))) {
            json_object_set_new(one, "words",
                                json_stringn((const char *)text.bytes, text.count));
        }
    }
}

/* Add the items that this code or name orders, and return false if it is unknown.  Try the
 * hospital's order codes first, then the catalog's names, then the hospital's result codes. */
static bool
add_named(const struct reading *order_reading, struct view text, json_t *list)
{
    const struct codemap *map = ordered_map(order_reading->book);
    const uint8_t *bar = text.count == 0 ? NULL : memchr(text.bytes, '|', text.count);
    struct view system = {text.bytes, bar == NULL ? 0 : (size_t)(bar - text.bytes)};
    struct view code = bar == NULL ? text : view_from(text, system.count + 1);
    struct order_meaning order_meaning = {.item = catalog_by_code(codemap_catalog(map), text)};
    const char *meaning =
        order_meaning.item == NULL && code.count > 0 ? row_of(order_reading, code) : NULL;
    const size_t first = json_array_size(list);
    if (meaning != NULL) {
        add_row(order_reading, text, meaning, list);
        keep_words(text, true, first, list);
        return true;
    }

    order_meaning.item = order_meaning.item != NULL
                             ? order_meaning.item
                             : catalog_by_loinc(codemap_catalog(map), text);

    /* Keep a LOINC code as given, because answers echo it. */
    if (order_meaning.item != NULL && text_is(text, order_meaning.item->loinc)) {
        add_text(text, list);
        return true;
    }

    if (order_meaning.item == NULL && bar == NULL) {
        order_meaning = find_in_specimen(order_reading, text);
    }
    if (!order_is_known(order_meaning) && order_reading->local && order_reading->depth == 0 &&
        !order_reading->is_one_draw) {
        order_meaning.item = codemap_agreed(map, system, code);
    }

    const bool is_known =
        add_meaning(order_meaning, list) || add_examinations(order_reading, text, list) ||
        (bar == NULL && add_annotated(order_reading, text, order_note_at, list)) ||
        (bar == NULL && add_annotated(order_reading, text, order_list_at, list));
    keep_words(text, false, first, list);
    return is_known;
}

/* ---- several at once ---- */

/* Return whether the two items of a list have a ratio, which a slash between them may mean. */
static bool
have_ratio(const json_t *list)
{
    char pair[SPELLING_CHARS];
    snprintf(pair, sizeof pair, "%s/%s", json_text(json_array_get(list, 0), "item"),
             json_text(json_array_get(list, 1), "item"));
    return json_array_size(list) == 2 && text_is_any(text_view(pair), order_words("ratio"));
}

/* Add a sum such as "血常规+CRP", but only if all its parts are known, since 平扫+增强 is one
 * examination.  A slash that may mean a ratio makes no sum. */
static bool
add_sum(const struct reading *order_reading, struct view text, json_t *list)
{
    const struct reading within = in_specimen_of(*order_reading, text);
    json_auto_t *parts = json_array();
    size_t count = 0;
    for (struct view rest = text; rest.count > 0; count++) {
        const struct view part = order_take_part(&rest, ORDER_SUM_SIGNS);
        if (part.count == text.count || !add_named(&within, part, parts)) {
            return false;
        }
    }
    const bool may_be_ratio = count > 1 && text_has(text, "/") && have_ratio(parts);
    return count > 1 && !may_be_ratio && json_array_extend(list, parts) == 0;
}

/* The text from the beginning of `first` to the end of `last`. */
static struct view
run_of(struct view first, struct view last)
{
    return (struct view){first.bytes, (size_t)(last.bytes + last.count - first.bytes)};
}

/* Add the longest run of words at the start of *rest that is a known order, and advance *rest.
 * Return false if there is none. */
static bool
add_longest(const struct reading *order_reading, struct view *rest, json_t *list)
{
    struct view words[NAME_WORDS_MAX], after[NAME_WORDS_MAX], text = *rest;
    size_t count = 0;
    while (text.count > 0 && count < NAME_WORDS_MAX) {
        words[count] = order_take_part(&text, ORDER_BLANKS);
        after[count] = text;
        count += words[count].count > 0;
    }

    json_auto_t *found = json_array();
    for (; count > 0; count--) {
        struct view run = run_of(words[0], words[count - 1]);
        if (add_named(order_reading, run, found) || add_sum(order_reading, run, found)) {
            json_array_extend(list, found);
            *rest = after[count - 1];
            return true;
        }
    }
    return false;
}

/* Is the text ASCII, with three consecutive lower-case letters?  Such a phrase ("vitamin D") is
 * one name, while "ESR BNP" and "心电图 血沉" are two. */
static bool
is_english_phrase(struct view text)
{
    size_t lower = 0;
    for (size_t i = 0; i < text.count && lower < 3; i++) {
        lower = text.bytes[i] >= 'a' && text.bytes[i] <= 'z' ? lower + 1 : 0;
    }

    return lower == 3 && text_is_ascii(text);
}

/* Add orders separated by spaces, such as "钾 钠 氯" or "头颅 CT 血常规".  The longest known
 * run of words wins, and any other word becomes an unknown item. */
static void
add_words(const struct reading *order_reading, struct view rest, json_t *list)
{
    struct view unknown = {NULL, 0}; /* the last element of the list, if that is unknown */
    while (rest.count > 0) {
        /* 柯萨奇病毒 IgG is one unknown test, and orders no total IgG. */
        const bool completes_name =
            unknown.count > 0 && text_begins_any(text_trim(rest), order_words("antibody")) > 0;
        if (!completes_name && add_longest(order_reading, &rest, list)) {
            unknown.count = 0;
            continue;
        }
        struct view word = order_take_part(&rest, ORDER_BLANKS);
        if (word.count == 0) {
            continue;
        }
        if (completes_name || (unknown.count > 0 && is_english_phrase(run_of(unknown, word)))) {
            json_array_remove(list, json_array_size(list) - 1);
            word = run_of(unknown, word);
        }
        unknown = word;
        add_text(word, list);
    }
}

/* Cut the next part off a list.  In 胸部、上腹部CT平扫 a region stays with its method. */
static struct view
take_listed(const struct reading *order_reading, struct view *rest)
{
    struct view part = order_take_part(rest, ORDER_LIST_SIGNS);
    while (part.count > 0 && rest->count > 0) {
        const struct examinations so_far = examinations_in(order_reading, part);
        const struct examination *last = &so_far.at[so_far.count - 1];
        struct view after = *rest;
        const struct view longer = run_of(part, order_take_part(&after, ORDER_LIST_SIGNS));
        if (last->doubtful || last->region == 0 ||
            examination_is_one_modality(last->modalities) ||
            examinations_in(order_reading, longer).unknown[0] != '\0') {
            break;
        }
        part = longer;
        *rest = after;
    }
    return part;
}

static void
add_parts(const struct reading *order_reading, struct view text, json_t *list)
{
    if (!text_has_any(text, ORDER_LIST_SIGNS "|" ORDER_SUM_SIGNS "|" ORDER_BLANKS)) {
        return;
    }

    /* The first test's specimen carries over, so 尿钾、钠、氯 are all urine tests; a panel's
     * does not.  After a test of a puncture fluid, no test is taken for a blood test. */
    struct view others = text;
    const struct view first = order_take_part(&others, ORDER_LIST_SIGNS "|" ORDER_BLANKS);
    struct reading within = in_specimen_of(*order_reading, first);
    within.is_one_draw = (specimen_of_name(first) & (SPECIMEN_CSF | SPECIMEN_FLUID)) != 0;
    if (within.specimen[0] != '\0' && order_find(order_reading->book, first).item != NULL) {
        order_reading = &within;
    }

    for (struct view rest = text; rest.count > 0;) {
        add_words(order_reading, take_listed(order_reading, &rest), list);
    }
}

/* Append the items of one order line.  A line with omitted words is expanded first, because
 * word by word 游离T3+T4 (free T3+T4) would order total T4. */
static void
read_text(const struct reading *order_reading, struct view text, json_t *list)
{
    text = text_trim(text);
    struct reading of_line = *order_reading;
    of_line.line = text;
    order_reading = &of_line;
    if (add_named(order_reading, text, list)) {
        return;
    }

    json_auto_t *parts = json_array(), *spelled = json_array();
    const struct rewording rewording = rewording_of_line(text);
    if (!rewording.is_elided) {
        add_parts(order_reading, text, parts);
    }
    if (rewording.text[0] != '\0' && !ordered_are_known(order_reading->book, parts) &&
        !add_named(order_reading, text_view(rewording.text), spelled)) {
        add_parts(order_reading, text_view(rewording.text), spelled);
    }

    /* An unknown English word may qualify a known one, as in "Platelet function". */
    JSON_EACH (one, parts) {
        if (is_english_phrase(text) && is_english_phrase(text_view(json_text(one, "item")))) {
            json_array_clear(parts);
        }
    }

    /* Keep the unknown text, because an empty list would ask for all results. */
    if (json_array_size(parts) == 0) {
        add_text(text, parts);
    }
    json_array_extend(list, ordered_are_known(order_reading->book, spelled) ? spelled : parts);
}

void
ordered_read(const struct ordered_book *book, struct view text, json_t *list)
{
    read_text(&(struct reading){.book = book, .local = true}, text, list);
}

void
ordered_read_names(const struct ordered_book *book, struct view text, json_t *list)
{
    read_text(&(struct reading){.book = book}, text, list);
}

/* The panel resolves ambiguous member names: PCT in a blood count is not procalcitonin. */
void
ordered_read_members(const struct ordered_book *book, const char *panel, struct view text,
                     json_t *list)
{
    char line[4 * SPELLING_CHARS];
    snprintf(line, sizeof line, "%s(%.*s)", panel, (int)text.count, text.bytes);
    const struct reading order_reading = in_specimen_of(
        (struct reading){.book = book, .line = text_view(line)}, text_view(panel));
    const bool is_sum =
        !text_has_any(text, ORDER_LIST_SIGNS) && !order_is_known(order_find(book, text));
    while (text.count > 0) {
        char name[SPELLING_CHARS];
        const struct view part = order_take_part(&text, is_sum ? "+|＋" : ORDER_LIST_SIGNS);
        text_show(order_name_in_line(part, order_reading.line), name, sizeof name);
        const struct match_query query = {.name = name, .panel = panel, .kind = "laboratory"};
        const struct catalog_item *item =
            order_reading.is_one_draw ? NULL
                                      : match_item(codemap_names(ordered_map(book)), &query);
        if (part.count > 0 && !add_meaning((struct order_meaning){.item = item}, list) &&
            !add_named(&order_reading, part, list) && !add_sum(&order_reading, part, list)) {
            add_text(part, list);
        }
    }
}

bool
ordered_unknown_word(const struct ordered_book *book, const char *name,
                     char word[SPELLING_CHARS])
{
    const struct reading order_reading = {.book = book, .local = true};
    struct order_note note;
    for (size_t i = 0; order_note_at(text_view(name), i, &note); i++) {
        /* Do not offer a time, specimen or test as a word, because it applies to this name
         * alone. */
        const struct view text = text_view(note.text);
        const struct order_meaning meaning = order_find(book, text_view(note.rest));
        const bool is_laboratory =
            meaning.panel != NULL ||
            (meaning.item != NULL && strcmp(meaning.item->kind, "laboratory") == 0);
        if (is_laboratory && !text_has_any(text, order_words("time")) &&
            specimen_of_text(text) == 0 && explain_word(&order_reading, text) == NULL &&
            !order_is_known(order_find(book, text))) {
            memcpy(word, note.text, SPELLING_CHARS);
            return true;
        }
    }

    const struct examinations reading = examinations_in(&order_reading, text_view(name));
    snprintf(word, SPELLING_CHARS, "%s", reading.unknown);
    return word[0] != '\0' && !text_has_any(text_view(name), order_words("laboratory")) &&
           examination_is_one_modality(reading.at[0].modalities);
}

bool
ordered_are_known(const struct ordered_book *book, const json_t *list)
{
    JSON_EACH (one, list) {
        if (ordered_item(book, one) == NULL) {
            return false;
        }
    }
    return json_array_size(list) > 0;
}

bool
ordered_is_open(const struct ordered_book *book, const json_t *one)
{
    return ordered_item(book, one) == NULL && !json_flag(one, "no_test") &&
           modality_prefix(json_text(one, "item")) == NULL;
}

const struct catalog_item *
ordered_item(const struct ordered_book *book, const json_t *one)
{
    const struct catalog *catalog = codemap_catalog(ordered_map(book));
    struct view code = text_view(json_text(one, "item"));
    const struct catalog_item *item = catalog_by_code(catalog, code);
    return item != NULL ? item : catalog_by_loinc(catalog, code);
}

bool
ordered_is_local(const struct ordered_book *book, struct view system, struct view code)
{
    const char *ordered = codemap_order(ordered_map(book), code);
    return ordered != NULL ? strcmp(ordered, "-") != 0
                           : codemap_agreed(ordered_map(book), system, code) != NULL;
}
