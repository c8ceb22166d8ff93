/* inventories.h: the inventory and the department of a page of pages.h.  Include after
 * cmocka.h.
 */
#ifndef TESTS_ORDER_INVENTORIES_H
#define TESTS_ORDER_INVENTORIES_H

#include "node/results/clinical/specialty.h"
#include "tests/order/pages.h"

enum { LISTED_MAX = 12, ITEMS_MAX = 2 };

/* Add a report to the page's inventory.  Its entry has the number of its place there.  The
 * words that remain are its items. */
static inline Hr__Answer__Listed *
list_report(struct test_page *p, char *phrase)
{
    if (p->lookup.inventory == NULL) {
        p->lookup.inventory = page_message(&hr__answer__inventory__descriptor);
        p->lookup.inventory->recent =
            page_take_bytes(LISTED_MAX * sizeof(Hr__Answer__Listed *));
    }
    Hr__Answer__Inventory *all = p->lookup.inventory;
    Hr__Answer__Listed *o = page_message(&hr__answer__listed__descriptor);
    assert_true(all->n_recent < LISTED_MAX);
    o->leaf = all->n_recent;
    all->recent[all->n_recent++] = o;

    o->issuer = o->origin = text_of(phrase_take(phrase, "h2") ? "h2" : "h1");
    o->examined = (lookup_day(p->lookup.at) - phrase_take_number(phrase, "d", 1)) * 86400;
    o->examination = !phrase_take(phrase, "laboratory");
    o->diagnosis = phrase_take(phrase, "diagnosis");
    o->in_doubt = phrase_take(phrase, "other-name");
    o->in_results = phrase_take(phrase, "in-results");
    o->waits = phrase_take(phrase, "stand-in");
    o->items = page_take_bytes(ITEMS_MAX * sizeof *o->items);
    FOR_PARTS (item, phrase, " ") {
        assert_true(o->n_items < ITEMS_MAX);
        o->items[o->n_items++] = item;
    }
    o->tests = o->n_items > 0 ? (uint32_t)o->n_items : 1;
    return o;
}

/* Cut a phrase at its ">", and return what follows. */
static inline char *
cut(char *phrase)
{
    char *rest = strchr(phrase, '>');
    assert_non_null(rest);
    *rest = '\0';
    return rest + 1;
}

/* Like page_open.  "in:19" states the department's code or name. */
static inline void
page_open_in_department(struct test_page *p, char *phrase)
{
    const char *department = phrase_take_text(phrase, "in:");
    page_open(p, 'a', phrase);
    p->lookup.specialties = specialties_of(department, department);
}

#endif
