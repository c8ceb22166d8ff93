/* patients.h: publishes reports in the words of phrases.h, for tests that need many patients in
 * one world.  Include after cmocka.h. */
#ifndef TESTS_LOOKUP_PATIENTS_H
#define TESTS_LOOKUP_PATIENTS_H

#include "tests/whole/phrases.h"

enum { ASKING_HOUSE = 3 };

/* Return the card of a patient who has no reports yet.  It lives as long as the row. */
static inline char *
new_patient(void)
{
    static const int weights[] = {7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2};
    static unsigned patients;
    char card[32];
    int sum = 0;
    assert_true(++patients < 100);
    (void)snprintf(card, sizeof card, "11010519491231%02u2X", patients);
    for (size_t i = 0; i < sizeof weights / sizeof *weights; i++) {
        sum += (card[i] - '0') * weights[i];
    }
    card[17] = "10X98765432"[sum % 11];
    return phrase_copy(card);
}

/* Publish reports that are separated by ";".  A report is of the hospital h0 unless it says
 * `own`, and may be `restricted` or `taken-back`. */
static inline void
publish_reports(struct world *world, const char *card, const char *given)
{
    static unsigned reports;
    FOR_PARTS (phrase, given + strspn(given, " "), ";") {
        const unsigned house = phrase_take(phrase, "own") ? ASKING_HOUSE : 0;
        const bool is_restricted = phrase_take(phrase, "restricted");
        const bool is_withdrawn = phrase_take(phrase, "taken-back");
        const Hr__Report *words = phrase_report(phrase);

        char number[16];
        struct world_report r;
        (void)snprintf(number, sizeof number, "R%u", ++reports);
        world_report(&r, number, card);
        r.report.held = is_restricted;
        r.report.examined_at = r.report.reported_at = words->examined_at;
        r.report.items = words->items;
        r.report.n_items = words->n_items;
        OK(world_publish(world, house, &r, 0));
        if (is_withdrawn) {
            OK(world_publish(world, house, &r, 1));
        }
    }
}

#endif
