/* demo/cli/demo.c: `huren demo` reads its options, creates its directory, runs the tour and
 * cleans up. */
#define _DEFAULT_SOURCE /* for mkdtemp() */
#include "proto/base.h"
#include <ftw.h>
#include <signal.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/app/demo/cli/tour.h"
#include "node/app/demo/cli/trial.h"
#include "node/core/net/control.h"

cli_run cmd_demo;

enum { OPEN_DIRECTORIES = 16, PAUSE_NS = 100 * 1000 * 1000, STOP_TRIES = 20 };

/* Make the demo's directory, and change into it. */
static int
enter(struct stage *stage, const char *keep)
{
    const char *base = getenv("TMPDIR");
    char made[sizeof stage->directory];
    snprintf(made, sizeof made, "%s/huren-demo.XXXXXX",
             base != NULL && base[0] != '\0' ? base : "/tmp");
    const char *path = keep != NULL ? keep : made;
    if (keep != NULL ? mkdir(keep, 0700) != 0 && errno != EEXIST : mkdtemp(made) == NULL) {
        return cli_error(stage->cli, CLI_TROUBLE, "%s: %s", path, _(strerror(errno)));
    }
    if (!file_is_empty_folder(path)) {
        return cli_error(stage->cli, CLI_TROUBLE, "%s is not an empty directory", path);
    }
    if (chdir(path) != 0 || getcwd(stage->directory, sizeof stage->directory) == NULL) {
        return cli_error(stage->cli, CLI_TROUBLE, "%s: %s", path, _(strerror(errno)));
    }
    return CLI_YES;
}

static int
remove_entry(const char *path, const struct stat *status, int type, struct FTW *place)
{
    (void)status;
    (void)type;
    (void)place;
    return remove(path) == 0 || errno == ENOENT ? 0 : -1;
}

/* Return the id of the daemon that serves `home`, read from its lock file, or 0 if none
 * does. */
static pid_t
daemon_of(const char *home)
{
    char path[HOME_IO_PATH_CHARS], line[32] = "";
    FILE *lock = home_io_path(home, "control", path) == STATUS_OK && control_answers(path) &&
                         home_io_path(home, "lock", path) == STATUS_OK
                     ? fopen(path, "re")
                     : NULL;
    if (lock != NULL) {
        (void)!fgets(line, sizeof line, lock);
        (void)fclose(lock);
    }
    return (pid_t)strtol(line, NULL, 10);
}

/* Stop the daemons that --keep left. */
static int
stop_kept(struct cli *cli, const char *directory)
{
    unsigned stopped = 0;
    for (unsigned node = 0; node < STAGE_NODES; node++) {
        char path[HOME_IO_PATH_CHARS], why[HOME_IO_ERROR_CHARS];
        snprintf(path, sizeof path, "%s/%s", directory, stage_names[node]);
        if (!home_io_is_home(path)) {
            return cli_error(cli, CLI_TROUBLE, "%s was not made by huren demo --keep",
                             directory);
        }
        struct home *home = NULL;
        pid_t pid = daemon_of(path);
        stopped += pid > 0 && kill(pid, SIGTERM) == 0;

        /* The lock is free once the daemon has ended.  Each try waits a few seconds. */
        for (unsigned i = 0; home_io_own(path, &home, &pid, why) == STATUS_BUSY; i++) {
            if (i == STOP_TRIES) {
                return cli_error(cli, CLI_TROUBLE, "%s", why);
            }
        }
        home_io_close(home);
    }

    cli_print(cli, "Nodes stopped: %u. You can now delete %s.\n", stopped, directory);
    return CLI_YES;
}

/* Run the tour with its output in tour.txt, so that the start page's address is the first thing
 * on the screen.  The file is printed only if a step fails. */
static void
prepare_pages(struct stage *stage)
{
    FILE *file = fopen("tour.txt", "w+e");
    stage->tour = file != NULL ? file : stage->cli->out;
    tour_run(stage);
    stage->tour = stage->cli->out;
    if (file != NULL) {
        const bool is_shown = stage->failed && fseek(file, 0, SEEK_SET) == 0;
        for (int c; is_shown && (c = fgetc(file)) != EOF;) {
            fputc(c, stage->cli->out);
        }
        (void)fclose(file);
    }
}

static void
say_where_to_begin(struct cli *cli)
{
    cli_print(cli,
              "\nTo begin, open the address above in a browser on this machine, and press "
              "\"%s\". You see a physician's order with other hospitals' results.\n",
              _("Go to the order"));
}

static int
play(struct stage *stage, const char *keep, bool once)
{
    if (once) {
        stage->brief = true;
        fprintf(stage->tour, "%s\n",
                _("Real nodes now start on this machine, with made-up patients. Some outputs "
                  "are shortened."));
        tour_run(stage);
    } else {
        prepare_pages(stage);
    }

    const bool complete = stage_is_well(stage);
    if (complete && stage->kept) {
        say_where_to_begin(stage->cli);
        trial_print(stage, keep);
        return CLI_YES;
    }

    if (complete && !once) {
        fprintf(stage->tour, "\n== %s\n",
                _("Press Ctrl-C to stop the nodes and delete their data."));
        say_where_to_begin(stage->cli);
        (void)fflush(stage->tour);
        while (!stage_is_interrupted()) {
            (void)nanosleep(&(struct timespec){.tv_nsec = PAUSE_NS}, NULL);
        }
    }

    for (unsigned node = 0; node < STAGE_NODES; node++) {
        stage_stop(stage, (enum stage_node)node);
    }
    if (stage->kept) {
        return CLI_TROUBLE;
    }
    if (nftw(stage->directory, remove_entry, OPEN_DIRECTORIES, FTW_DEPTH | FTW_PHYS) != 0) {
        return cli_error(stage->cli, CLI_TROUBLE, "%s: %s", stage->directory,
                         _(strerror(errno)));
    }

    cli_print(stage->cli, "\nThe nodes are stopped, and their data is deleted.\n");
    if (complete && once) {
        cli_print(stage->cli, "To open the pages in a browser, run huren demo.\n");
    }
    return complete ? CLI_YES : CLI_TROUBLE;
}

int
cmd_demo(struct cli *cli, int argc, char **argv)
{
    const char *keep, *stop;
    bool once;
    const struct cli_option options[] = {
        {"--keep", .value = &keep}, {"--stop", .value = &stop}, {"--once", .flag = &once}, {0}};
    if (!cli_operands(cli, options, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }
    if ((keep != NULL) + (stop != NULL) + once > 1 || cli->json) {
        return cli_error(cli, CLI_TROUBLE,
                         "give at most one of --once, --keep and --stop, and not --json");
    }
    if (stop != NULL) {
        return stop_kept(cli, stop);
    }

    struct stage stage = {
        .cli = cli, .tour = cli->out, .kept = keep != NULL, .now_s = (int64_t)time(NULL)};

    /* All nodes share one machine, which may be too slow for the usual timeout. */
    (void)setenv("HUREN_LOOKUP_TIMEOUT_MS", "4000", 0);
    stage_catch_signals();
    int code = enter(&stage, keep);
    code = code == CLI_YES ? play(&stage, keep, once) : code;
    free(stage.said);
    return code;
}
