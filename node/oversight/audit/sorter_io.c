#include "node/oversight/audit/sorter_io.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/home/temporary_io.h"
#include "proto/bigend.h"
#include "proto/memory.h"

enum { READ_AHEAD = 512 /* facts of each run */, READ_AHEAD_ALL = 512 * 1024 };

/* A fact, and what nearly always decides where it stands: its topic and the beginning of its
 * key. */
struct rank {
    uint64_t first;
    const struct trail_fact *fact;
};

/* A run while it is merged with the others. */
struct part {
    FILE *file;
    struct sorter_run left;
    size_t next, count, room;
    struct trail_fact *ahead; /* `room` facts */
};

struct sorter {
    struct sorter *more; /* joined with this one */
    size_t room, count, next;
    struct trail_fact *facts;
    struct rank *ranks; /* of all facts in memory, once they were sorted */
    char *path;
    FILE *file;
    uint64_t written;
    size_t run_count;
    struct sorter_run *runs;
    struct part *parts; /* all runs, once they are merged */
    struct trail_fact *ahead;
    size_t *heap; /* parts with facts left, the smallest first */
    size_t heap_count;
    bool sorted;
};

struct sorter *
sorter_open(size_t room, const char *path)
{
    struct sorter *s = xcalloc(1, sizeof *s);
    s->room = room;
    s->path = path == NULL ? NULL : xstrdup(path);
    return s;
}

void
sorter_close(struct sorter *s)
{
    while (s != NULL) {
        struct sorter *more = s->more;
        if (s->file != NULL) {
            (void)fclose(s->file);
        }
        free(s->facts);
        free(s->ranks);
        free(s->path);
        free(s->runs);
        free(s->parts);
        free(s->ahead);
        free(s->heap);
        free(s);
        s = more;
    }
}

void
sorter_join(struct sorter *s, struct sorter *more)
{
    struct sorter **last = &s->more;
    while (*last != NULL) {
        last = &(*last)->more;
    }
    *last = more;
}

/* ---- sorting in memory ---- */

static int
by_fact(const void *left, const void *right)
{
    const struct rank *a = left, *b = right;
    return trail_fact_order(a->fact, b->fact);
}

/* Move the ranks from one array to the other, in the order of one byte.  False: it is the same
 * in all of them, and nothing was moved. */
static bool
sort_byte(const struct rank *from, struct rank *to, size_t count, unsigned shift)
{
    size_t at[256] = {0}, next = 0;
    for (size_t i = 0; i < count; i++) {
        at[from[i].first >> shift & 0xff]++;
    }
    if (at[from[0].first >> shift & 0xff] == count) {
        return false;
    }
    for (size_t i = 0; i < 256; i++) {
        size_t n = at[i];
        at[i] = next;
        next += n;
    }
    for (size_t i = 0; i < count; i++) {
        to[at[from[i].first >> shift & 0xff]++] = from[i];
    }
    return true;
}

/* Sort the facts in memory: by the bytes of their ranks, the last one first, and then those of
 * the same rank.  Facts are large, and stay where they are. */
static void
sort_facts(struct sorter *s)
{
    struct rank *ranks = xmalloc((s->count + 1) * sizeof *ranks);
    struct rank *other = xmalloc((s->count + 1) * sizeof *other);
    for (size_t i = 0; i < s->count; i++) {
        const struct trail_fact *f = &s->facts[i];
        ranks[i] = (struct rank){(uint64_t)f->topic << 56 | get_be64(f->key) >> 8, f};
    }
    for (unsigned shift = 0; s->count > 0 && shift < 64; shift += 8) {
        if (sort_byte(ranks, other, s->count, shift)) {
            struct rank *sorted = other;
            other = ranks;
            ranks = sorted;
        }
    }
    for (size_t i = 0, n; i < s->count; i += n) {
        for (n = 1; i + n < s->count && ranks[i + n].first == ranks[i].first; n++) {
        }
        if (n > 1) {
            qsort(&ranks[i], n, sizeof *ranks, by_fact);
        }
    }
    free(other);
    free(s->ranks);
    s->ranks = ranks;
}

