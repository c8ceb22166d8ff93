#include "node/results/import/codes/spelling.h"

#include "node/results/clinical/span.h"
#include "node/results/import/codes/word_tables.h"
#include "node/results/import/specimen.h"
#include "proto/patient/traditional.h"

/* Return the STATED_ bits of a row of filler words.  `names` is in the order of those bits. */
static uint32_t
stated_by(const struct word_row *filler)
{
    static const char *const names[] = {
        "serum",         "whole",      "blood", "urine",  "quantitative", "qualitative",
        "strip",         "microscopy", "pcr",   "method", "count",        "activity",
        "concentration", "hash",       "hours", "rapid",  "percent",      "quotient"};
    uint32_t stated = 0;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        stated |= strstr(filler->means, names[i]) != NULL ? 1U << i : 0;
    }
    return stated;
}

/* Is the character mere decoration?  Signs such as %, + and # are not, because they can change
 * a name's meaning. */
static bool
is_mark(uint32_t point)
{
    const bool is_letter = point < 0x80 && text_is_letter((uint8_t)point);
    if (is_letter || (point >= 0x4E00 && point <= 0x9FFF)) {
        return false;
    }
    const bool is_symbol =
        (point >= 0x2010 && point <= 0x2027) || /* dashes, daggers, bullets */
        (point >= 0x2190 && point <= 0x21FF) || /* arrows */
        (point >= 0x25A0 && point <= 0x2775) || /* shapes, stars */
        (point >= 0x1F300 && point <= 0x1F7FF); /* pictographs */
    uint8_t bytes[5] = {0};
    (void)text_put(point, bytes);
    return is_symbol || strstr(" *_-:,;.!@$&^~=·※﹡§`\"√⊙⊕∆∗⁎⭐〇㊣¤®©ᴴᴿ、。\uFE0F",
                               (const char *)bytes) != NULL;
}

static struct view
without_marks(struct view text)
{
    size_t first = 0, end = 0;
    for (size_t at = 0, n; at < text.count; at += n) {
        uint32_t point;
        n = text_next(text, at, &point);
        if (n == 0) {
            return text;
        }

        /* Typists write 口 for a square. */
        const bool is_square = end == 0 && text_begins_any(view_from(text, at),
                                                           "口|口服|口腔|口咽") == strlen("口");
        if (!is_mark(point) && !is_square) {
            first = end == 0 ? at : first;
            end = at + n;
        }
    }
    return (struct view){text.bytes + first, end - first};
}

/* Add the spelling `next` without the marks at its ends, unless it is empty, is already listed,
 * or finds no room. */
static void
add(struct spellings *spellings, struct spelling next)
{
    const struct view text = without_marks(text_view(next.text));
    memmove(next.text, text.bytes, text.count);
    next.text[text.count] = '\0';
    for (size_t i = 0; i < spellings->count; i++) {
        if (strcmp(spellings->list[i].text, next.text) == 0 &&
            strcmp(spellings->list[i].alias, next.alias) == 0) {
            return;
        }
    }

    /* Allow a long text fewer spellings: it is rarely one name, and each spelling costs
     * more. */
    const bool has_room =
        spellings->count < SPELLINGS_MAX && spellings->count * text.count < SPELLINGS_MAX * 32;
    if (text.count > 0 && has_room) {
        spellings->list[spellings->count++] = next;
    }
}

/* Add a copy of `from` in which `word` replaces `count` bytes at `at`. */
static void
add_replaced(struct spellings *spellings, const struct spelling *from, size_t at, size_t count,
             const char *word, uint32_t stated)
{
    struct spelling next = *from;
    int length = snprintf(next.text, sizeof next.text, "%.*s%s%s", (int)at, from->text, word,
                          from->text + at + count);
    next.stated |= stated;
    if (count > 0 && length < SPELLING_CHARS) {
        add(spellings, next);
    }
}

