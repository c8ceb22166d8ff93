#include "node/results/clinical/setting.h"

#include <math.h>

#include "node/core/vocabulary/clinical_words.h"
#include "node/core/vocabulary/vocabulary.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/subject.h"
#include "node/results/clinical/table.h"

#define SERUM "血清|血浆|serum|plasma"
#define TRACE_ELEMENTS "微量元素|元素分析|元素检测|元素测定"
#define MICROSCOPY "分泌物|阴道|沉渣|粪|前列腺"
#define GASES "血气|血氣|blood gas"
#define AROUND_NAMES "血清|血浆|血|测定|定量|(|)|（|）|-|*|★| "
enum { NOT_BLOOD = NEIGHBOURS_URINE | NEIGHBOURS_STOOL | NEIGHBOURS_FLUID };

/* The items that share their printed name with another test, sorted by code.  A language model
 * wrote the rows. */
static const struct namesake {
    const char *code;
    /* The range in which the item's lower reference limit lies at any age, in the item's
     * unit. */
    double start_min, start_max;
    /* If a result has one of these names and no reference interval, its value is compared with
     * start_min and start_max instead. */
    const char *ambiguous_names;
    /* Names, specimens and panels which show that a result is of the other test, and not this
     * item. */
    const char *names, *specimens, *panels;
    uint32_t neighbours;
} namesakes[] = {
    {"LAB.ALB", .start_min = 1, .start_max = INFINITY},
    {"LAB.BG.HCO3", .specimens = "血清|serum"},
    {"LAB.BG.PH", 6.8, INFINITY, .neighbours = NOT_BLOOD},
    {"LAB.CA", 1.6, INFINITY, "钙离子|Ca++|Ca2+", .panels = TRACE_ELEMENTS "|" GASES},
    {"LAB.CA.BLD", 1.2, 1.95, .specimens = SERUM},
    {"LAB.CA.ION", .start_max = 1.5},
    {"LAB.CU", .specimens = "全血|末梢血", .panels = TRACE_ELEMENTS},
    {"LAB.CU.BLD", .specimens = SERUM},
    {"LAB.FE", 0, 500, .panels = TRACE_ELEMENTS},
    {"LAB.FE.BLD", 1, INFINITY, .specimens = SERUM},
    {"LAB.GLU", .names = "餐后血糖|餐后葡萄糖", .neighbours = NOT_BLOOD},
    {"LAB.HAVIGM", .names = "甲肝抗体|甲肝总抗体|甲型肝炎抗体|甲型肝炎病毒抗体"},
    {"LAB.HBEAG", .panels = "Rh分型|Rh血型|血型抗原|血型分型"},
    {"LAB.HGB", .start_max = 250},
    {"LAB.K", .panels = "弹力图|TEG"},
    {"LAB.MG", 0.47, 1.05, .panels = TRACE_ELEMENTS "|" GASES},
    {"LAB.MG.BLD", 1, INFINITY, .specimens = SERUM},
    {"LAB.RBC", 0.5, INFINITY, .panels = MICROSCOPY, .neighbours = NOT_BLOOD},
    {"LAB.UDIP.GLU", .start_max = 1},
    {"LAB.UDIP.PH", 0, 7, .panels = GASES, .neighbours = NEIGHBOURS_GASES},
    {"LAB.VITC", .neighbours = NEIGHBOURS_URINE},
    {"LAB.WBC", 0.5, INFINITY, .panels = MICROSCOPY, .neighbours = NOT_BLOOD},
    {"LAB.ZN", 0, 25, .specimens = "全血|末梢血", .panels = TRACE_ELEMENTS},
    {"LAB.ZN.BLD", 25, INFINITY, .specimens = SERUM},
};

uint32_t
setting_neighbours(const Hr__Report *report)
{
    static const struct {
        const char *word;
        uint32_t reveals;
    } signs[] = {{"尿胆原", NEIGHBOURS_URINE}, {"亚硝酸", NEIGHBOURS_URINE},
                 {"管型", NEIGHBOURS_URINE},   {"虫卵", NEIGHBOURS_STOOL},
                 {"脂肪球", NEIGHBOURS_STOOL}, {"清洁度", NEIGHBOURS_FLUID},
                 {"滴虫", NEIGHBOURS_FLUID},   {"潘氏", NEIGHBOURS_FLUID},
                 {"李凡", NEIGHBOURS_FLUID},   {"磷脂小体", NEIGHBOURS_FLUID},
                 {"分压", NEIGHBOURS_GASES},   {"PCO2", NEIGHBOURS_GASES},
                 {"pCO2", NEIGHBOURS_GASES}};
    uint32_t found = 0;
    for (size_t i = 0; i < report->n_items; i++) {
        for (size_t k = 0; k < sizeof signs / sizeof *signs; k++) {
            if (strstr(report->items[i]->name, signs[k].word) != NULL) {
                found |= signs[k].reveals;
            }
        }
    }
    return found;
}

