#include "node/results/import/review/rows.h"

#include "node/results/import/examinations.h"
#include "node/results/import/issuer.h"
#include "node/results/import/mapping.h"
#include "node/results/import/specimen.h"

/* Set up an import run with the row's sender and issuer.  The caller frees its arena. */
static struct import_run
run_for(const struct import_options *options, const struct review_line *row)
{
    struct import_run run = {.o = options, .arena = report_arena_new(IMPORT_RECORD_BYTES_MAX)};
    for (size_t i = 0; i < 3; i++) {
        run.sender.names[i] = text_view(row->cell[REVIEW_APPLICATION + i]);
    }
    issuer_find(&run, import_profile(&run), ISSUER_COLUMN, text_view(row->cell[REVIEW_MEMBER]));
    return run;
}

static bool
reads_as(const struct examination_source *source, const struct examinations *whole)
{
    const struct examinations reading = examinations_read(source);
    bool same = reading.count == whole->count;
    for (size_t i = 0; same && i < reading.count; i++) {
        const struct examination *one = &reading.at[i], *other = &whole->at[i];
        same = one->modalities == other->modalities && one->traits == other->traits &&
               one->region == other->region && one->sides == other->sides &&
               one->doubtful == other->doubtful;
    }
    return same;
}

/* Fill the cells for site, side and method.  These texts may be prose about the patient, so
 * keep each only if it changes the parsed examination.  The method may be cut to its first
 * word, the modality. */
static void
describe_examination(struct examination_source source, char modality[16], const char **cells)
{
    const struct examinations whole = examinations_read(&source);
    text_show((struct view){(const uint8_t *)source.method, strcspn(source.method, ". ")},
              modality, 16);
    const char **texts[] = {&source.site, &source.side, &source.method, &source.method};
    const char *const shorter[] = {"", "", modality, ""};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const char *before = *texts[i];
        *texts[i] = shorter[i];
        if (before[0] == '\0' || !reads_as(&source, &whole)) {
            *texts[i] = before;
        }
    }

    cells[REVIEW_SPECIMEN] = source.site;
    cells[REVIEW_SIDE] = source.side;
    cells[REVIEW_METHOD] = source.method;
}

/* Update the row from this result, unless the row already shows a disputed result of the same
 * item.  Return whether the row is new or its item changed. */
static bool
show_result(struct review_list *list, const struct import_options *options,
            struct review_line *row, const Hr__Report *report, const Hr__Item *item)
{
    const bool is_laboratory = review_says(row, REVIEW_KIND, "laboratory");
    const bool is_other = !review_says(row, REVIEW_PUBLISHED, item->code);
    const char *panel = is_laboratory ? mapping_panel(report, item) : "";
    if (row->count > 0 && !is_other && row->cell[REVIEW_RIVAL][0] != '\0') {
        return false;
    }

    if (row->count == 0 || is_other || !review_says(row, REVIEW_PANEL, panel)) {
        struct import_run run = run_for(options, row);
        review_set(list, row, REVIEW_RIVAL, mapping_rival(&run, report, item));
        if (item->code[0] == '\0' && (row->count == 0 || is_other)) {
            char *nearest = (char[]){""};
            review_set(list, row, REVIEW_SUGGESTED,
                       mapping_suggestion(&run, report, item, &nearest));
            review_set(list, row, REVIEW_NEAREST, nearest);
        }
        report_arena_free(run.arena);
    }

    review_set(list, row, REVIEW_PUBLISHED, item->code);
    review_set(list, row, REVIEW_PANEL, panel);
    review_set(list, row, REVIEW_INTERVAL, item->reference);
    return row->count == 0 || is_other;
}

bool
review_note(struct review_list *list, const struct import_options *options,
            const Hr__Report *report, const json_t *reading, bool repeats)
{
    bool is_changed = false;
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        char modality[16];
        const char *cells[REVIEW_CELLS] = {
            [REVIEW_KIND] = report->kind,
            [REVIEW_MEMBER] = report->institution,
            [REVIEW_APPLICATION] = report->sending_application,
            [REVIEW_FACILITY] = json_text(reading, "facility"),
            [REVIEW_SOURCE] = json_text(reading, "sender"),
            [REVIEW_SYSTEM] = item->local_system,
            [REVIEW_CODE] = item->local_code[0] != '\0' ? item->local_code : item->name,
            [REVIEW_NAME] = item->name,
            [REVIEW_UNIT] = item->unit};
        if (!mapping_is_reviewed(report, item) || cells[REVIEW_CODE][0] == '\0') {
            continue;
        }
        if (strcmp(report->kind, "laboratory") == 0) {
            cells[REVIEW_SPECIMEN] =
                item->specimen[0] != '\0' ? item->specimen : report->specimen;
        } else if (strcmp(report->kind, "imaging") == 0) {
            describe_examination(examination_source_of(report, item), modality, cells);
        }
        struct review_line *row = review_add(list, cells);
        if (row == NULL) {
            continue;
        }
        if (item->code[0] != '\0' || row->cell[REVIEW_PUBLISHED][0] == '\0' || repeats) {
            is_changed |= show_result(list, options, row, report, item);
        }
        row->count += !repeats || row->count == 0;
    }
    return is_changed;
}

