/* backup/cli/restore.c: huren restore. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "node/core/charter/store.h"
#include "node/core/commands/cli.h"
#include "node/core/commands/files.h"
#include "node/core/commands/service_trial.h"
#include "node/core/home/backup_history_io.h"
#include "node/core/home/config.h"
#include "node/core/home/progress_io.h"
#include "node/core/home/seeds_io.h"
#include "node/core/logs/candidates.h"
#include "node/core/net/call.h"
#include "node/core/tokens/account_io.h"
#include "node/core/tokens/revoked_io.h"
#include "node/operations/backup/advice.h"
#include "node/operations/backup/external_files_io.h"
#include "node/operations/backup/list_io.h"
#include "node/operations/backup/ownership_io.h"
#include "node/operations/backup/target_io.h"
#include "node/oversight/audit/sources_io.h"
#include "node/results/worklist/saved_io.h"
#include "node/results/worklist/services.h"
#include "proto/memory.h"
#include "proto/shell_word.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_restore;

/* Name the files of a backup whose list nothing protected. */
static void
warn_open_list(const struct cli *cli, const struct backup *b)
{
    fprintf(
        cli->err,
        _("huren: restore: this backup was made by the first release, which did not protect "
          "the list of files: one may have been taken out. Each file that is there is whole. "
          "Check that none is missing:"));
    for (size_t i = 0; i < b->file_count; i++) {
        fprintf(cli->err, " %s", b->files[i].name);
    }
    fprintf(cli->err, "\n");
}

/* The number of files in the home: what was added to the store is in the store now. */
static size_t
home_files(const struct backup *b)
{
    size_t count = 0;
    unsigned number;
    for (size_t i = 0; i < b->file_count; i++) {
        count += strcmp(backup_home_name(b->files[i].name, &number), BACKUP_CHANGES) != 0;
    }
    return count;
}

static void
say(void *context, const char *line)
{
    const struct cli *cli = context;
    fprintf(cli->err, "huren: restore: %s\n", line);
}

struct roles {
    bool known, hospital, auditor;
};

/* The restored node's roles in all of its networks. */
static struct roles
roles_of(const char *home, const char *institution)
{
    char reason[CHARTER_REASON_CHARS];
    struct roles roles = {0};
    struct config *config;
    struct store *store = NULL;
    if (config_read(home, &config, reason, sizeof reason) != STATUS_OK) {
        return roles;
    }
    const bool is_open = sources_home(home, &store) == STATUS_OK && store != NULL;
    for (size_t i = 0; is_open && i < config->network_count; i++) {
        struct charter *c;
        (void)!sources_charter(store, config->networks[i].name, &c);
        const Hr__MemberRow *m = charter_member(c, institution);
        if (m != NULL) {
            roles.known = true;
            roles.hospital |= charter_has_role(m, "hospital");
            roles.auditor |= charter_has_role(m, "auditor");
        }
        charter_free(c);
    }
    store_close(store);
    config_free(config);
    return roles;
}

/* Keep the entries that were saved in `folder`, if they are the newest so far. */
static void
read_entries(struct cli *cli, const char *folder, const char *institution,
             struct saved_entries *saved)
{
    char error[CONFIG_ERROR_CHARS + FILE_ERROR_CHARS] = "";
    struct config *c = NULL;
    struct seeds seeds;
    if (!saved_exists(folder, institution)) {
        return;
    }

    enum status st = config_load(cli->home, &c, error, sizeof error);
    THEN(st, seeds_io_read(cli->home, config_passphrase(c), &seeds, error));
    THEN(st, saved_read(saved, seeds.at[0], folder, institution));
    seeds_io_wipe(&seeds);
    config_free(c);
    if (st != STATUS_OK) {
        (void)cli_error(cli, CLI_YES, "the typed reports in %s cannot be read: %s", folder,
                        error[0] != '\0' ? error : status_text(st));
    }
}

/* Put saved entries into the restored store.  Return their time, or 0 if that fails. */
static int64_t
put_entries_back(struct cli *cli, const struct saved_entries *saved, int64_t since_s)
{
    char path[HOME_IO_PATH_CHARS];
    struct store *store = NULL;
    struct store_txn *txn = NULL;
    enum status st = home_io_path(cli->home, "store", path);
    THEN(st,
         store_open(path, &(struct store_options){.handle_of = candidates_handle_of}, &store));
    THEN(st, store_begin_write(store, STORE_EXCHANGE, 65536 + 2 * saved->count, &txn));
    THEN(st, saved_put_back(saved, txn, since_s));
    st = store_finish(txn, st);
    store_close(store);

    if (st != STATUS_OK) {
        (void)cli_error(cli, CLI_YES, "the typed reports cannot be put back: %s",
                        status_text(st));
        return 0;
    }
    return saved->at_s;
}

