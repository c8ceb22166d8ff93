#include "node/app/web/route.h"

#include "node/app/web/clinic/paths.h"
#include "proto/base.h"

const struct route *
route_at(const struct route *const *tables, size_t index)
{
    for (; *tables != NULL; tables++) {
        for (const struct route *route = *tables; route->path != NULL; route++) {
            if (index-- == 0) {
                return route;
            }
        }
    }
    return NULL;
}

static bool
matches(const char *pattern, const char *path)
{
    size_t count = strlen(pattern);
    bool open = count > 1 && pattern[count - 1] == '/';
    return open ? strncmp(pattern, path, count) == 0 : strcmp(pattern, path) == 0;
}

bool
route_is_open(const struct route *route, unsigned roles)
{
    if ((route->roles & roles & ~ROUTE_CLINIC) == 0) {
        return false;
    }
    const bool of_clinic = (roles & ROUTE_CLINIC) != 0;
    if ((route->roles & ROUTE_CLINIC) != 0) {
        return of_clinic;
    }
    return !of_clinic || clinic_may_use(route->path);
}

const struct route *
route_find(const struct route *const *tables, bool post, const char *path, unsigned roles)
{
    const struct route *route;
    for (size_t i = 0; (route = route_at(tables, i)) != NULL; i++) {
        if ((route->method != ROUTE_GET) == post && matches(route->path, path) &&
            route_is_open(route, roles)) {
            break;
        }
    }
    return route;
}

struct route_menu
route_menu(const struct route *const *tables, unsigned roles)
{
    static const enum live_role order[] = {LIVE_DOCTOR,     LIVE_INTEGRATION, LIVE_AFFAIRS,
                                           LIVE_COMMISSION, LIVE_OFFICIAL,    LIVE_OPERATOR,
                                           LIVE_AUDITOR,    LIVE_CLERK};
    struct route_menu menu = {0};
    const struct route *route;
    unsigned earlier = 0;
    for (size_t k = 0; k < sizeof order / sizeof *order; k++) {
        const unsigned role = roles & ROUTE_FOR(order[k]);
        for (size_t i = 0; role != 0 && (route = route_at(tables, i)) != NULL; i++) {
            const bool is_entry =
                route->title != NULL && route->under == NULL && route_is_open(route, roles);
            if (is_entry && (route->roles & role) != 0 && (route->roles & earlier) == 0) {
                assert(menu.count < ROUTE_MENU_MAX);
                menu.roles[menu.count] = order[k];
                menu.entries[menu.count++] = route;
            }
        }
        earlier |= role;
    }
    return menu;
}

const struct route *
route_listed(const struct route *const *tables, const char *path, unsigned roles)
{
    const struct route *route, *nearest = NULL;
    for (size_t i = 0; (route = route_at(tables, i)) != NULL; i++) {
        const size_t length = strlen(route->path);
        const bool above = strncmp(route->path, path, length) == 0 &&
                           (path[length] == '\0' || path[length] == '/');
        const bool listed = route->title != NULL && route_is_open(route, roles);
        if (above && listed && (nearest == NULL || length > strlen(nearest->path))) {
            nearest = route;
        }
    }
    return nearest;
}
