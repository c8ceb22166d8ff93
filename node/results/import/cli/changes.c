/* import/cli/changes.c: applies changed mappings to the waiting and the published reports, for
 * a page and for the daemon's worker. */
#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/results/import/cli/import_state.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/outcome.h"
#include "node/results/import/cli/remap.h"
#include "node/results/import/remap_job_io.h"

/* The jobs are those of the whole node, so this acts as the host. */
static bool
advance_jobs(struct cli *cli, struct remap_wish wish, enum remap_manner manner,
             struct remap_job *out)
{
    struct cli host = *cli;
    struct ingest in;
    host.member[0] = '\0';
    bool ok = ingest_begin(&in, &host, INGEST_REQUEST);
    if (ok) {
        importer_tell(in.importer, outcome_ignore, NULL);
        ok = remap_published(in.importer, &in.options, wish, manner, out);
    }
    ingest_end(&in);
    cli->said = host.said;
    return ok;
}

/* Read the first records of the quarantine again, and leave any others to the worker. */
static int
retry_first_records(struct cli *cli, bool tells_reasons, struct import_changes *out)
{
    struct ingest in;
    int code = CLI_TROUBLE;
    if (ingest_begin(&in, cli, INGEST_REQUEST)) {
        struct import im = {.cli = cli,
                            .importer = in.importer,
                            .options = &in.options,
                            .retrying = true,
                            .quiet = !tells_reasons};
        in.importer->retry_max = IMPORT_PAGE_RECORDS;
        in.importer->is_short = true;
        if (!tells_reasons) {
            importer_tell(in.importer, outcome_ignore, NULL);
        }
        code = import_conclude(&im, import_retry_waiting(&im));
        out->waiting = import_totals_of(&im, code);
        out->has_more_waiting = in.importer->retry_was_cut;
    }
    ingest_end(&in);
    return out->has_more_waiting && !remap_set_retries(cli, true) ? CLI_TROUBLE : code;
}

int
import_apply_changes(struct cli *cli, struct remap_wish wish, struct import_changes *out)
{
    const bool is_advanced = advance_jobs(cli, wish, REMAP_ONE_SLICE, &out->job);
    const int code = retry_first_records(cli, wish.is_asked, out);
    return is_advanced ? code : CLI_TROUBLE;
}

static bool
retry_if_wanted(struct cli *cli)
{
    json_auto_t *jobs = remap_file_read(cli->home, REMAP_JOBS);
    if (!json_flag(jobs, "retries")) {
        return true;
    }

    const int lock = lock_or_say(cli, QUARANTINE_LOCK);
    if (lock < 0) {
        return false;
    }
    const bool ok = import_release(cli);
    (void)close(lock);
    return ok && remap_set_retries(cli, false);
}

int
map_apply(struct cli *cli)
{
    /* The newest reports come first, then the quarantine, and then all others. */
    struct remap_job job;
    bool ok = advance_jobs(cli, (struct remap_wish){0}, REMAP_ONE_SLICE, &job);
    const bool goes_on = ok && remap_job_is_running(&job);
    ok = retry_if_wanted(cli) && ok;
    if (goes_on) {
        ok = advance_jobs(cli, (struct remap_wish){0}, REMAP_FOR_WORKER, &job) && ok;
    }
    return ok ? CLI_YES : CLI_TROUBLE;
}