/* Make a report whose only result has what the row says, and no value. */
static Hr__Report *
report_of(struct report_arena *arena, const struct review_line *row)
{
    Hr__Report *report = report_new(arena);
    Hr__Item *item = report_add_item(arena, report);
    char **const texts[REVIEW_PUBLISHED] = {
        [REVIEW_KIND] = &report->kind,
        [REVIEW_SYSTEM] = &item->local_system,
        [REVIEW_CODE] = &item->local_code,
        [REVIEW_NAME] = &item->name,
        [REVIEW_UNIT] = &item->unit,
        [REVIEW_SPECIMEN] =
            review_says(row, REVIEW_KIND, "imaging") ? &report->body_site : &report->specimen,
        [REVIEW_SIDE] = &report->side,
        [REVIEW_METHOD] = &item->method,
        [REVIEW_PANEL] = &report->service,
        [REVIEW_INTERVAL] = &item->reference};
    for (size_t k = 0; k < REVIEW_PUBLISHED; k++) {
        if (texts[k] != NULL) {
            *texts[k] = report_text(arena, text_view(row->cell[k]));
        }
    }
    return report;
}

static void
set_rule(struct review_list *list, struct review_line *row, const struct codemap_row *rule)
{
    const char *const cells[CODEMAP_CELLS] = {rule->sender, rule->system, rule->code,
                                              "",           rule->unit,   rule->specimen};
    for (size_t k = 0; k < CODEMAP_CELLS; k++) {
        review_set(list, row, (enum review_cell)(REVIEW_RULE + k), cells[k]);
    }
}

/* Record which code map row a change would write: the one that applies now, or else a new one
 * specific to these results. */
static void
find_rule(struct review_list *list, const struct import_run *run, const struct codemap_key *key,
          struct review_line *row)
{
    const char *const *cells = row->cell;
    const bool names_specimen = review_says(row, REVIEW_KIND, "laboratory") &&
                                key->specimens != SPECIMEN_OTHER &&
                                !specimen_fits(key->specimens, SPECIMEN_BLOOD);
    struct codemap_row rule = {.sender = run->sender.clinic != NULL ? run->sender.clinic
                                                                    : review_sender(row),
                               .system = cells[REVIEW_SYSTEM],
                               .code = cells[REVIEW_CODE],
                               .unit = cells[REVIEW_UNIT],
                               .specimen = names_specimen ? specimen_text(key->specimens) : ""};
    codemap_row_of(run->o->map, &run->sender, key, &rule);
    set_rule(list, row, &rule);
}

static void
put_code(struct page *items, const char *code)
{
    page_put(items, "%s%s", items->size > 0 && code[0] != '\0' ? " " : "", code);
}

/* Give the row the codes that put_code has collected, and free them. */
static void
set_items(struct review_list *list, struct review_line *row, struct page *items)
{
    review_set(list, row, REVIEW_ITEMS, items->size > 0 ? items->bytes : "?");
    free(items->bytes);
}

void
review_explain_row(struct review_list *list, const struct import_options *options,
                   struct review_line *row)
{
    if (text_is_any(text_view(row->cell[REVIEW_KIND]), "order|unused")) {
        return;
    }

    struct import_run run = run_for(options, row);
    Hr__Report *report = report_of(run.arena, row);
    const struct mapping_state state = mapping_state(&run, report, report->items[0]);
    const char *refusal =
        mapping_is_refused(&state) ? mapping_refusal(&run, report, report->items[0]) : "";
    struct page items = {0};
    report->items[0]->code = report_text(run.arena, text_view(state.item));
    examinations_divide(&run, report);
    for (size_t i = 0; i < report->n_items; i++) {
        put_code(&items, report->items[i]->code);
    }

    review_set(list, row, REVIEW_REFUSED, items.size == 0 ? refusal : "");
    if (items.size == 0) {
        put_code(&items, state.meaning);
    }

    /* The result may have got its item from its name or from a second code. */
    if (items.size == 0) {
        put_code(&items, row->cell[REVIEW_PUBLISHED]);
    }

    set_items(list, row, &items);
    find_rule(list, &run, &state.key, row);
    report_arena_free(run.arena);
}

