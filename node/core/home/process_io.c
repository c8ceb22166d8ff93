#define _GNU_SOURCE /* for closefrom */
#include "node/core/home/process_io.h"

#include <fcntl.h>
#include <grp.h>
#include <pthread.h>
#include <pwd.h>
#include <signal.h>
#include <spawn.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/core/home/owner_io.h"

/* Return the path by which to run this program again.  A package names its launcher in
 * HUREN_PROGRAM.  Otherwise prefer /proc, which has the running file even after an upgrade has
 * replaced it, but which an empty root file system lacks. */
static const char *
own_program(void)
{
    const char *launcher = getenv("HUREN_PROGRAM");
    if (launcher != NULL) {
        return launcher;
    }
    return access("/proc/self/exe", X_OK) == 0 ? "/proc/self/exe"
                                               : (const char *)getauxval(AT_EXECFN);
}

static void
become_expendable(void)
{
    /* The files in /proc of a process that forbids core dumps belong to root. */
    (void)prctl(PR_SET_DUMPABLE, 1, 0, 0, 0);
    int fd = open("/proc/self/oom_score_adj", O_WRONLY);
    (void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    if (fd >= 0) {
        (void)!write(fd, "1000", 4);
        (void)close(fd);
    }
}

static bool
prepare_child(const struct process *process, pid_t parent)
{
    const int nothing = file_open_nothing(),
              streams[] = {process->in, process->out, process->err};
    sigset_t none;
    for (int i = 0; i <= STDERR_FILENO; i++) {
        if (dup2(streams[i] > 0 ? streams[i] : nothing, i) < 0) {
            return false;
        }
    }

    if (process->expendable) {
        become_expendable();
    }

    closefrom(STDERR_FILENO + 1);
    if (sigemptyset(&none) != 0 || sigprocmask(SIG_SETMASK, &none, NULL) != 0) {
        return false;
    }
    if (process->detached) {
        return setsid() >= 0;
    }
    return prctl(PR_SET_PDEATHSIG, SIGTERM) == 0 && getppid() == parent;
}

/* Give the child `from[i]` as its file i, and no others.  Return an error number. */
static int
arrange_files(posix_spawn_file_actions_t *actions, const int from[], int count)
{
    int error = 0, spare = count;
    for (int i = 0; i < count; i++) {
        spare = from[i] >= spare ? from[i] + 1 : spare;
    }
    /* Each file first moves to a spare number, so that none overwrites another. */
    for (int i = 0; error == 0 && i < count; i++) {
        error = posix_spawn_file_actions_adddup2(actions, from[i], spare + i);
    }
    for (int i = 0; error == 0 && i < count; i++) {
        error = posix_spawn_file_actions_adddup2(actions, spare + i, i);
    }
    return error != 0 ? error : posix_spawn_file_actions_addclosefrom_np(actions, count);
}

struct tool_start {
    const struct process *process;
    posix_spawn_file_actions_t actions;
    pid_t pid;
    int error;
};

/* The thread that starts a tool. posix_spawnp cannot confine its child, so this short-lived
 * thread confines itself, and the tool inherits the limits. */
static void *
spawn_confined(void *user)
{
    struct tool_start *start = user;
    const struct process *process = start->process;
    const struct confine_tool limits = {process->argv[0], process->in > 0 ? process->in : -1,
                                        process->tool.files, process->tool.file_count,
                                        process->tool.grant};
    if (!confine_tool(&limits)) {
        start->error = errno;
        return NULL;
    }
    start->error = posix_spawnp(&start->pid, process->argv[0], &start->actions, NULL,
                                (char *const *)(uintptr_t)process->argv,
                                (char *const *)(uintptr_t)process->tool.environment);
    return NULL;
}

static pid_t
start_tool(const struct process *process)
{
    int from[PROCESS_FIRST_FILE + PROCESS_FILES_MAX] = {process->in, process->out,
                                                        process->err};
    const int nothing = file_open_nothing();
    struct tool_start start = {.process = process};
    pthread_t thread;
    assert(process->tool.file_count <= PROCESS_FILES_MAX);
    if (nothing < 0) {
        return -1;
    }

    for (size_t i = 0; i < PROCESS_FIRST_FILE; i++) {
        from[i] = from[i] > 0 ? from[i] : nothing;
    }

    for (size_t i = 0; i < process->tool.file_count; i++) {
        from[PROCESS_FIRST_FILE + i] = process->tool.files[i];
    }

    posix_spawn_file_actions_init(&start.actions);
    start.error =
        arrange_files(&start.actions, from, PROCESS_FIRST_FILE + (int)process->tool.file_count);
    if (start.error == 0 && pthread_create(&thread, NULL, spawn_confined, &start) == 0) {
        (void)pthread_join(thread, NULL);
    } else if (start.error == 0) {
        start.error = ENOMEM; /* Report a failure of pthread_create as a lack of memory. */
    }

    posix_spawn_file_actions_destroy(&start.actions);
    (void)close(nothing);
    errno = start.error;
    return start.error == 0 ? start.pid : -1;
}

static const char child_variable[] = "HUREN_CHILD";

bool
process_is_child(void)
{
    return getenv(child_variable) != NULL;
}

pid_t
process_start(const struct process *process)
{
    if (process->tool.environment != NULL) {
        return start_tool(process);
    }

    const char *program = process->is_huren ? own_program() : process->argv[0];
    const pid_t parent = getpid(), pid = fork();
    if (pid != 0) {
        return pid;
    }

    if (!process->is_huren) {
        /* These settings are for our service and its bundled libraries
         * (scripts/package/launch.c). */
        (void)unsetenv("GCONV_PATH");
        (void)unsetenv("OPENSSL_CONF");
        (void)unsetenv("HUREN_PROGRAM");
        (void)unsetenv("NOTIFY_SOCKET");
        (void)unsetenv(child_variable);
    } else {
        (void)setenv(child_variable, "1", 1);
    }
    if (prepare_child(process, parent)) {
        (void)execvp(program, (char *const *)(uintptr_t)process->argv);
    }
    _exit(process->is_huren ? 2 : 127);
}

pid_t
process_fork(int *fd)
{
    int ends[2];
    *fd = -1;
    (void)fflush(NULL); /* Otherwise the child might write the buffered output again. */
    if (pipe(ends) != 0) {
        return -1;
    }
    const pid_t pid = fork();
    (void)close(ends[pid == 0 ? 0 : 1]);
    if (pid < 0) {
        (void)close(ends[0]);
        return -1;
    }
    *fd = ends[pid == 0 ? 1 : 0];
    return pid;
}

int
process_wait(pid_t pid)
{
    int status = -1;
    while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
}

bool
process_become_owner(const char *home)
{
    struct stat sb;
    if (!owner_io_is_foreign(home, &sb)) {
        return true;
    }
    const struct passwd *user = getpwuid(sb.st_uid);
    return (user == NULL ? setgroups(0, NULL) : initgroups(user->pw_name, sb.st_gid)) == 0 &&
           setgid(sb.st_gid) == 0 && setuid(sb.st_uid) == 0;
}
