#include "node/core/upgrade/report.h"

#include "proto/base.h"
#include <sodium.h>

static char none[] = "";

const Hr__Report *
report_version17(struct report_arena *arena, const Hr__Report *report)
{
    Hr__Report *out = report_editable(arena, report);
    if (out == NULL) {
        return NULL;
    }
    out->from_table = false;
    if (out->n_items > 0 && out->items[0]->reported_at[0] != '\0') {
        out->reported_at = out->items[0]->reported_at;
    }
    for (size_t i = 0; i < out->n_items; i++) {
        out->items[i]->service_code = out->items[i]->reported_at = none;
    }
    return out;
}

const Hr__Report *
report_version2(struct report_arena *arena, const Hr__Report *report)
{
    Hr__Report *out = report_editable(arena, report);
    for (size_t i = 0; out != NULL && i < out->n_items; i++) {
        Hr__Item *item = out->items[i];
        item->specimen_id = item->specimen_site = item->specimen_state = item->organism =
            item->moment = item->performer = none;
        item->routine_remarks = item->routine_wording = false;
    }
    if (out != NULL) {
        out->sent_at = none;
        out->routine_remarks = false;
    }
    return out;
}

const Hr__Report *
report_version1(struct report_arena *arena, const Hr__Report *report)
{
    const Hr__Report *newer = report_version2(arena, report);
    Hr__Report *out = newer == NULL ? NULL : report_editable(arena, newer);
    if (out == NULL) {
        return NULL;
    }
    out->n_declared = 0;
    out->images_until = out->service_code = out->corrects = none;
    for (size_t i = 0; i < out->n_items; i++) {
        Hr__Item *item = out->items[i];
        item->service_code = item->specimen = item->collected_at = none;
    }
    return out;
}

void
report_handle1(const uint8_t ledger_key[KEY_BYTES], const Hr__Report *report,
               uint8_t out[TOKEN_BYTES])
{
    const char *texts[] = {"huren report v1", report->kind, report->sending_application,
                           report->report_id};
    crypto_generichash_state state;
    crypto_generichash_init(&state, ledger_key, KEY_BYTES, TOKEN_BYTES);
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        crypto_generichash_update(&state, (const uint8_t *)texts[i], strlen(texts[i]) + 1);
    }
    crypto_generichash_final(&state, out, TOKEN_BYTES);
    sodium_memzero(&state, sizeof state);
}
