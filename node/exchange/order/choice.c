#include "node/exchange/order/choice.h"

#include "proto/base.h"

#include "proto/list.h"
#include "proto/memory.h"

/* A call that is under way cannot be called back, so reopening it only forgets the outcome
 * before it.  The next refresh of the page judges the new one. */
/* clang-format off */
static const enum choice_state next_state[CHOICE_STATES][CHOICE_EVENTS] = {
    /*                              sending                     failure          acceptance       repeat           reopening */
    [CHOICE_OPEN]                = {CHOICE_SENT,                CHOICE_OPEN,     CHOICE_ACCEPTED, CHOICE_REPEATED, CHOICE_OPEN},
    [CHOICE_ACCEPTED]            = {CHOICE_SENT_AFTER_ACCEPTED, CHOICE_ACCEPTED, CHOICE_ACCEPTED, CHOICE_REPEATED, CHOICE_OPEN},
    [CHOICE_REPEATED]            = {CHOICE_SENT_AFTER_REPEATED, CHOICE_REPEATED, CHOICE_ACCEPTED, CHOICE_REPEATED, CHOICE_OPEN},
    [CHOICE_SENT]                = {CHOICE_SENT,                CHOICE_OPEN,     CHOICE_ACCEPTED, CHOICE_REPEATED, CHOICE_SENT},
    [CHOICE_SENT_AFTER_ACCEPTED] = {CHOICE_SENT_AFTER_ACCEPTED, CHOICE_ACCEPTED, CHOICE_ACCEPTED, CHOICE_REPEATED, CHOICE_SENT},
    [CHOICE_SENT_AFTER_REPEATED] = {CHOICE_SENT_AFTER_REPEATED, CHOICE_REPEATED, CHOICE_ACCEPTED, CHOICE_REPEATED, CHOICE_SENT},
};
/* clang-format on */

/* ---- results ---- */

static struct order_choice
make_choice(const char *decision, enum choice_state state, struct choice_record record)
{
    const char **texts[] = {&record.logged_as,       &record.reason.code,
                            &record.reason.note,     &record.reason.title,
                            &record.reason.informed, &record.reason.signer};
    size_t bytes = strlen(decision) + 1;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        *texts[i] = *texts[i] == NULL ? "" : *texts[i];
        bytes += strlen(*texts[i]) + 1;
    }

    char *memory = xmalloc(bytes), *next = stpcpy(memory, decision) + 1;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const char *text = *texts[i];
        *texts[i] = next;
        next = stpcpy(next, text) + 1;
    }
    return (struct order_choice){memory, state, record};
}

/* Return choices->count if the result is open. */
static size_t
place_of(const struct order_choices *choices, const char *decision)
{
    size_t place = 0;
    while (place < choices->count && strcmp(choices->at[place].decision, decision) != 0) {
        place++;
    }
    return place;
}

const struct order_choice *
choices_find(const struct order_choices *choices, const char *decision)
{
    static char none[] = "";
    static const struct order_choice open = {
        none, CHOICE_OPEN, {.logged_as = "", .reason = {"", "", "", "", ""}}};
    const size_t place = place_of(choices, decision);
    return place < choices->count ? &choices->at[place] : &open;
}

void
choices_apply(struct order_choices *choices, const char *decision, enum choice_event event,
              const struct choice_record *record)
{
    assert((record != NULL) == (event == CHOICE_ON_ACCEPTANCE || event == CHOICE_ON_REPEAT));
    const struct order_choice *before = choices_find(choices, decision);
    const struct order_choice after = make_choice(decision, next_state[before->state][event],
                                                  record != NULL ? *record : before->record);

    const size_t place = place_of(choices, decision);
    if (place == choices->count) {
        list_grow(&choices->at, &choices->room, ++choices->count, sizeof after);
    } else {
        free(choices->at[place].decision);
    }
    choices->at[place] = after;

    if (after.state == CHOICE_OPEN) {
        free(after.decision);
        choices->count--;
        memmove(choices->at + place, choices->at + place + 1,
                (choices->count - place) * sizeof after);
    }
}

bool
choice_is_sent(const struct order_choice *choice)
{
    return choice->state >= CHOICE_SENT;
}

const char *
choice_logged_as(const struct order_choice *choice)
{
    return choice->record.logged_as[0] != '\0' ? choice->record.logged_as : choice->decision;
}

/* ---- lines ---- */

enum line_choice
choices_ticked(const struct order_choices *choices, size_t line)
{
    return line < choices->tick_count ? choices->ticks[line] : LINE_UNDECIDED;
}

void
choices_tick(struct order_choices *choices, size_t line, enum line_choice tick)
{
    list_grow(&choices->ticks, &choices->tick_room, line + 1, sizeof tick);
    while (choices->tick_count <= line) {
        choices->ticks[choices->tick_count++] = LINE_UNDECIDED;
    }
    choices->ticks[line] = tick;
}

void
choices_take_ticks(struct order_choices *choices, const struct order_choices *from)
{
    assert(choices != from);
    choices->tick_count = 0;
    for (size_t i = 0; from != NULL && i < from->tick_count; i++) {
        choices_tick(choices, i, from->ticks[i]);
    }
}

void
choices_reopen(struct order_choices *choices, size_t line, const char *decision)
{
    choices_tick(choices, line, LINE_UNDECIDED);
    choices_apply(choices, decision, CHOICE_ON_REOPENING, NULL);
}

/* ---- the whole page ---- */

struct order_choices
choices_copy(const struct order_choices *choices)
{
    struct order_choices copy = {0};
    if (choices == NULL) {
        return copy;
    }

    CHOICES_EACH (choice, choices) {
        list_grow(&copy.at, &copy.room, copy.count + 1, sizeof *choice);
        copy.at[copy.count++] = make_choice(choice->decision, choice->state, choice->record);
    }
    choices_take_ticks(&copy, choices);
    return copy;
}

void
choices_free(struct order_choices *choices)
{
    CHOICES_EACH (choice, choices) {
        free(choice->decision);
    }
    free(choices->at);
    free(choices->ticks);
    *choices = (struct order_choices){0};
}
