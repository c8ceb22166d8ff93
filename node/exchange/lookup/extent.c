#include "node/exchange/lookup/extent.h"

#include "node/results/import/codes/examination_words.h"

static bool
is_fetal(const struct study *study)
{
    bool is = study->item.at->is_fetal;
    EXAMINATIONS_EACH (examination, &study->named) {
        is |= examination->is_fetal &&
              (examination->modalities & study->item.at->modalities) != 0;
    }
    return is;
}

/* Return the study's own parsed name, or the catalog's if the own one is a code or was not
 * understood. */
static const struct examinations *
best_reading(const struct study *study)
{
    return examinations_part(&study->named, &study->item).region != REGION_NONE ? &study->named
                                                                                : &study->item;
}

/* Return whether the examinations `done` show `region`.  A section of the trunk shows all that
 * lies in it, and an area such as 腹部 (abdomen) shows its organs.  A limb's bone need not show
 * its joints. */
static bool
shows_region(const struct examinations *done, uint16_t region)
{
    bool is_shown = false;
    for (size_t i = 0; i < done->extent.included_count; i++) {
        is_shown |= done->extent.included[i] == region;
    }
    EXAMINATIONS_EACH (examination, done) {
        const enum word_role role = region_role(examination->region);
        const bool is_whole =
            role == ROLE_BLOCK || (role == ROLE_AREA && region_role(region) != ROLE_BLOCK);
        is_shown |= examination->region == region ||
                    (is_whole && region_is_within(region, examination->region) &&
                     !region_is_within(region, REGION_LIMBS));
    }
    return is_shown;
}

static bool
lacks_included_region(const struct study *order, const struct study *report)
{
    bool lacks = false;
    for (size_t i = 0; i < order->named.extent.included_count; i++) {
        const uint16_t region = order->named.extent.included[i];
        lacks |= region_is_within(region, order->item.at->region) &&
                 !shows_region(&report->named, region) && !shows_region(&report->item, region);
    }
    EXAMINATIONS_EACH (examination, &order->named) {
        lacks |= examination_comes_along(examination, order->item.at) &&
                 !shows_region(&report->named, examination->region) &&
                 !shows_region(&report->item, examination->region);
    }
    return lacks;
}

static bool
has_limb(const struct examinations *done, const struct examination *wanted)
{
    const uint64_t views = words_traits(ROLE_VIEW);
    bool has = false;
    EXAMINATIONS_EACH (examination, done) {
        const bool has_side =
            examination->sides == 0 || (wanted->sides & ~examination->sides) == 0;
        const bool has_views = (examination->traits & views) == 0 ||
                               (wanted->traits & views & ~examination->traits) == 0;
        const bool is_vague = region_role(examination->region) == ROLE_AREA &&
                              region_is_within(wanted->region, examination->region);
        has |= (examination->region == wanted->region || is_vague) && has_side && has_views;
    }
    return has;
}

/* Return whether the report lacks an ordered limb.  One catalog item covers all limbs, so the
 * names must be compared. */
static bool
lacks_limb(const struct study *order, const struct study *report)
{
    const struct examinations *wanted = best_reading(order);
    bool lacks = false;
    EXAMINATIONS_EACH (examination, wanted) {
        lacks |= !region_is_open(examination->region) &&
                 examination_belongs(examination, &order->item) &&
                 !has_limb(best_reading(report), examination);
    }
    return lacks &&
           (region_is_open(order->item.at->region) || region_is_open(report->item.at->region));
}

/* An ambulatory recording lasts a day unless its name says otherwise. */
static uint32_t
hours_of(const struct study *study)
{
    const bool is_ambulatory = (study->item.at->traits & TRAIT_AMBULATORY) != 0;
    if (study->named.extent.hours != 0 && (is_ambulatory || study->named.count == 1)) {
        return study->named.extent.hours;
    }
    return is_ambulatory ? 24 : study->item.extent.hours;
}

static bool
is_segment(const struct study *study)
{
    return (examinations_part(&study->named, &study->item).traits & TRAITS_SEGMENT) != 0;
}

/* Return whether a named region is just "arm" or "leg", and the catalog item leaves the region
 * open.  Price lists call an X-ray of any leg bone 下肢 (lower limb), so two such names may
 * mean different bones. */
static bool
names_only_limb(const struct study *study)
{
    bool names = false;
    EXAMINATIONS_EACH (examination, &study->named) {
        names |= examination->region == REGION_ARM || examination->region == REGION_LEG;
    }
    return names && region_is_open(study->item.at->region);
}

/* Return the MRI sequences, such as DWI, that the study's name states.  Skip the head, whose
 * sequences have catalog items of their own. */
static uint64_t
sequences_of(const struct study *study)
{
    uint64_t traits = 0;
    EXAMINATIONS_EACH (examination, &study->named) {
        if (examination->region != REGION_HEAD &&
            examination_belongs(examination, &study->item)) {
            traits |= examination->traits;
        }
    }
    return traits & words_traits(ROLE_SEQUENCE);
}

enum fit
extent_compare(const struct study *order, const struct study *report)
{
    const bool lacks_doppler = report->named.extent.is_m_mode && !order->named.extent.is_m_mode;
    if (is_fetal(order) != is_fetal(report) || hours_of(order) > hours_of(report) ||
        lacks_doppler || lacks_included_region(order, report) || lacks_limb(order, report)) {
        return FIT_CONTRADICTS;
    }

    const uint64_t extras =
        report->named.extent.extras | report->item.extent.extras | EXTRA_ONE_SIDE;
    const bool lacks_extra = (order->named.extent.extras & (~extras | EXTRA_ADDITION)) != 0;
    const bool lacks_sequence = (sequences_of(order) & ~sequences_of(report)) != 0;
    const bool is_one_sided = (report->named.extent.extras & EXTRA_ONE_SIDE) != 0 &&
                              examinations_part(&report->named, &report->item).sides == 0;
    if (lacks_extra || is_one_sided || lacks_sequence || names_only_limb(report) ||
        (is_segment(report) && !is_segment(order))) {
        return FIT_NOT_STATED;
    }

    const uint32_t wanted = order->named.extent.vertebrae,
                   done = report->named.extent.vertebrae;
    if (wanted == done || !region_is_within(order->item.at->region, REGION_SPINE)) {
        return FIT_FITS;
    }
    if (wanted != 0 && done != 0) {
        return (wanted & ~done) == 0 ? FIT_FITS : FIT_CONTRADICTS;
    }

    /* Only one name lists vertebrae.  A disc scan usually covers just a few levels, while any
     * other study covers the whole section of the spine. */
    const bool is_of_discs = (order->item.at->traits & TRAIT_DISC) != 0;
    const bool is_usual = is_of_discs ? wanted == 0 : done == 0;
    return is_usual ? FIT_FITS : FIT_NOT_STATED;
}
