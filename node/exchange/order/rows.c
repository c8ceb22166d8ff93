#include "node/exchange/order/rows.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/answer/fields.h"
#include "node/exchange/order/alarms.h"
#include "node/exchange/order/other_networks.h"
#include "node/exchange/order/specimens.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"
#include "node/results/clinical/stated.h"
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
rows_same_text(const struct order_row *a, const struct order_row *b)
{
    const bool have_only_text =
        a->opened && b->opened && !a->laboratory && a->value[0] == '\0' && b->value[0] == '\0';
    return have_only_text && rows_same_report(a, b) &&
           strcmp(a->impression, b->impression) == 0 && strcmp(a->findings, b->findings) == 0;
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
row_belongs_with(const struct order_row *other, const struct order_row *row)
{
    return caveat_sequel(other->result, row->result) != SEQUEL_UNRELATED ||
           sequel_is_reading(caveat_sequel(row->result, other->result));
}

bool
rows_same_germ(const struct order_row *a, const struct order_row *b)
{
    return a->germ[0] != '\0' && strcmp(a->germ, b->germ) == 0 &&
           !stated_differently(a->specimen, b->specimen) &&
           !stated_differently(a->measured->specimen_id, b->measured->specimen_id) &&
           !stated_differently(a->measured->specimen_site, b->measured->specimen_site) &&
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
order_alarm_at(const struct order_values *values, size_t index)
{
    return index < values->alarm_count ? values->alarms[index] : NULL;
}

bool
order_is_within(const struct order_values *values, int64_t at_ms, int days)
{
    return at_ms == 0 || lookup_day(values->lookup->at) - lookup_day(at_ms / 1000) <= days;
}

bool
row_is_warned(const struct order_row *row)
{
    return offer_decide(row->causes & ~(unsigned)CAUSE_RULES)->offer < OFFER_ACCEPTABLE;
}

const struct caveat *
row_restriction(const struct order_row *row)
{
    const struct caveat *caveat = row->caveats->first;
    const bool says_all =
        caveat != NULL && caveat->kind == CAVEAT_KIND_not_opened && caveat->once;
    return says_all ? caveat : NULL;
}

bool
row_caveat_outlasts(const struct caveat *caveat)
{
    return caveat->severity == CAVEAT_CRITICAL && !caveat->only_earlier &&
           caveat->kind != CAVEAT_KIND_critical;
}

const char *
row_verdict_words(const struct order_row *row)
{
    if (row->availability == ROW_OWN && row->rules != NULL) {
        return _("of this hospital");
    }
    bool contradicts = row->verdict != HR_BARRED && row_is_warned(row);
    return row->rules == NULL || contradicts ? "" : alerts_verdict(row->rules);
}

bool
row_fact(const struct order_row *row, size_t *at, const char **label, const char **text)
{
    const struct answer_member *member;
    while ((member = answer_shown_at((*at)++)) != NULL) {
        *text = member->beside == NULL ? "" : fields_text(row->result, member);
        bool wanted = (*text)[0] != '\0';
        CAVEATS_EACH (caveat, row->caveats) {
            wanted = wanted && strstr(caveat->text, *text) == NULL;
        }
        if (wanted) {
            *label = _(member->beside);
            return true;
        }
    }
    return false;
}

/* ---- reading an answer ---- */

static void
read_time_and_side(const char *examined_at, const char *interval, struct order_row *row)
{
    struct civil civil;
    row->examined_at = examined_at;
    if (civil_parse_rfc3339(text_view(examined_at), &civil) == STATUS_OK ||
        civil_parse(text_view(examined_at), &civil) == STATUS_OK) {
        row->at_ms = civil_unix_ms(&civil, CIVIL_CHINA_MIN);
    }
    for (unsigned side = SIDE_BELOW; side <= SIDE_OUTSIDE; side++) {
        if (strcmp(interval, value_side_name((enum value_side)side)) == 0) {
            row->side = (enum value_side)side;
        }
    }
}

static void
read_report(const Hr__Answer__Result *other, struct order_row *row)
{
    static const Hr__Answer__Row no_row = HR__ANSWER__ROW__INIT;
    static const Hr__Report no_report = HR__REPORT__INIT;
    static const Hr__Item no_item = HR__ITEM__INIT;

    row->result = other;
    row->opened = other->row != NULL;
    row->details = row->opened ? other->row : &no_row;
    row->report = row->opened ? other->row->report : &no_report;
    row->measured = row->opened ? row->report->items[0] : &no_item;

    row->issuer = other->issuer;
    row->issuer_name = other->issuer_name;
    row->telephone = other->issuer_telephone;
    row->report_id = row->report->report_id;
    row->origin = other->origin;
    row->leaf = (long long)other->leaf;
    row->status = alerts_status(other);
    row->later = row->details->n_later_reports > 0 ? row->details->later_reports[0] : NULL;

    if (!row->opened && other->examined != 0) {
        charter_date(other->examined, row->day);
    }

    read_time_and_side(row->opened ? row->report->examined_at : row->day,
                       alerts_side(row->details), row);

    if (row->details->copy_of != NULL) { /* It has the time of its original. */
        row->at_ms = other->examined_ms;
    }

    row->silent = other->not_after != 0 && caveat_worst(row->caveats) < CAVEAT_CRITICAL;
    row->laboratory = strcmp(row->report->kind, "laboratory") == 0;
    row->brought = other->paper || other->brought;
    row->in_doubt = other->identity_in_doubt[0] != '\0';
    row->void_value = row->details->place == HR__ANSWER__ROW__PLACE__reported_earlier ||
                      strcmp(other->status, "cancelled") == 0;
    row->corrected = other->change == HR__ANSWER__RESULT__CHANGE__changed ||
                     (other->change != HR__ANSWER__RESULT__CHANGE__unchanged &&
                      text_is_any(text_view(row->status), "corrected|amended"));
}

static void
read_value(struct order_row *row)
{
    row->item = row->result->item;
    row->asked = row->result->asked[0] != '\0' ? row->result->asked : row->item;
    row->name = row->measured->name;
    row->value = row->measured->value;
    row->unit = row->measured->unit;
    row->reference = row->measured->reference;
    row->impression = narrative_once(row->report->impression);
    row->findings = narrative_once(row->report->findings);
    row->specimen = row->measured->specimen;
    row->moment = row->measured->moment;

    row->germ = row->measured->organism;
    const bool has_grown =
        culture_is_finding(row->report, row->measured) && clinical_is_growth(row->value);
    if (row->germ[0] == '\0' && (has_grown || culture_role(row->item) == MICRO_ORGANISM)) {
        row->germ = row->value;
    }

    row->critical = row->details->critical;
    row->unclear = row->details->unclear;

    /* A paper report raises no alarm, because it does not say which value is critical. */
    row->alarm = row->details->alarm && !row->result->paper;
    row->abnormal = row->details->abnormal || row->critical ||
                    (row->side != SIDE_UNKNOWN && row->side != SIDE_INSIDE);
    row->family_abnormal = row->details->related_abnormal[0] != '\0';
    row->in_words = row->details->in_words || row->value[0] == '\0' || row->germ[0] != '\0';
    if (!row->abnormal && !row->in_words && !row->details->unrated) {
        /* A flag can rate a value as normal even without a reference interval. */
        row->side = SIDE_INSIDE;
    }
    row->partial = strcmp(row->result->answers, hr_answer_name(HR_ANSWERS_PART)) == 0;
}

static void
read_decision(struct order_row *row)
{
    row->decision = "";
    if (row->verdicts->count == 0) {
        return;
    }
    row->decision = row->result->decisions[0]->entry;
    row->pack = row->verdicts->packs[0];
    row->rules = row->verdicts->decisions;
    row->verdict = row->rules->shown;
    row->unlisted = row->rules->checks[HR_ITEM_LISTED] == HR_FALSE;
    row->age = row->rules->checks[HR_WINDOW] == HR_FALSE ? ROW_PAST_REGULATION : ROW_FRESH;
    row->needs_reason = row->rules->repeat != HR_FREE;
    row->needs_signature = row_has_duty(row, false, "sign_off");
    row->needs_explanation = row_has_duty(row, false, "inform_");
}

enum assistance
row_assistance(const struct order_row *row, bool wanted)
{
    enum assistance help = ASSISTANCE_NONE;
    for (size_t i = 0;
         row->rules != NULL && help == ASSISTANCE_NONE && i < row->verdicts->count; i++) {
        help = assistance_of(&row->verdicts->decisions[i], row->catalog_item, wanted);
    }
    return help;
}

bool
row_has_duty(const struct order_row *row, bool if_recognized, const char *name)
{
    const struct hr_duty *duties[ROW_DUTIES_MAX];
    for (size_t i = row_duties(row, if_recognized, duties); i-- > 0;) {
        if (text_begins(rule_view(duties[i]->name), name)) {
            return true;
        }
    }
    return false;
}

size_t
row_duties(const struct order_row *row, bool if_recognized,
           const struct hr_duty *out[ROW_DUTIES_MAX])
{
    const struct hr_decision *all[LOOKUP_PACKS_MAX] = {NULL};
    for (size_t i = 0; i < row->verdicts->count; i++) {
        all[i] = &row->verdicts->decisions[i];
    }
    return hr_unite(all, row->verdicts->count, if_recognized, out, ROW_DUTIES_MAX);
}

static enum row_availability
availability_of(const struct order_row *row)
{
    if (row->result->own) {
        return ROW_OWN;
    }
    if (row->details->place == HR__ANSWER__ROW__PLACE__reported_earlier ||
        (row->rules == NULL && row->result->older)) {
        return ROW_OLDER;
    }
    /* A recalled result keeps the verdict that it had when its test was chosen for a repeat. */
    if (row->rules == NULL || !row->opened || other_networks_have_recalled(row->caveats) ||
        (row->result->paper && row->result->recalled != NULL)) {
        return ROW_UNREAD;
    }
    return row->verdict == HR_BARRED ? ROW_BARRED : ROW_OPEN;
}

unsigned
row_cause_of(const struct caveat *caveat)
{
    static const unsigned own_cause[CAVEAT_KIND_COUNT] = {
        [CAVEAT_KIND_critical] = CAUSE_CRITICAL,
        [CAVEAT_KIND_groups_differ] = CAUSE_GROUPS_DIFFER,
        [CAVEAT_KIND_newer_assay] = CAUSE_NEWER,
        [CAVEAT_KIND_changed] = CAUSE_CHANGED,
        [CAVEAT_KIND_too_old] = CAUSE_TOO_OLD,
        [CAVEAT_KIND_related_abnormal] = CAUSE_RELATED};
    if (caveat->network != NULL) {
        return CAUSE_NEWER;
    }
    if (caveat->newer != NULL) {
        return caveat->newer->row != NULL ? CAUSE_NEWER : CAUSE_UNREAD;
    }
    if (own_cause[caveat->kind] != CAUSE_NONE) {
        return own_cause[caveat->kind];
    }
    return caveat->against ? CAUSE_WARNING : CAUSE_NONE;
}

static void
find_causes(struct order_row *row)
{
    const struct {
        bool holds;
        enum cause cause;
    } facts[] = {{row->age == ROW_PAST_REGULATION, CAUSE_TOO_OLD},
                 {row->critical, CAUSE_CRITICAL},
                 {!row->result->preselected, CAUSE_RULES},
                 {row->details->failure != NULL, CAUSE_FAILURE},
                 {row->in_words, CAUSE_IN_WORDS},
                 {row->abnormal, CAUSE_ABNORMAL},
                 {row->details->unrated, CAUSE_UNRATED},
                 {row->details->needs_judgement, CAUSE_JUDGEMENT}};
    for (size_t i = 0; i < sizeof facts / sizeof *facts; i++) {
        if (facts[i].holds) {
            row->causes |= facts[i].cause;
        }
    }

    CAVEATS_EACH (caveat, row->caveats) {
        row->causes |= row_cause_of(caveat);
    }

    row->succession = row->caveats->superseded ? ROW_SUPERSEDED : ROW_LATEST;
    if (row->age == ROW_FRESH && (row->causes & CAUSE_TOO_OLD) != 0) {
        row->age = ROW_PAST_ADVICE;
    }
}

static void
read_outcome(const struct order_choice *choice, struct order_row *row)
{
    row->reason = (struct repeat_reason){"", "", "", "", ""};
    row->recorded_as = row->decision;
    if (choice_is_sent(choice)) {
        row->outcome = ROW_WAITING;
    } else if (choice->state != CHOICE_OPEN) {
        row->outcome = choice->state == CHOICE_ACCEPTED ? ROW_ACCEPTED : ROW_REPEATED;
        row->recorded_as = choice_logged_as(choice);
        row->reason = choice->record.reason;
        row->assisted = choice->record.assisted;
        row->decided_alone = choice->record.alone;
        row->carried = choice->record.carried;
    }
}

static void
read_row(const Hr__Answer__Result *other, const struct lookup_again *verdicts,
         const struct order_choices *choices, struct order_row *row)
{
    row->verdicts = verdicts;
    row->caveats = &verdicts->caveats;
    read_report(other, row);
    read_value(row);
    read_decision(row);
    row->availability = availability_of(row);
    find_causes(row);
    read_outcome(choices_find(choices, row->decision), row);
}

static enum row_source
source_of(const Hr__Answer__Lookup *answer, bool is_own)
{
    if (!is_own) {
        return ROW_OF_OTHER;
    }
    return answer->inpatient ? ROW_OF_WARD : ROW_OF_HOSPITAL;
}

static void
read_values_outside_order(const Hr__Answer__Lookup *answer, Hr__Answer__Critical *const *list,
                          struct order_rows rows)
{
    static const Hr__Answer__Result no_result = HR__ANSWER__RESULT__INIT;
    static const struct lookup_again no_verdicts;
    for (size_t i = 0; i < rows.count; i++) {
        const Hr__Answer__Critical *value = list[i];
        struct order_row *row = &rows.at[i];
        read_row(&no_result, &no_verdicts, &(struct order_choices){0}, row);
        read_time_and_side(value->examined_at, value->interval, row);
        row->item = row->asked = value->item;
        row->name = value->name;
        row->value = value->value;
        row->unit = value->unit;
        row->reference = value->reference;
        row->status = value->status;
        row->issuer = value->issuer;
        row->issuer_name = value->issuer_name;
        row->telephone = value->issuer_telephone;
        row->report_id = value->report_id;
        row->origin = value->origin;
        row->leaf = (long long)value->leaf;
        row->opened = value->opened;
        row->in_doubt = value->in_doubt;
        row->critical = value->critical;
        row->unclear = value->unclear;
        row->source = source_of(answer, value->own);
        row->later = value->n_later_reports > 0 ? value->later_reports[0] : NULL;
        row->abnormal = true;
    }
}

enum status
order_values_read(struct order_answer *answer, const struct order_choices *choices,
                  struct order_values *out)
{
    const Hr__Answer__Lookup *lookup = answer->told.answer;
    struct order_row *rows =
        xcalloc(lookup->n_results + lookup->n_critical_values + lookup->n_other_abnormal +
                    lookup->n_unresolved + lookup->n_examinations + 1,
                sizeof *rows);
    *out = (struct order_values){.source = order_answer_hold(answer),
                                 .choices = choices_copy(choices),
                                 .lookup = lookup,
                                 .caveats = &answer->told.caveats,
                                 .reported_name = "",
                                 .results = {rows, 0}};

    /* If the arena ran out, a caveat that was added after the look-up may be missing. */
    TRY(answer->box.arena.trouble);

    charter_time_text(lookup->at, out->at);
    out->results.count = lookup->n_results;
    for (size_t i = 0; i < lookup->n_results; i++) {
        rows[i].index = i;
        rows[i].source = source_of(lookup, lookup->results[i]->own);
        rows[i].catalog_item = policy_set_item(answer->told.policy, lookup->results[i]->item);
        read_row(lookup->results[i], &answer->told.results[i], &out->choices, &rows[i]);
        if (out->reported_name[0] == '\0' && !rows[i].in_doubt) {
            out->reported_name = lookup->results[i]->reported_name;
        }
    }

    out->critical = (struct order_rows){rows + lookup->n_results, lookup->n_critical_values};
    out->abnormal = (struct order_rows){out->critical.at + lookup->n_critical_values,
                                        lookup->n_other_abnormal};
    out->unresolved =
        (struct order_rows){out->abnormal.at + lookup->n_other_abnormal, lookup->n_unresolved};
    out->examinations =
        (struct order_rows){out->unresolved.at + lookup->n_unresolved, lookup->n_examinations};
    read_values_outside_order(lookup, lookup->unresolved, out->unresolved);
    read_values_outside_order(lookup, lookup->examinations, out->examinations);
    read_values_outside_order(lookup, lookup->critical_values, out->critical);
    read_values_outside_order(lookup, lookup->other_abnormal, out->abnormal);

    for (struct order_row *row = out->abnormal.at; row < out->examinations.at; row++) {
        ROWS_EACH (announced, out->critical) {
            row->alarm |= rows_same_value(row, announced);
        }
    }

    alarms_list(out);
    specimens_mark(out);
    return STATUS_OK;
}

void
order_values_free(struct order_values *values)
{
    order_answer_release(values->source);
    choices_free(&values->choices);
    free(values->results.at);
    free(values->alarms);
}
