/* status/cli/alarm.c: huren alarm sends urgent warnings to the recipient that config.yaml
 * names. */
#include "node/operations/status/alarm.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/commands/cli.h"
#include "node/core/commands/files.h"
#include "node/core/home/config.h"
#include "node/core/home/home_io.h"
#include "node/core/home/state_file_io.h"
#include "node/core/net/call.h"
#include "node/core/net/control.h"
#include "node/core/net/todo.h"
#include "node/operations/status/cli/deliver.h"
#include "node/operations/status/cli/probe.h"
#include "node/operations/status/services.h"

cli_run cmd_alarm;

enum { KNOWN_BYTES_MAX = 1024 * 1024, KNOWN_ROOM_BYTES = 16384 };

/* ---- the record of sent alarms ---- */

static json_t *
read_known(const char *path)
{
    json_auto_t *known = state_file_peek(path, KNOWN_BYTES_MAX);
    /* Treat an unreadable file as empty; at worst, alarms are sent again. */
    return json_is_object(known) ? json_incref(known) : json_object();
}

/* Overwrite a file in place.  Fail unless it already has exactly the length of `text`. */
static bool
write_over(const char *path, struct view text)
{
    struct stat sb;
    const int fd = open(path, O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
    const bool good = fd >= 0 && fstat(fd, &sb) == 0 && sb.st_size == (off_t)text.count &&
                      pwrite(fd, text.bytes, text.count, 0) == (ssize_t)text.count;
    return (fd < 0 || close(fd) == 0) && good;
}

/* Save the alarm state.  It is padded to a multiple of KNOWN_ROOM_BYTES and overwritten in
 * place where possible, so that a full disk does not make the same alarm repeat every
 * minute. */
static int
write_known(struct cli *cli, const char *path, const json_t *known)
{
    char *text = json_dumps(known, JSON_INDENT(1));
    const size_t count = strlen(text);
    const size_t room = (count / KNOWN_ROOM_BYTES + 1) * KNOWN_ROOM_BYTES;
    uint8_t *padded = xmalloc(room);
    memset(padded, ' ', room);
    memcpy(padded, text, count);
    const struct view all = {padded, room};
    const int code = write_over(path, all) ? CLI_YES : write_or_say(cli, path, all, 0600, true);
    free(padded);
    free(text);
    return code;
}

/* Send the alarms that are due, and update the alarm state in the file `path`.  Return the exit
 * code. */
static int
tell_news(struct cli *cli, const struct config *config, const char *path)
{
    char reply[DELIVER_REPLY_CHARS] = "";
    const int64_t now_s = (int64_t)time(NULL);
    json_auto_t *status = NULL;
    int code = call_run_read(cli, "status", json_object(), &status);
    if (code != CLI_YES || status == NULL) {
        return CLI_TROUBLE;
    }

    probe_pages(status);
    json_auto_t *todo = todo_list(status), *known = read_known(path);
    char *text = alarm_message(known, todo, config->name, now_s);
    if (text != NULL && deliver(config, text, reply)) {
        alarm_sent(known, now_s);
    } else if (text != NULL) {
        code = CLI_TROUBLE;
    }

    if (code == CLI_TROUBLE && (alarm_failed(known, now_s) || isatty(STDERR_FILENO) == 1)) {
        (void)cli_error(cli, CLI_TROUBLE, "the alarm could not be sent: %s", reply);
    }

    const int kept = write_known(cli, path, known);
    free(text);
    return code == CLI_YES ? kept : code;
}

/* Run tell_news under a lock on the alarm state file, so that the daemon's worker and an
 * operator's command do not both send the same alarm.  If the file cannot be opened, as on the
 * first run, go on without the lock. */
static int
tell_news_alone(struct cli *cli, const struct config *config)
{
    char path[HOME_IO_PATH_CHARS];
    if (home_io_path(cli->home, "alarms", path) != STATUS_OK) {
        return CLI_TROUBLE;
    }
    const int lock = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (lock < 0) {
        return tell_news(cli, config, path);
    }
    (void)flock(lock, LOCK_EX);
    const int code = tell_news(cli, config, path);
    (void)close(lock);
    return code;
}

/* ---- the test message (daemon/alarm_test.c) ---- */

static bool
daemon_runs(const struct cli *cli)
{
    char path[HOME_IO_PATH_CHARS];
    return home_io_path(cli->home, "control", path) == STATUS_OK && control_answers(path);
}

/* Send a test alarm, and return the result as a new JSON object {sent, reply}. */
static json_t *
send_test(const struct config *config)
{
    char text[2 * CONFIG_TEXT_CHARS_MAX], reply[DELIVER_REPLY_CHARS] = "";
    snprintf(text, sizeof text, _("Huren, %s:\nThis is a test; nothing is wrong.\n"),
             config->name);
    const bool sent = deliver(config, text, reply);
    return json_pack("{s:b,s:s}", "sent", sent, "reply", reply);
}

static int
test(struct cli *cli, const struct config *config)
{
    const bool by_daemon = daemon_runs(cli);
    json_auto_t *answer = by_daemon ? NULL : send_test(config);
    int code = by_daemon ? call_run_read(cli, "alarm-test", json_object(), &answer) : CLI_YES;
    if (code == CLI_YES && !json_flag(answer, "sent")) {
        code = cli_error(cli, CLI_TROUBLE, "the alarm could not be sent: %s",
                         json_text(answer, "reply"));
    } else if (code == CLI_YES) {
        cli_print(cli, "sent\n");
        if (!by_daemon) {
            fputs(_("The daemon is not running, so this command sent the message itself. "
                    "Repeat the test while the service runs.\n"),
                  cli->err);
        }
    }

    return code;
}

/* Do the job of the daemon's alarm worker: send a requested test message, if any, and then the
 * alarms that are due. */
static int
work(struct cli *cli, const struct config *config)
{
    json_auto_t *claim = NULL, *nothing = NULL;
    if (daemon_runs(cli) &&
        call_run_read(cli, "alarm-claim", json_object(), &claim) == CLI_YES &&
        json_flag(claim, "test")) {
        (void)call_run_read(cli, "alarm-tested", send_test(config), &nothing);
    }
    return tell_news_alone(cli, config);
}

static int
with_receiver(struct cli *cli, int (*then)(struct cli *, const struct config *))
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config;
    if (config_read(cli->home, &config, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    const int code = config->alarm[0] == '\0'
                         ? cli_error(cli, CLI_TROUBLE,
                                     "config.yaml names nobody to receive alarms; choose a "
                                     "recipient with huren doctor --setup")
                         : then(cli, config);
    config_free(config);
    return code;
}

int
alarm_test(struct cli *cli)
{
    return with_receiver(cli, test);
}

int
cmd_alarm(struct cli *cli, int argc, char **argv)
{
    bool tries = false;
    const struct cli_option options[] = {{"--test", .flag = &tries}, {0}};
    if (!cli_operands(cli, options, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }
    return with_receiver(cli, tries ? test : work);
}
