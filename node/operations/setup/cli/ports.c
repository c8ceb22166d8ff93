#include "node/operations/setup/cli/ports.h"

#include "proto/base.h"
#include <dirent.h>
#include <libgen.h>
#include <unistd.h>

#include "node/core/home/config.h"
#include "node/core/home/file_io.h"
#include "node/core/net/listen.h"

enum { PORTS_TRIED = 100 };

struct port_range {
    unsigned first;
    bool configured[PORTS_TRIED];
};

static void
mark_address(struct port_range *range, const char *address)
{
    const char *colon = strrchr(address, ':');
    uint32_t port;
    if (colon != NULL && text_to_u32(text_view(colon + 1), &port) && port >= range->first &&
        port < range->first + PORTS_TRIED) {
        range->configured[port - range->first] = true;
    }
}

/* Mark the ports that the data directory at `path` has configured.  Do nothing if its
 * configuration cannot be read. */
static void
mark_data_directory(struct port_range *range, const char *path)
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config;
    if (config_read(path, &config, error, sizeof error) != STATUS_OK) {
        return;
    }

    mark_address(range, config->http);
    mark_address(range, config->mllp);
    for (size_t i = 0; i < config->network_count; i++) {
        mark_address(range, config->networks[i].listen);
    }
    config_free(config);
}

/* Mark the ports that the other data directories beside `home` have configured.  Trying to bind
 * would miss those of a node that is stopped or awaits approval. */
static void
mark_siblings(struct port_range *range, const char *home)
{
    char *own = realpath(home, NULL);
    char *copy = xstrdup(own != NULL ? own : home);
    const char *parent = dirname(copy);

    DIR *folder = opendir(parent);
    for (const struct dirent *entry; folder != NULL && (entry = readdir(folder)) != NULL;) {
        char path[FILE_PATH_CHARS_MAX];
        snprintf(path, sizeof path, "%s/%s", parent, entry->d_name);
        const bool is_own = own != NULL && strcmp(path, own) == 0;
        if (!is_own) {
            mark_data_directory(range, path);
        }
    }

    if (folder != NULL) {
        (void)closedir(folder);
    }

    free(copy);
    free(own);
}

unsigned
ports_choose(const char *home, const char *host, unsigned first)
{
    struct port_range range = {.first = first};
    mark_siblings(&range, home);

    for (unsigned port = first; port < first + PORTS_TRIED; port++) {
        char address[ADDRESS_CHARS_MAX], error[LIVE_ERROR_CHARS];
        enum live_reach reach;
        unsigned bound;
        int fd;
        snprintf(address, sizeof address, "%s:%u", host, port);
        if (!range.configured[port - first] &&
            live_listen(address, LIVE_NETWORK, &reach, &fd, &bound, error) == STATUS_OK) {
            (void)close(fd);
            return port;
        }
    }
    return first;
}
