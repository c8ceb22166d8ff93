#include "node/results/worklist/cli/adding.h"

#include <sodium.h>

#include "node/results/import/cli/command.h"
#include "node/results/worklist/changes.h"
#include "node/results/worklist/cli/drafts.h"
#include "node/results/worklist/conflicts.h"
#include "node/results/worklist/kin.h"
#include "node/results/worklist/logged.h"
#include "node/results/worklist/merge.h"
#include "node/results/worklist/review.h"
#include "node/results/worklist/services.h"
#include "node/results/worklist/tables.h"
#include "node/results/worklist/twins.h"
#include "proto/hl7/hl7v2.h"
#include "proto/json/json_set.h"

enum { STORED_BYTES_MAX = 200 * 1024, FILE_REPORTS_MAX = WORKLIST_DAYS * WORKLIST_PENDING_MAX };

/* ---- splitting a file ---- */

struct splitting {
    const struct import_options *options;
    json_t *found;
    size_t reports;
    char missing[600]; /* the columns that the file lacks */
    char cause[900];   /* why its first record was refused, unless it lacks columns */
};

/* Add a table of these rows, unless they repeat the previous one: a report with
 * restricted results is delivered twice. */
static enum status
add_rows(struct splitting *splitting, const char *file, struct view rows)
{
    const size_t count = json_array_size(splitting->found);
    if (hl7_is_likely(rows) || !text_is_utf8(rows, NULL) || count > FILE_REPORTS_MAX) {
        return STATUS_UNSUPPORTED;
    }
    if (text_is(rows, json_text(json_array_get(splitting->found, count - 1), "rows"))) {
        return STATUS_OK;
    }
    json_t *table = json_pack("{s:s%,s:s,s:s*}", "rows", rows.bytes, rows.count, "file", file,
                              "source", splitting->options->sender);
    return json_array_append_new(splitting->found, table) == 0 ? STATUS_OK : STATUS_NO_MEMORY;
}

static enum status
on_report(void *user, const struct imported *imported)
{
    struct splitting *splitting = user;
    splitting->reports++;

    return add_rows(splitting, imported->file, imported->raw);
}

static enum status
on_problem(void *user, const struct problem *problem)
{
    struct splitting *splitting = user;
    splitting->reports += problem->legible != NULL;
    if (problem->missing_columns != NULL) {
        text_show(text_view(problem->missing_columns), splitting->missing,
                  sizeof splitting->missing);
    } else if (problem->kind == PROBLEM_REFUSED && splitting->cause[0] == '\0') {
        text_show(text_view(problem->reason), splitting->cause, sizeof splitting->cause);
    }

    return problem->kind == PROBLEM_REFUSED ? add_rows(splitting, problem->file, problem->raw)
                                            : STATUS_OK;
}

static struct view
unchanged_cell(void *user, size_t result, size_t field, struct view sent)
{
    (void)user;
    (void)result;
    (void)field;
    return sent;
}

/* Split a file into one table for each report.  The importer's own messages are discarded,
 * because they are not meant for the doctor. */
static struct splitting
split(struct docket *docket, const char *source, const char *name, struct view file)
{
    struct import_options options = docket->in.options;
    struct cli quiet = *docket->cli;
    struct splitting splitting = {.options = &options, .found = json_array()};
    options.sender = source;
    options.cell_read = unchanged_cell;
    quiet.out = quiet.err = fopen("/dev/null", "we");
    if (quiet.err == NULL || !import_read_upload(&quiet, &options, name, file,
                                                 &(struct import_handler){&splitting, on_report,
                                                                          on_problem, NULL})) {
        splitting.reports = 0;
    }
    if (quiet.err != NULL) {
        (void)fclose(quiet.err);
    }

    splitting.options = NULL;
    return splitting;
}

/* ---- merging ---- */

/* Nothing is sent or stored until the whole file is known to fit on the page. */
struct intake {
    struct docket *docket;
    json_t *changed;   /* the entries that become or stay drafts, by id */
    json_t *unchanged; /* the others that the file has, by id */
};

static bool
is_same_upload(const json_t *entry, const json_t *table)
{
    return json_has_text(table, "file") && json_object_get(entry, "slots") == NULL &&
           json_says(entry, "rows", json_text(table, "rows")) &&
           json_says(entry, "file", json_text(table, "file")) &&
           json_says(entry, "source", json_text(table, "source"));
}

