#include "node/results/import/again.h"

#include "node/results/clinical/part.h"
#include "node/results/import/issuer.h"
#include "node/results/import/mapping.h"

/* Holds the open and restricted parts of a report until all their results are known. */
struct parts {
    const struct import_handler *handler;
    struct imported at[2];
    size_t count;
};

static enum status
keep_part(void *user, const struct imported *imported)
{
    struct parts *parts = user;
    assert(parts->count < 2);
    parts->at[parts->count++] = *imported;
    return STATUS_OK;
}

static void
pass_unmapped(void *user, const struct import_unmapped *unmapped)
{
    const struct parts *parts = user;
    parts->handler->unmapped(parts->handler->user, unmapped);
}

static enum status
map_report(struct import_run *run, struct published *was, const struct parts *parts)
{
    Hr__Report *report = was->report;
    struct draft draft = {.report = report,
                          .usable = {true},
                          .doubtful = (uint32_t)json_number(was->reading, "unreadable")};
    const bool was_held = report->held;
    const size_t count = report->n_items;
    const char **codes = report_alloc(run->arena, (report->n_items + 1) * sizeof *codes);
    if (codes == NULL) {
        return STATUS_NO_MEMORY;
    }

    for (size_t i = 0; i < report->n_items; i++) {
        codes[i] = report->items[i]->code;
    }

    run->sender.names[0] = text_view(report->sending_application);
    run->sender.names[1] = text_view(json_text(was->reading, "facility"));
    run->sender.names[2] = text_view(json_text(was->reading, "sender"));
    issuer_find(run, import_profile(run), ISSUER_COLUMN, text_view(report->institution));
    imaging_modality_of(report, was->modality);
    mapping_again(run, &draft);
    TRY(import_hand_over(run, &draft));
    was->is_changed = parts->count > 1 || report->held != was_held || report->n_items != count;
    for (size_t i = 0; i < count && i < report->n_items; i++) {
        const Hr__Item *now = report->items[i];
        const bool differs = strcmp(codes[i], now->code) != 0, had_item = codes[i][0] != '\0';
        was->is_changed |= differs;
        was->changes_item |= differs && had_item;
        was->losses += had_item && now->code[0] == '\0' && !examination_is_part(now);
    }

    for (size_t i = 0; i < parts->count; i++) {
        TRY(parts->handler->report(parts->handler->user, &parts->at[i]));
    }
    return STATUS_OK;
}

enum status
import_again(const struct import_options *options, struct published *was,
             const struct import_handler *handler, struct import_counts *counts)
{
    struct parts parts = {.handler = handler};
    const struct import_handler own = {&parts, keep_part, NULL,
                                       handler->unmapped == NULL ? NULL : pass_unmapped};
    struct import_run run = {.o = options,
                             .again = was,
                             .file = _("published before"),
                             .raw = text_view(""),
                             .handler = &own,
                             .counts = counts,
                             .arena = report_arena_new(IMPORT_RECORD_BYTES_MAX)};
    const enum status st = map_report(&run, was, &parts);
    report_arena_free(run.arena);
    return st;
}
