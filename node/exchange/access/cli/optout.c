/* access/cli/optout.c: huren optout. */
#include "node/core/commands/own_members.h"
#include "node/core/net/call.h"
#include "node/results/questions/cli/question.h"
#include "proto/base.h"

cli_run cmd_optout;
question_answer answer_optout;

static const char usage[] =
    N_("expected out, in or status, and --patient TYPE:VALUE; huren optout --help");

static void
show_waiting(struct cli *cli, const json_t *answer, const char *network)
{
    if (json_flag(answer, "uncertain")) {
        cli_print(cli,
                  "  %s cannot answer now: its reports are not counted, and an answer \"not "
                  "opted out\" is uncertain\n",
                  network);
    } else if (json_flag(answer, "opted_out")) {
        cli_print(
            cli,
            "  %s cannot publish now: until it can, copies at other hospitals stay readable; "
            "you need not repeat this\n",
            network);
    } else {
        cli_print(cli,
                  "  %s cannot publish now: until it can, the results stay restricted there; "
                  "you need not repeat this\n",
                  network);
    }
}

static void
show(struct cli *cli, const json_t *answer, void *ctx)
{
    (void)ctx;
    own_members_print_hosts(cli, answer);
    if (json_flag(answer, "opted_out") && json_has_text(answer, "other_hosts")) {
        cli_print(cli, "opted out since %s: the results on this node are restricted\n",
                  json_text(answer, "since"));
    } else if (json_flag(answer, "opted_out")) {
        cli_print(
            cli, "opted out since %s: this hospital restricts all present and future results\n",
            json_text(answer, "since"));
    } else {
        cli_print(cli, "not opted out: this hospital shares the patient's results\n");
    }

    /* No reports are counted in a network where the opt-out waits. */
    if (json_array_size(json_object_get(answer, "waits_in")) == 0) {
        cli_print(cli,
                  "  identifiers: %lld; current reports: %lld, of which restricted: %lld\n",
                  (long long)json_number(answer, "identifiers"),
                  (long long)json_number(answer, "reports"),
                  (long long)json_number(answer, "restricted"));
    }
    JSON_EACH (one, json_object_get(answer, "documents")) {
        cli_print(cli, "  document: %s\n", json_string_value(one));
    }

    JSON_EACH (one, json_object_get(answer, "networks")) {
        cli_print(cli, "  holds in the network %s\n", json_string_value(one));
    }

    JSON_EACH (one, json_object_get(answer, "waits_in")) {
        show_waiting(cli, answer, json_string_value(one));
    }

    JSON_EACH (one, json_object_get(answer, "copies_in")) {
        cli_print(cli,
                  "  NOT RESTRICTED: other members' copies in %s, which is no longer in "
                  "config.yaml\n",
                  json_string_value(one));
    }

    if (json_number(answer, "clinics") > 0) {
        cli_print(cli, "  hosted clinics for which it was recorded too: %lld\n",
                  (long long)json_number(answer, "clinics"));
    }
    if (json_number(answer, "grants_ended") > 0) {
        cli_print(cli, "  earlier grants that were ended: %lld\n",
                  (long long)json_number(answer, "grants_ended"));
    }
    if (json_number(answer, "copied") > 0) {
        cli_print(cli,
                  "  NOT RESTRICTED: %lld reports that others may still read; repeat huren "
                  "optout out\n",
                  (long long)json_number(answer, "copied"));
    }
    if (json_number(answer, "unknown") > 0) {
        cli_print(cli,
                  "  not counted: %lld reports that the laboratory has not resent since the "
                  "restore\n",
                  (long long)json_number(answer, "unknown"));
    }
}

int
answer_optout(struct cli *cli, const struct ask *ask, const json_t *question)
{
    if (json_object_get(question, "patient") == NULL) {
        return cli_error(cli, CLI_TROUBLE, "%s", _(usage));
    }
    return call_run_shown(cli, "optout", question_arguments(cli, ask, question), show, NULL);
}

static void
show_confirmed(struct cli *cli, const json_t *answer, void *ctx)
{
    (void)ctx;
    if (json_flag(answer, "changed")) {
        cli_print(cli, "confirmed: this node publishes reports again\n");
    } else {
        cli_print(cli, "nothing waits for a confirmation\n");
    }
}

static void
show_carried(struct cli *cli, const json_t *answer, void *ctx)
{
    (void)ctx;
    cli_print(cli,
              "--patient %s%s%s: confirm with huren optout out, or lift with huren optout in\n",
              json_text(answer, "patient"), json_has_text(answer, "member") ? " --member " : "",
              json_text(answer, "member"));
}

/* Run `optout confirm` or `optout carried`.  They exist only on the operator's command line, so
 * they bypass the request that pages and the API share. */
static int
run_own(struct cli *cli, const char *call, call_show *shown, int argc, char **argv)
{
    const char *network;
    const struct cli_option options[] = {{"--network", .value = &network}, {0}};
    if (!cli_operands(cli, options, &argc, argv, 1, 1,
                      "usage: huren optout confirm|carried [--network NET]")) {
        return CLI_TROUBLE;
    }
    return call_run_shown(cli, call, json_pack("{s:s*}", "network", network), shown, NULL);
}

int
cmd_optout(struct cli *cli, int argc, char **argv)
{
    if (argc > 1 && strcmp(argv[1], "confirm") == 0) {
        return run_own(cli, "optout-confirm", show_confirmed, argc, argv);
    }
    if (argc > 1 && strcmp(argv[1], "carried") == 0) {
        return run_own(cli, "optout-carried", show_carried, argc, argv);
    }
    return question_run(cli, answer_optout, usage, argc, argv);
}
