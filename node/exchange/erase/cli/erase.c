/* erase/cli/erase.c: huren erase deletes the data that this node holds about one patient. */
#include "proto/base.h"
#include <unistd.h>

#include "node/core/commands/actor.h"
#include "node/core/commands/dialogue.h"
#include "node/core/commands/own_members.h"
#include "node/core/commands/patient.h"
#include "node/core/net/call.h"
#include "node/exchange/erase/services.h"

cli_run cmd_erase;

/* The values of --reason, after article 47 of 个人信息保护法 (Personal Information Protection
 * Law). The index plus 1 is Erased.why in log.proto. */
static const char *const reasons[] = {"purpose", "period", "wish", "unlawful", "other", NULL};

static int
reason_number(const char *reason)
{
    int i = 0;
    while (reasons[i] != NULL && strcmp(reasons[i], reason) != 0) {
        i++;
    }
    return reasons[i] == NULL ? 0 : i + 1;
}

static json_t *
read_patients(struct cli *cli, const struct cli_values *given)
{
    json_t *list = json_array();
    for (size_t i = 0; i < given->count; i++) {
        json_t *one = json_object();
        json_array_append_new(list, one);
        if (!patient_argument(cli, "--patient", given->at[i], one)) {
            json_decref(list);
            return NULL;
        }
    }
    return list;
}

static void
print_count(struct cli *cli, const json_t *answer, const char *name, const char *what)
{
    long long count = json_number(answer, name);
    if (count > 0) {
        fprintf(cli->out, "  %lld %s\n", count, what);
    }
}

/* Print what will be or was erased, and what remains. */
static void
print_erasure(struct cli *cli, const json_t *answer)
{
    print_count(cli, answer, "results", _("results of this hospital"));
    print_count(cli, answer, "copies",
                _("results of other hospitals that came here by letter"));
    print_count(cli, answer, "messages", _("messages that wait to be published"));
    print_count(cli, answer, "texts",
                _("texts beside entries of the exchange log: who was looked up, notes"));
    print_count(
        cli, answer, "left",
        _("stay for now, because a dispute, a correction or the review of an emergency access "
          "is not settled, or the store is full; the daemon erases them afterwards"));
    if (json_flag(answer, "old_store")) {
        cli_print(cli, "  the copy of the store from before the last upgrade\n");
    }

    own_members_print_hosts(cli, answer);
    JSON_EACH (one, json_object_get(answer, "linked")) {
        cli_print(
            cli,
            "NOT ERASED: the linked document %s:%s; if it is this patient's, erase it too\n",
            json_text(one, "type"), json_text(one, "value"));
    }

    JSON_EACH (one, json_object_get(answer, "resend")) {
        cli_print(cli,
                  "send %s again without this patient: it may lose other patients' results\n",
                  json_string_value(one));
    }

    JSON_EACH (one, json_object_get(answer, "others")) {
        cli_print(cli, "not here: %lld results of %s, which only that hospital can erase\n",
                  (long long)json_number(one, "results"), json_text(one, "name"));
    }

    JSON_EACH (one, json_object_get(answer, "copies_in")) {
        cli_print(cli,
                  "NOT ERASED: other members' copies in %s remain, because that network is no "
                  "longer in config.yaml\n",
                  json_string_value(one));
    }

    if (json_has_text(answer, "only_in")) {
        cli_print(cli,
                  "This deletes only in the network %s. All networks of this node refuse the "
                  "patient's earlier reports after an erasure.\n",
                  json_text(answer, "only_in"));
    }

    JSON_EACH (one, json_object_get(answer, "also_in")) {
        cli_print(cli,
                  "NOT ERASED: this node also has data of the patient in another network; "
                  "repeat the command with --network %s\n",
                  json_string_value(one));
    }

    fprintf(cli->out, "%s\n",
            _("Imported files are not erased. Remove this patient's data from them yourself."));
    JSON_EACH (one, json_object_get(answer, "folders")) {
        fprintf(cli->out, "  %s\n", json_string_value(one));
    }
}

/* Whether the user can be prompted: stdin is a terminal, --json is off, and no patient number
 * was read from stdin. */
static bool
can_ask(const struct cli *cli, const struct cli_values *patients)
{
    bool from_stdin = false;
    for (size_t i = 0; i < patients->count; i++) {
        from_stdin = from_stdin || strcmp(patients->at[i], "-") == 0;
    }
    return !cli->json && !from_stdin && isatty(STDIN_FILENO) == 1;
}

/* Ask the operator about each linked identity document, and add the confirmed ones to the
 * request.  Returns whether any was added. */
static bool
add_linked(struct cli *cli, const json_t *args, const json_t *answer)
{
    bool added = false;
    JSON_EACH (one, json_object_get(answer, "linked")) {
        char question[DIALOGUE_CHARS];
        snprintf(question, sizeof question,
                 json_flag(one, "uncertain")
                     ? _("The document %s:%s has the same patient number, but ANOTHER NAME. "
                         "Erase it too?")
                     : _("A report or patient number links the document %s:%s to this patient. "
                         "Erase it too?"),
                 json_text(one, "type"), json_text(one, "value"));
        if (dialogue_agrees(cli, question, false)) {
            added |= json_array_append_new(json_object_get(args, "patients"),
                                           json_deep_copy(one)) == 0;
        }
    }
    return added;
}

