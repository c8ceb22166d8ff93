#include "node/exchange/order/glance.h"

#include <math.h>

#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/order/past_critical.h"
#include "node/results/clinical/reading.h"
#include "node/results/clinical/row.h"
#include "node/results/clinical/subject.h"
#include "node/results/clinical/unit.h"
#include "proto/memory.h"

enum { OPEN_LINES = 8 };

/* ---- how much a value matters ---- */

static bool
has_critical_limits(const struct order_row *row)
{
    if (row->details->critical_low[0] != '\0' || row->details->critical_high[0] != '\0') {
        return true;
    }

    struct view rows = clinical_rows_of(clinical_built_in_rows, row->item);
    struct clinical_row built_in;
    return clinical_next_row(&rows, &built_in) &&
           (built_in.cells[CLINICAL_CRITICAL_LOW].count > 0 ||
            built_in.cells[CLINICAL_CRITICAL_HIGH].count > 0);
}

/* Each term outweighs all that follow it.  So a platelet count of 60, whose test has critical
 * limits, ranks above an eosinophil count of 0. */
double
glance_danger(const struct order_row *row)
{
    return 16 * row->critical + 8 * (row->details->changed_from != NULL) + 4 * row->abnormal +
           2 * (row->abnormal && has_critical_limits(row)) + row_excess(row);
}

/* Return whether a test that has a limit of change rose by half or fell by a third since its
 * previous value, however long ago that was. */
static bool
has_moved(const struct line *line, const struct order_row *row)
{
    const struct order_row *before = line_previous(line, row);
    struct clinical_item item;
    struct printed_number was, is;
    if (before == NULL || !clinical_find_change(NULL, row->item, &item) ||
        !reading_value(before->value, before->unit, &was) ||
        !reading_value(row->value, row->unit, &is)) {
        return false;
    }

    const bool are_exact = was.bound == 0 && is.bound == 0 && was.number > 0 && is.number > 0;
    return are_exact && unit_same(was.unit, is.unit) &&
           fmax(is.number / was.number, was.number / is.number) >= 1.5;
}

/* ---- a value by itself ---- */

/* Return whether another entry of the line reads the same study or specimen as `row`. */
static bool
has_other_reading(const struct line *line, const struct order_row *row)
{
    LINE_ENTRIES (entry, line) {
        if (sequel_is_reading(caveat_sequel(entry->row->result, row->result)) ||
            sequel_is_reading(caveat_sequel(row->result, entry->row->result))) {
            return true;
        }
    }
    return false;
}

static bool
is_in_words(const struct line *line, const struct order_row *row)
{
    if (!row->opened || row->in_words || row->result->paper) {
        return true;
    }
    return row->specimen_group != 0 || (!row->laboratory && has_other_reading(line, row));
}

/* Return whether Accept would pass over this value, and take an older one. */
static bool
is_passed_over(const struct line *line, const struct line_entry *entry)
{
    const struct order_row *row = entry->row;
    return line->lead != NULL && entry->role != ROLE_OFFERED &&
           row->at_ms > line->draw->at_ms && !glance_is_of_draw(line, row);
}

static void
place_alone(const struct line *line, struct glance_value *value)
{
    const struct order_row *row = value->row;
    if (value->entry->role == ROLE_HISTORY) {
        return;
    }
    if (is_in_words(line, row)) {
        value->place = GLANCE_WORDS;
        return;
    }

    const bool is_current = row->succession != ROW_SUPERSEDED;
    const bool needs_reading = row->details->changed_from != NULL ||
                               row->succession == ROW_CONTESTED ||
                               is_passed_over(line, value->entry);
    const bool is_plain =
        !row->abnormal && row->side == SIDE_INSIDE && row->details->blood_traits == 0;
    const bool is_unusable =
        value->entry->role != ROLE_OFFERED && (row->void_value || row->in_doubt);
    const bool is_notable = is_current && (!is_plain || is_unusable || has_moved(line, row));
    value->never_folds = is_current ? row->critical || needs_reading
                                    : row->critical && glance_is_of_draw(line, row);
    value->place = value->never_folds || is_notable ? GLANCE_OPEN : GLANCE_FOLDED;
    value->danger = glance_danger(row);
}

/* ---- comparisons ---- */

