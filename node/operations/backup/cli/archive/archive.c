/* backup/cli/archive/archive.c: huren archive moves old log entries into files, and verifies
 * and repairs these files. */
#include "proto/base.h"
#include <time.h>

#include "node/core/commands/caller.h"
#include "node/core/home/backup_history_io.h"
#include "node/core/home/progress_io.h"
#include "node/operations/backup/blocks_io.h"
#include "node/operations/backup/cli/archive/summary.h"
#include "node/operations/backup/copy_io.h"

cli_run cmd_archive;

/* Repeat the RPC "archive" until it is done.  Each call archives only one block, so that the
 * daemon can answer other requests in between. */
static int
archive_blocks(struct cli *cli, bool all)
{
    json_auto_t *answer = NULL;
    struct caller *caller = caller_open(cli);
    int code;
    progress_begin();
    progress_step(_("archiving blocks"), 0);
    do {
        json_auto_t *args =
            json_pack("{s:b,s:I}", "all", all, "log", json_number(answer, "log"));
        struct call_sink sink = {.ctx = (void *)&answer, .data = call_keep_last};
        code = caller_run(caller, &(struct call){.command = "archive", .args = args}, &sink);
        progress_done(1);
    } while (code == CLI_YES && json_object_get(answer, "log") != NULL);
    progress_end();
    caller_close(caller);
    if (code != CLI_YES) {
        return code;
    }
    if (json_object_get(answer, "error") != NULL) {
        return cli_error(cli, CLI_TROUBLE, "%s", json_text(answer, "error"));
    }

    if (cli->json) {
        cli_answer(cli, answer);
    } else if (json_number(json_object_get(answer, "archive"), "entries") == 0) {
        cli_print(cli, "No block is due yet. huren archive --all archives every entry.\n");
    } else {
        archive_show(cli, answer);
    }
    return CLI_YES;
}

struct survey {
    const char *home, *backup; /* If `backup` is NULL, files are checked but not repaired. */
    json_int_t blocks, attachments, repaired;
    /* Both collect the missing or damaged files: `damaged` as an array of names, and `missing`
     * in the format of missing_add. */
    json_t *damaged, *missing;
    char error[BACKUP_ERROR_CHARS];
};

static enum status
survey_file(struct survey *survey, struct store *store, const stored_file *file)
{
    char path[PATH_MAX];
    enum status st = stored_check(store, survey->home, file, path);
    if (st == STATUS_IO && survey->backup != NULL) {
        TRY(backup_repair(store, survey->home, survey->backup, file, &st, survey->error));
        survey->repaired += st == STATUS_OK;
    }

    survey->blocks += stored_is_block(file);
    survey->attachments += !stored_is_block(file);
    progress_done(1);
    if (st != STATUS_IO) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    (void)missing_add(survey->missing, file, time(NULL));
    json_array_append_new(survey->damaged, json_string(file->name));
    return STATUS_OK;
}

static enum status
survey_store(struct survey *survey)
{
    stored_file file = {0};
    struct store *store;
    TRY(backup_open_store(survey->home, &store, survey->error));
    enum status st = STATUS_OK, next = STATUS_OK;
    while (st == STATUS_OK && (next = stored_next(store, &file)) == STATUS_OK) {
        st = survey_file(survey, store, &file);
    }
    store_close(store);
    missing_report(survey->home, survey->missing);
    TRY(st);
    return next == STATUS_NOT_FOUND ? STATUS_OK : next;
}

/* Repair the files on the node's list of missing files from its last backups.  The daemon runs
 * this in a separate process, because a backup disk may hang. */
static int
repair_listed(struct cli *cli)
{
    json_auto_t *list = missing_load(cli->home), *damaged = json_array();
    struct survey survey = {.home = cli->home, .damaged = damaged, .missing = list};
    struct backup_history history;
    struct store *store;
    backup_history_read(cli->home, &history);
    const char *const backups[] = {history.target, history.folder};
    if (backup_open_store(cli->home, &store, survey.error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", survey.error);
    }

    bool failed = false;
    for (size_t i = 0; i < sizeof backups / sizeof *backups; i++) {
        survey.backup = backups[i];
        for (void *at = json_object_iter(list); at != NULL && survey.backup[0] != '\0';
             at = json_object_iter_next(list, at)) {
            const stored_file file = missing_file_at(at);
            failed |= survey_file(&survey, store, &file) != STATUS_OK;
        }
    }

    store_close(store);
    return failed ? cli_error(cli, CLI_TROUBLE, "%s", survey.error) : CLI_YES;
}

static int
verify_blocks(struct cli *cli, const char *backup)
{
    json_auto_t *damaged = json_array(), *missing = json_object();
    struct survey survey = {
        .home = cli->home, .backup = backup, .damaged = damaged, .missing = missing};
    progress_begin();
    progress_step(_("verifying blocks"), 0);
    const enum status st = survey_store(&survey);
    progress_end();
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", cli->home,
                         survey.error[0] != '\0' ? survey.error : status_text(st));
    }

    if (cli->json) {
        cli_answer_new(cli, json_pack("{s:I,s:I,s:I,s:O}", "blocks", survey.blocks,
                                      "attachments", survey.attachments, "repaired",
                                      survey.repaired, "damaged", damaged));
    } else {
        cli_print(cli,
                  "Blocks: %lld; attachments: %lld; repaired: %lld; missing or damaged: %zu\n",
                  survey.blocks, survey.attachments, survey.repaired, json_array_size(damaged));
        JSON_EACH (one, damaged) {
            fprintf(cli->out, "  %s\n", json_string_value(one));
        }
    }
    if (json_array_size(damaged) == 0) {
        return CLI_YES;
    }

    return cli_error(cli, CLI_NO,
                     "mount the archive's disk, or name a backup that has these files with "
                     "--repair; huren help archive lists other ways");
}

int
cmd_archive(struct cli *cli, int argc, char **argv)
{
    const char *backup;
    bool all, verify, scheduled;
    const struct cli_option options[] = {{"--all", .flag = &all},
                                         {"--verify", .flag = &verify},
                                         {"--repair", .value = &backup},
                                         {"--scheduled", .flag = &scheduled},
                                         {0}};
    if (!cli_operands(cli, options, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }
    if (scheduled) {
        return repair_listed(cli);
    }
    if (all + verify + (backup != NULL) > 1) {
        return cli_error(cli, CLI_TROUBLE, "give only one of --all, --verify and --repair");
    }
    return verify || backup != NULL ? verify_blocks(cli, backup) : archive_blocks(cli, all);
}
