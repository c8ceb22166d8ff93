#include "node/operations/status/cli/confinement.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/core/home/child_io.h"
#include "node/core/home/confine_io.h"

struct trial {
    const char *home;
    struct confinement found;
};

static enum status
try_as_tool(void *user)
{
    struct trial *trial = user;
    if (!confine_tool(&(struct confine_tool){.program = "dcmdump", .input = -1})) {
        return STATUS_IO;
    }
    trial->found.hides_home = open(trial->home, O_RDONLY) < 0 && errno == EACCES;
    trial->found.filters_calls = socket(AF_UNIX, SOCK_STREAM, 0) < 0 && errno == EACCES;
    return STATUS_OK;
}

static enum status
try_as_decoder(void *user, FILE *out)
{
    struct trial *trial = user;
    (void)out;
    trial->found.filters_calls = trial->found.filters_calls && access("/", F_OK) != 0;
    return STATUS_OK;
}

struct confinement
confinement_try(const char *home)
{
    struct trial trial = {.home = home};
    const struct child_work work = {try_as_decoder, &trial, &trial.found, sizeof trial.found,
                                    .prepare = try_as_tool};
    uint8_t *nothing;
    size_t count;
    if (child_run(&work, &nothing, &count) == STATUS_OK) {
        free(nothing);
    }
    return trial.found;
}
