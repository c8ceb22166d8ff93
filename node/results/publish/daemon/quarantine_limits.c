/* publish/daemon/quarantine_limits.c: the limits of a sender's share of the quarantine
 * (quarantine/share.h), and the tasks about them. */
#include "node/results/publish/daemon/quarantine.h"

#include <sys/param.h>

#include "crypto/token.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/warnings.h"
#include "node/results/publish/quarantine/share.h"
#include "proto/day.h"
#include "proto/json/json_set.h"

enum {
    SHARE_BYTES_MAX = 256 * 1024 * 1024,
    SHARES_IN_STORE = 8, /* if config.yaml bounds the store */
    WARNING_PERCENT = 80
};

uint64_t
quarantine_share_bytes(const struct engine *engine)
{
    const uint64_t share = engine->config->store_bytes_max / SHARES_IN_STORE;
    return share > 0 && share < SHARE_BYTES_MAX ? share : SHARE_BYTES_MAX;
}

uint32_t
quarantine_first_quarter(const struct engine *engine)
{
    int64_t days = 0;
    for (size_t i = 0; i < engine->network_count; i++) {
        struct network *network = (struct network *)(uintptr_t)&engine->networks[i];
        if (network->charter == NULL || engine_clock_wrong(network)) {
            return 0;
        }
        struct charter_settings settings;
        charter_settings(network->charter, &settings);
        days = MAX(days, (int64_t)settings.look_back_days);
    }

    uint16_t day;
    const bool is_known =
        days > 0 && token_day_of_ms(engine_now_ms() - days * DAY_MS, &day) == STATUS_OK;
    return is_known ? token_quarter_of_day(day) : 0;
}

static void
warn_of_share(json_t *status, const char *sender, struct quarantine_share share, int percent,
              bool has_expendable)
{
    const struct warning warning = {WARNING_SOON, "quarantine_share", .about = sender,
                                    .command = "huren quarantine list"};
    if (has_expendable) {
        struct warning advice = warning;
        advice.level = WARNING_WATCH;
        advice.advice = true;
        warning_raise(status, ENDS_ON("/quarantine"), advice,
                      _("The sender %s has used %d%% of its share of the quarantine. When that "
                        "is full, old messages without an identity make room, since no look-up "
                        "could find them any more. Dropped so far: %llu."),
                      sender, percent, (unsigned long long)share.expended);
    } else if (percent < 100) {
        warning_raise(status, ENDS_ON("/quarantine"), warning,
                      _("The sender %s has used %d%% of its share of the quarantine. When that "
                        "is full, its feed may stop. Upload a patient table for the messages "
                        "that lack an identity, and fix or delete the others."),
                      sender, percent);
    } else {
        warning_raise(
            status, ENDS_ON("/quarantine"),
            (struct warning){WARNING_NOW, "quarantine_full", .about = sender,
                             .command = warning.command},
            _("The quarantine is full for the sender %s, which must keep every "
              "message that would have to wait, so its feed may have stopped. To make "
              "room, upload a patient table for the messages that lack an identity, "
              "fix the listed problems and retry, or delete messages that are not "
              "needed."),
            sender);
    }
}

enum status
quarantine_warn_of_shares(const struct engine *engine, struct store_txn *txn, json_t *status,
                          json_t *counts)
{
    json_t *full = json_array_in(counts, "full");
    uint64_t dropped = 0;
    struct cursor senders = quarantine_senders(txn);
    while (cursor_next(&senders)) {
        struct quarantine_share share;
        TRY(quarantine_share_of(txn, senders.name, &share));
        dropped += share.expended;
        const int percent =
            (int)MIN(100 * share.used_bytes / quarantine_share_bytes(engine), 100);
        if (percent < WARNING_PERCENT) {
            continue;
        }

        const enum status found = quarantine_find_expendable(
            txn, senders.name, quarantine_first_quarter(engine), &(struct hash){});
        TRY(none_is_fine(found));
        json_auto_t *sender =
            json_stringn_nocheck((const char *)senders.name.bytes, senders.name.count);
        warn_of_share(status, json_string_value(sender), share, percent, found == STATUS_OK);
        if (percent == 100 && found != STATUS_OK) {
            json_array_append(full, sender);
        }
    }
    json_set_number(counts, "dropped", dropped);
    return senders.status;
}
