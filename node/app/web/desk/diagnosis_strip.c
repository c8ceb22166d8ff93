#include "node/app/web/desk/diagnosis_strip.h"

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/report_list.h"
#include "node/exchange/lookup/inventory.h"
#include "node/exchange/order/diagnoses.h"
#include "node/exchange/order/specimens.h"
#include "node/results/clinical/specialty.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/import/codes/intimate.h"
#include "proto/plural.h"

struct strip {
    const struct desk *desk;
    const struct order_values *fetched;
    struct diagnoses diagnoses;
};

static void
put_sentences(struct page *page, struct view text)
{
    while (text.count > 0) {
        const struct view sentence = impression_cut_sentence(&text);
        const bool is_grave = diagnosis_names_tumour(sentence);
        page_html(page, is_grave ? "<b>" : "<span>");
        page_put_html(page, sentence);
        page_html(page, is_grave ? "</b>" : "</span>");
    }
}

/* Write the name and the words of a row.  Return false if some words had no room. */
static bool
put_words(struct strip *strip, const struct order_row *row)
{
    const struct desk *desk = strip->desk;
    struct page allowed = {0}, shortened = {0};
    const bool is_cut = !impression_write(desk->a, row, &allowed);
    const bool is_whole = diagnosis_shorten(
        (struct view){(const uint8_t *)allowed.bytes, allowed.size}, &shortened);

    page_html(desk->p, "<small>%s</small> ", phrase_row(desk, row).text);
    put_sentences(desk->p, (struct view){(const uint8_t *)shortened.bytes, shortened.size});
    page_html(desk->p, " %s ",
              item_is_tumour_genetics(row->catalog_item) ? unit_text(row->unit) : "");
    if (is_cut) {
        page_html(desk->p, "<span class=ask>%s</span> ", _("INCOMPLETE: a part is not shown."));
        strip->diagnoses.withheld = true;
    }

    free(allowed.bytes);
    free(shortened.bytes);
    return is_whole;
}

/* The strip has each later report itself, so it omits the caveats about one. */
static void
put_warnings(struct strip *strip, const struct order_row *row, json_t *seen)
{
    const struct desk *desk = strip->desk;
    CAVEATS_EACH (caveat, row->caveats) {
        const bool is_warning = caveat->against && caveat->severity >= CAVEAT_WARNING;
        const bool is_of_later = caveat->newer != NULL || caveat->kind == CAVEAT_KIND_unmatched;
        if (!is_warning || is_of_later || !desk_is_printed(caveat) ||
            !desk_first_time(seen, caveat->text)) {
            continue;
        }
        if (!row->critical &&
            intimate_text(desk->a->lookup->specialties, text_view(caveat->text))) {
            strip->diagnoses.withheld = true;
            continue;
        }
        page_html(desk->p, "<span class=%s>%s</span> ",
                  caveat->severity == CAVEAT_CRITICAL ? "bad" : "ask",
                  desk_caveat_words(caveat));
    }
}

/* Write one specimen, which has `count` rows, as a paragraph. */
static void
put_specimen(struct strip *strip, const struct order_row *const *rows, size_t count)
{
    const struct desk *desk = strip->desk;
    json_auto_t *seen = json_object(), *hospitals = json_object();
    bool is_whole = true, may_be_outdated = false;
    page_html(desk->p, "<p>");
    for (size_t i = 0; i < count; i++) {
        if (i > 0 && !rows_same_report(rows[i - 1], rows[i])) {
            json_object_clear(seen);
        }
        is_whole &= put_words(strip, rows[i]);
        put_warnings(strip, rows[i], seen);
        may_be_outdated |= impression_may_be_outdated(desk->a, rows[i]);
    }
    if (may_be_outdated) {
        page_html(desk->p, "<span class=ask>%s</span> ",
                  _("A later report may differ: see All reports"));
    }

    page_html(desk->p, "<small>");
    desk_age(desk, rows[0]->examined_at);
    for (size_t i = 0; i < count; i++) {
        if (desk_first_time(hospitals, rows[i]->issuer)) {
            page_html(desk->p, "　%s", rows[i]->issuer_name);
        }
    }
    if (count > 1 && rows[0]->specimen_group != 0 &&
        !specimen_is_certain(strip->fetched, rows[0]->specimen_group)) {
        page_html(desk->p, "　%s", _("perhaps of one specimen"));
    }
    page_html(desk->p, "</small>");
    desk_button(desk, "/all", 0, is_whole ? _("Read the report") : _("Read the whole report"));
    page_html(desk->p, "</p>");
}

