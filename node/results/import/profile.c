#include "node/results/import/profile.h"
#include "proto/json/json_set.h"
#include "proto/memory.h"
#include "proto/patient/stated_age.h"

/* ---- fields ---- */

/* Each field has its name, its Chinese name, and its English title. */
static const char *const fields[FIELD_OPEN][3] = {
    [COLUMN_REPORT_ID] = {"report_id", "报告单号", "Report number"},
    [COLUMN_SPECIMEN_ID] = {"specimen_id", "标本号", "Specimen number"},
    [COLUMN_KIND] = {"kind", "报告类别", "Kind of report"},
    [COLUMN_STATUS] = {"status", "报告状态", "Report status"},
    [COLUMN_ORDER_STATUS] = {"order_status", "医嘱状态", "Order status"},
    [COLUMN_RESIDENT_CARD] = {"resident_card", "身份证号", "Resident ID number"},
    [COLUMN_IDENTIFIER_TYPE] = {"identifier_type", "证件类型", "Type of ID document"},
    [COLUMN_IDENTIFIER] = {"identifier", "证件号码", "Number of ID document"},
    [COLUMN_COUNTRY] = {"country", "国籍", "Nationality"},
    [COLUMN_PATIENT_ID] = {"patient_id", "患者编号", "Patient number"},
    [COLUMN_NAME] = {"name", "姓名", "Patient's name"},
    [COLUMN_FAMILY_NAME] = {"family_name", "姓", "Family name"},
    [COLUMN_GIVEN_NAME] = {"given_name", "名", "Given name"},
    [COLUMN_SEX] = {"sex", "性别", "Sex"},
    [COLUMN_BIRTH_DATE] = {"birth_date", "出生日期", "Date of birth"},
    [COLUMN_ITEM] = {"item", "规范代码", "Catalog code"},
    [COLUMN_LOCAL_CODE] = {"local_code", "项目代码", "Test code"},
    [COLUMN_SYSTEM] = {"system", "编码体系", "Coding system"},
    [COLUMN_LOINC] = {"loinc", "LOINC编码", "LOINC code"},
    [COLUMN_ITEM_NAME] = {"item_name", "项目名称", "Test name"},
    [COLUMN_VALUE] = {"value", "结果", "Result"},
    [COLUMN_OBSERVATION] = {"observation", "项目及结果", "Test and result"},
    [COLUMN_UNIT] = {"unit", "单位", "Unit"},
    [COLUMN_REFERENCE] = {"reference", "参考范围", "Reference interval"},
    [COLUMN_REFERENCE_LOW] = {"reference_low", "参考下限", "Lower reference limit"},
    [COLUMN_REFERENCE_HIGH] = {"reference_high", "参考上限", "Upper reference limit"},
    [COLUMN_FLAGS] = {"flags", "异常标志", "Abnormal flag"},
    [COLUMN_CRITICAL] = {"critical", "危急值", "Critical value"},
    [COLUMN_EXAMINED_AT] = {"examined_at", "采样时间", "Time of collection"},
    [COLUMN_REPORTED_AT] = {"reported_at", "报告时间", "Time of reporting"},
    [COLUMN_SPECIMEN] = {"specimen", "标本", "Specimen"},
    [COLUMN_METHOD] = {"method", "方法", "Method"},
    [COLUMN_DEVICE] = {"device", "仪器", "Device"},
    [COLUMN_NOTE] = {"note", "备注", "Note"},
    [COLUMN_SERVICE] = {"service", "报告名称", "Report title"},
    [COLUMN_DEPARTMENT] = {"department", "科室", "Department"},
    [COLUMN_PLACER_ID] = {"placer_id", "申请单号", "Order number"},
    [COLUMN_ORDERER] = {"orderer", "申请医师", "Ordering physician"},
    [COLUMN_AUTHOR] = {"author", "报告医师", "Reporting physician"},
    [COLUMN_REVIEWER] = {"reviewer", "审核医师", "Reviewing physician"},
    [COLUMN_FINDINGS] = {"findings", "检查所见", "Findings"},
    [COLUMN_IMPRESSION] = {"impression", "检查结论", "Impression"},
    [COLUMN_SIDE] = {"side", "侧别", "Side"},
    [COLUMN_BODY_SITE] = {"body_site", "检查部位", "Body site"},
    [COLUMN_STUDY_UID] = {"study_uid", "检查实例号", "Study UID"},
    [COLUMN_ACCESSION] = {"accession", "影像号", "Accession number"},
    [COLUMN_SENDER] = {"sender", "来源", "Sender"},
    [COLUMN_PROCESSING] = {"processing", "处理模式", "Processing mode"},
    [COLUMN_HELD] = {"held", "保密", "Restricted"},
    [COLUMN_MARK] = {"mark", "互认标识", "Recognition mark"},
    [COLUMN_IMAGES] = {"images", "影像可调阅", "Images are available"},
    [COLUMN_PROTOCOL] = {"protocol_complete", "序列完整", "Series are complete"},
    [COLUMN_REVIEWED] = {"reviewed", "报告已审核", "Report is reviewed"},
    [COLUMN_DETECTOR_ROWS] = {"detector_rows", "探测器排数", "Detector rows"},
    [COLUMN_LINK] = {"image_url", "影像链接", "Link to the images"},
    [COLUMN_LINK_CODE] = {"image_code", "影像密码", "Code for the images"},
    [COLUMN_IMAGES_UNTIL] = {"images_until", "影像有效期", "Images are available until"},
    [COLUMN_ATTACHMENT] = {"attachment", "报告附件", "Attached report"},
    [FIELD_COMPARATOR] = {"comparator", "结果符号", "Sign before the result"},
    [FIELD_SPECIMEN_STATE] = {"specimen_state", "标本性状", "Condition of the specimen"},
    [FIELD_COLLECTION_SITE] = {"collection_site", "采样部位", "Site of collection"},
    [FIELD_PERFORMER] = {"performer", "检测机构", "Testing laboratory"},
    [FIELD_REQUESTER] = {"requester", "送检单位", "Requesting institution"},
    [FIELD_ORGANISM] = {"organism", "细菌名称", "Organism"},
    [FIELD_MOMENT] = {"moment", "时间点", "Time point"},
    [FIELD_INSTITUTION] = {"issuer", "出具机构", "Issuing institution"},
    [FIELD_AGE] = {"age", "年龄", "Age"},
    [FIELD_AGE_UNIT] = {"age_unit", "年龄单位", "Unit of age"},
    [FIELD_TEST] = {"test", "一列一个项目", "One test per column"},
    [FIELD_UNREAD] = {"-", "不读取", "Do not read"}};

