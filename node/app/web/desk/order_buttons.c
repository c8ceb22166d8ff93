#include "node/app/web/desk/order_buttons.h"

#include "proto/json/json_set.h"
#include "proto/words.h"

/* ---- the main button ---- */

enum label { ASKS, CONFIRMS, KEEPS, DROPS_ONE, DROPS, ACCEPTS_ONE, ACCEPTS, LABELS };

/* order.js gets the labels by these names, and chooses among them as put_main_button does.  "#"
 * stands for the number of accepted lines, or of unanswered ones. */
static const struct {
    const char *name, *words;
} labels[LABELS] = {
    [ASKS] = {"asks", N_("Rows still to answer: #")},
    [CONFIRMS] = {"confirms", N_("Confirm the choices")},
    [KEEPS] = {"keeps", N_("Confirm, and keep the order")},
    [DROPS_ONE] = {"drops-one", N_("Accept 1 result, and drop its order")},
    [DROPS] = {"drops", N_("Accept # results, and drop their orders")},
    [ACCEPTS_ONE] = {"accepts-one", N_("Accept 1 result, and order as its row says")},
    [ACCEPTS] = {"accepts", N_("Accept # results, and order as the rows say")}};

/* Tests without a result, pathology, and images that are read again stay ordered.  No system
 * applies the choices on a card's page. */
static bool
stays_if_accepted(const struct desk *desk, const struct line *line)
{
    bool stays = desk_is_of_card(desk) || row_assistance(line->lead, false) != ASSISTANCE_NONE;
    LINE_PARTS (part, line) {
        stays |= part->offered ? part->tissue || part->consultation
                               : !part->goes_along && !line->waives;
    }
    return stays;
}

const char *
order_buttons_mark(const struct desk *desk, const struct line *line)
{
    return stays_if_accepted(desk, line) ? " data-stays" : "";
}

/* Return whether the form is refused while the line has neither a choice nor a tick. */
static bool
must_be_answered(const struct line *line)
{
    return line_needs_note(line) ||
           (line_needs_answer(line) && !line_repeats_as_emergency(line));
}

const char *
order_buttons_need(const struct line *line)
{
    return must_be_answered(line) ? " data-needed" : "";
}

static bool
is_unanswered(const struct line *line)
{
    const bool is_answered =
        line_needs_note(line) ? line->noted : line->choice != LINE_UNDECIDED;
    return must_be_answered(line) && !is_answered;
}

static bool
has_accepted_value(const struct line *line)
{
    LINE_ENTRIES (entry, line) {
        if (entry->role >= ROLE_STALE && entry->row->outcome == ROW_ACCEPTED) {
            return true;
        }
    }
    return false;
}

static bool
is_dropped_elsewhere(const struct desk *desk, const struct line *line)
{
    const json_t *decided = desk_line_elsewhere(desk, line->index);
    return decided != NULL && !json_says(decided, "action", "keep");
}

/* The order is not kept whole if a test was accepted on its own page, or in another network. */
static const char *
words_of(const struct desk *desk, enum label label)
{
    LINES_EACH (line, desk->lines) {
        if (label == KEEPS && (has_accepted_value(line) || is_dropped_elsewhere(desk, line))) {
            label = CONFIRMS;
        }
    }
    return _(labels[label].words);
}

static enum label
label_of_acceptance(size_t count, bool any_stays)
{
    if (count == 1) {
        return any_stays ? ACCEPTS_ONE : DROPS_ONE;
    }
    return any_stays ? ACCEPTS : DROPS;
}

static void
put_counted(const struct desk *desk, enum label label, size_t count)
{
    const char *words = words_of(desk, label);
    const size_t before = strcspn(words, "#");
    page_put_html(desk->p, (struct view){(const uint8_t *)words, before});
    if (words[before] != '\0') {
        page_html(desk->p, "%zu%s", count, words + before + 1);
    }
}

