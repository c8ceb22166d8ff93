#include "node/app/serve/service.h"

#include "proto/base.h"
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/home_io.h"

enum { HOME_WAIT_S = 60, CLOCK_WAIT_S = 120, CLOCK_BEHIND_S = 600 };

bool
service_is_one(void)
{
    return getenv("NOTIFY_SOCKET") != NULL || getenv("INVOCATION_ID") != NULL;
}

static void
notify(const char *text)
{
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    const char *path = getenv("NOTIFY_SOCKET");
    if (path == NULL || (path[0] != '/' && path[0] != '@') ||
        strlen(path) >= sizeof to.sun_path) {
        return;
    }

    memcpy(to.sun_path, path, strlen(path));
    if (path[0] == '@') { /* "@" marks a socket in the abstract namespace. */
        to.sun_path[0] = '\0';
    }

    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd >= 0) {
        (void)sendto(fd, text, strlen(text), MSG_NOSIGNAL, (const struct sockaddr *)&to,
                     (socklen_t)(offsetof(struct sockaddr_un, sun_path) + strlen(path)));
        (void)close(fd);
    }
}

void
service_ready(void)
{
    notify("READY=1");
}

void
service_status(const char *line)
{
    char text[600];
    snprintf(text, sizeof text, "STATUS=%s", line);
    notify(text);
}

/* The seconds by which the system clock is behind the store's modification time; 0 if
 * unknown. */
static long long
behind_s(const char *home)
{
    char path[HOME_IO_PATH_CHARS];
    struct stat store;
    return home_io_path(home, "store/data.mdb", path) == STATUS_OK && stat(path, &store) == 0
               ? (long long)store.st_mtim.tv_sec - (long long)time(NULL)
               : 0;
}

void
service_wait(const char *home, log_writer *say, bool (*stopping)(void))
{
    char line[HOME_IO_PATH_CHARS + 200];
    if (!service_is_one()) {
        return;
    }

    if (!home_io_is_home(home)) {
        snprintf(line, sizeof line,
                 _("%s holds no data directory yet: waiting for its disk, or for huren join"),
                 home);
        say(LOG_LEVEL_WARNING, line);
        service_ready(); /* The supervisor need not wait for the disk too. */
    }

    for (int s = 0; s < HOME_WAIT_S && !home_io_is_home(home) && !stopping(); s++) {
        (void)sleep(1);
    }

    if (behind_s(home) > CLOCK_BEHIND_S) {
        snprintf(line, sizeof line,
                 _("the clock of this machine is %lld minutes earlier than the last change of "
                   "this data directory: waiting until it is set (timedatectl)"),
                 behind_s(home) / 60);
        say(LOG_LEVEL_WARNING, line);
    }

    for (int s = 0; s < CLOCK_WAIT_S && behind_s(home) > CLOCK_BEHIND_S && !stopping(); s++) {
        (void)sleep(1);
    }
}
