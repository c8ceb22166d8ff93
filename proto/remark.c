#include "proto/remark.h"

/* clang-format off */
#define DIGITS "0|1|2|3|4|5|6|7|8|9|"
#define PERIODS DIGITS "一|二|两|三|五|七|十|个|小时|天|日|工作日|周|内|之内|当日|当天|h|"
#define SUBJECTS "本|此|该|以上|的|检验|检测|化验|检查|结果|报告|单|"
#define COMPARATORS "<|>|≤|≥|＜|＞|-|~|～|–"

static const char clause_ends[] = "\n|\r|,|;|!|. |。|，|；|！";

/* Punctuation and labels that may appear anywhere in a harmless clause. */
static const char fillers[] =
    " |\t|.|:|*|-|/|~|(|)|[|]|\"|　|：|、|（|）|【|】|“|”|※|—|备注|注|声明|说明|温馨提示|note|"
    "标本状态|标本性状|标本质量|标本外观|标本类型|样本状态|样本性状|样本类型|报告状态|specimen|sample";

static const char good_specimen[] = "无溶血|未溶血|未见溶血|无脂血|无黄疸|无凝块|未见异常|无异常";

/* A statement is harmless if it has one of a topic's `required` words, and otherwise only its
 * `optional` ones and `fillers`.  Any other word, such as a negation, ends the statement. */
