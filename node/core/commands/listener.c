#include "node/core/commands/listener.h"

#include <signal.h>

#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "proto/base.h"

static volatile sig_atomic_t stopping;
static const struct door *door;
static const char *home;
/* the listener's configuration, and the one with which it will restart (or NULL) */
static struct config *config, *next;
static struct config *latest; /* a newer configuration that needed no restart, or NULL */
static struct file_seen seen, certificate_seen, key_seen;

static void
on_signal(int number)
{
    (void)number;
    stopping = 1;
}

static bool
file_is_new(const char *name, struct file_seen *before)
{
    char base[HOME_IO_PATH_CHARS], path[FILE_PATH_CHARS_MAX];
    return name[0] != '\0' && home_io_path(home, "config.yaml", base) == STATUS_OK &&
           file_beside(base, name, path) && file_changed(path, before);
}

/* Whether the certificate file or its key file has changed since the last call. */
static bool
is_renewed(void)
{
    if (door->certificate == NULL) {
        return false;
    }
    const bool certificate = file_is_new(door->certificate(config), &certificate_seen);
    return file_is_new(door->key(config), &key_seen) || certificate;
}

bool
door_is_open(void)
{
    char error[CONFIG_ERROR_CHARS];
    if (!stopping && next == NULL && is_renewed()) {
        (void)!config_read(home, &next, error, sizeof error);
        return next == NULL;
    }
    /* An unreadable configuration is ignored here, because the daemon reports it. */
    if (!stopping && config_changed(home, &seen) &&
        config_read(home, &next, error, sizeof error) == STATUS_OK && door->is_same != NULL &&
        door->is_same(config, next)) {
        config_free(latest);
        latest = next;
        next = NULL;
    }
    return !stopping && next == NULL;
}

const struct config *
door_config(void)
{
    return latest != NULL ? latest : config;
}

int
door_run(struct cli *cli, const struct door *kind, int argc, char **argv)
{
    const char *given;
    const struct cli_option options[] = {{kind->option, .value = &given}, {0}};
    char error[CONFIG_ERROR_CHARS];
    int code = CLI_TROUBLE;
    if (!cli_operands(cli, options, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }

    door = kind;
    home = cli->home;
    (void)config_changed(home, &seen);
    if (config_read(home, &next, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    struct sigaction action = {.sa_handler = on_signal};
    sigaction(SIGTERM, &action, NULL);
    sigaction(SIGINT, &action, NULL);
    action.sa_handler = SIG_IGN;
    sigaction(SIGPIPE, &action, NULL);
    while (next != NULL) {
        config_free(config);
        config = next;
        next = NULL;
        (void)is_renewed();
        const char *address = given != NULL ? given : kind->address(config);
        if (address[0] == '\0') {
            code = cli_error(cli, CLI_TROUBLE, "%s", _(kind->missing));
            break;
        }
        kind->turns->network = config_main_network(config);
        caller_take_turns(kind->turns);
        code = kind->serve(cli, config, address);
        config_free(latest);
        latest = NULL;
    }

    config_free(next);
    config_free(config);
    config = next = NULL;
    return code;
}
