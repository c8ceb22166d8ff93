#include "node/live/site.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "node/live/api.h"
#include "node/live/desk/doctor.h"
#include "node/live/govern/routes.h"
#include "node/live/health.h"
#include "node/live/office/routes.h"
#include "node/live/operator/operator.h"
#include "node/live/standards/fhir.h"
#include "node/live/standards/hooks.h"
#include "node/live/turn.h"
#include "proto/text.h"
#include "proto/words.h"

static const struct route *const tables[] = {office_routes, govern_routes, NULL};

enum status
site_open(const struct site_options *options, struct site **out)
{
    *out = calloc(1, sizeof **out);
    if (*out == NULL) {
        return STATUS_NO_MEMORY;
    }
    (*out)->options = *options;
    (*out)->routes = tables;
    (*out)->used.since_s = options->began_s;
    return STATUS_OK;
}

void
site_close(struct site *s)
{
    if (s != NULL) {
        live_sessions_clear(&s->sessions);
    }
    free(s);
}

/* ---- who asks ---------------------------------------------------------------------- */

static void
choose_language(const struct turn *t)
{
    char cookie[8];
    live_cookie_value(t->q->cookie, "lang", cookie, sizeof cookie);
    const char *zh = strstr(t->q->languages, "zh"), *en = strstr(t->q->languages, "en");
    bool english = strcmp(cookie, "en") == 0   ? true
                   : strcmp(cookie, "zh") == 0 ? false
                   : zh == NULL && en == NULL  ? t->site->options.english
                                               : zh == NULL || (en != NULL && en < zh);
    (void)words_speak(english);
}

/* Find the session: a page that the hospital's system opened has it in its address, others in a
 * cookie.  It ends with its token. */
static void
find_session(struct turn *t)
{
    static const char at[] = "/at/";
    enum { ID = LIVE_ID_CHARS - 1 };
    struct site *s = t->site;
    char name[TURN_COOKIE_CHARS];
    const char *path = t->q->path;
    bool launched = strncmp(path, at, sizeof at - 1) == 0;
    if (launched) {
        path += sizeof at - 1;
        snprintf(t->session_id, sizeof t->session_id, "%.*s", ID, path);
        path += strlen(t->session_id);
        t->path = path[0] == '/' ? path : "/";
    } else {
        turn_cookie(t, name);
        live_cookie_value(t->q->cookie, name, t->session_id, sizeof t->session_id);
    }
    t->session = live_session_find(&s->sessions, t->session_id, t->q->now_s);
    if (t->session != NULL && t->session->launched != launched) {
        t->session = NULL;
    }
    if (t->session != NULL) {
        const struct live_tokens *tokens = s->options.tokens(s->options.ctx);
        const struct live_token *token =
            live_token_by_id((struct live_tokens *)(uintptr_t)tokens, t->session->token);
        if (token == NULL || token->revoked_s != 0) {
            live_session_end(t->session);
            t->session = NULL;
        }
    }
}

/* Does the form come from a page of this session? */
static bool
is_proven(const struct turn *t)
{
    char proof[LIVE_ID_CHARS];
    return strlen(turn_field(t, "proof", proof, sizeof proof)) == LIVE_ID_CHARS - 1 &&
           sodium_memcmp(proof, t->session->proof, LIVE_ID_CHARS - 1) == 0;
}

/* ---- other pages --------------------------------------------------------------------------
 */

static void
get_login(struct turn *t, bool wrong)
{
    struct page p = {0};
    /* Browsers report the first page as an error otherwise. */
    t->a->status = !wrong && strcmp(t->q->path, "/") == 0 ? 200 : 401;
    turn_begin(t, &p, _("Sign in"));
    page_put(&p,
             "<form class=ask method=post action=/login><label>%s<input name=token "
             "type=password required autofocus autocomplete=off></label><button>%s</button>"
             "</form>",
             _("Token"), _("Sign in"));
    if (wrong) {
        page_put(&p, "<p class=alert>%s</p>", _("This token is not valid, or was revoked."));
    }
    page_put(
        &p, "<p class=note>%s</p>",
        _("Doctors open this page from the order in the hospital's system. Who works at this "
          "node gets a token from the IT department."));
    turn_page(t, &p);
}

static void
post_login(struct turn *t)
{
    char text[LIVE_TOKEN_CHARS + 8];
    const struct site_options *o = &t->site->options;
    turn_field(t, "token", text, sizeof text);
    struct view trimmed = text_trim(text_view(text));
    memmove(text, trimmed.bytes, trimmed.count);
    text[trimmed.count] = '\0';
    const struct live_token *token = live_token_find(o->tokens(o->ctx), text);
    sodium_memzero(text, sizeof text);
    if (token == NULL) {
        get_login(t, true);
        return;
    }
    t->session = live_session_begin(&t->site->sessions, token, t->q->chance, t->q->now_s);
    turn_remember(t);
    turn_go(t, "/");
}

