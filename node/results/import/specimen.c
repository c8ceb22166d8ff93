#include "node/results/import/specimen.h"

#include <stdio.h>
#include <string.h>

#include "proto/text.h"

enum { IN_TEXTS = 1, IN_NAMES = 2, IN_BOTH = IN_TEXTS | IN_NAMES };
enum { NAME_BYTES_MAX = 43, KNOWN_NAMES = 509 };

struct words {
    uint32_t kinds; /* 0: names no specimen, although it contains a word below */
    uint32_t in;    /* texts that name a specimen; names of tests and orders */
    const char *words;
};

/* Chinese words; of those that begin at one place the longest counts.  Some count only in what
 * names a specimen, for 胸腔镜 is none, and some only in names, where 尿素 is a substance. */
static const struct words chinese[] = {
    {0, IN_TEXTS, "血性"},
    {0, IN_NAMES,
     "尿素|尿酸|尿毒|尿崩|尿嘧啶|尿苷|尿激酶|利尿|泌尿|糖尿病|输尿管|尿管|尿路|尿频|尿急|"
     "尿痛|尿潴留|排尿|遗尿|唾液酸|脐血流|体液免疫|胆汁酸|胆汁淤积|"
     "钠尿肽|尿钠肽|血红蛋白尿|體液免疫|尿 素|尿  素|尿　素|尿 酸|尿  酸|尿　酸"},
    {SPECIMEN_CORD, IN_BOTH, "脐带血|脐血|臍帶血|臍血"},
    {SPECIMEN_CORD, IN_TEXTS, "脐动脉血|脐静脉血|胎儿血|胎盘血"},
    {SPECIMEN_FLUID, IN_BOTH,
     "胸腹水|胸水|腹水|积液|滑膜液|滑液|体液|漏出液|羊水|穿刺液|透析液|腹透液|胆汁|胃液|"
     "囊液|浆膜腔|積液|體液|關節液"},
    {SPECIMEN_FLUID, IN_TEXTS,
     "血液透析液|血透液|胸腔|腹腔|心包|关节|胸液|腹液|盆腔|渗出|废液|流出液|冲洗液|置换液|"
     "透出液|腹透|"
     "胰液|疱液|囊肿液|玻璃体|乳汁|胃内容|呕吐物|伤口|创面|引流|房水|脓"},
    {SPECIMEN_FLUID, IN_NAMES,
     "胸腔液|腹腔液|心包液|引流液|引流物|引流管|关节液|关节腔液|渗出液|脓液"},
    {SPECIMEN_MARROW, IN_TEXTS, "骨髓血|骨髓"},
    {SPECIMEN_MARROW, IN_NAMES, "骨髓象|骨髓细胞|骨髓涂片"},
    {SPECIMEN_CSF, IN_BOTH, "脑脊液|腦脊液|腦脊髓液"},
    {SPECIMEN_CSF, IN_TEXTS, "脊液"},
    {SPECIMEN_GENITAL, IN_BOTH, "前列腺液|精液|精浆|白带|精漿|白帶"},
    {SPECIMEN_GENITAL, IN_TEXTS, "尿道|阴道|宫颈|生殖道|前列腺按摩液"},
    {SPECIMEN_RESPIRATORY, IN_BOTH, "灌洗液|痰"},
    {SPECIMEN_RESPIRATORY, IN_TEXTS, "肺泡灌洗|支气管|咽|鼻拭|鼻腔|呼吸道"},
    {SPECIMEN_STOOL, IN_BOTH, "大便|便常规|糞便|便常規"},
    {SPECIMEN_STOOL, IN_TEXTS, "粪|便潜血|便隐血|肛拭"},
    {SPECIMEN_STOOL, IN_NAMES, "粪便|粪常规|粪检|便潜血|便隐血"},
    {SPECIMEN_SWEAT, IN_BOTH, "唾液|汗液"},
    {SPECIMEN_TISSUE, IN_TEXTS, "组织|蜡块"},
    {SPECIMEN_URINE, IN_BOTH, "尿"},
    {SPECIMEN_URINE, IN_NAMES, "小便"},
    {SPECIMEN_BLOOD, IN_TEXTS, "血"},
    {SPECIMEN_BLOOD, IN_NAMES,
     "血尿酸|血尿素|血钾|血钠|血氯|血钙|血糖|血肌酐|血清|血浆|全血|血常规"},
    {SPECIMEN_URINE | SPECIMEN_BLOOD, IN_NAMES, "血尿"}};

