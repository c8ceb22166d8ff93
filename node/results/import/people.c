/* Patients and times: identifiers, names, sex, birth dates (INTERFACES.md 1.7,
 * 1.9 and 3; DESIGN.md section 5). */
#include <stdio.h>
#include <string.h>

#include "node/core/vocabulary/own_lines.h"
#include "node/results/import/run.h"
#include "proto/civil.h"
#include "proto/patient/identifier.h"
#include "proto/patient/name.h"
#include "proto/text.h"
#include "proto/words.h"

static const char card_oid[] = "2.16.156.10011.1.3";

/* The person-wide type that a type as sent stands for, or NULL.  `*sure`: the
 * sender means exactly that, so a wrong number is worth a warning. */
static const char *
type_of(struct import_run *r, struct view type, struct view oid, bool *sure)
{
    static const char *const ours[][2] = {
        {"RI", "居民身份证|身份证|身份证号|二代身份证|身份证号码|公民身份号码|"
               "中华人民共和国居民身份证|临时身份证|临时居民身份证|居民户口簿|户口簿|户口本"},
        {"PP", "护照|普通护照|外国护照|中国护照|中华人民共和国护照"},
        {"HM", "港澳通行证|港澳居民来往内地通行证|回乡证|港澳居民来往内地通行证（非中国籍）|"
               "港澳居民来往内地通行证(非中国籍)"},
        {"TW", "台湾通行证|台湾居民来往大陆通行证|台湾居民来往内地通行证|台胞证"},
        {"RP",
         "港澳台居民居住证|外国人永久居留证|港澳居民居住证|台湾居民居住证|外国人永久居留身份证|"
         "中华人民共和国外国人永久居留身份证|永久居留身份证|五星卡"}};
    const char *mapped = codemap_field(r->o->map, &r->sender, "PID-3", type);
    mapped = mapped != NULL ? mapped
                            : profile_meaning(import_profile(r), COLUMN_IDENTIFIER_TYPE, type);
    *sure = true;
    for (size_t i = 0; mapped == NULL && i < sizeof ours / sizeof *ours; i++) {
        mapped = text_is_any(type, ours[i][1]) ? ours[i][0] : NULL;
    }
    if (mapped != NULL) {
        return mapped;
    }
    if (text_is(type, "NNCHN") || text_is(oid, card_oid)) {
        return "RI";
    }
    if (text_is(type, "PPN")) {
        return "PP";
    }
    *sure = false;
    if (text_is(type, "NI")) { /* a national number, perhaps of another nation */
        return "RI";
    }
    for (size_t i = 0; i < sizeof ours / sizeof ours[0]; i++) {
        if (text_is(type, ours[i][0])) {
            return ours[i][0];
        }
    }
    return NULL;
}

void
draft_identifier(struct import_run *r, struct draft *d, struct place at, struct view type,
                 struct view value, struct view oid, struct view country)
{
    char normal[IDENTIFIER_CHARS_MAX + 1];
    const char *why = NULL;
    bool sure = false, usable = false;
    value = text_trim(value);
    type = text_trim(type);
    bool repeats = value.count >= 6; /* 000000000000000000 is nobody's */
    for (size_t i = 1; i < value.count; i++) {
        repeats = repeats && value.bytes[i] == value.bytes[0];
    }
    if (value.count == 0 || repeats || is_placeholder(value)) {
        return;
    }
    const char *wide = type_of(r, type, oid, &sure);
    struct view kept_type = type, kept_value = value;
    if (wide != NULL && !identifier_is_person_wide(wide)) {
        kept_type = text_view(wide); /* the code map names a local type */
    } else if (wide != NULL) {
        wide = identifier_type_of(wide, value);
        enum status st = identifier_normalise(wide, value, country, r->o->today, normal, &why);
        usable = st == STATUS_OK;
        if (!usable && !text_is(type, "NI")) {
            d->invalid_id = why;
        }
        if (usable) {
            kept_type = text_view(wide);
            kept_value = text_view(normal);
        } else if (sure || strcmp(wide, "RI") != 0 || value.count >= 15) {
            char line[160];
            snprintf(line, sizeof line,
                     _("the identifier of type %s %s; not published under it"), wide, why);
            import_warn(r, at, line, text_view(""));
        }
    }
    for (size_t i = 0; i < d->report->patient->n_identifiers; i++) {
        const Hr__Identifier *old = d->report->patient->identifiers[i];
        if (text_is(kept_type, old->type) && text_is(kept_value, old->value)) {
            return;
        }
    }
    size_t index = d->report->patient->n_identifiers;
    if (report_add_identifier(r->arena, d->report, report_text(r->arena, kept_type),
                              report_text(r->arena, kept_value)) == NULL) {
        import_warn(r, at, _("more identifiers than a report may carry; the rest is left out"),
                    text_view(""));
        return;
    }
    d->usable[index] = usable;
}

