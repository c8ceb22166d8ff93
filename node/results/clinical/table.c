#include "node/results/clinical/table.h"

#include <math.h>

#include "node/results/clinical/reading.h"
#include "node/results/clinical/row.h"
#include "node/results/clinical/unit.h"

/* The units of one test differ by a factor of 1,000 at most.  Triglycerides come in mg/dL, so a
 * "Tg" in ng/mL is another test, although both are mass concentrations. */
enum { SCALE_POWER_MAX = 3 };

static bool
read_item(struct view rows, struct clinical_item *out)
{
    struct clinical_item item = {.rows = rows};
    struct view rest = item.rows;
    struct clinical_row row;
    if (!clinical_next_row(&rest, &row) ||
        !clinical_cell_kind(row.cells[CLINICAL_KIND], &item.kind) ||
        !text_to_u32(row.cells[CLINICAL_DAYS], &item.days)) {
        return false;
    }

    item.unit = row.cells[CLINICAL_UNIT];
    item.other_units = row.cells[CLINICAL_OTHER_UNITS];
    item.plausible_low = clinical_cell_number(row.cells[CLINICAL_PLAUSIBLE_LOW], -INFINITY);
    item.plausible_high = clinical_cell_number(row.cells[CLINICAL_PLAUSIBLE_HIGH], INFINITY);
    item.change_rise = clinical_cell_number(row.cells[CLINICAL_CHANGE_RISE], INFINITY);
    item.change_fall = clinical_cell_number(row.cells[CLINICAL_CHANGE_FALL], INFINITY);
    (void)text_to_u32(row.cells[CLINICAL_CHANGE_DAYS], &item.change_days);
    item.family = row.cells[CLINICAL_FAMILY];
    bool has_twin = row.cells[CLINICAL_SAME_AS].count > 0;
    item.analyte = row.cells[has_twin ? CLINICAL_SAME_AS : CLINICAL_CODE];
    *out = item;
    return true;
}

static bool
has_code(const struct clinical_item *item, const char *code)
{
    struct view rows = item->rows;
    return rows.count > 0 && text_compare(clinical_cut(&rows, ','), code) == 0;
}

/* The same few items are looked up for every report, and the built-in table never changes.
 * Each thread therefore caches the parsed items in a small hash table. */
static bool
find_built_in(const char *code, struct clinical_item *out)
{
    enum { SLOTS = 127, PROBES = 4 };
    static thread_local struct clinical_item cache[SLOTS];
    size_t slot = 0;
    if (code[0] == '\0') {
        return false;
    }

    for (const char *at = code; *at != '\0'; at++) {
        slot = slot * 31 + (uint8_t)*at;
    }

    slot %= SLOTS;
    for (size_t i = 1;
         i < PROBES && cache[slot].rows.count > 0 && !has_code(&cache[slot], code); i++) {
        slot = (slot + 1) % SLOTS;
    }
    if (!has_code(&cache[slot], code) &&
        !read_item(clinical_rows_of(clinical_built_in_rows, code), &cache[slot])) {
        return false;
    }

    *out = cache[slot];
    return true;
}

bool
clinical_find(const struct clinical_table *table, const char *code, struct clinical_item *out)
{
    struct view replaced = {0};
    if (table != NULL) {
        replaced = clinical_rows_of(table->rows, code);
    }
    return replaced.count > 0 ? read_item(replaced, out) : find_built_in(code, out);
}

bool
clinical_find_change(const struct clinical_table *table, const char *code,
                     struct clinical_item *out)
{
    return (clinical_find(table, code, out) && out->change_days > 0) ||
           (find_built_in(code, out) && out->change_days > 0);
}

/* ---- units ---- */

struct conversion {
    double factor; /* converts a value into the item's unit; 0 if that is impossible */
    int power;     /* The result's unit is 10^power of the unit that the table lists. */
};

/* Return whether `unit` is a power of ten of the `listed` unit, and set the conversion.  If
 * `factor` is 0, any power matches; otherwise at most SCALE_POWER_MAX. */
static bool
matches_listed(const char *unit, struct view listed, double factor, struct conversion *out)
{
    char text[UNIT_CHARS];
    int power;
    if (listed.count >= sizeof text) {
        return false;
    }
    memcpy(text, listed.bytes, listed.count);
    text[listed.count] = '\0';
    if (!unit_converts(unit, text, &power) || (factor != 0 && abs(power) > SCALE_POWER_MAX)) {
        return false;
    }
    *out = (struct conversion){factor * pow(10, power), power};
    return true;
}

static bool
find_conversion(const struct clinical_item *item, const char *unit, struct conversion *out)
{
    if (matches_listed(unit, item->unit, 1, out)) {
        return true;
    }
    for (struct view rest = item->other_units; rest.count > 0;) {
        struct view factor = clinical_cut(&rest, ';');
        struct view listed = clinical_cut(&factor, '=');
        if (matches_listed(unit, listed, clinical_cell_number(factor, 0), out)) {
            return true;
        }
    }
    return false;
}

