#include "node/exchange/lookup/answer/alerts.h"

#include "node/core/charter/charter.h"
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
alerts_status(const Hr__Answer__Result *r)
{
    return r->waits ? N_("waits at its issuer") : r->status;
}
