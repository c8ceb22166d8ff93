/* hosts.h: which node acts for a member.
 *
 * A log belongs to a node, and an entry belongs to a member.  A hosted member is a hospital
 * without keys, addresses or roles, whose row lists its hosts with their periods.  On a day
 * that no period covers, a member acts through its own node.  Pure. */
#ifndef NODE_CHARTER_HOSTS_H
#define NODE_CHARTER_HOSTS_H

#include "node/core/charter/charter.h"

/* The most members of a network, hosted ones included (MEMBERS_MAX counts only nodes), and the
 * most hosts of one member. */
enum { MEMBER_ROWS_MAX = 8192, MEMBER_HOSTS_MAX = 32 };

/* Whether the member has no node of its own. */
static inline bool
charter_is_hosted(const Hr__MemberRow *member)
{
    return member->n_hosts > 0 && member->n_keys == 0;
}

/* Return the code of the host with which the member stays after all planned moves, or NULL if
 * it then acts through its own node. */
const char *charter_final_host(const Hr__MemberRow *member);

/* Whether the member treats patients: it has the role "hospital", or it is hosted. */
static inline bool
charter_is_hospital(const Hr__MemberRow *member)
{
    return charter_is_hosted(member) || charter_has_role(member, "hospital");
}

/* Return the code of the member's host at `at_s`, or the member's own code if it has no host
 * then. */
const char *charter_node_at(const Hr__MemberRow *member, int64_t at_s);

/* Whether `node` is `member`, or is named as its host for any period.  `charter` may be NULL.
 */
bool charter_ever_hosts(const struct charter *charter, const char *node, const char *member);
/* Whether `node` is `member`, or hosts it at this time and the member has not left. */
bool charter_hosts_at(const struct charter *charter, const char *node, const char *member,
                      int64_t at_s);
/* Whether a result of this civil day (since 1970) in the log of `node` counts as the member's.
 */
bool charter_hosts_day(const struct charter *charter, const char *node, const char *member,
                       int64_t day);

/* Return the next member that `node` hosts or hosted, or NULL.  *place starts at 0. */
const Hr__MemberRow *charter_next_hosted(const struct charter *charter, const char *node,
                                         size_t *place);

/* List the nodes other than `node` that act or acted for the member, as "NAME (CODE), ...".
 * Each holds the member's results and look-ups from its own period.  Returns `out`, which is ""
 * if there are none. */
enum { OTHER_HOSTS_CHARS = 2048 };
const char *charter_other_hosts(const struct charter *charter, const char *node,
                                const char *member, char out[OTHER_HOSTS_CHARS]);
/* Return the translated warning that precedes the list from charter_other_hosts. */
const char *charter_other_hosts_notice(void);

#endif
