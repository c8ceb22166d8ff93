#include "node/results/import/cli/remap.h"

#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/core/home/progress_io.h"
#include "node/results/import/cli/codemap.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/published.h"
#include "node/results/import/cli/remap_block.h"
#include "node/results/import/losses.h"
#include "node/results/import/remap_job_io.h"
#include "node/results/import/review/files_io.h"
#include "proto/json/json_set.h"

struct remap {
    struct importer *importer;
    struct import_options options;
    struct remap_wish wish; /* It counts only in the first slice. */
    enum remap_manner manner;
    bool is_private; /* The jobs are not stored, and settle nothing. */

    /* The code map is loaded again whenever it changes, lest a job settle what it never saw. */
    struct codemap *map;
    json_t *editions; /* the `mappings` of each network under which `map` is known to hold */
    int64_t stamp;

    json_t *jobs, *newest; /* the contents of REMAP_JOBS and REMAP_NEWEST */
    /* For each network that was worked on, what its job had changed before this call. */
    json_t *before;
    bool is_running, has_worked; /* of the present slice */
};

static bool
store(struct cli *cli, const char *name, const json_t *content)
{
    char error[FILE_ERROR_CHARS];
    return remap_file_write(cli->home, name, content, error) == STATUS_OK ||
           cli_fail(cli, "%s", error);
}

/* Return STATUS_NOT_FOUND if the network has no key, so that nothing can be published. */
static enum status
read_facts(struct importer *im, struct remap_facts *out)
{
    json_auto_t *state = NULL;
    const int64_t stamp = review_stamp(im->cli->home);
    TRY(published_fetch_from(im, "none", 0, &state));
    *out = (struct remap_facts){.edition = json_number(state, "edition"),
                                .mappings = json_number(state, "mappings"),
                                .updated_s = json_number(state, "updated"),
                                .stamp = stamp,
                                .size = json_number(state, "size"),
                                .is_changed = json_flag(state, "changed"),
                                .is_remapped = json_flag(state, "remapped"),
                                .is_assumed = json_flag(state, "assumed"),
                                .awaits_resending = json_flag(state, "resend"),
                                .has_unexplained = json_flag(state, "unexplained"),
                                .is_aside_unchecked = json_flag(state, "unchecked")};
    return state == NULL ? STATUS_NOT_FOUND : STATUS_OK;
}

static enum status
refresh_map(struct remap *remap, const char *network, const struct remap_facts *facts)
{
    const bool is_current = remap->stamp == facts->stamp &&
                            json_number(remap->editions, network) == facts->mappings;
    if (remap->is_private || is_current) {
        return STATUS_OK;
    }

    /* The charter's sensitive items are those of all networks. */
    struct importer *im = remap->importer;
    json_auto_t *sensitive = NULL;
    codemap_free(remap->map);
    remap->options.map = remap->map = codemap_load(im->cli, NULL, 0);
    im->network = NULL;
    const bool is_loaded =
        remap->map != NULL && importer_update_sensitive(im, remap->map, &sensitive);
    im->network = network;
    if (!is_loaded) {
        json_object_clear(remap->editions);
        return STATUS_UNAVAILABLE;
    }

    remap->stamp = facts->stamp;
    json_set_number(remap->editions, network, facts->mappings);
    return STATUS_OK;
}

/* Tell the daemon what a job that has just ended has settled. */
static enum status
settle(struct importer *im, const struct remap_job *job, const struct remap_facts *facts)
{
    json_auto_t *done = json_object();
    if (job->reads_aside) {
        json_set_flag(done, "settled", !job->aside_gained);
    }
    if (job->compares_all && job->stage == REMAP_DONE) {
        json_set_number(done, "edition", job->unmoved == 0 ? job->edition : 0);
        json_set_number(done, "mappings", job->mappings);
        const bool only_repeats_list =
            job->left > 0 && facts->awaits_resending && !facts->is_changed;
        if (!only_repeats_list) {
            json_set_flag(done, "resend", job->left > 0);
        }
    }

    const bool is_noted = json_object_size(done) == 0 ||
                          importer_call(im, "uncoded-checked", done, NULL, 0) == CLI_YES;
    return is_noted ? STATUS_OK : STATUS_UNAVAILABLE;
}

