/* import/sheets/layout_fields.c: reads a row's cells into fields, and translates their codes.
 */
#include "crypto/sha256.h"
#include "node/core/table/spreadsheet.h"
#include "node/results/clinical/reading.h"
#include "node/results/import/isolates.h"
#include "node/results/import/sheets/heading_words.h"
#include "node/results/import/sheets/headings.h"
#include "node/results/import/sheets/layout_state.h"
#include "node/results/import/sheets/times.h"
#include "node/results/import/specimen.h"
#include "proto/patient/person.h"

enum {
    CODE_SHOWN_BYTES = 16, /* A longer "code" is not shown, because it may be patient data. */
    TIME_CELLS_MAX = 8
};

/* ---- cells ---- */

struct view
layout_date(const struct layout *l, size_t field)
{
    const bool is_apart = l->inferred != NULL && l->first[field] != SIZE_MAX;
    return is_apart ? csv_text(field, layout_cell(l, l->next[l->first[field]])) : text_view("");
}

static struct view
join(struct layout *l, struct view a, const char *between, struct view b)
{
    if (a.count == 0 || b.count == 0) {
        return a.count == 0 ? b : a;
    }
    return text_view(
        report_join(l->arena, report_text(l->arena, a), between, report_text(l->arena, b)));
}

static struct view
read_field(struct layout *l, size_t field)
{
    const bool joins =
        l->inferred == NULL && (field == COLUMN_NOTE || field == COLUMN_FINDINGS ||
                                field == COLUMN_IMPRESSION || field == FIELD_SPECIMEN_STATE);
    if (layout_field(l, l->first[field]) != field) {
        /* An inferred layout may use one column for two fields, such as order and report
         * number. */
        return layout_cell(l, l->first[field]);
    }
    struct view text = text_view("");
    EACH_COLUMN(i, l, field)
    {
        if (field == FIELD_AGE_UNIT && text_is_decimal(text) && layout_cell(l, i).count > 0) {
            text = layout_cell(l, i); /* Prefer the age unit's name to its numeric code. */
        } else if (text.count == 0 || (joins && !view_equal(text, layout_cell(l, i)))) {
            text = join(l, text, "\n", layout_cell(l, i));
        }
    }
    return text;
}

/* Return the row's flag if several columns have one.  A drug's row may repeat the flag of its
 * culture, so a rating wins there, or else the flag that stands nearest to the drug's name.  Of
 * two equally near, the one after the name counts. */
static struct view
own_flag(const struct layout *l)
{
    const struct view *f = l->fields;
    size_t drug = SIZE_MAX, least = SIZE_MAX;
    EACH_COLUMN(i, l, COLUMN_ITEM_NAME)
    {
        drug = isolate_names_drug(layout_cell(l, i)) ? i : drug;
    }
    const bool is_of_culture = f[FIELD_ORGANISM].count > 0 ||
                               text_has_any(f[COLUMN_SERVICE], vocabulary_microbiology) ||
                               text_has_any(f[COLUMN_ITEM_NAME], vocabulary_microbiology);

    struct view flag = f[COLUMN_FLAGS];
    EACH_COLUMN(i, l, COLUMN_FLAGS)
    {
        const char *meaning = profile_meaning(l->profile, COLUMN_FLAGS, layout_cell(l, i));
        if ((is_of_culture || drug != SIZE_MAX) &&
            reading_is_susceptibility(meaning != NULL ? text_view(meaning)
                                                      : layout_cell(l, i))) {
            return layout_cell(l, i);
        }
        const size_t distance = i > drug ? i - drug : drug - i;
        if (is_of_culture && drug != SIZE_MAX && layout_cell(l, i).count > 0 &&
            (distance < least || (distance == least && i > drug))) {
            flag = layout_cell(l, i);
            least = distance;
        }
    }
    return flag;
}

/* ---- codes ---- */

