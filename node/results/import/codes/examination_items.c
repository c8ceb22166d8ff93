#include "node/results/import/codes/examination_items.h"

#include "node/results/clinical/subject.h"
#include "node/results/import/codes/examination_grammar.h"
#include "proto/list.h"

enum { ITEM_PARTS_MAX = 5 };

/* An item may consist of several examinations, as 甲状腺及颈部淋巴结超声 does. */
struct item_reading {
    const struct catalog_item *item;
    struct examination parts[ITEM_PARTS_MAX];
    size_t count;
};

static bool
is_definite(const struct examination *examination)
{
    return !examination->doubtful && examination->region != REGION_NONE &&
           examination_is_one_modality(examination->modalities);
}

static void
add_name(struct examination_index *index, const struct catalog_item *item, const char *name)
{
    if (strcmp(item->kind, "imaging") != 0) {
        return;
    }
    const struct examinations reading = examinations_named(name);
    struct item_reading one = {.item = item};
    for (; one.count < reading.count; one.count++) {
        if (one.count == ITEM_PARTS_MAX || !is_definite(&reading.at[one.count])) {
            return;
        }
        one.parts[one.count] = reading.at[one.count];
    }
    list_grow(&index->at, &index->room, index->count + 1, sizeof *index->at);
    index->at[index->count++] = one;
}

static void
fill(struct examination_index *index, const struct catalog *catalog)
{
    size_t count;
    const struct catalog_item *items = catalog_items(catalog, &count);
    for (size_t i = 0; i < count; i++) {
        add_name(index, &items[i], items[i].name);
    }
    const struct catalog_name *names = catalog_names(catalog, &count);
    for (size_t i = 0; i < count; i++) {
        if (names[i].match == MATCH_NAME) {
            add_name(index, names[i].item, names[i].text);
        }
    }
}

/* Does this part of an item cover `region`?  The item for all limbs never covers a finger or
 * toe, because names do not tell them apart reliably.  Nor does it cover a bare limb ultrasound
 * (下肢彩超), which more likely means the vessels. */
static bool
stands_for(const struct examination *part, uint16_t region)
{
    if (!region_is_open(part->region)) {
        return part->region == region;
    }
    const bool may_be_vascular = part->modalities == MODALITY_US && part->traits == 0 &&
                                 (region == REGION_ARM || region == REGION_LEG);
    const bool is_heading = region == REGION_LIMBS && part->modalities != MODALITY_US;
    return region_is_within(region, part->region) && !region_is_within(region, REGION_DIGIT) &&
           !may_be_vascular && !is_heading;
}

/* Return how closely a part of an item describes an examination, or 0 if it does not.  The item
 * may leave out views and details, but it states nothing that the examination lacks. */
static unsigned
closeness(const struct examination *part, const struct examination *examination)
{
    if (!stands_for(part, examination->region) || part->modalities != examination->modalities ||
        !is_definite(examination)) {
        return 0;
    }

    uint64_t defining = examination_techniques() | words_traits(ROLE_VARIANT);
    if (examination->modalities == MODALITY_MR &&
        (examination->traits & examination_techniques()) != 0) {
        defining &= ~(uint64_t)TRAIT_CONTRAST;
    }

    const uint64_t stated = part->traits & ~(uint64_t)TRAIT_PLAIN;
    const bool side_fits = part->sides == examination->sides ||
                           examination->sides == SUBJECT_BOTH || part->sides == 0;
    if (!side_fits || (stated & ~examination->traits) != 0 ||
        (examination->traits & defining & ~stated) != 0) {
        return 0;
    }
    if (region_is_open(part->region)) {
        return 1;
    }

    unsigned score = 100U + (part->sides == examination->sides) + (part->sides != 0);
    for (uint64_t rest = stated; rest != 0; rest &= rest - 1) {
        score += 4;
    }
    return score;
}

/* For each side of each examination, the views that the chosen items cover.  TRAIT_PLAIN is set
 * once any item covers that side. */
struct coverage {
    uint64_t of[EXAMINATIONS_READ_MAX][2];
};

/* Return how well an item fits a reading, or 0 if it does not fit or covers nothing new.  The
 * item of all limbs covers only examination `at`, because another limb may have its own. */
