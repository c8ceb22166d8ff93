#include "node/results/import/measurements.h"

#include "node/core/vocabulary/own_lines.h"
#include "node/results/import/codes/suggest.h"
#include "node/results/import/specimen.h"
#include "node/results/publish/identity.h"

static bool
is_of_laboratory(const struct import_run *run, const Hr__Item *row)
{
    const struct catalog_item *item =
        catalog_by_code(codemap_catalog(run->o->map), text_view(row->code));
    return item != NULL && strcmp(item->kind, "laboratory") == 0;
}

bool
measurements_title_is_examination(struct import_run *run, const char *title,
                                  const char *specimen)
{
    const uint32_t specimens = import_specimen(run, text_view(specimen));
    if (title[0] == '\0' || (specimens & ~(uint32_t)SPECIMEN_OTHER) != 0) {
        return false;
    }

    const struct suggest *names = codemap_names(run->o->map);
    const struct candidates named = suggest_candidates(names, text_view(title), 0);
    for (size_t i = 0; i < named.count; i++) {
        if (strcmp(named.items[i]->kind, "imaging") != 0) {
            return false;
        }
    }
    if (named.count > 0) {
        return true;
    }

    const struct examinations reading = examinations_named(title);
    return reading.unknown[0] == '\0' && suggest_examinations(names, &reading).count > 0;
}

void
measurements_unmap(struct import_run *run, struct draft *draft, size_t from)
{
    for (size_t i = from; i < draft->report->n_items; i++) {
        Hr__Item *row = draft->report->items[i];
        if (is_of_laboratory(run, row)) {
            /* If the item is a sensitive one, the row stays restricted without it. */
            draft_mark_sensitive(run, draft, row, text_view(row->code), text_view(""));
            row->code = report_text(run->arena, text_view(""));
        }
    }
}

/* ---- tables ---- */

/* Does a row stand for the examination itself, rather than for something measured in it?  No
 * row may have a laboratory item. */
static bool
has_examination_row(const Hr__Report *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *row = report->items[i];
        if (row->code[0] != '\0' || strcmp(row->name, report->service) == 0) {
            return true;
        }
    }
    return false;
}

static bool
has_only_unmapped_values(const Hr__Report *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (report->items[i]->code[0] != '\0' || report->items[i]->value[0] == '\0') {
            return false;
        }
    }
    return true;
}

static void
add_examination_row(struct import_run *run, struct draft *draft)
{
    Hr__Report *report = draft->report;
    const size_t count = report->n_items;
    Hr__Item *row = report_add_item(run->arena, report);
    if (row == NULL) {
        draft->too_many = true;
        return;
    }

    /* The examination stands as long as any of its measurements does. */
    const Hr__Item *like = report->items[0];
    for (size_t i = 1; i < count && identity_is_withdrawn(like); i++) {
        like = report->items[i];
    }
    row->name = report->service;
    row->status = like->status;
    row->reported_at = like->reported_at;
    row->device = like->device;
    row->performer = like->performer;

    const struct view title = text_view(row->name), none = text_view("");
    const struct catalog_item *found = import_find_item(
        run, (struct place){0}, &(struct codemap_key){none, title, none, 0}, title);
    if (found != NULL) {
        row->code = report_text(run->arena, text_view(found->code));
    }

    memmove(report->items + 1, report->items, count * sizeof *report->items);
    report->items[0] = row;
}

void
measurements_take_table(struct import_run *run, struct draft *draft)
{
    Hr__Report *report = draft->report;
    if (report->n_items == 0 || report->service[0] == '\0' ||
        report->items[0]->service_code[0] != '\0') {
        return;
    }

    const bool is_titled =
        strcmp(report->kind, "pathology") != 0 &&
        measurements_title_is_examination(run, report->service, report->specimen);
    if (is_titled) {
        report->kind = report_text(run->arena, text_view("imaging"));
        /* An examination has no collection, so only a time that the note names is a substitute.
         */
        draft->substitute_time = own_note_says(report->note, OWN_TIME);
        measurements_unmap(run, draft, 0);
    }

    bool has_value = false;
    for (size_t i = 0; i < report->n_items; i++) {
        has_value = has_value || report->items[i]->value[0] != '\0';
    }
    const bool is_measured =
        is_titled ? has_value
                  : strcmp(report->kind, "laboratory") != 0 && has_only_unmapped_values(report);
    if (is_measured && !has_examination_row(report)) {
        add_examination_row(run, draft);
    }
}
