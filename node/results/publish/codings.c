#include "node/results/publish/codings.h"

#include "proto/base.h"

/* Whether a summary may include the item `number`.  A truncated summary lists only the smallest
 * numbers, so it may include any larger one. */
static bool
summary_may_include(const struct brief *brief, uint32_t number)
{
    for (uint32_t i = 0; i < brief->count; i++) {
        if (brief->numbers[i] >= number) {
            return brief->numbers[i] == number;
        }
    }
    return brief->more && number != 0;
}

void
codings_find(const struct publish_context *context, const Hr__Report *report,
             const struct brief *brief, struct codings *out)
{
    bool present[BRIEF_NUMBERS_MAX] = {false}, has_other_item = false;
    *out = (struct codings){.report = report, .brief = brief};
    for (size_t i = 0; i < report->n_items; i++) {
        const uint32_t number = context->number(context->ctx, report->items[i]->code);
        for (uint32_t k = 0; k < brief->count; k++) {
            present[k] = present[k] || brief->numbers[k] == number;
        }
        if (!summary_may_include(brief, number)) {
            out->free_count++;
            has_other_item = has_other_item || number != 0;
        }
    }

    for (uint32_t k = 0; k < brief->count; k++) {
        if (!present[k]) {
            out->absent[out->absent_count++] = brief->numbers[k];
        }
    }

    const bool agrees = out->absent_count == 0 && !has_other_item;
    if (agrees || out->absent_count > out->free_count || context->code == NULL) {
        return;
    }

    size_t count = 1;
    for (size_t i = 0; i < out->absent_count && count <= CODINGS_MAX; i++) {
        count *= out->free_count - i;
    }
    out->count = count <= CODINGS_MAX ? count : 0;
}

enum status
codings_make(const struct publish_context *context, const struct codings *all, size_t index,
             struct report_arena *arena, const Hr__Report **out)
{
    static char unmapped[] = "";
    const size_t count = all->report->n_items;
    assert(index < all->count);
    Hr__Report *report = report_editable(arena, all->report);
    Hr__Item **free_items = report_alloc(arena, count * sizeof *free_items);
    if (report_arena_failed(arena)) {
        return STATUS_NO_MEMORY;
    }

    size_t free_count = 0;
    for (size_t i = 0; i < count; i++) {
        Hr__Item *item = report->items[i];
        if (!summary_may_include(all->brief, context->number(context->ctx, item->code))) {
            item->code = unmapped;
            free_items[free_count++] = item;
        }
    }

    /* The index is a number in a mixed radix, each of whose digits picks one free result. */
    for (size_t i = 0; i < all->absent_count; i++) {
        assert(free_count > 0);
        const size_t pick = index % free_count;
        index /= free_count;
        free_items[pick]->code =
            report_text(arena, context->code(context->ctx, all->absent[i]));
        free_items[pick] = free_items[--free_count];
    }
    if (report_arena_failed(arena)) {
        return STATUS_NO_MEMORY;
    }

    *out = report;
    return context->mark == NULL ? STATUS_OK : context->mark(context->ctx, NULL, arena, report);
}
