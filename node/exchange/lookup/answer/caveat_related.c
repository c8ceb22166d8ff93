/* lookup/answer/caveat_related.c: the caveats of a result beside a related test's critical
 * value. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_parts.h"
#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/cautions.h"
#include "node/results/clinical/unit_text.h"
#include "proto/civil.h"

/* Return whether the critical value `critical` is a reason not to rely on `result`.  An unread
 * report counts as related, because only its day is known and not which value is critical. */
static bool
critical_value_concerns(const Hr__Answer__Critical *critical, const Hr__Answer__Result *result)
{
    struct civil civil;
    if (caution_endangers(critical->item, result->item)) {
        return true;
    }
    if (critical->opened && !items_are_related(critical->item, result->item)) {
        return false;
    }
    if (civil_parse_rfc3339(text_view(critical->examined_at), &civil) == STATUS_OK) {
        return civil_unix_ms(&civil, CIVIL_CHINA_MIN) >= result->examined_ms;
    }
    return strncmp(critical->examined_at, result->row->report->examined_at,
                   strlen("2026-12-31")) >= 0;
}

/* Return whether `other` is a valid critical value that was not rechecked and concerns
 * `result`. Unless the order rejects it or caution_endangers holds, it must be of a related
 * test, at least as new as `result`, and not covered by another warning about `result`. */
static bool
is_unmentioned_critical(const Hr__Answer__Lookup *answer, const Hr__Answer__Result *other,
                        const Hr__Answer__Result *result)
{
    if (other->row == NULL || !other->row->critical || other->paper || caveat_is_void(other) ||
        other->row->place == HR__ANSWER__ROW__PLACE__reported_earlier) {
        return false;
    }

    /* The alarm of a glucose after a meal outlasts a later fasting value. */
    const bool is_rejected_alarm =
        other->misfits && other->row->alarm && caveat_is_of_laboratory(other) &&
        other->examined_ms < result->examined_ms && equals(other->asked, result->asked);
    if (is_rejected_alarm || caution_endangers(other->item, result->item)) {
        return !caveat_is_rechecked(answer, other);
    }
    if (other->examined_ms < result->examined_ms || strcmp(other->item, result->item) == 0 ||
        !items_are_related(other->item, result->item)) {
        return false;
    }

    const bool is_beside = other->examined_ms == result->examined_ms &&
                           (result->row->abnormal || result->row->related_abnormal[0] != '\0');
    return !is_beside && !caveat_may_follow(other, result) &&
           !caveat_is_rechecked(answer, other);
}

static void
add_related_critical(struct caveat_list *list, const Hr__Answer__Critical *critical)
{
    struct caveat *added;
    if (critical->opened) {
        added = caveat_add(
            list, CAVEAT_KIND_related_critical,
            critical->unclear
                ? _("A RELATED TEST is NOT PLAINLY NEGATIVE: %s %s%s%s, examined %s at %s%s")
                : _("A RELATED TEST has a CRITICAL VALUE: %s %s%s%s, examined %s at %s%s"),
            critical->name, critical->value, unit_gap(critical->unit),
            unit_text(critical->unit),
            alerts_time(critical->examined_at, (char[ALERT_TIME_CHARS]){0}),
            critical->issuer_name,
            critical->in_doubt ? _("; its patient or value is in doubt") : "");
    } else {
        added = caveat_add(list, CAVEAT_KIND_related_critical,
                           _("A report of %s at %s has a CRITICAL VALUE or an unclear result, "
                             "and could not be read; "
                             "ask there"),
                           critical->examined_at, critical->issuer_name);
    }
    added->quoted = (struct quoted_value){critical->origin, critical->item, critical->leaf};
}

void
caveat_add_related(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                   const Hr__Answer__Result *result)
{
    if (result->row == NULL || result->older || result->own || result->row->critical ||
        answer->all) {
        return;
    }

    for (size_t i = 0; i < answer->n_unresolved; i++) {
        if (critical_value_concerns(answer->unresolved[i], result)) {
            add_related_critical(list, answer->unresolved[i]);
            return;
        }
    }

    for (size_t i = 0; i < answer->n_results; i++) {
        const Hr__Answer__Result *other = answer->results[i];
        if (is_unmentioned_critical(answer, other, result)) {
            const Hr__Item *item = other->row->report->items[0];
            add_related_critical(
                list, &(Hr__Answer__Critical){.opened = true,
                                              .unclear = other->row->unclear,
                                              .origin = other->origin,
                                              .leaf = other->leaf,
                                              .item = other->item,
                                              .name = item->name,
                                              .value = item->value,
                                              .unit = item->unit,
                                              .examined_at = other->row->report->examined_at,
                                              .issuer_name = other->issuer_name,
                                              .in_doubt = other->identity_in_doubt[0] != '\0'});
            return;
        }
    }
}
