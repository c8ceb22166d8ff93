/* import/patients.c: reads which patient has which hospital number, from a table or from HL7
 * ADT messages. */
#include "proto/base.h"

#include "node/core/table/spreadsheet.h"
#include "node/results/import/hl7.h"
#include "node/results/import/issuer.h"
#include "node/results/import/sheets/csv.h"
#include "node/results/import/sheets/headings.h"
#include "node/results/import/sheets/rounding.h"

/* Pass a patient to the handler if they have both a hospital number (or its substitute, see
 * below) and an identifier that other hospitals know, and then set *any. */
static enum status
hand_over(struct import_run *run, const struct draft *draft, bool is_row, bool *any)
{
    const Hr__Patient *patient = draft->report->patient;
    struct imported imported = import_of(run, draft, IMPORT_PATIENT);
    bool own = false, wide = false;
    for (size_t i = 0; i < patient->n_identifiers; i++) {
        wide = wide || draft->usable[i];
        own = own || (!draft->usable[i] && import_is_own_number(patient->identifiers[i]));
    }

    /* In a message, name and birth date may replace the hospital number: they can match a
     * report whose ID number was mistyped. */
    own = own || (!is_row && patient->name[0] != '\0' && patient->birth_date[0] != '\0');
    *any = *any || (own && wide);
    if (!own || !wide) {
        return STATUS_OK;
    }
    return import_give(run, &imported);
}

enum status
message_identities(struct message *message, bool *any)
{
    enum status st = STATUS_OK;
    if (!text_is_nocase(hl7_value(&message->d, &message->segments[0], 9, 1), "ADT")) {
        return STATUS_OK;
    }

    for (uint32_t i = 0; st == STATUS_OK && i < message->count; i++) {
        struct draft draft = {.report = NULL};
        if (strcmp(message->segments[i].name, "PID") != 0) {
            continue;
        }
        if ((draft.report = report_new(message->run->arena)) == NULL) {
            return STATUS_NO_MEMORY;
        }
        message_patient(message, &draft, &message->segments[i]);
        draft_recognise_cards(message->run, &draft);
        draft_drop_relatives(&draft);
        st = draft.of_relative ? STATUS_OK : hand_over(message->run, &draft, false, any);
    }
    return st;
}

/* ---- a table ---- */

struct table_run {
    struct import_run run;
    struct sheet sheet;
    struct columns header;
    struct rounding columns[CSV_COLUMNS_MAX];
    bool may_be_rounded; /* A spreadsheet may have rounded the current row's numbers. */
    bool lacks_names;
};

static struct view
patient_cell(const struct columns *header, const struct csv_row *row, enum csv_column column)
{
    const struct view text = header->at[column] < row->count
                                 ? csv_text(column, row->cells[header->at[column]])
                                 : text_view("");
    return text.count == 0 && header->other[column] < row->count
               ? csv_text(column, row->cells[header->other[column]])
               : text;
}

static bool
is_vouched(const struct table_run *run, enum csv_column csv_column)
{
    const struct rounding *column = &run->columns[run->header.at[csv_column]];
    return column->whole > 0 && (csv_column == COLUMN_PATIENT_ID || !column->has_cut_card);
}

/* Return how a spreadsheet damaged an identifier in the row, with its column in *at, or NULL if
 * all are intact. */
static const char *
damage_of(const struct table_run *run, const struct csv_row *row, struct place *at,
          enum problem_cause *cause)
{
    static const enum csv_column numbers[] = {COLUMN_PATIENT_ID, COLUMN_RESIDENT_CARD,
                                              COLUMN_IDENTIFIER};
    const char *why = NULL;
    for (size_t i = 0; why == NULL && i < sizeof numbers / sizeof *numbers; i++) {
        const struct view number = patient_cell(&run->header, row, numbers[i]);
        why = spreadsheet_number_error(number);
        if (why == NULL && run->may_be_rounded && spreadsheet_is_rounded(number) &&
            !is_vouched(run, numbers[i])) {
            why = spreadsheet_rounded();
            *cause = PROBLEM_ROUNDED;
        }
        at->field = why == NULL ? 0 : (uint32_t)run->header.at[numbers[i]] + 1;
    }
    return why;
}