/* Add a copy of `from` with the `count` bytes at `at` moved to its alias.  Only bracketed notes
 * can accumulate in the alias, as in 孕酮(黄体酮)(P). */
static void
add_aliased(struct spellings *spellings, const struct spelling *from, size_t at, size_t count)
{
    struct spelling next = *from;
    const size_t used = strlen(from->alias);
    const bool may_join = used == 0 || (from->alias[0] == '(' && from->text[at] == '(');
    if (may_join && used + count < sizeof next.alias) {
        memcpy(next.alias + used, from->text + at, count);
        next.alias[used + count] = '\0';
        add_replaced(spellings, &next, at, count, "", 0);
    }
}

static void
replace_synonyms(struct spellings *spellings, const struct spelling *from)
{
    const struct view text = text_view(from->text);
    const struct word_filter filter = word_filter_of(text);
    for (const struct word_row *row = test_rows("synonym"); row->role != NULL; row++) {
        const char *words = row->words, *ours = row->means;
        if (!word_filter_admits(&filter, row) || !text_has_any(text, words)) {
            continue;
        }
        const size_t at = span_before_any(text, words);
        const size_t length = text_begins_any(view_from(text, at), words);
        bool part_of_ours = length < strlen(ours) && text_has(text, ours);
        if (!part_of_ours) {
            add_replaced(spellings, from, at, length, ours, 0);
        }
    }
}

/* If the `count` bytes at `at` are a mutual recognition mark, such as 鄂HR, add a spelling
 * without them. */
static void
remove_recognition(struct spellings *spellings, const struct spelling *from, size_t at,
                   size_t count)
{
    const struct view mark = {(const uint8_t *)from->text + at, count};
    if (text_has_any(mark, "HR|互认") && !text_has_any(mark, "12|24") &&
        text_is_made_of(mark, test_words("mark"))) {
        const bool has_number = text_has_any(mark, "0|1|2|3|4|5|6|7|8|9");
        add_replaced(spellings, from, at, count, "", has_number ? STATED_HOURS : 0);
    }
}

/* Return how many fillers make up the whole text, or 0, and write what they state. */
static size_t
count_fillers(struct view text, uint32_t *stated)
{
    size_t count = 0;
    for (*stated = 0; text.count > 0; count++) {
        const struct word_row *longest = NULL;
        size_t bytes = 0;
        for (const struct word_row *row = test_rows("filler"); strcmp(row->role, "filler") == 0;
             row++) {
            const size_t length = text_begins_any(text, row->words);
            if (length > bytes) {
                longest = row;
                bytes = length;
            }
        }
        if (longest == NULL) {
            return 0;
        }
        *stated |= stated_by(longest);
        text = view_from(text, bytes);
    }
    return count;
}

