/* order/line_roles.c: which of a line's results and parts are offered. */
#include "node/exchange/order/line_steps.h"

/* Give too old results ROLE_STALE if the line also offers recent ones, so that accepting the
 * line does not accept them unnoticed.  A result that was accepted on its own page stays
 * offered. */
static void
set_stale_aside(struct line *line)
{
    bool any_recent = false;
    LINE_ENTRIES (entry, line) {
        any_recent |= entry->role == ROLE_OFFERED && !row_is_too_old(entry->row);
    }
    LINE_ENTRIES (entry, line) {
        bool chosen = entry->row->decided_alone && entry->row->outcome == ROW_ACCEPTED;
        if (entry->role == ROLE_OFFERED && row_is_too_old(entry->row) && !chosen) {
            bool shorter = line->expired == NULL || entry->row->details->own_limit_days <
                                                        line->expired->details->own_limit_days;
            line->expired = shorter ? entry->row : line->expired;
            entry->role = any_recent ? ROLE_STALE : ROLE_OFFERED;
        }
    }
}

/* Derive a part's `shown`, `offered` and `accepted` from all its results together.  A stale
 * result prevents an offer, but may have been accepted in another line. */
static void
sum_up_part(const struct line *line, struct line_part *part)
{
    bool any = false, stale = false, repeated = false, open = false;
    LINE_ENTRIES (entry, line) {
        if (entry->part == part) {
            part->shown |= entry->role != ROLE_HISTORY;
            any |= entry->role >= ROLE_STALE;
            stale |= entry->role == ROLE_STALE;
            repeated |= entry->row->decided_alone && entry->row->outcome == ROW_REPEATED;
            open |= entry->role >= ROLE_STALE && entry->row->outcome != ROW_ACCEPTED;
        }
    }
    part->offered = any && !repeated && !stale;
    part->accepted = any && !repeated && !open;
}

static bool
is_test_of_same_panel(const struct line_part *part, const struct line_part *rest)
{
    return !part->supplement && strcmp(part->panel, rest->panel) == 0;
}

static bool
is_whole_panel_offered(const struct line *line, const struct line_part *rest)
{
    bool any = false, all = true;
    LINE_PARTS (part, line) {
        any |= is_test_of_same_panel(part, rest);
        all &= part->offered || !is_test_of_same_panel(part, rest);
    }
    return any && all;
}

/* Return whether accepting the line may waive its missing tests.  Panels differ between
 * hospitals, so more than half of the tests suffice.  A line with an examination, with
 * monitoring, or with a test that the physician chose to repeat, never qualifies. */
static bool
may_waive_missing_tests(const struct line *line)
{
    size_t offered = 0;
    LINE_PARTS (part, line) {
        if (part->item != NULL && !text_begins(text_view(part->item), "LAB.")) {
            return false;
        }
        offered += part->offered;
    }

    LINE_ENTRIES (entry, line) {
        if (entry->row->decided_alone && entry->row->outcome == ROW_REPEATED) {
            return false;
        }
        if (entry->row->result->monitoring && !entry->part->offered) {
            return false;
        }
    }
    return 2 * offered > line->part_count;
}

void
settle_roles(struct line *line, bool whole_lines)
{
    bool complete = true;
    set_stale_aside(line);
    LINE_PARTS (part, line) {
        /* A panel's remainder comes after its tests, so their `offered` is already set. */
        sum_up_part(line, part);
        part->goes_along = is_panel_remainder(part) && is_whole_panel_offered(line, part);
        complete &= part->offered || part->goes_along;
    }

    const bool cannot_split = whole_lines && !complete;
    line->waives = cannot_split && may_waive_missing_tests(line);
    LINE_ENTRIES (entry, line) {
        const bool is_usable = entry->part->offered && (!cannot_split || line->waives);
        if (entry->role == ROLE_OFFERED && !is_usable) {
            entry->role = ROLE_BESIDE;
        }

        /* The HIS cannot split the line to repeat only the stale test. */
        if (entry->role == ROLE_STALE && cannot_split) {
            entry->role = ROLE_BESIDE;
            line->expired = NULL;
        }
        if (entry->role == ROLE_OFFERED && line->lead == NULL) {
            line->lead = entry->row;
        }
    }

    LINE_ENTRIES (entry, line) {
        if (line->lead != NULL && entry->role >= ROLE_STALE && entry->row->needs_reason &&
            !line->lead->needs_reason) {
            line->lead = entry->row;
        }
    }
}

void
accept_panel_remainders(struct line *line, enum line_choice tick, bool settled)
{
    LINE_PARTS (rest, line) {
        if (!rest->goes_along) {
            continue;
        }
        rest->accepted = tick == LINE_ACCEPT;
        LINE_PARTS (part, line) {
            rest->accepted &= settled || part->accepted || !is_test_of_same_panel(part, rest);
        }
    }
}
