#include "node/results/worklist/merge.h"

#include "crypto/sha256.h"
#include "node/results/clinical/reading.h"
#include "node/results/clinical/unit.h"
#include "node/results/worklist/kin.h"
#include "node/results/worklist/pairing.h"
#include "node/results/worklist/review.h"
#include "node/results/worklist/tables.h"
#include "node/results/worklist/twins.h"
#include "proto/bigend.h"
#include "proto/json/json_set.h"

struct merge {
    const struct merge_request *request;
    json_t *entry, *view, *edits;
    json_t *before; /* the entry as its tables sent it */
    json_t *tables; /* the entry's tables, without the new one */
    json_t *slots;  /* those of the new table */
    long long next_slot;
    bool is_typed;
    bool has_twin;    /* The entry unites a form and an upload, or is about to. */
    bool at_any_time; /* The tables' times are wrong, so they identify no sample. */
    bool is_outdated; /* The table was reported before the entry. */
    bool takes_all;   /* Even an unchanged row is read from the new table. */
    enum merge_outcome outcome;
};

static json_t *
member_of(const json_t *entry, const char *member)
{
    return json_object_get(json_object_get(entry, "view"), member);
}

static void
note(struct merge *merge, enum merge_outcome outcome)
{
    merge->outcome = outcome > merge->outcome ? outcome : merge->outcome;
}

static bool
is_marked(const struct merge *merge, const char *cell)
{
    return json_number(json_object_get(merge->view, "mistakes"), cell) != MISTAKE_NONE;
}

/* Return a row's value in one spelling, because a spreadsheet may save 4.40 as 4.4. */
static json_t *
plain_value(const json_t *row)
{
    struct printed_number read;
    const char *value = json_text(row, "value");
    if (!reading_value(value, "", &read) || read.is_marked || read.unit[0] != '\0') {
        return json_string(value);
    }
    return json_sprintf("%s%.15g", read.comparator, read.number);
}

static bool
has_same_cell(const json_t *row, const json_t *old, const char *field)
{
    if (json_says(old, field, json_text(row, field))) {
        return true;
    }
    if (strcmp(field, "unit") == 0) {
        return json_has_text(old, field) &&
               unit_same(json_text(row, field), json_text(old, field));
    }
    json_auto_t *now = plain_value(row), *before = plain_value(old);
    return strcmp(field, "value") == 0 && json_equal(now, before);
}

/* ---- values that come back ---- */

struct value_hash {
    char text[sizeof "0123456789abcdef"];
};

static struct value_hash
hash_of(const json_t *row)
{
    static const char *const fields[] = {"unit", "status", "findings", "impression"};
    json_auto_t *value = plain_value(row);
    struct hash hash;
    struct value_hash out;
    sha256((const uint8_t *)pairing_test(row), strlen(pairing_test(row)), &hash);
    sha256_2((struct view){hash.bytes, sizeof hash.bytes}, text_view(json_string_value(value)),
             &hash);
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        sha256_2((struct view){hash.bytes, sizeof hash.bytes},
                 text_view(json_text(row, fields[i])), &hash);
    }
    snprintf(out.text, sizeof out.text, "%016" PRIx64, get_be64(hash.bytes));
    return out;
}

static void
add_former(json_t *entry, const char *hash)
{
    json_set_flag(json_object_in(entry, "former"), hash, true);
}

enum status
merge_note_withdrawn(const struct import_options *options, json_t *entry,
                     const json_t *withdrawn)
{
    json_auto_t *as_sent = NULL;
    TRY(worklist_review_as_sent(options, withdrawn, &as_sent));
    json_object_update(json_object_in(entry, "former"), json_object_get(withdrawn, "former"));
    JSON_EACH (row, member_of(as_sent, "sent")) {
        add_former(entry, hash_of(row).text);
    }
    return STATUS_OK;
}

void
merge_accept_returned(json_t *entry)
{
    const char *cell;
    json_t *returned;
    json_object_foreach(json_object_get(entry, "returned"), cell, returned)
    {
        add_former(entry, json_text(returned, "hash"));
    }
    json_object_del(entry, "returned");
}

/* Note that `row` replaces `old`, which is NULL for a new test.  While she is asked, the
 * displaced value does not count as replaced, so a table that restores it ends the question. */
static void
note_replaced(struct merge *merge, long long slot, const json_t *old, const json_t *row,
              enum merge_outcome outcome)
{
    const struct cell_name cell = worklist_cell_name("value", slot);
    const struct value_hash now = hash_of(row), then = hash_of(old);
    if (strcmp(now.text, then.text) == 0 && !merge->is_typed) {
        return;
    }

