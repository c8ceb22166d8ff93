#include "proto/plural.h"

#include "proto/base.h"

/* Each list has a space on both sides of each word.  A noun loses its last letter, unless its
 * singular follows a slash. */
static const char adjectives[] = " more new log other earlier older oldest published recent "
                                 "known listed laboratory imaging ";
static const char nouns[] =
    " attachments cases codes columns cosignatures days decisions differences entries/entry "
    "examinations files findings hospitals hours images items logs look-ups members merges "
    "messages "
    "minutes months officials patients proofs questions records reports results rows seconds "
    "signatures slices tasks tests tiles times tokens values witnesses/witness years ";
static const char verbs[] = " are/is were/was have/has wait/waits enter/enters leave/leaves "
                            "get/gets take/takes count/counts exceed/exceeds ";

/* If *from begins with a space and a word of `list`, copy both to *to and advance both
 * pointers.  The word is replaced by its form after the slash if it has one, and otherwise
 * loses its last `cut` letters. */
static bool
copy_word(const char **from, char **to, const char *list, size_t cut)
{
    if (**from != ' ') {
        return false;
    }

    const size_t length = 1 + strspn(*from + 1, "abcdefghijklmnopqrstuvwxyz-_");
    for (const char *at = list; at[1] != '\0'; at = strchr(at + 1, ' ')) {
        if (strncmp(at, *from, length) != 0 || (at[length] != ' ' && at[length] != '/')) {
            continue;
        }
        const bool irregular = at[length] == '/';
        const char *word = irregular ? at + length + 1 : at + 1;
        const size_t letters = irregular ? strcspn(word, " ") : length - 1 - cut;
        **to = ' ';
        memcpy(*to + 1, word, letters);
        *to += 1 + letters;
        *from += length;
        return true;
    }
    return false;
}

/* Consume the arguments of the conversion from `at` to `end`.  Is its value the integer 1? */
static bool
takes_one(const char *at, const char *end, va_list *args)
{
    for (; at < end; at++) {
        if (*at == '*') {
            (void)va_arg(*args, int);
        }
    }
    if (strchr("diuxXoc", *end) != NULL) {
        static_assert(sizeof(long) == sizeof(long long), "all wide integers are read alike");
        const bool wide = strchr("lzjt", end[-1]) != NULL;
        return (wide ? va_arg(*args, long long) : va_arg(*args, int)) == 1;
    }
    if (*end == 's' || *end == 'p') {
        (void)va_arg(*args, const void *);
        return false;
    }

    if (*end != '%') {
        (void)va_arg(*args, double);
    }
    return false;
}

const char *
plural_fit(const char *format, va_list args, char buffer[PLURAL_CHARS])
{
    const bool may_count =
        words_english() && (strstr(format, "d ") != NULL || strstr(format, "u ") != NULL);
    if (!may_count || strlen(format) >= PLURAL_CHARS || strchr(format, '$') != NULL) {
        return format;
    }

    /* The result fits, because a verb gains at most the letter that its noun has lost. */
    char *to = buffer;
    va_list rest;
    va_copy(rest, args);
    for (const char *at; (at = strchr(format, '%')) != NULL;) {
        const char *end = at + 1 + strspn(at + 1, "0123456789.*-+ #hlzjt");
        if (*end == '\0') {
            break;
        }
        memcpy(to, format, (size_t)(end + 1 - format));
        to += end + 1 - format;
        format = end + 1;
        if (takes_one(at, end, &rest)) {
            (void)copy_word(&format, &to, adjectives, 0);
            if (copy_word(&format, &to, nouns, 1)) {
                (void)copy_word(&format, &to, " that ", 0);
                (void)copy_word(&format, &to, verbs, 0);
            }
        }
    }

    va_end(rest);
    memcpy(to, format, strlen(format) + 1);
    return buffer;
}

int
plural_vsnprintf(char *out, size_t room, const char *format, va_list args)
{
    char buffer[PLURAL_CHARS];
    return vsnprintf(out, room, plural_fit(format, args, buffer), args);
}

int
plural_snprintf(char *out, size_t room, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    const int length = plural_vsnprintf(out, room, format, args);
    va_end(args);
    return length;
}
