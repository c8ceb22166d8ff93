/* serve/cli/console.c: huren console answers browsers and the hospital's system.
 *
 * It is a process of its own, which `huren serve` starts, so that nothing that a browser sends
 * reaches the process with the keys.  Requests are answered on several threads.  They
 * share the sessions, the language and the cached rule packs, so a request holds the lock
 * `turn` except while it waits for the daemon, for images or for the back office. */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "node/app/serve/cli/answer.h"
#include "node/app/serve/cli/back_office.h"
#include "node/app/web/departments.h"
#include "node/app/web/order_names.h"
#include "node/app/web/server.h"
#include "node/app/web/site.h"
#include "node/app/web/standards/jwt.h"
#include "node/core/commands/caller.h"
#include "node/core/commands/listener.h"
#include "node/core/events/log_io.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/home/pages_root_io.h"
#include "node/core/net/stall_io.h"
#include "node/core/tokens/account_io.h"
#include "node/core/tokens/token_io.h"
#include "node/results/import/cli/orders.h"
#include "node/results/rules/cli/packs.h"
#include "proto/memory.h"
#include "proto/words.h"

cli_run cmd_console;

struct console {
    const char *home;
    struct site *site;
    int64_t items_read_s;
    struct live_tokens tokens; /* as the file had them last, and one for each of `clients` */
    json_t *token_clients;     /* the version of `clients` that `tokens` has */
    struct file_seen tokens_seen;
    const char *clients_path; /* the keys of systems that sign their own tokens; "": none */
    json_t *clients;          /* as the file had them last */
    struct file_seen clients_seen;
    json_t *departments; /* as departments.csv had them last; NULL: none */
    struct file_seen departments_seen;
    char root[CERTIFICATE_PEM_CHARS]; /* what the sign-in page offers */
    unsigned running;                 /* questions and services in progress */
};

static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER;
static thread_local bool english; /* of the request that this thread answers */

/* ---- turns ---- */

static struct stall holds;

static void
lock_turn(void)
{
    pthread_mutex_lock(&turn);
    stall_begin(&holds);
}

static void
unlock_turn(void)
{
    stall_end(&holds);
    pthread_mutex_unlock(&turn);
}

static json_t *
longest_hold(void)
{
    return stall_json(&holds);
}

static void
leave(void)
{
    english = words_english();
    unlock_turn();
}

static void
enter(void)
{
    lock_turn();
    (void)words_speak(english);
}

/* ---- answering ---- */

/* One who is answered, and where the words for him go. */
struct asker {
    struct cli cli;
    FILE *out, *err;
    size_t err_size;
};

/* Begin an answer: *out and *err get its words, also after a failure, and are the caller's. */
static bool
begin(struct console *c, struct asker *who, char **out, size_t *size, char **err)
{
    *out = *err = NULL;
    *size = 0;
    if (caller_is_stuck() && c->running > 0) { /* one tries; the others shall not block all */
        *err = xstrdup(_("This node does not answer now. Try again in a minute."));
        return false;
    }
    who->cli.home = c->home;
    who->cli.bare = true;
    if (who->cli.token != NULL) {
        memcpy(who->cli.member, who->cli.token->member, sizeof who->cli.member);
    }
    who->out = open_memstream(out, size);
    who->err = open_memstream(err, &who->err_size);
    if (who->out != NULL && who->err != NULL && cli_open(&who->cli, who->out, who->err)) {
        c->running++;
        return true;
    }
    (void)(who->out == NULL ? 0 : fclose(who->out));
    (void)(who->err == NULL ? 0 : fclose(who->err));
    return false;
}

static int
end(struct console *c, struct asker *who, int code)
{
    c->running--;
    code = cli_close(&who->cli, code);
    (void)fclose(who->out);
    (void)fclose(who->err);
    return code;
}

static int
ask(void *ctx, const struct live_token *token, const struct ask *a, const json_t *question,
    bool text, struct site_reply *reply)
{
    struct asker who = {.cli = {.json = true, .command = a->name, .token = token}};
    reply->answers = who.cli.answers = text ? NULL : json_array();
    who.cli.typed = text ? NULL : &reply->typed;
    if (!begin(ctx, &who, &reply->text, &reply->size, &reply->why)) {
        reply->is_unanswered = true;
        return CLI_TROUBLE;
    }

    const unsigned unanswered_before = caller_unanswered_calls();
    const int code = answer(&who.cli, a, question);
    reply->is_unanswered = caller_unanswered_calls() != unanswered_before;
    return end(ctx, &who, code);
}

