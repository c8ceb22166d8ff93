#include "node/results/import/codes/word_tables.h"

#include "node/core/home/embedded.h"
#include "node/results/clinical/row.h"

#include <stdatomic.h>

enum { ROWS_MAX = 1024, ENDING_BYTES = 5 };

/* Extend a case-insensitive hash by one byte.  Words are hashed from their end backwards. */
static uint16_t
hash_before(uint16_t hash, uint8_t byte)
{
    return (uint16_t)((hash * 157U + (text_is_letter(byte) ? byte | 0x20U : byte)) %
                      WORD_FILTER_BITS);
}

struct word_filter
word_filter_of(struct view text)
{
    struct word_filter filter = {0};
    for (size_t end = 1; end <= text.count; end++) {
        uint16_t hash = 0;
        for (size_t n = 1; n <= ENDING_BYTES && n <= end; n++) {
            hash = hash_before(hash, text.bytes[end - n]);
            filter.bits[hash / 8] |= (uint8_t)(1U << hash % 8);
        }
    }
    return filter;
}

bool
word_filter_admits(const struct word_filter *filter, const struct word_row *row)
{
    for (const uint16_t *hash = row->endings; hash < row->endings + row->count; hash++) {
        if ((filter->bits[*hash / 8] >> *hash % 8 & 1) != 0) {
            return true;
        }
    }
    return false;
}

const struct word_row *
word_rows(enum word_table which)
{
    static const char *const paths[] = {"policy/catalog/order-words.csv",
                                        "policy/catalog/test-words.csv",
                                        "policy/catalog/orders.csv"};

    /* The cache is atomic because several threads of the web server read orders. */
    static _Atomic(struct word_row *) shared[3];
    struct word_row *table = atomic_load(&shared[which]), *earlier = NULL;
    if (table != NULL) {
        return table;
    }

    table = xcalloc(ROWS_MAX, sizeof *table);
    char *lines, *cells;
    const struct view file = embedded_find(paths[which])->data;
    char *text = xstrdup((const char *)file.bytes);
    (void)strtok_r(text, "\n", &lines);
    struct word_row *row = table;
    uint16_t *const endings = xcalloc(file.count / 2, sizeof *endings), *ending = endings;
    for (char *line; (line = strtok_r(NULL, "\n", &lines)) != NULL; row++) {
        assert(row + 1 < table + ROWS_MAX);
        row->role = strtok_r(line, ",", &cells);
        char *words = strtok_r(NULL, ",", &cells);
        words[text_narrow(text_view(words), (uint8_t *)words)] = '\0';
        row->words = words;
        row->endings = ending;
        for (struct view rest = text_view(words), word;
             (word = clinical_cut(&rest, '|')).count > 0;) {
            for (size_t n = 1; n <= ENDING_BYTES && n <= word.count; n++) {
                *ending = hash_before(*ending, word.bytes[word.count - n]);
            }
            ending++;
            row->count++;
        }
        const char *means = strtok_r(NULL, ",", &cells);
        row->means = means == NULL ? "" : means;
    }
    if (!atomic_compare_exchange_strong(&shared[which], &earlier, table)) {
        free(text);
        free(endings);
        free(table);
        return earlier;
    }
    return table;
}

static const struct word_row *
first_row(const struct word_row *row, const char *role)
{
    while (strcmp(row->role, role) != 0) {
        row++;
        assert(row->role != NULL);
    }
    return row;
}

const char *
order_words(const char *role)
{
    return first_row(word_rows(WORDS_OF_ORDERS), role)->words;
}

const struct word_row *
test_rows(const char *role)
{
    return first_row(word_rows(WORDS_OF_TESTS), role);
}

const char *
test_words(const char *role)
{
    return test_rows(role)->words;
}

struct view
panel_english_name(const char *title)
{
    for (const struct word_row *row = word_rows(WORDS_OF_PANELS); row->role != NULL; row++) {
        /* In orders.csv the first column, `role`, holds the panel's names. */
        struct view names = text_view(row->role), name;
        const bool is_meant = text_is(clinical_cut(&names, '|'), title);
        while (is_meant && (name = clinical_cut(&names, '|')).count > 0) {
            const bool is_word =
                name.bytes[0] <= 'Z' && name.bytes[1] >= 'a' && name.bytes[1] <= 'z';
            if (is_word) {
                return name;
            }
        }
    }
    return text_view("");
}
