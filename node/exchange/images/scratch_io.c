#define _GNU_SOURCE /* for mkostemp */
#include "node/exchange/images/scratch_io.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

static char root[HOME_IO_PATH_CHARS] = P_tmpdir;

/* Remove the temporary files and folders of dead processes.  Each name begins with its
 * creator's process ID. */
static void
remove_orphans(void)
{
    DIR *dir = opendir(root);
    if (dir == NULL) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        char path[SCRATCH_PATH_CHARS];
        const pid_t maker = (pid_t)strtol(entry->d_name, NULL, 10);
        if (maker > 0 && kill(maker, 0) != 0 && errno == ESRCH) {
            snprintf(path, sizeof path, "%s/%.30s", root, entry->d_name);
            scratch_remove(path);
        }
    }
    (void)closedir(dir);
}

void
scratch_use(const char *home)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static bool named;
    pthread_mutex_lock(&lock);
    if (!named && home_io_path(home, "cache", root) == STATUS_OK) {
        named = true;
        remove_orphans();
    }
    pthread_mutex_unlock(&lock);
}

static void
make_template(char out[SCRATCH_PATH_CHARS])
{
    (void)mkdir(root, 0700);
    snprintf(out, SCRATCH_PATH_CHARS, "%s/%d-XXXXXX", root, (int)getpid());
}

FILE *
scratch_file(void)
{
    char path[SCRATCH_PATH_CHARS];
    make_template(path);
    const int fd = mkostemp(path, O_CLOEXEC);
    if (fd < 0) {
        return NULL;
    }
    (void)unlink(path);
    FILE *file = fdopen(fd, "w+");
    if (file == NULL) {
        (void)close(fd);
    }
    return file;
}

bool
scratch_folder(char out[SCRATCH_PATH_CHARS])
{
    make_template(out);
    return mkdtemp(out) != NULL;
}

void
scratch_remove(const char *folder)
{
    DIR *dir = opendir(folder);
    if (dir != NULL) {
        for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
            (void)unlinkat(dirfd(dir), entry->d_name, 0);
        }
        (void)closedir(dir);
    }
    (void)remove(folder);
}