/* HL7 table 0070 and 0487, and English words; compared as words. */
static const struct words english[] = {
    {0, IN_NAMES, "g-csf|gm-csf"},
    {SPECIMEN_MARROW, IN_TEXTS, "bone marrow|marrow|mar"},
    {SPECIMEN_CSF, IN_BOTH, "cerebrospinal|cerebral spinal|spinal fluid|csf"},
    {SPECIMEN_CORD, IN_TEXTS, "cord blood|cord|umbilical|bldco"},
    {SPECIMEN_FLUID, IN_BOTH,
     "pleural fluid|peritoneal fluid|joint fluid|ascites|ascitic|synovial|dialysate|drainage"},
    {SPECIMEN_FLUID, IN_TEXTS,
     "pleural|body fluid|effusion|exudate|wound|abscess|pus|fld|eff|jntfld|diaf|peritoneal|"
     "amniotic|pericardial|dialysis|drain|aspirate|gastric|bile|plr|prt|snv|amn|drn|flu"},
    {SPECIMEN_GENITAL, IN_TEXTS,
     "urethral|urth|cervical|vaginal|genital|semen|seminal|smn|cvx|vag"},
    {SPECIMEN_RESPIRATORY, IN_TEXTS,
     "sputum|respiratory|nasopharyngeal|oropharyngeal|throat|nasal|bronchial|"
     "bronchoalveolar|spt|thrt"},
    {SPECIMEN_STOOL, IN_BOTH, "stool|feces|faeces|fecal|faecal"},
    {SPECIMEN_STOOL, IN_TEXTS, "stl"},
    {SPECIMEN_SWEAT, IN_TEXTS, "saliva|sweat|sal|swt"},
    {SPECIMEN_TISSUE, IN_TEXTS, "tissue|biopsy|tiss"},
    {SPECIMEN_URINE, IN_BOTH, "urine|urinary"},
    {SPECIMEN_URINE, IN_TEXTS, "ur|urn|urc|urt|urns"},
    {SPECIMEN_BLOOD, IN_TEXTS, "blood|serum|plasma|bld|blda|bldv|bldc|wb|ser|plas|ppp|prp"}};

/* Bytes of the longest English word of a list that stands here whole. */
static size_t
english_word(struct view v, const char *list)
{
    size_t n = text_begins_any(v, list);
    return n == v.count || !text_is_letter(v.bytes[n]) ? n : 0;
}

static uint32_t
kinds_of(struct view v, uint32_t in)
{
    uint32_t kinds = 0;
    for (size_t at = 0, n = 1; at < v.count; at += n) {
        const struct view rest = {v.bytes + at, v.count - at};
        bool wide = v.bytes[at] >= 0xE0 && rest.count >= 3;
        bool begins =
            text_is_letter(v.bytes[at]) && (at == 0 || !text_is_letter(v.bytes[at - 1]));
        const struct words *list = wide ? chinese : english;
        size_t rows = wide     ? sizeof chinese / sizeof *chinese
                      : begins ? sizeof english / sizeof *english
                               : 0;
        uint32_t hit = 0;
        n = 0;
        for (size_t i = 0; i < rows; i++) {
            size_t length = (list[i].in & in) == 0 ? 0
                            : wide                 ? text_begins_any(rest, list[i].words)
                                                   : english_word(rest, list[i].words);
            hit = length > n ? list[i].kinds : hit;
            n = length > n ? length : n;
        }
        kinds |= hit;
        n = n > 0 ? n : wide ? 3 : 1;
    }
    return kinds;
}

