/* verify/cli/answer.c: prints the common parts of the answers of `huren verify`: a headline
 * that agrees with the exit code, the caveats, and the trusted root. */
#include "node/operations/verify/cli/verify.h"

#include <sodium.h>

#include "node/core/commands/short_form.h"
#include "node/core/home/file_io.h"
#include "proto/json/json_printable.h"
#include "proto/json/json_set.h"

int
verify_refuse(struct cli *cli, const char *path, const char *reason)
{
    if (cli->json) {
        fprintf(cli->out, "{\"verified\":false}\n");
    }
    return cli_error(cli, CLI_NO, "%s: NOT VERIFIED: %s", path, reason);
}

int
verify_report_failure(struct cli *cli, const char *path, const struct verified *verified)
{
    /* These statuses mean that the check could not be completed, not that the input is
     * invalid. */
    static const bool cannot_tell[STATUS_COUNT] = {
        [STATUS_NO_MEMORY] = true, [STATUS_UNSUPPORTED] = true, [STATUS_NEWER] = true,
        [STATUS_GAP] = true,       [STATUS_UNAVAILABLE] = true, [STATUS_IO] = true,
        [STATUS_CORRUPT] = true};
    const char *reason =
        verified->reason[0] != '\0' ? verified->reason : status_text(verified->status);

    if (cannot_tell[verified->status]) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", path, reason);
    }
    return verify_refuse(cli, path, reason);
}

void
verify_add_caveat(json_t *answer, const char *code, const char *label, const char *text)
{
    json_array_append_new(
        json_array_in(answer, "caveats"),
        json_pack("{s:s,s:s,s:s}", "code", code, "label", label, "text", text));
}

void
verify_add_judgement(json_t *answer, const struct trust *trust,
                     const struct judgement *judgement)
{
    json_set_flag(answer, "compared", judgement->compared);
    json_set_flag(answer, "disputed", judgement->disputed);
    (void)json_array_in(answer, "caveats");

    if (judgement->disputed) {
        verify_add_caveat(answer, "disputed", _("Which history of the log is true"),
                          _("This part of the log is disputed, because its hospital has signed "
                            "more than one history. Ask the authority."));
    } else if (trust->node == NULL) {
        verify_add_caveat(answer, "without_node", _("What only a node can check"),
                          _("Without a node, a later revocation of the key, a replaced "
                            "official or a rewritten log cannot be excluded."));
    } else if (!judgement->compared) {
        verify_add_caveat(answer, "not_compared", _("That the log was not rewritten"),
                          _("This node has no copy of this part of the log, so a rewritten log "
                            "cannot be excluded."));
    }
}

json_t *
verify_describe_root(const struct charter_document *root)
{
    char hex[2 * HASH_BYTES + 1];
    sodium_bin2hex(hex, sizeof hex, root->header.hash.bytes, HASH_BYTES);
    return json_pack("{s:s,s:I,s:s}", "network", root->header.network, "version",
                     (json_int_t)root->header.version, "fingerprint", hex);
}

void
verify_print_root(struct cli *cli, const json_t *root)
{
    if (root != NULL) {
        cli_print(cli, "Trusted root: version %lld, fingerprint %s\n",
                  json_number(root, "version"), json_text(root, "fingerprint"));
    }
}

void
verify_answer(struct cli *cli, const char *path, const struct trust *trust, json_t *answer,
              verify_details *print)
{
    if (trust->known.root != NULL) {
        json_object_set_new(answer, "root", verify_describe_root(trust->known.root));
    }
    if (cli->json) {
        cli_answer(cli, answer);
        return;
    }

    FILE *out = cli->out;
    struct page held = {0};
    if (trust->is_short) {
        cli->out = short_form_stream(&held);
    }

    char shown[FILE_PATH_CHARS_MAX];
    json_auto_t *safe = json_printable(answer);
    text_show(text_view(path), shown, sizeof shown);
    fprintf(cli->out, "%s: %s\n", shown, json_text(safe, "headline"));
    print(cli, safe);
    JSON_EACH (caveat, json_object_get(safe, "caveats")) {
        fprintf(cli->out, "  %s\n", json_text(caveat, "text"));
    }

    verify_print_root(cli, json_object_get(safe, "root"));

    if (trust->is_short) {
        (void)fclose(cli->out);
        cli->out = out;
        short_form_print(out, &held);
    }

    /* Flush, so that in a pipe a later error message cannot appear before the headline. */
    (void)fflush(cli->out);
}

int
verify_report_signed(struct cli *cli, const char *path, const struct trust *trust,
                     json_t *answer, verify_details *print, uint64_t witnesses)
{
    const size_t cosigned = (size_t)json_number(answer, "cosigned_by");
    const char *lead = json_flag(answer, "disputed")
                           ? _("disputed, but its signature is verified")
                           : _("verified");
    if (cosigned < witnesses) {
        lead = _("FAILED: authentic, but seen by too few witnesses");
    }

    json_object_set_new(answer, "headline",
                        json_sprintf("%s%s%s", lead, _(": "), json_text(answer, "conclusion")));

    verify_answer(cli, path, trust, answer, print);
    if (cosigned >= witnesses) {
        return CLI_YES;
    }

    return cli_error(cli, CLI_NO, "%s: cosigned by %zu witnesses, %" PRIu64 " are wanted", path,
                     cosigned, witnesses);
}