/* A report of several panels is named after its first row.  The node knows a published one by
 * that name, so it keeps it when the rows move.  A sensitive name must not reach open results.
 */
static enum status
keep_panel(const struct import_options *options, json_t *entry, const json_t *old_view)
{
    const char *panel = json_text(old_view, "service");
    if (!json_flag(entry, "issued") || json_flag(old_view, "restricted") ||
        kin_fits(json_object_get(entry, "view"), "service", panel)) {
        return STATUS_OK;
    }
    json_set_text(json_object_in(entry, "heading"), "service", panel);
    return worklist_review(options, entry, NULL, NULL);
}

/* Keep the values that the entry had before this file, which may have its report twice. */
static void
note_upload(const struct intake *intake, json_t *next, const json_t *entry)
{
    if (json_object_get(intake->changed, json_text(entry, "id")) == NULL) {
        json_object_set_new(next, "upload",
                            json_pack("{s:I,s:o}", "at_ms", (json_int_t)intake->docket->now_ms,
                                      "before", changes_values(entry)));
    }
}

/* Have the entry wait for her Save if the table has a draft that she has deleted.  Nobody types
 * one by accident.  A deleted twin matters only while she has not typed it anew. */
static enum status
note_deletion(struct docket *docket, json_t *entry, const json_t *table, bool is_new)
{
    json_auto_t *near = json_array(), *withdrawn = json_array();
    TRY(tables_has_upload(table) ? docket_neighbours(docket, table, near, withdrawn)
                                 : STATUS_OK);
    JSON_EACH (old, withdrawn) {
        if (json_flag(old, "discarded") &&
            (kin_is_same_report(old, table) ||
             (is_new && twins_compare(old, table) >= TWINS_UNLIKE))) {
            json_set_text(entry, "deleted_as", json_text(old, "id"));
        }
    }
    return STATUS_OK;
}

/* Merge a table into an entry, and set *fits unless it turns out to be another report. */
static enum status
merge_into(struct intake *intake, json_t *entry, const struct merge_request *request,
           const json_t *withdrawn, bool *fits)
{
    enum merge_outcome outcome = MERGE_NOTHING;
    json_auto_t *next = NULL;
    if (!is_same_upload(entry, request->table)) {
        logged_follow(entry);
        TRY(worklist_review(request->options, entry, NULL, NULL));
        next = json_deep_copy(entry);
        JSON_EACH (old, withdrawn) {
            TRY(merge_note_withdrawn(request->options, next, old));
        }
        TRY(merge_table(request, next, &outcome));
    }

    *fits |= outcome != MERGE_APART;
    if (outcome == MERGE_NOTHING || outcome == MERGE_QUIET) {
        json_object_set(intake->unchanged, json_text(entry, "id"), entry);
    }
    if (outcome == MERGE_APART || outcome == MERGE_NOTHING) {
        return STATUS_OK;
    }

    if (outcome == MERGE_CHANGED) {
        drafts_reopen(next, entry);
        json_object_del(next, "confirmed");
        json_object_del(next, "revived");
        note_upload(intake, next, entry);
        TRY(note_deletion(intake->docket, next, request->table, false));
        json_object_set(intake->changed, json_text(entry, "id"), entry);
    } else {
        json_array_append(intake->docket->changed, entry);
    }
    json_object_clear(entry);
    json_object_update(entry, next);
    TRY(worklist_review(request->options, entry, NULL, NULL));
    return keep_panel(request->options, entry, json_object_get(next, "view"));
}

static bool
overlaps_any(const json_t *entry, const json_t *others)
{
    JSON_EACH (other, others) {
        if (other == entry || twins_overlap(entry, other)) {
            return true;
        }
    }
    return false;
}

/* Find the entries of the table's report.  Panels that came apart, or were typed one by one,
 * may now come as one report. */