static void
log_line(void *ctx, const char *line)
{
    (void)ctx;
    fprintf(stderr, "%s\n", line);
}

/* A slow disk or syslog must not hold up the look-ups. */
static void
record(void *ctx, const struct event *e)
{
    const struct console *c = ctx;
    leave();
    events_record(c->home, e);
    enter();
}

static enum status
search_events(void *ctx, struct event_search *search)
{
    const struct console *c = ctx;
    return events_search(c->home, search);
}

static const char *
root(void *ctx)
{
    const struct console *c = ctx;
    return c->root;
}

#define SERVICE_ADDRESS(name) name,
static const struct services services = {SERVICES(SERVICE_ADDRESS)};

/* The context of one service, and the buffers that it reports to. */
struct work {
    struct asker who; /* first, so that its struct cli leads back here */
    struct site_reply reply;
};

static struct cli *
work_begin(void *ctx, const struct live_token *token, enum site_form form)
{
    struct work *w = xcalloc(1, sizeof *w);
    w->who.cli =
        (struct cli){.json = form == SITE_OBJECTS, .command = "console", .token = token};
    w->reply.answers = w->who.cli.answers = form == SITE_OBJECTS ? json_array() : NULL;
    if (begin(ctx, &w->who, &w->reply.text, &w->reply.size, &w->reply.why)) {
        return &w->who.cli;
    }
    site_reply_free(&w->reply);
    free(w);
    return NULL;
}

static struct site_reply
work_end(void *ctx, struct cli *cli, int code)
{
    struct work *w = (struct work *)cli;
    if (w == NULL) {
        return (struct site_reply){
            .code = CLI_TROUBLE,
            .why = xstrdup(_("This node does not answer now. Try again in a minute."))};
    }
    w->reply.code = end(ctx, &w->who, code);
    struct site_reply reply = w->reply;
    free(w);
    return reply;
}

/* The systems that sign their own tokens, as the file has them now.  NULL: it cannot be read,
 * and `error` says why. */
static json_t *
read_clients(const char *path, char error[FILE_ERROR_CHARS])
{
    enum { CLIENTS_BYTES_MAX = 1024 * 1024 };
    uint8_t *bytes = NULL;
    size_t count = 0;
    const char *issuer;
    json_error_t wrong = {.line = 1};
    if (path[0] == '\0') {
        return json_object();
    }
    if (file_read(path, CLIENTS_BYTES_MAX, &bytes, &count, error) != STATUS_OK) {
        return NULL;
    }
    json_t *o = json_loadb((const char *)bytes, count, JSON_REJECT_DUPLICATES, &wrong);
    free(bytes);
    if (!jwt_clients_check(o, &issuer)) {
        snprintf(
            error, FILE_ERROR_CHARS,
            o == NULL
                ? _("%.300s:%d: this is no JSON")
                : _("%.300s:%d: the file must give each system's public keys as a JWK set, "
                    "with at least one key for ES384 (P-384) or RS384 (RSA of 2048 bits)"),
            path, wrong.line);
        json_decref(o);
        o = NULL;
    }
    return o;
}

static const json_t *
clients(void *ctx)
{
    struct console *c = ctx;
    char error[FILE_ERROR_CHARS];
    if (c->clients_path[0] != '\0' &&
        (file_changed(c->clients_path, &c->clients_seen) || c->clients == NULL)) {
        json_decref(c->clients);
        c->clients = read_clients(c->clients_path, error);
        if (c->clients == NULL) {
            fprintf(stderr, "%s\n", error);
        }
    }
    return c->clients;
}

/* Tell of callers that were refused, but not of each: anybody can call.  "(+N)" counts the
 * refusals since the previous line. */
static void
tell(void *ctx, const char *line)
{
    enum { PAUSE_S = 2 };
    static time_t last;
    static unsigned skipped;
    time_t now = time(NULL);
    (void)ctx;
    if (now - last >= PAUSE_S || now < last) {
        fprintf(stderr, skipped == 0 ? "%s\n" : "%s (+%u)\n", line, skipped);
        last = now;
        skipped = 0;
    } else {
        skipped++;
    }
}