/* Apply the revocations and the entries of the clinics' pages that lie beside the backup, or in
 * the configured target. */
static void
apply_later_changes(struct cli *cli, const char *from, const struct backup *b,
                    struct backup_history *h)
{
    char parent[HOME_IO_PATH_CHARS] = "", error[FILE_ERROR_CHARS];
    json_auto_t *set = json_object();
    struct saved_entries saved = {.at_s = b->made_s};
    struct config *c = NULL;
    enum status st = home_io_path(from, "..", parent);
    const bool has_config = config_read(cli->home, &c, error, sizeof error) == STATUS_OK;
    const char *const folders[] = {parent, has_config ? c->backup.target : ""};
    for (size_t i = 0; i < sizeof folders / sizeof *folders; i++) {
        if (folders[i][0] != '\0') {
            const enum status read = revoked_read(folders[i], b->institution, set, error);
            THEN(st, read);
            read_entries(cli, folders[i], b->institution, &saved);
        }
    }
    config_free(c);

    const enum status applied = revoked_apply(cli->home, set, say, cli);
    THEN(st, applied);
    if (st != STATUS_OK) {
        (void)cli_error(cli, CLI_YES,
                        "later revocations could not be applied, so check huren token list: %s",
                        status_text(st));
    }

    if (saved.count > 0) {
        /* If the time of the restored store is unknown, every report is resent. */
        h->entries_s = put_entries_back(cli, &saved, h->lost_from_s > 0 ? h->lost_from_s : 1);
    }
    free(saved.bytes);
}

/* Restore the backup that `operand` stands for, with its certificates, and note the period
 * whose messages are lost. */
static enum status
restore(struct cli *cli, const char *operand, struct view passphrase, bool partly,
        struct backup *b, struct roles *roles, char error[BACKUP_ERROR_CHARS])
{
    char from[HOME_IO_PATH_CHARS];
    enum status st = backup_in_target(operand, from, error);
    st = st == STATUS_OK ? backup_restore(from, cli->home, passphrase, partly, b, error) : st;
    if (st == STATUS_OK) {
        if (backup_outside_adopt(cli->home, say, cli, error) != STATUS_OK) {
            say(cli, error); /* the data directory is whole; `todo` names what does not start */
        }
        if (backup_take_over(cli->home, from, error) != STATUS_OK) {
            say(cli, error);
        }
        struct backup_history h = {.lost_from_s = b->left_out > 0 ? 0 : b->made_s,
                                   .restored_s = (int64_t)time(NULL)};
        apply_later_changes(cli, from, b, &h);
        backup_history_set_folder(&h, from);
        *roles = roles_of(cli->home, b->institution); /* This creates the store's lock file. */
        backup_history_write(cli->home, &h);
    }
    return st;
}

static void
print_advice(struct cli *cli, const struct backup *b, struct roles roles)
{
    char from[CHARTER_TIME_CHARS];
    const bool has_laboratory = roles.hospital || !roles.known;
    const bool has_service =
        text_is_any(text_view(cli->home), "/var/lib/huren|/var/lib/huren/") &&
        access("/run/systemd/system", F_OK) == 0;
    const char *start = has_service ? "systemctl enable --now huren" : "huren serve";
    if (has_laboratory) {
        cli_print(cli,
                  "%s: the data directory of %s is back, as of the backup.  Next: %s, "
                  "where it can\n"
                  "reach the witnesses; then import again what came since from the LIS.\n",
                  cli->home, b->institution, start);
    } else {
        cli_print(
            cli,
            "%s: the data directory of %s is back, as of the backup. Next, run %s or "
            "huren bundle exchange, so that the other members return the later log entries.\n",
            cli->home, b->institution, start);
    }
    if (geteuid() == 0 && !service_differs(cli->home)) {
        cli_print(cli,
                  "The restored directory belongs to root. If the node is to run as another "
                  "user, first run: chown -R USER: %s\n",
                  shell_word(cli->home).text);
    }
    if (has_laboratory && b->left_out == 0) {
        charter_time_text(b->made_s, from);
        cli_print(cli,
                  "The laboratory must resend every message that it sent since %.10s %.8s "
                  "(Beijing time).\n",
                  from, from + 11);
    }
    struct backup_history h;
    backup_history_read(cli->home, &h);
    if (h.entries_s != 0) {
        charter_time_text(h.entries_s, from);
        cli_print(cli,
                  "The reports that were typed or uploaded on a page are back as of %.10s "
                  "%.8s. The node resends them.\n",
                  from, from + 11);
    }
    cli_print(cli, "Access tokens that were revoked after the backup end again when the log is "
                   "back. Check them then: huren token list\n");
    /* The backup cannot tell whether the lost node had a higher level. */
    if (accounts_current(cli->home)->level != LEVEL_3) {
        cli_print(cli, "Sign-in is at level 2, as in the backup. If the node had level 3, set "
                       "it again: huren token level 3\n");
    }
    if (has_laboratory) {
        const char *sources =
            home_io_has(cli->home, "sources.json")
                ? _("The sources are as in the backup: repeat later changes.")
                : _("No sources were restored. If the node had any, add them again.");
        const char *map =
            home_io_has(cli->home, "codemap.csv")
                ? _("The code map is as in the backup: repeat later changes.")
                : _("No code map was restored. If the node had one, map the tests again.");
        fprintf(cli->out, "%s\n%s\n%s\n", sources, map, restore_advice());
    }
    if (roles.auditor) {
        cli_print(cli, "The next audit reads all logs again, and enters the later findings "
                       "anew. Repeat the changes that you made since the backup to the ledger, "
                       "the forms and the notices.\n");
    }
}

