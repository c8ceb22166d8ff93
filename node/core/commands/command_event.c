#include "node/core/commands/command_event.h"

#include "node/core/commands/actor.h"
#include "node/core/commands/properties.h"
#include "node/core/events/log_io.h"
#include "node/core/home/home_io.h"
#include "node/core/tokens/token.h"
#include "proto/json/json_printable.h"

/* The subcommands that are given as an operand.  No other operand becomes part of event.act. */
static const char verbs[] = "list|show|drop|done|overdue|answer|out|in|status|confirm|review|"
                            "rotate|checkpoint|prove|tiles|vkey|fork|retire";

static const struct cli *unstarted;
static struct event event;
static bool is_recorded;

static void
add_word(const char *word)
{
    const size_t used = strlen(event.act);
    snprintf(event.act + used, sizeof event.act - used, " %s", word);
}

static void
name_act(const char *command, const char *operand)
{
    snprintf(event.act, sizeof event.act, "%s", command);
    const struct command_properties *row = command_properties(command);
    char with_any_options[sizeof event.act + 2];
    if (operand != NULL && (row->flags & TAKES_VERB) != 0 &&
        text_is_any(text_view(operand), verbs)) {
        add_word(operand);
    }
    snprintf(with_any_options, sizeof with_any_options, "%s *", event.act);
    is_recorded = !text_is_any(text_view(with_any_options), row->unrecorded);
}

static void
record(const struct cli *cli, const char *outcome)
{
    if (is_recorded && home_io_is_home(cli->home)) {
        event.outcome = outcome;
        events_record(cli->home, &event);
    }
}

void
command_event_start(const struct cli *cli, const struct cli_option *options,
                    const char *operand)
{
    if (cli != unstarted) {
        return;
    }

    unstarted = NULL;
    if (strchr(event.act, ' ') == NULL) {
        name_act(cli->command, operand);
    }

    for (const struct cli_option *option = options; option->name != NULL; option++) {
        if ((option->flag != NULL && *option->flag) ||
            (option->value != NULL && *option->value != NULL &&
             strcmp(option->name, "--network") != 0)) {
            add_word(option->name);
            is_recorded &= strcmp(option->name, "--dry-run") != 0;
        }
    }

    is_recorded &=
        !text_is_any(text_view(event.act), command_properties(event.act)->unrecorded);
    record(cli, "started");
}

void
command_event_change(const struct cli *cli, const char *act, json_t *details)
{
    struct event copy = event;
    /* On a page, name the token's holder.  The request's own event follows, with the
     * address. */
    if (cli->token != NULL) {
        copy = (struct event){0};
        snprintf(copy.user, sizeof copy.user, "%s", cli->token->name);
        snprintf(copy.token, sizeof copy.token, "%s", cli->token->id);
    }
    snprintf(copy.act, sizeof copy.act, "%s", act);
    copy.outcome = "done";
    copy.details = json_printable(details);
    events_record(cli->home, &copy);
    json_decref(copy.details);
    json_decref(details);
}

int
command_event_run(struct cli *cli, const struct cli_command *command, int argc, char **argv)
{
    json_auto_t *user = actor_name(cli, NULL);
    const char *ssh = getenv("SSH_CLIENT");
    event = (struct event){.address = "local"};
    snprintf(event.user, sizeof event.user, "%s", user == NULL ? "" : json_string_value(user));
    if (ssh != NULL) {
        (void)sscanf(ssh, "%45[0-9a-f.:]", event.address);
    }

    name_act(cli->command, argv[1]);
    unstarted = cli;
    const int code = command->run(cli, argc, argv);
    static const char *const outcomes[] = {[CLI_YES] = "done", [CLI_NO] = "no"};
    record(cli, code == CLI_YES || code == CLI_NO ? outcomes[code] : "failed");
    unstarted = NULL;

    /* After a subcommand, the parent command records no outcome of its own. */
    is_recorded = false;
    return code;
}
