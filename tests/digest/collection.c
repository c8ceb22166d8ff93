/* Goal: a search over all kept digests finds what a search of each set would, whatever arrived
 * in whatever order and however far lists are merged; what is covered is what has no gap; a
 * member fills its own places alone. Method: hospitals whose logs exist as lists of tokens
 * only; digests of hours and days come in random order, with steps of tidying between them;
 * each answer is compared with a plain one. */
#include "tests/store/util.h"

#include "node/core/digest/collection.h"
#include "node/core/digest/entry.h"
#include "node/core/digest/set.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "tests/proto/draw.h"

enum { LOGS = 12, DAYS = 6, HOURS = 4, PER_HOUR_MAX = 300, PATIENTS = 2000 };
enum { PARTS = DAYS * HOURS, HOUR_S = DAY_S / HOURS };
static const char network[] = "yx.cn";
static const int64_t begins_s = INT64_C(20000) * DAY_S;

/* A digest that was published, and whether it is kept. */
struct published {
    struct digest_entry d;
    uint64_t leaf;
    uint8_t *set;
    size_t set_count, count;
    struct token *tokens; /* sorted */
    bool kept;
};
enum { PUBLISHED_MAX = PARTS + DAYS };
static struct published published[LOGS][PUBLISHED_MAX];
static char origins[LOGS][32];
static struct test_dir dir;
static struct store *store;

static struct token
patient(uint32_t number)
{
    struct token t;
    put_be64(t.bytes, mix(number));
    put_be64(t.bytes + 8, mix(~(uint64_t)number));
    return t;
}

static void
publish(struct published *p, const struct token *tokens, size_t count)
{
    p->tokens = malloc((count + 1) * sizeof *tokens);
    assert_non_null(p->tokens);
    memcpy(p->tokens, tokens, count * sizeof *tokens);
    p->count = digest_sort(p->tokens, count);
    p->set_count = digest_set_bytes(p->count);
    p->set = malloc(p->set_count);
    assert_non_null(p->set);
    digest_set_make(p->tokens, p->count, p->set);
    p->d.count = (uint32_t)p->count;
    sha256(p->set, p->set_count, &p->d.hash);
}

/* Each hospital has entries in each part of a day, and a digest of each; and one of each day,
 * which follows the last of its parts. */
static void
publish_all(unsigned log)
{
    static struct token day[HOURS * PER_HOUR_MAX];
    uint64_t size = 0, to = 0, day_from = 0;
    size_t count = 0;
    (void)snprintf(origins[log], sizeof origins[log], "yx.cn/h%u/pub", log);
    for (unsigned i = 0; i < PARTS; i++) {
        struct published *p = &published[log][i + i / HOURS];
        size_t from = count;
        for (unsigned k = draw(PER_HOUR_MAX / (1 + log)); k > 0; k--) {
            day[count++] = patient(draw(PATIENTS));
        }
        p->d = (struct digest_entry){.from = to,
                                     .to = size + count - from,
                                     .since_s = i == 0 ? 0 : begins_s + i * (int64_t)HOUR_S - 1,
                                     .until_s = begins_s + (i + 1) * (int64_t)HOUR_S - 1};
        p->leaf = to = p->d.to;
        size = to + 1; /* with the Digest itself */
        publish(p, day + from, count - from);
        if (i % HOURS == HOURS - 1) {
            p[1].d = p->d;
            p[1].d.from = day_from;
            p[1].d.since_s = p[1 - HOURS].d.since_s;
            p[1].d.to = p[1].leaf = to = day_from = size++;
            publish(&p[1], day, count);
            count = 0;
        }
    }
}

static int
begin(void **state)
{
    struct store_options o = {.map_bytes = 64 << 20};
    (void)state;
    dir = dir_make();
    OK(store_open(dir.path, &o, &store));
    draw_seed = 5;
    for (unsigned i = 0; i < LOGS; i++) {
        publish_all(i);
    }
    return 0;
}

static int
end(void **state)
{
    (void)state;
    for (unsigned i = 0; i < LOGS; i++) {
        for (unsigned k = 0; k < PUBLISHED_MAX; k++) {
            free(published[i][k].set);
            free(published[i][k].tokens);
        }
    }
    store_close(store);
    dir_remove(&dir);
    return 0;
}

static struct digest_item
item_of(unsigned log, const struct published *p, uint8_t entry[DIGEST_ENTRY_BYTES_MAX])
{
    return (struct digest_item){.origin = text(origins[log]),
                                .leaf = p->leaf,
                                .entry = {entry, digest_write(&p->d, entry)},
                                .set = {p->set, p->set_count},
                                .proof = text("signed by many")};
}

/* Digests that arrive together are kept in one transaction. */
static struct store_txn *arriving;

static void
arrive(void)
{
    OK(store_begin_write(store, STORE_PUBLISH, 8 << 20, &arriving));
}

