#include "node/exchange/order/known.h"

#include <sodium.h>

#include "crypto/sha256.h"

/* An older value may be from before an emergency patient arrived. */
enum { OWN_DRAW_MS = 6 * 3600 * 1000 };

struct known_key
known_key_of(const char *const *texts)
{
    struct hash hash = {{0}};
    for (; *texts != NULL; texts++) {
        sha256_2((struct view){hash.bytes, HASH_BYTES}, text_view(*texts), &hash);
    }

    struct known_key key;
    sodium_bin2hex(key.text, sizeof key.text, hash.bytes, sizeof key.text / 2);
    return key;
}

struct known_key
known_key_of_row(const struct order_row *row)
{
    /* A value is news again if it has become graver, or a later report says more of it. */
    char state[64];
    const bool has_changed = !row->critical && (row->causes & CAUSE_CHANGED) != 0;
    snprintf(state, sizeof state, "%lld %d%d%d%d", row->leaf, row->critical, row->unclear,
             row->in_doubt, has_changed);
    const char *later = row->later == NULL ? "" : row->later->impression;

    /* The body parts of one report are one danger. */
    const char *test = text_begins(text_view(row->item), "LAB.") ? row->item : "";
    const char *words = row->value[0] != '\0' ? row->value : row->report->impression;
    return known_key_of((const char *[]){row->origin, state, test, words, later, NULL});
}

struct known_key
known_key_of_report(const Hr__Answer__Listed *report)
{
    char state[64];
    snprintf(state, sizeof state, "%lld %d", (long long)report->leaf, report->in_doubt);
    return known_key_of((const char *[]){report->origin, state, NULL});
}

static bool
is_known(const struct order_values *answer, const struct order_row *row, const json_t *noted,
         bool is_emergency)
{
    /* Each order of a blood group may precede a transfusion. */
    if ((row->causes & CAUSE_GROUPS_DIFFER) != 0) {
        return false;
    }

    /* The hospital's own laboratory telephones a critical value. */
    if (row->source != ROW_OF_OTHER) {
        const bool is_fresh = llabs(answer->lookup->at * 1000 - row->at_ms) <= OWN_DRAW_MS;
        return row->source == ROW_OF_WARD || (is_emergency && is_fresh);
    }
    return json_object_size(noted) > 0 &&
           json_object_get(noted, known_key_of_row(row).text) != NULL;
}

void
known_mark(struct order_values *answer, const json_t *noted, bool is_emergency)
{
    const struct order_rows lists[] = {answer->results, answer->critical, answer->unresolved};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        for (size_t k = 0; k < lists[i].count; k++) {
            lists[i].at[k].known = is_known(answer, &lists[i].at[k], noted, is_emergency);
        }
    }
}

static void
add_row(json_t *keys, const struct order_row *row, bool is_shown_danger)
{
    if (is_shown_danger) {
        json_set_text(keys, known_key_of_row(row).text, "");
    }
}

void
known_add_line(json_t *keys, const struct order_values *answer, const struct line *line)
{
    LINE_ENTRIES (entry, line) {
        add_row(keys, entry->row, danger_of_row(answer, entry->row) != DANGER_NONE);
    }
    for (size_t i = 0; i < line->other_count; i++) {
        const struct order_row *row = line->others[i].row;
        add_row(keys, row, danger_of_other(answer, line, row) != DANGER_NONE);
    }
    ROWS_EACH (row, answer->unresolved) {
        add_row(keys, row, danger_is_beside(answer, line, row));
    }
}

json_t *
known_after_page(const struct order_model *order)
{
    const struct order_values *answer = &order->answer;
    json_t *keys = json_object();
    LINES_EACH (line, order) {
        known_add_line(keys, answer, line);
    }

    ROWS_EACH (row, answer->results) {
        add_row(keys, row, row->alarm);
    }

    ROWS_EACH (row, answer->critical) {
        add_row(keys, row, true);
    }

    const Hr__Answer__Inventory *listed = answer->lookup->inventory;
    for (size_t i = 0; listed != NULL && i < listed->n_recent; i++) {
        if (listed->recent[i]->examination) {
            json_set_text(keys, known_key_of_report(listed->recent[i]).text, "");
        }
    }
    return keys;
}
