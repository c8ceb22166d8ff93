#include "node/exchange/order/rows.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/answer/fields.h"
#include "node/exchange/order/alarms.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"
#include "node/results/publish/narrative.h"
#include "proto/civil.h"
#include "proto/memory.h"

bool
rows_same_value(const struct order_row *a, const struct order_row *b)
{
    return rows_same_report(a, b) && strcmp(a->name, b->name) == 0 &&
           strcmp(a->value, b->value) == 0;
}

bool
rows_same_draw(const struct order_row *a, const struct order_row *b)
{
    bool same_moment = a->at_ms == b->at_ms && a->opened && b->opened &&
                       a->result->paper == b->result->paper &&
                       strcmp(a->issuer, b->issuer) == 0;
    return same_moment || rows_same_report(a, b);
}

bool
row_belongs_with(const struct order_row *other, const struct order_row *r)
{
    return caveat_sequel(other->result, r->result) != SEQUEL_UNRELATED ||
           sequel_is_reading(caveat_sequel(r->result, other->result));
}

static bool
differ(const char *a, const char *b)
{
    return a[0] != '\0' && b[0] != '\0' && strcmp(a, b) != 0;
}

bool
rows_same_germ(const struct order_row *a, const struct order_row *b)
{
    return a->germ[0] != '\0' && strcmp(a->germ, b->germ) == 0 &&
           !differ(a->specimen, b->specimen) &&
           !differ(a->measured->specimen_id, b->measured->specimen_id) &&
           !differ(a->measured->specimen_site, b->measured->specimen_site) &&
           strcmp(a->issuer, b->issuer) == 0 && strcmp(a->report_id, b->report_id) == 0;
}

struct repeat_reason
repeat_reason_read(const json_t *fields)
{
    return (struct repeat_reason){json_text(fields, "code"), json_text(fields, "note"),
                                  json_text(fields, "title"), json_text(fields, "informed"),
                                  json_text(fields, "signer")};
}

const struct order_row *
order_alarm_at(const struct order_values *a, size_t i)
{
    return i < a->alarm_count ? a->alarms[i] : NULL;
}

bool
order_is_within(const struct order_values *a, int64_t at_ms, int days)
{
    return at_ms == 0 || lookup_day(a->lookup->at) - lookup_day(at_ms / 1000) <= days;
}

bool
row_is_warned(const struct order_row *r)
{
    return offer_decide(r->causes & ~(unsigned)CAUSE_RULES)->offer < OFFER_ACCEPTABLE;
}

const struct caveat *
row_restriction(const struct order_row *r)
{
    const struct caveat *c = r->caveats->first;
    const bool says_all = c != NULL && c->kind == CAVEAT_KIND_not_opened && c->once;
    return says_all ? c : NULL;
}

bool
row_caveat_outlasts(const struct caveat *c)
{
    return c->severity == CAVEAT_CRITICAL && !c->only_earlier &&
           c->kind != CAVEAT_KIND_critical;
}

const char *
row_verdict_words(const struct order_row *r)
{
    if (r->standing == ROW_OWN && r->rules != NULL) {
        return _("of this hospital");
    }
    bool contradicts = r->verdict != HR_BARRED && row_is_warned(r);
    return r->rules == NULL || contradicts ? "" : alerts_verdict(r->rules);
}

bool
row_fact(const struct order_row *r, size_t *at, const char **label, const char **text)
{
    const struct answer_member *m;
    while ((m = answer_shown_at((*at)++)) != NULL) {
        *text = m->beside == NULL ? "" : fields_text(r->result, m);
        bool wanted = (*text)[0] != '\0';
        CAVEATS_EACH (c, r->caveats) {
            wanted = wanted && strstr(c->text, *text) == NULL;
        }
        if (wanted) {
            *label = _(m->beside);
            return true;
        }
    }
    return false;
}

/* ---- reading an answer ---- */

static void
read_time_and_side(const char *examined_at, const char *interval, struct order_row *r)
{
    struct civil t;
    r->examined_at = examined_at;
    if (civil_parse_rfc3339(text_view(examined_at), &t) == STATUS_OK ||
        civil_parse(text_view(examined_at), &t) == STATUS_OK) {
        r->at_ms = civil_unix_ms(&t, CIVIL_CHINA_MIN);
    }
    for (unsigned side = SIDE_BELOW; side <= SIDE_OUTSIDE; side++) {
        if (strcmp(interval, value_side_name((enum value_side)side)) == 0) {
            r->side = (enum value_side)side;
        }
    }
}

