/* order/line_questions.c: what pages and cards ask about a finished line.  See lines.h. */
#include "node/exchange/lookup/answer/text.h"
#include "node/exchange/order/entries.h"
#include "node/exchange/order/lines.h"
#include "node/results/clinical/subject.h"

bool
line_has_choice(const struct line *line)
{
    return line->offer != OFFER_NOTHING && !line->grey;
}

bool
line_needs_answer(const struct line *line)
{
    return line_has_choice(line) && !line->optional;
}

const struct order_row *
line_advised_row(const struct line *line)
{
    LINE_ENTRIES (entry, line) {
        if (line->cause == CAUSE_FAILURE && (entry->causes & CAUSE_FAILURE) != 0) {
            return entry->row;
        }
    }
    return line->cause == CAUSE_TOO_OLD ? line->expired : line->lead;
}

bool
line_is_redone(const struct line *line)
{
    bool any = false;
    LINE_ENTRIES (entry, line) {
        const struct order_row *row = entry->row;
        if (row->availability == ROW_OWN || entry->part->supplement) {
            continue;
        }
        if (!row->details->remeasured) {
            return false;
        }
        any = true;
    }
    return any;
}

bool
line_needs_note(const struct line *line)
{
    LINE_ENTRIES (entry, line) {
        if (entry->row->decided_alone && entry->row->critical) {
            return false;
        }
    }
    return line->offer == OFFER_NOTHING && line->new_danger == DANGER_GRAVE && line->searched &&
           !line->urgent;
}

bool
line_repeats_as_emergency(const struct line *line)
{
    return line->urgent && line->lead != NULL && !line->lapsed && !line->waives &&
           !line->optional && reason_is_listed(line->lead->pack, REASON_EMERGENCY);
}

bool
line_is_kept_as_urgent(const struct line *line)
{
    const bool is_free = line->urgent && line->optional && line->lead != NULL;
    return is_free || line_repeats_as_emergency(line);
}

bool
line_looks_optional(const struct line *line)
{
    const bool is_grave = line->danger == DANGER_GRAVE || line->recalled != NULL;
    return line->optional || (line_repeats_as_emergency(line) && !is_grave);
}

/* The rules also say "may recognize" after a failed quality round, which the page warns of. */
static bool
is_merely_optional(const struct order_row *row)
{
    return row->verdict == HR_MAY && text_against_issuer(row->verdicts, row->result)[0] == '\0';
}

bool
line_lacks_warning(const struct order_values *values, const struct line *line)
{
    const bool is_open = line->choice == LINE_UNDECIDED && line->recalled == NULL;
    if ((line->causes & CAUSES_OF_VISIT) != 0) {
        return is_open && (line->cause & CAUSES_OF_VISIT) != 0;
    }

    const unsigned harmless = CAUSE_ABNORMAL | CAUSE_RELATED | CAUSE_RULES;
    bool plain = is_open && (line->causes & ~harmless) == 0;
    LINE_ENTRIES (entry, line) {
        plain &= (entry->causes & CAUSE_RULES) == 0 || is_merely_optional(entry->row);
        plain &= caveat_worst(entry->part->caveats) == CAVEAT_INFO;
    }

    ROWS_EACH (row, values->unresolved) {
        plain &= row->alarm || !line_uses_draw(line, row);
    }
    return plain;
}

bool
row_is_comparable(const struct order_row *other, const struct order_row *row)
{
    const bool is_value = other->opened && !other->in_words && !other->void_value;
    const bool is_in_doubt = other->in_doubt || other->measured->doubtful ||
                             other->details->changed_elsewhere != NULL ||
                             other->details->fit == HR__ANSWER__ROW__FIT__other_test;
    const bool is_same_test =
        strcmp(other->item, row->item) == 0 && strcmp(other->moment, row->moment) == 0;
    return is_value && !is_in_doubt && is_same_test &&
           !subject_differs(row->report, row->measured, other->report, other->measured);
}

const struct order_row *
line_previous(const struct line *line, const struct order_row *row)
{
    const struct order_row *found = NULL;
    LINE_ENTRIES (entry, line) {
        const struct order_row *other = entry->row;
        const bool is_closer =
            other->at_ms < row->at_ms && (found == NULL || other->at_ms > found->at_ms);
        if (is_closer && row_is_comparable(other, row)) {
            found = other;
        }
    }
    return found;
}

