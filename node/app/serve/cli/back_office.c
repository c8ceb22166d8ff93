/* Parent and child run the same build, so they send structures over the socket as raw bytes.
 * The data that a structure points to is sent after it. */
#define _DEFAULT_SOURCE /* for nice() */
#include "node/app/serve/cli/back_office.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "crypto/keys.h"
#include "node/app/web/turn.h"
#include "node/core/commands/caller.h"
#include "node/core/commands/files.h"
#include "node/core/commands/version.h"
#include "node/core/home/file_io.h"
#include "node/core/home/process_io.h"
#include "node/results/rules/cli/packs.h"
#include "proto/memory.h"

enum { DEADLINE_S = 15 * 60, NICENESS = 5, TEXTS_MAX = 24 };

/* One end of the socket.  The same function sends and receives a structure, and does nothing
 * after a failure. */
struct channel {
    int fd;
    bool sending, failed, late;
    size_t text_count;
    char *texts[TEXTS_MAX]; /* The received buffers that the child's request points into. */
};

struct handed_request {
    struct site_options settings;
    struct live_request live;
    struct live_token token;
    struct live_session session; /* For an API client, which has no session, the id is empty. */
};

enum reply { REPLY_PATIENT, REPLY_DRAFT, REPLY_ANSWER };

static void
pass(struct channel *channel, void *bytes, size_t count)
{
    for (char *at = bytes; count > 0 && !channel->failed;) {
        const ssize_t moved = channel->sending ? send(channel->fd, at, count, MSG_NOSIGNAL)
                                               : recv(channel->fd, at, count, 0);
        if (moved > 0) {
            at += moved;
            count -= (size_t)moved;
        } else if (moved == 0 || errno != EINTR) {
            channel->failed = true;
            channel->late = moved < 0 && errno == EAGAIN;
        }
    }
}

/* Send or receive the bytes of *view.  The receiver gets a NUL-terminated copy, which it must
 * free, or NULL if a NULL view was sent or the channel had already failed.  The sender always
 * gets NULL. */
static char *
pass_bytes(struct channel *channel, struct view *view)
{
    enum { PASSED_BYTES_MAX = 1 << 30 };
    pass(channel, view, sizeof *view);
    if (channel->sending) {
        pass(channel, (void *)(uintptr_t)view->bytes, view->count);
        return NULL;
    }
    channel->failed |= view->count > PASSED_BYTES_MAX;
    char *bytes = channel->failed || view->bytes == NULL ? NULL : xcalloc(view->count + 1, 1);
    *view = (struct view){(const uint8_t *)bytes, bytes == NULL ? 0 : view->count};
    pass(channel, bytes, view->count);
    return bytes;
}

static char *
pass_text(struct channel *channel, const char **text)
{
    struct view view = channel->sending && *text != NULL ? text_view(*text) : (struct view){0};
    char *received = pass_bytes(channel, &view);
    *text = (const char *)view.bytes;
    return received;
}

/* Send or receive the draft of a source.  Its sample file is binary, so it is passed apart from
 * the JSON.  The JSON text is wiped afterwards, because it may hold a password. */
static void
pass_draft(struct channel *channel, json_t **draft)
{
    struct view sample = {0};
    char *text = NULL;
    if (channel->sending && *draft != NULL) {
        const json_t *file = json_object_get(*draft, "file");
        json_auto_t *rest = json_copy(*draft);
        json_object_del(rest, "file");
        text = json_dumps(rest, JSON_COMPACT);
        channel->failed |= text == NULL;
        sample =
            (struct view){(const uint8_t *)json_string_value(file), json_string_length(file)};
    }

    char *received = pass_text(channel, &(const char *){text});
    char *bytes = pass_bytes(channel, &sample);
    if (!channel->sending) {
        text = received;
        *draft = text == NULL ? NULL : json_loadb(text, strlen(text), JSON_ALLOW_NUL, NULL);
        json_object_set_new(*draft, "file", json_stringn_nocheck(bytes, sample.count));
    }
    if (text != NULL) {
        free_secret(text, strlen(text));
    }
    free(bytes);
}

/* Send this build's version, or receive the parent's and return whether the two match.  An
 * upgrade may have replaced the program since the parent started. */
