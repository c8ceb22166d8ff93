#include "node/results/publish/assessment.h"

#include <math.h>

#include "node/core/vocabulary/clinical_words.h"
#include "node/results/clinical/finding.h"
#include "node/results/clinical/limits.h"
#include "node/results/clinical/reading.h"
#include "node/results/clinical/setting.h"
#include "node/results/clinical/span.h"
#include "node/results/publish/narrative.h"
#include "node/results/publish/remark_row.h"
#include "node/results/publish/spelling.h"
#include "proto/remark.h"

enum { WORD_BYTES_MAX = 36 }; /* A value with more bytes is rated as free text. */

static bool
is_examination(const Hr__Report *report)
{
    return strcmp(report->kind, "imaging") == 0 || strcmp(report->kind, "pathology") == 0;
}

/* ---- critical values ---- */

/* Whether a text has the word 危急值 ("critical value") without negating it. */
static bool
announces_critical(const char *text)
{
    static const char word[] = "危急值";
    static const char fillers[] = "明显|明确|任何|相关|影像学|影像|需要|需|报告的|上报的|“|\"";

    for (const char *at = strstr(text, word); at != NULL; at = strstr(at + 1, word)) {
        struct view before = {(const uint8_t *)text, (size_t)(at - text)};
        struct view after = text_trim(text_view(at + strlen(word)));
        for (size_t n; (n = text_ends_any(before, fillers)) > 0;) {
            before.count -= n;
        }
        after = view_from(after, text_begins_any(after, "报告|提示|情况|”|\""));
        after = text_trim(view_from(after, text_begins_any(after, ":|：|(|（")));
        size_t denial = text_begins_any(after, "无|否|未见|未发现|没有|阴性");
        struct view rest = view_from(after, denial);
        bool denied_after =
            denial > 0 &&
            (rest.count == 0 || text_begins_any(rest, "。|，|；|）|.|,|;|)| |\n") > 0);
        bool denied_before =
            text_ends_any(
                before, "无|非|未见|未及|未达|未达到|未发现|未出现|未提示|未构成|没有|没有发现|"
                        "不是|不属|不属于|不符合|不构成|不存在") > 0;
        if (!denied_before && !denied_after) {
            return true;
        }
    }
    return false;
}

static bool
texts_announce_critical(const Hr__Report *report)
{
    return announces_critical(report->impression) || announces_critical(report->findings);
}

/* Whether the report's impression applies to this row.  It applies to the mapped rows, which
 * name the examination, or to the first row if none is mapped. */
static bool
carries_impression(const Hr__Report *report, const Hr__Item *item)
{
    if (item->code[0] != '\0' || report->n_items == 0) {
        return true;
    }
    bool first_of_unmapped = item == report->items[0];
    for (size_t i = 0; first_of_unmapped && i < report->n_items; i++) {
        first_of_unmapped = report->items[i]->code[0] == '\0';
    }
    return first_of_unmapped;
}

/* Whether a laboratory's text announces a critical value.  A legend, a condition or a statement
 * of limits does not, such as "危急值：<2.8或>6.2". */
static bool
laboratory_announces_critical(const char *text)
{
    const char *word = strstr(text, "危急值");
    if (word == NULL) {
        return false;
    }

    const struct view before = {(const uint8_t *)text, (size_t)(word - text)};
    struct view rest = text_view(word + strlen("危急值"));
    const struct view after = span_cut(&rest, SPAN_CLAUSE_ENDS);
    const bool is_interval = text_has_any(after, "-|~|～") &&
                             text_is_made_of(after, "0|1|2|3|4|5|6|7|8|9|.|-|~|～|:|：|)|）| ");
    return text_ends_any(before, vocabulary_critical_legend) == 0 && !is_interval &&
           !text_has_any(after, vocabulary_critical_limit) && announces_critical(text);
}

/* A note counts only if it begins with the word, because footers explain it too. */
static bool
note_announces_critical(const char *note, bool is_confirmed)
{
    const struct view text = text_view(note);
    const struct view lead = {text.bytes, span_before_any(text, "危急值")};
    return text_is_made_of(lead, "【|[|(|（|*|★|!|！| |备注|:|：") &&
           laboratory_announces_critical(note) && !remark_is_routine(note, is_confirmed);
}

/* A table repeats the footer of a report as the note of each row. */
static bool
has_footer_as_note(const Hr__Report *report, const Hr__Item *item)
{
    bool is_shared = report->n_items > 1;
    for (size_t i = 0; is_shared && i < report->n_items; i++) {
        is_shared = strcmp(report->items[i]->note, item->note) == 0;
    }
    return is_shared;
}