/* A fact in order.  They lie anywhere in memory, so one that is soon wanted is fetched now. */
static const struct trail_fact *
ranked(const struct sorter *s, size_t i)
{
    const struct trail_fact *soon = s->ranks[i + 8 < s->count ? i + 8 : i].fact;
    __builtin_prefetch(soon);
    __builtin_prefetch((const char *)soon + 64);
    return s->ranks[i].fact;
}

/* Open the file, if it is not open yet. */
static enum status
open_file(struct sorter *s)
{
    if (s->file != NULL) {
        return STATUS_OK;
    }
    if (s->path == NULL) {
        s->file = temporary_file();
    } else {
        const int fd = open(s->path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
        s->file = fd < 0 ? NULL : fdopen(fd, "r+");
    }
    return s->file == NULL ? temporary_failure() : STATUS_OK;
}

/* Each word changes the sum, whatever follows it. */
static uint64_t
add_sum(uint64_t sum, const struct trail_fact *f)
{
    uint64_t words[sizeof *f / sizeof(uint64_t)];
    static_assert(sizeof words == sizeof *f, "a fact is made of words");
    memcpy(words, f, sizeof words);
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        sum = (sum ^ words[i]) * UINT64_C(0x9E3779B97F4A7C15) + 1;
    }
    return sum;
}

void
sorter_take_run(struct sorter *s, const struct sorter_run *run)
{
    s->runs = xrealloc(s->runs, (s->run_count + 1) * sizeof *s->runs);
    s->runs[s->run_count++] = *run;
    s->written = run->to > s->written ? run->to : s->written;
}

enum status
sorter_spill(struct sorter *s)
{
    struct sorter_run run = {
        .from = s->written, .to = s->written + s->count, .log = UINT32_MAX};
    if (s->count == 0) {
        return STATUS_OK;
    }
    TRY(open_file(s));
    if (fseeko(s->file, (off_t)(run.from * sizeof *s->facts), SEEK_SET) != 0) {
        return temporary_failure();
    }
    sort_facts(s);
    struct trail_fact together[READ_AHEAD];
    for (size_t i = 0, n = 0; i < s->count; i++) {
        together[n] = *ranked(s, i);
        run.sum = add_sum(run.sum, &together[n++]);
        if (n == READ_AHEAD || i + 1 == s->count) {
            if (fwrite(together, sizeof *together, n, s->file) != n) {
                return temporary_failure();
            }
            n = 0;
        }
    }
    if (fflush(s->file) != 0) {
        return temporary_failure();
    }
    s->count = 0;
    sorter_take_run(s, &run);
    return STATUS_OK;
}

enum status
sorter_add(struct sorter *s, const struct trail_fact *f)
{
    if (s->facts == NULL) {
        s->facts = xmalloc(s->room * sizeof *s->facts); /* touched only as far as it is used */
    }
    enum status st = s->count == s->room ? sorter_spill(s) : STATUS_OK;
    if (st == STATUS_OK) {
        s->facts[s->count++] = *f;
    }
    return st;
}

/* ---- merging ---- */

static enum status
read_ahead(struct part *p)
{
    uint64_t left = p->left.to - p->left.from;
    p->next = 0;
    p->count = left < p->room ? (size_t)left : p->room;
    if (p->count > 0 &&
        (fseeko(p->file, (off_t)(p->left.from * sizeof *p->ahead), SEEK_SET) != 0 ||
         fread(p->ahead, sizeof *p->ahead, p->count, p->file) != p->count)) {
        return temporary_failure();
    }
    for (size_t i = 0; p->left.log != UINT32_MAX && i < p->count; i++) {
        p->ahead[i].log = p->left.log;
    }
    p->left.from += p->count;
    return STATUS_OK;
}

size_t
sorter_runs(const struct sorter *s, const struct sorter_run **runs)
{
    if (runs != NULL) {
        *runs = s->runs;
    }
    return s->run_count;
}