static enum status
keep(unsigned log, const struct published *p, int64_t now_s)
{
    uint8_t entry[DIGEST_ENTRY_BYTES_MAX];
    struct digest_item item = item_of(log, p, entry);
    return digest_keep(arriving, network, &item, now_s);
}

/* What the model makes of a digest that arrives. */
static void
expect_keep(unsigned log, unsigned number)
{
    struct published *p = &published[log][number];
    bool day = number % (HOURS + 1) == HOURS;
    struct published *its_day = p - number % (HOURS + 1) + HOURS;
    bool there = p->kept || (!day && its_day->kept);
    assert_int_equal(keep(log, p, begins_s + DAYS * DAY_S), there ? STATUS_EXISTS : STATUS_OK);
    for (unsigned i = 0; day && i < HOURS; i++) {
        (its_day - 1 - i)->kept = false;
    }
    p->kept = p->kept || !there;
}

static bool
tidy(int64_t before_s, int64_t now_s)
{
    struct store_txn *t;
    bool more;
    OK(store_begin_write(store, STORE_PUBLISH, 4 << 20, &t));
    OK(digest_tidy(t, network, before_s, now_s, &more));
    OK(store_commit(t));
    return more;
}

static bool
is_hit(const struct digest_hits *hits, unsigned log, const struct published *p, uint32_t place)
{
    unsigned found = 0;
    for (size_t i = 0; i < hits->count; i++) {
        const struct digest_hit *h = &hits->at[i];
        found += strcmp(h->origin, origins[log]) == 0 && h->leaf == p->leaf &&
                 h->place == place && h->which == 1 && h->since_s == p->d.since_s &&
                 h->until_s == p->d.until_s;
    }
    assert_in_range(found, 0, 1);
    return found == 1;
}

/* Search for a patient, and compare with each kept digest from `from_s` on. */
static void
expect_found(struct store_txn *t, uint32_t number, int64_t from_s)
{
    const struct token tokens[2] = {patient(PATIENTS + number), patient(number)};
    struct digest_hits hits;
    size_t want = 0;
    OK(digest_search(t, network, tokens, 2, from_s, &hits));
    for (unsigned log = 0; log < LOGS; log++) {
        for (unsigned i = 0; i < PUBLISHED_MAX; i++) {
            const struct published *p = &published[log][i];
            for (uint32_t k = 0; p->kept && p->d.until_s >= from_s && k < p->count; k++) {
                if (memcmp(&p->tokens[k], &tokens[1], sizeof tokens[1]) == 0) {
                    assert_true(is_hit(&hits, log, p, k));
                    want++;
                }
            }
        }
    }
    assert_int_equal(hits.count, want); /* with these few no stranger looks alike */
    digest_hits_free(&hits);
}

static void
expect_covered(struct store_txn *t, unsigned log)
{
    struct digest_cover c;
    const struct published *last = NULL, *first = NULL;
    for (unsigned i = 0; i < PUBLISHED_MAX; i++) {
        const struct published *p = &published[log][i];
        if (p->kept) {
            first = first == NULL || p->d.from > last->d.to ? p : first;
            last = p;
        }
    }
    enum status st = digest_covered(t, network, text(origins[log]), &c);
    assert_int_equal(st, last == NULL ? STATUS_NOT_FOUND : STATUS_OK);
    if (last != NULL) {
        assert_int_equal(c.from, first->d.from);
        assert_int_equal(c.to, last->d.to);
        assert_int_equal(c.leaf, last->leaf);
        assert_int_equal(c.until_s, last->d.until_s);
        assert_int_equal(c.since_s, first->d.since_s);
    }
}

/* The kept digests of a log come back as they were. */
static void
expect_given(struct store_txn *t, unsigned log)
{
    uint8_t entry[DIGEST_ENTRY_BYTES_MAX];
    struct digest_item got = {.leaf = UINT64_MAX};
    for (unsigned i = 0; i < PUBLISHED_MAX; i++) {
        const struct published *p = &published[log][i];
        if (p->kept) {
            const struct digest_item want = item_of(log, p, entry);
            OK(digest_next(t, network, want.origin, got.leaf + 1, &got));
            assert_int_equal(got.leaf, want.leaf);
            assert_int_equal(got.entry.count, want.entry.count);
            assert_memory_equal(got.entry.bytes, want.entry.bytes, want.entry.count);
            assert_int_equal(got.set.count, want.set.count);
            assert_memory_equal(got.set.bytes, want.set.bytes, want.set.count);
            assert_int_equal(got.proof.count, want.proof.count);
            assert_memory_equal(got.proof.bytes, want.proof.bytes, want.proof.count);
        }
    }
    assert_int_equal(digest_next(t, network, text(origins[log]), got.leaf + 1, &got),
                     STATUS_NOT_FOUND);
}

static void
expect_all(int64_t from_s)
{
    struct store_txn *t;
    OK(store_begin_read(store, &t));
    for (unsigned i = 0; i < 30; i++) {
        expect_found(t, draw(PATIENTS), from_s);
    }
    for (unsigned log = 0; log < LOGS; log++) {
        expect_covered(t, log);
        expect_given(t, log);
    }
    store_abort(t);
}

