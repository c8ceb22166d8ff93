/* Finds characters of GB 18030 that a field of fixed width cut in half.
 *
 * The remaining half is a byte above 0x80.  Together with the delimiter after it, it looks
 * like a whole character: in 测定\xB2| the next field would be lost.  But the same two bytes
 * can also be a real character: 珅 ends with the byte of "|".  The fields of the segment show
 * which it is, because dates, sexes, types and statuses are in their places only if the
 * segment was split correctly. */
#include <string.h>

#include "proto/civil.h"
#include "proto/hl7/hl7v2.h"
#include "proto/text.h"

enum { CUTS_MAX = 6 /* possible cuts in one segment; all combinations are tried */ };

enum shape { A_TIME, A_NUMBER, A_LETTER, A_SEX, A_TYPE };

static const struct {
    char segment[4];
    uint32_t field;
    enum shape shape;
} known[] = {
    {"PID", 7, A_TIME},    {"PID", 8, A_SEX},    {"PID", 1, A_NUMBER}, {"OBR", 1, A_NUMBER},
    {"OBR", 7, A_TIME},    {"OBR", 8, A_TIME},   {"OBR", 14, A_TIME},  {"OBR", 22, A_TIME},
    {"OBR", 25, A_LETTER}, {"OBX", 1, A_NUMBER}, {"OBX", 2, A_TYPE},   {"OBX", 11, A_LETTER},
    {"OBX", 14, A_TIME},   {"ORC", 9, A_TIME},   {"SPM", 17, A_TIME},  {"SPM", 18, A_TIME},
    {"PV1", 2, A_LETTER},  {"PV1", 44, A_TIME},  {"NTE", 1, A_NUMBER},
};

static bool
has_shape(struct view v, enum shape shape)
{
    static const char *const sexes[] = {"M", "F", "O", "U", "A", "N", "1", "2", "0", "9"};
    struct civil t;
    uint32_t number;
    switch (shape) {
    case A_TIME:
        return civil_parse(v, &t) == STATUS_OK;
    case A_NUMBER:
        return text_to_u32(v, &number);
    case A_LETTER:
        return v.count == 1 && v.bytes[0] >= 'A' && v.bytes[0] <= 'Z';
    case A_SEX:
        for (size_t i = 0; i < sizeof sexes / sizeof *sexes; i++) {
            if (text_is(v, sexes[i])) {
                return true;
            }
        }
        return v.count == 2 && v.bytes[0] >= 0x80; /* 男, 女 */
    case A_TYPE:
        return v.count >= 2 && v.count <= 3 && v.bytes[0] >= 'A' && v.bytes[0] <= 'Z';
    }
    return false;
}

/* Count how many fields of a segment have a value that fits their place. */
static int
score(const struct hl7_delimiters *d, const struct hl7_segment *s)
{
    int sum = 0;
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (memcmp(known[i].segment, s->name, 4) != 0) {
            continue;
        }
        struct view v = hl7_value(d, s, known[i].field, 1);
        sum += v.count == 0 ? 0 : has_shape(v, known[i].shape) ? 2 : -2;
    }
    /* An OBX whose value was joined to the field before it has no value. */
    if (strcmp(s->name, "OBX") == 0) {
        sum += text_trim(hl7_field(d, s, 5)).count > 0;
    }
    return sum;
}

static bool
is_delimiter(const struct hl7_delimiters *d, uint8_t c)
{
    return c == (uint8_t)d->field || c == (uint8_t)d->component || c == (uint8_t)d->repetition;
}

/* Find the places of a line where half a character may precede a delimiter.  Bytes that
 * cannot form a character with the next byte are surely cut: they are marked at once and
 * counted in *sure. */
