#include "node/core/decision/input.h"

#include <string.h>

#include "proto/text.h"

/* The first and the last day of the years 0 to 9999.  Days, times and half-years outside of
 * them are unknown, so that no rule overflows whatever a log holds. */
enum { DAY_MIN = -719528, DAY_MAX = 2932896, HALF_MAX = 2 * 9999 + 1 };

/* ---- single fields ------------------------------------------------------------- */

static struct hr_text
text_of(const char *text)
{
    return (struct hr_text){text, text == NULL ? 0 : strlen(text)};
}

static enum hr_value
truth_of(protobuf_c_boolean known, protobuf_c_boolean value)
{
    return !known ? HR_UNKNOWN : value ? HR_TRUE : HR_FALSE;
}

/* A value above `last` is of a later release: it counts as unknown. */
static int
choice_of(protobuf_c_boolean known, int value, int last)
{
    return known && value >= 0 && value <= last ? value : 0;
}

static struct hr_date
date_of(protobuf_c_boolean known, int32_t day)
{
    return known && day >= DAY_MIN && day <= DAY_MAX ? (struct hr_date){true, day}
                                                     : (struct hr_date){false, 0};
}

bool
policy_moment_read(const Hr__Decision__Moment *m, int64_t *second)
{
    bool is = m != NULL && m->second >= (DAY_MIN - 1) * INT64_C(86400) &&
              m->second < (DAY_MAX + 2) * INT64_C(86400);
    *second = is ? m->second : 0;
    return is;
}

static struct hr_time
time_of(const Hr__Decision__Moment *m)
{
    int64_t second;
    return policy_moment_read(m, &second) ? (struct hr_time){true, second, text_of(m->fraction)}
                                          : (struct hr_time){.known = false};
}

static bool
is_unreadable(const uint32_t *numbers, size_t count, uint32_t number)
{
    for (size_t i = 0; i < count; i++) {
        if (numbers[i] == number) {
            return true;
        }
    }
    return false;
}

/* ---- groups of fields ------------------------------------------------------------ */

static bool
read_institution(const Hr__Decision__Institution *m, struct pb_arena *memory,
                 struct hr_institution *out)
{
    if (m == NULL) {
        return true;
    }
    out->territory = text_of(m->territory);
    out->level = (enum hr_level)choice_of(m->has_level, (int)m->level, HR_LEVEL_NONE);
    out->grade = (enum hr_grade)choice_of(m->has_grade, (int)m->grade, HR_GRADE_NONE);
    out->ownership =
        (enum hr_ownership)choice_of(m->has_ownership, (int)m->ownership, HR_PRIVATE);
    out->assessed = truth_of(m->has_assessed, m->assessed);
    size_t groups = m->alliances == NULL ? 0 : m->alliances->n_all;
    size_t periods = m->listing == NULL ? 0 : m->listing->n_all;
    struct hr_alliance *a = pb_take(memory, (groups + 1) * sizeof *a);
    struct hr_period *p = pb_take(memory, (periods + 1) * sizeof *p);
    if (a == NULL || p == NULL) {
        return false;
    }
    for (size_t i = 0; i < groups; i++) {
        const Hr__Decision__Alliance *one = m->alliances->all[i];
        a[i].id = text_of(one->id);
        a[i].kind =
            (enum hr_alliance_kind)choice_of(one->has_kind, (int)one->kind, HR_COUNTY_GROUP);
    }
    bool listing_known = m->listing != NULL;
    for (size_t i = 0; i < periods; i++) {
        const Hr__Decision__Period *one = m->listing->all[i];
        p[i].status =
            (enum hr_listing_status)choice_of(one->has_status, (int)one->status, HR_RECTIFYING);
        p[i].from = date_of(one->has_from, one->from);
        p[i].to = date_of(one->has_to, one->to);
        listing_known =
            listing_known && p[i].from.known == one->has_from && p[i].to.known == one->has_to;
    }
    out->alliances_known = m->alliances != NULL;
    out->alliance_count = groups;
    out->alliances = a;
    out->listing_known = listing_known;
    out->period_count = listing_known ? periods : 0;
    out->periods = p;
    return true;
}

static bool
read_marks(const Hr__Decision__Marks *m, struct pb_arena *memory, struct hr_policy_input *out)
{
    if (m == NULL) {
        return true;
    }
    struct hr_text *marks = pb_take(memory, (m->n_all + 1) * sizeof *marks);
    if (marks == NULL) {
        return false;
    }
    for (size_t i = 0; i < m->n_all; i++) {
        marks[i] = text_of(m->all[i]);
    }
    marks[m->n_all] = (struct hr_text){NULL, 0};
    out->result.marks_known = true;
    out->result.marks = marks;
    out->result.mark_count = m->n_all + (m->n_unreadable > 0);
    return true;
}