static enum status
find_entries(struct docket *docket, const json_t *table, json_t *entries, json_t *withdrawn)
{
    json_auto_t *near = json_array(), *near_withdrawn = json_array();
    TRY(docket_neighbours(docket, table, near, near_withdrawn));
    JSON_EACH (entry, near) {
        json_array_append(entries, kin_is_same_report(entry, table) ? entry : NULL);
    }
    JSON_EACH (entry, near) {
        if (twins_compare(entry, table) == TWINS_CERTAIN && !overlaps_any(entry, entries)) {
            json_array_append(entries, entry);
        }
    }
    JSON_EACH (old, near_withdrawn) {
        const bool is_same = json_has_text(old, "rows") && kin_is_same_report(old, table);
        json_array_append(withdrawn, is_same ? old : NULL);
    }
    return STATUS_OK;
}

static bool
is_twin_of(const json_t *entry, const json_t *table)
{
    return kin_has_twin(entry) || !kin_is_same_report(entry, table);
}

/* Add the entry's tests to a set.  A twin names them differently, so its items are added too.
 */
static void
add_tests(json_t *taken, const json_t *entry, const json_t *table)
{
    const json_t *view = json_object_get(entry, "view");
    json_object_update(taken, json_object_get(view, "filled"));
    JSON_EACH (result, is_twin_of(entry, table) ? json_object_get(view, "results") : NULL) {
        if (json_has_text(result, "item")) {
            json_set_flag(taken, json_text(result, "item"), true);
        }
    }
}

/* The first entry that fits takes the new tests, and each keeps its own. */
static enum status
merge_known_report(struct intake *intake, json_t *table, bool *fits)
{
    json_auto_t *entries = json_array(), *withdrawn = json_array();
    TRY(find_entries(intake->docket, table, entries, withdrawn));
    JSON_EACH (entry, entries) {
        json_auto_t *taken = json_object();
        JSON_EACH (other, entries) {
            if (other != entry) {
                add_tests(taken, other, table);
            }
        }
        if (*fits) {
            json_object_update(taken,
                               json_object_get(json_object_get(table, "view"), "filled"));
        }

        /* A table that has only another sample of another entry's tests is not this one's. */
        const json_t *results = json_object_get(json_object_get(table, "view"), "results");
        bool has_own = is_twin_of(entry, table) || kin_shared_tests(entry, table) > 0 ||
                       json_array_size(results) == 0;
        JSON_EACH (result, results) {
            has_own |= json_object_get(taken, json_text(result, "name")) == NULL;
        }

        const struct merge_request request = {.options = &intake->docket->in.options,
                                              .table = table,
                                              .taken = taken,
                                              .is_twin = !kin_is_same_report(entry, table)};
        TRY(has_own ? merge_into(intake, entry, &request, withdrawn, fits) : STATUS_OK);
    }
    return STATUS_OK;
}

/* Let a table replace the yellow draft that it mends, or repeats without a readable number.  A
 * draft that this file has too is another report. */
static enum status
merge_mended_report(struct intake *intake, json_t *table, const json_t *drafts, bool *fits)
{
    const struct merge_request request = {.options = &intake->docket->in.options,
                                          .table = table};
    JSON_EACH (draft, drafts) {
        const char *id = json_text(draft, "id");
        const bool is_in_file = json_object_get(intake->changed, id) != NULL ||
                                json_object_get(intake->unchanged, id) != NULL;
        if (!*fits && !is_in_file &&
            (is_same_upload(draft, table) || kin_mends(draft, table))) {
            TRY(merge_into(intake, json_array_get(drafts, draft_at), &request, NULL, fits));
        }
    }
    return STATUS_OK;
}

/* ---- new entries ---- */

/* A report that comes back after its withdrawal keeps her corrections. */
static enum status
inherit(const struct import_options *options, json_t *entry, json_t *table, const json_t *old)
{
    static const char *const kept[] = {"edits", "known", "former", "heading"};
    enum merge_outcome outcome;
    json_auto_t *merged = json_deep_copy(old);
    json_object_del(json_object_get(merged, "edits"), "status");
    json_object_del(merged, "ceded");
    TRY(worklist_review(options, merged, NULL, NULL));
    TRY(merge_table(
        &(struct merge_request){.options = options, .table = table, .drops_omitted = true},
        merged, &outcome));
    if (outcome == MERGE_APART || json_object_get(merged, "later") != NULL) {
        return STATUS_OK;
    }

    json_object_set(entry, "slots", json_object_get(merged, "slots"));
    for (size_t i = 0; i < sizeof kept / sizeof *kept; i++) {
        json_object_set(entry, kept[i], json_object_get(merged, kept[i]));
    }
    return STATUS_OK;
}

