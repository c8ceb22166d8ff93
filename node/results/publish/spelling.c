#include "node/results/publish/spelling.h"

#include "proto/base.h"

#include "node/results/clinical/notation.h"

static const char digits[] = "0123456789";

const char *
spelling_value(const char *value, char out[SPELLING_CHARS])
{
    char plain[NOTATION_CHARS];
    if (!notation_plain(value, plain)) {
        return value;
    }

    size_t sign = strspn(plain, "<=>-"), whole = strspn(plain + sign, digits);
    const char *at = plain + sign, *point = at + whole;
    size_t places = *point == '.' ? strspn(point + 1, digits) : 0;
    const char *end = *point == '.' ? point + 1 + places : point;
    const bool is_number = whole + places > 0 && *end == '\0';
    if (!is_number) {
        const char *word = plain;
        if (text_is_any(text_view(plain), "阴性(-)|(-)阴性|negative")) {
            word = "阴性";
        } else if (text_is_any(text_view(plain), "阳性(+)|(+)阳性|positive")) {
            word = "阳性";
        }
        snprintf(out, SPELLING_CHARS, "%s", word);
        return out;
    }

    for (; whole > 0 && *at == '0'; whole--) {
        at++;
    }

    while (places > 0 && point[places] == '0') {
        places--;
    }

    snprintf(out, SPELLING_CHARS, "%.*s%.*s.%.*s", (int)sign, plain, (int)whole, at,
             (int)places, places > 0 ? point + 1 : "");
    return out;
}

bool
spelling_same_value(const char *a, const char *b)
{
    char one[SPELLING_CHARS], other[SPELLING_CHARS];
    return spelling_same_text(a, b) ||
           strcmp(spelling_value(a, one), spelling_value(b, other)) == 0;
}

bool
spelling_same_text(const char *a, const char *b)
{
    char one[NOTATION_CHARS], other[NOTATION_CHARS];
    if (strcmp(a, b) == 0) {
        return true;
    }
    a = notation_without_noise(a, one);
    b = notation_without_noise(b, other);
    for (size_t i = 0; a[i] != '\0' || b[i] != '\0'; i++) {
        const bool is_tilde = (a[i] == '~' && b[i] == '\n') || (a[i] == '\n' && b[i] == '~');
        if (a[i] != b[i] && !(is_tilde && i > 0 && strchr(digits, a[i - 1]) != NULL)) {
            return false;
        }
    }
    return true;
}