/* ---- routes ---- */

/* The rest of the path if it begins with `start`, or NULL. */
static const char *
behind(const char *path, const char *start)
{
    size_t count = strlen(start);
    return strncmp(path, start, count) == 0 ? path + count : NULL;
}

/* A path that ends with /en or /zh changes the language, and goes on to the page itself.  Only
 * the signs of our own paths are let through: browsers read "/\host" as another site. */
static bool
change_language(struct turn *t)
{
    const char *path = t->q->path, *end = strrchr(path, '/');
    if (t->q->post || end == NULL || (strcmp(end, "/en") != 0 && strcmp(end, "/zh") != 0)) {
        return false;
    }
    char page[LIVE_PATH_CHARS_MAX + 1];
    snprintf(page, sizeof page, "%.*s", (int)(end - path), path);
    bool ours = page[0] == '/' && page[1] != '/' &&
                page[strspn(page, "/._-abcdefghijklmnopqrstuvwxyz0123456789"
                                  "ABCDEFGHIJKLMNOPQRSTUVWXYZ")] == '\0';
    snprintf(t->a->cookie, sizeof t->a->cookie,
             "lang=%s; Path=/; Max-Age=31536000; SameSite=Lax", end + 1);
    turn_go(t, ours ? page : "/");
    return true;
}

/* The first page in the navigation of this role, or NULL. */
static const struct route *
landing(enum live_role role)
{
    const struct route *r;
    for (size_t i = 0; (r = route_at(tables, i)) != NULL; i++) {
        if (r->title != NULL && (r->roles & ROUTE_FOR(role)) != 0) {
            break;
        }
    }
    return r;
}

/* Answer a signed-in user.  A launched session stays with its one patient. */
static void
dispatch(struct turn *t)
{
    const struct live_session *s = t->session;
    bool post = t->q->post;
    const struct route *r = s->launched ? NULL : route_find(tables, post, t->path, s->role);
    if (r != NULL) {
        t->route = r;
        t->rest = t->path + strlen(r->path);
        r->answer(t);
    } else if (live_session_is_doctor(s)) {
        (post ? doctor_post : doctor_get)(t, t->path);
    } else if (live_session_is_operator(s)) {
        (post ? operator_post : operator_get)(t, t->path);
    } else if (!post && strcmp(t->path, "/") == 0 && (r = landing(s->role)) != NULL) {
        turn_go(t, r->path);
    } else {
        turn_say(t, 404, _("There is no such page."));
    }
}

static void
post(struct turn *t)
{
    const char *path = t->path;
    if (!is_proven(t)) {
        turn_say(t, 403, _("This form is of an earlier session. Open the page again."));
    } else if (strcmp(path, "/logout") == 0) {
        live_session_end(t->session);
        t->session = NULL;
        turn_go(t, "/");
    } else {
        dispatch(t);
    }
}

void
site_answer(struct site *s, const struct live_request *q, struct live_answer *a)
{
    struct turn t = {.site = s, .q = q, .a = a, .path = q->path};
    const char *rest = behind(q->path, "/api/v1/");
    if (rest != NULL) {
        api_answer(&t, rest);
        return;
    }
    rest = behind(q->path, "/cds-services");
    if (rest != NULL && (rest[0] == '\0' || rest[0] == '/')) {
        hooks_answer(&t, rest);
        return;
    }
    rest = behind(q->path, "/fhir");
    if (rest != NULL && (rest[0] == '\0' || rest[0] == '/')) {
        fhir_answer(&t, rest);
        return;
    }
    if (health_is(q->path) && !q->post) {
        health_answer(&t);
        return;
    }
    choose_language(&t);
    if (strcmp(q->path, "/style.css") == 0) {
        turn_embedded(&t, "live/style.css", "text/css; charset=utf-8");
        return;
    }
    if (strcmp(q->path, "/film.js") == 0) {
        turn_embedded(&t, "live/film.js", "text/javascript; charset=utf-8");
        return;
    }
    if (strcmp(q->path, "/icon.svg") == 0) {
        turn_embedded(&t, "live/icon.svg", "image/svg+xml");
        return;
    }
    if (change_language(&t)) {
        return;
    }
    find_session(&t);
    rest = behind(q->path, "/open/");
    if (q->post && strcmp(q->path, "/login") == 0) {
        post_login(&t);
    } else if (q->head && rest != NULL) {
        a->status = 204; /* the link opens for a GET only */
    } else if (!q->post && rest != NULL) {
        doctor_open(&t, rest);
    } else if (t.session == NULL && behind(q->path, "/at/") != NULL) {
        doctor_ended(&t);
    } else if (t.session == NULL) {
        get_login(&t, false);
    } else if (q->post) {
        post(&t);
    } else {
        dispatch(&t);
    }
}