static void
read_report(const Hr__Answer__Result *o, struct order_row *r)
{
    static const Hr__Answer__Row no_row = HR__ANSWER__ROW__INIT;
    static const Hr__Report no_report = HR__REPORT__INIT;
    static const Hr__Item no_item = HR__ITEM__INIT;

    r->result = o;
    r->opened = o->row != NULL;
    r->details = r->opened ? o->row : &no_row;
    r->report = r->opened ? o->row->report : &no_report;
    r->measured = r->opened ? r->report->items[0] : &no_item;

    r->own = o->own;
    r->issuer = o->issuer;
    r->issuer_name = o->issuer_name;
    r->telephone = o->issuer_telephone;
    r->report_id = r->report->report_id;
    r->origin = o->origin;
    r->leaf = (long long)o->leaf;
    r->status = alerts_status(o);
    r->later = r->details->n_later_reports > 0 ? r->details->later_reports[0] : NULL;

    if (!r->opened && o->examined != 0) {
        charter_date(o->examined, r->day);
    }
    read_time_and_side(r->opened ? r->report->examined_at : r->day, alerts_side(r->details), r);

    r->silent = o->not_after != 0 && caveat_worst(r->caveats) < CAVEAT_CRITICAL;
    r->laboratory = strcmp(r->report->kind, "laboratory") == 0;
    r->brought = o->paper || o->brought;
    r->in_doubt = o->identity_in_doubt[0] != '\0';
    r->void_value = r->details->place == HR__ANSWER__ROW__PLACE__reported_earlier ||
                    strcmp(o->status, "cancelled") == 0;
    r->corrected = o->change == HR__ANSWER__RESULT__CHANGE__changed ||
                   (o->change != HR__ANSWER__RESULT__CHANGE__unchanged &&
                    text_is_any(text_view(r->status), "corrected|amended"));
}

static void
read_value(struct order_row *r)
{
    r->item = r->result->item;
    r->asked = r->result->asked[0] != '\0' ? r->result->asked : r->item;
    r->name = r->measured->name;
    r->value = r->measured->value;
    r->unit = r->measured->unit;
    r->reference = r->measured->reference;
    r->impression = narrative_once(r->report->impression);
    r->findings = narrative_once(r->report->findings);
    r->specimen = r->measured->specimen;
    r->moment = r->measured->moment;

    r->germ = r->measured->organism;
    const bool has_grown =
        culture_is_finding(r->report, r->measured) && clinical_is_growth(r->value);
    if (r->germ[0] == '\0' && (has_grown || culture_role(r->item) == MICRO_ORGANISM)) {
        r->germ = r->value;
    }

    r->critical = r->details->critical;
    r->unclear = r->details->unclear;
    /* A paper report raises no alarm, because it does not say which value is critical. */
    r->alarm = r->details->alarm && !r->result->paper;
    r->abnormal = r->details->abnormal || r->critical ||
                  (r->side != SIDE_UNKNOWN && r->side != SIDE_INSIDE);
    r->family_abnormal = r->details->related_abnormal[0] != '\0';
    r->in_words = r->details->in_words || r->value[0] == '\0' || r->germ[0] != '\0';
    if (!r->abnormal && !r->in_words && !r->details->unrated) {
        /* A flag can rate a value as normal even without a reference interval. */
        r->side = SIDE_INSIDE;
    }
    r->partial = strcmp(r->result->answers, hr_answer_name(HR_ANSWERS_PART)) == 0;
}

static void
read_decision(struct order_row *r)
{
    r->decision = "";
    if (r->verdicts->count == 0) {
        return;
    }
    r->decision = r->result->decisions[0]->entry;
    r->pack = r->verdicts->packs[0];
    r->rules = r->verdicts->decisions;
    r->verdict = r->rules->shown;
    r->unlisted = r->rules->checks[HR_ITEM_LISTED] == HR_FALSE;
    r->past_regulation = r->rules->checks[HR_WINDOW] == HR_FALSE;
    r->needs_reason = r->rules->repeat != HR_FREE;
    r->needs_signature = row_has_duty(r, false, "sign_off");
    r->needs_explanation = row_has_duty(r, false, "inform_");
}

