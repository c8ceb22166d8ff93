#include "node/results/documents/clinical_result.h"

/* ---- the context of a result ---- */

bool
clinical_is_confidential(struct clinical *clinical, const struct tree *at)
{
    bool held = false;
    for (const struct tree *tree = NULL;
         (tree = tree_child(at, "confidentialityCode", tree)) != NULL;) {
        struct view code = text_view(node_attribute(clinical, tree, "", "code"));
        held = held || (code.count > 0 && !text_is_any(code, "N|U|L|M"));
        node_skip(tree);
    }
    return held;
}

const char *
clinical_exclusion(struct clinical *clinical, const struct tree *element)
{
    struct view mood = text_view(tree_attribute(element, "moodCode"));
    struct view negation = text_view(node_attribute(clinical, element, "", "negationInd"));
    struct view value_negation =
        text_view(node_attribute(clinical, element, "", "valueNegationInd"));
    bool negated = negation.count > 0 && !text_is_any(negation, "false|0");
    negated = negated || text_is_any(value_negation, "true|1");
    clinical->has_negation = clinical->has_negation || negated;
    if (negated && !clinical->wants_refused) {
        return N_("a result is negated (negationInd); write what was found as its value");
    }

    /* EVN marks an event that has happened.  ENV is accepted as a misspelling of it. */
    if (mood.count > 0 && !text_is_any(mood, "EVN|ENV")) {
        return N_("a result is only planned or requested (moodCode is not EVN)");
    }
    if (tree_child(element, "subject", NULL) != NULL) {
        return N_("a result has a subject of its own, so it is not about the patient but, "
                  "for example, a fetus or a donor");
    }
    return NULL;
}

/* An unknown status code is read as free text, and is also shown to the physician. */
static void
read_status(struct clinical *clinical, struct outline_result *result,
            const struct tree *element)
{
    const char *code = node_attribute(clinical, element, "statusCode", "code");
    const char *status = term_status_of_code(code);
    if (status == NULL) {
        status = term_status_of_letter(status_of_field(text_view(code)));
        outline_list(&clinical->outline, &result->notes,
                     outline_join(&clinical->outline, "statusCode", ": ", code));
    }
    result->status = term_worse_status(result->status, status);
}

/* The innermost element that states a time, specimen or panel decides it.  Any ancestor can
 * exclude or restrict the result, or make its status worse. */
void
assembly_read_context(struct clinical *clinical, struct assembly *assembly,
                      const struct tree *observation)
{
    struct outline_result *result = &assembly->result;
    for (const struct tree *tree = observation; tree->parent != NULL; tree = tree->parent) {
        read_status(clinical, result, tree);
        const char *exclusion = clinical_exclusion(clinical, tree);
        if (exclusion != NULL) {
            assembly->exclusion = exclusion;
        }
        node_skip(tree_child(tree, "subject", NULL));
        if (clinical_is_confidential(clinical, tree)) {
            result->confidential = true;
        }
        assembly->time = outline_or(
            assembly->time, node_time(clinical, tree_child(tree, "effectiveTime", NULL)));

        const struct tree *specimen =
            tree_at(tree, "specimen/specimenRole/specimenPlayingEntity");
        const char *kind =
            outline_or(node_value(clinical, tree_child(specimen, "code", NULL), NULL),
                       node_name(clinical, specimen));
        result->specimen.kind = outline_or(result->specimen.kind, kind);
        for (const struct tree *performer = NULL;
             (performer = tree_child(tree, "performer", performer)) != NULL;) {
            outline_list(
                &clinical->outline, &result->performers,
                node_name(clinical,
                          tree_at(performer, "assignedEntity/representedOrganization")));
        }
        if (strcmp(tree->name, "organizer") == 0) {
            const char *name =
                outline_or(node_attribute(clinical, tree, "code", "displayName"),
                           node_text(clinical, tree_at(tree, "code/originalText")));
            result->panel = outline_or(result->panel, name);
            node_skip(tree_child(tree, "code", NULL));
        }
    }
}

