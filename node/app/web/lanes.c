#include "node/app/web/lanes.h"

#include "proto/base.h"

#include "node/app/web/desk/doctor.h"
#include "node/app/web/scan/scan.h"

enum { SINGLE_RESULT_BYTES_MAX = 32 * 1024 };

/* These pages revoke a token, a grant, a member or a key, or record a patient's opt-out. */
static const char urgent_pages[] = "/tokens|/access/patient|/access/patient/revoke|/govern/do|"
                                   "/govern/members|/govern/member/|/govern/signer/";

enum live_lane
lane_of_page(const struct route *route)
{
    for (const struct route *own = doctor_routes; own->path != NULL; own++) {
        if (own == route) {
            return LANE_DESK;
        }
    }

    /* This page adds a patient's look-up to the session, so it must run in the main process. */
    if (strcmp(route->path, "/corrections") == 0) {
        return LANE_DESK;
    }
    if (text_is_any(text_view(route->path), urgent_pages)) {
        return LANE_URGENT;
    }

    /* A physician is waiting for an uploaded photograph (scan_routes), so it does not queue
     * behind workbooks. */
    return route->method == ROUTE_UPLOAD && route != scan_routes ? LANE_UPLOADS : LANE_PAGES;
}

static bool
posts_results(const struct live_request *request, enum live_role role)
{
    if (!request->post || request->body.count == 0) {
        return false;
    }
    if (strcmp(request->path, "/api/v1/results") == 0) {
        return role == LIVE_INTEGRATION || role == LIVE_SOURCE;
    }
    /* Searches and single resources have longer paths than /fhir/TYPE. */
    return role == LIVE_INTEGRATION && text_begins(text_view(request->path), "/fhir") &&
           strrchr(request->path, '/') <= request->path + strlen("/fhir");
}

/* This question first brings a list up to date, which no physician should wait for. */
static bool
asks_for_overdue(const struct live_request *request, enum live_role role)
{
    if (role == LIVE_NOBODY || strcmp(request->path, "/api/v1/recall") != 0) {
        return false;
    }
    json_auto_t *question =
        json_loadb((const char *)request->body.bytes, request->body.count, 0, NULL);
    return json_says(question, "action", "overdue");
}

enum live_lane
lane_of_call(const struct live_request *request, enum live_role role)
{
    if (asks_for_overdue(request, role)) {
        return LANE_PAGES;
    }
    if (!posts_results(request, role)) {
        return LANE_DESK;
    }
    /* Only short text counts as quick.  A workbook is compressed, so even a small one may take
     * long. */
    const bool is_short_text = request->body.count <= SINGLE_RESULT_BYTES_MAX &&
                               memchr(request->body.bytes, '\0', request->body.count) == NULL;
    return is_short_text ? LANE_DESK : LANE_RESULTS;
}