static unsigned
cover(const struct item_reading *one, const struct examinations *reading, size_t at,
      struct coverage *coverage)
{
    unsigned total = 0;
    bool is_new = false;
    for (const struct examination *part = one->parts; part < one->parts + one->count; part++) {
        const uint64_t views = (part->traits & words_traits(ROLE_VIEW)) | TRAIT_PLAIN;
        unsigned best = 0;
        for (size_t i = 0; i < reading->count; i++) {
            const bool applies = i == at || !one->item->site_open;
            const unsigned score = applies ? closeness(part, &reading->at[i]) : 0;
            best = score > best ? score : best;
            for (size_t side = 0; score > 0 && side < 2; side++) {
                const bool is_other =
                    part->sides == (side == 0 ? SUBJECT_RIGHT : SUBJECT_LEFT) &&
                    reading->at[i].sides == SUBJECT_BOTH;
                is_new |= !is_other && (views & ~coverage->of[i][side]) != 0;
                coverage->of[i][side] |= is_other ? 0 : views;
            }
        }
        if (best == 0) {
            return 0;
        }
        total += best;
    }
    return is_new ? total : 0;
}

/* A sequence such as DWI needs no item of its own if the scan of its region has one. */
static bool
is_sequence_of_scan(const struct examinations *reading, size_t at,
                    const struct coverage *coverage)
{
    const struct examination *examination = &reading->at[at];
    bool has_scan = false;
    for (size_t i = 0; i < reading->count; i++) {
        has_scan |= coverage->of[i][0] != 0 && reading->at[i].region == examination->region &&
                    reading->at[i].modalities == examination->modalities &&
                    (reading->at[i].traits & examination_techniques()) == 0;
    }
    return has_scan && !examination->doubtful &&
           (examination->traits & words_traits(ROLE_SEQUENCE)) != 0;
}

/* Return the best item that covers more of this examination, or NULL. */
static const struct item_reading *
best_item(const struct examination_index *index, const struct examinations *reading, size_t at,
          const struct coverage *coverage)
{
    const struct item_reading *best = NULL;
    unsigned best_score = 0;
    for (const struct item_reading *one = index->at; one < index->at + index->count; one++) {
        bool has_region = false;
        for (size_t i = 0; i < one->count; i++) {
            has_region |= stands_for(&one->parts[i], reading->at[at].region);
        }
        if (has_region) {
            struct coverage trial = *coverage;
            const unsigned score = cover(one, reading, at, &trial);
            best = score > best_score ? one : best;
            best_score = score > best_score ? score : best_score;
        }
    }
    return best;
}

static bool
is_wider(const struct item_reading *one, const struct examination *examination)
{
    const bool has_side = one->item->side_open || one->parts->sides != 0;
    return one->item->site_open ||
           (!has_side && examination->sides != 0 && examination->sides != SUBJECT_BOTH);
}

struct examination_items
examination_items_find(struct examination_index *index, const struct catalog *catalog,
                       const struct examinations *reading)
{
    struct coverage coverage = {0};
    struct examination_items found = {.count = 0};
    for (size_t i = 0; i < reading->count; i++) {
        if (!is_definite(&reading->at[i])) {
            continue;
        }
        if (index->count == 0) {
            fill(index, catalog);
        }
        for (const struct item_reading *one;
             found.count < EXAMINATION_ITEMS_MAX &&
             (one = best_item(index, reading, i, &coverage)) != NULL;) {
            (void)cover(one, reading, i, &coverage);
            found.are_wider |= is_wider(one, &reading->at[i]);
            if (!examination_items_have(&found, one->item)) {
                found.at[found.count++] = one->item;
            }
        }
    }

    for (size_t i = 0; i < reading->count; i++) {
        if ((coverage.of[i][0] == 0 || coverage.of[i][1] == 0) &&
            !is_sequence_of_scan(reading, i, &coverage)) {
            found.missing |= UINT32_C(1) << i;
        }
        found.are_wider |=
            (reading->at[i].traits & words_traits(ROLE_VIEW) & ~coverage.of[i][0]) != 0;
    }
    return found;
}

bool
examination_items_have(const struct examination_items *items, const struct catalog_item *item)
{
    for (size_t i = 0; i < items->count; i++) {
        if (items->at[i] == item) {
            return true;
        }
    }

    return false;
}
