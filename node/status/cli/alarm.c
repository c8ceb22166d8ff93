/* status/cli/alarm.c: huren alarm sends what is urgent to whom config.yaml names. */
#include "node/live/alarm.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "crypto/base64.h"
#include "node/commands/cli.h"
#include "node/commands/files.h"
#include "node/home/config.h"
#include "node/home/file_io.h"
#include "node/home/home_io.h"
#include "node/live/todo.h"
#include "node/net/call.h"
#include "node/status/cli/program.h"
#include "proto/json/json_read.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    HOST_CHARS = 256,
    WAIT_S = 30,
    REPLY_CHARS = 600,
    KNOWN_BYTES_MAX = 1024 * 1024,
    KNOWN_ROOM_BYTES = 16384
};

/* ---- ways to send; each writes what is wrong to `reply` ---- */

/* A string of curl's configuration, in which the address is not seen by `ps`. */
static void
put_quoted(FILE *f, const char *name, const char *text)
{
    fprintf(f, "%s = \"", name);
    for (; *text != '\0'; text++) {
        if (*text == '\n') {
            fputs("\\n", f);
        } else {
            fprintf(f, "%s%c", *text == '"' || *text == '\\' ? "\\" : "", *text);
        }
    }
    fputs("\"\n", f);
}

static bool
run(const char *const *argv, const char *input, char reply[REPLY_CHARS])
{
    const int code = program_run(argv, input, WAIT_S, reply, REPLY_CHARS);
    if (code == 127) {
        snprintf(reply, REPLY_CHARS, _("%s cannot be started: is it installed?"), argv[0]);
    } else if (code < 0) {
        snprintf(reply, REPLY_CHARS, _("%s did not end within %u seconds"), argv[0],
                 (unsigned)WAIT_S);
    } else if (code != 0 && reply[0] == '\0') {
        snprintf(reply, REPLY_CHARS, _("%s failed without a word"), argv[0]);
    }
    return code == 0;
}

/* The robots of WeCom and DingTalk take the same object, and answer 200 also when they refuse:
 * errcode tells.  So does the page of a proxy that wants a password. */
static bool
took_it(const char *reply)
{
    json_t *answer = json_loads(reply, 0, NULL);
    const json_t *code = json_object_get(answer, "errcode");
    const bool refused = json_is_string(code) ? strcmp(json_string_value(code), "0") != 0
                                              : json_number(answer, "errcode") != 0;
    json_decref(answer);
    return !refused && reply[strspn(reply, " \t\r\n\xEF\xBB\xBF")] != '<';
}

static bool
post(const char *address, const char *text, char reply[REPLY_CHARS])
{
    static const char *const curl[] = {"curl", "--config", "-", NULL};
    char *settings = NULL;
    size_t size;
    json_t *o = json_pack("{s:s,s:{s:s}}", "msgtype", "text", "text", "content", text);
    char *body = json_dumps(o, JSON_COMPACT);
    FILE *f = body == NULL ? NULL : open_memstream(&settings, &size);
    if (f != NULL) {
        put_quoted(f, "url", address);
        put_quoted(f, "header", "Content-Type: application/json");
        put_quoted(f, "data-raw", body);
        fputs("silent\nshow-error\nfail\nmax-time = 20\n", f);
        (void)fclose(f);
    }
    bool good = settings != NULL && run(curl, settings, reply);
    good = good && took_it(reply);
    json_decref(o);
    free(body);
    free(settings);
    return good;
}

/* By the system's sendmail.  A service may not start programs with rights of their own, which
 * most of these are: there the local mail server is asked itself. */
static bool
mail(const char *to, const char *text, char reply[REPLY_CHARS])
{
    char host[HOST_CHARS] = "", from[HOST_CHARS + 8], date[64] = "";
    const time_t now = time(NULL);
    struct tm t;
    (void)gethostname(host, sizeof host - 1);
    snprintf(from, sizeof from, "huren@%s", host[0] == '\0' ? "localhost" : host);
    if (localtime_r(&now, &t) != NULL) {
        (void)strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S %z", &t);
    }
    const char *const sendmail[] = {"/usr/sbin/sendmail", "-i", "-t", NULL};
    const char *const server[] = {
        "curl",          "-sS", "--mail-from",      from, "--mail-rcpt", to,
        "--upload-file", "-",   "smtp://127.0.0.1", NULL};
    const bool confined = prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == 1;
    char *message = NULL;
    uint8_t subject[128];
    size_t size;
    FILE *f = open_memstream(&message, &size);
    if (f == NULL) {
        return false;
    }
    fprintf(f,
            "From: <%s>\nTo: <%s>\nDate: %s\nSubject: =?utf-8?B?%.*s?=\nMIME-Version: 1.0\n"
            "Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\n%s",
            from, to, date, (int)base64_encode(text_view(_("Huren: alarm")), subject),
            (const char *)subject, text);
    (void)fclose(f);
    const bool good = run(confined ? server : sendmail, message, reply);
    free(message);
    return good;
}

