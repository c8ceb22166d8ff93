#define _GNU_SOURCE /* for _dl_find_object */
#include "node/core/commands/crash.h"

#include "proto/base.h"
#include <fcntl.h>
#include <link.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/stat.h>
#include <unistd.h>
#include <unwind.h>

#include "node/core/commands/output.h"
#include "node/core/commands/version.h"
#include "node/core/home/home_io.h"

enum { DEADLINE_S = 3, FRAME_CHARS_MAX = 80, STACK_BYTES = 64 * 1024 };

static char report[CRASH_REPORT_BYTES];
static char report_path[HOME_IO_PATH_CHARS], store_path[HOME_IO_PATH_CHARS];
static const char *level_tag;
static sigset_t watched;
static atomic_int first_signal;

/* ---- in the signal handler, which must neither allocate nor lock ---- */

static void
append(const char *text)
{
    strncat(report, text, sizeof report - strlen(report) - 1);
}

static void
append_number(uintptr_t number, unsigned base)
{
    char digits[24] = "";
    char *first = digits + sizeof digits - 1;
    do {
        *--first = "0123456789abcdef"[number % base];
        number /= base;
    } while (number > 0);
    append(first);
}

static _Unwind_Reason_Code
append_frame(struct _Unwind_Context *frame, void *user)
{
    bool *has_left_handler = user;
    int was_interrupted = 0;
    uintptr_t address = _Unwind_GetIPInfo(frame, &was_interrupted);
    struct dl_find_object file;

    /* A return address points past its call, perhaps into the next source line, so step
     * back. */
    address -= was_interrupted ? 0 : 1;
    *has_left_handler |= was_interrupted != 0;

    /* An address outside all loaded files may be data that has overwritten the stack. */
    if (*has_left_handler && _dl_find_object((void *)address, &file) == 0) {
        const char *name = basename(file.dlfo_link_map->l_name);
        append(" ");
        append(name[0] == '\0' ? "huren" : name);
        append("+0x");
        append_number(address - file.dlfo_link_map->l_addr, 16);
    }

    return strlen(report) + FRAME_CHARS_MAX < sizeof report ? _URC_NO_REASON
                                                            : _URC_END_OF_STACK;
}

static void
write_report(void)
{
    char line[sizeof report + 16];
    struct stat store;

    /* A file that root leaves in another user's data directory would stop the service. */
    append("\n");
    if (stat(store_path, &store) == 0 && store.st_uid == geteuid()) {
        const int fd = open(report_path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, 0600);
        (void)!write(fd, report, strlen(report));
    }

    const char *end = stpcpy(stpcpy(line, level_tag), report);
    (void)!write(STDERR_FILENO, line, (size_t)(end - line));
}

static void
unblock_signals(void)
{
    sigset_t none;
    (void)sigemptyset(&none);
    (void)pthread_sigmask(SIG_SETMASK, &none, NULL);
}

static void
die_by_first_signal(int number)
{
    (void)number;
    (void)signal(first_signal, SIG_DFL);
    unblock_signals();
    (void)raise(first_signal);

    /* The first process of a container cannot signal itself. */
    _exit(128 + first_signal);
}

/* A damaged stack can crash the unwinder.  The handler then runs a second time in the same
 * thread, and writes the frames that it has. */
static void
on_crash(int number)
{
    static thread_local volatile sig_atomic_t is_unwinding;
    int none = 0;

    if (atomic_compare_exchange_strong(&first_signal, &none, number)) {
        /* A full pipe or a dead disk must not keep the process alive. */
        (void)sigaction(SIGALRM, &(struct sigaction){.sa_handler = die_by_first_signal}, NULL);
        unblock_signals();
        (void)alarm(DEADLINE_S);

        append_number((uintptr_t)number, 10);
        append(":");
        is_unwinding = true;
        (void)_Unwind_Backtrace(append_frame, &(bool){false});
    }

    if (is_unwinding) {
        is_unwinding = false;
        write_report();
    } else {
        /* Another thread crashed first, and needs time for its report. */
        (void)sleep(DEADLINE_S);
    }
    die_by_first_signal(number);
}

/* ---- before the crash ---- */

static void
stop_watching(void)
{
    for (int number = 1; number < NSIG; number++) {
        if (sigismember(&watched, number) == 1) {
            (void)signal(number, SIG_DFL);
        }
    }
}

void
crash_watch(const char *home, const char *command)
{
    static const int fatal[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS};
    static char stack[STACK_BYTES];
    const struct sigaction action = {.sa_handler = on_crash,
                                     .sa_flags = SA_ONSTACK | SA_NODEFER};

    snprintf(report, sizeof report, _("huren %s (release %s, commit %s) crashed with signal "),
             command, version_release, version_commit);
    level_tag = output_level_tag(LOG_LEVEL_ERROR);
    (void)!home_io_path(home, CRASH_FILE, report_path);
    (void)!home_io_path(home, "store", store_path);

    /* On a stack of its own, the handler can also report that the main thread's is full. */
    (void)sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
    for (size_t i = 0; i < sizeof fatal / sizeof *fatal; i++) {
        struct sigaction before;
        if (sigaction(fatal[i], NULL, &before) == 0 && before.sa_handler == SIG_DFL) {
            (void)sigaddset(&watched, fatal[i]);
            (void)sigaction(fatal[i], &action, NULL);
        }
    }
    (void)pthread_atfork(NULL, NULL, stop_watching);
}