/* Advance a running job as far as one block's budget goes. */
static enum status
advance(struct remap *remap, const char *network, struct remap_job *job,
        const struct remap_facts *facts)
{
    struct remap_block block = {.importer = remap->importer,
                                .options = &remap->options,
                                .job = job,
                                .facts = facts,
                                .consents = json_object_get(remap->jobs, "consents"),
                                .newest = json_object_in(remap->newest, network),
                                .lists_left = remap->manner == REMAP_FOR_COMMAND,
                                .budget = REMAP_BLOCK_REPORTS};
    while (remap_job_is_running(job) && block.budget > 0) {
        TRY(remap_block_run(&block));
        if (job->position <= job->floor) {
            struct remap_facts now;
            TRY(read_facts(remap->importer, &now));
            remap_job_end_stage(job, facts, now.size);
        }
    }

    progress_step(_("correcting published reports"), (uint64_t)job->top);
    progress_done(
        (uint64_t)(job->stage == REMAP_COMPARING ? job->top - job->position : job->top));
    if (remap_job_is_running(job)) {
        return STATUS_OK;
    }
    json_object_del(remap->newest, network);
    return remap->is_private ? STATUS_OK : settle(remap->importer, job, facts);
}

static bool
renew(struct remap *remap, struct remap_job *job, const struct remap_facts *facts)
{
    if (remap->is_private && job->stage != REMAP_NONE) {
        return false;
    }

    const bool has_consents = json_object_size(json_object_get(remap->jobs, "consents")) > 0;
    const bool follows_update = job->updated_s != facts->updated_s;
    if (!remap_job_renew(job, facts, remap->wish, has_consents)) {
        return false;
    }
    if (follows_update && remap->manner != REMAP_FOR_COMMAND) {
        json_set_flag(remap->jobs, "retries", true);
    }
    job->compares_all |= remap->options.home_map != NULL;
    job->reads_aside |= remap->is_private || remap->options.sender != NULL;
    return true;
}

static enum status
work_in_network(void *user, const char *network)
{
    struct remap *remap = user;
    struct remap_facts facts;
    const enum status st = read_facts(remap->importer, &facts);
    if (st != STATUS_OK) {
        return none_is_fine(st);
    }

    struct remap_job job = remap_job_of(remap->jobs, network);
    const bool is_new = renew(remap, &job, &facts);
    if (!remap_job_is_running(&job)) {
        return STATUS_OK;
    }
    if (is_new) {
        json_object_del(remap->newest, network);
    }
    if (is_new || json_object_get(remap->before, network) == NULL) {
        json_object_set_new(remap->before, network, remap_job_encode(&job));
    }

    /* A job that fails stays as it was before this slice, so the worker tries it again. */
    json_t *jobs = json_object_in(remap->jobs, "jobs");
    json_object_set_new(jobs, network, remap_job_encode(&job));
    remap->has_worked = true;
    TRY(refresh_map(remap, network, &facts));
    TRY(advance(remap, network, &job, &facts));
    json_object_set_new(jobs, network, remap_job_encode(&job));
    remap->is_running |= remap_job_is_running(&job);
    return STATUS_OK;
}

static bool
run_stored_slice(struct remap *remap)
{
    struct cli *cli = remap->importer->cli;
    const int lock = lock_or_say(cli, MAP_LOCK);
    if (lock < 0) {
        return false;
    }

    json_decref(remap->jobs);
    json_decref(remap->newest);
    remap->jobs = remap_file_read(cli->home, REMAP_JOBS);
    remap->newest = remap_file_read(cli->home, REMAP_NEWEST);
    const bool had_newest = json_object_size(remap->newest) > 0;
    bool ok = published_each_network(remap->importer, work_in_network, remap);

    /* A consent is used up with its job, so it cannot release a later edit of the same row. */
    const bool spends_consents =
        ok && !remap->is_running && json_object_del(remap->jobs, "consents") == 0;
    if (remap->has_worked && (had_newest || json_object_size(remap->newest) > 0)) {
        ok = store(cli, REMAP_NEWEST, remap->newest) && ok;
    }
    if (remap->has_worked || spends_consents) {
        ok = store(cli, REMAP_JOBS, remap->jobs) && ok;
    }
    (void)close(lock);
    return ok;
}

