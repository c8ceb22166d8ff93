#include "proto/words.h"

#include <stdatomic.h>
#include <stdint.h>
#include <string.h>

/* The build writes it: a catalogue as msgfmt makes it for this machine.  It begins with seven
 * numbers, among them how many texts there are, and where two lists of their lengths and places
 * begin: the English ones, which are sorted, and the Chinese. */
extern const unsigned char words_catalogue[];

enum { COUNT = 8, ENGLISH = 12, CHINESE = 16, ROW_BYTES = 8 };

static atomic_bool speaks_chinese; /* the thread that checks the store reads it, too */

static uint32_t
number_at(size_t place)
{
    uint32_t out;
    memcpy(&out, words_catalogue + place, sizeof out);
    return out;
}

/* Row `i` of the list whose place stands at `list`. */
static const char *
text_at(size_t list, uint32_t i)
{
    const size_t row = number_at(list) + (size_t)i * ROW_BYTES;
    return (const char *)words_catalogue + number_at(row + 4);
}

static const char *
find_chinese(const char *english)
{
    uint32_t from = 0, to = number_at(COUNT);
    while (from < to) {
        const uint32_t middle = from + (to - from) / 2;
        const int order = strcmp(english, text_at(ENGLISH, middle));
        if (order == 0) {
            return text_at(CHINESE, middle);
        }
        from = order > 0 ? middle + 1 : from;
        to = order < 0 ? middle : to;
    }
    return english;
}

const char *
words_text(const char *english)
{
    /* The empty text is the head of the catalogue. */
    return speaks_chinese && english[0] != '\0' ? find_chinese(english) : english;
}

bool
words_english(void)
{
    return !speaks_chinese;
}

bool
words_speak(bool english)
{
    return !atomic_exchange_explicit(&speaks_chinese, !english, memory_order_relaxed);
}
