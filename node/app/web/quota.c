#include "node/app/web/quota.h"

#include "proto/base.h"

enum { MINUTE_S = 60, CAPACITY_MIN = 64 };

void
quota_clear(struct quota *quota)
{
    free(quota->entries);
    *quota = (struct quota){.entries = NULL};
}

static bool
is_current(const struct quota *quota, const struct quota_entry *entry)
{
    return entry->patient != 0 && entry->minute > quota->minute - QUOTA_MINUTES;
}

/* The patient's slot, or the free one where the patient belongs. */
static struct quota_entry *
slot_of(const struct quota *quota, uint64_t patient)
{
    size_t at = patient % quota->capacity;
    while (quota->entries[at].patient != 0 && quota->entries[at].patient != patient) {
        at = (at + 1) % quota->capacity;
    }
    return &quota->entries[at];
}

static void
rebuild(struct quota *quota, size_t current)
{
    struct quota old = *quota;
    quota->capacity = CAPACITY_MIN + 4 * current;
    quota->entries = xcalloc(quota->capacity, sizeof *quota->entries);
    quota->used = current;
    for (size_t i = 0; i < old.capacity; i++) {
        if (is_current(quota, &old.entries[i])) {
            *slot_of(quota, old.entries[i].patient) = old.entries[i];
        }
    }
    free(old.entries);
}

/* Move the window, and return how many patients are in it. */
static size_t
advance(struct quota *quota, int64_t minute)
{
    size_t current = 0;
    /* Start afresh if the time has moved by a whole window, forwards or backwards. */
    if (llabs(minute - quota->minute) >= QUOTA_MINUTES) {
        quota_clear(quota);
        quota->minute = minute;
    }
    while (quota->minute < minute) {
        quota->counts[++quota->minute % QUOTA_MINUTES] = 0;
    }
    for (size_t i = 0; i < QUOTA_MINUTES; i++) {
        current += quota->counts[i];
    }
    return current;
}

unsigned
quota_take(struct quota *quota, uint64_t patient, uint32_t limit, int64_t now_s)
{
    size_t current = advance(quota, now_s / MINUTE_S);
    if (2 * quota->used >= quota->capacity) {
        rebuild(quota, current);
    }

    patient += patient == 0;
    struct quota_entry *entry = slot_of(quota, patient);
    if (is_current(quota, entry)) {
        quota->counts[entry->minute % QUOTA_MINUTES]--;
    } else if (current >= limit) {
        int64_t minute = quota->minute;
        while (current >= limit && current > 0) {
            current -= quota->counts[++minute % QUOTA_MINUTES];
        }
        return minute == quota->minute ? MINUTE_S : (unsigned)(minute * MINUTE_S - now_s);
    }

    quota->used += entry->patient == 0;
    *entry = (struct quota_entry){patient, quota->minute};
    quota->counts[quota->minute % QUOTA_MINUTES]++;
    return 0;
}
