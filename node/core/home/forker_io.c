#define _DEFAULT_SOURCE /* for closefrom */
#include "node/core/home/forker_io.h"

#include <linux/sockios.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/child_io.h"
#include "node/core/home/process_io.h"

enum { REQUESTS_FD = 3 };

/* The descriptors that travel with a request.  Each request has its own socket for the answer,
 * so that an answer cannot reach another request, however late it comes. */
struct descriptors {
    int file, answer;
};

union control {
    struct cmsghdr head;
    char room[CMSG_SPACE(sizeof(struct descriptors))];
};

static struct msghdr
message_of(struct iovec *request, union control *control)
{
    return (struct msghdr){.msg_iov = request,
                           .msg_iovlen = 1,
                           .msg_control = control,
                           .msg_controllen = sizeof *control};
}

/* ---- in a child ---- */

struct task {
    const struct forker_job *job;
    struct iovec request;
    struct descriptors fds;
    uint8_t *file;
    size_t count;
};

/* A limit of CPU time would not end a child that waits.  This timer does, and the child can
 * neither catch its signal nor, once it is confined, reset it. */
static enum status
arm_timer(void *user)
{
    const struct task *task = user;
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
    const struct itimerspec limit = {.it_value.tv_sec = task->job->limit_s};
    timer_t timer;
    const bool is_armed = timer_create(CLOCK_MONOTONIC, &event, &timer) == 0 &&
                          timer_settime(timer, 0, &limit, NULL) == 0;
    return is_armed ? STATUS_OK : STATUS_IO;
}

static enum status
run_task(void *user, FILE *out)
{
    const struct task *task = user;
    if (task->file == MAP_FAILED) {
        return STATUS_IO;
    }
    return task->job->run(task->request.iov_base, task->file, task->count, out);
}

[[noreturn]] static void
become_child(struct task *task)
{
    struct stat file;
    task->count = fstat(task->fds.file, &file) == 0 ? (size_t)file.st_size : 0;
    task->file =
        mmap(NULL, task->count, PROT_READ | PROT_WRITE, MAP_PRIVATE, task->fds.file, 0);
    child_answer(&(struct child_work){run_task, task, .prepare = arm_timer}, task->fds.answer);
}

/* ---- in the forker ---- */

/* SIG_IGN would also leave no zombies, but the children's CPU time would then be lost from the
 * accounts of this process. */
static void
reap_children(int number)
{
    const int error = errno;
    (void)number;
    while (waitpid(-1, NULL, WNOHANG) > 0) {
    }
    errno = error;
}

/* Return false when the caller has ended. */
static bool
receive_task(struct task *task)
{
    union control control = {};
    struct msghdr message = message_of(&task->request, &control);
    const bool is_whole = recvmsg(REQUESTS_FD, &message, 0) == (ssize_t)task->request.iov_len &&
                          control.head.cmsg_len == CMSG_LEN(sizeof task->fds);
    memcpy(&task->fds, CMSG_DATA(&control.head), sizeof task->fds);
    return is_whole;
}

[[noreturn]] static void
serve(const struct forker_job *job, int requests)
{
    const struct sigaction action = {.sa_handler = reap_children, .sa_flags = SA_RESTART};
    struct task task = {.job = job,
                        .request = {xmalloc(job->request_bytes), job->request_bytes}};
    if (dup2(requests, REQUESTS_FD) < 0 || sigaction(SIGCHLD, &action, NULL) != 0) {
        _exit(1);
    }
    closefrom(REQUESTS_FD + 1);
    child_forget_data_directory();

    while (receive_task(&task)) {
        if (fork() == 0) {
            become_child(&task);
        }
        (void)close(task.fds.file);
        (void)close(task.fds.answer);
    }
    _exit(0);
}

/* ---- in the caller ---- */

void
forker_start(struct forker *forker, const struct forker_job *job)
{
    int ends[2];
    assert(job->request_bytes > 0 && job->limit_s > 0);
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return;
    }

    const pid_t pid = fork();
    if (pid == 0) {
        (void)close(ends[0]);
        serve(job, ends[1]);
    }
    (void)close(ends[1]);
    *forker = (struct forker){.job = *job, .socket = ends[0], .pid = pid > 0 ? pid : 0};
}

/* After one request has waited in vain, no other waits until the forker has taken it. */
static bool
takes_requests(struct forker *forker)
{
    int unread_bytes = 0;
    if (forker->is_late && ioctl(forker->socket, SIOCOUTQ, &unread_bytes) == 0) {
        forker->is_late = unread_bytes > 0;
    }
    return forker->pid != 0 && unread_bytes == 0;
}

/* A dead forker is not replaced, because a new one would inherit the caller's secrets. */
static void
reap_forker(struct forker *forker)
{
    const pid_t pid = atomic_exchange(&forker->pid, 0);
    if (pid != 0) {
        (void)process_wait(pid);
        fputs(_("huren: the process that starts the decoders has ended; decoding is slower "
                "until you restart the node\n"),
              stderr);
    }
}

static bool
send_request(struct forker *forker, void *request, struct descriptors fds)
{
    union control control = {};
    struct iovec bytes = {request, forker->job.request_bytes};
    const struct msghdr message = message_of(&bytes, &control);
    control.head = (struct cmsghdr){
        .cmsg_len = CMSG_LEN(sizeof fds), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    memcpy(CMSG_DATA(&control.head), &fds, sizeof fds);

    const bool is_sent = sendmsg(forker->socket, &message, MSG_NOSIGNAL | MSG_DONTWAIT) > 0;
    if (!is_sent && (errno == EPIPE || errno == ECONNRESET)) {
        reap_forker(forker);
    }
    return is_sent;
}

enum status
forker_run(struct forker *forker, void *request, int fd, size_t most, uint8_t **out,
           size_t *count)
{
    const struct timeval limit = {.tv_sec = forker->job.limit_s};
    int ends[2];
    *out = NULL;
    if (!takes_requests(forker) ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return STATUS_UNAVAILABLE;
    }

    const bool is_sent =
        setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
        send_request(forker, request, (struct descriptors){fd, ends[1]});
    (void)close(ends[1]);
    if (!is_sent) {
        (void)close(ends[0]);
        return STATUS_UNAVAILABLE;
    }

    const enum status st = child_receive(&(struct child_work){0}, ends[0], most, out, count);
    if (st == STATUS_IO) {
        forker->is_late = true;
    }
    return st;
}