static bool
has_table_line(const struct glance_value *value)
{
    return value->place >= GLANCE_OPEN && value->place <= GLANCE_OVERFLOW;
}

static bool
is_same_test(const struct order_row *one, const struct order_row *other)
{
    return one->item[0] != '\0' && strcmp(one->item, other->item) == 0 &&
           strcmp(one->moment, other->moment) == 0 &&
           !subject_differs(one->report, one->measured, other->report, other->measured);
}

/* Return the value in whose table line `value` can be a comparison, or NULL.  That is the
 * current value of its test, and among several the one that Accept takes. */
static struct glance_value *
find_host(const struct glance *glance, const struct glance_value *value)
{
    struct glance_value *found = NULL;
    GLANCE_EACH (other, glance) {
        const bool can_host = other != value && has_table_line(other) &&
                              !other->row->in_doubt && other->row->succession != ROW_SUPERSEDED;
        if (can_host && is_same_test(other->row, value->row) &&
            (found == NULL || other->entry->role > found->entry->role)) {
            found = other;
        }
    }
    return found;
}

static void
open_line(struct glance_value *value, const struct order_row *because_of)
{
    value->place = GLANCE_OPEN;
    value->never_folds |= because_of->critical;
    value->danger = fmax(value->danger, glance_danger(because_of));
}

/* Move a newer value into the table line of the one that Accept takes.  One with a marked
 * change keeps its own line, which has the room to tell of it.  So does a copy, which is no
 * newer measurement whatever its time says. */
static void
compare_newer(const struct glance *glance, struct glance_value *value)
{
    const struct order_row *row = value->row;
    const bool is_copy =
        row->details->copy_of != NULL || row->details->changed_elsewhere != NULL;
    if (value->place != GLANCE_OPEN || value->entry->role != ROLE_BESIDE ||
        row->details->changed_from != NULL || is_copy) {
        return;
    }

    struct glance_value *host = find_host(glance, value);
    if (host != NULL && host->entry->role == ROLE_OFFERED && row->at_ms > host->row->at_ms) {
        value->place = GLANCE_NEWER;
        value->host = host;
        open_line(host, row);
        host->never_folds = true;
    }
}

/* Return the comparison that a value deserves as the worst of its month, or GLANCE_HIDDEN. */
static enum glance_place
extreme_of(const struct order_values *values, const struct line *line,
           const struct order_row *row)
{
    if (!row_is_recent_finding(values, row)) {
        return GLANCE_HIDDEN;
    }

    bool is_worst = row->side == SIDE_BELOW || row->side == SIDE_ABOVE;
    bool is_worst_critical = row_is_valid_critical(row);
    LINE_ENTRIES (entry, line) {
        const struct order_row *other = entry->row;
        if (other->abnormal && row_outranks(other, row) &&
            row_is_recent_finding(values, other)) {
            is_worst = false;
            is_worst_critical &= !row_is_valid_critical(other);
        }
        if (!is_worst && !is_worst_critical) {
            return GLANCE_HIDDEN;
        }
    }

    if (!is_worst) {
        return GLANCE_CRITICAL;
    }
    return row->side == SIDE_BELOW ? GLANCE_LOWEST : GLANCE_HIGHEST;
}

/* Show the month's worst value beside the current one, or else in a table line of its own. */
static void
compare_extreme(const struct order_values *values, const struct glance *glance,
                struct glance_value *value)
{
    const struct order_row *row = value->row;
    if (value->place != GLANCE_HIDDEN && value->place != GLANCE_FOLDED) {
        return;
    }
    const enum glance_place extreme = extreme_of(values, glance->line, row);
    if (extreme == GLANCE_HIDDEN) {
        return;
    }

    const bool is_notable = row->critical || has_critical_limits(row);
    struct glance_value *host = find_host(glance, value);
    if (host == NULL) {
        if (is_notable) {
            open_line(value, row);
        }
        return;
    }
    if (!row->critical && row_outranks(host->row, row)) {
        return;
    }

    value->place = extreme;
    value->host = host;
    if (is_notable) {
        open_line(host, row);
    }
}

/* ---- the order of the table ---- */