static int
compare_code(const void *code, const void *row)
{
    return strcmp(code, ((const struct namesake *)row)->code);
}

static const struct namesake *
namesake_of(const char *code)
{
    return bsearch(code, namesakes, sizeof namesakes / sizeof *namesakes, sizeof *namesakes,
                   compare_code);
}

static bool
has_word(const char *text, const char *words)
{
    return words != NULL && text_has_any(text_view(text), words);
}

static bool
is_blood(const char *specimen)
{
    return specimen[0] != '\0' && text_is_made_of(text_view(specimen), SERUM
                                                  "|血|血液|全血|静脉|动脉|末梢|指尖|外周|抗凝|"
                                                  "EDTA|肝素|whole|blood|BLD|SER|PLAS| ");
}

/* Read the lower limit of a plain interval such as "1.1 ~ 1.35". */
static bool
read_start(const char *reference, double *start)
{
    char *end;
    *start = strtod(reference, &end);
    if (end == reference) {
        return false;
    }
    end += strspn(end, " ");
    size_t dash = text_begins_any(text_view(end), "--|-|~|～|—|–|－");
    return dash > 0 && strtod(end + dash, NULL) > *start;
}

/* Set *verdict by comparing the result's lower reference limit, or else its value, with the
 * range that `row` expects.  Return false if that is inconclusive. */
static bool
judge_magnitude(const struct namesake *row, const struct setting_texts *result,
                enum contradiction *verdict)
{
    struct clinical_item item;
    double factor = 0, start;
    if (row->start_max == 0 || !clinical_find(NULL, row->code, &item)) {
        return false;
    }

    enum clinical_unit unit = clinical_unit_of(&item, result->unit, &factor);
    if (unit == CLINICAL_UNIT_UNKNOWN || factor == 0) {
        return false;
    }
    if (read_start(result->reference, &start)) {
        /* Without a unit, a high interval proves nothing, because it may simply be in mg/dL. */
        bool scale_known = unit == CLINICAL_UNIT_FITS || strstr(row->code, ".UDIP.") != NULL;
        bool outside =
            start * factor < row->start_min || (scale_known && start * factor > row->start_max);
        *verdict = outside ? CONTRADICTION_REFERENCE : CONTRADICTION_NONE;
        return true;
    }

    /* A few cells per microliter suggest urine, but in blood they are a critical value. */
    bool counted_in_blood =
        text_is(item.family, "blood_count") &&
        (is_blood(result->specimen) ||
         text_begins_any(text_view(result->panel), "血常规|血细胞|全血细胞") > 0);
    bool odd_scale = !counted_in_blood && (factor < 0.002 || factor > 500);
    if ((!odd_scale && !has_word(result->name, row->ambiguous_names)) ||
        !text_is_decimal(text_view(result->value))) {
        return false;
    }

    double value = strtod(result->value, NULL) * factor;
    *verdict = odd_scale ? CONTRADICTION_UNIT : CONTRADICTION_NAME;
    return value < row->start_min || value > row->start_max;
}

enum contradiction
setting_check(const char *code, const struct setting_texts *result)
{
    const struct namesake *row = namesake_of(code);
    enum contradiction verdict;
    if (row == NULL) {
        return CONTRADICTION_NONE;
    }
    if (row->names != NULL && text_is_any(text_view(result->name), row->names)) {
        return CONTRADICTION_NAME;
    }

    /* The interval belongs to this result alone, so it outranks the report's panel. */
    if (judge_magnitude(row, result, &verdict)) {
        return verdict;
    }
    if (has_word(result->specimen, row->specimens)) {
        return CONTRADICTION_SPECIMEN;
    }

    bool bare = result->unit[0] == '\0' && result->specimen[0] == '\0';
    if (bare && (result->neighbours & row->neighbours) != 0 &&
        !has_word(result->name, "血|尿")) {
        return CONTRADICTION_PANEL;
    }

    bool other_panel =
        has_word(result->panel, row->panels) && !has_word(result->panel, "+|＋|;|、") &&
        !has_word(result->specimen, SERUM) && !has_word(result->name, SERUM "|总");
    return other_panel ? CONTRADICTION_PANEL : CONTRADICTION_NONE;
}