static bool
read_result(const Hr__Decision__Result *m, struct pb_arena *memory, struct hr_policy_input *out)
{
    if (m == NULL) {
        return true;
    }
    out->result.examined_at = time_of(m->examined_at);
    out->result.status =
        (enum hr_result_status)choice_of(m->has_status, (int)m->status, HR_CANCELLED_RESULT);
    out->result.mark_note = truth_of(m->has_mark_note, m->mark_note);
    out->result.images = truth_of(m->has_images, m->images);
    out->result.method = truth_of(m->has_method, m->method);
    out->result.reference_interval = truth_of(m->has_reference_interval, m->reference_interval);
    out->result.reviewed = truth_of(m->has_reviewed, m->reviewed);
    out->result.protocol_complete = truth_of(m->has_protocol_complete, m->protocol_complete);
    out->result.critical = truth_of(m->has_critical, m->critical);
    out->result.instrument = truth_of(m->has_instrument, m->instrument);
    out->result.in_doubt = truth_of(m->has_in_doubt, m->in_doubt);
    out->result.detector_rows_known = m->has_detector_rows;
    out->result.detector_rows = m->has_detector_rows ? m->detector_rows : 0;
    out->result.side = (enum hr_side)choice_of(m->has_side, (int)m->side, HR_BOTH);
    out->result.body_site = text_of(m->body_site);
    return read_marks(m->marks, memory, out);
}

static bool
read_quality(const Hr__Decision__Quality *m, struct pb_arena *memory,
             struct hr_policy_input *out)
{
    if (m == NULL) {
        return true;
    }
    size_t rounds = m->rounds == NULL ? 0 : m->rounds->n_all;
    size_t halves = m->institution == NULL ? 0 : m->institution->n_all;
    struct hr_round *r = pb_take(memory, (rounds + 1) * sizeof *r);
    struct hr_half *h = pb_take(memory, (halves + 1) * sizeof *h);
    if (r == NULL || h == NULL) {
        return false;
    }
    bool rounds_known = m->rounds != NULL, halves_known = m->institution != NULL;
    for (size_t i = 0; i < rounds; i++) {
        const Hr__Decision__Round *one = m->rounds->all[i];
        r[i].organiser = (enum hr_organiser)choice_of(one->has_organiser, (int)one->organiser,
                                                      HR_PROVINCIAL);
        r[i].date = date_of(true, one->date);
        r[i].passed = one->passed;
        rounds_known = rounds_known && r[i].date.known;
    }
    for (size_t i = 0; i < halves; i++) {
        h[i] = (struct hr_half){m->institution->all[i]->half, m->institution->all[i]->passed};
        halves_known = halves_known && h[i].half >= 0 && h[i].half <= HALF_MAX;
    }
    out->quality.known = true;
    out->quality.rounds_known = rounds_known;
    out->quality.round_count = rounds_known ? rounds : 0;
    out->quality.rounds = r;
    out->quality.halves_known = halves_known;
    out->quality.half_count = halves_known ? halves : 0;
    out->quality.halves = h;
    out->quality.inspection_failed_year = m->inspection_failed_year;
    out->quality.inspection_failed = is_unreadable(m->unreadable, m->n_unreadable, 3)
                                         ? HR_UNKNOWN
                                     : m->has_inspection_failed_year ? HR_TRUE
                                                                     : HR_FALSE;
    return true;
}

static void
read_annex(const Hr__Decision__Annex *m, struct hr_policy_input *out)
{
    if (m != NULL) {
        out->annex.known = true;
        out->annex.listed = truth_of(m->has_listed, m->listed);
        out->annex.limit_days = m->limit_days;
        out->annex.limited = is_unreadable(m->unreadable, m->n_unreadable, 2) ? HR_UNKNOWN
                             : m->has_limit_days                              ? HR_TRUE
                                                                              : HR_FALSE;
    }
}

static void
read_order(const Hr__Decision__Order *m, struct hr_policy_input *out)
{
    if (m != NULL) {
        out->order.side = (enum hr_side)choice_of(m->has_side, (int)m->side, HR_BOTH);
        if (m->has_side ? out->order.side == HR_SIDE_NONE
                        : is_unreadable(m->unreadable, m->n_unreadable, 1)) {
            out->order.side = HR_SIDE_UNREADABLE;
        }
        out->order.site_asked =
            m->body_site != NULL || is_unreadable(m->unreadable, m->n_unreadable, 2);
        out->order.body_site = text_of(m->body_site);
        out->order.item_asked =
            m->item != NULL || is_unreadable(m->unreadable, m->n_unreadable, 3);
        out->order.item = text_of(m->item);
    }
}