/* ---- reference intervals ---- */

struct range {
    const char *limits;    /* e.g. "3.5-5.3", with its unit if that differs from the result's */
    const char *condition; /* the text of the range's elements that are not understood */
    const char *wording;   /* the range's free text, followed by `condition` */
    const char *kind;      /* the interpretation code: "N" for a normal range, or "" for none */
    bool has_limits, for_one_sex, for_patients_sex;
};

static struct range
read_range(struct clinical *clinical, const struct tree *element, const char *result_unit)
{
    const struct tree *inner = tree_child(element, "observationRange", NULL);
    const char *unit = NULL;
    struct range range = {.limits =
                              node_value(clinical, tree_child(inner, "value", NULL), &unit)};
    range.has_limits = outline_has(range.limits);
    if (outline_has(unit) && outline_has(result_unit) &&
        !text_is_nocase(text_view(unit), result_unit)) {
        range.limits = outline_join(&clinical->outline, range.limits, " ", unit);
    }

    const char *text = node_text(clinical, tree_child(inner, "text", NULL));
    range.kind = node_attribute(clinical, inner, "interpretationCode", "code");
    node_skip(tree_child(inner, "interpretationCode", NULL));
    range.condition = node_unread(clinical, element);
    range.wording = outline_join(&clinical->outline, text, " ", range.condition);

    const struct tree *criterion = tree_at(inner, "precondition/criterion/value");
    struct view sex = text_view(tree_attribute(criterion, "code"));
    bool male = strstr(range.wording, "男") != NULL || text_is(sex, "M");
    bool female = strstr(range.wording, "女") != NULL || text_is(sex, "F");
    range.for_one_sex = male != female;
    range.for_patients_sex =
        range.for_one_sex && strcmp(clinical->sex, male ? "男" : "女") == 0;
    return range;
}

/* The limits suffice unless the physician has to choose among several ranges. */
static const char *
range_text(struct outline *outline, const struct range *range, bool is_only_range)
{
    if (outline_has(range->limits) && (is_only_range || range->for_patients_sex)) {
        return range->limits;
    }
    if (strstr(range->wording, range->limits) != NULL) {
        return range->wording;
    }
    return outline_join(outline, range->limits, " ", range->wording);
}

/* Every normal range that may apply to the patient becomes part of the reference interval.  If
 * none applies, the others are shown in a note. */
static void
read_ranges(struct clinical *clinical, struct outline_result *result,
            const struct tree *observation)
{
    struct outline *outline = &clinical->outline;
    const struct tree *first = tree_child(observation, "referenceRange", NULL);
    bool is_only_range = tree_child(observation, "referenceRange", first) == NULL;
    const char *applicable = "", *others = "";
    for (const struct tree *tree = first; tree != NULL;
         tree = tree_child(observation, "referenceRange", tree)) {
        struct range range = read_range(clinical, tree, result->unit);
        const char *text = range_text(outline, &range, is_only_range);
        bool marked_normal = strcmp(range.kind, "N") == 0;
        bool marked_otherwise = outline_has(range.kind) && !marked_normal;
        bool for_other_sex =
            range.for_one_sex && !range.for_patients_sex && outline_has(clinical->sex);

        /* If only the limits will be shown, keep the range's condition as a note. */
        if (range.has_limits && !range.for_patients_sex && (is_only_range || marked_normal)) {
            outline_list(outline, &result->notes, range.condition);
        }
        if (marked_otherwise || for_other_sex) {
            others = outline_join(outline, others, "; ",
                                  outline_join(outline, range.kind, " ", text));
        } else if (marked_normal && !range.for_one_sex && !outline_has(applicable)) {
            applicable = outline_or(range.limits, text);
        } else {
            applicable = outline_join(outline, applicable, "; ", text);
        }
    }

    result->reference = outline_join(outline, result->reference, "; ", applicable);
    if (!outline_has(applicable) && outline_has(others)) {
        outline_list(outline, &result->notes,
                     outline_join(outline, "参考区间（未确定是否适用）", "：", others));
    }
}