static bool
pass_version(struct channel *channel)
{
    char own[128] = "", other[sizeof own];
    snprintf(own, sizeof own, "%s %s %zu", version_release, version_commit,
             sizeof(struct handed_request));
    memcpy(other, own, sizeof own);
    pass(channel, other, sizeof other);
    return memcmp(own, other, sizeof own) == 0;
}

static void
pass_request(struct channel *channel, struct handed_request *request)
{
    struct live_request *live = &request->live;
    struct site_options *options = &request->settings;
    const char **const texts[] = {
        &options->institution, &options->url,        &options->public_url, &options->return_url,
        &options->network,     &live->path,          &live->prefer,        &live->host,
        &live->origin,         &live->authorization, &live->cookie,        &live->type,
        &live->accept,         &live->languages,     &live->encodings};
    live->proxy_user = live->proxy_token = NULL;
    pass(channel, request, sizeof *request);
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        channel->texts[channel->text_count++] = pass_text(channel, texts[i]);
    }

    channel->texts[channel->text_count++] = pass_bytes(channel, &live->query);
    channel->texts[channel->text_count++] = pass_bytes(channel, &live->body);
    pass_draft(channel, &request->session.source_draft);
}

/* ---- the parent process ---- */

static void
count_patient(struct channel *channel, struct turn *turn)
{
    char *patient = pass_text(channel, &(const char *){NULL});
    if (!channel->failed && patient != NULL) {
        caller_take_turn();
        (void)gate_patient(turn, patient);
        caller_leave_turn();
        sodium_memzero(patient, strlen(patient));
    }
    free(patient);
    channel->sending = true;
    pass(channel, &turn->a->retry_s, sizeof turn->a->retry_s);
}

static void
keep_draft(struct channel *channel, struct turn *turn)
{
    json_auto_t *draft = NULL;
    pass_draft(channel, &draft);
    caller_take_turn();
    struct live_session *session =
        live_session_peek(&turn->site->sessions, turn->session_id, turn->q->now_s);
    if (!channel->failed && session != NULL) {
        json_decref(session->source_draft);
        session->source_draft = json_incref(draft);
    }
    caller_leave_turn();
}

static void
receive_answer(struct channel *channel, struct turn *turn)
{
    for (;;) {
        enum reply kind = REPLY_ANSWER;
        channel->sending = false;
        pass(channel, &kind, sizeof kind);
        if (kind == REPLY_ANSWER) {
            break;
        }
        (kind == REPLY_PATIENT ? count_patient : keep_draft)(channel, turn);
    }

    struct live_answer answer = {0};
    pass(channel, &answer, sizeof answer);
    answer.body = pass_bytes(channel, &(struct view){0});
    if (channel->failed) {
        free(answer.body);
        return;
    }

    if (answer.cookie[0] == '\0') {
        /* Keep the parent's cookie: this request may have begun the session of a proxy's user.
         */
        memcpy(answer.cookie, turn->a->cookie, sizeof answer.cookie);
    }

    *turn->a = answer;
    turn->a->type = turn->a->file_type;
}

static pid_t
start_child(const char *const *argv, struct channel *channel)
{
    const struct timeval deadline = {.tv_sec = DEADLINE_S};
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return -1;
    }
    channel->fd = ends[0];
    (void)setsockopt(channel->fd, SOL_SOCKET, SO_RCVTIMEO, &deadline, sizeof deadline);
    (void)setsockopt(channel->fd, SOL_SOCKET, SO_SNDTIMEO, &deadline, sizeof deadline);
    const pid_t pid = process_start(&(struct process){
        argv, .is_huren = true, .in = ends[1], .err = STDERR_FILENO, .expendable = true});
    (void)close(ends[1]);
    return pid;
}