    const bool is_old =
        merge->is_outdated || json_flag(json_object_get(merge->entry, "former"), now.text);
    json_object_del(json_object_get(merge->entry, "returned"), cell.text);
    if (is_old && !merge->is_typed && outcome == MERGE_CHANGED) {
        json_object_set_new(
            json_object_in(merge->entry, "returned"), cell.text,
            json_pack("{s:s,s:s,s:s,s:s}", "name", pairing_test(row), "value",
                      json_text(row, "value"), "was",
                      json_text(json_object_get(merge->view, "cells"), cell.text), "hash",
                      then.text));
    } else if (old != NULL) {
        add_former(merge->entry, then.text);
    }
}

/* ---- results ---- */

/* Let a cell that a table has changed replace its edit, unless they agree. */
static enum merge_outcome
follow_cell(struct merge *merge, const char *cell, const json_t *text)
{
    if (json_equal(json_object_get(merge->edits, cell), text)) {
        return MERGE_QUIET;
    }
    json_object_del(merge->edits, cell);
    return MERGE_CHANGED;
}

/* A cell that the table leaves empty counts as omitted. */
static enum merge_outcome
follow_upload(struct merge *merge, long long slot, const json_t *old, json_t *row)
{
    enum merge_outcome outcome = MERGE_NOTHING;
    const char *field;
    json_t *text;
    json_object_foreach(row, field, text)
    {
        if (!json_is_string(text) || has_same_cell(row, old, field)) {
            continue;
        }
        const enum merge_outcome own =
            follow_cell(merge, worklist_cell_name(field, slot).text, text);
        outcome = own > outcome ? own : outcome;

        /* Her value was meant for the old unit. */
        if (own == MERGE_CHANGED && strcmp(field, "unit") == 0 && json_has_text(old, field)) {
            json_object_del(merge->edits, worklist_cell_name("value", slot).text);
        }
    }
    return outcome;
}

static enum merge_outcome
follow_form(struct merge *merge, long long slot, const json_t *old, const json_t *row)
{
    static const char *const fields[] = {"value",    "unit",       "reference",
                                         "findings", "impression", "status"};
    bool differs = json_flag(json_object_get(merge->entry, "ceded"), pairing_test(row));
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        const char *edit = json_string_value(
            json_object_get(merge->edits, worklist_cell_name(fields[i], slot).text));
        differs |= !json_says(row, fields[i], edit != NULL ? edit : json_text(old, fields[i]));
    }
    for (size_t i = 0; differs && i < sizeof fields / sizeof *fields; i++) {
        json_object_del(merge->edits, worklist_cell_name(fields[i], slot).text);
    }
    return differs ? MERGE_CHANGED : MERGE_NOTHING;
}

static bool
lacks_cells_of(const json_t *row, json_t *old)
{
    json_auto_t *both = json_copy(old);
    json_object_update(both, (json_t *)(uintptr_t)row);
    return json_object_size(both) > json_object_size(row);
}

static const json_t *
present_result(const struct merge *merge, long long slot)
{
    JSON_EACH (result, json_object_get(merge->view, "results")) {
        if (json_number(result, "at") == slot) {
            return result;
        }
    }
    return NULL;
}

/* Whether the row says something that nobody may miss, and that the `old` one does not say. */
static bool
adds_warning(const json_t *row, const json_t *old)
{
    const json_t *now = json_object_get(row, "result"),
                 *before = json_object_get(old, "result");
    return !text_is_any(text_view(json_text(row, "status")), "final|preliminary|corrected") ||
           (json_has_text(row, "condition") && !has_same_cell(row, old, "condition")) ||
           (json_has_text(row, "note") && !has_same_cell(row, old, "note")) ||
           (json_flag(now, "restricted") && !json_flag(before, "restricted"));
}

/* Whether a twin's row brings no news.  Its names and intervals differ as a matter of course,
 * and a test that the analyser has not done may have been typed from another device. */
static bool
repeats_twin(const struct merge *merge, const json_t *row, long long slot, const json_t *old)
{
    const json_t *result = json_object_get(row, "result");
    const json_t *as_sent = json_object_get(old, "result"),
                 *present = present_result(merge, slot);
    if (!merge->has_twin || merge->is_typed == json_flag(old, "is_typed") ||
        adds_warning(row, old)) {
        return false;
    }
    if (!worklist_has_value(json_object_get(merge->request->table, "view"), result)) {
        return true;
    }
    if (twins_have_one_value(result, present)) {
        return json_flag(present, "critical") || !json_flag(result, "critical");
    }
    return !merge->is_typed && twins_have_one_value(result, as_sent);
}