void
review_tell_unmapped(const struct import_options *options, const struct review_line *row,
                     const struct import_handler *handler)
{
    const bool has_results = !text_is_any(text_view(row->cell[REVIEW_KIND]), "order|unused");
    const bool lacks_item = review_says(row, REVIEW_ITEMS, "?") ||
                            review_says(row, REVIEW_ITEMS, "-") ||
                            !review_says(row, REVIEW_REFUSED, "");
    if (!has_results || !lacks_item || !review_says(row, REVIEW_PUBLISHED, "")) {
        return;
    }

    struct import_run run = run_for(options, row);
    run.handler = handler;
    const Hr__Report *report = report_of(run.arena, row);
    mapping_tell_unmapped(&run, report, report->items[0]);
    report_arena_free(run.arena);
}

/* Add the review row of a dictionary order.  A change to it applies to all codes with its name,
 * unless this code has its own members. */
static void
add_order(struct review_list *review_list, const struct ordered_book *book, const json_t *order)
{
    const char *name = json_text(order, "name"), *code = json_text(order, "code");
    const char *own = codemap_order(ordered_map(book), text_view(code));
    json_auto_t *list = json_array();
    struct page items = {0};
    ordered_read(book, text_view(code[0] != '\0' ? code : name), list);
    const bool is_no_test = json_flag(json_array_get(list, 0), "no_test");
    const char *cells[REVIEW_CELLS] = {
        [REVIEW_KIND] = "order", [REVIEW_CODE] = code, [REVIEW_NAME] = name};
    const bool needs_no_review = is_no_test && json_has_text(order, "skipped");
    struct review_line *row = needs_no_review ? NULL : review_add(review_list, cells);
    if (row == NULL) {
        return;
    }

    JSON_EACH (one, list) {
        const struct catalog_item *item = ordered_item(book, one);
        put_code(&items, item == NULL ? "?" : item->code);
    }

    row->count = json_number(order, "uses");
    set_items(review_list, row, &items);
    if (is_no_test) {
        review_set(review_list, row, REVIEW_ITEMS, "-");
    }

    const bool has_own_members = own != NULL && strcmp(own, name) != 0;
    const struct codemap_row rule = {"", "order", has_own_members ? code : name, .unit = "",
                                     .specimen = ""};
    set_rule(review_list, row, &rule);
}

/* Add a row of the code map that no report and no order of the dictionary uses. */
static void
add_unused(struct review_list *list, const struct ordered_book *book,
           const struct codemap_row *rule)
{
    if (strcmp(rule->system, "order") == 0) {
        const bool is_name = !text_is_ascii(text_view(rule->code));
        json_auto_t *order =
            json_pack("{s:s,s:s}", is_name ? "name" : "code", rule->code, "skipped", "fee");
        add_order(list, book, order);
        return;
    }

    char items[REVIEW_TEXT_CHARS];
    snprintf(items, sizeof items, "%s%s%s", rule->item, rule->further[0] == '\0' ? "" : " ",
             rule->further);
    const char *cells[REVIEW_CELLS] = {
        [REVIEW_KIND] = "unused",       [REVIEW_MEMBER] = rule->sender,
        [REVIEW_SYSTEM] = rule->system, [REVIEW_CODE] = rule->code,
        [REVIEW_UNIT] = rule->unit,     [REVIEW_SPECIMEN] = rule->specimen,
        [REVIEW_ITEMS] = items};
    struct review_line *row = review_add(list, cells);
    if (row != NULL) {
        set_rule(list, row, rule);
    }
}

static const char *
key_of(const char *const cells[CODEMAP_CELLS], char key[REVIEW_ID_DIGITS + 1])
{
    review_hash(cells, CODEMAP_CELLS, REVIEW_ID_DIGITS, key);
    return key;
}

void
review_explain(struct review_list *list, const struct import_options *options,
               const struct ordered_book *book, const json_t *orders)
{
    json_auto_t *used = json_object(), *ordered = json_object();
    char key[REVIEW_ID_DIGITS + 1];
    size_t kept = 0;
    for (size_t i = 0; i < list->count; i++) {
        struct review_line *row = list->rows[i];
        if (!text_is_any(text_view(row->cell[REVIEW_KIND]), "order|unused")) {
            review_explain_row(list, options, row);
            json_set_flag(used, key_of(row->cell + REVIEW_RULE, key), true);
            list->rows[kept++] = row;
        }
    }

    list->count = kept;
    JSON_EACH (order, orders) {
        add_order(list, book, order);
        json_set_flag(ordered, json_text(order, "code"), true);
        json_set_flag(ordered, json_text(order, "name"), true);
    }

    struct codemap_row row;
    for (size_t at = 0; codemap_next_row(options->map, &at, &row);) {
        const char *const cells[CODEMAP_CELLS] = {row.sender, row.system, row.code,
                                                  "",         row.unit,   row.specimen};
        const bool is_order = strcmp(row.system, "order") == 0;
        const bool is_used =
            is_order ? json_flag(ordered, row.code) : json_flag(used, key_of(cells, key));
        if (!is_used) {
            add_unused(list, book, &row);
        }
    }
}
