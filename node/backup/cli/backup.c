/* backup/cli/backup.c: huren backup. */
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

#include "node/backup/backup_io.h"
#include "node/commands/files.h"
#include "node/home/progress_io.h"
#include "proto/words.h"

/* Make the backup; if another one of this home is being made, wait for its end. */
static enum status
make(const struct cli *cli, const char *to, struct view passphrase, struct backup *b,
     char error[BACKUP_ERROR_CHARS])
{
    enum status st = backup_make(cli->home, to, passphrase, b, error);
    if (st == STATUS_BUSY) {
        fprintf(cli->err, _("huren: backup: %s: waiting for its end\n"), error);
    }
    while (st == STATUS_BUSY) {
        (void)nanosleep(&(struct timespec){1, 0}, NULL);
        st = backup_make(cli->home, to, passphrase, b, error);
    }
    return st;
}

static void
print_made(const struct cli *cli, const char *to, const struct backup *b)
{
    const unsigned newest = backup_newest(b);
    uint64_t bytes = 0, added = 0;
    unsigned number;
    for (size_t i = 0; i < b->file_count; i++) {
        bytes += b->files[i].bytes;
        (void)backup_home_name(b->files[i].name, &number);
        added += number == newest ? b->files[i].bytes : 0;
    }
    if (cli->json) {
        fprintf(cli->out,
                "{\"files\":%zu,\"bytes\":%" PRIu64 ",\"added_bytes\":%" PRIu64
                ",\"logs\":%zu,\"sealed\":%s}\n",
                b->file_count, bytes, added, b->log_count, b->sealed ? "true" : "false");
        return;
    }
    fprintf(cli->out, _("%s: %zu files, %" PRIu64 " bytes, checked\n"), to, b->file_count,
            bytes);
    if (newest > 1) {
        fprintf(cli->out, _("  %" PRIu64 " bytes of them were added now\n"), added);
    }
    for (size_t i = 0; i < b->log_count; i++) {
        fprintf(cli->out, _("  %s up to %" PRIu64 "\n"), b->logs[i].origin, b->logs[i].size);
    }
    fprintf(cli->out, "%s\n",
            b->sealed ? _("encrypted: keep the passphrase elsewhere")
                      : _("SECRET: it holds this hospital's keys and results; keep it like the "
                          "home itself, or use --passphrase-file"));
}

int
cmd_backup(struct cli *cli, int argc, char **argv)
{
    const char *passphrase_file;
    const struct cli_option options[] = {{"--passphrase-file", .value = &passphrase_file}, {0}};
    char error[BACKUP_ERROR_CHARS] = "";
    struct view passphrase;
    if (!cli_operands(cli, options, &argc, argv, 1, 1,
                      "wants one folder; huren backup --help")) {
        return CLI_TROUBLE;
    }
    if (!passphrase_read(cli, passphrase_file, &passphrase)) {
        return CLI_TROUBLE;
    }
    struct backup *b = calloc(1, sizeof *b);
    progress_begin();
    enum status st = b == NULL ? STATUS_NO_MEMORY : make(cli, argv[1], passphrase, b, error);
    progress_end();
    passphrase_free(passphrase);
    if (st != STATUS_OK) {
        free(b);
        return cli_error(cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
    }
    print_made(cli, argv[1], b);
    free(b);
    return CLI_YES;
}
