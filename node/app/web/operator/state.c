#include "node/app/web/operator/operator.h"

#include "proto/base.h"

static void
begin_row(struct page *page, const char *title)
{
    page_html(page, "<tr><th scope=row>%s</th><td>", title);
}

/* Write whether the publication log is being signed, which means that new results are
 * published. */
static void
put_signing(struct page *page, const json_t *network)
{
    const json_t *pub = json_object_get(json_object_get(network, "signing"), "pub");
    bool open = json_says(pub, "state", "open");
    begin_row(page, _("New results"));
    page_html(page, "<b class=%s>%s</b> ", open ? "ok" : "no",
              open ? _("are published") : _("are not published yet: "));
    if (!open) {
        page_html(page, "%s", _(json_text(pub, "text")));
    }
}

static void
put_members(struct page *page, const json_t *network)
{
    const json_t *members = json_object_get(network, "members");
    size_t connected = 0, all = 0, by_drive = 0;
    JSON_EACH (member, members) {
        all += !json_flag(member, "left");
        connected += !json_flag(member, "left") && json_flag(member, "connected");
        by_drive += !json_flag(member, "left") && json_flag(member, "by_drive");
    }
    begin_row(page, _("Other members"));
    if (by_drive == 0 || by_drive < all) {
        page_html(page, _("%zu of %zu connected"), connected, all - by_drive);
    }
    if (by_drive > 0) {
        page_html(page, _("<p>%zu by USB drive</p>"), by_drive);
    }
}

/* Write the earliest expiry date among the charter's documents. */
static void
put_charter(struct page *page, const json_t *network)
{
    json_t *documents = json_object_get(network, "charter"), *one;
    const char *kind;
    char day[11];
    long long first = 0;
    json_object_foreach(documents, kind, one)
    {
        long long until = json_number(one, "stale_after");
        first = until > 0 && (first == 0 || until < first) ? until : first;
    }

    begin_row(page, _("Charter"));
    if (first > 0) {
        charter_date(first, day);
        page_html(page, _("valid until %s"), day);
    } else {
        page_html(page, "%s", _("not yet"));
    }
}

static void
put_state(struct page *page, const json_t *status)
{
    const json_t *networks = json_object_get(status, "networks"),
                 *space = json_object_get(status, "space");
    page_html(page, "<table class=\"card stacked\"><tbody>");
    JSON_EACH (network, networks) {
        begin_row(page, _("Network"));
        page_html(page, "%s", json_text(network, "network"));
        put_signing(page, network);
        put_members(page, network);
        put_charter(page, network);
    }

    begin_row(page, _("Results of laboratory systems"));
    if (json_has_text(json_object_get(status, "listen"), "mllp")) {
        page_html(page, "%s%s", _("are received at "),
                  json_text(json_object_get(status, "listen"), "mllp"));
    } else {
        page_html(page, "%s", _("come from connected sources or imported files"));
    }

    begin_row(page, _("Storage"));
    page_html(page, _("%lld %% used"), json_number(space, "used_percent"));
    page_html(page, "</tbody></table>");
}

void
state_put(struct turn *turn, struct page *page, const json_t *list, const char *why)
{
    struct site_reply reply = TURN_SERVICE(turn, SITE_TEXT, status_report(turn->cli));
    (void)why;
    if (json_array_size(list) > 0) {
        put_state(page, json_array_get(list, 0));
    }
    page_html(page, "<details><summary>%s</summary><pre>%s%s</pre></details>",
              _("Full status, for engineers"), reply.text, reply.why);
    site_reply_free(&reply);
}
