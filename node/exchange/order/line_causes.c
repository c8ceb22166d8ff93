/* order/line_causes.c: gathers what speaks against a line's results, for offer_decide. */
#include "node/exchange/order/line_steps.h"

/* Return a result of the draw that the line shows: the draw with the most offered values, and
 * the newest in a tie.  If the line offers nothing, as with this hospital's own results, count
 * its visible values instead. */
static const struct order_row *
choose_draw(const struct line *line)
{
    const enum line_role least = line->lead != NULL ? ROLE_OFFERED : ROLE_BESIDE;
    const struct order_row *best = NULL;
    size_t most = 0;
    LINE_ENTRIES (entry, line) {
        if (entry->role < least || !entry->row->opened ||
            (best != NULL && rows_same_draw(best, entry->row))) {
            continue;
        }
        size_t count = 0;
        LINE_ENTRIES (other, line) {
            count += other->role >= least && rows_same_draw(other->row, entry->row);
        }
        if (best == NULL || count > most ||
            (count == most && entry->row->at_ms > best->at_ms)) {
            best = entry->row;
            most = count;
        }
    }
    return best;
}

static bool
shares_tube(const struct line *line, const struct line_entry *stale)
{
    LINE_ENTRIES (entry, line) {
        const bool same_panel = entry->part->panel[0] != '\0' &&
                                strcmp(entry->part->panel, stale->part->panel) == 0;
        if (entry->role == ROLE_OFFERED &&
            (same_panel || rows_same_report(entry->row, stale->row))) {
            return true;
        }
    }
    return false;
}

/* Return the causes that one result contributes to its line. */
static unsigned
causes_of_entry(const struct line *line, const struct line_entry *entry)
{
    const struct order_row *row = entry->row;
    unsigned causes = row->causes;
    if (row->succession == ROW_SUPERSEDED && !row->alarm) {
        causes &= ~(unsigned)(CAUSE_CRITICAL | CAUSE_CHANGED);
    }

    if (entry->role == ROLE_OFFERED) {
        /* A value that the rules do not list, such as a differential, is accepted with its
         * line. */
        causes &= ~(unsigned)(row->unlisted ? CAUSE_RULES : CAUSE_NONE);
        causes |= entry->compared.fit == FIT_FITS ? CAUSE_NONE : CAUSE_NOT_STATED;
        return rows_same_draw(row, line->draw) ? causes : causes | CAUSE_TWO_DRAWS;
    }

    causes &= entry->role == ROLE_HISTORY ? CAUSE_NONE
                                          : CAUSE_CRITICAL | CAUSE_CHANGED | CAUSE_ABNORMAL;
    CAVEATS_EACH (caveat, row->caveats) {
        if (row_caveat_outlasts(caveat)) {
            causes |= CAUSE_WARNING;
        }
    }

    if (entry->role == ROLE_STALE && shares_tube(line, entry)) {
        causes |= CAUSE_PARTLY_OLD;
    }
    return row->alarm ? causes | CAUSE_CRITICAL : causes;
}

/* Return the causes that concern a result's test and not its value.  They are kept out of the
 * row's own causes, because they never speak against an acceptance that was already made. */
static unsigned
causes_of_test(const struct order_row *row)
{
    /* The test is decided, so it leaves the rest of its panel preselected. */
    if (row->carried && row->outcome == ROW_ACCEPTED) {
        return CAUSE_NONE;
    }
    return (row->result->accepted_at != 0 ? CAUSE_ACCEPTED : CAUSE_NONE) |
           (row->result->frequent ? CAUSE_FREQUENT : CAUSE_NONE);
}

static bool
has_monitoring(const struct line *line)
{
    LINE_ENTRIES (entry, line) {
        if (entry->row->result->monitoring && !entry->row->details->remeasured) {
            return true;
        }
    }
    return false;
}

static unsigned
causes_of_visit(const Hr__Answer__Lookup *lookup, const struct line *line)
{
    unsigned causes = line->is_recheck ? CAUSE_RECHECK : CAUSE_NONE;
    causes |= lookup->inpatient ? CAUSE_INPATIENT : CAUSE_NONE;
    causes |= lookup->visit_unstated ? CAUSE_VISIT_UNSTATED : CAUSE_NONE;
    causes |= lookup->changing_department ? CAUSE_DEPARTMENT : CAUSE_NONE;
    return causes | (lookup->child ? CAUSE_CHILD : CAUSE_NONE);
}