/* The node knows a result by its name, so it keeps that when a twin's row takes its slot. */
static void
keep_test(struct merge *merge, long long slot, const json_t *row, const json_t *old)
{
    const struct cell_name name = worklist_cell_name("item_name", slot);
    if (merge->is_typed == json_flag(old, "is_typed") ||
        strcmp(pairing_test(row), pairing_test(old)) == 0 ||
        json_object_get(merge->edits, name.text) != NULL) {
        return;
    }
    json_set_text(merge->edits, name.text, pairing_test(old));
    json_set_stated(merge->edits, worklist_cell_name("item", slot).text,
                    json_text(old, "item"));
}

/* Merge a row that states the result in `slot` again.  Return whether that result is from now
 * on read from the new table. */
static bool
merge_known_row(struct merge *merge, json_t *row, long long slot)
{
    json_t *old = json_array_get(member_of(merge->before, "sent"), (size_t)slot);
    if (json_flag(row, "is_blank") && !json_flag(old, "is_blank")) {
        return merge->request->drops_omitted;
    }
    if (repeats_twin(merge, row, slot, old)) {
        /* Once the value is replaced, this row must not bring it back unasked. */
        add_former(merge->entry, hash_of(row).text);
        return merge->takes_all;
    }

    const enum merge_outcome outcome = merge->is_typed ? follow_form(merge, slot, old, row)
                                                       : follow_upload(merge, slot, old, row);
    note(merge, outcome);
    if (outcome == MERGE_NOTHING) {
        return merge->takes_all || !lacks_cells_of(row, old);
    }

    note_replaced(merge, slot, old, row, outcome);
    if (outcome == MERGE_CHANGED) {
        json_t *ceded = json_object_get(merge->entry, "ceded");
        json_object_del(ceded, pairing_test(old));
        json_object_del(ceded,
                        json_text(merge->edits, worklist_cell_name("item_name", slot).text));
    }
    return true;
}

/* Merge a row, and return its element of the table's `slots`. */
static json_t *
merge_row(struct merge *merge, json_t *row, long long slot)
{
    const char *test = pairing_test(row);
    if (slot != SLOT_NONE) {
        if (!merge_known_row(merge, row, slot)) {
            return json_string(test);
        }
        keep_test(merge, slot, row,
                  json_array_get(member_of(merge->before, "sent"), (size_t)slot));
        tables_release(merge->tables, slot, test);
        return json_integer(slot);
    }

    const json_t *taken = merge->request->taken;
    if (json_object_get(taken, test) != NULL ||
        json_flag(taken, json_text(json_object_get(row, "result"), "item"))) {
        return json_string(test);
    }
    note(merge, MERGE_CHANGED);
    note_replaced(merge, merge->next_slot, NULL, row, MERGE_CHANGED);
    json_object_del(json_object_get(merge->entry, "ceded"), test);
    return json_integer(merge->next_slot++);
}

static bool
has_edited_value(const struct merge *merge, long long slot)
{
    return json_object_get(merge->edits, worklist_cell_name("value", slot).text) != NULL;
}

/* Whether the table states only one of a test's two values, of which she has chosen none. */
static bool
is_outvoted(const struct merge *merge, const json_t *pairs, long long slot)
{
    const json_t *old = json_array_get(member_of(merge->before, "sent"), (size_t)slot);
    JSON_EACH (row, member_of(merge->request->table, "sent")) {
        const long long paired = json_integer_value(json_array_get(pairs, row_at));
        const bool has_chosen =
            has_edited_value(merge, slot) || has_edited_value(merge, paired);
        if (paired != SLOT_NONE && !has_chosen && json_has_text(row, "value") &&
            pairing_are_twins(old, row, false)) {
            return true;
        }
    }
    return false;
}

static bool
has_slot(const json_t *pairs, long long slot)
{
    JSON_EACH (pair, pairs) {
        if (json_integer_value(pair) == slot) {
            return true;
        }
    }
    return false;
}

static void
drop_result(struct merge *merge, long long slot, const json_t *old)
{
    static const char *const fields[] = {"value", "unit", "findings", "impression"};
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        json_object_del(merge->edits, worklist_cell_name(fields[i], slot).text);
    }
    json_object_del(json_object_get(merge->entry, "returned"),
                    worklist_cell_name("value", slot).text);
    tables_release(merge->tables, slot, pairing_test(old));
    add_former(merge->entry, hash_of(old).text);
    note(merge, MERGE_CHANGED);
}