bool
value_is_flagged(const Hr__Report *report, const Hr__Item *item)
{
    if (item->critical || text_ends_any(text_view(item->value), "↑↑|↓↓") > 0) {
        return true;
    }

    for (size_t i = 0; i < item->n_flags; i++) {
        if (text_begins_any(text_view(item->flags[i]), vocabulary_critical_flag) > 0) {
            return true;
        }
    }
    if (note_announces_critical(item->note, item->routine_remarks) &&
        !has_footer_as_note(report, item)) {
        return true;
    }

    if (!is_examination(report) && !narrative_is_result(item)) {
        return laboratory_announces_critical(item->value) &&
               (!remark_row_is_named(item) || note_announces_critical(item->value, false));
    }

    return announces_critical(item->value) ||
           (carries_impression(report, item) && texts_announce_critical(report));
}

/* Whether a number is normal and has a readable reference interval.  Some systems flag every
 * value as normal, so a flag alone does not overrule a critical limit. */
static bool
is_inside_reference(const Hr__Item *item)
{
    struct value_interval interval;
    struct printed_number number;
    return reading_value(item->value, item->unit, &number) && value_seen(item) == SIDE_INSIDE &&
           value_interval(clinical_reference(item), item->unit, &interval);
}

static bool
is_other_test(enum clinical_fit fit, const Hr__Report *report, const Hr__Item *item)
{
    return fit == CLINICAL_WRONG_UNIT || fit == CLINICAL_WRONG_KIND ||
           setting_contradicts(item->code, report, item);
}

/* Find a substitute row of the clinical table by which to judge an unmapped or wrongly mapped
 * result. */
static bool
find_substitute_item(const struct clinical_table *table, const Hr__Report *report,
                     const Hr__Item *item, struct clinical_item *out)
{
    const char *code = setting_stand_in(report, item);
    struct printed_number value;
    double factor;
    if (code == NULL || !clinical_find(table, code, out)) {
        return false;
    }
    const char *unit = reading_value(item->value, item->unit, &value) ? value.unit : item->unit;
    return out->kind == CLINICAL_TEXT || out->kind == CLINICAL_QUALITATIVE ||
           text_is(out->unit, "1") ||
           clinical_unit_of(out, unit, &factor) == CLINICAL_UNIT_FITS;
}

enum reached_limit { NO_LIMIT, OWN_LIMIT, SUBSTITUTE_LIMIT };

static enum reached_limit
reached_limit(const struct clinical_table *table, const Hr__Report *report,
              const Hr__Item *item)
{
    struct clinical_item known;
    if (clinical_find(table, item->code, &known)) {
        const bool reaches = clinical_reaches_limit(&known, report, item);
        if (!reaches && known.kind != CLINICAL_TEXT) {
            return NO_LIMIT;
        }
        if (reaches &&
            !is_other_test(clinical_fit(&known, item->value, item->unit), report, item)) {
            return OWN_LIMIT;
        }
    }
    const bool reaches_substitute = find_substitute_item(table, report, item, &known) &&
                                    clinical_reaches_limit(&known, report, item);
    return reaches_substitute ? SUBSTITUTE_LIMIT : NO_LIMIT;
}

static bool
is_critical(const Hr__Report *report, const Hr__Item *item, enum reached_limit reached)
{
    return value_is_flagged(report, item) ||
           (reached != NO_LIMIT && !is_inside_reference(item));
}

bool
value_critical(const struct clinical_table *table, const Hr__Report *report,
               const Hr__Item *item)
{
    return is_critical(report, item, reached_limit(table, report, item));
}

bool
report_critical(const struct clinical_table *table, const Hr__Report *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (value_critical(table, report, report->items[i])) {
            return true;
        }
    }
    return is_examination(report) && texts_announce_critical(report);
}

struct critical_limits
value_limits(const struct clinical_table *table, const Hr__Report *report, const Hr__Item *item,
             const struct assessment *assessed)
{
    struct clinical_item known, stand_in;
    const bool has_row = !assessed->other_test && clinical_find(table, item->code, &known);
    if ((!has_row || known.kind == CLINICAL_TEXT) &&
        find_substitute_item(table, report, item, &stand_in)) {
        return clinical_limits(table, &stand_in, report, item);
    }
    return has_row ? clinical_limits(table, &known, report, item) : (struct critical_limits){0};
}

/* ---- the rating ---- */

/* Return whether a reference such as "淡黄色或黄色" offers the value.  One that also offers
 * 阳性 (positive) lists the possible results, and not the normal ones. */
