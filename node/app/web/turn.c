#include "node/app/web/turn.h"

#include "node/app/web/advice.h"
#include "node/app/web/prefix.h"
#include "node/core/home/embedded.h"
#include "node/exchange/order/answer.h"
#include "proto/base.h"

/* ---- answers --------------------------------------------------------------------- */

static void
set_body(struct live_answer *a, const char *type, char *body, size_t size)
{
    free(a->body);
    a->type = type;
    a->body = body;
    a->size = body == NULL ? 0 : size;
    a->status = body == NULL ? 503 : a->status;
}

void
turn_body(struct turn *t, const char *type, char *body)
{
    set_body(t->a, type, body, body == NULL ? 0 : strlen(body));
}

void
turn_plain(struct turn *t, unsigned status, const char *text)
{
    t->a->status = status;
    turn_body(t, "text/plain; charset=utf-8", xstrdup(text));
}

void
turn_json(struct turn *t, const char *type, json_t *value)
{
    turn_body(t, type, json_dumps(value, JSON_COMPACT));
    json_decref(value);
}

void
turn_download(struct turn *t, const char *type, const char *name, void *bytes, size_t size)
{
    set_body(t->a, type, bytes, size);
    if (bytes != NULL) {
        live_attachment(name, t->a->disposition);
    }
}

void
turn_embedded(struct turn *t, const char *name, const char *type)
{
    enum { FRESH_S = 3600 };
    const struct embedded_file *f = embedded_find(name);
    turn_body(t, type, f == NULL ? NULL : xstrndup((const char *)f->data.bytes, f->data.count));
    t->a->fresh_s = FRESH_S;
}

void
turn_page(struct turn *t, struct page *p)
{
    html_end(p);
    turn_body(t, "text/html; charset=utf-8", page_take(p));
}

void
turn_begin(struct turn *t, struct page *p, const char *title)
{
    turn_frame(t, p, title, NULL);
    page_html(p, "<div class=sum><h1>%s</h1></div>", title);
}

void
turn_frame(struct turn *t, struct page *p, const char *title, const json_t *who)
{
    /* Another site may have chosen the path of a page that does not exist. */
    bool foreign = t->session != NULL && t->a->status == 404;
    html_begin(p, &(struct html_frame){.title = title,
                                       .institution = turn_institution(t),
                                       .s = t->session,
                                       .routes = t->site->routes,
                                       .path = t->path,
                                       .transient = t->q->post || foreign,
                                       .who = who,
                                       .now_s = t->q->now_s});
    /* These pages need the attributes `form` and `download`, or fetch(). */
    if (t->q->is_ie &&
        text_begins_any(text_view(t->path), "/today|/images|/govern/signer/") > 0) {
        page_html(p, "<p class=\"tell stop\" role=alert>%s</p>",
                  _("This page does not work in Internet Explorer. Open it in Chrome, Edge or "
                    "Firefox, or switch your browser to its fast mode."));
    }
}

void
turn_go(struct turn *t, const char *path)
{
    t->a->status = 303;
    snprintf(t->a->location, sizeof t->a->location, "%s%s",
             t->session == NULL ? "" : t->session->base, path);
}

void
turn_say(struct turn *t, unsigned status, const char *text)
{
    struct page p = {0};
    t->a->status = status;
    turn_begin(t, &p, _("Please note"));
    page_html(&p, "<p class=alert>%s</p><p><a href=\"%s%s\">%s</a></p>", text,
              t->session == NULL ? "" : t->session->base, t->back[0] == '\0' ? "/" : t->back,
              _("Back"));
    turn_page(t, &p);
}

void
turn_go_back(struct turn *t, struct site_reply r)
{
    if (r.code == 0) {
        turn_go(t, t->back);
    } else {
        turn_say(t, 422, turn_reason(advice_drop_commands(r.why)));
    }
    site_reply_free(&r);
}

void
turn_cookie(const struct turn *t, char name[TURN_COOKIE_CHARS])
{
    const char *port = strrchr(t->site->options.url, ':');
    port = port == NULL || port[1] == '/' ? "" : port + 1;
    snprintf(name, TURN_COOKIE_CHARS, "huren%.5s", port);
}