bool
sorter_has_run(struct sorter *s, const struct sorter_run *run)
{
    struct trail_fact facts[READ_AHEAD];
    struct part p = {.left = *run, .room = READ_AHEAD, .ahead = facts};
    uint64_t sum = 0;
    enum status st = run->from < run->to ? open_file(s) : STATUS_CORRUPT;
    p.left.log = UINT32_MAX;
    p.file = s->file;
    while (st == STATUS_OK && (st = read_ahead(&p)) == STATUS_OK && p.count > 0) {
        for (size_t i = 0; i < p.count; i++) {
            sum = add_sum(sum, &facts[i]);
        }
    }
    return st == STATUS_OK && sum == run->sum;
}

static bool
is_before(const struct sorter *s, size_t a, size_t b)
{
    const struct part *x = &s->parts[s->heap[a]], *y = &s->parts[s->heap[b]];
    return trail_fact_order(&x->ahead[x->next], &y->ahead[y->next]) < 0;
}

static void
sink_down(struct sorter *s, size_t at)
{
    for (;;) {
        size_t least = at, child = 2 * at + 1;
        least = child < s->heap_count && is_before(s, child, least) ? child : least;
        child++;
        least = child < s->heap_count && is_before(s, child, least) ? child : least;
        if (least == at) {
            return;
        }
        size_t part = s->heap[at];
        s->heap[at] = s->heap[least];
        s->heap[least] = part;
        at = least;
    }
}

/* Write what the sorters still have in memory.  *count is how many runs there are. */
static enum status
end_adding(struct sorter *s, size_t *count)
{
    enum status st = STATUS_OK;
    for (*count = 0; st == STATUS_OK && s != NULL; s = s->more) {
        st = sorter_spill(s);
        free(s->facts);
        free(s->ranks);
        s->facts = NULL;
        s->ranks = NULL;
        *count += s->run_count;
    }
    return st;
}

static enum status
begin_merge(struct sorter *s)
{
    size_t count;
    TRY(end_adding(s, &count));
    enum status st = STATUS_OK;
    size_t room = READ_AHEAD_ALL / (count + 1) + 1;
    room = room < READ_AHEAD ? room : READ_AHEAD;
    s->parts = xcalloc(count + 1, sizeof *s->parts);
    s->heap = xcalloc(count + 1, sizeof *s->heap);
    s->ahead = xmalloc((count + 1) * room * sizeof *s->ahead);
    for (const struct sorter *from = s; from != NULL; from = from->more) {
        for (size_t i = 0; st == STATUS_OK && i < from->run_count; i++) {
            struct part *p = &s->parts[s->heap_count];
            *p = (struct part){.file = from->file,
                               .left = from->runs[i],
                               .room = room,
                               .ahead = s->ahead + s->heap_count * room};
            s->heap[s->heap_count] = s->heap_count;
            s->heap_count++;
            st = read_ahead(p);
        }
    }
    for (size_t i = s->heap_count / 2; st == STATUS_OK && i-- > 0;) {
        sink_down(s, i);
    }
    return st;
}

static enum status
next_merged(struct sorter *s, struct trail_fact *out)
{
    if (s->heap_count == 0) {
        return STATUS_NOT_FOUND;
    }
    struct part *p = &s->parts[s->heap[0]];
    *out = p->ahead[p->next++];
    enum status st = p->next == p->count ? read_ahead(p) : STATUS_OK;
    if (st == STATUS_OK && p->count == 0) {
        s->heap[0] = s->heap[--s->heap_count];
    }
    if (st == STATUS_OK && s->heap_count > 0) {
        sink_down(s, 0);
    }
    return st;
}

enum status
sorter_next(struct sorter *s, struct trail_fact *out)
{
    enum status st = STATUS_OK;
    if (!s->sorted) {
        s->sorted = true;
        if (s->run_count > 0 || s->more != NULL) {
            st = begin_merge(s);
        } else {
            sort_facts(s);
        }
    }
    if (st != STATUS_OK || s->parts != NULL) {
        return st == STATUS_OK ? next_merged(s, out) : st;
    }
    if (s->next == s->count) {
        return STATUS_NOT_FOUND;
    }
    *out = *ranked(s, s->next++);
    return STATUS_OK;
}