/* Only an authority keeps a copy of the network keys. */
static void
print_authority(struct cli *cli, const struct backup *b)
{
    unsigned number;
    for (size_t i = 0; i < b->file_count; i++) {
        const char *name = backup_home_name(b->files[i].name, &number);
        if (text_begins(text_view(name), "network-keys-")) {
            cli_print(
                cli,
                "This node is a network's authority. Before you sign any change, take the "
                "documents that were published since the backup from a hospital, and invite "
                "again the hospitals that are not admitted yet: see huren help disaster.\n");
            return;
        }
    }
}

/* ---- --missing ---- */

static const char *
member_option(const char *member)
{
    return member[0] == '\0' ? "" : " --member ";
}

/* `members` collects the set of members whose reports are missing. */
static void
show_missing(struct cli *cli, const json_t *o, void *members)
{
    char number[512];
    if (json_object_get(o, "report") != NULL) {
        json_set_flag(members, json_text(o, "member"), true);
        text_show(text_view(json_text(o, "report")), number, sizeof number);
        fprintf(cli->out, "%s  %s%s%s\n", json_text(o, "day"), number,
                json_has_text(o, "member") ? "  " : "", json_text(o, "member"));
        return;
    }
    cli_print(
        cli,
        "Reports that the laboratory must send again, by day of examination and number: %lld\n",
        json_number(o, "reports"));
    for (void *at = json_object_iter(members); at != NULL;
         at = json_object_iter_next(members, at)) {
        const char *member = json_object_iter_key(at);
        cli_print(cli,
                  "If the laboratory has deleted one of them, withdraw it: huren restore "
                  "--missing --withdraw NUMBER --day DAY%s%s\n",
                  member_option(member), member);
    }
    if (json_number(o, "unnamed") > 0) {
        cli_print(cli,
                  "Results that lack their reports and cannot be named, because an earlier "
                  "release or a lost seed published them: %lld\n",
                  json_number(o, "unnamed"));
    }
    if (!json_flag(o, "complete")) {
        cli_print(cli, "THE LIST MAY BE INCOMPLETE: the node has not fetched its log back yet, "
                       "or the list is too long. Ask again later.\n");
    }
    cli_print(cli, "No list can name messages that were in quarantine, or that no other member "
                   "had copied when the machine failed.\n");
}

static void
show_withdrawn(struct cli *cli, const json_t *o, void *ctx)
{
    (void)ctx;
    if (json_number(o, "withdrawn") == 0) {
        cli_print(
            cli,
            "No missing report has this number and day; huren restore --missing lists them. "
            "A clinic's report needs --member.\n");
        return;
    }
    cli_print(cli, "Log entries withdrawn: %lld\n", json_number(o, "withdrawn"));
}

static void
print_restored(struct cli *cli, const struct backup *b, struct roles roles)
{
    if (b->open_list) {
        warn_open_list(cli, b);
    }
    if (b->left_out > 0) {
        fprintf(cli->err,
                _("huren: restore: the last %zu additions to this backup were left out, since "
                  "one is damaged\n"),
                b->left_out);
    }
    if (b->unread[0] != '\0') {
        (void)cli_error(
            cli, CLI_YES,
            "warning: the backup is INCOMPLETE, so these files are missing or "
            "outdated: %s. Check them before you start the node. An older backup may "
            "have a missing one",
            b->unread);
    }
    if (cli->json) {
        fprintf(cli->out,
                "{\"institution\":\"%s\",\"files\":%zu,\"logs\":%zu,\"lost_files\":%zu,"
                "\"level\":%d,\"incomplete\":%s}\n",
                b->institution, home_files(b), b->log_count, b->lost_files,
                accounts_current(cli->home)->level == LEVEL_3 ? 3 : 2,
                b->unread[0] != '\0' ? "true" : "false");
    } else {
        print_advice(cli, b, roles);
        print_authority(cli, b);
    }
}

