#include "node/app/web/operator/operator.h"

#include "proto/base.h"

enum { CODE_CHARS = 200, CLOCK_S = 60 };

/* Begin a cell; narrow screens show its name in front. */
static void
put_cell(struct page *p, const char *name)
{
    page_html(p, "<td data-name=\"%s\">", name);
}

static void
put_state(struct page *p, const json_t *m)
{
    const char *heard = json_text(m, "heard");
    put_cell(p, _("Connection"));
    if (json_flag(m, "left")) {
        page_html(p, "%s", _("has left the network"));
    } else if (json_flag(m, "connected")) {
        page_html(p, "<b class=ok>%s</b>", _("connected"));
    } else if (json_flag(m, "by_drive") && heard[0] != '\0') {
        page_html(p, "<b class=%s>%s</b> ", json_flag(m, "late") ? "open" : "ok",
                  _("by USB drive, up to"));
        html_time(p, heard);
    } else if (heard[0] == '\0') {
        page_html(p, "<b class=no>%s</b>", _("no contact yet"));
    } else {
        page_html(p, "<b class=%s>%s</b> %s", json_flag(m, "fails") ? "no" : "open",
                  json_flag(m, "fails") ? _("cannot be reached") : _("not connected"),
                  _("last contact "));
        html_time(p, heard);
    }
}

static void
put_member(struct page *p, const struct turn *t, const char *network, const json_t *m)
{
    long long clock_s = json_number(m, "clock_s"), missing = json_number(m, "missing");
    page_html(p, "<tr><th scope=row>%s <small>%s %s</small></th>", json_text(m, "name"),
              json_text(m, "institution"), json_text(m, "telephone"));
    put_state(p, m);
    put_cell(p, _("Entries received"));
    if (json_text(m, "covered")[0] != '\0') {
        page_html(p, "%s ", _("index only, up to"));
        html_time(p, json_text(m, "covered"));
    } else {
        page_html(p, "%lld", json_number(m, "entries"));
    }
    if (missing > 0) {
        page_html(p, " <b class=open>");
        page_html(p, _("%lld missing"), missing);
        page_html(p, "</b>");
    }
    put_cell(p, _("Signed our logs"));
    if (!json_flag(m, "witness")) {
        page_html(p, "%s", _("not a witness"));
    } else if (json_text(m, "cosigned")[0] == '\0') {
        page_html(p, "<b class=open>%s</b>", _("not yet"));
    } else {
        html_time(p, json_text(m, "cosigned"));
    }
    put_cell(p, _("Clock"));
    if (!json_is_integer(json_object_get(m, "clock_s"))) {
        page_html(p, "%s", _("not measured"));
    } else if (clock_s <= CLOCK_S && clock_s >= -CLOCK_S) {
        page_html(p, "%s", _("accurate"));
    } else {
        page_html(p, "<b class=no>");
        page_put(p, _("%+lld s"), clock_s);
        page_html(p, "</b>");
    }
    page_html(p, "</td><td>");
    const bool may_act = live_session_has(t->session, LIVE_OPERATOR) && !json_flag(m, "left");
    if (may_act && json_flag(m, "by_drive")) {
        page_html(p, "<a class=\"btn small\" href=/drive>%s</a>", _("USB exchange"));
    } else if (may_act) {
        html_form(p, t->session, "/network");
        page_html(p,
                  "<input type=hidden name=network value=\"%s\"><input type=hidden name=member "
                  "value=\"%s\"><button>%s</button></form>",
                  network, json_text(m, "institution"), _("Test the connection"));
    }
}

static void
put_network(struct page *p, const struct turn *t, const json_t *n)
{
    const json_t *members = json_object_get(n, "members");
    const char *name = json_text(n, "network");
    page_html(p, "<h2>%s</h2>", name);
    if (json_array_size(members) == 0) {
        page_html(p, "<p class=note>%s</p>", _("This node has no list of other members yet."));
        return;
    }
    page_html(p,
              "<table class=\"card stacked\"><thead><tr><th scope=col>%s<th scope=col>%s<th "
              "scope=col>%s<th "
              "scope=col>%s<th scope=col>%s<th scope=col>%s</tr></thead><tbody>",
              _("Member"), _("Connection"), _("Entries received"), _("Signed our logs"),
              _("Clock"), _("Test"));
    JSON_EACH (m, members) {
        put_member(p, t, name, m);
    }
    page_html(p, "</tbody></table><p class=s>%s</p>",
              _("A witness is a member whose node also signs our log of results, so that "
                "nobody can change it unnoticed."));
}

void
network_put(struct turn *t, struct page *p, const json_t *list, const char *why)
{
    (void)why;
    JSON_EACH (n, json_object_get(json_array_get(list, 0), "networks")) {
        put_network(p, t, n);
    }
}

static const char *
step_title(const char *step)
{
    return strcmp(step, "name") == 0        ? _("Name")
           : strcmp(step, "port") == 0      ? _("Port")
           : strcmp(step, "handshake") == 0 ? _("Handshake")
           : strcmp(step, "key") == 0       ? _("Key")
                                            : _("Charter");
}

void
network_post(struct turn *t)
{
    struct page p = {0};
    char member[CODE_CHARS], network[CODE_CHARS], *why;
    turn_field(t, "member", member, sizeof member);
    turn_field(t, "network", network, sizeof network);
    json_auto_t *list =
        turn_rows(TURN_SERVICE(t, SITE_OBJECTS, ping_member(t->cli, network, member)), &why);
    turn_begin(t, &p, _("Test the connection"));
    page_html(&p, "<h2>%s</h2><ol class=steps>", member);
    JSON_EACH (o, list) {
        bool ok = json_flag(o, "ok");
        page_html(&p, "<li><b class=%s>%s: %s</b> %s", ok ? "ok" : "no",
                  step_title(json_text(o, "step")), ok ? _("in order") : _("BROKEN"),
                  json_text(o, "text"));
    }
    page_html(&p, "</ol>");
    html_why(&p, why);
    page_html(&p, "<p><a href=/network>%s</a></p>", _("Back"));
    turn_page(t, &p);
    free(why);
}