static size_t
find_places(const struct hl7_delimiters *d, uint8_t *line, size_t count, size_t *places,
            size_t *sure)
{
    size_t n = 0;
    for (size_t at = 0; at < count; at++) {
        if (line[at] < 0x81) {
            continue;
        }
        uint8_t next = at + 1 < count ? line[at + 1] : 0;
        if (next < 0x30 || next == 0x7F || (next > 0x39 && next < 0x40)) {
            line[at] = 0xFF;
            ++*sure;
        } else if (is_delimiter(d, next) && n < CUTS_MAX) {
            places[n++] = at;
            at++;
        } else {
            at += next <= 0x39 ? 3 : 1; /* a character of four bytes, or of two */
        }
    }
    return n;
}

/* Return whether the field holds a person's name.  Names contain rare characters, while cut
 * ones are found in long titles. */
static bool
is_person(const struct hl7_delimiters *d, const char *name, const uint8_t *line, size_t place)
{
    static const struct {
        char segment[4];
        uint32_t fields[8];
    } people[] = {{"PID", {5, 6, 9}}, {"NK1", {2}},          {"OBR", {10, 16, 28, 32, 33, 34}},
                  {"OBX", {16}},      {"ORC", {10, 11, 12}}, {"PV1", {7, 8, 9, 17}}};
    uint32_t field = 0;
    for (size_t i = 0; i < place; i++) {
        field += line[i] == (uint8_t)d->field;
    }
    for (size_t i = 0; i < sizeof people / sizeof *people; i++) {
        for (size_t k = 0; k < 8 && memcmp(people[i].segment, name, 4) == 0; k++) {
            if (people[i].fields[k] == field && field > 0) {
                return true;
            }
        }
    }
    return false;
}

/* Try each combination: each place is either a whole character, or half of one and a
 * delimiter.  During the trial a whole character is replaced by two letters, and a half by
 * 0xFF.  If the fields do not decide, names of people keep their characters and other texts
 * are cut; as few fields repeat, "~" is taken for part of a character. */
static size_t
settle(const struct hl7_delimiters *d, const char *name, uint8_t *line, size_t count,
       const size_t *places, size_t n)
{
    struct hl7_segment s = {.text = {line, count}};
    uint8_t lead[CUTS_MAX], trail[CUTS_MAX];
    unsigned best = 0;
    int best_score = 0;
    unsigned usual = 0; /* the likely combination, without looking at the fields */
    memcpy(s.name, name, 4);
    for (size_t i = 0; i < n; i++) {
        lead[i] = line[places[i]];
        trail[i] = line[places[i] + 1];
        bool letter = trail[i] == (uint8_t)d->repetition || is_person(d, name, line, places[i]);
        usual |= letter ? 0 : 1u << i;
    }
    for (unsigned cuts = 0; cuts < 1u << n; cuts++) {
        for (size_t i = 0; i < n; i++) {
            bool cut = (cuts >> i & 1) != 0;
            line[places[i]] = 0xFF;
            line[places[i] + 1] = cut ? trail[i] : 0xFF;
        }
        int found = score(d, &s) * 8;
        for (size_t i = 0; i < n; i++) {
            found += (cuts >> i & 1) == (usual >> i & 1);
        }
        if (cuts == 0 || found > best_score) {
            best = cuts;
            best_score = found;
        }
    }
    size_t marked = 0;
    for (size_t i = 0; i < n; i++) {
        bool cut = (best >> i & 1) != 0;
        line[places[i]] = cut ? 0xFF : lead[i];
        line[places[i] + 1] = trail[i];
        marked += cut;
    }
    return marked;
}

size_t
hl7_mark_cuts(uint8_t *message, size_t count)
{
    struct hl7_delimiters d;
    const char *why;
    size_t marked = 0;
    if (hl7_read_delimiters((struct view){message, count}, &d, &why) != STATUS_OK) {
        return 0;
    }
    for (size_t at = 0; at < count;) {
        size_t n = 0, places[CUTS_MAX], sure = 0;
        while (at + n < count && message[at + n] != '\r' && message[at + n] != '\n') {
            n++;
        }
        char name[4] = {0};
        memcpy(name, message + at, n < 3 ? n : 3);
        size_t found = find_places(&d, message + at, n, places, &sure);
        marked += sure + (found == 0 ? 0 : settle(&d, name, message + at, n, places, found));
        at += n + 1;
    }
    return marked;
}