static bool
is_alternative(struct view value, struct view reference)
{
    bool is_listed = false;
    while (reference.count > 0) {
        const struct view one = text_trim(span_cut(&reference, "或|至|/|、|,|，|;|；|~|～|-"));
        if (text_begins_any(one, "阳性|positive|+") > 0) {
            return false;
        }
        is_listed |= view_equal(one, value);
    }
    return is_listed;
}

/* Rate a short value that is no number.  A normal flag does not count, because some systems put
 * it on every word. */
static enum value_rating
rate_word(const Hr__Item *item)
{
    const struct view value = text_view(item->value), reference = text_view(item->reference);
    if (spelling_same_value(item->value, item->reference) || is_alternative(value, reference)) {
        return RATING_NORMAL;
    }
    if (finding_is_negative(value)) {
        return text_is(reference, "阳性") ? RATING_UNRATED : RATING_NORMAL;
    }
    if (clinical_is_positive(item->value) ||
        text_begins_any(value, "满视野|大量|多量|成堆|无法计数|TNTC") > 0) {
        return RATING_ABNORMAL;
    }

    /* Yellow is ordinary for urine and stool, but not for spinal fluid. */
    const bool is_ordinary = text_begins_any(text_view(item->code), "LAB.UDIP.C|LAB.ST.") > 0 &&
                             text_is_made_of(value, vocabulary_ordinary_look);
    return is_ordinary ? RATING_NORMAL : RATING_UNRATED;
}

/* A value such as ">5" begins inside the interval 3.5-5.3, but may lie anywhere above it. */
static bool
may_lie_outside(const Hr__Item *item, struct printed_number value)
{
    struct value_interval interval;
    if (value.bound == 0 || !value_interval(clinical_reference(item), item->unit, &interval)) {
        return false;
    }
    return value.bound > 0 ? isfinite(interval.high) : interval.low > 0;
}

static enum value_rating
rate(const Hr__Report *report, const Hr__Item *item, enum value_side side,
     enum clinical_kind kind)
{
    struct printed_number number;
    if (side != SIDE_INSIDE && side != SIDE_UNKNOWN) {
        return RATING_ABNORMAL;
    }
    if (is_examination(report) || kind == CLINICAL_TEXT) {
        return RATING_IN_WORDS;
    }
    if (reading_value(item->value, item->unit, &number)) {
        return side == SIDE_INSIDE && !may_lie_outside(item, number) ? RATING_NORMAL
                                                                     : RATING_UNRATED;
    }

    size_t length = strlen(item->value);
    if (kind == CLINICAL_NUMBER || length == 0 || length > WORD_BYTES_MAX) {
        return RATING_IN_WORDS;
    }
    return rate_word(item);
}

/* Rate a value by the reference interval that applies to the patient, or else by the clinical
 * table's usual interval.  On entry, *direction is the value's side of the printed interval; on
 * return, of the interval used. */
static enum value_rating
rate_for_patient(const struct clinical_item *known, const Hr__Report *report,
                 const Hr__Item *printed, enum value_side *direction)
{
    char reference[NOTATION_CHARS], value[NOTATION_CHARS];
    Hr__Item item = *printed;
    struct view own = clinical_own_interval(report, clinical_reference(printed));
    if (own.count < sizeof reference) {
        text_show(own, reference, sizeof reference);
        item.reference = reference;
    }

    /* For a microscopy count such as "20-30" cells per field, rate the upper end. */
    struct value_interval counted;
    if (text_has_any(text_view(item.unit[0] != '\0' ? item.unit : item.value), "HP|LP|视野") &&
        value_interval(item.value, item.unit, &counted) && isfinite(counted.high)) {
        snprintf(value, sizeof value, "%g", counted.high);
        item.value = value;
    }

    bool as_printed =
        item.value == printed->value && strcmp(item.reference, printed->reference) == 0;
    enum value_side side = as_printed ? *direction : value_seen(&item);
    *direction = side;
    enum value_rating rating = rate(report, &item, side, known->kind);
    if (strpbrk(item.reference, "0123456789") != NULL) {
        return rating;
    }

    enum clinical_usual usual = clinical_compare_usual(known, report, &item);
    const bool outside = usual == CLINICAL_USUAL_BELOW || usual == CLINICAL_USUAL_ABOVE;
    if (outside && rating == RATING_UNRATED) {
        *direction = usual == CLINICAL_USUAL_BELOW ? SIDE_BELOW : SIDE_ABOVE;
    }
    if (rating == RATING_UNRATED && usual != CLINICAL_USUAL_UNKNOWN) {
        return usual == CLINICAL_USUAL_INSIDE ? RATING_NORMAL : RATING_ABNORMAL;
    }

    /* Distrust a normal flag on a value outside the usual interval: some systems flag every
     * value as normal for which they have no interval. */
    return rating == RATING_NORMAL && outside ? RATING_UNRATED : rating;
}

