/* web/turn.h: one request on its way to its answer, and what the pages of all roles do with
 * it.  For the files of pages only; others use site.h. */
#ifndef NODE_LIVE_TURN_H
#define NODE_LIVE_TURN_H

#include "node/app/web/access/visits.h"
#include "node/app/web/gate.h"
#include "node/app/web/html.h"
#include "node/app/web/session.h"
#include "node/app/web/site.h"

enum {
    TURN_COOKIE_CHARS = 16,
    TURN_TROUBLE = 2
}; /* exit code: it could not be determined or done */

struct site {
    struct site_options options;
    struct live_sessions sessions;
    struct gate gate;
    struct visits visits;
    json_t *recalls;                   /* by member: the counts of desk/corrections.c */
    json_t *unsaved_forms;             /* by author: see clinic/unsaved.h */
    json_t *members;                   /* see turn_members */
    int64_t members_s;                 /* when they were asked for */
    const struct route *const *routes; /* the tables of web/route.h; NULL ends the list */
};

struct turn {
    struct site *site;
    const struct live_request *q;
    struct live_answer *a;
    const char *path;             /* of the page, without the base of its session */
    const struct route *route;    /* the row that answers; NULL: it is in no table */
    const char *rest;             /* what follows the path of its route */
    struct live_session *session; /* NULL: nobody is signed in */
    struct live_token token; /* of the caller or the session; role LIVE_NOBODY: none is valid */
    const char *refusal;     /* why not, for the log; static */
    char shown[LIVE_TOKEN_ID_CHARS]; /* the token that was presented, valid or not */
    const char *act; /* Static.  It puts a request that no table has into the event log. */
    bool expired, guessed; /* the token that was shown has expired, or is unknown */
    bool is_unanswered;    /* The daemon left a question unanswered, so a retry may succeed. */
    bool keeps_form;       /* No session vouches for its form, which waits for its author. */
    char session_id[LIVE_ID_CHARS];
    char back[64];        /* the page from which it was asked; "": the first one */
    struct cli *cli;      /* valid only inside TURN_SERVICE */
    bool *has_long_field; /* valid only inside turn_take_form */
};

/* ---- the answer ---- */

/* Answer with `body`, which is allocated and then belongs to the answer; NULL answers 503.
 * `type` is static. */
void turn_body(struct turn *t, const char *type, char *body);
/* Answer with a plain text, which is copied. */
void turn_plain(struct turn *t, unsigned status, const char *text);
/* Answer with a JSON value, which is released; NULL answers 503. */
void turn_json(struct turn *t, const char *type, json_t *value);
/* Answer with a style sheet or script that is built into the program, such as "web/app.css".
 */
void turn_embedded(struct turn *t, const char *name, const char *type);
/* Answer with a file that the browser saves as `name` (UTF-8).  Takes `bytes`, as turn_body
 * does. */
void turn_download(struct turn *t, const char *type, const char *name, void *bytes,
                   size_t size);
/* Begin a page with the frame and its title as the heading; end it and answer with it. */
void turn_begin(struct turn *t, struct page *p, const char *title);
/* The same for a page that writes its own <h1>.  `who` is its patient (live_view.asked) or
 * NULL. */
void turn_frame(struct turn *t, struct page *p, const char *title, const json_t *who);
void turn_page(struct turn *t, struct page *p);
/* Send the browser to another page of its session. */
void turn_go(struct turn *t, const char *path);
/* A page that only says something, with a way back. */
void turn_say(struct turn *t, unsigned status, const char *text);
/* End a form: go to turn.back, or say why it failed.  This releases the reply. */
void turn_go_back(struct turn *t, struct site_reply r);
/* The name of the cookie: browsers do not tell the ports of a machine apart. */
void turn_cookie(const struct turn *t, char name[TURN_COOKIE_CHARS]);
/* Set a cookie for the pages below `path`, under the public URL's prefix and scheme. */
void turn_set_cookie(struct turn *t, const char *name, const char *value, const char *path,
                     const char *attributes);
/* Let the browser keep the session that has just begun. */
void turn_remember(struct turn *t);

/* ---- the question ---- */

/* Let `answer` handle a form.  Once it has read a field that is too long, its questions, RPCs
 * and services fail, and the whole form is refused.  So read the fields before acting. */
void turn_take_form(struct turn *t, void (*answer)(struct turn *t));
/* The value of a field of the form; "" if it has none, or it is no text or too long. */
const char *turn_field(const struct turn *t, const char *name, char *out, size_t cap);
/* The same for one row of a list, whose fields have names such as "item3". */
const char *turn_row_field(const struct turn *t, const char *name, size_t row, char *out,
                           size_t cap);
/* What html_json_field or html_revision put into the form, as a new reference; NULL if it has
 * none. */
json_t *turn_json_field(const struct turn *t, const char *name);
json_t *turn_revision(const struct turn *t);
/* Was this box ticked, or this button pressed? */
bool turn_is_ticked(const struct turn *t, const char *name);
/* The file that a multipart form sent in this field; it lives as long as the request.  False:
 * the user chose none, or it is empty. */
bool turn_file(const struct turn *t, const char *name, struct view *out);

/* ---- questions, RPCs and services ---- */

/* Others may be answered meanwhile, so the session may have ended afterwards.  Texts that come
 * back are the caller's. */

/* Put a question of questions/ask.h.  Takes `internal`, which may be NULL: it has further
 * members, which no caller of the API may send. */
struct site_reply turn_ask(struct turn *t, const char *name, const json_t *question,
                           json_t *internal);
/* Free a look-up's reply, and return its answer or NULL.  *why says why there is none. */
struct order_answer *turn_answer(struct site_reply r, char **why);
/* The same for a page that shows a list.  Takes the question.  *why is NULL if it could be
 * answered (exit codes 0 and 1). */
json_t *turn_list(struct turn *t, const char *name, json_t *question, char **why);

/* Send an RPC to the daemon; takes `args`.  The reply has its objects in `answers`, and its
 * blobs in `text`. */
struct site_reply turn_call(struct turn *t, const char *name, json_t *args);
/* Call a function of web/services.h, and return its struct site_reply:
 *     TURN_SERVICE(t, SITE_OBJECTS, images_copy(t->cli, origin, leaf, number)) */
#define TURN_SERVICE(t, form, call)                                                            \
    turn_service_end(t, turn_service_begin(t, form) ? (t)->site->options.services->call        \
                                                    : TURN_TROUBLE)
bool turn_service_begin(struct turn *t, enum site_form form);
struct site_reply turn_service_end(struct turn *t, int code);
/* Reduce a reply to its objects, for a page that shows a list.  *why is as in turn_list;
 * `why` may be NULL. */
json_t *turn_rows(struct site_reply r, char **why);
/* The node's own institution and its clinics (engine/acting.h), as of a few seconds ago.  The
 * list may be NULL, and is valid until the next question, RPC or service. */
const json_t *turn_members(struct turn *t);
/* The name of one of them, as turn_members last saw it; "" is the node's own institution. */
const char *turn_member_name(const struct turn *t, const char *member);
/* The name of the institution for which the caller acts. */
const char *turn_institution(const struct turn *t);
/* What a command said of trouble, without its line end; NULL is allowed. */
const char *turn_reason(char *err);

#endif