static int
by_place_and_danger(const void *a, const void *b)
{
    const struct glance_value *one = *(const struct glance_value *const *)a;
    const struct glance_value *other = *(const struct glance_value *const *)b;
    const bool is_plain = one->place == GLANCE_FOLDED;
    if (is_plain != (other->place == GLANCE_FOLDED)) {
        return is_plain ? 1 : -1;
    }
    if (one->place != other->place) {
        return one->place == GLANCE_OPEN ? -1 : 1;
    }
    if (!is_plain && islessgreater(one->danger, other->danger)) {
        return one->danger > other->danger ? -1 : 1;
    }
    return (one > other) - (one < other);
}

static void
sort_table(struct glance *glance)
{
    GLANCE_EACH (value, glance) {
        if (has_table_line(value)) {
            glance->table[glance->table_count++] = value;
        }
    }
    qsort(glance->table, glance->table_count, sizeof *glance->table, by_place_and_danger);

    for (size_t i = 0; i < glance->table_count; i++) {
        struct glance_value *value = &glance->at[glance->table[i] - glance->at];
        if (value->place == GLANCE_OPEN && i >= OPEN_LINES && !value->never_folds) {
            value->place = GLANCE_OVERFLOW;
        }
        glance->open_count += value->place == GLANCE_OPEN;
    }
    qsort(glance->table, glance->table_count, sizeof *glance->table, by_place_and_danger);

    /* A fold for one value would save no room. */
    if (glance->open_count + 1 == glance->table_count) {
        struct glance_value *last = &glance->at[glance->table[glance->open_count] - glance->at];
        if (last->row->succession != ROW_SUPERSEDED) {
            last->place = GLANCE_OPEN;
            glance->open_count++;
        }
    }
}

struct glance
glance_make(const struct order_values *values, const struct line *line)
{
    struct glance glance = {.line = line,
                            .at = xcalloc(line->entry_count + 1, sizeof *glance.at),
                            .table = xcalloc(line->entry_count + 1, sizeof *glance.table)};
    GLANCE_EACH (value, &glance) {
        value->entry = &line->entries[value - glance.at];
        value->row = value->entry->row;
        place_alone(line, value);
    }
    GLANCE_EACH (value, &glance) {
        compare_newer(&glance, value);
    }
    GLANCE_EACH (value, &glance) {
        compare_extreme(values, &glance, value);
    }

    sort_table(&glance);
    return glance;
}

void
glance_free(struct glance *glance)
{
    free(glance->at);
    free(glance->table);
}

/* ---- the summary ---- */

/* The tests by which a physician knows a panel, the most telling first.  The choice is
 * model-labelled. */
static const char *const telling_tests[] = {"LAB.WBC",  "LAB.NEUT.ABS", "LAB.HGB", "LAB.PLT",
                                            "LAB.CREA", "LAB.K",        "LAB.ALT", "LAB.TBIL",
                                            "LAB.NA",   "LAB.ALB",      "LAB.INR", "LAB.APTT",
                                            "LAB.LDLC", "LAB.TG",       "LAB.TSH"};
enum { TELLING_TESTS = sizeof telling_tests / sizeof *telling_tests };

static size_t
rank_in_summary(const struct order_row *row)
{
    for (size_t i = 0; i < TELLING_TESTS; i++) {
        if (strcmp(row->item, telling_tests[i]) == 0) {
            return i;
        }
    }
    return TELLING_TESTS + !has_critical_limits(row);
}

size_t
glance_summary_values(const struct glance *glance,
                      const struct order_row *out[GLANCE_SUMMARY_VALUES])
{
    size_t ranks[GLANCE_SUMMARY_VALUES], count = 0;
    GLANCE_EACH (value, glance) {
        if (value->place != GLANCE_FOLDED || value->row->succession == ROW_SUPERSEDED) {
            continue;
        }

        const size_t rank = rank_in_summary(value->row);
        if (count == GLANCE_SUMMARY_VALUES && rank >= ranks[count - 1]) {
            continue;
        }
        size_t at = count < GLANCE_SUMMARY_VALUES ? count++ : count - 1;
        for (; at > 0 && ranks[at - 1] > rank; at--) {
            ranks[at] = ranks[at - 1];
            out[at] = out[at - 1];
        }
        ranks[at] = rank;
        out[at] = value->row;
    }
    return count;
}