bool
setting_contradicts(const char *code, const Hr__Report *report, const Hr__Item *item)
{
    bool neighbours_matter = item->unit[0] == '\0' && namesake_of(code) != NULL;
    const struct setting_texts result = {
        .name = item->name,
        .value = item->value,
        .unit = item->unit,
        .reference = item->reference,
        .specimen = item->specimen[0] != '\0' ? item->specimen : report->specimen,
        .panel = item->service_code[0] != '\0' ? item->service_code : report->service,
        .neighbours = neighbours_matter ? setting_neighbours(report) : 0};
    return setting_check(code, &result) != CONTRADICTION_NONE;
}

static bool
names_blood_like_site(struct view text)
{
    return (subject_specimens(text) & subject_specimens(text_view("血 脑脊液 骨髓"))) != 0;
}

static bool
names_sterile_site(struct view text)
{
    return names_blood_like_site(text) || text_has_any(text, vocabulary_sterile);
}

/* Blood that was drawn through a catheter is sterile, but the catheter itself is not. */
static bool
names_unsterile_site(struct view text)
{
    return text_has_any(text, vocabulary_unsterile) ||
           text_is_any(text, vocabulary_unsterile_code) ||
           (text_has_any(text, "导管|catheter") && !names_blood_like_site(text));
}

static bool
is_of_site(const Hr__Report *report, const Hr__Item *item, bool (*names_site)(struct view))
{
    /* The most specific text that names a known site decides. */
    const struct view texts[] = {
        view_or(text_view(item->specimen), text_view(report->specimen)), text_view(item->name),
        text_view(item->service_code)};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (names_unsterile_site(texts[i]) || names_site(texts[i])) {
            return !names_unsterile_site(texts[i]);
        }
    }

    /* A title that lists several orders may name both kinds of site. */
    const struct view title = text_view(report->service);
    return names_site(title) && (text_has(title, ";") || !names_unsterile_site(title));
}

/* Return whether the row is a culture's finding, and its item leaves the specimen open. */
static bool
is_finding_of_any_site(const Hr__Report *report, const Hr__Item *item)
{
    if (!culture_takes_any_specimen(item->code)) {
        return false;
    }
    const bool is_unmapped_growth = item->code[0] == '\0' &&
                                    has_word(report->service, vocabulary_culture) &&
                                    culture_states_growth(item->value) &&
                                    !culture_is_stain(item) && !culture_is_count(item->value);
    return is_unmapped_growth || culture_is_finding(report, item);
}

bool
setting_is_sterile_culture(const Hr__Report *report, const Hr__Item *item)
{
    return is_finding_of_any_site(report, item) &&
           is_of_site(report, item, names_blood_like_site);
}

/* Return whether a test looks for one of the germs, and not for the antibodies to it. */
static bool
seeks_germ(const char *name, const char *germs)
{
    return has_word(name, germs) && !has_word(name, vocabulary_antibody);
}

/* One name may cover both a smear and a culture, and the row then has the culture's code. */
static bool
names_acid_fast_smear(const char *name)
{
    if (has_word(name, vocabulary_not_acid_fast)) {
        return false;
    }
    if (has_word(name, vocabulary_stain) && has_word(name, vocabulary_mycobacteria)) {
        return true;
    }
    return has_word(name, vocabulary_acid_fast) && !has_word(name, "培养");
}

/* Return whether the row only counts an organism that another row of the same test names.  That
 * row raises the alarm for both. */
static bool
counts_named_organism(const Hr__Report *report, const Hr__Item *item)
{
    const bool is_count = culture_is_count(item->value);
    for (size_t i = 0; is_count && i < report->n_items; i++) {
        const Hr__Item *other = report->items[i];
        if (strcmp(other->name, item->name) == 0 && strcmp(other->sub_id, item->sub_id) == 0 &&
            strcmp(other->status, item->status) == 0 && isolate_begins(other->value)) {
            return true;
        }
    }
    return false;
}

