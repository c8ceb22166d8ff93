#include "node/app/web/health.h"

#include "proto/base.h"

#include "node/app/web/metrics.h"
#include "proto/page.h"

static const char plain[] = "text/plain; charset=utf-8";

/* ---- /readyz ---- */

/* Write one line for each reason why this node is not ready. */
static void
put_reasons(struct page *page, const json_t *status)
{
    const json_t *networks = json_object_get(status, "networks"),
                 *listen = json_object_get(status, "listen");
    if (json_flag(json_object_get(status, "space"), "publishing_stops")) {
        page_put(page, "space: nothing can be published\n");
    }

    JSON_EACH (failed, json_object_get(listen, "failed")) {
        page_put(page, "address: nothing listens for %s\n", json_string_value(failed));
    }

    JSON_EACH (network, networks) {
        const char *name = json_string_value(json_object_get(network, "network"));
        if (json_flag(network, "departed")) {
            continue;
        }
        if (!json_flag(network, "member")) {
            page_put(page, "%s: this institution is no member\n", name);
            continue;
        }
        if (!metrics_signs(network, "pub") || !metrics_signs(network, "exch")) {
            page_put(page, "%s: not signing\n", name);
        }
        if (metrics_connected(network) == 0 && !json_flag(listen, "sticks") &&
            json_array_size(json_object_get(network, "members")) > 0) {
            page_put(page, "%s: no other member is connected\n", name);
        }
    }
}

/* ---- the answer ---- */

static void
give(struct turn *turn, unsigned status, const char *type, struct page *page)
{
    turn->a->status = status;
    turn_body(turn, type, page_take(page));
}

static void
give_metrics(struct turn *turn, const json_t *status, struct page *page)
{
    const bool openmetrics = strstr(turn->q->accept, "application/openmetrics-text") != NULL;
    json_auto_t *rows = turn_rows(turn_call(turn, "counters", json_object()), NULL);
    json_t *counters = json_array_get(rows, 0);
    if (counters == NULL) {
        page_put(page, "the node does not answer\n");
    } else {
        if (turn->site->options.longest_hold != NULL) {
            json_object_set_new(counters, "longest_hold", turn->site->options.longest_hold());
        }
        metrics_put(page, status, counters, openmetrics, turn->q->now_s);
        give(turn, 200,
             openmetrics ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                         : "text/plain; version=0.0.4; charset=utf-8",
             page);
    }
}

void
health_answer(struct turn *turn)
{
    struct page page = {.size = 0};
    (void)words_speak(true);
    if (!turn->q->near && turn->token.role == LIVE_NOBODY) {
        page_put(&page, "ask from this machine, or show a token (huren token new)\n");
        give(turn, 403, plain, &page);
        return;
    }

    const bool any_answer = strcmp(turn->q->path, "/healthz") == 0;
    struct site_reply reply =
        turn_call(turn, any_answer ? "counters" : "status", json_object());
    const json_t *status = json_array_get(reply.answers, 0);
    const bool alive = reply.code == 0 && (any_answer || json_flag(status, "running"));
    if (!alive) {
        page_put(&page, "the node does not answer\n");
    } else if (strcmp(turn->q->path, "/metrics") == 0) {
        give_metrics(turn, status, &page);
    } else if (strcmp(turn->q->path, "/readyz") == 0) {
        put_reasons(&page, status);
    }

    if (turn->a->body == NULL) {
        const bool good = alive && page.size == 0;
        if (good) {
            page_put(&page, "ok\n");
        }
        give(turn, good ? 200 : 503, plain, &page);
    }
    site_reply_free(&reply);
}