static enum status
take_row(struct table_run *table_run, const struct csv_row *row)
{
    struct import_run *run = &table_run->run;
    const struct view none = text_view("");
    const struct columns *header = &table_run->header;
    struct view type = patient_cell(header, row, COLUMN_IDENTIFIER_TYPE);
    struct place at = {0};
    enum problem_cause cause = PROBLEM_OTHER;
    run->record = row->line;
    run->counts->records++;
    run->warning_count = 0;
    const char *damage = run->issuer.doubt[0] != '\0' ? run->issuer.doubt
                                                      : damage_of(table_run, row, &at, &cause);
    if (damage != NULL) {
        return import_refuse_for(run, at, damage, cause);
    }

    struct draft draft = {.report = report_new(run->arena)};
    if (draft.report == NULL) {
        return STATUS_NO_MEMORY;
    }

    draft_identifier(
        run, &draft, at, text_view("PI"),
        import_own_number(run, patient_cell(header, row, COLUMN_PATIENT_ID), false), none,
        none);
    draft_identifier(run, &draft, at, text_view("RI"),
                     patient_cell(header, row, COLUMN_RESIDENT_CARD), none, none);
    draft_identifier(run, &draft, at, type.count > 0 ? type : text_view("RI"),
                     patient_cell(header, row, COLUMN_IDENTIFIER), none,
                     patient_cell(header, row, COLUMN_COUNTRY));
    draft.report->patient->name = tidy_name(run, patient_cell(header, row, COLUMN_NAME));
    bool any = false;
    enum status st = hand_over(run, &draft, true, &any);
    table_run->lacks_names |= any && draft.report->patient->name[0] == '\0';
    if (st == STATUS_OK && !any) {
        st = import_refuse(run, at, _("has no valid card beside the number of the hospital"));
    }

    report_arena_reset(run->arena);
    return st;
}

/* Import a patient row for its institution.  If several institutions share the source, the
 * table names none and the caller is no clinic, import the row for each. */
static enum status
take_for_issuers(struct table_run *table_run, const struct csv_row *row)
{
    struct import_run *run = &table_run->run;
    const struct profile *source = import_profile(run);
    const bool is_shared = source != NULL && profile_has_field(source, FIELD_INSTITUTION);
    for (size_t i = 0; issuer_hosts_clinics(run->o) && i < table_run->header.width; i++) {
        const struct profile_column *column =
            source == NULL ? NULL : profile_column(source, table_run->header.headings[i]);
        if (column != NULL ? column->field == FIELD_INSTITUTION
                           : issuer_is_heading(table_run->header.headings[i])) {
            issuer_find(run, source, ISSUER_HEADING,
                        i < row->count ? row->cells[i] : text_view(""));
            return take_row(table_run, row);
        }
    }
    if (!is_shared || !issuer_hosts_clinics(run->o) || issuer_acting_clinic(run->o) != NULL) {
        issuer_find(run, source, ISSUER_UNNAMED, text_view(""));
        return take_row(table_run, row);
    }

    const uint32_t refused = run->counts->refused;
    JSON_EACH (member, codemap_members(run->o->map)) {
        if (run->counts->refused == refused) {
            issuer_find(run, source, ISSUER_COLUMN,
                        text_view(json_text(member, "institution")));
            TRY(take_row(table_run, row));
        }
    }
    return STATUS_OK;
}

/* Replace the headings of a patient table by standard field names, as the source's profile or
 * the headings' words indicate. */
