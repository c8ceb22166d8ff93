#include "node/core/home/join_io.h"

#include "proto/base.h"
#include <unistd.h>

#include "crypto/joinfile.h"
#include "crypto/keys.h"

enum { COUNTERSIGNERS_MAX = 4 };

static bool
can_be_dialled(const char *url)
{
    return url[0] != '\0' && strncmp(url, "tcp://0.0.0.0:", 14) != 0 &&
           strncmp(url, "tcp://[::]:", 11) != 0 && strncmp(url, "tcp://*:", 8) != 0;
}

const char *
reach_address(const struct config_network *network)
{
    if (can_be_dialled(network->advertise)) {
        return network->advertise;
    }
    return can_be_dialled(network->listen) ? network->listen : "";
}

/* Sign with the keys of earlier seeds too. */
static enum status
countersign(const struct seeds *seeds, const char *network, uint8_t *text, size_t *count)
{
    enum status st = STATUS_OK;
    for (size_t i = 1; st == STATUS_OK && i <= COUNTERSIGNERS_MAX && i < seeds->count; i++) {
        struct network_keys before;
        keys_derive(seeds->at[seeds->count - 1 - i], network, &before);
        st = joinfile_countersign(text, JOINFILE_BYTES_MAX, count, &before);
        keys_wipe(&before);
    }
    return st;
}

/* An existing HOME/join.NETWORK stays in use even if its network has become the first one,
 * after another was deleted. */
enum status
join_io_path(const char *home, const struct config *config, const char *network,
             char out[HOME_IO_PATH_CHARS])
{
    char file[NETWORK_CHARS_MAX + 8];
    snprintf(file, sizeof file, "join.%s", network);
    TRY(home_io_path(home, file, out));
    const bool is_first = config_network(config, network) == config->networks;
    return is_first && access(out, F_OK) != 0 ? home_io_path(home, "join", out) : STATUS_OK;
}

enum status
join_io_write(const char *home, const struct config *config,
              const struct config_network *network, const struct seeds *seeds,
              char path[HOME_IO_PATH_CHARS], char error[FILE_ERROR_CHARS])
{
    struct joinfile join = {0};
    struct network_keys keys;
    uint8_t text[JOINFILE_BYTES_MAX];
    size_t count = 0;
    const char *address = reach_address(network);
    if (strlen(config->name) > JOINFILE_NAME_BYTES_MAX) {
        snprintf(error, FILE_ERROR_CHARS, _("the name of the institution is too long"));
        return STATUS_TOO_BIG;
    }

    strcpy(join.institution, config->institution);
    strcpy(join.network, network->name);
    strcpy(join.name, config->name);
    if (address[0] != '\0') {
        strcpy(join.addresses[join.address_count++], address);
    }

    keys_derive(seeds->at[seeds->count - 1], network->name, &keys);
    enum status st = joinfile_encode(&join, &keys, text, sizeof text, &count);
    keys_wipe(&keys);
    THEN(st, countersign(seeds, network->name, text, &count));
    THEN(st, join_io_path(home, config, network->name, path));
    if (st != STATUS_OK) {
        snprintf(error, FILE_ERROR_CHARS, _("join file for %s: %s"), network->name,
                 status_text(st));
        return st;
    }

    /* The first network's file is also written to HOME/join, which messages and programs
     * name. */
    char first[HOME_IO_PATH_CHARS];
    if (network == config->networks && home_io_path(home, "join", first) == STATUS_OK &&
        strcmp(first, path) != 0) {
        TRY(file_write(first, (struct view){text, count}, 0644, true, error));
    }
    return file_write(path, (struct view){text, count}, 0644, true, error);
}
