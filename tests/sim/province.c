/* Goal: a node can keep the digests of a whole province, and search them quickly: bytes, times
 * and vain questions at the real size, with hospitals that are off for a week, one that leaves
 * out a patient, and one that is new. Method: hospitals exist as their patients of each day,
 * drawn by number, so that each answer can be checked; one node's store, and all that keeps and
 * searches digests, is the real one. */
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/digest/collection.h"
#include "node/core/digest/make.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "proto/log.pb-c.h"
#include "proto/text.h"
#include "store/log.h"
#include "tests/sim/node.h"
#include "tests/sim/province.h"
#include "tests/sim/sim.h"

constexpr int FIRST_DAY = 20527; /* 2026-03-15: a quarter ends after 17 days */
constexpr int PEOPLE = 60000000; /* in the province */
/* a day, at the smallest hospital; at the largest 220 times as many */
constexpr int REPORTS_LEAST = 500;
constexpr int REPORTS_TIMES = 220;
constexpr int REPORTS_PER_PATIENT = 3;
constexpr int PROOF_BYTES = 1500; /* a signed head with cosignatures, and a path in its tree */
constexpr int AWAY_FROM = 3;      /* days on which one hospital in a hundred is off */
constexpr int AWAY_DAYS = 7;
constexpr int HOURS = 16;    /* of the day on which look-ups are made */
constexpr int TOGETHER = 50; /* digests kept in one transaction */
static const char network[] = "province.cn";

