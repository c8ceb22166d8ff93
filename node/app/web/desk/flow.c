#include "node/app/web/desk/flow.h"

#include "proto/base.h"

#include "node/app/web/desk/desk_part.h"
#include "node/core/vocabulary/clinical_words.h"
#include "node/exchange/order/impressions.h"
#include "node/exchange/order/past_critical.h"
#include "node/exchange/order/specimens.h"
#include "proto/civil.h"

enum { VALUE_BYTES_MAX = 24 }; /* a longer value does not fit into a cell */
enum { STAY_GAP_DAYS = 3, OPEN_LINES_MAX = 36, OPEN_TEXTS_MAX = 6 };
enum { REPORT_NAME_CHARS = ORIGIN_CHARS_MAX + 32 };

/* The flowsheet's groups: the catalog categories or item codes of each, and its title.  The
 * last two groups take all other items, and the unmapped tests. */
static const char *const groups[][2] = {
    {"cardiac_marker", N_("Cardiac markers")},
    {"blood_gas", N_("Blood gases")},
    {"LAB.K|LAB.NA|LAB.CL|LAB.CA|LAB.CA.ION|LAB.CA.CORR|LAB.PHOS|LAB.MG|LAB.CO2",
     N_("Electrolytes")},
    {"LAB.CREA|LAB.UREA|LAB.UREA_CREA|LAB.UA|LAB.CYSC|LAB.EGFR|LAB.B2M", N_("Kidney function")},
    {"hematology", N_("Blood count")},
    {"coagulation", N_("Coagulation")},
    {"LAB.CRP|LAB.CRP.HS|LAB.PROCALCITONIN|LAB.IL6|LAB.SAA", N_("Inflammation")},
    {"LAB.ALT|LAB.AST|LAB.ALP|LAB.GGT|LAB.TBIL|LAB.DBIL|LAB.IBIL|LAB.TP|LAB.ALB|LAB.GLOB|"
     "LAB.AG_RATIO|LAB.TBA|LAB.CHE",
     N_("Liver function")},
    {"LAB.GLU|LAB.GLU.BLD|LAB.GLU.PP1H|LAB.GLU.PP2H|LAB.HBA1C", N_("Blood glucose")},
    {"lipid|LAB.TC|LAB.TG", N_("Lipids")},
    {"clinical_chemistry|specific_protein", N_("Other chemistry")},
    {"endocrine", N_("Hormones")},
    {"tumor_marker", N_("Tumor markers")},
    {"infectious_serology|antigen|molecular", N_("Infections")},
    {"urine_dipstick|urine_sediment|urine_chemistry", N_("Urine tests")},
    {"", N_("Other tests")},
    {"", N_("Further tests, under the names in their reports")}};
static_assert(sizeof groups / sizeof *groups == FLOW_GROUPS);

const char *
flow_group_title(size_t group)
{
    return _(groups[group][1]);
}

bool
flow_group_may_be_named(size_t group)
{
    return group < FLOW_GROUPS - 2 &&
           !text_is_any(text_view(groups[group][1]), "Hormones|Infections");
}

static bool
is_of(const struct hr_item *item, const char *names)
{
    return item != NULL && (text_is_any((struct view){(const uint8_t *)item->category.bytes,
                                                      item->category.size},
                                        names) ||
                            text_is_any(rule_view(item->code), names));
}

static const char *
report_name(const struct order_row *row, char out[REPORT_NAME_CHARS])
{
    snprintf(out, REPORT_NAME_CHARS, "%s/%lld", row->origin, row->leaf);
    return out;
}

size_t
flow_group(const struct hr_item *item)
{
    size_t group = 0;
    while (group < FLOW_GROUPS - 2 && !is_of(item, groups[group][0])) {
        group++;
    }
    return item == NULL ? FLOW_GROUPS - 1 : group;
}

/* Return the set of reports that contain a culture.  Each is shown whole, with its unmapped
 * rows. */