/* The meaning of a status word that all systems use alike, or NULL.  Letters and words such as
 * "reported" mean different things in different systems. */
static const char *
common_status(struct view text)
{
    switch (text_is_any(text, "F|insert|update") ? 'F' : status_if_certain(text)) {
    case 'F':
        return "final";
    case 'C':
        return "corrected";
    case 'P':
        return "preliminary";
    case 'R':
    case 'I':
        return "unreviewed";
    case 'D':
    case 'X':
        return "withdrawn";
    default:
        return NULL;
    }
}

/* The meaning of a code that needs no confirmation, or NULL. */
static const char *
common_meaning(size_t field, struct view text)
{
    static const char *const answers[] = {NULL, "yes", "no"};
    switch (field) {
    case COLUMN_STATUS:
    case COLUMN_ORDER_STATUS:
        return common_status(text);
    case COLUMN_SEX:
        return text_is_any(text_view(person_sex(text)), "M|F") ? person_sex(text) : "U";
    case COLUMN_IDENTIFIER_TYPE:
        return text_is_any(text, "01|RI|身份证|居民身份证") ? "RI" : NULL;
    case COLUMN_FLAGS:
        return field_find_meaning(field, reading_flag(text));
    default:
        return text_is_any(text, vocabulary_critical) || text_is(text, "保密")
                   ? "yes"
                   : answers[yes_or_no(text)];
    }
}

static void
await_code(struct layout *l, size_t field, struct view code)
{
    char shown[LAYOUT_HEADING_CHARS / 4];
    text_show(code, shown, sizeof shown);
    char subject[LAYOUT_HEADING_CHARS];
    snprintf(subject, sizeof subject, "%s:%s", field_name(field), shown);
    snprintf(l->reason, sizeof l->reason,
             _("waits until the meaning of the code '%s' in the field %s is confirmed: huren "
               "source add %s"),
             shown, field_label(field), layout_answer(l, "--means", subject, "MEANING"));
    l->row.uncovered = l->reason;
}

/* Translate a specimen code.  A number, letter or tube type tells a physician nothing, so the
 * row waits until its meaning is confirmed.  Other unknown words are kept, and are not taken
 * for blood (import/mapping.c). */
static struct view
decode_specimen(struct layout *l, struct view sent)
{
    const struct view text = spreadsheet_number(spreadsheet_text(sent));
    const struct codemap_sender sender = {
        .names = {text_view(l->profile->name), text_view(""), text_view("")}};
    const char *meaning = profile_meaning(l->profile, COLUMN_SPECIMEN, sent);
    meaning = meaning != NULL ? meaning : profile_meaning(l->profile, COLUMN_SPECIMEN, text);
    const bool is_measured =
        l->fields[COLUMN_VALUE].count > 0 || l->first[FIELD_TEST] != SIZE_MAX;
    if (meaning == NULL &&
        (!is_measured || specimen_of_text(text) != 0 ||
         (l->map != NULL && codemap_field(l->map, &sender, "SPM-4", text) != NULL))) {
        return sent;
    }
    const bool is_word = text.count > 0 && text.bytes[0] >= 0x80;
    if (meaning == NULL && is_word && !specimen_is_tube(text)) {
        meaning = report_text(l->arena, text);
    }
    if (l->seen != NULL) {
        l->seen(l->user, COLUMN_SPECIMEN, text, meaning);
    }
    if (meaning != NULL) {
        return text_view(meaning);
    }
    await_code(l, COLUMN_SPECIMEN, text.count <= CODE_SHOWN_BYTES ? text : text_view("..."));
    return sent;
}

