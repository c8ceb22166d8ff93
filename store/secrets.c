#include "store/secrets.h"

#include <pthread.h>
#include <sodium.h>
#include <stdlib.h>

#include "proto/memory.h"

struct secret {
    struct secret *next;
    void *start;
    size_t bytes;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct secret *all;

void
secrets_add(void *start, size_t bytes)
{
    struct secret *secret = xmalloc(sizeof *secret);
    pthread_mutex_lock(&lock);
    *secret = (struct secret){all, start, bytes};
    all = secret;
    pthread_mutex_unlock(&lock);
}

void
secrets_remove(void *start, size_t bytes)
{
    sodium_memzero(start, bytes);
    pthread_mutex_lock(&lock);
    struct secret **link = &all;
    while (*link != NULL && (*link)->start != start) {
        link = &(*link)->next;
    }
    struct secret *found = *link;
    if (found != NULL) {
        *link = found->next;
    }
    pthread_mutex_unlock(&lock);
    free(found);
}

/* This takes no lock: the forked child has one thread, and another thread of the parent may
 * have held the lock at the fork. */
void
secrets_wipe_all(void)
{
    for (const struct secret *secret = all; secret != NULL; secret = secret->next) {
        sodium_memzero(secret->start, secret->bytes);
    }
}
