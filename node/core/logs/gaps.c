#include "node/core/logs/gaps.h"

void
gap_join(struct gap *gap, struct gap more)
{
    if (more.since_s <= 0) {
        return;
    }
    if (gap->since_s == 0 || more.since_s < gap->since_s) {
        gap->since_s = more.since_s;
    }
    gap->unreadable = gap->unreadable || more.unreadable;
}

void
gaps_add(struct gaps *gaps, const char *clinic, struct gap gap)
{
    for (size_t i = 1; clinic[0] != '\0' && i < GAPS_MAX; i++) {
        if (gaps->at[i].since_s == 0 || strcmp(gaps->clinics[i], clinic) == 0) {
            snprintf(gaps->clinics[i], sizeof gaps->clinics[i], "%s", clinic);
            gap_join(&gaps->at[i], gap);
            return;
        }
    }
    gap_join(&gaps->at[0], gap);
}

struct gaps
gaps_decode(Hr__Gap *const *list, size_t count)
{
    struct gaps gaps = {0};
    for (size_t i = 0; i < count; i++) {
        gaps_add(&gaps, list[i]->institution,
                 (struct gap){list[i]->since, list[i]->unreadable});
    }
    return gaps;
}

size_t
gaps_encode(const struct gaps *gaps, struct gaps_message *out)
{
    size_t count = 0;
    for (size_t i = 0; i < GAPS_MAX; i++) {
        if (gaps->at[i].since_s != 0) {
            Hr__Gap *gap = out->list[count++] = &out->at[i];
            hr__gap__init(gap);
            gap->institution = text_lend(gaps->clinics[i]);
            gap->since = gaps->at[i].since_s;
            gap->unreadable = gaps->at[i].unreadable;
        }
    }
    return count;
}
