/* coverage.h: how this node reaches a member, up to when it knows the member's results, and
 * whether the member is late.  Look-ups, tasks and the commission's page all follow this rule.
 *
 * An address alone does not decide the route.  A member without one may dial out, and a member
 * with one is out of reach for a node that has no line.  Pure. */
#ifndef NODE_LOGS_COVERAGE_H
#define NODE_LOGS_COVERAGE_H

#include "proto/base.h"

enum {
    /* For an online member, a sign of life up to this old counts as recent. */
    COVERAGE_RECENT_S = 5 * 60,
    /* A member's USB drive is overdue after this long without a newer signed state. */
    COVERAGE_DRIVE_S = 8 * 86400,
    /* Data by USB drive that are older than this are late, whenever they arrived.  A punctual
     * drive brings data that are one round old, and the next drive comes a round later. */
    COVERAGE_AGE_S = 2 * COVERAGE_DRIVE_S
};

/* What this node has seen of a member's node.  Times are Unix seconds, and 0 means never. */
struct coverage_member {
    bool listens; /* The charter lists an address for the member. */
    int64_t joined_s;
    int64_t session_s; /* when the member last spoke in a session with this node */
    int64_t state_s;   /* the time of the member's newest signed state */
    int64_t arrived_s; /* when a newer signed state of the member last arrived here */
    /* the time of the newest session, or of the newest state whose results have all arrived */
    int64_t complete_s;
    /* the member's last sign of life, which may have come through witnesses */
    int64_t heard_s;
    bool connected; /* The member has a session with this node now. */
    bool watched;   /* The member has a session, or this node is online and can probe it. */
    /* the time of a failed probe or dial; 0 unless the member is failing now */
    int64_t failed_s;
};

/* What this node knows of itself. */
struct coverage_node {
    int64_t now_s;
    bool listens;
    bool online;       /* Some member has a session with this node now. */
    int64_t started_s; /* When the daemon started; 0: none runs. */
    int64_t session_s; /* The last session with any member. */
    int64_t state_s;   /* the time of the newest signed state that a USB drive brought here */
};

struct coverage {
    /* The member is reached by USB drive, not online (directly or through peers). */
    bool by_drive;
    /* the time up to which the member's results are known here; 0: not at all */
    int64_t known_s;
    bool late; /* The member's USB drive is overdue, or its connection is down. */
};

struct coverage coverage_of(const struct coverage_node *us,
                            const struct coverage_member *member);

static inline int64_t
coverage_later(int64_t a_s, int64_t b_s)
{
    return a_s > b_s ? a_s : b_s;
}

#endif