/* Translate a code.  `key` is the code as the profile lists it. */
static struct view
decode(struct layout *l, size_t field, struct view key, struct view text)
{

    if (field == COLUMN_SPECIMEN) {
        return decode_specimen(l, text);
    }
    const char *meaning = profile_meaning(l->profile, field, key);
    if (field_meanings(field) == NULL) {
        return meaning == NULL ? text : text_view(meaning);
    }
    text = spreadsheet_number(spreadsheet_text(text)); /* The code 3 may come as 3.0. */
    meaning = meaning != NULL ? meaning : profile_meaning(l->profile, field, text);
    meaning = meaning != NULL ? meaning : common_meaning(field, text);
    if (meaning == NULL && field == COLUMN_FLAGS &&
        text_is_any(text, "阳性|阴性|弱阳性|+|POS|NEG|SDD")) {
        return text; /* A physician understands these flags without translation. */
    }
    if (l->seen != NULL) {
        l->seen(l->user, field, key, meaning);
    }
    if (meaning != NULL) {
        return text_view(meaning);
    }
    /* An unknown identifier type need not wait: the importer knows more types, and validates
     * the number. */
    if (field != COLUMN_IDENTIFIER_TYPE) {
        await_code(l, field, text.count <= CODE_SHOWN_BYTES ? key : text_view("..."));
    }
    return text;
}

/* Rank a status from 1 (final) up to withdrawn.  An unknown status gives 0. */
static size_t
gravity(struct view status)
{
    const char *const *meanings = field_meanings(COLUMN_STATUS);
    for (size_t i = 0; meanings[i] != NULL; i++) {
        if (text_is(status, meanings[i])) {
            return i + 1;
        }
    }
    return 0;
}

/* Of several status columns the least favourable counts, since "reviewed" does not undo "void".
 * Their codes are listed as HEADING:CODE, because 1 means something else in each. */
static struct view
read_status(struct layout *l)
{
    const size_t first = l->first[COLUMN_STATUS];
    const bool several = first != SIZE_MAX && l->next[first] != SIZE_MAX;
    struct view worst = text_view("");
    EACH_COLUMN(i, l, COLUMN_STATUS)
    {
        const struct view text = spreadsheet_text(layout_cell(l, i));
        /* An empty void flag says nothing, but an empty review flag may mean "not yet". */
        if (text.count == 0 && (!several || l->is_void_flag[i])) {
            continue;
        }
        const struct view key =
            l->has_several_statuses
                ? join(l, join(l, text_view(l->columns[i]->heading), "", text_view(":")), "",
                       text)
                : text;
        const struct view status = decode(l, COLUMN_STATUS, key, text);
        worst = gravity(status) >= gravity(worst) ? status : worst;
    }
    const bool unstated = worst.count == 0 && l->profile->constants[COLUMN_STATUS] == NULL;
    if (unstated && profile_has_field(l->profile, COLUMN_STATUS) &&
        (l->states_final || profile_meaning(l->profile, COLUMN_STATUS, worst) != NULL)) {
        return decode(l, COLUMN_STATUS, worst, worst);
    }
    return worst;
}

/* ---- fields that are made of several ---- */

/* Join the columns of a time that belong to one event; TIME_EVENTS stands for any. */
static struct view
read_time(struct layout *l, size_t field, enum time_event event, char room[CIVIL_CHARS_MAX])
{
    struct view cells[TIME_CELLS_MAX] = {{0}};
    size_t count = 0;
    EACH_COLUMN(i, l, field)
    {
        const bool belongs = event == TIME_EVENTS || l->columns[i]->event == event;
        if (belongs && count < TIME_CELLS_MAX && layout_cell(l, i).count > 0) {
            cells[count++] = spreadsheet_text(layout_cell(l, i));
        }
    }
    return times_join(cells, count, room);
}

static void
read_times(struct layout *l)
{
    struct view *f = l->fields;
    f[COLUMN_REPORTED_AT] = read_time(l, COLUMN_REPORTED_AT, TIME_EVENTS, l->reported);
    for (enum time_event event = TIME_COLLECTED; event < TIME_EVENTS; event++) {
        l->row.event = event;
        f[COLUMN_EXAMINED_AT] = read_time(l, COLUMN_EXAMINED_AT, event, l->examined);
        if (f[COLUMN_EXAMINED_AT].count > 0) {
            return;
        }
    }
    assert(l->row.event == TIME_REPORTED);
    f[COLUMN_EXAMINED_AT] = f[COLUMN_REPORTED_AT];
}