static enum status
make_entry(struct intake *intake, json_t *table, json_t *added)
{
    struct docket *docket = intake->docket;
    json_auto_t *tables = tables_of(table), *entries = json_array(), *withdrawn = json_array();
    json_t *entry = json_array_get(tables, 0);
    json_object_update_new(
        entry, json_pack("{s:o,s:I,s:{}}", "id",
                         json_sprintf("%08x%08x", randombytes_random(), randombytes_random()),
                         "added", (json_int_t)docket->in.options.now_s, "edits"));
    json_set_number(json_object_in(entry, "upload"), "at_ms", docket->now_ms);
    kin_note(entry, table);
    TRY(note_deletion(docket, entry, table, true));

    const json_t *latest = NULL;
    TRY(find_entries(docket, table, entries, withdrawn));
    JSON_EACH (old, withdrawn) {
        latest = worklist_changed_ms(old) >= worklist_changed_ms(latest) ? old : latest;
    }
    TRY(latest != NULL ? inherit(&docket->in.options, entry, table, latest) : STATUS_OK);

    json_array_append(added, entry);
    json_object_set(intake->changed, json_text(entry, "id"), entry);
    json_object_set(entry, "view", json_object_get(table, "view"));
    return latest != NULL ? worklist_review(&docket->in.options, entry, NULL, NULL) : STATUS_OK;
}

/* The doctor confirmed these drafts before she could see that `entry` may correct them. */
static enum status
unconfirm_rivals(struct docket *docket, const json_t *entry)
{
    json_auto_t *near = json_array(), *withdrawn = json_array();
    TRY(docket_neighbours(docket, entry, near, withdrawn));
    JSON_EACH (draft, near) {
        if (json_flag(draft, "confirmed") && !json_flag(draft, "deleted") &&
            conflicts_shares_number(entry, draft)) {
            json_set_flag(draft, "confirmed", false);
            docket_touch(docket, draft, false);
        }
    }
    return STATUS_OK;
}

/* ---- twins that she merges ---- */

enum status
adding_merge_twin(struct docket *docket, json_t *draft)
{
    json_auto_t *near = json_array(), *withdrawn = json_array();
    TRY(docket_neighbours(docket, draft, near, withdrawn));
    json_t *twin = conflicts_twin(draft, near);
    const bool is_asked = json_number(json_object_get(draft, "view"), "obstacle") == ENTRY_TWIN;

    bool fits = false;
    json_auto_t *changed = json_object(), *unchanged = json_object();
    if (is_asked && twins_can_merge(draft, twin)) {
        json_auto_t *tables = tables_of(draft), *table = NULL;
        json_object_del(json_array_get(tables, 0), "slots");
        TRY(worklist_review_as_sent(&docket->in.options, json_array_get(tables, 0), &table));
        kin_note(table, table);
        const struct merge_request request = {
            .options = &docket->in.options, .table = table, .is_twin = true};
        TRY(merge_into(&(struct intake){docket, changed, unchanged}, twin, &request, NULL,
                       &fits));
    }
    if (!fits) {
        fputs(_("These reports cannot be merged. Delete this one, or save it as a second "
                "sample."),
              docket->cli->err);
        return STATUS_REFUSED;
    }

    docket_touch(docket, draft, true);
    return json_object_size(changed) > 0 ? drafts_keep(docket, twin) : STATUS_OK;
}

/* ---- the file ---- */

static json_t *
drafts_of(const struct docket *docket)
{
    json_t *drafts = json_array();
    JSON_EACH (entry, docket->entries) {
        json_array_append(drafts, json_flag(entry, "published") ? NULL : entry);
    }
    return drafts;
}