static void
merge_rows(struct merge *merge, const json_t *pairs)
{
    JSON_EACH (row, member_of(merge->request->table, "sent")) {
        const long long slot = json_integer_value(json_array_get(pairs, row_at));
        json_array_append_new(merge->slots, merge_row(merge, row, slot));
    }
    JSON_EACH (old, member_of(merge->before, "sent")) {
        const long long slot = (long long)old_at;
        const bool is_omitted = json_object_size(old) > 0 && !has_slot(pairs, slot);
        if (is_omitted && (merge->request->drops_omitted || is_outvoted(merge, pairs, slot))) {
            drop_result(merge, slot, old);
        }
    }
}

/* ---- the heading ---- */

/* Let the new table's cell of the whole report count.  An edit carries it to older tables. */
static void
adopt(struct merge *merge, const char *field)
{
    json_object_del(merge->edits, field);
    if (json_object_get(merge->entry, "later") != NULL) {
        json_object_set(merge->edits, field,
                        json_object_get(member_of(merge->request->table, "header"), field));
    }
}

/* Let a cell of the whole report stay as it is, whatever the new table says. */
static void
pin(struct merge *merge, const char *field)
{
    const json_t *cells = json_object_get(merge->view, "cells");
    const char *text = json_has_text(cells, field)
                           ? json_text(cells, field)
                           : json_text(member_of(merge->before, "header"), field);
    if (json_object_get(merge->edits, field) == NULL) {
        json_set_stated(merge->edits, field, text);
    }
}

static void
merge_identity(struct merge *merge, const char *field, const char *fact)
{
    const json_t *table = merge->request->table;
    const bool is_added = !json_has_text(json_object_get(merge->view, "cells"), field) &&
                          json_has_text(member_of(table, "header"), field);
    if (is_added || (is_marked(merge, field) && !kin_knows(merge->entry, table, fact))) {
        adopt(merge, field);
        note(merge, MERGE_CHANGED);
    } else if (!kin_knows(merge->before, table, fact)) {
        pin(merge, field);
    }
}

/* A later time of reporting alone is no news.  An earlier one would make the node decline what
 * she confirms. */
static void
merge_reported_at(struct merge *merge)
{
    const char *field = "reported_at";
    const char *sent = json_text(member_of(merge->request->table, "header"), field);
    if (merge->is_outdated) {
        pin(merge, field);
    } else if (!json_says(member_of(merge->before, "header"), field, sent)) {
        adopt(merge, field);
        note(merge, is_marked(merge, field) ? MERGE_CHANGED : MERGE_NOTHING);
    }

    /* An edit dates all rows, so it must have the time of the latest. */
    const json_t *newer =
        merge->is_outdated ? merge->view : json_object_get(merge->request->table, "view");
    if (json_flag(newer, "has_row_times") && json_object_get(merge->edits, field) != NULL) {
        json_set_text(merge->edits, field, json_text(newer, field));
    }
}

static void
merge_other_cells(struct merge *merge)
{
    json_t *before = member_of(merge->before, "header"), *unused;
    json_t *header = member_of(merge->request->table, "header");
    json_auto_t *fields = json_object();
    const char *field;
    json_object_update(fields, before);
    json_object_update(fields, header);
    json_object_foreach(fields, field, unused)
    {
        const json_t *text = json_object_get(header, field);
        if (text_is_any(text_view(field), "resident_card|name|examined_at|reported_at")) {
            continue;
        }
        if (text == NULL) {
            pin(merge, field);
        } else if (!json_equal(text, json_object_get(before, field))) {
            note(merge, follow_cell(merge, field, text));
            adopt(merge, field);
        }
    }
}

/* The node knows the report by its program and panel, whichever twin its rows now come from.  A
 * sensitive panel's name must not reach open results. */
static void
keep_order(struct merge *merge)
{
    json_t *heading = json_object_in(merge->entry, "heading");
    json_set_text(heading, "program", json_text(merge->view, "program"));
    if (!json_flag(merge->view, "restricted")) {
        json_set_stated(heading, "service", json_text(merge->view, "service"));
    }
}

