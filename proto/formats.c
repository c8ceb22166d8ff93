#include "proto/formats.h"

#include <string.h>

/* Parse the leading digits of `text`; at most 9, so that the number cannot overflow. */
static unsigned long
number_at(struct view text)
{
    unsigned long number = 0;
    for (size_t i = 0; i < text.count && i < 9 && text.bytes[i] >= '0' && text.bytes[i] <= '9';
         i++) {
        number = number * 10 + (unsigned long)(text.bytes[i] - '0');
    }
    return number;
}

enum status
format_refusal(struct view text, const char *mark)
{
    size_t all = strlen(mark), words = all;
    while (words > 0 && mark[words - 1] >= '0' && mark[words - 1] <= '9') {
        words--;
    }
    if (text.count <= words || memcmp(text.bytes, mark, words) != 0) {
        return STATUS_UNSUPPORTED;
    }
    struct view theirs = {text.bytes + words, text.count - words};
    struct view ours = {(const uint8_t *)mark + words, all - words};
    return number_at(theirs) > number_at(ours) ? STATUS_NEWER : STATUS_UNSUPPORTED;
}