/* Reports that fit an entry in every fact go first, so that no other one takes its place. */
static enum status
place_tables(struct intake *intake, const json_t *found, const json_t *drafts)
{
    struct docket *docket = intake->docket;
    json_auto_t *tables = json_array(), *left = json_array(), *added = json_array();
    JSON_EACH (one, found) {
        json_t *table;
        TRY(worklist_review_as_sent(&docket->in.options, one, &table));
        kin_note(table, table);
        json_array_append_new(tables, table);
    }

    TRY(docket_load_relatives(docket, tables));
    JSON_EACH (table, tables) {
        bool fits = false;
        TRY(merge_known_report(intake, table, &fits));
        json_array_append(left, fits ? NULL : table);
    }
    JSON_EACH (table, left) {
        bool fits = false;
        TRY(merge_mended_report(intake, table, drafts, &fits));
        TRY(fits ? STATUS_OK : make_entry(intake, table, added));
        TRY(json_array_size(added) > WORKLIST_PENDING_MAX ? STATUS_TOO_BIG : STATUS_OK);
    }

    docket_add(docket, added);
    return STATUS_OK;
}

static bool
is_too_large(const json_t *entry)
{
    json_auto_t *tables = tables_of(entry);
    const json_t *view = json_object_get(entry, "view");
    return json_dumpb(tables, NULL, 0, JSON_COMPACT) +
               json_dumpb(json_object_get(view, "cells"), NULL, 0, JSON_COMPACT) +
               json_dumpb(json_object_get(view, "results"), NULL, 0, JSON_COMPACT) >
           STORED_BYTES_MAX;
}

static enum status
add_tables(struct docket *docket, const json_t *found)
{
    const char *id;
    json_t *entry;
    json_auto_t *changed = json_object(), *unchanged = json_object(),
                *before = drafts_of(docket);
    TRY(place_tables(&(struct intake){docket, changed, unchanged}, found, before));

    json_auto_t *after = drafts_of(docket);
    if (json_array_size(after) > WORKLIST_PENDING_MAX &&
        json_array_size(after) > json_array_size(before)) {
        return STATUS_TOO_BIG;
    }
    json_object_foreach(changed, id, entry)
    {
        TRY(is_too_large(entry) ? STATUS_TOO_BIG : STATUS_OK);
    }

    json_object_foreach(unchanged, id, entry)
    {
        TRY(docket_refill(docket, entry));
        TRY(docket_unpool(docket, entry));
    }
    json_object_foreach(changed, id, entry)
    {
        TRY(unconfirm_rivals(docket, entry));
        TRY(drafts_keep(docket, entry));
    }
    return STATUS_OK;
}

static enum status
add_file(struct docket *docket, const char *name, struct view file)
{
    /* Typed reports and the template use the built-in headings, so they are read without the
     * clinic's profile. */
    const char *source = name[0] == '\0' ? NULL : import_clinic_source(&docket->in.options);
    struct splitting splitting = split(docket, source, name, file);
    const bool is_template = strstr(json_text(json_array_get(splitting.found, 0), "rows"),
                                    WORKLIST_NUMBER_HEADING) != NULL;
    if (source != NULL && (splitting.reports == 0 || is_template)) {
        json_decref(splitting.found);
        splitting = split(docket, NULL, name, file);
    }

    json_auto_t *found = splitting.found;
    const bool is_too_long = json_array_size(found) > FILE_REPORTS_MAX;
    if (!is_too_long && splitting.reports == 0) {
        fputs(_("No report was found in this file. Use the template, or send the file to the "
                "IT department, which can set up its layout."),
              docket->cli->err);
        if (splitting.missing[0] != '\0') {
            fprintf(docket->cli->err, _(" (missing: %s)"), splitting.missing);
        } else if (splitting.cause[0] != '\0') {
            fprintf(docket->cli->err, _(" The cause: %s"), splitting.cause);
        }
        return STATUS_REFUSED;
    }

    const enum status st = is_too_long ? STATUS_TOO_BIG : add_tables(docket, found);
    if (st == STATUS_TOO_BIG) {
        fputs(_("Nothing was added. This page holds 300 unpublished reports, without pictures. "
                "Publish those that are ready, or upload a smaller table."),
              docket->cli->err);
        return STATUS_REFUSED;
    }
    return st;
}

int
worklist_add(struct cli *cli, const char *name, struct view file, int64_t *at_ms)
{
    struct docket docket;
    enum status st = docket_open(&docket, cli, NULL);
    THEN(st, add_file(&docket, name, file));
    *at_ms = docket.now_ms;
    return docket_close(&docket, st);
}
