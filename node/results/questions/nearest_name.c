#include "node/results/questions/nearest_name.h"

#include "proto/base.h"
#include "proto/distance.h"

enum { WORD_CHARS = 32 };

/* Copy a name in lower case without separators, so that patientId, patient-id and patient_id
 * are equal.  Return its length. */
static size_t
flatten(const char *text, char out[WORD_CHARS])
{
    size_t length = 0;
    for (; *text != '\0' && length + 1 < WORD_CHARS; text++) {
        char character = (char)(*text >= 'A' && *text <= 'Z' ? *text - 'A' + 'a' : *text);
        if (character != '_' && character != '-' && character != ' ') {
            out[length++] = character;
        }
    }
    out[length] = '\0';
    return length;
}

const char *
meant(const char *const *names, const char *given)
{
    enum { BEGINNING = 4 };
    char wanted[WORD_CHARS], name[WORD_CHARS];
    const char *best = NULL;
    size_t least = 3, size = flatten(given, wanted);
    for (; *names != NULL; names++) {
        size_t length = flatten(*names, name), shorter = length < size ? length : size;
        size_t far = edit_distance(wanted, name);
        far = far >= 2 && shorter >= BEGINNING && strncmp(wanted, name, shorter) == 0 ? 2 : far;
        if (far < least && far < shorter) {
            least = far;
            best = *names;
        }
    }
    return best;
}
