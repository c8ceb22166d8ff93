#include "node/core/logs/coverage.h"

#include "proto/day.h"

/* Witnesses may still cosign a hospital's last checkpoint shortly after it went down. */
enum { COSIGN_DELAY_S = 30 };
/* A sign of life this long after the last USB drive must have come online, because a drive's
 * round trip with its cosignatures takes less. */
enum { NO_DRIVE_S = 6 * DAY_S };

static bool
comes_by_drive(const struct coverage_node *us, const struct coverage_member *member)
{
    if (member->connected || (us->listens && member->listens)) {
        /* The member counts as online even while a USB drive bridges an outage. */
        return false;
    }
    if (member->state_s == 0) {
        return !us->listens && !us->online && us->state_s > us->session_s;
    }

    const bool line_since_state = us->online || us->session_s > member->state_s;
    if (member->session_s > member->state_s || (member->listens && line_since_state)) {
        return false;
    }

    /* Two members that only dial out never connect directly.  A sign of life long after the
     * last USB drive was therefore relayed online. */
    const int64_t drive_s = coverage_later(us->state_s, member->state_s);
    const bool relayed = line_since_state && member->heard_s > drive_s + NO_DRIVE_S;
    return !relayed;
}

/* Only a failed probe counts against a watched member: in a large network, most healthy members
 * have no session with this node. */
static bool
line_is_down(const struct coverage_node *us, const struct coverage_member *member)
{
    const bool own_line_down = us->session_s != 0 && !us->online;
    if (!member->listens && member->session_s == 0 && !own_line_down) {
        return false; /* The member has no address, so it cannot be probed. */
    }

    const bool heard_in_this_run = us->started_s != 0 && member->heard_s >= us->started_s;
    const bool by_line = member->connected || member->state_s < us->now_s - COVERAGE_RECENT_S;
    const bool recent =
        heard_in_this_run && by_line && member->heard_s >= us->now_s - COVERAGE_RECENT_S;
    if (member->failed_s != 0) {
        /* After a failed probe, only a relayed sign of life counts.  A returning member's own
         * first messages do not, because they precede its entries. */
        const int64_t direct_s = coverage_later(member->failed_s, member->session_s);
        const bool relayed = recent && member->state_s < member->failed_s &&
                             member->heard_s > direct_s + COSIGN_DELAY_S;
        return !relayed;
    }
    return !member->watched && !recent;
}

struct coverage
coverage_of(const struct coverage_node *us, const struct coverage_member *member)
{
    if (!comes_by_drive(us, member)) {
        return (struct coverage){.known_s = member->heard_s, .late = line_is_down(us, member)};
    }
    /* Ignore heard_s: witnesses on a USB drive's route cosign days later, so their times say
     * nothing about the member. */
    const int64_t since_s = member->complete_s != 0 ? member->complete_s : member->joined_s;
    const bool is_overdue =
        us->now_s - coverage_later(since_s, member->arrived_s) > COVERAGE_DRIVE_S;
    const bool is_old = us->now_s - since_s > COVERAGE_AGE_S;
    return (struct coverage){
        .by_drive = true, .known_s = member->complete_s, .late = is_overdue || is_old};
}