/* The tokens as the file has them now, so that a revoked one ends at once. */
static const struct live_tokens *
tokens(void *ctx)
{
    struct console *c = ctx;
    char error[FILE_ERROR_CHARS], path[HOME_IO_PATH_CHARS];
    json_t *now = (json_t *)(uintptr_t)clients(c);
    if (home_io_path(c->home, "tokens", path) == STATUS_OK &&
        !file_changed(path, &c->tokens_seen) && now == c->token_clients) {
        return &c->tokens;
    }
    json_decref(c->token_clients);
    c->token_clients = json_incref(now);
    if (!tokens_load(c->home, &c->tokens, error)) {
        fprintf(stderr, "%s\n", error);
        c->tokens_seen = (struct file_seen){0}; /* The next request tries again. */
        c->tokens.lacks_tokens = true;
    }
    c->tokens.lacks_clients = now == NULL && c->clients_path[0] != '\0';
    for (void *at = json_object_iter(now); at != NULL; at = json_object_iter_next(now, at)) {
        struct live_token client;
        live_token_of_client(json_object_iter_key(at), &client);
        live_tokens_add(&c->tokens, &client);
    }
    return &c->tokens;
}

static const struct accounts *
accounts(void *ctx)
{
    const struct console *c = ctx;
    return accounts_current(c->home);
}

static void
unlocked(void *ctx, void (*work)(const char *home, void *arg), void *arg)
{
    const struct console *c = ctx;
    leave();
    work(c->home, arg);
    enter();
}

/* The department map as the file has it now.  Codes that it maps leave the to-do list. */
static const json_t *
departments(void *ctx)
{
    struct console *c = ctx;
    char error[FILE_ERROR_CHARS], path[HOME_IO_PATH_CHARS];
    uint8_t *bytes;
    size_t count;
    if (home_io_path(c->home, "departments.csv", path) != STATUS_OK ||
        !file_changed(path, &c->departments_seen)) {
        return c->departments;
    }
    json_decref(c->departments);
    enum status st = file_read(path, DEPARTMENTS_BYTES_MAX, &bytes, &count, error);
    c->departments =
        st == STATUS_OK ? departments_read((struct view){bytes, count}, error) : NULL;
    free(bytes);
    if (c->departments == NULL && st != STATUS_NOT_FOUND) {
        fprintf(stderr, "%s\n", error);
    }
    if (c->site == NULL) { /* The back office has no to-do list. */
        return c->departments;
    }
    struct usage *u = site_usage(c->site);
    for (size_t i = u->departments.count; i-- > 0;) {
        if (departments_find(c->departments, u->departments.at[i]) != NULL) {
            usage_remove_code(u, &u->departments, i);
        }
    }
    return c->departments;
}

static json_t *
demo(void *ctx)
{
    const struct console *c = ctx;
    char path[FILE_PATH_CHARS_MAX];
    snprintf(path, sizeof path, "%s/demo.json", c->home);
    return json_load_file(path, 0, NULL);
}

/* Save what has changed, without keeping requests waiting for the disk.  This runs every
 * second, but a long list is saved less often. */
static void
save_usage(struct console *c, bool last)
{
    enum { ROWS_PER_SECOND = 200 };
    static size_t waited_s;
    struct page copy = {0};
    static bool failed;
    char error[FILE_ERROR_CHARS];
    lock_turn();
    (void)departments(c);
    order_names_prune(c->site);
    struct usage *u = site_usage(c->site);
    bool rested = last || ++waited_s > u->token_count / ROWS_PER_SECOND;
    bool due = failed || (u->changed && rested);
    if (due) {
        waited_s = 0;
        usage_write(u, &copy);
        u->changed = false;
    }
    unlock_turn();
    char *text = page_take(&copy);
    bool fails = due && usage_save(c->home, text, error) != STATUS_OK;
    free(text);
    if (fails && !failed) {
        fprintf(stderr, "%s\n", error);
    }
    failed = fails;
}

/* The packs that decided what is shown were needed for the answer. */
static const struct policy_set *
policy(void *ctx)
{
    (void)ctx;
    return packs_kept();
}