enum assistance
row_assistance(const struct order_row *r, bool wanted)
{
    enum assistance help = ASSISTANCE_NONE;
    for (size_t i = 0; r->rules != NULL && help == ASSISTANCE_NONE && i < r->verdicts->count;
         i++) {
        help = assistance_of(&r->verdicts->decisions[i], r->held, wanted);
    }
    return help;
}

bool
row_has_duty(const struct order_row *r, bool if_recognized, const char *name)
{
    const struct hr_duty *duties[ROW_DUTIES_MAX];
    for (size_t i = row_duties(r, if_recognized, duties); i-- > 0;) {
        const struct hr_text own = duties[i]->name;
        if (text_begins((struct view){(const uint8_t *)own.bytes, own.size}, name)) {
            return true;
        }
    }
    return false;
}

size_t
row_duties(const struct order_row *r, bool if_recognized,
           const struct hr_duty *out[ROW_DUTIES_MAX])
{
    const struct hr_decision *all[LOOKUP_PACKS_MAX] = {NULL};
    for (size_t i = 0; i < r->verdicts->count; i++) {
        all[i] = &r->verdicts->decisions[i];
    }
    return hr_unite(all, r->verdicts->count, if_recognized, out, ROW_DUTIES_MAX);
}

static enum row_standing
standing_of(const struct order_row *r)
{
    if (r->result->own) {
        return ROW_OWN;
    }
    if (r->details->place == HR__ANSWER__ROW__PLACE__reported_earlier ||
        (r->rules == NULL && r->result->older)) {
        return ROW_OLDER;
    }
    if (r->rules == NULL || !r->opened) {
        return ROW_UNREAD;
    }
    return r->verdict == HR_BARRED ? ROW_BARRED : ROW_OPEN;
}

unsigned
row_cause_of(const struct caveat *c)
{
    static const unsigned own_cause[CAVEAT_KIND_COUNT] = {
        [CAVEAT_KIND_critical] = CAUSE_CRITICAL,
        [CAVEAT_KIND_groups_differ] = CAUSE_GROUPS_DIFFER,
        [CAVEAT_KIND_changed] = CAUSE_CHANGED,
        [CAVEAT_KIND_too_old] = CAUSE_TOO_OLD,
        [CAVEAT_KIND_related_abnormal] = CAUSE_RELATED};
    if (c->network != NULL) {
        return CAUSE_NEWER;
    }
    if (c->newer != NULL) {
        return c->newer->row != NULL ? CAUSE_NEWER : CAUSE_UNREAD;
    }
    if (own_cause[c->kind] != CAUSE_NONE) {
        return own_cause[c->kind];
    }
    return c->against ? CAUSE_WARNING : CAUSE_NONE;
}

static void
find_causes(struct order_row *r)
{
    const struct {
        bool holds;
        enum cause cause;
    } facts[] = {{r->past_regulation, CAUSE_TOO_OLD},
                 {r->critical, CAUSE_CRITICAL},
                 {!r->result->preselected, CAUSE_RULES},
                 {r->in_words, CAUSE_IN_WORDS},
                 {r->abnormal, CAUSE_ABNORMAL},
                 {r->details->unrated, CAUSE_UNRATED},
                 {r->details->needs_judgement, CAUSE_JUDGEMENT}};
    for (size_t i = 0; i < sizeof facts / sizeof *facts; i++) {
        if (facts[i].holds) {
            r->causes |= facts[i].cause;
        }
    }
    CAVEATS_EACH (c, r->caveats) {
        r->causes |= row_cause_of(c);
    }
    r->superseded = r->caveats->superseded;
    r->too_old = (r->causes & CAUSE_TOO_OLD) != 0;
}

static void
read_outcome(const json_t *done, struct order_row *r)
{
    r->reason = repeat_reason_read(done);
    r->assisted = json_flag(done, "assisted");
    r->decided_alone = json_flag(done, "alone");
    r->carried = json_flag(done, "carried");
    r->recorded_as =
        json_has_text(done, "decision") ? json_text(done, "decision") : r->decision;
    if (json_flag(done, "waits")) {
        r->outcome = ROW_WAITING;
    } else if (done != NULL) {
        r->outcome = json_says(done, "what", "recognized") ? ROW_ACCEPTED : ROW_REPEATED;
    }
}