/* A laboratory repeats a few hundred names, so each thread remembers the recent ones. */
static uint32_t
known_kinds_of(struct view name, uint32_t in)
{
    static thread_local struct known_name {
        uint8_t text[NAME_BYTES_MAX], count;
        uint32_t in, kinds;
    } known[KNOWN_NAMES];
    uint32_t place = (uint32_t)name.count;
    if (name.count == 0 || name.count > NAME_BYTES_MAX) {
        return kinds_of(name, in);
    }
    for (size_t i = 0; i < name.count; i++) {
        place = place * 31 + name.bytes[i];
    }
    struct known_name *k = &known[place % KNOWN_NAMES];
    if (k->in != in || k->count != name.count || memcmp(k->text, name.bytes, name.count) != 0) {
        memcpy(k->text, name.bytes, name.count);
        k->count = (uint8_t)name.count;
        k->in = in;
        k->kinds = kinds_of(name, in);
    }
    return k->kinds;
}

/* Does the text list several specimens: 血清/尿液, blood and urine? */
static bool
is_list(struct view v)
{
    return text_has_any(v, "/|、|，|,|;|；|+|和|及| and | or ");
}

uint32_t
specimen_of_text(struct view specimen)
{
    uint32_t kinds = known_kinds_of(specimen, IN_TEXTS);
    /* Laboratories print this word for a vaginal swab too. */
    if (text_is(specimen, "分泌物")) {
        return SPECIMEN_FLUID | SPECIMEN_GENITAL;
    }
    kinds = kinds == 0 && text_has(specimen, "分泌物") ? (uint32_t)SPECIMEN_FLUID : kinds;
    uint32_t others = kinds & ~(uint32_t)SPECIMEN_BLOOD;
    return others != 0 && others != kinds && !is_list(specimen) ? others : kinds; /* 血性胸水 */
}

uint32_t
specimen_of_name(struct view name)
{
    uint32_t kinds = known_kinds_of(name, IN_NAMES);
    return kinds == 0 && text_begins_any(text_trim(name), "u-") > 0 ? (uint32_t)SPECIMEN_URINE
                                                                    : kinds; /* U-K, U-GLU */
}

bool
specimen_is_tube(struct view text)
{
    return text_begins_any(text, "红|橙|黄|绿|蓝|紫|黑|灰|金|浅|深") > 0 ||
           text_has_any(text, "抗凝|促凝|试管|肝素|分离胶|干燥管");
}

uint32_t
specimen_join(uint32_t a, uint32_t b)
{
    return a == 0 ? b : b == 0 ? a : (a & b) != 0 ? a & b : SPECIMEN_UNCLEAR;
}

bool
specimen_fits(uint32_t stated, uint32_t wanted)
{
    return stated == 0 || wanted == 0 || (stated & wanted) != 0;
}

const char *
specimen_words(uint32_t kinds, char out[80])
{
    static const char *const names[] = {"blood",
                                        "urine",
                                        "stool",
                                        "spinal fluid",
                                        "body fluid",
                                        "airways",
                                        "genital secretion",
                                        "tissue",
                                        "marrow",
                                        "sweat or saliva",
                                        "specimens that contradict each other",
                                        "cord blood",
                                        "other"};
    size_t n = 0;
    out[0] = '\0';
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if ((kinds & (1u << i)) != 0 && n < 60) {
            n += (size_t)snprintf(out + n, 80 - n, "%s%s", n == 0 ? "" : ", ", names[i]);
        }
    }
    return out;
}

const char *
specimen_text(uint32_t kinds)
{
    static const char *const names[] = {
        "血液",       "尿液",         "粪便", "脑脊液", "积液、引流液等体液",
        "呼吸道标本", "生殖道分泌物", "组织", "骨髓",   "唾液、汗液"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if ((kinds & (1u << i)) != 0) {
            return names[i];
        }
    }

    return "";
}

const char *
specimen_of_panel(struct view own, struct view first)
{
    uint32_t kinds = specimen_of_name(own) & ~(uint32_t)SPECIMEN_BLOOD;
    if (own.count == 0 || kinds == (specimen_of_name(first) & ~(uint32_t)SPECIMEN_BLOOD)) {
        return "";
    }
    return kinds == 0 ? SPECIMEN_NOT_STATED : specimen_text(kinds);
}