/* Anybody may ask for the OpenAPI description, so the packs are read at most once a minute. */
static const struct policy_set *
all_packs(void *ctx)
{
    static struct policy_set *set;
    static time_t minute;
    const struct console *c = ctx;
    if (set == NULL || minute != time(NULL) / 60) {
        struct cli cli = {.home = c->home, .command = "console", .err = stderr};
        minute = time(NULL) / 60;
        policy_set_free(set);
        set = policy_home_load(&cli, &set) ? set : NULL;
    }
    return set;
}

static const struct ordered_book *
orders(void *ctx)
{
    const struct console *c = ctx;
    return orders_kept(&(struct cli){.home = c->home});
}

static void
answer_request(void *ctx, const struct live_request *q, struct live_answer *a)
{
    struct console *c = ctx;
    lock_turn();
    if (q->now_s != c->items_read_s) { /* a charter may have added items */
        c->items_read_s = q->now_s;
        (void)packs_tables(&(struct cli){.home = c->home});
    }
    site_answer(c->site, q, a);
    unlock_turn();
}

static void
admit_request(void *ctx, const struct live_request *q, struct live_answer *a)
{
    struct console *c = ctx;
    lock_turn();
    site_admit(c->site, q, a);
    unlock_turn();
}

/* ---- the process ---- */

/* Tell the daemon where browsers reach this node; `huren status` shows it. */
static void
tell_daemon(struct cli *cli, const char *url)
{
    (void)call_run_shown(cli, "listening", json_pack("{s:s}", "http", url), NULL, NULL);
}

/* No request may wait for a terminal, as the patient "-" would. */
static void
close_input(void)
{
    int fd = file_open_nothing();
    if (fd > STDIN_FILENO) {
        (void)dup2(fd, STDIN_FILENO);
        (void)close(fd);
    }
}

/* The public URL without slashes at its end.  False: there is none. */
static bool
public_url_of(const struct config *config, char out[LIVE_URL_CHARS])
{
    size_t count = strlen(config->public_url);
    while (count > 0 && config->public_url[count - 1] == '/') {
        count--;
    }
    snprintf(out, LIVE_URL_CHARS, "%.*s", (int)count, config->public_url);
    return count > 0;
}

static bool
hand_over(void *ctx, struct turn *t)
{
    const struct console *c = ctx;
    return back_office_ask(c->home, t);
}

static struct site_options
functions_of(struct console *c)
{
    return (struct site_options){.ctx = c,
                                 .policy = policy,
                                 .all_packs = all_packs,
                                 .orders = orders,
                                 .departments = departments,
                                 .demo = demo,
                                 .ask = ask,
                                 .services = &services,
                                 .begin = work_begin,
                                 .end = work_end,
                                 .tokens = tokens,
                                 .accounts = accounts,
                                 .unlocked = unlocked,
                                 .clients = clients,
                                 .log = log_line,
                                 .record = record,
                                 .search_events = search_events,
                                 .root = root,
                                 .tell = tell};
}

static void
open_site(struct cli *cli, struct console *c, const struct config *config, const char *url,
          const char *public_url)
{
    struct site_options options = functions_of(c);
    options.institution = config->name;
    options.network = config_main_network(config);
    options.url = url;
    options.public_url = public_url != NULL ? public_url : url;
    options.proxied = public_url != NULL;
    options.return_url = config->http_return;
    options.framed = config->http_frames[0] != '\0';
    options.english = words_english();
    options.began_s = (int64_t)time(NULL);
    options.hand_over = hand_over;
    options.longest_hold = longest_hold;
    c->site = site_open(&options);
    usage_load(c->home, site_usage(c->site));
    tell_daemon(cli, options.url);
    cli_print(cli, "%s\n", options.url);
    fflush(cli->out);
}

/* If the files are unusable, the earlier certificate stays, and the daemon raises the alarm. */
static void
follow_certificate(struct console *c, struct live_server *server, const char *base)
{
    const struct config *config = door_config();
    char certificate[FILE_PATH_CHARS_MAX], key[FILE_PATH_CHARS_MAX], error[LIVE_ERROR_CHARS];
    char offered[CERTIFICATE_PEM_CHARS] = "";
    if (config->http_certificate[0] != '\0' &&
        file_beside(base, config->http_certificate, certificate) &&
        file_beside(base, config->http_key, key)) {
        (void)!live_server_renew(server, certificate, key, error);
        (void)pages_root_offered(c->home, config->http_certificate, offered);
    }
    const bool is_ours =
        offered[0] != '\0' && certificate_kind(text_view(offered)) != CERTIFICATE_FOREIGN;
    lock_turn();
    snprintf(c->root, sizeof c->root, "%s", is_ours ? offered : "");
    unlock_turn();
}

