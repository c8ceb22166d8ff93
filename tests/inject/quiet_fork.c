/* Linked into every unit test under AddressSanitizer: a fork waits until the other threads
 * sleep.  Unlike the C library, the sanitizer of clang 14 does not lock its allocator around a
 * fork, so a child may wait forever for a lock that another thread held.  The threads of NNG
 * allocate while they start, just after a test has opened a data directory. */
#define _GNU_SOURCE /* gettid */
#include <dirent.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A test may fork beside a thread that never rests, so the wait has an end. */
enum { PAUSE_US = 500, PAUSES_MAX = 4000 };

struct threads {
    bool any_awake;
    unsigned long sleeps; /* how often they have gone to sleep */
};

static void
add_thread(long id, struct threads *all)
{
    char line[256];
    snprintf(line, sizeof line, "/proc/self/task/%ld/status", id);
    FILE *status = fopen(line, "re");
    if (status == NULL) {
        return;
    }
    while (fgets(line, sizeof line, status) != NULL) {
        char *value = line;
        const char *name = strsep(&value, "\t");
        if (strcmp(name, "State:") == 0) {
            all->any_awake |= value[0] != 'S';
        } else if (strcmp(name, "voluntary_ctxt_switches:") == 0) {
            all->sleeps += strtoul(value, NULL, 10);
        }
    }
    (void)fclose(status);
}

static struct threads
other_threads(void)
{
    struct threads all = {0};
    DIR *tasks = opendir("/proc/self/task");
    if (tasks == NULL) {
        return all;
    }
    for (const struct dirent *task; (task = readdir(tasks)) != NULL;) {
        const long id = strtol(task->d_name, NULL, 10);
        if (id > 0 && id != gettid()) {
            add_thread(id, &all);
        }
    }
    (void)closedir(tasks);
    return all;
}

/* One thread may wake another that was already read, so two readings must agree. */
static void
wait_for_quiet(void)
{
    for (unsigned pauses = 0; pauses < PAUSES_MAX; pauses++) {
        const struct threads first = other_threads(), second = other_threads();
        if (!first.any_awake && !second.any_awake && first.sleeps == second.sleeps) {
            return;
        }
        (void)usleep(PAUSE_US);
    }
}

__attribute__((constructor)) static void
install(void)
{
    if (pthread_atfork(wait_for_quiet, NULL, NULL) != 0) {
        abort();
    }
}