/* Does a resident card of 18 digits have the patient's date of birth? */
static bool
has_birth_date(const Hr__Patient *p, const char *card)
{
    enum { BIRTH_AT = 6, DAY_CHARS = 8 };
    char birth[DAY_CHARS + 1];
    if (strlen(p->birth_date) != DAY_CHARS + 2) {
        return false;
    }
    (void)snprintf(birth, sizeof birth, "%.4s%.2s%.2s", p->birth_date, p->birth_date + 5,
                   p->birth_date + 8);
    return memcmp(card + BIRTH_AT, birth, DAY_CHARS) == 0;
}

void
draft_recognise_cards(struct import_run *r, struct draft *d)
{
    static char card[] = "RI";
    char normal[IDENTIFIER_CHARS_MAX + 1];
    const Hr__Patient *p = d->report->patient;
    for (size_t i = 0; i < p->n_identifiers; i++) {
        Hr__Identifier *id = p->identifiers[i];
        if (!d->usable[i] &&
            identifier_normalise("RI", text_view(id->value), text_view(""), r->o->today, normal,
                                 NULL) == STATUS_OK &&
            has_birth_date(p, normal)) {
            id->type = card;
            id->value = report_text(r->arena, text_view(normal));
            d->usable[i] = true;
        }
    }
}

/* The year in which the holder of a resident card was born; 0: the identifier is none. */
static uint32_t
year_of_card(const Hr__Identifier *id)
{
    enum { BIRTH_AT = 6, YEAR_CHARS = 4, CARD_CHARS = 18 };
    uint32_t year = 0;
    bool card = strcmp(id->type, "RI") == 0 && strlen(id->value) == CARD_CHARS;
    return card && text_to_u32((struct view){(const uint8_t *)id->value + BIRTH_AT, YEAR_CHARS},
                               &year)
               ? year
               : 0;
}

/* Nobody has two resident cards with different numbers: of several, that with the patient's
 * date of birth counts, else none. */
static void
drop_cards_of_others(struct draft *d)
{
    const Hr__Patient *p = d->report->patient;
    size_t cards = 0, own = 0;
    for (size_t i = 0; i < p->n_identifiers; i++) {
        bool card = d->usable[i] && year_of_card(p->identifiers[i]) != 0;
        cards += card;
        own += card && has_birth_date(p, p->identifiers[i]->value);
    }
    for (size_t i = 0; cards > 1 && i < p->n_identifiers; i++) {
        if (d->usable[i] && year_of_card(p->identifiers[i]) != 0 &&
            (own != 1 || !has_birth_date(p, p->identifiers[i]->value))) {
            d->usable[i] = false;
            d->of_several = own != 1;
        }
    }
}

/* A system that counts seconds stores an unknown birth date as 1970-01-01. */
static void
drop_placeholder_birth(Hr__Patient *p)
{
    static char none[] = "";
    for (size_t i = 0; i < p->n_identifiers && strcmp(p->birth_date, "1970-01-01") == 0; i++) {
        if (year_of_card(p->identifiers[i]) != 0 &&
            !has_birth_date(p, p->identifiers[i]->value)) {
            p->birth_date = none;
        }
    }
}

