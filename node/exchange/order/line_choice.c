/* order/line_choice.c: what the physician has chosen for a line, or what is preselected. */
#include "node/exchange/order/line_steps.h"

/* Read the choice for a line whose acceptance would waive tests; only the form can make it.
 * Once the acceptance is logged, taking it back is a repeat, which needs a reason. */
static void
read_waiver(struct line *line, enum line_choice tick, bool is_logged)
{
    line->choice = tick;
    line->grey = line->choice == LINE_ACCEPT || (line->choice == LINE_UNDECIDED && !is_logged);
    line->grey &= line->danger != DANGER_GRAVE;
}

static void
read_tick(struct line *line, enum line_choice tick, const json_t *fields)
{
    bool accepted = true, repeated = true;
    line->reason = repeat_reason_read(fields);
    line->assisted = fields == NULL ? line->lead != NULL && line->lead->assisted
                                    : json_has_text(fields, "assisted");
    line->same_specimen = json_has_text(fields, "same_specimen");
    if (line->offer == OFFER_NOTHING) {
        line->noted = tick == LINE_REPEAT;
        return;
    }

    LINE_ENTRIES (entry, line) {
        accepted &= entry->role != ROLE_OFFERED || entry->row->outcome == ROW_ACCEPTED;
        repeated &= entry->role != ROLE_OFFERED || entry->row->outcome == ROW_REPEATED;
    }
    if (line->waives) {
        read_waiver(line, tick, accepted);
        return;
    }

    /* The physician may have unticked a grey line whose outcome is already logged. */
    const bool unticked =
        fields != NULL && line->grey && (accepted || repeated) && !line->lead->decided_alone;
    const bool untouched = fields == NULL && !accepted && !repeated;
    const bool advised = untouched && line->offer == OFFER_REPEAT && line_needs_answer(line) &&
                         !line_repeats_as_emergency(line);
    if (tick != LINE_UNDECIDED) {
        line->choice = tick;
    } else if (unticked || advised) {
        line->choice = LINE_REPEAT;
        line->reason.code = line_repeats_as_emergency(line) ? "" : advice_code(CAUSE_TOO_OLD);
    } else if (fields != NULL) {
        line->choice = accepted ? LINE_ACCEPT : LINE_UNDECIDED;
    } else if (repeated) {
        line->choice = LINE_REPEAT;
        line->reason = line->lead->reason;
    } else if (accepted || line->offer == OFFER_PRESELECTED) {
        line->choice = LINE_ACCEPT;
    }

    if (line->reason.code[0] == '\0' && line->choice == LINE_REPEAT &&
        line_repeats_as_emergency(line)) {
        line->reason.code = REASON_EMERGENCY;
    }
}

/* Let a line keep who was told of its recorded repeats, and who signed them.  Otherwise a
 * confirmation would log them again without either, or with what the form says of the other
 * lines.  Nothing passes to a test that the line repeats for the first time. */
static void
keep_duties(struct line *line)
{
    const struct order_row *first = NULL;
    bool are_told_alike = true, are_signed_alike = true;
    LINE_ENTRIES (entry, line) {
        const struct order_row *row = entry->row;
        const bool is_repeated = entry->role == ROLE_STALE ||
                                 (entry->role == ROLE_OFFERED && line->choice == LINE_REPEAT);
        if (is_repeated) {
            first = first == NULL ? row : first;
            are_told_alike &= strcmp(row->reason.informed, first->reason.informed) == 0;
            are_signed_alike &= strcmp(row->reason.title, first->reason.title) == 0 &&
                                strcmp(row->reason.signer, first->reason.signer) == 0;
        }
    }
    if (first == NULL || first->outcome != ROW_REPEATED) {
        return;
    }

    const struct repeat_reason *logged = &first->reason;
    const bool was_told_earlier =
        first->carried && text_is_any(text_view(logged->informed), "patient|family");
    const bool was_signed_earlier = first->carried && logged->title[0] != '\0';
    if (are_told_alike && (line->reason.informed[0] == '\0' || was_told_earlier)) {
        line->reason.informed = logged->informed;
    }
    if (are_signed_alike && (line->reason.title[0] == '\0' || was_signed_earlier)) {
        line->reason.title = logged->title;
        line->reason.signer = logged->signer;
    }
}

void
read_choice(struct line *line, enum line_choice tick, const json_t *fields)
{
    read_tick(line, tick, fields);
    keep_duties(line);
}
