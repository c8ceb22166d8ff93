/* live/route.h: how a folder of pages declares its URLs, roles and navigation.
 *
 * The folder defines one table, and site.c lists the tables.  Before a handler runs, the site
 * has checked the session, the role and, for a POST, the CSRF field (html_proof).  Pages write
 * URLs from the root ("/forms"); the site adds the public URL's path prefix.  Pure. */
#ifndef NODE_LIVE_ROUTE_H
#define NODE_LIVE_ROUTE_H

#include "node/tokens/token.h"

struct turn;

#define ROUTE_FOR(role) (1U << (role))

enum route_method {
    ROUTE_GET,
    ROUTE_POST,  /* a form of at most LIVE_BODY_BYTES_MAX */
    ROUTE_UPLOAD /* a POST of at most LIVE_BUNDLE_BYTES_MAX; turn_file reads its file */
};

/* The first row that matches the method, the path and the role answers.  A table ends with an
 * empty row.  A role without a row for "/" lands on its first page in the navigation. */
struct route {
    enum route_method method;
    const char *path; /* "/forms/" also matches longer paths; turn.rest has the remainder */
    unsigned roles;   /* ROUTE_FOR(LIVE_AFFAIRS) | ... */
    void (*answer)(struct turn *t);
    const char *title; /* its name in the navigation, marked with N_(); NULL: not listed */
    const char *style; /* path of a style sheet that follows /style.css; NULL: none */
};

/* Row number `i` of all `tables`, a list that ends with NULL; NULL: there are no more. */
const struct route *route_at(const struct route *const *tables, size_t i);
/* The row that answers this request, or NULL. */
const struct route *route_find(const struct route *const *tables, bool post, const char *path,
                               enum live_role role);

#endif
