/* worklist/cells.c: hands the importer each cell of a table with its edit, and notes the cell.
 */
#include "node/results/import/run.h"
#include "node/results/import/sheets/flag_columns.h"
#include "node/results/worklist/reading.h"
#include "node/results/worklist/tables.h"
#include "proto/json/json_set.h"
#include "proto/report.h"

json_t *
worklist_cell(struct view text)
{
    struct report_arena *arena = report_arena_new(IMPORT_RECORD_BYTES_MAX);
    json_t *cell = json_string(report_text(arena, text_trim(text)));
    report_arena_free(arena);
    return cell;
}

struct cell_name
worklist_cell_name(const char *field, long long at)
{
    struct cell_name name;
    snprintf(name.text, sizeof name.text, at < 0 ? "%s" : "%s %lld", field, at);
    return name;
}

static struct cell_name
cell_name(size_t field, long long slot)
{
    return worklist_cell_name(field_name(field),
                              csv_is_of_result((enum csv_column)field) ? slot : SLOT_NONE);
}

const char *
cells_edit(const struct review *review, size_t field, long long slot)
{
    const json_t *edits = json_object_get(review->entry, "edits");
    if (json_object_size(edits) == 0) {
        return NULL;
    }
    return json_string_value(json_object_get(edits, cell_name(field, slot).text));
}

struct view
cells_text(const struct review *review, size_t field, long long slot)
{
    return text_view(json_text(review->cells, cell_name(field, slot).text));
}

void
cells_mark(struct review *review, size_t field, long long slot, enum entry_mistake mistake)
{
    json_set_number(review->mistakes, cell_name(field, slot).text, mistake);
}

/* Does an edit of another cell make this one obsolete?  Flags belong to the old value, and a
 * second identifier may repeat the mistake in a corrected ID number. */
static bool
is_superseded(const struct review *review, size_t field, long long slot)
{
    if (field == COLUMN_FLAGS || field == COLUMN_CRITICAL) {
        return cells_edit(review, COLUMN_VALUE, slot) != NULL;
    }
    return field == COLUMN_IDENTIFIER && cells_edit(review, COLUMN_RESIDENT_CARD, 0) != NULL;
}

static bool
is_shown(size_t field)
{
    static const bool shown[COLUMN_COUNT] = {
        [COLUMN_NAME] = true,        [COLUMN_RESIDENT_CARD] = true, [COLUMN_ITEM_NAME] = true,
        [COLUMN_VALUE] = true,       [COLUMN_UNIT] = true,          [COLUMN_EXAMINED_AT] = true,
        [COLUMN_REPORTED_AT] = true, [COLUMN_FINDINGS] = true,      [COLUMN_IMPRESSION] = true};
    return shown[field];
}

/* Add a cell to the view's `sent` or `header`.  Some cells are left out, because only what the
 * importer makes of them counts. */
static void
note_sent(struct review *review, size_t field, long long slot, struct view text)
{
    static const bool is_interpreted[COLUMN_COUNT] = {[COLUMN_STATUS] = true,
                                                      [COLUMN_ORDER_STATUS] = true,
                                                      [COLUMN_SPECIMEN_ID] = true,
                                                      [COLUMN_HELD] = true};
    static const bool may_vary[COLUMN_COUNT] = {
        [COLUMN_SERVICE] = true,  [COLUMN_SPECIMEN] = true,  [COLUMN_DEVICE] = true,
        [COLUMN_SIDE] = true,     [COLUMN_BODY_SITE] = true, [COLUMN_STUDY_UID] = true,
        [COLUMN_ACCESSION] = true};
    if (text.count == 0 || is_interpreted[field]) {
        return;
    }

    const bool is_of_row = csv_is_of_result((enum csv_column)field) || may_vary[field];
    json_t *cells = is_of_row ? json_array_get(review->sent, (size_t)slot)
                              : json_object_in(review->view, "header");
    json_object_set_new(cells, field_name(field), worklist_cell(text));
}

/* The importer begins each result by asking for its value. */
static void
begin_result(struct reading *reading, size_t result, long long slot)
{
    struct review *review = reading->review;
    if (result >= reading->count && result <= REPORT_ITEMS_MAX) {
        reading->count = result + 1;
    }
    if (slot >= json_number(review->view, "slot_count")) {
        json_set_number(review->view, "slot_count", slot + 1);
    }
    while (review->sent != NULL && (long long)json_array_size(review->sent) <= slot) {
        json_array_append_new(review->sent, json_object());
    }
}

/* Every final result of a correction is read as corrected, so that an empty one takes its value
 * back.  results_review then clears that status where nothing has changed. */
static struct view
correction_status(struct reading *reading, size_t result, struct view status)
{
    char letter = 'F';
    if (status.count == 0 || (item_status_word(status, &letter) != NULL && letter == 'F')) {
        return text_view("corrected");
    }
    if (result <= REPORT_ITEMS_MAX) {
        reading->is_marked[result] = true;
    }
    return status;
}

struct view
cells_read(void *user, size_t result, size_t field, struct view sent)
{
    struct reading *reading = user;
    struct review *review = reading->review;
    const long long slot = tables_slot(reading->table, result);
    if (slot < 0 && csv_is_of_result((enum csv_column)field)) {
        const bool is_left_out = slot == SLOT_REPLACED && field == COLUMN_VALUE;
        return is_left_out ? (struct view){NULL, 0} : sent;
    }
    if (field == COLUMN_VALUE) {
        begin_result(reading, result, slot);
    }
    if (review->sent != NULL) {
        note_sent(review, field, slot, sent);
    }

    const char *edit = cells_edit(review, field, slot);
    const struct view text = edit != NULL ? text_view(edit) : sent;
    if (is_superseded(review, field, slot)) {
        return text_view("");
    }
    if (field == COLUMN_STATUS && review->corrects) {
        return correction_status(reading, result, text);
    }

    if (field == COLUMN_HELD && cell_restricts(text)) {
        json_set_flag(review->view, "confidential", true);
    }
    if (is_shown(field) && cells_text(review, field, slot).count == 0) {
        json_object_set_new(review->cells, cell_name(field, slot).text, worklist_cell(text));
    }
    return text;
}