static json_t *
find_cultures(struct order_rows results, const struct policy_set *policy)
{
    json_t *reports = json_object();
    char name[REPORT_NAME_CHARS];
    ROWS_EACH (row, results) {
        if (row->germ[0] != '\0' || is_of(policy_set_item(policy, row->item), "microbiology")) {
            json_object_set_new(reports, report_name(row, name), json_true());
        }
    }
    return reports;
}

static bool
is_text(const struct order_row *row, const json_t *cultures)
{
    char name[REPORT_NAME_CHARS];
    size_t bytes = strlen(row->value);
    return !row->laboratory || bytes == 0 || bytes > VALUE_BYTES_MAX ||
           json_object_get(cultures, report_name(row, name)) != NULL;
}

/* ---- sorting ---- */

static int
compare(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

static int
newest_first(const void *one, const void *other)
{
    const struct flow_row *first = one, *second = other;
    return first->order_row->at_ms != second->order_row->at_ms
               ? compare(second->order_row->at_ms, first->order_row->at_ms)
               : compare((int64_t)first->order_row->index, (int64_t)second->order_row->index);
}

static int
by_test(const struct flow_row *a, const struct flow_row *b)
{
    int order = a->group != b->group ? compare((int64_t)a->group, (int64_t)b->group)
                                     : compare(a->number, b->number);
    order = order != 0 ? order : desk_compare_tests(a->order_row, b->order_row);
    return order != 0 ? order : compare((int64_t)a->scale, (int64_t)b->scale);
}

static int
in_lines(const void *a, const void *b)
{
    int order = by_test(a, b);
    return order != 0 ? order : newest_first(a, b);
}

static int
by_report(const struct flow_row *a, const struct flow_row *b)
{
    int order = strcmp(a->order_row->origin, b->order_row->origin);
    return order != 0 ? order : compare(a->order_row->leaf, b->order_row->leaf);
}

static int
in_reports(const void *a, const void *b)
{
    int order = by_report(a, b);
    return order != 0 ? order : newest_first(a, b);
}

static int
newest_run_first(const void *a, const void *b)
{
    return newest_first(((const struct flow_run *)a)->at, ((const struct flow_run *)b)->at);
}

/* Cut sorted rows into runs that `by` takes for equal, and return their number. */
static size_t
make_runs(const struct flow_row *rows, size_t count,
          int (*by)(const struct flow_row *, const struct flow_row *), struct flow_run *out)
{
    size_t runs = 0;
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || by(&rows[i - 1], &rows[i]) != 0) {
            out[runs++] = (struct flow_run){.at = &rows[i]};
        }
        out[runs - 1].count++;
    }
    return runs;
}

/* Move the groups with a critical latest value to the front.  `spare` has room for all lines.
 */
static void
lift_critical(struct flow *flow, struct flow_run *spare)
{
    bool critical[FLOW_GROUPS] = {false};
    size_t front = 0, back = 0;
    for (size_t i = 0; i < flow->line_count; i++) {
        critical[flow->lines[i].at->group] |= flow->lines[i].at->order_row->alarm;
    }
    for (size_t i = 0; i < flow->line_count; i++) {
        *(critical[flow->lines[i].at->group] ? &flow->lines[front++] : &spare[back++]) =
            flow->lines[i];
    }
    memcpy(flow->lines + front, spare, back * sizeof *spare);
}

/* Number the scales of each test.  The rows are sorted by test. */
static void
set_scales(struct flow_row *rows, size_t count)
{
    for (size_t i = 0, first = 0; i < count; i++) {
        first = desk_compare_tests(rows[first].order_row, rows[i].order_row) == 0 ? first : i;
        size_t k = first;
        while (k < i &&
               (rows[k].scale != k || !desk_same_scale(rows[k].order_row, rows[i].order_row))) {
            k++;
        }
        rows[i].scale = k;
    }
}