const char *
field_name(size_t field)
{
    return field < FIELD_OPEN ? fields[field][0] : NULL;
}

const char *
field_label(size_t field)
{
    return field < FIELD_OPEN ? fields[field][words_english() ? 0 : 1] : "?";
}

const char *
field_title(size_t field)
{
    return field < FIELD_OPEN ? fields[field][words_english() ? 2 : 1] : "?";
}

size_t
field_find(struct view name)
{
    /* Oracle and other servers write the names of a view's columns in capitals. */
    const bool is_in_capitals = name.count > 1 && text_is_upper(name.bytes[1]);
    for (size_t field = 0; field < FIELD_OPEN; field++) {
        if (text_is(name, fields[field][0]) || text_is(name, fields[field][1]) ||
            (is_in_capitals && text_is_nocase(name, fields[field][0]))) {
            return field;
        }
    }
    return FIELD_OPEN;
}

size_t
field_of_age(struct view heading)
{
    if (stated_age_is_named(heading)) {
        return FIELD_AGE;
    }
    return stated_age_unit_is_named(heading) ? FIELD_AGE_UNIT : FIELD_OPEN;
}

const char *const *
field_meanings(size_t field)
{
    static const char *const statuses[] = {"final",      "corrected", "preliminary",
                                           "unreviewed", "withdrawn", NULL};
    static const char *const flags[] = {"N",  "H", "L", "HH", "LL", "A",
                                        "AA", "S", "I", "R",  "E",  NULL};
    static const char *const sexes[] = {"M", "F", "U", NULL};
    static const char *const types[] = {"RI", "PP", "HM", "TW", "RP", "other", NULL};
    static const char *const answers[] = {"yes", "no", NULL};
    switch (field) {
    case COLUMN_STATUS:
    case COLUMN_ORDER_STATUS:
        return statuses;
    case COLUMN_FLAGS:
        return flags;
    case COLUMN_SEX:
        return sexes;
    case COLUMN_IDENTIFIER_TYPE:
        return types;
    case COLUMN_CRITICAL:
    case COLUMN_HELD:
        return answers;
    default:
        return NULL;
    }
}

