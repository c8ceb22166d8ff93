/* lookup/answer/version.h: the member `entries` of a look-up's answer, which changes whenever
 * the answer may have.  Its upper bits count the documents that the node's networks have
 * signed, and its lower bits sum up everything else. */
#ifndef NODE_LOOKUP_ANSWER_VERSION_H
#define NODE_LOOKUP_ANSWER_VERSION_H

#include <stdint.h>

enum { ANSWER_VERSION_LOWER_BITS = 48 };

/* The result also fits a signed integer of JSON. */
static inline uint64_t
answer_version(uint64_t documents, uint64_t rest)
{
    const uint64_t lower = rest & ((UINT64_C(1) << ANSWER_VERSION_LOWER_BITS) - 1);
    return (documents << ANSWER_VERSION_LOWER_BITS | lower) & INT64_MAX;
}

static inline uint64_t
answer_version_documents(uint64_t version)
{
    return version >> ANSWER_VERSION_LOWER_BITS;
}

#endif