bool
line_shows_verdict(const struct order_values *values, const struct line *line)
{
    bool warned = offer_decide(line->causes & ~(unsigned)CAUSE_RULES)->offer < OFFER_ACCEPTABLE;
    /* A critical value of the same draw counts as a warning if it has no alarm banner, as an
     * older one does not. */
    ROWS_EACH (row, values->abnormal) {
        warned |= row->critical && !row->alarm && line_uses_draw(line, row);
    }
    return line->lead != NULL &&
           (line->lead->verdict <= HR_MAY || (!warned && line->expired == NULL));
}

bool
line_accepts_at_once(const struct line *line, const struct order_row *row)
{
    LINE_ENTRIES (entry, line) {
        bool goes_along =
            row->unlisted && !row_is_warned(row) && rows_same_draw(entry->row, row);
        if (entry->row->offer >= OFFER_ACCEPTABLE && !entry->part->tissue &&
            (entry->row == row || goes_along)) {
            return true;
        }
    }
    return false;
}

bool
line_uses_draw(const struct line *line, const struct order_row *row)
{
    LINE_ENTRIES (entry, line) {
        if ((entry->role == ROLE_OFFERED || entry->row == line->draw) &&
            rows_same_draw(entry->row, row)) {
            return true;
        }
    }
    return false;
}

static bool
orders_item(const struct line *line, const char *item)
{
    LINE_PARTS (part, line) {
        if (order_lists(part->items, item) ||
            (!part->understood && item[0] != '\0' && strcmp(part->given, item) == 0)) {
            return true;
        }
    }
    return false;
}

/* Count the line's draws that were not fetched.  Their summaries have no time of day, so each
 * hospital and day counts as one draw. */
static size_t
count_skipped(const Hr__Answer__Lookup *answer, const struct line *line)
{
    json_auto_t *draws = json_object();
    char key[INSTITUTION_CHARS_MAX + 24];
    for (size_t i = 0; i < answer->n_items; i++) {
        const Hr__Answer__Asked *item = answer->items[i];
        for (size_t k = 0; k < item->n_skipped && orders_item(line, item->item); k++) {
            const Hr__Answer__Skipped *skipped = item->skipped[k];
            bool fetched = false;
            LINE_ENTRIES (entry, line) {
                fetched |= order_is_of_skipped(entry->row->result, skipped);
            }
            if (!fetched) {
                snprintf(key, sizeof key, "%s %lld", skipped->issuer,
                         (long long)skipped->examined);
                json_set_flag(draws, key, true);
            }
        }
    }
    return json_object_size(draws);
}

struct line_history
line_history(const struct order_values *values, const struct line *line)
{
    struct line_history history = {.count = count_skipped(values->lookup, line)};
    LINE_ENTRIES (entry, line) {
        bool counts = entry->role == ROLE_HISTORY;
        for (const struct line_entry *other = line->entries;
             counts && other < line->entries + line->entry_count; other++) {
            counts = !((other < entry || other->role != ROLE_HISTORY) &&
                       rows_same_draw(other->row, entry->row));
        }
        history.count += counts;
        if (counts && (history.newest == NULL || entry->row->at_ms > history.newest->at_ms)) {
            history.newest = entry->row;
        }
        CAVEATS_EACH (caveat, entry->part->caveats) {
            history.more |= caveat->kind == CAVEAT_KIND_item_older;
        }
    }
    return history;
}

bool
lines_have(const struct order_model *all, const struct order_row *row, enum line_role least)
{
    LINES_EACH (line, all) {
        LINE_ENTRIES (entry, line) {
            if (entry->row == row && entry->role >= least) {
                return true;
            }
        }
    }
    return false;
}

const char *
lines_contradiction(const struct order_model *all, const struct order_row *row)
{
    LINES_EACH (line, all) {
        for (size_t i = 0; i < line->other_count; i++) {
            if (line->others[i].row == row && !lines_have(all, row, ROLE_HISTORY)) {
                return line->others[i].compared.words;
            }
        }
    }
    return NULL;
}

bool
lines_order(const struct order_model *all, const char *item)
{
    LINES_EACH (line, all) {
        if (orders_item(line, item)) {
            return true;
        }
    }
    return false;
}
