#include "node/exchange/lookup/answer/description.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/exchange/lookup/later_reports.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"

Hr__Answer__Critical *
description_of_day(struct lookup *lookup, char *institution, uint16_t examined_day)
{
    const Hr__MemberRow *member = charter_member(lookup->place.charter, institution);
    Hr__Answer__Critical *description =
        pb_new(&lookup->memory, &hr__answer__critical__descriptor);
    char *day = pb_take(&lookup->memory, CHARTER_DATE_CHARS);
    if (description == NULL || day == NULL) {
        return NULL;
    }

    charter_date((int64_t)examined_day * DAY_S, day);
    description->examined_at = day;
    description->issuer = description->issuer_name = institution;
    description->own = strcmp(institution, lookup->place.institution) == 0;
    if (member != NULL) {
        description->issuer_name = member->name;
        description->issuer_telephone = member->telephone;
    }
    return description;
}

Hr__Answer__Critical *
description_of_report(struct lookup *lookup, struct candidate *report)
{
    Hr__Answer__Critical *description =
        description_of_day(lookup, report->institution, report->brief.day);
    if (description == NULL) {
        return NULL;
    }
    description->origin = report->origin;
    description->leaf = report->leaf;
    description->critical = true;
    description->waits = report->waits_s != 0;
    return description;
}

/* Return the organism of a drug's row, the report's title for another row of a culture, or "".
 * A sensitive organism or title is never returned. */
static const char *
culture_of(const struct lookup *lookup, const struct value *value)
{
    Hr__Item judged = HR__ITEM__INIT;
    const char *culture = "";
    const bool omits_organism = strstr(value->item->value, value->item->organism) == NULL;
    if (omits_organism && culture_is_drug(value->item)) {
        culture = judged.name = judged.value = value->item->organism;
    } else if (culture_role(value->item->code) != MICRO_NONE ||
               culture_is_finding(value->leaf->report, value->item)) {
        /* With an empty item, value_may_show judges only whether the report's title is
         * sensitive. */
        culture = value->leaf->report->service;
    }

    const struct value named = {
        .leaf = value->leaf, .item = &judged, .assessed = value->assessed};
    return value_may_show(lookup, &named) ? culture : "";
}

/* A culture's row may be named only after its bottle or drug, so add to the name of a critical
 * one what it belongs to. */
static const char *
name_in_alarm(struct lookup *lookup, const struct value *value)
{
    const char *name = value_shown_name(lookup, value->item);
    const char *culture = value->assessed.critical ? culture_of(lookup, value) : "";
    if (strstr(name, culture) != NULL) {
        return name;
    }
    const size_t bytes = strlen(name) + strlen(culture) + sizeof "（）";
    char *both = pb_take(&lookup->memory, bytes);
    if (both == NULL) {
        return name;
    }
    snprintf(both, bytes, "%s（%s）", name, culture);
    return both;
}

Hr__Answer__Critical *
description_of_value(struct lookup *lookup, const struct value *value)
{
    Hr__Answer__Critical *description = description_of_report(lookup, &value->leaf->c);
    if (description == NULL) {
        return NULL;
    }

    const Hr__Report *report = value->leaf->report;
    const char *at = together_examined_at(&(struct result){report, value->item}, 0);
    const char *side = value_side_name(value_seen(value->item));
    if (at[0] != '\0') {
        description->examined_at = text_lend(at);
    }
    if (side != NULL) {
        description->interval = text_lend(side);
    }

    description->opened = true;
    description->item = value->item->code;
    description->name = text_lend(name_in_alarm(lookup, value));
    description->value =
        value->item->value[0] != '\0' ? value->item->value : report->impression;
    description->unit = value->item->unit;
    description->reference = value->item->reference;
    description->report_id = report->report_id;
    description->status = text_lend(value_status(value));
    description->critical = value->assessed.critical;
    description->unclear = value->assessed.unclear;
    description->in_doubt = lookup_is_in_doubt(value->leaf, value->item);
    description->n_later_reports =
        later_reports_list(lookup, value->leaf, value->item, &description->later_reports);
    return description;
}

bool
description_is_more_urgent(const Hr__Answer__Critical *a, const Hr__Answer__Critical *b)
{
    if (a->repeated != b->repeated) {
        return b->repeated;
    }
    if (a->critical != b->critical) {
        return a->critical;
    }
    if (a->unclear != b->unclear) {
        return b->unclear;
    }
    return strcmp(a->examined_at, b->examined_at) > 0;
}