static bool
confirm_erasure(struct cli *cli, const struct cli_values *patients)
{
    char line[16] = "";
    if (!can_ask(cli, patients)) {
        return cli_fail(cli, "nothing was erased: say --yes, or look with --dry-run");
    }
    cli_print(cli, "This cannot be undone. Erase it? Type yes: ");
    fflush(cli->out);
    if (fgets(line, sizeof line, stdin) != NULL && strcmp(line, "yes\n") == 0) {
        return true;
    }
    cli_print(cli, "nothing was erased\n");
    return false;
}

/* Call the RPC "erase" with `args`, plus `flag` set to true unless it is NULL.  Returns the
 * answer, and puts the exit code in *code. */
static json_t *
call_erase(struct cli *cli, const json_t *args, const char *flag, int *code)
{
    json_t *copy = json_copy((json_t *)(uintptr_t)args), *answer = NULL;
    if (flag != NULL) {
        json_object_set_new(copy, flag, json_true());
    }
    *code = call_run_read(cli, "erase", copy, &answer);
    return answer;
}

static int
confirm_and_erase(struct cli *cli, const json_t *args, const struct cli_values *patients,
                  bool dry, bool yes)
{
    int code;
    json_auto_t *answer = call_erase(cli, args, yes && !dry ? NULL : "look", &code);
    const bool asks = !yes && !dry && answer != NULL && can_ask(cli, patients);
    if (asks && code == CLI_YES && add_linked(cli, args, answer)) {
        json_decref(answer);
        answer = call_erase(cli, args, "look", &code);
    } else if (asks && code == CLI_NO &&
               dialogue_agrees(cli,
                               _("Nothing of this patient is held here. Refuse the patient's "
                                 "earlier reports if they arrive later?"),
                               true)) {
        json_decref(answer);
        answer = call_erase(cli, args, NULL, &code);
    }

    if (code != CLI_YES || dry) {
        if (answer != NULL && cli->json) {
            cli_answer(cli, answer);
        } else if (code == CLI_NO && json_has_text(answer, "other_hosts")) {
            print_erasure(cli, answer);
        } else if (answer != NULL) {
            cli_print(cli, code == CLI_NO ? "nothing of this patient is held here\n"
                                          : "this would be erased:\n");
            print_erasure(cli, answer);
        }
        if (code == CLI_NO && json_has_text(answer, "entry")) {
            cli_error(cli, code,
                      "the erasure is recorded, so earlier reports of this patient will be "
                      "refused; if the number was wrong, undo that with --take-again");
        } else if (code == CLI_NO && answer != NULL && !dry) {
            cli_error(cli, code,
                      "no erasure was recorded; to refuse earlier reports that arrive later, "
                      "add --yes");
        }
        return code;
    }

    if (!yes) {
        if (!cli->json) {
            cli_print(cli, "this will be erased:\n");
            print_erasure(cli, answer);
        }
        if (!confirm_erasure(cli, patients)) {
            return CLI_TROUBLE;
        }
        json_decref(answer);
        answer = call_erase(cli, args, NULL, &code);
    }

    if (answer != NULL && cli->json) {
        cli_answer(cli, answer);
    } else if (answer != NULL && code == CLI_YES) {
        cli_print(cli, "erased; entry %s of the exchange log says so:\n",
                  json_text(answer, "entry"));
        print_erasure(cli, answer);
    }

    return code;
}

/* Send one erasure request for `patients`.  `args` has the RPC's options, and its reference is
 * consumed. */
static int
request_erasure(struct cli *cli, json_t *args, const struct cli_values *patients,
                const char *reason, bool dry, bool yes)
{
    int why = reason == NULL ? 0 : reason_number(reason);
    if (reason != NULL && why == 0) {
        json_decref(args);
        return cli_error(cli, CLI_TROUBLE,
                         "--reason is wish, purpose, period, unlawful or other");
    }

    json_auto_t *list = read_patients(cli, patients);
    int code = CLI_TROUBLE;
    if (args != NULL && list != NULL) {
        json_object_set(args, "patients", list);
        json_set_number(args, "why", why);
        json_object_set_new(args, "person_id", actor_name(cli, json_text(args, "person_id")));
        if (json_flag(args, "again")) {
            json_decref(call_erase(cli, args, NULL, &code));
            if (code == CLI_YES) {
                cli_print(cli, "results of this patient may be published again when the "
                               "laboratory system sends them\n");
            }
        } else {
            code = confirm_and_erase(cli, args, patients, dry, yes);
        }
    }

    json_decref(args);
    return code;
}

int
erase_one_patient(struct cli *cli, const char *patient, const char *reason, const char *person,
                  bool dry_run)
{
    const struct cli_values patients = {1, {patient}};
    return request_erasure(cli, json_pack("{s:s}", "person_id", person), &patients, reason,
                           dry_run, true);
}

int
cmd_erase(struct cli *cli, int argc, char **argv)
{
    const char *reason, *network, *person;
    bool dry, yes, again;
    struct cli_values patients;
    const struct cli_option options[] = {{"--patient", .values = &patients, .most = 8},
                                         {"--reason", .value = &reason},
                                         {"--network", "network", .value = &network},
                                         {"--person", "person_id", .value = &person},
                                         {"--dry-run", .flag = &dry},
                                         {"--yes", .flag = &yes},
                                         {"--take-again", "again", .flag = &again},
                                         {0}};

    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc > 1 || patients.count == 0 || (reason == NULL && !dry && !again)) {
        return cli_error(cli, CLI_TROUBLE,
                         "expected --patient TYPE:VALUE and --reason; huren erase --help");
    }
    if (dry && again) {
        return cli_error(cli, CLI_TROUBLE, "--take-again has no preview; leave out --dry-run");
    }

    return request_erasure(cli, cli_arguments(cli, options), &patients, reason, dry, yes);
}
