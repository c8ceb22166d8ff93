#include "store/misses.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

#include "proto/words.h"

static thread_local uint64_t count, damage_count;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char latest[PATH_MAX];
static bool unreported;

void
store_miss_record(const char *path)
{
    count++;
    pthread_mutex_lock(&lock);
    snprintf(latest, sizeof latest, "%s", path);
    unreported = true;
    pthread_mutex_unlock(&lock);
}

uint64_t
store_miss_count(void)
{
    return count;
}

bool
store_miss_take(char path[PATH_MAX])
{
    pthread_mutex_lock(&lock);
    memcpy(path, latest, sizeof latest);
    const bool is_new = unreported;
    unreported = false;
    pthread_mutex_unlock(&lock);
    return is_new;
}

bool
store_miss_text(char out[STORE_MISS_CHARS])
{
    char path[PATH_MAX];
    const bool is_new = store_miss_take(path);
    snprintf(out, STORE_MISS_CHARS,
             _("the archive file %.500s is missing or damaged; see huren help archive"), path);
    return is_new;
}

void
store_damage_record(void)
{
    damage_count++;
}

uint64_t
store_damage_count(void)
{
    return damage_count;
}