static unsigned
causes_of_line(const struct order_values *values, const struct line *line)
{
    unsigned of_any = line->urgent ? CAUSE_URGENT : CAUSE_NONE,
             of_all = CAUSE_RULES | CAUSE_TOO_OLD;
    if (line->lead == NULL) {
        return has_monitoring(line) ? CAUSE_MONITORING : CAUSE_NO_RESULT;
    }

    if (line->waives) {
        of_any |= CAUSE_INCOMPLETE;
    }
    if (line->repeated_before) {
        of_any |= CAUSE_REPEATED;
    }
    of_any |= causes_of_visit(values->lookup, line);

    ROWS_EACH (critical, values->unresolved) {
        if (danger_is_related(values, line, critical)) {
            of_any |= CAUSE_NEWER;
        }
    }

    LINE_PARTS (part, line) {
        if (!part->understood && (!part->supplement || is_panel_remainder(part))) {
            of_any |= CAUSE_UNKNOWN_NAME;
        }
    }

    LINE_ENTRIES (entry, line) {
        of_any |= entry->causes;
        if (entry->role == ROLE_OFFERED) {
            of_all &= entry->row->causes;
            of_any |= causes_of_test(entry->row);
            of_any |= entry->row->result->repeated_in_visit ? CAUSE_REPEATED : CAUSE_NONE;
        }
    }

    /* A too old value is offered among recent ones only if it was accepted on its own page.
     * That gives a warning, and does not make the whole line too old. */
    bool has_expired = (of_all & CAUSE_TOO_OLD) != 0 && line->expired != NULL;
    if ((of_any & CAUSE_TOO_OLD) != 0 && !has_expired) {
        return (of_any & ~(unsigned)CAUSE_TOO_OLD) | CAUSE_WARNING;
    }
    return of_any | of_all;
}

static bool
is_lapsed(const struct line *line)
{
    bool lapsed = line->lead != NULL;
    LINE_ENTRIES (entry, line) {
        lapsed &= entry->role != ROLE_OFFERED || entry->row->details->lapsed;
    }
    return lapsed;
}

/* Whether auditors expect an outcome for this line. */
static bool
is_logged_as_due(const struct line *line)
{
    bool is_due = false;
    LINE_ENTRIES (entry, line) {
        const struct order_row *row = entry->row;
        is_due |= row->verdict >= HR_SHOULD && row->availability != ROW_OWN &&
                  !row->details->remeasured && !row->result->monitoring;
    }
    return is_due;
}

/* A report that names another patient casts no doubt on one that names the right one. */
static bool
warns_of_test(const struct order_row *row)
{
    CAVEATS_EACH (caveat, row->caveats) {
        if (row_caveat_outlasts(caveat) && caveat->kind != CAVEAT_KIND_identity) {
            return true;
        }
    }
    return false;
}

/* A normal glucose after a meal answers an order of glucose, but leaves the alarm of a fasting
 * one standing.  So does the warning of an earlier value that was corrected after its use. */
static unsigned
causes_of_part(const struct line *line, const struct line_part *part)
{
    unsigned causes = CAUSE_NONE;
    LINE_ENTRIES (entry, line) {
        if (entry->part != part) {
            continue;
        }
        causes |= entry->row->alarm ? CAUSE_CRITICAL : CAUSE_NONE;
        causes |= entry->role != ROLE_OFFERED && warns_of_test(entry->row) ? CAUSE_WARNING
                                                                           : CAUSE_NONE;
    }
    return causes;
}

void
make_offer(const struct order_values *values, struct line *line)
{
    const unsigned of_normal_values =
        CAUSE_URGENT | CAUSE_TOO_OLD | CAUSE_RULES | CAUSE_TWO_DRAWS | CAUSE_PARTLY_OLD |
        CAUSE_JUDGEMENT | CAUSE_REPEATED | CAUSE_ACCEPTED | CAUSE_FREQUENT | CAUSES_OF_VISIT;
    const unsigned inherited =
        CAUSE_TWO_DRAWS | CAUSE_URGENT | CAUSES_OF_VISIT | CAUSE_GROUPS_DIFFER;

    line->draw = choose_draw(line);
    LINE_ENTRIES (entry, line) {
        entry->causes = causes_of_entry(line, entry);
    }

    line->causes = causes_of_line(values, line);

    line->danger = danger_of_line(values, line, DANGERS_ALL);
    line->new_danger = danger_of_line(values, line, DANGERS_NEW);
    if (line->danger != DANGER_GRAVE) {
        const bool was_accepted = (line->causes & CAUSE_ACCEPTED) != 0;
        line->optional = !is_logged_as_due(line) && line->recalled == NULL && !was_accepted;
        line->lapsed = is_lapsed(line) && !was_accepted;
        line->grey = line->lapsed || (line_repeats_as_emergency(line) &&
                                      (line->causes & ~of_normal_values) == 0);
    }

    const struct proposal *proposal = offer_decide(line->causes);
    line->offer = proposal->offer;
    line->cause = proposal->cause;

    LINE_ENTRIES (entry, line) {
        if (entry->role < ROLE_STALE) {
            continue;
        }
        struct order_row *row = &values->results.at[entry->row->index];
        const struct proposal *own =
            offer_decide(row->causes | causes_of_test(row) | causes_of_part(line, entry->part) |
                         (line->causes & inherited) | (entry->causes & CAUSE_NOT_STATED));
        if (own->offer > row->offer) {
            row->offer = own->offer;
            row->advice = (own->cause & CAUSES_OF_CHANGE) != 0 ? own->words : NULL;
        }
        CAVEATS_EACH (caveat, row->caveats) {
            if (caveat->since_lookup && caveat->kind == CAVEAT_KIND_corrected_after_use) {
                line->recalled = caveat->text;
                line->optional = false;
            }
        }
    }
}