static bool
run_slices(struct remap *remap)
{
    /* The pause lets whoever waits for the lock have it. */
    static const struct timespec pause = {.tv_nsec = 10 * 1000 * 1000};
    for (;; (void)nanosleep(&pause, NULL)) {
        remap->is_running = remap->has_worked = false;
        const bool ok = remap->is_private
                            ? published_each_network(remap->importer, work_in_network, remap)
                            : run_stored_slice(remap);
        remap->wish = (struct remap_wish){0};
        if (!ok || !remap->is_running || remap->manner == REMAP_ONE_SLICE) {
            return ok;
        }
    }
}

/* ---- what is said ---- */

static void
print_changes(struct cli *cli, const struct remap_job *job)
{
    if (cli->json || !job->compares_all) {
        return;
    }
    if (job->corrected + job->withdrawn > 0) {
        cli_print(cli, "This corrects %zu published reports and withdraws %zu.\n",
                  (size_t)job->corrected, (size_t)job->withdrawn);
    }
    if (job->refusing > 0) {
        cli_print(cli,
                  "Published reports that contradict the new item keep their old one (%zu in "
                  "all), and new reports like them get none. Undo the change, or map the code "
                  "to - if the old item is wrong.\n",
                  (size_t)job->refusing);
    }
    if (job->unmoved > 0) {
        cli_print(cli,
                  "A changed patient table concerns %zu published reports. They stay with "
                  "their present patients until you run huren import --retry.\n",
                  (size_t)job->unmoved);
    }
    if (job->left > 0) {
        cli_print(cli,
                  "huren import --retry lists %zu reports that it cannot repair. Send them "
                  "again if the change concerns them.\n",
                  (size_t)job->left);
    }
}

/* Print what a job has done while the command waited for it. */
static void
tell_command(struct cli *cli, struct remap_job job, const struct remap_job *before)
{
    job.corrected -= MIN(before->corrected, job.corrected);
    job.withdrawn -= MIN(before->withdrawn, job.withdrawn);
    print_changes(cli, &job);
    if (job.stage == REMAP_UNCONFIRMED) {
        (void)cli_error(cli, CLI_NO,
                        "%zu reports would lose an item or be withdrawn, which needs a "
                        "confirmation; undo the change, or run "
                        "huren import --retry --withdraw",
                        (size_t)job.held);
    }
}

/* The networks get the same reports, so the sum has the largest of their counts, and the stage
 * of the job that is least advanced. */
static void
add_up(struct remap_job *sum, const struct remap_job *job)
{
    const struct remap_job other = *sum;
    if (sum->stage == REMAP_NONE || job->stage < sum->stage) {
        *sum = *job;
    }
    sum->corrected = MAX(other.corrected, job->corrected);
    sum->withdrawn = MAX(other.withdrawn, job->withdrawn);
    sum->unmoved = MAX(other.unmoved, job->unmoved);
    sum->left = MAX(other.left, job->left);
    sum->results = other.results + job->results;
    sum->unmapped = other.unmapped + job->unmapped;
}

bool
remap_published(struct importer *importer, const struct import_options *options,
                struct remap_wish wish, enum remap_manner manner, struct remap_job *out)
{
    struct remap remap = {.importer = importer,
                          .options = *options,
                          .wish = wish,
                          .manner = manner,
                          .is_private =
                              options->home_map != NULL || importer->cli->member[0] != '\0',
                          .editions = json_object(),
                          .jobs = json_object(),
                          .newest = json_object(),
                          .before = json_object()};

    /* Show progress, unless the terminal already gets a line for each report. */
    if (manner == REMAP_FOR_COMMAND && (importer->is_short || isatty(STDOUT_FILENO) != 1)) {
        progress_begin();
    }
    const bool ok = run_slices(&remap);
    progress_end();

    const char *network;
    json_t *stored;
    *out = (struct remap_job){0};
    json_object_foreach(remap.before, network, stored)
    {
        const struct remap_job job = remap_job_of(remap.jobs, network),
                               before = remap_job_decode(stored);
        if (manner == REMAP_FOR_COMMAND) {
            tell_command(importer->cli, job, &before);
        }
        add_up(out, &job);
    }

