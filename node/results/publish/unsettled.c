#include "node/results/publish/unsettled.h"

#include "node/results/publish/awaiting.h"
#include "node/results/publish/part.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/kv.h"

/* On its first day, a waiting correction is left to the task about its record or source. */
enum { CORRECTION_PATIENCE_S = DAY_S };

static enum awaiting
gravest_awaiting(const struct plan_step *step)
{
    if (step->doubted_s == RIVALLED_S && part_is_marked(step->report)) {
        return AWAITING_PATIENT;
    }

    enum awaiting gravest = AWAITING_NOTHING;
    for (size_t i = 0; i < step->report->n_items; i++) {
        const enum awaiting awaiting = awaiting_of(step->report->items[i]);
        gravest = awaiting > gravest ? awaiting : gravest;
    }
    return gravest;
}

enum status
unsettled_note(struct publisher *publisher, uint64_t leaf, const struct plan_step *step)
{
    const enum awaiting awaiting = gravest_awaiting(step);
    if (awaiting == AWAITING_NOTHING) {
        return STATUS_OK;
    }

    const int64_t patience_s = awaiting == AWAITING_PATIENT ? 0 : CORRECTION_PATIENCE_S;
    uint8_t name[UNSETTLED_NAME_BYTES] = {UNSETTLED_PREFIX};
    put_be64(name + 1, (uint64_t)(publisher->context->now_s + patience_s));
    put_be64(name + 9, leaf);
    return store_kv_put(publisher->txn, SPACE_CONTESTS, text_view(publisher->context->network),
                        (struct view){name, sizeof name}, text_view(""));
}