bool
back_office_ask(const char *home, struct turn *turn)
{
    const char *const argv[] = {"huren",
                                "--home",
                                home,
                                "--lang",
                                turn->site->options.english ? "en" : "zh",
                                "console",
                                BACK_OFFICE_OPTION,
                                NULL};
    struct handed_request request = {turn->site->options, *turn->q, .token = turn->token};
    struct channel channel = {.fd = -1, .sending = true};
    if (turn->session != NULL) {
        request.session = *turn->session;
        memset(request.session.views, 0, sizeof request.session.views);
        json_incref(request.session.source_draft);
    }

    caller_leave_turn();
    const pid_t pid = start_child(argv, &channel);
    (void)pass_version(&channel);
    pass_request(&channel, &request);
    receive_answer(&channel, turn);
    if (channel.failed && pid > 0) {
        (void)kill(-pid, SIGKILL); /* Also kill the child's decoders and database drivers. */
        (void)kill(pid, SIGKILL);
    }

    (void)close(channel.fd);
    const int status = process_wait(pid);
    caller_take_turn();
    json_decref(request.session.source_draft);
    if (channel.failed) {
        const bool english = words_english();
        (void)words_speak(turn->site->options.english);
        fprintf(stderr,
                channel.late
                    ? _("the process that answers %s missed its deadline (status %d)\n")
                    : _("the process that answers %s failed (status %d)\n"),
                turn->route == NULL ? "POST" : turn->route->path, status);
        (void)words_speak(english);
    }
    return !channel.failed;
}

/* ---- the child process ---- */

static struct channel parent;

static void
begin_reply(enum reply kind)
{
    parent.sending = true;
    pass(&parent, &kind, sizeof kind);
}

static unsigned
ask_for_patient(const char *patient)
{
    unsigned retry_s = 1; /* If the parent does not reply, access to the patient is refused. */
    begin_reply(REPLY_PATIENT);
    free(pass_text(&parent, &patient));
    parent.sending = false;
    pass(&parent, &retry_s, sizeof retry_s);
    return retry_s;
}

static void
answer_request(struct site *site, struct handed_request *request)
{
    struct live_answer answer = {.status = 200, .type = ""};
    json_auto_t *before = json_incref(request->session.source_draft);
    json_t *draft =
        site_answer_handed(site, &request->live, &request->token, &request->session, &answer);
    if (draft != before) {
        begin_reply(REPLY_DRAFT);
        pass_draft(&parent, &draft);
    }

    assert(answer.file == 0 && answer.stream == NULL && answer.allow == NULL &&
           answer.warning == NULL);
    snprintf(answer.file_type, sizeof answer.file_type, "%s",
             answer.body == NULL ? "" : answer.type);
    begin_reply(REPLY_ANSWER);
    pass(&parent, &answer, sizeof answer);
    free(pass_bytes(&parent, &(struct view){(const uint8_t *)answer.body, answer.size}));
    free(answer.body);
}

/* Such a form's revision is compared before the service takes its lock (tokens_outdated), so
 * the two requests of a double click must not run side by side. */
static bool
may_change_tokens(const struct live_request *request)
{
    return request->post && text_is_any(text_view(request->path), "/tokens|/sources/act") &&
           !live_form_part(request->type, request->body, "file", &(struct view){0});
}

static void
do_nothing(void)
{
}

int
back_office_answer(struct cli *cli, struct site_options options)
{
    static struct caller_turns only_daemon = {do_nothing, do_nothing, .hurried = true};
    struct handed_request request = {0};
    (void)setpgid(0, 0);
    (void)!nice(NICENESS);
    parent.fd = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, PROCESS_FIRST_FILE);
    (void)dup2(file_open_nothing(), STDIN_FILENO);
    if (!pass_version(&parent)) {
        return cli_error(cli, CLI_TROUBLE,
                         "the program has been replaced: restart the service");
    }

    pass_request(&parent, &request);
    options.institution = request.settings.institution;
    options.url = request.settings.url;
    options.public_url = request.settings.public_url;
    options.return_url = request.settings.return_url;
    options.proxied = request.settings.proxied;
    options.framed = request.settings.framed;
    options.english = request.settings.english;
    options.count_patient = ask_for_patient;
    only_daemon.network = options.network = request.settings.network;
    caller_take_turns(&only_daemon);
    if (parent.failed) {
        return cli_error(cli, CLI_TROUBLE, "%s", status_text(STATUS_UNAVAILABLE));
    }

    if (may_change_tokens(&request.live)) {
        (void)!lock_or_say(cli, "forms of tokens"); /* The process holds it until it ends. */
    }

    (void)packs_tables(cli);
    struct site *site = site_open(&options);
    answer_request(site, &request);
    site_close(site);
    return CLI_YES;
}
