#include "node/exchange/lookup/answer/description.h"

#include "proto/base.h"

#include "node/exchange/lookup/later_reports.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"

enum { DAY_S = 86400 };

Hr__Answer__Critical *
description_of_day(struct lookup *l, char *institution, uint16_t examined_day)
{
    const Hr__MemberRow *member = charter_member(l->place.charter, institution);
    Hr__Answer__Critical *c = pb_new(&l->memory, &hr__answer__critical__descriptor);
    char *day = pb_take(&l->memory, CHARTER_DATE_CHARS);
    if (c == NULL || day == NULL) {
        return NULL;
    }
    charter_date((int64_t)examined_day * DAY_S, day);
    c->examined_at = day;
    c->issuer = c->issuer_name = institution;
    c->own = strcmp(institution, l->place.institution) == 0;
    if (member != NULL) {
        c->issuer_name = member->name;
        c->issuer_telephone = member->telephone;
    }
    return c;
}

Hr__Answer__Critical *
description_of_report(struct lookup *l, struct candidate *report)
{
    Hr__Answer__Critical *c = description_of_day(l, report->institution, report->brief.day);
    if (c == NULL) {
        return NULL;
    }
    c->origin = report->origin;
    c->leaf = report->leaf;
    c->critical = true;
    c->waits = report->waits_s != 0;
    return c;
}

/* Return the organism of a drug's row, the report's title for another row of a culture, or "".
 * A sensitive organism or title is never returned. */
static const char *
culture_of(const struct lookup *l, const struct value *v)
{
    Hr__Item judged = HR__ITEM__INIT;
    const char *culture = "";
    const bool omits_organism = strstr(v->item->value, v->item->organism) == NULL;
    if (omits_organism && culture_is_drug(v->item)) {
        culture = judged.name = judged.value = v->item->organism;
    } else if (culture_role(v->item->code) != MICRO_NONE ||
               culture_is_finding(v->leaf->report, v->item)) {
        /* With an empty item, value_may_show judges only whether the report's title is
         * sensitive. */
        culture = v->leaf->report->service;
    }

    const struct value named = {.leaf = v->leaf, .item = &judged};
    return value_may_show(l, &named) ? culture : "";
}

/* A culture's row may be named only after its bottle or drug, so add to the name of a critical
 * one what it belongs to. */
static const char *
name_in_alarm(struct lookup *l, const struct value *v)
{
    const char *name = value_shown_name(l, v->item);
    const char *culture = v->assessed.critical ? culture_of(l, v) : "";
    if (strstr(name, culture) != NULL) {
        return name;
    }
    const size_t bytes = strlen(name) + strlen(culture) + sizeof "（）";
    char *both = pb_take(&l->memory, bytes);
    if (both == NULL) {
        return name;
    }
    snprintf(both, bytes, "%s（%s）", name, culture);
    return both;
}

Hr__Answer__Critical *
description_of_value(struct lookup *l, const struct value *v)
{
    Hr__Answer__Critical *c = description_of_report(l, &v->leaf->c);
    if (c == NULL) {
        return NULL;
    }

    const Hr__Report *report = v->leaf->report;
    const char *at = together_examined_at(&(struct result){report, v->item}, 0);
    const char *side = value_side_name(value_seen(v->item));
    if (at[0] != '\0') {
        c->examined_at = (char *)(uintptr_t)at;
    }
    if (side != NULL) {
        c->interval = (char *)(uintptr_t)side;
    }

    c->opened = true;
    c->item = v->item->code;
    c->name = (char *)(uintptr_t)name_in_alarm(l, v);
    c->value = v->item->value[0] != '\0' ? v->item->value : report->impression;
    c->unit = v->item->unit;
    c->reference = v->item->reference;
    c->report_id = report->report_id;
    c->status = (char *)(uintptr_t)value_status(v);
    c->critical = v->assessed.critical;
    c->unclear = v->assessed.unclear;
    c->in_doubt = lookup_is_in_doubt(v->leaf, v->item);
    c->n_later_reports = later_reports_list(l, v->leaf, v->item, &c->later_reports);
    return c;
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
