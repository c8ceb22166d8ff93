#include "policy/lines.h"

#include <string.h>

#include "policy/sha256.h"
#include "policy/text.h"

void
hr_lines_begin(struct lines *l, const char *text, size_t size)
{
    memset(l, 0, sizeof *l);
    l->text = text;
    l->size = text == NULL ? 0 : size;
    if (size > HR_PACK_TEXT_BYTES_MAX) {
        l->bad = "compiled text is too long";
    }
}

bool
hr_lines_refuse(struct lines *l, const char *reason)
{
    if (l->bad == NULL) {
        l->bad = reason;
    }
    return false;
}

int32_t
hr_lines_number(const struct lines *l, const char *words)
{
    struct hr_text prefix = {words, strlen(words)};
    struct hr_text line = hr_lines_field(l, 0);
    return l->field_count == 1 && hr_text_starts_with(line, prefix)
               ? hr_decimal((struct hr_text){line.bytes + prefix.size, line.size - prefix.size})
               : -1;
}

bool
hr_lines_check_end(struct lines *l)
{
    struct lines last = *l;
    size_t lines = 0;
    size_t start = 0; /* of the last line */
    char hash[HR_SHA256_CHARS];
    for (last.at = 0; last.at < l->size; lines++) {
        const char *line = l->text + last.at, *end = memchr(line, '\n', l->size - last.at);
        start = last.at;
        if (end == NULL) {
            break;
        }
        last.at += (size_t)(end - line) + 1;
    }
    last.at = start;
    if (l->bad != NULL || !hr_lines_next(&last) || last.field_count != 3 ||
        !hr_text_is(last.fields[0], "end")) {
        l->number = lines;
        return hr_lines_refuse(l, "is not whole: its last line is not the end");
    }
    hr_sha256_hex(l->text, start, hash);
    if ((size_t)hr_decimal(last.fields[1]) != lines - 1 ||
        !hr_text_equal(last.fields[2], (struct hr_text){hash, sizeof hash})) {
        l->number = lines;
        return hr_lines_refuse(l, "is damaged: its last line has another count or hash");
    }
    l->size = start;
    return true;
}

bool
hr_lines_next(struct lines *l)
{
    if (l->bad != NULL || l->at >= l->size) {
        return false;
    }
    l->number++;
    l->field_count = 0;
    size_t start = l->at;
    for (;; l->at++) {
        size_t at = l->at; /* a local variable stays in a register */
        while (at < l->size && (unsigned char)l->text[at] >= 0x20 && l->text[at] != 0x7f) {
            at++;
        }
        l->at = at;
        if (l->at >= l->size) {
            return hr_lines_refuse(l, "last line is not ended");
        }
        char c = l->text[l->at];
        if (c == '\t' || c == '\n') {
            if (l->field_count == LINE_FIELDS_MAX) {
                return hr_lines_refuse(l, "line has too many fields");
            }
            l->fields[l->field_count++] = (struct hr_text){l->text + start, l->at - start};
            start = l->at + 1;
        } else {
            return hr_lines_refuse(l, "control character");
        }
        if (c == '\n') {
            l->at++;
            return true;
        }
    }
}

bool
hr_lines_skim(struct lines *l)
{
    if (l->bad != NULL || l->at >= l->size) {
        return false;
    }
    const char *line = l->text + l->at, *end = memchr(line, '\n', l->size - l->at);
    size_t size = end == NULL ? l->size - l->at : (size_t)(end - line);
    const char *tab = memchr(line, '\t', size);
    l->fields[0] = (struct hr_text){line, tab == NULL ? size : (size_t)(tab - line)};
    l->field_count = 1;
    l->at += size + 1;
    return true;
}

struct hr_text
hr_lines_field(const struct lines *l, size_t index)
{
    if (index >= l->field_count || hr_text_is(l->fields[index], "-")) {
        return (struct hr_text){"", 0};
    }
    return l->fields[index];
}