/* Remove the note in brackets that takes `count` bytes at `at`. */
static void
remove_note(struct spellings *spellings, const struct spelling *from, size_t at, size_t count)
{
    struct view note =
        text_trim((struct view){(const uint8_t *)from->text + at + 1, count - 2});
    uint32_t stated;
    const size_t fillers = count_fillers(note, &stated);
    const bool method = text_ends_any(note, "法|方程|公式") > 0;
    if (fillers == 1 || (fillers > 1 && !method)) {
        add_replaced(spellings, from, at, count, "", stated);
        return;
    }

    /* Fillers may end a note, as in 肌酐(Cr,酶法), but two methods may be two tests. */
    for (struct view head = {note.bytes, 1}; head.count < note.count; head.count++) {
        const struct view tail = view_from(note, head.count);
        const bool at_sign =
            tail.bytes[0] == ',' || tail.bytes[0] == '-' || text_begins(tail, "、");
        if (at_sign && !text_has(head, "法") && count_fillers(tail, &stated) > 1) {
            add_replaced(spellings, from, (size_t)((const char *)tail.bytes - from->text),
                         tail.count, "", stated);
        }
    }

    /* In a bracketed recognition mark, take any text before HR for a place name, unless it is a
     * time or a specimen. */
    const bool names_place = !text_has_any(note, order_words("time")) &&
                             !text_has_any(note, "半HR|一HR|二HR|两HR|三HR") &&
                             specimen_of_text(note) == 0;
    if (without_marks(note).count == 0 || (text_ends_any(note, "HR|互认") > 0 && names_place)) {
        add_replaced(spellings, from, at, count, "", 0);
        return;
    }

    remove_recognition(spellings, from, at, count);
    bool makes_another_test =
        (text_has(note, "印迹") && text_has_any(text_view(from->text), "HIV|免疫缺陷|艾滋")) ||
        text_has_any(note, test_words("other test"));
    if (method && !makes_another_test) {
        add_replaced(spellings, from, at, count, "",
                     text_has(note, "PCR") ? STATED_PCR : STATED_METHOD);
    } else {
        add_aliased(spellings, from, at, count);
    }

    /* The catalog puts a Chinese qualifier first, so try 葡萄糖(空腹) as 空腹葡萄糖. 前 is an
     * exception: 白蛋白(前) is albumin before a treatment, not prealbumin. */
    if (!method && !text_is(note, "前") && note.count > 0 &&
        note.bytes[note.count - 1] >= 0x80) {
        char swapped[SPELLING_CHARS];
        memcpy(swapped, note.bytes, note.count);
        memcpy(swapped + note.count, from->text, at);
        swapped[note.count + at] = '\0';
        add_replaced(spellings, from, 0, at + count, swapped, 0);
    }
}

static void
remove_notes(struct spellings *spellings, const struct spelling *from)
{
    size_t depth = 0, open = 0;
    for (size_t at = 0; from->text[at] != '\0'; at++) {
        char character = from->text[at];
        if ((character == '(' || character == '[') && depth++ == 0) {
            open = at;
        } else if ((character == ')' || character == ']') && depth > 0 && --depth == 0) {
            remove_note(spellings, from, open, at + 1 - open);
        }
    }
}