static void
a_search_finds_what_is_in_any_kept_digest_and_nothing_else(void **state)
{
    int64_t now_s = begins_s;
    (void)state;
    for (unsigned round = 0; round < 40; round++) {
        arrive();
        for (unsigned i = 0; i < 25; i++) {
            expect_keep(draw(LOGS), draw(PUBLISHED_MAX));
        }
        OK(store_commit(arriving));
        for (unsigned i = draw(4); i > 0; i--) {
            (void)tidy(0, now_s += draw(4) * 3600);
        }
        expect_all(draw(2) == 0 ? 0 : begins_s + draw(DAYS * DAY_S));
    }
    arrive();
    for (unsigned log = 0; log < LOGS; log++) {
        for (unsigned i = 0; i < PUBLISHED_MAX; i++) {
            expect_keep(log, i);
        }
    }
    OK(store_commit(arriving));
    unsigned steps = 0;
    while (tidy(0, now_s + 30 * DAY_S)) {
        assert_in_range(++steps, 1, 1000);
    }
    expect_all(0);
}

static void
old_digests_go_and_the_others_still_say_since_when_they_know_all(void **state)
{
    int64_t before_s = begins_s + 3 * DAY_S;
    unsigned steps = 0;
    (void)state;
    while (tidy(before_s, begins_s + 20 * DAY_S)) {
        assert_in_range(++steps, 1, 1000);
    }
    for (unsigned log = 0; log < LOGS; log++) {
        for (unsigned i = 0; i < 3 * (HOURS + 1); i++) {
            published[log][i].kept = false;
        }
    }
    expect_all(before_s);
}

static void
what_is_no_digest_of_this_set_is_not_kept(void **state)
{
    struct published p = published[0][PUBLISHED_MAX - 1];
    int64_t now_s = p.d.until_s;
    (void)state;
    arrive();
    p.leaf += 5;
    p.d.to = p.leaf + 1;
    assert_int_equal(keep(0, &p, now_s), STATUS_MALFORMED);
    p.d.to = p.leaf;
    assert_int_equal(keep(0, &p, now_s - DAY_S), STATUS_NOT_YET);
    p.set[p.set_count / 2] ^= 1;
    assert_int_equal(keep(0, &p, now_s), STATUS_BAD_PROOF);
    sha256(p.set, p.set_count, &p.d.hash);
    p.set[0] ^= 1; /* its count */
    assert_int_equal(keep(0, &p, now_s), STATUS_BAD_PROOF);
    sha256(p.set, p.set_count, &p.d.hash);
    assert_int_equal(keep(0, &p, now_s), STATUS_TOO_BIG);
    p.set[0] ^= 1;
    p.set[p.set_count / 2] ^= 1;
    sha256(p.set, p.set_count, &p.d.hash);
    p.d.count--;
    assert_int_equal(keep(0, &p, now_s), STATUS_MALFORMED);
    p.d.count++;
    assert_int_equal(keep(0, &p, now_s), STATUS_OK);
    OK(store_commit(arriving));
    published[0][PUBLISHED_MAX - 1] = p;
    expect_all(0);
}

static void
a_member_that_writes_a_digest_for_each_entry_fills_its_own_places(void **state)
{
    struct published p = {.leaf = 0};
    const struct token one = patient(7);
    struct store_txn *t;
    struct digest_hits hits;
    (void)state;
    (void)strcpy(origins[1], "yx.cn/liar/pub");
    arrive();
    for (uint64_t i = 0; i < DIGEST_KEPT_MAX + 3; i++) {
        p.d = (struct digest_entry){
            .from = 2 * i, .to = 2 * i + 1, .until_s = begins_s + 9 * DAY_S};
        p.leaf = 2 * i + 1;
        publish(&p, &one, 1);
        assert_int_equal(keep(1, &p, begins_s + 9 * DAY_S),
                         i < DIGEST_KEPT_MAX ? STATUS_OK : STATUS_TOO_BIG);
        free(p.set);
        free(p.tokens);
    }
    OK(store_commit(arriving));
    OK(store_begin_read(store, &t));
    OK(digest_search(t, network, &one, 1, begins_s + 8 * DAY_S, &hits));
    assert_int_equal(hits.count, DIGEST_HITS_MAX);
    assert_int_equal(hits.left_out, DIGEST_KEPT_MAX - DIGEST_HITS_MAX);
    digest_hits_free(&hits);
    store_abort(t);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_search_finds_what_is_in_any_kept_digest_and_nothing_else),
        cmocka_unit_test(old_digests_go_and_the_others_still_say_since_when_they_know_all),
        cmocka_unit_test(what_is_no_digest_of_this_set_is_not_kept),
        cmocka_unit_test(a_member_that_writes_a_digest_for_each_entry_fills_its_own_places),
    };
    return cmocka_run_group_tests(tests, begin, end);
}