/* Remove the next word, which ends at `separator`, from *rest. */
static bool
word_next(struct hr_text *rest, char separator, struct hr_text *word)
{
    if (rest->size == 0) {
        return false;
    }
    const char *end = memchr(rest->bytes, separator, rest->size);
    word->bytes = rest->bytes;
    word->size = end == NULL ? rest->size : (size_t)(end - rest->bytes);
    size_t used = word->size + (end != NULL);
    rest->bytes += used;
    rest->size -= used;
    return true;
}

struct hr_text
hr_setting(struct hr_text settings, const char *key)
{
    size_t size = strlen(key);
    struct hr_text word;
    while (word_next(&settings, ' ', &word)) {
        if (word.size > size && memcmp(word.bytes, key, size) == 0 && word.bytes[size] == '=') {
            return (struct hr_text){word.bytes + size + 1, word.size - size - 1};
        }
    }
    return (struct hr_text){NULL, 0};
}

bool
hr_setting_next(struct hr_text *list, struct hr_text *one)
{
    return word_next(list, ',', one);
}

bool
hr_settings_only(struct hr_text settings, const char *keys)
{
    struct hr_text word;
    while (word_next(&settings, ' ', &word)) {
        const char *equals = word.size == 0 ? NULL : memchr(word.bytes, '=', word.size);
        if (equals == NULL) {
            return false;
        }
        struct hr_text key = {word.bytes, (size_t)(equals - word.bytes)};
        struct hr_text allowed = {keys, strlen(keys)};
        struct hr_text one;
        bool found = false;
        while (!found && word_next(&allowed, ' ', &one)) {
            found = hr_text_equal(one, key);
        }
        if (!found) {
            return false;
        }
    }
    return true;
}

int32_t
hr_decimal(struct hr_text text)
{
    int32_t value = 0;
    if (text.size == 0 || text.size > 9 || (text.bytes[0] == '0' && text.size > 1)) {
        return -1;
    }
    for (size_t i = 0; i < text.size; i++) {
        if (text.bytes[i] < '0' || text.bytes[i] > '9') {
            return -1;
        }
        value = value * 10 + (text.bytes[i] - '0');
    }
    return value;
}

int
hr_word_index(struct hr_text text, const char *const *names, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (names[i] != NULL && hr_text_is(text, names[i])) {
            return (int)i;
        }
    }
    return -1;
}

static void
sift_down(uint32_t *order, size_t root, size_t count,
          int (*compare)(const void *, uint32_t, uint32_t), const void *context)
{
    for (size_t child; (child = 2 * root + 1) < count; root = child) {
        if (child + 1 < count && compare(context, order[child], order[child + 1]) < 0) {
            child++;
        }
        if (compare(context, order[root], order[child]) >= 0) {
            return;
        }
        uint32_t swap = order[root];
        order[root] = order[child];
        order[child] = swap;
    }
}

void
hr_sort_indexes(uint32_t *order, size_t count, int (*compare)(const void *, uint32_t, uint32_t),
                const void *context)
{
    for (size_t i = count / 2; i-- > 0;) {
        sift_down(order, i, count, compare, context);
    }
    for (size_t end = count; end-- > 1;) {
        uint32_t swap = order[0];
        order[0] = order[end];
        order[end] = swap;
        sift_down(order, 0, end, compare, context);
    }
}

struct block
hr_block_begin(void *memory, size_t bytes)
{
    bool usable = memory != NULL && (uintptr_t)memory % BLOCK_ALIGN == 0;
    return (struct block){memory, usable ? bytes : 0};
}

void *
hr_block_take(struct block *b, size_t count, size_t size)
{
    const size_t align = BLOCK_ALIGN;
    if (count > 0 && size > b->left / count) {
        return NULL;
    }
    size_t bytes = (count * size + align - 1) / align * align;
    if (bytes > b->left) {
        return NULL;
    }
    void *taken = b->at;
    b->at += bytes;
    b->left -= bytes;
    return taken;
}
