/* worklist/twins.h: finds the typed report that an analyser's table repeats, or the reverse.
 * Pure.
 *
 * The two have other numbers, and often other names for their tests, so only their values show
 * that they are of one tube.  They must share two numbers, because a single one repeats by
 * chance, and no shared result may differ.  Two uploads are never twins, nor two forms. */
#ifndef NODE_WORKLIST_TWINS_H
#define NODE_WORKLIST_TWINS_H

#include "proto/base.h"

enum twinship {
    TWINS_NOT,
    /* Within an hour they share two numbers, but another result differs, as after a slip. */
    TWINS_NEARLY,
    /* They call their specimen differently, or one has several draws, so they cannot merge. */
    TWINS_UNLIKE,
    /* They are over an hour apart, or only one names a time point, so the doctor decides. */
    TWINS_DOUBTFUL,
    TWINS_CERTAIN
};

/* Compare two whole entries or tables. */
enum twinship twins_compare(const json_t *a, const json_t *b);

/* Whether a draft can be merged without losing a correction that she has made in it. */
bool twins_can_merge(const json_t *draft, const json_t *other);

/* Whether two whole entries have a result of one test. */
bool twins_overlap(const json_t *a, const json_t *b);

/* Whether two whole entries have one conclusion and no differing value, and share either. */
bool twins_have_same_results(const json_t *a, const json_t *b);

/* Whether two of the `results` of views have one value, however it is spelled. */
bool twins_have_one_value(const json_t *a, const json_t *b);

#endif
