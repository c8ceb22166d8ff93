#include "node/exchange/order/diagnoses.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/exchange/lookup/inventory.h"
#include "node/exchange/order/fit.h"
#include "node/exchange/order/specimens.h"
#include "node/results/publish/paraffin.h"
#include "proto/memory.h"

/* These limits never hide what names a tumour. */
enum {
    SPECIMENS_MAX = 3,
    CHARACTERS_MAX = 100, /* No further sentence of a report begins after so many. */
    SENTENCE_CHARACTERS_MAX = 200
};

bool
diagnoses_exist(const Hr__Answer__Lookup *order)
{
    for (size_t i = 0; order->inventory != NULL && i < order->inventory->n_recent; i++) {
        if (order->inventory->recent[i]->diagnosis) {
            return true;
        }
    }
    return false;
}

bool
diagnoses_share_specimen(const struct order_row *one, const struct order_row *other)
{
    if (one->specimen_group != 0 || other->specimen_group != 0) {
        return one->specimen_group == other->specimen_group;
    }
    return rows_same_report(one, other);
}

bool
diagnosis_names_tumour(struct view text)
{
    return text_has_any(text, vocabulary_tumour);
}

/* ---- the sentences ---- */

static size_t
count_characters(struct view text)
{
    size_t count = 0;
    for (size_t i = 0; i < text.count; i++) {
        count += (text.bytes[i] & 0xC0) != 0x80;
    }
    return count;
}

bool
diagnosis_shorten(struct view text, struct page *out)
{
    size_t used = 0;
    bool is_whole = true, follows_gap = false;
    while (text.count > 0) {
        const struct view sentence = impression_cut_sentence(&text);
        const size_t characters = count_characters(text_trim(sentence));
        const bool is_grave = diagnosis_names_tumour(sentence);
        const bool has_room = used < CHARACTERS_MAX && characters <= SENTENCE_CHARACTERS_MAX;
        if (is_grave || has_room || characters == 0) {
            page_put(out, "%.*s", (int)sentence.count, (const char *)sentence.bytes);
            used += is_grave ? 0 : characters;
            follows_gap &= characters == 0;
        } else {
            page_put(out, "%s", follows_gap ? "" : "……");
            follows_gap = true;
            is_whole = false;
        }
    }
    return is_whole;
}

/* ---- the reports ---- */

static bool
is_later_reading(const struct order_row *later, const struct order_row *earlier)
{
    return later->specimen_group != 0 && later->specimen_group == earlier->specimen_group &&
           later->reading > earlier->reading;
}

/* The stains of an intimate specimen tell of it, although they need not name it. */
static bool
follows_withheld(const struct order_values *order, const struct order_values *fetched,
                 const struct order_row *row)
{
    ROWS_EACH (earlier, fetched->results) {
        if (is_later_reading(row, earlier) && impression_row_is_withheld(order, earlier)) {
            return !row->critical;
        }
    }
    return false;
}

/* Add the rows of a report to `out`, or else count it there. */
static void
add_report(const struct order_values *order, const struct order_values *fetched,
           const Hr__Answer__Listed *report, struct diagnoses *out)
{
    if (listed_is_withdrawn(report)) {
        out->withdrawn++;
        return;
    }

    const size_t before = out->count;
    bool withheld = impression_is_withheld(order, fetched, report);
    for (const struct order_row *row = impression_of(order, fetched, report, NULL); row != NULL;
         row = impression_of(order, fetched, report, row)) {
        if (follows_withheld(order, fetched, row)) {
            withheld = true;
        } else {
            out->rows[out->count++] = row;
        }
    }

    out->withheld |= withheld;
    if (out->count > before || withheld) {
        return;
    }
    if (impression_state_of(order, fetched, report) == IMPRESSION_MISFILED) {
        out->misfiled++;
    } else {
        out->unread++;
    }
}

/* Return whether a row is a final diagnosis of tissue without a warning, and no further stain.
 */
static bool
is_paraffin_report(const struct order_row *row)
{
    const bool is_diagnosis =
        text_is_any(text_view(row->item), "PATH.HE|PATH.REPORT|PATH.SURGICAL") ||
        text_begins(text_view(row->item), "PATH.BIOPSY.");
    return is_diagnosis && text_is_any(text_view(row->status), "final|corrected") &&
           !impression_row_is_doubted(row);
}

static bool
is_overruled(const struct order_values *fetched, const struct diagnoses *all,
             const struct order_row *row)
{
    if (!paraffin_is_frozen(row_result(row)) ||
        !specimen_is_certain(fetched, row->specimen_group)) {
        return false;
    }
    for (size_t i = 0; i < all->count; i++) {
        if (is_later_reading(all->rows[i], row) && is_paraffin_report(all->rows[i])) {
            return true;
        }
    }
    return false;
}

/* Whoever has a tumour's genes tested has a tumour. */
static bool
specimen_has_tumour(const struct diagnoses *all, const struct order_row *of)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct order_row *row = all->rows[i];
        if (diagnoses_share_specimen(row, of) &&
            (item_is_tumour_genetics(row->catalog_item) || row->critical ||
             diagnosis_names_tumour(text_view(impression_text(row))))) {
            return true;
        }
    }
    return false;
}

static const struct order_row *
row_at(const void *element)
{
    return *(const struct order_row *const *)element;
}

/* Move the rows that have room from `found` to `out`: those of specimens with a tumour, or else
 * the others.  *specimens counts the specimens in `out`. */
static void
take_specimens(const struct order_values *fetched, const struct diagnoses *found,
               bool with_tumour, size_t *specimens, struct diagnoses *out)
{
    const struct order_row *last = NULL;
    for (size_t i = 0; i < found->count; i++) {
        const struct order_row *row = found->rows[i];
        if (specimen_has_tumour(found, row) != with_tumour ||
            is_overruled(fetched, found, row)) {
            continue;
        }

        *specimens += last == NULL || !diagnoses_share_specimen(last, row);
        if (with_tumour || *specimens <= SPECIMENS_MAX) {
            out->rows[out->count++] = row;
        } else {
            out->further += last == NULL || !rows_same_report(last, row);
        }
        last = row;
    }
}

struct diagnoses
diagnoses_choose(const struct order_values *order, const struct order_values *fetched)
{
    const Hr__Answer__Inventory *all = order->lookup->inventory;
    struct diagnoses found = {.rows = xcalloc(fetched->results.count + 1, sizeof *found.rows)};
    for (size_t i = 0; all != NULL && i < all->n_recent; i++) {
        if (all->recent[i]->diagnosis &&
            !impression_is_in_order(order->lookup, all->recent[i])) {
            add_report(order, fetched, all->recent[i], &found);
        }
    }
    specimens_gather(found.rows, found.count, sizeof *found.rows, row_at);

    struct diagnoses chosen = found;
    size_t specimens = 0;
    chosen.rows = xcalloc(found.count + 1, sizeof *chosen.rows);
    chosen.count = 0;
    take_specimens(fetched, &found, true, &specimens, &chosen);
    take_specimens(fetched, &found, false, &specimens, &chosen);
    free(found.rows);
    return chosen;
}
