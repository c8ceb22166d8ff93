#include "node/operations/status/cli/short_status.h"

#include "node/core/home/config.h"
#include "node/operations/status/cli/todo.h"

static void
write_verdict(struct cli *cli, const json_t *status, const json_t *todo)
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config = NULL;
    const bool has_name = config_read(cli->home, &config, error, sizeof error) == STATUS_OK &&
                          config->name[0] != '\0';
    const char *name = has_name ? config->name : json_text(status, "institution");

    size_t urgent = 0;
    JSON_EACH (task, todo) {
        urgent += json_says(task, "level", "now");
    }

    if (urgent > 0) {
        cli_print(cli, "%s: %zu tasks are URGENT\n", name, urgent);
    } else if (json_array_size(todo) > 0) {
        cli_print(cli, "%s: nothing is urgent, but %zu tasks are open\n", name,
                  json_array_size(todo));
    } else {
        cli_print(cli, "%s: this node is well, and has no open task\n", name);
    }
    config_free(config);
}

/* Print the tasks.  A task of the level "watch" is counted instead of printed if one of the
 * same kind was printed already. */
static void
write_tasks(struct cli *cli, const json_t *todo, bool names_network)
{
    json_auto_t *kinds = json_object();
    size_t alike = 0;
    JSON_EACH (task, todo) {
        if (json_says(task, "level", "watch") && json_flag(kinds, json_text(task, "kind"))) {
            alike++;
            continue;
        }
        json_set_flag(kinds, json_text(task, "kind"), true);

        json_auto_t *shown = json_deep_copy(task);
        if (json_says(task, "command", "huren status")) {
            json_set_text(shown, "command", "huren status --full");
        }
        todo_print(cli, shown, names_network);
    }

    if (alike > 0) {
        cli_print(cli, "WATCH  %zu more of these kinds: huren todo\n", alike);
    }
}

static void
write_network(struct cli *cli, const json_t *network)
{
    size_t members = 0, connected = 0, by_drive = 0;
    JSON_EACH (member, json_object_get(network, "members")) {
        if (!json_flag(member, "left")) {
            members++;
            connected += json_flag(member, "connected");
            by_drive += json_flag(member, "by_drive") && !json_flag(member, "connected");
        }
    }

    cli_print(cli, "Network\t%s", json_text(network, "network"));
    if (json_flag(network, "left")) {
        cli_print(cli, ", which this hospital has left");
    } else if (!json_flag(network, "member")) {
        cli_print(cli, ", not a member yet");
    }

    fputc('\n', cli->out);
    if (members > by_drive) {
        cli_print(cli, "Members\t%zu of %zu connected\n", connected, members - by_drive);
    }
    if (by_drive > 0) {
        cli_print(cli, "Members\t%zu by USB drive\n", by_drive);
    }
}

void
short_status_write(struct cli *cli, const json_t *status, const json_t *todo)
{
    const json_t *networks = json_object_get(status, "networks");
    write_verdict(cli, status, todo);
    write_tasks(cli, todo, json_array_size(networks) > 1);

    cli_print(cli, json_flag(status, "running")
                       ? N_("\nNode\trunning\n")
                       : N_("\nNode\tstopped; huren serve starts it\n"));
    const char *http = json_text(json_object_get(status, "listen"), "http");
    if (http[0] != '\0') {
        cli_print(cli, "Pages\t%s\n", http);
    }

    const json_t *space = json_object_get(status, "space");
    if (space != NULL) {
        cli_print(cli, "Storage\t%.1f MiB used\n",
                  (double)json_number(space, "used_bytes") / (1 << 20));
    }

    JSON_EACH (network, networks) {
        write_network(cli, network);
    }
}