static bool
send_to(const char *to, const char *text, char reply[REPLY_CHARS])
{
    const char *const command[] = {to, NULL};
    return to[0] == '/'                  ? run(command, text, reply)
           : strncmp(to, "http", 4) == 0 ? post(to, text, reply)
                                         : mail(to, text, reply);
}

/* ---- what was sent ---- */

static json_t *
read_known(const char *path)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count = 0;
    json_t *known = NULL;
    if (file_read(path, KNOWN_BYTES_MAX, &bytes, &count, error) == STATUS_OK) {
        known = json_loadb((const char *)bytes, count, 0, NULL);
    }
    free(bytes);
    return json_is_object(known) ? known : json_object(); /* at worst it is sent again */
}

/* Write over a file that is as long already. */
static bool
write_over(const char *path, struct view text)
{
    struct stat sb;
    const int fd = open(path, O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
    const bool good = fd >= 0 && fstat(fd, &sb) == 0 && sb.st_size == (off_t)text.count &&
                      pwrite(fd, text.bytes, text.count, 0) == (ssize_t)text.count;
    return (fd < 0 || close(fd) == 0) && good;
}

/* A full disk is a reason for an alarm, and must not make it come each minute.  So the file
 * always has the same length, and is written where it is. */
static int
write_known(struct cli *cli, const char *path, const json_t *known)
{
    char *text = json_dumps(known, JSON_INDENT(1));
    const size_t count = text == NULL ? 0 : strlen(text);
    const size_t room = (count / KNOWN_ROOM_BYTES + 1) * KNOWN_ROOM_BYTES;
    uint8_t *padded = text == NULL ? NULL : malloc(room);
    int code = CLI_YES;
    if (padded == NULL) {
        code = cli_error(cli, CLI_TROUBLE, "%s", status_text(STATUS_NO_MEMORY));
    } else {
        memset(padded, ' ', room);
        memcpy(padded, text, count);
        const struct view all = {padded, room};
        code = write_over(path, all) ? CLI_YES : write_or_say(cli, path, all, 0600, true);
    }
    free(padded);
    free(text);
    return code;
}

/* Tell what is new since the last time, and keep what was told. */
static int
tell_news(struct cli *cli, const struct config *c)
{
    char path[HOME_IO_PATH_CHARS], reply[REPLY_CHARS] = "";
    const int64_t now_s = (int64_t)time(NULL);
    json_t *status = NULL;
    int code = call_run_read(cli, "status", json_object(), &status);
    if (code != CLI_YES || status == NULL ||
        home_io_path(cli->home, "alarms", path) != STATUS_OK) {
        json_decref(status);
        return CLI_TROUBLE;
    }
    json_t *todo = todo_list(status, now_s), *known = read_known(path);
    char *text = alarm_message(known, todo, c->name, now_s);
    if (text != NULL && send_to(c->alarm, text, reply)) {
        alarm_sent(known, now_s);
    } else if (text != NULL) {
        code = CLI_TROUBLE;
    }
    if (code == CLI_TROUBLE && (alarm_failed(known, now_s) || isatty(STDERR_FILENO) == 1)) {
        (void)cli_error(cli, CLI_TROUBLE, "the alarm could not be sent: %s", reply);
    }
    const int kept = write_known(cli, path, known);
    free(text);
    json_decref(known);
    json_decref(todo);
    json_decref(status);
    return code == CLI_YES ? kept : code;
}

static int
test(struct cli *cli, const struct config *c)
{
    char text[1024], reply[REPLY_CHARS] = "";
    snprintf(text, sizeof text, _("Huren, %s:\nThis is a test; nothing is wrong.\n"), c->name);
    if (!send_to(c->alarm, text, reply)) {
        return cli_error(cli, CLI_TROUBLE, "the alarm could not be sent: %s", reply);
    }
    cli_print(cli, "sent\n");
    return CLI_YES;
}

int
cmd_alarm(struct cli *cli, int argc, char **argv)
{
    bool tries = false;
    const struct cli_option options[] = {{"--test", .flag = &tries}, {0}};
    char error[CONFIG_ERROR_CHARS];
    struct config *c;
    if (!cli_operands(cli, options, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }
    if (config_read(cli->home, &c, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    const int code =
        c->alarm[0] == '\0'
            ? cli_error(cli, CLI_TROUBLE,
                        "config.yaml of this home names nobody: add alarm: and a command, the "
                        "address of a robot, or a mail address")
        : tries ? test(cli, c)
                : tell_news(cli, c);
    config_free(c);
    return code;
}
