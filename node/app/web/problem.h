/* web/problem.h: what is wrong with a request, as application/problem+json (RFC 9457).  Pure.
 */
#ifndef NODE_LIVE_PROBLEM_H
#define NODE_LIVE_PROBLEM_H

#include "node/app/web/message.h"

/* Replace the response with a problem object.  `detail` says what is wrong and how to fix it;
 * NULL selects the status's default text.  `member` names the faulty member of the request, or
 * is NULL.  The object repeats the detail as `error`, for older clients. */
void live_problem(struct live_answer *answer, unsigned status, const char *member,
                  const char *detail);

/* Convert a problem response into an OperationOutcome, for FHIR clients. */
void live_problem_as_outcome(struct live_answer *answer);

#endif
