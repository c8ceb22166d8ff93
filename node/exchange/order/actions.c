#include "node/exchange/order/actions.h"

bool
line_keeps_part(const struct line *line, const struct line_part *part)
{
    return part->consultation || (part->tissue && !line->same_specimen);
}

static bool
is_ordered_already(const struct order_model *all, const struct line_part *wanted)
{
    LINES_EACH (line, all) {
        LINE_PARTS (part, line) {
            if (part->ordered && wanted->understood && json_equal(part->items, wanted->items)) {
                return true;
            }
        }
    }
    return false;
}

static bool
would_be_lost(const struct order_model *all, const struct line *line,
              const struct line_part *part)
{
    return line->action != LINE_KEEP && !part->accepted && !is_ordered_already(all, part);
}

/* Keep a line that the HIS cannot split if dropping it would lose a test that was neither
 * accepted nor waived. */
static void
keep_unless_waived(const struct order_model *all, struct line *line)
{
    LINE_PARTS (part, line) {
        if (would_be_lost(all, line, part) && (part->offered || !line->waives)) {
            line->action = LINE_KEEP;
        }
    }
    LINE_PARTS (part, line) {
        part->ordered = line->action == LINE_KEEP;
    }
}

bool
line_entry_is_reread(const struct line_entry *entry)
{
    const bool is_replaced =
        entry->part->tissue ? !entry->part->consultation : !entry->part->ordered;
    const bool used = entry->row->outcome == ROW_ACCEPTED && is_replaced;
    return used && row_assistance(entry->row, entry->row->assisted) == ASSISTANCE_REREADING;
}

/* Keep a line in the order if its accepted result must be reread here, because the department
 * needs a request for that. */
static void
keep_rereadings(struct order_model *all, bool whole_lines)
{
    LINES_EACH (line, all) {
        LINE_ENTRIES (entry, line) {
            line->reread |= line_entry_is_reread(entry);
        }
        if (line->reread) {
            line->action = whole_lines ? LINE_KEEP : LINE_KEEP_PARTS;
        }
    }
}

/* Decide first which lines stay whole, so that a split line does not order their tests
 * again. */
void
order_set_actions(struct order_model *all, bool whole_lines)
{
    LINES_EACH (line, all) {
        bool confirmed = all->settled && line->choice == LINE_ACCEPT, any = false, every = true,
             all_kept = true;
        LINE_PARTS (part, line) {
            part->accepted &= !line_keeps_part(line, part);
            any |= part->accepted;
            every &= part->accepted;
            all_kept &= line_keeps_part(line, part);
            confirmed &= !(whole_lines && line_keeps_part(line, part));
        }
        confirmed &= !all_kept;
        line->action = confirmed || every || (any && !whole_lines) ? LINE_DROP : LINE_KEEP;
        LINE_PARTS (part, line) {
            part->ordered = line->action == LINE_KEEP;
        }
    }

    if (whole_lines) {
        LINES_EACH (line, all) {
            keep_unless_waived(all, line);
        }
    }

    LINES_EACH (line, all) {
        LINE_PARTS (part, line) {
            part->waived = line->waives && would_be_lost(all, line, part);
            if (!part->waived && would_be_lost(all, line, part)) {
                part->ordered = true;
                line->action = LINE_KEEP_PARTS;
            }
            assert(part->accepted || part->ordered || part->waived ||
                   is_ordered_already(all, part));
        }
    }

    keep_rereadings(all, whole_lines);
}
