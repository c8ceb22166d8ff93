/* web/html.h: what all pages share.  Texts are in the present language (proto/words.h).  Pure.
 */
#ifndef NODE_LIVE_HTML_H
#define NODE_LIVE_HTML_H

#include <jansson.h>

#include "node/app/web/route.h"
#include "node/app/web/session.h"
#include "proto/page.h"

/* "2026-12-14T08:30:00+08:00" as "2026-12-14 08:30". */
void html_time(struct page *p, const char *time);
void html_unix_time(struct page *p, int64_t at_s);
/* Say why a part of the page is missing; nothing if `why` is NULL. */
void html_why(struct page *p, const char *why);

/* The name of a type of document by which patients are known. */
const char *html_card_name(const char *type);

struct html_frame {
    const char *title;
    const char *institution;           /* name of the acting hospital or clinic */
    const struct live_session *s;      /* NULL: nobody is signed in */
    const struct route *const *routes; /* for the navigation */
    const char *form_menu; /* HTML that replaces the menu in a header inside a form */
    const char *path;      /* of this page */
    bool saves_form;       /* The page is one form, which a change of language must send. */
    bool transient;        /* no link can open this page again */
    const json_t *who;     /* the patient of the page (live_view.asked), or NULL */
    int64_t now_s;
};
void html_begin(struct page *p, const struct html_frame *f);
/* Its parts, for a page that is one form from its header on. */
void html_head(struct page *p, const char *title);
void html_header(struct page *p, const struct html_frame *f);
void html_end(struct page *p);

/* The hidden field that each form needs (live_session.proof). */
void html_proof(struct page *p, const struct live_session *s);
/* A hidden field with a JSON value, which turn_json_field reads.  Takes `value`. */
void html_json_field(struct page *p, const char *name, json_t *value);
/* The hidden field of a form that writes a whole object (commands/form_revision.h).  Takes
 * `revision`. */
void html_revision(struct page *p, json_t *revision);
/* Begin a form with the proof. */
void html_form(struct page *p, const struct live_session *s, const char *path);
/* The same with a list of classes.  With `is_upload`, the form can carry a file. */
void html_styled_form(struct page *p, const struct live_session *s, const char *path,
                      const char *style, bool is_upload);
/* The same for a form whose first field is the type of a patient's document. */
void html_patient_form(struct page *p, const struct live_session *s, const char *path,
                       const char *chosen);
/* `chosen` may be NULL. */
void html_option(struct page *p, const char *value, const char *label, const char *chosen);

/* If an answer has `other_hosts`, warn that it covers only a part of the institution's history.
 */
void html_other_hosts(struct page *p, const json_t *o);

#endif
