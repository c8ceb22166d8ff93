/* Linked into every unit test: libsodium's random bytes come from HR_SEED (default 1), so a
 * failure repeats.  Each draw is a ChaCha20 stream whose key names the seed, the process and
 * the number of the draw. */
#include <pthread.h>
#include <sodium.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

static uint64_t seed = 1, lineage, children;
static atomic_uint_fast64_t draws;

static void
draw(void *const out, const size_t count)
{
    const uint64_t key[randombytes_SEEDBYTES / 8] = {seed, lineage,
                                                     atomic_fetch_add(&draws, 1)};
    randombytes_buf_deterministic(out, count, (const unsigned char *)key);
}

static uint32_t
draw_number(void)
{
    uint32_t number;
    draw(&number, sizeof number);
    return number;
}

static const char *
name(void)
{
    return "seeded";
}

static void
before_fork(void)
{
    children++;
}

/* A child must not repeat the keys of its parent or of its siblings. */
static void
in_child(void)
{
    lineage = lineage * 1000003 + children;
}

__attribute__((constructor)) static void
seed_random(void)
{
    static randombytes_implementation seeded = {
        .implementation_name = name, .random = draw_number, .buf = draw};
    const char *text = getenv("HR_SEED");
    seed = text == NULL ? seed : strtoull(text, NULL, 10);
    fprintf(stderr, "HR_SEED=%llu\n", (unsigned long long)seed);
    if (pthread_atfork(before_fork, NULL, in_child) != 0 ||
        randombytes_set_implementation(&seeded) != 0) {
        abort();
    }
}