/* ---- the parts of a result ---- */

static bool
is_flag(const char *words)
{
    if (strlen(words) == 1) {
        return (words[0] >= 'a' && words[0] <= 'z') || strchr("HLNMZ", words[0]) != NULL;
    }
    return text_is_any(text_view(words),
                       "↑|↓|↑↑|↓↓|高|低|偏高|偏低|升高|降低|危急|危急值|HH|LL");
}

/* The standard allows 1 (normal), 2 (abnormal) and 3 (uncertain) as a result code.  Hospitals
 * also put a flag there, or the result itself, such as 阴性 (negative). */
static void
read_judgement(struct outline *outline, struct assembly *assembly, const char *words)
{
    struct view code = text_view(words);
    if (text_is_any(code, "1|正常")) {
        assembly->judgement = outline_join(outline, assembly->judgement, " ", "正常");
        outline_list(outline, &assembly->result.flags, "N");
    } else if (text_is_any(code, "2|异常")) {
        assembly->judgement = outline_join(outline, assembly->judgement, " ", "异常");
        outline_list(outline, &assembly->result.flags, "A");
    } else if (text_is_any(code, "3|不确定")) {
        assembly->judgement = outline_join(outline, assembly->judgement, " ", "不确定");
        if (outline_has(assembly->quantity)) {
            outline_list(outline, &assembly->result.notes, "不确定");
        }
    } else if (is_flag(words)) {
        outline_list(outline, &assembly->result.flags, words);
    } else {
        outline_list(outline, &assembly->words, words);
    }
}

static bool
is_loinc(const struct tree *coded)
{
    return strcmp(tree_attribute(coded, "codeSystem"), "2.16.840.1.113883.6.1") == 0;
}

/* Hospitals put a test's name or code into either of the two data elements.  An ASCII text is
 * taken as the code, unless the test has one already. */
static void
read_test(struct clinical *clinical, struct outline_code *test, const struct tree *observation)
{
    const struct tree *value = tree_child(observation, "value", NULL);
    const char *text =
        outline_or(node_text(clinical, value), node_attribute(clinical, value, "", "value"));
    const char *code = node_attribute(clinical, value, "", "code");
    const char *name = node_attribute(clinical, value, "", "displayName");
    if (text_is_ascii(text_view(text)) && !outline_has(test->code)) {
        code = outline_or(code, text);
    } else {
        name = outline_or(name, text);
    }

    name = outline_or(
        name, node_attribute(clinical, observation, "code/qualifier/name", "displayName"));
    test->code = outline_or(test->code, code);
    test->name = outline_or(test->name, name);
    if (is_loinc(value)) {
        test->system = "LN";
    }
}

/* A plain CDA observation names its test by its own code. */
static void
read_plain_test(struct clinical *clinical, struct outline_code *test,
                const struct tree *observation)
{
    const struct tree *code = tree_child(observation, "code", NULL);
    test->code = node_attribute(clinical, code, "", "code");
    test->name = outline_or(node_attribute(clinical, code, "", "displayName"),
                            node_text(clinical, tree_child(code, "originalText", NULL)));
    test->system = is_loinc(code) ? "LN" : node_attribute(clinical, code, "", "codeSystemName");
    bool text_points_to_narrative = tree_at(observation, "text/reference") != NULL;
    if (text_points_to_narrative) {
        node_skip(tree_child(observation, "text", NULL));
    }
}

/* Read a separate unit element.  It overrides the quantity's own unit, which goes into a note
 * if it differs. */
