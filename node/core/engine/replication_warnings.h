/* engine/replication_warnings.h: when the state of a log, or the contact with another member,
 * deserves a warning.  In these functions, `online` means that members are expected to answer
 * at any time, and not only by USB drive. */
#ifndef NODE_ENGINE_REPLICATION_WARNINGS_H
#define NODE_ENGINE_REPLICATION_WARNINGS_H

#include "node/core/engine/core.h"
#include "proto/page.h"

struct member_contact {
    const Hr__MemberRow *member;
    bool connected;
    bool dial_fails;
    struct coverage cover;
    int64_t skew_s; /* the difference between the member's clock and this node's */
    /* The member may be unreachable, but it is distant (charter/territory.h), and this node
     * neither oversees it nor owes it a correction notice. */
    bool concerns_others;
};

struct log_health {
    const struct gossip_log_state *state;
    bool linked; /* The log is accepted (linked_log). */
    /* since when entries lack witnesses; 0 if none do, or a USB drive still has time to bring
     * them */
    int64_t unwitnessed_since_s;
};

/* Does the configuration let members of any network connect to this node? */
bool engine_accepts_members(const struct engine *engine);
bool network_is_online(const struct network *network);
/* Whether this node governs the network. */
bool network_is_authority(const struct network *network);

/* The members whose data by USB drive are overdue.  Start with a zeroed struct. */
struct awaited_members {
    size_t count;
    struct page names;
    const char *oldest; /* the code of the member with the oldest data */
    int64_t known_s;    /* the time up to which the data of `oldest` are known */
};

/* Warn if a current member is unreachable or its clock differs.  A member whose USB drive is
 * overdue is added to `awaited`. */
void warn_of_member(json_t *status, const struct member_contact *contact, bool online,
                    int64_t now_s, struct awaited_members *awaited);
/* Raise one warning for all members in `awaited`, if there are any, and free awaited->names. */
void warn_of_drive(json_t *status, struct awaited_members *awaited);
void warn_of_log(json_t *status, const struct charter *charter, const struct log_health *log,
                 bool online, int64_t now_s);
/* Warn unless the signing gate of an own log is open.  `log` is "pub" or "exch". */
void warn_of_signing(json_t *status, const char *log, enum signgate_state state, bool online);

#endif