const char *
field_find_meaning(size_t field, struct view text)
{
    const char *const *meaning = field_meanings(field);
    while (*meaning != NULL && !text_is(text, *meaning)) {
        meaning++;
    }
    return *meaning;
}

static bool
can_mean(size_t field, const char *meaning)
{
    if (field_meanings(field) == NULL) {
        return field < FIELD_AGE;
    }
    return field_find_meaning(field, text_view(meaning)) != NULL;
}

/* ---- one profile ---- */

/* Copy a text into the profile. */
static enum status
keep(struct profile *profile, struct view text, const char **out)
{
    if (!text_is_utf8(text, NULL)) {
        return STATUS_MALFORMED;
    }
    json_t *copy = json_stringn(text.count == 0 ? "" : (const char *)text.bytes, text.count);
    json_array_append_new(profile->texts, copy);
    *out = json_string_value(copy);
    return STATUS_OK;
}

struct profile *
profile_new(const char *name, enum profile_kind kind)
{
    struct profile *profile = xcalloc(1, sizeof *profile);
    profile->kind = kind;
    profile->means = json_object();
    profile->notes = json_object();
    profile->wordings = json_object();
    profile->settings = json_object();
    profile->texts = json_array();
    profile->earlier = json_array();
    profile->guessed_flags = json_object();
    if (keep(profile, text_view(name), &profile->name) != STATUS_OK) {
        profile_free(profile);
        return NULL;
    }
    return profile;
}

void
profile_free(struct profile *profile)
{
    if (profile == NULL) {
        return;
    }
    json_decref(profile->means);
    json_decref(profile->notes);
    json_decref(profile->wordings);
    json_decref(profile->settings);
    json_decref(profile->texts);
    json_decref(profile->earlier);
    json_decref(profile->guessed_flags);
    free(profile);
}

/* Return the index of the column with this heading, or column_count if there is none. */
static size_t
place_of(const struct profile *profile, struct view heading)
{
    size_t i = 0;
    while (i < profile->column_count && !text_is_nocase(heading, profile->columns[i].heading)) {
        i++;
    }
    return i;
}

const struct profile_column *
profile_column(const struct profile *profile, struct view heading)
{
    size_t at = place_of(profile, heading);
    for (size_t i = 0;
         profile->kind == PROFILE_DOCUMENT && at == profile->column_count && i < heading.count;
         i++) {
        if (heading.bytes[i] == '/') {
            at = place_of(profile, view_from(heading, i + 1));
        }
    }
    return at < profile->column_count ? &profile->columns[at] : NULL;
}

bool
profile_has_field(const struct profile *profile, size_t field)
{
    for (size_t i = 0; i < profile->column_count; i++) {
        if (profile->columns[i].field == field) {
            return true;
        }
    }
    return field < FIELD_TEST && profile->constants[field] != NULL;
}

enum status
profile_set_column(struct profile *profile, struct view heading, size_t field)
{
    assert(field <= FIELD_OPEN);
    const size_t at = place_of(profile, heading);
    if (at == CSV_COLUMNS_MAX) {
        return STATUS_TOO_BIG;
    }
    if (at == profile->column_count) {
        profile->columns[at] = (struct profile_column){.suggestion = FIELD_OPEN};
        TRY(keep(profile, heading, &profile->columns[at].heading));
        profile->column_count++;
    }
    profile->columns[at].field = field;
    return STATUS_OK;
}

enum status
profile_set_usual(struct profile *profile, size_t column, struct view text)
{
    assert(column < profile->column_count);
    return keep(profile, text, &profile->columns[column].usual);
}

bool
profile_ask_column(struct profile *profile, struct view heading, enum time_event event)
{
    if (profile_column(profile, heading) == NULL &&
        profile_set_column(profile, heading, FIELD_OPEN) != STATUS_OK) {
        return false;
    }

    struct profile_column *column =
        &profile->columns[profile_column(profile, heading) - profile->columns];
    if (column->field < FIELD_UNREAD || column->declined || column->doubt != DOUBT_NONE) {
        return false;
    }

    column->field = FIELD_OPEN;
    column->suggestion = COLUMN_NOTE;
    column->doubt = DOUBT_CHANGED;
    column->usual = column->usual == NULL ? "" : column->usual;
    column->event = event;
    return true;
}

/* Can the source work without this doubtful column?  A report without an ID number waits for
 * its patient anyway.  A database needs no stable time, because it shows when a report's former
 * rows are gone. */
