/* source/cli/poll.c: the daemon's worker, which starts `huren source run` for each source in a
 * process of its own, so that a database that hangs delays no other. */
#include <fcntl.h>
#include <poll.h>
#include <sodium.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/core/commands/subprocess.h"
#include "node/core/net/net.h"
#include "node/results/source/cli/database.h"
#include "node/results/source/cli/run.h"
#include "node/results/source/profiles_io.h"
#include "node/results/source/services.h"

enum {
    BUSY_TURN_MS = 50,
    IDLE_TURN_MS = 500,
    PAUSE_MS_MIN = 5000,
    PAUSE_MS_MAX = 60000,
    RUNNING_MAX = 8
};

struct slot {
    char name[PROFILE_NAME_BYTES_MAX + 1];
    bool wanted;
    pid_t child;
    int64_t began_ms, pause_ms, next_ms;
};
enum { SLOTS = PROFILES_MAX + RUNNING_MAX };

static struct slot *
slot_of(struct slot slots[SLOTS], const char *name)
{
    struct slot *unused = NULL;
    for (struct slot *slot = slots; slot < slots + SLOTS; slot++) {
        if (slot->child > 0 && strcmp(slot->name, name) == 0) {
            return slot;
        }
        unused = slot->child <= 0 && !slot->wanted ? slot : unused;
    }
    assert(unused != NULL);
    *unused = (struct slot){0};
    snprintf(unused->name, sizeof unused->name, "%s", name);
    return unused;
}

/* Reload the profiles, make each polled source due now, and return whether there is one.  A
 * read error is ignored, because the daemon's status reports it. */
static bool
load_sources(const char *home, struct slot slots[SLOTS])
{
    struct profiles all = {0};
    char error[FILE_ERROR_CHARS];
    bool any = false;
    for (size_t i = 0; i < SLOTS; i++) {
        slots[i].wanted = false;
        slots[i].next_ms = 0;
    }

    (void)!profiles_read(home, &all, error);
    for (size_t i = 0; i < all.count; i++) {
        if (source_is_polled(all.at[i])) {
            any = slot_of(slots, all.at[i]->name)->wanted = true;
        }
    }

    profiles_free(&all);
    return any;
}

/* If the slot's child has exited, schedule the next poll.  The pause is 20 times the poll's
 * duration, or doubles after a failure, within PAUSE_MS_MIN and PAUSE_MS_MAX.  It is skipped if
 * the profiles were reloaded meanwhile. */
static void
reap(struct cli *cli, struct slot *slot, int64_t now_ms)
{
    int status;
    if (slot->child <= 0 || waitpid(slot->child, &status, WNOHANG) != slot->child) {
        return;
    }
    const bool failed = !WIFEXITED(status) || WEXITSTATUS(status) == CLI_TROUBLE;
    if (failed && slot->wanted) {
        run_note_death(cli, slot->name);
    }
    slot->child = 0;
    slot->pause_ms = failed ? 2 * slot->pause_ms : 20 * (now_ms - slot->began_ms);
    slot->pause_ms = slot->pause_ms < PAUSE_MS_MIN ? PAUSE_MS_MIN : slot->pause_ms;
    slot->pause_ms = slot->pause_ms > PAUSE_MS_MAX ? PAUSE_MS_MAX : slot->pause_ms;
    slot->next_ms = slot->next_ms == 0 ? 0 : now_ms + slot->pause_ms;
}

int
source_poll(struct cli *cli, int argc, char **argv)
{
    struct slot slots[SLOTS] = {0};
    struct file_seen seen = {0};
    char path[FILE_PATH_CHARS_MAX];
    if (!cli_operands(cli, NULL, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }

    snprintf(path, sizeof path, "%s/" PROFILES_FILE, cli->home);
    for (bool any = false;
         (any = file_changed(path, &seen) ? load_sources(cli->home, slots) : any);) {
        const int64_t now_ms = net_time_ms();
        struct slot *due = NULL;
        size_t running = 0;
        for (struct slot *slot = slots; slot < slots + SLOTS; slot++) {
            reap(cli, slot, now_ms);
            running += slot->child > 0;
            if (slot->wanted && slot->child <= 0 &&
                slot->next_ms <= (due == NULL ? now_ms : due->next_ms)) {
                due = slot;
            }
        }
        if (due != NULL && running < RUNNING_MAX) {
            const char *arguments[] = {"source", "run", "--scheduled", "--", due->name, NULL};
            due->child =
                self_start(cli->home, words_english(), arguments, -1, STDERR_FILENO, false);
            due->began_ms = now_ms;
            due->next_ms = now_ms + PAUSE_MS_MAX;
        }
        (void)poll(NULL, 0, due != NULL || running > 0 ? BUSY_TURN_MS : IDLE_TURN_MS);
    }
    return CLI_YES;
}

/* Ask the daemon to read a source now, and return without waiting.  `vanished` is the
 * operator's decision on vanished reports: "withdraw", "keep", or "" for none. */
int
source_read_now(struct cli *cli, const char *name, const char *vanished)
{
    char path[FILE_PATH_CHARS_MAX];
    json_auto_t *wish = json_pack("{s:s,s:I}", "wish", vanished, "wished",
                                  (json_int_t)randombytes_random() + 1);
    json_auto_t *state = run_state(cli, name, wish);
    snprintf(path, sizeof path, "%s/" PROFILES_FILE, cli->home);
    /* Touch the profiles to wake the poller.  If that fails, the next regular poll finds the
     * request. */
    (void)utimensat(AT_FDCWD, path, NULL, 0);
    return state != NULL ? CLI_YES : CLI_TROUBLE;
}
