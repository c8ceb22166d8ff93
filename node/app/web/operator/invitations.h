/* web/operator/invitations.h: the parts of the page of tokens that invite many people. */
#ifndef NODE_LIVE_OPERATOR_INVITATIONS_H
#define NODE_LIVE_OPERATOR_INVITATIONS_H

#include "node/app/web/turn.h"

/* Begin a form that posts to /tokens.  `seen` is the current length of the token log, by which
 * a resubmitted form is detected. */
void invitations_begin_form(struct page *page, const struct turn *turn, const char *style,
                            size_t seen);
/* Write the form that invites the physicians of medical affairs' table who have no account in
 * `tokens`, or only half an invitation.  Those whose access was revoked are left out. */
void invitations_put_physicians(struct page *page, struct turn *turn, const json_t *tokens,
                                size_t seen);
/* Invite the physicians who are ticked in the form of invitations_put_physicians, except those
 * who meanwhile have an account or have lost their access. */
struct site_reply invitations_post_physicians(struct turn *turn, const char *person);
/* Show the invitation codes that token_invite_staff returned. */
void invitations_put_codes(struct page *page, struct turn *turn, const json_t *made);

#endif
