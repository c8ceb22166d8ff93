#include "node/live/health.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "node/live/todo.h"
#include "node/rules/page.h"
#include "proto/json/json_read.h"
#include "proto/words.h"

static const char plain[] = "text/plain; charset=utf-8";

static double
number(const json_t *o, const char *name)
{
    return json_number_value(json_object_get(o, name));
}

/* The state of one of our two logs: "open" while it is signed. */
static const char *
signing(const json_t *network, const char *log)
{
    const char *state = json_string_value(
        json_object_get(json_object_get(json_object_get(network, "signing"), log), "state"));
    return state == NULL ? "" : state;
}

static size_t
connected(const json_t *network)
{
    const json_t *members = json_object_get(network, "members");
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(members); i++) {
        count += json_flag(json_array_get(members, i), "connected");
    }
    return count;
}

/* ---- /readyz ---- */

/* Write why this node cannot do its whole work now, a line each. */
static void
put_reasons(struct page *p, const json_t *status)
{
    const json_t *networks = json_object_get(status, "networks"),
                 *listen = json_object_get(status, "listen"),
                 *failed = json_object_get(listen, "failed");
    if (json_flag(json_object_get(status, "space"), "publishing_stops")) {
        page_put(p, "space: nothing can be published\n");
    }
    for (size_t i = 0; i < json_array_size(failed); i++) {
        page_put(p, "address: nothing listens for %s\n",
                 json_string_value(json_array_get(failed, i)));
    }
    for (size_t i = 0; i < json_array_size(networks); i++) {
        const json_t *n = json_array_get(networks, i);
        const char *name = json_string_value(json_object_get(n, "network"));
        if (!json_flag(n, "member")) {
            page_put(p, "%s: this institution is no member\n", name);
            continue;
        }
        if (strcmp(signing(n, "pub"), "open") != 0 || strcmp(signing(n, "exch"), "open") != 0) {
            page_put(p, "%s: not signing\n", name);
        }
        if (connected(n) == 0 && !json_flag(listen, "sticks") &&
            json_array_size(json_object_get(n, "members")) > 0) {
            page_put(p, "%s: no other member is connected\n", name);
        }
    }
}

/* ---- /metrics ---- */

static void
put_head(struct page *p, const char *name, const char *help)
{
    page_put(p, "# HELP huren_%s %s\n# TYPE huren_%s gauge\n", name, help, name);
}

static void
put_one(struct page *p, const char *name, const char *help, double value)
{
    put_head(p, name, help);
    page_put(p, "huren_%s %.15g\n", name, value);
}

/* One figure of each network. */
static void
put_each(struct page *p, const json_t *networks, const char *name, const char *help,
         double (*value)(const json_t *network))
{
    put_head(p, name, help);
    for (size_t i = 0; i < json_array_size(networks); i++) {
        const json_t *n = json_array_get(networks, i);
        page_put(p, "huren_%s{network=\"%s\"} %.15g\n", name,
                 json_string_value(json_object_get(n, "network")), value(n));
    }
}

static double
signs_results(const json_t *n)
{
    return strcmp(signing(n, "pub"), "open") == 0;
}

static double
signs_exchanges(const json_t *n)
{
    return strcmp(signing(n, "exch"), "open") == 0;
}

static double
members(const json_t *n)
{
    return (double)json_array_size(json_object_get(n, "members"));
}

static double
members_connected(const json_t *n)
{
    return (double)connected(n);
}

static double
own_results(const json_t *n)
{
    const json_t *logs = json_object_get(n, "logs");
    const char *own = json_string_value(json_object_get(n, "pub"));
    for (size_t i = 0; own != NULL && i < json_array_size(logs); i++) {
        const json_t *log = json_array_get(logs, i);
        if (strcmp(json_string_value(json_object_get(log, "origin")), own) == 0) {
            return number(log, "size");
        }
    }
    return 0;
}

static double
recalls_open(const json_t *n)
{
    return number(json_object_get(n, "recalls"), "outstanding");
}