static void
rename_headings(const struct profile *profile, struct sheet *sheet)
{
    for (size_t i = 0; profile != NULL && sheet->row_count > 0 && i < sheet->rows[0].count;
         i++) {
        const char **heading = &sheet->cells[sheet->rows[0].first + i];
        const struct profile_column *known = profile_column(profile, text_view(*heading));
        uint8_t scores[FIELD_OPEN];
        heading_scores(text_view(*heading), SHAPE_UNSEEN, scores);
        for (size_t field = COLUMN_RESIDENT_CARD; field <= COLUMN_NAME; field++) {
            /* A patient has several numbers, so only the profile can say which one is meant. */
            const bool inferred = scores[field] > 0 && field != COLUMN_PATIENT_ID &&
                                  !csv_is_column(text_view(*heading));
            if (known != NULL ? known->field == field : inferred) {
                *heading = field_name(field);
            }
        }
    }
}

/* Whether the header has results, by their standard headings or by the source's profile. */
static bool
has_results(const struct table_run *run)
{
    const struct columns *header = &run->header;
    const struct profile *profile = import_profile(&run->run);
    bool has_test = false, has_value = false;
    for (size_t i = 0; i < header->width; i++) {
        const struct profile_column *known =
            profile == NULL ? NULL : profile_column(profile, header->headings[i]);
        const size_t field = known != NULL ? known->field : header->of[i];
        if (header->headings[i].count == 0 || (known == NULL && field >= COLUMN_COUNT)) {
            continue;
        }
        if (field == COLUMN_OBSERVATION || field == COLUMN_FINDINGS || field == FIELD_TEST) {
            return true;
        }
        has_test |= field == COLUMN_ITEM || field == COLUMN_LOCAL_CODE ||
                    field == COLUMN_LOINC || field == COLUMN_ITEM_NAME ||
                    field == COLUMN_SERVICE;
        has_value |= field == COLUMN_VALUE || field == COLUMN_IMPRESSION;
    }
    return has_test && has_value;
}

/* Find the table's header.  Return NULL, or the reason why it is unusable. */
static const char *
find_header(struct table_run *run, const struct sheet *sheet, char error[COLUMNS_SAID_CHARS])
{
    struct columns_wanted wanted = {
        .names = csv_wanted.names,
        .count = csv_wanted.count,
        .needed = {COLUMNS_BIT(COLUMN_PATIENT_ID),
                   COLUMNS_BIT(COLUMN_RESIDENT_CARD) | COLUMNS_BIT(COLUMN_IDENTIFIER)}};
    const struct columns *header = &run->header;
    if (!columns_find(sheet, &wanted, &run->header, error)) {
        return _("no header with the columns patient_id and resident_card was found");
    }
    if (has_results(run)) {
        return _("this is a table of results, and none of them was published; import it as "
                 "results, or delete its columns of tests and values");
    }

    for (size_t i = 0; i < header->width; i++) {
        const struct view remark = columns_remark(header->headings[i]);
        if (header->headings[i].count > 0 && header->of[i] >= COLUMN_RESIDENT_CARD &&
            header->of[i] <= COLUMN_NAME && !columns_is_plain(remark) &&
            !columns_is(&wanted, header->of[i], remark)) {
            snprintf(error, COLUMNS_SAID_CHARS,
                     _("the brackets of the heading '%s' are not understood: delete them if "
                       "they change nothing, or else rename the column"),
                     (const char *)header->headings[i].bytes);
            return error;
        }
    }
    return columns_beside(sheet, header, error, COLUMNS_SAID_CHARS) ? error : NULL;
}