/* A number without the zeros that end its fraction. */
static struct view
without_padding(struct view v)
{
    if (!text_is_decimal(v) || !text_has(v, ".")) {
        return v;
    }
    while (v.bytes[v.count - 1] == '0') {
        v.count--;
    }
    v.count -= v.bytes[v.count - 1] == '.';
    return v;
}

static void
find_other_value(struct layout *l, struct view verdict)
{
    const struct view value = spreadsheet_text(l->fields[COLUMN_VALUE]);
    EACH_COLUMN(i, l, COLUMN_VALUE)
    {
        const struct view other = spreadsheet_text(layout_cell(l, i));
        const bool agrees =
            view_equal(other, value) ||
            (l->inferred == NULL && view_equal(without_padding(other), without_padding(value)));
        if (other.count > 0 && !agrees && !view_equal(other, verdict)) {
            l->row.other_value = i;
        }
    }
}

/* If two columns are both assigned to the reference interval and hold different bare numbers,
 * or only one, use them as its lower and upper limits. */
static void
split_reference(struct layout *l)
{
    const size_t first = l->first[COLUMN_REFERENCE];
    if (first == SIZE_MAX || l->next[first] == SIZE_MAX) {
        return;
    }
    const struct view a = layout_cell(l, first), b = layout_cell(l, l->next[first]);
    const bool are_limits =
        (a.count == 0 || text_is_decimal(a)) && (b.count == 0 || text_is_decimal(b));
    if (!are_limits || view_equal(a, b)) {
        return;
    }
    bool high_first = (heading_ideas(l->headings[first]) & IDEA(HIGH)) != 0;
    if (a.count > 0 && b.count > 0) {
        high_first =
            strtod(report_text(l->arena, a), NULL) > strtod(report_text(l->arena, b), NULL);
    }
    l->fields[COLUMN_REFERENCE] = text_view("");
    l->fields[COLUMN_REFERENCE_LOW] = high_first ? b : a;
    l->fields[COLUMN_REFERENCE_HIGH] = high_first ? a : b;
}

static void
complete_result(struct layout *l)
{
    struct view *f = l->fields;
    static const char *const signs[][2] = {
        {"EQ", "="}, {"LT", "<"}, {"LE", "<="}, {"GT", ">"}, {"GE", ">="}};
    struct view sign = f[FIELD_COMPARATOR];
    for (size_t i = 0; sign.count > 0 && i < sizeof signs / sizeof *signs; i++) {
        sign = text_is_nocase(sign, signs[i][0]) ? text_view(signs[i][1]) : sign;
    }
    if (text_is_decimal(f[COLUMN_VALUE]) && !text_is_any(sign, "=|＝")) {
        /* A code or a dash in that column must not turn the value into another number. */
        const bool compares = text_has_any(sign, "<|>|＜|＞|≤|≥");
        f[COLUMN_VALUE] = join(l, sign, compares ? "" : "; ", f[COLUMN_VALUE]);
    }
    split_reference(l);
}

/* If the reference interval has only one limit, prefix it with ≥ or ≤. */
static void
complete_limit(struct layout *l)
{
    struct view *f = l->fields;
    const struct view low = f[COLUMN_REFERENCE_LOW], high = f[COLUMN_REFERENCE_HIGH];
    if (high.count == 0 && text_is_decimal(low)) {
        f[COLUMN_REFERENCE_LOW] = join(l, text_view("≥"), "", low);
    }
    if (low.count == 0 && text_is_decimal(high)) {
        f[COLUMN_REFERENCE_HIGH] = join(l, text_view("≤"), "", high);
    }
}