static const struct topic {
    const char *required, *optional;
} topics[] = {
    {good_specimen, "标本|样本"},
    {"合格|正常|良好|满意|无特殊|normal|acceptable|satisfactory|adequate|good|ok|none|cool|froz|room",
     "标本|样本|外观"},
    {"体检无异常|体检未见异常|体检无明显异常|体检未见明显异常|体检正常", "本次|健康"},
    {"血清|血浆|全血|静脉血|空腹|serum|plasma|fasting", "标本|样本|采血"},
    /* Steps of the workflow that every valid result has passed. */
    {"已复核|已复查|已复检|已复测|已审核|已核对|已采集|已采样|已送检|已接收|已签收|已核收|已登记|已上机|"
     "已检验|已检测|已完成|已报告|已发布|已签发|已打印|已收费|审核通过|双人核对|双人复核|电子签名|数字签名|"
     "质控在控|结果一致|复核无误|核对无误|verified|confirmed|received|electronically signed",
     SUBJECTS "标本|样本|已|经|并|两次|复测|复查|室内|当日|ca|有效|result|report|by repeat analysis"},
    /* Disclaimers. */
    {"标本负责|样本负责|样品负责|来样负责|标本有效|样本有效|样品有效|检测负责|检验负责|仅适用于|只适用于|"
     "仅反映|只反映|仅代表|只代表|仅针对|仅限于",
     SUBJECTS "仅|只|对|次|份|所|送检|送|受检|被|检|测|接收|收到|来|当|标本|样本|样品|时|者|情况|状态|状况|水平"},
    /* Advice to clinicians.  A bare 仅供参考 ("for reference only") is left out on purpose, because
     * laboratories write it under doubtful values. */
    {"供临床|供医师|供医生|供送检|供申请|供开单|供主管|供主治|供经治|供接诊|供就诊|供本院|供专业|供医务|"
     "供医疗|供诊|作临床|作为临床|为临床提供|结合临床|结合患者|结合病人|结合病史|结合其他|结合其它|"
     "由临床医|由医生|由医师|以临床诊断为准|遵医嘱",
     SUBJECTS "仅|只|请|需|要|须|应|症状|体征|表现|资料|病史|情况|及|和|与|其他|其它|相关|进行|综合|分析|判断|"
     "评估|考虑|解读|解释|参考|临床|医生|医师|生|师|科室|人员|诊断|诊疗|诊治|治疗|断|疗|辅助|使用|之用|具体|最终|作出"},
    {"法律依据|法律效力|法律证据|司法鉴定|广告|商业|他用|其他用途|唯一依据|唯一标准|唯一诊断依据",
     SUBJECTS "不|能|可|得|作为|作|做|用于|具有|具|宣传|用途|依据|临床|疾病|诊断|确诊"},
    {"以纸质|以书面|解释权|复印无效|复印件无效|无签名无效|无签字无效|未盖章无效|复诊时|就诊时",
     SUBJECTS "为准|最终|归|院|检验科|实验室|所有|请|携带|出示"},
    {"不作证明|不做证明|不作为证明|不作疾病证明|不作诊断证明|不作为诊断证明|不作为诊断的唯一依据|涂改无效|"
     "不得复制|不得部分复制|未经许可|未经同意|未经书面批准|未经本实验室书面批准|妥善保管|妥善保存|遗失不补|"
     "签字有效|签名有效|盖章有效|签字后有效|签名后有效|盖章后有效|签字生效|祝您身体健康|祝您健康|祝您早日康复|谢谢",
     SUBJECTS "请|之|用|材料|医师|合作"},
    {"results relate only to the", "tested"},
    /* Whom to ask, and until when. */
    {"如有疑问|若有疑问|如有异议|若有异议|如有疑义|如对结果有疑问|如对检验结果有疑问|如对检测结果有疑问|"
     "如对结果有异议|如对本报告有疑问|检验科联系|联系检验科|实验室联系|本科联系|本室联系|内联系|内提出|内咨询|"
     "内查询|内反馈|咨询医生|咨询医师|如有问题|如有不明|如对报告有疑问|如对报告有异议|如对本报告有异议|"
     "如对检验结果有异议|如对检测结果有异议|若对结果有疑问|若对结果有异议|我科联系|我们联系|科室联系|"
     "逾期不予受理|逾期不再受理|逾期恕不受理|咨询临床医|咨询专科医|咨询主治医",
     PERIODS "生|师|之日起|提出|请|在|于|与|向|及时|收到|报告|发出|后|本|检验科|联系|咨询|致电"},
    {"电话|tel|phone", DIGITS "检验科|实验室|科室|联系|咨询|转|分机"},
    {"报告时间|审核时间|打印时间|接收时间|签收时间|登记时间|检验时间|报告日期|审核日期|打印日期",
     DIGITS "年|月|日|时|分"},
    /* The importer names the time that stands in for a missing time of collection. */
    {"来源未提供采样时间|来源未提供检查时间|所示为接收时间|所示为检验时间|所示为申请时间|所示为报告时间", " "},
    /* The legend of the marks on a report. */
    {"互认|认可项目",
     SUBJECTS "★|☆|＊|#|▲|△|hr|星号|带|带有|标|标有|标注|标记|标识|有|号|名称|前|者|项目|为|是|表示|代表|"
     "属于|已纳入|全国|国家|全|省|市|区|级|内|区域|地区|京津冀|鲁|长三角|川渝|北京|上海|医疗机构|医院|间|"
     "临床|通过|iso|15189|cnas"},
    {"↑表示|↓表示|h表示|l表示", "结果|偏高|偏低|升高|降低|高于|低于|参考|值|范围|区间|上限|下限"}};

/* A whole line that lists the bands of a reference interval. */
static const struct topic bands = {
    "参考值|参考范围|参考区间|合适|适宜|理想|正常|边缘|充足|低危|低风险|阴性|男|女|成人|儿童|卵泡期|"
    "reference|desirable|optimal|normal|negative",
    DIGITS COMPARATORS "|=|,|;|，|；|。|%|水平|范围|升高|增高|降低|偏高|偏低|缺乏|不足|过量|中危|高危|极|中风险|"
    "高风险|人群|目标|值|阳性|可疑|灰区|性|岁|新生儿|排卵期|黄体期|绝经期|绝经后|mmol|μmol|umol|nmol|pmol|mg|ng|"
    "pg|g|miu|iu|u|dl|ml|l|range|borderline|high|low|positive"};

static const char signers[] =
    "审核者|审核人|审核医师|审核医生|检验者|检验人|检验员|检验师|检验医师|报告者|报告人|报告医师|报告医生|"
    "复核者|复核人|核对者|签发人|操作者|录入者|采样人|接收人|送检医生|送检医师|申请医生|申请医师|"
    "signed by|electronically signed by|verified by|reviewed by";
static const char devices[] =
    "仪器|检测仪器|检验仪器|仪器型号|仪器名称|设备|检查设备|检测设备|设备型号|检测系统|device|instrument|analyzer";