static bool
is_dispensable(const struct profile *profile, const struct profile_column *column)
{
    return column->doubt == DOUBT_CARD ||
           (column->doubt == DOUBT_TIME && profile->kind == PROFILE_DATABASE);
}

bool
profile_doubt_blocks(const struct profile *profile, const struct profile_column *column)
{
    return column->doubt != DOUBT_NONE && column->doubt != DOUBT_CRITICAL &&
           column->doubt != DOUBT_DELETION && !is_dispensable(profile, column);
}

void
profile_close_columns(struct profile *profile)
{
    for (size_t i = 0; i < profile->column_count; i++) {
        if (is_dispensable(profile, &profile->columns[i])) {
            profile->columns[i].field = FIELD_UNREAD;
            profile->columns[i].doubt = DOUBT_NONE;
        }

        /* A column that may be the status, value, unit or only collection time needs an
         * answer. */
        const size_t suggestion = profile->columns[i].suggestion;
        const bool may_be_missing_time =
            suggestion == COLUMN_EXAMINED_AT && !profile_has_field(profile, COLUMN_EXAMINED_AT);
        const bool needs_answer = suggestion == COLUMN_STATUS || suggestion == COLUMN_UNIT ||
                                  suggestion == COLUMN_VALUE || may_be_missing_time ||
                                  profile->columns[i].doubt != DOUBT_NONE;
        if (profile->columns[i].field == FIELD_OPEN && !needs_answer) {
            profile->columns[i].field = FIELD_UNREAD;
        }
    }
}

bool
profile_serves(const struct profile *profile, const char *clinic)
{
    const char *owner = profile->constants[FIELD_INSTITUTION];
    if (owner != NULL) {
        return strcmp(owner, clinic) == 0;
    }
    return profile_has_field(profile, FIELD_INSTITUTION);
}

enum status
profile_set_constant(struct profile *profile, size_t field, const char *text)
{
    const bool names_patient = field == COLUMN_RESIDENT_CARD || field == COLUMN_IDENTIFIER ||
                               field == COLUMN_PATIENT_ID;
    if (field >= FIELD_TEST || names_patient || field == COLUMN_VALUE ||
        field == COLUMN_EXAMINED_AT || field == COLUMN_REPORTED_AT) {
        return STATUS_MALFORMED;
    }
    if (text[0] == '\0') {
        profile->constants[field] = NULL;
        return STATUS_OK;
    }
    return can_mean(field, text) ? keep(profile, text_view(text), &profile->constants[field])
                                 : STATUS_MALFORMED;
}

/* Set a JSON member whose name is untrusted input.  This takes ownership of `value`. */
static enum status
set_member(json_t *object, struct view name, json_t *value)
{
    name = text_trim(name);
    const char *key = name.count == 0 ? "" : (const char *)name.bytes;
    if (!text_is_utf8(name, NULL) || memchr(key, '\0', name.count) != NULL) {
        json_decref(value);
        return STATUS_MALFORMED;
    }
    json_object_setn_new(object, key, name.count, value);
    return STATUS_OK;
}

static const json_t *
get_member(const json_t *object, struct view name)
{
    name = text_trim(name);
    return json_object_getn(object, name.count == 0 ? "" : (const char *)name.bytes,
                            name.count);
}

enum status
profile_set_meaning(struct profile *profile, size_t field, struct view text,
                    const char *meaning)
{
    if (!can_mean(field, meaning) || !text_is_utf8(text_view(meaning), NULL)) {
        return STATUS_MALFORMED;
    }
    if (field == COLUMN_FLAGS) {
        (void)json_object_deln(profile->guessed_flags, (const char *)text.bytes, text.count);
    }
    return set_member(json_object_in(profile->means, field_name(field)), text,
                      json_string(meaning));
}

enum status
profile_set_note(struct profile *profile, struct view note, bool routine)
{
    return set_member(profile->notes, note, json_boolean(routine));
}

const char *
profile_meaning(const struct profile *profile, size_t field, struct view text)
{
    const json_t *codes =
        profile == NULL ? NULL : json_object_get(profile->means, field_name(field));
    return codes == NULL ? NULL : json_string_value(get_member(codes, text));
}

bool
profile_is_routine(const struct profile *profile, struct view note)
{
    return profile != NULL && json_is_true(get_member(profile->notes, note));
}