static enum status
read_sheet(struct table_run *table_run, const struct sheet *sheet)
{
    char said[COLUMNS_SAID_CHARS];
    struct view cells[CSV_COLUMNS_MAX];
    struct import_run *run = &table_run->run;
    const char *why = find_header(table_run, sheet, said);
    enum status st = STATUS_OK;
    for (size_t row = table_run->header.begin;
         why == NULL && st == STATUS_OK &&
         (row = columns_next(sheet, &table_run->header, row)) != SIZE_MAX;
         row++) {
        const struct csv_row one = {.line = sheet->rows[row].line,
                                    .count = sheet_cells(sheet, row, cells),
                                    .cells = cells};
        table_run->may_be_rounded = sheet->rows[row].may_be_rounded;
        st = take_for_issuers(table_run, &one);
    }

    run->record = 0;
    why = why == NULL && table_run->header.rows == 0
              ? _("no row below the header names a patient")
              : why;
    if (st != STATUS_OK || why != NULL) {
        TRY(st);
        return import_refuse(run, (struct place){0}, why);
    }

    if (table_run->lacks_names) {
        const struct problem nameless = {
            .kind = PROBLEM_WARNING,
            .file = run->file,
            .reason =
                _("some patients have no name here, so their reports wait unless the name is "
                  "already known; add the column name, and import the table again")};
        TRY(run->handler->problem(run->handler->user, &nameless));
    }

    columns_say(sheet, &table_run->header, said);
    const struct problem problem = {.kind = PROBLEM_WARNING, .file = run->file, .reason = said};
    return table_run->header.left_count == 0
               ? st
               : run->handler->problem(run->handler->user, &problem);
}

/* Warn if the table was meant for one sender, but that sender can have no numbers of its own.
 * Those of messages stay the hospital's, so that its links, merges and opt-outs reach them. */
static enum status
warn_of_shared_numbers(const struct import_run *run)
{
    const struct profile *source = import_profile(run);
    const bool is_apart = source != NULL && source->kind != PROFILE_MESSAGES;
    if (run->o->sender == NULL || is_apart) {
        return STATUS_OK;
    }

    const struct problem shared = {
        .kind = PROBLEM_WARNING,
        .file = run->file,
        .reason =
            _("these patient numbers count for the whole institution, because only a saved "
              "source of tables, database rows or vendor documents has its own; make sure "
              "that no other system gives the same numbers to other patients")};
    return run->handler->problem(run->handler->user, &shared);
}

enum status
import_patients(const struct import_options *options, const char *name, struct view bytes,
                const struct import_handler *handler, struct import_counts *counts)
{
    char error[SHEET_PLACE_CHARS];
    struct table_run *table_run = xcalloc(1, sizeof *table_run);
    struct sheet part;
    *counts = (struct import_counts){0};
    table_run->run.arena = report_arena_new(IMPORT_RECORD_BYTES_MAX);
    table_run->run.o = options;
    table_run->run.file = name;
    table_run->run.handler = handler;
    table_run->run.counts = counts;
    table_run->run.sender.names[2] = text_view(options->sender == NULL ? "" : options->sender);
    enum status st = sheet_read(bytes, _("the table"), &table_run->sheet, error, sizeof error);
    if (st == STATUS_MALFORMED || st == STATUS_TOO_BIG) {
        st = import_refuse(&table_run->run, (struct place){0}, error);
    }

    rename_headings(import_profile(&table_run->run), &table_run->sheet);
    for (size_t row = 0; row < table_run->sheet.row_count; row++) {
        for (size_t i = 0; i < table_run->sheet.rows[row].count; i++) {
            rounding_count(&table_run->columns[i],
                           text_view(sheet_cell(&table_run->sheet, row, i)), true);
        }
    }

    for (size_t at = 0; st == STATUS_OK && sheet_part(&table_run->sheet, &at, &part);) {
        table_run->run.file = sheet_place(name, part.name, error);
        st = read_sheet(table_run, &part);
    }

    table_run->run.file = name;
    if (counts->records > counts->refused) {
        THEN(st, warn_of_shared_numbers(&table_run->run));
    }

    sheet_free(&table_run->sheet);
    report_arena_free(table_run->run.arena);
    free(table_run);
    return st;
}