static void
merge_heading(struct merge *merge)
{
    const json_t *view = json_object_get(merge->request->table, "view");
    merge_identity(merge, "resident_card", "patient");
    merge_identity(merge, "name", "name");
    merge_identity(merge, "examined_at", "time");
    merge_reported_at(merge);
    if (merge->has_twin) {
        keep_order(merge);
    }

    /* A form has no further cells, so those of its twin correct nothing. */
    if (!merge->has_twin || merge->is_typed || json_has_text(merge->entry, "file")) {
        merge_other_cells(merge);
    }

    /* A report stays confidential if a later table lacks the column that said so. */
    if (json_flag(view, "confidential") || json_flag(merge->view, "confidential")) {
        json_set_text(merge->edits, "held", "yes");
        note(merge, json_flag(merge->view, "confidential") ? MERGE_NOTHING : MERGE_CHANGED);
    }

    const char *number = json_text(merge->view, "report_id");
    const bool must_keep_number =
        json_flag(merge->entry, "issued") || json_object_get(merge->entry, "later") != NULL;
    if (must_keep_number && !json_says(view, "report_id", number)) {
        json_set_text(json_object_in(merge->entry, "heading"), "report_id", number);
    }
}

/* ---- the table ---- */

/* Whether the table has or lacks a column or a code that makes the importer refuse its rows. */
static bool
changes_obstacle(const struct merge *merge)
{
    const json_t *view = json_object_get(merge->request->table, "view");
    const json_int_t now = json_number(view, "obstacle");
    return json_object_size(json_object_get(view, "mistakes")) == 0 &&
           now != json_number(json_object_get(merge->before, "view"), "obstacle") &&
           now != json_number(merge->view, "obstacle") && now != ENTRY_RIVALS;
}

/* Whether the table withdraws a panel, and the entry has another.  Merged, it would take the
 * whole entry off the page.  Apart, it is sent by itself, and the entry follows the log. */
static bool
voids_only_a_panel(const struct merge *merge)
{
    const json_t *view = json_object_get(merge->request->table, "view");
    JSON_EACH (old, json_flag(view, "voids_order") ? member_of(merge->before, "sent") : NULL) {
        if (!kin_fits(old, "service", json_text(view, "service"))) {
            return json_flag(merge->entry, "issued") && !merge->has_twin;
        }
    }
    return false;
}

static void
prepare(struct merge *merge)
{
    const json_t *table = merge->request->table, *view = json_object_get(table, "view");
    const char *reported_at = json_text(view, "reported_at");
    merge->is_typed = !json_has_text(table, "file");
    merge->has_twin = merge->request->is_twin || kin_has_twin(merge->entry);
    merge->next_slot = json_number(merge->view, "slot_count");
    merge->at_any_time = json_object_get(merge->edits, "examined_at") != NULL ||
                         !kin_knows(merge->before, table, "time");
    merge->is_outdated = reported_at[0] != '\0' && !is_marked(merge, "reported_at") &&
                         strcmp(reported_at, json_text(merge->view, "reported_at")) < 0;
    merge->takes_all = json_flag(view, "is_examination") || merge->request->drops_omitted;
    if (changes_obstacle(merge)) {
        merge->takes_all = true;
        note(merge, MERGE_CHANGED);
    }
}

enum status
merge_table(const struct merge_request *request, json_t *entry, enum merge_outcome *outcome)
{
    json_auto_t *before = NULL, *tables = tables_with_slots(entry);
    json_auto_t *added = tables_of(request->table);
    TRY(worklist_review_as_sent(request->options, entry, &before));
    kin_note(before, before);
    struct merge merge = {.request = request,
                          .entry = entry,
                          .view = json_object_get(entry, "view"),
                          .edits = json_object_in(entry, "edits"),
                          .before = before,
                          .tables = tables,
                          .slots = json_array_in(json_array_get(added, 0), "slots"),
                          .outcome = MERGE_NOTHING};
    prepare(&merge);

    json_auto_t *pairs = pairing_make(member_of(before, "sent"),
                                      member_of(request->table, "sent"), merge.at_any_time);
    if (pairs == NULL || voids_only_a_panel(&merge)) {
        *outcome = MERGE_APART;
        return STATUS_OK;
    }

    merge_rows(&merge, pairs);
    json_array_extend(tables, added);
    tables_set(entry, tables);
    merge_heading(&merge);
    kin_note(entry, request->table);
    if (request->is_twin) {
        kin_note_twin(entry, request->table);
        note(&merge, MERGE_QUIET);
    }

    /* An examination's texts belong together, so no table can change only some of them. */
    const bool has_examination = json_flag(merge.view, "is_examination") ||
                                 json_is_true(member_of(request->table, "is_examination"));
    const bool is_mixed = json_object_get(entry, "later") != NULL;
    const bool is_other = has_examination && is_mixed && merge.outcome != MERGE_NOTHING;
    *outcome = is_other ? MERGE_APART : merge.outcome;
    return STATUS_OK;
}