    codemap_free(remap.map);
    json_decref(remap.editions);
    json_decref(remap.jobs);
    json_decref(remap.newest);
    json_decref(remap.before);
    return ok;
}

/* ---- the preview ---- */

struct preview {
    struct importer *importer;
    const struct import_options *options;
    const json_t *jobs; /* the content of REMAP_JOBS */
    struct remap_job *sum;
};

static enum status
preview_network(void *user, const char *network)
{
    const struct preview *preview = user;
    struct remap_facts facts;
    struct remap_job job = {.tables = remap_job_of(preview->jobs, network).tables};
    const enum status st = read_facts(preview->importer, &facts);
    if (st != STATUS_OK ||
        !remap_job_renew(&job, &facts, (struct remap_wish){.is_asked = true}, false) ||
        !job.compares_all) {
        return none_is_fine(st);
    }

    json_auto_t *newest = json_object();
    struct remap_block block = {.importer = preview->importer,
                                .options = preview->options,
                                .job = &job,
                                .facts = &facts,
                                .consents = json_object_get(preview->jobs, "consents"),
                                .newest = newest,
                                .is_preview = true,
                                .budget = REMAP_BLOCK_REPORTS};
    TRY(remap_block_run(&block));

    /* If all reports are right as they are, no job is needed. */
    const bool is_idle = job.position == 0 && job.corrected + job.withdrawn + job.left == 0;
    job.stage = REMAP_DONE;
    job.reads_aside = false;
    if (losses_are_many(job.held, job.compared)) {
        job.stage = REMAP_UNCONFIRMED;
        job.corrected -= MIN(job.held - job.withdrawn, job.corrected);
        job.withdrawn = 0;
    }
    add_up(preview->sum, &job);
    return is_idle ? settle(preview->importer, &job, &facts) : STATUS_OK;
}

bool
remap_preview(struct importer *importer, const struct import_options *options,
              struct remap_job *out)
{
    json_auto_t *jobs = remap_file_read(importer->cli->home, REMAP_JOBS);
    struct preview preview = {importer, options, jobs, out};
    *out = (struct remap_job){0};
    return published_each_network(importer, preview_network, &preview);
}

void
remap_print_preview(struct cli *cli, const struct remap_job *preview)
{
    if (preview->position > 0) {
        cli_print(cli,
                  "This preview covers only the newest %d reports; the retry may change "
                  "more.\n",
                  REMAP_BLOCK_REPORTS);
    }
    print_changes(cli, preview);
    if (preview->stage == REMAP_UNCONFIRMED) {
        cli_print(cli,
                  "%zu published reports would lose an item or be withdrawn. Other hospitals "
                  "still see them as they were, until you confirm the task or run "
                  "huren import --retry --withdraw\n",
                  (size_t)preview->held);
    } else if (preview->position > 0) {
        cli_print(cli, "If many older reports would lose an item, a task asks you to confirm "
                       "that first.\n");
    }
}

/* ---- notes for the jobs ---- */

bool
remap_consent(struct cli *cli, const char *const *cells, size_t rows)
{
    enum { SENDER, SYSTEM, CODE, ITEM };
    json_auto_t *jobs = remap_file_read(cli->home, REMAP_JOBS);
    for (const char *const *row = cells; row < cells + rows * CODEMAP_CELLS;
         row += CODEMAP_CELLS) {
        const char *sender = cli->member[0] != '\0' ? cli->member : row[SENDER];
        json_t *senders = json_object_in(json_object_in(jobs, "consents"), row[CODE]);
        json_object_set_new(senders, sender, json_stringn(row[ITEM], strcspn(row[ITEM], " ")));
    }
    return store(cli, REMAP_JOBS, jobs);
}

bool
remap_set_retries(struct cli *cli, bool retries)
{
    const int lock = lock_or_say(cli, MAP_LOCK);
    if (lock < 0) {
        return false;
    }

    json_auto_t *jobs = remap_file_read(cli->home, REMAP_JOBS);
    json_set_flag(jobs, "retries", retries);
    const bool ok = store(cli, REMAP_JOBS, jobs);
    (void)close(lock);
    return ok;
}