struct view
layout_patient(const struct view *fields)
{
    const struct view document =
        view_or(fields[COLUMN_RESIDENT_CARD], fields[COLUMN_IDENTIFIER]);
    return view_or(fields[COLUMN_PATIENT_ID], document);
}

/* Derive a report number from the day and a hash of patient, time and order.  Report numbers
 * appear in logs, so the patient's number must not be legible in it. */
static struct view
derive_number(struct layout *l)
{
    static const size_t parts[] = {COLUMN_EXAMINED_AT, COLUMN_PLACER_ID, COLUMN_ACCESSION,
                                   COLUMN_SERVICE, COLUMN_SPECIMEN};
    const struct view patient = spreadsheet_text(layout_patient(l->fields));
    struct civil t = {0};
    struct hash h;
    if (patient.count == 0 || l->fields[COLUMN_EXAMINED_AT].count == 0) {
        return text_view("");
    }
    sha256(patient.bytes, patient.count, &h);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        sha256_2((struct view){h.bytes, sizeof h.bytes}, l->fields[parts[i]], &h);
    }
    const bool dated = civil_parse(l->fields[COLUMN_EXAMINED_AT], &t) == STATUS_OK;
    snprintf(l->number, sizeof l->number, "D%08d-%02x%02x%02x%02x",
             dated ? t.year * 10000 + t.month * 100 + t.day : 0, h.bytes[0], h.bytes[1],
             h.bytes[2], h.bytes[3]);
    return text_view(l->number);
}

/* Apply what the operator has confirmed to the fields of a row. */
static void
interpret(struct layout *l)
{
    struct view *f = l->fields;
    f[COLUMN_STATUS] = read_status(l);
    for (size_t field = 0; field < FIELD_TEST; field++) {
        if (f[field].count > 0 && field != COLUMN_STATUS) {
            f[field] = decode(l, field, f[field], f[field]);
        }
        if (f[field].count == 0 && l->profile->constants[field] != NULL) {
            f[field] = text_view(l->profile->constants[field]);
        }
    }
    read_times(l);
    complete_result(l);
    if (f[COLUMN_SENDER].count == 0) {
        f[COLUMN_SENDER] = text_view(l->profile->name);
    }
    if (f[COLUMN_REPORT_ID].count == 0) {
        f[COLUMN_REPORT_ID] =
            f[COLUMN_SPECIMEN_ID].count > 0 ? f[COLUMN_SPECIMEN_ID] : derive_number(l);
    }
    unread_columns_check(l);
    if (text_is(f[COLUMN_STATUS], "withdrawn") && l->vanished == NULL) {
        /* A withdrawal waits only for a missing column, because a wrong result stays published
         * meanwhile. */
        l->row.uncovered = NULL;
    }
}

const struct view *
layout_fields(struct layout *l, const struct view *cells, size_t count)
{
    const struct view none = text_view("");
    report_arena_reset(l->arena);
    l->cells = cells;
    l->count = count;
    l->row = (struct layout_row){.remark = none, .other_value = SIZE_MAX};
    for (size_t field = 0; field < FIELD_TEST; field++) {
        l->fields[field] = l->first[field] == SIZE_MAX ? none : read_field(l, field);
    }
    if (l->first[COLUMN_FLAGS] != SIZE_MAX && l->next[l->first[COLUMN_FLAGS]] != SIZE_MAX) {
        l->fields[COLUMN_FLAGS] = own_flag(l);
    }
    find_other_value(l, none);
    if (l->inferred == NULL) {
        interpret(l);
    }
    const struct view verdict =
        drug_row_read(l->labelled, cells, count < l->width ? count : l->width, l->fields);
    if (verdict.count > 0) {
        l->row.other_value = SIZE_MAX;
        find_other_value(l, verdict);
        complete_result(l);
    }
    complete_limit(l);
    return report_arena_failed(l->arena) ? NULL : l->fields;
}