/* Write the label for an order whose lines are all answered. */
static void
put_label(const struct desk *desk)
{
    size_t accepted = 0;
    bool any_stays = false, any_open = false;
    LINES_EACH (line, desk->lines) {
        const bool asks = line_has_choice(line) && !line_looks_optional(line);
        accepted += line->choice == LINE_ACCEPT;
        any_stays |= line->choice == LINE_ACCEPT && stays_if_accepted(desk, line);
        any_open |= line->choice == LINE_UNDECIDED && asks;
    }

    const enum label without_acceptance = any_open ? CONFIRMS : KEEPS;
    put_counted(desk,
                accepted == 0 ? without_acceptance : label_of_acceptance(accepted, any_stays),
                accepted);
}

/* Without a script, the style sheet shows data-confirms once a choice has been changed. */
static void
put_main_button(const struct desk *desk)
{
    size_t unanswered = 0;
    LINES_EACH (line, desk->lines) {
        unanswered += is_unanswered(line);
    }

    page_html(desk->p, "<button class=main id=confirm%s", unanswered > 0 ? " data-open" : "");
    for (enum label label = 0; label < LABELS; label++) {
        page_html(desk->p, " data-%s=\"%s\"", labels[label].name, words_of(desk, label));
    }
    page_html(desk->p, "><span class=served>");
    if (unanswered > 0) {
        put_counted(desk, ASKS, unanswered);
    } else {
        put_label(desk);
    }
    page_html(desk->p, "</span></button>");
}

/* ---- the button for a changed condition ---- */

/* Return whether the line would lose a test, or lack an answer, unless it is set to Repeat. */
static bool
needs_repeat(const struct line *line)
{
    const bool is_open = line_needs_answer(line) && !line_repeats_as_emergency(line);
    const bool accepts = line->choice == LINE_ACCEPT || has_accepted_value(line);
    return line->offer != OFFER_NOTHING && (is_open || accepts);
}

static bool
offers_keeping(const struct desk *desk)
{
    bool is_needed = false, is_possible = true;
    LINES_EACH (line, desk->lines) {
        is_needed |= needs_repeat(line);
        is_possible &= !is_dropped_elsewhere(desk, line);
    }
    return is_needed && is_possible;
}

void
order_buttons_put(const struct desk *desk)
{
    put_main_button(desk);
    if (offers_keeping(desk)) {
        page_html(desk->p, "<button class=changed name=%s value=1>%s</button>",
                  ORDER_CONDITION_CHANGED, _("Condition changed: keep the whole order"));
    }
    page_html(desk->p, "<script src=/order.js></script>");
}

/* A repeat that already has its reason keeps it. */
void
order_buttons_keep_line(const struct line *line, struct order_choices *choices, json_t *fields)
{
    if (line->choice != LINE_REPEAT && !needs_repeat(line)) {
        return;
    }

    const bool has_reason = line->choice == LINE_REPEAT && line->reason.code[0] != '\0';
    choices_tick(choices, line->index, LINE_REPEAT);
    if (has_reason || !line->lead->needs_reason) {
        return;
    }
    if (reason_is_listed(line->lead->pack, REASON_CONDITION_CHANGED)) {
        json_set_text(fields, "code", REASON_CONDITION_CHANGED);
        return;
    }

    const char *note = line->reason.note;
    json_set_text(fields, "code", reason_for_advice(line->lead->pack));
    json_object_set_new(fields, "note",
                        json_sprintf("%s%s%s", _("the condition has changed"),
                                     note[0] == '\0' ? "" : _("; "), note));
}

/* An emergency is signed afterwards, and a senior physician's own look-up needs no signature.
 */
static bool
needs_signer(const struct line *line)
{
    const Hr__Decision__Doctor *doctor = line->lead->verdicts->doctor;
    const bool is_senior = doctor != NULL && (int)doctor->title >= HR_INTERMEDIATE;
    return line->lead->needs_signature && !is_senior &&
           strcmp(line->reason.code, REASON_EMERGENCY) != 0;
}

bool
order_buttons_lack_signer(const struct order_model *order)
{
    LINES_EACH (line, order) {
        if (line->choice == LINE_REPEAT && needs_signer(line) &&
            line->reason.title[0] == '\0') {
            return true;
        }
    }
    return false;
}