void
profile_set_wording(struct profile *profile, const char *wording, bool routine)
{
    char key[PROFILE_WORDING_CHARS];
    text_show(text_trim(text_view(wording)), key, sizeof key);
    json_set_flag(profile->wordings, key, routine);
}

bool
profile_confirms_wording(const struct profile *profile, const char *wording)
{
    char key[PROFILE_WORDING_CHARS];
    return json_object_size(profile->wordings) > 0 &&
           text_show(text_trim(text_view(wording)), key, sizeof key) > 0 &&
           json_flag(profile->wordings, key);
}

/* ---- the stored form ---- */

static const char *const kinds[] = {"table", "database", "document", "messages"};

static const char *const events[TIME_EVENTS] = {NULL, "received", "analysed", "requested",
                                                "reported"};

static const char *const doubts[DOUBTS] = {
    NULL,      "names", "values",  "units", "interval", "limit",    "unmapped", "specimen",
    "changed", "time",  "omitted", "panel", "card",     "critical", "deletion"};

bool
profile_asks_numbers(const struct profile *profile)
{
    const bool is_answered = profile->own_numbers || profile->numbers == NUMBERS_CONFIRMED ||
                             json_has_text(profile->settings, "patient_query");
    return !is_answered && profile_has_field(profile, COLUMN_PATIENT_ID) &&
           !profile_has_field(profile, COLUMN_NAME) &&
           !profile_has_field(profile, COLUMN_FAMILY_NAME);
}

json_t *
profile_encode(const struct profile *profile)
{
    json_auto_t *columns = json_array(), *constants = json_object();
    for (size_t i = 0; i < profile->column_count; i++) {
        const struct profile_column *described = &profile->columns[i];
        /* Release 0.7.0 refuses the age fields under "field", so they are stored under
         * "reads". */
        const bool is_age = described->field == FIELD_AGE || described->field == FIELD_AGE_UNIT;
        /* After a rollback, 0.17.0 must find the requester's column unread. */
        const bool is_requester = described->field == FIELD_REQUESTER;
        json_t *column = json_pack(
            "{s:s,s:s?,s:s*,s:s*,s:s*,s:s*,s:s*,s:o*,s:o*}", "heading", described->heading,
            "field", field_name(is_age || is_requester ? FIELD_UNREAD : described->field),
            "reads", is_age ? field_name(described->field) : NULL, "event",
            events[described->event], "suggestion",
            described->field == FIELD_OPEN ? field_name(described->suggestion) : NULL, "doubt",
            doubts[described->doubt], "usual", described->usual, "declined",
            described->declined ? json_true() : NULL, "requester",
            is_requester ? json_true() : NULL);
        json_array_append_new(columns, column);
    }

    for (size_t field = 0; field < FIELD_TEST; field++) {
        json_set_stated(constants, field_name(field), profile->constants[field]);
    }

    return json_pack(
        "{s:s,s:s,s:b,s:b,s:O,s:O,s:O,s:O,s:O,s:O*,s:O*,s:O*,s:o*}", "name", profile->name,
        "kind", kinds[profile->kind], "fill_down", profile->fill_down, "own_numbers",
        profile->own_numbers, "columns", columns, "constants", constants, "means",
        profile->means, "notes", profile->notes, "settings", profile->settings, "earlier",
        json_array_size(profile->earlier) > 0 ? profile->earlier : NULL, "guessed_flags",
        json_object_get(profile->means, "flags") != NULL ? profile->guessed_flags : NULL,
        "wordings", json_object_size(profile->wordings) > 0 ? profile->wordings : NULL,
        "hospital_numbers",
        profile->numbers == NUMBERS_ASSUMED
            ? NULL
            : json_boolean(profile->numbers == NUMBERS_CONFIRMED));
}