static void
put_todo(struct page *p, const json_t *todo)
{
    static const char *const levels[] = {"now", "soon", "watch"};
    put_head(p, "todo", "What needs a person, as huren todo lists it, by urgency.");
    for (size_t i = 0; i < sizeof levels / sizeof *levels; i++) {
        size_t count = 0;
        for (size_t k = 0; k < json_array_size(todo); k++) {
            const json_t *one = json_array_get(todo, k);
            count += strcmp(json_string_value(json_object_get(one, "level")), levels[i]) == 0;
        }
        page_put(p, "huren_todo{level=\"%s\"} %zu\n", levels[i], count);
    }
}

static void
put_metrics(struct page *p, const json_t *status, int64_t now_s)
{
    const json_t *networks = json_object_get(status, "networks"),
                 *space = json_object_get(status, "space");
    json_t *todo = todo_list(status, now_s);
    put_one(p, "running", "Is the daemon running?", json_flag(status, "running"));
    put_todo(p, todo);
    put_one(p, "store_used_bytes", "Bytes of the store in use.", number(space, "used_bytes"));
    put_one(p, "store_free_bytes", "Bytes that the store can still take.",
            number(space, "free_bytes"));
    put_one(p, "quarantine_records", "Records that could not be read and wait for somebody.",
            number(json_object_get(status, "quarantine"), "records"));
    put_each(p, networks, "signing_results", "Is the log of results signed now?",
             signs_results);
    put_each(p, networks, "signing_exchanges", "Is the exchange log signed now?",
             signs_exchanges);
    put_each(p, networks, "members", "Other members of the network.", members);
    put_each(p, networks, "members_connected", "Other members that are connected now.",
             members_connected);
    put_each(p, networks, "results_entries", "Entries of this hospital's log of results.",
             own_results);
    put_each(p, networks, "recalls_open",
             "Corrections of ours that others have not acknowledged.", recalls_open);
    page_put(p, "# EOF\n");
    json_decref(todo);
}

/* ---- the answer ---- */

bool
health_is(const char *path)
{
    return strcmp(path, "/healthz") == 0 || strcmp(path, "/readyz") == 0 ||
           strcmp(path, "/metrics") == 0;
}

static bool
may_ask(const struct turn *t)
{
    static const char bearer[] = "Bearer ";
    const struct site_options *o = &t->site->options;
    const char *shown = t->q->authorization;
    return t->q->near || (strncasecmp(shown, bearer, strlen(bearer)) == 0 &&
                          live_token_find(o->tokens(o->ctx), shown + strlen(bearer)) != NULL);
}

static void
give(struct turn *t, unsigned status, const char *type, struct page *p)
{
    char *text = NULL;
    t->a->status = status;
    turn_body(t, type, page_finish(p, &text) == STATUS_OK ? text : NULL);
}

void
health_answer(struct turn *t)
{
    struct page p = {.size = 0};
    json_t *answers = NULL, *question = json_object();
    char *why = NULL;
    (void)words_speak(true);
    if (!may_ask(t)) {
        page_put(&p, "ask from this machine, or show a token (huren token new)\n");
        give(t, 403, plain, &p);
        json_decref(question);
        return;
    }
    const bool asked = turn_ask(t, "status", question, &answers, &why) == 0;
    const json_t *status = json_array_get(answers, 0);
    const bool alive = asked && json_flag(status, "running");
    if (!alive) {
        page_put(&p, "the node does not answer\n");
    } else if (strcmp(t->q->path, "/metrics") == 0) {
        put_metrics(&p, status, t->q->now_s);
        give(t, 200, "application/openmetrics-text; version=1.0.0; charset=utf-8", &p);
    } else if (strcmp(t->q->path, "/readyz") == 0) {
        put_reasons(&p, status);
    }
    if (t->a->body == NULL) {
        const bool good = alive && p.size == 0;
        if (good) {
            page_put(&p, "ok\n");
        }
        give(t, good ? 200 : 503, plain, &p);
    }
    json_decref(answers);
    json_decref(question);
    free(why);
}
