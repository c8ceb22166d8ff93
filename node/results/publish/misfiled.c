#include "node/results/publish/misfiled.h"

#include "proto/base.h"

bool
misfiled_is_correction(const Hr__Report *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (identity_rank(&(struct result){report, report->items[i]}) == RANK_CORRECTED) {
            return true;
        }
    }
    return identity_rank(&(struct result){report, NULL}) == RANK_CORRECTED ||
           identity_is_replacement(report);
}

/* A report that waits may have unexplained codes, so within one program a name is enough. */
static bool
is_same_test(const struct result *said, const struct result *stands)
{
    if (!identity_same_program(said->report, stands->report)) {
        Hr__Item moved = *stands->item;
        moved.collected_at = text_lend(identity_collected_at(said));
        return identity_same_across_channels(said, &(struct result){stands->report, &moved});
    }

    const char *one = said->item->code, *other = stands->item->code;
    const bool items_differ = one[0] != '\0' && other[0] != '\0' && strcmp(one, other) != 0;
    return !items_differ && identity_may_mean(said, stands);
}

/* How many pairs of results have the same test, and how many of those the same value. */
struct overlap {
    size_t tests, values;
};

static struct overlap
find_overlap(const Hr__Report *said, const Hr__Report *stands, bool needs_same_time)
{
    struct overlap overlap = {0};
    for (size_t i = 0; i < said->n_items; i++) {
        const struct result one = {said, said->items[i]};
        for (size_t k = 0; k < stands->n_items; k++) {
            const struct result other = {stands, stands->items[k]};
            if (is_same_test(&one, &other) &&
                (!needs_same_time || identity_same_moment(&one, &other))) {
                overlap.tests++;
                overlap.values += identity_values_agree(&one, &other);
            }
        }
    }
    return overlap;
}

static bool
has_same_values(struct overlap overlap)
{
    return overlap.tests > 0 && 2 * overlap.values >= overlap.tests;
}

bool
misfiled_is_version(const Hr__Report *said, const Hr__Report *stands, enum misfiled_tie tie)
{
    if (tie == TIE_COUNTER) {
        return false;
    }

    const struct overlap at_same_time = find_overlap(said, stands, true);
    if (tie == TIE_NUMBER) {
        return has_same_values(at_same_time);
    }
    return at_same_time.tests > 0 || has_same_values(find_overlap(said, stands, false));
}