static int
listen_and_answer(struct cli *cli, const struct config *config, const char *address)
{
    static struct console c;
    static char clients_path[FILE_PATH_CHARS_MAX];
    char certificate[FILE_PATH_CHARS_MAX], key[FILE_PATH_CHARS_MAX], base[FILE_PATH_CHARS_MAX];
    char error[LIVE_ERROR_CHARS], public_url[LIVE_URL_CHARS];
    struct live_server *server;
    bool tls = config->http_certificate[0] != '\0';
    bool proxied = public_url_of(config, public_url);
    clients_path[0] = '\0';
    snprintf(base, sizeof base, "%s/config.yaml", cli->home);
    if ((tls && (!file_beside(base, config->http_certificate, certificate) ||
                 !file_beside(base, config->http_key, key))) ||
        (config->http_clients[0] != '\0' &&
         !file_beside(base, config->http_clients, clients_path))) {
        return cli_error(cli, CLI_TROUBLE, "the name of the data directory is too long");
    }
    c.clients_path = clients_path;
    json_decref(c.clients); /* of the configuration before */
    c.clients = read_clients(clients_path, error);
    if (c.clients == NULL) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    close_input();
    c.home = cli->home;
    (void)packs_kept();        /* The first request does not wait for the catalog. */
    pthread_mutex_lock(&turn); /* until there is a site to answer */
    if (live_server_open(
            &(struct live_server_options){.address = address,
                                          .certificate = tls ? certificate : NULL,
                                          .key = tls ? key : NULL,
                                          .frames = config->http_frames,
                                          .origins = config->http_origins,
                                          .public_url = proxied ? public_url : NULL,
                                          .answer = answer_request,
                                          .admit = admit_request,
                                          .ctx = &c},
            &server, error) != STATUS_OK) {
        pthread_mutex_unlock(&turn);
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    open_site(cli, &c, config, live_server_url(server), proxied ? public_url : NULL);
    pthread_mutex_unlock(&turn);
    while (door_is_open()) {
        follow_certificate(&c, server, base);
        sleep(1);
        events_summarize(c.home, false);
        live_server_sweep(server);
        save_usage(&c, false);
    }
    live_server_close(server);
    events_summarize(c.home, true);
    save_usage(&c, true);
    site_close(c.site);
    return CLI_YES;
}

static const char *
address_of(const struct config *c)
{
    return c->http;
}

/* Who is signed in stays so unless these change. */
static bool
is_same(const struct config *a, const struct config *b)
{
    const char *const network = config_main_network(a), *const other = config_main_network(b);
    return strcmp(a->http, b->http) == 0 && strcmp(a->name, b->name) == 0 &&
           (a->http_certificate[0] == '\0') == (b->http_certificate[0] == '\0') &&
           strcmp(a->http_return, b->http_return) == 0 &&
           strcmp(a->http_frames, b->http_frames) == 0 &&
           strcmp(a->http_origins, b->http_origins) == 0 &&
           strcmp(a->public_url, b->public_url) == 0 &&
           strcmp(a->http_clients, b->http_clients) == 0 &&
           strcmp(network == NULL ? "" : network, other == NULL ? "" : other) == 0;
}

int
cmd_console(struct cli *cli, int argc, char **argv)
{
    static struct caller_turns turns = {leave, enter, .hurried = true};
    static const struct door door = {"--http",
                                     address_of,
                                     N_("config.yaml of this data directory names no address: "
                                        "add http: 127.0.0.1:8420, or give "
                                        "--http"),
                                     &turns,
                                     .is_same = is_same,
                                     .serve = listen_and_answer};
    if (argc == 2 && strcmp(argv[1], BACK_OFFICE_OPTION) == 0) {
        static struct console child = {.clients_path = ""};
        child.home = cli->home;
        return back_office_answer(cli, functions_of(&child));
    }
    return door_run(cli, &door, argc, argv);
}
