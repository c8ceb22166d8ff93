/* verify/cli/export.c: checks an exported or downloaded log against the charter documents that
 * come with it.  These are accepted only if they chain to the trusted root. */
#include "node/operations/verify/cli/verify.h"

#include <time.h>

#include "crypto/tlog/origin.h"
#include "node/oversight/audit/cli/logs.h"
#include "node/oversight/audit/sources_io.h"

enum { CARRIED_MAX = 256, ROOT_BYTES_MAX = 1024 * 1024 };

struct carried {
    struct charter_opened files[CARRIED_MAX];
    const struct charter_document *documents[CARRIED_MAX];
    size_t count;
    bool damaged;
};

bool
verify_is_export(const char *path, struct logfile *out)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count;
    if (sources_read(path, "checkpoint", NOTE_BYTES_MAX, &bytes, &count, error) != STATUS_OK) {
        return false;
    }
    /* A malformed checkpoint is reported later, by the audit of the log. */
    (void)logfile_read((struct view){bytes, count}, out);
    free(bytes);
    return true;
}

static bool
carry(struct carried *carried, const char *path, const char *name, size_t max)
{
    char error[FILE_ERROR_CHARS], reason[CHARTER_REASON_CHARS];
    struct charter_opened *opened = &carried->files[carried->count];
    enum status st = carried->count == CARRIED_MAX
                         ? STATUS_TOO_BIG
                         : sources_read(path, name, max, &opened->bytes, &opened->count, error);
    if (st != STATUS_OK) {
        carried->damaged = carried->damaged || st != STATUS_NOT_FOUND;
        return false;
    }
    carried->documents[carried->count++] = &opened->doc;
    st = charter_document_decode((struct view){opened->bytes, opened->count}, &opened->doc,
                                 reason);
    carried->damaged = carried->damaged || st != STATUS_OK;
    return st == STATUS_OK;
}

/* Read the export's root documents below and then above the version `trusted`, each time until
 * one is missing or damaged. */
static void
carry_roots(struct carried *carried, const char *path, uint64_t trusted)
{
    char name[sizeof LOGFILE_ROOT + 20];
    for (int step = -1; step <= 1; step += 2) {
        uint64_t version = trusted;
        do {
            version += (uint64_t)step;
            snprintf(name, sizeof name, LOGFILE_ROOT, version);
        } while (carry(carried, path, name, ROOT_BYTES_MAX));
    }
}

/* Build a charter from the export's documents.  On a node, they are merged into its charter by
 * the rules of adoption, so the node's newer documents take precedence. */
static enum status
join_carried(const struct carried *carried, const struct trust *trust, struct charter **out)
{
    char reason[CHARTER_REASON_CHARS];
    if (trust->node == NULL) {
        TRY(charter_load(trust->known.root, carried->documents, carried->count, out, reason));
        return charter_document(*out, CHARTER_MEMBERS) != NULL ? STATUS_OK : STATUS_THRESHOLD;
    }
    struct charter_step *steps = xcalloc(carried->count, sizeof *steps);
    const enum status st =
        charter_adopt_plan(trust->node, charter_network(trust->node), carried->documents,
                           carried->count, (int64_t)time(NULL), steps, out);
    free(steps);
    return st;
}

/* Build the charter against which the exported log is checked, and return the exit code.  The
 * caller frees *out even on failure. */
static int
check_carried(struct cli *cli, const char *path, struct carried *carried,
              const struct trust *trust, struct charter **out)
{
    const struct charter_document *start =
        trust->node == NULL ? trust->known.root : charter_document(trust->node, CHARTER_ROOT);
    carry_roots(carried, path, start->header.version);
    if (carried->damaged || join_carried(carried, trust, out) != STATUS_OK) {
        return verify_refuse(
            cli, path, _("its charter is damaged, or does not follow from the trusted root"));
    }
    const struct knowledge joined = {.root = trust->known.root,
                                     .charter = *out != NULL ? *out : trust->node};
    return trust_link(cli, path, &joined, false);
}

static int
audit_export_by(struct cli *cli, const char *path, const struct charter *charter,
                const struct trust *trust, const struct demands *more)
{
    json_auto_t *limits = charter == NULL || trust->node != NULL ? NULL : trust_limits(charter);
    const bool trusts_root = charter != NULL && (more->root != NULL || more->vkey == NULL);
    json_auto_t *root = trusts_root ? verify_describe_root(trust->known.root) : NULL;
    json_auto_t *remarks = json_pack("{s:O*,s:O*}", "without_node", limits, "root", root);
    const struct audit_arguments arguments = {.vkey = more->root == NULL ? more->vkey : NULL,
                                              .charter = charter,
                                              .remarks = remarks,
                                              .only_reads = true,
                                              .threads = 1,
                                              .limits = trail_limits_default};
    const int code =
        audit_logs(cli, TRAIL_VERIFY, &arguments, 2, (char *[]){NULL, text_lend(path)});
    if (limits != NULL && !cli->json) {
        fprintf(cli->out, "%s\n", json_text(limits, "text"));
    }
    if (!cli->json) {
        verify_print_root(cli, root);
    }
    return code;
}

int
verify_export(struct cli *cli, const char *path, const char *log, const struct demands *more)
{
    struct origin origin;
    struct trust trust = {0};
    struct audit_keys keys;
    struct charter *joined = NULL;
    if (more->standing || more->witnesses > 0 || more->patient != NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "--patient, --standing and --witnesses do not apply to a whole log");
    }
    if (origin_parse(text_view(log), &origin) != STATUS_OK) {
        return audit_export_by(cli, path, NULL, &trust, more);
    }

    struct carried *carried = xcalloc(1, sizeof *carried);
    const bool carries =
        carry(carried, path, LOGFILE_MEMBERS, CHARTER_FILE_BYTES_MAX) || carried->damaged;
    int code = trust_find(cli, path, origin.network, carries, more, &trust);

    /* Close the store here, because audit_logs opens it again. */
    beside_close(&trust.store);
    if (code == CLI_YES && carries && trust.known.root != NULL) {
        code = check_carried(cli, path, carried, &trust, &joined);
    } else if (code == CLI_YES && carries && more->vkey == NULL) {
        cli_error(cli, CLI_YES,
                  "a log cannot vouch for itself: name the network's root with --root");
    }

    const struct charter *charter = joined != NULL ? joined : trust.node;
    code = code == CLI_YES ? trust_keys(cli, path, charter, log, more, &keys) : code;
    code = code == CLI_YES ? audit_export_by(cli, path, charter, &trust, more) : code;
    while (carried->count > 0) {
        charter_opened_free(&carried->files[--carried->count]);
    }

    free(carried);
    charter_free(joined);
    trust_close(&trust);
    return code;
}
