/* import/imaging.c: see imaging.h. */
#include "node/results/import/imaging.h"

#include <stdio.h>
#include <string.h>

#include "node/core/table/spreadsheet.h"
#include "node/results/import/again.h"
#include "node/results/import/link.h"
#include "node/results/import/sheets/csv.h"
#include "proto/civil.h"
#include "proto/text.h"
#include "proto/words.h"

enum { ROWS_MAX = 1024, FIELDS_MAX = 64, CHINA_OFFSET_MIN = 480 };

/* 1 yes, 2 no, 0 neither. */
static uint32_t
answer_of(struct view v)
{
    return text_is_any(v, "可调阅|完整|齐全|已审核|审核|available|complete|reviewed") ? 1
           : text_is_any(v,
                         "不可以|不可调阅|不能调阅|不完整|不齐全|未审核|incomplete|unavailable")
               ? 2
               : yes_or_no(v);
}

/* ---- detector rows ---- */

/* Does a unit of rows stand here?  Slices (层) are none: 32 rows may give 64 slices. */
static bool
is_rows_unit(struct view v)
{
    while (v.count > 0 && (v.bytes[0] == ' ' || v.bytes[0] == '-')) {
        v = view_from(v, 1);
    }
    return text_begins_any(v, "排|row|detector row|detector-row") > 0;
}

/* The rows that a text as "64排128层" or "64-row CT" states; 0: none. */
static uint32_t
rows_in(struct view v)
{
    for (size_t i = 0; i < v.count;) {
        size_t n = 0;
        uint32_t rows = 0;
        while (i + n < v.count && v.bytes[i + n] >= '0' && v.bytes[i + n] <= '9') {
            n++;
        }
        if (n > 0 && text_to_u32((struct view){v.bytes + i, n}, &rows) && rows > 0 &&
            rows <= ROWS_MAX && is_rows_unit((struct view){v.bytes + i + n, v.count - i - n})) {
            return rows;
        }
        i += n > 0 ? n : 1;
    }
    return 0;
}

/* ---- what the source states ---- */

static void
set_device(struct import_run *r, Hr__Report *report, struct view device)
{
    char *text = report_text(r->arena, device);
    for (size_t i = 0; i < report->n_items; i++) {
        if (report->items[i]->device[0] == '\0') {
            report->items[i]->device = text;
        }
    }
}

void
imaging_take(struct import_run *r, struct place at, struct draft *d, enum imaging_fact fact,
             struct view value)
{
    Hr__Report *report = d->report;
    uint32_t *const answers[] = {[IMAGING_IMAGES] = &report->images,
                                 [IMAGING_PROTOCOL] = &report->protocol_complete,
                                 [IMAGING_REVIEWED] = &report->reviewed};
    uint32_t number = 0;
    value = text_trim(value);
    if (value.count == 0) {
        return;
    }
    if (fact == IMAGING_DEVICE) {
        set_device(r, report, value);
        return;
    }
    if (fact == IMAGING_ROWS) {
        number = rows_in(value);
        if (number == 0 &&
            (!text_to_u32(spreadsheet_number(value), &number) || number > ROWS_MAX)) {
            number = 0;
        }
        if (number != 0 && (report->detector_rows == 0 || number < report->detector_rows)) {
            report->detector_rows = number;
        }
    } else {
        bool link = fact == IMAGING_IMAGES && link_is_written(value);
        if (link && !link_take(r, at, d, value)) {
            return; /* nothing is said of the images but that the hospital itself has them */
        }
        number = link ? 1 : answer_of(value);
        *answers[fact] = number > *answers[fact] ? number : *answers[fact]; /* no is 2 */
    }
    if (number == 0) {
        char line[80];
        d->doubtful |= fact == IMAGING_ROWS ? 0 : 1u << fact; /* slices do not state rows */
        snprintf(line, sizeof line, _("says nothing of %s that can be read"),
                 imaging_fact_name(fact));
        import_warn(r, at, line, value.count < 40 ? value : text_view(""));
    }
}