static void
read_unit(struct clinical *clinical, struct outline_result *result, const struct tree *value)
{
    const char *attribute = NULL;
    const char *text = node_value(clinical, value, &attribute);
    const char *unit = outline_or(attribute, text);
    if (outline_has(result->unit) && outline_has(unit) &&
        !text_is_nocase(text_view(unit), result->unit)) {
        outline_list(&clinical->outline, &result->notes,
                     outline_join(&clinical->outline, "另一单位", "：", result->unit));
    }
    result->unit = outline_or(unit, result->unit);
}

bool
assembly_accepts(const struct assembly *assembly, enum clinical_part part)
{
    bool has_value = assembly->has_quantity_part || outline_has(assembly->words) ||
                     outline_has(assembly->judgement);
    if (part == PART_CODE) {
        return !has_value && !assembly->has_code_part &&
               !outline_has(assembly->result.test.code);
    }
    if (part == PART_NAME) {
        return !has_value && !outline_has(assembly->result.test.name);
    }
    if (part == PART_QUANTITY) {
        return !outline_has(assembly->quantity);
    }
    return part != PART_RESULT;
}

void
assembly_read_part(struct clinical *clinical, struct assembly *assembly,
                   const struct tree *observation, enum clinical_part part)
{
    const struct tree *value = tree_child(observation, "value", NULL);
    struct outline_result *result = &assembly->result;
    struct outline *outline = &clinical->outline;
    if (part == PART_RESULT) {
        read_plain_test(clinical, &result->test, observation);
    }
    if (part == PART_CODE || part == PART_NAME) {
        read_test(clinical, &result->test, observation);
        assembly->has_code_part = assembly->has_code_part || part == PART_CODE;
    } else if (part == PART_QUANTITY || part == PART_RESULT) {
        assembly->quantity = node_value(clinical, value, &result->unit);
        assembly->has_quantity_part = true;
    } else if (part == PART_UNIT) {
        read_unit(clinical, result, value);
    } else if (part == PART_JUDGEMENT) {
        read_judgement(outline, assembly, node_value(clinical, value, NULL));
    } else if (part == PART_WORDS) {
        outline_list(outline, &assembly->words, node_value(clinical, value, &result->unit));
    } else {
        assert(part == PART_REFERENCE);
        result->reference =
            outline_join(outline, result->reference, "; ", node_value(clinical, value, NULL));
    }

    for (const struct tree *tree = NULL;
         (tree = tree_child(observation, "interpretationCode", tree)) != NULL;) {
        outline_list(outline, &result->flags,
                     outline_or(node_attribute(clinical, tree, "", "code"),
                                node_value(clinical, tree, NULL)));
        node_skip(tree);
    }

    result->method =
        outline_or(result->method,
                   node_value(clinical, tree_child(observation, "methodCode", NULL), NULL));
    read_ranges(clinical, result, observation);
    assembly_read_context(clinical, assembly, observation);
}

/* The template demands a quantity, so hospitals write 0 for a non-numeric result.  Words
 * therefore win over a bare zero. */
void
assembly_choose_value(struct outline *outline, struct assembly *assembly)
{
    struct outline_result *result = &assembly->result;
    const char *number = outline_or(assembly->quantity, ""),
               *words = outline_or(assembly->words, "");
    bool has_number = outline_has(number), has_unit = outline_has(result->unit);
    bool bare_zero = has_number && number[strspn(number, "0.")] == '\0' && !has_unit;
    bool words_include_number = strstr(words, number) != NULL && strchr(words, '\n') == NULL;
    if (outline_has(words) && (!has_number || bare_zero || words_include_number)) {
        result->value = words;
        return;
    }

    bool abnormal = strcmp(outline_or(assembly->judgement, ""), "异常") == 0;
    if (!has_number || (bare_zero && abnormal && !outline_has(result->reference))) {
        /* A unit shows that a quantity is missing, and "normal" cannot replace that. */
        result->value = has_unit ? "" : assembly->judgement;
        return;
    }

    result->value = number;
    outline_list(outline, &result->notes, words);
}
