/* lookup/answer/caveat_silence.c: one sentence for each hospital whose reports could not be
 * read. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/lookup.h"
#include "proto/day.h"
#include "proto/list.h"

static const Hr__Answer__Result *
newest_unread(const Hr__Answer__Lookup *answer, const char *institution)
{
    const Hr__Answer__Result *newest = NULL;
    for (size_t i = 0; i < answer->n_results; i++) {
        const Hr__Answer__Result *result = answer->results[i];
        if (result->not_after > (newest == NULL ? 0 : newest->not_after) &&
            strcmp(result->issuer, institution) == 0) {
            newest = result;
        }
    }
    return newest;
}

bool
caveat_is_silent(const Hr__Answer__Lookup *answer, const char *institution)
{
    return list_has_text(answer->silent, answer->n_silent, institution) ||
           newest_unread(answer, institution) != NULL;
}

/* Return whether answer->critical_values already lists an unread report of this hospital, whose
 * summary marks a critical value. */
static bool
is_announced_as_critical(const Hr__Answer__Lookup *answer, const char *institution)
{
    for (size_t i = 0; i < answer->n_critical_values; i++) {
        if (!answer->critical_values[i]->opened &&
            strcmp(answer->critical_values[i]->issuer, institution) == 0) {
            return true;
        }
    }
    return false;
}

static void
describe_report(const Hr__Answer__Lookup *answer, const Hr__Answer__Result *result,
                char out[ALERT_CHARS])
{
    char time[CHARTER_TIME_CHARS], minute[ALERT_TIME_CHARS];
    charter_time_text(result->not_after, time);
    if (result->not_after == result->received_at) {
        snprintf(out, ALERT_CHARS, _("a report received %s"), alerts_time(time, minute));
    } else if (result->examined != 0) {
        snprintf(out, ALERT_CHARS, _("a report of %.10s"), time);
    } else if (result->not_after < answer->at) {
        snprintf(out, ALERT_CHARS, _("a report of %.10s or earlier"), time);
    } else {
        snprintf(out, ALERT_CHARS, "%s", _("a report received at an unknown time"));
    }
}

static void
add_unread(struct caveat_list *list, const Hr__Answer__Lookup *answer,
           const Hr__Answer__Result *result)
{
    char report[ALERT_CHARS], why[ALERT_CHARS];
    const char *name = result->issuer_name[0] != '\0' ? result->issuer_name : result->issuer;
    const bool left = result->issuer_left[0] != '\0';
    const bool recent = answer->at - result->not_after <= (int64_t)LOOKUP_CRITICAL_DAYS * DAY_S;
    describe_report(answer, result, report);
    const char *hospital = caveat_hospital(list->memory, name, result->issuer_telephone);
    const char *danger = recent && !left ? _(" It may hold a critical value; ask there.") : "";
    struct caveat *caveat;
    if (strcmp(result->status, "issuer silent") == 0) {
        caveat = caveat_add(list, CAVEAT_KIND_silent,
                            _("SILENT: %s has %s that cannot be read now.%s"), hospital, report,
                            danger);
    } else {
        caveat = caveat_add(list, left ? CAVEAT_KIND_issuer_left : CAVEAT_KIND_silent,
                            _("NOT READ: %s has %s (%s).%s"), hospital, report,
                            alerts_words(alerts_status(result), why), danger);
    }

    caveat->footnote = left || !recent;
    caveat->retry = !left;
}

/* Return whether the results show that this hospital has left the network, in which case no
 * answer from it is expected. */
static bool
has_left(const Hr__Answer__Lookup *answer, const char *institution)
{
    for (size_t i = 0; i < answer->n_results; i++) {
        if (answer->results[i]->issuer_left[0] != '\0' &&
            strcmp(answer->results[i]->issuer, institution) == 0) {
            return true;
        }
    }
    return false;
}

void
caveat_add_silence(struct caveat_list *list, const Hr__Answer__Lookup *answer)
{
    for (size_t i = 0; i < answer->n_results; i++) {
        const Hr__Answer__Result *result = answer->results[i];
        if (result->not_after != 0 && result == newest_unread(answer, result->issuer) &&
            !is_announced_as_critical(answer, result->issuer)) {
            add_unread(list, answer, result);
        }
    }

    for (size_t i = 0; i < answer->n_silent; i++) {
        const char *code = answer->silent[i];
        if (newest_unread(answer, code) != NULL || has_left(answer, code) ||
            is_announced_as_critical(answer, code)) {
            continue;
        }
        const char *name = i < answer->n_silent_names ? answer->silent_names[i] : code;
        const char *telephone =
            i < answer->n_silent_telephones ? answer->silent_telephones[i] : "";
        caveat_add(list, CAVEAT_KIND_silent,
                   _("SILENT: %s gave no answer in time, so its results may be missing"),
                   caveat_hospital(list->memory, name, telephone))
            ->retry = true;
    }
}