bool
imaging_take_observation(struct message *m, struct draft *d, const struct hl7_segment *obx,
                         const struct observation *o)
{
    const char *link = link_of_observation(m, o);
    if (link != NULL) {
        imaging_take(m->run, message_place(obx, 5), d, IMAGING_IMAGES, text_view(link));
        return true;
    }
    struct view name = o->name.count > 0 ? o->name : o->code;
    static const enum csv_column columns[] = {[IMAGING_IMAGES] = COLUMN_IMAGES,
                                              [IMAGING_PROTOCOL] = COLUMN_PROTOCOL,
                                              [IMAGING_REVIEWED] = COLUMN_REVIEWED,
                                              [IMAGING_ROWS] = COLUMN_DETECTOR_ROWS,
                                              [IMAGING_DEVICE] = COLUMN_DEVICE};
    const char *meaning = codemap_field(m->run->o->map, &m->run->sender, "OBX-3", o->code);
    enum imaging_fact fact =
        meaning == NULL ? IMAGING_FACT_COUNT : imaging_fact_of(text_view(meaning));
    for (int i = 0; i < IMAGING_FACT_COUNT && fact == IMAGING_FACT_COUNT; i++) {
        if (columns_is(&csv_wanted, columns[i], name)) {
            fact = (enum imaging_fact)i;
        }
    }
    fact = fact == IMAGING_FACT_COUNT && columns_is(&csv_wanted, COLUMN_LINK, name)
               ? IMAGING_IMAGES
               : fact;
    bool code = columns_is(&csv_wanted, COLUMN_LINK_CODE, name), doubtful = false;
    if (fact == IMAGING_FACT_COUNT && !code &&
        !columns_is(&csv_wanted, COLUMN_IMAGES_UNTIL, name)) {
        return false;
    }
    struct view value = text_view(observation_value(m, o, " ", &doubtful));
    if (fact != IMAGING_FACT_COUNT) {
        imaging_take(m->run, message_place(obx, 5), d, fact, value);
    } else if (code) {
        link_take_code(m->run, d, value);
    } else {
        imaging_take_until(m->run, message_place(obx, 5), d, value);
    }
    return true;
}

void
imaging_take_segments(struct message *m, struct draft *d, uint32_t from, uint32_t to)
{
    char field[16];
    for (uint32_t i = from; i < to; i++) {
        const struct hl7_segment *s = &m->segments[i];
        for (uint32_t n = 1; s->name[0] == 'Z' && n <= FIELDS_MAX; n++) {
            snprintf(field, sizeof field, "%s-%u", s->name, (unsigned)n);
            const char *meaning =
                codemap_field(m->run->o->map, &m->run->sender, field, text_view(""));
            enum imaging_fact fact =
                meaning == NULL ? IMAGING_FACT_COUNT : imaging_fact_of(text_view(meaning));
            if (fact != IMAGING_FACT_COUNT) {
                imaging_take(m->run, message_place(s, n), d, fact,
                             text_view(message_value(m, s, n, 1)));
            }
        }
    }
}

void
imaging_take_order(struct message *m, struct draft *d, const struct hl7_segment *s)
{
    for (uint32_t n = 1; s != NULL && n <= FIELDS_MAX; n++) {
        struct view value = text_view(message_value(m, s, n, 1));
        if (text_begins(value, "http://") || text_begins(value, "https://")) {
            imaging_take(m->run, message_place(s, n), d, IMAGING_IMAGES, value);
        }
    }
}