/* Fails the run, also where nothing is asserted. */
#define MUST(condition)                                                                        \
    do {                                                                                       \
        if (!(condition)) {                                                                    \
            fprintf(stderr, "province: %s:%d: not so: %s\n", __FILE__, __LINE__, #condition);  \
            exit(1);                                                                           \
        }                                                                                      \
    } while (0)
#define OK(x) MUST((x) == STATUS_OK)

struct hospital {
    char origin[48];
    uint32_t patients; /* a day, some of them twice */
    uint64_t size;     /* of its log */
    uint64_t to;       /* where its last digest ended, */
    uint64_t day_from; /* and the last one of a day */
    int64_t day_since_s, since_s;
    unsigned first_day; /* of those that no digest covers */
};

struct province {
    struct hospital *hospitals;
    unsigned count, days;
    struct store *store;
    char scratch[64];
    struct token *tokens;
    uint8_t *set;
    uint64_t sent, patients, kept; /* of the last day, or of its hours */
    double keep_s, tidy_s;
};

static double
seconds(clockid_t clock)
{
    struct timespec t;
    (void)clock_gettime(clock, &t);
    return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static uint64_t
mix(uint64_t a, uint64_t b)
{
    struct sim_rng r = {a * UINT64_C(0x9e3779b97f4a7c15) ^ b};
    return sim_random(&r);
}

/* The token of a person in the quarter of a day. */
static struct token
token_of(uint64_t person, unsigned day)
{
    struct token t;
    uint64_t quarter = day >= 17;
    put_be64(t.bytes, mix(person, 7 + quarter));
    put_be64(t.bytes + 8, mix(person, 9 + quarter));
    return t;
}

/* Who is the patient `i` of a hospital on a day? */
static uint64_t
person_of(unsigned hospital, unsigned day, uint32_t i)
{
    return mix((uint64_t)hospital << 32 | i, day) % PEOPLE;
}

static int64_t
time_of(unsigned day)
{
    return ((int64_t)FIRST_DAY + day) * DAY_S;
}

static bool
is_away(unsigned hospital, unsigned day)
{
    return hospital % 100 == 7 && day >= AWAY_FROM && day < AWAY_FROM + AWAY_DAYS;
}

/* A store is emptied of the work that waits. */
static void
tidy(struct province *p, struct store *store, int64_t now_s)
{
    double began = seconds(CLOCK_PROCESS_CPUTIME_ID);
    for (bool more = true; more;) {
        struct store_txn *t;
        OK(store_begin_write(store, STORE_PUBLISH, 8 << 20, &t));
        OK(digest_tidy(t, network, 0, now_s, &more));
        OK(store_commit(t));
    }
    p->tidy_s += seconds(CLOCK_PROCESS_CPUTIME_ID) - began;
}

/* A hospital writes the digest of entries [from, size), with `count` tokens, and the node gets
 * it. */
static void
publish(struct province *p, struct store_txn *t, struct hospital *h, uint64_t from,
        int64_t since_s, size_t count, int64_t until_s)
{
    static const uint8_t proof[PROOF_BYTES];
    uint8_t entry[DIGEST_ENTRY_BYTES_MAX];
    count = digest_sort(p->tokens, count);
    struct digest_entry d = {.from = from,
                             .to = h->size,
                             .since_s = since_s,
                             .until_s = until_s,
                             .count = (uint32_t)count};
    struct digest_item item = {.origin = text_view(h->origin),
                               .leaf = h->size,
                               .set = {p->set, digest_set_bytes(count)},
                               .proof = {proof, sizeof proof}};
    h->to = h->size++;
    digest_set_make(p->tokens, count, p->set);
    sha256(p->set, item.set.count, &d.hash);
    item.entry = (struct view){entry, digest_write(&d, entry)};
    double began = seconds(CLOCK_PROCESS_CPUTIME_ID);
    OK(digest_keep(t, network, &item, until_s));
    p->keep_s += seconds(CLOCK_PROCESS_CPUTIME_ID) - began;
    p->sent += item.entry.count + item.set.count;
    p->patients += count;
    p->kept++;
}

/* Patients of a part of a day, parts / of: those of all parts are those of the day. */
static size_t
draw(struct province *p, unsigned hospital, unsigned day, unsigned part, unsigned of,
     size_t count)
{
    uint32_t all = p->hospitals[hospital].patients;
    for (uint32_t i = all / of * part; i < (part + 1 == of ? all : all / of * (part + 1));
         i++) {
        p->tokens[count++] = token_of(person_of(hospital, day, i), day);
    }
    return count;
}

/* The digest of a day; after days without any, one for each day, all written now. */
static void
publish_day(struct province *p, struct store_txn *t, unsigned number, unsigned day)
{
    struct hospital *h = &p->hospitals[number];
    for (; h->first_day <= day; h->first_day++) {
        h->size += (uint64_t)h->patients * REPORTS_PER_PATIENT;
        publish(p, t, h, h->day_from, h->day_since_s, draw(p, number, h->first_day, 0, 1, 0),
                time_of(day + 1));
        h->day_from = h->to;
    }
    h->day_since_s = h->since_s = time_of(day + 1);
}

static void
publish_hour(struct province *p, struct store_txn *t, unsigned number, unsigned day,
             unsigned hour)
{
    struct hospital *h = &p->hospitals[number];
    int64_t now_s = time_of(day) + (hour + 1) * 3600;
    size_t count = draw(p, number, day, hour, 24, 0);
    h->size += count * REPORTS_PER_PATIENT;
    publish(p, t, h, h->to, h->since_s, count, now_s);
    h->since_s = now_s;
}

typedef void (*publish_fn)(struct province *p, struct store_txn *t, unsigned number,
                           unsigned day, unsigned hour);

static void
one_day(struct province *p, struct store_txn *t, unsigned number, unsigned day, unsigned hour)
{
    (void)hour;
    if (!is_away(number, day)) {
        publish_day(p, t, number, day);
    }
}

/* All hospitals publish, and the node tidies while they do. */
static void
everybody(struct province *p, publish_fn fn, unsigned day, unsigned hour, int64_t now_s)
{
    for (unsigned i = 0; i < p->count; i += TOGETHER) {
        struct store_txn *t;
        OK(store_begin_write(p->store, STORE_PUBLISH, TOGETHER * (2u << 20), &t));
        for (unsigned k = i; k < i + TOGETHER && k < p->count; k++) {
            fn(p, t, k, day, hour);
        }
        OK(store_commit(t));
        tidy(p, p->store, now_s);
    }
}

/* ---- look-ups ------------------------------------------------------------------------------
 */

/* Search for a person in this quarter and the last one. */
static size_t
look_up(struct store *store, uint64_t person, unsigned day, struct digest_hits *hits)
{
    struct store_txn *t;
    const struct token tokens[2] = {token_of(person, 0), token_of(person, day)};
    OK(store_begin_read(store, &t));
    OK(digest_search(t, network, tokens, 2, 0, hits));
    store_abort(t);
    return hits->count;
}

/* Is the digest of this hospital and day among the hits? */
static bool
is_found(const struct digest_hits *hits, const struct hospital *h, int64_t at_s)
{
    for (size_t i = 0; i < hits->count; i++) {
        const struct digest_hit *hit = &hits->at[i];
        if (strcmp(hit->origin, h->origin) == 0 && hit->since_s <= at_s &&
            hit->until_s > at_s) {
            return true;
        }
    }
    return false;
}

static void
look_ups(struct province *p, struct sim_rng *rng, unsigned count)
{
    struct digest_hits hits;
    uint64_t vain = 0, found = 0;
    double began = seconds(CLOCK_PROCESS_CPUTIME_ID);
    for (unsigned i = 0; i < count; i++) {
        vain += look_up(p->store, PEOPLE + sim_random(rng) % PEOPLE, p->days, &hits);
        digest_hits_free(&hits);
    }
    double stranger = seconds(CLOCK_PROCESS_CPUTIME_ID);
    for (unsigned i = 0; i < count; i++) {
        unsigned number = (unsigned)sim_below(rng, p->count);
        unsigned day = (unsigned)sim_below(rng, p->days);
        struct hospital *h = &p->hospitals[number];
        uint64_t person = person_of(number, day, (uint32_t)sim_below(rng, h->patients));
        found += look_up(p->store, person, p->days, &hits);
        MUST(is_found(&hits, h, time_of(day) + DAY_S / 2));
        digest_hits_free(&hits);
    }
    double patient = seconds(CLOCK_PROCESS_CPUTIME_ID);
    printf(
        "a look-up at the asker: %.2f ms, of a patient with %.1f days at hospitals %.2f ms\n",
        (stranger - began) * 1e3 / count, (double)found / count,
        (patient - stranger) * 1e3 / count);
    printf("vain questions in a look-up: %.3f\n", (double)vain / count);
}

/* ---- a patient who was left out ------------------------------------------------------------
 */

static void
append(struct province *p, struct store_txn *t, uint32_t log, size_t count)
{
    enum { AT_ONCE = 1000, ENTRY_BYTES = 128 };
    static uint8_t bytes[AT_ONCE][ENTRY_BYTES];
    struct view entries[AT_ONCE];
    uint8_t filler[BRIEF_BYTES] = {1};
    for (size_t i = 0; i < count;) {
        size_t n = 0;
        for (; n < AT_ONCE && i < count; n++, i++) {
            Hr__PubEntry e = HR__PUB_ENTRY__INIT;
            Hr__Publish m = HR__PUBLISH__INIT;
            m.token =
                (ProtobufCBinaryData){TOKEN_BYTES, p->tokens[i / REPORTS_PER_PATIENT].bytes};
            m.epoch = 1;
            m.sealed = (ProtobufCBinaryData){HASH_BYTES, filler};
            m.brief = (ProtobufCBinaryData){BRIEF_BYTES, filler};
            e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
            e.publish = &m;
            entries[n] = (struct view){bytes[n], hr__pub_entry__pack(&e, bytes[n])};
        }
        OK(store_log_append(t, log, entries, n, NULL, NULL));
    }
}

/* The largest hospital leaves out one patient. Whoever holds its log computes the digest again.
 */
static void
liar(struct province *p)
{
    struct store_txn *t;
    struct digest_made made;
    struct digest_entry d;
    uint32_t log;
    const unsigned largest = p->count - 1;
    size_t patients = draw(p, largest, 0, 0, 1, 0), entries = patients * REPORTS_PER_PATIENT;
    OK(store_begin_write(p->store, STORE_PUBLISH, 64 << 20, &t));
    OK(store_log_create(t, text_view(p->hospitals[largest].origin), 0, 0, &log));
    append(p, t, log, entries);
    OK(digest_make(t, log, 0, entries, 0, time_of(1), &made));
    OK(digest_read((struct view){made.entry, made.entry_count}, &d));
    double began = seconds(CLOCK_PROCESS_CPUTIME_ID);
    OK(digest_verify(t, log, entries, &d));
    double took = seconds(CLOCK_PROCESS_CPUTIME_ID) - began;
    size_t count = digest_sort(p->tokens, patients);
    p->tokens[count / 2] = p->tokens[count - 1];
    count = digest_sort(p->tokens, count - 1);
    digest_set_make(p->tokens, count, p->set);
    sha256(p->set, digest_set_bytes(count), &d.hash);
    d.count = (uint32_t)count;
    MUST(digest_verify(t, log, entries, &d) == STATUS_BAD_PROOF);
    digest_made_free(&made);
    store_abort(t);
    printf("one of %zu patients left out: proven by the log in %.0f ms\n", count + 1,
           took * 1e3);
}

/* ---- who comes later -----------------------------------------------------------------------
 */

static struct store *
open_store(struct province *p, const char *name, bool read_only)
{
    char path[128];
    struct store_options o = {.map_bytes = 64 << 20, .read_only = read_only};
    struct store *store;
    (void)snprintf(path, sizeof path, "%s/%s", p->scratch, name);
    MUST(mkdir(path, 0700) == 0 || read_only);
    OK(store_open(path, &o, &store));
    return store;
}

/* A new hospital gets all that this node keeps, and then finds the same. */
static void
newcomer(struct province *p, struct sim_rng *rng)
{
    struct store *store = open_store(p, "new", false);
    struct store_txn *from, *t;
    const int64_t now_s = time_of(p->days + 1);
    uint64_t bytes = 0, digests = 0;
    double began = seconds(CLOCK_PROCESS_CPUTIME_ID);
    OK(store_begin_read(p->store, &from));
    for (unsigned i = 0; i < p->count; i++) {
        struct digest_item item;
        uint64_t next = 0;
        enum status st;
        OK(store_begin_write(store, STORE_PUBLISH, 64 << 20, &t));
        while ((st = digest_next(from, network, text_view(p->hospitals[i].origin), next,
                                 &item)) == STATUS_OK) {
            OK(digest_keep(t, network, &item, now_s));
            next = item.leaf + 1;
            bytes += item.entry.count + item.set.count;
            digests++;
        }
        MUST(st == STATUS_NOT_FOUND);
        OK(store_commit(t));
        if (i % TOGETHER == 0) {
            tidy(p, store, now_s);
        }
    }
    store_abort(from);
    tidy(p, store, now_s);
    printf("a new hospital: %llu digests, %.0f MB, %.0f s of processor time\n",
           (unsigned long long)digests, (double)bytes / 1e6,
           seconds(CLOCK_PROCESS_CPUTIME_ID) - began);
    for (unsigned i = 0; i < 200; i++) {
        struct digest_hits a, b;
        unsigned number = (unsigned)sim_below(rng, p->count);
        uint64_t person = person_of(number, (unsigned)sim_below(rng, p->days), 0);
        MUST(look_up(p->store, person, p->days, &a) == look_up(store, person, p->days, &b));
        digest_hits_free(&a);
        digest_hits_free(&b);
    }
    store_close(store);
}

/* Look up with nothing of the store in memory. Only a file on a disk can show that. */
static void
cold(struct province *p, struct sim_rng *rng)
{
    constexpr int TIMES = 20;
    char path[160], folder[128], from[128];
    double sum = 0, most = 0;
    (void)snprintf(from, sizeof from, "%s/asker", p->scratch);
    (void)strcpy(p->scratch, "/tmp/huren-province-XXXXXX");
    MUST(mkdtemp(p->scratch) != NULL);
    (void)snprintf(folder, sizeof folder, "%s/asker", p->scratch);
    MUST(mkdir(folder, 0700) == 0);
    files_copy(from, folder, "data.mdb");
    files_copy(from, folder, "lock.mdb");
    (void)snprintf(path, sizeof path, "%s/data.mdb", folder);
    for (unsigned i = 0; i < TIMES; i++) {
        struct digest_hits hits;
        int fd = open(path, O_RDONLY);
        MUST(fd >= 0 && fdatasync(fd) == 0 &&
             posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) == 0);
        (void)close(fd);
        struct store *store = open_store(p, "asker", true);
        double began = seconds(CLOCK_MONOTONIC);
        (void)look_up(store, sim_random(rng) % PEOPLE, p->days, &hits);
        double took = seconds(CLOCK_MONOTONIC) - began;
        sum += took;
        most = took > most ? took : most;
        digest_hits_free(&hits);
        store_close(store);
    }
    printf("with nothing in memory: %.1f ms, at most %.1f\n", sum * 1e3 / TIMES, most * 1e3);
    files_remove(p->scratch);
}

/* ---- all of it -----------------------------------------------------------------------------
 */

/* Sizes spread evenly in their logarithm: half of all hospitals have less than a tenth of what
 * the largest has, and together 1,000 have 20 million reports a day. */
static void
found(struct province *p)
{
    double factor = 1, reports = REPORTS_LEAST, step = 1;
    uint64_t sum = 0;
    while (factor < REPORTS_TIMES) { /* step = REPORTS_TIMES ^ (1 / count), without libm */
        step += 1e-6;
        factor = 1;
        for (unsigned i = 0; i < p->count && factor < REPORTS_TIMES; i++) {
            factor *= step;
        }
    }
    /* NOLINTNEXTLINE(cert-flp30-c): it is `i` that counts */
    for (unsigned i = 0; i < p->count; i++, reports *= step) {
        struct hospital *h = &p->hospitals[i];
        (void)snprintf(h->origin, sizeof h->origin, "%s/h%u/pub", network, i);
        h->patients = (uint32_t)(reports / REPORTS_PER_PATIENT);
        sum += (uint64_t)reports;
    }
    printf("%u hospitals with %.0f to %.0f reports a day, together %.1f million\n", p->count,
           (double)REPORTS_LEAST, reports, (double)sum / 1e6);
}

/* Who knows until when: everybody's yesterday, but for hospitals that are off. */
static void
expect_covered(struct province *p, unsigned day)
{
    struct store_txn *t;
    OK(store_begin_read(p->store, &t));
    for (unsigned i = 0; i < p->count; i++) {
        struct digest_cover c;
        unsigned last = is_away(i, day) ? AWAY_FROM - 1 : day;
        OK(digest_covered(t, network, text_view(p->hospitals[i].origin), &c));
        MUST(c.from == 0 && c.since_s == 0 && c.until_s == time_of(last + 1));
    }
    store_abort(t);
}

static void
run(struct province *p, struct sim_rng *rng)
{
    struct store_room room;
    found(p);
    for (unsigned day = 0; day < p->days; day++) {
        p->sent = p->patients = p->kept = 0;
        everybody(p, one_day, day, 0, time_of(day + 1));
        expect_covered(p, day);
    }
    printf("digests of a day: %.1f MB, %.1f bits for a patient\n", (double)p->sent / 1e6,
           (double)p->sent * 8 / (double)p->patients);
    tidy(p, p->store, time_of(p->days) + DAY_S / 3);
    OK(store_room(p->store, &room));
    printf("after %u days: %.2f GB on the disk, %.0f s of processor time to keep, %.0f s to "
           "tidy\n",
           p->days, (double)room.used_bytes / 1e9, p->keep_s, p->tidy_s);
    p->sent = p->kept = 0;
    for (unsigned hour = 0; hour < HOURS; hour++) {
        everybody(p, publish_hour, p->days, hour, time_of(p->days) + (hour + 1) * 3600);
    }
    printf("digests of %d hours since: %.1f MB\n", HOURS, (double)p->sent / 1e6);
    look_ups(p, rng, p->count < 500 ? 500 : 10000);
    liar(p);
    newcomer(p, rng);
}

int
province_main(int argc, char **argv)
{
    struct sim_rng rng = {1};
    char scratch[sizeof((struct province *)NULL)->scratch];
    struct province p = {.count = 1000, .days = 30};
    for (int i = 0; i + 1 < argc; i += 2) {
        unsigned long number = strtoul(argv[i + 1], NULL, 10);
        if (strcmp(argv[i], "--nodes") == 0 && number >= 10 && number <= 10000) {
            p.count = (unsigned)number;
        } else if (strcmp(argv[i], "--days") == 0 && number > AWAY_FROM + AWAY_DAYS &&
                   number <= 90) {
            p.days = (unsigned)number;
        } else {
            fputs("sim --scenario province [--nodes 10..10000] [--days 11..90]\n", stderr);
            return 2;
        }
    }
    (void)strcpy(p.scratch, "/dev/shm/huren-province-XXXXXX");
    MUST(mkdtemp(p.scratch) != NULL);
    p.hospitals = calloc(p.count, sizeof *p.hospitals);
    p.tokens = calloc(DIGEST_TOKENS_MAX, sizeof *p.tokens);
    p.set = malloc(DIGEST_SET_BYTES_MAX);
    MUST(p.hospitals != NULL && p.tokens != NULL && p.set != NULL);
    p.store = open_store(&p, "asker", false);
    run(&p, &rng);
    store_close(p.store);
    (void)strcpy(scratch, p.scratch);
    cold(&p, &rng);
    files_remove(scratch);
    free(p.set);
    free(p.tokens);
    free(p.hospitals);
    return 0;
}