/* Analysers send the age as an observation. */
static struct stated_age
observed_age(const struct draft *d)
{
    for (size_t i = 0; i < d->report->n_items; i++) {
        const Hr__Item *item = d->report->items[i];
        if (stated_age_is_named(text_view(item->name)) ||
            text_is_any(text_view(item->local_code), "30525-0|21612-7")) {
            return stated_age_read(text_view(item->value), text_view(item->unit));
        }
    }
    return (struct stated_age){0};
}

void
draft_drop_relatives(struct draft *d)
{
    enum {
        YEAR_CHARS = 4,
        FIRST_YEAR = 1905 /* some systems write an earlier one for "no date" */
    };
    const Hr__Report *report = d->report;
    const Hr__Patient *p = report->patient;
    bool named = name_is_child(p->name);
    uint32_t born = 0, examined = 0;
    d->age = d->age.known ? d->age : observed_age(d);
    drop_cards_of_others(d);
    drop_placeholder_birth(report->patient);
    (void)text_to_u32(
        (struct view){(const uint8_t *)p->birth_date, strnlen(p->birth_date, YEAR_CHARS)},
        &born);
    (void)text_to_u32((struct view){(const uint8_t *)report->examined_at,
                                    strnlen(report->examined_at, YEAR_CHARS)},
                      &examined);
    for (size_t i = 0; i < p->n_identifiers; i++) {
        const Hr__Identifier *id = p->identifiers[i];
        const uint32_t holder = year_of_card(id);
        const enum age_fit fit =
            stated_age_fit(d->age, id->type, id->value, p->birth_date, report->examined_at);
        const bool may_be_parent = holder != 0 && examined >= holder + RELATIVE_YEARS;
        const bool of_another_age = born >= holder + RELATIVE_YEARS ||
                                    (born >= FIRST_YEAR && holder >= born + RELATIVE_YEARS) ||
                                    ((named || d->ward == WARD_NEONATAL) && may_be_parent) ||
                                    fit == AGE_CONTRADICTS;
        /* A child without a name of its own has no passport either. */
        if (d->usable[i] && (holder != 0 ? of_another_age : named)) {
            d->usable[i] = false;
            d->of_relative = true;
        }
        const bool is_in_doubt =
            fit == AGE_DOUBTFUL || (d->ward == WARD_PERHAPS_NEONATAL && may_be_parent);
        for (size_t k = 0; d->usable[i] && is_in_doubt && k < report->n_items; k++) {
            report->items[k]->doubtful = true;
        }
    }
    d->of_relative = d->of_relative || named;
}

char *
birth_date(struct import_run *r, struct place at, struct view v)
{
    struct civil c;
    char text[CIVIL_CHARS_MAX];
    v = text_trim(v);
    if (v.count == 0 || is_placeholder(v)) {
        return report_text(r->arena, text_view(""));
    }
    if (civil_parse(v, &c) != STATUS_OK || c.year < 1850 ||
        civil_days(c.year, c.month, c.day) > r->o->today) {
        import_warn(r, at, _("is not a valid birth date; left out"), text_view(""));
        return report_text(r->arena, text_view(""));
    }
    c.precision = c.precision > CIVIL_DAY ? CIVIL_DAY : c.precision;
    civil_format(&c, text);
    return report_text(r->arena, text_view(text));
}

static bool
is_chinese(uint32_t p)
{
    return (p >= 0x3400 && p <= 0x9FFF) || (p >= 0xF900 && p <= 0xFAFF) ||
           (p >= 0x20000 && p <= 0x3FFFF) || p == 0xB7;
}