void
imaging_take_until(struct import_run *r, struct place at, struct draft *d, struct view value)
{
    struct civil t;
    char day[CIVIL_CHARS_MAX];
    if (text_trim(value).count == 0) {
        return;
    }
    if (spreadsheet_time(text_trim(value), text_view(""), &t) != NULL ||
        t.precision < CIVIL_DAY) {
        import_warn(r, at, _("is not a valid expiry date for images"), value);
        return;
    }
    t.precision = CIVIL_DAY;
    civil_format(&t, day);
    d->report->images_until = report_text(r->arena, text_view(day));
}

/* ---- what follows from it ---- */

static bool
is_issued(const Hr__Report *r)
{
    return strcmp(r->status, "final") == 0 || strcmp(r->status, "corrected") == 0;
}

/* A reviewer who is not the author shows that the report was reviewed.  If both are one person,
 * the report shows nothing: the hospital may declare a review, because some physicians are
 * authorized to issue alone. */
static void
conclude(Hr__Report *r)
{
    if (r->reviewed == 0 && is_issued(r) && r->reviewer[0] != '\0' &&
        strcmp(r->reviewer, r->author) != 0) {
        r->reviewed = 1;
    }
    for (size_t i = 0; r->detector_rows == 0 && i < r->n_items; i++) {
        r->detector_rows = rows_in(text_view(r->items[i]->device));
    }
}

/* ---- the hospital's declaration ---- */

/* The entry of the device that the report names, else that of all other devices. */
static const struct config_imaging *
find_entry(const struct import_options *o, const Hr__Report *r, const char *modality)
{
    const struct config_imaging *others = NULL;
    for (size_t i = 0; i < o->imaging_count; i++) {
        const struct config_imaging *c = &o->imaging[i];
        if (strcmp(c->modality, modality) != 0) {
            continue;
        }
        others = c->device[0] == '\0' ? c : others;
        for (size_t k = 0; c->device[0] != '\0' && k < r->n_items; k++) {
            if (text_is_nocase(text_trim(text_view(r->items[k]->device)), c->device)) {
                return c;
            }
        }
    }
    return others;
}

static void
add_declared(struct import_run *r, Hr__Report *report, enum imaging_fact fact)
{
    if (report->declared == NULL) {
        report->declared = report_alloc(r->arena, IMAGING_FACT_COUNT * sizeof(char *));
    }
    if (report->declared != NULL && report->n_declared < IMAGING_FACT_COUNT) {
        report->declared[report->n_declared++] =
            report_text(r->arena, text_view(imaging_fact_name(fact)));
    }
}

/* The last civil day (UTC+8) on which images are kept on line; "" when the day of the
 * examination is not known. */
static char *
last_day(struct import_run *r, const Hr__Report *report, uint32_t days)
{
    const int64_t day_ms = INT64_C(86400) * 1000;
    struct civil t;
    char text[CIVIL_CHARS_MAX];
    if (civil_parse_rfc3339(text_view(report->examined_at), &t) != STATUS_OK ||
        t.precision < CIVIL_DAY) {
        return report_text(r->arena, text_view(""));
    }
    int64_t ms = civil_unix_ms(&t, CHINA_OFFSET_MIN) + (int64_t)CHINA_OFFSET_MIN * 60 * 1000;
    int64_t day = (ms - (ms % day_ms + day_ms) % day_ms) / day_ms;
    t = civil_from_days((int32_t)day + (int32_t)days);
    civil_format(&t, text);
    return report_text(r->arena, text_view(text));
}

/* Put the declared model before the name that the source gives: "Revolution CT (CT01)". */
static void
declare_model(struct import_run *r, Hr__Report *report, const struct config_imaging *c)
{
    bool named = false;
    for (size_t i = 0; i < report->n_items; i++) {
        named = named || report->items[i]->device[0] != '\0';
    }
    if (c->model[0] == '\0' || (named && c->device[0] == '\0')) {
        return; /* the entry may be about another device than the report names */
    }
    char text[2 * CONFIG_TEXT_CHARS_MAX + 4];
    snprintf(text, sizeof text, named ? "%s (%s)" : "%s", c->model, c->device);
    char *model = report_text(r->arena, text_view(text));
    for (size_t i = 0; i < report->n_items; i++) {
        report->items[i]->device = model;
    }
    add_declared(r, report, IMAGING_DEVICE);
}

