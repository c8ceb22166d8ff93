/* web/route.h: how a folder of pages declares its URLs, roles and navigation.
 *
 * The folder defines one table, and site.c lists the tables.  Before a handler runs, the site
 * has checked the session, the role and, for a POST, the CSRF field (html_proof).  Pages write
 * URLs from the root ("/forms"); the site adds the public URL's path prefix.
 *
 * Each request for a page other than the physician's runs in a process of its own (lanes.h). It
 * answers with a body, not with a file or stream, and of its session only a replaced
 * `source_draft` is kept.  A service that rewrites a file takes change_lock first.  Pure. */
#ifndef NODE_LIVE_ROUTE_H
#define NODE_LIVE_ROUTE_H

#include "node/core/tokens/token.h"

struct turn;

#define ROUTE_FOR(role) (1U << (role))

/* An extra role bit.  In a session's roles, it marks the token of a hosted clinic
 * (clinic/paths.h).  In a route's roles, it restricts the route to such sessions. */
#define ROUTE_CLINIC ROUTE_FOR(LIVE_ROLES)

enum route_method {
    ROUTE_GET,
    ROUTE_POST,  /* a form of at most LIVE_BODY_BYTES_MAX */
    ROUTE_UPLOAD /* a POST of at most LIVE_BUNDLE_BYTES_MAX; turn_file reads its file */
};

/* One row of a route table, which ends with an empty row.  The first row that matches the
 * method, path and role handles a request.  A user without a route for "/" lands on her first
 * listed page. */
struct route {
    enum route_method method;
    /* A path such as "/forms/", with a name and a final slash, also matches longer paths;
     * turn.rest has the remainder. */
    const char *path;
    unsigned roles; /* the permitted roles, as ROUTE_FOR bits */
    void (*answer)(struct turn *turn);
    /* The page's name in the navigation, marked with N_(), or NULL if it is not listed. */
    const char *title;
    /* For a tab, the path of the menu entry that it belongs to.  NULL for a top-level page. */
    const char *under;
};

/* Return the i-th route across the NULL-terminated list `tables`, or NULL past the end. */
const struct route *route_at(const struct route *const *tables, size_t index);
bool route_is_open(const struct route *route, unsigned roles);
/* The row that answers this request, or NULL. */
const struct route *route_find(const struct route *const *tables, bool post, const char *path,
                               unsigned roles);

/* The menu of these roles: each role's entries in a fixed order, and no entry twice. */
enum { ROUTE_MENU_MAX = 40 };
struct route_menu {
    size_t count;
    const struct route *entries[ROUTE_MENU_MAX];
    enum live_role roles[ROUTE_MENU_MAX]; /* the role under which each entry is listed */
};
struct route_menu route_menu(const struct route *const *tables, unsigned roles);
/* The listed page that is at `path` or nearest above it, or NULL. */
const struct route *route_listed(const struct route *const *tables, const char *path,
                                 unsigned roles);

#endif