/* At a terminal, ask for the passphrase of an encrypted backup. */
static bool
get_passphrase(struct cli *cli, const char *operand, const char *file, struct view *out)
{
    char from[HOME_IO_PATH_CHARS], error[BACKUP_ERROR_CHARS];
    const bool may_ask =
        file == NULL && !cli->json && isatty(STDIN_FILENO) && isatty(STDOUT_FILENO);
    struct backup *b = may_ask ? xmalloc(sizeof *b) : NULL;
    const bool asks = b != NULL && backup_in_target(operand, from, error) == STATUS_OK &&
                      backup_read_list(from, b, error) == STATUS_OK && b->sealed;
    free(b);
    return asks ? passphrase_ask(cli, _("Passphrase of the backup: "), out)
                : passphrase_read(cli, file, out);
}

static int
run_restore(struct cli *cli, const char *from, const char *passphrase_file, bool partly)
{
    char error[BACKUP_ERROR_CHARS] = "";
    struct view passphrase;
    if (!get_passphrase(cli, from, passphrase_file, &passphrase)) {
        return CLI_TROUBLE;
    }
    struct backup *b = xcalloc(1, sizeof *b);
    struct roles roles = {0};
    progress_begin();
    enum status st = restore(cli, from, passphrase, partly, b, &roles, error);
    progress_end();
    passphrase_free(passphrase);
    if (st == STATUS_OK) {
        print_restored(cli, b, roles);
    }
    free(b);
    if (st == STATUS_OK) {
        return CLI_YES;
    }
    return cli_error(cli,
                     st == STATUS_CORRUPT || st == STATUS_MALFORMED || st == STATUS_BAD_KEY
                         ? CLI_NO
                         : CLI_TROUBLE,
                     "%s", error[0] != '\0' ? error : status_text(st));
}

static void
show_confirmed(struct cli *cli, const json_t *o, void *ctx)
{
    (void)ctx;
    cli_print(cli, "Settings confirmed as they are now: %lld. No input is paused.\n",
              json_number(o, "confirmed"));
}

int
cmd_restore(struct cli *cli, int argc, char **argv)
{
    const char *passphrase_file, *network, *report, *day;
    bool partly, missing, confirm, resend;
    const struct cli_option options[] = {{"--passphrase-file", .value = &passphrase_file},
                                         {"--partly", .flag = &partly},
                                         {"--missing", .flag = &missing},
                                         {"--confirm", .flag = &confirm},
                                         {"--resend", .flag = &resend},
                                         {"--withdraw", .value = &report},
                                         {"--day", .value = &day},
                                         {"--network", .value = &network},
                                         {0}};
    static const char usage[] = N_("expected the folder of one backup; huren restore --help");
    if (!cli_operands(cli, options, &argc, argv, 0, 1, usage)) {
        return CLI_TROUBLE;
    }
    if (resend && argc == 1 && !missing && !confirm && cli->member[0] == '\0') {
        return worklist_resend(cli);
    }
    if (confirm && argc == 1 && !missing) {
        return call_run_shown(cli, "restore-confirm", json_pack("{s:s*}", "network", network),
                              show_confirmed, NULL);
    }
    if (confirm || resend || argc != (missing ? 1 : 2)) {
        return cli_error(cli, CLI_TROUBLE, "%s", _(usage));
    }
    if (!missing && cli->member[0] != '\0') {
        return cli_error(cli, CLI_TROUBLE,
                         "this command concerns the whole node, so it takes no --member");
    }
    if (missing && report != NULL && day != NULL) {
        return call_run_shown(
            cli, "missing-withdraw",
            json_pack("{s:s*,s:s,s:s}", "network", network, "report", report, "day", day),
            show_withdrawn, NULL);
    }
    if (report != NULL || day != NULL) {
        return cli_error(cli, CLI_TROUBLE, "give --missing, --withdraw and --day together");
    }
    if (missing) {
        json_auto_t *members = json_object();
        return call_run_shown(cli, "missing", json_pack("{s:s*}", "network", network),
                              show_missing, members);
    }
    return run_restore(cli, argv[1], passphrase_file, partly);
}
