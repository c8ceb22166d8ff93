/* authority/cli/timetable.h: changes the policy while published versions have yet to begin.
 *
 * A node follows the highest version that has begun.  A new version would therefore cancel the
 * versions that begin after it, but not those that begin before it.  So these are issued again
 * with a draft: the later ones with the draft's changes added, and the earlier ones without the
 * changes that the draft replaces. */
#ifndef NODE_AUTHORITY_CLI_TIMETABLE_H
#define NODE_AUTHORITY_CLI_TIMETABLE_H

#include "node/core/charter/later.h"
#include "node/oversight/authority/cli/draft.h"

/* The policy in force, followed by the versions that will take effect, in that order. */
struct timetable {
    struct drafts *drafts;
    size_t count;
    struct charter_opened at[1 + LATER_POLICIES_MAX];
};

/* Load the policy in force and its future versions.  Call timetable_close whatever the
 * status. */
MUST_USE enum status timetable_open(struct drafts *drafts, struct timetable *out);
void timetable_close(struct timetable *timetable);

/* Build the charter with the published version of the policy that will be in force at `at_s`.
 * Returns STATUS_NOT_FOUND if there is no policy. */
MUST_USE enum status timetable_planned(struct drafts *drafts, int64_t at_s,
                                       struct charter **out);

/* Rebase the draft `file`, which was made from the policy in force, onto the version that
 * applies when the draft begins. *last gets the highest version number that the draft and the
 * reissued versions need.  Free *out whatever the status. */
MUST_USE enum status timetable_fit(const struct timetable *timetable, struct view file,
                                   struct charter_opened *out, uint64_t *last);

/* Build the unsigned, reissued versions that accompany a draft from timetable_fit.  Close *out
 * whatever the status.  Returns STATUS_ROLLBACK if a version was published after the draft was
 * made. */
MUST_USE enum status timetable_reissue(const struct timetable *timetable,
                                       const struct charter_document *draft,
                                       struct timetable *out);

#endif