static enum clinical_unit
compare_unit(const struct clinical_item *item, const char *unit, struct conversion *out)
{
    char ucum[UNIT_CHARS];
    struct view text = text_trim(text_view(unit));
    *out = (struct conversion){.factor = 1};
    if (text.count == 0 || text_is_any(text, "-|--|/|无")) {
        return CLINICAL_UNIT_MISSING;
    }

    out->factor = 0;
    if (item->unit.count == 0 || find_conversion(item, unit, out)) {
        return CLINICAL_UNIT_FITS;
    }
    if (text_is(text, "G/L")) { /* "G/L" did not match as grams, so try it as 10^9 per litre. */
        return find_conversion(item, "10*9/L", out) ? CLINICAL_UNIT_FITS
                                                    : CLINICAL_UNIT_CONTRADICTS;
    }
    if (!unit_ucum(unit, ucum)) {
        /* UCUM lacks these units of bioassays, which can stand only for units per millilitre.
         */
        const bool is_of_bioassay =
            text_begins_any(text, "EU/|CFU|PFU|BU/|BAU/|NCU/|PEIU/|GPL|MPL") > 0;
        const bool excludes_them = item->kind == CLINICAL_NUMBER &&
                                   !text_has_any(item->unit, "U/mL|U]/mL") &&
                                   !text_is_any(item->unit, "1|/mL");
        return is_of_bioassay && excludes_them ? CLINICAL_UNIT_CONTRADICTS
                                               : CLINICAL_UNIT_UNKNOWN;
    }

    /* An assay in units may be calibrated in its maker's arbitrary units instead. */
    if (text_begins(text_view(ucum), "[arb'U]/") && find_conversion(item, "U/mL", out)) {
        out->factor = 0;
        return CLINICAL_UNIT_FITS;
    }
    return CLINICAL_UNIT_CONTRADICTS;
}

enum clinical_unit
clinical_unit_of(const struct clinical_item *item, const char *unit, double *factor)
{
    struct conversion conversion;
    enum clinical_unit result = compare_unit(item, unit, &conversion);
    *factor = conversion.factor;
    return result;
}

/* ---- values ---- */

/* Return whether the value is a grade, as a test strip gives it. */
static bool
is_grade(const char *value, bool has_unit)
{
    char plain[NOTATION_CHARS];
    if (!notation_plain(value, plain)) {
        return false;
    }
    struct view text = text_view(plain);
    if (text_is(text, "-")) {
        return !has_unit; /* Beside a unit, a dash says that nothing was measured. */
    }
    return text_begins_any(text, "阴性|阳性|弱阳性|neg|pos|trace|微量|±|+|1+|2+|3+|4+|(+|(-)") >
           0;
}

static bool
is_plausible(const struct clinical_item *item, struct printed_number value, double factor)
{
    double number = value.number * factor;
    bool too_low = value.bound <= 0 && number < item->plausible_low;
    bool too_high = value.bound >= 0 && number > item->plausible_high;
    return !too_low && !too_high;
}

/* A value without a unit may be a fraction instead of a percentage, as a hematocrit of 0.42 is.
 */
static bool
is_plausible_as_fraction(const struct clinical_item *item, struct printed_number value)
{
    for (struct view rest = item->other_units; rest.count > 0;) {
        struct view factor = clinical_cut(&rest, ';');
        if (text_is(clinical_cut(&factor, '='), "1")) {
            return is_plausible(item, value, clinical_cell_number(factor, 1));
        }
    }
    return false;
}

enum clinical_fit
clinical_fit(const struct clinical_item *item, const char *value, const char *unit)
{
    struct conversion conversion;
    struct printed_number printed;
    const bool is_number = reading_value(value, unit, &printed);
    enum clinical_unit compared =
        compare_unit(item, is_number ? printed.unit : unit, &conversion);
    bool has_unit = compared != CLINICAL_UNIT_MISSING;
    if (compared == CLINICAL_UNIT_CONTRADICTS) {
        return CLINICAL_WRONG_UNIT;
    }
    if (!is_number) {
        bool wrong = item->kind == CLINICAL_NUMBER && is_grade(value, has_unit);
        return wrong ? CLINICAL_WRONG_KIND : CLINICAL_FITS;
    }

    /* An integer may be a numeric code for a qualitative result. */
    if (item->kind == CLINICAL_QUALITATIVE) {
        return printed.number == floor(printed.number) ? CLINICAL_FITS : CLINICAL_WRONG_KIND;
    }
    if (conversion.factor == 0 || is_plausible(item, printed, conversion.factor) ||
        (!has_unit && is_plausible_as_fraction(item, printed))) {
        return CLINICAL_FITS;
    }

    /* An impossible value in an unusual unit is another test, such as albumin in urine. */
    return abs(conversion.power) == SCALE_POWER_MAX ? CLINICAL_WRONG_UNIT
                                                    : CLINICAL_IMPLAUSIBLE;
}