static enum status
decode_column(struct profile *profile, const json_t *stored)
{
    const size_t field = field_find(text_view(json_text(stored, "field")));
    if (field == FIELD_OPEN && json_has_text(stored, "field")) {
        return STATUS_MALFORMED;
    }

    const struct view heading = text_view(json_text(stored, "heading"));
    TRY(profile_set_column(profile, heading, field));
    struct profile_column *column = &profile->columns[place_of(profile, heading)];
    column->suggestion = field_find(text_view(json_text(stored, "suggestion")));
    column->settled = field != FIELD_OPEN;
    column->declined = json_flag(stored, "declined");
    if (json_flag(stored, "requester")) {
        column->field = FIELD_REQUESTER;
    } else if (json_has_text(stored, "reads")) {
        column->field = field_find(text_view(json_text(stored, "reads")));
    } else if (field >= FIELD_UNREAD && !column->declined &&
               field_of_age(heading) != FIELD_OPEN) {
        column->field = field_of_age(heading); /* Release 0.7.0 read the age by its heading. */
    }

    for (enum time_event event = TIME_RECEIVED; event < TIME_EVENTS; event++) {
        column->event = json_says(stored, "event", events[event]) ? event : column->event;
    }

    for (enum column_doubt doubt = DOUBT_NAMES; doubt < DOUBTS; doubt++) {
        column->doubt = json_says(stored, "doubt", doubts[doubt]) ? doubt : column->doubt;
    }

    const char *usual = json_string_value(json_object_get(stored, "usual"));
    return usual == NULL ? STATUS_OK : keep(profile, text_view(usual), &column->usual);
}

static enum status
decode_answers(struct profile *profile, const json_t *stored)
{
    const char *name, *text;
    json_t *value, *meaning;
    JSON_EACH (column, json_object_get(stored, "columns")) {
        TRY(decode_column(profile, column));
    }

    JSON_EACH (earlier, json_object_get(stored, "earlier")) {
        json_array_append_new(profile->earlier, json_deep_copy(earlier));
    }

    json_t *constants = json_object_get(stored, "constants");
    json_object_foreach(constants, name, value)
    {
        TRY(profile_set_constant(profile, field_find(text_view(name)),
                                 json_text(constants, name)));
    }

    json_object_foreach(json_object_get(stored, "means"), name, value)
    {
        json_object_foreach(value, text, meaning)
        {
            TRY(profile_set_meaning(profile, field_find(text_view(name)), text_view(text),
                                    json_text(value, text)));
        }
    }

    json_t *guessed = json_object_get(stored, "guessed_flags");
    guessed = guessed != NULL ? guessed : json_object_get(profile->means, "flags");
    json_object_foreach(guessed, text, meaning)
    {
        const struct view side = text_view(json_text(guessed, text));
        if (profile->kind != PROFILE_MESSAGES && text_is_any(side, "H|L") &&
            !text_is(side, text)) {
            TRY(set_member(profile->guessed_flags, text_view(text), json_incref(meaning)));
        }
    }

    json_object_foreach(json_object_get(stored, "notes"), text, value)
    {
        TRY(profile_set_note(profile, text_view(text), json_is_true(value)));
    }

    (void)json_object_update(profile->wordings, json_object_get(stored, "wordings"));
    json_object_foreach(json_object_get(stored, "settings"), name, value)
    {
        TRY(set_member(profile->settings, text_view(name), json_deep_copy(value)));
    }
    return STATUS_OK;
}

enum status
profile_decode(const json_t *stored, struct profile **out)
{
    enum profile_kind kind = PROFILE_TABLE;
    while (kind < PROFILE_MESSAGES && !json_says(stored, "kind", kinds[kind])) {
        kind++;
    }
    if (!json_says(stored, "kind", kinds[kind]) || !json_has_text(stored, "name")) {
        return STATUS_MALFORMED;
    }

    struct profile *profile = profile_new(json_text(stored, "name"), kind);
    if (profile == NULL) {
        return STATUS_MALFORMED;
    }

    profile->fill_down = json_flag(stored, "fill_down");
    profile->own_numbers = json_flag(stored, "own_numbers");
    if (json_object_get(stored, "hospital_numbers") != NULL) {
        profile->numbers =
            json_flag(stored, "hospital_numbers") ? NUMBERS_CONFIRMED : NUMBERS_OPEN;
    }

    const enum status st = decode_answers(profile, stored);
    if (st != STATUS_OK) {
        profile_free(profile);
        return st;
    }

    *out = profile;
    return STATUS_OK;
}

struct profile *
profile_copy(const struct profile *profile)
{
    struct profile *copy = NULL;
    json_auto_t *stored = profile_encode(profile);
    return profile_decode(stored, &copy) == STATUS_OK ? copy : NULL;
}

/* ---- all profiles ---- */

const struct profile *
profiles_find(const struct profiles *all, struct view name)
{
    for (size_t i = 0; all != NULL && name.count > 0 && i < all->count; i++) {
        if (text_is(name, all->at[i]->name)) {
            return all->at[i];
        }
    }
    return NULL;
}

void
profiles_free(struct profiles *all)
{
    while (all->count > 0) {
        profile_free(all->at[--all->count]);
    }
}
