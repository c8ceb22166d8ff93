#include "node/results/import/codes/vertebrae.h"

static const struct spine_section {
    const char *signs;
    uint32_t above, count; /* the number of vertebrae above the section, and within it */
} sections[] = {{"C|颈", 0, 7}, {"T|胸", 7, 12}, {"L|腰", 19, 5}, {"S|骶", 24, 5}};

uint32_t
vertebrae_read(struct vertebrae *vertebrae, struct view word, bool is_of_spine)
{
    static const char joining[] = "0|1|2|3|4|5|6|7|8|9|.|-|—|/|+|;|(| |至|及|第";
    if (!is_of_spine && (vertebrae->section == NULL || !text_is_made_of(word, joining))) {
        *vertebrae = (struct vertebrae){0};
        return 0;
    }

    uint32_t found = 0, number;
    for (size_t digits; word.count > 0; word = view_from(word, digits > 0 ? digits : 1)) {
        for (size_t i = 0; i < sizeof sections / sizeof *sections; i++) {
            vertebrae->section = text_begins_any(word, sections[i].signs) > 0
                                     ? &sections[i]
                                     : vertebrae->section;
        }
        vertebrae->is_range |= text_begins_any(word, "-|—|至") > 0;
        digits = 0;
        while (digits < word.count && word.bytes[digits] >= '0' && word.bytes[digits] <= '9') {
            digits++;
        }
        if (vertebrae->section != NULL &&
            text_to_u32((struct view){word.bytes, digits}, &number) && number >= 1 &&
            number <= vertebrae->section->count) {
            const uint32_t bit = UINT32_C(1) << (vertebrae->section->above + number - 1);
            const bool ends_range =
                vertebrae->is_range && vertebrae->latest != 0 && vertebrae->latest < bit;
            found |= ends_range ? 2 * bit - vertebrae->latest : bit;
            *vertebrae = (struct vertebrae){.section = vertebrae->section, .latest = bit};
        }
    }
    return found;
}
