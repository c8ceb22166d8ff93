#include "node/exchange/lookup/daemon/unmapped.h"

#include "node/results/clinical/subject.h"
#include "node/results/import/codes/examination_words.h"
#include "node/results/import/codes/matcher.h"

static bool
names_modality(const struct examinations *reading)
{
    bool names = false;
    for (size_t i = 0; i < reading->count; i++) {
        names |= reading->at[i].modalities != EXAMINATION_ANY_MODALITY;
    }
    return names;
}

/* A name such as 胸部CT gets the item of the plain scan, but the study may have had contrast.
 */
static bool
says_plain(const struct examination_source *source)
{
    const struct examinations stated = examinations_read(source);
    bool says = false;
    for (size_t i = 0; i < stated.count; i++) {
        says |= (stated.at[i].traits & TRAIT_PLAIN) != 0;
    }
    return says;
}

/* A laboratory result, or a measurement below an examination, counts as an examination only if
 * it is in words and its own name says so. */
static bool
examination_is_like(const struct catalog *catalog, const Hr__Report *report,
                    const Hr__Item *item, const struct examinations *ordered)
{
    const struct catalog_item *held = catalog_by_code(catalog, text_view(item->code));
    const struct examination_source source = examination_source_of(report, item);
    if (held != NULL) {
        struct examinations done = examinations_of_item(held->code, held->name);
        const bool is_open = strcmp(item->local_code, item->code) != 0 && !says_plain(&source);
        for (size_t i = 0; is_open && i < done.count; i++) {
            done.at[i].traits &= ~(uint64_t)TRAIT_PLAIN;
        }
        return strcmp(held->kind, "imaging") == 0 && names_modality(&done) &&
               examinations_could_be(&done, ordered);
    }
    const bool is_examination = strcmp(report->kind, "imaging") == 0 &&
                                (item->value[0] == '\0' || item == report->items[0]);
    if (!is_examination && text_is_decimal(text_view(item->value))) {
        return false;
    }
    const struct examinations done = examinations_read(&source);
    return (is_examination || names_modality(&done)) && examinations_could_be(&done, ordered);
}

/* `ordered` is NULL if the catalog does not have the name. */
static bool
is_like_order(const struct catalog *catalog, const Hr__Report *report, const Hr__Item *item,
              const struct catalog_item *ordered, const char *name)
{
    const bool wants_tissue = ordered == NULL ? subject_names_tissue(text_view(name))
                                              : strcmp(ordered->kind, "pathology") == 0;
    if (wants_tissue &&
        (report == NULL || subject_is_tissue(report, item) ||
         (item->code[0] == '\0' && subject_names_tissue(text_view(item->name))))) {
        return true;
    }
    if (wants_tissue && ordered != NULL) {
        return false;
    }
    const struct examinations reading =
        ordered == NULL ? examinations_named(name)
                        : examinations_of_item(ordered->code, ordered->name);
    const bool needs_modality = ordered == NULL || item->code[0] != '\0';
    if ((needs_modality && !names_modality(&reading)) ||
        (ordered == NULL && modality_prefix(name) != NULL)) {
        return false;
    }
    return report == NULL || examination_is_like(catalog, report, item, &reading);
}

static bool
title_covers(const struct ordered_book *book, const struct match_query *result,
             const struct catalog_item *ordered)
{
    struct match_query q = {
        .kind = result->kind, .specimen = result->specimen, .panel = result->panel};
    json_auto_t *list = json_array();
    ordered_read_names(book, text_view(q.panel), list);
    JSON_EACH (one, list) {
        const struct catalog_item *covered = ordered_item(book, one);
        q.name = covered != NULL ? covered->name : json_text(one, "item");
        /* The matcher takes an unknown Latin name for any test. */
        const bool is_code =
            covered == NULL && strpbrk(q.name, "\xE4\xE5\xE6\xE7\xE8\xE9") == NULL;
        if (covered == ordered ||
            (!is_code && match_could_be(codemap_names(ordered_map(book)), &q, ordered))) {
            return true;
        }
    }
    return false;
}

bool
unmapped_could_be(const struct ordered_book *book, const Hr__Report *report,
                  const Hr__Item *item, const char *code)
{
    const struct codemap *map = ordered_map(book);
    const struct catalog_item *ordered = catalog_by_code(codemap_catalog(map), text_view(code));
    if (ordered == NULL || strcmp(ordered->kind, "laboratory") != 0) {
        return is_like_order(codemap_catalog(map), report, item, ordered, code);
    }
    const struct match_query q = {.name = item->name[0] == '\0' ? item->local_code : item->name,
                                  .kind = report->kind,
                                  .value = item->value,
                                  .unit = item->unit,
                                  .reference = item->reference,
                                  .specimen = item->specimen[0] == '\0' ? report->specimen
                                                                        : item->specimen,
                                  .panel = report->service};
    if (match_could_be(codemap_names(map), &q, ordered)) {
        return true;
    }
    return strcmp(report->kind, "laboratory") == 0 &&
           match_item(codemap_names(map), &q) == NULL &&
           match_check(&q, code) == CONTRADICTION_NONE && title_covers(book, &q, ordered);
}