static void
put_warning_link(const struct desk *desk, const char *words)
{
    page_html(desk->p, "<span class=ask>");
    desk_button(desk, "/all", 0, words);
    page_html(desk->p, "</span>");
}

/* Say what the strip does not print. */
static void
put_rest(const struct strip *strip)
{
    const struct desk *desk = strip->desk;
    const struct diagnoses *all = &strip->diagnoses;
    char words[200];
    if (all->further > 0) {
        plural_snprintf(words, sizeof words, _("%zu further reports"), all->further);
        desk_button(desk, "/all", 0, words);
    }
    if (all->unread > 0) {
        plural_snprintf(words, sizeof words, _("%zu reports whose text is not shown here"),
                        all->unread);
        put_warning_link(desk, words);
    }
    if (all->misfiled > 0) {
        plural_snprintf(words, sizeof words, _("%zu reports that may be another patient's"),
                        all->misfiled);
        put_warning_link(desk, words);
    }
    if (all->withdrawn > 0) {
        plural_snprintf(words, sizeof words, _("Its hospital withdrew %zu reports"),
                        all->withdrawn);
        put_warning_link(desk, words);
    }
    if (all->withheld) {
        page_html(desk->p, "<span class=ask>");
        report_list_put_withheld(desk);
        page_html(desk->p, "</span>");
    }
}

static void
begin_strip(const struct desk *desk)
{
    page_html(desk->p,
              _("<section class=diagnoses><span class=s>Pathology elsewhere (%u "
                "days)</span><div>"),
              desk->a->lookup->scope->days);
}

/* An oncologist expects a diagnosis, so she must learn that none was found.  The words hold for
 * every patient, so that they tell nothing of a restricted report. */
static void
put_none(const struct desk *desk)
{
    const bool is_sure =
        order_answer_is_complete(desk->a->source) && desk->a->lookup->n_silent == 0;
    begin_strip(desk);
    if (is_sure) {
        page_html(desk->p, "<span class=s>%s</span>",
                  _("None was found that can be shown here. Restricted, unmapped and paper "
                    "reports may have one."));
    } else {
        page_html(desk->p, "<span class=ask>%s</span>",
                  _("None was found so far, but the search is incomplete."));
    }
    desk_button(desk, "/all", 0, _("All reports"));
    page_html(desk->p, "</div></section>");
}

static void
put_diagnoses(struct strip *strip)
{
    const struct diagnoses *all = &strip->diagnoses;
    if (all->count + all->unread + all->misfiled + all->withdrawn == 0 && !all->withheld) {
        return;
    }

    begin_strip(strip->desk);
    for (size_t first = 0, end = 0; first < all->count; first = end) {
        while (end < all->count && diagnoses_share_specimen(all->rows[first], all->rows[end])) {
            end++;
        }
        put_specimen(strip, all->rows + first, end - first);
    }
    put_rest(strip);
    page_html(strip->desk->p, "</div></section>");
}

void
diagnosis_strip_put(const struct desk *desk)
{
    const Hr__Answer__Lookup *lookup = desk->a->lookup;
    if (lookup->inventory == NULL || lookup->scope == NULL) {
        return;
    }
    if (!diagnoses_exist(lookup)) {
        if ((lookup->specialties & SPECIALTY_ONCOLOGY) != 0) {
            put_none(desk);
        }
        return;
    }

    struct order_values fetched = impressions_read(desk->a);
    struct strip strip = {desk, &fetched, diagnoses_choose(desk->a, &fetched)};
    put_diagnoses(&strip);
    free(strip.diagnoses.rows);
    order_values_free(&fetched);
}