static void
remove_ends(struct spellings *spellings, const struct spelling *from)
{
    const struct view text = text_view(from->text);
    for (const struct word_row *row = test_rows("filler"); strcmp(row->role, "filler") == 0;
         row++) {
        size_t back = strstr(row->means, "back") != NULL ? text_ends_any(text, row->words) : 0;
        size_t front =
            strstr(row->means, "front") != NULL ? text_begins_any(text, row->words) : 0;
        if (back > 0) {
            add_replaced(spellings, from, text.count - back, back, "", stated_by(row));
        }
        if (front > 0) {
            add_replaced(spellings, from, 0, front, "", stated_by(row));
        }
    }

    /* Remove a recognition mark at either end, but no digit, which belongs to the name as in
     * 补体C3HR. */
    for (size_t at = text_has_any(text, "HR|互认") ? text.count : 0; at > 0; at--) {
        if (strpbrk(from->text + at, "0123456789()") == NULL) {
            remove_recognition(spellings, from, at, text.count - at);
        }
        if (strcspn(from->text, "0123456789()") >= at) {
            remove_recognition(spellings, from, 0, at);
        }
    }

    /* A qualifier may follow its test, as in "Sodium, urine". */
    const size_t qualifier = text_ends_any(text, test_words("qualifier"));
    if (qualifier > 0) {
        char swapped[SPELLING_CHARS];
        memcpy(swapped, from->text + text.count - qualifier, qualifier);
        snprintf(swapped + qualifier, sizeof swapped - qualifier, "%.*s",
                 (int)(text.count - qualifier), from->text);
        add_replaced(spellings, from, 0, text.count, swapped, 0);
    }

    /* A line number is no part of the name, as in 3.总蛋白. */
    size_t digits = strspn(from->text, "0123456789");
    const size_t number = digits + text_begins_any(view_from(text, digits), ".|、|)");
    if (digits <= 2 && number > digits && strspn(from->text + number, "0123456789") == 0) {
        add_replaced(spellings, from, 0, number, "", 0);
    }

    /* Remove a leading billing code.  A short number may instead be a time, as in 060血糖. */
    const bool is_code = digits > 4 || (digits > 1 && from->text[0] == '0');
    if (is_code && (uint8_t)from->text[digits + strspn(from->text + digits, ".-_")] >= 0xE4) {
        add_replaced(spellings, from, 0, digits, "", digits > 4 ? 0 : STATED_HOURS);
    }

    char longer[SPELLING_CHARS + sizeof "抗体"];

    /* Add or remove 抗 (anti-) and 抗体 (antibody): 抗SSA抗体, 抗SSA and SSA抗体 are one test.
     * Keep 抗 before a single letter, because 抗E抗体 is a blood group test and e抗体 is not.
     */
    if (text_begins(text, "抗") && text.count > strlen("抗E") &&
        text_has(view_from(text, strlen("抗E") + 1), "抗体")) {
        add_replaced(spellings, from, 0, strlen("抗"), "", 0);
    } else if (text_begins(text, "抗") && !text_has_any(text, test_words("no antibody"))) {
        snprintf(longer, sizeof longer, "%s抗体", from->text);
        add_replaced(spellings, from, 0, text.count, longer, 0);
    } else if (!text_begins(text, "抗") && text_has(text, "抗体") &&
               !text_has_any(text, "(|血清|病毒")) {
        snprintf(longer, sizeof longer, "抗%s", from->text);
        add_replaced(spellings, from, 0, text.count, longer, 0);
    }

    /* An abbreviation may adjoin a Chinese name without brackets, as in 白细胞WBC. */
    size_t head = 0, tail = text.count;
    while (head < text.count && text.bytes[head] < 0x80) {
        head++;
    }

    while (tail > head && text.bytes[tail - 1] < 0x80) {
        tail--;
    }

    add_aliased(spellings, from, 0, head);
    add_aliased(spellings, from, tail, text.count - tail);
    tail -= text_ends_any((struct view){text.bytes, tail}, "α|β|γ");
    add_aliased(spellings, from, tail, text.count - tail);
    size_t word = strcspn(from->text, " ");
    add_aliased(spellings, from, word, text.count - word);
}

void
spellings_begin(struct spellings *spellings, struct view name)
{
    struct spelling first = {0};
    spellings->count = spellings->given = spellings->varied = 0;
    if (name.count == 0 || name.count >= SPELLING_CHARS ||
        memchr(name.bytes, '\0', name.count) != NULL) {
        return;
    }

    (void)text_narrow(name, (uint8_t *)first.text);
    traditional_simplify(first.text);
    for (char *at = first.text; *at != '\0'; at++) {
        bool opens = strncmp(at, "【", 3) == 0;
        if (opens || strncmp(at, "】", 3) == 0) {
            *at = opens ? '(' : ')';
            memmove(at + 1, at + 3, strlen(at + 3) + 1);
        }
    }
    add(spellings, first);
}

/* A text with many separators lists several names, so other spellings of it name nothing. */
static bool
is_list(const char *text)
{
    enum { SEPARATORS_MAX = 4 };
    size_t count = 0;
    for (; *text != '\0'; text++) {
        count += *text == ',' || *text == ';' || *text == ':' || *text == '+';
    }
    return count > SEPARATORS_MAX;
}

const struct spelling *
spellings_next(struct spellings *spellings)
{
    while (spellings->given == spellings->count && spellings->varied < spellings->count &&
           !is_list(spellings->list[0].text)) {
        const struct spelling *from = &spellings->list[spellings->varied++];
        replace_synonyms(spellings, from);
        remove_notes(spellings, from);
        remove_ends(spellings, from);
    }
    return spellings->given < spellings->count ? &spellings->list[spellings->given++] : NULL;
}
