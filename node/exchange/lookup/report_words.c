#include "node/exchange/lookup/report_words.h"

#include "node/exchange/lookup/arena_text.h"
#include "node/exchange/lookup/visibility.h"
#include "node/results/clinical/referral.h"
#include "node/results/publish/identity.h"
#include "node/results/publish/narrative.h"
#include "proto/page.h"

static bool
is_listed(const struct lookup *lookup, const struct lookup_leaf *leaf, const Hr__Item *row)
{
    const bool is_file = narrative_is_file(row) || strcmp(row->value_type, "RP") == 0;
    if (row->value[0] == '\0' || is_file || identity_is_withdrawn(row)) {
        return false;
    }
    return !referral_is_row(row) && rows_may_show(lookup, leaf, row);
}

static void
put_row(struct page *page, const char *separator, const Hr__Item *row)
{
    const char *name = row->name[0] != '\0' ? row->name : row->local_code;
    if (page->size > 0) {
        page_put(page, "%s", separator);
    }
    if (name[0] != '\0') {
        page_put(page, "%s：", name);
    }
    page_put(page, "%s", row->value);
    if (row->unit[0] != '\0') {
        page_put(page, " %s", row->unit);
    }
}

/* Does a number stand for the examination, as a bone density does in a table? */
static bool
is_examinations_number(const Hr__Report *report, const Hr__Item *item)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (report->items[i]->code[0] != '\0' && report->items[i]->value[0] == '\0') {
            return false;
        }
    }
    return strcmp(report->kind, "imaging") == 0 && item->code[0] != '\0' &&
           text_is_decimal(text_view(item->value));
}

char *
report_words_findings(struct lookup *lookup, const struct lookup_leaf *leaf,
                      const Hr__Item *item)
{
    const Hr__Report *report = leaf->report;
    const bool is_examination =
        strcmp(report->kind, "laboratory") != 0 && item->value[0] == '\0';
    const bool is_number = is_examinations_number(report, item);
    if (!(is_examination || is_number) || report->impression[0] != '\0') {
        return report->findings;
    }

    struct page words = {0}, numbers = {0};
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *row = report->items[i];
        /* A row with the examination's own code, such as BMD, is a result of the same line. */
        const bool has_own_result =
            row->code[0] != '\0' && (is_number || strcmp(row->code, item->code) == 0);
        if (has_own_result || !is_listed(lookup, leaf, row)) {
            continue;
        }
        if (text_is_decimal(text_view(row->value))) {
            put_row(&numbers, "；", row);
        } else {
            put_row(&words, "\n", row);
        }
    }
    if (words.size + numbers.size == 0) {
        return report->findings;
    }

    const char *const parts[] = {narrative_once(report->findings), words.bytes, numbers.bytes};
    struct page all = {0};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (parts[i] != NULL && parts[i][0] != '\0') {
            page_put(&all, "%s%s", all.size > 0 ? "\n" : "", parts[i]);
        }
    }

    char *findings = arena_text(&lookup->memory, text_view(all.bytes));
    free(words.bytes);
    free(numbers.bytes);
    free(all.bytes);
    return findings;
}
