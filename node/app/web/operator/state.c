#include "node/app/web/operator/operator.h"

#include "proto/base.h"

/* Write whether the publication log is being signed, which means that new results are
 * published. */
static void
put_signing(struct page *page, const json_t *network)
{
    const json_t *pub = json_object_get(json_object_get(network, "signing"), "pub");
    if (json_says(pub, "state", "open")) {
        page_html(page, "<li><b class=ok>%s</b>", _("New results are published"));
        return;
    }
    page_html(page, "<li><b class=no>%s</b>%s", _("New results are not published yet: "),
              _(json_text(pub, "text")));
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

    if (by_drive == 0 || by_drive < all) {
        page_html(page, _("<li>Other members: %zu of %zu connected"), connected,
                  all - by_drive);
    }
    if (by_drive > 0) {
        page_html(page, _("<li>Members by USB drive: %zu"), by_drive);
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

    if (first > 0) {
        charter_date(first, day);
        page_html(page, _("<li>Charter valid until %s"), day);
    } else {
        page_html(page, "<li>%s", _("No charter yet"));
    }
}

/* Write a row for each network.  The last row ends with what concerns the whole node. */
static void
put_strip(struct page *page, const json_t *status)
{
    const char *mllp = json_text(json_object_get(status, "listen"), "mllp");
    if (status == NULL) {
        return;
    }

    page_html(page, "<section class=\"card strip\" aria-label=\"%s\"><ul>", _("Status"));
    JSON_EACH (network, json_object_get(status, "networks")) {
        page_html(page, network_at > 0 ? "</ul><ul>" : "");
        page_html(page, "<li>%s", json_text(network, "network"));
        put_signing(page, network);
        put_members(page, network);
        put_charter(page, network);
    }

    if (mllp[0] != '\0') {
        page_html(page, _("<li>Laboratory systems send to %s"), mllp);
    }
    page_html(page, _("<li>Storage: %lld %% used"),
              json_number(json_object_get(status, "space"), "used_percent"));
    page_html(page, "</ul></section>");
}

void
state_put_strip(struct turn *turn, struct page *page)
{
    char *why = NULL;
    json_auto_t *list = turn_list(turn, "status", json_object(), &why);
    html_why(page, why);
    put_strip(page, json_array_get(list, 0));
    free(why);
}

void
state_put(struct turn *turn, struct page *page, const json_t *list, const char *why)
{
    struct site_reply reply = TURN_SERVICE(turn, SITE_TEXT, status_report(turn->cli));
    (void)why;
    put_strip(page, json_array_get(list, 0));
    page_html(page, "<pre>%s%s</pre>", reply.text, reply.why);
    site_reply_free(&reply);
}