void
turn_set_cookie(struct turn *t, const char *name, const char *value, const char *path,
                const char *attributes)
{
    const char *url = t->site->options.public_url, *prefix = prefix_of(url);
    snprintf(t->a->cookie, sizeof t->a->cookie, "%s=%s; Path=%s%s; %s%s", name, value, prefix,
             prefix[0] == '\0' && path[0] == '\0' ? "/" : path, attributes,
             strncmp(url, "https:", 6) == 0 ? "; Secure" : "");
}

void
turn_remember(struct turn *t)
{
    char name[TURN_COOKIE_CHARS];
    turn_cookie(t, name);
    memcpy(t->session_id, t->session->id, sizeof t->session_id);
    turn_set_cookie(t, name, t->session->id, "", "HttpOnly; SameSite=Lax");
}

static const char *
long_field_words(void)
{
    return _("A field of this form is too long, so the form was not carried out. Use the "
             "browser's Back button, and shorten it.");
}

static bool
is_refused(const struct turn *t)
{
    return t->has_long_field != NULL && *t->has_long_field;
}

void
turn_take_form(struct turn *t, void (*answer)(struct turn *t))
{
    bool has_long_field = false;
    t->has_long_field = &has_long_field;
    answer(t);
    t->has_long_field = NULL;
    if (has_long_field) {
        t->a->location[0] = t->a->disposition[0] = '\0';
        turn_say(t, 413, long_field_words());
    }
}

/* Whether a field of a URL-encoded form is text, whatever its length. */
static bool
is_text_field(const struct turn *t, const char *name)
{
    char *text = xmalloc(t->q->body.count + 1);
    const bool is_text =
        live_form_value(t->q->body, name, 0, text, t->q->body.count + 1) != NULL;
    free(text);
    return is_text;
}

const char *
turn_field(const struct turn *t, const char *name, char *out, size_t cap)
{
    struct view part;
    bool is_long = false;
    out[0] = '\0';
    if (live_form_part(t->q->type, t->q->body, name, &part)) {
        const bool is_text =
            text_is_utf8(part, NULL) && memchr(part.bytes, '\0', part.count) == NULL;
        is_long = is_text && part.count >= cap;
        snprintf(out, cap, "%.*s", is_text && !is_long ? (int)part.count : 0,
                 (const char *)part.bytes);
    } else if (live_form_value(t->q->body, name, 0, out, cap) == NULL) {
        /* A value that is too long leaves its beginning in `out`. */
        is_long = out[0] != '\0' && is_text_field(t, name);
        out[0] = '\0';
    }

    if (is_long && t->has_long_field != NULL) {
        *t->has_long_field = true;
    }
    return out;
}

const char *
turn_row_field(const struct turn *t, const char *name, size_t row, char *out, size_t cap)
{
    char numbered[64];
    snprintf(numbered, sizeof numbered, "%s%zu", name, row);
    return turn_field(t, numbered, out, cap);
}

json_t *
turn_json_field(const struct turn *t, const char *name)
{
    char *text = xmalloc(t->q->body.count + 1);
    json_t *value =
        json_loads(turn_field(t, name, text, t->q->body.count + 1), JSON_DECODE_ANY, NULL);
    free(text);
    return value;
}

json_t *
turn_revision(const struct turn *t)
{
    return turn_json_field(t, "revision");
}

bool
turn_is_ticked(const struct turn *t, const char *name)
{
    char value[80];
    return turn_field(t, name, value, sizeof value)[0] != '\0';
}

bool
turn_file(const struct turn *t, const char *name, struct view *out)
{
    return live_form_part(t->q->type, t->q->body, name, out) && out->count > 0;
}

/* ---- questions, RPCs and services ----------------------------------------------------- */

/* Others may be answered while this request waits, so the session is looked for again. */
static int
come_back(struct turn *t, int code)
{
    t->a->failed |= code >= TURN_TROUBLE;
    if (t->session != NULL) {
        t->session = live_session_find(&t->site->sessions, t->session_id, t->q->now_s);
    }
    return code;
}