/* Return whether the names show that a row holds the result of a culture, or of a smear for
 * organisms, whatever its value says.  A smear may also be read only for its cells. */
static bool
seeks_organisms(const Hr__Report *report, const Hr__Item *item)
{
    if (item->code[0] != '\0') {
        return text_is_any(text_view(item->code), "LAB.GRAM|LAB.FUNGUS.SMEAR");
    }

    const struct view name = text_view(item->name);
    if (text_is_decimal(text_view(item->value)) || text_has(name, "药敏") ||
        counts_named_organism(report, item)) {
        return false;
    }
    if (seeks_germ(item->name, vocabulary_cryptococcus)) {
        return true;
    }

    const bool is_general = text_is_made_of(name, vocabulary_culture_result);
    if (culture_is_stain(item) || has_word(report->service, vocabulary_stain)) {
        return text_has_any(name, vocabulary_smear_target) ||
               has_word(item->value, vocabulary_smear_target) ||
               (is_general && has_word(report->service, vocabulary_smear_target));
    }

    const bool is_culture = text_ends_any(name, "培养|培养结果|culture") > 0 ||
                            (is_general && has_word(report->service, vocabulary_culture));
    return is_culture && !has_word(is_general ? report->service : item->name, "细胞|染色体");
}

const char *
setting_stand_in(const Hr__Report *report, const Hr__Item *item)
{
    /* A name matches a row if it contains one of the `keys` and consists only of the `words`.
     * A language model wrote the rows. */
    static const struct {
        const char *code, *keys, *words;
    } stand_ins[] = {
        {"LAB.GLU",
         "血糖|OGTT|后葡萄糖|时葡萄糖|葡萄糖(餐|葡萄糖（餐|小时)|小时）|分钟)|分钟）|h)|h）|"
         "min)",
         "血糖|葡萄糖|GLU|OGTT|糖耐量|服糖|早|午|中|晚|餐|前|后|睡|夜间|凌晨|空腹|随机|末梢|"
         "指尖|快速|床旁|"
         "半|一|二|两|三|小时|分钟|点|h|min|0|1|2|3|4|5|6|7|8|9|.|" AROUND_NAMES},
        {"LAB.TNI", "肌钙蛋白", "肌钙蛋白|心肌|超敏|高敏|hs|cTn|I|T|" AROUND_NAMES},
        {"LAB.BUN.MASS", "尿素氮|BUN", "尿素氮|BUN|" AROUND_NAMES},
        {"LAB.BLAST.PCT", "原始|原幼|幼稚细胞",
         "原始|原幼|幼稚|及|+|粒|淋巴|单核|细胞|百分比|比例|比率|%|" AROUND_NAMES}};
    const char *specimen = item->specimen[0] != '\0' ? item->specimen : report->specimen;
    const bool is_laboratory = strcmp(report->kind, "laboratory") == 0;
    const bool is_unmapped_test = is_laboratory && item->code[0] == '\0';
    if ((is_unmapped_test || culture_is_item(item->code)) &&
        names_acid_fast_smear(item->name)) {
        return "LAB.AFB";
    }
    if (is_unmapped_test && seeks_germ(item->name, vocabulary_malaria)) {
        return "LAB.MALARIA";
    }
    if (is_unmapped_test && seeks_germ(item->name, vocabulary_cryptococcal_antigen)) {
        return "LAB.CRAG";
    }

    /* A culture or smear of a sterile site is judged as a blood culture, whatever its row is
     * called. */
    const bool is_sought = is_finding_of_any_site(report, item) ||
                           (is_laboratory && seeks_organisms(report, item));
    if (is_sought && is_of_site(report, item, names_sterile_site)) {
        return "LAB.BACT.CULT.BLOOD";
    }

    for (size_t i = 0; i < sizeof stand_ins / sizeof *stand_ins; i++) {
        if (has_word(item->name, stand_ins[i].keys) &&
            text_is_made_of(text_view(item->name), stand_ins[i].words)) {
            bool may_be_blood =
                specimen[0] == '\0' &&
                !has_word(report->service, "骨髓|尿液|尿生化|小时尿|尿糖|透析液|腹");
            return may_be_blood || is_blood(specimen) ? stand_ins[i].code : NULL;
        }
    }
    return NULL;
}
