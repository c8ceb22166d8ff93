/* Goal: a wrong clock never becomes the node's time while its peers know better, and peers
 * cannot move a right one.
 * Method: tables of clocks, in days from the true time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/gossip/clock_vote.h"

static const int64_t day_ms = 86400000;

struct example {
    int own;
    size_t count;
    int peers[4]; /* The first one is a witness. */
    enum clock_verdict verdict;
    int used;
};

static void
check(struct clock_vote before, bool looks_slow, const struct example *examples, size_t count)
{
    for (const struct example *x = examples; x < examples + count; x++) {
        struct clock_vote vote = before;
        struct peer_clock peers[4];
        for (size_t i = 0; i < x->count; i++) {
            peers[i] = (struct peer_clock){x->peers[i] * day_ms, i == 0};
        }
        clock_vote_count(&vote, x->own * day_ms, -30 * day_ms, looks_slow, peers, x->count);
        assert_int_equal(vote.verdict, x->verdict);
        assert_int_equal(clock_vote_offset(&vote, x->own * day_ms), x->used * day_ms);
    }
}

static void
peers_keep_a_node_at_the_agreed_time_but_cannot_move_it(void **state)
{
    static const struct example examples[] = {
        {365, 1, {0}, CLOCK_OUTVOTED, 0},      {-1, 3, {0, 0, -1}, CLOCK_OUTVOTED, 0},
        {0, 3, {9, 9, 9}, CLOCK_DISPUTED, 0},  {0, 3, {-9, -9, 0}, CLOCK_CONFIRMED, 0},
        {5, 3, {5, 5, 0}, CLOCK_CONFIRMED, 5}, {5, 0, {0}, CLOCK_ALONE, 5}};
    const struct clock_vote agreed = {CLOCK_CONFIRMED, true, 0};
    (void)state;
    check(agreed, false, examples, sizeof examples / sizeof *examples);
    assert_int_equal(clock_vote_offset(&agreed, day_ms), 0);
    assert_int_equal(clock_vote_offset(&agreed, 5000), 5000);
}

static void
at_a_start_only_a_majority_with_a_witness_sets_a_credible_time(void **state)
{
    static const struct example examples[] = {
        {365, 2, {0, 0}, CLOCK_OUTVOTED, 0},     {365, 1, {0}, CLOCK_DISPUTED, 365},
        {-365, 2, {0, 0}, CLOCK_OUTVOTED, 0},    {0, 3, {9, 9, 9}, CLOCK_DISPUTED, 0},
        {0, 3, {0, -9, -9}, CLOCK_CONFIRMED, 0}, {0, 2, {-31, -31}, CLOCK_DISPUTED, 0}};
    (void)state;
    check((struct clock_vote){0}, false, examples, sizeof examples / sizeof *examples);

    /* The only witness agrees with this node. */
    check((struct clock_vote){0}, false,
          &(struct example){0, 4, {0, -9, -9, -9}, CLOCK_CONFIRMED, 0}, 1);
    /* Before any agreement, the peers' time counts, and not that of the machine. */
    check((struct clock_vote){0}, false, &(struct example){0, 2, {-9, -9}, CLOCK_OUTVOTED, -9},
          1);
    assert_true(clocks_differ(INT64_MAX, INT64_MIN));
}

static void
a_later_own_entry_lets_only_a_majority_set_the_clock_ahead(void **state)
{
    static const struct example slow[] = {{-1, 2, {0, 0}, CLOCK_OUTVOTED, 0},
                                          {-1, 1, {0}, CLOCK_DISPUTED, -1},
                                          {0, 2, {0, 0}, CLOCK_CONFIRMED, 0},
                                          {1, 2, {0, 0}, CLOCK_OUTVOTED, 0}};
    static const struct example without_entry = {-1, 2, {0, 0}, CLOCK_DISPUTED, -1};
    (void)state;
    check((struct clock_vote){0}, true, slow, sizeof slow / sizeof *slow);
    check((struct clock_vote){0}, false, &without_entry, 1);
}

static void
a_peer_supports_every_clock_within_ten_minutes(void **state)
{
    const int64_t skew_ms = 600000;
    (void)state;

    /* Our clock is still near the agreed time, although that has more supporters. */
    struct clock_vote vote = {CLOCK_CONFIRMED, true, 0};
    struct peer_clock behind[] = {{0, true}, {-skew_ms, false}};
    clock_vote_count(&vote, skew_ms, -day_ms, false, behind, 2);
    assert_int_equal(vote.verdict, CLOCK_CONFIRMED);

    /* Each time has three supporters, and after an agreement a witness breaks no tie. */
    vote = (struct clock_vote){CLOCK_CONFIRMED, true, 0};
    struct peer_clock spread[] = {
        {0, true}, {skew_ms, false}, {skew_ms, false}, {2 * skew_ms, false}};
    clock_vote_count(&vote, 2 * skew_ms, -day_ms, false, spread, 4);
    assert_int_equal(vote.verdict, CLOCK_CONFIRMED);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(peers_keep_a_node_at_the_agreed_time_but_cannot_move_it),
        cmocka_unit_test(a_peer_supports_every_clock_within_ten_minutes),
        cmocka_unit_test(at_a_start_only_a_majority_with_a_witness_sets_a_credible_time),
        cmocka_unit_test(a_later_own_entry_lets_only_a_majority_set_the_clock_ahead)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