char *
tidy_name(struct import_run *r, struct view v)
{
    v = text_trim(v);
    char *name = report_text(r->arena, v);
    struct view copy = text_view(name);
    size_t n = 0, length = 0;
    bool chinese = false, blank = false; /* the last letter kept, and what came since */
    for (size_t at = 0; at < copy.count; at += length) {
        uint32_t p = 0;
        length = text_next(copy, at, &p);
        if (p <= ' ' || p == 0x3000 || p == 0xA0) {
            blank = true;
            continue;
        }
        if (blank && !(chinese && is_chinese(p))) {
            name[n++] = ' ';
        }
        blank = false;
        chinese = is_chinese(p);
        memmove(name + n, name + at, length);
        n += length;
    }
    if (n < copy.count) {
        name[n] = '\0'; /* never the shared empty text: that has no bytes to drop */
    }
    return name;
}

static void
to_zone(struct civil *c, int32_t offset_min)
{
    enum { DAY_MIN = 24 * 60 };
    int32_t minute = c->hour * 60 + c->minute + offset_min - c->offset_min + DAY_MIN;
    struct civil day =
        civil_from_days(civil_days(c->year, c->month, c->day) + minute / DAY_MIN - 1);
    if (civil_is_date(day.year, day.month, day.day)) {
        c->year = day.year;
        c->month = day.month;
        c->day = day.day;
        c->hour = minute % DAY_MIN / 60;
        c->minute = minute % 60;
        c->offset_min = offset_min;
    }
}

bool
time_relabel(const struct import_run *r, struct civil *time, char stated[sizeof "+00:00"])
{
    const unsigned minutes = (unsigned)abs(time->offset_min);
    snprintf(stated, sizeof "+00:00", "%c%02u:%02u", time->offset_min < 0 ? '-' : '+',
             minutes / 60 % 100, minutes % 60);
    const char *zone = codemap_field(r->o->map, &r->sender, "MSH-7", text_view(stated));
    if (zone == NULL) {
        const char as_in_hl7[] = {stated[0], stated[1], stated[2], stated[4], stated[5], '\0'};
        zone = codemap_field(r->o->map, &r->sender, "MSH-7", text_view(as_in_hl7));
    }
    return zone != NULL && civil_parse_offset(text_view(zone), &time->offset_min);
}

char *
time_text(struct import_run *r, struct place at, struct view v, int32_t offset_min)
{
    struct civil c;
    char text[CIVIL_CHARS_MAX];
    v = text_trim(v);
    if (v.count == 0 || is_placeholder(v)) {
        return report_text(r->arena, text_view(""));
    }
    if (civil_parse(v, &c) != STATUS_OK || c.year < 1900) {
        import_warn(r, at, _("is not a valid time; left out"),
                    v.count < 40 ? v : text_view(""));
        return report_text(r->arena, text_view(""));
    }
    if (c.has_offset && c.offset_min != r->o->offset_min &&
        time_relabel(r, &c, r->foreign_zone)) {
        r->foreign_zone[0] = '\0';
        r->zone_known = true;
    }
    if (c.precision >= CIVIL_HOUR && !c.has_offset) {
        c.has_offset = true;
        c.offset_min = offset_min;
    }
    if (c.precision >= CIVIL_HOUR && c.offset_min == 0) { /* people read the hospital's time */
        to_zone(&c, r->o->offset_min);
    }
    civil_format(&c, text);
    return report_text(r->arena, text_view(text));
}

void
draft_name_time(struct import_run *r, struct draft *d, enum time_event event)
{
    static const unsigned facts[TIME_EVENTS] = {0, OWN_TIME_RECEIVED, OWN_TIME_ANALYSED,
                                                OWN_TIME_REQUESTED, OWN_TIME_REPORTED};
    const bool imaging = strcmp(d->report->kind, "imaging") == 0;
    if (event == TIME_COLLECTED || (imaging && event == TIME_ANALYSED)) {
        return;
    }
    d->substitute_time = true;
    char *line = own_line_with(r->arena, facts[event] | (imaging ? OWN_OF_EXAMINATION : 0), "");
    d->report->note = report_join(r->arena, line, "\n", d->report->note);
}