enum urgency { URGENT, RECENT_ABNORMAL, ABNORMAL, ORDINARY };

/* Return whether a test or report has a diagnosis or a blood group, which hold for years. */
static bool
is_lasting(const struct flow_run *run)
{
    for (size_t i = 0; i < run->count; i++) {
        const struct order_row *row = run->at[i].order_row;
        const bool is_blood_group =
            row->catalog_item != NULL
                ? is_of(row->catalog_item, "blood_group")
                : text_has_any(text_view(row->name), vocabulary_blood_group);
        if (is_blood_group || row_is_diagnosis(row)) {
            return true;
        }
    }
    return false;
}

static enum urgency
urgency_of(const struct order_values *answer, const struct flow_run *test)
{
    const struct order_row *latest = test->at->order_row;
    if (latest->critical || latest->corrected || is_lasting(test)) {
        return URGENT;
    }
    for (size_t i = 1; i < test->count; i++) {
        if (row_is_worst_critical(answer, test->at[i].order_row)) {
            return URGENT;
        }
    }
    for (size_t i = 1; i < test->count && !row_is_too_old(latest); i++) {
        /* The physician must see that a formerly critical value has recovered. */
        if (test->at[i].order_row->critical) {
            return RECENT_ABNORMAL;
        }
    }
    if (!latest->abnormal) {
        return ORDINARY;
    }
    return row_is_too_old(latest) ? ABNORMAL : RECENT_ABNORMAL;
}

/* A long flowsheet keeps its most urgent tests open, and folds those for which no room is left.
 * An URGENT test never folds. */
static void
fold_lines(const struct order_values *answer, struct flow *flow)
{
    size_t open = 0;
    for (unsigned urgency = URGENT; flow->line_count > OPEN_LINES_MAX && urgency <= ORDINARY;
         urgency++) {
        size_t room = urgency == ORDINARY ? OPEN_LINES_MAX / 2 : OPEN_LINES_MAX;
        for (struct flow_run *run = flow->lines; run < flow->lines + flow->line_count; run++) {
            if (urgency_of(answer, run) == urgency) {
                run->folded = open++ >= room && urgency != URGENT;
                flow->folded_count += run->folded;
            }
        }
    }
}

/* ---- reports in words ---- */

const struct order_row *
flow_specimen_row(const struct flow_run *report)
{
    for (size_t i = 0; i < report->count; i++) {
        if (report->at[i].order_row->specimen_group != 0) {
            return report->at[i].order_row;
        }
    }
    return report->at->order_row;
}

static const struct order_row *
specimen_row_of(const void *report)
{
    return flow_specimen_row(report);
}

static void
fold_texts(struct flow *flow)
{
    for (size_t i = OPEN_TEXTS_MAX; i < flow->text_count; i++) {
        flow->texts[i].folded = !is_lasting(&flow->texts[i]);
        flow->folded_text_count += flow->texts[i].folded;
    }
}

/* ---- columns ---- */

static int64_t
day_of(const struct order_row *row)
{
    return (row->at_ms / 60000 + CIVIL_CHINA_MIN) / (24 * 60);
}

static bool
same_hospital(const struct order_row *a, const struct order_row *b)
{
    return strcmp(a->issuer, b->issuer) == 0;
}

size_t
flow_column(const struct flow *flow, const struct order_row *row)
{
    for (size_t i = 0; i < flow->column_count; i++) {
        const struct flow_column *column = &flow->columns[i];
        if (same_hospital(column->last, row) && day_of(column->first) <= day_of(row) &&
            day_of(row) <= day_of(column->last)) {
            return i;
        }
    }
    return flow->column_count;
}

/* Give the day of a result a column, if there is room. */
static void
add_column(struct flow *flow, const struct order_row *row)
{
    if (flow->column_count == FLOW_COLUMNS_MAX || flow_column(flow, row) < flow->column_count) {
        return;
    }
    size_t at = flow->column_count++;
    for (; at > 0 && flow->columns[at - 1].last->at_ms > row->at_ms; at--) {
        flow->columns[at] = flow->columns[at - 1];
    }
    flow->columns[at] = (struct flow_column){.first = row, .last = row};
}