static void
read_row(const Hr__Answer__Result *o, const struct lookup_again *verdicts, const json_t *done,
         struct order_row *r)
{
    r->verdicts = verdicts;
    r->caveats = &verdicts->caveats;
    read_report(o, r);
    read_value(r);
    read_decision(r);
    r->standing = standing_of(r);
    find_causes(r);
    read_outcome(json_object_get(done, r->decision), r);
}

static void
read_values_outside_order(const Hr__Answer__Lookup *a, Hr__Answer__Critical *const *list,
                          struct order_rows rows)
{
    static const Hr__Answer__Result no_result = HR__ANSWER__RESULT__INIT;
    static const struct lookup_again no_verdicts;
    for (size_t i = 0; i < rows.count; i++) {
        const Hr__Answer__Critical *c = list[i];
        struct order_row *r = &rows.at[i];
        read_row(&no_result, &no_verdicts, NULL, r);
        read_time_and_side(c->examined_at, c->interval, r);
        r->item = r->asked = c->item;
        r->name = c->name;
        r->value = c->value;
        r->unit = c->unit;
        r->reference = c->reference;
        r->status = c->status;
        r->issuer = c->issuer;
        r->issuer_name = c->issuer_name;
        r->telephone = c->issuer_telephone;
        r->report_id = c->report_id;
        r->origin = c->origin;
        r->leaf = (long long)c->leaf;
        r->opened = c->opened;
        r->in_doubt = c->in_doubt;
        r->critical = c->critical;
        r->unclear = c->unclear;
        r->own = c->own;
        r->of_own_ward = a->inpatient && c->own;
        r->later = c->n_later_reports > 0 ? c->later_reports[0] : NULL;
        r->abnormal = true;
    }
}

enum status
order_values_read(struct order_answer *answer, json_t *done, struct order_values *out)
{
    const Hr__Answer__Lookup *a = answer->told.answer;
    struct order_row *rows = xcalloc(a->n_results + a->n_critical_values + a->n_other_abnormal +
                                         a->n_unresolved + a->n_examinations + 1,
                                     sizeof *rows);
    *out = (struct order_values){.source = order_answer_hold(answer),
                                 .done = json_copy(done),
                                 .lookup = a,
                                 .caveats = &answer->told.caveats,
                                 .reported_name = "",
                                 .results = {rows, 0}};
    /* If the arena ran out, a caveat that was added after the look-up may be missing. */
    TRY(answer->box.arena.trouble);

    charter_time_text(a->at, out->at);
    out->results.count = a->n_results;
    for (size_t i = 0; i < a->n_results; i++) {
        rows[i].index = i;
        rows[i].of_own_ward = a->inpatient && a->results[i]->own;
        rows[i].held = policy_set_item(answer->told.policy, a->results[i]->item);
        read_row(a->results[i], &answer->told.results[i], out->done, &rows[i]);
        if (out->reported_name[0] == '\0' && !rows[i].in_doubt) {
            out->reported_name = a->results[i]->reported_name;
        }
    }

    out->critical = (struct order_rows){rows + a->n_results, a->n_critical_values};
    out->abnormal =
        (struct order_rows){out->critical.at + a->n_critical_values, a->n_other_abnormal};
    out->unresolved =
        (struct order_rows){out->abnormal.at + a->n_other_abnormal, a->n_unresolved};
    out->examinations =
        (struct order_rows){out->unresolved.at + a->n_unresolved, a->n_examinations};
    read_values_outside_order(a, a->unresolved, out->unresolved);
    read_values_outside_order(a, a->examinations, out->examinations);
    read_values_outside_order(a, a->critical_values, out->critical);
    read_values_outside_order(a, a->other_abnormal, out->abnormal);

    for (struct order_row *r = out->abnormal.at; r < out->examinations.at; r++) {
        ROWS_EACH (announced, out->critical) {
            r->alarm |= rows_same_value(r, announced);
        }
    }
    alarms_list(out);
    return STATUS_OK;
}

void
order_values_free(struct order_values *a)
{
    order_answer_release(a->source);
    json_decref(a->done);
    free(a->results.at);
    free(a->alarms);
}
