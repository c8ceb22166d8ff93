/* quality_text.h: a quality document about the hospital h0, written as text.  Include after
 * cmocka.h. */
#ifndef TESTS_RULES_QUALITY_TEXT_H
#define TESTS_RULES_QUALITY_TEXT_H

#include "tests/whole/world.h"

enum { ROUNDS_MAX = 8, WORD_CHARS = 40 };

/* `text` has "ITEM ORGANISER DATE yes;" for each round, sorted by item.  The item - is the
 * institution, and its date a half-year, or the year of a failed `inspection`. */
static inline struct fixture_doc
quality_of(const char *text)
{
    char words[ROUNDS_MAX][4][WORD_CHARS];
    Hr__QualityRow rows[ROUNDS_MAX], *row = NULL;
    Hr__Round rounds[ROUNDS_MAX], *round_list[ROUNDS_MAX];
    Hr__HalfYear halves[ROUNDS_MAX], *half_list[ROUNDS_MAX];
    ProtobufCMessage *list[ROUNDS_MAX] = {NULL};
    size_t count = 0;
    for (size_t i = 0; text[0] != '\0'; i++, text = strchr(text, ';') + 1) {
        char (*w)[WORD_CHARS] = words[i];
        assert_int_equal(sscanf(text, "%39s %39s %39s %39[a-z]", w[0], w[1], w[2], w[3]), 4);
        if (i == 0 || strcmp(words[i - 1][0], w[0]) != 0) {
            row = &rows[count];
            list[count++] = &row->base;
            hr__quality_row__init(row);
            row->institution = text_of("h0");
            row->item = w[0][0] == '-' ? row->item : w[0];
            row->rounds = row->local_rounds = &round_list[i];
        }
        round_list[i] = &rounds[i];
        hr__round__init(&rounds[i]);
        rounds[i].organiser = w[1];
        rounds[i].date = w[2];
        rounds[i].passed = strcmp(w[3], "yes") == 0;
        if (strcmp(w[1], "inspection") == 0) {
            row->inspection_failed_year = (uint32_t)strtoul(w[2], NULL, 10);
        } else if (w[0][0] == '-') {
            hr__half_year__init(&halves[i]);
            halves[i].half = w[2];
            halves[i].passed = rounds[i].passed;
            half_list[row->n_institution_halves++] = &halves[i];
            row->institution_halves = half_list;
        } else {
            ++*(strncmp(w[0], "local.", 6) == 0 ? &row->n_local_rounds : &row->n_rounds);
        }
    }
    return fixture_build(fixture_head(CHARTER_QUALITY, 1), list, count, 1);
}

#endif
