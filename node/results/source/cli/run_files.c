/* source/cli/run_files.c: gives the daemon the attachments that it has lost and the database
 * still has (archive/files_io.h).  No report is published again for that. */
#include "node/results/source/cli/run.h"

#include "node/core/archive/files_io.h"
#include "node/core/attachments/attachment.h"
#include "node/core/home/config.h"
#include "node/results/import/import.h"

/* After a file is lost, scheduled runs give the backup this long to restore it before they read
 * the whole database again. */
enum { BACKUP_FIRST_S = 120 };

void
run_find_lost_files(struct run *run)
{
    json_auto_t *list = missing_load(run->cli->home);
    int64_t newest_s = 0;
    for (void *at = json_object_iter(list); at != NULL; at = json_object_iter_next(list, at)) {
        const json_t *row = json_object_iter_value(at);
        if (json_number(row, "log") == 0 && json_number(row, "since") > newest_s) {
            newest_s = json_number(row, "since");
        }
    }
    if (newest_s == 0 || !profile_has_field(run->profile, COLUMN_ATTACHMENT)) {
        return;
    }

    run->lost_files = json_incref(list);
    const bool is_new = newest_s > json_number(run->poll, "files_lost");
    if (is_new && (!run->scheduled || run->now_s - newest_s >= BACKUP_FIRST_S)) {
        json_set_number(run->poll, "files_lost", newest_s);
        json_set_number(run->poll, "cursor", 0);
    }
}

bool
run_repair_files(struct run *run, const struct imported *imported)
{
    char error[CONFIG_ERROR_CHARS], name[ATTACHMENT_HASH_CHARS];
    struct config *config = NULL;
    if (run->lost_files == NULL || imported->report->n_attachments == 0 ||
        imported->files == NULL) {
        return true;
    }

    bool good = run_check(run, config_read(run->cli->home, &config, error, sizeof error));
    for (size_t i = 0; good && i < imported->report->n_attachments; i++) {
        for (size_t k = 0; good && k < config->network_count; k++) {
            attachment_name(config->networks[k].name, imported->report->attachments[i]->sha256,
                            name);
            const stored_file file = stored_attachment(name);
            if (json_object_get(run->lost_files, file.name) != NULL) {
                run->network = config->networks[k].name;
                good = run_call(run, "attachment-repair", &imported->files[i], 1, NULL);
            }
        }
    }

    run->network = NULL;
    config_free(config);
    return good;
}
