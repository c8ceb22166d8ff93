#include "node/oversight/figures/touched_io.h"

#include "node/oversight/audit/trail/links.h"
#include "node/oversight/figures/link_index_io.h"

/* The limit on the depth of the search.  Three rounds suffice to get from an outcome to all
 * other outcomes of its visit. */
enum { ROUNDS_MAX = 8 };

/* A breadth-first search over links. */
struct search {
    const struct touched *touched;
    uint32_t log;

    /* The links that earlier rounds have followed, that this round follows, and that the next
     * will follow. */
    struct number_set done, wanted, next;
};

static bool
has_link_in(const struct trail_fact *fact, const struct number_set *set)
{
    uint64_t links[TRAIL_LINKS_MAX];
    for (size_t k = trail_links(fact, links); k-- > 0;) {
        if (number_set_has(set, links[k])) {
            return true;
        }
    }
    return false;
}

static enum status
select_fact(struct search *search, struct trail_fact *fact, bool is_new)
{
    uint64_t links[TRAIL_LINKS_MAX];
    for (size_t k = trail_links(fact, links); k-- > 0;) {
        if (!number_set_has(&search->wanted, links[k])) {
            number_set_add(&search->next, links[k]);
        }
    }

    fact->log = search->log;
    if (!is_new) {
        TRY(sorter_add(search->touched->before, fact));
    }
    return sorter_add(search->touched->after, fact);
}

static enum status
take_piece(void *ctx, const struct piece *piece)
{
    struct search *search = ctx;
    struct trail_fact *facts = piece->items;
    const bool is_new = piece->offset >= search->touched->counted[search->log].bytes;
    for (struct trail_fact *fact = facts; fact < facts + piece->count; fact++) {
        const bool is_first_reached =
            has_link_in(fact, &search->wanted) && !has_link_in(fact, &search->done);
        if ((is_new || is_first_reached) &&
            facts_include(&search->touched->logs[search->log], fact)) {
            TRY(select_fact(search, fact, is_new));
        }
    }
    return STATUS_OK;
}

/* Select the earlier facts of one log that have a wanted link. */
static enum status
search_log(struct facts_source *from, struct search *search)
{
    const struct pieces file =
        facts_file(from, &search->touched->logs[search->log], search->touched->month);
    const uint64_t counted_bytes = search->touched->counted[search->log].bytes;
    struct number_set offsets = {0};
    if (counted_bytes == 0) {
        return STATUS_OK;
    }

    enum status st = link_index_find(&file, &search->wanted, &offsets, from->error);
    number_set_sort(&offsets);
    for (size_t i = 0; i < offsets.count && offsets.at[i] < counted_bytes; i++) {
        THEN(st, pieces_read_one(&file, offsets.at[i], take_piece, search));
    }

    free(offsets.at);
    return st;
}

static enum status
run_round(struct facts_source *from, struct search *search)
{
    for (size_t i = 0; i < search->wanted.count; i++) {
        number_set_add(&search->done, search->wanted.at[i]);
    }
    free(search->wanted.at);
    search->wanted = search->next;
    search->next = (struct number_set){0};
    number_set_sort(&search->done);
    number_set_sort(&search->wanted);

    for (search->log = 0; search->log < search->touched->log_count; search->log++) {
        TRY(search_log(from, search));
    }
    return STATUS_OK;
}

enum status
touched_select(struct facts_source *from, const struct touched *touched)
{
    struct search search = {.touched = touched};
    enum status st = STATUS_OK;
    for (; st == STATUS_OK && search.log < touched->log_count; search.log++) {
        const struct pieces file = facts_file(from, &touched->logs[search.log], touched->month);
        st = pieces_read(&file, touched->counted[search.log], take_piece, &search);
    }
    for (unsigned round = 0; st == STATUS_OK && search.next.count > 0; round++) {
        st = round < ROUNDS_MAX ? run_round(from, &search) : STATUS_TOO_BIG;
    }

    free(search.done.at);
    free(search.wanted.at);
    free(search.next.at);
    return st;
}