/* Return whether a clause of the text has one of the words without a negation. */
static bool
affirms(struct view text, const char *words)
{
    while (text.count > 0) {
        const struct view clause = span_cut(&text, SPAN_CLAUSE_ENDS);
        if (text_has_any(clause, words) && !text_has_any(clause, "未|无|阴性|no |not ")) {
            return true;
        }
    }
    return false;
}

/* Whether a result reports blasts or other immature cells in blood, other than a count inside
 * its reference interval.  Healthy blood has none, so laboratories often report them without an
 * interval, or in words. */
static bool
reports_immature_cells(const Hr__Report *report, const Hr__Item *item)
{
    bool of_marrow =
        strstr(report->specimen, "骨髓") != NULL || strstr(report->service, "骨髓") != NULL;
    if (is_examination(report) || of_marrow) {
        return false;
    }
    if (!text_has_any(text_view(item->name), vocabulary_immature)) {
        return !text_is_decimal(text_view(item->value)) &&
               affirms(text_view(item->value), vocabulary_immature);
    }
    struct printed_number value;
    if (reading_value(item->value, item->unit, &value)) {
        return value.number > 0 && value.bound >= 0 && !is_inside_reference(item);
    }
    return affirms(text_view(item->value), "见|少量|大量");
}

/* Return whether a critical value is so only for want of a plain denial. */
static bool
is_unclear(const struct clinical_table *table, const Hr__Report *report, const Hr__Item *item,
           const struct assessment *assessment)
{
    const bool is_abnormal =
        assessment->side != SIDE_UNKNOWN && assessment->side != SIDE_INSIDE;
    const bool is_called_positive = is_abnormal || value_is_flagged(report, item) ||
                                    clinical_is_positive(item->value) ||
                                    clinical_is_growth(item->organism);
    return !is_called_positive &&
           text_is(value_limits(table, report, item, assessment).high, "positive");
}

struct assessment
value_assess(const struct clinical_table *table, const Hr__Report *report, const Hr__Item *item)
{
    struct assessment assessment = {.side = value_seen(item), .analyte = text_view(item->code)};
    const enum reached_limit reached = reached_limit(table, report, item);
    assessment.critical = is_critical(report, item, reached);
    assessment.beyond_limits = !assessment.critical && reached == OWN_LIMIT;
    struct clinical_item known = {.kind = CLINICAL_EITHER};
    if (clinical_find(table, item->code, &known)) {
        enum clinical_fit fit = clinical_fit(&known, item->value, item->unit);
        assessment.implausible = fit == CLINICAL_IMPLAUSIBLE;
        assessment.other_test = is_other_test(fit, report, item);
        assessment.days = known.days;
        assessment.family = known.family;
        assessment.analyte = assessment.other_test ? text_view("") : known.analyte;
    }

    struct clinical_item stand_in;
    if (assessment.analyte.count == 0 && find_substitute_item(table, report, item, &stand_in)) {
        assessment.analyte = stand_in.analyte;
        assessment.family = stand_in.family;
    }
    if (assessment.other_test) {
        /* The item's usual intervals do not apply to a wrongly mapped result. */
        known.rows = text_view("");
    }

    assessment.direction = assessment.side;
    assessment.rating = rate_for_patient(&known, report, item, &assessment.direction);

    /* A blood group is neither normal nor abnormal, whatever its flag or reference says. */
    if (known.kind != CLINICAL_NUMBER &&
        text_begins_any(text_view(item->code), "LAB.ABO|LAB.RHD|LAB.RH_") > 0) {
        assessment.rating = RATING_UNRATED;
        assessment.side = assessment.direction = SIDE_UNKNOWN;
    }

    bool may_be_blood_count =
        item->code[0] == '\0' || text_is(assessment.family, "blood_count");
    assessment.questions_panel = remark_row_objects(report, item);
    if (assessment.critical || assessment.questions_panel ||
        (may_be_blood_count && reports_immature_cells(report, item))) {
        assessment.rating = RATING_ABNORMAL;
    }

    assessment.unclear = assessment.critical && is_unclear(table, report, item, &assessment);
    return assessment;
}