static const char device_words[] =
    "全自动|生化|免疫|化学发光|血液|血细胞|血凝|血气|尿液|分析仪|流水线|型|号|迈瑞|罗氏|贝克曼|雅培|西门子|日立|"
    "希森美康|迪瑞|新产业|安图|联影|飞利浦";

static const char faults[] =
    "溶血|脂血|脂浊|乳糜|黄疸|凝块|血凝块|已凝|有凝|微凝|冷凝集|小板聚集|混浊|浑浊|污染|被稀释|量不足|量少|过少|"
    "不合格|超时|过久|输液|拒收|退检|重抽|重采|重新采|重新抽|重新留|重新送|非空腹|未空腹|失控|故障|存疑|不可靠|"
    "不准|有误|作废|未审核|待审核|hemoly|haemoly|lipemi|lipaemi|icter|clotted|clots|turbid|contaminat|"
    "insuffic|qns|reject|recollect|redraw|unreliable|invalid";

/* A clause with words from both `specimens` and `defects` describes a faulty specimen.  Phrases
 * of `good_specimen` do not count as defects. */
static const char specimens[] = "标本|样本|样品|采血|抽血|采样|送检|血清|血浆|血样|抗凝|试管|specimen|sample|tube";
static const char defects[] =
    "不足|不当|不符|不佳|不畅|不够|不清|不满意|未|欠|差|错|少|漏|破|异常|困难|凝固|凝集|稀释|延迟|放置|隔夜|陈旧|"
    "冻融|黄染|脂肪|絮状|纤维蛋白丝|干涸|过期|过多|变质|混入|气泡|发红|干扰|影响|not |poor|wrong|clot|delay|leak|dilut|underfill|thaw";

/* Free text, such as a name, is not harmless with one of these words. */
static const char doubts[] =
    "不|未|无|非|否|待|疑|误|错|勿|慎|异常|偏|假|干扰|影响|建议|复查|参考|危急|初步|更正|撤|取消|报警|药|餐后|透析|"
    "输血|?|？|not |no |none|error|fail|pending|prelim|caution|interfer|critical|repeat|wrong|false|alarm";
/* clang-format on */

enum { NAME_BYTES_MAX = 12, LATIN_NAME_BYTES_MAX = 24, DEVICE_BYTES_MAX = 60 };

/* Split `rest` at the first of the separators `ends`, and put the trimmed text before it into
 * *piece.  Returns false if `rest` was empty. */
static bool
next_piece(struct view *rest, const char *ends, struct view *piece)
{
    size_t at = 0, end = 0;
    while (at < rest->count && (end = text_begins_any(view_from(*rest, at), ends)) == 0) {
        at++;
    }
    *piece = text_trim((struct view){rest->bytes, at});
    *rest = view_from(*rest, at + end);
    return at + end > 0;
}

static size_t
larger(size_t a, size_t b)
{
    return a > b ? a : b;
}

static size_t
count_words(struct view text, const char *words)
{
    size_t count = 0;
    for (size_t at = 0; at < text.count; at++) {
        count += text_begins_any(view_from(text, at), words) > 0;
    }
    return count;
}

/* The length of the statement on `topic` with which `text` begins, or 0. */
static size_t
statement_length(struct view text, const struct topic *topic)
{
    bool stated = false;
    size_t at = 0;
    for (size_t word = 1; word > 0; at += word) {
        struct view rest = view_from(text, at);
        size_t required = text_begins_any(rest, topic->required);
        word = larger(required, larger(text_begins_any(rest, topic->optional),
                                       text_begins_any(rest, fillers)));
        stated = stated || required > 0;
    }
    return stated ? at : 0;
}

static bool
is_plain(struct view free_text)
{
    return !text_has_any(free_text, doubts) && !remark_is_warning(free_text);
}

/* Where the value begins if `text` begins with one of `labels` and a colon or blank; else 0. */
static size_t
after_label(struct view text, const char *labels)
{
    size_t label = text_begins_any(text, labels), at = label, mark;
    while (label > 0 && (mark = text_begins_any(view_from(text, at), ":|：| |　")) > 0) {
        at += mark;
    }
    return at > label ? at : 0;
}

