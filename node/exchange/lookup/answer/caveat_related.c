/* lookup/answer/caveat_related.c: the caveats of a result beside a related test's critical
 * value. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_parts.h"
#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/cautions.h"
#include "node/results/clinical/unit_text.h"
#include "proto/civil.h"

/* Return whether the critical value `c` is a reason not to rely on `r`.  An unread report
 * counts as related, because only its day is known and not which value is critical. */
static bool
critical_value_concerns(const Hr__Answer__Critical *c, const Hr__Answer__Result *r)
{
    struct civil t;
    if (caution_endangers(c->item, r->item)) {
        return true;
    }
    if (c->opened && !items_are_related(c->item, r->item)) {
        return false;
    }
    if (civil_parse_rfc3339(text_view(c->examined_at), &t) == STATUS_OK) {
        return civil_unix_ms(&t, CIVIL_CHINA_MIN) >= r->examined_ms;
    }
    return strncmp(c->examined_at, r->row->report->examined_at, strlen("2026-12-31")) >= 0;
}

/* Return whether `other` is a valid critical value that was not rechecked and concerns `r`.
 * Unless caution_endangers holds, it must be of a related test, at least as new as `r`, and not
 * covered by another warning about `r`. */
static bool
is_unmentioned_critical(const Hr__Answer__Lookup *a, const Hr__Answer__Result *other,
                        const Hr__Answer__Result *r)
{
    if (other->row == NULL || !other->row->critical || other->paper || caveat_is_void(other) ||
        other->row->place == HR__ANSWER__ROW__PLACE__reported_earlier) {
        return false;
    }
    if (caution_endangers(other->item, r->item)) {
        return !caveat_is_rechecked(a, other);
    }
    if (other->examined_ms < r->examined_ms || strcmp(other->item, r->item) == 0 ||
        !items_are_related(other->item, r->item)) {
        return false;
    }
    const bool is_beside = other->examined_ms == r->examined_ms &&
                           (r->row->abnormal || r->row->related_abnormal[0] != '\0');
    return !is_beside && !caveat_may_follow(other, r) && !caveat_is_rechecked(a, other);
}

static void
add_related_critical(struct caveat_list *list, const Hr__Answer__Critical *c)
{
    struct caveat *added;
    if (c->opened) {
        added = caveat_add(
            list, CAVEAT_KIND_related_critical,
            c->unclear
                ? _("A RELATED TEST is NOT PLAINLY NEGATIVE: %s %s%s%s, examined %s at %s%s")
                : _("A RELATED TEST has a CRITICAL VALUE: %s %s%s%s, examined %s at %s%s"),
            c->name, c->value, unit_gap(c->unit), unit_text(c->unit),
            alerts_time(c->examined_at, (char[ALERT_TIME_CHARS]){0}), c->issuer_name,
            c->in_doubt ? _("; its patient or value is in doubt") : "");
    } else {
        added = caveat_add(list, CAVEAT_KIND_related_critical,
                           _("A report of %s at %s has a CRITICAL VALUE or an unclear result, "
                             "and could not be read; "
                             "ask there"),
                           c->examined_at, c->issuer_name);
    }
    added->quoted = (struct quoted_value){c->origin, c->item, c->leaf};
}

void
caveat_add_related(struct caveat_list *list, const Hr__Answer__Lookup *a,
                   const Hr__Answer__Result *r)
{
    if (r->row == NULL || r->older || r->own || r->row->critical || a->all) {
        return;
    }

    for (size_t i = 0; i < a->n_unresolved; i++) {
        if (critical_value_concerns(a->unresolved[i], r)) {
            add_related_critical(list, a->unresolved[i]);
            return;
        }
    }

    for (size_t i = 0; i < a->n_results; i++) {
        const Hr__Answer__Result *o = a->results[i];
        if (is_unmentioned_critical(a, o, r)) {
            const Hr__Item *item = o->row->report->items[0];
            add_related_critical(
                list, &(Hr__Answer__Critical){.opened = true,
                                              .unclear = o->row->unclear,
                                              .origin = o->origin,
                                              .leaf = o->leaf,
                                              .item = o->item,
                                              .name = item->name,
                                              .value = item->value,
                                              .unit = item->unit,
                                              .examined_at = o->row->report->examined_at,
                                              .issuer_name = o->issuer_name,
                                              .in_doubt = o->identity_in_doubt[0] != '\0'});
            return;
        }
    }
}
