#include "node/exchange/lookup/answer/alerts.h"

#include "node/core/charter/charter.h"
#include "node/exchange/lookup/arena_text.h"
#include "proto/base.h"

const char *
alerts_time(const char *time, char out[ALERT_TIME_CHARS])
{
    bool whole = strlen(time) >= 16 && time[10] == 'T';
    snprintf(out, ALERT_TIME_CHARS, whole ? "%.10s %.5s" : "%s%s", time,
             whole ? time + 11 : "");
    return out;
}

const char *
alerts_moment(int64_t at_s, char out[ALERT_TIME_CHARS])
{
    char text[CHARTER_TIME_CHARS];
    charter_time_text(at_s, text);
    return alerts_time(text, out);
}

const char *
alerts_words(const char *parts, char out[ALERT_CHARS])
{
    char one[ALERT_CHARS / 4];
    size_t used = 0;
    out[0] = '\0';
    while (parts[0] != '\0' && used < ALERT_CHARS) {
        const char *end = strstr(parts, "; ");
        size_t size = end == NULL ? strlen(parts) : (size_t)(end - parts);
        snprintf(one, sizeof one, "%.*s", (int)size, parts);
        used += (size_t)snprintf(out + used, ALERT_CHARS - used, "%s%s",
                                 used == 0 ? "" : _("; "), _(one));
        parts = end == NULL ? "" : end + 2;
    }
    return out;
}

const char *
alerts_status(const Hr__Answer__Result *result)
{
    return result->waits ? N_("waits at its issuer") : result->status;
}

char *
alerts_item_name(const struct policy_set *policy, char *code, struct pb_arena *memory)
{
    const struct hr_item *item = policy_set_item(policy, code);
    if (item == NULL) {
        return code;
    }
    const struct hr_text name = words_english() ? item->name_en : item->name_zh;
    return name.size == 0 ? code : arena_text(memory, rule_view(name));
}

const char *
alerts_verdict(const struct hr_decision *decision)
{
    if (decision->shown == HR_MAY && decision->checks[HR_ITEM_LISTED] == HR_FALSE) {
        return _("outside the rules");
    }
    return hr_verdict_title(decision->shown, words_english());
}
