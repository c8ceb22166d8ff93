/* tokens/changes_io.h: HOME/token-log says who created, changed and revoked each token.
 *
 * It has one JSON object a line, and is only appended to.  It is no part of the exchange log,
 * because tokens exist before a network does, and must be revocable while nothing can be
 * signed. */
#ifndef NODE_TOKENS_CHANGES_IO_H
#define NODE_TOKENS_CHANGES_IO_H

#include "node/core/tokens/token.h"
#include "proto/base.h"

/* Add a change of *token to the array `changes`.  `what` is "created", "invited", "changed" or
 * "revoked".  The caller sets "by" and "by_token". */
void token_changes_note(json_t *changes, const char *what, const struct live_token *token);
/* Append the changes, and sync the file.  The caller holds the lock of the
 * tokens.  False: see errno. */
MUST_USE bool token_changes_append(const char *home, const json_t *changes);
/* All changes, oldest first.  A damaged line becomes {"what": "unreadable"}.  NULL: see errno.
 */
json_t *token_changes_read(const char *home);

#endif
