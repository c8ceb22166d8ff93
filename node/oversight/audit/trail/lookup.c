/* audit/trail/lookup.c: what entries say of look-ups: which question, for which encounter, and
 * whose report was found. */
#include <stdlib.h>
#include <string.h>

#include "node/oversight/audit/trail/impl.h"
#include "node/oversight/audit/trail/trail.h"
#include "proto/log.pb-c.h"
#include "proto/memory.h"
#include "proto/text.h"

/* ---- browsing ---- */

enum { DAY_S = 86400, WINDOWS = 3 };

/* How long somebody looks on, and how many times more than in a minute that may be.  A minute
 * may begin within a second. */
static const struct {
    int64_t seconds;
    uint64_t times;
} windows[WINDOWS] = {{61, 1}, {3600, 20}, {DAY_S, 100}};

struct trail_browsing {
    int64_t second;        /* of the last look-up */
    uint64_t in[WINDOWS];  /* look-ups in each window that ends there */
    uint64_t all, counted; /* look-ups, and up to which one they were counted */
    uint64_t waiting;      /* of a finding, for a fact */
    int64_t waiting_ms;
    size_t first[WINDOWS], end; /* of each window in `at`; they only grow */
    struct {
        int64_t second;
        uint64_t count;
    } at[DAY_S]; /* a ring of the seconds that have look-ups */
};

static enum status
keep_waiting(const struct trail_reading *r)
{
    struct trail_browsing *b = r->t->browsing;
    uint8_t key[16] = {0};
    struct trail_fact f = trail_fact_of(r, TRAIL_MINUTES, ROLE_BROWSING, key);
    if (b->waiting == 0) {
        return STATUS_OK;
    }
    f.member = 0; /* The pace is measured for the whole node. */
    f.at_ms = b->waiting_ms;
    f.codes = b->waiting > UINT32_MAX ? UINT32_MAX : (uint32_t)b->waiting;
    b->waiting = 0;
    return trail_keep(r, &f);
}

enum status
trail_end_browsing(const struct trail_reading *r)
{
    struct trail_browsing *b = r->t->browsing;
    enum status st = b == NULL ? STATUS_OK : keep_waiting(r);
    free(b);
    r->t->browsing = NULL;
    return st;
}

/* Let the windows end at this second, and note one look-up in it. */
static void
move_windows(struct trail_browsing *b, int64_t second)
{
    bool anew = second < b->second - 60; /* another clock */
    b->second = anew || second > b->second ? second : b->second;
    for (size_t i = 0; i < WINDOWS; i++) {
        while (b->first[i] < b->end &&
               (anew || b->at[b->first[i] % DAY_S].second <= b->second - windows[i].seconds)) {
            b->in[i] -= b->at[b->first[i]++ % DAY_S].count;
        }
    }
    if (b->first[0] == b->end || b->at[(b->end - 1) % DAY_S].second != b->second) {
        b->at[b->end % DAY_S].second = b->second;
        b->at[b->end++ % DAY_S].count = 0;
    }
    b->at[(b->end - 1) % DAY_S].count++;
}

static enum status
count_browsing(const struct trail_reading *r)
{
    const uint64_t limit = r->t->options.limits.browsing;
    struct trail_browsing *b = r->t->browsing;
    enum status st = STATUS_OK;
    if (limit == 0 || (r->t->options.by & TRAIL_FIND) == 0 || r->at_ms < 0) {
        return STATUS_OK;
    }
    if (b == NULL) {
        b = r->t->browsing = xcalloc(1, sizeof *b);
    }
    if (b->waiting > 0 && r->at_ms / 60000 != b->waiting_ms / 60000) {
        st = keep_waiting(r);
    }
    move_windows(b, r->at_ms / 1000);
    b->all++;
    for (size_t i = 0; i < WINDOWS; i++) {
        uint64_t before = b->all - ++b->in[i];
        if (b->in[i] >= limit * windows[i].times) {
            b->waiting += b->all - (b->counted > before ? b->counted : before);
            b->waiting_ms = r->at_ms;
            b->counted = b->all;
        }
    }
    return st;
}