static size_t
signature_length(struct view text)
{
    size_t start = after_label(text, signers);
    struct view rest = view_from(text, start), name;
    bool latin = text_is_letter(text.bytes[0]);
    if (start == 0 || !next_piece(&rest, latin ? "\t" : " |\t|　", &name)) {
        return 0;
    }
    bool is_name =
        name.count <= (latin ? LATIN_NAME_BYTES_MAX : NAME_BYTES_MAX) && is_plain(name);
    return is_name ? text.count - rest.count : 0;
}

/* Return the length of a leading device label and model, or 0.  A model is a short run of ASCII
 * and `device_words` that passes is_plain and has a digit, CT, MR or one of those words. */
static size_t
device_length(struct view text)
{
    size_t start = after_label(text, devices), at = start;
    for (size_t word = start; word > 0 && at < text.count; at += word) {
        word = text.bytes[at] < 0x80 ? 1 : text_begins_any(view_from(text, at), device_words);
    }
    struct view model = {text.bytes + start, at - start};
    bool is_model = text_has_any(model, DIGITS "CT|MR") || text_has_any(model, device_words);
    return is_model && model.count <= DEVICE_BYTES_MAX && is_plain(model) ? at : 0;
}

static bool
clause_is_harmless(struct view clause)
{
    bool numbered = clause.count > 4 && clause.bytes[0] >= '1' && clause.bytes[0] <= '9' &&
                    text_begins_any(view_from(clause, 1), ".|、|)|）") > 0;
    clause = view_from(clause, numbered ? 1 : 0);
    while (clause.count > 0) {
        size_t length = larger(signature_length(clause), device_length(clause));
        length = larger(length, text_begins_any(clause, fillers));
        for (size_t i = 0; length < clause.count && i < sizeof topics / sizeof *topics; i++) {
            length = larger(length, statement_length(clause, &topics[i]));
        }
        if (length == 0) {
            return false;
        }
        clause = view_from(clause, length);
    }
    return true;
}

static bool
line_is_harmless(struct view line)
{
    enum { LINE_BYTES_MAX = 1000 }; /* No footer is longer, and this bounds the work. */
    if (line.count > LINE_BYTES_MAX) {
        return false;
    }

    /* A single band without a label could be a second result. */
    size_t bands_min = text_has(line, "参考") ? 1 : 2;
    if (statement_length(line, &bands) == line.count &&
        count_words(line, COMPARATORS) >= bands_min) {
        return true;
    }

    /* FHIR R4 (2.5.0.2) forbids an ordinary extension to change the meaning of its resource. */
    size_t extension = text_begins_any(line, "extension: ");
    struct view clause;
    for (line = view_from(line, extension); next_piece(&line, clause_ends, &clause);) {
        if (!clause_is_harmless(clause) && !(extension > 0 && is_plain(clause))) {
            return false;
        }
    }
    return true;
}

bool
remark_is_harmless(struct view remark)
{
    /* 无 alone means "none".  It cannot be a filler, because it negates a following word. */
    if (text_is(remark, "无")) {
        return true;
    }
    for (struct view line; text_next_line(&remark, &line);) {
        if (!line_is_harmless(line)) {
            return false;
        }
    }
    return true;
}

bool
remark_is_warning(struct view remark)
{
    for (struct view clause; next_piece(&remark, clause_ends, &clause);) {
        bool of_specimen = text_has_any(clause, specimens);
        for (struct view piece; next_piece(&clause, good_specimen, &piece);) {
            if (text_has_any(piece, faults) ||
                text_is_any(piece, "HEM|CLOT|LIP|CON|凝固|凝血") ||
                (of_specimen && text_has_any(piece, defects))) {
                return true;
            }
        }
    }
    return false;
}

bool
remark_is_routine(const char *remark, bool confirmed)
{
    struct view text = text_view(remark);
    if (!confirmed) {
        return remark_is_harmless(text);
    }
    for (struct view line; text_next_line(&text, &line);) {
        if (remark_is_warning(line) && !remark_is_harmless(line)) {
            return false;
        }
    }
    return true;
}