/* While there is room, each hospital's last day gets a column, and then the newest days do.  A
 * column then takes in the earlier days of its stay, because few tests are done on the last
 * day. */
static void
choose_columns(struct flow *flow, size_t values)
{
    json_auto_t *hospitals = json_object();
    qsort(flow->rows, values, sizeof *flow->rows, newest_first);
    for (size_t i = 0; i < values; i++) {
        if (desk_first_time(hospitals, flow->rows[i].order_row->issuer)) {
            add_column(flow, flow->rows[i].order_row);
        }
    }

    for (size_t i = 0; i < values; i++) {
        const struct order_row *row = flow->rows[i].order_row;
        add_column(flow, row);
        for (size_t k = 0;
             k < flow->column_count && flow_column(flow, row) == flow->column_count; k++) {
            int64_t gap = day_of(flow->columns[k].first) - day_of(row);
            if (same_hospital(flow->columns[k].first, row) && gap > 0 && gap <= STAY_GAP_DAYS) {
                flow->columns[k].first = row;
            }
        }
    }
}

static void
count_draws(struct flow *flow, const struct flow_run *test)
{
    size_t draws[FLOW_COLUMNS_MAX + 1] = {0};
    for (size_t i = 0; i < test->count; i++) {
        const struct order_row *row = test->at[i].order_row;
        const bool is_new = i == 0 || !rows_same_draw(test->at[i - 1].order_row, row);
        draws[flow_column(flow, row)] += is_new;
    }
    for (size_t i = 0; i < flow->column_count; i++) {
        if (draws[i] > flow->columns[i].draws) {
            flow->columns[i].draws = draws[i];
        }
    }
}

void
flow_make(const struct order_values *answer, const struct policy_set *policy, struct flow *out)
{
    size_t count = answer->results.count, values = 0, texts = count;
    *out = (struct flow){.rows = xcalloc(count + 1, sizeof *out->rows),
                         .lines = xcalloc(count + 1, sizeof *out->lines),
                         .texts = xcalloc(count + 1, sizeof *out->texts)};
    json_auto_t *cultures = find_cultures(answer->results, policy);

    /* Fill `rows` with the values from its front, and with the text reports from its back. */
    ROWS_EACH (row, answer->results) {
        const struct hr_item *item = policy_set_item(policy, row->item);
        if (row->opened) {
            out->rows[is_text(row, cultures) ? --texts : values++] = (struct flow_row){
                row, 0, item == NULL ? UINT32_MAX : item->number, flow_group(item)};
        }
    }

    choose_columns(out, values);
    qsort(out->rows, values, sizeof *out->rows, in_lines);
    set_scales(out->rows, values);
    qsort(out->rows, values, sizeof *out->rows, in_lines);
    out->line_count = make_runs(out->rows, values, by_test, out->lines);
    lift_critical(out, out->texts);
    fold_lines(answer, out);
    for (size_t i = 0; i < out->line_count; i++) {
        out->earlier |= flow_column(out, out->lines[i].at->order_row) == out->column_count;
        count_draws(out, &out->lines[i]);
    }

    qsort(out->rows + texts, count - texts, sizeof *out->rows, in_reports);
    out->text_count = make_runs(out->rows + texts, count - texts, by_report, out->texts);
    qsort(out->texts, out->text_count, sizeof *out->texts, newest_run_first);
    specimens_gather(out->texts, out->text_count, sizeof *out->texts, specimen_row_of);
    fold_texts(out);
}

void
flow_free(struct flow *flow)
{
    free(flow->rows);
    free(flow->lines);
    free(flow->texts);
    *flow = (struct flow){.rows = NULL};
}
