/* order/choice.h: what the physician has chosen on one page.
 *
 * She ticks a line, and confirming the page turns each tick into outcomes of the line's
 * results.  An outcome is logged before a page shows it as done.  Only this file changes a tick
 * or an outcome.  Reopening a choice logs nothing, because a correction after the signature
 * must not undo an acceptance; the daemon ends it (lookup/daemon/acceptance.h).  Pure. */
#ifndef NODE_ORDER_CHOICE_H
#define NODE_ORDER_CHOICE_H

#include <stddef.h>
#include <stdint.h>

enum line_choice { LINE_UNDECIDED, LINE_ACCEPT, LINE_REPEAT };

enum choice_state {
    CHOICE_OPEN,
    CHOICE_ACCEPTED,
    CHOICE_REPEATED,
    /* The daemon is logging an outcome.  If that fails, the state before it returns. */
    CHOICE_SENT,
    CHOICE_SENT_AFTER_ACCEPTED,
    CHOICE_SENT_AFTER_REPEATED,
    CHOICE_STATES
};

enum choice_event {
    CHOICE_ON_SENDING,
    CHOICE_ON_FAILURE,
    CHOICE_ON_ACCEPTANCE, /* The log has it, from this page or from an earlier one. */
    CHOICE_ON_REPEAT,     /* likewise */
    CHOICE_ON_REOPENING,  /* It was undone or overruled, or something speaks against it. */
    CHOICE_EVENTS
};

/* Why a test is repeated, in the terms of the call `outcome`. */
struct repeat_reason {
    const char *code, *note, *title, *informed, *signer;
};

/* How an outcome was logged.  A caller may leave a string NULL, but a choice has "" then. */
struct choice_record {
    /* The decision of another page or network under which it is logged, or "". */
    const char *logged_as;
    struct repeat_reason reason;
    int64_t at_s;  /* 0 if it was carried */
    bool alone;    /* It was recorded on the result's own page. */
    bool carried;  /* It was recorded on an earlier page (carry.h). */
    bool assisted; /* A department helped to recognize the result. */
};

struct order_choice {
    char *decision; /* The record's strings are in the same allocation. */
    enum choice_state state;
    struct choice_record record; /* of the last logged outcome */
};

/* A zeroed one is a page on which nothing is chosen. */
struct order_choices {
    struct order_choice *at; /* the results that are not open */
    size_t count, room;
    enum line_choice *ticks; /* by the line's index */
    size_t tick_count, tick_room;
};

#define CHOICES_EACH(one, choices)                                                             \
    for (const struct order_choice *one = (choices)->at;                                       \
         one != NULL && one < (choices)->at + (choices)->count; one++)

/* Return a copy that shares nothing.  `choices` may be NULL. */
struct order_choices choices_copy(const struct order_choices *choices);
void choices_free(struct order_choices *choices);

/* Return the choice on a decision, which is never NULL.  It is valid until the next change. */
const struct order_choice *choices_find(const struct order_choices *choices,
                                        const char *decision);
/* Move a choice to its next state.  An acceptance or a repeat needs its `record`, and the other
 * events take NULL. */
void choices_apply(struct order_choices *choices, const char *decision, enum choice_event event,
                   const struct choice_record *record);

bool choice_is_sent(const struct order_choice *choice);
/* Return the decision under which the log has the outcome. */
const char *choice_logged_as(const struct order_choice *choice);

enum line_choice choices_ticked(const struct order_choices *choices, size_t line);
void choices_tick(struct order_choices *choices, size_t line, enum line_choice tick);
/* Replace all ticks with those of `from`, or with none if that is NULL. */
void choices_take_ticks(struct order_choices *choices, const struct order_choices *from);
/* Let a line ask again about one of its results: clear its tick, and reopen that result. */
void choices_reopen(struct order_choices *choices, size_t line, const char *decision);

#endif
