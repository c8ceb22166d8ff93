#define _GNU_SOURCE /* for memfd_create() */
#include "node/operations/status/cli/program.h"

#include "node/core/home/process_io.h"
#include "proto/base.h"
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LOOK_MS = 20 };

int
program_run(const char *const *argv, const char *input, int seconds, char *out, size_t cap)
{
    int in = memfd_create("input", MFD_CLOEXEC), reply = memfd_create("reply", MFD_CLOEXEC);
    int code = -1, status = 0;
    pid_t pid = -1, ended = 0;
    out[0] = '\0';
    if (in >= 0 && reply >= 0 && write(in, input, strlen(input)) == (ssize_t)strlen(input) &&
        lseek(in, 0, SEEK_SET) == 0) {
        pid = process_start(
            &(struct process){argv, .in = in, .out = reply, .err = reply, .detached = true});
    }

    for (long ms = 0; pid > 0 && ended == 0 && ms < seconds * 1000L; ms += LOOK_MS) {
        ended = waitpid(pid, &status, WNOHANG);
        (void)usleep(ended != 0 ? 0 : LOOK_MS * 1000);
    }

    if (pid > 0 && ended == 0) {
        (void)kill(-pid, SIGKILL); /* Kill the program's whole process group. */
        (void)waitpid(pid, NULL, 0);
    } else if (ended > 0) {
        code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
        const ssize_t got = pread(reply, out, cap - 1, 0);
        out[got < 0 ? 0 : got] = '\0';
    }

    (void)(in < 0 ? 0 : close(in));
    (void)(reply < 0 ? 0 : close(reply));
    return code;
}
