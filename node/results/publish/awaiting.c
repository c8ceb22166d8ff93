#include "node/results/publish/awaiting.h"

#include "proto/base.h"

#include "node/core/vocabulary/own_lines.h"

static const unsigned facts[AWAITINGS] = {[AWAITING_VALUE] = OWN_AWAITS_VALUE,
                                          [AWAITING_CRITICAL] = OWN_AWAITS_CRITICAL,
                                          [AWAITING_PATIENT] = OWN_AWAITS_PATIENT};

enum awaiting
awaiting_of(const Hr__Item *item)
{
    for (enum awaiting one = AWAITING_PATIENT; one > AWAITING_NOTHING; one--) {
        if (item->being_corrected && own_note_says(item->note, facts[one])) {
            return one;
        }
    }
    return AWAITING_NOTHING;
}

void
awaiting_set(struct report_arena *arena, Hr__Item *item, enum awaiting awaiting)
{
    assert(awaiting != AWAITING_NOTHING);
    item->doubtful = item->being_corrected = true;
    item->note = report_join(arena, report_text(arena, awaiting_cut(item->note)), "\n",
                             own_line_with(arena, facts[awaiting], ""));
}

struct view
awaiting_cut(const char *note)
{
    return own_note_before(note, OWN_AWAITS);
}
