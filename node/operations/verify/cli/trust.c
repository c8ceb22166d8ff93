/* verify/cli/trust.c: chooses the root, the charter and the keys by which an input is checked.
 */
#include "node/operations/verify/cli/verify.h"

#include <time.h>

#include "node/core/charter/store.h"
#include "node/core/home/home_io.h"
#include "node/exchange/evidence/roots.h"
#include "node/exchange/evidence/services.h"

int
trust_link(struct cli *cli, const char *path, const struct knowledge *known, bool allows_gap)
{
    struct verified verified = {.reason = ""};
    struct charter *joined;
    verified.status = roots_join(known, NULL, 0, &joined, verified.reason);
    charter_free(joined);

    if (verified.status == STATUS_OK || (verified.status == STATUS_GAP && allows_gap)) {
        return CLI_YES;
    }
    if (verified.status == STATUS_FORK) {
        return verify_refuse(cli, path,
                             _("the root of --root contradicts the roots that this node has "
                               "of that network"));
    }
    return verify_report_failure(cli, path, &verified);
}

int
trust_find(struct cli *cli, const char *path, const char *network, bool carries,
           const struct demands *more, struct trust *out)
{
    *out = (struct trust){.known = {.root = more->root, .now_s = (int64_t)time(NULL)},
                          .is_short = more->is_short};
    if (more->root != NULL && strcmp(more->root->header.network, network) != 0) {
        return verify_refuse(cli, path,
                             _("the log belongs to another network than the trusted root"));
    }

    char reason[CHARTER_REASON_CHARS];
    enum status st = beside_open(cli, &out->store);
    THEN(st, charter_store_load(out->store.txn, network, &out->node, reason));
    if (none_is_fine(st) != STATUS_OK && home_io_is_home(cli->home)) {
        /* If the user gave --root or --vkey, only warn, and verify without the node's data. */
        const bool can_go_on = more->root != NULL || more->vkey != NULL;
        return cli_error(cli, can_go_on ? CLI_YES : CLI_TROUBLE,
                         "the data directory %s cannot be read: %s", cli->home,
                         status_text(st));
    }
    if (st != STATUS_OK) {
        return CLI_YES;
    }

    out->known.charter = out->node;
    out->known.txn = out->store.txn;
    if (more->root != NULL) {
        return trust_link(cli, path, &out->known, carries);
    }

    /* Trust the node's newest root, because the network's public notice prints that root's
     * fingerprint. */
    out->known.root = charter_document(out->node, CHARTER_ROOT);
    return CLI_YES;
}

void
trust_close(struct trust *trust)
{
    charter_free(trust->node);
    beside_close(&trust->store);
}

int
trust_report_no_root(struct cli *cli, const char *path, const char *network)
{
    return cli_error(cli, CLI_TROUBLE,
                     "%s is of the network %s, whose root is not here. Check it on a node of "
                     "that network, or get the root from its health commission, never from "
                     "whoever brought the file, and name it with --root.",
                     path, network);
}

int
verify_roots(struct cli *cli, const char *network)
{
    char name[NETWORK_CHARS_MAX + 1] = "";
    struct beside beside;
    struct view next, note;
    uint32_t rows;
    enum status st = beside_open(cli, &beside);

    while (st == STATUS_OK &&
           (st = store_charter_next_network(beside.txn, text_view(name), &next)) == STATUS_OK) {
        struct store_charter_key key = {next, STORE_CHARTER_ROOT, UINT64_MAX};
        struct charter_opened root = {0};
        snprintf(name, sizeof name, "%.*s", (int)next.count, next.bytes);
        st = store_charter_newest(beside.txn, &key, &note, &rows);
        THEN(st, charter_open_stored(beside.txn, name, CHARTER_ROOT, key.version, &root));
        if (st == STATUS_OK && network == NULL) {
            cli_answer_new(cli, verify_describe_root(&root.doc));
        } else if (st == STATUS_OK && strcmp(name, network) == 0) {
            (void)fwrite(root.bytes, 1, root.count, cli->bytes);
        }
        charter_opened_free(&root);
    }

    beside_close(&beside);
    return st == STATUS_NOT_FOUND ? CLI_YES
                                  : cli_error(cli, CLI_TROUBLE, "%s", status_text(st));
}

int
trust_keys(struct cli *cli, const char *path, const struct charter *charter, const char *log,
           const struct demands *more, struct audit_keys *out)
{
    struct note_key key;
    audit_keys_of(charter, text_view(log), NULL, out);
    if (more->root != NULL && charter == NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "%s: no key of the log %s is known under this root, because the file "
                         "has no charter: name a data directory of that network with --home",
                         path, log);
    }
    if (more->vkey == NULL) {
        return CLI_YES;
    }
    if (note_key_parse(text_view(more->vkey), &key) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "--vkey needs a key as huren log vkey prints it");
    }
    if (more->root == NULL) {
        audit_keys_set(out, &key);
        return CLI_YES;
    }

    for (size_t i = 0; i < out->log_count; i++) {
        if (memcmp(out->keys[i].public_key, key.public_key, KEY_BYTES) == 0) {
            return CLI_YES;
        }
    }
    return verify_refuse(cli, path, _("the trusted root does not lead to the key of --vkey"));
}

json_t *
trust_limits(const struct charter *charter)
{
    const struct charter_header *header = &charter_document(charter, CHARTER_MEMBERS)->header;
    char at[CHARTER_TIME_CHARS];
    charter_time_text(header->issued_at_s, at);
    return json_pack(
        "{s:I,s:s,s:o}", "members_version", (json_int_t)header->version, "issued_at", at,
        "text",
        json_sprintf(
            _("The key is that of the member list of %.10s, which came with the file. "
              "Without a node, a later revocation of the key or a rewritten log cannot "
              "be excluded."),
            at));
}
