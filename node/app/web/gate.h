/* web/gate.h: authenticates a request's token, and applies its limits.
 *
 * Pages, the JSON API, FHIR and CDS Hooks all pass through these functions.  Pure. */
#ifndef NODE_LIVE_GATE_H
#define NODE_LIVE_GATE_H

#include <sodium.h>

#include "node/app/web/quota.h"
#include "node/app/web/standards/jwt.h"
#include "node/core/tokens/account.h"
#include "node/core/tokens/usage.h"
#include "node/results/questions/ask.h"

struct turn;

enum { GATE_FREE_FAILURES = 5 }; /* failed sign-ins per minute that are not delayed */

struct gate {
    struct usage usage;
    /* the set of order names that web/order_names.c recently understood */
    json_t *order_names;
    struct quota *quotas; /* each token's patient quota, indexed like usage.tokens */
    size_t quota_count, quota_room;
    /* The key that hashes patients' numbers.  It is generated at the first look-up. */
    uint8_t key[crypto_shorthash_KEYBYTES];
    bool keyed;
    struct jwt_used jwts;
    int64_t failure_minute;
    unsigned failures; /* the failed sign-ins during failure_minute */
    json_t *attempts;  /* maps a credential to the {count, at} of its failed passwords */
};

void gate_clear(struct gate *gate);

/* These three functions authenticate a request: if its token is accepted, they set turn.token
 * and return true. gate_bearer reads the Authorization header (a token or a JWT), gate_text
 * takes a token's text, and gate_id its id.  The text of a proxy's token is refused, and at
 * level 3 so is that of a person's, except for monitoring. */
bool gate_bearer(struct turn *turn);
bool gate_text(struct turn *turn, const char *text);
bool gate_id(struct turn *turn, const char *id);

/* Whether the request carries a valid proxy token.  If so, `member` gets the token's clinic, or
 * "". */
bool gate_proxy(struct turn *turn, char member[INSTITUTION_CHARS_MAX + 1]);
/* Return the user accounts, which are valid until the next call or until other requests run. */
const struct accounts *gate_accounts(const struct turn *turn);

/* Count a patient (TYPE:VALUE) against the limit of turn.token.  Call it before any request
 * that shows something about a patient whom the caller names.  False: the limit is reached; the
 * caller answers with gate_limit_text, and gate_finish sets the status 429. */
bool gate_patient(struct turn *turn, const char *patient);
/* Like gate_patient, for a request of questions/ask.h.  A kind of request that has no
 * ASK_PATIENT member always passes. */
bool gate_question(struct turn *turn, const struct ask *ask, const json_t *question);
const char *gate_limit_text(void);

/* Complete the answer with the status 429 or the delay of a failed sign-in.  Return whether the
 * caller was refused for turn.refusal. */
bool gate_finish(struct turn *turn);

#endif