/* ---- merging ahead ---- */

enum { BATCH = 2048, BATCHES = 4 };

/* Facts between the thread that merges and the one that takes them.  Batches are counted
 * without end, and the lock is held to look at the counts and to change them. */
struct queue {
    struct sorter *sorter;
    pthread_mutex_t lock;
    pthread_cond_t changed;
    uint64_t merged, taken;
    bool stop;
    enum status status; /* why no batch follows; STATUS_OK: one does */
    int error;          /* errno belongs to a thread */
    struct {
        size_t count;
        struct trail_fact facts[BATCH];
    } batches[BATCHES];
};

static void *
merge_ahead(void *ctx)
{
    struct queue *q = ctx;
    enum status st = STATUS_OK;
    for (uint64_t n = 0; st == STATUS_OK; n++) {
        pthread_mutex_lock(&q->lock);
        while (n - q->taken == BATCHES && !q->stop) {
            (void)pthread_cond_wait(&q->changed, &q->lock);
        }
        bool stop = q->stop;
        pthread_mutex_unlock(&q->lock);
        size_t count = 0;
        while (!stop && count < BATCH &&
               (st = sorter_next(q->sorter, &q->batches[n % BATCHES].facts[count])) ==
                   STATUS_OK) {
            count++;
        }
        q->batches[n % BATCHES].count = count;
        st = stop ? STATUS_NOT_FOUND : st;
        pthread_mutex_lock(&q->lock);
        q->merged = n + 1;
        q->status = st;
        q->error = errno;
        pthread_cond_signal(&q->changed);
        pthread_mutex_unlock(&q->lock);
    }
    return NULL;
}

static enum status
take_merged(struct queue *q, enum status (*take)(void *ctx, const struct trail_fact *f),
            void *ctx)
{
    enum status st = STATUS_OK, end = STATUS_OK;
    for (uint64_t n = 0; st == STATUS_OK && end == STATUS_OK; n++) {
        pthread_mutex_lock(&q->lock);
        while (q->merged == n) {
            (void)pthread_cond_wait(&q->changed, &q->lock);
        }
        end = q->merged == n + 1 ? q->status : STATUS_OK;
        pthread_mutex_unlock(&q->lock);
        for (size_t i = 0; st == STATUS_OK && i < q->batches[n % BATCHES].count; i++) {
            st = take(ctx, &q->batches[n % BATCHES].facts[i]);
        }
        pthread_mutex_lock(&q->lock);
        q->taken = n + 1;
        q->stop = st != STATUS_OK;
        pthread_cond_signal(&q->changed);
        pthread_mutex_unlock(&q->lock);
    }
    return st == STATUS_OK && end != STATUS_NOT_FOUND ? end : st;
}

enum status
sorter_each(struct sorter *s, bool ahead,
            enum status (*take)(void *ctx, const struct trail_fact *f), void *ctx)
{
    struct queue *q = ahead ? xcalloc(1, sizeof *q) : NULL;
    pthread_t thread;
    enum status st = STATUS_OK;
    if (q != NULL) {
        q->sorter = s;
        pthread_mutex_init(&q->lock, NULL);
        pthread_cond_init(&q->changed, NULL);
        ahead = pthread_create(&thread, NULL, merge_ahead, q) == 0;
    }
    if (q != NULL && ahead) {
        st = take_merged(q, take, ctx);
        (void)pthread_join(thread, NULL);
        errno = q->error;
    } else { /* or without another thread */
        struct trail_fact f;
        while (st == STATUS_OK && (st = sorter_next(s, &f)) == STATUS_OK) {
            st = take(ctx, &f);
        }
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (q != NULL) {
        pthread_cond_destroy(&q->changed);
        pthread_mutex_destroy(&q->lock);
    }
    free(q);
    return st;
}
