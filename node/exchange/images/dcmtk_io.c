#define _GNU_SOURCE /* for pipe2 and vasprintf */
#include "node/exchange/images/dcmtk_io.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/core/home/process_io.h"
#include "node/exchange/images/dicom.h"
#include "node/exchange/images/dictionary_io.h"
#include "proto/list.h"

static thread_local bool *lacked_memory;

void
dcmtk_note_shortage(bool *flag)
{
    lacked_memory = flag;
}

static void
report_shortage(void)
{
    if (lacked_memory == NULL) {
        memory_exhausted();
    }
    *lacked_memory = true;
}

/* Start the program, and set *from to a pipe with its output.  Returns false on failure. */
static bool
start(const struct dcmtk_command *command, const int fds[], size_t fd_count, bool log,
      int *from, pid_t *pid)
{
    const int dictionary = command->short_dictionary ? dictionary_short() : -1;
    const char *const environment[] = {"PATH=/usr/bin:/bin", "TCP_NODELAY=1",
                                       dictionary > 0 ? "DCMDICTPATH=/proc/self/fd/0" : NULL,
                                       NULL};
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return false;
    }

    *pid = process_start(&(struct process){
        (const char *const *)command->argv, .in = dictionary, .out = ends[1],
        .err = log ? ends[1] : -1, .tool = {environment, fds, fd_count, command->grant}});
    if (*pid < 0 && errno == ENOMEM) {
        report_shortage();
    }

    (void)close(ends[1]);
    *from = ends[0];
    return *pid > 0;
}

void
dcmtk_add(struct dcmtk_command *command, const char *format, ...)
{
    char *word = NULL;
    va_list args;
    va_start(args, format);
    if (vasprintf(&word, format, args) < 0) {
        memory_exhausted();
    }
    va_end(args);
    list_grow(&command->argv, &command->room, command->count + 2, sizeof *command->argv);
    command->argv[command->count++] = word;
    command->argv[command->count] = NULL;
}

void
dcmtk_add_words(struct dcmtk_command *command, const char *literal)
{
    for (size_t n; *literal != '\0'; literal += n + (literal[n] == ' ')) {
        n = strcspn(literal, " ");
        dcmtk_add(command, "%.*s", (int)n, literal);
    }
}

void
dcmtk_free(struct dcmtk_command *command)
{
    for (size_t i = 0; i < command->count; i++) {
        free(command->argv[i]);
    }
    free(command->argv);
    *command = (struct dcmtk_command){0};
}

int
dcmtk_run(struct dcmtk_command *command, const int fds[], size_t fd_count,
          struct dcmtk_output *out)
{
    struct dcmtk_output none = {0};
    int from = -1, status = -1;
    size_t room = 0;
    uint8_t block[65536];
    pid_t pid;
    out = out == NULL ? &none : out;
    for (size_t i = 0; i < fd_count; i++) {
        dcmtk_add(command, "/proc/self/fd/%zu", PROCESS_FIRST_FILE + i);
    }

    list_grow(&out->bytes, &room, 1, 1);
    bool began = !command->failed && start(command, fds, fd_count, out->log, &from, &pid);
    for (ssize_t n; began && (n = read(from, block, sizeof block)) > 0;) {
        size_t wanted = out->most - out->count < (size_t)n ? out->most - out->count : (size_t)n;
        list_grow(&out->bytes, &room, out->count + wanted + 1, 1);
        memcpy(out->bytes + out->count, block, wanted);
        out->count += wanted;
    }

    if (from >= 0) {
        (void)close(from);
    }

    out->bytes[out->count] = 0;
    free(none.bytes);
    dcmtk_free(command);
    const bool waited = began && waitpid(pid, &status, 0) == pid;
    if (waited && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) {
        report_shortage(); /* The kernel's out-of-memory killer sends SIGKILL. */
    }
    if (!began) {
        return DCMTK_ABSENT;
    }
    return waited && WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

json_t *
dcmtk_read(const char *folder, const int fds[], size_t fd_count)
{
    struct dcmtk_command command = {.short_dictionary = true, .grant.folder = folder};
    struct dcmtk_output out = {.most = (size_t)512 << 20};
    dcmtk_add_words(&command, "dcmdump -q -M +F +L +Qn +uc -Un +sb 7fe0,0010");
    if (folder != NULL) {
        dcmtk_add_words(&command, "+sd");
        dcmtk_add(&command, "%s", folder);
    }

    /* Ignore a failing exit code: one damaged file causes it, yet the other files' data sets
     * are complete. */
    json_t *all =
        dcmtk_run(&command, fds, fd_count, &out) == DCMTK_ABSENT || out.count == out.most
            ? NULL
            : dicom_from_dump((struct view){out.bytes, out.count});
    free(out.bytes);
    return all;
}

json_t *
dcmtk_read_one(int fd)
{
    json_auto_t *all = dcmtk_read(NULL, &fd, 1);
    return json_incref(json_array_get(all, 0));
}
