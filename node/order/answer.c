#include "node/order/answer.h"

enum { HEAP_BYTES_MAX = 256 * 1024 * 1024 };

struct order_answer *
order_answer_new(void)
{
    static const Hr__Answer__Lookup empty = HR__ANSWER__LOOKUP__INIT;
    struct order_answer *a = calloc(1, sizeof *a);
    if (a != NULL) {
        a->references = 1;
        a->told.answer = &empty;
        pb_arena_init(&a->box.arena, a->box.memory, sizeof a->box.memory, HEAP_BYTES_MAX);
    }
    return a;
}

struct order_answer *
order_answer_hold(struct order_answer *a)
{
    if (a != NULL) {
        a->references++;
    }
    return a;
}

void
order_answer_release(struct order_answer *a)
{
    if (a != NULL && --a->references == 0) {
        json_decref(a->basis_form);
        pb_close(&a->box);
        free(a);
    }
}

const char *
order_answer_decision(const struct order_answer *a, size_t result)
{
    assert(result < a->told.answer->n_results);
    return a->told.results[result].count == 0
               ? ""
               : a->told.answer->results[result]->decisions[0]->entry;
}

size_t
order_answer_find(const struct order_answer *a, const char *decision)
{
    for (size_t i = 0; decision[0] != '\0' && i < a->told.answer->n_results; i++) {
        if (strcmp(order_answer_decision(a, i), decision) == 0) {
            return i;
        }
    }
    return SIZE_MAX;
}

void
order_answer_object(struct order_answer *a, size_t result, enum caveat_kind kind,
                    const char *text)
{
    assert(result < a->told.answer->n_results && caveat_class(kind)->against);
    struct caveat_list *list = &a->told.results[result].caveats;
    CAVEATS_EACH (c, list) {
        if (strcmp(c->text, text) == 0) {
            return;
        }
    }
    struct caveat *added = caveat_add(list, kind, "%s", text);
    added->since_lookup = true;
    added->retry = kind != CAVEAT_KIND_doubted;
}

/* A hospital that is out of reach is news only if it has a recent entry of this patient.  A
 * node that cannot search its own copies does not know who has one. */
static bool
is_news(const struct caveat *c)
{
    static const bool interrupts[CAVEAT_KIND_COUNT] = {
        [CAVEAT_KIND_silent] = true,   [CAVEAT_KIND_refused] = true,
        [CAVEAT_KIND_posted] = true,   [CAVEAT_KIND_travels] = true,
        [CAVEAT_KIND_left_out] = true, [CAVEAT_KIND_contradictions] = true,
        [CAVEAT_KIND_no_key] = true,   [CAVEAT_KIND_journal_lost] = true,
        [CAVEAT_KIND_removed] = true};
    bool of_patient = c->acknowledge != NULL || c->see_all || interrupts[c->kind];
    return c->severity == CAVEAT_CRITICAL || (of_patient && !c->footnote);
}

bool
order_answer_has_news(const struct order_answer *a)
{
    const Hr__Answer__Lookup *lookup = a->told.answer;
    bool news = a->basis_form != NULL;
    for (size_t i = 0; i < lookup->n_results; i++) {
        const Hr__Answer__Result *r = lookup->results[i];
        bool only_unread = r->not_after != 0 && r->asked[0] == '\0';
        news |= lookup->all || (!r->own && !only_unread) || (r->row != NULL && r->row->alarm);
    }
    for (size_t i = 0; i < lookup->n_items; i++) {
        news |= lookup->items[i]->unread > 0;
    }
    CAVEATS_EACH (c, &a->told.caveats) {
        news |= is_news(c);
    }
    return news;
}

bool
order_answer_is_complete(const struct order_answer *a)
{
    Hr__Answer__Asked any = HR__ANSWER__ASKED__INIT;
    const char *text;
    any.found = HR__ANSWER__FOUND__OF__none;
    return a->basis_form == NULL &&
           caveat_item_state(a->told.answer, &any, &text) == ITEM_NOTHING_FOUND;
}