static void
declare_answer(struct import_run *r, struct draft *d, enum imaging_fact fact, uint32_t declared,
               uint32_t *to)
{
    if (*to == 0 && declared != 0 && (d->doubtful >> fact & 1) == 0) {
        *to = declared;
        add_declared(r, d->report, fact);
    }
}

static void
declare(struct import_run *r, struct draft *d)
{
    Hr__Report *report = d->report;
    char modality[IMAGING_MODALITY_CHARS];
    imaging_modality_of(report, modality);
    /* The host declares its own devices, and not those of its clinics. */
    const bool may_be_declared = modality[0] != '\0' && r->issuer.clinic == NULL;
    const struct config_imaging *c =
        may_be_declared ? find_entry(r->o, report, modality) : NULL;
    if (c == NULL) {
        return;
    }
    if ((report->images == 0 || report->link[0] != '\0') && c->images == 1 &&
        c->images_days != 0 && report->images_until[0] == '\0') {
        report->images_until = last_day(r, report, c->images_days);
    }
    if (c->images_days == 0 || report->images_until[0] != '\0') {
        declare_answer(r, d, IMAGING_IMAGES, c->images, &report->images);
    }
    declare_answer(r, d, IMAGING_PROTOCOL, c->protocol_complete, &report->protocol_complete);
    if (is_issued(report)) {
        declare_answer(r, d, IMAGING_REVIEWED, c->reviewed, &report->reviewed);
    }
    declare_answer(r, d, IMAGING_ROWS, c->detector_rows, &report->detector_rows);
    declare_model(r, report, c);
}

/* Return the name that the source gave to a device whose model was declared. */
static char *
stated_device(struct import_run *r, const char *declared)
{
    char end[CONFIG_TEXT_CHARS_MAX + 4];
    for (size_t i = 0; i < r->o->imaging_count; i++) {
        snprintf(end, sizeof end, " (%s)", r->o->imaging[i].device);
        if (text_ends_any(text_view(declared), end) > 0) {
            return report_text(r->arena, text_view(r->o->imaging[i].device));
        }
    }
    return report_text(r->arena, text_view(""));
}

/* Leave only what the source has stated. */
static void
undeclare(struct import_run *r, Hr__Report *report)
{
    uint32_t *const facts[] = {[IMAGING_IMAGES] = &report->images,
                               [IMAGING_PROTOCOL] = &report->protocol_complete,
                               [IMAGING_REVIEWED] = &report->reviewed,
                               [IMAGING_ROWS] = &report->detector_rows};
    for (enum imaging_fact f = IMAGING_IMAGES; f <= IMAGING_ROWS; f++) {
        *facts[f] = imaging_is_declared(report, f) ? 0 : *facts[f];
    }
    for (size_t i = 0; i < report->n_items && imaging_is_declared(report, IMAGING_DEVICE);
         i++) {
        report->items[i]->device = stated_device(r, report->items[i]->device);
    }
    report->declared = NULL;
    report->n_declared = 0;
}

void
imaging_finish(struct import_run *r, struct draft *d)
{
    Hr__Report *report = d->report;
    char modality[IMAGING_MODALITY_CHARS];
    const bool is_imaging = strcmp(report->kind, "imaging") == 0;
    if (is_imaging && r->again == NULL) {
        report->findings = link_out_of(r, d, report->findings);
        report->impression = link_out_of(r, d, report->impression);
    }
    link_finish(r, d);
    imaging_modality_of(report, modality);
    if (is_imaging && (r->again == NULL || strcmp(modality, r->again->modality) != 0)) {
        undeclare(r, report);
        conclude(report);
        imaging_limb(report);
        declare(r, d);
    }
}