const char *
turn_reason(char *err)
{
    size_t count = err == NULL ? 0 : strlen(err);
    while (count > 0 && err[count - 1] == '\n') {
        err[--count] = '\0';
    }
    return count == 0 ? _("It could not be done.") : err;
}

struct site_reply
turn_ask(struct turn *t, const char *name, const json_t *question, json_t *internal)
{
    const struct site_options *o = &t->site->options;
    const struct ask *a = ask_find(name);
    struct site_reply r = {.code = TURN_TROUBLE};
    struct ask_wrong wrong = {.member = ""};
    if (is_refused(t)) {
        r.why = xstrdup(long_field_words());
    } else if (!ask_check(a, question, &wrong)) {
        r.why = xstrdup(wrong.text);
    } else if (!gate_question(t, a, question)) {
        r.why = xstrdup(gate_limit_text());
    } else if (internal == NULL ||
               json_object_update(internal, (json_t *)(uintptr_t)question) == 0) {
        int code =
            o->ask(o->ctx, &t->token, a, internal == NULL ? question : internal, false, &r);
        r.code = come_back(t, code);
        t->is_unanswered |= r.is_unanswered;
    }
    json_decref(internal);
    return r;
}

struct order_answer *
turn_answer(struct site_reply r, char **why)
{
    struct order_answer *answer = order_answer_hold(r.typed);
    *why = xstrdup(turn_reason(r.why));
    site_reply_free(&r);
    return answer;
}

json_t *
turn_list(struct turn *t, const char *name, json_t *question, char **why)
{
    json_t *list = turn_rows(turn_ask(t, name, question, NULL), why);
    json_decref(question);
    return list;
}

bool
turn_service_begin(struct turn *t, enum site_form form)
{
    const struct site_options *o = &t->site->options;
    t->cli = is_refused(t) ? NULL : o->begin(o->ctx, &t->token, form);
    return t->cli != NULL;
}

struct site_reply
turn_service_end(struct turn *t, int code)
{
    const struct site_options *o = &t->site->options;
    if (t->cli == NULL && is_refused(t)) {
        return (struct site_reply){.code = code, .why = xstrdup(long_field_words())};
    }

    struct site_reply r = o->end(o->ctx, t->cli, come_back(t, code));
    t->a->failed |= r.code != 0 && r.why != NULL && r.why[0] != '\0';
    t->cli = NULL;
    return r;
}

struct site_reply
turn_call(struct turn *t, const char *name, json_t *args)
{
    struct site_reply r = TURN_SERVICE(t, SITE_OBJECTS, service_rpc(t->cli, name, args));
    json_decref(args);
    return r;
}

void
site_reply_free(struct site_reply *r)
{
    json_decref(r->answers);
    order_answer_release(r->typed);
    free(r->text);
    free(r->why);
}

json_t *
turn_rows(struct site_reply r, char **why)
{
    json_t *rows = json_incref(r.answers);
    if (why != NULL) {
        *why = r.code < TURN_TROUBLE ? NULL : xstrdup(turn_reason(r.why));
    }
    site_reply_free(&r);
    return rows;
}

const json_t *
turn_members(struct turn *t)
{
    enum { FRESH_S = 5 };
    struct site *s = t->site;
    if (s->members != NULL && llabs(t->q->now_s - s->members_s) < FRESH_S) {
        return s->members;
    }
    struct site_reply r = turn_call(t, "own-members", json_object());
    if (r.code == 0) {
        json_decref(s->members);
        s->members = json_incref(json_object_get(json_array_get(r.answers, 0), "members"));
        s->members_s = t->q->now_s;
    }
    site_reply_free(&r);
    return s->members;
}

const char *
turn_member_name(const struct turn *t, const char *member)
{
    JSON_EACH (one, t->site->members) {
        if (json_says(one, "institution", member)) {
            return json_text(one, "name");
        }
    }
    return member[0] == '\0' ? t->site->options.institution : member;
}

const char *
turn_institution(const struct turn *t)
{
    return turn_member_name(t, t->token.member);
}