/* ---- one look-up ---- */

/* All entries of one look-up name the same encounter, or none. */
static struct trail_fact
lookup_fact(const struct trail_reading *r, int role, const struct glance *g)
{
    struct trail_fact f = trail_fact_of(r, TRAIL_LOOKUP, role, g->question.bytes);
    size_t count = g->encounter.count;
    if (count > 0) {
        memcpy(f.digest, g->encounter.bytes, count < sizeof f.digest ? count : sizeof f.digest);
    }
    return f;
}

static bool
is_same_question(const struct trail_fact *a, const struct trail_fact *b)
{
    return a->topic == b->topic && memcmp(a->key, b->key, sizeof a->key) == 0;
}

bool
trail_goes_on(const struct trail_fact *last, const struct trail_fact *f)
{
    return is_same_question(last, f) && last->at_ms == f->at_ms &&
           memcmp(last->digest, f->digest, sizeof f->digest) == 0;
}

/* The decisions of one look-up stand one after the other, and one fact is enough for them.  The
 * first one of a part may go on from the part before, so it is kept when they are joined. */
static enum status
take_decisions(const struct trail_reading *r, const struct glance *g)
{
    struct trail *t = r->t;
    const struct trail_fact f = lookup_fact(r, ROLE_DECISIONS, g), last = t->last_decided;
    enum status st = STATUS_OK;
    if (trail_goes_on(&last, &f)) {
        return STATUS_OK;
    }
    t->last_decided = f;
    if (t->first_decided.topic == 0) {
        t->first_decided = f;
    } else {
        st = trail_keep(r, &f);
    }
    if (st == STATUS_OK && g->emergency && (t->options.by & TRAIL_FIND) != 0) {
        static const uint8_t key[16];
        const struct trail_fact one = trail_fact_of(r, TRAIL_MINUTES, ROLE_EMERGENCY, key);
        st = trail_keep(r, &one);
    }
    bool browses = !is_same_question(&last, &f) && g->encounter.count == 0;
    return st == STATUS_OK && browses ? count_browsing(r) : st;
}

/* A report is of one patient, who is not everywhere at once. */
static enum status
take_visit(const struct trail_reading *r, const struct glance *g)
{
    struct hash key;
    const uint64_t visit =
        trail_visit(r->t, r->at_ms, g->visit.count > 0 ? g->visit : g->encounter);
    sha256_3(g->leaf, text_view(r->t->log->hospital), g->member, &key);
    struct trail_fact f = trail_fact_of(r, TRAIL_VISITS, 1, key.bytes);
    memcpy(f.digest, &visit, sizeof visit);
    return trail_keep(r, &f);
}

enum status
trail_take_lookup(const struct trail_reading *r, const struct glance *g)
{
    const unsigned by = r->t->options.by;
    const bool has_question = g->question.count == SHORT_HASH_BYTES;
    enum status st = STATUS_OK;
    if ((by & (TRAIL_VERIFY | TRAIL_FIND)) == 0) {
        return STATUS_OK;
    }
    if (has_question && g->kind == HR__EXCH_ENTRY__WHAT_ASKED) {
        struct trail_fact f = lookup_fact(r, ROLE_QUESTION, g);
        /* One look-up may ask a hospital several times, but never with the same entry. */
        memcpy(&f.who, r->leaf.bytes, sizeof f.who);
        st = trail_keep(r, &f);
    } else if (has_question && g->kind == HR__EXCH_ENTRY__WHAT_DECIDED) {
        st = take_decisions(r, g);
    }
    const bool wants_visit = g->leaf.count > 0 && (by & TRAIL_VERIFY) != 0 && !r->t->skims;
    return st == STATUS_OK && wants_visit ? take_visit(r, g) : st;
}
