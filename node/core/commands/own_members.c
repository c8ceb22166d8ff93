#include "node/core/commands/own_members.h"

#include "node/core/charter/hosts.h"
#include "node/core/net/call.h"
#include "proto/base.h"

json_t *
own_members_ask(struct cli *cli)
{
    json_auto_t *answer = NULL;
    const int code = call_run_read(cli, "own-members", json_object(), &answer);
    return code == CLI_YES ? json_incref(json_object_get(answer, "members")) : NULL;
}

bool
own_members_check(struct cli *cli)
{
    if (cli->member[0] == '\0') {
        return true;
    }
    json_auto_t *members = own_members_ask(cli);
    if (json_says(json_array_get(members, 0), "institution", cli->member)) {
        cli->member[0] = '\0';
    }
    return members != NULL;
}

json_t *
own_members_acting(struct cli *cli)
{
    json_auto_t *members = own_members_ask(cli);
    JSON_EACH (row, members) {
        if (cli->member[0] == '\0' || json_says(row, "institution", cli->member)) {
            return json_incref(row);
        }
    }
    return NULL;
}

void
own_members_print_hosts(struct cli *cli, const json_t *answer)
{
    char names[OTHER_HOSTS_CHARS];
    if (json_has_text(answer, "other_hosts")) {
        text_show(text_view(json_text(answer, "other_hosts")), names, sizeof names);
        fprintf(cli->json ? cli->err : cli->out, "%s%s\n", charter_other_hosts_notice(), names);
    }
}
