/* lookup/answer/caveat_recall.c: the caveats of a result that was corrected or withdrawn. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_parts.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/publish/fingerprint.h"
#include "node/results/publish/part.h"

/* A contested result's new version only adds the doubt, and corrects nothing. */
static bool
is_contested(const Hr__Answer__Result *result)
{
    return result->row != NULL && part_is_contested(item_of(result));
}

/* Warn that a result changed after a physician of this hospital had relied on it. */
static void
add_recall_after_use(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                     const Hr__Answer__Result *result)
{
    const Hr__Answer__Recalled *recalled = result->recalled;
    const struct quantity_text used = quantity_text(recalled->used_value);

    /* After the correction was acknowledged, rows without a new value omit the old value, so
     * that they share one sentence.  So does a row that stands for several tests. */
    const bool is_one_test = result->item[0] != '\0' || result->n_items <= 1;
    const bool names_value = used.text[0] != '\0' &&
                             (result->row != NULL || (recalled->read_at == 0 && is_one_test));
    const char *old = names_value ? used.text : _("the earlier result");
    char when[ALERT_TIME_CHARS];
    struct caveat *found;
    alerts_moment(recalled->used_at, when);

    if (recalled->what == HR__ANSWER__RECALLED__WHAT__withdrawn) {
        found = caveat_add(
            list, CAVEAT_KIND_withdrawn_after_use,
            _("WITHDRAWN by its issuer after it was used here, on %s: %s is void%s%s"), when,
            old, recalled->misfiled[0] == '\0' ? "" : _("; "), recalled->misfiled);
    } else if (is_contested(result)) {
        found = caveat_add(list, CAVEAT_KIND_corrected_after_use,
                           _("CONTRADICTED by another value after %s was used here on %s"), old,
                           when);
    } else if (result->row != NULL && culture_is_item(result->item)) {
        found = caveat_add(list, CAVEAT_KIND_corrected_after_use,
                           _("CORRECTED after it was used here on %s: the culture has changed, "
                             "so read the report again"),
                           when);
    } else if (result->row != NULL && recalled->used_value[0] == '\0' &&
               !has_corrected_status(result)) {
        found = caveat_add(list, CAVEAT_KIND_corrected_after_use, "%s%s",
                           _("Its report was corrected: compare this value with the one that "
                             "was used here on "),
                           when);
    } else if (result->row != NULL && fingerprint_same_text(old, value_of(list, result))) {
        found = caveat_add(list, CAVEAT_KIND_corrected_after_use,
                           _("CORRECTED after it was used here on %s: %s is in doubt until "
                             "you read the report again"),
                           when, old);
    } else if (result->row != NULL) {
        found = caveat_add(
            list, CAVEAT_KIND_corrected_after_use,
            _("CORRECTED: this replaces the value that was used here on %s: %s → %s"), when,
            old, value_of(list, result));
    } else {
        found = caveat_add(list, CAVEAT_KIND_corrected_after_use,
                           result->change == HR__ANSWER__RESULT__CHANGE__changed
                               ? _("CORRECTED by its issuer after it was used here, on %s: %s "
                                   "no longer counts")
                               : _("Its report was CORRECTED after it was used here on %s: %s "
                                   "is in doubt until you read the new version"),
                           when, old);
    }

    found->acknowledge =
        recalled->read_at == 0 && recalled->decision[0] != '\0' ? recalled->decision : NULL;

    /* Match by log and item too, because the correction notice may name a decision on another
     * version of the report. */
    for (size_t i = 0; found->acknowledge != NULL && i < answer->n_corrections; i++) {
        const Hr__Answer__Correction *told = answer->corrections[i];
        found->in_notice |=
            equals(told->decision, recalled->decision) ||
            (equals(told->origin, result->origin) && equals(told->item, result->item));
    }
}

static bool
is_withdrawn(const Hr__Answer__Result *result)
{
    if (result->recalled != NULL) {
        return result->recalled->what == HR__ANSWER__RECALLED__WHAT__withdrawn;
    }
    return equals(result->status, "withdrawn");
}

void
caveat_add_recall(struct caveat_list *list, const Hr__Answer__Lookup *answer,
                  const Hr__Answer__Result *result)
{
    const Hr__Answer__Recalled *recalled = result->recalled;
    if (result->change == HR__ANSWER__RESULT__CHANGE__unchanged) {
        return; /* The correction concerned other values of the report. */
    }

    if (recalled != NULL && recalled->used_at != 0) {
        add_recall_after_use(list, answer, result);
    } else if (recalled != NULL && result->paper) {
        caveat_add(list, is_withdrawn(result) ? CAVEAT_KIND_withdrawn : CAVEAT_KIND_replaced,
                   "%s",
                   is_withdrawn(result) ? _("The paper report cannot be accepted: results that "
                                            "may be on it were WITHDRAWN by their issuer.")
                                        : _("The paper report cannot be accepted: results that "
                                            "may be on it were CORRECTED by their issuer."));
    } else if (is_withdrawn(result)) {
        caveat_add(list, CAVEAT_KIND_withdrawn, "%s",
                   _("Its issuer has withdrawn this result."));
    } else if (recalled != NULL && result->row == NULL) {
        caveat_add(list, CAVEAT_KIND_replaced, "%s",
                   _("Its issuer has corrected this report; see the new version."));
    } else if (is_contested(result) && !has_corrected_status(result)) {
        return;
    } else if (result->change == HR__ANSWER__RESULT__CHANGE__unknown) {
        bool marked = has_corrected_status(result);
        caveat_add(list, marked ? CAVEAT_KIND_corrected : CAVEAT_KIND_report_corrected, "%s",
                   _("Its report was corrected, and its issuer does not say whether this value "
                     "changed."));
    } else if (result->change == HR__ANSWER__RESULT__CHANGE__changed ||
               has_corrected_status(result)) {
        caveat_add(list, CAVEAT_KIND_corrected, "%s", _("This corrects an earlier value."));
    } else if (result->correction && result->row != NULL) {
        caveat_add(list, CAVEAT_KIND_report_corrected, "%s", _("Its report was corrected."));
    }

    char when[ALERT_TIME_CHARS];
    if (recalled != NULL && recalled->withdrawn_at != 0) {
        caveat_add(list, CAVEAT_KIND_withdrawn, "%s%s", _("taken back on "),
                   alerts_moment(recalled->withdrawn_at, when));
    }
}
