#include "node/results/source/wordings.h"

#include "node/results/clinical/limits.h"
#include "node/results/publish/assessment.h"
#include "node/results/source/state.h"
#include "proto/day.h"
#include "proto/json/json_set.h"
#include "proto/page.h"

enum { COUNTED_MAX = 32 };

bool
wordings_needs_confirmation(const Hr__Report *report, const Hr__Item *item)
{
    /* Most values are numbers, which must cost next to nothing. */
    if (report->held || text_is_decimal(text_view(item->value)) ||
        !clinical_may_confirm(item)) {
        return false;
    }

    Hr__Item unconfirmed = *item;
    unconfirmed.routine_wording = false;
    return value_critical(NULL, report, &unconfirmed) && !value_is_flagged(report, item);
}

/* Forget the rarest wording, and of equally rare ones the oldest. */
static void
forget_rarest(json_t *counted)
{
    const char *key, *rarest = NULL;
    json_t *entry;
    json_object_foreach(counted, key, entry)
    {
        if (rarest == NULL || json_number(entry, "count") <
                                  json_number(json_object_get(counted, rarest), "count")) {
            rarest = key;
        }
    }
    (void)json_object_del(counted, rarest);
}

void
wordings_count(json_t *state, const char *text, uint64_t hash, uint16_t patient, int64_t now_s)
{
    char key[24], shown[PROFILE_WORDING_CHARS];
    snprintf(key, sizeof key, "%" PRIx64, hash);
    json_t *counted = json_object_in(state, "wordings");
    if (json_object_get(counted, key) == NULL) {
        if (json_object_size(counted) >= COUNTED_MAX) {
            forget_rarest(counted);
        }
        json_object_set_new(
            counted, key,
            json_pack("{s:I,s:i}", "since", (json_int_t)now_s, "patient", patient));
    }

    json_t *entry = json_object_get(counted, key);
    json_set_number(entry, "count", json_number(entry, "count") + 1);
    json_set_number(entry, "last", now_s);
    if (json_number(entry, "patient") != patient) {
        text_show(text_trim(text_view(text)), shown, sizeof shown);
        json_set_text(entry, "text", shown);
        (void)json_object_del(entry, "patient");
    }
}

void
wordings_age(json_t *state, int64_t now_s)
{
    json_t *counted = json_object_get(state, "wordings"), *entry;
    const char *key;
    void *next;
    json_object_foreach_safe(counted, next, key, entry)
    {
        if (json_number(entry, "last") < now_s - (int64_t)SOURCE_DAYS * DAY_S) {
            (void)json_object_del(counted, key);
        }
    }
}

json_t *
wordings_unanswered(json_t *state, const struct profile *profile, int64_t now_s)
{
    json_t *list = json_array(), *entry;
    const char *key;
    wordings_age(state, now_s);
    json_object_foreach(json_object_get(state, "wordings"), key, entry)
    {
        const char *text = json_text(entry, "text");
        const bool is_answered =
            json_object_get(profile->wordings, text) != NULL ||
            profile_meaning(profile, COLUMN_VALUE, text_view(text)) != NULL;
        if (text[0] != '\0' && !is_answered) {
            json_array_append_new(list, json_pack("{s:s,s:I,s:I}", "text", text, "count",
                                                  json_number(entry, "count"), "since",
                                                  json_number(entry, "since")));
        }
    }
    return list;
}

json_t *
wordings_notice(const char *source, const json_t *unanswered)
{
    struct page text = {0};
    page_put(&text,
             _("The source %s repeats an unclear wording, which alarms physicians at other "
               "hospitals. Ask the laboratory whether it always means that nothing was found:"),
             source);
    JSON_EACH (wording, unanswered) {
        page_put(&text, _(" \"%s\" (%lld reports)"), json_text(wording, "text"),
                 json_number(wording, "count"));
    }

    json_t *notice = json_stringn(text.bytes, text.size);
    free(text.bytes);
    return notice;
}

void
wordings_offer(json_t *list, const struct profile *profile, const char *text, json_int_t count)
{
    JSON_EACH (listed, list) {
        if (json_says(listed, "text", text)) {
            if (count > json_number(listed, "count")) {
                json_set_number(listed, "count", count);
            }
            return;
        }
    }
    json_array_append_new(list, json_pack("{s:s,s:I,s:b,s:b}", "text", text, "count", count,
                                          "routine", profile_confirms_wording(profile, text),
                                          "confirmed",
                                          json_object_get(profile->wordings, text) != NULL));
}
