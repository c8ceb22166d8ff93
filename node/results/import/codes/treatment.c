#include "node/results/import/codes/treatment.h"

#include <ctype.h>

#include "node/results/import/codes/memo.h"
#include "node/results/import/codes/order_book.h"
#include "node/results/import/codes/order_words.h"

/* Return the offset of the dosage directions that end a text such as 维生素B1 10mg tid, or the
 * text's length if there are none. */
static size_t
dose_at(struct view text)
{
    size_t at = 0;
    while (at < text.count &&
           !(isdigit(text.bytes[at]) &&
             text_is_made_of(view_from(text, at), order_words("direction")))) {
        at++;
    }
    return at;
}

const char *
treatment_kind(const char *name)
{
    const struct rewording narrow = rewording_begin(text_view(name));
    struct view head = {(const uint8_t *)narrow.text, strcspn(narrow.text, "([")};
    head.count = dose_at(head);
    if (text_has_any(head, order_words("drug")) ||
        text_ends_any(head, order_words("drug-end")) > 0) {
        return "drug";
    }
    const bool fee = text_has_any(head, order_words("fee")) ||
                     text_ends_any(head, order_words("fee-end")) > 0 ||
                     text_ends_any(head, order_words("care-end")) > 0;
    return fee ? "fee" : NULL;
}

/* Does the text begin or end with a known test?  A Latin word is never split, because the P of
 * PICC is not phosphorus. */
static bool
begins_or_ends_with_test(const struct ordered_book *book, struct view text)
{
    for (size_t at = 1; at < text.count; at++) {
        const bool is_inside_character = (text.bytes[at] & 0xc0) == 0x80;
        const bool is_inside_word = text.bytes[at - 1] < 0x80 && text.bytes[at] < 0x80;
        if (!is_inside_character && !is_inside_word &&
            (order_is_known(order_find(book, (struct view){text.bytes, at})) ||
             order_is_known(order_find(book, view_from(text, at))))) {
            return true;
        }
    }
    return text.count > 0 && order_is_known(order_find(book, text));
}

/* Is the name a treatment and not a test?  A drug may contain a test's name, as 叶酸片 (folic
 * acid tablets) does, unless a "+" adds another order. */
static bool
is_treatment(const struct ordered_book *book, const char *name, const char *kind)
{
    struct rewording rewording = rewording_begin(text_view(name));

    /* A nursing word at the end decides, as in 膝关节功能训练 despite its test words, unless
     * the name may list another order. */
    if (text_ends_any(text_view(rewording.text), order_words("care-end")) > 0 &&
        !text_has_any(text_view(rewording.text), order_words("listing"))) {
        return true;
    }
    if (kind == NULL) {
        return false;
    }

    const bool is_one_drug = strcmp(kind, "drug") == 0 && strchr(rewording.text, '+') == NULL;
    for (char *at = rewording.text; *at != '\0'; at++) {
        memset(at, ' ', text_begins_any(text_view(at), order_words("fee")));
        memset(at, ' ', text_begins_any(text_view(at), order_words("drug")));
        memset(at, ' ', strspn(at, "()[]+/:,"));
    }

    struct view rest = text_view(rewording.text);
    bool names_test = text_has_any(rest, order_words("test"));
    while (!is_one_drug && !names_test && rest.count > 0) {
        names_test = begins_or_ends_with_test(book, order_take_part(&rest, " "));
    }
    return !names_test;
}

/* Is the line a single name followed by a dosage?  Read word by word, 叶酸 5 mg po would order
 * folate and magnesium. */
static bool
is_prescription(struct view line)
{
    const size_t at = dose_at(line);
    const struct view name = text_trim((struct view){line.bytes, at});
    return text_has_any(view_from(line, at), order_words("prescribed")) &&
           !text_has_any(name, ORDER_LIST_SIGNS "|" ORDER_SUM_SIGNS "|" ORDER_BLANKS);
}

static json_t *
read_line(const struct ordered_book *book, const char *line)
{
    json_auto_t *read = json_array();
    ordered_read(book, text_view(line), read);
    if (!ordered_are_known(book, read) && !json_has_text(json_array_get(read, 0), "said") &&
        is_prescription(text_view(line)) && is_treatment(book, line, "drug")) {
        return json_pack("[{s:s,s:b}]", "item", line, "no_test", true);
    }

    bool follows_treatment = false;
    JSON_EACH (one, read) {
        const char *name = json_text(one, "item");
        const bool is_direction =
            follows_treatment && text_is_made_of(text_view(name), order_words("direction"));
        if (ordered_is_open(book, one) && !json_has_text(one, "said") &&
            (is_direction || is_treatment(book, name, treatment_kind(name)))) {
            json_set_flag(json_array_get(read, one_at), "no_test", true);
        }
        follows_treatment = json_flag(one, "no_test");
    }
    return json_incref(read);
}

void
treatment_read(const struct ordered_book *book, const char *line, json_t *list)
{
    json_t *memo = codemap_memo(ordered_map(book));
    struct memo_key key;
    memo_key_make(&key, (const char *const[]){"line", line}, 2);
    json_auto_t *read = memo_get(memo, &key);
    if (read == NULL) {
        read = read_line(book, line);
        memo_put(memo, &key, read);
    }

    /* The caller gets copies, because it may add members to them. */
    JSON_EACH (one, read) {
        json_array_append_new(list, json_copy(json_array_get(read, one_at)));
    }
}
