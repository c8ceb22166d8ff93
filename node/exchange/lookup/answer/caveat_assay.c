/* lookup/answer/caveat_assay.c: the caveat of a result that another assay follows. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_parts.h"
#include "node/exchange/lookup/assays.h"
#include "node/results/clinical/unit.h"
#include "node/results/publish/side.h"

static bool
is_other_assay(const Hr__Answer__Assay *assay, const Hr__Answer__Result *result)
{
    if (assay->analyte[0] == '\0') {
        return assay->value != NULL && equals(assay->asked, result->asked);
    }
    if (equals(assay->value->item, result->item)) {
        return false;
    }
    const char *alternatives = item_assays(analyte_of(result));
    return text_is(analyte_of(result), assay->analyte) ||
           (alternatives != NULL && text_is_any(text_view(assay->analyte), alternatives));
}

/* No usual interval applies to a child, but that of her earlier result can rate the value. */
static bool
is_inside_interval_of(const Hr__Answer__Assay *assay, const Hr__Answer__Result *result)
{
    Hr__Item item = HR__ITEM__INIT;
    item.value = assay->value->value;
    item.unit = item_of(result)->unit;
    item.reference = item_of(result)->reference;

    const bool is_comparable =
        text_is(analyte_of(result), assay->analyte) &&
        (assay->value->unit[0] == '\0' || unit_same(assay->value->unit, item.unit));
    return is_comparable && value_seen(&item) == SIDE_INSIDE;
}

static bool
speaks_against(const Hr__Answer__Assay *assay, const Hr__Answer__Result *result)
{
    if (assay->examined_ms < result->examined_ms || !is_other_assay(assay, result)) {
        return false;
    }

    /* Two values of one time matter only if they disagree. */
    if (assay->examined_ms == result->examined_ms) {
        return assay->abnormal && !result->row->abnormal;
    }
    return assay->abnormal || result->row->critical || !is_inside_interval_of(assay, result);
}

/* Prefer an abnormal value, then one that can be shown, and then the newer one. */
static bool
says_more(const Hr__Answer__Assay *one, const Hr__Answer__Assay *other)
{
    if (one->abnormal != other->abnormal) {
        return one->abnormal;
    }
    if (one->value->opened != other->value->opened) {
        return one->value->opened;
    }
    return one->examined_ms > other->examined_ms;
}

/* Return whether a caveat already names `value`, as a related critical value or a newer row, or
 * names another assay from a second network. */
static bool
is_told(const struct caveat_list *list, const Hr__Answer__Critical *value)
{
    CAVEATS_EACH (caveat, list) {
        struct quoted_value named = caveat->quoted;
        if (caveat->newer != NULL) {
            named = (struct quoted_value){caveat->newer->origin, caveat->newer->item,
                                          caveat->newer->leaf};
        }
        const bool names_value = named.origin != NULL && named.leaf == value->leaf &&
                                 equals(named.origin, value->origin) &&
                                 equals(named.item, value->item);
        if (names_value || caveat->kind == CAVEAT_KIND_newer_assay) {
            return true;
        }
    }
    return false;
}

struct caveat *
caveat_add_newer_assay(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                       const Hr__Answer__Result *result)
{
    if (result->row == NULL || result->older || result->own || result->unjudged ||
        result->monitoring) {
        return NULL;
    }

    const Hr__Answer__Assay *found = NULL;
    for (size_t i = 0; i < answer->n_assays; i++) {
        const Hr__Answer__Assay *assay = answer->assays[i];
        if (speaks_against(assay, result) && (found == NULL || says_more(assay, found))) {
            found = assay;
        }
    }
    if (found == NULL || is_told(list, found->value)) {
        return NULL;
    }

    const Hr__Answer__Critical *value = found->value;
    if (!value->opened) {
        return caveat_add(
            list, CAVEAT_KIND_newer_assay,
            _("ANOTHER ASSAY may have a newer value in a report of %s at %s, which cannot be "
              "shown; ask there"),
            value->examined_at,
            caveat_hospital(list->memory, value->issuer_name, value->issuer_telephone));
    }
    return caveat_add(
        list, CAVEAT_KIND_newer_assay,
        found->abnormal ? _("ANOTHER ASSAY is abnormal: %s %s%s%s, examined %s at %s%s")
                        : _("ANOTHER ASSAY has a newer result: %s %s%s%s, examined %s at %s%s"),
        value->name, value->value, unit_gap(value->unit), unit_text(value->unit),
        alerts_time(value->examined_at, (char[ALERT_TIME_CHARS]){0}), value->issuer_name,
        value->in_doubt ? _("; its patient or value is in doubt") : "");
}