static bool
read_doctor(const Hr__Decision__Doctor *m, struct pb_arena *memory, struct hr_policy_input *out)
{
    if (m == NULL) {
        return true;
    }
    struct hr_circumstance *c = pb_take(memory, (m->n_circumstances + 1) * sizeof *c);
    if (c == NULL) {
        return false;
    }
    for (size_t i = 0; i < m->n_circumstances; i++) {
        c[i].code = text_of(m->circumstances[i]->code);
        c[i].note = text_of(m->circumstances[i]->note);
    }
    out->doctor.title = (enum hr_title)choice_of(m->has_title, (int)m->title, HR_CHIEF);
    out->doctor.needs_department = m->has_needs_department && m->needs_department;
    out->doctor.circumstance_count = m->n_circumstances;
    out->doctor.circumstances = c;
    return true;
}

/* ---- the whole ------------------------------------------------------------------- */

enum status
policy_input_read(const Hr__Decision__Input *m, struct pb_arena *memory,
                  struct hr_policy_input *out)
{
    memset(out, 0, sizeof *out);
    out->at = time_of(m->at);
    out->in_force_from = date_of(m->has_in_force_from, m->in_force_from);
    out->item = text_of(m->item);
    out->encounter =
        (enum hr_encounter)choice_of(m->has_encounter, (int)m->encounter, HR_EMERGENCY);
    read_annex(m->annex, out);
    read_order(m->order, out);
    bool ok = read_institution(m->issuer, memory, &out->issuer) &&
              read_institution(m->receiver, memory, &out->receiver) &&
              read_result(m->result, memory, out) && read_quality(m->quality, memory, out) &&
              read_doctor(m->doctor, memory, out);
    return ok ? STATUS_OK : memory->trouble;
}

enum status
policy_input_decide(const struct hr_pack *pack, const struct hr_catalog *catalog,
                    const Hr__Decision__Input *m, struct hr_decision *out)
{
    struct pb_box box;
    struct hr_policy_input input;
    pb_box_init(&box);
    enum status st = policy_input_read(m, &box.arena, &input);
    if (st == STATUS_OK) {
        hr_decide(pack, catalog, &input, out);
    }
    pb_close(&box);
    return st;
}

static enum policy_reason
judged(const struct hr_decision *d)
{
    return d->repeat == HR_FREE              ? POLICY_REASON_ENOUGH
           : d->reason == HR_REASON_NONE     ? POLICY_REASON_NONE
           : d->reason == HR_REASON_REJECTED ? POLICY_REASON_REJECTED
           : d->missing_note                 ? POLICY_REASON_UNNOTED
           : d->missing_sign_off             ? POLICY_REASON_UNSIGNED
                                             : POLICY_REASON_ENOUGH;
}

enum status
policy_input_reason(const struct hr_pack *pack, const struct hr_catalog *catalog,
                    const Hr__Decision__Input *m, const struct policy_repeat *repeat,
                    enum policy_reason *out)
{
    static const struct hr_text note = {"given", 5};
    struct pb_box box;
    struct hr_policy_input input;
    struct hr_decision decision;
    pb_box_init(&box);
    struct hr_circumstance *c = pb_take(&box.arena, (repeat->count + 1) * sizeof *c);
    enum status st = c == NULL ? box.arena.trouble : policy_input_read(m, &box.arena, &input);
    if (st == STATUS_OK) {
        for (size_t i = 0; i < repeat->count; i++) {
            c[i].code = text_of(repeat->codes[i]);
            c[i].note = repeat->noted ? note : (struct hr_text){NULL, 0};
        }
        input.doctor.circumstances = c;
        input.doctor.circumstance_count = repeat->count;
        if (repeat->title != 0) {
            input.doctor.title = (enum hr_title)repeat->title;
        }
        hr_decide(pack, catalog, &input, &decision);
        *out = judged(&decision);
    }
    pb_close(&box);
    return st;
}

Hr__Decision__Moment *
policy_moment(struct hr_text text, struct pb_arena *memory)
{
    struct hr_time t = hr_time_parse(text);
    Hr__Decision__Moment *m =
        t.known ? pb_new(memory, &hr__decision__moment__descriptor) : NULL;
    if (m == NULL) {
        return NULL;
    }
    m->second = t.second;
    if (t.fraction.size > 0) { /* copied, because the zone follows the digits in the text */
        m->fraction = pb_take(memory, t.fraction.size + 1);
        if (m->fraction == NULL) {
            return NULL;
        }
        memcpy(m->fraction, t.fraction.bytes, t.fraction.size);
    }
    return m;
}

bool
policy_half_year(struct hr_text text, int32_t *half)
{
    uint32_t year;
    if (text.size != 6 || text.bytes[4] != 'H' ||
        (text.bytes[5] != '1' && text.bytes[5] != '2') ||
        !text_to_u32((struct view){(const uint8_t *)text.bytes, 4}, &year)) {
        return false;
    }
    *half = (int32_t)year * 2 + (text.bytes[5] - '1');
    return true;
}
