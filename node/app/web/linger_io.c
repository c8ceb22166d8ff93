#include "node/app/web/linger.h"

#include "proto/base.h"
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>
#include <unistd.h>

#include <sodium.h>

#include "node/core/net/loop_io.h"

enum { SOCKETS_MAX = 32, LINGER_MS = 5000, POLL_MS = 20 };

struct lingering {
    pthread_t thread;
    pthread_mutex_t lock; /* protects all fields below */
    pthread_cond_t added;
    bool closing;
    size_t count;
    struct pollfd sockets[SOCKETS_MAX];
    int64_t until_ms[SOCKETS_MAX];
};

/* Read and discard the pending bytes.  Return false if the connection was closed or has
 * failed. */
static bool
discard(int fd)
{
    char bytes[64 * 1024];
    ssize_t got = recv(fd, bytes, sizeof bytes, MSG_DONTWAIT);
    bool open = got > 0 || (got < 0 && (errno == EAGAIN || errno == EINTR));
    sodium_memzero(bytes, got > 0 ? (size_t)got : 0);
    return open;
}

static void *
run(void *ctx)
{
    struct lingering *lingering = ctx;
    struct pollfd watched[SOCKETS_MAX];
    pthread_mutex_lock(&lingering->lock);
    while (lingering->count > 0 || !lingering->closing) {
        size_t count = lingering->count;
        if (count == 0) {
            pthread_cond_wait(&lingering->added, &lingering->lock);
            continue;
        }
        memcpy(watched, lingering->sockets, sizeof watched);
        pthread_mutex_unlock(&lingering->lock);
        (void)poll(watched, count, POLL_MS);
        pthread_mutex_lock(&lingering->lock);
        for (size_t i = lingering->count; i-- > 0;) {
            if (lingering->closing || loop_now_ms() > lingering->until_ms[i] ||
                !discard(lingering->sockets[i].fd)) {
                close(lingering->sockets[i].fd);
                lingering->count--;
                lingering->sockets[i] = lingering->sockets[lingering->count];
                lingering->until_ms[i] = lingering->until_ms[lingering->count];
            }
        }
    }

    pthread_mutex_unlock(&lingering->lock);
    return NULL;
}

struct lingering *
linger_open(void)
{
    struct lingering *lingering = xcalloc(1, sizeof *lingering);
    pthread_mutex_init(&lingering->lock, NULL);
    pthread_cond_init(&lingering->added, NULL);
    if (pthread_create(&lingering->thread, NULL, run, lingering) != 0) {
        free(lingering);
        return NULL;
    }
    return lingering;
}

void
linger_add(struct lingering *lingering, int fd)
{
    pthread_mutex_lock(&lingering->lock);
    int copy = lingering->count < SOCKETS_MAX ? fcntl(fd, F_DUPFD_CLOEXEC, 0) : -1;
    if (copy >= 0) {
        lingering->sockets[lingering->count] = (struct pollfd){.fd = copy, .events = POLLIN};
        lingering->until_ms[lingering->count++] = loop_now_ms() + LINGER_MS;
        pthread_cond_signal(&lingering->added);
    }
    pthread_mutex_unlock(&lingering->lock);
}

void
linger_close(struct lingering *lingering)
{
    if (lingering == NULL) {
        return;
    }
    pthread_mutex_lock(&lingering->lock);
    lingering->closing = true;
    pthread_cond_signal(&lingering->added);
    pthread_mutex_unlock(&lingering->lock);
    pthread_join(lingering->thread, NULL);
    pthread_cond_destroy(&lingering->added);
    pthread_mutex_destroy(&lingering->lock);
    free(lingering);
}
