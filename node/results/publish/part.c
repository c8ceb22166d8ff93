#include "node/results/publish/part.h"

#include <string.h>

#include "node/core/vocabulary/own_lines.h"

Hr__Report *
part_of(struct report_arena *arena, const Hr__Report *report, const bool *take)
{
    Hr__Report *part = report_alloc(arena, sizeof *part);
    Hr__Item **items = report_alloc(arena, (report->n_items + 1) * sizeof *items);
    if (part == NULL || items == NULL) {
        return NULL;
    }
    *part = *report;
    part->items = items;
    part->n_items = 0;
    for (size_t i = 0; i < report->n_items; i++) {
        if (take[i]) {
            items[part->n_items++] = report->items[i];
        }
    }
    return part;
}

Hr__Report *
part_with_rows(struct report_arena *arena, const Hr__Report *report, const Hr__Report *more)
{
    Hr__Report *both = report_alloc(arena, sizeof *both);
    Hr__Item **items = report_alloc(arena, (report->n_items + more->n_items) * sizeof *items);
    if (both == NULL || items == NULL) {
        return NULL;
    }

    *both = *report;
    both->items = items;
    memcpy(items, report->items, report->n_items * sizeof *items);
    memcpy(items + report->n_items, more->items, more->n_items * sizeof *items);
    both->n_items += more->n_items;
    return both;
}

const Hr__Report *
part_with_doubts(struct report_arena *arena, const Hr__Report *report, const bool *doubted)
{
    Hr__Report *copy = report_editable(arena, report);
    if (copy == NULL) {
        return report;
    }
    for (size_t i = 0; i < copy->n_items; i++) {
        copy->items[i]->doubtful = copy->items[i]->doubtful || doubted[i];
    }
    return copy;
}

const Hr__Report *
part_being_corrected(struct report_arena *arena, const Hr__Report *report, const bool *marks)
{
    const Hr__Report *marked = part_with_doubts(arena, report, marks);
    if (report_arena_failed(arena)) {
        return NULL;
    }
    for (size_t i = 0; i < marked->n_items; i++) {
        marked->items[i]->being_corrected |= marks[i];
    }
    return marked;
}

const Hr__Report *
part_all_marked(struct report_arena *arena, const Hr__Report *report, bool is_marked)
{
    bool *marks = report_alloc(arena, report->n_items + 1);
    for (size_t i = 0; marks != NULL && i < report->n_items; i++) {
        marks[i] = !report->items[i]->doubtful;
    }
    const Hr__Report *copy = marks == NULL ? NULL : part_being_corrected(arena, report, marks);
    for (size_t i = 0; copy != NULL && !is_marked && i < copy->n_items; i++) {
        copy->items[i]->doubtful = !copy->items[i]->being_corrected;
        copy->items[i]->being_corrected = false;
    }
    return copy;
}

const Hr__Report *
part_restricted(struct report_arena *arena, const Hr__Report *report)
{
    Hr__Report *copy = report_alloc(arena, sizeof *copy);
    if (copy == NULL || report == NULL) {
        return NULL;
    }
    *copy = *report;
    copy->held = true;
    return copy;
}

bool
part_is_marked(const Hr__Report *report)
{
    bool all = true;
    for (size_t i = 0; all && i < report->n_items; i++) {
        all = report->items[i]->doubtful;
    }
    return all;
}

/* The impression that stands, and an addendum behind it, unless it is there already. */
static char *
with_addendum(struct report_arena *arena, char *stands, char *addendum)
{
    const char *found = strstr(stands, addendum);
    const char *end = found == NULL ? NULL : found + strlen(addendum);
    return end != NULL && (end[0] == '\0' || end[0] == '\n')
               ? stands
               : report_join(arena, stands, "\n", addendum);
}

Hr__Report
part_with_texts(struct report_arena *arena, const Hr__Report *said, const Hr__Report *stands)
{
    Hr__Report r = *said;
    /* The old texts must not stand beside a file that corrects them. */
    const bool corrected_by_file =
        r.n_attachments > 0 && r.findings[0] == '\0' && r.impression[0] == '\0' &&
        strcmp(r.status, "corrected") == 0 &&
        (stands->n_attachments > 0 || strcmp(stands->status, "corrected") != 0);
    if (strcmp(said->kind, "laboratory") != 0 && !corrected_by_file) {
        r.findings = r.findings[0] == '\0' ? stands->findings : r.findings;
        r.impression = r.impression[0] == '\0' ? stands->impression
                       : strncmp(r.impression, REPORT_ADDENDUM, strlen(REPORT_ADDENDUM)) == 0 &&
                               stands->impression[0] != '\0'
                           ? with_addendum(arena, stands->impression, r.impression)
                           : r.impression;
        r.link = r.link[0] == '\0' && r.images != 2 ? stands->link : r.link;
    }
    /* The critical flag stays with the text that it was given for. */
    const bool keeps_text = r.impression != said->impression && r.impression[0] != '\0';
    const bool keeps_flag = keeps_text && r.n_items > 0 && stands->n_items > 0 &&
                            stands->items[0]->critical && stands->items[0]->value[0] == '\0';
    Hr__Report *flagged = keeps_flag ? report_editable(arena, &r) : NULL;
    for (size_t i = 0; flagged != NULL && i < r.n_items; i++) {
        flagged->items[i]->critical |= r.items[i]->value[0] == '\0';
    }
    return flagged != NULL ? *flagged : r;
}

bool
part_is_contested(const Hr__Item *item)
{
    return own_note_says(item->note, OWN_CONTESTED);
}
