#include "node/oversight/audit/cli/stale.h"

#include "proto/base.h"

#include "node/oversight/figures/update_io.h"
#include "proto/page.h"

bool
stale_expects_others(const struct overview *overview)
{
    bool others = false, any = false;
    for (size_t i = 0; i < overview->count; i++) {
        others = others ||
                 (overview->hospitals[i].has_log && !overview->hospitals[i].own &&
                  strcmp(overview->hospitals[i].node, overview->hospitals[i].institution) == 0);
        any = any || overview->hospitals[i].has_log;
    }
    return others || !any;
}

char *
stale_sentence(const struct overview *overview, int32_t month)
{
    const bool expects_others = stale_expects_others(overview);
    const bool is_due = overview->updated_s > trail_due_ms(month) / 1000;
    struct page sentence = {0};
    for (size_t i = 0; i < overview->count; i++) {
        const struct overview_hospital *hospital = &overview->hospitals[i];
        const bool is_absent = !hospital->has_log && expects_others &&
                               overview_listing(overview, hospital, month).is_member;
        const bool is_silent = hospital->has_log &&
                               (hospital->unreachable || (hospital->by_drive && is_due)) &&
                               hospital->heard_s < trail_due_ms(month) / 1000;
        const bool is_behind =
            hospital->missing > 0 && !hospital->own && hospital->last_ms < trail_due_ms(month);
        if (is_absent || is_silent || is_behind) {
            page_put(&sentence, "%s%s",
                     sentence.size > 0 ? ", "
                                       : _("The logs of these hospitals are not current here, "
                                           "so their figures may be too low: "),
                     hospital->institution);
        }
    }
    return sentence.bytes;
}

char *
stale_sentence_now(const char *home, int32_t month, int64_t now_ms)
{
    char error[FILE_ERROR_CHARS];
    struct update_result result;
    struct overview overview;
    const bool is_recent = overview_read(home, NULL, &overview, error) == STATUS_OK &&
                           now_ms / 1000 - overview.updated_s <= OVERVIEW_PERIOD_S;
    char *sentence = stale_sentence(&overview, month);
    overview_free(&overview);
    if ((is_recent && sentence == NULL) || update_figures(home, now_ms, &result) != STATUS_OK) {
        return sentence;
    }

    if (overview_read(home, NULL, &overview, error) == STATUS_OK) {
        free(sentence);
        sentence = stale_sentence(&overview, month);
    }

    overview_free(&overview);
    return sentence;
}
